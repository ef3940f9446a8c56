//! Adds services for single pods of a StatefulSet, which a Service or a DNS name such as `db-0.db` can address.
//!
//! A scenario cannot depend on one instance of a service. So such a pod gets a service of its own. That service and the
//! StatefulSet's instance are pinned to the same node, so that they fail with it together.

use super::endpoints::EndpointTarget;
use super::nodes::Pools;
use super::scheduler::{Assignment, Scheduler};
use super::services::WorkloadService;
use crate::import::topology::{Origin, ServiceId, Topology};
use serde_json::{Value, json};
use std::collections::{BTreeMap, HashMap};

/// The settings that a pod takes from its StatefulSet.
const INHERITED: [&str; 6] = ["runs_on", "in", "placement", "health_check", "start", "restart"];

pub(super) struct Pods<'s, 'n, 'a> {
    scheduler: Scheduler<'n, 'a>,
    pools: &'s Pools,
    assignments: HashMap<ServiceId, &'s Assignment>,
    /// For each StatefulSet with pods that are not ready, the number of the first such pod.
    first_down: HashMap<ServiceId, usize>,
    /// The services that stand for single pods, by StatefulSet and pod number.
    services: BTreeMap<(ServiceId, usize), ServiceId>,
}

impl<'s, 'n, 'a> Pods<'s, 'n, 'a> {
    pub fn new(
        scheduler: Scheduler<'n, 'a>,
        pools: &'s Pools,
        services: &[WorkloadService],
        assignments: &'s [Assignment],
    ) -> Self {
        let assignments = services.iter().map(|service| service.id).zip(assignments).collect();
        let mut first_down = HashMap::new();
        for &WorkloadService { id, workload: set } in services.iter().filter(|service| service.workload.not_ready > 0) {
            // The workload lists only the pods that are ready, so the first gap in their numbers is a pod that is not
            // ready.
            let mut number = 0;
            while let Some(pod) = set.pods.get(number)
                && pod.at("metadata.name").text() == Some(&format!("{}-{number}", set.id.name))
            {
                number += 1;
            }
            first_down.insert(id, number);
        }
        Self { scheduler, pools, assignments, first_down, services: BTreeMap::new() }
    }

    /// Returns the service that stands for a target. The service for a single pod is added when it is first needed.
    pub fn service(
        &mut self,
        EndpointTarget { service: set, pod }: EndpointTarget,
        topology: &mut Topology,
    ) -> ServiceId {
        if let Some(number) = pod
            && let Some(&first_down) = self.first_down.get(&set)
            && number >= first_down
        {
            topology.ask_about("a client names a pod of these that is not ready, or follows such a pod", set);
        }
        // The whole service stands for its only pod, and for a pod number that it does not have.
        let size = topology[set].size();
        let Some(number) = pod.filter(|number| size > 1 && *number < size) else { return set };
        if let Some(known) = self.services.get(&(set, number)) {
            return *known;
        }
        let pod = self.add_pod(set, number, topology);
        self.services.insert((set, number), pod);
        pod
    }

    /// Adds a service of one instance, on the host of this pod of a StatefulSet.
    fn add_pod(&mut self, set: ServiceId, number: usize, topology: &mut Topology) -> ServiceId {
        let mut placement = self.pin(set, topology);
        placement["hosts"] = json!([placement["hosts"][number]]);
        placement["anti_affinity"] = Value::Null;
        let name = format!("{}-{number}", topology[set].name);
        let source = format!("a pod of {}", topology[set].source);
        let pod = topology.add_service(&name, &source);
        topology[pod].set("instances", 1, Origin::Read("addressed by itself")).role = topology[set].role;
        for (key, value, origin) in topology[set].settings.clone() {
            if INHERITED.contains(&key) {
                topology[pod].set(key, if key == "placement" { placement.clone() } else { value }, origin);
            }
        }
        if topology[set].get("size_each").is_some() {
            topology[pod].set("size_each", "0 GiB", Origin::Read("its StatefulSet takes the room"));
        }
        topology[pod].uses = topology[set].uses.iter().copied().chain([set]).collect();
        topology[pod].part_of = Some(set);
        topology[pod].cluster = topology[set].cluster;
        topology[pod].forwards_to = topology[set].forwards_to.clone();
        pod
    }

    /// Makes the placement of a StatefulSet state its hosts, and returns it.
    fn pin(&mut self, set: ServiceId, topology: &mut Topology) -> Value {
        let mut placement = topology[set].get("placement").cloned().unwrap_or(json!({}));
        let origin = topology[set].origin_of("placement").unwrap_or(Origin::Read("its kind"));
        if placement["hosts"].is_null() {
            let assignment = self.assignments[&set];
            let hosts =
                self.scheduler.spread(&assignment.allowed, topology[set].size(), assignment.apart, &HashMap::new());
            placement["hosts"] = hosts.into_iter().map(|node| self.pools.host(node, topology)).collect();
            topology[set].replace("placement", placement.clone(), origin);
        }
        placement
    }

    /// Completes the services of single pods, once their StatefulSets have all their dependencies. A pod of a
    /// StatefulSet with a quorum or a failover needs the whole StatefulSet. Any other pod gets a copy of its
    /// dependencies, and holds its own data.
    pub fn finish(self, topology: &mut Topology) {
        for ((set, _), pod) in self.services {
            let needs_quorum = topology[set].get("min_available").and_then(Value::as_u64) > Some(1);
            if needs_quorum || topology[set].get("failover").is_some() {
                topology[pod].needs = [(set, Origin::Read("the quorum of its cluster"))].into();
                continue;
            }
            topology[pod].needs = topology[set].needs.clone();
            topology[pod].hinted = topology[set].hinted.clone();
            let stateful = topology[set].get("stateful").cloned();
            topology[pod].set("stateful", stateful, Origin::Guessed("no other pod is known to have its data"));
        }
    }
}
