//! How a trial differs from the usual one. Searches use it to find worst times.

use crate::engine::stream_key;
use crate::system::Service;
use crate::system::data::SourceSpec;

/// Where the backups without `at`, and the batches of replication, are in their intervals when data is needed from them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SchedulePhase {
    /// Halfway with mean times, and otherwise at random.
    Any,
    /// Each is as old as its schedule allows.
    Oldest,
    /// The backups with the name that has this hash are new, or only their logs if they have any, and all else
    /// is as with `Oldest`.
    Newest(u64),
    /// As `Oldest`, but a backup that would lose to a slower copy is only just new enough to be preferred. If that has
    /// several ages, as for the services on one storage, the number selects one, from 0.
    Tipping(usize),
    /// As `Oldest`, but the slowest backup of each service is new, whatever its name.
    Slowest,
    /// As `Oldest`, but with the ages at which the restore of this service ends last.
    SlowestFor(Service),
}

impl SchedulePhase {
    pub fn newest(source: &SourceSpec) -> Self {
        Self::Newest(stream_key(&source.name))
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Deviation {
    /// The quantile that replaces every duration. A random trial takes it from either tail, with equal probability.
    pub quantile: Option<f64>,
    /// The only attempts that fail. Without it, a trial with mean times gives each its likelier outcome.
    pub failed: Option<AttemptSet>,
    /// Demand keeps the level that it has at this time of the week, in seconds.
    pub demand_at: Option<f64>,
    /// Users move and retry in so few cohorts: see `Schedule::progress`. Ramps must be disabled, since they assume all.
    pub cohorts: Option<u8>,
}

impl Deviation {
    /// `tail` is the probability of a longer duration.
    pub fn at_tail(tail: f64, failed: Option<AttemptSet>) -> Self {
        Self { quantile: Some(1.0 - tail), failed, ..Self::default() }
    }
}

/// Some of the first 64 attempts of a trial. They go by their order, which does not depend on when the trial starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct AttemptSet(u64);

impl AttemptSet {
    pub(crate) fn contains(self, position: usize) -> bool {
        self.0 & bit(position) != 0
    }

    pub(crate) fn insert(&mut self, position: usize) {
        self.0 |= bit(position);
    }
}

fn bit(position: usize) -> u64 {
    if position < u64::BITS as usize { 1 << position } else { 0 }
}
