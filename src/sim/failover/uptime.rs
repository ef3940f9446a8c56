//! When the members that are services have worked, and how far their logs have come meanwhile. Such a member states
//! its own losses in seconds of uptime, which this turns into writes of the replicated service.

use super::writes::WriteLog;
use crate::system::{NodeId, NodeSet};

/// A period in which a member has worked, and has written or received at one pace. Times are in seconds.
#[derive(Clone, Copy)]
pub(crate) struct Uptime {
    node: NodeId,
    pub from: f64,
    pub to: f64,
    /// The time of the last write in its log, at the start and at the end of the period.
    log_ends: [f64; 2],
}

impl Uptime {
    /// The time of the last write that the member had at a time in this period.
    pub fn log_end_at(self, time: f64) -> f64 {
        let [first, last] = self.log_ends;
        (last - (self.to - time)).max(first.min(last))
    }
}

/// The periods of all members of a partition, in order of time.
#[derive(Clone, Default)]
pub(super) struct UptimeLog(Vec<Uptime>);

impl UptimeLog {
    /// Begins a period for each of some members, before its writes are recorded. Returns the position of the first.
    pub fn open(&mut self, members: NodeSet, from: f64, to: f64, log: &WriteLog) -> usize {
        let position = self.0.len();
        for node in members {
            self.0.push(Uptime { node, from, to, log_ends: [log.end(node); 2] });
        }
        position
    }

    /// Completes the periods from a position on, after their writes are recorded.
    pub fn close(&mut self, position: usize, log: &WriteLog) {
        for uptime in &mut self.0[position..] {
            uptime.log_ends[1] = log.end(uptime.node);
        }
    }

    /// The periods of one member, from the first in which it has had any writes.
    pub fn of(&self, node: NodeId) -> impl DoubleEndedIterator<Item = Uptime> {
        self.0.iter().copied().filter(move |uptime| uptime.node == node && uptime.log_ends[1].is_finite())
    }
}
