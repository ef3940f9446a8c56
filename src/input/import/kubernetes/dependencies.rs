//! Guesses dependencies from the host names in a pod's environment, arguments and ConfigMaps.
//!
//! Values are only compared with known names. They may be secret, so warnings name the variable instead.

use super::endpoints::{EndpointTarget, Endpoints};
use super::objects::{ObjectKind, ObjectName, Objects};
use super::pods::Pods;
use super::services::WorkloadService;
use super::settings::{Configuration, Environment, configurations};
use super::words::{HostWord, HostWords};
use super::write_concern;
use crate::import::document::Json;
use crate::import::images::Product;
use crate::import::telemetry;
use crate::import::topology::{CALLS_LEFT_OUT, Origin, ServiceId, ServiceRole, Topology};
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The words that suggest that a variable or a line holds a host name.
const HOST_WORDS: [&str; 11] = [
    "host",
    "addr",
    "url",
    "uri",
    "server",
    "endpoint",
    "broker",
    "upstream",
    "contact-point",
    "contact_point",
    "seeds",
];
/// The endings of variables that name a database within a server, without punctuation.
const DATABASE_NAMES: [&str; 10] = [
    "dbname",
    "databasename",
    "dbdatabase",
    "schema",
    "keyspace",
    "postgresdb",
    "pgdatabase",
    "postgresdatabase",
    "postgresqldatabase",
    "mysqldatabase",
];
/// The words that suggest a credential, whose value is no host even if it equals the name of a service.
const SECRET_WORDS: [&str; 5] = ["user", "pass", "secret", "token", "key"];

/// Makes each workload need the services that its containers and its ConfigMaps name.
pub(super) fn import<'a>(
    objects: &Objects<'a>,
    services: &[WorkloadService<'a>],
    endpoints: &Endpoints,
    pods: &mut Pods,
    topology: &mut Topology,
) {
    let collectors = services.iter().filter(|service| service.workload.product == Some(Product::Telemetry));
    let collectors: HashSet<ServiceId> = collectors.map(|service| service.id).collect();
    let mut readers: BTreeMap<Configuration, BTreeSet<ServiceId>> = BTreeMap::new();
    for &WorkloadService { id, workload } in services {
        let spec = workload.pod.get("spec");
        let mut scan = HostScan::new(endpoints, workload.id);
        for container in spec.get("containers").items().iter().chain(spec.get("initContainers").items()) {
            scan.container(container, &Environment::new(container, workload.id, objects), topology);
        }
        scan.add_needs(id, Origin::Guessed("host name in env or args"), &collectors, pods, topology);
        for configuration in configurations(workload.id, spec) {
            readers.entry(configuration).or_default().insert(id);
        }
    }
    for (Configuration { name, key }, readers) in readers {
        let Some(map) = objects.get(ObjectKind::ConfigMap, name) else {
            topology.warn("used but not in the input, so dependencies may be missing", &name.label());
            continue;
        };
        let mut scan = HostScan::new(endpoints, name);
        let data = map.get("data");
        let entries = match key {
            Some(key) => vec![(key, data.get(key))],
            None => data.entries().collect(),
        };
        for (key, value) in entries {
            scan.value(key, value.text().unwrap_or_default(), topology);
        }
        if key.is_none() && readers.len() > 1 && !scan.found.is_empty() {
            topology.warn("shared by several workloads, so some dependencies may be false", &name.label());
        }
        for reader in readers {
            scan.add_needs(reader, Origin::Guessed("host name in a ConfigMap"), &collectors, pods, topology);
        }
    }
}

/// A search for host names in the settings of one workload or ConfigMap.
struct HostScan<'e, 'a> {
    endpoints: &'e Endpoints<'e>,
    /// The workload or ConfigMap, in whose namespace the names are resolved.
    owner: ObjectName<'a>,
    found: BTreeSet<EndpointTarget>,
    /// The services that are found by a word which is clearly a host name. Any other may be that of a table or a queue.
    addressed: BTreeSet<ServiceId>,
    /// Whether a setting names a Service without pods.
    names_empty_service: bool,
    /// Whether a setting names an object that the import leaves out.
    names_left_out: bool,
}

