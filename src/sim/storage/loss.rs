//! Data loss, in seconds of writes: what the primary lacks, or else the copy that a failover or a restore would take.

use super::{Shard, Storage, World};
use crate::failover::PartitionView;
use crate::moment::order::Moment;
use crate::system::{Group, NodeId, Service, System, Who};

/// The data figures of a service, in seconds. Of several partitions, the worst one counts.
#[derive(Clone, Copy, Default)]
pub(crate) struct DataLoss {
    /// Writes that new primaries lacked.
    pub missing: f64,
    /// Writes that are lost as things stand. Infinite if no copy is left.
    pub lost: f64,
    pub split_brain: f64,
}

impl Storage {
    /// The clusters must have recorded their writes up to now.
    pub fn loss(&self, service: Service, at: &Moment, world: World) -> DataLoss {
        let system = world.system;
        let mut worst = DataLoss::default();
        for group in system.with_storage(service).flat_map(|layer| system.partitions_of(layer)) {
            let loss = self.failover_loss(group, at, world);
            worst.missing = worst.missing.max(loss.missing);
            worst.lost = worst.lost.max(loss.lost);
            worst.split_brain = worst.split_brain.max(loss.split_brain);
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
        let lost =
            if self.has_destruction { self.lost_after_destruction(service, at, world) } else { worst.lost + discarded };
        DataLoss { missing: worst.missing + discarded, lost, ..worst }
    }

    pub fn lost_in_restores(&self, service: Service, system: &System) -> f64 {
        self.data.get(&system.data_stand_in(service)).map_or(0.0, |data| data.lost)
    }

    /// If the primary is a service with failover of its own, its loss adds to that of the partition.
    fn failover_loss(&self, group: Group, at: &Moment, world: World) -> DataLoss {
        let view = world.partition(group);
        let survivors = (view.up() & view.spec.data_nodes()) - view.spec.rules.log_only;
        let lost = if !view.spec.has_data() {
            0.0
        } else if let Some(primary) = view.primary() {
            view.log().lost(primary)
        } else {
            survivors.iter().map(|node| replayed_loss(view, node)).fold(f64::INFINITY, f64::min)
        };
        let inner = match view.primary().map(|primary| world.system.node(group, primary)) {
            Some(Who::Service(member)) => self.loss(member, at, world),
            _ => DataLoss::default(),
        };
        DataLoss {
            missing: view.missing_writes() + inner.missing,
            lost: lost + inner.lost,
            split_brain: view.split_brain(),
        }
    }

    /// The data loss of a service in a trial with a destruction. A destroyed member of a replicated service has lost no
    /// more than that service.
    pub fn lost_after_destruction(&self, service: Service, at: &Moment, world: World) -> f64 {
        let system = world.system;
        let service = system.data_stand_in(service);
        if system.partitions_of(service).is_empty() && !self.data.contains_key(&service) {
            return 0.0;
        }
        let stored_loss = self.stored_loss(service, at, world);
        if self.data.get(&service).is_some_and(|data| !data.was_destroyed) {
            return stored_loss;
        }
        let mut owners: Vec<Service> =
            system.replicating(service).iter().map(|&(group, _)| system.failover_group(group).service).collect();
        owners.dedup();
        let owner_losses = owners.into_iter().map(|owner| self.lost_after_destruction(owner, at, world));
        match owner_losses.reduce(f64::max) {
            Some(worst_of_owners) => stored_loss.min(worst_of_owners),
            None => stored_loss,
        }
    }

    /// What a service could not recover from its own replicas and backups.
    pub(super) fn stored_loss(&self, service: Service, at: &Moment, world: World) -> f64 {
        let service = world.system.data_stand_in(service);
        if world.system.is_stateless(service) {
            return 0.0;
        }
        let members = &world.system.service(service).members;
        if !members.is_empty() && !world.system.replicates(service) {
            return members.iter().map(|&member| self.stored_loss(member, at, world)).fold(0.0, f64::max);
        }
        self.lost_in_restores(service, world.system) + self.pending_loss(service, at, world)
    }

    /// What the worst shard of a service lacks, or else the copy that it returns to.
    pub(super) fn loss_of_shards(&self, service: Service, at: &Moment, world: World) -> f64 {
        let of_group = |group| self.partition_loss(group, at, world);
        let Some(store) = world.store(service) else {
            return world.system.partitions_of(service).map(of_group).fold(0.0, f64::max);
        };
        let data = &self.data[&service];
        let damaged = self.damaged(store);
        if data.corruption.is_some() && damaged.is_empty() {
            return f64::INFINITY;
        }
        let of_shard = |shard: Shard| {
            let is_damaged = damaged.binary_search(&shard).is_ok();
            if !is_damaged {
                return shard.map_or(0.0, of_group);
            }
            self.pending_copy(store, shard, at).map_or(f64::INFINITY, |copy| copy.loss)
        };
        store.shards().map(of_shard).fold(0.0, f64::max)
    }

    /// What the primary of a partition lacks, or else its best replica.
    fn partition_loss(&self, group: Group, at: &Moment, world: World) -> f64 {
        let view = world.partition(group);
        let loss = |node| self.node_loss(group, node, at, world);
        match view.primary() {
            Some(primary) => loss(primary),
            None => view.stores().iter().map(loss).fold(f64::INFINITY, f64::min),
        }
    }

    /// What one replica lacks, whether it is up or not.
    pub(super) fn node_loss(&self, group: Group, node: NodeId, at: &Moment, world: World) -> f64 {
        let view = world.partition(group);
        let stored_loss = match world.system.node(group, node) {
            _ if !view.has_data(node) || view.spec.rules.log_only.contains(node) => f64::INFINITY,
            Who::Service(member) => self.stored_loss(member, at, world),
            Who::Instance(_) | Who::Managed => 0.0,
        };
        stored_loss + if view.primaries().is_empty() { replayed_loss(view, node) } else { view.log().lost(node) }
    }
}

/// What a replica would still lack after fetching the writes of the surviving `log_only` copies.
fn replayed_loss(view: PartitionView, node: NodeId) -> f64 {
    let logs = view.spec.rules.log_only.filter(|copy| view.has_data(copy));
    logs.with(node).iter().map(|holder| view.log().lost(holder)).fold(f64::INFINITY, f64::min)
}
