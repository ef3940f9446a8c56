//! The random trials of failures and incidents, in rounds until each verdict is decided.

use super::case::Case;
use super::context::Context;
use super::failures::{Detail, FailureStudy};
use super::options::Asked;
use super::progress::{Phase, Progress};
use super::strata::{Round, stratum};
use super::transients::Limits;
use crate::checkpoint::{Unit, digest, digest_of};
use crate::record::binomial::Stratum;
use crate::record::load::Transient;
use crate::record::{Figures, Key, Outcome, TrialRecord, acts, changed_figures};
use crate::sim::engine::Chance;
use crate::sim::{EventLimit, Trial};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Trials of each failure that affects users, other than the worst one.
const MINOR_TRIALS: u32 = 50;
/// If one trial of a failure takes more than `SLOW` of the limit on events, as in a crash loop, all together get `ALL`.
const SLOW: f64 = 0.025;
const ALL: f64 = 5.0;
/// Trials that look for attempts, if a single violation refutes an objective.
const RISK_TRIALS: u32 = 64;
/// The most cases of a missed objective that get further trials, so that its value is not that of a lucky sample.
const REFINED: usize = 4;
/// Trials that a thread runs at a time.
const BLOCK: u32 = 10;
/// A work directory holds the trials of a failure that has more than `LONG`, in blocks of `SAVED_BLOCK`.
pub(super) const LONG: u32 = 2_000;
const SAVED_BLOCK: u32 = 1_000;
/// Trials of each incident that are kept for other designs. The limit bounds memory.
const REUSED_TRIALS: u32 = 1000;

/// Adds the random trials to the outcomes, which are in the order of the study's cases. The `leading` ones get some even
/// if another case misses their objective. Returns the objectives that are missed only because repair times vary.
pub(super) fn run(
    study: &FailureStudy,
    outcomes: &mut [Outcome],
    leading: &BTreeSet<usize>,
    asked: &Asked,
) -> BTreeSet<Key> {
    assert_eq!(outcomes.len(), study.cases.len());
    let context = study.context;
    for (outcome, case) in outcomes.iter_mut().zip(study.cases) {
        set_up_tests(study, case, outcome);
        outcome.drawn.set_normal_loads(&outcome.history, context.system);
    }

    let reported = reported_trials(study, outcomes, asked);
    let mut rounds = Vec::new();
    for (index, outcome) in outcomes.iter().enumerate() {
        let is_leading = leading.contains(&index) && !outcome.drawn.tests.is_empty();
        let trials = if is_leading { minor_trials(study, outcome, asked) } else { reported[index] };
        rounds.push(Round::first(context.seed, trials, outcome.drawn.tests.values()));
    }

    let mut refined = BTreeMap::new();
    while run_round(study, &rounds, &reported, outcomes, true) {
        let missed = Missed::new(study, outcomes);
        for ((round, outcome), case) in rounds.iter_mut().zip(outcomes.iter()).zip(study.cases) {
            let decided = if case.has_random_repairs(context.system) { &missed.all } else { &missed.with_mean_repairs };
            let open = outcome.drawn.tests.iter().filter(|(key, _)| !decided.contains(key));
            round.advance(open.map(|(_, test)| test));
        }
        if context.is_stopped() {
            break;
        }
        if rounds.iter().all(Round::is_empty) {
            for &key in &missed.all {
                let count = refined.entry(key).or_insert(0);
                if *count < REFINED
                    && let Some(index) = imprecise_worst(key, outcomes)
                {
                    *count += 1;
                    rounds[index].extend_to(major_trials(study, &outcomes[index], asked));
                }
            }
        }
        if rounds.iter().all(Round::is_empty) {
            return missed.only_by_spread(study, outcomes);
        }
    }
    BTreeSet::new()
}

/// The index of the case that misses an objective by most, unless its value is known to a tenth.
fn imprecise_worst(key: Key, outcomes: &[Outcome]) -> Option<usize> {
    const PRECISION: f64 = 0.1;
    let tests =
        outcomes.iter().enumerate().filter_map(|(index, outcome)| Some((index, outcome.drawn.tests.get(&key)?)));
    let refuted = tests.filter(|(_, test)| test.holds() == Some(false));
    let (index, test) = refuted.max_by(|(_, a), (_, b)| a.quantile().total_cmp(&b.quantile()))?;
    let (low, high) = test.interval()?;
    (high - low > 2.0 * PRECISION * test.quantile()).then_some(index)
}

