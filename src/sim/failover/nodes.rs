//! Tracks which nodes take part in a cluster, and which of them reach each other. All partitions share this state.
//!
//! The [`Facts`] say what is truly running. [`Nodes`] derives from them what the cluster makes of each node: a running
//! node is not up if it is fenced, has lost its disk, or lacks a dependency. A node's *agent* is the cluster software
//! on its server, which can outlive the process of the service.

use super::spec::ClusterSpec;
use crate::memory::refill::clone_in_place;
use crate::system::graph::{Id, Table};
use crate::system::{NodeId, NodeSet};
use smallvec::SmallVec;

/// The true state of the nodes, whatever the cluster makes of it.
#[derive(Clone, Default)]
pub struct Facts {
    pub running: NodeSet,
    /// The running nodes whose dependencies are available.
    pub ready: NodeSet,
    /// The running nodes that lack their storage, or another dependency of their host.
    pub without_storage: NodeSet,
    /// The cold standbys that lack a startup dependency.
    pub unable_to_start: NodeSet,
    /// The nodes whose process is dead on a running server, which resets connections.
    pub refusing: NodeSet,
    /// The [`Self::refusing`] nodes whose server stays in the cluster.
    pub with_agent: NodeSet,
    /// The [`Self::refusing`] nodes that all running nodes can tell to have stopped, so that none has to fence them. It
    /// is empty without fencing.
    pub seen_stopped: NodeSet,
    /// The nodes that are down for maintenance.
    pub shut_down: NodeSet,
    /// For each running or refusing node, the other such nodes that it reaches directly, and itself. The set is empty
    /// for any other node.
    pub links: SmallVec<NodeSet, 8>,
}

impl Facts {
    /// Returns the running nodes whose promotion cannot begin.
    pub fn unpromotable(&self) -> NodeSet {
        self.without_storage | self.unable_to_start
    }
}

/// The state of a node as its cluster sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeState {
    Up,
    /// The process is dead, and the agent tries to restart it.
    Restarting,
    Failed,
    /// The node has left cleanly, so the others need no timeout to learn of that.
    ShutDown,
    /// Another node has powered this one off. It stays out until it reaches all members that were not fenced.
    Fenced,
    /// The disk was destroyed. Even when rebuilt, the node stays out until it reaches a primary or is restored.
    Blank,
}

/// The nodes in each [`NodeState`]. The sets are disjoint, and a node in none of them is [`NodeState::Failed`].
#[derive(Clone, Copy, Default)]
struct States {
    up: NodeSet,
    restarting: NodeSet,
    shut_down: NodeSet,
    fenced: NodeSet,
    /// The nodes that were rebuilt without their data. They neither serve nor vote until a primary or a restore admits
    /// them.
    blank: NodeSet,
}

impl States {
    /// Moves nodes to [`NodeState::Failed`], by taking them out of all sets.
    fn fail(&mut self, nodes: NodeSet) {
        for set in [&mut self.up, &mut self.restarting, &mut self.shut_down, &mut self.fenced, &mut self.blank] {
            *set -= nodes;
        }
    }

    /// Returns the states that the facts imply. `alive` are the nodes that could be up, and none of them is blank.
    fn next(self, alive: NodeSet, facts: &Facts, spec: &ClusterSpec) -> Self {
        let unfenced = (alive & spec.members) - self.fenced;
        let may_rejoin = |node: NodeId| !unfenced.is_empty() && facts.links[node.index()].includes(unfenced);
        let fenced = self.fenced - (self.fenced & alive).filter(may_rejoin);
        let restarting = ((self.up | self.restarting) & facts.with_agent) - alive;
        let shut_down = ((self.up & facts.shut_down) | self.shut_down) - alive - restarting;
        Self { up: (spec.all & alive) - fenced, restarting, shut_down, fenced, blank: self.blank }
    }
}

