//! Carries out the orders of operators, and automatic failbacks.
//!
//! A *switchover* moves the role from a running primary to a replica that has caught up, and loses no writes. A *forced
//! failover* promotes a node that reaches no primary. A failback is a switchover to the first member, the *home*.
//! Without a running primary, a failback is a forced failover, and is aborted if a reachable replica or the promoted
//! copy has newer writes.

use super::Decider;
use crate::engine::{Purpose, stream};
use crate::failover::eligibility::{FailbackState, Promoter};
use crate::failover::failback::FailbackSchedule;
use crate::failover::member::{PromotionCause, Role};
use crate::failover::spec::Environment;
use crate::failover::view::PartitionView;
use crate::journal::ClusterWait;
use crate::moment::change::Change;
use crate::moment::order::NoEffect;
use crate::system::{NodeId, NodeSet};
use hadr_core::event::{Blocker, EventKind, NoEffectReason};
use hadr_core::seconds::WEEK;
use hadr_scenario::model::Balance;

/// What an operator orders for one partition.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum OperatorOrder {
    /// Makes another node the primary, with or without quorum.
    FailOver,
    /// Makes this node the primary, with or without quorum.
    FailOverTo(NodeId),
    /// Makes one of these nodes the primary, because there is no primary, or no user reaches the primary.
    Replace(NodeSet),
    /// Makes the first member the primary.
    FailBack,
    /// Moves the primary role off a node that is about to be shut down. It is never forced.
    Drain,
    /// Gives a restored partition a primary, unless it has found one by itself.
    Restart,
}

/// When an automatic failback that would be safe may begin. Times are in seconds.
enum FailbackTime {
    Now,
    /// The failback waits for a timer that is set already.
    Awaited,
    /// The failback waits for its window, which opens at this time.
    Window(f64),
    /// The failback waits for the next periodic check, which is at this time.
    Check(f64),
}

