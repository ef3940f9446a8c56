//! The state of a partition in the form of release 0.2, which callers reach through the public fields of `Trial`.
//!
//! These are copies: the simulation never reads them. Nodes are numbered by their rank in the partition, and a set of
//! nodes has one bit for each.

use super::detector::{Detector, Detectors};
use super::member;
use super::view::PartitionView;
use super::writes::WriteLog;
use crate::moment::order::Moment;
use crate::system::{Group, GroupSpec, Node, NodeId, NodeSet, System};
use hadr_scenario::model::Diverged;

type Nodes = u64;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    Follows,
    Leads,
    Stopped,
}

#[derive(Clone)]
pub struct Member {
    pub role: Role,
    pub term: u32,
    pub since: f64,
}

#[derive(Clone, Default)]
pub struct Led {
    pub members: Vec<Member>,
    pub holders: Nodes,
    pub behind: Nodes,
    pub voters: Nodes,
    pub counted: Nodes,
    pub left_out: Nodes,
    pub stopped: bool,
    pub lists: Vec<(u32, Nodes)>,
    pub limited: Nodes,
    pub claims: Nodes,
    pub resigned: Nodes,
    pub refuse: Nodes,
    pub fenced: Nodes,
    pub awake: Nodes,
    pub reach: Vec<Nodes>,
    pub writers: Nodes,
    pub copies: Copies,
    pub two_led: f64,
    pub missing: f64,
    /// By node: the votes that it can get.
    votes: Vec<Nodes>,
    /// By node: the votes that would count if it reconfigured the quorum.
    recounted: Vec<Nodes>,
    with_quorum: Nodes,
    with_authority: Nodes,
    with_replicas: Nodes,
}

fn has(nodes: Nodes, node: Node) -> bool {
    NodeSet(nodes).contains(NodeId(node))
}

impl Led {
    pub(crate) fn of(view: PartitionView, at: &Moment) -> Self {
        let ranks = |nodes: NodeSet| nodes.iter().map(|node| NodeId(view.layout.rank[node])).collect::<NodeSet>().0;
        let order = &view.layout.preference;
        let data_nodes = view.spec.data_nodes();
        let with_role = |is: fn(&member::Role) -> bool| ranks(data_nodes.filter(|node| is(&view.member(node).role)));
        let member = |&node: &NodeId| {
            let member = view.member(node);
            let role = match member.role {
                member::Role::Suspended { .. } => Role::Stopped,
                _ if member.role.claims() => Role::Leads,
                _ => Role::Follows,
            };
            Member { role, term: member.term, since: view.heartbeat_origin(node, at) }
        };
        let list = |&node: &NodeId| {
            let (members, (term, change)) = view.in_sync(node);
            // Release 0.2 packs a version into one number, and counts terms from 0.
            let version = (term - 1) << 16 | change;
            (version, ranks(members))
        };
        let configured = view.quorum.configured();
        let counted = view.quorum.counted();
        Self {
            members: order[..data_nodes.len() as usize].iter().map(member).collect(),
            holders: ranks(view.holders()),
            behind: ranks(view.behind() | view.remote()),
            voters: ranks(configured),
            counted: ranks(counted),
            left_out: if view.spec.rules.recounts() { 0 } else { ranks(configured - counted) },
            stopped: view.is_stopped(),
            lists: order.iter().map(list).collect(),
            limited: ranks(view.degraded()),
            claims: with_role(|role| matches!(role, member::Role::Restarting { .. })),
            resigned: with_role(|role| matches!(role, member::Role::Released)),
            refuse: ranks(view.refusing()),
            fenced: ranks(view.fenced()),
            awake: ranks(view.up()),
            reach: order.iter().map(|&node| ranks(view.nodes.links(node))).collect(),
            writers: ranks(view.writers()),
            copies: Copies { log: view.log().clone(), order: order.clone() },
            two_led: view.split_brain(),
            missing: view.missing_writes(),
            votes: order.iter().map(|&node| ranks(view.votes(node))).collect(),
            recounted: order.iter().map(|&node| ranks(view.recounted(node))).collect(),
            with_quorum: ranks(view.spec.all.filter(|node| view.has_quorum(node))),
            with_authority: ranks(view.spec.all.filter(|node| view.has_authority(node))),
            with_replicas: ranks(view.spec.all.filter(|node| view.are_enough(view.reachable_holders(node)))),
        }
    }

    pub fn start(&mut self, spec: &GroupSpec, _views: usize) {
        let voters = spec.voters.iter().copied().map(NodeId).collect::<NodeSet>().0;
        let member = |node| Member { role: if node == 0 { Role::Leads } else { Role::Follows }, term: 1, since: 0.0 };
        let members = (0..spec.members + spec.copies).map(member).collect();
        let nodes = spec.nodes.len();
        let lists = vec![(0, spec.holders); nodes];
        let reach = vec![0; nodes];
        *self = Self {
            members,
            holders: spec.holders,
            voters,
            counted: voters,
            lists,
            reach,
            votes: vec![0; nodes],
            recounted: vec![0; nodes],
            ..Self::default()
        };
        self.copies.start(self.members.len());
    }

    pub fn votes(&self, node: Node) -> Nodes {
        self.votes[usize::from(node)]
    }

    pub fn dynamic(&self, leader: Node) -> Nodes {
        self.recounted[usize::from(leader)]
    }

    pub fn needed(&self, spec: &GroupSpec) -> u32 {
        spec.votes_needed(self.counted.count_ones())
    }

