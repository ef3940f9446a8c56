//! Notes an RTO that is met only because less urgent transfers are paused.

use super::deciding::DecidingTrial;
use crate::record::{Goal, Key, Outcome, TrialRecord};
use crate::trial::failure_study::{Detail, FailureStudy};
use hadr_results::note::Note;
use hadr_results::{Held, ReportBuilder};
use hadr_sim::engine::Chance;
use hadr_sim::{Trial, Unobserved};

/// Repeats trials that have a pause with equal shares: that of each covered failure with mean times, and the `deciding`
/// one. What a trial loses by that is added to the judged value of its failure.
pub(super) fn add_note(
    study: &FailureStudy,
    outcomes: &[Outcome],
    number: usize,
    deciding: Option<&DecidingTrial>,
    report: &mut ReportBuilder,
) {
    let goal = &study.context.goals[number];
    let verdict = &report.objectives[number];
    if verdict.verdict != Held::Met || !goal.limits_recovery() || !study.context.system.has_bandwidths {
        return;
    }
    let mut note = None;
    let mut longest = goal.limit();
    for (case, outcome) in study.cases.iter().zip(outcomes) {
        let Some(judged) = goal.judge_runner_up(outcome, Key::objective(number as u32)) else { continue };
        let with_mean_times = DecidingTrial { case, number: None };
        let has_pause = outcome.history.log.iter().any(|logged| logged.event.kind.holds_transfer());
        let random = deciding.filter(|trial| trial.number.is_some() && std::ptr::eq(trial.case, case));
        for trial in has_pause.then_some(&with_mean_times).into_iter().chain(random) {
            let (record, _) = trial.observe(study, &mut Unobserved);
            let services = paused_services(goal, &record, study);
            if services.is_empty() {
                continue;
            }
            let gain = with_equal_shares(study, goal, trial) - goal.measure(&record, study.context.system);
            if judged.value + gain > longest {
                longest = judged.value + gain;
                note = Some(Note::NeedsPause { services, when: outcome.disruption.label(), duration: longest });
            }
        }
    }
    if let Some(note) = note {
        let mut notes = report.notes(verdict).to_vec();
        notes.push(note);
        report.set_notes(number, notes);
    }
}

/// Those whose transfers are paused or throttled before the recovery that the objective judges.
fn paused_services(goal: &Goal, record: &TrialRecord, study: &FailureStudy) -> Vec<String> {
    let mut services = Vec::new();
    let Some(interruption) = goal.longest_interruption(record, study.context.system) else { return services };
    for logged in record.log.iter().filter(|logged| logged.at < interruption.end) {
        if logged.event.kind.holds_transfer() && !services.contains(&logged.event.subject.name) {
            services.push(logged.event.subject.name.clone());
        }
    }
    services
}

/// The value of an objective in a trial, if no transfer goes before another.
fn with_equal_shares(study: &FailureStudy, goal: &Goal, deciding: &DecidingTrial) -> f64 {
    let system = study.context.system;
    let chance = deciding.number.map_or(Chance::Expected, |number| Chance::trial(study.context.seed, number));
    let mut trial = Trial::new(system);
    trial.at.has_equal_shares = true;
    goal.measure(&study.simulate(&mut trial, deciding.case, chance, Detail::Figures(None)), system)
}
