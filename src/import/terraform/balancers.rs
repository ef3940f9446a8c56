//! Load balancers: their targets, their health checks, and the users of the public ones.

use super::builder::Builder;
use super::kind::Kind;
use super::plan::{Resource, ResourceId};
use crate::import::topology::{Origin, ServiceId};
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// The attributes with which servers and attachments name target groups or classic load balancers.
const GROUPS: [&str; 8] = [
    "target_group_arns",
    "target_group_arn",
    "lb_target_group_arn",
    "alb_target_group_arn",
    "load_balancers",
    "load_balancer",
    "elb",
    "traffic_source",
];
const TARGETS: [&str; 4] = ["target_id", "instance", "instances", "autoscaling_group_name"];

pub(super) fn import(builder: &mut Builder) {
    let plan = builder.plan;
    let listeners = listeners(builder);
    for (group, targets) in targets(builder) {
        let group = &plan.resources[group.0];
        health_check(builder, group, &targets);
        let name = builder.name(group, "");
        let backend = builder.topology.pool(&name, &group.address, targets);
        let balancers = match listeners.get(&group.id) {
            _ if group.kind == Kind::LoadBalancer => vec![group.id],
            Some(balancers) => balancers.clone(),
            // Plans leave out dynamic blocks, which modules use for listener actions.
            None if group.config.exists() => {
                Vec::from_iter(builder.links.sole(group, Kind::LoadBalancer).map(|lb| lb.id))
            }
            None => Vec::new(),
        };
        balancers.into_iter().for_each(|balancer| builder.backends.entry(balancer).or_default().extend(backend));
    }
    for balancer in plan.all(Kind::LoadBalancer) {
        let (site, service) = (builder.site(balancer), builder.add(balancer, "lb"));
        let entry = builder.topology[service].set("in", site, Origin::Read("region"));
        entry.set("sla", "99.99 %", Origin::Guessed("assumed to just meet its SLA")).is_supporting = true;
        if builder.backends.entry(balancer.id).or_default().is_empty() {
            builder.topology.warn_about("no targets were found for these load balancers", service);
        }
    }
}

/// The load balancers that forward to each target group.
fn listeners(builder: &Builder) -> BTreeMap<ResourceId, Vec<ResourceId>> {
    let (plan, links, mut balancers) = (builder.plan, &builder.links, BTreeMap::<_, Vec<_>>::new());
    for rule in plan.all(Kind::Listener).chain(plan.all(Kind::ListenerRule)) {
        let listener = links.one(rule, &["listener_arn"], Kind::Listener).unwrap_or(rule);
        let Some(balancer) = links.one(listener, &["load_balancer_arn"], Kind::LoadBalancer) else { continue };
        for group in links.find(rule, &["default_action", "action"], Kind::TargetGroup) {
            balancers.entry(group.id).or_default().push(balancer.id);
        }
    }
    balancers
}

/// The services in each target group or classic load balancer.
fn targets(builder: &Builder) -> BTreeMap<ResourceId, BTreeSet<ServiceId>> {
    let mut targets = BTreeMap::<_, BTreeSet<_>>::new();
    let kinds = [Kind::AutoScalingGroup, Kind::EcsService, Kind::Attachment, Kind::LoadBalancer];
    for resource in kinds.into_iter().flat_map(|kind| builder.plan.all(kind)) {
        let find =
            |keys: &[&str], kinds: [Kind; 2]| kinds.map(|kind| builder.links.find(resource, keys, kind)).concat();
        let groups = match resource.kind {
            Kind::LoadBalancer => vec![resource],
            _ => find(&GROUPS, [Kind::TargetGroup, Kind::LoadBalancer]),
        };
        let mut members = find(&TARGETS, [Kind::Instance, Kind::AutoScalingGroup]);
        members.extend(builder.addressed(resource.values.get("target_id").text().unwrap_or_default()));
        for service in members.into_iter().chain([resource]).filter_map(|member| builder.services.get(&member.id)) {
            groups.iter().for_each(|group| _ = targets.entry(group.id).or_default().insert(*service));
        }
    }
    targets
}

fn health_check(builder: &mut Builder, group: &Resource, targets: &BTreeSet<ServiceId>) {
    let stated = group.values.get("health_check");
    let check = json!({
        "like": "aws-alb",
        "interval": stated.get("interval").seconds(),
        "timeout": stated.get("timeout").seconds(),
        "unhealthy_threshold": stated.get("unhealthy_threshold").positive(),
        "healthy_threshold": stated.get("healthy_threshold").positive(),
    });
    let origin = match stated.items() {
        [] => Origin::Guessed("the load balancer states no health check"),
        _ => Origin::Read("health_check of the load balancer"),
    };
    for target in targets {
        builder.topology[*target].set("health_check", check.clone(), origin);
    }
}

/// Adds users for the backends of public load balancers, except those that users reach through DNS failover.
pub(super) fn add_users(builder: &mut Builder, behind_dns: &HashSet<ServiceId>) {
    for balancer in builder.plan.all(Kind::LoadBalancer).filter(|one| !one.values.get("internal").is_true()) {
        for backend in builder.backends[&balancer.id].iter().filter(|backend| !behind_dns.contains(backend)) {
            let users = builder.topology.add_users(*backend, &balancer.address, Origin::Read("its target"));
            users.needs.insert(builder.services[&balancer.id], Origin::Read("not internal"));
        }
    }
}
