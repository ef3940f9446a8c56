//! Imports the Kafka clusters of the Strimzi operator. Each `Kafka` object, with its node pools, becomes two workloads:
//! the brokers, and the controllers or ZooKeeper nodes that hold the quorum.

use super::objects::{ObjectKind, ObjectName, Objects};
use super::owners::NO_KAFKA;
use super::readiness::TOO_FEW;
use super::roles::PartitionCopies;
use super::rules::{Rules, labels};
use super::workloads::{CONTROLLERS, MAX_MEMBERS, MAX_VOTERS, Workload};
use crate::import::document::Json;
use crate::import::topology::{Origin, Topology};
use serde_json::{Value, json};
use std::collections::HashMap;

/// A KafkaNodePool.
#[derive(Clone, Copy)]
struct NodePool<'a> {
    name: &'a str,
    spec: &'a Json<'a>,
}

impl NodePool<'_> {
    fn has_role(&self, role: &str) -> bool {
        self.spec.get("roles").strings().any(|stated| stated == role)
    }
}

/// Returns two workloads for each Kafka cluster: its brokers, and the controllers or ZooKeeper nodes that vote for
/// them.
pub(super) fn find<'a>(objects: &Objects<'a>, topology: &mut Topology) -> Vec<Workload<'a>> {
    let mut pools: HashMap<Option<ObjectName>, Vec<NodePool>> = HashMap::new();
    for (name, pool) in objects.all(ObjectKind::KafkaNodePool) {
        pools
            .entry(objects.kafka_of(name, pool))
            .or_default()
            .push(NodePool { name: name.name, spec: pool.get("spec") });
    }
    let mut workloads = Vec::new();
    for (name, kafka) in objects.all(ObjectKind::Kafka) {
        let spec = kafka.get("spec");
        let pools = pools.remove(&Some(name)).unwrap_or_default();
        let mut brokers = nodes_with_role(name, spec, &pools, "broker", topology);
        // A cluster of unknown size is kept, because its callers need it.
        if pools.is_empty() && !spec.at("kafka.replicas").exists() {
            brokers.replicas = Some(3);
            brokers.origin = Origin::Guessed("its node pools are not in the input");
            topology.ask(NO_KAFKA, &brokers.source);
        }
        if !spec.at("kafka.rack").exists() {
            brokers.failover_origin = Origin::Guessed("without `rack`, the copies of a partition may share a zone");
        }
        let brokers = Workload { endpoints: &["-kafka-bootstrap", "-kafka-brokers"], ..brokers };
        let voters = Workload { suffix: CONTROLLERS, ..nodes_with_role(name, spec, &pools, "controller", topology) };
        for nodes in [brokers, voters] {
            // The status has no count, so all nodes are ready unless their pods show otherwise.
            workloads
                .push(Workload { reported_ready: nodes.replicas.filter(|_| kafka.get("status").is_set()), ..nodes });
        }
    }
    workloads
}

/// Sets the failover of each cluster's brokers, from the least redundant of its topics and its defaults. Call this once
/// it is known how many brokers run.
pub(super) fn add_failover(objects: &Objects, workloads: &mut [Workload], topology: &mut Topology) {
    let mut topics: HashMap<Option<ObjectName>, Vec<_>> = HashMap::new();
    for (name, topic) in objects.all(ObjectKind::KafkaTopic) {
        topics.entry(objects.kafka_of_topic(name, topic)).or_default().push((name, topic));
    }
    for brokers in workloads.iter_mut().filter(|workload| workload.suffix != CONTROLLERS) {
        let Some(kafka) = objects.get(ObjectKind::Kafka, brokers.id) else { continue };
        let setting = |key| kafka.at("spec.kafka.config").get(key).positive().unwrap_or(1);
        let defaults =
            PartitionCopies { count: setting("default.replication.factor"), needed: setting("min.insync.replicas") };
        let mut weakest = defaults;
        let mut weakest_topic = None;
        for (name, topic) in topics.get(&Some(brokers.id)).into_iter().flatten() {
            let copies = PartitionCopies {
                count: topic.at("spec.replicas").positive().unwrap_or(defaults.count),
                needed: topic.at("spec.config").get("min.insync.replicas").positive().unwrap_or(defaults.needed),
            };
            if redundancy(copies) < redundancy(weakest) {
                weakest = copies;
                weakest_topic = Some(name);
            }
        }
        if let Some(name) = weakest_topic {
            let message = "these topics are less redundant than their cluster's default, and stand for all its topics";
            topology.warn(message, &name.label());
            brokers.failover_origin = Origin::Guessed("its clients are assumed to need its least redundant KafkaTopic");
        }
        brokers.failover = failover(weakest, brokers, topology);
    }
}

