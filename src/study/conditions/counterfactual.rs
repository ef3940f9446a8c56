//! Repeats failures under a less favorable assumption, to see which objectives would then be missed.
//!
//! One trial in which every duration has its mean is usually enough. Random trials follow only if that trial has become
//! worse but is still within the limit, while a trial with long durations exceeds the limit.

use super::evidence::{Evidence, counts_for};
use crate::execution::context::Context;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::random_trials::run_test;
use crate::search::refine::exceeds;
use crate::trial::failure_study::FailureStudy;
use crate::trial::{control, offered};
use hadr_core::seconds::{WEEK, YEAR};
use hadr_record::TrialRecord;
use hadr_record::baseline::Baseline;
use hadr_results::objective::otherwise::Otherwise;
use hadr_scenario::Scenario;
use hadr_sim::system::shortcuts::Shortcuts;
use hadr_sim::{Deviation, Trial};
use std::collections::{BTreeMap, BTreeSet};

/// The number of durations that a recovery is assumed to have. Any of them may be the long one, so the probability with
/// which an objective may be violated is divided among them.
const DURATIONS: f64 = 10.0;

/// A failure as it would be under the assumption, with the record of the original trial of that failure.
pub(super) type ChangedFailure<'a> = (&'a Case, &'a TrialRecord);

/// What a less favorable assumption does to the objectives.
#[derive(Default)]
pub(super) struct Consequences {
    /// The worst figure above the limit, keyed by the number of the objective. For an annual objective, the figure is
    /// the amount by which the estimate would rise.
    pub figures: BTreeMap<usize, Otherwise>,
    /// The positions of the failures that have become worse.
    pub worse: BTreeSet<usize>,
}

/// Simulates changed failures in the same design. `numbers` are the indices of the objectives to judge.
pub(super) fn of_failures(evidence: &Evidence, failures: &[ChangedFailure], numbers: &[usize]) -> Consequences {
    evidence.run_extra_trials(|study| find_consequences(study, evidence, failures, numbers)).unwrap_or_default()
}

/// Simulates the same failures in another design, which must have the same components.
pub(super) fn of_design(
    evidence: &Evidence,
    scenario: &Scenario,
    failures: &[ChangedFailure],
    numbers: &[usize],
) -> Consequences {
    let system = Shortcuts::of(evidence.system()).compile(scenario);
    let objectives = CompiledObjective::all(scenario, &system);
    // A pool that refuses users carries at most its capacity, so only the offered load can miss a limit of 100%.
    let limits_load = numbers.iter().any(|&number| objectives[number].limits_load());
    let unlimited = limits_load.then(|| offered::unlimited_system(scenario, Shortcuts::of(&system))).flatten();
    let unlimited = unlimited.as_ref();
    let work = |context: &Context| {
        let baseline = control::baseline(context);
        let study = FailureStudy { context, cases: &[], scenario, unlimited, baseline: baseline.as_ref(), known: None };
        find_consequences(&study, evidence, failures, numbers)
    };
    evidence
        .study
        .context
        .run_optional(|context| Some(context.with_part(&system, &objectives, work)))
        .unwrap_or_default()
}

