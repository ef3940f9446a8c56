//! By how much the random trials of an RTO exceed its mean-time trials, which are all that a search runs.

use super::reading::Reading;
use hadr_core::sorted::SortedMap;
use hadr_results::Verdict;
use hadr_results::failure::failure_name::FailureName;

/// The recovery time of one failure in one design, in seconds.
#[derive(Clone, Copy)]
struct Sample {
    mean_times: f64,
    /// What the judged quantile adds to that.
    excess: f64,
}

/// The samples of one RTO, by failure without its time of the week. The first is of today's design.
#[derive(Default)]
pub(super) struct Allowance(SortedMap<String, Vec<Sample>>);

impl Allowance {
    /// Learns from a verdict with random trials. A later design replaces the one before, except today's.
    pub fn observe(&mut self, verdict: &Verdict) {
        // The highest value and the highest mean time can be those of different times of the week.
        // By failure: (highest value, highest mean time).
        let mut worst: SortedMap<&str, (f64, f64)> = SortedMap::new();
        for failure in verdict.failures.iter().filter(|failure| failure.trials > 0 && failure.mean_times.is_finite()) {
            let (value, mean_times) = worst.entry(FailureName(&failure.when).usual()).or_default();
            *value = value.max(failure.value);
            *mean_times = mean_times.max(failure.mean_times);
        }
        for (name, (value, mean_times)) in worst {
            let samples = self.0.entry(name.to_owned()).or_default();
            // The first sample is that of today's design, and is always kept.
            samples.truncate(1);
            let excess = (value - mean_times).max(0.0);
            samples.push(Sample { mean_times, excess });
        }
    }

    /// What random trials are expected to give, from the mean times of a verdict.
    pub fn reading(&self, verdict: &Verdict) -> Reading {
        let mut worst = Reading { value: 0.0, limit: verdict.limit, when: None };
        for failure in &verdict.failures {
            let samples = self.0.get(FailureName(&failure.when).usual());
            let value = failure.mean_times + samples.map_or(0.0, |samples| excess(samples, failure.mean_times));
            if value > worst.value {
                worst = Reading { value, limit: verdict.limit, when: Some(failure.when.clone()) };
            }
        }
        worst
    }
}

/// The expected excess at a mean time. It is linear between two samples. Beyond them, it changes at most in proportion
/// to the mean time.
fn excess(samples: &[Sample], mean_times: f64) -> f64 {
    let (today, latest) = (samples[0], samples[samples.len() - 1]);
    let (low, high) = if today.mean_times > latest.mean_times { (latest, today) } else { (today, latest) };
    if low.mean_times == high.mean_times {
        return low.excess.max(high.excess);
    }

    // The line starts from the higher sample at or above it, and otherwise from the lower one.
    let anchor = if mean_times < high.mean_times { low } else { high };
    let slope = (high.excess - low.excess) / (high.mean_times - low.mean_times);
    if !slope.is_finite() || !mean_times.is_finite() {
        return anchor.excess;
    }
    let is_between = (low.mean_times..=high.mean_times).contains(&mean_times);
    let proportional_slope = high.excess / high.mean_times;
    let slope = if is_between { slope } else { slope.clamp(0.0, proportional_slope) };
    (anchor.excess + slope * (mean_times - anchor.mean_times)).max(0.0)
}
