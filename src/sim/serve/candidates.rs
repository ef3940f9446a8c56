//! Which of the nodes that an operator could promote have their dependencies. Members and copies are alike in this.

use super::Serve;
use super::connectivity::Sites;
use crate::failover::By;
use crate::health::Health;
use crate::storage::DataStage;
use crate::system::{Group, NodeSet, Placement, System, Who};

impl Serve {
    /// Whether an operator has nodes to promote in a partition, but each of them lacks a dependency.
    pub(crate) fn awaits_dependency(&self, group: Group, now: f64, system: &System, health: &Health) -> bool {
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
        let cannot_start = |placement: Placement| self.missing_start_dependency(placement, system, health).is_some();
        nodes.filter(|node| {
            let must_start = rules.standby_is_cold && node != partition.last_primary();
            match system.node(group, node) {
                Who::Instance(instance) => {
                    let placement = health.placement_of(instance, system);
                    self.missing_runtime_dependency(placement, now, system, health).is_some()
                        || (must_start && cannot_start(placement))
                }
                who @ Who::Service(member) => {
                    // Damaged data also stops a member, and its restore may need a primary first.
                    let is_stopped =
                        !self.works(who, system, health) && self.data_stage(rules.service) == DataStage::Good;
                    let mut placements = system.service(member).placements();
                    is_stopped || (must_start && !placements.is_empty() && placements.all(cannot_start))
                }
                Who::Managed => false,
            }
        })
    }
}
