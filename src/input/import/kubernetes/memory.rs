//! The memory that pods request and that nodes can allocate, which decides where a pod has room.

use super::nodes::{Nodes, Pools};
use super::services::Service;
use crate::import::document::Json;
use crate::import::topology::{Origin, ServiceId, Topology, rotation};
use std::collections::BTreeMap;

/// In bytes.
const MIB: f64 = 1024.0 * 1024.0;
const NOT_ALLOCATABLE: &str = "the Nodes of these state no `allocatable.memory`, so they fit on any of them";
const NO_ROOM: &str = "the pods do not all fit on their Nodes by their memory requests, so memory is left out, and any \
    pod fits on any Node";

/// Sizes the pools whose nodes all state their memory, if a pod on them requests any, and all their guests.
pub(super) fn import(services: &[Service], nodes: &Nodes, pools: &Pools, topology: &mut Topology) {
    let mut members: BTreeMap<ServiceId, BTreeMap<usize, Option<f64>>> = BTreeMap::new();
    for (node, (pool, number)) in &pools.of {
        let bytes = bytes(nodes[*node].object.at("status.allocatable.memory"));
        let mebibytes = bytes.map(|bytes| (bytes / MIB).floor()).filter(|room| *room > 0.0);
        members.entry(*pool).or_default().insert(*number, mebibytes);
    }
    let mut sizes = Vec::new();
    for &(id, workload) in services {
        // A running pod also has the defaults and the sidecars that the cluster adds to its template.
        let pods = workload.pods.iter().copied().chain([workload.pod]);
        let size = (pods.map(request).find(|bytes| *bytes > 0.0).unwrap_or(0.0) / MIB).ceil();
        sizes.push((id, size));
        let requests = workload.pod.each("spec.containers.resources.requests");
        if requests.iter().flat_map(|one| one.entries()).any(|(key, value)| key != "memory" && value.is_set()) {
            topology.warn("not modeled (`resources.requests` other than memory)", &workload.source);
        }
    }
    for (pool, rooms) in members {
        let guests = Vec::from_iter(sizes.iter().filter(|(id, _)| topology[*id].uses.contains(&pool)));
        let requesting = Vec::from_iter(guests.iter().filter(|(_, size)| *size > 0.0));
        match rooms.into_values().collect::<Option<Vec<f64>>>() {
            None => requesting.iter().for_each(|(id, _)| topology.warn_about(NOT_ALLOCATABLE, *id)),
            Some(rooms) if !requesting.is_empty() => {
                let rooms = rotation(&amounts(&rooms));
                let key = if rooms.is_array() { "capacities" } else { "capacity_each" };
                topology[pool].set(key, rooms, Origin::Read("allocatable memory"));
                for &(id, size) in guests {
                    topology[id].set("size_each", amounts(&[size]).remove(0), Origin::Read("its memory requests"));
                }
            }
            Some(_) => {}
        }
    }
}

/// Removes the sizes if they make the scenario invalid, as pending pods do, or nodes that an autoscaler has yet to add.
pub(in crate::import) fn leave_out_unless_valid(topology: &mut Topology, is_valid: impl Fn(&Topology) -> bool) {
    let is_size = |key: &str| matches!(key, "size_each" | "capacities" | "capacity_each");
    if topology.services.iter().any(|one| one.get("size_each").is_some()) && !is_valid(topology) {
        topology.services.iter_mut().for_each(|one| one.settings.retain(|(key, ..)| !is_size(key)));
        topology.warn(NO_ROOM, "");
    }
}

/// What the scheduler reserves for a pod, in bytes. Init containers run one at a time, beside the earlier sidecars.
fn request(pod: &Json) -> f64 {
    let stated = |of: &Json| bytes(of.at("resources.requests.memory"));
    let of_container = |one: &Json| stated(one).or_else(|| bytes(one.at("resources.limits.memory"))).unwrap_or(0.0);
    let spec = pod.get("spec");
    let (mut sidecars, mut peak) = (0.0, 0.0_f64);
    for container in spec.get("initContainers").items() {
        peak = peak.max(sidecars + of_container(container));
        if container.get("restartPolicy").text() == Some("Always") {
            sidecars += of_container(container);
        }
    }
    let running = sidecars + spec.get("containers").items().iter().map(of_container).sum::<f64>();
    stated(spec).unwrap_or(peak.max(running)) + bytes(spec.at("overhead.memory")).unwrap_or(0.0)
}

/// Reads a quantity such as `512Mi`, `2G` or `129e6`.
fn bytes(quantity: &Json) -> Option<f64> {
    let text = quantity.scalar()?;
    let number = text.trim_end_matches(char::is_alphabetic);
    let factor = match &text[number.len()..] {
        "" => 1.0,
        "m" => 1e-3,
        suffix => {
            let (letter, base) = suffix.strip_suffix('i').map_or((suffix, 1e3), |letter| (letter, 1024.0));
            let power = ["K", "M", "G", "T", "P"].iter().position(|known| known.eq_ignore_ascii_case(letter))?;
            (0..=power).map(|_| base).product()
        }
    };
    Some(number.parse::<f64>().ok()? * factor).filter(|bytes| bytes.is_finite() && *bytes >= 0.0)
}

/// Writes mebibytes in one unit.
fn amounts(sizes: &[f64]) -> Vec<String> {
    let (unit, divisor) = if sizes.iter().all(|size| size % 1024.0 == 0.0) { ("GiB", 1024.0) } else { ("MiB", 1.0) };
    sizes.iter().map(|size| format!("{} {unit}", size / divisor)).collect()
}
