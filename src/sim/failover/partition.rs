//! The state of one partition, and the transitions of its roles.
//!
//! A partition is a share of a service's data with a primary of its own. A *claimant* is a node that takes itself for
//! that primary, even while it is suspended or down. A *term* numbers the reign of a primary, as in Raft. Each node
//! keeps its own version of the *in-sync set*, the members that have all acknowledged writes, so nodes that do not
//! reach each other can disagree.

use super::by_node::{Grouped, Sparse};
use super::member::{Member, PrimaryTimers, Promotion, PromotionCause, Rejoin, Replica, ReplicaBacklog, Role};
use super::nodes::{NodeState, Nodes};
use super::spec::{ClusterSpec, PartitionLayout};
use super::timing::Scheduler;
use super::uptime::UptimeLog;
use super::writes::WriteLog;
use crate::bandwidth::Unsent;
use crate::journal::ClusterWait;
use crate::memory::refill::clone_in_place;
use crate::system::{NodeId, NodeSet};
use hadr_core::debug_check;

/// The roles, replicas and writes of one partition.
#[derive(Default)]
pub(super) struct Partition {
    /// The state of each member and copy. Only [`Self::set_role`] changes a role.
    pub members: Sparse<Member>,
    /// The in-sync set that each node knows, voters included.
    pub in_sync: Grouped<InSyncSet>,
    /// The highest term in which each node has voted, or whose promotion it has seen begin.
    pub voted: Grouped<u32>,
    /// When the last election round of each node began.
    pub round: Grouped<f64>,
    /// The members that store a replica, intact or not.
    pub holders: NodeSet,
    /// The holders of which a write needs a majority. An excluded holder counts again once it has caught up.
    pub write_quorum: NodeSet,
    /// The members that may be the synchronous standbys, if the product names its synchronous standbys. If the set has
    /// more members than a write waits for, each rule assumes the worst choice among them.
    pub synchronous: NodeSet,
    /// The nodes for whose role [`Role::claims`] holds, running or not.
    claimants: NodeSet,
    /// The suspended primaries. This set and its two neighbors repeat the roles because, with thousands of partitions,
    /// reading [`Self::members`] would miss the cache.
    suspended: NodeSet,
    /// The nodes that are being promoted.
    promoting: NodeSet,
    /// The primary of the highest term so far.
    pub last_primary: NodeId,
    pub last_term: u32,
    /// Whether an operator has promoted [`Self::last_primary`], and so made sure that no earlier primary resumes.
    pub was_forced: bool,
    /// The target of an ordered switchover, while the switchover waits for that target to catch up.
    pub switchover: Option<NodeId>,
    /// The time of the failback check or window that is awaited.
    pub failback_check: f64,
    /// Whether people know that the first member is sick. It is kept only while the default failback could apply.
    pub is_home_sick: bool,
    /// When each recent automatic failover stops counting toward `max_failovers`.
    pub recent_failovers: Vec<f64>,
    /// The standbys that have been down or without quorum since they last reached their primary.
    pub isolated: NodeSet,
    /// The replicas that have been down since they were last current.
    pub missed_while_down: NodeSet,
    /// The standbys that serve in degraded mode.
    pub degraded: NodeSet,
    /// Whether users are being moved, which degrades service.
    pub is_moving: bool,
    pub data: WriteState,
    /// The nodes that were up at the last refresh.
    pub seen_up: NodeSet,
    /// The cluster's epoch at the last refresh.
    pub seen_epoch: u64,
    /// Whether a change has been applied since the last refresh.
    pub is_dirty: bool,
}

clone_in_place!(Partition {
    members,
    in_sync,
    voted,
    round,
    holders,
    write_quorum,
    synchronous,
    claimants,
    suspended,
    promoting,
    last_primary,
    last_term,
    was_forced,
    switchover,
    failback_check,
    is_home_sick,
    recent_failovers,
    isolated,
    missed_while_down,
    degraded,
    is_moving,
    data,
    seen_up,
    seen_epoch,
    is_dirty,
});

