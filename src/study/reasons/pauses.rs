//! Notes an RTO that is met only because less urgent transfers are paused.
//!
//! When restores share a link, the most urgent goes first, and the others are paused or throttled. Such a period is a
//! *hold*. A real network may have no such priorities, so the user is told if the RTO depends on them.

use super::deciding::DecidingTrial;
use crate::objective::{CompiledObjective, RecoveryTime};
use crate::trial::failure_study::{FailureStudy, TrialDetail};
use hadr_core::event::EventKind;
use hadr_record::dependencies::Dependencies;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::objective::note::NeedsPause;
use hadr_results::{Held, Report};
use hadr_sim::engine::RandomSource;
use hadr_sim::{Trial, Unobserved};
use std::collections::{BTreeMap, BTreeSet};

/// A period in which the transfer of a service is paused or throttled. Times are in seconds on the trial's clock.
pub(super) struct Hold<'a> {
    pub service: &'a str,
    pub link: &'a str,
    /// The service that has priority on the link when the period begins. Others can get priority later.
    behind: &'a str,
    pub is_paused: bool,
    pub from: f64,
    /// The end of the period, which is infinite if the transfer is never resumed.
    pub to: f64,
}

/// Returns the holds of a logged trial, in the order in which they begin.
pub(super) fn holds(record: &TrialRecord) -> Vec<Hold<'_>> {
    let mut holds: Vec<Hold> = Vec::new();
    // The index of the current hold of each service.
    let mut current: BTreeMap<&str, usize> = BTreeMap::new();
    for logged in record.trace.log.iter() {
        let kind = &logged.event.kind;
        if !kind.holds_transfer() && *kind != EventKind::TransferResumed {
            continue;
        }
        let service = logged.event.subject.name.as_str();
        if let Some(index) = current.remove(service) {
            holds[index].to = logged.at;
        }
        if let EventKind::TransferPaused { link, behind } | EventKind::TransferThrottled { link, behind } = kind {
            current.insert(service, holds.len());
            let is_paused = matches!(kind, EventKind::TransferPaused { .. });
            holds.push(Hold { service, link, behind, is_paused, from: logged.at, to: f64::INFINITY });
        }
    }
    holds
}

/// Adds a note to the objective with this `number` if it would be missed without pauses.
///
/// The candidates are the trial with mean times of each covered failure, and the `deciding` trial. Each that has a
/// pause is repeated with the links shared equally. The extra time that it then takes is added to the judged value of
/// its failure.
pub(super) fn add_note(
    study: &FailureStudy,
    outcomes: &[Outcome],
    number: usize,
    deciding: Option<&DecidingTrial>,
    report: &mut Report,
) {
    let objective = &study.context.objectives[number];
    let verdict = &report.objectives[number];
    if verdict.verdict != Held::Met || !objective.limits_recovery() || !study.context.system.has_bandwidths {
        return;
    }
    let mut note = None;
    let mut longest = objective.limit();
    for (case, outcome) in study.cases.iter().zip(outcomes) {
        let Some(judged) = objective.judge_runner_up(outcome, Key::objective(number as u32)) else { continue };
        let mut trials = Vec::new();
        if outcome.mean_time_record.trace.log.iter().any(|logged| logged.event.kind.holds_transfer()) {
            trials.push(DecidingTrial { case, number: None });
        }
        if let Some(trial) = deciding
            && trial.number.is_some()
            && std::ptr::eq(trial.case, case)
        {
            trials.push(DecidingTrial { case, number: trial.number });
        }
        for trial in &trials {
            let (record, _) = trial.observe(study, &mut Unobserved);
            let services = paused_services(objective, &record, study);
            if services.is_empty() {
                continue;
            }
            let extra_time =
                with_equal_shares(study, objective, trial) - objective.measure(&record, study.context.system);
            if judged.value + extra_time > longest {
                longest = judged.value + extra_time;
                note = Some(NeedsPause { services, when: outcome.failure.label(), duration: longest });
            }
        }
    }
    if let Some(note) = note {
        report.objectives[number].add_note(note.remark());
    }
}

/// Returns the services whose transfers are held in favor of the subject of the judged recovery, or of its
/// dependencies. If none can be identified, it returns every other service that is held before that recovery, since any
/// may have made room.
fn paused_services(objective: &CompiledObjective, record: &TrialRecord, study: &FailureStudy) -> Vec<String> {
    let system = study.context.system;
    let Some(RecoveryTime { interruption, .. }) = objective.longest_recovery(record, system) else { return Vec::new() };
    let mut earlier = holds(record);
    earlier.retain(|hold| hold.from < interruption.end);
    if earlier.is_empty() {
        return Vec::new();
    }
    let dependencies = Dependencies::of(interruption.affected, system);
    let mut needed = BTreeSet::new();
    for (service, spec) in (0..).zip(&system.services) {
        if dependencies.contains(service) {
            needed.insert(spec.name.as_str());
        }
    }

    let mut paused = Vec::new();
    for hold in &earlier {
        if !needed.contains(hold.service) && makes_room(hold, &needed, &earlier) {
            paused.push(hold.service);
        }
    }
    if paused.is_empty() {
        paused.extend(earlier.iter().map(|hold| hold.service));
        paused.retain(|service| *service != interruption.subject(system));
    }
    let mut seen = BTreeSet::new();
    paused.into_iter().filter(|service| seen.insert(*service)).map(String::from).collect()
}

/// Returns whether a hold benefits one of the `needed` services: while the hold lasts, that service gets priority on
/// the same link, or is resumed on it.
fn makes_room(hold: &Hold, needed: &BTreeSet<&str>, holds: &[Hold]) -> bool {
    let period = hold.from..hold.to;
    let goes_first = |other: &Hold| needed.contains(other.behind) && period.contains(&other.from);
    let is_resumed = |other: &Hold| needed.contains(other.service) && period.contains(&other.to);
    holds.iter().any(|other| other.link == hold.link && (goes_first(other) || is_resumed(other)))
}

/// Returns the value that an objective would have in a trial if no transfer had priority over another.
fn with_equal_shares(study: &FailureStudy, objective: &CompiledObjective, deciding: &DecidingTrial) -> f64 {
    let system = study.context.system;
    let random_source =
        deciding.number.map_or(RandomSource::Expected, |number| RandomSource::trial(study.context.seed, number));
    let mut trial = Trial::new(system);
    trial.clock.has_equal_shares = true;
    objective.measure(&study.simulate(&mut trial, deciding.case, random_source, TrialDetail::Figures(None)), system)
}
