//! Whether instances have their disks. A running service may tolerate their loss, but nothing can be started from them,
//! backed up from them or restored onto them.

use super::Serve;
use crate::health::{Boot, Health};
use crate::moment::order::{Moment, Order};
use crate::system::{Level, Placement, Service, Site, System};

impl Serve {
    /// A storage if a site cannot use it, or else a storage below that one which is down.
    pub(super) fn unusable_storage(
        &self,
        storage: Option<Service>,
        from: Site,
        system: &System,
        health: &Health,
    ) -> Option<Service> {
        let storage = storage?;
        if self.level(storage, from, system, health) == Level::Nothing {
            return Some(storage);
        }
        system.with_storage(storage).find(|&layer| self.level[layer] == Level::Nothing)
    }

    /// A service for lack of which the instances of a placement have no disks: their storage, or one without which their
    /// hosts do not work.
    pub(crate) fn missing_disks(&self, placement: Placement, system: &System, health: &Health) -> Option<Service> {
        let spec = system.placement(placement);
        if let Some(storage) = self.unusable_storage(system.storage_at(placement), spec.site, system, health) {
            return Some(storage);
        }
        let hosts = spec.hosts.filter(|&hosts| self.fine(hosts) == Level::Nothing)?;
        let mut needs = system.placement(hosts).needs.iter().enumerate();
        let (_, need) = needs.find(|(index, need)| !need.limits && self.lacks(hosts, *index).is_some())?;
        self.options(need).next()
    }

    /// Whether a service is down, and has disks in none of its placements.
    pub(super) fn is_without_disks(&self, service: Service, system: &System, health: &Health) -> bool {
        let spec = system.service(service);
        self.level[service] == Level::Nothing
            && spec.members.is_empty()
            && spec.placements().all(|placement| self.missing_disks(placement, system, health).is_some())
    }

    /// Orders each start to run or to wait, if it does not do so already.
    #[inline]
    pub(super) fn steer_boots(&self, at: &mut Moment, system: &System, health: &Health) {
        for (instance, boot) in health.boots() {
            match self.missing_disks(health.placement_of(instance, system), system, health) {
                Some(needs) if boot != Boot::Stalled => at.orders.push(Order::StallBoot(instance, needs)),
                None if boot != Boot::Running => at.orders.push(Order::RunBoot(instance)),
                _ => {}
            }
        }
    }
}