/// The members that have every acknowledged write. Of two sets, the one with the higher version is right.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct InSyncSet {
    pub version: InSyncVersion,
    pub members: NodeSet,
}

/// The version of an [`InSyncSet`]. A later version compares greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct InSyncVersion {
    /// The term of the primary that wrote the set.
    pub term: u32,
    /// The number of changes to the set in that term.
    pub changes: u32,
}

/// The last write that a primary has acknowledged.
#[derive(Clone, Copy, Default)]
pub(super) struct LastWrite {
    pub primary: NodeId,
    pub time: f64,
    /// The replicas that may have acknowledged it, apart from those on the volume of the primary.
    pub replicas: NodeSet,
    /// The nodes whose acknowledgment counts.
    pub awaited: NodeSet,
    /// How many acknowledgments the write needed.
    pub needed: u32,
}

/// Who writes, and what has been written.
#[derive(Default)]
pub(super) struct WriteState {
    pub log: WriteLog,
    pub last_write: LastWrite,
    /// The primaries whose writes are acknowledged.
    pub writers: NodeSet,
    /// The writers that have clients.
    pub used: NodeSet,
    /// Whether replication runs. It may depend on a file store.
    pub is_flowing: bool,
    /// The time up to which the writes are in [`Self::log`].
    pub recorded_until: f64,
    /// Whether the last primary has quorum, and so keeps the voters informed of its position.
    pub is_reporting: bool,
    /// The time up to which the voters know of the writes.
    pub reported_until: f64,
    /// The total seconds so far during which the partition has had several writers.
    pub split_brain: f64,
    /// The seconds of writes that new primaries lacked.
    pub missing: f64,
    /// The nodes that have stopped since there last was a writer to copy from. It is tracked only where writes can be
    /// unflushed.
    pub restarted: NodeSet,
    /// The replicas that have acknowledged every write, and have not stopped since. It is tracked only where writes can
    /// be unflushed.
    pub remembering: NodeSet,
    /// The latest [`Self::writers`] that were not empty. It is tracked only where writes can be unflushed.
    pub last_writers: NodeSet,
    /// How often a node has become the writer without the writes that were only in memory.
    pub memory_losses: u32,
    /// The holders that are up and have their dependencies.
    pub working: NodeSet,
    /// The periods in which the members have worked. It is kept only for members that are services.
    pub uptime: UptimeLog,
}

clone_in_place!(WriteState {
    log,
    last_write,
    writers,
    used,
    is_flowing,
    recorded_until,
    is_reporting,
    reported_until,
    split_brain,
    missing,
    restarted,
    remembering,
    last_writers,
    memory_losses,
    working,
    uptime,
});

impl Partition {
    /// Puts the partition into its initial state, keeping its allocations.
    pub fn reset(&mut self, spec: &ClusterSpec, layout: &PartitionLayout) {
        let home = layout.home();
        let Self { mut members, data: WriteState { mut log, .. }, .. } = std::mem::take(self);
        members.reset(Member {
            role: Role::Standby,
            replica: Replica::Absent,
            backlog: Unsent::NONE,
            has_unordered_backlog: false,
            term: 1,
            promoted_at: f64::NEG_INFINITY,
        });
        let has_data = |node: NodeId| !spec.rules.data.stays_in_one_site || spec.rules.same_site(node.0, home.0);
        let replicas = layout.holders.filter(has_data);
        for node in replicas | spec.copies {
            members[node].replica = Replica::Current(home);
        }
        log.reset(spec.data_nodes().len() as usize);
        log.ignore(spec.members - layout.holders);
        *self = Self {
            members,
            in_sync: Grouped::new(
                spec.all,
                InSyncSet { version: InSyncVersion { term: 1, changes: 0 }, members: replicas },
            ),
            voted: Grouped::new(spec.all, 1),
            round: Grouped::new(spec.all, f64::NEG_INFINITY),
            holders: layout.holders,
            write_quorum: layout.holders,
            last_primary: home,
            last_term: 1,
            failback_check: f64::NEG_INFINITY,
            data: WriteState { log, ..WriteState::default() },
            seen_up: spec.all,
            is_dirty: true,
            ..Self::default()
        };
        self.set_role(home, Role::primary(None));
    }

