//! Services and DNS names: which workloads they lead to.

use super::objects::{Kind, Name, Objects};
use super::postgres::READ_ONLY;
use super::services::Service;
use crate::import::document::Json;
use crate::import::topology::{Address, Role, ServiceId, Topology};
use hadr_core::ordering::CollectTree;
use std::collections::{HashMap, HashSet};

type Label<'a> = (&'a str, &'a str);

/// The labels that tell the pods of a StatefulSet apart.
const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";
const POD_INDEX: &str = "apps.kubernetes.io/pod-index";

/// A service, or one pod of it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    pub service: ServiceId,
    pub pod: Option<usize>,
}

#[derive(Default)]
pub(super) struct Endpoints<'a> {
    /// The target of each host name, by `name.namespace`.
    hosts: HashMap<String, Target>,
    /// The Services whose selector finds no pods, by `name.namespace`.
    empty: HashSet<String>,
    /// The target of each Service, by its `clusterIP`.
    addresses: HashMap<&'a str, Target>,
    /// StatefulSets, by `name.namespace`.
    sets: HashMap<String, ServiceId>,
    /// Workloads by namespace and label; under `None`, the whole namespace.
    labeled: HashMap<(&'a str, Option<Label<'a>>), Vec<Service<'a>>>,
}

/// The labels that all pods of a workload share.
fn shared<'a>(labels: &'a Json<'a>) -> impl Iterator<Item = (&'a str, &'a Json<'a>)> {
    labels.entries().filter(|(key, _)| ![POD_NAME, POD_INDEX].contains(key))
}

fn pairs<'a>(labels: &'a Json<'a>) -> impl Iterator<Item = Option<Label<'a>>> {
    shared(labels).map(|(key, value)| Some((key, value.text().unwrap_or_default()))).chain([None])
}

