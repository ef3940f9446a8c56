//! Guesses what servers depend on: endpoints in their configuration, and security groups that admit them.

use super::builder::Builder;
use super::compute::Servers;
use super::databases::replica_endpoint;
use super::dns;
use super::kind::ResourceKind;
use super::plan::{Plan, Resource, ResourceId};
use super::proxies;
use super::templates::{CONFIGURATION, configuration, is_unreadable, security_groups, values_of, with_template};
use crate::import::document::Json;
use crate::import::telemetry;
use crate::import::topology::{CALLS_LEFT_OUT, MAX_NEEDS, Origin, Readers, ServiceId};
use crate::import::warnings::label;
use std::collections::{BTreeSet, HashMap, HashSet, VecDeque};

const UNKNOWN_ENDPOINT: &str = "these hold an AWS endpoint that matches no resource in the input, or one that is \
    not understood, so a dependency is missing; add the state that manages it, or a service with an `sla`";
const INSTANCE_ENDPOINT: &str = "a client names one instance of these, and is taken to follow a failover, although \
    only the cluster endpoint does; the results are too optimistic until it uses that";
const REGIONAL_ENDPOINT: &str = "a client names the primary region's endpoint of these, and is taken to follow a \
    failover to another region, although only the global endpoint does; the results are too optimistic until it uses \
    `aws_rds_global_cluster.endpoint`";
const UNREADABLE: &str = "the user data of these was not read, because it is only a hash, is damaged, or expands to \
    over 1 MiB; add what it names to `needs`";
const UNKNOWN_SECRET: &str = "these read a secret or parameter whose value is not in the input; if it holds an \
    address, add that service to `needs`";
/// The prefixes of the databases, caches, brokers and file systems that have security groups, but get no service.
const UNKNOWN_STORES: &str =
    "aws_elasticache_ aws_memorydb_ aws_dax_ aws_docdb aws_neptune_ aws_redshift aws_mq_ aws_efs_ aws_fsx_";

/// The values of SSM parameters and secrets, by ARN and by name.
type Secrets<'a> = HashMap<&'a str, &'a str>;
type Services = BTreeSet<ServiceId>;

/// What a client depends on.
#[derive(Default)]
struct Needs {
    services: Services,
    /// Whether it also depends on a resource that has no service.
    has_left_out: bool,
}

/// The resources whose addresses are in the user data or the container definitions of one resource.
#[derive(Default)]
struct Addressed<'a> {
    /// The resources that it needs.
    needed: Vec<&'a Resource<'a>>,
    /// The resources to which it only sends telemetry.
    collectors: HashSet<ResourceId>,
    /// Whether it also needs an AWS endpoint that matches no resource.
    has_unknown: bool,
}

/// Makes each service of `servers` need the services that it names, and the services whose security groups admit it.
pub(super) fn import<'a>(builder: &mut Builder<'a, '_>, servers: &[Servers<'a>]) {
    let admitting = admitting(builder);
    let secrets = secrets(builder.plan);
    let mut needs_by_part = HashMap::new();
    for Servers { service, resources } in servers {
        let mut has_left_out = false;
        for (number, resource) in resources.iter().enumerate() {
            for part in with_template(builder, resource) {
                // All instances of a block have the same references, so only those of the first are followed.
                let with_references = number == 0 || part.id != resource.id;
                let needs: &Needs =
                    needs_by_part.entry(part.id).or_insert_with(|| endpoints(builder, part, &secrets, with_references));
                let origin = Origin::Guessed("endpoint in its configuration");
                builder.topology.need(*service, needs.services.iter().copied(), origin);
                has_left_out |= needs.has_left_out;
            }
        }
        let groups: BTreeSet<_> = resources.iter().flat_map(|resource| security_groups(builder, resource)).collect();
        for needs in groups.iter().filter_map(|group| admitting.get(group)) {
            let origin = Origin::Guessed("admitted by a security group");
            builder.topology.may_need(*service, needs.services.iter().copied(), origin);
            has_left_out |= needs.has_left_out;
        }
        if has_left_out {
            builder.topology.ask_about(CALLS_LEFT_OUT, *service);
        }
    }
}

