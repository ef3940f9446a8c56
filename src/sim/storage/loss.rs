//! Computes the data loss of a service, in seconds of writes.
//!
//! The loss is what the primary lacks. Without a primary, it is what the copy lacks that a failover or a restore would
//! take. A service can have other services as its *members*, and is then their *owner*; losses inside a member add to
//! those between the members.
//!
//! Data loss includes hours without demand, but not downtime. Data whose restore waits forever for a dependency is
//! unavailable, and not lost.

use super::{Storage, StorageContext};
use crate::failover::PartitionView;
use crate::moment::order::Clock;
use crate::system::{FailoverGroup, NodeId, NodeIdentity, Service, System};

/// The data figures of a service, in seconds. Of several partitions, the worst one counts.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct DataLoss {
    /// The writes that new primaries lacked when they took over, plus those that restores have discarded.
    pub missing: f64,
    /// The writes that are lost in the present state, or infinity if no copy is left.
    pub lost: f64,
    /// The time for which there was more than one primary.
    pub split_brain: f64,
}

impl Storage {
    /// Returns the data loss of a service. The clusters must have recorded their writes up to now.
    ///
    /// An intact member that gets writes only through replicated services has lost no more than they have.
    pub fn loss(&self, service: Service, clock: &Clock, world: StorageContext) -> DataLoss {
        let system = world.system;
        let mut loss = self.own_loss(service, clock, world);
        let owners = &system.service(service).owners;
        let is_replica = !owners.is_empty() && owners.iter().all(|&owner| system.replicates(owner));
        if is_replica && loss.lost > 0.0 && self.is_settled(service, world) {
            let worst_of_owners = owners.iter().map(|&owner| self.loss(owner, clock, world).lost).fold(0.0, f64::max);
            if worst_of_owners < loss.lost && !is_called_directly(service, system) {
                loss.lost = worst_of_owners;
            }
        }
        loss
    }

    /// Returns the data loss of a service by itself, without the limit that its owners set in [`Self::loss`].
    fn own_loss(&self, service: Service, clock: &Clock, world: StorageContext) -> DataLoss {
        let system = world.system;
        let mut worst = DataLoss::default();
        let mut from_memory = 0.0_f64;
        for group in system.with_storage(service).flat_map(|layer| system.partitions_of(layer)) {
            let loss = self.failover_loss(group, clock, world);
            worst.missing = worst.missing.max(loss.missing);
            worst.lost = worst.lost.max(loss.lost);
            worst.split_brain = worst.split_brain.max(loss.split_brain);
            from_memory = from_memory.max(world.partition(group).lost_with_memory());
        }
        if system.is_stateless(service) {
            return DataLoss { split_brain: worst.split_brain, ..DataLoss::default() };
        }
        // Corrupt data that was never restored is lost completely.
        let is_corrupt = |layer| self.data.get(&layer).is_some_and(|data| data.corruption.is_some());
        let discarded = if system.with_storage(service).any(is_corrupt) {
            f64::INFINITY
        } else {
            self.lost_in_restores(service, system)
        };
        let lost = if self.has_destruction {
            self.lost_after_destruction(service, clock, world)
        } else {
            worst.lost + discarded
        };
        DataLoss { missing: worst.missing + discarded, lost: lost.max(from_memory), ..worst }
    }

    /// Returns the seconds of writes that the completed restores of a service did not bring back.
    pub fn lost_in_restores(&self, service: Service, system: &System) -> f64 {
        self.data.get(&system.data_owner(service)).map_or(0.0, |data| data.lost)
    }

    /// Returns the loss of a partition, including what members that are services have lost of its data.
    fn failover_loss(&self, group: FailoverGroup, clock: &Clock, world: StorageContext) -> DataLoss {
        let view = world.partition(group);
        let survivors = (view.up() & view.spec.data_nodes()) - view.spec.rules.copies.log_only;
        let in_primary_member = match view.primary().map(|primary| world.system.node(group, primary)) {
            Some(NodeIdentity::Service(member)) => self.own_loss(member, clock, world),
            _ => DataLoss::default(),
        };
        let lost = if !view.spec.has_data() || in_primary_member.lost.is_infinite() {
            in_primary_member.lost
        } else if let Some(primary) = view.primary() {
            let members_lost_nothing = in_primary_member.lost == 0.0 && self.member_losses.is_empty();
            view.log().lost(primary)
                + if members_lost_nothing { 0.0 } else { self.loss_in_members(group, primary, clock, world) }
        } else {
            let loss_of = |node| replayed_loss(view, node) + self.loss_in_members(group, node, clock, world);
            survivors.iter().map(loss_of).fold(f64::INFINITY, f64::min)
        };
        DataLoss { missing: view.missing_writes() + in_primary_member.missing, lost, split_brain: view.split_brain() }
    }

    /// Returns the data loss of a service in a trial with a destruction. A destroyed member can get its data back from
    /// the replicated service that owns it, so it has lost no more than that owner.
    pub fn lost_after_destruction(&self, service: Service, clock: &Clock, world: StorageContext) -> f64 {
        let system = world.system;
        let service = system.data_owner(service);
        if system.partitions_of(service).is_empty() && !self.data.contains_key(&service) {
            return 0.0;
        }
        let stored_loss = self.stored_loss(service, clock, world);
        if self.data.get(&service).is_some_and(|data| !data.was_destroyed) {
            return stored_loss;
        }
        let mut owners: Vec<Service> =
            system.replicating_groups(service).iter().map(|&(group, _)| system.failover_group(group).service).collect();
        owners.dedup();
        let owner_losses = owners.into_iter().map(|owner| self.lost_after_destruction(owner, clock, world));
        match owner_losses.reduce(f64::max) {
            Some(worst_of_owners) => stored_loss.min(worst_of_owners),
            None => stored_loss,
        }
    }