impl<'e, 'a> HostScan<'e, 'a> {
    fn new(endpoints: &'e Endpoints<'e>, owner: ObjectName<'a>) -> Self {
        Self {
            endpoints,
            owner,
            found: BTreeSet::new(),
            addressed: BTreeSet::new(),
            names_empty_service: false,
            names_left_out: false,
        }
    }

    /// Makes `caller` need the targets that were found. `collectors` are the services that collect telemetry.
    fn add_needs(
        &self,
        caller: ServiceId,
        origin: Origin,
        collectors: &HashSet<ServiceId>,
        pods: &mut Pods,
        topology: &mut Topology,
    ) {
        if self.names_empty_service {
            let message = "these call a Service that has no pods in the input, and are taken to work without it";
            topology.ask_about(message, caller);
        }
        if self.names_left_out {
            topology.ask_about(CALLS_LEFT_OUT, caller);
        }
        // Skip a service that uses the caller as its witness. An arbiter names its primary, but works without it.
        let is_other =
            |target: &EndpointTarget| target.service != caller && topology[target.service].uses.last() != Some(&caller);
        let found = Vec::from_iter(self.found.iter().copied().filter(is_other));
        for targets in found.chunk_by(|a, b| a.service == b.service) {
            let service = targets[0].service;
            // The nodes of a cluster name each other for discovery. Their roles tell what they need.
            if topology[caller].is_in_cluster_of(&topology[service]) {
                continue;
            }
            if collectors.contains(&service) && !collectors.contains(&caller) {
                topology.warn(telemetry::WARNING, &format!("{} -> {}", topology[caller].name, topology[service].name));
                continue;
            }
            // A client that lists several pods can use any of them.
            let needs = if targets.iter().filter(|target| target.pod.is_some()).count() > 1 {
                vec![service]
            } else {
                targets.iter().map(|target| pods.service(*target, topology)).collect()
            };
            if self.addressed.contains(&service) {
                topology.need(caller, needs, origin);
            } else {
                topology.may_need(caller, needs, origin);
            }
        }
    }

    /// Searches the variables and the command line of a container.
    fn container(&mut self, container: &Json, environment: &Environment, topology: &mut Topology) {
        for variable in container.get("env").items() {
            let name = variable.get("name").text().unwrap_or_default();
            self.value(name, &environment.expand(variable.get("value").text().unwrap_or_default()), topology);
            if let Some(secret) = variable.at("valueFrom.secretKeyRef.name").text()
                && contains_any(name, &HOST_WORDS)
            {
                // CloudNativePG keeps the connection string of a cluster in the Secret `CLUSTER-app`, so its name
                // suffices.
                match self.endpoints.resolve(self.owner.namespace, secret) {
                    Some(database) if secret.ends_with("-app") => {
                        self.found.insert(database);
                        self.addressed.insert(database.service);
                    }
                    _ => self.warn("addresses in Secrets are not read, so dependencies may be missing", name, topology),
                }
            }
        }
        for key in ["command", "args"] {
            self.value(key, &environment.expand(&container.get(key).strings().collect::<Vec<_>>().join(" ")), topology);
        }
    }

    /// Searches the value of one variable, argument list or ConfigMap key.
    fn value(&mut self, key: &str, value: &str, topology: &mut Topology) {
        let names_host = contains_any(key, &HOST_WORDS);
        let mut is_about_hosts = false;
        for line in value.lines().filter(|line| !line.trim_start().starts_with('#')) {
            self.write_concerns(key, line, topology);
            // The items of a YAML list belong to the key above them.
            let is_item = line.trim_start().starts_with("- ") && !line.contains(": ");
            is_about_hosts = names_host || contains_any(line, &HOST_WORDS) || (is_item && is_about_hosts);
            for word in HostWords::of(line) {
                self.word(&word, key, value, is_about_hosts, topology);
            }
        }
    }

