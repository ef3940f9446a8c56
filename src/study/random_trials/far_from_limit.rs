//! Spares a failure the random trials of an objective whose limit it keeps by far, even with long durations.
//!
//! The *long trial* of a case has every duration far in its tail. A short duration can be worse, though, if it wins a
//! race and begins something slow. So no remedy may be overtaken in that trial, nor in the *mixed trials*, in which each
//! duration but a repair is short or long at random. Those also vary what is no duration, such as an election.
//!
//! That is still no strict bound: a recovery time must keep a wide margin, a load must not depend on timing, and the worst
//! cases are tested anyway. A loss of data and a delay are always tested, since these trials stretch neither the age of a
//! backup nor a peak of demand.

use crate::execution::context::Context;
use crate::failures::calendar::Calendar;
use crate::failures::case::Case;
use crate::goal::Goal;
use crate::search::ceiling::Ceiling;
use crate::trial::failure_study::{Detail, FailureStudy};
use hadr_core::ordering::SharedSort;
use hadr_core::sorted::SortedMap;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_sim::engine::{Law, RandomSource};
use hadr_sim::system::shortcuts::{Shortcut, Shortcuts};
use hadr_sim::system::{Component, Instance, System};
use hadr_sim::{AttemptSet, Deviation, Trial};

/// The probability that a duration is longer than in the long trial.
const TAIL: f64 = 0.001;
/// With a probability of 1 - 0.75^16 = 99%, one of so many has a given duration short, and another long.
const MIXED_TRIALS: u32 = 16;
/// An objective with a higher confidence depends on durations that are about as rare.
pub(super) const MAX_CONFIDENCE: f64 = 0.99;
/// The share of an RTO that the long trial may take. Sampled values have exceeded that trial by up to 16%.
const RECOVERY_MARGIN: f64 = 0.5;
/// The share of the allowed violations that failed attempts may use up.
const ATTEMPT_MARGIN: f64 = 0.5;
/// So many of the worst cases with mean times keep their tests, and as many of the worst with long ones. They give the
/// objective its value.
const KEPT: usize = 3;

/// A test that may be dropped.
struct Candidate {
    /// An index into the study's cases.
    case: usize,
    mean_times: f64,
    /// Its highest value in the long and the mixed trials.
    bound: f64,
}

/// Removes such tests from the outcomes, which are in the order of the study's cases.
pub(super) fn drop_tests(study: &FailureStudy, outcomes: &mut [Outcome]) {
    let context = study.context;
    let has_fixed_shares = has_fixed_shares(context.system);
    let mut by_objective = Vec::new();
    for (number, goal) in (0..).zip(context.goals) {
        let is_eligible = if goal.limits_load() {
            has_fixed_shares && goal.hours().is_none()
        } else {
            // Each service of a list has a worst case of its own.
            goal.limits_recovery() && !goal.has_list()
        };
        by_objective.push(if is_eligible { candidates(Key::objective(number), goal, study, outcomes) } else { vec![] });
    }

    let wanted = by_objective.iter().flatten().map(|candidate| candidate.case).collect();
    let Some(bounds) = long_trials(wanted, study) else { return };
    for (number, (goal, mut candidates)) in context.goals.iter().zip(by_objective).enumerate() {
        for candidate in &mut candidates {
            candidate.bound = bounds[&candidate.case].0[number].max(candidate.mean_times);
        }
        candidates.retain(|candidate| candidate.bound <= highest_value(goal));
        candidates.shared_sort_by(|a, b| b.bound.total_cmp(&a.bound).then(a.case.cmp(&b.case)));
        for Candidate { case, .. } in candidates.into_iter().skip(KEPT) {
            if Shortcuts::of(context.system).take(Shortcut::FarFromLimit) {
                outcomes[case].drawn.tests.retain(|key, _| *key != Key::objective(number as u32));
            }
        }
    }
}

fn highest_value(goal: &Goal) -> f64 {
    if goal.limits_load() { goal.limit() } else { RECOVERY_MARGIN * goal.limit() }
}

/// The cases that keep the margin with mean times, except the worst of them. None if the others would all be kept too.
fn candidates(key: Key, goal: &Goal, study: &FailureStudy, outcomes: &[Outcome]) -> Vec<Candidate> {
    let mut all = Vec::new();
    for (index, (outcome, case)) in outcomes.iter().zip(study.cases).enumerate() {
        let Some(test) = outcome.drawn.tests.get(&key) else { continue };
        let mean_times = outcome.expected[&key];
        if test.confidence() <= MAX_CONFIDENCE
            && mean_times <= highest_value(goal)
            && outcome.history.attempt_risk <= ATTEMPT_MARGIN * test.allowed()
            && case.incident().is_none()
            && (goal.limits_recovery() || fails_only_servers(case, study.context.system))
        {
            all.push(Candidate { case: index, mean_times, bound: f64::INFINITY });
        }
    }
    if all.len() <= 2 * KEPT {
        return Vec::new();
    }
    all.shared_sort_by(|a, b| b.mean_times.total_cmp(&a.mean_times));
    all.split_off(KEPT)
}

