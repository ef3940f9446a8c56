//! Resolves the host names and addresses of a cluster to the workloads behind them, as Kubernetes Services and the
//! cluster's DNS do.
//!
//! "Service" with a capital letter is the Kubernetes object, and "service" is a service of the scenario.

use super::objects::{ObjectKind, ObjectName, Objects};
use super::postgres::READ_ONLY;
use super::services::WorkloadService;
use crate::import::document::Json;
use crate::import::topology::{Address, ServiceId, ServiceRole, Topology};
use std::collections::{HashMap, HashSet};

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct Label<'a> {
    key: &'a str,
    value: &'a str,
}

/// The labels that tell the pods of a StatefulSet apart.
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

/// A service, or one pod of it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct EndpointTarget {
    pub service: ServiceId,
    pub pod: Option<usize>,
}

/// Resolves the names and addresses of a cluster to the services of the scenario.
#[derive(Default)]
pub(super) struct Endpoints<'a> {
    /// The target of each host name, by `name.namespace`.
    hosts: HashMap<String, EndpointTarget>,
    /// The Services whose selector finds no pods, by `name.namespace`.
    empty: HashSet<String>,
    /// The objects that may answer calls but are not modeled, by `name.namespace`: those that are not understood, and
    /// the Services that lead out of the input.
    left_out: HashSet<String>,
    /// The target of each Service, by its `clusterIP`.
    addresses: HashMap<&'a str, EndpointTarget>,
    /// StatefulSets, by `name.namespace`.
    sets: HashMap<String, ServiceId>,
    /// The workloads that have each label, by namespace. The key `None` has all workloads of the namespace.
    labeled: HashMap<(&'a str, Option<Label<'a>>), Vec<WorkloadService<'a>>>,
}

/// Returns the labels without those that tell the pods of a StatefulSet apart.
fn shared_labels<'a>(labels: &'a Json<'a>) -> impl Iterator<Item = (&'a str, &'a Json<'a>)> {
    labels.entries().filter(|(key, _)| ![POD_NAME, POD_INDEX].contains(key))
}

/// Returns the keys under which [`Endpoints::labeled`] lists a workload with these labels.
fn index_keys<'a>(labels: &'a Json<'a>) -> impl Iterator<Item = Option<Label<'a>>> {
    shared_labels(labels).map(|(key, value)| Some(Label { key, value: value.text().unwrap_or_default() })).chain([None])
}

