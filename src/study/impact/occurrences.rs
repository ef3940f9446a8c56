//! Finds how often each listed failure occurs, and the harm that its trial with mean times does not show.
//!
//! A single trial can mislead in three ways. A failure looks harmless if callers `tolerate` it for longer than its mean
//! repair takes, although a slow repair would take users down. An overload looks endless if the trial ends during peak
//! demand, although it would end and recur with the demand. And an attempt that usually succeeds never fails in it.

use super::attempts;
use crate::failures::case::Case;
use crate::trial::failure_study::FailureStudy;
use hadr_core::seconds::{MINUTE, WEEK, YEAR};
use hadr_record::{Outcome, TrialRecord};
use hadr_results::Report;
use hadr_results::failure::occurrence::{Occurrence, RecurringOutage};
use hadr_scenario::query::members::replaced_at_once;
use hadr_sim::system::{Component, System};
use hadr_sim::{Deviation, Trial};

/// A failure counts as harmless if fewer than this share of its repairs outlast a `tolerate`.
const NEGLIGIBLE_SHARE: f64 = 1e-6;

/// Adds the occurrence of each case to a report. `outcomes` are those of `study.cases`.
pub(super) fn add(study: &FailureStudy, outcomes: &[Outcome], report: &mut Report) {
    let system = study.context.system;
    let has_tolerance =
        system.placements.iter().flat_map(|placement| &placement.dependencies).any(|need| need.tolerate > 0.0);
    let without_health_check = replaced_at_once(study.scenario);
    let work = |study: &FailureStudy, trial: &mut Trial, (case, outcome): (&Case, &Outcome)| {
        let occurrence = occurrence_of(study, trial, case, &outcome.mean_time_record, has_tolerance);
        let omits_detection = match case.single_component(system) {
            Some(Component::Instance(instance)) => {
                without_health_check.contains(&system.service(system.instance(instance).service).name.as_str())
            }
            _ => false,
        };
        (case.disruption.name.clone(), Occurrence { omits_detection, ..occurrence })
    };
    let occurrences = &mut report.occurrences;
    study.map_trials(study.cases.iter().zip(outcomes), work, |(name, occurrence)| {
        if occurrence != Occurrence::default() {
            occurrences.insert(name, occurrence);
        }
    });
}

/// Describes how often a case occurs. If the failure looks harmless or endless in `record`, a further trial checks
/// that. `has_tolerance` says whether any service states a `tolerate`.
fn occurrence_of(
    study: &FailureStudy,
    trial: &mut Trial,
    case: &Case,
    record: &TrialRecord,
    has_tolerance: bool,
) -> Occurrence {
    let system = study.context.system;
    let mut occurrence = Occurrence { per_year: per_year(case, system), ..Occurrence::default() };
    occurrence.servers = Some(case.disruption.gray_servers).filter(|&servers| servers > 1);
    occurrence.first_event_at = first_event_at(study, case);
    occurrence.failed_attempt = attempts::costliest(study, trial, case, record);
    let severity = record.severity();
    if severity == 0.0 && has_tolerance && case.single_component(system).is_some() {
        occurrence.harmless_for = harmless_for(study, trial, case);
    } else if severity.is_infinite() && !system.graph.profiled.is_empty() {
        occurrence.recurring_outage = recurring_outage(study, case, record);
    }
    occurrence
}

/// Returns how often a failure or a maintenance occurs in a year, or `None` if it has no rate.
fn per_year(case: &Case, system: &System) -> Option<f64> {
    let interval = if case.disruption.is_maintenance() {
        system.operations.maintenance.iter().find(|spec| spec.name == case.disruption.of)?.every
    } else {
        case.disruption.mtbf?
    };
    Some(YEAR / interval).filter(|rate| rate.is_normal())
}

/// Returns the value of [`Occurrence::first_event_at`]. It is set only for an incident that starts at one minute, and
/// has an event after that.
fn first_event_at(study: &FailureStudy, case: &Case) -> Option<f64> {
    if !case.disruption.is_scripted() {
        return None;
    }
    let events = study.scenario.incidents.get(&case.disruption.of)?;
    let has_later_event = events.iter().any(|event| event.at.0 > MINUTE);
    (case.at == MINUTE && has_later_event).then_some(MINUTE)
}

/// Returns the seconds until users are affected if a tolerated failure has an unusually long repair.
fn harmless_for(study: &FailureStudy, trial: &mut Trial, case: &Case) -> Option<f64> {
    let long_repair = case.clone().with_deviation(Deviation::at_tail(NEGLIGIBLE_SHARE, None));
    let first_impact = study.mean_times(trial, &long_repair).first_impact()?;
    let delay = first_impact - case.at;
    (delay > 0.0).then_some(delay)
}

/// Simulates two more weeks of demand, to find whether an outage that looks endless ends and recurs instead. Demand
/// stays at its level once a trial has settled, so an outage during peak demand looks endless.
fn recurring_outage(study: &FailureStudy, case: &Case, record: &TrialRecord) -> Option<RecurringOutage> {
    let from = record.demand_until;
    if !study.scenario.has_overload_limits() || !from.is_finite() {
        return None;
    }
    let longer = study.with_demand_until(case, from + 2.0 * WEEK);
    let mut worst: Option<RecurringOutage> = None;
    for mut outages in longer.user_outages() {
        // Only the first added week is examined. The second week shows whether its outages end: if one does not, the
        // outage is endless after all.
        outages.retain(|&(start, end)| from < end && start <= from + WEEK);
        if outages.iter().any(|(_, end)| end.is_infinite()) {
            return None;
        }
        // The outage that was already in progress is no recurrence.
        outages.retain(|&(start, _)| from < start);
        let duration = outages.iter().map(|(start, end)| end - start).fold(0.0, f64::max);
        if duration > worst.map_or(0.0, |worst| worst.duration) {
            worst = Some(RecurringOutage { duration, per_week: outages.len() });
        }
    }
    worst
}