impl<'a> Endpoints<'a> {
    pub fn new(objects: &Objects<'a>, services: &[Service<'a>], topology: &mut Topology) -> Self {
        let mut endpoints = Self::default();
        // Without any Services in the input, each is taken to have its workload's name.
        let implied = objects.all(Kind::Service).next().is_none();
        for &(id, workload) in services {
            let Name { name, namespace, kind } = workload.id;
            for label in pairs(workload.labels()) {
                endpoints.labeled.entry((namespace, label)).or_default().push((id, workload));
            }
            for ending in workload.endpoints.iter().chain(implied.then_some(&workload.suffix)) {
                endpoints.hosts.insert(format!("{name}{ending}.{namespace}"), Target { service: id, pod: None });
            }
            // `-app` is a Secret.
            for ending in workload.endpoints.iter().filter(|ending| **ending != "-app") {
                topology[id].aliases.extend([format!("{name}{ending}"), format!("{namespace}/{name}{ending}")]);
            }
            let read_only = READ_ONLY.iter().filter(|(ending, _)| workload.endpoints.contains(ending));
            topology[id].read_only.extend(read_only.map(|(ending, readers)| (format!("{name}{ending}"), *readers)));
            if kind == "StatefulSet" {
                endpoints.sets.insert(format!("{name}.{namespace}"), id);
            }
        }
        for (name, service) in objects.all(Kind::Service) {
            let host = format!("{}.{}", name.name, name.namespace);
            if host == "kubernetes.default" {
                continue;
            }
            let known = endpoints.hosts.get(&host).copied();
            let Some(target) = known.or_else(|| endpoints.selected(name, service.at("spec.selector"), topology)) else {
                topology.warn("these select no workload in the input", &name.label());
                endpoints.empty.extend(service.at("spec.selector").is_set().then_some(host));
                continue;
            };
            endpoints.hosts.insert(host, target);
            let address = service.at("spec.clusterIP").text().filter(|address| *address != "None");
            endpoints.addresses.extend(address.map(|address| (address, target)));
            let names = vec![name.name.into(), format!("{}/{}", name.namespace, name.name), name.label()];
            topology.addresses.push(Address { names, service: target.service, balancer: None });
        }
        for (name, alias) in objects.all(Kind::Alias) {
            match alias.at("spec.externalName").text().and_then(|host| endpoints.resolve(name.namespace, host)) {
                Some(target) => _ = endpoints.hosts.insert(format!("{}.{}", name.name, name.namespace), target),
                None => topology.warn("these select no workload in the input", &name.label()),
            }
        }
        endpoints
    }

    /// What the selector of a Service leads to.
    fn selected(&self, name: Name<'a>, selector: &'a Json<'a>, topology: &mut Topology) -> Option<Target> {
        if let Some(pod) = selector.get(POD_NAME).text() {
            return self.pod(pod, name.namespace);
        }
        let mut selected = Vec::from_iter(shared(selector).take(1).flat_map(|_| self.select(name.namespace, selector)));
        // A pod that is not ready is no endpoint, but each store behind a Service is needed.
        if selected.iter().any(|(_, workload)| !workload.is_down) {
            selected.retain(|(id, workload)| !workload.is_down || topology[*id].role == Role::Store);
        }
        let service = topology.pool(name.name, &name.label(), selected.into_iter().map(|(id, _)| id).collect_tree())?;
        if topology[service].get("runs_on").is_none() {
            require_stores(service, topology);
            return Some(Target { service, pod: None });
        }
        Some(Target { service, pod: selector.get(POD_INDEX).count() })
    }

    /// The pod of a StatefulSet with a name such as `db-0`.
    fn pod(&self, name: &str, namespace: &str) -> Option<Target> {
        let (set, number) = name.rsplit_once('-')?;
        let pod = Some(number.parse().ok()?);
        Some(Target { service: *self.sets.get(&format!("{set}.{namespace}"))?, pod })
    }

    /// The workloads of a namespace that have all these labels.
    pub fn select(&self, namespace: &'a str, labels: &'a Json<'a>) -> impl Iterator<Item = Service<'a>> {
        let candidates =
            pairs(labels).map(|label| self.labeled.get(&(namespace, label)).map_or(&[][..], Vec::as_slice));
        let fewest = candidates.min_by_key(|candidates| candidates.len()).unwrap_or_default();
        fewest.iter().copied().filter(|(_, one)| shared(labels).all(|(key, value)| one.labels().get(key) == value))
    }

    /// Whether `service[.namespace...]` names a Service without pods.
    pub fn is_empty(&self, namespace: &str, host: &str) -> bool {
        let mut labels = host.split('.');
        self.empty.contains(&format!("{}.{}", labels.next().unwrap_or(host), labels.next().unwrap_or(namespace)))
    }

    /// Resolves `[pod.]service[.namespace[.svc...]]` as the cluster's DNS does from a namespace, or the IP
    /// address of a Service, or the variable `NAME_SERVICE_HOST` in which Kubernetes passes that address.
    pub fn resolve(&self, namespace: &str, host: &str) -> Option<Target> {
        if let Some(name) = host.trim_start_matches('$').strip_suffix("_SERVICE_HOST") {
            return self.resolve(namespace, &name.to_lowercase().replace('_', "-"));
        }
        let get = |name, namespace| self.hosts.get(&format!("{name}.{namespace}")).copied();
        // The headless Service of a StatefulSet is often left out of the input.
        let member = |pod, name, namespace| self.pod(pod, namespace).or_else(|| get(name, namespace));
        let mut labels: Vec<&str> = host.trim_end_matches('.').split('.').collect();
        labels.truncate(labels.iter().skip(2).position(|label| *label == "svc").map_or(usize::MAX, |at| at + 2));
        let is_pod = |label: &str| label.ends_with(|c: char| c.is_ascii_digit());
        match labels[..] {
            [name] => get(name, namespace),
            [first, second] if is_pod(first) => get(first, second).or_else(|| member(first, second, namespace)),
            [name, namespace] => get(name, namespace),
            [pod, name, namespace] => member(pod, name, namespace),
            _ => self.addresses.get(host).copied(),
        }
        // Manifests often leave the namespace to `kubectl -n`, but name it in addresses.
        .or_else(|| match labels[..] {
            _ if namespace != "default" || !host.contains(".svc") => None,
            [pod, name, _] => member(pod, name, namespace),
            _ => get(labels.iter().rev().nth(1)?, namespace),
        })
    }
}

/// Stores behind one Service may be a primary and its replicas, or shards, so none stands in for another.
fn require_stores(pool: ServiceId, topology: &mut Topology) {
    for id in topology[pool].uses.clone() {
        let member = &topology[id];
        if member.role == Role::Store && member.cluster.is_none() && member.get("stateful").is_some() {
            topology[pool].forwards_to.push(id);
            let message = "these hold data and share a Service with other workloads, so its clients need each of them; \
                if one can stand in for another, remove them from the clients' `needs`";
            topology.warn_about(message, id);
        }
    }
}
