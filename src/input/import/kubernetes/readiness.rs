//! Removes the pods that are not ready from their workloads. Such pods wait for a node or an image, crash again and
//! again, or fail their readiness probe. They serve nobody, so they are not instances in the scenario, but a quorum
//! still counts them.

use super::workloads::Workload;
use crate::import::document::Json;
use crate::import::topology::{Origin, Topology};

const SOME_DOWN: &str = "some pods of these are not ready, so only the others are instances";
const ALL_DOWN: &str = "no pod of these is ready, so they are down, but are simulated as running; import again once \
    they run";
const ON_SOME_NODES: &str = "some pods of these are not ready, but they are simulated as running on each node";
pub(super) const TOO_FEW: &str = "too few pods of these are ready for their quorum or their replication, but they are \
    simulated as enough; import again once the others are ready";

/// Returns whether the status of a pod or a node says that it is not ready. A manifest without a status is taken to be
/// ready.
pub(super) fn is_not_ready(object: &Json) -> bool {
    let status = object.get("status");
    if matches!(status.get("phase").text(), Some("Pending" | "Unknown")) {
        return true;
    }
    // The `Ready` condition comes first, since it decides whether a pod gets traffic. The statuses of the containers
    // are stale once their node is lost.
    let conditions = status.get("conditions").items();
    if let Some(ready) = conditions.iter().find(|condition| condition.get("type").text() == Some("Ready")) {
        return ready.get("status").text() != Some("True");
    }
    status.get("containerStatuses").items().iter().any(|container| *container.get("ready") == Json::Bool(false))
}

/// Reduces each workload to the pods that are ready.
pub(super) fn leave_out(workloads: &mut [Workload], topology: &mut Topology) {
    for workload in workloads {
        let has_down_pods = workload.pods.iter().any(|pod| is_not_ready(pod));
        let Some(wanted) = workload.replicas else {
            if has_down_pods {
                topology.ask(ON_SOME_NODES, &workload.source);
            }
            continue;
        };
        // Count the ready pods instead of subtracting the others, because some wanted pods may not exist: a StatefulSet
        // creates no further pod after one that is not ready, and a pod that is being deleted is not among them.
        workload.pods.retain(|pod| !is_not_ready(pod));
        let ready = match workload.reported_ready {
            Some(reported) if workload.pods.is_empty() && !has_down_pods => reported,
            // Without a status, a missing pod may only be missing from the input.
            None if !has_down_pods => continue,
            _ => workload.pods.len(),
        };
        if ready == 0 && wanted > 0 {
            workload.is_down = true;
            topology.ask(ALL_DOWN, &workload.source);
        } else if ready < wanted {
            workload.replicas = Some(ready);
            workload.not_ready = wanted - ready;
            workload.origin = Origin::Read("replicas, without the pods that are not ready");
            topology.warn(SOME_DOWN, &workload.source);
        }
    }
}

/// Returns the number of votes that make a majority of all wanted pods, ready or not, and of `arbiters` further votes.
/// If fewer votes than that are running, it opens a question for the user, and returns the number that are running.
pub(super) fn majority(workload: &Workload, arbiters: usize, topology: &mut Topology) -> usize {
    let running = workload.replicas.unwrap_or(1) + arbiters;
    let majority = (running + workload.not_ready) / 2 + 1;
    if majority > running {
        topology.ask(TOO_FEW, &workload.source);
    }
    majority.min(running)
}
