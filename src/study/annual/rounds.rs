//! Runs rounds of trials until every reported mean has the requested precision, or the work limit is reached.
//!
//! Trials run in *blocks*, which a *work directory* can save. A *shard* is a process that runs only some of the blocks.

use super::assessment::assess;
use super::sampler::{MIN_TRIALS, MIN_WORK, Sampler, TrialBlock};
use super::screening::{EarlyScreening, TRIAL_DIVISORS};
use super::strategy::Strategy;
use crate::execution::context::Context;
use crate::execution::progress::{Phase, Progress};
use hadr_core::checkpoint::{Unit, digest};
use hadr_record::annual::{Estimate, Estimates};
use hadr_results::SamplingSummary;
use hadr_scenario::model::Year;
use std::ops::Range;

/// The fewest trials of a system so large that they exceed the work limit.
const MIN_LARGE_TRIALS: u32 = 8;
/// An estimate may also end after [`MIN_LARGE_TRIALS`] trials, if they have this much work together and reach
/// [`AMPLE_PRECISION`].
const LARGE_SAMPLE_WORK: f64 = 3.0 * MIN_WORK;
/// The share of the requested half-width that counts as far more precise than requested.
const AMPLE_PRECISION: f64 = 0.5;
/// The work after which a design gives up on ±10%. It grows with a tighter precision, down to ±2%.
const MAX_WORK: f64 = 10_000_000.0;
/// An interval from few trials can be too narrow, so it is widened by this factor before it may decide a verdict.
const WIDE_MARGIN: f64 = 3.0;

#[derive(Clone, Copy)]
pub(super) struct Rounds<'a> {
    pub sampler: Sampler<'a>,
    pub strategy: &'a Strategy,
    pub settings: &'a Year,
}

pub(super) struct RoundsOutcome {
    /// The number of trials that the estimate has, or is to have.
    pub trials: u32,
    /// The estimates and their summary, or `None` if this process lacks some of the trials.
    pub result: Option<(Estimates, SamplingSummary)>,
}

impl RoundsOutcome {
    fn complete(trials: u32, estimates: Estimates, summary: SamplingSummary) -> Self {
        Self { trials, result: Some((estimates, summary)) }
    }

    fn incomplete(trials: u32) -> Self {
        Self { trials, result: None }
    }
}

