//! Pools that carry more than their capacity.

use super::note::Note;
use super::{Metric, Report, Row};
use crate::ordering::{CollectTree, SharedSort};
use std::collections::BTreeMap;

/// A utilization above this is an overload, and not rounding error.
pub(crate) const FULL: f64 = 1.000_001;

impl Report {
    /// The peak load of each pool that has a capacity, as a share of it: in normal operation and in each failure.
    pub(crate) fn utilizations(&self) -> impl Iterator<Item = (f64, &Row)> {
        let of = |metric| self.rows.iter().filter(move |row| row.metric == metric);
        let capacity: BTreeMap<&str, f64> = of(Metric::Capacity).map(|row| (&*row.of, row.value)).collect_tree();
        of(Metric::PeakLoad).filter_map(move |row| Some((row.value / capacity.get(&*row.of)?, row)))
    }
}

/// `above_capacity`, without the pools that work off a backlog within its `delay`.
pub(crate) fn overloads(report: &Report) -> Vec<(f64, &Row)> {
    let mut all = above_capacity(report);
    for note in report.objectives.iter().flat_map(|verdict| report.notes(verdict)) {
        if let Note::QueuedLoad { pools } = note {
            all.retain(|(_, row)| !pools.contains(&row.of));
        }
    }
    all
}

/// Each peak load above capacity with its utilization, the highest first. Of equal ones, normal operation comes first.
pub(crate) fn above_capacity(report: &Report) -> Vec<(f64, &Row)> {
    // Double failures are simulated only as far as an objective needs them, and it reports their load.
    let sequences: Vec<&str> =
        report.losses.iter().filter(|failure| failure.is_sequence()).map(|failure| &*failure.name).collect();
    let mut all: Vec<(f64, &Row)> = report.utilizations().collect();
    all.retain(|(utilization, row)| *utilization > FULL && !sequences.contains(&&*row.when));
    all.shared_sort_by(|a, b| (b.0 as f32).total_cmp(&(a.0 as f32)));
    all
}
