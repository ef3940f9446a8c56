//! Finds the interruptions that a recovery time objective (RTO) covers, and when its clock runs.
//!
//! The *subject* of an RTO is the users, the feature or the services that it times. Its value in a trial is the longest
//! [`RecoveryTime`] of that subject, counted only while the objective's clock runs.

use super::{CompiledObjective, ObjectiveSubject, RecoveryTime, StricterReading};
use crate::critical_path::Interruption;
use hadr_core::event::EventKind;
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_record::scope::UserScope;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::figure::amount::time;
use hadr_results::objective::decision::{Measured, decide};
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::{Held, RtoMark, Verdict};
use hadr_scenario::model::{Objective, Rto, ServedAt, Since};
use hadr_sim::system::graph::LAST_QUANTILE;
use hadr_sim::system::{Service, System, UserGroup, UsersSpec};

/// An interruption that starts within this many seconds of a second failure is caused by it.
const COINCIDENT_SECONDS: f64 = 1.0;
/// A sum of durations may be this far above a limit that it equals.
const ROUNDING_SECONDS: f64 = 1e-3;

impl Interruption {
    /// Returns the part of the interruption that an RTO covers. The failback of a runbook counts only for an RTO
    /// without `after`, and for one on failbacks. An automatic failback is also a consequence of its failure.
    fn covered_part(
        self,
        objective: &CompiledObjective,
        rto: &Rto,
        record: &TrialRecord,
        system: &System,
    ) -> Option<Self> {
        if objective.after.is_any() {
            return Some(self);
        }
        if objective.is_on_failbacks() {
            if record.is_failing_back(self.start) {
                return Some(self);
            }
            let decided = if rto.since == Since::Decision { self.since_failback(record, system) } else { None };
            return decided.or_else(|| self.during_automatic_failback(record));
        }
        let Some(failback) = record.runbook_failback_at(self.start) else { return Some(self) };

        // The interruption begins in a failback, which this RTO does not cover. Only what a second failure adds counts.
        let second_failure = record.last_failure?;
        let begins_with_failure = (self.start - second_failure).abs() < COINCIDENT_SECONDS;
        if begins_with_failure {
            return Some(self);
        }
        let is_prolonged_by_failure = second_failure <= self.end && failback.ended < self.end;
        is_prolonged_by_failure.then_some(Self { start: failback.ended, ..self })
    }

    /// Returns the longest part of the interruption in which an automatic failback is under way. After a short repair,
    /// a failback follows its failover at once, so the two make one interruption.
    fn during_automatic_failback(self, record: &TrialRecord) -> Option<Self> {
        let failbacks = record.operations.automatic_failbacks.iter();
        let parts = failbacks.map(|failback| Self {
            start: failback.began.max(self.start),
            end: failback.ended.min(self.end),
            ..self
        });
        Self::longest(parts).filter(|longest| longest.duration() > 0.0)
    }
}