/// The states of all nodes of a cluster, and the links between them.
#[derive(Default)]
pub struct Nodes {
    all: NodeSet,
    /// The state of each node. Unlike the sets below, it also changes between two calls of [`Self::observe`].
    states: States,
    /// When each node last came up.
    returned_at: Table<NodeId, f64>,
    /// For each node, the [`Self::present`] nodes that it reaches, directly or through relays, including itself. The
    /// set is empty for a node that is not present.
    links: SmallVec<NodeSet, 8>,
    running: NodeSet,
    up: NodeSet,
    present: NodeSet,
    ready: NodeSet,
    without_storage: NodeSet,
    refusing: NodeSet,
    seen_stopped: NodeSet,
    /// The members that count as failed only because they all lack a dependency that a copy has. Their cluster knows
    /// nothing of that copy. So the cluster does not stop, and its primary keeps the role unless the copy is promoted.
    paused: NodeSet,
    /// The members that were [`Self::paused`] until the last [`Self::observe`].
    resumed: NodeSet,
    /// Whether no server, dependency or link has failed, so that no repair is to come.
    is_intact: bool,
    /// Whether a node has been fenced since the last [`Self::observe`].
    has_new_fence: bool,
}

clone_in_place!(Nodes {
    all,
    states,
    returned_at,
    links,
    running,
    up,
    present,
    ready,
    without_storage,
    refusing,
    seen_stopped,
    paused,
    resumed,
    is_intact,
    has_new_fence
});

impl Nodes {
    pub fn new(spec: &ClusterSpec) -> Self {
        Self {
            all: spec.all,
            states: States { up: spec.all, ..States::default() },
            returned_at: spec.all.iter().map(|_| f64::NEG_INFINITY).collect(),
            up: spec.all,
            ..Self::default()
        }
    }

    /// Returns the nodes that serve and vote.
    #[inline]
    pub fn up(&self) -> NodeSet {
        self.up
    }

    pub fn running(&self) -> NodeSet {
        self.running
    }

    /// Returns the nodes that are up or restarting.
    pub fn present(&self) -> NodeSet {
        self.present
    }

    /// Returns the nodes that are up and have their dependencies.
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

    pub fn seen_stopped(&self) -> NodeSet {
        self.seen_stopped
    }

    pub fn paused(&self) -> NodeSet {
        self.paused
    }

    pub fn resumed(&self) -> NodeSet {
        self.resumed
    }

    pub fn is_intact(&self) -> bool {
        self.is_intact
    }

    #[inline]
    pub fn state(&self, node: NodeId) -> NodeState {
        use NodeState::{Blank, Failed, Fenced, Restarting, ShutDown, Up};
        for state in [Up, Restarting, ShutDown, Fenced, Blank] {
            if self.in_state(state).contains(node) {
                return state;
            }
        }
        Failed
    }

    #[inline]
    pub fn in_state(&self, state: NodeState) -> NodeSet {
        let States { up, restarting, shut_down, fenced, blank } = self.states;
        match state {
            NodeState::Up => up,
            NodeState::Restarting => restarting,
            NodeState::Failed => self.all - (up | restarting | shut_down | fenced | blank),
            NodeState::ShutDown => shut_down,
            NodeState::Fenced => fenced,
            NodeState::Blank => blank,
        }
    }

    pub fn returned_at(&self, node: NodeId) -> f64 {
        self.returned_at[node]
    }

    /// Returns the nodes that are up and that a node reaches, including itself.
    #[inline]
    pub fn reach(&self, node: NodeId) -> NodeSet {
        self.links(node) & self.up
    }

    /// Returns the nodes in [`Self::reach`], and also the restarting nodes whose agents the node reaches.
    #[inline]
    pub fn links(&self, node: NodeId) -> NodeSet {
        self.links[node.index()]
    }

    /// Returns the nodes whose votes a node can get, provided that they are voters. In some products, the server of a
    /// member votes even while its process is dead.
    #[inline]
    pub fn electorate(&self, node: NodeId, spec: &ClusterSpec) -> NodeSet {
        let able_to_vote = if spec.rules.traits.server_votes { self.up | spec.members } else { self.up };
        self.links(node) & able_to_vote
    }

