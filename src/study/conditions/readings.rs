//! The stricter readings by which an RTO would be missed, and the common causes that it or an RPO leaves out.
//!
//! Of pairs of failures, a stricter reading sees only those that the objective itself needs.

use super::counterfactual;
use super::defaults::Found;
use super::evidence::Evidence;
use crate::execution::context::Context;
use crate::failures::case::Case;
use crate::failures::modes::Failure;
use crate::goal::{Goal, Reading};
use crate::random_trials::run_test;
use crate::search::refine::exceeds;
use crate::trial::failure_study::FailureStudy;
use hadr_core::ordering::SharedSort;
use hadr_core::sorted::SortedMap;
use hadr_record::binomial::BinomialTest;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::objective::condition::{ConditionKind, VerdictCondition};
use hadr_results::objective::otherwise::Otherwise;
use hadr_scenario::model::Accepted;
use hadr_sim::system::Component;

#[derive(Default)]
pub(crate) struct MissedReadings {
    /// By objective, then by position in `Goal::readings`: the worst figure above the limit.
    worst: SortedMap<usize, SortedMap<u32, Otherwise>>,
    undecided: Vec<Undecided>,
}

/// A reading that the trials of the verdict leave open after a failure.
struct Undecided {
    objective: usize,
    position: u32,
    case: Case,
    empty_test: BinomialTest,
}

impl Undecided {
    /// Its figure, if more trials put that above the limit.
    fn decide(&self, goal: &Goal, evidence: &Evidence) -> Option<Otherwise> {
        let system = evidence.system();
        let measure =
            |record: &TrialRecord| goal.measure_reading(goal.readings[self.position as usize], record, system);
        let value = evidence.aside(|study| run_test(self.empty_test.clone(), &self.case, &measure, study))?.quantile();
        (value > goal.limit()).then(|| goal.otherwise(value, Some(self.case.disruption.label())))
    }
}

impl MissedReadings {
    /// Only the first `listed` outcomes have a whole record. The others are variations.
    pub fn find(study: &FailureStudy, outcomes: &[Outcome], listed: usize) -> Self {
        let context = study.context;
        let mut all = Self::default();
        for (number, goal) in context.goals.iter().enumerate() {
            let key = Key::objective(number as u32);
            let worst = all.worst.entry(number).or_default();
            // By position: the objective's own value with mean times, in the outcome that has the worst figure.
            let mut mean_times: SortedMap<u32, f64> = SortedMap::new();
            for (index, outcome) in outcomes.iter().enumerate() {
                let test = outcome.drawn.tests.get(&key).filter(|test| test.trials() > 0);
                let mut missed = Vec::new();
                if let Some(test) = test {
                    missed = test.missed_readings();
                    for position in test.undecided_readings() {
                        let case = study.cases[index].clone();
                        all.undecided.push(Undecided {
                            objective: number,
                            position,
                            case,
                            empty_test: test.without_trials(),
                        });
                    }
                }
                // As for the verdict itself, mean times suffice for a pair, which is timed for them.
                let takes_mean_times = test.is_none() || outcome.disruption.is_sequence();
                if takes_mean_times && index < listed && outcome.expected.contains_key(&key) {
                    missed.extend(goal.exceeded_readings(&outcome.history, context.system));
                }
                let expected = outcome.expected.get(&key).copied().unwrap_or(0.0);
                for (position, value) in missed {
                    // Random trials of the usual case can draw the ages that a variation states. Only the timeline of
                    // the variation shows that figure.
                    let is_worse = worst.get(&position).is_none_or(|known| {
                        let is_tied = !exceeds(known.value, value);
                        exceeds(value, known.value) || (is_tied && exceeds(expected, mean_times[&position]))
                    });
                    if is_worse {
                        mean_times.insert(position, expected);
                        worst.insert(position, goal.otherwise(value, Some(outcome.disruption.label())));
                    }
                }
            }
        }
        all
    }

