//! The load that each flow asks of the consumers of backlogs, kept so that an event computes only what it changes.

use crate::refill::clone_in_place;
use crate::system::graph::{BacklogId, FlowId, Graph, Id, PoolId};
use crate::traffic::mix::ByNode;
use crate::traffic::pool::{Cell, Pools};
use crate::traffic::view::Views;
use crate::worklist::Worklist;

/// The load of every flow that is not `stale` is up to date. Sums are always taken anew, so they cannot drift.
pub(in crate::traffic) struct RequestedLoads {
    /// The load on an instance: by consumer in the order of `Graph::consumers`, then by class, then by flow.
    loads: Vec<Vec<f64>>,
    stale: Worklist<FlowId>,
}

clone_in_place!(RequestedLoads { loads, stale });

impl RequestedLoads {
    pub(in crate::traffic) fn new(graph: &Graph) -> Self {
        let pools = graph.consumers.iter().map(|&consumer| &graph.pools[consumer]);
        Self {
            loads: pools.map(|pool| vec![0.0; pool.classes.len() * pool.flows.len()]).collect(),
            stale: Worklist::new(if graph.consumers.is_empty() { 0 } else { graph.flows.len() }),
        }
    }

    /// Marks flows of consumers whose users, shares or serving instances change.
    #[inline]
    pub(in crate::traffic) fn invalidate(&mut self, flows: impl IntoIterator<Item = FlowId>) {
        for flow in flows {
            self.stale.insert(flow);
        }
    }

    /// Brings the loads up to date, and leaves out those of the `active` backlogs until the next call.
    pub(super) fn update(&mut self, active: &[BacklogId], pools: &Pools, views: &Views, graph: &Graph) {
        while let Some(id) = self.stale.pop() {
            let spec = &graph.flows[id];
            self.set(id, graph, |class| {
                let users = requested_users(id, &pools.cells[spec.cells.at(class)], pools);
                let serving = views.targets[spec.targets.at(class)].serving.max(1);
                users * pools.flows[id].weight / f64::from(serving)
            });
        }
        for &id in active.iter().flat_map(|&backlog| &graph.backlogs[backlog].consumers) {
            self.set(id, graph, |_| 0.0);
            self.stale.insert(id);
        }
    }

    fn set(&mut self, flow: FlowId, graph: &Graph, load_of_class: impl Fn(usize) -> f64) {
        let consumer = graph.flows[flow].pool;
        let pool = &graph.pools[consumer];
        let loads = &mut self.loads[position_of(consumer, graph)];
        let position = flow.index() - pool.flows.range().start;
        for class in 0..pool.classes.len() {
            loads[class * pool.flows.len() + position] = load_of_class(class);
        }
    }

    /// The load on an instance of each class of a consumer, as of the last `update`.
    pub(super) fn by_class(&self, consumer: PoolId, graph: &Graph) -> ByNode {
        let by_class = self.loads[position_of(consumer, graph)].chunks(graph.pools[consumer].flows.len());
        by_class.map(|loads| loads.iter().fold(0.0, |sum, load| sum + load)).collect()
    }
}

fn position_of(consumer: PoolId, graph: &Graph) -> usize {
    graph.consumers.binary_search(&consumer).expect("the pool is a consumer")
}

/// The users of a flow who have or want a session on the class of a cell.
pub(super) fn requested_users(id: FlowId, cell: &Cell, pools: &Pools) -> f64 {
    let flow = &pools.flows[id];
    (flow.served + flow.waiting) * cell.share
}