impl<'a> Endpoints<'a> {
    pub fn new(objects: &Objects<'a>, services: &[WorkloadService<'a>], topology: &mut Topology) -> Self {
        let mut endpoints = Self::default();
        // Without any Services in the input, each is taken to have its workload's name.
        let are_services_implied = objects.all(ObjectKind::Service).next().is_none();
        for &service in services {
            endpoints.add_workload(service, are_services_implied, topology);
        }
        for (name, service) in objects.all(ObjectKind::Service) {
            endpoints.add_service(name, service, topology);
        }
        for (name, alias) in objects.all(ObjectKind::Alias) {
            match alias.at("spec.externalName").text().and_then(|host| endpoints.resolve(name.namespace, host)) {
                Some(target) => _ = endpoints.hosts.insert(format!("{}.{}", name.name, name.namespace), target),
                None => {
                    topology.warn("these select no workload in the input", &name.label());
                    endpoints.left_out.insert(format!("{}.{}", name.name, name.namespace));
                }
            }
        }
        for (name, _) in objects.all(ObjectKind::Unknown) {
            endpoints.left_out.insert(format!("{}.{}", name.name, name.namespace));
        }
        endpoints
    }

    /// Indexes a workload by its labels, and by the names of the Services that its operator creates.
    fn add_workload(&mut self, service: WorkloadService<'a>, is_service_implied: bool, topology: &mut Topology) {
        let WorkloadService { id, workload } = service;
        let ObjectName { name, namespace, kind } = workload.id;
        for label in index_keys(workload.labels()) {
            self.labeled.entry((namespace, label)).or_default().push(service);
        }
        let target = EndpointTarget { service: id, pod: None };
        for ending in workload.endpoints {
            self.hosts.insert(format!("{name}{ending}.{namespace}"), target);
            // `-app` is a Secret, and not a Service.
            if *ending != "-app" {
                topology[id].aliases.extend([format!("{name}{ending}"), format!("{namespace}/{name}{ending}")]);
            }
        }
        if is_service_implied {
            self.hosts.insert(format!("{name}{}.{namespace}", workload.suffix), target);
        }
        for (ending, readers) in READ_ONLY {
            if workload.endpoints.contains(&ending) {
                topology[id].read_only.push((format!("{name}{ending}"), readers));
            }
        }
        if kind == "StatefulSet" {
            self.sets.insert(format!("{name}.{namespace}"), id);
        }
    }

    /// Adds the host name and the IP address of a Service object.
    fn add_service(&mut self, name: ObjectName<'a>, service: &'a Json<'a>, topology: &mut Topology) {
        let host = format!("{}.{}", name.name, name.namespace);
        // This is the API server's own Service, which has no pods.
        if host == "kubernetes.default" {
            return;
        }
        let selector = service.at("spec.selector");
        let known = self.hosts.get(&host).copied();
        let Some(target) = known.or_else(|| self.selected(name, selector, topology)) else {
            topology.warn("these select no workload in the input", &name.label());
            if selector.is_set() {
                self.empty.insert(host);
            } else {
                self.left_out.insert(host);
            }
            return;
        };
        self.hosts.insert(host, target);
        if let Some(address) = service.at("spec.clusterIP").text()
            && address != "None"
        {
            self.addresses.insert(address, target);
        }
        let names = vec![name.name.into(), format!("{}/{}", name.namespace, name.name), name.label()];
        topology.addresses.push(Address { names, service: target.service, balancer: None });
    }

    /// Returns what the selector of a Service leads to. Several workloads are joined into a pool.
    fn selected(
        &self,
        name: ObjectName<'a>,
        selector: &'a Json<'a>,
        topology: &mut Topology,
    ) -> Option<EndpointTarget> {
        if let Some(pod) = selector.get(POD_NAME).text() {
            return self.pod(pod, name.namespace);
        }
        let has_labels = shared_labels(selector).next().is_some();
        if !has_labels {
            return None;
        }
        let mut selected = Vec::from_iter(self.select(name.namespace, selector));
        // Kubernetes sends no traffic to a workload that is down. A store is kept even so, since clients need each
        // store behind a Service.
        if selected.iter().any(|service| !service.workload.is_down) {
            selected.retain(|service| !service.workload.is_down || topology[service.id].role == ServiceRole::Store);
        }
        let service = topology.pool(name.name, &name.label(), selected.iter().map(|service| service.id).collect())?;
        // A workload runs on nodes, whereas a pool of several workloads has only members.
        let is_pool = topology[service].get("runs_on").is_none();
        if is_pool {
            require_stores(service, topology);
            return Some(EndpointTarget { service, pod: None });
        }
        Some(EndpointTarget { service, pod: selector.get(POD_INDEX).count() })
    }

    /// Returns the pod of a StatefulSet with a name such as `db-0`.
    fn pod(&self, name: &str, namespace: &str) -> Option<EndpointTarget> {
        let (set, number) = name.rsplit_once('-')?;
        let pod = Some(number.parse().ok()?);
        Some(EndpointTarget { service: *self.sets.get(&format!("{set}.{namespace}"))?, pod })
    }

    /// Returns the workloads of a namespace that have all these labels.
    pub fn select(&self, namespace: &'a str, labels: &'a Json<'a>) -> impl Iterator<Item = WorkloadService<'a>> {
        // Only the workloads with the rarest of the labels need to be checked.
        let candidates =
            index_keys(labels).map(|label| self.labeled.get(&(namespace, label)).map_or(&[][..], Vec::as_slice));
        let fewest = candidates.min_by_key(|candidates| candidates.len()).unwrap_or_default();
        fewest
            .iter()
            .copied()
            .filter(|service| shared_labels(labels).all(|(key, value)| service.workload.labels().get(key) == value))
    }

    /// Whether `service[.namespace...]` names a Service without pods.
    pub fn is_empty(&self, namespace: &str, host: &str) -> bool {
        let mut labels = host.split('.');
        self.empty.contains(&format!("{}.{}", labels.next().unwrap_or(host), labels.next().unwrap_or(namespace)))
    }

    /// Whether a host name that [`Self::resolve`] does not know belongs to an object that the import leaves out. An
    /// operator names its Services after its object, often with an ending, as in `orders-primary`.
    pub fn is_left_out(&self, namespace: &str, host: &str) -> bool {
        let has = |service: &str, namespace: &str| {
            let ends = service.match_indices('-').map(|(end, _)| end).chain([service.len()]);
            ends.map(|end| format!("{}.{namespace}", &service[..end])).any(|name| self.left_out.contains(&name))
        };
        match labels_before_svc(host)[..] {
            [service] => has(service, namespace),
            [pod, service] if pod.ends_with(|c: char| c.is_ascii_digit()) && has(service, namespace) => true,
            [service, stated] | [_, service, stated] => {
                has(service, stated) || (may_lack_namespace(namespace, host) && has(service, namespace))
            }
            _ => false,
        }
    }

    /// Resolves `[pod.]service[.namespace[.svc...]]` as the cluster's DNS does from a namespace, or the IP
    /// address of a Service, or the variable `NAME_SERVICE_HOST` in which Kubernetes passes that address.
    pub fn resolve(&self, namespace: &str, host: &str) -> Option<EndpointTarget> {
        if let Some(name) = host.trim_start_matches('$').strip_suffix("_SERVICE_HOST") {
            return self.resolve(namespace, &name.to_lowercase().replace('_', "-"));
        }
        let labels = labels_before_svc(host);
        let target = match labels[..] {
            [name] => self.host(name, namespace),
            // This is `service.namespace`, or else `pod.service`.
            [first, second] if first.ends_with(|c: char| c.is_ascii_digit()) => {
                self.host(first, second).or_else(|| self.member(first, second, namespace))
            }
            [name, namespace] => self.host(name, namespace),
            [pod, name, namespace] => self.member(pod, name, namespace),
            _ => self.addresses.get(host).copied(),
        };
        if target.is_some() || !may_lack_namespace(namespace, host) {
            return target;
        }
        // Try again in the caller's namespace.
        match labels[..] {
            [pod, name, _] => self.member(pod, name, namespace),
            [.., name, _] => self.host(name, namespace),
            _ => None,
        }
    }

    fn host(&self, name: &str, namespace: &str) -> Option<EndpointTarget> {
        self.hosts.get(&format!("{name}.{namespace}")).copied()
    }

    /// Resolves `pod.service.namespace` by the pod first, because the headless Service of a StatefulSet is often left
    /// out of the input.
    fn member(&self, pod: &str, service: &str, namespace: &str) -> Option<EndpointTarget> {
        self.pod(pod, namespace).or_else(|| self.host(service, namespace))
    }
}

/// Splits a host name into its labels, without `.svc` and the cluster's domain.
fn labels_before_svc(host: &str) -> Vec<&str> {
    let mut labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
    if let Some(svc) = (2..labels.len()).find(|&position| labels[position] == "svc") {
        labels.truncate(svc);
    }
    labels
}

/// Whether a host may be in the caller's `namespace` although it names another. Manifests often leave their namespace
/// to `kubectl -n`, and so land in `default`, but name the real namespace in their addresses.
fn may_lack_namespace(namespace: &str, host: &str) -> bool {
    namespace == "default" && host.contains(".svc")
}

/// Makes the clients of a pool need each store in it. Stores behind one Service may be a primary and its replicas, or
/// shards, so none stands in for another.
fn require_stores(pool: ServiceId, topology: &mut Topology) {
    for id in topology[pool].uses.clone() {
        let member = &topology[id];
        if member.role == ServiceRole::Store && member.cluster.is_none() && member.get("stateful").is_some() {
            topology[pool].forwards_to.push(id);
            let message = "these hold data and share a Service with other workloads, so its clients need each of them; \
                if one can stand in for another, remove them from the clients' `needs`";
            topology.warn_about(message, id);
        }
    }
}
