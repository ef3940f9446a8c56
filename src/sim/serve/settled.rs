//! Spares a service the evaluations that can change nothing.
//!
//! `Health` lists its changes until the instant ends, so every pass queues the services that they concern again.

use super::Serve;
use crate::health::Health;
use crate::system::graph::IdSet;
use crate::system::shortcuts::Shortcut;
use crate::system::{Service, System};

/// The services whose last evaluation was in this instant and changed nothing. `Serve::touch` takes a service out, and
/// any further change of `Health` takes out all.
#[derive(Clone, Default)]
pub(super) struct Settled {
    services: IdSet<Service>,
    /// `Health::change_count` at these evaluations.
    health_changes: usize,
}

impl Settled {
    #[inline]
    pub fn clear(&mut self) {
        self.services.clear();
    }

    #[inline]
    pub fn insert(&mut self, service: Service) {
        self.services.insert(service);
    }

    #[inline]
    pub fn remove(&mut self, service: Service) {
        self.services.remove(service);
    }

    /// Call it before the queued services are evaluated.
    #[inline]
    pub fn follow(&mut self, health: &Health) {
        if self.health_changes != health.change_count() {
            self.health_changes = health.change_count();
            self.services.clear();
        }
    }
}

impl Serve {
    /// Whether an evaluation of a service would change nothing.
    #[inline]
    pub(super) fn is_settled(&self, service: Service, system: &System, health: &Health) -> bool {
        if !self.settled.services.contains(service) {
            return false;
        }
        // Each of these makes the evaluation read something that can change without a `touch`.
        let spec = system.service(service);
        let is_coupled = system.has_bandwidths
            || !spec.members.is_empty()
            || spec.partitions.len() > 1
            || self.storage.is_restoring(service);
        let is_outdated = |group| {
            let cluster = self.clusters.of(group);
            cluster.is_outdated(cluster.spec().partition(group))
                || (!self.partly_reached.is_empty() && self.has_outdated_clients(group, system, health))
        };
        !is_coupled && !spec.partitions.clone().any(is_outdated) && system.shortcuts.take(Shortcut::SettledServices)
    }

    /// `notify` for a service that is settled, and so has nothing new for those that it queues.
    pub(super) fn notify_again(&mut self, service: Service, system: &System) {
        let settled = std::mem::take(&mut self.settled);
        self.notify(service, system);
        self.settled = settled;
    }
}
