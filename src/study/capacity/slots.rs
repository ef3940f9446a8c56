//! Whether hosts have slots for the guests that a failure displaces.
//!
//! A guest may also stay down because of its placement rules or its scheduler. So a failure lacks slots only if more
//! guests run in the same failure when every host has free ones.

use super::reading::Reading;
use super::sizes::{Pool, Pools};
use hadr_results::{ALWAYS, Loss, PoolRedistribution, Report};
use hadr_scenario::model::InstanceName;
use hadr_scenario::query::hosts::Hosting;
use hadr_scenario::{Design, Scenario};

/// As many slots as a scenario can have instances.
const FREE_SLOTS: f64 = 1e6;
/// A smaller amount of guests, in the unit of their hosts' capacity, is rounding error.
const ROUNDING_SLOTS: f64 = 1e-7;
/// Replaces the number of running guests where that is 0 and would be a divisor.
const HALF_A_GUEST: f64 = 0.5;

/// The design with the same initial placement, and no limit on slots.
pub(super) fn with_free_slots(design: &Design) -> Design {
    let hosting = Hosting::new(&design.scenario);
    let mut roomy = design.clone();
    for (name, service) in &mut roomy.scenario.services {
        // Guests are pinned to their present hosts, since more slots would change where they are placed.
        if let Some(hosts) = hosting.guests.get(name.as_str())
            && !service.is_on_each_host()
        {
            let hosts = hosts.iter().map(|&host| &hosting.hosts[host]);
            service.placement.hosts =
                hosts.map(|host| InstanceName(format!("{}/{}", host.service, host.number + 1))).collect();
        }
        if hosting.hosts.iter().any(|host| host.service == name) {
            for slots in service.capacity_each.iter_mut().chain(&mut service.capacities) {
                slots.value = slots.value.max(1.0) * FREE_SLOTS;
            }
        }
    }
    roomy
}

/// The reports of a design and of its copy `with_free_slots`.
pub(super) struct Reports<'a> {
    pub actual: &'a Report,
    pub with_free_slots: &'a Report,
}

/// The guests over the slots of each host pool, in its worst failure. A failure counts if it `covers` one of the pool's
/// guests.
pub(super) fn read(
    pools: &Pools,
    scenario: &Scenario,
    reports: Reports,
    covers: &dyn Fn(Pool, &Loss) -> bool,
) -> Vec<(Pool, Reading)> {
    let hosting = Hosting::new(scenario);
    let host_pools: Vec<Pool> = pools.all().filter(|&pool| pools.is_host(pool)).collect();
    let meter = Meter { pools, host_pools: &host_pools, reports };

    let mut readings = Vec::new();
    for &pool in &host_pools {
        let normal = Occupancy::new(pool, pools, &hosting);
        let guest_pools: Vec<Pool> = pools.all().filter(|&guest| pools.hosts[guest].contains(&pool)).collect();
        let is_covered = |failure: &Loss| guest_pools.iter().any(|&guest| covers(guest, failure));
        let worst = meter.worst_reading(pool, &normal, is_covered);
        readings.push((pool, worst));
    }
    readings
}

/// A host pool in normal operation.
struct Occupancy {
    hosts: f64,
    guests: f64,
    slots: f64,
}

impl Occupancy {
    fn new(pool: Pool, pools: &Pools, hosting: &Hosting) -> Self {
        let hosts: Vec<_> =
            hosting.hosts.iter().enumerate().filter(|(_, host)| host.service == pools.names[pool]).collect();
        let service = pools.service(pool);
        let in_units = |slots: usize| slots as f64 / service.slots_per_unit();
        Self {
            hosts: hosts.len() as f64,
            guests: hosts.iter().map(|(index, _)| in_units(hosting.used_slots(*index))).sum(),
            slots: hosts.iter().map(|(_, host)| in_units(service.slots_of(host.number))).sum(),
        }
    }
}

/// A host pool that lacks slots while failed over.
struct Shortage {
    /// The guests that have a slot.
    running: f64,
    /// The guests that would run if every host had free slots.
    wanted: f64,
    /// The slots of the hosts that are up.
    room: f64,
}

struct Meter<'a> {
    pools: &'a Pools<'a>,
    host_pools: &'a [Pool],
    reports: Reports<'a>,
}

impl Meter<'_> {
    /// The highest utilization of a host pool, in normal operation or in any covered failure.
    fn worst_reading(&self, pool: Pool, normal: &Occupancy, is_covered: impl Fn(&Loss) -> bool) -> Reading {
        let mut worst =
            Reading { value: normal.guests / normal.slots.max(ROUNDING_SLOTS), limit: 1.0, when: Some(ALWAYS.into()) };
        for failure in &self.reports.actual.losses {
            if !is_covered(failure) {
                continue;
            }
            let value = self.utilization(pool, normal, failure);
            if value > worst.value {
                worst = Reading { value, when: Some(failure.name.clone()), ..worst };
            }
        }
        worst
    }

    /// The guests of a host pool over its slots, while failed over. It is above 1 only if guests are down for lack of one.
    fn utilization(&self, pool: Pool, normal: &Occupancy, failure: &Loss) -> f64 {
        let running = normal.guests + self.added_guests(self.reports.actual, pool, failure);
        let wanted = normal.guests + self.added_guests(self.reports.with_free_slots, pool, failure);
        let hosts_up = match self.redistribution(self.reports.actual, pool, failure) {
            Some(load) => f64::from(load.stages.during.servers_up),
            None => normal.hosts,
        };
        let room = normal.slots * hosts_up / normal.hosts;
        if wanted > running + ROUNDING_SLOTS && self.lacks_slots(failure) {
            return wanted / self.usable_slots(pool, Shortage { running, wanted, room });
        }

        if hosts_up == 0.0 {
            return 0.0;
        }
        (running / room).min(1.0)
    }

    /// The slots that guests can use, in a pool that has too few. It is always fewer than they want.
    fn usable_slots(&self, pool: Pool, Shortage { running, wanted, room }: Shortage) -> f64 {
        // Guests with sizes leave gaps on their hosts, so the running ones understate the room.
        let has_sized_guests = self.pools.service(pool).size_unit.is_some();
        let exceeds_room = 0.0 < room && room + ROUNDING_SLOTS < wanted;
        if has_sized_guests && exceeds_room {
            room
        } else if running > ROUNDING_SLOTS {
            running
        } else {
            HALF_A_GUEST * wanted.min(1.0)
        }
    }

    /// Whether free slots let more guests run in all. They may also just move to another pool.
    fn lacks_slots(&self, failure: &Loss) -> bool {
        let mut unplaced = 0.0;
        for &pool in self.host_pools {
            let actual = self.added_guests(self.reports.actual, pool, failure);
            unplaced += self.added_guests(self.reports.with_free_slots, pool, failure) - actual;
        }
        unplaced > ROUNDING_SLOTS
    }

    /// The change in the running guests of a host pool, while failed over.
    fn added_guests(&self, report: &Report, pool: Pool, failure: &Loss) -> f64 {
        let Some(load) = self.redistribution(report, pool, failure) else { return 0.0 };
        load.stages.during.load - load.stages.before.load
    }

    /// None if the failure leaves the pool unchanged.
    fn redistribution<'r>(&self, report: &'r Report, pool: Pool, failure: &Loss) -> Option<&'r PoolRedistribution> {
        let of_failure = report.redistribution.iter().find(|load| load.when == failure.name)?;
        of_failure.pools.iter().find(|load| load.pool == self.pools.names[pool])
    }
}