fn secrets<'a>(plan: &Plan<'a>) -> Secrets<'a> {
    let mut secrets = Secrets::new();
    for &Resource { type_name, values, .. } in &plan.resources {
        if !matches!(type_name, "aws_ssm_parameter" | "aws_secretsmanager_secret_version") {
            continue;
        }
        let value = ["value", "insecure_value", "secret_string"].iter().find_map(|key| values.get(key).text());
        let Some(value) = value else { continue };
        for identifier in ["arn", "name", "secret_id"].iter().filter_map(|key| values.get(key).text()) {
            secrets.insert(identifier, value);
        }
    }
    secrets
}

/// Returns what a client of a resource depends on: its service and, for a load balancer, the backends.
fn behind(builder: &Builder, resource: ResourceId) -> impl Iterator<Item = ServiceId> {
    builder.services.get(&resource).into_iter().chain(builder.backends.get(&resource).into_iter().flatten()).copied()
}

/// Returns the services that the configuration of a resource names: by address, and if `with_references` is set, also
/// by Terraform reference.
fn endpoints<'a>(
    builder: &mut Builder<'a, '_>,
    resource: &'a Resource<'a>,
    secrets: &Secrets,
    with_references: bool,
) -> Needs {
    let mut targets = Vec::new();
    if with_references {
        targets.extend(builder.links.referenced(resource, &CONFIGURATION));
    }
    if targets.is_empty() && with_references && is_unreadable(resource) {
        builder.topology.warn(UNREADABLE, &resource.address);
    }
    let Addressed { needed, collectors, has_unknown } = find_addresses(builder, resource, secrets);
    targets.retain(|target| !collectors.contains(&target.id));
    targets.extend(needed);
    let leaves_input = has_unknown || has_unmanaged(&targets);
    if leaves_input {
        builder.topology.warn(UNKNOWN_ENDPOINT, &resource.address);
    }
    let mut needs = resolve(builder, resource, &targets);
    needs.has_left_out |= leaves_input;
    needs
}

/// Finds the resources whose addresses are in the configuration of a resource, or in the secrets that it reads.
fn find_addresses<'a>(builder: &mut Builder<'a, '_>, resource: &Resource<'a>, secrets: &Secrets) -> Addressed<'a> {
    let mut found = Addressed::default();
    let mut has_collector = false;
    for text in configuration(resource) {
        // Each piece is a line of a script, or a variable of a container.
        for setting in text.split(['\n', '}']) {
            let name = setting_name(setting);
            let Some(setting) = with_secret(setting, secrets) else {
                builder.topology.warn(UNKNOWN_SECRET, &resource.address);
                continue;
            };
            let addressed = builder.addresses.find(setting);
            let is_unknown = builder.addresses.has_unknown(setting);
            if (is_unknown || !addressed.is_empty()) && name.is_some_and(telemetry::is_setting) {
                found.collectors.extend(addressed.iter().map(|collector| collector.id));
                has_collector = true;
                continue;
            }
            found.needed.extend(addressed);
            found.has_unknown |= is_unknown;
        }
    }
    if has_collector {
        builder.topology.warn(telemetry::WARNING, &format!("an address of {}", resource.address));
    }
    found
}

/// Returns the part of a setting that holds its name: the text before `=` or `"value"`, and after the last `{` in that.
/// Returns `None` if the setting ends with that text, and so has no value.
fn setting_name(setting: &str) -> Option<&str> {
    let before_value = setting.split("\"value\"").next()?.split('=').next()?;
    let name = before_value.rsplit('{').next()?;
    if setting.ends_with(name) { None } else { Some(name) }
}

/// Returns the value of the secret that a setting reads, or the setting itself if it reads none. Returns `None` if the
/// value is not in the input.
fn with_secret<'t>(setting: &'t str, secrets: &Secrets<'t>) -> Option<&'t str> {
    let Some(reference) = values_of("valueFrom", setting).next() else { return Some(setting) };
    // The seven fields of a secret's ARN may be followed by a JSON key and a version.
    let arn = Vec::from_iter(reference.split(':').take(7)).join(":");
    secrets.get(&*arn).copied()
}

