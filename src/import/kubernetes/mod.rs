//! Kubernetes manifests, and lists from `kubectl get`.

mod budgets;
mod dependencies;
mod endpoints;
mod nodes;
mod objects;
mod operators;
mod services;
mod workloads;

use super::document::Json;
use super::topology::Topology;
use endpoints::Endpoints;
use nodes::Nodes;
use objects::Objects;

pub(super) fn is(document: &Json) -> bool {
    document.get("apiVersion").text().is_some() && document.get("kind").text().is_some()
}

pub(super) fn import<'a>(documents: &[&'a Json<'a>], topology: &mut Topology) {
    let objects = Objects::new(documents);
    let mut workloads = workloads::find(&objects);
    workloads.extend(operators::find(&objects));
    workloads::attach_pods(&objects, &mut workloads);
    objects.account(topology);
    if workloads.iter().all(|workload| workload.replicas == Some(0)) {
        return;
    }
    let nodes = Nodes::new(&objects, topology);
    objects.duplicates.iter().for_each(|name| topology.warn("defined more than once; the last one counts", name));
    workloads.retain(|workload| topology.has_instances(workload.replicas.unwrap_or(1), &workload.source));
    let services = services::add(&workloads, &nodes, topology);
    let endpoints = Endpoints::new(&objects, &services, topology);
    endpoints.add_users(&objects, topology);
    dependencies::import(&objects, &services, &endpoints, topology);
    budgets::import(&objects, &endpoints, topology);
}
