//! The room for pods on nodes. Only memory is simulated, so a capacity is guessed if another limit may bind first.

use super::nodes::{Node, Nodes, Pools};
use super::objects::{Kind, Objects};
use super::readiness::is_not_ready;
use super::requests::{self, Requests, amount};
use super::services::Service;
use super::workloads::Workload;
use crate::import::document::Json;
use crate::import::topology::{Origin, ServiceId, Topology, rotation};
use std::collections::BTreeMap;

/// In bytes.
const MIB: f64 = 1024.0 * 1024.0;
/// The kubelet's default `maxPods`.
const MAX_PODS: f64 = 110.0;
const NOT_ALLOCATABLE: &str = "the Nodes of these state no `allocatable.memory`, so they fit on any of them";
const NO_ROOM: &str = "the pods do not all fit on their Nodes by their memory requests, so memory is left out, and any \
    pod fits on any Node";

struct Guest<'a> {
    id: ServiceId,
    workload: &'a Workload<'a>,
    requests: Requests<'a>,
}

impl Guest<'_> {
    /// In bytes. Infinite if it cannot be read.
    fn memory(&self) -> f64 {
        self.requests.get("memory").copied().unwrap_or(0.0)
    }
}

/// Sizes the pools of which some node states its memory, and all their guests.
pub(super) fn import<'a>(
    objects: &Objects<'a>,
    services: &[Service<'a>],
    nodes: &Nodes,
    pools: &Pools,
    topology: &mut Topology,
) {
    let defaults = requests::defaults(objects);
    let none = Requests::new();
    let mut guests = Vec::new();
    for &(id, workload) in services {
        let mut requests = requests::of_workload(workload, defaults.get(workload.id.namespace).unwrap_or(&none));
        if workload.is_down {
            requests.clear();
        }
        if requests.iter().any(|(resource, amount)| *resource != "memory" && *amount > 0.0) {
            topology.warn("not modeled (`resources.requests` other than memory)", &workload.source);
        }
        guests.push(Guest { id, workload, requests });
    }
    // By node, the pods that take room but are no instances: those of Jobs, and those that are not ready.
    let mut others: BTreeMap<&str, Vec<Requests>> = BTreeMap::new();
    let is_left_out =
        |pod: &Json| is_not_ready(pod) && pod.at("metadata.ownerReferences.kind").text() != Some("DaemonSet");
    for (_, pod) in objects.all(Kind::JobPod).chain(objects.all(Kind::Pod).filter(|(_, pod)| is_left_out(pod))) {
        if let Some(node) = pod.at("spec.nodeName").text() {
            others.entry(node).or_default().push(requests::of_pod(pod, &none));
        }
    }
    let taken = |node: &Node, resource: &str| -> f64 {
        others.get(node.name).into_iter().flatten().map(|pod| request(pod, resource)).sum()
    };
    // What a node has for services.
    let room = |node: &Node, resource: &str| {
        let allocatable = amount(node.object.at("status.allocatable").get(resource))?;
        (allocatable > 0.0).then(|| allocatable - taken(node, resource))
    };

    let mut members: BTreeMap<ServiceId, BTreeMap<usize, &Node>> = BTreeMap::new();
    for (node, (pool, number)) in &pools.of {
        members.entry(*pool).or_default().insert(*number, &nodes[*node]);
    }
    for (pool, members) in members {
        let guests = Vec::from_iter(guests.iter().filter(|guest| topology[guest.id].uses.contains(&pool)));
        // A scenario has no host without capacity.
        let mebibytes = |node: &&Node| Some((room(node, "memory")? / MIB).floor().max(1.0));
        let Some(smallest) = members.values().filter_map(mebibytes).reduce(f64::min) else {
            for guest in guests.iter().filter(|guest| guest.memory() > 0.0) {
                topology.warn_about(NOT_ALLOCATABLE, guest.id);
            }
            continue;
        };
        if guests.is_empty() {
            continue;
        }
        let rooms = Vec::from_iter(members.values().map(|node| mebibytes(node).unwrap_or(smallest)));
        // If their node fails, the other pods are created again too.
        let of_others = |resource: &str| -> f64 { members.values().map(|node| taken(node, resource)).sum() };
        let could_fill_a_node = |resource: &str| {
            let of_all_pods =
                |guest: &&Guest| guest.workload.replicas.unwrap_or(1) as f64 * request(&guest.requests, resource);
            let wanted = guests.iter().map(of_all_pods).sum::<f64>() + of_others(resource);
            let unstated = if resource == "pods" { MAX_PODS } else { 0.0 };
            members.values().any(|node| wanted - taken(node, resource) > room(node, resource).unwrap_or(unstated))
        };
        let origin = match other_limit(&guests, members.values().copied(), &could_fill_a_node) {
            Some(limit) => Origin::Guessed(limit),
            None if members.values().any(|node| mebibytes(node).is_none()) => {
                Origin::Guessed("a node states no allocatable memory, and is taken to have that of the smallest")
            }
            None if of_others("memory") > 0.0 && could_fill_a_node("memory") => {
                Origin::Guessed("an evicted pod of a Job, or one that was not ready, may take its room first")
            }
            None if of_others("memory") > 0.0 => {
                Origin::Read("allocatable memory, minus that of Jobs and of pods that are not ready")
            }
            None => Origin::Read("allocatable memory"),
        };
        let rooms = rotation(&amounts(&rooms));
        topology[pool].set(if rooms.is_array() { "capacities" } else { "capacity_each" }, rooms, origin);
        for guest in guests {
            let (size, origin) = match (guest.memory() / MIB).ceil() {
                f64::INFINITY => (0.0, Origin::Guessed("its memory request is not a quantity")),
                size => (size, Origin::Read("its memory requests")),
            };
            topology[guest.id].set("size_each", amounts(&[size]).remove(0), origin);
        }
    }
}

