//! Finds the workloads that belong to an operator whose own object, such as a `Kafka` or a `Cluster`, is not in the
//! input. Only that object tells the roles, replication and failover of the pods. So each such workload gets an open
//! question, which asks the user to import the object too.

use super::objects::{ObjectKind, ObjectName, Objects};
use super::readiness;
use super::services::WorkloadService;
use super::workloads::Workload;
use crate::import::document::Json;
use crate::import::topology::{Origin, Topology};

pub(super) const NO_KAFKA: &str = "the Kafka or KafkaNodePool of these is not in the input, so their quorum and \
    replication are unknown; also import the output of `kubectl get kafkas,kafkanodepools,kafkatopics -A -o json`";
const NO_POSTGRES: &str = "the Cluster or Pooler of these is not in the input, so their primary and failover are \
    unknown; also import the output of `kubectl get \
    clusters.postgresql.cnpg.io,backups.postgresql.cnpg.io,scheduledbackups,poolers -A -o json`";
const UNKNOWN: &str = "the controller of these is not understood, so its pods are taken to be equal, and to be \
    replaced like those of a Deployment";
/// The kinds of workloads whose pods are understood, with or without their object.
const KNOWN: [&str; 8] =
    ["Pod", "Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "StrimziPodSet", "Kafka"];

/// Opens a question on each workload whose controller is missing from the input, or is not understood.
pub(super) fn check<'a>(objects: &Objects<'a>, services: &[WorkloadService<'a>], topology: &mut Topology) {
    for &WorkloadService { id, workload } in services {
        let object = objects.get(ObjectKind::Controller, workload.id).unwrap_or(workload.pod);
        let lacks = |kind: ObjectKind, name: ObjectName| objects.get(kind, name).is_none();
        let owner = object.at("metadata.ownerReferences");
        let is_of_postgres = owner.get("apiVersion").text().is_some_and(|text| text.starts_with("postgresql.cnpg.io/"));
        // A workload with the kind `StrimziPodSet` consists of pods for which no `Kafka` object was found.
        let message = match workload.id.kind {
            "StrimziPodSet" if label(workload.pod, "strimzi.io/kind").is_none_or(|kind| kind == "Kafka") => {
                if has_all_controllers(workload, services) {
                    let majority = readiness::majority(workload, 0, topology);
                    topology[id].set("min_available", majority, Origin::Read("a majority of its controllers"));
                }
                NO_KAFKA
            }
            "Kafka" if workload.pods.iter().any(|pod| lacks_node_pool(pod, workload, objects)) => NO_KAFKA,
            "Cluster" if !lacks(ObjectKind::Postgres, workload.id) => continue,
            "Cluster" if is_of_postgres => NO_POSTGRES,
            "Deployment"
                if is_of_postgres && lacks(ObjectKind::Pooler, ObjectName { kind: "Pooler", ..workload.id }) =>
            {
                NO_POSTGRES
            }
            kind if !KNOWN.contains(&kind) => UNKNOWN,
            _ => continue,
        };
        topology.ask(message, &workload.source);
    }
}

/// Returns whether a Kafka pod belongs to a node pool that is not in the input.
fn lacks_node_pool(pod: &Json, workload: &Workload, objects: &Objects) -> bool {
    let Some(name) = label(pod, "strimzi.io/pool-name") else { return false };
    // Without node pools, Strimzi gives the brokers the pool name `kafka`.
    name != "kafka"
        && objects.get(ObjectKind::KafkaNodePool, ObjectName { kind: "KafkaNodePool", name, ..workload.id }).is_none()
}

fn label<'a>(pod: &'a Json<'a>, key: &str) -> Option<&'a str> {
    pod.at("metadata.labels").get(key).text()
}

/// Whether the pods of a StrimziPodSet are the whole quorum of their Kafka cluster.
fn has_all_controllers(set: &Workload, services: &[WorkloadService]) -> bool {
    let votes = |workload: &Workload| label(workload.pod, "strimzi.io/controller-role") == Some("true");
    let is_other_voter = |WorkloadService { workload: other, .. }: &WorkloadService| {
        let is_in_cluster = label(other.pod, "strimzi.io/cluster") == label(set.pod, "strimzi.io/cluster");
        other.id != set.id && other.id.namespace == set.id.namespace && is_in_cluster && votes(other)
    };
    votes(set) && !services.iter().any(is_other_voter)
}
