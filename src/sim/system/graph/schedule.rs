//! Approximates a distribution of delays by a finite number of steps.
//!
//! Users who retry, or who follow a DNS change, do not all act at once. They are divided into *cohorts*, and one cohort
//! acts at each step.

use crate::engine::{Distribution, Law, on_grid};

/// The moment at which one cohort acts.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Step {
    /// The seconds from the start of the schedule.
    pub delay: f64,
    /// The share that is still waiting after this step.
    pub remaining: f64,
}

/// How far a [`CohortSchedule`] has advanced at some time.
#[derive(Clone, Copy)]
pub struct CohortProgress {
    /// The share of the users that is still waiting.
    pub remaining: f64,
    /// The time of the next step, or infinity if no step is left.
    pub next_step: f64,
}

/// A distribution of delays, approximated by steps in each of which a share of the users acts.
#[derive(Clone, Debug, Default)]
pub struct CohortSchedule {
    pub steps: Vec<Step>,
    /// Whether the steps are equal and evenly spaced.
    pub is_uniform: bool,
}

/// The quantile at which an unbounded distribution is cut off.
pub const LAST_QUANTILE: f64 = 0.9999;

impl CohortSchedule {
    /// Creates the schedule for a distribution of delays.
    ///
    /// A uniform distribution becomes `cohorts` equal steps from its minimum to its maximum. Any other distribution has
    /// its steps at fixed quantiles, weighted by the trapezoidal rule, so that the usual percentiles are exact.
    pub fn new(law: &Law, cohorts: u32) -> Self {
        let distribution = Distribution::from(law);
        let steps = match distribution {
            Distribution::Fixed(_) => vec![Step::at_quantile(&distribution, 1.0, 0.0)],
            Distribution::Uniform { .. } => equal_steps(&distribution, cohorts),
            _ => quantile_steps(&distribution),
        };
        Self { steps, is_uniform: matches!(distribution, Distribution::Uniform { .. }) }
    }

    /// Returns whether its last steps are the high quantiles of a distribution.
    pub fn has_random_tail(&self) -> bool {
        !self.is_uniform && self.steps.len() > 1
    }

    /// Shifts all steps so that the first has no delay.
    pub fn without_lead_time(mut self) -> Self {
        let first = self.steps[0].delay;
        for step in &mut self.steps {
            step.delay -= first;
        }
        self
    }

    /// Returns how many steps have been taken by `now`, if the schedule began at `start`.
    #[inline]
    pub fn steps_by(&self, start: f64, now: f64) -> usize {
        self.steps.partition_point(|step| start + step.delay <= now)
    }

    /// Returns the share still waiting at `now` and the time of the next step, if the schedule began at `start`.
    ///
    /// If `cohorts` is given, the steps of a uniform schedule are merged into that many groups, each of which acts at
    /// its last step. The very first step is kept. So the first and the last user are on time, and nobody is early.
    pub fn progress(&self, start: f64, now: f64, cohorts: Option<u8>) -> CohortProgress {
        let count = self.steps.len();
        let mut done = self.steps_by(start, now);
        let mut next = done;
        if let Some(cohorts) = cohorts
            && self.is_uniform
            && (1..count).contains(&done)
        {
            let stride = count.div_ceil(cohorts.into());
            let merged = done / stride * stride;
            done = merged.max(1);
            next = (merged + stride).min(count) - 1;
        }
        let remaining = done.checked_sub(1).map_or(1.0, |last| self.steps[last].remaining);
        let next_step = self.steps.get(next).map_or(f64::INFINITY, |step| start + step.delay);
        CohortProgress { remaining, next_step }
    }

    /// Returns the [`Self::progress`] of clients who back off after each of so many failed `attempts`. `start` is the
    /// last timeout of the quickest clients. Each client keeps its delay, so the others fall further behind each time.
    #[inline]
    pub fn progress_after(&self, attempts: u32, start: f64, now: f64, cohorts: Option<u8>) -> CohortProgress {
        if attempts <= 1 {
            return self.progress(start, now, cohorts);
        }
        let first = self.first_delay();
        let time = |step: &Step| start + first + f64::from(attempts) * (step.delay - first);
        let done = self.steps.partition_point(|step| time(step) <= now);
        let remaining = done.checked_sub(1).map_or(1.0, |last| self.steps[last].remaining);
        CohortProgress { remaining, next_step: self.steps.get(done).map_or(f64::INFINITY, time) }
    }