/// Each pod takes one of the `pods` of its node.
fn request(requests: &Requests, resource: &str) -> f64 {
    if resource == "pods" { 1.0 } else { requests.get(resource).copied().unwrap_or(0.0) }
}

/// What else may keep a pod off a node that has the memory for it. The condition of a verdict repeats this reason.
fn other_limit<'n>(
    guests: &[&Guest],
    mut nodes: impl Iterator<Item = &'n Node<'n>>,
    could_fill_a_node: &dyn Fn(&str) -> bool,
) -> Option<&'static str> {
    let mut resources = Vec::from_iter(guests.iter().flat_map(|guest| guest.requests.keys().copied()));
    resources.sort_unstable();
    resources.dedup();
    if resources.iter().any(|resource| !["memory", "cpu"].contains(resource) && could_fill_a_node(resource)) {
        Some("only memory is simulated, and a node may lack another resource that pods request, such as a GPU")
    } else if could_fill_a_node("cpu") {
        Some("only memory is simulated, and the CPU requests of the pods may fill a node first")
    } else if could_fill_a_node("pods") {
        Some("only memory is simulated, and a node may reach its limit on the number of pods first")
    } else if guests.iter().any(|guest| guest.memory().is_infinite()) {
        Some("the memory request of a pod is unknown")
    } else if nodes.any(|node| node.object.at("spec.unschedulable").is_true()) {
        Some("a node is cordoned, but is assumed to take pods")
    } else if guests.iter().any(|guest| has_unmodeled_rule(guest.workload)) {
        Some("a pod has a host port, a resource claim, or a rule for its spread or affinity that is not simulated")
    } else {
        None
    }
}

/// Whether a rule that is left out could refuse one of its pods. Those of a DaemonSet never move.
fn has_unmodeled_rule(workload: &Workload) -> bool {
    let specs = workload.sized_by.iter().flat_map(|part| [part, part.at("template.pod")]);
    let constraints =
        specs.chain([workload.pod.get("spec")]).flat_map(|spec| spec.get("topologySpreadConstraints").items());
    let is_strict = constraints.into_iter().any(|one| one.get("whenUnsatisfiable").text() != Some("ScheduleAnyway"));
    let is_set = |path: &&str| workload.pod.each(path).into_iter().any(Json::is_set);
    let takes_more = ["spec.containers.ports.hostPort", "spec.hostNetwork", "spec.resourceClaims"].iter().any(is_set);
    workload.replicas.is_some() && (is_strict || takes_more || workload.rules.has_other_terms)
}

/// Removes the sizes if they make the scenario invalid, as when an autoscaler has yet to add nodes.
pub(in crate::import) fn leave_out_unless_valid(topology: &mut Topology, is_valid: impl Fn(&Topology) -> bool) {
    let is_size = |key: &str| matches!(key, "size_each" | "capacities" | "capacity_each");
    if topology.services.iter().any(|one| one.get("size_each").is_some()) && !is_valid(topology) {
        for id in (0..topology.services.len()).map(ServiceId) {
            if topology[id].get("size_each").is_some() {
                topology.ask_about(NO_ROOM, id);
            }
            topology[id].settings.retain(|(key, ..)| !is_size(key));
        }
    }
}

/// Writes mebibytes in one unit.
fn amounts(sizes: &[f64]) -> Vec<String> {
    let (unit, divisor) = if sizes.iter().all(|size| size % 1024.0 == 0.0) { ("GiB", 1024.0) } else { ("MiB", 1.0) };
    sizes.iter().map(|size| format!("{} {unit}", size / divisor)).collect()
}
