//! Clusters of the Strimzi operator.

use super::objects::{Kind, Name, Objects};
use super::owners::NO_KAFKA;
use super::readiness::TOO_FEW;
use super::roles::Copies;
use super::rules::{Rules, labels};
use super::workloads::{CONTROLLERS, MAX_MEMBERS, MAX_VOTERS, Workload};
use crate::import::document::Json;
use crate::import::topology::{Origin, Topology};
use serde_json::{Value, json};
use std::collections::HashMap;

/// The name and `spec` of a node pool.
type Pool<'a> = (&'a str, &'a Json<'a>);

pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let mut pools: HashMap<Option<Name>, Vec<Pool>> = HashMap::new();
    for (name, pool) in objects.all(Kind::KafkaNodePool) {
        pools.entry(objects.kafka_of(name, pool)).or_default().push((name.name, pool.get("spec")));
    }
    let cluster = |(name, kafka): (_, &'a Json<'a>)| {
        let spec = kafka.get("spec");
        let pools = pools.remove(&Some(name)).unwrap_or_default();
        let mut brokers = role(name, spec, &pools, "broker", topology);
        // Its callers need it, so it stays.
        if pools.is_empty() && !spec.at("kafka.replicas").exists() {
            brokers.replicas = Some(3);
            brokers.origin = Origin::Guessed("its node pools are not in the input");
            topology.ask(NO_KAFKA, &brokers.source);
        }
        if !spec.at("kafka.rack").exists() {
            brokers.failover.1 = Origin::Guessed("without `rack`, the copies of a partition may share a zone");
        }
        [
            Workload { endpoints: &["-kafka-bootstrap", "-kafka-brokers"], ..brokers },
            Workload { suffix: CONTROLLERS, ..role(name, spec, &pools, "controller", topology) },
        ]
    };
    objects.all(Kind::Kafka).flat_map(cluster).collect()
}

/// Call this once it is known how many brokers run.
pub(super) fn add_failover(objects: &Objects, workloads: &mut [Workload], topology: &mut Topology) {
    for brokers in workloads.iter_mut().filter(|workload| workload.suffix != CONTROLLERS) {
        let Some(kafka) = objects.get(Kind::Kafka, brokers.id) else { continue };
        let setting = |key| kafka.at("spec.kafka.config").get(key).positive().unwrap_or(1);
        let copies = Copies { count: setting("default.replication.factor"), needed: setting("min.insync.replicas") };
        brokers.failover.0 = failover(copies, brokers, topology);
    }
}

/// Null for one broker. The partition that has a copy on each broker that is down stands for all.
pub(super) fn failover(copies: Copies, brokers: &Workload, topology: &mut Topology) -> Value {
    let running = brokers.replicas.unwrap_or(1);
    let count = copies.count.min(running + brokers.not_ready).saturating_sub(brokers.not_ready);
    if brokers.not_ready > 0 && count < copies.needed {
        topology.ask(TOO_FEW, &brokers.source);
    }
    if running < 2 {
        return Value::Null;
    }
    let count = count.max(1);
    let replication = json!({"synchronous": {"at_least": copies.needed.min(count)}});
    json!({"like": "kafka", "partitions": {"copies": count}, "replication": replication})
}

/// The nodes with a role: those of the pools, or else the brokers or ZooKeeper nodes of the cluster itself.
fn role<'a>(
    name: Name<'a>,
    spec: &'a Json<'a>,
    pools: &[Pool<'a>],
    role: &str,
    topology: &mut Topology,
) -> Workload<'a> {
    let pools: Vec<&Pool> =
        pools.iter().filter(|(_, pool)| pool.get("roles").strings().any(|stated| stated == role)).collect();
    let component = if role == "broker" || !pools.is_empty() { "kafka" } else { "zookeeper" };
    let (pool, pool_spec) = pools.first().map_or(("", spec.get(component)), |pool| **pool);
    let total = pools.iter().filter_map(|(_, pool)| pool.get("replicas").count()).reduce(|a, b| a + b);
    let count = total.or(spec.get(component).get("replicas").count()).unwrap_or(0);
    // A pool inherits the cluster's template unless it has its own.
    let template = |of: &'a Json<'a>| {
        if of.get("template").exists() { of.at("template.pod") } else { spec.get(component).at("template.pod") }
    };
    let is_uniform = pools.iter().all(|(_, other)| template(other) == template(pool_spec));
    if !is_uniform {
        topology.warn("not modeled (node pools with different `template.pod`)", &name.label());
    }
    let labels = labels(&[
        ("strimzi.io/cluster", name.name),
        ("strimzi.io/kind", "Kafka"),
        ("strimzi.io/name", &format!("{}-{component}", name.name)),
        ("strimzi.io/pool-name", if pools.len() == 1 { pool } else { "" }),
        ("strimzi.io/component-type", component),
        ("app.kubernetes.io/name", component),
        ("app.kubernetes.io/instance", name.name),
    ]);
    let class = pool_spec.get("storage").find("class").next().unwrap_or(&Json::Null);
    let workload = match role {
        "broker" => Workload::operated(name, (count, MAX_MEMBERS), "replicas with the role broker", class),
        _ => Workload::operated(name, (count, MAX_VOTERS), "replicas of the quorum", class),
    };
    let mut sized_by = if pools.is_empty() { vec![spec.get(component)] } else { Vec::new() };
    for (_, pool) in &pools {
        // A node with both roles is one pod, and takes its room as a broker.
        if role == "broker" || pool.get("roles").strings().all(|stated| stated != "broker") {
            sized_by.push(if pool.get("resources").exists() { pool } else { spec.get(component) });
        }
    }
    let rules = Rules::of(if is_uniform { template(pool_spec) } else { &Json::Null }, &labels);
    Workload { rules, sized_by, ..workload }
}