    /// Returns the seconds until the first cohort acts.
    #[inline]
    pub fn first_delay(&self) -> f64 {
        self.steps[0].delay
    }
}

impl Step {
    fn at_quantile(distribution: &Distribution, probability: f64, remaining: f64) -> Self {
        Self { delay: on_grid(distribution.quantile(probability)), remaining }
    }
}

/// Returns one step for each cohort, the first at the minimum and the last at the maximum.
fn equal_steps(distribution: &Distribution, cohorts: u32) -> Vec<Step> {
    let count = f64::from(cohorts);
    let last = count - 1.0;
    let mut steps = Vec::new();
    for cohort in (0..cohorts).map(f64::from) {
        steps.push(Step::at_quantile(distribution, cohort / last, (last - cohort) / count));
    }
    steps
}

/// Returns a step every 2.5% up to the 95th percentile, and finer steps in the tail.
fn quantile_steps(distribution: &Distribution) -> Vec<Step> {
    let last = if distribution.quantile(1.0).is_finite() { 1.0 } else { LAST_QUANTILE };
    let mut probabilities: Vec<f64> = (0..=38).map(|k| f64::from(k) / 40.0).collect();
    probabilities.extend([0.96, 0.97, 0.98, 0.99, 0.995, 0.998, 0.999, last]);
    let mut steps = Vec::new();
    for &[from, to] in probabilities.array_windows() {
        // A step takes the probability up to halfway to the next one.
        let halfway = (from + to) / 2.0;
        steps.push(Step::at_quantile(distribution, from, 1.0 - halfway));
    }
    steps.push(Step::at_quantile(distribution, last, 0.0));
    steps
}

#[cfg(test)]
mod tests {
    use super::*;
    use hadr_core::value::{self, Span};

    #[test]
    fn cohorts_keep_the_mean_within_one_percent() {
        for law in [
            value::Law::Fixed(Span(7.0)),
            value::Law::Uniform([Span(5.0), Span(60.0)]),
            value::Law::Exponential(Span(10.0)),
            value::Law::Triangular([Span(0.0), Span(20.0), Span(120.0)]),
            value::Law::Lognormal(value::Lognormal { median: Span(10.0), mean: Some(Span(15.0)), p95: None }),
            value::Law::Weibull(value::Weibull { mean: Span(50.0), shape: 1.7 }),
        ] {
            let law = Law::new(&law);
            let steps = CohortSchedule::new(&law, 12).steps;
            let area: f64 = steps.array_windows().map(|[step, next]| step.remaining * (next.delay - step.delay)).sum();
            assert!(((steps[0].delay + area) / law.mean() - 1.0).abs() < 0.01, "{law:?}");
        }
    }

    #[test]
    fn the_99th_percentile_is_exact() {
        let schedule = CohortSchedule::new(&Law::Exponential(10.0), 12);
        let p99 = 10.0 * 100f64.ln();
        assert!(schedule.progress(0.0, p99 - 0.001, None).remaining > 0.01);
        assert!(schedule.progress(0.0, p99 + 0.001, None).remaining < 0.01);
    }

    /// Twelve cohorts act at 0, 1, ..., 11 s.
    #[test]
    fn merged_cohorts_keep_the_first_and_the_last_step() {
        let schedule = CohortSchedule::new(&Law::new(&value::Law::Uniform([Span(0.0), Span(11.0)])), 12);
        let steps = |cohorts| {
            let mut steps = Vec::new();
            let mut now = 0.0_f64;
            while now.is_finite() {
                let CohortProgress { remaining, next_step } = schedule.progress(0.0, now, Some(cohorts));
                steps.push((now.round(), (12.0 * remaining).round()));
                now = next_step;
            }
            steps
        };
        assert_eq!(steps(3), [(0.0, 11.0), (3.0, 8.0), (7.0, 4.0), (11.0, 0.0)]);
        assert_eq!(steps(1), [(0.0, 11.0), (11.0, 0.0)]);
    }
}
