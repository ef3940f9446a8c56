//! NAT gateways, and the servers whose subnets route through them.

use super::builder::Builder;
use super::compute::Servers;
use super::kind::Kind;
use super::plan::{Resource, ResourceId};
use super::regions::{stated_zones, subnets, zones};
use crate::import::topology::{Origin, ServiceId};
use std::collections::{BTreeMap, BTreeSet, HashMap};

pub(super) fn import<'a>(builder: &mut Builder<'a, '_>, servers: &[Servers<'a>]) {
    let routes = routes(builder);
    let mut services: HashMap<Vec<ResourceId>, ServiceId> = HashMap::new();
    for Servers { service, resources } in servers {
        for gateways in gateway_sets(builder, resources, &routes) {
            let gateway = *services.entry(gateways).or_insert_with_key(|gateways| add(builder, gateways));
            builder.topology.need(*service, [gateway], Origin::Guessed("its subnets route through NAT"));
        }
    }
    for gateway in builder.plan.all(Kind::NatGateway) {
        if !builder.services.contains_key(&gateway.id) {
            add(builder, &[gateway.id]);
        }
    }
}

/// The gateway of each subnet.
fn routes<'a>(builder: &Builder<'a, '_>) -> HashMap<ResourceId, &'a Resource<'a>> {
    let (plan, links) = (builder.plan, &builder.links);
    let table = |of| links.one(of, &["route_table_id"], Kind::RouteTable).unwrap_or(of).id;
    let gateway = |route| Some((table(route), links.one(route, &["nat_gateway_id", "route"], Kind::NatGateway)?));
    let tables: HashMap<_, _> = plan.all(Kind::RouteTable).chain(plan.all(Kind::Route)).filter_map(gateway).collect();
    let subnet = |link| Some((links.one(link, &["subnet_id"], Kind::Subnet)?.id, *tables.get(&table(link))?));
    plan.all(Kind::RouteAssociation).filter_map(subnet).collect()
}

/// One set if every zone of the servers has its own gateway. Otherwise each gateway is needed by itself.
fn gateway_sets<'a>(
    builder: &Builder<'a, '_>,
    servers: &[&Resource<'a>],
    routes: &HashMap<ResourceId, &Resource<'a>>,
) -> Vec<Vec<ResourceId>> {
    let (mut all, mut local, mut is_zonal) = (BTreeSet::new(), BTreeMap::new(), true);
    for subnet in servers.iter().flat_map(|server| subnets(&builder.links, server)) {
        let Some(gateway) = routes.get(&subnet.id) else { continue };
        let zone = stated_zones(subnet).pop().filter(|zone| zones(&builder.links, gateway) == [*zone]);
        is_zonal &= zone.is_some();
        local.extend(zone.zip(Some(gateway.id)));
        all.insert(gateway.id);
    }
    let is_covered = |server: &&Resource<'a>| {
        let zones = zones(&builder.links, server);
        !zones.is_empty() && zones.iter().all(|zone| local.contains_key(zone))
    };
    if is_zonal && !local.is_empty() && servers.iter().all(is_covered) {
        return vec![local.into_values().collect()];
    }
    all.into_iter().map(|gateway| vec![gateway]).collect()
}

fn add(builder: &mut Builder, gateways: &[ResourceId]) -> ServiceId {
    let gateways: Vec<&Resource> = gateways.iter().map(|id| &builder.plan.resources[id.0]).collect();
    let places: Vec<&str> = gateways.iter().filter_map(|one| zones(&builder.links, one).first().copied()).collect();
    let service = builder.add(gateways[0], "nat");
    builder.services.extend(gateways.iter().map(|gateway| (gateway.id, service)));
    if places.len() > 1 {
        builder.topology[service].set("in_each", places, Origin::Read("subnet_id"));
    } else {
        builder.place(gateways[0], &places, Origin::Read("subnet_id"));
    }
    let origin = Origin::Guessed("availability of a zonal managed service");
    builder.topology[service].set("sla", "99.9 %", origin).is_supporting = true;
    service
}