    pub fn has_votes(&self, _: &GroupSpec, node: Node) -> bool {
        has(self.with_quorum, node)
    }

    pub fn goes_on(&self, _: &GroupSpec, leader: Node) -> bool {
        has(self.with_authority, leader)
    }

    pub fn has_copies(&self, _: &GroupSpec, node: Node) -> bool {
        has(self.with_replicas, node)
    }

    pub fn reaches(&self, a: Node, b: Node) -> bool {
        has(self.reach[usize::from(a)], b)
    }

    pub fn leads(&self, node: Node) -> bool {
        self.members.get(usize::from(node)).is_some_and(|member| member.role == Role::Leads)
    }

    pub fn leaders(&self) -> impl Iterator<Item = Node> {
        NodeSet(self.awake).iter().map(|node| node.0).filter(|&node| self.leads(node))
    }

    pub fn leader_of(&self, node: Node) -> Option<Node> {
        let near = self.leaders().filter(|&leader| leader != node && self.reaches(node, leader));
        near.max_by_key(|&leader| self.members[usize::from(leader)].term)
    }

    pub fn newest(&self) -> Node {
        let claimants = (0..).zip(&self.members).filter(|(_, member)| member.role != Role::Follows);
        claimants.max_by_key(|(_, member)| member.term).map_or(0, |(node, _)| node)
    }

    pub fn is_apart(&self, spec: &GroupSpec, node: Node, leader: Node) -> bool {
        spec.diverged == Diverged::Manual && self.copies.lacks(leader.into(), node.into()) > 1e-6
    }

    pub fn apart(&self, spec: &GroupSpec) -> impl Iterator<Item = (Node, Node)> {
        let pairs = NodeSet(self.awake & self.behind).iter().filter_map(|node| Some((node.0, self.leader_of(node.0)?)));
        pairs.filter(|&(node, leader)| self.is_apart(spec, node, leader))
    }
}

#[derive(Clone, Default)]
pub struct Copies {
    log: WriteLog,
    order: Vec<NodeId>,
}

impl Copies {
    pub fn start(&mut self, members: usize) {
        self.log.reset(members);
        self.order = (0..members as Node).map(NodeId).collect();
    }

    pub fn write(&mut self, leader: usize, term: u32, from: f64, to: f64) {
        self.log.write(self.order[leader], term, from, to);
    }

    pub fn follow(&mut self, standby: usize, leader: usize, then: f64) {
        self.log.follow(self.order[standby], self.order[leader], then);
    }

    pub fn merge(&mut self, standby: usize, leader: usize) {
        self.log.merge(self.order[standby], self.order[leader]);
    }

    pub fn hand_over(&mut self, from: usize, to: usize) {
        self.log.copy(self.order[from], self.order[to]);
    }

    pub fn lacks(&self, member: usize, other: usize) -> f64 {
        self.log.lacks(self.order[member], self.order[other])
    }

    pub fn is_behind(&self, member: usize, other: usize) -> bool {
        self.log.is_behind(self.order[member], self.order[other])
    }

    pub fn lost(&self, member: usize) -> f64 {
        self.log.lost(self.order[member])
    }
}

#[derive(Clone, Copy, Debug)]
pub struct Listener {
    pub leader: Node,
    pub term: u32,
    pub lost: bool,
    pub heard: f64,
    detector: Detector,
}

impl Listener {
    pub fn misses(&self) -> bool {
        self.detector.confirms_failure()
    }

    pub fn is_calm(&self) -> bool {
        self.detector.sees_primary()
    }
}

#[derive(Clone, Default)]
pub struct Listeners {
    pub groups: Vec<Vec<Listener>>,
    detectors: Vec<Detectors>,
}

impl Listeners {
    pub fn new(system: &System) -> Self {
        let groups = system.groups.iter().map(|group| vec![Self::INITIAL; group.nodes.len()]).collect();
        Self { groups, detectors: Vec::new() }
    }

    const INITIAL: Listener =
        Listener { leader: 0, term: 1, lost: false, heard: 0.0, detector: Detector::hearing(NodeId(0), 1, 0.0) };

    pub fn start(&mut self) {
        for listeners in &mut self.groups {
            listeners.fill(Self::INITIAL);
        }
        self.detectors.clear();
    }

    pub(crate) fn project(&mut self, group: Group, view: PartitionView, detectors: Detectors) {
        let listener = |&node: &NodeId| {
            let detector @ Detector { primary, term, suspects, heard_at, .. } = detectors[node];
            Listener { leader: view.layout.rank[primary], term, lost: suspects, heard: heard_at, detector }
        };
        let index = group as usize;
        let count = self.groups.len().max(index + 1);
        self.groups.resize_with(count, Vec::new);
        self.detectors.resize_with(count, Detectors::default);
        self.groups[index] = view.layout.preference.iter().map(listener).collect();
        self.detectors[index] = detectors;
    }

    pub(crate) fn update(&mut self, group: Group, view: PartitionView, at: &mut Moment) -> bool {
        let mut detectors = self.detectors.get(group as usize).cloned().unwrap_or_default();
        if detectors.is_empty() {
            detectors.reset(view.layout.home());
        }
        let has_changed = detectors.update(view, group, at);
        self.project(group, view, detectors);
        has_changed
    }
}

/// Why a partition has no primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stage {
    Undetected,
    Deciding,
    Switching,
    Repair,
}
