//! How many pods of a StatefulSet must work. Its image tells the product, and its settings tell which pods vote.

use super::kafka;
use super::objects::Objects;
use super::readiness;
use super::roles::{MONGODB, Roles};
use super::services::Service;
use super::settings::Settings;
use super::workloads::{MAX_MEMBERS, MAX_VOTERS};
use crate::import::images::{Family, Product};
use crate::import::topology::{Origin, ServiceId, Topology};
use serde_json::{Value, json};
use std::collections::HashMap;

const ANY_ONE: &str = "any one replica of these StatefulSets is assumed to suffice, and to have all their data; if \
    they have a primary or a quorum, add `failover` or raise `min_available`; for shards, add `pieces_needed`";
const ONE_COPY: &str = "these keep one copy of each partition, since `default.replication.factor` is 1 or not stated; \
    if their topics have three, write `partitions: {copies: 3}` under `failover`";

pub(super) fn import<'a>(objects: &Objects<'a>, services: &[Service<'a>], roles: &[Roles], topology: &mut Topology) {
    let arbiters = arbiters(objects, services, roles, topology);
    for (&(id, workload), roles) in services.iter().zip(roles) {
        if workload.id.kind == "StatefulSet" && !roles.is_arbiter {
            require((id, workload), roles, arbiters.get(&id).copied(), topology);
        }
    }
}

fn require((id, workload): Service, roles: &Roles, arbiter: Option<ServiceId>, topology: &mut Topology) {
    let replicas = workload.replicas.unwrap_or(1);
    let counts_votes = match workload.product {
        // Patroni's votes are those of its consensus store, and Galera's only those of the nodes that have joined.
        Some(Product::Quorum(profile)) => !["patroni", "galera"].contains(&profile) && !roles.only_relays(),
        Some(Product::Majority(_)) => roles.votes,
        _ => false,
    };
    let arbiters = arbiter.map_or(0, |arbiter| topology[arbiter].size());
    let votes = if counts_votes { readiness::majority(workload, arbiters, topology) } else { replicas / 2 + 1 };
    let of_brokers = match (workload.product, roles.copies) {
        (Some(Product::Majority(Family::Kafka)), Some(copies)) => kafka::failover(copies, workload, topology),
        _ => Value::Null,
    };
    if replicas < 2 {
        return topology.need(id, arbiter, Origin::Guessed("a single member has no majority without its arbiter"));
    }
    let majority = (votes.min(replicas), "by its image, it is assumed to need a majority of its pods");
    let (needed, reason) = match (workload.product, roles.copies) {
        _ if roles.only_relays() => (1, "by its settings, its pods neither vote nor hold data"),
        (Some(Product::Quorum(profile)), _) if replicas <= MAX_MEMBERS => {
            let origin = Origin::Guessed(match arbiter {
                Some(_) => "one cluster by its image; its clients are assumed not to ask for w=majority",
                None => "by its image, its pods are assumed to form one cluster",
            });
            let witness = arbiter.map(|arbiter| &topology[arbiter].name);
            let quorum = (counts_votes && workload.not_ready > 0).then_some(votes);
            let failover = match (witness, quorum) {
                (None, None) => profile.into(),
                _ => json!({"like": profile, "witness": witness, "quorum": quorum}),
            };
            return topology[id].set("failover", failover, origin).uses.extend(arbiter);
        }
        (Some(Product::Majority(Family::Kafka)), Some(copies)) if replicas <= MAX_MEMBERS => {
            let origin = Origin::Guessed("its topics are assumed to have the brokers' default replication factor");
            topology[id].set("failover", of_brokers, origin);
            if copies.count == 1 {
                topology.warn_about(ONE_COPY, id);
            }
            if !roles.votes {
                return;
            }
            majority
        }
        (_, Some(copies)) => {
            let reason = "each partition of its data is assumed to have the default number of copies";
            if replicas > copies.count {
                topology[id].set("pieces_needed", replicas + 1 - copies.count, Origin::Guessed(reason));
            }
            let needed = copies.pods_needed(replicas);
            if roles.votes && majority.0 >= needed { majority } else { (needed, reason) }
        }
        (Some(Product::Quorum(_) | Product::Majority(_)), None) => majority,
        _ => {
            topology.warn_about(ANY_ONE, id);
            (1, "any one pod of the StatefulSet is assumed to suffice")
        }
    };
    topology[id].set("min_available", needed, Origin::Guessed(reason));
}

/// The arbiter of each MongoDB replica set: the one that is named after it, or that names its first pod.
fn arbiters<'a>(
    objects: &Objects<'a>,
    services: &[Service<'a>],
    roles: &[Roles],
    topology: &mut Topology,
) -> HashMap<ServiceId, ServiceId> {
    let mongodb = services.iter().zip(roles).filter(|((_, workload), _)| workload.product == MONGODB);
    let sets = mongodb.clone().filter(|((_, workload), roles)| workload.id.kind == "StatefulSet" && !roles.is_arbiter);
    let sets: HashMap<_, _> =
        sets.map(|((id, workload), _)| ((workload.id.namespace, workload.id.name), *id)).collect();
    let mut arbiters = HashMap::new();
    for (&(id, workload), _) in mongodb.filter(|(_, roles)| roles.is_arbiter) {
        let settings = Settings::new(workload, objects);
        let primary = settings.get("INITIAL_PRIMARY_HOST").and_then(|host| host.split('.').next());
        let names =
            [primary.and_then(|pod| pod.strip_suffix("-0")), workload.id.name.strip_suffix("-arbiter"), primary];
        let set = names.into_iter().flatten().find_map(|name| sets.get(&(workload.id.namespace, name)));
        match set.filter(|set| !arbiters.contains_key(*set) && topology[id].size() <= MAX_VOTERS) {
            Some(set) => _ = arbiters.insert(*set, id),
            None => topology.warn_about("the replica set of these arbiters is unknown; make them its `witness`", id),
        }
    }
    arbiters
}
