//! Which nodes take part in a cluster, and which reach each other. All partitions share this.

use super::spec::ClusterSpec;
use crate::system::graph::{Id, Table};
use crate::system::{NodeId, NodeSet};
use smallvec::SmallVec;

/// The true state of the nodes, whatever the cluster makes of it.
#[derive(Clone, Default)]
pub struct Facts {
    pub running: NodeSet,
    /// Running nodes whose dependencies are available.
    pub ready: NodeSet,
    /// Running nodes that lack their storage, or another dependency of their host, and cold standbys that lack a
    /// startup dependency.
    pub without_storage: NodeSet,
    /// Nodes whose process is dead on a running server, which resets connections.
    pub refusing: NodeSet,
    /// Nodes that are down for maintenance.
    pub shut_down: NodeSet,
    /// By node: the running or refusing nodes that it reaches directly, including itself. Empty for other nodes.
    pub links: SmallVec<[NodeSet; 8]>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    Up,
    /// Its process is dead, and its agent tries to restart it.
    Restarting,
    Failed,
    /// It has left cleanly, so the others need not detect that.
    ShutDown,
    /// Powered off by another node. It stays out until it reaches all members that were not.
    Fenced,
    /// Its disk was destroyed. Even when rebuilt, it stays out until it reaches a primary or is restored.
    Blank,
}

#[derive(Clone, Default)]
pub struct Nodes {
    states: Table<NodeId, NodeState>,
    /// When each node last came up.
    returned_at: Table<NodeId, f64>,
    /// By node: the `present` nodes that it reaches, directly or through relays, including itself. Empty if it is not
    /// present.
    links: SmallVec<[NodeSet; 8]>,
    up: NodeSet,
    present: NodeSet,
    ready: NodeSet,
    without_storage: NodeSet,
    refusing: NodeSet,
    /// Whether no server, dependency or link has failed, so that no repair is to come.
    is_intact: bool,
    /// Whether a node has been fenced since the last `observe`.
    has_new_fence: bool,
}

impl Nodes {
    pub fn new(spec: &ClusterSpec) -> Self {
        Self {
            states: spec.all.iter().map(|_| NodeState::Up).collect(),
            returned_at: spec.all.iter().map(|_| f64::NEG_INFINITY).collect(),
            up: spec.all,
            ..Self::default()
        }
    }

    /// The nodes that serve and vote.
    #[inline]
    pub fn up(&self) -> NodeSet {
        self.up
    }

    /// The nodes that are up or restarting.
    pub fn present(&self) -> NodeSet {
        self.present
    }

    /// The nodes that are up and have their dependencies.
    #[inline]
    pub fn ready(&self) -> NodeSet {
        self.ready
    }

    pub fn without_storage(&self) -> NodeSet {
        self.without_storage
    }

    #[inline]
    pub fn refusing(&self) -> NodeSet {
        self.refusing
    }

    pub fn is_intact(&self) -> bool {
        self.is_intact
    }

    #[inline]
    pub fn state(&self, node: NodeId) -> NodeState {
        self.states[node]
    }

    pub fn in_state(&self, state: NodeState) -> NodeSet {
        self.states.ids().filter(|&node| self.states[node] == state).collect()
    }

    pub fn returned_at(&self, node: NodeId) -> f64 {
        self.returned_at[node]
    }

    /// The nodes that are up and that a node reaches, including itself.
    #[inline]
    pub fn reach(&self, node: NodeId) -> NodeSet {
        self.links(node) & self.up
    }

    /// `reach`, and the agents of restarting nodes.
    #[inline]
    pub fn links(&self, node: NodeId) -> NodeSet {
        self.links[node.index()]
    }

    /// Moves each node to the state that the facts imply. Returns whether anything changed.
    pub fn observe(&mut self, facts: &Facts, spec: &ClusterSpec, now: f64) -> bool {
        let joined = facts.running - self.in_state(NodeState::Blank);
        let ready = joined & facts.ready;
        // A member with a failed dependency is down, unless all have one: then a failover would not help.
        let alive = if ready.intersects(spec.members) { ready } else { joined };
        let unfenced = (alive & spec.members) - self.in_state(NodeState::Fenced);
        let mut up = NodeSet::EMPTY;
        let mut present = NodeSet::EMPTY;
        for node in spec.all {
            let state = self.next_state(node, alive, unfenced, facts, spec);
            self.states[node] = state;
            up.set(node, state == NodeState::Up);
            present.set(node, matches!(state, NodeState::Up | NodeState::Restarting));
        }

        // `self.up` and the other fields still hold the previous observation, until they have been compared.
        for node in up - self.up {
            self.returned_at[node] = now;
        }
        let links = links_among(present, facts, spec);
        let has_changed = self.has_new_fence
            || up != self.up
            || ready != self.ready
            || facts.without_storage != self.without_storage
            || links != self.links;
        self.has_new_fence = false;
        self.up = up;
        self.present = present;
        self.ready = ready;
        self.without_storage = facts.without_storage;
        self.refusing = facts.refusing;
        self.links = links;
        self.is_intact = facts.ready == spec.all && facts.links.iter().all(|&links| links == spec.all);
        has_changed
    }

    /// `alive` are the nodes that could be up, and `unfenced` the members among them that are not fenced.
    #[inline]
    fn next_state(
        &self,
        node: NodeId,
        alive: NodeSet,
        unfenced: NodeSet,
        facts: &Facts,
        spec: &ClusterSpec,
    ) -> NodeState {
        let is_alive = alive.contains(node);
        let may_rejoin = || is_alive && !unfenced.is_empty() && facts.links[node.index()].includes(unfenced);
        let has_agent = spec.rules.restart_first > 0.0 && facts.refusing.contains(node);
        match self.states[node] {
            NodeState::Blank => NodeState::Blank,
            NodeState::Fenced if !may_rejoin() => NodeState::Fenced,
            _ if is_alive => NodeState::Up,
            NodeState::Up | NodeState::Restarting if has_agent => NodeState::Restarting,
            NodeState::Up if facts.shut_down.contains(node) => NodeState::ShutDown,
            NodeState::ShutDown => NodeState::ShutDown,
            NodeState::Up | NodeState::Restarting | NodeState::Failed | NodeState::Fenced => NodeState::Failed,
        }
    }

    pub fn fence(&mut self, node: NodeId) {
        if self.states[node] != NodeState::Blank {
            self.states[node] = NodeState::Fenced;
            self.has_new_fence = true;
        }
    }

    pub fn erase(&mut self, nodes: NodeSet) {
        for node in nodes {
            self.states[node] = NodeState::Blank;
        }
    }

    /// Lets blank or fenced nodes come up at the next `observe`.
    pub fn admit(&mut self, nodes: NodeSet) {
        for node in nodes - self.up {
            self.states[node] = NodeState::Failed;
        }
    }
}

fn links_among(present: NodeSet, facts: &Facts, spec: &ClusterSpec) -> SmallVec<[NodeSet; 8]> {
    let direct =
        |node: NodeId| if present.contains(node) { facts.links[node.index()] & present } else { NodeSet::EMPTY };
    let mut links: SmallVec<[NodeSet; 8]> = spec.all.iter().map(direct).collect();
    if spec.rules.relay {
        // Warshall's transitive closure. Copies are not part of the cluster's network, and relay nothing.
        for relay in present - spec.copies {
            let onward = links[relay.index()];
            for reachable in links.iter_mut().filter(|reachable| reachable.contains(relay)) {
                *reachable |= onward;
            }
        }
    }
    links
}