impl Decider<'_> {
    /// Carries out an order, or logs why it has no effect.
    pub fn order(mut self, order: OperatorOrder) {
        if !self.view().promoting().is_empty() {
            if !matches!(order, OperatorOrder::Drain | OperatorOrder::Restart) {
                self.refuse(NoEffect::Needless, |view| {
                    EventKind::NoEffect { reason: NoEffectReason::PromotionUnderWay }.of(view.service())
                });
            }
            return;
        }
        match order {
            OperatorOrder::Restart if !self.view().writers().is_empty() => {}
            OperatorOrder::FailOver | OperatorOrder::Restart => self.fail_over(),
            OperatorOrder::FailOverTo(target) => self.fail_over_to(target),
            OperatorOrder::Replace(candidates) => {
                if let Some(best) = self.view().best(candidates) {
                    self.move_role(best);
                }
            }
            OperatorOrder::FailBack => self.fail_back(),
            // A member that is a service keeps the role while enough of its instances stay.
            OperatorOrder::Drain if self.view().primaries().iter().all(|node| !self.environment.is_draining(node)) => {}
            OperatorOrder::Drain => self.drain(),
        }
    }

    /// Returns the target of a switchover that evens out the load, or else the best one.
    pub(super) fn successor_among(&self, targets: NodeSet) -> Option<NodeId> {
        let view = self.view();
        let balances = view.spec.balance() != Balance::Never;
        let members = targets & view.spec.members;
        let balanced = if balances { self.balanced_successor(view.fit_for_switchover(members)) } else { None };
        balanced.or_else(|| view.best(targets))
    }

    fn drain(&mut self) {
        match self.successor_among(self.view().drain_targets(self.environment)) {
            Some(target) => self.switch_over(target),
            None => self.log(|view| EventKind::NoCandidate.of(view.service())),
        }
    }

    /// Moves the primary role to the best candidate.
    ///
    /// A running primary keeps the role in two cases, and is given the votes or replicas that it lacks: if it lacks
    /// only replicas, or if it lacks quorum and no candidate could succeed it.
    fn fail_over(&mut self) {
        let view = self.view();
        let candidates = view.candidates(Promoter::Operator, self.environment) - view.primaries();
        // A switchover into a drained place would be undone at once. A forced failover may have no other choice.
        let candidates =
            candidates.filter(|node| view.primary_of(node).is_none() || !self.environment.is_evacuated(node));
        let best = view.best(view.site_switchover_targets(candidates)).or_else(|| view.best(candidates));
        if let Some(primary) = view.primary_lacking_replicas()
            && (best.is_none() || view.has_authority(primary))
        {
            return self.force_quorums(primary);
        }
        let Some(best) = best else {
            return match view.primary() {
                Some(primary) if !view.has_authority(primary) => self.force_quorums(primary),
                _ => self.refuse(NoEffect::Failed, |view| EventKind::NoCandidate.of(view.service())),
            };
        };
        self.move_role(best);
    }

    /// Moves the primary role by a switchover if the target reaches a primary, and otherwise by a forced failover.
    pub(super) fn move_role(&mut self, target: NodeId) {
        if self.view().primary_of(target).is_some() {
            self.switch_over(target);
        } else {
            self.promote_by_order(target, PromotionCause::Force);
        }
    }

    fn fail_back(&mut self) {
        let view = self.view();
        let home = self.view().layout.home();
        match view.failback_state(self.environment) {
            FailbackState::Done => self.refuse(NoEffect::Needless, |view| {
                EventKind::NoEffect { reason: NoEffectReason::AlreadyPrimary }.of(view.subject(home))
            }),
            FailbackState::Blocked(blocker) => {
                self.refuse(NoEffect::Failed, |view| EventKind::FailbackAborted { blocker }.of(view.subject(home)));
            }
            _ if view.primary().is_some_and(|primary| primary != home) => self.switch_over(home),
            FailbackState::Ready | FailbackState::Waits => self.promote_by_order(home, PromotionCause::Force),
        }
    }

    /// Switches over now, or once the target has all writes of the primary.
    pub(super) fn switch_over(&mut self, target: NodeId) {
        if self.view().is_synchronized(target) {
            self.promote_by_order(target, PromotionCause::Plan);
        } else if self.view().state.switchover != Some(target) {
            self.partition().switchover = Some(target);
            self.log(|view| EventKind::SwitchoverWaiting.of(view.subject(target)));
        }
    }

    /// Starts an evacuation, a switchover that was waiting or an automatic failback, or cancels a switchover that has
    /// become impossible.
    pub(super) fn review_switchover(&mut self) {
        let is_evacuating = self.review_evacuation();
        if is_evacuating {
            return;
        }
        let view = self.view();
        let Some(target) = view.state.switchover else { return self.review_failback() };
        let primary = view.primary();
        if primary == Some(target) {
            return self.issue(Change::CancelSwitchover);
        }
        if self.environment.is_evacuated(target) {
            self.refuse(NoEffect::Failed, |view| {
                EventKind::FailoverAborted { blocker: Blocker::Drained }.of(view.subject(target))
            });
            return self.issue(Change::CancelSwitchover);
        }
        let is_down = !view.up().contains(target) || !view.holders_and_copies().contains(target);
        if is_down || primary.is_none() {
            self.refuse(NoEffect::Failed, |view| EventKind::SwitchoverAborted { is_down }.of(view.subject(target)));
            return self.issue(Change::CancelSwitchover);
        }
        if view.is_synchronized(target) && view.promoting().is_empty() {
            self.promote_by_order(target, PromotionCause::Plan);
        }
    }

    /// Starts or schedules an automatic failback. The first member takes over once the partition is at rest, in its
    /// window or at the next periodic check if there is one.
    fn review_failback(&mut self) {
        let home = self.view().layout.home();
        let Some(schedule) = self.view().failback_schedule() else { return };
        if !self.is_ready_for_failback(home) {
            return;
        }
        if matches!(schedule, FailbackSchedule::Window(_)) {
            self.scheduler.clock.note_call(self.now);
        }
        match self.failback_time(schedule) {
            FailbackTime::Now => self.begin_failback(home),
            FailbackTime::Awaited => {}
            FailbackTime::Window(opening) => {
                self.partition().failback_check = self.scheduler.wake_at(opening, ClusterWait::FailbackWindow);
                self.log(|view| EventKind::FailbackWaiting { time_of_week: opening % WEEK }.of(view.subject(home)));
            }
            FailbackTime::Check(next_check) => {
                self.partition().failback_check = self.scheduler.wake_at(next_check, ClusterWait::FailbackCheck);
            }
        }
    }

    /// Begins an automatic failback, and records how long it takes.
    fn begin_failback(&mut self, home: NodeId) {
        if !self.view().has_quorum(home) {
            self.force_quorums(home);
        }
        self.replace_primary(home, PromotionCause::Plan);
        let ended = match self.view().member(home).role {
            Role::Promoting(promotion) if promotion.due.is_finite() => promotion.due,
            _ => self.now,
        };
        let service = self.view().spec.rules.service;
        self.scheduler.clock.note_failback(service, ended);
    }

    /// Returns whether an automatic failback would be safe now.
    fn is_ready_for_failback(&self, home: NodeId) -> bool {
        let view = self.view();
        let Some(primary) = view.primary() else { return false };
        if view.is_failback_held(self.environment) || view.without_storage().contains(home) {
            return false;
        }
        let is_in_sync = view.is_synchronized(home) && view.in_sync_members(primary).contains(home);
        // Members that follow a promoted copy are running, so the failback is the bootstrap that they wait for.
        let bootstraps = view.is_detached() && view.quorum.awaits_bootstrap(view.reach(home), view.spec);
        let may_lead = view.has_quorum(home) || bootstraps;
        is_in_sync && may_lead && !view.has_timers() && !self.environment.is_draining(home)
    }

    /// Returns when a failback that is safe now may begin, given its window or its periodic check.
    fn failback_time(&self, schedule: FailbackSchedule) -> FailbackTime {
        let now = self.now;
        let view = self.view();
        // `state.failback_check` equals `now` if the awaited check is due, and is earlier if none is awaited.
        match schedule {
            FailbackSchedule::AtOnce => FailbackTime::Now,
            _ if view.state.failback_check > now => FailbackTime::Awaited,
            FailbackSchedule::Window(window) if !window.is_open(now) => {
                FailbackTime::Window(window.openings().next(now))
            }
            FailbackSchedule::Check(every) if view.state.failback_check < now => {
                let phase = self.scheduler.clock.random_source.uniform(stream(view.spec.key, Purpose::Schedule), 0.0);
                FailbackTime::Check(((now / every - phase).ceil() + phase) * every)
            }
            _ => FailbackTime::Now,
        }
    }

    fn promote_by_order(&mut self, node: NodeId, cause: PromotionCause) {
        self.force_quorums(node);
        self.replace_primary(node, cause);
    }

    /// Gives a node the votes and the replicas that it needs to write, if it lacks them.
    pub(super) fn force_quorums(&mut self, node: NodeId) {
        let view = self.cluster.view(self.id);
        let scheduler = &mut self.scheduler;
        if view.spec.copies.contains(node) {
            return;
        }
        if !view.has_quorum(node) {
            scheduler.issue(Change::ForceQuorum(node));
        }
        if !view.is_write_quorum(view.reachable_holders(node)) {
            let holders = view.placement(node);
            if holders != view.holders() {
                self.place_replicas(node, holders);
            }
            self.issue(Change::ForceWriteQuorum(node));
        }
    }

    /// Stops the primaries that a node reaches, and promotes it.
    fn replace_primary(&mut self, node: NodeId, cause: PromotionCause) {
        let view = self.view();
        // An operator overrides all earlier primaries, including those that the node has never heard of.
        let term = self.highest_term(if cause == PromotionCause::Force { view.spec.all } else { view.reach(node) }) + 1;
        for from in (view.primaries() & view.reach(node)).without(node) {
            self.issue(Change::SwitchOver { from, to: node });
        }
        self.partition().switchover = None;
        self.begin_promotion(node, term, cause);
    }
}

