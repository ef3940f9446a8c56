//! Ends the search of a demand profile as soon as some start of a failure is as bad as constant peak demand.
//!
//! If demand only sets the load and the number of sign-ins, more demand is never better. The trial at constant peak
//! demand is then a *ceiling* on all starts. That trial is artificial, and gives no figure for the report. But a real
//! start that reaches the ceiling is known to be the worst.

use super::refine::are_close;
use crate::failures::calendar::{Calendar, within_week};
use crate::failures::case::Case;
use crate::trial::failure_study::FailureStudy;
use crate::trial::offered;
use hadr_record::TrialRecord;
use hadr_sim::system::System;
use hadr_sim::system::shortcuts::{Shortcut, Shortcuts};
use hadr_sim::{Deviation, Injection};

/// The times of the week with the lowest and the highest demand, in seconds.
#[derive(Clone, Copy)]
pub(crate) struct Ceiling {
    trough: f64,
    peak: f64,
}

impl Ceiling {
    /// Returns the ceiling of a case, or `None` if demand can change the course of its trial: by autoscaling, backlogs,
    /// spill-over, sticky sessions, a saturated link or users who cannot sign in. For example, an autoscaled pool is
    /// smallest just before a peak, and a repaired sticky server has users to lose again only after demand has risen.
    pub fn of(case: &Case, calendar: &Calendar, study: &FailureStudy) -> Option<Self> {
        let system = study.context.system;
        let changes_course = system.has_bandwidths
            || system.graph.groups_with_sign_in_needs.iter().any(|group| system.graph.profiled.contains(group))
            || system.graph.profiled.iter().any(|&group| system.graph.groups[group].has_sticky_sessions)
            || system.graph.pools.iter().any(|pool| pool.spill_over.is_some());
        if changes_course
            || study.baseline.is_some()
            || case.damages_data(system)
            || case.maintenance_window(system).is_some()
        {
            return None;
        }
        // A single failure needs a start in each shift, since a random trial can call an operator whom the trial with
        // mean times does not need.
        let has_hours = study.context.objectives.iter().any(|objective| objective.hours().is_some());
        if has_hours || (calendar.has_duty() && !case.disruption.is_sequence()) {
            return None;
        }
        let [trough, peak] = calendar.extremes_of_demand()?;
        Some(Self { trough, peak })
    }

    /// Returns whether the shortcut may be taken. It must be the last condition for ending a search: see
    /// [`Shortcuts::may_take`].
    pub fn take_shortcut(study: &FailureStudy) -> bool {
        Shortcuts::of(study.context.system).may_take(Shortcut::Ceiling)
    }

    pub fn at_peak(self, case: &Case) -> Case {
        with_demand_at(self.peak, case)
    }

    pub fn at_trough(self, case: &Case) -> Case {
        with_demand_at(self.trough, case)
    }

    /// Returns the starts that are likely to reach the ceiling: the case's own, and those with its last or its first
    /// failure at the peak.
    pub fn starts(self, case: &Case) -> [f64; 3] {
        let first_to_last = (case.last_failure() - case.at).floor();
        [case.at, within_week(self.peak - first_to_last), within_week(self.peak)]
    }

    /// Whether no start can be worse than this `record` of a case at constant peak demand. `has_loads` says whether
    /// that must be true of the loads on pools too.
    pub fn holds(case: &Case, record: &TrialRecord, has_loads: bool, system: &System) -> bool {
        // A step that takes longer for more users can let a repair come first.
        let has_raced_decision = record.operations.has_raced && !record.operations.decisions.is_empty();
        if !record.operations.executed_runbooks.is_empty() || has_raced_decision {
            return false;
        }
        // The time at which an operator is called matters. A pool that reaches its capacity takes another course with
        // less demand.
        if record.operations.depends_on_time_of_week || offered::has_reached_limit(record, system) {
            return false;
        }
        if !has_loads && !system.has_overload_limits() {
            return true;
        }
        if case.has_maintenance() {
            return false;
        }
        // If a repair falls into an outage, less demand can give a higher load: all users sign in before the repair,
        // and demand rises afterwards.
        !has_repair_during_outage(case, record)
    }

    /// Whether a figure equals the ceiling. A higher figure shows that the ceiling does not hold, so only an equal
    /// figure ends the search.
    pub fn is_reached(ceiling: Option<f64>, figure: Option<f64>) -> bool {
        match (ceiling, figure) {
            (Some(a), Some(b)) => are_close(a, b),
            (a, b) => a == b,
        }
    }
}

/// Whether a scripted or a simulated repair comes while some users are down.
fn has_repair_during_outage(case: &Case, record: &TrialRecord) -> bool {
    for (start, end) in record.user_outages().flatten() {
        let is_during = |time: f64| start < time && time <= end;
        for &(time, action) in &case.script {
            if matches!(action, Injection::Repair(_)) && is_during(time) {
                return true;
            }
        }
        if record.operations.repaired.iter().any(|(_, time)| is_during(*time)) {
            return true;
        }
    }
    false
}

fn with_demand_at(time: f64, case: &Case) -> Case {
    case.clone().with_deviation(Deviation { demand_at: Some(time), ..case.deviation })
}
