//! Pods whose operator's object is not in the input. Only that object tells their roles, replication and failover.

use super::objects::{Kind, Name, Objects};
use super::readiness;
use super::services::Service;
use super::workloads::Workload;
use crate::import::document::Json;
use crate::import::topology::{Origin, Topology};

pub(super) const NO_KAFKA: &str = "the Kafka or KafkaNodePool of these is not in the input, so their quorum and \
    replication are unknown; also import the output of `kubectl get kafkas,kafkanodepools -A -o json`";
const NO_POSTGRES: &str = "the Cluster or Pooler of these is not in the input, so their primary and failover are \
    unknown; also import the output of `kubectl get \
    clusters.postgresql.cnpg.io,backups.postgresql.cnpg.io,scheduledbackups,poolers -A -o json`";
const UNKNOWN: &str = "the controller of these is not understood, so its pods are taken to be equal, and to be \
    replaced like those of a Deployment";
/// The kinds of workloads whose pods are understood, with or without their object.
const KNOWN: [&str; 8] =
    ["Pod", "Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "StrimziPodSet", "Kafka"];

pub(super) fn check<'a>(objects: &Objects<'a>, services: &[Service<'a>], topology: &mut Topology) {
    for &(id, workload) in services {
        let object = objects.get(Kind::Controller, workload.id).unwrap_or(workload.pod);
        let lacks = |kind: Kind, name: Name| objects.get(kind, name).is_none();
        let owner = object.at("metadata.ownerReferences");
        let is_of_postgres = owner.get("apiVersion").text().is_some_and(|text| text.starts_with("postgresql.cnpg.io/"));
        let lacks_pool = |pod: &&Json| {
            let pool =
                label(pod, "strimzi.io/pool-name").map(|name| Name { kind: "KafkaNodePool", name, ..workload.id });
            // Without node pools, Strimzi gives the brokers the pool name `kafka`.
            pool.is_some_and(|pool| pool.name != "kafka" && lacks(Kind::KafkaNodePool, pool))
        };
        let message = match workload.id.kind {
            "StrimziPodSet" if label(workload.pod, "strimzi.io/kind").is_none_or(|kind| kind == "Kafka") => {
                if has_all_controllers(workload, services) {
                    let majority = readiness::majority(workload, 0, topology);
                    topology[id].set("min_available", majority, Origin::Read("a majority of its controllers"));
                }
                NO_KAFKA
            }
            "Kafka" if workload.pods.iter().any(lacks_pool) => NO_KAFKA,
            "Cluster" if !lacks(Kind::Postgres, workload.id) => continue,
            "Cluster" if is_of_postgres => NO_POSTGRES,
            "Deployment" if is_of_postgres && lacks(Kind::Pooler, Name { kind: "Pooler", ..workload.id }) => {
                NO_POSTGRES
            }
            kind if !KNOWN.contains(&kind) => UNKNOWN,
            _ => continue,
        };
        topology.ask(message, &workload.source);
    }
}

fn label<'a>(pod: &'a Json<'a>, key: &str) -> Option<&'a str> {
    pod.at("metadata.labels").get(key).text()
}

/// Whether the pods of a StrimziPodSet are the whole quorum of their Kafka cluster.
fn has_all_controllers(set: &Workload, services: &[Service]) -> bool {
    let votes = |one: &Workload| label(one.pod, "strimzi.io/controller-role") == Some("true");
    let is_other_voter = |(_, other): &Service| {
        let is_in_cluster = label(other.pod, "strimzi.io/cluster") == label(set.pod, "strimzi.io/cluster");
        other.id != set.id && other.id.namespace == set.id.namespace && is_in_cluster && votes(other)
    };
    votes(set) && !services.iter().any(is_other_voter)
}