/// Adds the quantiles of their figures to outcomes whose verdicts are known.
pub(super) fn add_quantiles(study: &FailureStudy, outcomes: &mut [Outcome], asked: &Asked) {
    let mut reported = Vec::new();
    for outcome in &mut *outcomes {
        outcome.drawn.set_normal_loads(&outcome.history, study.context.system);
        let is_wanted = outcome.history.severity() > 0.0 && !outcome.loss.is_sequence();
        reported.push(if is_wanted { minor_trials(study, outcome, asked) } else { 0 });
    }
    let rounds: Vec<Round> =
        reported.iter().map(|&trials| Round::first(study.context.seed, trials, [].iter())).collect();
    run_round(study, &rounds, &reported, outcomes, false);
}

/// Gives an outcome a test for each objective that covers it, and that its trial with mean times has left open.
fn set_up_tests(study: &FailureStudy, case: &Case, outcome: &mut Outcome) {
    let context = study.context;
    let mut tests = Vec::new();
    for (number, goal) in (0..).zip(context.goals) {
        let key = Key::objective(number);
        if outcome.expected.contains_key(&key)
            && !goal.is_missed_with_mean_times(key, outcome)
            && let Some(test) = goal.test()
        {
            tests.push((key, test));
        }
    }

    // The trial with mean times may make fewer attempts than others do.
    let mut risk = outcome.history.attempt_risk;
    if context.system.has_attempts() && tests.iter().any(|(_, test)| test.is_strict()) {
        for number in 1..=RISK_TRIALS {
            if context.is_stopped() {
                break;
            }
            risk = risk.max(study.replay(case, number).attempt_risk);
        }
    }

    for (key, test) in tests {
        outcome.drawn.tests.insert(key, test.stratified(risk));
    }
}

/// The objectives that some failure misses, which decides them.
#[derive(Default)]
struct Missed {
    all: BTreeSet<Key>,
    /// Those that are known to be missed even if no repair time varies.
    with_mean_repairs: BTreeSet<Key>,
}

impl Missed {
    fn new(study: &FailureStudy, outcomes: &[Outcome]) -> Self {
        let mut missed = Self::default();
        for (number, goal) in (0..).zip(study.context.goals) {
            let key = Key::objective(number);
            for (outcome, case) in outcomes.iter().zip(study.cases) {
                let is_refuted = outcome.drawn.tests.get(&key).is_some_and(|test| test.holds() == Some(false));
                if !is_refuted && !goal.is_missed_with_mean_times(key, outcome) {
                    continue;
                }
                missed.all.insert(key);
                if outcome.expected[&key] > goal.limit() || !case.has_random_repairs(study.context.system) {
                    missed.with_mean_repairs.insert(key);
                }
            }
        }
        missed
    }

    /// Those that hold in every case whose repair times do not vary.
    fn only_by_spread(&self, study: &FailureStudy, outcomes: &[Outcome]) -> BTreeSet<Key> {
        let mut keys = &self.all - &self.with_mean_repairs;
        for (outcome, case) in outcomes.iter().zip(study.cases) {
            if !case.has_random_repairs(study.context.system) {
                keys.retain(|key| outcome.drawn.tests.get(key).is_none_or(|test| test.holds() == Some(true)));
            }
        }
        keys
    }
}

/// How many trials of each case enter its quantiles. Verdicts may take more.
fn reported_trials(study: &FailureStudy, outcomes: &[Outcome], asked: &Asked) -> Vec<u32> {
    let has_incidents = outcomes.iter().any(|outcome| outcome.loss.is_scripted());
    let featured = if has_incidents { None } else { worst_single_failure(outcomes) };

    let mut reported = Vec::new();
    for (index, outcome) in outcomes.iter().enumerate() {
        let failure = &outcome.loss;
        // A variation has no curves, and so no severity.
        let is_harmless = outcome.history.severity() == 0.0;
        let is_from_search = failure.is_sequence() && asked.only.is_none();
        let is_unwanted = asked.verdicts_only && outcome.drawn.tests.is_empty();
        let trials = if is_harmless || is_from_search || is_unwanted {
            0
        } else if failure.is_scripted() || failure.is_sequence() || featured == Some(index) {
            major_trials(study, outcome, asked)
        } else {
            minor_trials(study, outcome, asked)
        };
        reported.push(trials);
    }
    reported
}

