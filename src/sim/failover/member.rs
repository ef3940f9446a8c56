//! The state of one node in one partition. A timer belongs to the state that needs it, and ends with that state.

use super::timing::{NodeTimers, Timer};
use crate::bandwidth::Unsent;
use crate::system::{NodeId, NodeSet};

#[derive(Clone)]
pub struct Member {
    pub role: Role,
    pub(super) replica: Replica,
    /// While the replica is `Current`: the seconds of writes for which its links have had no bandwidth.
    pub(super) backlog: Unsent,
    /// Whether `backlog` began with a break in replication, and is sent in no useful order.
    pub(super) has_unordered_backlog: bool,
    /// Its own term as primary, or that of the last primary that it followed.
    pub term: u32,
    /// When it was last promoted; minus infinity if not in this trial. See `PartitionView::heartbeat_origin`.
    pub promoted_at: f64,
}

// A tag of its own is quicker to read than one that is packed into a field.
#[derive(Clone)]
#[repr(u8)]
pub enum Role {
    Standby,
    /// It stands for election at `due`.
    Candidate {
        due: f64,
    },
    Promoting(Promotion),
    /// It accepts writes. A node that is down keeps this role until it returns and learns otherwise.
    Primary(PrimaryTimers),
    /// A primary that has stopped for lack of quorum.
    Suspended {
        resume: Timer<()>,
        demotion: Timer<NodeId>,
    },
    /// A primary whose process is dead. Its agent holds the role until `until`.
    Restarting {
        until: f64,
    },
    /// A former primary that is down. Its agent has released the role, so the voters need not wait for a timeout.
    Released,
}

#[derive(Clone, Copy)]
pub struct Promotion {
    pub(super) term: u32,
    /// Infinite while its start is stalled, and once `Change::Promote` has been issued.
    pub(super) due: f64,
    pub(super) cause: Cause,
    /// The former primary that it powers off first.
    pub(super) fencing: Timer<NodeId>,
    pub(super) startup: Startup,
}

/// Whether a node has to start before it is promoted.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Startup {
    Needless,
    Running,
    /// It has no storage to start from. The promotion begins again when that is back.
    Stalled,
}

/// Why a node is promoted.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Cause {
    /// An automatic failover. It must still have quorum and the data when it completes.
    Vote,
    /// A switchover, or the restart of the last primary.
    Plan,
    /// An operator replaces a primary that is down or unreachable.
    Force,
}

/// The timers of a primary.
#[derive(Clone, Default)]
pub struct PrimaryTimers {
    /// Set from the return of the node until it has checked whether it is still the primary.
    pub(super) rejoin: Option<Rejoin>,
    pub(super) step_down: Timer<()>,
    /// When it hears of this newer primary.
    pub(super) demotion: Timer<NodeId>,
    /// When only these votes count.
    pub(super) recount: Timer<NodeSet>,
    /// When the replicas move to these members.
    pub(super) placement: Timer<NodeSet>,
    /// When writes stop waiting for each unresponsive replica.
    pub(super) drops: NodeTimers,
    /// When each unreachable member is powered off.
    pub(super) fences: NodeTimers,
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Rejoin {
    AfterFailure,
    /// Its agent has held the role meanwhile.
    AfterRestart,
}

/// The copy of a partition's data on one node.
#[derive(Clone, Copy, Debug, PartialEq)]
#[repr(u8)]
pub(super) enum Replica {
    /// The node stores no copy of this partition.
    Absent,
    /// Destroyed, and not being reseeded.
    Empty,
    /// It receives the writes of this primary, or is that primary.
    Current(NodeId),
    /// It was current, and has lost its primary. It may or may not be missing writes.
    Stale(Backlog),
    CatchingUp(CatchUp),
    /// Its catch-up was interrupted, so it knows that it is missing writes.
    Behind(Backlog),
    /// It has writes that the primary lacks, and waits for an operator to discard them.
    Diverged,
}

/// What a replica has to receive: `seconds` of writes, and all writes after `since`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Backlog {
    pub seconds: f64,
    pub since: f64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct CatchUp {
    pub primary: NodeId,
    /// In seconds of writes. In a rebuild, in seconds at the full `rebuild_rate`.
    pub backlog: Unsent,
    /// In a rebuild of data with a size: the most bytes per second for this partition. Otherwise `NO_REBUILD`.
    pub rebuild_rate: f64,
    /// Whether the replica was empty. It is useless until it is complete.
    pub is_reseed: bool,
}

impl Role {
    pub(super) fn primary(rejoin: Option<Rejoin>) -> Self {
        Self::Primary(PrimaryTimers { rejoin, ..PrimaryTimers::default() })
    }

    pub(super) fn suspended() -> Self {
        Self::Suspended { resume: Timer::default(), demotion: Timer::default() }
    }

    /// Whether the node takes itself for the primary, or for one that will resume.
    #[inline]
    pub fn claims(&self) -> bool {
        matches!(self, Self::Primary(_) | Self::Suspended { .. } | Self::Restarting { .. })
    }

    /// The earliest of its timers. Infinite if none is running.
    #[inline]
    pub(super) fn next_due(&self) -> f64 {
        match self {
            Self::Standby | Self::Released => f64::INFINITY,
            Self::Candidate { due } | Self::Restarting { until: due } => *due,
            Self::Promoting(promotion) => promotion.due.min(promotion.fencing.due()),
            Self::Suspended { resume, demotion } => resume.due().min(demotion.due()),
            Self::Primary(timers) => {
                let PrimaryTimers { rejoin: _, step_down, demotion, recount, placement, drops, fences } = timers;
                let due = [step_down.due(), demotion.due(), recount.due(), placement.due(), drops.due(), fences.due()];
                // No time is NaN, and `f64::min` would have to check for that.
                due.into_iter().fold(f64::INFINITY, |first, next| if next < first { next } else { first })
            }
        }
    }
}

impl Replica {
    pub fn has_data(self) -> bool {
        !matches!(self, Self::Absent | Self::Empty | Self::CatchingUp(CatchUp { is_reseed: true, .. }))
    }

    /// Whether it is known to be unfit for reads and for a switchover.
    pub fn is_behind(self) -> bool {
        matches!(self, Self::Empty | Self::CatchingUp(_) | Self::Behind(_) | Self::Diverged)
    }
}

impl CatchUp {
    pub const NO_REBUILD: f64 = 0.0;

    pub fn is_rebuild(self) -> bool {
        self.rebuild_rate > Self::NO_REBUILD
    }
}

impl Backlog {
    pub fn since(time: f64) -> Self {
        Self { seconds: 0.0, since: time }
    }

    /// For a node that has not followed this primary before: whatever its log lacks.
    pub fn unknown(now: f64) -> Self {
        Self { seconds: f64::INFINITY, since: now }
    }
}