    /// Returns the loss that a service could not recover from its own replicas and backups.
    pub(super) fn stored_loss(&self, service: Service, clock: &Clock, world: StorageContext) -> f64 {
        let service = world.system.data_owner(service);
        if world.system.is_stateless(service) {
            return 0.0;
        }
        let members = &world.system.service(service).members;
        if !members.is_empty() && !world.system.replicates(service) {
            return members.iter().map(|&member| self.stored_loss(member, clock, world)).fold(0.0, f64::max);
        }
        self.lost_in_restores(service, world.system) + self.pending_loss(service, clock, world)
    }

    /// Returns the [`Self::stored_loss`] of each shard of a member, or of the services that it is made of.
    pub(super) fn losses_by_shard(&self, member: Service, clock: &Clock, world: StorageContext) -> Vec<f64> {
        let system = world.system;
        if system.is_stateless(member) {
            return Vec::new();
        }
        let parts = &system.service(member).members;
        if !parts.is_empty() && !system.replicates(member) {
            return parts.iter().flat_map(|&part| self.losses_by_shard(part, clock, world)).collect();
        }
        let restored = self.lost_in_restores(member, system);
        let mut losses = Vec::new();
        self.for_each_shard_loss(member, clock, world, |seconds| losses.push(restored + seconds));
        losses
    }

    /// Returns the loss of the worst shard of a service. A damaged shard counts with the loss of the copy that it will
    /// be restored from.
    pub(super) fn loss_of_shards(&self, service: Service, clock: &Clock, world: StorageContext) -> f64 {
        let mut worst = 0.0_f64;
        self.for_each_shard_loss(service, clock, world, |seconds| worst = worst.max(seconds));
        worst
    }

    /// Calls `visit` with the loss of each shard of a service.
    fn for_each_shard_loss(&self, service: Service, clock: &Clock, world: StorageContext, mut visit: impl FnMut(f64)) {
        let Some(store) = world.store(service) else {
            for group in world.system.partitions_of(service) {
                visit(self.partition_loss(group, clock, world));
            }
            return;
        };
        let damaged = self.damaged_shards(store);
        let is_corruption_undetected = self.data[&service].corruption.is_some() && damaged.is_empty();
        for shard in store.shards() {
            let loss = if is_corruption_undetected {
                f64::INFINITY
            } else if damaged.binary_search(&shard).is_ok() {
                self.pending_copy(store, shard, clock).map_or(f64::INFINITY, |copy| copy.loss)
            } else {
                shard.map_or(0.0, |group| self.partition_loss(group, clock, world))
            };
            visit(loss);
        }
    }

    /// Returns the writes that the primary of a partition lacks. Without a primary, the best replica counts.
    fn partition_loss(&self, group: FailoverGroup, clock: &Clock, world: StorageContext) -> f64 {
        let view = world.partition(group);
        let loss = |node| self.node_loss(group, node, clock, world);
        match view.primary() {
            Some(primary) => loss(primary),
            None => view.holders_and_copies().iter().map(loss).fold(f64::INFINITY, f64::min),
        }
    }

    /// Returns the writes that one replica lacks, whether it is up or not.
    pub(super) fn node_loss(&self, group: FailoverGroup, node: NodeId, clock: &Clock, world: StorageContext) -> f64 {
        let view = world.partition(group);
        if !view.has_data(node) || view.spec.rules.copies.log_only.contains(node) {
            return f64::INFINITY;
        }
        let in_log = if view.primaries().is_empty() { replayed_loss(view, node) } else { view.log().lost(node) };
        let by_shard = match world.system.node(group, node) {
            NodeIdentity::Service(member) => self.losses_by_shard(member, clock, world),
            NodeIdentity::Instance(_) | NodeIdentity::Managed => Vec::new(),
        };
        in_log + self.loss_beyond_log(group, node, &by_shard, world)
    }

    /// Returns the writes that a replica has lost although its log of this partition has them. That happens if the
    /// replica is a service itself, through its own failovers and restores.
    ///
    /// As in [`Self::loss`], only the running replicas inside such a member count, unless something has been destroyed.
    pub fn loss_in_members(&self, group: FailoverGroup, node: NodeId, clock: &Clock, world: StorageContext) -> f64 {
        let NodeIdentity::Service(member) = world.system.node(group, node) else {
            return self.loss_beyond_log(group, node, &[], world);
        };
        let mut by_shard = self.losses_by_shard(member, clock, world);
        if !self.has_destruction {
            let restored = self.lost_in_restores(member, world.system);
            for (seconds, inner) in by_shard.iter_mut().zip(world.system.partitions_of(member)) {
                *seconds = seconds.max(restored + self.failover_loss(inner, clock, world).lost);
            }
        }
        self.loss_beyond_log(group, node, &by_shard, world)
    }
}

/// Whether users enter a service, or another one needs it, rather than only the services that have it as a member.
fn is_called_directly(service: Service, system: &System) -> bool {
    let graph = &system.graph;
    let mut to_service = graph.routes.iter().filter(|route| graph.destination(route).0 == service);
    to_service.any(|route| graph.edges[route.edge].source.is_none() || graph.edges[route.edge].is_dependency)
}

/// Returns the writes that a replica would still lack after fetching those of the surviving `log_only` copies.
fn replayed_loss(view: PartitionView, node: NodeId) -> f64 {
    let logs = view.spec.rules.copies.log_only.filter(|copy| view.has_data(copy));
    logs.with(node).iter().map(|holder| view.log().lost(holder)).fold(f64::INFINITY, f64::min)
}
