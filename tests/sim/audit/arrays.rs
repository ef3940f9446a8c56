//! Generated designs in which data has no way to another site: guests on separate arrays, and unreplicated standbys.

use super::design::{ARRAY, Design, HOSTS, Replication, SITES, Script, Service};
use super::{assert_lawful, generator};
use crate::support::{Cases, Random, sample_size};

const TRIALS_PER_DESIGN: usize = 10;

#[test]
#[ignore = "slow: run with --include-ignored"]
fn data_stays_on_its_storage_sampled() {
    Cases::new(sample_size(60, 600)).map(|seed| {
        let random = &mut Random::new(seed);
        let design = design(random);
        let scripts: Vec<Script> = (0..TRIALS_PER_DESIGN).map(|_| script(&design, random)).collect();
        assert_lawful(&design, &scripts);
    });
}

fn design(random: &mut Random) -> Design {
    let mut design = Design { has_arrays: true, ..generator::design(random) };
    design.services.retain(|service| service.name != HOSTS);
    for service in &mut design.services {
        vary(service, random);
    }
    if design.services.iter().any(|service| service.is_guest) {
        design.services.push(Service {
            name: HOSTS,
            instances: (0..design.sites).flat_map(|site| [site; 2]).collect(),
            keys: vec![format!("reschedule: vmware-ha, needs: {ARRAY}")],
            ..Service::default()
        });
    }
    design
}

fn vary(service: &mut Service, random: &mut Random) {
    let Some(store) = &mut service.store else { return };
    if random.one_in(2) {
        service.is_guest = true;
        service.replaced_after = None;
        service.repair = None;
    }
    if let Some(failover) = &mut service.failover
        && failover.partitions.is_none()
        && random.one_in(2)
    {
        failover.replication = Replication::None;
        failover.write_rate = None;
        failover.read_from = None;
    }
    let is_in_one_site = service.instances.iter().all(|&site| site == service.instances[0]);
    let uses_several_arrays = !is_in_one_site || store.copy.is_some() || store.restore_to.is_some();
    store.names_array = uses_several_arrays && random.one_in(2);
}

/// A third of the events hit an array instead, mostly that of the first site.
fn script(design: &Design, random: &mut Random) -> Script {
    let mut script = generator::script(design, random);
    for event in &mut script.events {
        if random.one_in(3) {
            let site = SITES[if random.one_in(2) { 0 } else { random.below(design.sites) }];
            event.action = format!("{}: {ARRAY}@{site}", random.pick(&["crash", "destroy"]));
        }
    }
    script
}
