//! Hosts, their guests and their schedulers.

use super::Build;
use crate::scenario::model::{self, Instances};
use crate::scenario::{find, hosts};
use crate::sim::system::*;

impl Build<'_> {
    /// What runs on what, and what becomes of it when a host is lost.
    pub(super) fn hosts(&mut self, at: Service, name: &str, service: &model::Service) {
        let Some(guests) = self.hosting.guests.get(name) else { return };
        let mut start = service.start.as_ref();
        let mut on = Vec::new();
        for host in guests.iter().map(|&host| &self.hosting.hosts[host]) {
            let carrier = self.services[host.service];
            on.push(self.system.services[carrier as usize].instances.start + host.number as Instance);
            let is = &self.scenario.services[host.service];
            start = start.or(is.reschedule.as_ref().map(|how| &how.start));
            if !self.system.hosts.contains_key(&carrier) {
                let here = find::home(self.scenario, host.service);
                let reschedule = is.reschedule.as_ref().map(|how| RescheduleIs {
                    noticed_after: Law::new(&how.noticed_after),
                    evict_after: how.evict_after.0,
                    needs: how.needs.iter().flat_map(|name| self.find(name, here)).collect(),
                });
                self.system.hosts.insert(carrier, HostIs { room: hosts::room(is), reschedule });
                if !is.capacities.is_empty() {
                    let hosts = self.system.services[carrier as usize].instances.clone();
                    self.system.host_slots.extend(hosts.zip((0..).map(|number| is.slots_of(number))));
                }
                // It counts what runs on it, not users.
                self.system.services[carrier as usize].capacity = f64::INFINITY;
            }
        }
        let start = start.map_or(Law::ZERO, Law::new);
        self.system.guests.insert(at, GuestIs { on, start, stays: service.instances == Some(Instances::Each) });
    }
}
