//! Primaries that run, but that no user can reach, and the members by which an operator can replace them.

use super::Serve;
use super::callers::{Callers, has_user};
use super::connectivity::Sites;
use crate::failover::PartitionView;
use crate::health::Health;
use crate::system::{Group, NodeSet, Site, System};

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
        if self.has_user_of_primary(group, system, health) {
            return NodeSet::EMPTY;
        }
        ready_standbys(partition, sites).filter(|node| {
            has_user(service, Callers::Present, |from| self.answers(partition.spec, node, from, sites), system, health)
        })
    }

    /// Whether a partition has a primary that its operator should replace.
    pub(crate) fn is_isolated(&self, group: Group, system: &System, health: &Health) -> bool {
        !self.replacements(group, system, health).is_empty()
    }

    /// Whether the operator could promote a member that the callers at a site reach, but leaves the primary where it
    /// is, because some user reaches it.
    pub(crate) fn stays_for_other_users(&self, group: Group, from: Site, system: &System, health: &Health) -> bool {
        let partition = self.partition(group);
        let sites = Sites::new(group, system, health);
        partition.has_operator()
            && ready_standbys(partition, sites).iter().any(|node| self.answers(partition.spec, node, from, sites))
            && self.has_user_of_primary(group, system, health)
    }

    fn has_user_of_primary(&self, group: Group, system: &System, health: &Health) -> bool {
        let partition = self.partition(group);
        let sites = Sites::new(group, system, health);
        let reaches_primary = |from| {
            partition.primaries().iter().any(|primary| self.answers(partition.spec, primary, from, sites))
                || self.writer(partition, from, sites, health).is_some()
        };
        has_user(partition.spec.rules.service, Callers::Possible, reaches_primary, system, health)
    }
}

/// The members that an operator could promote at once.
fn ready_standbys(partition: PartitionView, sites: Sites) -> NodeSet {
    (partition.called_candidates(&sites) & partition.spec.members & partition.ready()) - partition.primaries()
}