    #[inline]
    pub fn claimants(&self) -> NodeSet {
        self.claimants
    }

    /// Returns the nodes that accept writes, or would if they were up.
    #[inline]
    pub fn primaries(&self) -> NodeSet {
        self.claimants - self.suspended
    }

    #[inline]
    pub fn promoting(&self) -> NodeSet {
        self.promoting
    }

    fn set_role(&mut self, node: NodeId, role: Role) {
        self.is_dirty |= self.claimants.contains(node) != role.claims();
        self.claimants.set(node, role.claims());
        self.suspended.set(node, matches!(role, Role::Suspended { .. }));
        self.promoting.set(node, matches!(role, Role::Promoting(_)));
        self.members[node].role = role;
    }

    /// Returns the timers of a node that is primary.
    pub fn timers(&mut self, node: NodeId) -> Option<&mut PrimaryTimers> {
        if let Role::Primary(timers) = &mut self.members[node].role { Some(timers) } else { None }
    }

    /// Ends the timers of nodes that have gone down, and marks the primaries that have returned.
    pub fn track_nodes(&mut self, nodes: &Nodes, spec: &ClusterSpec, scheduler: &mut Scheduler) {
        let toggled = (self.seen_up - nodes.up()) | (nodes.up() - self.seen_up);
        self.seen_up = nodes.up();
        // A restarting primary may change its state while it stays down.
        let affected = toggled | (self.claimants - nodes.up());
        for node in affected & self.members.stored() {
            let state = nodes.state(node);
            let resumes = nodes.resumed().contains(node) && self.primaries().contains(node);
            if resumes || matches!(self.members[node].role, Role::Restarting { .. }) {
                self.track_restart(node, state);
            } else if toggled.contains(node) {
                self.track_failure_or_return(node, state, spec, scheduler);
            }
        }
    }

    /// Ends the restart of a primary when its process is back, or when its cluster agent has failed too.
    fn track_restart(&mut self, node: NodeId, state: NodeState) {
        match state {
            NodeState::Restarting => {}
            NodeState::Up => self.set_role(node, Role::primary(Some(Rejoin::AfterRestart))),
            _ => self.set_role(node, Role::primary(None)),
        }
    }

    /// Ends the timers of a node that has gone down or come up. A claimant keeps its claim, and any other node becomes
    /// a standby.
    fn track_failure_or_return(
        &mut self,
        node: NodeId,
        state: NodeState,
        spec: &ClusterSpec,
        scheduler: &mut Scheduler,
    ) {
        let role = match (&self.members[node].role, state) {
            (Role::Primary(_), NodeState::Up) => Role::primary(Some(Rejoin::AfterFailure)),
            (Role::Primary(_), NodeState::Restarting) => Role::Restarting {
                until: scheduler
                    .wake_at(scheduler.clock.now + spec.rules.promotion.restart_first, ClusterWait::RestartFirst),
            },
            (Role::Primary(_), _) => Role::primary(None),
            (Role::Suspended { .. }, _) => Role::suspended(),
            _ => Role::Standby,
        };
        self.set_role(node, role);
    }

    pub fn stand_for_election(&mut self, node: NodeId, due: f64) {
        debug_check!(matches!(self.members[node].role, Role::Standby));
        self.set_role(node, Role::Candidate { due });
    }

    /// Makes a candidate a standby again.
    pub fn withdraw(&mut self, node: NodeId) {
        if matches!(self.members[node].role, Role::Candidate { .. }) {
            self.set_role(node, Role::Standby);
        }
    }

