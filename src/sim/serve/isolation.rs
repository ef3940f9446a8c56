//! Primaries that run, but that no user can reach, and the members by which an operator can replace them.

use super::Serve;
use super::callers::{Callers, UserPaths};
use super::connectivity::Sites;
use crate::failover::PartitionView;
use crate::health::Health;
use crate::system::graph::{IdSet, PoolId, UserGroupId};
use crate::system::{Group, NodeId, NodeSet, Service, Site, System};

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
        let lacking =
            (partition.stores() & partition.spec.members).filter(|node| !self.works(sites.who(node), system, health));
        if lacking.is_empty() {
            return false;
        }
        let unready = self.running_standbys(partition, sites) & lacking;
        !self.reached_instead(unready, group, system, health).is_empty() && !self.is_isolated(group, system, health)
    }

    /// The services that users may reach by other callers since this instant: all those of any user group that calls a
    /// changed service.
    pub(crate) fn services_on_changed_paths(&self, system: &System) -> IdSet<Service> {
        let graph = &system.graph;
        if !self.newly_repointed.is_empty() {
            return (0..system.services.len() as Service).collect();
        }
        let mut services: IdSet<Service> = self.changed().iter().copied().collect();
        let mut groups: IdSet<UserGroupId> = IdSet::default();
        for service in services.iter() {
            for flow in graph.pools[PoolId(service)].flows.iter() {
                groups.insert(graph.flows[flow].group);
            }
        }
        for group in groups.iter() {
            for &flow in &graph.groups[group].flows {
                services.insert(graph.flows[flow].pool.0);
            }
        }
        services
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
        if !health.has_network_split() {
            return Sites::of(self.clusters.of(group).spec(), system, health);
        }
        self.failback_sites_in_split(group, &UserPaths::new(self, system, health), system, health)
    }

    /// Takes the partitions whose failback is held no longer out of `held`.
    pub(crate) fn take_released(&self, held: &mut Vec<Group>, system: &System, health: &Health) -> Vec<Group> {
        if !health.has_network_split() {
            return std::mem::take(held);
        }
        let paths = UserPaths::new(self, system, health);
        let is_released = |group: &mut Group| {
            !self.partition(*group).is_failback_held(&self.failback_sites_in_split(*group, &paths, system, health))
        };
        held.extract_if(.., is_released).collect()
    }

    fn failback_sites_in_split<'a>(
        &self,
        group: Group,
        paths: &UserPaths,
        system: &'a System,
        health: &'a Health,
    ) -> Sites<'a> {
        let sites = Sites::of(self.clusters.of(group).spec(), system, health);
        let partition = self.partition(group);
        let home = partition.layout.home();
        let Some(primary) = partition.primary().filter(|&primary| primary != home && partition.has_operator()) else {
            return sites;
        };
        let service = partition.spec.rules.service;
        let is_reached =
            |node: NodeId| paths.has_user(service, Callers::Possible, |from| health.can_reach(from, sites.site(node)));
        let strands_users = !is_reached(home) && is_reached(primary);
        if strands_users { sites.with_unreached(NodeSet::only(home)) } else { sites }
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