    pub(super) fn conditions(&self, number: usize, goal: &Goal, evidence: &Evidence) -> Vec<VerdictCondition> {
        let system = evidence.system();
        let mut worst = self.worst.get(&number).cloned().unwrap_or_default();
        for undecided in self.undecided.iter().filter(|undecided| undecided.objective == number) {
            if !worst.contains_key(&undecided.position)
                && let Some(otherwise) = undecided.decide(goal, evidence)
            {
                worst.insert(undecided.position, otherwise);
            }
        }

        let mut all = Vec::new();
        for (position, otherwise) in worst {
            let (kind, subject, key) = match goal.readings[position as usize] {
                Reading::Feature(feature) => (ConditionKind::Features, Some(&system.feature(feature).name), "accepts"),
                Reading::FullService => (ConditionKind::FullService, None, "level"),
                Reading::SinceCorruption => (ConditionKind::UndetectedCorruption, None, "accepts"),
            };
            all.push(VerdictCondition::new(kind, Vec::from_iter(subject.cloned()), goal.key(key), Some(otherwise)));
        }
        one_of_each_kind(all)
    }
}

/// Where an objective covers the failure of an instance that has a `beta`, fails all instances of its service.
pub(super) fn common_causes(evidence: &Evidence, passing: &[usize]) -> Found {
    let Context { system, goals, .. } = *evidence.study.context;
    let mut objectives = passing.to_vec();
    objectives.retain(|&number| {
        let goal = &goals[number];
        let is_accepted = goal.objective.accepts().contains(&Accepted::CommonCause);
        (goal.limits_recovery() || goal.limits_data_loss()) && !is_accepted
    });

    let mut by_objective: SortedMap<usize, Vec<VerdictCondition>> = SortedMap::new();
    for common in system.common_causes.iter().filter(|common| common.failure_modes.len() > 1) {
        let mut parts = Vec::new();
        for &mode in &common.failure_modes {
            let failures = Failure::all(system.failure_mode(mode).component, system).into_iter();
            parts.extend(failures.filter(|failure| failure.failure_mode == Some(mode) && failure.is_stated(system)));
        }
        for (case, record) in evidence.failures() {
            let Some(component @ Component::Instance(instance)) = case.single_component(system) else { continue };
            let modes = case.failure_modes(system);
            let is_same_mode = modes.is_empty() || modes.iter().any(|mode| common.failure_modes.contains(mode));
            if !is_same_mode || parts.iter().all(|part| part.component != component) {
                continue;
            }
            let actions = parts.iter().flat_map(|part| part.actions(case.at, system)).collect();
            let together = Case::new(case.disruption.clone(), actions);
            for (number, otherwise) in
                counterfactual::of_failures(evidence, &[(&together, record)], &objectives).figures
            {
                let subjects = vec![system.service(system.service_of(instance)).name.clone()];
                let otherwise = Some(Otherwise { when: None, ..otherwise });
                let condition = VerdictCondition::new(
                    ConditionKind::CommonCause,
                    subjects,
                    goals[number].key("accepts"),
                    otherwise,
                );
                by_objective.entry(number).or_default().push(condition);
            }
        }
    }

    let mut found = Found::new();
    for (number, conditions) in by_objective {
        found.extend(one_of_each_kind(conditions).into_iter().map(|condition| (number, condition)));
    }
    found
}

/// The worst condition of each kind, with the subjects of the others after its own.
fn one_of_each_kind(mut all: Vec<VerdictCondition>) -> Vec<VerdictCondition> {
    let value = |condition: &VerdictCondition| condition.otherwise.as_ref().map_or(0.0, |figure| figure.value);
    all.shared_sort_by(|a, b| value(b).total_cmp(&value(a)));
    let mut merged: Vec<VerdictCondition> = Vec::new();
    for mut condition in all {
        if let Some(worst) = merged.iter_mut().find(|known| known.kind == condition.kind) {
            condition.subjects.retain(|subject| !worst.subjects.contains(subject));
            worst.subjects.append(&mut condition.subjects);
        } else {
            merged.push(condition);
        }
    }
    merged
}
