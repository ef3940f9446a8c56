//! Lets the trials of a failure stand for its other times of the week, as long as none of them reads the calendar.
//!
//! A trial that needs nobody with duty hours, no window and no backup with `at` would take the same course at any time.
//! While no trial makes such a *call*, the test at the first time is therefore the test at the others.
//!
//! `hold_back` takes the first rounds of the other times away. After each round, `release` gives them back to the cases
//! whose source has made a call. Once the verdicts are decided, `copy_tests` completes those that still wait.

use super::rounds::Round;
use crate::goal::Goal;
use crate::search::refine::exceeds;
use crate::trial::failure_study::FailureStudy;
use hadr_core::sorted::SortedMap;
use hadr_record::{Key, Outcome};
use hadr_sim::NormalOperation;
use hadr_sim::system::System;

pub(super) struct OtherTimes {
    waiting: Vec<Waiting>,
}

/// A case without trials of its own so far. Both are indices into the study's cases.
struct Waiting {
    case: usize,
    source: usize,
    /// What it runs if the source makes a call after all.
    first_round: Round,
}

impl OtherTimes {
    /// Empties the rounds of the cases that can wait for an earlier one. `reported` has their trials for quantiles.
    pub fn hold_back(study: &FailureStudy, outcomes: &[Outcome], reported: &[u32], rounds: &mut [Round]) -> Self {
        let mut sources: SortedMap<_, Vec<usize>> = SortedMap::new();
        let mut waiting = Vec::new();
        for (index, (case, outcome)) in study.cases.iter().zip(outcomes).enumerate() {
            if outcome.drawn.tests.is_empty() || outcome.history.has_called || case.disruption.is_scripted() {
                continue;
            }
            let earlier = sources.entry(case.apart_from_time()).or_default();
            let source = earlier.iter().find(|&&source| stands_for(&outcomes[source], outcome, study));
            if reported[index] == 0
                && let Some(&source) = source
            {
                waiting.push(Waiting { case: index, source, first_round: rounds[index].take() });
            } else {
                earlier.push(index);
            }
        }
        Self { waiting }
    }

    /// Follows the planning of each round: a case keeps waiting unless a trial of its source has made a call. Returns whether
    /// any begins its own trials.
    pub fn release(&mut self, outcomes: &[Outcome], rounds: &mut [Round]) -> bool {
        let before = self.waiting.len();
        let source_has_called = |waiting: &mut Waiting| outcomes[waiting.source].drawn.has_called;
        for Waiting { case, first_round, .. } in self.waiting.extract_if(.., source_has_called) {
            rounds[case] = first_round;
        }
        // The planning has also given trials to the cases that still wait, so their rounds are emptied again.
        for Waiting { case, .. } in &self.waiting {
            rounds[*case].take();
        }
        self.waiting.len() < before
    }

    pub fn copy_tests(self, outcomes: &mut [Outcome]) {
        for Waiting { case, source, .. } in self.waiting {
            assert!(!outcomes[source].drawn.has_called, "that would have released the case");
            let mut tests = outcomes[source].drawn.tests.clone();
            tests.retain(|key, _| outcomes[case].drawn.tests.contains_key(key));
            outcomes[case].drawn.tests = tests;
        }
    }
}

/// Whether the source has each test of the other, with the same value for mean times.
fn stands_for(source: &Outcome, other: &Outcome, study: &FailureStudy) -> bool {
    for (number, goal) in (0..).zip(study.context.goals) {
        let key = Key::objective(number);
        if !other.drawn.tests.contains_key(&key) {
            continue;
        }
        if !source.drawn.tests.contains_key(&key) || follows_demand(goal, study.context.system) {
            return false;
        }
        let (of_source, of_other) = (source.expected[&key], other.expected[&key]);
        if exceeds(of_source, of_other) || exceeds(of_other, of_source) {
            return false;
        }
    }
    true
}

/// Whether the value of an objective can depend on the time even without a call.
fn follows_demand(goal: &Goal, system: &System) -> bool {
    let depends_on_load = goal.limits_load() || system.recovery_follows_load();
    let load_varies = !system.graph.profiled.is_empty();
    let limits_certain_hours = goal.limits_load() && goal.hours().is_some();
    (depends_on_load && load_varies) || limits_certain_hours || NormalOperation::of(system).has_write_profiles()
}
