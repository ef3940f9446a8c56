//! Primaries that run, but that no user can reach, and the members by which an operator can replace them.

use super::Serve;
use super::callers::{Callers, has_user};
use super::connectivity::Sites;
use crate::health::Health;
use crate::system::{Group, NodeSet, System};

impl Serve {
    /// If no user reaches a primary of a partition: the members that some user reaches, and that its operator could
    /// promote. A primary that is about to step down needs no replacement yet.
    pub(crate) fn replacements(&self, group: Group, system: &System, health: &Health) -> NodeSet {
        if !health.has_network_split() {
            return NodeSet::EMPTY;
        }
        let partition = self.partition(group);
        if !partition.has_operator() || !partition.primary().is_some_and(|primary| partition.has_authority(primary)) {
            return NodeSet::EMPTY;
        }
        let service = partition.spec.rules.service;
        let sites = Sites::new(group, system, health);
        let reaches_primary = |from| {
            partition.primaries().iter().any(|primary| self.answers(partition.spec, primary, from, sites))
                || self.writer(partition, from, sites, health).is_some()
        };
        if has_user(service, Callers::Possible, reaches_primary, system, health) {
            return NodeSet::EMPTY;
        }
        let candidates = partition.called_candidates(&sites) & partition.spec.members & partition.ready();
        (candidates - partition.primaries()).filter(|node| {
            has_user(service, Callers::Present, |from| self.answers(partition.spec, node, from, sites), system, health)
        })
    }

    /// Whether a partition has a primary that its operator should replace.
    pub(crate) fn is_isolated(&self, group: Group, system: &System, health: &Health) -> bool {
        !self.replacements(group, system, health).is_empty()
    }
}