/// A resource that a client names. The client is a server, its template, or a DNS record.
struct NamedTarget<'a> {
    client: &'a Resource<'a>,
    named: &'a Resource<'a>,
}

/// Returns the services behind the resources that a client names, through DNS records and proxies.
fn resolve<'a>(builder: &mut Builder<'a, '_>, client: &'a Resource<'a>, targets: &[&'a Resource<'a>]) -> Needs {
    let mut services = Services::new();
    let mut has_left_out = false;
    let mut followed_records = HashSet::new();
    let mut pending = VecDeque::from_iter(targets.iter().map(|&named| NamedTarget { client, named }));
    while let Some(NamedTarget { client, named }) = pending.pop_front() {
        // A proxy stands for its database.
        let target = builder.proxied.get(&named.id).copied().unwrap_or(named);
        if target.kind == ResourceKind::Record {
            let mut destinations = ["records", "alias"].into_iter().flat_map(|key| target.values.get(key).strings());
            if destinations.any(|host| builder.addresses.has_unknown(host)) {
                builder.topology.warn(UNKNOWN_ENDPOINT, &target.address);
                has_left_out = true;
            }
            let is_new = followed_records.insert(target.id);
            if is_new {
                let next_targets = dns::targets(builder, target);
                pending.extend(next_targets.into_iter().map(|named| NamedTarget { client: target, named }));
            }
        } else if target.kind == ResourceKind::Database && is_secondary(builder, target) {
            services.extend(behind_replica(builder, target));
        } else if let Some(&service) = builder.services.get(&target.id) {
            services.extend(behind(builder, target.id));
            let readers = proxies::readers(named).or_else(|| readers(builder, client, target));
            note_endpoint(builder, service, target, readers);
        } else if is_left_out(builder, target) {
            builder.topology.warn(UNKNOWN_ENDPOINT, &client.address);
            has_left_out = true;
        }
    }
    Needs { services, has_left_out }
}

/// Returns the services that the client of a read replica needs.
fn behind_replica<'a>(builder: &mut Builder<'a, '_>, replica: &Resource<'a>) -> Services {
    let mut services = Services::from([replica_endpoint(builder, replica)]);
    // The clients of a replica in another region may be standbys that await its promotion, so they need the database.
    let database = builder.services[&replica.id];
    let site = builder.site(replica);
    let is_in_same_region = builder.topology.zones_of(database).iter().any(|zone| zone.starts_with(site));
    if !is_in_same_region {
        services.insert(database);
    }
    services
}

/// Records that a client reaches `service` through the endpoint of `target`, which leads to these `readers`, or with
/// `None` to the primary. It warns if that endpoint would not follow a failover.
fn note_endpoint(builder: &mut Builder, service: ServiceId, target: &Resource, readers: Option<Readers>) {
    let entry = &builder.topology[service];
    let is_global =
        entry.get("copies").is_some() || entry.get("failover").is_some_and(|profile| profile == "aurora-global");
    if let Some(readers) = readers {
        builder.topology.read_from(service, readers);
    } else if target.kind == ResourceKind::ClusterInstance && entry.size() > 1 {
        builder.topology.warn_about(INSTANCE_ENDPOINT, service);
    }
    if is_global && target.kind == ResourceKind::Cluster && !is_secondary(builder, target) {
        builder.topology.warn_about(REGIONAL_ENDPOINT, service);
    }
}

/// Whether a resource that has no service may still be something that a client calls.
fn is_left_out(builder: &Builder, resource: &Resource) -> bool {
    match resource.kind {
        ResourceKind::Unknown => !resource.is_data && resource.type_name.starts_with("aws_"),
        ResourceKind::GlobalCluster | ResourceKind::Proxy => true,
        _ => builder.unsupported.contains(&resource.id),
    }
}

/// Returns whether the targets include a data source for a database, cache or load balancer, but no managed resource of
/// that kind. The dependency is then on something outside the input.
fn has_unmanaged(targets: &[&Resource]) -> bool {
    let has = |kind, is_data| targets.iter().any(|target| target.kind == kind && target.is_data == is_data);
    let kinds = [ResourceKind::Database, ResourceKind::Cluster, ResourceKind::Cache, ResourceKind::LoadBalancer];
    kinds.into_iter().any(|kind| has(kind, true) && !has(kind, false))
}