/// Simulates the changed `failures` in `study`, and compares the objectives with the given `numbers` with their
/// original figures in `evidence`.
///
/// An annual objective sums what each failure adds to its figure. Any other objective keeps its worst figure above the
/// limit.
fn find_consequences(
    study: &FailureStudy,
    evidence: &Evidence,
    failures: &[ChangedFailure],
    numbers: &[usize],
) -> Consequences {
    let Context { system, objectives, .. } = *study.context;
    let mut result = Consequences::default();
    // For each annual objective, the rise of its figure in each user group.
    let mut rises: BTreeMap<usize, Vec<f64>> = BTreeMap::new();

    // The assumption may cause outages even in normal operation, without any failure.
    for &number in numbers {
        let objective = &objectives[number];
        let normal_outage = study.baseline.and_then(|baseline| objective.miss_in_baseline(baseline, system));
        if objective.is_annual() {
            let before = without_failures(objective, evidence.study);
            let after = without_failures(objective, study);
            rises.insert(number, after.iter().zip(before).map(|(after, before)| after - before).collect());
        } else if let Some(outage) = normal_outage {
            result.figures.insert(number, objective.value_under_other_assumption(outage.duration(), None));
        }
    }

    let trial = &mut Trial::new(system);
    for (position, &(case, before)) in failures.iter().enumerate() {
        // The failure is simulated once, and only if it counts for some objective.
        let mut changed_record = None;
        for &number in numbers.iter().filter(|&&number| counts_for(&objectives[number], case, before)) {
            let objective = &objectives[number];
            let after = changed_record.get_or_insert_with(|| study.mean_times(trial, case));
            if study.context.is_stopped() {
                return result;
            }
            if let Some(rise_by_group) = rises.get_mut(&number) {
                let old = annual_effects(objective, case, before, study);
                let new = annual_effects(objective, case, after, study);
                for (rise, (old, new)) in rise_by_group.iter_mut().zip(old.into_iter().zip(new)) {
                    *rise += new - old;
                    if new > old {
                        result.worse.insert(position);
                    }
                }
                continue;
            }

            let mut value = objective.measure(after, system);
            if !exceeds(value, objective.measure(before, system)) {
                continue;
            }
            result.worse.insert(position);
            let worst_so_far = result.figures.get(&number).map(|figure| figure.value);
            let misses_with_mean_times = value > objective.limit();
            // Random trials are costly, so they run only while no miss of this objective is known.
            if !misses_with_mean_times && worst_so_far.is_none() && evidence.is_sampled {
                value = upper_quantile(objective, case, after.attempt_risk, study, trial).unwrap_or(value);
            }
            if exceeds(value, worst_so_far.unwrap_or(objective.limit())) {
                let figure = objective.value_under_other_assumption(value, Some(case.disruption.label()));
                result.figures.insert(number, Otherwise { is_typical: misses_with_mean_times, ..figure });
            }
        }
    }

    for (number, rise_by_group) in rises {
        let largest_rise = rise_by_group.into_iter().fold(0.0, f64::max);
        if largest_rise > 0.0 {
            result.figures.insert(number, objectives[number].value_under_other_assumption(largest_rise, None));
        }
    }
    result
}

/// Returns what the outages of normal operation add to the figure of an availability, for each user group.
fn without_failures(objective: &CompiledObjective, study: &FailureStudy) -> Vec<f64> {
    let system = study.context.system;
    let Some(baseline) = study.baseline else { return vec![0.0; system.user_groups.len()] };
    let downtimes = objective.downtimes(&baseline.record, &Baseline::USUAL_WEEK, system);
    downtimes.into_iter().map(|downtime| objective.annual_effect(downtime, WEEK)).collect()
}

/// Returns what a failure adds to the figure of an availability, for each user group. The failure also counts for the
/// equivalent failures that it represents.
fn annual_effects(objective: &CompiledObjective, case: &Case, record: &TrialRecord, study: &FailureStudy) -> Vec<f64> {
    let interval = case.disruption.mtbf.unwrap_or(f64::INFINITY) / f64::from(case.disruption.count());
    let downtimes = objective.downtimes(record, &(case.at..case.at + YEAR), study.context.system);
    downtimes.into_iter().map(|downtime| objective.annual_effect(downtime, interval)).collect()
}

/// Returns the value at the objective's confidence, or `None` if the limit holds even when every duration is long.
/// `risk` is the probability of a failed attempt.
fn upper_quantile(
    objective: &CompiledObjective,
    case: &Case,
    risk: f64,
    study: &FailureStudy,
    trial: &mut Trial,
) -> Option<f64> {
    let system = study.context.system;
    let test = objective.test()?.stratified(risk);
    if risk < test.allowed() {
        let slow = case.clone().with_deviation(Deviation::at_tail((test.allowed() - risk) / DURATIONS, None));
        if objective.measure(&study.mean_times(trial, &slow), system) <= objective.limit() {
            return None;
        }
    }
    Some(run_test(test, case, &|record| objective.measure(record, system), study).quantile())
}
