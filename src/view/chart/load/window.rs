//! The time axis of a failure. It is linear and unbroken, so a much later repair or failback is not on it.

use crate::chart::scale::Scale;

/// A deadline beyond this many times the recovery would squeeze it into a few pixels, and stays off the axis.
const STRETCH: f64 = 8.0;
/// Times that differ by less than this, in seconds, are the same.
pub(super) const INSTANT: f64 = 1e-3;

/// In seconds since the failure.
#[derive(Clone, Copy)]
pub(super) struct Window {
    pub from: f64,
    pub to: f64,
}

impl Window {
    /// Up to `end`, and to the `deadlines` that are near.
    pub fn new(end: f64, deadlines: impl Iterator<Item = f64>) -> Self {
        let end = if end > 0.0 { end } else { 60.0 };
        let end = deadlines.filter(|deadline| *deadline <= STRETCH * end).fold(end, f64::max);
        Self { from: -0.08 * end, to: 1.15 * end }
    }

    pub fn contains(self, time: f64) -> bool {
        (self.from..self.to).contains(&time)
    }

    pub fn scale(self) -> Scale {
        Scale::times(self.from..self.to)
    }

    /// A curve from edge to edge. It is constant before its first point and after its last.
    pub fn clip(self, points: &[(f64, f64)]) -> Vec<(f64, f64)> {
        let edge = |time: f64| {
            let next = points.partition_point(|(at, _)| *at < time);
            let a = points.get(next.max(1) - 1)?;
            let b = points.get(next).or(points.last())?;
            Some((time, if a.0 < b.0 { a.1 + (b.1 - a.1) * (time - a.0) / (b.0 - a.0) } else { a.1 }))
        };
        let inside = points.iter().copied().filter(|(at, _)| self.contains(*at));
        edge(self.from).into_iter().chain(inside).chain(edge(self.to)).collect()
    }
}

/// The last of the times at which a curve `changes` that the axis shows: that of the failover, if the repair is much
/// later. `lasts_until_repair` keeps the repair on the axis.
pub(super) fn last_change(changes: &[f64], repair: Option<f64>, lasts_until_repair: bool) -> f64 {
    let last_before = |end: f64| changes.iter().copied().filter(|at| *at < end - INSTANT).fold(0.0, f64::max);
    let Some(repair) = repair else { return last_before(f64::INFINITY) };
    let failover = last_before(repair);
    if failover > 0.0 && !lasts_until_repair && 3.0 * failover < repair {
        return failover;
    }
    // A crash loop has no end, and its first cycles say enough.
    last_before(2.0 * repair + 43_200.0).max(if lasts_until_repair { repair } else { 0.0 })
}