/// Returns a sort key: how many copies a partition can lose before its writes stop, and then how many it has.
fn redundancy(copies: PartitionCopies) -> (usize, usize) {
    (copies.count.saturating_sub(copies.needed), copies.count)
}

/// Returns the `failover` setting of the brokers, or null if only one broker runs.
///
/// One partition stands for all: the worst one, which has a copy on each broker that is not ready.
pub(super) fn failover(copies: PartitionCopies, brokers: &Workload, topology: &mut Topology) -> Value {
    let running = brokers.replicas.unwrap_or(1);
    let running_copies = copies.count.min(running + brokers.not_ready).saturating_sub(brokers.not_ready);
    if brokers.not_ready > 0 && running_copies < copies.needed {
        topology.ask(TOO_FEW, &brokers.source);
    }
    if running < 2 {
        return Value::Null;
    }
    let count = running_copies.max(1);
    let replication = json!({"synchronous": {"at_least": copies.needed.min(count)}});
    json!({"like": "kafka", "partitions": {"copies": count}, "replication": replication})
}

/// Returns the workload of the Kafka nodes with a role, `broker` or `controller`. They are the nodes of the pools with
/// that role. Without such pools, they are the brokers or the ZooKeeper nodes that the `Kafka` object itself states.
fn nodes_with_role<'a>(
    name: ObjectName<'a>,
    spec: &'a Json<'a>,
    pools: &[NodePool<'a>],
    role: &str,
    topology: &mut Topology,
) -> Workload<'a> {
    let pools: Vec<NodePool> = pools.iter().copied().filter(|pool| pool.has_role(role)).collect();
    let component = if role == "broker" || !pools.is_empty() { "kafka" } else { "zookeeper" };
    let component_spec = spec.get(component);
    let first = pools.first().copied().unwrap_or(NodePool { name: "", spec: component_spec });

    let total = pools.iter().filter_map(|pool| pool.spec.get("replicas").count()).reduce(|a, b| a + b);
    let count = total.or(component_spec.get("replicas").count()).unwrap_or(0);
    let class = first.spec.get("storage").find("class").next().unwrap_or(&Json::Null);
    let workload = match role {
        "broker" => Workload::operated(name, count, MAX_MEMBERS, "replicas with the role broker", class),
        _ => Workload::operated(name, count, MAX_VOTERS, "replicas of the quorum", class),
    };

    let mut template = pod_template(first.spec, component_spec);
    if pools.iter().any(|pool| pod_template(pool.spec, component_spec) != template) {
        topology.warn("not modeled (node pools with different `template.pod`)", &name.label());
        template = &Json::Null;
    }
    // These are the labels that Strimzi gives the pods, and to which affinity rules can refer.
    let labels = labels(&[
        ("strimzi.io/cluster", name.name),
        ("strimzi.io/kind", "Kafka"),
        ("strimzi.io/name", &format!("{}-{component}", name.name)),
        ("strimzi.io/pool-name", if pools.len() == 1 { first.name } else { "" }),
        ("strimzi.io/component-type", component),
        ("app.kubernetes.io/name", component),
        ("app.kubernetes.io/instance", name.name),
    ]);

    let mut sized_by = if pools.is_empty() { vec![component_spec] } else { Vec::new() };
    for pool in &pools {
        // A node with both roles is one pod, whose resources count for the brokers.
        if role == "broker" || !pool.has_role("broker") {
            sized_by.push(if pool.spec.get("resources").exists() { pool.spec } else { component_spec });
        }
    }
    Workload { rules: Rules::of(template, &labels), sized_by, ..workload }
}

/// Returns the pod template of a pool, which inherits the cluster's unless it has its own.
fn pod_template<'a>(pool: &'a Json<'a>, cluster: &'a Json<'a>) -> &'a Json<'a> {
    let owner = if pool.get("template").exists() { pool } else { cluster };
    owner.at("template.pod")
}