impl Rounds<'_> {
    /// Runs the trials of the estimate. `initial_trials` replaces the default size of the first round.
    pub fn run(self, initial_trials: Option<u32>, screening: Option<&EarlyScreening>) -> RoundsOutcome {
        let Self { sampler, strategy, settings } = self;
        let context = sampler.context;
        let target_trials = match settings.trials {
            Some(stated) => stated,
            None => strategy.whole_blocks(initial_trials.unwrap_or(self.first_round())),
        };
        // A work directory limits the trials only if the scenario leaves their number open.
        let checkpoint = if settings.trials.is_some() { None } else { context.checkpoint };
        let limit = checkpoint.and_then(|checkpoint| checkpoint.trial_limit(target_trials));
        let mut total = TrialBlock::empty(sampler.measures);
        context.report(Progress::new(Phase::Annual, 0, target_trials.into()));
        if context.is_shard() {
            // A shard cannot judge the precision, so it runs its part of all trials that the work directory allows.
            let trials = limit.unwrap_or(target_trials);
            self.extend(&mut total, trials, target_trials);
            return RoundsOutcome::incomplete(trials);
        }
        // If the first trials agree with those of the baseline, its result stands for this design too.
        if let Some(screening) = screening {
            if !self.extend(&mut total, screening.early.trials, target_trials) {
                return RoundsOutcome::incomplete(target_trials);
            }
            if let Some((estimates, summary)) = screening.result_for(&total.estimates)
                && !context.is_stopped()
            {
                return RoundsOutcome::complete(target_trials, estimates, summary);
            }
        }
        // The trials of a very large system are so costly that a few of them may have to suffice.
        let may_end_early = settings.trials.is_none()
            && initial_trials.is_none()
            && limit.map_or(target_trials, |limit| target_trials.min(limit)) > MIN_LARGE_TRIALS
            && f64::from(MIN_LARGE_TRIALS) * strategy.trial_work >= LARGE_SAMPLE_WORK;
        if may_end_early {
            let Some(summary) = self.run_and_assess(&mut total, MIN_LARGE_TRIALS, target_trials) else {
                return RoundsOutcome::incomplete(target_trials);
            };
            if self.is_ample(&total.estimates, &summary) {
                return RoundsOutcome::complete(MIN_LARGE_TRIALS, total.estimates, summary);
            }
        }
        self.run_to_precision(total, target_trials, limit)
    }

    /// Whether an estimate is far more precise than requested, and leaves no doubt about any figure or verdict.
    fn is_ample(self, estimates: &Estimates, summary: &SamplingSummary) -> bool {
        let half_width = AMPLE_PRECISION * self.settings.precision.0;
        summary.precision.is_some_and(|precision| precision <= half_width)
            && summary.caveats.is_empty()
            && self.are_verdicts_clear(estimates)
    }

    /// Adds rounds to `total`, the first of them up to `target_trials` trials. `limit` is the most trials that the work
    /// directory allows.
    ///
    /// After each round, the assessment says how many trials are needed. The estimate ends if it has that many, or if
    /// it may not go on. Otherwise, the next round goes part of the way. An estimate that ends at the `limit` asks the
    /// work directory for more trials.
    fn run_to_precision(self, mut total: TrialBlock, mut target_trials: u32, limit: Option<u32>) -> RoundsOutcome {
        // Only the progress report uses the forecast.
        let mut forecast = target_trials;
        loop {
            let trials = limit.map_or(target_trials, |limit| target_trials.min(limit));
            let Some(summary) = self.run_and_assess(&mut total, trials, forecast) else {
                return RoundsOutcome::incomplete(trials);
            };
            let needed = summary.trials_needed.unwrap_or(0).min(self.affordable(trials, total.work));

            let is_at_limit = trials < target_trials;
            if is_at_limit {
                self.request_round(target_trials, needed);
            }
            if is_at_limit || needed <= trials || self.ends_regardless_of_precision(&total.estimates) {
                return RoundsOutcome::complete(trials, total.estimates, summary);
            }
            // One large value inflates the forecast. So a round adds at most half as many trials again, and the
            // forecast is then renewed.
            target_trials = self.strategy.whole_blocks(needed.min(trials + trials / 2));
            forecast = needed;
        }
    }

    /// Extends `total` to this many trials, and assesses them. Returns `None` if a block is left to another process, if
    /// no trial was completed, or if a trial has exceeded a limit.
    fn run_and_assess(self, total: &mut TrialBlock, trials: u32, forecast: u32) -> Option<SamplingSummary> {
        let has_all_blocks = self.extend(total, trials, forecast);
        let has_all_trials = has_all_blocks && total.estimates.trials > 0;
        if !has_all_trials || self.sampler.context.exceeded_limit.get().is_some() {
            return None;
        }
        Some(assess(total, self.sampler, self.strategy, self.settings.precision.0))
    }

    /// Returns the most trials within the work limit, given that these `trials` have taken this `work`.
    fn affordable(self, trials: u32, work: f64) -> u32 {
        (f64::from(trials) * self.max_work() / work) as u32
    }

    /// Asks the work directory to allow the `target_trials` that it has cut short, or the `needed` trials if they are
    /// more.
    fn request_round(self, target_trials: u32, needed: u32) {
        if let Some(checkpoint) = self.sampler.context.checkpoint {
            // A margin on the forecast is cheaper than one more round of jobs.
            checkpoint.request_round(target_trials.max(self.strategy.whole_blocks(needed + needed / 8)));
        }
    }

    /// Whether the scenario states its trials, the study has stopped, or it has the answers that it needs.
    fn ends_regardless_of_precision(self, estimates: &Estimates) -> bool {
        self.settings.trials.is_some() || self.sampler.context.is_stopped() || self.ends_at_verdicts(estimates)
    }

    /// Returns the results with which a sensitivity study compares the first trials of other designs. Returns `None` if
    /// the scenario states its number of trials, if a small change could turn a verdict, or if a few trials show too
    /// little.
    pub fn screening(self, (whole, summary): &(Estimates, SamplingSummary), matters: f64) -> Option<EarlyScreening> {
        if self.settings.trials.is_some() || !self.are_verdicts_clear(whole) {
            return None;
        }
        let mut early = TrialBlock::empty(self.sampler.measures);
        for divisor in TRIAL_DIVISORS {
            let trials = self.strategy.whole_blocks(whole.trials.div_ceil(divisor));
            if trials > whole.trials / 2 || !self.extend(&mut early, trials, trials) {
                return None;
            }
            let screening = EarlyScreening {
                early: early.estimates.clone(),
                whole: whole.clone(),
                summary: summary.clone(),
                relevant_downtime: matters,
            };
            if screening.is_representative(self.sampler.measures.losses) {
                return Some(screening);
            }
        }
        None
    }

    /// Whether the study needs only the verdicts, and those are clear.
    fn ends_at_verdicts(self, estimates: &Estimates) -> bool {
        self.sampler.context.plan.ends_year_early && self.are_verdicts_clear(estimates)
    }

    /// Whether each annual objective would keep its verdict with a much wider interval.
    fn are_verdicts_clear(self, estimates: &Estimates) -> bool {
        let Context { objectives, system, .. } = self.sampler.context;
        for objective in *objectives {
            let mut verdict = objective.untested();
            objective.judge_availability(&mut verdict, estimates, system);
            objective.judge_losses(&mut verdict, &estimates.losses, self.sampler.measures.losses, system);
            let Some((low, high)) = verdict.interval else { continue };
            let widened = |bound: f64| verdict.value + WIDE_MARGIN * (bound - verdict.value);
            let could_turn = (widened(low)..=widened(high)).contains(&verdict.limit);
            // The share of missed windows can still withhold a pass.
            let may_be_questioned = objective.leaves_misses_open() && verdict.value <= verdict.limit;
            if could_turn || may_be_questioned {
                return false;
            }
        }
        true
    }

    fn max_work(self) -> f64 {
        MAX_WORK * (0.1 / self.settings.precision.0).powi(2).clamp(1.0, 25.0)
    }

    fn first_round(self) -> u32 {
        let trials = |work: f64| (work / self.strategy.trial_work) as u32;
        trials(self.max_work()).clamp(MIN_LARGE_TRIALS, MIN_TRIALS).max(trials(MIN_WORK))
    }

    /// Adds blocks, in order, up to `target_trials` trials, and returns whether none was absent. `expected` is the
    /// forecast for the whole run.
    fn extend(self, total: &mut TrialBlock, target_trials: u32, expected: u32) -> bool {
        let context = self.sampler.context;
        let done = total.estimates.trials;
        let mut has_all_blocks = true;
        let blocks = (0..).zip(self.strategy.blocks(target_trials)).skip_while(|(_, trials)| trials.start < done);
        let basis = &self.plan_digest();
        let run = |context: &Context, (): &mut (), (number, trials): (u32, Range<u32>)| {
            let end = trials.end;
            let unit = Unit { name: format!("trials-{}-{}", trials.start, end - 1), number: Some(number + 1), basis };
            let compute = |context: &Context| Sampler { context, ..self.sampler }.block(&self.strategy.plan, trials);
            (end, context.run_or_read(&unit, compute))
        };
        let take = |(end, block): (u32, Option<TrialBlock>)| {
            match block {
                Some(block) => total.merge(block),
                None => has_all_blocks = false,
            }
            let mut progress = Progress::new(Phase::Annual, end.into(), expected.max(target_trials).into());
            progress.precision = if has_all_blocks { widest_interval(&total.estimates) } else { None };
            context.report(progress);
        };
        context.run_tasks(blocks, || (), run, take);
        has_all_blocks
    }

    /// Identifies the plan in the work directory, so that saved blocks are used only with the plan that produced them.
    fn plan_digest(self) -> String {
        let saved_plan = self.sampler.context.checkpoint.and_then(|_| postcard::to_vec(&self.strategy.plan).ok());
        digest(&saved_plan.unwrap_or_default())
    }
}

/// Returns the largest relative half-width, or `None` while it is unknown or 0.
fn widest_interval(estimates: &Estimates) -> Option<f64> {
    let widest = estimates.reported().map(Estimate::precision).fold(0.0, f64::max);
    widest.is_normal().then_some(widest)
}