/// The index of the first one with the highest severity.
fn worst_single_failure(outcomes: &[Outcome]) -> Option<usize> {
    let mut worst: Option<(usize, f64)> = None;
    for (index, outcome) in outcomes.iter().enumerate() {
        let severity = outcome.history.severity();
        if outcome.loss.is_standard() && worst.is_none_or(|(_, highest)| severity > highest) {
            worst = Some((index, severity));
        }
    }
    worst.map(|(index, _)| index)
}

fn major_trials(study: &FailureStudy, outcome: &Outcome, asked: &Asked) -> u32 {
    asked.trials.unwrap_or(affordable(study.scenario.study.incidents.trials, study, outcome))
}

fn minor_trials(study: &FailureStudy, outcome: &Outcome, asked: &Asked) -> u32 {
    asked.trials.unwrap_or(affordable(MINOR_TRIALS, study, outcome)).min(MINOR_TRIALS)
}

fn affordable(trials: u32, study: &FailureStudy, outcome: &Outcome) -> u32 {
    // The share of the limit on events that one trial takes.
    let cost = outcome.history.events as f64 / EventLimit::cascade(study.context.system) as f64;
    if cost > SLOW { trials.min((ALL / cost).ceil() as u32) } else { trials }
}

/// Some trials of one case, which one thread runs.
struct Block<'a> {
    /// An index into the study's cases.
    case: usize,
    trials: Trials<'a>,
    /// How many trials of the case enter its quantiles.
    reported: u32,
    /// Whether it is a unit of the work directory.
    is_saved: bool,
}

/// The numbers of a block's trials, from 0.
enum Trials<'a> {
    Consecutive(Range<u32>),
    /// For the rare stratum. They only serve verdicts.
    Picked(&'a [u32]),
}

/// Work directories hold these, so the order of the fields is part of their format.
#[derive(Clone, Serialize, Deserialize)]
struct TrialResult {
    number: u32,
    figures: Vec<(Key, f64)>,
    transients: Vec<Transient>,
}

/// Runs the round of each case, and returns whether no trial was left to another process.
fn run_round(
    study: &FailureStudy,
    rounds: &[Round],
    reported: &[u32],
    outcomes: &mut [Outcome],
    has_progress: bool,
) -> bool {
    assert_eq!(rounds.len(), outcomes.len());
    let context = study.context;
    let mut is_whole = !context.is_stripe();
    let mut done = 0;
    let mut expected = 0;
    for round in rounds {
        done += u64::from(round.consecutive.start);
        expected += u64::from(round.consecutive.end) + round.picked.len() as u64;
    }

    // The workers read the records while the results are added to the samples.
    let (records, mut samples): (Vec<&TrialRecord>, Vec<&mut Figures>) =
        outcomes.iter_mut().map(|outcome| (&outcome.history, &mut outcome.drawn)).unzip();
    let blocks = rounds.iter().enumerate().flat_map(|(case, round)| blocks(case, round, reported[case], context));
    let work = |context: &Context, trial: &mut Trial, block| {
        let block: Block = block;
        let results = block.run_or_read(&FailureStudy { context, ..*study }, records[block.case], trial);
        (block, results)
    };
    let take = |(block, results): (Block, Option<Vec<TrialResult>>)| {
        is_whole &= results.is_some();
        for result in results.unwrap_or_default() {
            block.add(result, samples[block.case], context.seed);
            done += 1;
        }
        if has_progress {
            context.report(Progress::new(Phase::Failures, done, expected));
        }
    };
    context.share(blocks, || Trial::new(context.system), work, take);
    is_whole
}