    /// Moves each node to the state that the facts imply. Returns whether anything changed.
    pub fn observe(&mut self, facts: &Facts, spec: &ClusterSpec, now: f64) -> bool {
        let joined = facts.running - self.in_state(NodeState::Blank);
        let ready = joined & facts.ready;
        // A node that lacks a dependency counts as down, so that another takes over. If every possible primary lacks
        // one, no failover would help, and the nodes stay up. Even then, a node without storage is down if a possible
        // primary has storage.
        let possible_primaries = spec.members | spec.promotable;
        let with_storage = joined - facts.without_storage;
        let alive = if ready.intersects(possible_primaries) {
            ready
        } else if with_storage.intersects(possible_primaries) {
            with_storage
        } else {
            joined
        };
        let stopped = (self.up | self.paused) & spec.members & (joined - alive);
        self.resumed = self.paused & alive;
        self.paused = if alive.intersects(spec.members) { NodeSet::EMPTY } else { stopped };
        self.states = self.states.next(alive, facts, spec);
        let up = self.states.up;
        let present = up | self.states.restarting;

        // `self.up` and the other fields still hold the previous observation, until they have been compared.
        for node in up - self.up {
            self.returned_at[node] = now;
        }
        let have_links_changed = self.update_links(present, facts, spec);
        let has_changed = self.has_new_fence
            || up != self.up
            || ready != self.ready
            || facts.unpromotable() != self.without_storage
            || have_links_changed;
        self.has_new_fence = false;
        self.running = facts.running;
        self.up = up;
        self.present = present;
        self.ready = ready;
        self.without_storage = facts.unpromotable();
        self.refusing = facts.refusing;
        self.seen_stopped = facts.seen_stopped;
        self.is_intact = facts.ready == spec.all && facts.links.iter().all(|&links| links == spec.all);
        has_changed
    }

    /// Recomputes the links between the `present` nodes, and returns whether any has changed.
    fn update_links(&mut self, present: NodeSet, facts: &Facts, spec: &ClusterSpec) -> bool {
        let direct =
            |node: NodeId| if present.contains(node) { facts.links[node.index()] & present } else { NodeSet::EMPTY };
        let needs_relays = spec.rules.quorum.relay && present.iter().any(|node| direct(node) != present);
        if needs_relays || self.links.is_empty() {
            let mut links: SmallVec<NodeSet, 8> = spec.all.iter().map(direct).collect();
            if needs_relays {
                // Copies are not part of the cluster's network, and relay nothing.
                add_relayed_links(&mut links, present - spec.copies);
            }
            let has_changed = links != self.links;
            self.links = links;
            return has_changed;
        }
        let mut has_changed = false;
        for (node, links) in spec.all.iter().zip(self.links.iter_mut()) {
            let reached = direct(node);
            has_changed |= *links != reached;
            *links = reached;
        }
        has_changed
    }

    pub fn fence(&mut self, node: NodeId) {
        if !self.states.blank.contains(node) {
            self.states.fail(NodeSet::only(node));
            self.states.fenced.set(node, true);
            self.has_new_fence = true;
        }
    }

    /// Marks nodes whose disks were destroyed as blank.
    pub fn erase(&mut self, nodes: NodeSet) {
        self.states.fail(nodes);
        self.states.blank |= nodes;
    }

    /// Lets blank or fenced nodes come up at the next [`Self::observe`].
    pub fn admit(&mut self, nodes: NodeSet) {
        self.states.fail(nodes - self.up);
    }
}

/// Adds the links that lead through `relays`, by Warshall's algorithm for the transitive closure.
fn add_relayed_links(links: &mut [NodeSet], relays: NodeSet) {
    for relay in relays {
        let onward = links[relay.index()];
        for reachable in links.iter_mut().filter(|reachable| reachable.contains(relay)) {
            *reachable |= onward;
        }
    }
}
