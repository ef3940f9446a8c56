//! Queries on one partition of a cluster. They see the true state, of which each node knows only a part.
//!
//! *Members* can take over automatically, and *copies* are disaster-recovery replicas. A *holder* is a member that
//! stores a replica. A *writer* is a primary whose writes are acknowledged. A primary has *authority* if it may go on:
//! it has quorum, or needs none. A *monitor* is an external voter that watches the members.

use super::member::{Member, Promotion, PromotionCause, Rejoin, Replica, Role, Startup};
use super::nodes::{NodeState, Nodes};
use super::partition::Partition;
use super::quorum::Quorum;
use super::spec::{ClusterSpec, PartitionLayout};
use super::uptime::Uptime;
use super::writes::{WRITE_TOLERANCE_SECONDS, WriteLog};
use crate::bandwidth::Unsent;
use crate::engine::Law;
use crate::moment::order::Clock;
use crate::system::{NodeId, NodeSet, Replication};
use hadr_core::event::Subject;
use hadr_scenario::model::{Diverged, Enough};

/// A running member with writes that its primary lacks.
pub struct DivergedMember {
    pub node: NodeId,
    pub primary: NodeId,
}

/// Read-only access to one partition, together with the nodes and the quorum of its cluster.
#[derive(Clone, Copy)]
pub struct PartitionView<'a> {
    pub spec: &'a ClusterSpec,
    pub layout: &'a PartitionLayout,
    pub(super) nodes: &'a Nodes,
    pub(super) quorum: &'a Quorum,
    pub(super) state: &'a Partition,
    /// The nodes that have no votes, because the primary of the first partition keeps the votes on its side of a cut.
    pub(super) separated: NodeSet,
}

impl<'a> PartitionView<'a> {
    #[inline]
    pub fn up(self) -> NodeSet {
        self.nodes.up()
    }

    /// Returns the nodes that are up and have their dependencies.
    pub fn ready(self) -> NodeSet {
        self.nodes.ready()
    }

    /// Returns the running nodes that lack the storage that a promotion needs, or what a cold standby needs to start.
    pub(crate) fn without_storage(self) -> NodeSet {
        self.nodes.without_storage()
    }

    /// Returns the nodes that run the service or are starting it: the primaries, the last primary, and the nodes whose
    /// promotion is not stalled.
    pub(crate) fn started(self) -> NodeSet {
        let is_stalled =
            |node| matches!(self.member(node).role, Role::Promoting(Promotion { startup: Startup::Stalled, .. }));
        (self.primaries() | self.promoting().filter(|node| !is_stalled(node))).with(self.last_primary())
    }

    /// Returns whether members are running, but all of them lack their storage or what they need to start.
    pub fn awaits_storage(self) -> bool {
        let running = self.up() & self.spec.members;
        !running.is_empty() && self.nodes.without_storage().includes(running)
    }

    /// Returns the nodes whose process is dead on a running server.
    pub fn refusing(self) -> NodeSet {
        self.nodes.refusing()
    }

    pub fn fenced(self) -> NodeSet {
        self.nodes.in_state(NodeState::Fenced)
    }

    /// Returns the nodes that are up and that a node reaches, including itself.
    #[inline]
    pub fn reach(self, node: NodeId) -> NodeSet {
        self.nodes.reach(node)
    }

    #[inline]
    pub fn reaches(self, a: NodeId, b: NodeId) -> bool {
        self.reach(a).contains(b)
    }

