//! The uncertainty of the difference between two designs' unavailability.

use crate::Row;
use crate::figure::spread::{half_width, student, student_quantile};

/// The chance that noise marks any figure of a comparison. Each test gets an equal part of it (Bonferroni).
const SIGNIFICANCE: f64 = 0.01;

#[derive(Clone, Copy)]
pub(super) struct Uncertainty {
    half_width: f64,
    batches: usize,
    /// What untried combinations and skew could add to the baseline, and to the other design.
    untried: [f64; 2],
}

impl Uncertainty {
    pub fn new(baseline: &Row, other: &Row) -> Self {
        let margins = [baseline, other]
            .map(|row| row.interval.map_or((f64::INFINITY, 0.0), |(low, high)| (row.value - low, high - row.value)));
        let batches = baseline.each.len().min(other.each.len());
        // Saved results have no batches. The sum of the half-widths holds for any correlation.
        let half_width =
            if batches == 0 { margins[0].0 + margins[1].0 } else { half_width(&baseline.each, &other.each) };
        // Designs that agree in every batch and bound also have the same untried combinations.
        let is_same = baseline.value > 0.0 && (&baseline.each, baseline.interval) == (&other.each, other.interval);
        Self {
            half_width,
            batches,
            untried: margins.map(|(below, above)| if is_same { 0.0 } else { (above - below).max(0.0) }),
        }
    }

    /// The 95 % interval of the other design's figure less the baseline's.
    pub fn interval(self, difference: f64) -> (f64, f64) {
        (difference - self.half_width - self.untried[0], difference + self.half_width + self.untried[1])
    }

    pub fn is_significant(self, difference: f64, tests: usize) -> bool {
        let degrees_of_freedom = self.batches as f64 - 1.0;
        let stricter = if self.batches < 2 {
            1.0
        } else {
            student_quantile(1.0 - SIGNIFICANCE / 2.0 / tests.max(1) as f64, degrees_of_freedom)
                / student(degrees_of_freedom)
        };
        let (low, high) = Self { half_width: stricter * self.half_width, ..self }.interval(difference);
        low > 0.0 || high < 0.0
    }
}
