//! Clusters of the CloudNativePG and Strimzi operators.

use super::objects::{Kind, Name, Objects};
use super::workloads::{CONTROLLERS, Workload};
use crate::import::document::Json;
use crate::import::topology::Origin;
use serde_json::{Value, json};
use std::collections::HashMap;

/// Together these stay within the language's 63 members and voters of a failover group.
const MAX_MEMBERS: usize = 54;
const MAX_VOTERS: usize = 9;

pub(super) fn find<'a>(objects: &Objects<'a>) -> Vec<Workload<'a>> {
    let mut pools: HashMap<Option<Name>, Vec<&Json>> = HashMap::new();
    for (name, pool) in objects.all(Kind::KafkaNodePool) {
        pools.entry(objects.kafka_of(name, pool)).or_default().push(pool.get("spec"));
    }
    let kafka = |(name, one): (_, &Json)| kafka(name, one.get("spec"), &pools.remove(&Some(name)).unwrap_or_default());
    let databases = objects.all(Kind::Postgres).map(|(name, cluster)| postgres(name, cluster.get("spec")));
    databases.chain(objects.all(Kind::Kafka).flat_map(kafka)).collect()
}

fn stateful<'a>(name: Name<'a>, count: usize, limit: usize, attribute: &'static str) -> Workload<'a> {
    let origin =
        if count > limit { Origin::Guessed("reduced to fit a failover group") } else { Origin::Read(attribute) };
    Workload { has_volume: true, ..Workload::new(name, &Json::Null, Some(count.min(limit)), origin) }
}

fn postgres<'a>(name: Name<'a>, spec: &Json) -> Workload<'a> {
    let workload = stateful(name, spec.get("instances").count().unwrap_or(1), MAX_MEMBERS, "instances");
    let standbys = workload.replicas.unwrap_or(1).saturating_sub(1);
    let synchronous = spec.at("postgresql.synchronous");
    let number = synchronous.get("number").positive();
    // Unless durability is only preferred, writes stop when too few standbys are left.
    let is_required = number.is_some() && synchronous.get("dataDurability").text() != Some("preferred");
    let replication = number.or(spec.get("maxSyncReplicas").positive()).map(|number| {
        let number = number.min(standbys);
        json!({"synchronous": {"wait_for": number, "at_least": is_required.then_some(number + 1)}})
    });
    let failover =
        if standbys > 0 { json!({"like": "cloudnative-pg", "replication": replication}) } else { Value::Null };
    // `-app` is the Secret with the connection string.
    Workload { failover, endpoints: &["-rw", "-ro", "-r", "-app"], ..workload }
}

fn kafka<'a>(name: Name<'a>, spec: &Json, pools: &[&Json]) -> [Workload<'a>; 2] {
    let count = |role: &str, without_pools: &str| {
        let pools = pools.iter().filter(|pool| pool.get("roles").strings().any(|own| own == role));
        let total = pools.filter_map(|pool| pool.get("replicas").count()).reduce(|a, b| a + b);
        total.or(spec.at(without_pools).count()).unwrap_or(0)
    };
    let brokers = stateful(name, count("broker", "kafka.replicas"), MAX_MEMBERS, "replicas with the role broker");
    let voters = stateful(name, count("controller", "zookeeper.replicas"), MAX_VOTERS, "replicas of the quorum");
    let setting = |key| spec.at("kafka.config").get(key).positive().unwrap_or(1);
    let failover = brokers.replicas.filter(|count| *count > 1).map(|count| {
        let copies = setting("default.replication.factor").min(count);
        let replication = json!({"synchronous": {"at_least": setting("min.insync.replicas").min(copies)}});
        json!({"like": "kafka", "partitions": {"copies": copies}, "replication": replication})
    });
    [
        Workload { failover: failover.into(), endpoints: &["-kafka-bootstrap", "-kafka-brokers"], ..brokers },
        Workload { suffix: CONTROLLERS, ..voters },
    ]
}
