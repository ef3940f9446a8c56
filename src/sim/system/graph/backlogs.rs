//! The queues in front of entry points, and the pools that consume from them.

use super::{FlowId, Graph, Id, PoolId, PoolKind, UserGroupId};
use crate::ordering::SharedSort;
use crate::scenario::model::Scenario;

pub(crate) struct BacklogSpec {
    pub group: UserGroupId,
    /// The most work that waits, and the most that leaves per second. Either can be infinite.
    pub limit: f64,
    pub drain: f64,
    /// The flows to its entry points, or on to their members. Their pools have instances.
    pub consumers: Vec<FlowId>,
}

pub(super) fn add(graph: &mut Graph, scenario: &Scenario) {
    for (group, name) in scenario.users.keys().enumerate() {
        let Some(backlog) = scenario.backlog_of(name) else { continue };
        let group = UserGroupId::new(group);
        let consumers = consumers(group, graph);
        graph.consumers.extend(consumers.iter().map(|&flow| graph.flows[flow].pool));
        // The rates of a queue are constant between events, so a sign-in ramp has to come in steps.
        for &flow in &graph.groups[group].flows {
            graph.pools[graph.flows[flow].pool].feeds_load_dependent = true;
        }
        let limit = backlog.limit.as_ref().and_then(|limit| limit.most).unwrap_or(f64::INFINITY);
        let drain = backlog.drain.as_ref().map_or(f64::INFINITY, |drain| drain.value);
        graph.groups[group].has_backlog = true;
        graph.backlogs.push(BacklogSpec { group, limit, drain, consumers });
    }
    graph.load_dependent.extend(&graph.consumers);
    for pools in [&mut graph.consumers, &mut graph.load_dependent] {
        pools.shared_sort();
        pools.dedup();
    }
}

fn consumers(group: UserGroupId, graph: &Graph) -> Vec<FlowId> {
    let mut edges = vec![graph.entries[graph.groups[group].entries.at(0)].edge];
    let mut flows = Vec::new();
    while let Some(edge) = edges.pop() {
        for route in &graph.routes[graph.edges[edge].routes] {
            if !flows.contains(&route.to) {
                flows.push(route.to);
                let members =
                    graph.branches[graph.flows[route.to].branches].iter().filter(|branch| branch.spot.is_none());
                edges.extend(members.map(|branch| branch.edges.at(0)));
            }
        }
    }
    flows.retain(|&flow| !matches!(graph.pools[graph.flows[flow].pool].kind, PoolKind::Members(_)));
    flows
}

impl Graph {
    /// Whether a pool takes work from a backlog.
    #[inline]
    pub fn is_consumer(&self, pool: PoolId) -> bool {
        !self.consumers.is_empty() && self.consumers.binary_search(&pool).is_ok()
    }
}
