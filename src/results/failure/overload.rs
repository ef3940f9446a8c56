//! Pools that carry more than their capacity.

use crate::objective::note::Note;
use crate::{ALWAYS, Metric, Report, Row};
use hadr_core::ordering::{CollectTree, SharedSort};
use std::collections::{BTreeMap, BTreeSet};

/// A utilization above this is an overload, and not rounding error.
pub const FULL: f64 = 1.000_001;

impl Report {
    /// The peak load of each pool that has a capacity, as a share of it: in normal operation and in each failure.
    /// That of a pool which refuses users stops at 1.
    pub(crate) fn carried_loads(&self) -> impl Iterator<Item = (f64, &Row)> {
        let of = |metric| self.rows.iter().filter(move |row| row.metric == metric);
        let capacity: BTreeMap<&str, f64> = of(Metric::Capacity).map(|row| (&*row.of, row.value)).collect_tree();
        of(Metric::PeakLoad).filter_map(move |row| Some((row.value / capacity.get(&*row.of)?, row)))
    }

    /// `carried_loads`, or the load that is offered if that is higher. Utilization objectives judge the same.
    #[doc(hidden)]
    pub fn utilizations(&self) -> impl Iterator<Item = (f64, &Row)> {
        self.carried_loads().map(|(carried, row)| {
            (self.offered(&row.when, &row.of).map_or(carried, |offered| offered.max(carried)), row)
        })
    }

    /// The utilization of a pool in a failure if no pool refused users or crashed; none if it carries just that.
    #[doc(hidden)]
    pub fn offered(&self, when: &str, pool: &str) -> Option<f64> {
        self.extension().offered.get(when)?.get(pool).copied()
    }
}

/// `above_capacity`, without the pools that work off a backlog within its `delay`.
pub fn overloads(report: &Report) -> Vec<(f64, &Row)> {
    let mut all = above_capacity(report);
    for note in report.objectives.iter().flat_map(|verdict| report.notes(verdict)) {
        if let Note::QueuedLoad { pools } = note {
            all.retain(|(_, row)| !pools.contains(&row.of));
        }
    }
    all
}

/// The `overloads` that pools really carry, with that load. A pool that refuses users has none.
pub(crate) fn carried_overloads(report: &Report) -> Vec<(f64, &Row)> {
    let subjects: BTreeSet<_> = overloads(report).into_iter().map(|(_, row)| (&row.when, &row.of)).collect_tree();
    report.carried_loads().filter(|(load, row)| *load > FULL && subjects.contains(&(&row.when, &row.of))).collect()
}

/// Each peak load above capacity with its utilization, the highest first. Of equal ones, normal operation comes first,
/// and then the case in which work waits longest.
pub fn above_capacity(report: &Report) -> Vec<(f64, &Row)> {
    // Double failures are simulated only as far as an objective needs them, and it reports their load.
    let sequences: Vec<&str> =
        report.losses.iter().filter(|failure| failure.is_sequence()).map(|failure| &*failure.name).collect();
    let mut all: Vec<(f64, &Row)> = report.utilizations().collect();
    all.retain(|(utilization, row)| *utilization > FULL && !sequences.contains(&&*row.when));
    let mut delays = BTreeMap::from([(ALWAYS, f64::INFINITY)]);
    for backlog in report.backlogs() {
        let longest = delays.entry(&backlog.when).or_insert(0.0);
        *longest = longest.max(backlog.longest_delay);
    }
    let delay = |row: &Row| delays.get(&*row.when).copied().unwrap_or(0.0) as f32;
    all.shared_sort_by(|a, b| (b.0 as f32).total_cmp(&(a.0 as f32)).then(delay(b.1).total_cmp(&delay(a.1))));
    all
}