impl CompiledObjective<'_> {
    /// Places the objective on the time axis of a failure at `start`, if it is an RTO that covers the failure.
    pub(crate) fn rto_mark(&self, number: u32, outcome: &Outcome, start: f64, system: &System) -> Option<RtoMark> {
        let Objective::Rto(rto) = self.objective else { return None };
        if self.is_on_failbacks() {
            return None;
        }
        let key = Key::objective(number);
        let mean_times = *outcome.mean_time_figures.get(&key)?;
        let limit = rto.at_most.0;

        let holds = match outcome.random_trials.tests.get(&key) {
            Some(test) if !test.has_ended_early_without_violation() => test.holds(),
            _ => Some(mean_times <= limit),
        };
        let verdict = decide(Measured::of_test(holds), &[]);

        let timed = self.recovery_times(rto, &outcome.mean_time_record, system);
        let longest = timed.iter().max_by(|a, b| a.duration().total_cmp(&b.duration()));
        let from = longest.map_or(0.0, |longest| (longest.interruption.start - start).max(0.0));
        Some(RtoMark { objective: self.name.into(), from, limit, verdict })
    }

    /// Whether the objective is an RTO whose subject needs a pool. `groups` are the user groups whose load the pool
    /// carries.
    pub(crate) fn times_load_on(&self, pool: Service, groups: &[UserGroup], system: &System) -> bool {
        let Objective::Rto(rto) = self.objective else { return false };
        let mut is_timed = false;
        self.visit_subjects(rto, system, |affected, _| {
            let has_load = match affected {
                OutageSubject::Users { group, .. } | OutageSubject::Feature { group, .. } => {
                    groups.contains(&(group as UserGroup))
                }
                OutageSubject::Service { .. } => true,
            };
            is_timed = is_timed || (has_load && Dependencies::of(affected, system).contains(pool));
        });
        is_timed
    }

    /// Names the first pool that an RTO needs and that collapses in a covered failure. `number` is the objective's
    /// index.
    pub(crate) fn collapsed_pool<'s>(&self, number: u32, outcomes: &[Outcome], system: &'s System) -> Option<&'s str> {
        let groups = Vec::from_iter(0..system.user_groups.len() as UserGroup);
        for pool in system.graph.collapsing.iter().filter(|pool| self.times_load_on(pool.0, &groups, system)) {
            let subject = &system.service(pool.0).name;
            let covered =
                outcomes.iter().filter(|outcome| outcome.mean_time_figures.contains_key(&Key::objective(number)));
            let mut events =
                covered.flat_map(|outcome| &outcome.mean_time_record.trace.log).map(|logged| &logged.event);
            if events.any(|event| event.kind == EventKind::Collapsed && event.subject.name == *subject) {
                return Some(subject);
            }
        }
        None
    }

    /// Returns the end of each interruption of an RTO's subject. Other objectives have none.
    pub(crate) fn recoveries(&self, record: &TrialRecord, system: &System) -> Vec<f64> {
        let Objective::Rto(rto) = self.objective else { return Vec::new() };
        self.interruptions(rto, record, system).iter().map(|interruption| interruption.end).collect()
    }

    /// Returns the end of the longest interruption of an RTO's subject. If several tie, the first counts.
    pub(crate) fn end_of_longest_interruption(&self, record: &TrialRecord, system: &System) -> Option<f64> {
        let Objective::Rto(rto) = self.objective else { return None };
        Interruption::longest(self.interruptions(rto, record, system)).map(|longest| longest.end)
    }

    /// Returns the recovery time that gives an RTO its value in a trial.
    pub(crate) fn longest_recovery(&self, record: &TrialRecord, system: &System) -> Option<RecoveryTime> {
        let Objective::Rto(rto) = self.objective else { return None };
        RecoveryTime::longest(self.recovery_times(rto, record, system))
    }

    /// Returns the recovery times that an RTO compares with its limit.
    pub(super) fn recovery_times(&self, rto: &Rto, record: &TrialRecord, system: &System) -> Vec<RecoveryTime> {
        self.with_failbacks_added(self.interruptions(rto, record, system), rto, record, system)
    }

    /// Returns the interruptions that an RTO covers, each from when its clock starts to when it stops.
    pub(super) fn timed_interruptions(&self, rto: &Rto, record: &TrialRecord, system: &System) -> Vec<Interruption> {
        let all = self.interruptions(rto, record, system).into_iter();
        all.filter_map(|interruption| self.on_clock(interruption, rto, record, system)).collect()
    }

    /// Returns the part of an interruption in which the clock of an RTO runs.
    pub(super) fn on_clock(
        &self,
        interruption: Interruption,
        rto: &Rto,
        record: &TrialRecord,
        system: &System,
    ) -> Option<Interruption> {
        let covered = interruption.covered_part(self, rto, record, system)?;
        Some(if rto.since == Since::Decision { covered.since_decision(record, system) } else { covered })
    }

    /// For an RTO that is met, returns a note if one failure has several recovery times for a subject, and those add up
    /// to more than the limit. The note is on the failure with the highest total. `number` is the objective's index.
    pub(crate) fn repeated_interruptions(
        &self,
        number: u32,
        verdict: &Verdict,
        outcomes: &[Outcome],
        system: &System,
    ) -> Option<Remark> {
        let Objective::Rto(rto) = self.objective else { return None };
        if verdict.verdict != Held::Met {
            return None;
        }
        let mut highest = rto.at_most.0 + ROUNDING_SECONDS;
        let mut note = None;
        for outcome in outcomes {
            // Each failure of a sequence may take the whole limit.
            let is_sequence = outcome.mean_time_record.last_failure.is_some();
            if is_sequence || !outcome.mean_time_figures.contains_key(&Key::objective(number)) {
                continue;
            }
            let mut timed = self.recovery_times(rto, &outcome.mean_time_record, system);
            timed.retain(|recovery| recovery.duration() > 0.0);
            for of_subject in timed.chunk_by(|a, b| a.interruption.affected == b.interruption.affected) {
                let total: f64 = of_subject.iter().map(RecoveryTime::duration).sum();
                if of_subject.len() > 1 && total.is_finite() && total > highest {
                    highest = total;
                    let subject = of_subject[0].interruption.subject(system);
                    note = Some(repetition_note(subject, &outcome.failure.label(), of_subject.len(), total));
                }
            }
        }
        note
    }

    /// Lists all interruptions of the objective's subject.
    fn interruptions(&self, rto: &Rto, record: &TrialRecord, system: &System) -> Vec<Interruption> {
        let mut all = Vec::new();
        self.visit_subjects_among(record.observed_groups(), rto, system, |affected, tolerated| {
            for (start, end) in record.outages(affected, tolerated) {
                all.push(Interruption::new(affected, start, end));
            }
        });
        all
    }

    /// Returns the user groups and features that the RTOs among these objectives time.
    pub(crate) fn timed_users(objectives: &[&Self], system: &System) -> UserScope {
        let mut scope = UserScope::default();
        for objective in objectives {
            let Objective::Rto(rto) = objective.objective else { continue };
            objective.visit_subjects(rto, system, |affected, _| match affected {
                OutageSubject::Users { group, .. } => {
                    scope.groups.insert(group as UserGroup);
                }
                OutageSubject::Feature { group, position } => {
                    scope.groups.insert(group as UserGroup);
                    scope.features.insert(system.user_groups[group].features[position]);
                }
                OutageSubject::Service { .. } => {}
            });
            for reading in &objective.readings {
                if let StricterReading::Feature(feature) = *reading {
                    scope.features.insert(feature);
                }
            }
        }
        scope
    }

    /// Visits each part of the objective's subject, with the amount that may still be down when the clock stops. See
    /// [`TrialRecord::outages`].
    pub(super) fn visit_subjects(&self, rto: &Rto, system: &System, visit: impl FnMut(OutageSubject, f64)) {
        self.visit_subjects_among(0..system.user_groups.len(), rto, system, visit);
    }

    /// Visits the subject like [`Self::visit_subjects`], but of its user groups only those in `groups`.
    pub(super) fn visit_subjects_among(
        &self,
        groups: impl Iterator<Item = usize>,
        rto: &Rto,
        system: &System,
        mut visit: impl FnMut(OutageSubject, f64),
    ) {
        let full = rto.level == ServedAt::Full;
        if let ObjectiveSubject::Services(services) = &self.of {
            for &service in services {
                visit(OutageSubject::Service { service, full }, 1.0 - rto.until.0);
            }
            return;
        }
        for group in groups {
            let spec = &system.user_groups[group];
            match self.of {
                ObjectiveSubject::Users(ref only) if !only.contains(&group) => {}
                ObjectiveSubject::Feature(feature) => {
                    if let Some(position) = spec.features.iter().position(|&other| other == feature) {
                        visit(OutageSubject::Feature { group, position }, 0.0);
                    }
                }
                _ => visit(OutageSubject::Users { group, full }, tolerated_users(spec, rto, system)),
            }
        }
    }
}

