//! Statistics over trials whose memory does not grow with their number: histograms, means and confidence intervals.

use crate::Drawn;
use statrs::distribution::{ContinuousCDF, Normal, StudentsT};
use std::cell::Cell;
use std::collections::BTreeMap;

/// A histogram of non-negative values, with logarithmic bins that are 0.5 % wide.
#[derive(Clone, Debug, Default)]
pub struct Spread {
    bins: BTreeMap<i32, u32>,
    count: u32,
    max: f64,
}

const BINS_PER_DOUBLING: f64 = 139.0;

impl Spread {
    pub fn add(&mut self, value: f64) {
        self.add_times(value, 1);
    }

    /// The logarithms of 0 and of infinity end up in the first and the last bin.
    pub fn bin_of(value: f64) -> i32 {
        (value.log2() * BINS_PER_DOUBLING).ceil() as i32
    }

    fn add_times(&mut self, value: f64, times: u32) {
        *self.bins.entry(Self::bin_of(value)).or_default() += times;
        self.count += times;
        self.max = self.max.max(value);
    }

    /// Takes a value into the maximum, but not into the quantiles.
    pub fn raise_max(&mut self, value: f64) {
        self.max = self.max.max(value);
    }

    pub fn merge(&mut self, other: Self) {
        for (bin, count) in other.bins {
            *self.bins.entry(bin).or_default() += count;
        }
        self.count += other.count;
        self.max = self.max.max(other.max);
    }

    /// Adds a value until the histogram has `trials` values.
    pub fn padded_with(mut self, value: f64, trials: u32) -> Self {
        if trials > self.count {
            self.add_times(value, trials - self.count);
        }
        self
    }

    /// The `share` quantile, rounded up to the end of its bin but not beyond the maximum.
    pub fn quantile(&self, share: f64) -> f64 {
        let rank = (share * f64::from(self.count)).ceil().max(1.0);
        let mut below = 0;
        let bin = self.bins.iter().find(|(_, count)| {
            below += **count;
            f64::from(below) >= rank
        });
        bin.map_or(self.max, |(&bin, _)| (f64::from(bin) / BINS_PER_DOUBLING).exp2().min(self.max))
    }

    pub fn drawn(&self) -> Option<Drawn> {
        let [p5, median, p95] = [0.05, 0.5, 0.95].map(|share| self.quantile(share));
        (self.count > 0).then_some(Drawn { trials: self.count, p5, median, p95, worst: self.max })
    }
}

/// A weighted mean over trials and its confidence interval (Welford's method).
#[derive(Clone, Copy, Debug, Default, serde::Serialize, serde::Deserialize)]
pub struct Mean {
    count: f64,
    weight: f64,
    pub mean: f64,
    squares: f64,
}

impl Mean {
    /// Adds the value of one trial. `weight` is usually the trial's length.
    pub fn add(&mut self, value: f64, weight: f64) {
        self.count += 1.0;
        self.weight += weight;
        let delta = value - self.mean;
        self.mean += delta * weight / self.weight;
        self.squares += delta * weight * (value - self.mean);
    }

    /// The number of values.
    pub fn count(&self) -> f64 {
        self.count
    }

    /// The sum of the weights.
    pub fn weight(&self) -> f64 {
        self.weight
    }

    /// Combines two samples (Chan, Golub and LeVeque, 1979).
    pub fn merge(&mut self, other: Self) {
        if other.count > 0.0 {
            self.add(other.mean, other.weight);
            self.count += other.count - 1.0;
            self.squares += other.squares;
        }
    }

    /// The squared standard error over the squared mean, or 0 for a mean of 0.
    pub fn relative_variance(&self) -> f64 {
        if self.mean > 0.0 {
            self.squares.max(0.0) / (self.count - 1.0) / self.weight / self.mean / self.mean
        } else {
            0.0
        }
    }

    /// The relative half-width of the ratio of two means over the same trials, given the mean of their product.
    pub fn ratio_precision(&self, other: &Self, product: &Self) -> f64 {
        let covariance = (product.mean / self.mean / other.mean - 1.0) / (self.count - 1.0);
        let variance = self.relative_variance() + other.relative_variance() - 2.0 * covariance;
        if self.count < 2.0 { f64::INFINITY } else { student(self.count - 1.0) * variance.max(0.0).sqrt() }
    }

    /// The mean of proportions that were weighted by their denominators, with its 95 % interval.
    pub fn proportion(&self) -> Option<(f64, (f64, f64))> {
        let variance = self.squares / (self.count - 1.0) / self.weight;
        (self.count > 0.0)
            .then(|| (self.mean.min(1.0), proportion_interval(self.mean, variance, self.count, self.weight)))
    }

