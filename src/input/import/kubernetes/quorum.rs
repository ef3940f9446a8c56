//! Decides how many pods of a StatefulSet must work. Its image tells the product, and its settings tell which pods
//! vote.
//!
//! A product with a failover profile, such as MongoDB, gets `failover`. Any other StatefulSet gets `min_available`: a
//! majority of its pods if they vote, enough pods for every partition if they share the data, and otherwise one pod.

use super::kafka;
use super::objects::{ObjectKind, Objects};
use super::readiness;
use super::roles::{MONGODB, PartitionCopies, Roles};
use super::services::WorkloadService;
use super::settings::ProductSettings;
use super::workloads::{MAX_MEMBERS, MAX_VOTERS, Workload};
use crate::import::images::{Family, Product};
use crate::import::topology::{Origin, ServiceId, Topology};
use serde_json::{Value, json};
use std::collections::HashMap;

const ANY_ONE: &str = "any one replica of these StatefulSets is assumed to suffice, and to have all their data; if \
    they have a primary or a quorum, add `failover` or raise `min_available`; for shards, add `pieces_needed`";
const OPERATED: &str = "the operator of these is not understood, so their primary and failover are unknown";
const ONE_COPY: &str = "these keep one copy of each partition, since `default.replication.factor` is 1 or not stated; \
    if their topics have three, write `partitions: {copies: 3}` under `failover`";

/// Sets `failover` or `min_available` for each StatefulSet. `roles` has an item for each service.
pub(super) fn import<'a>(
    objects: &Objects<'a>,
    services: &[WorkloadService<'a>],
    roles: &[Roles],
    topology: &mut Topology,
) {
    let arbiters = find_arbiters(objects, services, roles, topology);
    for (&WorkloadService { id, workload }, roles) in services.iter().zip(roles) {
        if workload.id.kind == "StatefulSet" && !roles.is_arbiter {
            let replicas = workload.replicas.unwrap_or(1);
            let object = objects.get(ObjectKind::Controller, workload.id);
            let has_operator = object.is_some_and(|set| set.at("metadata.ownerReferences.kind").exists());
            let set = StatefulSet { id, workload, roles, replicas, arbiter: arbiters.get(&id).copied(), has_operator };
            set.import(topology);
        }
    }
}

struct StatefulSet<'s> {
    id: ServiceId,
    workload: &'s Workload<'s>,
    roles: &'s Roles<'s>,
    /// The number of pods that are ready.
    replicas: usize,
    /// The arbiter that votes with the pods, if they are a MongoDB replica set that has one.
    arbiter: Option<ServiceId>,
    /// Whether another object owns it. No operator that the import understands creates StatefulSets.
    has_operator: bool,
}

