//! The pools that keep load away from others, and which of their instances hold which keys.

use super::{Graph, PoolId};
use crate::system::System;
use hadr_core::sorted::SortedSet;
use hadr_scenario::model::Scenario;

pub(crate) struct CacheSpec {
    pub pool: PoolId,
    pub keys: Keys,
    /// In seconds. Without it, an instance is warm as soon as it is back, and no other takes over its keys.
    pub warm_up: Option<f64>,
}

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Keys {
    /// Each instance has its own, in proportion to its size.
    Sharded,
    /// A failover group without replication: a new primary is empty.
    OnPrimaries,
    /// They are lost only with the last instance.
    Replicated,
}

pub(super) fn add(graph: &mut Graph, scenario: &Scenario, system: &System) {
    let shields = graph.misses.iter().flat_map(|miss| &miss.without);
    let named = shields.flat_map(|shield| graph.destinations(shield.edge));
    let pools: SortedSet<_> = named.flat_map(|pool| system.pools_of(pool.0)).collect();
    for service in pools {
        let stated = &scenario.services[&system.service(service).name];
        let keys = match &stated.failover {
            None if stated.pieces_needed.is_none() => Keys::Sharded,
            Some(failover) if failover.partitions.copies == Some(1) || !system.replicates(service) => Keys::OnPrimaries,
            _ => Keys::Replicated,
        };
        graph.caches.push(CacheSpec { pool: PoolId(service), keys, warm_up: stated.warm_up.map(|time| time.0) });
    }
}