impl PartitionView<'_> {
    /// Returns the best candidate: the one in a preferred site, then the one that lacks the fewest writes, then the
    /// first. As in a restore, each second needed to replay a log counts like a second of lost writes.
    pub(crate) fn best(self, candidates: NodeSet) -> Option<NodeId> {
        let by_site = |a, b| self.preference(b).cmp(&self.preference(a));
        let cost = |node| self.log().lacks_most(node) + self.replay(node).mean();
        let by_writes = |a, b| cost(a).total_cmp(&cost(b));
        self.layout.ordered(candidates).into_iter().min_by(|&a, &b| by_site(a, b).then_with(|| by_writes(a, b)))
    }

    /// Returns the candidates in a passive site that follow a working primary in an active site. An order to fail over
    /// from such a primary means a datacenter switchover, so it goes to one of these candidates.
    fn site_switchover_targets(self, candidates: NodeSet) -> NodeSet {
        let active_writers = self.writers() & self.spec.active;
        let follows = |node| self.primary_of(node).is_some_and(|primary| active_writers.contains(primary));
        (candidates & self.spec.passive()).filter(follows)
    }

    /// Returns the members that follow a primary, and are not about to be shut down themselves.
    pub(crate) fn drain_targets(self, environment: &dyn Environment) -> NodeSet {
        let targets = self.candidates(Promoter::Operator, environment) & self.spec.members;
        targets.filter(|node| {
            self.primary_of(node).is_some() && self.has_authority(node) && !environment.is_draining(node)
        })
    }
}
