//! Lists what a design has to pay for, whether or not the file states a price.

use hadr_core::checkpoint::digest_of;
use hadr_scenario::Design;
use hadr_sim::system::System;
use std::collections::BTreeMap;

/// The sites, links, people and servers of a design, without the places of the servers.
#[derive(PartialEq)]
pub(super) struct Resources {
    /// The digest of all but the services.
    shared: String,
    services: BTreeMap<String, ServiceResources>,
}

/// What one service has to pay for.
#[derive(PartialEq)]
struct ServiceResources {
    /// The number of its instances and copies.
    servers: usize,
    /// The digest of its keys that buy capacity or storage.
    equipment: String,
}

pub(super) fn resources(design: &Design) -> Resources {
    let scenario = &design.scenario;
    let system = System::new(scenario);
    let mut services = BTreeMap::new();
    for spec in system.services.iter() {
        let Some(stated) = scenario.services.get(&spec.name) else { continue };
        let capacity = (&stated.capacity_each, &stated.capacities, &stated.autoscale, &stated.standby);
        let equipment = digest_of(&(capacity, &stated.backups, &stated.data, &stated.restore));
        let servers = spec.instances.iter().count() + spec.copies.iter().count();
        services.insert(spec.name.clone(), ServiceResources { servers, equipment });
    }
    Resources { shared: digest_of(&(&scenario.places, &scenario.links, &scenario.people, &scenario.spares)), services }
}