/// Returns the number of users of a group who may still be down when the clock stops.
///
/// That is normally 0 unless the RTO has an `until`. But if clients retry after a random time, the last of them return
/// in a long tail. The clock then stops when `1 - confidence` users are expected to be left, so that all are back with
/// the objective's confidence. This applies only to a group that is counted in users, and only if that time comes
/// before [`LAST_QUANTILE`], at which the simulated tail ends anyway.
fn tolerated_users(users: &UsersSpec, rto: &Rto, system: &System) -> f64 {
    if rto.until.0 < 1.0 {
        return users.count * (1.0 - rto.until.0);
    }
    let in_tail = 1.0 - rto.confidence.0;
    let is_counted = !users.unit.ends_with("/s");
    // The tolerance must not be so large that it hides the users whose writes fail.
    let hides_writes = users.writes > 0.0 && users.count * users.writes <= in_tail;
    let ends_sooner = in_tail / users.count > 1.0 - LAST_QUANTILE;
    let cuts_tail = system.graph.retry.has_random_tail() && is_counted && ends_sooner && !hides_writes;
    if cuts_tail { in_tail } else { 0.0 }
}

/// Words that an RTO is met by each of the `interruptions` that one failure causes, but not by their `total`.
fn repetition_note(subject: &str, when: &str, interruptions: usize, total: f64) -> Remark {
    let text = format!(
        "only the longest interruption counts, but {interruptions} of them add up to {} for {subject} ({when})",
        time(total)
    );
    Remark::new("repeated_interruptions", Effect::NotCovered, text)
        .with("subject", subject)
        .with("when", when)
        .with("interruptions", interruptions)
        .with("total", total)
}