    /// Whether the mean differs from 0 at this two-sided significance level.
    pub fn is_significant(&self, level: f64) -> bool {
        let stricter = || student_quantile(1.0 - level / 2.0, self.count - 1.0) / student(self.count - 1.0);
        self.mean.abs() > self.half_width() && self.mean.abs() > stricter() * self.half_width()
    }

    /// The half-width of the 95 % confidence interval, by Student's t. Infinite with fewer than two values.
    pub fn half_width(&self) -> f64 {
        if self.count < 2.0 {
            return f64::INFINITY;
        }
        let degrees_of_freedom = self.count - 1.0;
        student(degrees_of_freedom) * (self.squares.max(0.0) / degrees_of_freedom / self.weight).sqrt()
    }
}

/// The half-width of the 95 % confidence interval of the difference of two means. Values with the same index used the
/// same random numbers and are paired; the rest of the longer sample counts as independent.
pub fn half_width(one: &[f64], other: &[f64]) -> f64 {
    let shared = one.len().min(other.len());
    if shared < 2 {
        return f64::INFINITY;
    }
    let parts = |all: &[f64]| all.iter().map(|value| value / all.len() as f64).collect::<Vec<_>>();
    let one = parts(one);
    let other = parts(other);
    let pairs: Vec<f64> = one.iter().zip(&other).map(|(one, other)| other - one).collect();
    let variance = |all: &[f64]| {
        let n = all.len() as f64;
        let mean = all.iter().fold(0.0, |sum, value| sum + value) / n.max(1.0);
        n / (n - 1.0).max(1.0) * all.iter().fold(0.0, |sum, value| sum + (value - mean).powi(2))
    };
    let all = variance(&pairs) + variance(&one[shared..]) + variance(&other[shared..]);
    student(shared as f64 - 1.0) * all.sqrt()
}

/// Wilson's 95 % interval of a proportion, with the effective sample size that its variance over `trials` implies (Korn
/// and Graubard, 1998). Without a usable variance, the `observations` count as independent.
pub fn proportion_interval(share: f64, variance: f64, trials: f64, observations: f64) -> (f64, f64) {
    let share = share.clamp(0.0, 1.0);
    let effective = share * (1.0 - share) / variance;
    let is_usable = trials >= 2.0 && effective > 0.0 && variance > 1e-12 * share * share;
    // Near 1 the noise of the weights dominates, and says nothing about the sample size.
    if is_usable && share > 0.5 && effective < observations {
        let (low, high) = wilson(share, observations, 1.96);
        let half = student(trials - 1.0) * variance.sqrt();
        return (low.min(share - half).max(0.0), high.max(share + half).min(1.0));
    }
    if is_usable { wilson(share, effective, student(trials - 1.0)) } else { wilson(share, observations, 1.96) }
}

fn wilson(share: f64, n: f64, z: f64) -> (f64, f64) {
    let z2 = z * z;
    let half = z * (share * (1.0 - share) / n + z2 / (4.0 * n * n)).sqrt();
    let [low, high] = [-half, half].map(|half| (share + z2 / (2.0 * n) + half) / (1.0 + z2 / n));
    (low.clamp(0.0, share), high.clamp(share, 1.0))
}

/// The 97.5 % quantile of Student's t, which scales a standard error to the half-width of a 95 % interval.
pub fn student(degrees_of_freedom: f64) -> f64 {
    // One evaluation takes microseconds, and callers repeat the same one for every histogram bin and user group.
    thread_local!(static LAST: Cell<(f64, f64)> = const { Cell::new((f64::NAN, f64::NAN)) });
    if LAST.get().0 != degrees_of_freedom {
        LAST.set((degrees_of_freedom, student_quantile(0.975, degrees_of_freedom)));
    }
    LAST.get().1
}

/// An upper quantile of Student's t. Infinite without a degree of freedom.
pub fn student_quantile(probability: f64, degrees_of_freedom: f64) -> f64 {
    // Above this, `statrs` loses accuracy: it is 7 % too low at 1e7, and does not return at 3e7.
    const MAX_EXACT: f64 = 10_000.0;
    if degrees_of_freedom > MAX_EXACT {
        // The first term of Abramowitz and Stegun, 26.7.5. Its relative error is below 1e-7 up to a probability of
        // 0.995.
        let z = Normal::standard().inverse_cdf(probability);
        return z + (z * z * z + z) / 4.0 / degrees_of_freedom;
    }
    StudentsT::new(0.0, 1.0, degrees_of_freedom).map_or(f64::INFINITY, |t| t.inverse_cdf(probability))
}