    pub fn begin_promotion(&mut self, node: NodeId, promotion: Promotion, observers: NodeSet) {
        self.raise_votes(observers, promotion.term);
        self.set_role(node, Role::Promoting(promotion));
    }

    /// Records that these voters have seen a term, unless they know a higher one.
    pub fn raise_votes(&mut self, voters: NodeSet, term: u32) {
        self.voted.set(voters & self.voted.nodes_with(|voted| voted < term), term);
    }

    pub fn abort_promotion(&mut self, node: NodeId) {
        if matches!(self.members[node].role, Role::Promoting(_)) {
            self.set_role(node, Role::Standby);
        }
    }

    pub fn promote(&mut self, node: NodeId, term: u32, now: f64) {
        let is_forced =
            matches!(self.members[node].role, Role::Promoting(Promotion { cause: PromotionCause::Force, .. }));
        if term >= self.last_term {
            let stays_forced = self.was_forced && node == self.last_primary;
            self.was_forced = is_forced || stays_forced;
            self.last_primary = node;
            self.last_term = term;
        }
        self.set_role(node, Role::primary(None));
        let member = &mut self.members[node];
        member.replica = Replica::Current(node);
        member.backlog = Unsent::NONE;
        member.term = term;
        member.promoted_at = now;
        self.degraded.set(node, false);
    }

    pub fn suspend(&mut self, node: NodeId) {
        if matches!(self.members[node].role, Role::Primary(_)) {
            self.set_role(node, Role::suspended());
        }
    }

    pub fn resume(&mut self, node: NodeId) {
        if matches!(self.members[node].role, Role::Suspended { .. }) {
            self.set_role(node, Role::primary(None));
        }
    }

    /// Makes a primary a standby. Its backlog is unknown until it reaches its successor.
    pub fn demote(&mut self, node: NodeId, now: f64) {
        let is_restarting = matches!(self.members[node].role, Role::Restarting { .. });
        self.set_role(node, if is_restarting { Role::Released } else { Role::Standby });
        let replica = &mut self.members[node].replica;
        if matches!(replica, Replica::Current(_)) {
            *replica = Replica::Stale(ReplicaBacklog::unknown(now));
        }
    }

    pub fn erase(&mut self, node: NodeId) {
        self.set_role(node, Role::Standby);
        let replica = &mut self.members[node].replica;
        if *replica != Replica::Absent {
            *replica = Replica::Empty;
        }
    }

    /// Gives a new version of the in-sync set to its primary and to the other nodes in `recipients`. A recipient keeps
    /// the set that it has if that is newer, or if the recipient is a claimant itself.
    pub fn publish(&mut self, primary: NodeId, members: NodeSet, recipients: NodeSet) {
        let term = self.members[primary].term;
        let known = self.in_sync.get(primary).version;
        let changes = if known.term == term { known.changes + 1 } else { 0 };
        let version = InSyncVersion { term, changes };
        self.in_sync.set(NodeSet::only(primary), InSyncSet { version, members });
        self.share_in_sync(primary, recipients);
    }

    /// Lets each node that is up pass its in-sync set on to the nodes that it reaches.
    pub fn exchange_in_sync(&mut self, nodes: &Nodes) {
        let recipients = nodes.present() - self.claimants;
        let Some(oldest) = self.in_sync.among(recipients).map(|group| group.value.version).min() else { return };
        // The exchange changes nothing unless a running node knows a newer set than some recipient.
        let better_informed = self.in_sync.nodes_with(|known| known.version > oldest);
        if better_informed.intersects(nodes.up()) {
            for node in nodes.up() {
                self.share_in_sync(node, nodes.links(node));
            }
        }
    }

    /// Gives the in-sync set of one node to those `recipients` that have an older one and do not claim to be primary.
    pub fn share_in_sync(&mut self, from: NodeId, recipients: NodeSet) {
        let sent = self.in_sync.get(from);
        let outdated = self.in_sync.nodes_with(|known| known.version < sent.version);
        self.in_sync.set((recipients - self.claimants) & outdated, sent);
    }
}