impl StatefulSet<'_> {
    fn import(&self, topology: &mut Topology) {
        // The next two steps ask the user a question if too few pods are ready. So they come first, even for a single
        // pod.
        let quorum = self.quorum(topology);
        let broker_failover = match self.broker_copies() {
            Some(copies) => kafka::failover(copies, self.workload, topology),
            None => Value::Null,
        };

        if self.replicas < 2 {
            topology.need(
                self.id,
                self.arbiter,
                Origin::Guessed("a single member has no majority without its arbiter"),
            );
            return;
        }
        if self.roles.only_relays() {
            self.require(1, "by its settings, its pods neither vote nor hold data", topology);
            return;
        }

        let fits_failover_group = self.replicas <= MAX_MEMBERS;
        if fits_failover_group && let Some(Product::Quorum(profile)) = self.workload.product {
            self.set_failover_profile(profile, quorum, topology);
        } else if fits_failover_group && let Some(copies) = self.broker_copies() {
            self.set_broker_failover(broker_failover, copies, topology);
            if self.roles.votes {
                self.require_majority(quorum, topology);
            }
        } else if let Some(copies) = self.roles.copies {
            self.require_every_partition(copies, quorum, topology);
        } else if matches!(self.workload.product, Some(Product::Quorum(_) | Product::Majority(_))) {
            self.require_majority(quorum, topology);
        } else {
            topology.warn_about(ANY_ONE, self.id);
            if self.has_operator {
                topology.ask_about(OPERATED, self.id);
            }
            self.require(1, "any one pod of the StatefulSet is assumed to suffice", topology);
        }
    }

    /// Returns the number of votes that make a majority.
    fn quorum(&self, topology: &mut Topology) -> usize {
        if !self.counts_all_voters() {
            return self.replicas / 2 + 1;
        }
        let arbiters = self.arbiter.map_or(0, |arbiter| topology[arbiter].size());
        readiness::majority(self.workload, arbiters, topology)
    }

    /// Returns whether the quorum counts all configured voters, including arbiters and the pods that are not ready.
    fn counts_all_voters(&self) -> bool {
        match self.workload.product {
            // Patroni's votes are those of its consensus store, and Galera's only those of the nodes that have joined.
            Some(Product::Quorum("patroni" | "galera")) => false,
            Some(Product::Quorum(_)) => !self.roles.only_relays(),
            Some(Product::Majority(_)) => self.roles.votes,
            _ => false,
        }
    }

    /// Returns the copies of each partition if the pods are Kafka brokers, and otherwise `None`.
    fn broker_copies(&self) -> Option<PartitionCopies> {
        if self.workload.product == Some(Product::Majority(Family::Kafka)) { self.roles.copies } else { None }
    }

    /// Makes the pods one failover group with a product's profile. The arbiter becomes its witness.
    fn set_failover_profile(&self, profile: &str, quorum: usize, topology: &mut Topology) {
        let origin = Origin::Guessed(match self.arbiter {
            Some(_) => "one cluster by its image; its clients are assumed not to ask for w=majority",
            None => "by its image, its pods are assumed to form one cluster",
        });
        let witness = self.arbiter.map(|arbiter| &topology[arbiter].name);
        // The scenario lacks the pods that are not ready, so it must state a quorum that counts them.
        let lacks_voters = self.counts_all_voters() && self.workload.not_ready > 0;
        let stated_quorum = if lacks_voters { Some(quorum) } else { None };
        let failover = if witness.is_none() && stated_quorum.is_none() {
            Value::from(profile)
        } else {
            json!({"like": profile, "witness": witness, "quorum": stated_quorum})
        };
        topology[self.id].set("failover", failover, origin);
        topology[self.id].uses.extend(self.arbiter);
    }

    fn set_broker_failover(&self, failover: Value, copies: PartitionCopies, topology: &mut Topology) {
        let origin = Origin::Guessed("its topics are assumed to have the brokers' default replication factor");
        topology[self.id].set("failover", failover, origin);
        if copies.count == 1 {
            topology.warn_about(ONE_COPY, self.id);
        }
    }

    /// Requires enough pods for every partition to accept writes. If the pods also vote, it requires at least a
    /// majority.
    fn require_every_partition(&self, copies: PartitionCopies, quorum: usize, topology: &mut Topology) {
        let reason = "each partition of its data is assumed to have the default number of copies";
        if self.replicas > copies.count {
            // Any set of that many pods includes a copy of every partition.
            topology[self.id].set("pieces_needed", self.replicas + 1 - copies.count, Origin::Guessed(reason));
        }
        let needed = copies.pods_needed(self.replicas);
        if self.roles.votes && quorum.min(self.replicas) >= needed {
            self.require_majority(quorum, topology);
        } else {
            self.require(needed, reason, topology);
        }
    }

    fn require_majority(&self, quorum: usize, topology: &mut Topology) {
        self.require(quorum.min(self.replicas), "by its image, it is assumed to need a majority of its pods", topology);
    }

    /// Sets `min_available` to a number of pods, as a guess with this reason.
    fn require(&self, pods: usize, reason: &'static str, topology: &mut Topology) {
        topology[self.id].set("min_available", pods, Origin::Guessed(reason));
    }
}

/// Returns the arbiter of each MongoDB replica set that has one, keyed by the replica set.
fn find_arbiters<'a>(
    objects: &Objects<'a>,
    services: &[WorkloadService<'a>],
    roles: &[Roles],
    topology: &mut Topology,
) -> HashMap<ServiceId, ServiceId> {
    // The replica sets are keyed by namespace and name.
    let mut replica_sets = HashMap::new();
    let mut arbiters = Vec::new();
    for (&WorkloadService { id, workload }, roles) in services.iter().zip(roles) {
        if workload.product != MONGODB {
            continue;
        }
        if roles.is_arbiter {
            arbiters.push(WorkloadService { id, workload });
        } else if workload.id.kind == "StatefulSet" {
            replica_sets.insert((workload.id.namespace, workload.id.name), id);
        }
    }

    let mut arbiter_of_set = HashMap::new();
    for WorkloadService { id, workload } in arbiters {
        let settings = ProductSettings::new(workload, objects);
        let names = replica_set_names(workload, &settings);
        let found = names.into_iter().find_map(|name| replica_sets.get(&(workload.id.namespace, name)).copied());
        if let Some(set) = found
            && !arbiter_of_set.contains_key(&set)
            && topology[id].size() <= MAX_VOTERS
        {
            arbiter_of_set.insert(set, id);
        } else {
            topology.warn_about("the replica set of these arbiters is unknown; make them its `witness`", id);
        }
    }
    arbiter_of_set
}

/// Returns the names that the replica set of an arbiter may have, the likeliest first. An arbiter belongs to the
/// replica set `db` if its initial primary is `db-0` or `db`, or if it is called `db-arbiter`.
fn replica_set_names<'s>(arbiter: &Workload<'s>, settings: &'s ProductSettings) -> Vec<&'s str> {
    let primary = settings.get("INITIAL_PRIMARY_HOST").and_then(|host| host.split('.').next());
    let mut names = Vec::new();
    names.extend(primary.and_then(|pod| pod.strip_suffix("-0")));
    names.extend(arbiter.id.name.strip_suffix("-arbiter"));
    names.extend(primary);
    names
}
