//! Connects a cluster to the operator that promotes its replicas. Strimzi's Kafka elects its leaders itself.

use super::services::Service;
use super::workloads::Workload;
use crate::import::images::Product;
use crate::import::topology::Topology;
use serde_json::Value;

const STOPPED: &str =
    "the operator of these is scaled to zero or not ready, so a person is assumed to order their failover";
const SEVERAL: &str = "several operators could manage these; check the `witness` of their `failover`";
const PAIR: &str = "the primary of these is assumed to stop while both its replica and the operator are down, \
    although it goes on if it reaches the Kubernetes API";

/// Call this before the workloads without instances are left out.
pub(super) fn mark_stopped(workloads: &mut [Workload], topology: &mut Topology) {
    let operators: Vec<(&str, bool)> = workloads
        .iter()
        .filter_map(|one| Some((operated_profile(one)?, one.replicas != Some(0) && !one.is_down)))
        .collect();
    for workload in workloads {
        let Some(profile) = profile(workload) else { continue };
        if operators.contains(&(profile, false)) && !operators.contains(&(profile, true)) {
            workload.failover.0["decided_by"] = "on-call".into();
            topology.warn(STOPPED, &workload.source);
        }
    }
}

/// Makes the operator the witness, in place of the profile's, which never fails.
pub(super) fn connect(services: &[Service], topology: &mut Topology) {
    let operators: Vec<&Service> =
        services.iter().filter(|(_, one)| operated_profile(one).is_some() && !one.is_down).collect();
    for (id, cluster) in services {
        let mut fitting = operators.clone();
        fitting.retain(|(_, operator)| operated_profile(operator) == profile(cluster));
        if fitting.iter().any(|(_, operator)| operator.id.namespace == cluster.id.namespace) {
            fitting.retain(|(_, operator)| operator.id.namespace == cluster.id.namespace);
        }
        let Some((operator, _)) = fitting.first() else { continue };
        if fitting.len() > 1 {
            topology.warn_about(SEVERAL, *id);
        }
        if cluster.replicas == Some(2) {
            topology.warn_about(PAIR, *id);
        }
        let (mut failover, origin) = cluster.failover.clone();
        failover["witness"] = topology[*operator].name.clone().into();
        topology[*id].replace("failover", failover, origin);
        topology[*id].uses.push(*operator);
    }
}

fn profile<'w>(cluster: &'w Workload) -> Option<&'w str> {
    cluster.failover.0.get("like").and_then(Value::as_str)
}

fn operated_profile(workload: &Workload) -> Option<&'static str> {
    if let Some(Product::Operator(profile)) = workload.product { Some(profile) } else { None }
}
