//! Sets of times, and the times at which one curve lies above another.

use hadr_core::ordering::SharedSort;
use hadr_results::failure::stages::Segment;

/// Shares that differ by less are equal but for rounding error.
pub(super) const NEGLIGIBLE_SHARE: f64 = 1e-6;

/// [share that is down, share that is degraded], from the shares with at least degraded and with full service.
pub(super) fn unserved_shares(some: f64, full: f64) -> [f64; 2] {
    let unless_negligible = |share: f64| if share > NEGLIGIBLE_SHARE { share } else { 0.0 };
    [unless_negligible(1.0 - some), unless_negligible(some - full)]
}

/// (start, end) of each period, in seconds. They are in order, and do not touch.
#[derive(Clone, Debug, Default)]
pub struct Periods(Vec<(f64, f64)>);

impl Periods {
    /// The union of periods in any order.
    pub fn new(mut all: Vec<(f64, f64)>) -> Self {
        all.retain(|(from, to)| from < to);
        all.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
        let mut merged: Vec<(f64, f64)> = Vec::new();
        for (from, to) in all {
            match merged.last_mut() {
                Some(last) if from <= last.1 => last.1 = last.1.max(to),
                _ => merged.push((from, to)),
            }
        }
        Self(merged)
    }

    /// When a share is above a reference. The segments of each cover all times from 0 on.
    pub fn above(shares: &[Segment], reference: &[Segment]) -> Self {
        let mut all = Vec::new();
        for &segment in shares {
            let [(start, _), (end, _)] = segment;
            let later = &reference[reference.partition_point(|[_, (to, _)]| *to <= start)..];
            for &overlapping in later.iter().take_while(|[(from, _), _]| *from < end) {
                all.extend(period_above(segment, overlapping));
            }
        }
        Self::new(all)
    }

    pub fn all(&self) -> &[(f64, f64)] {
        &self.0
    }

    /// The parts that lie between two times.
    pub fn within(&self, from: f64, to: f64) -> impl Iterator<Item = (f64, f64)> {
        let later = &self.0[self.0.partition_point(|(_, end)| *end <= from)..];
        later.iter().take_while(move |(start, _)| *start < to).map(move |(start, end)| (start.max(from), end.min(to)))
    }

    /// In seconds.
    pub fn length_within(&self, from: f64, to: f64) -> f64 {
        self.within(from, to).fold(0.0, |sum, (start, end)| sum + (end - start))
    }
}

/// The part of the overlap of two segments in which the first is higher.
fn period_above(segment: Segment, reference: Segment) -> Option<(f64, f64)> {
    let [(segment_start, _), (segment_end, _)] = segment;
    let [(reference_start, _), (reference_end, _)] = reference;
    let start = reference_start.max(segment_start);
    let end = reference_end.min(segment_end);
    let first_excess = value_at(segment, start) - value_at(reference, start);
    let last_excess = value_at(segment, end) - value_at(reference, end);

    // The crossing is used only if the excess changes its sign, so it does not matter that it can be NaN otherwise.
    let crossing = start + (end - start) * first_excess / (first_excess - last_excess);
    let from = if first_excess < -NEGLIGIBLE_SHARE { crossing } else { start };
    let to = if last_excess < -NEGLIGIBLE_SHARE { crossing } else { end };
    (first_excess.max(last_excess) > NEGLIGIBLE_SHARE).then_some((from, to))
}

/// Interpolates linearly. A segment that is infinitely long is flat.
pub(super) fn value_at([(start, first), (end, last)]: Segment, time: f64) -> f64 {
    if time == end { last } else { first + (last - first) * ((time - start) / (end - start)) }
}