/// Divides the round of a case. A shard runs only the blocks that it can save.
fn blocks<'a>(
    case: usize,
    round: &'a Round,
    reported: u32,
    context: &Context,
) -> impl Iterator<Item = Block<'a>> + use<'a> {
    let is_saved = context.checkpoint.is_some() && round.consecutive.start == 0 && reported > LONG;
    let size = if is_saved { SAVED_BLOCK } else { BLOCK };
    let numbers = if context.is_stripe() && !is_saved { 0..0 } else { round.consecutive.clone() };
    let picked = if context.is_stripe() { &[] } else { &round.picked[..] };

    let end = numbers.end;
    let consecutive = numbers.step_by(size as usize).map(move |first| {
        let trials = Trials::Consecutive(first..end.min(first.saturating_add(size)));
        Block { case, trials, reported, is_saved }
    });
    let picked = picked.chunks(BLOCK as usize).map(move |numbers| Block {
        case,
        trials: Trials::Picked(numbers),
        reported: 0,
        is_saved: false,
    });
    consecutive.chain(picked)
}

impl Block<'_> {
    /// None if it is left to another process. `mean_times` is the record of the case's first trial.
    fn run_or_read(
        &self,
        study: &FailureStudy,
        mean_times: &TrialRecord,
        trial: &mut Trial,
    ) -> Option<Vec<TrialResult>> {
        match &self.trials {
            Trials::Consecutive(Range { start, end }) if self.is_saved => {
                let unit = Unit {
                    name: format!("failure-{}-{start}-{}", self.case, end - 1),
                    number: Some(self.case as u32 + start / SAVED_BLOCK),
                    basis: &digest(study.cases[self.case].loss.name.as_bytes()),
                };
                study.context.saved(&unit, |context| self.run(&FailureStudy { context, ..*study }, mean_times, trial))
            }
            _ => Some(self.run(study, mean_times, trial)),
        }
    }

    fn run(&self, study: &FailureStudy, mean_times: &TrialRecord, trial: &mut Trial) -> Vec<TrialResult> {
        let case = &study.cases[self.case];
        let numbers: Vec<u32> = match &self.trials {
            Trials::Consecutive(numbers) => numbers.clone().collect(),
            Trials::Picked(numbers) => numbers.to_vec(),
        };
        let kept = self.reported.min(REUSED_TRIALS);
        let is_kept = case.loss.is_scripted() && numbers.iter().all(|&number| number < kept);
        let key = is_kept.then(|| digest_of(&(&case.loss, study.scenario.incidents.get(&case.loss.of), &numbers)));

        study.context.reused(key, || {
            let results = numbers.iter().map_while(|&number| self.run_trial(number, study, mean_times, trial));
            results.collect()
        })
    }

    /// None if the study has stopped: an interrupted trial has not seen its recovery.
    fn run_trial(
        &self,
        number: u32,
        study: &FailureStudy,
        mean_times: &TrialRecord,
        trial: &mut Trial,
    ) -> Option<TrialResult> {
        let context = study.context;
        let case = &study.cases[self.case];
        let is_reported = number < self.reported;
        let detail = if is_reported { Detail::Figures(Some(mean_times)) } else { Detail::Verdicts(mean_times) };
        let record = study.simulate(trial, case, Chance::trial(context.seed, number + 1), detail);
        if context.is_stopped() {
            return None;
        }

        let mut figures = Vec::new();
        if is_reported {
            figures = changed_figures(&record, context.system);
            figures.extend(acts(&record, case.at));
        }
        figures.extend(study.objective_values(case, &record));

        let limits = Limits { goals: context.goals, scenario: study.scenario, system: context.system };
        let transients = limits.exceeded(&record, Some(&case.loss), Some(number + 1));
        Some(TrialResult { number, figures, transients })
    }

    /// Adds one of its trials to the sample of its case.
    fn add(&self, TrialResult { number, figures, transients }: TrialResult, sample: &mut Figures, seed: u64) {
        let purpose = match self.trials {
            Trials::Consecutive(_) => Stratum::Common,
            Trials::Picked(_) => Stratum::Rare,
        };
        for (objective, test) in &mut sample.tests {
            if stratum(seed, number, test) == purpose {
                let measured = figures.iter().rfind(|(key, _)| key == objective);
                test.add(purpose, number + 1, measured.map_or(0.0, |(_, value)| *value));
            }
        }
        if number < self.reported {
            sample.add(figures);
        }
        for transient in transients {
            sample.add_transient(transient);
        }
    }
}