/// Returns whether a database or a cluster is a replica or a secondary, which is part of another resource's service.
fn is_secondary(builder: &Builder, database: &Resource) -> bool {
    builder
        .services
        .get(&database.id)
        .is_some_and(|service| builder.topology[*service].source != label(&database.address))
}

/// Returns the instances that a client reaches through the endpoint of `target` that it names, or `None` if it reaches
/// the primary. The client is a server or a DNS record.
fn readers(builder: &Builder, client: &Resource, target: &Resource) -> Option<Readers> {
    match target.kind {
        ResourceKind::Cluster if is_secondary(builder, target) => return Some(Readers::SomeReplicas),
        ResourceKind::ClusterInstance if target.values.get("writer") == &Json::Bool(false) => {
            return Some(Readers::SomeReplicas);
        }
        ResourceKind::Cluster | ResourceKind::Cache => {}
        _ => return None,
    }
    let key = if target.kind == ResourceKind::Cache { "reader_endpoint_address" } else { "reader_endpoint" };
    (states_endpoint(client, target, key) || refers_to_endpoint(client, target, key)).then_some(Readers::Replicas)
}

/// Returns whether a client holds the host name that is in the attribute `key` of `target`.
fn states_endpoint(client: &Resource, target: &Resource, key: &str) -> bool {
    let Some(host) = target.values.get(key).text() else { return false };
    let has_host = |text: &str| text.to_lowercase().contains(&host.to_lowercase());
    client.values.get("records").strings().any(has_host) || configuration(client).any(|text| has_host(&text))
}

/// Returns whether a client refers to the attribute `key` of `target`, as in a new plan, which has no host names yet. A
/// module's output or a variable is recognized if it is named after the attribute.
fn refers_to_endpoint(client: &Resource, target: &Resource, key: &str) -> bool {
    let expressions = CONFIGURATION.iter().chain(&["records"]).map(|key| client.config.get("expressions").get(key));
    expressions.flat_map(Json::strings).filter(|text| text.ends_with(key)).any(|text| {
        let mut steps = text.split(['.', '[']);
        let first = steps.next();
        if matches!(first, Some("module" | "var")) {
            return true;
        }
        first == Some(target.type_name) && steps.next() == Some(target.name)
    })
}

/// Returns, for each security group, the resources whose ingress rules admit the members of that group.
fn admitting(builder: &Builder) -> HashMap<ResourceId, Needs> {
    let plan = builder.plan;
    let links = &builder.links;
    let mut members = HashMap::<_, Needs>::new();
    let mut admitting = HashMap::<_, Needs>::new();
    for &resource in builder.services.keys() {
        for group in security_groups(builder, &plan.resources[resource.0]) {
            members.entry(group).or_default().services.extend(behind(builder, resource));
        }
    }
    for resource in plan.all(ResourceKind::Unknown) {
        if UNKNOWN_STORES.split(' ').any(|prefix| resource.type_name.starts_with(prefix)) {
            for group in security_groups(builder, resource) {
                members.entry(group).or_default().has_left_out = true;
            }
        }
    }
    let rules = plan.all(ResourceKind::SecurityRule).filter(|rule| rule.values.get("type").text() != Some("egress"));
    for rule in plan.all(ResourceKind::SecurityGroup).chain(rules) {
        let group = links.first(rule, &["security_group_id"], ResourceKind::SecurityGroup).unwrap_or(rule).id;
        let Some(members) = members.get(&group) else { continue };
        let keys = ["ingress", "source_security_group_id", "referenced_security_group_id"];
        // A self-referencing security group gives no direction for a dependency.
        for client in
            links.find(rule, &keys, ResourceKind::SecurityGroup).into_iter().filter(|client| client.id != group)
        {
            let needs = admitting.entry(client.id).or_default();
            needs.services.extend(members.services.iter().take(MAX_NEEDS + 2));
            needs.has_left_out |= members.has_left_out;
        }
    }
    admitting
}