    pub fn name(self, node: NodeId) -> &'a str {
        &self.spec.subjects[node].name
    }

    pub fn subject(self, node: NodeId) -> Subject {
        self.spec.subjects[node].clone()
    }

    /// Returns the service, as the subject of an event.
    pub fn service(self) -> Subject {
        Subject::service(&self.spec.name)
    }

    #[inline]
    pub fn member(self, node: NodeId) -> &'a Member {
        &self.state.members[node]
    }

    /// Returns the time from which the heartbeats of a primary count: its promotion, or a random phase for the initial
    /// one.
    pub(super) fn heartbeat_origin(self, node: NodeId, clock: &Clock) -> f64 {
        let promoted_at = self.member(node).promoted_at;
        if promoted_at.is_finite() {
            return promoted_at;
        }
        let every = self.spec.rules.detect.interval;
        clock.timer_phase(self.spec.key_of(self.layout.home()), every) * every - every
    }

    /// Returns whether a node accepts writes, or would if it were up.
    #[inline]
    pub fn is_primary(self, node: NodeId) -> bool {
        self.state.primaries().contains(node)
    }

    /// Returns the primaries that are up. Several mean split brain.
    #[inline]
    pub fn primaries(self) -> NodeSet {
        self.up() & self.state.primaries()
    }

    /// Returns the running primary with the highest term.
    #[inline]
    pub fn primary(self) -> Option<NodeId> {
        self.newest(self.primaries())
    }

    /// Returns the primary that a node follows: the newest one that it reaches, unless it has followed a newer one.
    #[inline]
    pub fn primary_of(self, node: NodeId) -> Option<NodeId> {
        let primary = self.newest((self.primaries() & self.reach(node)).without(node));
        primary.filter(|&primary| self.member(primary).term >= self.member(node).term)
    }

    /// Returns the node with the highest term among some members or copies.
    #[inline]
    pub fn newest(self, nodes: NodeSet) -> Option<NodeId> {
        // Unlike `max_by_key`, this reads no term if there is only one node.
        nodes.iter().max_by(|&a, &b| self.member(a).term.cmp(&self.member(b).term))
    }

    /// Returns the primary of the highest term so far, whatever has become of it.
    pub fn last_primary(self) -> NodeId {
        self.state.last_primary
    }

    /// Returns whether a disaster-recovery copy has taken over. It is then independent of the members and their quorum.
    #[inline]
    pub fn is_detached(self) -> bool {
        self.spec.copies.contains(self.state.last_primary)
    }

    /// Returns the time in which a node applies the log that it has held back. A delayed copy holds none back once
    /// promoted.
    pub(super) fn replay(self, node: NodeId) -> Law {
        if node == self.last_primary() { Law::ZERO } else { self.spec.rules.replay(node) }
    }

    /// Returns whether only an operator can choose another primary.
    #[inline]
    pub fn is_manual(self) -> bool {
        self.spec.rules.promotion.is_manual || self.is_detached() || self.quorum.configured().is_empty()
    }

    /// Returns the nodes that are being promoted.
    pub fn promoting(self) -> NodeSet {
        self.holders_and_copies() & self.state.promoting()
    }

    /// Returns whether an operator is forcing the promotion of a node that this primary does not reach. The simulator
    /// keeps one record of the replicas for both sides, so the old primary must not change it and undo the order.
    pub(super) fn is_being_overridden(self, primary: NodeId) -> bool {
        let is_forced =
            |node| matches!(self.member(node).role, Role::Promoting(Promotion { cause: PromotionCause::Force, .. }));
        (self.promoting() - self.reach(primary)).iter().any(is_forced)
    }

    /// Returns whether a promotion is running, or a switchover waits for its target.
    pub fn is_switching(self) -> bool {
        self.state.switchover.is_some() || !self.promoting().is_empty()
    }

    /// Returns the primaries whose writes are acknowledged.
    #[inline]
    pub fn writers(self) -> NodeSet {
        self.state.data.writers
    }

    /// Returns the replicas that are catching up in no useful order, and so hold a mixture of old and new blocks.
    pub fn inconsistent_copies(self, now: f64) -> NodeSet {
        (self.spec.members | self.spec.copies).filter(|node| {
            let member = self.member(node);
            match member.replica {
                Replica::CatchingUp(_) => !self.spec.rules.data.resyncs_in_order,
                Replica::Current(_) => member.has_unordered_backlog && member.backlog.at(now) > 0.0,
                _ => false,
            }
        })
    }

    /// Returns the writers that have clients.
    pub fn writers_with_clients(self) -> NodeSet {
        self.state.data.used
    }

    /// Returns whether clients are writing.
    pub fn is_in_use(self) -> bool {
        !self.state.data.used.is_empty()
    }

    /// Returns the standbys that serve in degraded mode.
    #[inline]
    pub fn degraded(self) -> NodeSet {
        self.state.degraded
    }

    /// Returns whether users are being moved, which degrades service.
    #[inline]
    pub fn is_moving(self) -> bool {
        self.state.is_moving
    }

    /// Returns the members that store a replica, intact or not.
    #[inline]
    pub fn holders(self) -> NodeSet {
        self.state.holders
    }

    /// Returns the holders and the copies.
    #[inline]
    pub fn holders_and_copies(self) -> NodeSet {
        self.state.holders | self.spec.copies
    }

    /// Returns whether a replica gets the writes of a primary with no more than its usual lag.
    pub fn receives_writes(self, node: NodeId, primary: NodeId) -> bool {
        let member = self.member(node);
        matches!(member.replica, Replica::Current(source) if source == primary)
            && member.backlog == Unsent::NONE
            && self.state.data.is_flowing
    }

    /// Returns whether a replica follows a primary, however far behind, and has no writes that the primary lacks.
    pub(crate) fn is_following(self, node: NodeId, primary: NodeId) -> bool {
        let source = match self.member(node).replica {
            Replica::Current(source) => source,
            Replica::CatchingUp(progress) if !progress.is_reseed => progress.primary,
            _ => return false,
        };
        source == primary && self.log().lacks(primary, node) <= WRITE_TOLERANCE_SECONDS
    }

    pub fn has_data(self, node: NodeId) -> bool {
        self.member(node).replica.has_data()
    }

    /// Returns the nodes that were destroyed, and have not got their data or their membership back.
    pub fn empty(self) -> NodeSet {
        (self.holders_and_copies() - self.remote()).filter(|node| !self.has_data(node))
            | self.nodes.in_state(NodeState::Blank)
    }

    /// Returns the holders that have no data because nothing replicates it to their site. They vote, and can be
    /// restored onto.
    pub fn remote(self) -> NodeSet {
        if !self.spec.rules.data.stays_in_one_site {
            return NodeSet::EMPTY;
        }
        self.holders().filter(|node| self.member(node).replica == Replica::Absent)
    }

    /// Returns the holders that are known to be unfit for reads and for a switchover.
    pub fn behind(self) -> NodeSet {
        self.holders().filter(|node| self.member(node).replica.is_behind())
    }

    /// Returns whether a member that has returned is about to get its replica back.
    pub(crate) fn is_returning_replica(self) -> bool {
        let planned = self.primary().and_then(|primary| match &self.member(primary).role {
            Role::Primary(timers) => timers.placement.purpose(),
            _ => None,
        });
        planned.is_some_and(|holders| (holders - self.holders()).intersects(self.layout.holders))
    }

    /// Returns the running members that wait for an operator to discard their writes.
    pub fn diverged(self) -> impl Iterator<Item = DivergedMember> {
        let diverged = (self.holders() & self.up()).filter(|node| self.member(node).replica == Replica::Diverged);
        diverged.iter().filter_map(move |node| Some(DivergedMember { node, primary: self.primary_of(node)? }))
    }

    /// Returns the in-sync set as a node knows it, and its version as the term and the number of changes in that term.
    #[inline]
    pub fn in_sync(self, node: NodeId) -> (NodeSet, (u32, u32)) {
        let known = self.state.in_sync.get(node);
        (known.members, (known.version.term, known.version.changes))
    }

    /// Returns the members of the in-sync set as a node knows it.
    #[inline]
    pub fn in_sync_members(self, node: NodeId) -> NodeSet {
        self.state.in_sync.get(node).members
    }

    pub fn log(self) -> &'a WriteLog {
        &self.state.data.log
    }

    /// Returns the periods in which a member has worked, in chronological order. There are none for an instance, for a
    /// member that has had no writes, and in the annual estimate.
    pub(crate) fn uptime(self, node: NodeId) -> impl DoubleEndedIterator<Item = Uptime> {
        self.state.data.uptime.of(node)
    }

    /// Returns the time of the last write that a member had at an earlier `time`, or `time` itself if [`Self::uptime`]
    /// has no period until then.
    pub(crate) fn log_end_at(self, node: NodeId, time: f64) -> f64 {
        let latest = self.uptime(node).rfind(|uptime| uptime.from <= time);
        latest.map_or(time, |uptime| uptime.log_end_at(time.min(uptime.to)))
    }

    /// Returns whether the writes that the primary lacks are lost for good. They are if there is only one primary, and
    /// no replica has writes that are yet to be merged.
    pub(crate) fn is_settled(self) -> bool {
        let Some(primary) = self.primary() else { return false };
        if self.primaries().len() != 1 {
            return false;
        }
        let has_own_writes = |node| self.has_data(node) && self.log().lacks(primary, node) > WRITE_TOLERANCE_SECONDS;
        self.spec.rules.data.diverged != Diverged::Merged || !self.holders_and_copies().iter().any(has_own_writes)
    }

    /// Returns the seconds of writes that new primaries lacked.
    pub fn missing_writes(self) -> f64 {
        self.state.data.missing
    }

    /// Returns the most seconds of writes that were lost because they were only in memory.
    pub fn lost_from_memory(self) -> f64 {
        if self.memory_losses() > 0 { self.spec.rules.data.unflushed } else { 0.0 }
    }

    /// Returns the [`Self::lost_from_memory`] and the writes that never reached the primary, or 0 if no write was lost
    /// from memory.
    pub fn lost_with_memory(self) -> f64 {
        if self.memory_losses() == 0 {
            return 0.0;
        }
        self.lost_from_memory() + self.primary().map_or(0.0, |primary| self.log().lost(primary))
    }

    /// Returns how often writes were lost because they were only in memory.
    pub(crate) fn memory_losses(self) -> u32 {
        self.state.data.memory_losses
    }

    /// Returns the nodes whose process is running, whether or not they take part in the cluster.
    pub fn running(self) -> NodeSet {
        self.nodes.running()
    }

    /// Returns the nodes that are down for maintenance.
    pub fn shut_down(self) -> NodeSet {
        self.nodes.in_state(NodeState::ShutDown)
    }

    /// Returns the seconds so far with several writers.
    pub fn split_brain(self) -> f64 {
        self.state.data.split_brain
    }

    /// Returns whether all members have stopped, and are too few to restart.
    pub fn is_stopped(self) -> bool {
        self.quorum.is_stopped()
    }

    /// Returns the voters whose votes count now.
    pub fn counted(self) -> NodeSet {
        self.quorum.counted()
    }

    /// Returns the voters that a dynamic, shrinking or forced quorum does not count now.
    pub fn uncounted(self) -> NodeSet {
        self.quorum.configured() - self.counted()
    }

    #[inline]
    fn electorate(self, node: NodeId) -> NodeSet {
        self.nodes.electorate(node, self.spec)
    }

    /// Returns the votes that a node can get.
    #[inline]
    pub fn votes(self, node: NodeId) -> NodeSet {
        if self.separated.contains(node) { NodeSet::EMPTY } else { self.electorate(node) & self.quorum.counted() }
    }

    #[inline]
    pub fn votes_needed(self) -> u32 {
        self.quorum.needed(self.spec)
    }

    /// Returns whether a node has quorum. A copy is not part of the quorum, and always counts as having it.
    #[inline]
    pub fn has_quorum(self, node: NodeId) -> bool {
        self.spec.copies.contains(node) || self.has_present_quorum(node) || self.has_former_quorum(node)
    }

    /// Returns whether a member has enough of the votes that count now.
    #[inline]
    pub(super) fn has_present_quorum(self, node: NodeId) -> bool {
        !self.separated.contains(node) && self.quorum.is_met(self.electorate(node), self.spec)
    }

    /// Returns whether a running claimant has quorum by the votes that counted before quorum was forced elsewhere,
    /// among nodes that cannot have heard of that.
    #[inline]
    pub(super) fn has_former_quorum(self, node: NodeId) -> bool {
        self.quorum.is_former_quorum(self.reach(node), self.spec) && (self.state.claimants() & self.up()).contains(node)
    }

    /// Returns the votes that would count if a primary reconfigured the quorum.
    pub fn recounted(self, primary: NodeId) -> NodeSet {
        self.quorum.recounted(primary, self.electorate(primary), self.spec)
    }

    /// Returns whether a primary may go on, and change the in-sync set: it has quorum, or needs none.
    pub fn has_authority(self, primary: NodeId) -> bool {
        let rules = &self.spec.rules;
        self.has_quorum(primary)
            || rules.quorum.step_down.is_infinite()
            || rules.promotion.is_manual
            || self.is_irreplaceable(primary)
    }

    /// Returns whether a primary may go on alone, because the voters have recorded that none of its replicas is in
    /// sync, and so none could replace it. All external voters must have that record, since the primary may have had
    /// its quorum from a replica that was catching up.
    fn is_irreplaceable(self, primary: NodeId) -> bool {
        let informed = (self.quorum.configured() - self.spec.members).with(primary);
        self.spec.rules.quorum.continues_alone
            && informed.iter().all(|node| self.in_sync_members(node) == NodeSet::only(primary))
    }

    /// Returns whether a primary may add replicas to the in-sync set. A primary that goes on alone must be able to tell
    /// the voters, because it needs their votes again once it has a replica.
    pub(super) fn may_add_replicas(self, primary: NodeId) -> bool {
        let reaches_monitor = || !self.spec.rules.quorum.needs_monitor || !self.monitors(primary).is_empty();
        !self.is_irreplaceable(primary) || (self.has_quorum(primary) && reaches_monitor())
    }

    /// Returns the external voters that a member reaches, even if a dynamic quorum does not count them. In a cluster
    /// with an observer, the last primary may also use a standby as its monitor.
    pub(super) fn monitors(self, node: NodeId) -> NodeSet {
        let others = (self.reach(node) & self.quorum.configured()).without(node);
        if self.spec.rules.quorum.has_observer && node == self.last_primary() {
            others
        } else {
            others - self.spec.members
        }
    }

    /// Returns the log-only copy with the newest writes that a node reaches, if the node lacks them.
    pub(super) fn log_source(self, node: NodeId) -> Option<NodeId> {
        let sources = (self.reach(node) & self.spec.rules.copies.log_only).filter(|source| self.has_data(source));
        let mut newest = node;
        for source in sources {
            if self.log().is_behind(newest, source) {
                newest = source;
            }
        }
        if newest == node { None } else { Some(newest) }
    }

    /// Returns the holders that store a primary's writes as they are made, including itself.
    pub(super) fn acknowledgers(self, primary: NodeId) -> NodeSet {
        let is_current = |node| self.member(node).replica == Replica::Current(primary);
        let current = (self.reach(primary) & self.holders()).filter(is_current);
        current | (self.spec.volume(primary) & self.holders())
    }

    /// Returns the holders with which a node could write once they have caught up, including itself.
    pub fn reachable_holders(self, node: NodeId) -> NodeSet {
        (self.reach(node) | self.spec.volume(node)) & self.holders()
    }

    /// Returns whether a write on these nodes satisfies `at_least`, and has a majority if it needs one.
    pub fn is_write_quorum(self, acknowledgers: NodeSet) -> bool {
        let rules = &self.spec.rules;
        let Some(Replication::Synchronous { wait_for, at_least, .. }) = rules.data.replication else { return true };
        // Nodes that have not heard of a forced quorum go by the earlier votes.
        let (write_quorum, votes) = match self.quorum.former_votes(acknowledgers) {
            Some(votes) => (self.holders(), votes),
            None => (self.state.write_quorum, self.quorum.counted()),
        };
        let majority = rules.write_majority(write_quorum.len(), votes.len());
        let lacks_majority = wait_for == Enough::Majority && (acknowledgers & write_quorum).len() < majority;
        acknowledgers.len() >= at_least && !lacks_majority
    }

    /// Returns whether the writes of a primary are acknowledged.
    pub(super) fn can_write(self, primary: NodeId) -> bool {
        if self.has_returned_without_authority(primary) || !self.has_enough_members(primary) {
            return false;
        }
        let Some(Replication::Synchronous { wait_for, .. }) = self.spec.rules.data.replication else { return true };
        if self.spec.copies.contains(primary) {
            return true;
        }
        let acknowledgers = self.acknowledgers(primary);
        let awaited = self.in_sync_members(primary).without(primary) - self.departed(primary);
        if !self.is_write_quorum(acknowledgers) {
            return false;
        }
        let have_all_answered = acknowledgers.includes(awaited);
        match wait_for {
            Enough::Majority => true,
            Enough::All => have_all_answered && !self.awaits_witness(primary),
            // Others can answer for an unresponsive replica, provided that it can be dropped from the in-sync set.
            Enough::Count(count) => {
                have_all_answered
                    || (self.can_spare(awaited - acknowledgers, awaited, count) && self.may_drop_at_once(primary))
            }
        }
    }

    /// Returns the nodes that have shut down, and that a primary drops in the same instant. Writes do not wait for that
    /// decision, since even an interruption of no length would end the users' sessions.
    fn departed(self, primary: NodeId) -> NodeSet {
        let mut shut_down = self.shut_down();
        // With fencing, the primary first has to fence a node that it cannot see to have stopped.
        if self.spec.rules.promotion.fencing.is_some() {
            shut_down &= self.nodes.seen_stopped();
        }
        if !shut_down.is_empty() && self.has_authority(primary) { shut_down } else { NodeSet::EMPTY }
    }

    /// Returns whether a write gets `count` acknowledgments from the `awaited` replicas, although some of them are
    /// `silent`.
    pub(super) fn can_spare(self, silent: NodeSet, awaited: NodeSet, count: u32) -> bool {
        (awaited - silent).len() >= count && !silent.intersects(self.state.synchronous)
    }

    /// Returns whether a node reaches the `min_available` members of its service. A copy needs no others.
    #[inline]
    pub(crate) fn has_enough_members(self, node: NodeId) -> bool {
        let needed = self.spec.rules.quorum.min_available;
        needed <= 1
            || self.spec.copies.contains(node)
            || (self.reach(node) & self.spec.members & self.ready()).len() >= needed
    }

    /// Returns the nodes that could serve reads: the members while there are enough of them, and the readable copies
    /// with data.
    pub(crate) fn readable(self) -> NodeSet {
        let is_running = |node| self.up().contains(node);
        let members = self.spec.members.filter(|node| !is_running(node) || self.has_enough_members(node));
        members | self.spec.rules.copies.readable.filter(|copy| self.has_data(copy))
    }

    /// Returns whether a primary is back from a failure and has no authority. Such a primary must not serve even in the
    /// instant before it resigns, since that would let its dependents start.
    fn has_returned_without_authority(self, primary: NodeId) -> bool {
        let role = &self.member(primary).role;
        matches!(role, Role::Primary(timers) if timers.rejoin == Some(Rejoin::AfterFailure))
            && !self.has_authority(primary)
    }

    /// Returns whether writes wait until an unresponsive witness has been removed from the membership.
    fn awaits_witness(self, primary: NodeId) -> bool {
        let witnesses = self.quorum.counted() - self.spec.members;
        self.spec.rules.writes_to_all_voters()
            && !self.reach(primary).includes(witnesses)
            && self.has_present_quorum(primary)
    }

    /// Returns the in-sync replicas that a primary does not reach, and may not drop because the monitor finds them
    /// healthy.
    pub(crate) fn kept_by_monitor(self, primary: NodeId) -> NodeSet {
        if !self.spec.rules.monitor_decides() || self.spec.rules.data.drop_lagging_after.is_some() {
            return NodeSet::EMPTY;
        }
        let unreached = (self.in_sync_members(primary) & self.up()) - self.reach(primary);
        unreached.filter(|replica| !self.monitors(replica).is_empty())
    }

    /// Returns whether a primary may drop a replica that could still be running. With fencing, that is safe only if
    /// every possible quorum hears of the drop, so the primary needs a majority.
    pub(super) fn may_drop_at_once(self, primary: NodeId) -> bool {
        match self.spec.rules.promotion.fencing {
            Some(_) => self.has_quorum(primary) && 2 * self.votes_needed() > self.quorum.counted().len(),
            None => self.has_authority(primary),
        }
    }

    /// Returns whether the partition has a running timer, a promotion or a catch-up.
    pub(super) fn has_timers(self) -> bool {
        self.holders_and_copies().iter().any(|node| {
            let Member { role, replica, .. } = self.member(node);
            role.next_due() < f64::INFINITY
                || matches!(role, Role::Promoting(_))
                || matches!(replica, Replica::CatchingUp(_))
        })
    }
}
