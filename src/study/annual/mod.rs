//! The annual estimate: independent trials with random failures, and importance sampling of the rare ones.
//!
//! A trial is copied at random times, and in each copy, an *episode*, a set of failures is forced. Weights undo the
//! forcing. `docs/methods/annual.md` describes the method.

mod assessment;
mod classes;
mod cut_search;
mod detection;
mod lasting;
mod pilot;
mod plan;
mod probe;
mod sampler;
mod shape;
mod strategy;
mod survey;
#[cfg(test)]
mod tests;
mod weights;

use super::context::Context;
use super::progress::{Phase, Progress};
use super::work;
use crate::results::Goal;
use crate::results::annual::{Estimate, Estimates, Measures, SamplingSummary, Window};
use crate::scenario::model::{Start, Year};
use crate::sim::engine::Law;
use crate::sim::system::System;
use classes::Classes;
use sampler::{Block, Sampler};
use strategy::Strategy;

/// The least work and the fewest trials before the precision is judged. A smaller sample that looks precise has often
/// just missed its large values.
const MIN_WORK: f64 = 200_000.0;
const MIN_TRIALS: u32 = 12;
/// The fewest trials of a system so large that they exceed the work limit.
const MIN_LARGE_TRIALS: u32 = 8;
/// The work after which a design gives up on ±10 %. It grows with a tighter precision, down to ±2 %.
const MAX_WORK: f64 = 10_000_000.0;
/// Separates these random numbers from those of the single failures.
const STREAM: u64 = 0x5945_4152;

/// The strategy and trial count of a run, for designs that differ from it only in rates and times. With the same
/// episodes, their differences are far more precise than their figures.
#[derive(Clone)]
pub(super) struct Baseline {
    strategy: Strategy,
    trials: u32,
}

pub(super) struct Annual {
    pub estimates: Estimates,
    pub summary: SamplingSummary,
    pub baseline: Baseline,
}

/// Runs rounds of trials until every reported mean has the requested precision, or the work limit is reached.
pub(super) fn run(context: &Context, settings: &Year, baseline: Option<&Baseline>) -> Option<Annual> {
    let system = context.system;
    if system.kinds.is_empty() || settings.trials == Some(0) || context.is_stopped() {
        return None;
    }
    context.report(Progress::new(Phase::Planning, 0, 0));
    let from = if settings.start == Start::Settled { warm_up(system) } else { 0.0 };
    let window = Window { from, to: from + settings.horizon.0 };
    let (counted, classes) = (Goal::counted(&context.goals, system), Classes::new(system, window.to));
    let measures = Measures::new(&counted, system);
    let sampler = Sampler { context, classes: &classes, measures: &measures, window, seed: context.seed ^ STREAM };
    let baseline = baseline.filter(|Baseline { strategy, .. }| {
        strategy.fingerprint == classes.fingerprint() && strategy.survey.totals.len() == measures.len()
    });
    let strategy = match baseline {
        Some(baseline) => baseline.strategy.clone(),
        None if settings.trials == Some(1) => Strategy::unplanned(sampler),
        None => Strategy::new(sampler, settings.sampling),
    };
    let target = settings.precision.0;
    let max_work = MAX_WORK * (0.1 / target).powi(2).clamp(1.0, 25.0);
    let whole_blocks = |trials: u32| trials.next_multiple_of(2 * strategy.block_size());
    let fewest = ((max_work / strategy.trial_work) as u32).clamp(MIN_LARGE_TRIALS, MIN_TRIALS);
    let first = baseline.map_or(fewest.max((MIN_WORK / strategy.trial_work) as u32), |baseline| baseline.trials);
    let mut goal = settings.trials.unwrap_or_else(|| whole_blocks(first));
    let (mut total, mut expected) = (Block::empty(&measures), goal);
    context.report(Progress::new(Phase::Annual, 0, goal.into()));
    loop {
        extend(&mut total, sampler, &strategy, goal, expected);
        let trials = total.estimates.trials;
        if trials == 0 {
            return None;
        }
        let summary = assessment::assess(&mut total, sampler, &strategy, target);
        expected = summary.trials_needed.unwrap_or(0).min((f64::from(trials) * max_work / total.work) as u32);
        if settings.trials.is_some() || context.is_stopped() || expected <= trials {
            return Some(Annual { estimates: total.estimates, summary, baseline: Baseline { strategy, trials } });
        }
        // One large value inflates the forecast, so it is renewed on the way.
        goal = whole_blocks(expected.min(trials + trials / 2));
    }
}

/// Adds blocks, in order, up to `goal` trials. `expected` is the forecast for the whole run.
fn extend(total: &mut Block, sampler: Sampler, strategy: &Strategy, goal: u32, expected: u32) {
    let (context, size) = (sampler.context, strategy.block_size());
    let blocks =
        (total.estimates.trials..goal).step_by(size as usize).map(|first| first..goal.min(first.saturating_add(size)));
    let run = |(): &mut (), trials| sampler.block(&strategy.plan, trials);
    work::share(
        context.threads,
        blocks,
        context.stop,
        || (),
        run,
        |block| {
            total.merge(block);
            let widest = total.estimates.reported(context.system).map(Estimate::precision).fold(0.0, f64::max);
            let progress = Progress::new(Phase::Annual, total.estimates.trials.into(), expected.max(goal).into());
            context.report(Progress { precision: Some(widest).filter(|widest| widest.is_normal()), ..progress });
        },
    );
}

/// Seconds until components are of all ages: twenty repairs, and two lifetimes of those that age.
fn warm_up(system: &System) -> f64 {
    let modes = system.modes.iter().map(|mode| {
        let life = if matches!(mode.fails, Law::Exponential(_)) { 0.0 } else { 2.0 * mode.fails.mean() };
        life + 20.0 * mode.repair.mean()
    });
    modes.filter(|time| time.is_finite()).fold(0.0, f64::max)
}