    /// Examines one word in the value of `key`. If the word is the host name of a service, that service is added to
    /// [`Self::found`]. If it only looks like an address, there is a warning. `is_about_hosts` tells whether the key or
    /// the line has one of the [`HOST_WORDS`].
    fn word(&mut self, word: &HostWord, key: &str, value: &str, is_about_hosts: bool, topology: &mut Topology) {
        let HostWord { label, host, is_address } = *word;
        let namespace = self.owner.namespace;
        let is_whole_value = host == value;
        // A value that is a single word may be a host, unless it is a credential or the program to run.
        let is_bare = is_whole_value && !contains_any(key, &SECRET_WORDS) && key != "command";
        let may_be_host = is_address || is_about_hosts || is_bare || host.contains(".svc") || self.names_pod(host);
        if !may_be_host {
            return;
        }
        let is_telemetry = telemetry::is_setting(key) || telemetry::is_setting(label);
        let names_host = contains_any(key, &HOST_WORDS);

        if let Some(target) = self.endpoints.resolve(namespace, host) {
            let role = topology[target.service].role;
            if is_whole_value && !host.contains('.') && is_database_name(key, role) {
                return;
            }
            // A store is needed in any case: `METRICS_DB` may well be the application's own data.
            if is_telemetry && role != ServiceRole::Store {
                self.warn(telemetry::WARNING, key, topology);
            } else {
                topology.record_call(target.service, host);
                self.found.insert(target);
                // The name of a file, such as `server.conf`, says nothing about each word in it.
                let is_announced = contains_any(label, &HOST_WORDS) || (names_host && !value.trim().contains('\n'));
                if is_address || is_announced || host.contains('.') {
                    self.addressed.insert(target.service);
                }
            }
            return;
        }

        // A `$` at the end is what remains of a variable that could not be expanded.
        let ends_in_variable = host.ends_with(".$") || (names_host && host.ends_with("-$"));
        let is_clearly_host = is_address || (names_host && is_bare);
        if (is_address || is_about_hosts) && !is_telemetry && self.endpoints.is_empty(namespace, host) {
            self.names_empty_service = true;
        } else if ends_in_variable {
            self.warn("these hold an address with a variable of unknown value; add it to `needs`", key, topology);
        } else if (is_clearly_host || host.contains(".svc")) && is_remote(host) {
            self.names_left_out |= !is_telemetry && self.endpoints.is_left_out(namespace, host);
            self.warn("these hold an address that matches no workload in the input", key, topology);
        }
    }

    /// Returns whether a word is the DNS name of one pod of a StatefulSet.
    fn names_pod(&self, word: &str) -> bool {
        word.contains('.')
            && self.endpoints.resolve(self.owner.namespace, word).is_some_and(|target| target.pod.is_some())
    }

    /// Applies each MongoDB write concern in a line to its replica set, and warns if that is not possible.
    fn write_concerns(&self, key: &str, line: &str, topology: &mut Topology) {
        for write_concern::Connection { address, concern } in write_concern::stated(line) {
            let set = HostWords::of(address).find_map(|word| self.endpoints.resolve(self.owner.namespace, word.host));
            if !set.is_some_and(|set| write_concern::apply(concern, set.service, topology)) {
                self.warn(write_concern::WARNING, key, topology);
            }
        }
    }

    fn warn(&self, message: &'static str, variable: &str, topology: &mut Topology) {
        // A name that is mistakenly written as `NAME=value` must not reveal the value.
        let variable = variable.split(['=', ':', ' ']).next().unwrap_or_default();
        topology.warn(message, &format!("{variable} of {}", self.owner.label()));
    }
}

fn contains_any(text: &str, words: &[&str]) -> bool {
    let text = text.to_ascii_lowercase();
    words.iter().any(|word| text.contains(word))
}

/// Returns whether the variable `key` names a database within a server, and not a host, although its value equals the
/// name of a service. `role` is the role of that service.
fn is_database_name(key: &str, role: ServiceRole) -> bool {
    let key = key.to_ascii_lowercase().replace(['_', '-', '.'], "");
    let ends_with = |endings: &[&str]| endings.iter().any(|ending| key.ends_with(ending));
    // A variable such as `ORDERS_DB` does name a host if the service is a store.
    ends_with(&DATABASE_NAMES) || (ends_with(&["db", "database"]) && role != ServiceRole::Store)
}

fn is_remote(host: &str) -> bool {
    host.starts_with(|c: char| c.is_ascii_lowercase()) && !["localhost", "true", "false"].contains(&host)
}
