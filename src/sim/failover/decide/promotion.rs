//! The promotion of a node, from its start to its completion.
//!
//! The node queries and fences the former primary if it must, starts up if it is cold, and then takes the role: by
//! itself, or by hand if that attempt fails. [`Decider::begin_promotion`] samples all of this at once and sets the
//! timers. [`Decider::advance_promotion`] handles them, and at the last one issues [`Change::Promote`] or
//! [`Change::AbortPromotion`].

use super::Decider;
use crate::engine::{Law, Purpose, stream};
use crate::failover::member::{Promotion, PromotionCause, Role, Startup};
use crate::failover::nodes::NodeState;
use crate::failover::timing::RoleTimer;
use crate::failover::view::PartitionView;
use crate::journal::ClusterWait;
use crate::moment::attempts::Action;
use crate::moment::change::Change;
use crate::system::{NodeId, NodeSet};
use hadr_core::event::EventKind;

/// The last step of a promotion, in which the node takes the role.
struct RoleChange<'a> {
    duration: &'a Law,
    /// The label of that wait in the journal.
    wait: ClusterWait,
}

impl Decider<'_> {
    /// Starts to promote a node. The new term is the first of the node's own terms that is at least `lowest_term`.
    pub(super) fn begin_promotion(&mut self, node: NodeId, lowest_term: u32, cause: PromotionCause) {
        let now = self.now;
        let term = self.view().own_term(node, lowest_term);
        let observers = self.view().reach(node);
        let startup = self.startup_of(node);
        let mut promotion = Promotion { term, due: f64::INFINITY, cause, fencing: RoleTimer::default(), startup };
        if startup == Startup::Stalled {
            return self.partition().begin_promotion(node, promotion, observers);
        }

        let succeeds = self.attempt_promotion(node);
        let view = self.view();
        let former = self.known_primary(node);
        let role_change = self.role_change(node, former, cause, succeeds);
        let wait = role_change.wait;
        let startup_seconds =
            if startup == Startup::Starting { self.environment.start_time(node, self.scheduler.clock) } else { 0.0 };
        let key = stream(view.spec.key_of(node), Purpose::Promotion);
        let replay_key = stream(view.spec.key_of(node), Purpose::Replay);
        let replay_seconds = self.scheduler.clock.sample(&view.replay(node), replay_key);
        // The journal names a copy by its position among the copies, which follow the members.
        let replay = ClusterWait::Replay(node.0.saturating_sub(view.spec.rules.members));
        let work_share = self.scheduler.clock.work_share(view.spec.rules.service);
        let work_seconds = work_share * self.scheduler.clock.sample(role_change.duration, key);
        let mut duration = work_seconds + startup_seconds + replay_seconds;

        // The query for the status of the former primary and its fencing come before the other steps, and delay them.
        let status_seconds = if cause == PromotionCause::Vote { self.status_time(node, former) } else { 0.0 };
        duration += status_seconds;
        let mut fenced_at = now + status_seconds;
        // An operator knows that a server is destroyed, but the other nodes cannot tell.
        let is_known_gone = cause != PromotionCause::Vote && self.view().nodes.state(former) == NodeState::Blank;
        if !is_known_gone && let Some(fencing_seconds) = self.fencing_time(node, former) {
            fenced_at += fencing_seconds;
            promotion.fencing.start(former, fenced_at, ClusterWait::Fencing, &mut self.scheduler);
            duration += fencing_seconds;
        }
        if !succeeds {
            self.scheduler.clock.attempts.delay_by(duration);
        }

        if duration > 0.0 {
            self.log(|view| EventKind::PromotionBegun { is_manual: !succeeds }.of(view.subject(node)));
            promotion.due = self.scheduler.wake_after([
                (now + status_seconds, ClusterWait::Status),
                (fenced_at, ClusterWait::Fencing),
                (fenced_at + startup_seconds, ClusterWait::ColdStart),
                (fenced_at + startup_seconds + replay_seconds, replay),
                (now + duration, wait),
            ]);
        } else {
            // `due` stays infinite, so that `advance_promotion` does not issue the change a second time.
            self.issue(Change::Promote { node, term });
        }
        self.partition().begin_promotion(node, promotion, observers);
    }

    /// Returns how a node takes the role from the `former` primary: by itself if its attempt `succeeds`, or else by
    /// hand.
    fn role_change(&self, node: NodeId, former: NodeId, cause: PromotionCause, succeeds: bool) -> RoleChange<'_> {
        let view = self.view();
        let rules = &view.spec.rules;
        if !succeeds {
            return RoleChange { duration: &rules.promotion.manual_duration, wait: ClusterWait::ManualPromotion };
        }
        let is_member = view.spec.members.contains(node);
        if let Some(duration) = &rules.promotion.switchover_duration
            && cause == PromotionCause::Plan
            && (is_member || rules.copies.inherit_switchover)
        {
            return RoleChange { duration, wait: ClusterWait::Switchover };
        }
        // In some products, the promotion time is only a timeout for the former primary. An answer makes it needless.
        let is_only_timeout = rules.traits.promotion_is_timeout && is_member;
        if is_only_timeout && (former == node || self.gets_answer(node, former)) {
            return RoleChange { duration: &Law::ZERO, wait: ClusterWait::Promotion };
        }
        if let Some(duration) = &rules.promotion.cross_site_duration
            && !view.is_local(node)
        {
            return RoleChange { duration, wait: ClusterWait::CrossSitePromotion };
        }
        if is_member || rules.copies.inherit_promotion {
            RoleChange { duration: &rules.promotion.duration, wait: ClusterWait::Promotion }
        } else {
            RoleChange { duration: &rules.copies.promotion, wait: ClusterWait::CopyPromotion }
        }
    }

    /// Returns the seconds for which a candidate waits for the status of the former primary.
    fn status_time(&self, node: NodeId, former: NodeId) -> f64 {
        let view = self.view();
        let asking = if view.spec.rules.monitor_decides() { view.monitors(node) } else { NodeSet::only(node) };
        if asking.iter().any(|asker| self.gets_answer(asker, former)) {
            0.0
        } else {
            view.spec.rules.promotion.status_timeout
        }
    }

    /// Returns whether `asker` gets an answer from a server at once. A running server gives one, if only by refusing
    /// the connection.
    fn gets_answer(&self, asker: NodeId, server: NodeId) -> bool {
        let view = self.view();
        let is_refused = view.refusing().contains(server) && self.environment.is_connected(asker, server);
        is_refused || view.nodes.links(asker).contains(server)
    }

    /// Samples whether a node takes the role without help.
    fn attempt_promotion(&mut self, node: NodeId) -> bool {
        let spec = self.cluster.spec();
        let key = stream(spec.key_of(node), Purpose::Attempt);
        self.scheduler.clock.attempt(Action::Promotion(spec.rules.service), spec.rules.promotion.success, key)
    }

    /// Returns whether a node has to start before it is promoted. A cold standby that has returned in this instant has
    /// started already.
    fn startup_of(&self, node: NodeId) -> Startup {
        let view = self.view();
        if !view.spec.rules.standby.is_cold || view.nodes.returned_at(node) >= self.now {
            Startup::Needless
        } else if view.nodes.without_storage().contains(node) {
            Startup::Stalled
        } else {
            Startup::Starting
        }
    }

    /// Stalls the cold starts that have lost their storage, and restarts the stalled ones whose storage is back.
    pub(super) fn review_cold_starts(&mut self) {
        for node in self.view().promoting() {
            let has_storage = !self.view().nodes.without_storage().contains(node);
            let Role::Promoting(promotion) = &mut self.partition().members[node].role else { continue };
            let Promotion { term, cause, startup, due, .. } = *promotion;
            if startup == Startup::Starting && due.is_finite() && !has_storage {
                promotion.startup = Startup::Stalled;
                promotion.due = f64::INFINITY;
            } else if startup == Startup::Stalled && has_storage {
                self.begin_promotion(node, term, cause);
            }
        }
    }

    /// Handles the two timers of a promotion: the end of the fencing, and the end of the promotion itself.
    pub(super) fn advance_promotion(&mut self, node: NodeId) {
        let now = self.now;
        let Role::Promoting(promotion) = &mut self.partition().members[node].role else { return };
        let target = promotion.fencing.expire(now);
        let Promotion { term, due, cause, .. } = *promotion;
        if due <= now {
            promotion.due = f64::INFINITY;
        }
        if let Some(target) = target
            && self.view().has_quorum(node)
            && !self.view().reaches(node, target)
        {
            self.issue(Change::Fence { by: node, target });
        }
        if due <= now {
            self.complete_promotion(node, term, cause);
        }
    }

    /// Completes a promotion, or aborts it if its conditions no longer hold.
    fn complete_promotion(&mut self, node: NodeId, term: u32, cause: PromotionCause) {
        let view = self.view();
        let check = match cause {
            PromotionCause::Vote => view.check_electable(node, self.environment),
            PromotionCause::Force => Ok(()),
            _ if view.is_manual() || view.has_authority(node) => Ok(()),
            PromotionCause::Plan | PromotionCause::Restart => view.check_quorum(node),
        };
        let is_superseded = self.primary_term(view.reach(node)) > term;
        if check.is_err() || is_superseded {
            self.log(|view| EventKind::PromotionAborted { blocker: check.err() }.of(view.subject(node)));
            self.issue(Change::AbortPromotion(node));
        } else {
            let has_start_failed =
                view.spec.rules.standby.is_cold && self.environment.fails_to_start(node, self.scheduler.clock);
            self.issue(if has_start_failed { Change::AbortPromotion(node) } else { Change::Promote { node, term } });
        }
    }

    /// Lets the last primary of a cluster with manual failover take its role back if nobody has it, as after a
    /// switchover whose target has failed.
    pub(super) fn restart_last_primary(&mut self) {
        let view = self.view();
        let last = self.view().last_primary();
        let is_vacant = !view.state.claimants().intersects(view.up().with(last)) && view.promoting().is_empty();
        if is_vacant && view.up().contains(last) && view.has_data(last) && !view.is_stopped() {
            self.begin_promotion(last, self.highest_term(view.spec.all) + 1, PromotionCause::Restart);
        }
    }
}

impl PartitionView<'_> {
    /// Returns the first of a node's terms that is at least `lowest_term`. Terms belong to the nodes in turn, so no two
    /// primaries share a term, even if neither knows of the other.
    pub(super) fn own_term(self, node: NodeId, lowest_term: u32) -> u32 {
        let turn = u32::from(self.layout.rank[node]) + 1;
        let nodes = self.spec.data_nodes().len();
        // The node owns the terms that equal `turn` modulo `nodes`.
        let terms_to_skip = (turn + nodes - lowest_term % nodes) % nodes;
        lowest_term + terms_to_skip
    }
}
