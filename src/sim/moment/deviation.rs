//! The settings by which a trial deviates from the usual one: extreme durations, failed attempts, a fixed demand and
//! the ages of backups. Searches use them to find the worst case.

use crate::engine::stream_key;
use crate::system::Service;
use crate::system::data::SourceSpec;

/// The ages of the backups without `at`, and of the batches of replication, at the time when data is needed from them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SchedulePhase {
    /// Each schedule is halfway through its interval with mean times, and otherwise at a random point.
    Any,
    /// Each backup and batch is as old as its schedule allows.
    Oldest,
    /// The backups whose name has this hash have just been taken. If they have logs, only the logs are new. All other
    /// backups are as in [`Self::Oldest`].
    Newest(u64),
    /// A backup that would otherwise lose to a slower copy is only just new enough for the restore to prefer it. All
    /// other backups are as in [`Self::Oldest`]. If there are several such ages, as for the services on one storage,
    /// the number selects one of them, from 0.
    Tipping(usize),
    /// The slowest backup of each service is new, whatever its name. All others are as in [`Self::Oldest`].
    Slowest,
    /// The backups have the ages at which the restore of this service ends last, and are otherwise as in
    /// [`Self::Oldest`].
    SlowestFor(Service),
}

impl SchedulePhase {
    pub fn newest(source: &SourceSpec) -> Self {
        Self::Newest(stream_key(&source.name))
    }
}

/// The durations, failed attempts and demand that a search imposes on a trial.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Deviation {
    /// The quantile that replaces every duration. A random trial takes it from either tail, with equal probability.
    pub quantile: Option<f64>,
    /// The only attempts that fail. Without it, a trial with mean times gives each its likelier outcome.
    pub failed: Option<AttemptSet>,
    /// The time of the week, in seconds, whose level of demand applies throughout.
    pub demand_at: Option<f64>,
    /// The reduced number of cohorts in which users move and retry. Ramps must be disabled, since they assume all
    /// cohorts.
    pub cohorts: Option<u8>,
}

impl Deviation {
    /// Returns the deviation in which every duration is exceeded with the probability `tail`.
    pub fn at_tail(tail: f64, failed: Option<AttemptSet>) -> Self {
        Self { quantile: Some(1.0 - tail), failed, ..Self::default() }
    }
}

/// A set of the first 64 attempts of a trial. They are identified by their order, which does not depend on when the
/// trial starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct AttemptSet(u64);

impl AttemptSet {
    pub(crate) fn contains(self, position: usize) -> bool {
        self.0 & bit(position) != 0
    }

    pub fn insert(&mut self, position: usize) {
        self.0 |= bit(position);
    }
}

fn bit(position: usize) -> u64 {
    if position < u64::BITS as usize { 1 << position } else { 0 }
}
