//! Which of the nodes that an operator could promote have their dependencies. Members and copies are alike in this.

use super::Serve;
use super::connectivity::Sites;
use crate::failover::By;
use crate::health::Health;
use crate::storage::DataStage;
use crate::system::{Group, NodeSet, Placement, Service, System, Who};

impl Serve {
    /// Whether an operator has nodes to promote in a partition, but each of them lacks a dependency.
    pub(crate) fn awaits_dependency(&self, group: Group, now: f64, system: &System, health: &Health) -> bool {
        if self.awaits_replacement(group, system, health) {
            return true;
        }
        let partition = self.partition(group);
        let candidates = if partition.primaries().is_empty() {
            partition.called_candidates(&Sites::new(group, system, health))
        } else {
            partition.up() & partition.spec.members
        };
        !candidates.is_empty() && self.lacking_dependency(candidates, group, now, system, health) == candidates
    }

    /// If a partition has no primary, and only some of its candidates lack a dependency: the others. Otherwise empty.
    pub(crate) fn preferred_candidates(&self, group: Group, now: f64, system: &System, health: &Health) -> NodeSet {
        let partition = self.partition(group);
        if !partition.primaries().is_empty() {
            return NodeSet::EMPTY;
        }
        let candidates = partition.candidates(By::Operator, &Sites::new(group, system, health));
        let lacking = self.lacking_dependency(candidates, group, now, system, health);
        if lacking.is_empty() { NodeSet::EMPTY } else { candidates - lacking }
    }

    /// Those of `nodes` that lack something which they need to run, or, if they are cold, to start.
    fn lacking_dependency(&self, nodes: NodeSet, group: Group, now: f64, system: &System, health: &Health) -> NodeSet {
        let partition = self.partition(group);
        let rules = &partition.spec.rules;
        nodes.filter(|node| {
            let who = system.node(group, node);
            let must_start = rules.standby_is_cold && node != partition.last_primary();
            if must_start && self.blocked_start(who, system, health).is_some() {
                return true;
            }
            match who {
                Who::Instance(instance) => {
                    let placement = health.placement_of(instance, system);
                    self.missing_runtime_dependency(placement, now, system, health).is_some()
                }
                // Damaged data also stops a member, and its restore may need a primary first.
                Who::Service(_) => {
                    !self.works(who, system, health) && self.data_stage(rules.service) == DataStage::Good
                }
                Who::Managed => false,
            }
        })
    }

    /// Those of `nodes` that are cold in all partitions from `first` on, and lack a startup dependency.
    pub(super) fn unable_to_start(&self, nodes: NodeSet, first: Group, system: &System, health: &Health) -> NodeSet {
        let cluster = self.clusters.of(first);
        let mut blocked = (nodes & cluster.spec().data_nodes())
            .filter(|node| self.blocked_start(system.node(first, node), system, health).is_some());
        if !blocked.is_empty() {
            for partition in cluster.views() {
                blocked -= partition.started();
            }
        }
        blocked
    }

    /// If a cold standby or spare can start in none of its placements: the first, and the dependency that it lacks.
    pub(crate) fn blocked_start(&self, who: Who, system: &System, health: &Health) -> Option<(Placement, Service)> {
        let blocked =
            |placement: Placement| Some((placement, self.missing_start_dependency(placement, system, health)?));
        match who {
            Who::Instance(instance) => blocked(health.placement_of(instance, system)),
            Who::Service(service) => {
                let mut placements = system.service(service).placements();
                let first = blocked(placements.next()?)?;
                placements.all(|placement| blocked(placement).is_some()).then_some(first)
            }
            Who::Managed => None,
        }
    }
}
