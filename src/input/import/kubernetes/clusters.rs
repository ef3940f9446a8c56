//! Clusters that consist of several workloads. Whichever node takes a request, it needs the quorum and all the data.
//!
//! StatefulSets with one role become the `members` of one service. A member below its own `min_available` counts as
//! wholly down, which is pessimistic.

use super::roles::Roles;
use super::services::Service;
use crate::import::images::Family;
use crate::import::topology::{MAX_NEEDS, Origin, Role, ServiceId, Topology};
use hadr_core::ordering::SharedSort;
use serde_json::Value;
use std::collections::BTreeMap;

const SPLIT_ROLE: &str = "these share a role in one cluster, but count as whole StatefulSets and not pod by pod, so a \
    failure that the cluster survives can be an outage; merge them into one service";
const NO_VOTERS: &str = "these do not vote, and the nodes that vote for them were not found; add those to `needs`";
const NO_DATA: &str = "these only relay requests, and the nodes with their data were not found; add those to `needs`";

type Member<'r> = (ServiceId, &'r Roles<'r>);

/// Call this once each workload has its `min_available`.
pub(super) fn connect(services: &[Service], roles: &[Roles], topology: &mut Topology) {
    let mut clusters = BTreeMap::<_, Vec<Member>>::new();
    for ((id, _), roles) in services.iter().zip(roles) {
        if let Some(cluster) = &roles.cluster {
            clusters.entry(cluster).or_default().push((*id, roles));
        }
    }
    for (number, ((family, _), members)) in clusters.into_iter().enumerate() {
        for (id, _) in &members {
            topology[*id].cluster = Some(number);
        }
        let voters = Vec::from_iter(members.iter().filter(|(_, roles)| roles.votes).map(|(id, _)| *id));
        let not_ready: usize =
            services.iter().filter(|(id, _)| voters.contains(id)).map(|(_, one)| one.not_ready).sum();
        let quorum = combine(&voters, "quorum", &|pods| (pods + not_ready) / 2 + 1, topology);
        let data = data(&members, topology);
        for (id, roles) in members {
            topology[id].forwards_to = quorum.iter().chain(&data).take(MAX_NEEDS + 1).copied().collect();
            topology.need(id, quorum, Origin::Guessed("the quorum of its cluster"));
            // The address of Kafka's ZooKeeper is found like any other.
            if quorum.is_none() && *family == Family::Search {
                topology.ask_about(NO_VOTERS, id);
            }
            if roles.only_relays() {
                topology.need(id, data.iter().copied(), Origin::Guessed("the data nodes of its cluster"));
                if data.is_empty() {
                    topology.ask_about(NO_DATA, id);
                }
            }
        }
    }
}

/// One service for each tier or shard.
fn data(members: &[Member], topology: &mut Topology) -> Vec<ServiceId> {
    let mut parts = BTreeMap::new();
    for (id, roles) in members.iter().filter(|(_, roles)| !roles.data.is_empty()) {
        parts.entry(&roles.data).or_insert((roles.copies, Vec::new())).1.push(*id);
    }
    let mut services = Vec::new();
    for (copies, sets) in parts.into_values() {
        services.extend(combine(
            &sets,
            "data",
            &|pods| copies.map_or(pods, |copies| copies.pods_needed(pods)),
            topology,
        ));
    }
    services
}

/// The service that is up while enough pods of these workloads are. `needed` gives that number from their total.
fn combine(
    sets: &[ServiceId],
    role: &str,
    needed: &dyn Fn(usize) -> usize,
    topology: &mut Topology,
) -> Option<ServiceId> {
    let first = *sets.first()?;
    if sets.len() == 1 {
        return Some(first);
    }
    let pods = sets.iter().map(|id| topology[*id].size()).sum();
    if pods > sets.len() {
        for id in sets {
            topology.warn_about(SPLIT_ROLE, *id);
        }
    }
    // A workload that is up has at least its `min_available` pods. In the worst case, the smallest ones are left.
    let least = |id: &ServiceId| topology[*id].get("min_available").and_then(Value::as_u64).unwrap_or(1) as usize;
    let mut sizes = Vec::from_iter(sets.iter().map(least));
    sizes.shared_sort();
    let mut missing = needed(pods);
    let mut count = 0;
    while missing > 0 && count < sizes.len() {
        missing = missing.saturating_sub(sizes[count]);
        count += 1;
    }
    let names: Value = sets.iter().map(|id| &*topology[*id].name).collect();
    let group = topology.add_service(&format!("{}-{role}", topology[first].name), &format!("the {role} of a cluster"));
    topology[group].cluster = topology[first].cluster;
    topology[group].role = Role::Infrastructure;
    topology[group].set("members", names, Origin::Read("their roles")).uses = sets.to_vec();
    topology[group].set("min_available", count, Origin::Guessed("they are assumed to form one cluster"));
    Some(group)
}
