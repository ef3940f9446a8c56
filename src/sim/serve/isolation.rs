//! Primaries that run, but that no user can reach, and the members by which an operator can replace them.

use super::Serve;
use super::callers::{Callers, UserPaths};
use super::connectivity::Sites;
use crate::failover::PartitionView;
use crate::health::Health;
use crate::system::{Group, NodeSet, Site, System};

impl Serve {
    /// If no user reaches a primary of a partition: the members that some user reaches, and that its operator could
    /// promote. A primary that is about to step down needs no replacement yet.
    pub(crate) fn replacements(&self, group: Group, system: &System, health: &Health) -> NodeSet {
        if !self.may_be_isolated(group, health) {
            return NodeSet::EMPTY;
        }
        let standbys = ready_standbys(self.partition(group), Sites::new(group, system, health));
        self.reached_instead(standbys, group, system, health)
    }

    /// Whether no user reaches a primary of a partition, and all members that could replace it lack a dependency.
    pub(crate) fn awaits_replacement(&self, group: Group, system: &System, health: &Health) -> bool {
        if !self.may_be_isolated(group, health) {
            return false;
        }
        let partition = self.partition(group);
        let sites = Sites::new(group, system, health);
        let standbys = self.running_standbys(partition, sites) & partition.spec.members;
        let unready = standbys.filter(|node| !self.works(sites.who(node), system, health));
        !self.reached_instead(unready, group, system, health).is_empty() && !self.is_isolated(group, system, health)
    }

    /// Whether the network is split, and a partition has an operator and a primary that is going to stay.
    fn may_be_isolated(&self, group: Group, health: &Health) -> bool {
        if !health.has_network_split() {
            return false;
        }
        let partition = self.partition(group);
        partition.has_operator() && partition.primary().is_some_and(|primary| partition.has_authority(primary))
    }

    /// Those of `standbys` that some user reaches. Empty if one reaches a primary.
    fn reached_instead(&self, standbys: NodeSet, group: Group, system: &System, health: &Health) -> NodeSet {
        let paths = UserPaths::new(self, system, health);
        if standbys.is_empty() || paths.has_user_of_primary(group) {
            return NodeSet::EMPTY;
        }
        let spec = self.partition(group).spec;
        let sites = Sites::new(group, system, health);
        standbys.filter(|node| {
            paths.has_user(spec.rules.service, Callers::Present, |from| self.answers(spec, node, from, sites))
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
            && UserPaths::new(self, system, health).has_user_of_primary(group)
    }

    /// The `Sites` by which to decide on a failback. It is held back by the same rule by which a primary is replaced, so
    /// that neither undoes the other.
    #[inline]
    pub(crate) fn failback_sites<'a>(&self, group: Group, system: &'a System, health: &'a Health) -> Sites<'a> {
        let sites = Sites::of(self.clusters.of(group).spec(), system, health);
        if !health.has_network_split() {
            return sites;
        }
        let partition = self.partition(group);
        let home = partition.layout.home();
        let Some(primary) = partition.primary().filter(|&primary| primary != home && partition.has_operator()) else {
            return sites;
        };
        let paths = UserPaths::new(self, system, health);
        let service = partition.spec.rules.service;
        sites.with_unreached(NodeSet::only(home).with(primary).filter(|node| {
            !paths.has_user(service, Callers::Possible, |from| health.can_reach(from, sites.site(node)))
        }))
    }

    /// The members and copies that an operator could promote if they had their dependencies.
    pub(super) fn running_standbys(&self, partition: PartitionView, sites: Sites) -> NodeSet {
        (partition.stores() - partition.primaries()).filter(|node| {
            partition.has_data(node)
                && self.is_running(partition.spec, node, sites)
                && partition.may_be_forced(node, &sites).is_ok()
        })
    }
}

/// The members that an operator could promote at once.
fn ready_standbys(partition: PartitionView, sites: Sites) -> NodeSet {
    (partition.called_candidates(&sites) & partition.spec.members & partition.ready()) - partition.primaries()
}
