//! Tracks the loss of writes that were only in memory.
//!
//! A node that restarts has only what it had flushed to disk. If it becomes the next writer, all replicas copy that
//! state, and the unflushed writes are lost. They survive only if a replica that has acknowledged every write has kept
//! running.
//!
//! A standby that starts from a shared or mirrored disk never has those writes. They survive its promotion only if the
//! former primary can still flush them, as in a switchover.

use super::cluster::Cluster;
use super::spec::PartitionId;
use super::view::PartitionView;
use crate::system::{NodeSet, Replication};
use hadr_scenario::model::Enough;

impl Cluster {
    /// Counts a loss if a new writer lacks the unflushed writes. The partition must have its new writers already.
    pub(super) fn track_memory(&mut self, id: PartitionId) {
        let view = self.view(id);
        // A destroyed node is left out. It gets its data from a restore, which counts its own loss.
        let empty = view.empty();
        let mut stopped = view.holders_and_copies() - view.running();
        if self.spec.rules.data.unflushed.is_finite() {
            // A clean shutdown saves the data.
            stopped -= view.shut_down();
        }
        let promotes_from_disk = self.spec.rules.promotes_from_disk();
        let awaited = if promotes_from_disk { NodeSet::EMPTY } else { awaited_replicas(view) };
        let starts_from_stale_disk = promotes_from_disk && takes_over_without_flush(view, stopped | empty);

        let data = &mut self.partitions[id].data;
        if !data.writers.is_empty() {
            if starts_from_stale_disk || (data.restarted.includes(data.writers) && data.remembering.is_empty()) {
                data.memory_losses += 1;
            }
            data.restarted = NodeSet::EMPTY;
            data.remembering = awaited;
            data.last_writers = data.writers;
        }
        data.remembering -= stopped | empty;
        data.restarted = (data.restarted | stopped) - empty;
    }
}

/// Returns the replicas that acknowledge every write.
fn awaited_replicas(view: PartitionView) -> NodeSet {
    match (&view.spec.rules.data.replication, view.state.data.writers.last()) {
        (Some(Replication::Synchronous { wait_for: Enough::All, .. }), Some(writer)) => {
            view.in_sync_members(writer).without(writer)
        }
        _ => NodeSet::EMPTY,
    }
}

/// Whether a node has just become a writer, and no former writer could flush its memory for it. `failed` has the nodes
/// that have stopped or are destroyed.
fn takes_over_without_flush(view: PartitionView, failed: NodeSet) -> bool {
    let data = &view.state.data;
    if data.last_writers.is_empty() {
        return false;
    }
    let can_flush = view.spec.rules.data.unflushed.is_finite();
    let intact = if can_flush { data.last_writers - data.restarted - failed } else { NodeSet::EMPTY };
    let mut new_writers = (data.writers - data.last_writers).iter();
    new_writers.any(|writer| !intact.intersects((view.reach(writer) & view.ready()) | view.shut_down()))
}