/// Whether the load on a server depends only on the demand, and on which servers of its pool are down. Wherever load
/// has a choice of routes or servers start one after another, the order of events can raise a peak.
fn has_fixed_shares(system: &System) -> bool {
    let graph = &system.graph;
    let is_even = graph.pools.iter().all(|pool| {
        let has_equal_servers = pool.classes.iter().all(|class| class.size == 1.0);
        has_equal_servers && !pool.sticky && !pool.is_pinned() && pool.sign_in_rate.is_infinite()
    });
    let mut instances = 0..system.instances.len() as Instance;
    is_even
        && graph.edges.iter().all(|edge| edge.routes.len() <= 1)
        && graph.autoscalers.is_empty()
        && !graph.has_feedback()
        && system.initial_hosts().next().is_none()
        && system.services.iter().all(|service| service.retries == 0)
        && instances.all(|instance| matches!(system.start_of(instance), Law::Fixed(_)))
}

/// A place or a link can cut servers off from their dependencies, for as long as a failover happens to take.
fn fails_only_servers(case: &Case, system: &System) -> bool {
    !case.has_maintenance() && case.failures(system).all(|(_, component)| matches!(component, Component::Instance(_)))
}

/// By case; none if a long trial has gone wrong, which is no fault of the design.
fn long_trials(mut wanted: Vec<usize>, study: &FailureStudy) -> Option<SortedMap<usize, Bounds>> {
    if wanted.is_empty() {
        return None;
    }
    // A case with mean repair times shares the long trial of the one with random repair times.
    wanted.shared_sort();
    wanted.dedup();
    let mut sharing: SortedMap<_, Vec<usize>> = SortedMap::new();
    for index in wanted {
        sharing.entry(study.cases[index].apart_from_repairs()).or_default().push(index);
    }

    let Context { system, goals, .. } = *study.context;
    let calendar = &Calendar::new(system, goals, true).with_drift(system);
    let mut all = SortedMap::new();
    let work = |study: &FailureStudy, trial: &mut Trial, cases: Vec<usize>| {
        (Bounds::of(&study.cases[cases[0]], calendar, study, trial), cases)
    };
    let store = |(bounds, cases): (Bounds, Vec<usize>)| {
        for case in cases {
            all.insert(case, bounds.clone());
        }
    };
    study.context.aside(|context| {
        context.with_part(system, goals, |context| {
            FailureStudy { context, ..*study }.map_trials(sharing.into_values(), work, store);
        });
        Some(())
    })?;
    (!study.context.is_stopped()).then_some(all)
}

/// By objective: its highest value in the long and the mixed trials of a case; infinite if they bound nothing.
#[derive(Clone)]
struct Bounds(Vec<f64>);

impl Bounds {
    fn of(case: &Case, calendar: &Calendar, study: &FailureStudy, trial: &mut Trial) -> Self {
        let Context { system, goals, seed, .. } = *study.context;
        let mut long = case.clone().with_deviation(Deviation::at_tail(TAIL, Some(AttemptSet::default())));
        let ceiling = if calendar.has_varying_demand() { Ceiling::of(&long, calendar, study) } else { None };
        if let Some(ceiling) = ceiling {
            long = ceiling.at_peak(&long);
        }
        let long_record = study.mean_times(trial, &long);
        if ceiling.is_some() && !Ceiling::holds(&long, &long_record, false, system) {
            return Self(vec![f64::INFINITY; goals.len()]);
        }

        let has_highest_demand = ceiling.is_some() || !calendar.has_varying_demand();
        let least = |goal: &Goal| if goal.limits_load() && !has_highest_demand { f64::INFINITY } else { 0.0 };
        let mut bounds = Self(goals.iter().map(least).collect());
        bounds.raise(&long, &long_record, trial, study);
        // The repairs of its script stay long, and any other takes its mean time.
        long.has_mean_repairs = true;
        for number in 1..=MIXED_TRIALS {
            if goals.iter().zip(&bounds.0).all(|(goal, &bound)| bound > highest_value(goal)) {
                break;
            }
            let record =
                study.simulate(trial, &long, RandomSource::trial(seed, number), Detail::Verdicts(&long_record));
            bounds.raise(&long, &record, trial, study);
        }
        bounds
    }

    /// `trial` has just produced the `record`.
    fn raise(&mut self, case: &Case, record: &TrialRecord, trial: &Trial, study: &FailureStudy) {
        let Context { system, goals, .. } = *study.context;
        let may_take_other_course = record.has_called || record.has_overtaken_remedy(trial);
        for (number, (goal, bound)) in goals.iter().zip(&mut self.0).enumerate() {
            let has_few_failed_attempts =
                goal.test().is_some_and(|test| record.attempt_risk <= ATTEMPT_MARGIN * test.allowed());
            match study.objective_value(number, case, record) {
                Some(value) if has_few_failed_attempts && !may_take_other_course => {
                    // A stricter reading can withhold a pass, so it must keep the margin too.
                    let readings = goal.readings.iter().map(|&reading| goal.measure_reading(reading, record, system));
                    *bound = readings.fold(bound.max(value), f64::max);
                }
                _ => *bound = f64::INFINITY,
            }
        }
    }
}
