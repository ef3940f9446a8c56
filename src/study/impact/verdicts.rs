//! Gives each objective its verdict and its notes, from the outcomes of all cases.
//!
//! A *case* is one failure, pair of failures or incident. A *note* is a remark that the report shows with a verdict,
//! such as why an objective is untested. The rules themselves are methods of [`CompiledObjective`], and this file
//! applies them in order.

use super::outcomes::CaseResults;
use crate::failures::calendar::Calendar;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::reasons;
use crate::search::pairs::PairCases;
use crate::trial::failure_study::FailureStudy;
use hadr_record::{Outcome, TrialRecord};
use hadr_results::objective::decision::Doubt;
use hadr_results::objective::note::{MarkedUntested, interrupted};
use hadr_results::objective::remark::Remark;
use hadr_results::{ALWAYS, Held, Report, Verdict};
use hadr_sim::LinkUse;
use hadr_sim::system::System;

/// Adds the verdict on each objective. `normal` is the trial without failures, and `link_use` is the replication
/// traffic on each link.
///
/// Each verdict starts from the figures of the failures. The later steps revise it in turn, so their order matters.
pub(super) fn add_verdicts(
    study: &FailureStudy,
    results: &CaseResults,
    normal: &TrialRecord,
    link_use: &LinkUse,
    pairs: &PairCases,
    report: &mut Report,
) {
    let system = study.context.system;
    let outcomes = &results.outcomes;
    let depends_on_time_of_week = !Calendar::new(system, &[], true).is_constant();

    for (number, objective) in (0..).zip(study.context.objectives) {
        if let Some(reason) = objective.why_untested {
            objective.add_untested(MarkedUntested { reason: reason.into() }.remark(), report);
            continue;
        }
        if objective.limits_commits() {
            objective.judge_commits(system, report);
            continue;
        }
        let (mut verdict, mut failure_note) =
            objective.judge_failures(number, outcomes, results.has_fixed_times, system);
        reasons::follow_deciding_trial(study, outcomes, number, &mut verdict);
        objective.judge_normal_load(&mut verdict, normal, system);
        // Normal operation can miss a limit on utilization that the trials of the failures left undecided. The note
        // on those trials then no longer applies.
        if objective.limits_load() && verdict.verdict == Held::Missed {
            failure_note = None;
        }
        let mut notes = Vec::new();
        notes.extend(pairs.qualify(number as usize, objective, &mut verdict, failure_note));
        revise_verdict(objective, &mut verdict, &mut notes, study, link_use);

        // The remaining notes only describe the verdict.
        notes.extend(objective.repeated_interruptions(number, &verdict, outcomes, system));
        notes.extend(objective.users_back_sooner(&verdict, outcomes, system));
        notes.extend(objective.users_down_longer(number, &verdict, outcomes, system));
        notes.extend(objective.incidents_outside_hours(outcomes));
        notes.extend(objective.outage_of_only_site(&verdict, system));
        notes.extend(objective.uncovered_outages(&verdict, system));
        if depends_on_time_of_week {
            add_time_of_worst_case(&mut verdict, study.cases);
        }
        objective.add_verdict(verdict, notes, report);
    }
}

/// Revises a verdict for what the figures of the failures do not show: outages in normal operation, links that cannot
/// keep up with replication or logs, and a study that was interrupted.
///
/// A note on replication lag, or on the interrupted study, replaces all earlier `notes`.
fn revise_verdict(
    objective: &CompiledObjective,
    verdict: &mut Verdict,
    notes: &mut Vec<Remark>,
    study: &FailureStudy,
    link_use: &LinkUse,
) {
    let system = study.context.system;
    if let Some(baseline) = study.baseline
        && !study.context.is_interrupted()
    {
        notes.extend(objective.judge_baseline(verdict, baseline, system));
        // The notes so far are on the trials of the failures, which no longer decide.
        if objective.limits_recovery() && verdict.when.as_deref() == Some(ALWAYS) {
            notes.clear();
        }
    }
    if let Some(lag_note) = objective.judge_lag(verdict, link_use, system) {
        *notes = vec![lag_note];
    }
    notes.extend(objective.judge_logs(verdict, link_use, system));
    // A failure that was not judged could still miss the objective.
    if study.context.is_interrupted() && verdict.verdict == Held::Met {
        verdict.doubt(Doubt::IncompleteSearch);
        *notes = vec![interrupted("stop", "the study was interrupted before all failures were judged")];
    }
}

/// Adds notes to each verdict on how its objective's choice of failures affects the result.
pub(super) fn note_selections(
    objectives: &[CompiledObjective],
    outcomes: &[Outcome],
    system: &System,
    report: &mut Report,
) {
    for (number, objective) in objectives.iter().enumerate() {
        let verdict = &report.objectives[number];
        let added = objective.notes_on_selection(verdict, objectives, outcomes, system);
        if !added.is_empty() {
            let notes = [verdict.notes.as_slice(), &added].concat();
            report.objectives[number].set_notes(notes);
        }
    }
}

/// Records at which time of the week the worst case of a verdict occurs.
fn add_time_of_worst_case(verdict: &mut Verdict, cases: &[Case]) {
    for failure in &mut verdict.failures {
        let is_worst_case = verdict.when.as_ref() == Some(&failure.when);
        if is_worst_case {
            let case = cases.iter().find(|case| case.disruption.name == failure.when);
            failure.id_with_time = case.and_then(Case::id_with_time);
            failure.when_with_time = failure.id_with_time.as_ref().map(|id| id.name().to_owned());
        }
    }
}
