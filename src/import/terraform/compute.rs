//! Auto Scaling groups, ECS services and EC2 instances.

use super::builder::{Builder, size};
use super::kind::Kind;
use super::plan::Resource;
use super::regions::{stated_zones, zones};
use crate::import::topology::{Origin, ServiceId};

/// A service that runs the user's own software, and so may depend on others.
pub(super) struct Servers<'a> {
    pub service: ServiceId,
    pub resources: Vec<&'a Resource<'a>>,
}

pub(super) fn import<'a>(builder: &mut Builder<'a, '_>) -> Vec<Servers<'a>> {
    let (plan, mut servers) = (builder.plan, Vec::new());
    for group in plan.all(Kind::AutoScalingGroup) {
        servers.extend(managed(builder, group, &["desired_capacity", "min_size"], "5 min"));
    }
    for service in plan.all(Kind::EcsService) {
        servers.extend(managed(builder, service, &["desired_count"], "2 min"));
    }
    let all: Vec<&Resource> = plan.all(Kind::Instance).collect();
    for block in all.chunk_by(|a, b| (a.module, a.name) == (b.module, b.name)) {
        servers.push(instances(builder, block));
    }
    servers
}

/// A group whose failed instances the platform replaces.
fn managed<'a>(
    builder: &mut Builder<'a, '_>,
    resource: &'a Resource<'a>,
    sizes: &[&'static str],
    replacement: &str,
) -> Option<Servers<'a>> {
    let (count, origin) = size(resource, sizes);
    let service = builder.topology.has_instances(count, &resource.address).then(|| builder.add(resource, ""))?;
    builder.topology[service].set("instances", count, origin);
    builder.place(resource, &zones(&builder.links, resource), Origin::Read("its subnets or availability_zones"));
    builder.topology[service].set("replaced_after", replacement, Origin::Guessed("time to launch a replacement"));
    Some(Servers { service, resources: vec![resource] })
}

fn instances<'a>(builder: &mut Builder<'a, '_>, block: &[&'a Resource<'a>]) -> Servers<'a> {
    let service = builder.add(block[0], "");
    builder.services.extend(block.iter().map(|instance| (instance.id, service)));
    builder.topology[service].set("instances", block.len(), Origin::Read("instances of this resource"));
    let mut origin = Origin::Read("availability_zone or subnet_id");
    let zone = |(number, instance): (usize, &&Resource<'a>)| {
        let stated = stated_zones(instance);
        let candidates = if stated.is_empty() { zones(&builder.links, instance) } else { stated };
        if candidates.len() > 1 {
            origin = Origin::Guessed("spread over the subnets that it refers to");
        }
        Some(candidates[number.checked_rem(candidates.len())?])
    };
    let zones: Option<Vec<&str>> = block.iter().enumerate().map(zone).collect();
    builder.place(block[0], &zones.unwrap_or_default(), origin);
    Servers { service, resources: block.to_vec() }
}
