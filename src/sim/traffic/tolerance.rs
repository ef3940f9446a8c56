//! The `tolerate` timers of dependencies, as the requests of each user group see them.
//!
//! `serve` has a timer for a dependency that is down. But one that is up can fail requests too: in a service-wide outage,
//! a gray failure or an overload, or for a partition without a primary. Only traffic knows whether retries mask that.

use super::Traffic;
use super::context::Stages;
use crate::engine::on_grid;
use crate::journal::Label;
use crate::order::{Event, Moment};
use crate::system::graph::{BranchId, EdgeId, FlowId, Table, UserGroupId};
use crate::system::{NeedSpec, Placement, System};
use smallvec::SmallVec;
use std::sync::Arc;

#[derive(Clone)]
pub(super) struct Tolerances {
    /// Whether any dependency has `tolerate` or `then`.
    is_used: bool,
    /// The branches with such a dependency. Dependencies come before their callers, because what they tolerate does not
    /// reach those.
    branches: Arc<Table<UserGroupId, Vec<(FlowId, BranchId)>>>,
    /// False in the first instant. What fails then has always failed, and is no longer tolerated.
    has_started: bool,
    timers: Vec<Timer>,
}

/// It runs for as long as a dependency is down or fails requests.
#[derive(Clone, Copy)]
struct Timer {
    group: UserGroupId,
    edge: EdgeId,
    due: f64,
    has_expired: bool,
}

/// Whether a dependency has `tolerate` or `then`.
pub(super) fn is_soft(need: &NeedSpec) -> bool {
    need.tolerate > 0.0 || need.limits
}

impl Tolerances {
    pub fn new(system: &System) -> Self {
        let is_used = system.placements().iter().flat_map(|placement| &placement.needs).any(is_soft);
        let graph = &system.graph;
        let has_soft_need = |&branch: &BranchId| {
            graph.branches[branch]
                .placement
                .is_some_and(|placement| system.placement(placement).needs.iter().any(is_soft))
        };
        let mut branches: Table<UserGroupId, Vec<_>> = Table::with_len(graph.groups.len());
        if is_used {
            for group in graph.groups.ids() {
                for &flow in graph.groups[group].flows.iter().rev() {
                    branches[group]
                        .extend(graph.flows[flow].branches.iter().filter(has_soft_need).map(|branch| (flow, branch)));
                }
            }
        }
        Self { is_used, branches: Arc::new(branches), has_started: false, timers: Vec::new() }
    }

    pub fn reset(&mut self) {
        self.has_started = false;
        self.timers.clear();
    }

    fn expired(&self) -> SmallVec<[EdgeId; 4]> {
        self.timers.iter().filter(|timer| timer.has_expired).map(|timer| timer.edge).collect()
    }

    /// Whether the tolerance of a failing dependency has run out. None if it has no timer, as when it does not fail.
    pub fn has_expired(&self, edge: EdgeId) -> Option<bool> {
        self.timers.iter().find(|timer| timer.edge == edge).map(|timer| timer.has_expired)
    }
}

impl Traffic {
    /// Whether requests of a placement to one of its dependencies have now failed for as long as it tolerates.
    pub(crate) fn ends_tolerance(&self, placement: Placement, need: usize, now: f64, system: &System) -> bool {
        self.ends_tolerance_of_users(placement, need, now, system)
            || self.ends_idle_tolerance(placement, need, now, system)
    }

    pub(super) fn ends_tolerance_of_users(&self, placement: Placement, need: usize, now: f64, system: &System) -> bool {
        let graph = &system.graph;
        self.tolerances.timers.iter().filter(|timer| timer.due == now).any(|timer| {
            let caller = graph.edges[timer.edge].source.map(|branch| &graph.branches[branch]);
            caller.is_some_and(|caller| caller.placement == Some(placement) && caller.edges.at(need) == timer.edge)
        })
    }

    /// Starts, stops and expires the timers, once traffic has settled. Returns whether that can change a load.
    #[inline]
    pub(crate) fn update_tolerances(&mut self, at: &mut Moment, system: &System, stages: &Stages) -> bool {
        if !self.tolerances.is_used {
            return false;
        }
        // An expiry changes a load only through cache misses or a backlog.
        let expired_before = if system.graph.has_feedback() { Some(self.tolerances.expired()) } else { None };
        self.expire_timers(at.now);
        for index in 0..self.changed_groups.len() {
            self.review_group(UserGroupId(self.changed_groups[index]), at, system, stages);
        }
        self.tolerances.has_started = true;
        self.update_idle_tolerances(at, system, stages);
        let Some(expired_before) = expired_before else { return false };
        self.tolerances.expired().iter().any(|edge| !expired_before.contains(edge))
    }

    #[inline]
    fn expire_timers(&mut self, now: f64) {
        for index in 0..self.tolerances.timers.len() {
            let timer = &mut self.tolerances.timers[index];
            if !timer.has_expired && timer.due <= now {
                timer.has_expired = true;
                let group = timer.group;
                self.group_changed(group);
            }
        }
    }

    #[inline(never)]
    fn review_group(&mut self, group: UserGroupId, at: &mut Moment, system: &System, stages: &Stages) {
        let mut failing = SmallVec::new();
        if self.impairments.count(group) > 0 {
            for index in 0..self.tolerances.branches[group].len() {
                let (flow, branch) = self.tolerances.branches[group][index];
                if self.impairments.affect_dependencies_of(flow) {
                    self.review_branch(branch, &mut failing, at, system, stages);
                }
            }
        }
        self.tolerances.timers.retain(|timer| timer.group != group || failing.contains(&timer.edge));
    }

    /// Starts a timer for each soft dependency of a branch that has begun to fail, and adds the edges of all that fail
    /// to `failing`. The timer of one that works again is dropped at once, before the callers are reviewed.
    fn review_branch(
        &mut self,
        branch: BranchId,
        failing: &mut SmallVec<[EdgeId; 4]>,
        at: &mut Moment,
        system: &System,
        stages: &Stages,
    ) {
        let graph = &system.graph;
        let spec = &graph.branches[branch];
        let Some(placement) = spec.placement else { return };
        let group = graph.flows[spec.flow].group;
        for (number, (need, edge)) in system.placement(placement).needs.iter().zip(spec.edges.iter()).enumerate() {
            if !is_soft(need) {
                continue;
            }
            let down_since = stages.serve.lacks(placement, number);
            if down_since.is_none() && !self.impact(group.0, system, stages).keeps_failing(graph.edges[edge].routes) {
                self.tolerances.timers.retain(|timer| timer.edge != edge);
                continue;
            }

            failing.push(edge);
            let has_timer = self.tolerances.timers.iter().any(|timer| timer.edge == edge);
            if has_timer {
                continue;
            }
            let due = on_grid(down_since.unwrap_or(at.now) + need.tolerate);
            // The dependency is up, so `serve` has scheduled no event for it.
            let only_fails_requests = down_since.is_none();
            let has_always_failed = only_fails_requests && !self.tolerances.has_started;
            let has_expired = has_always_failed || need.tolerate == 0.0 || due <= at.now;
            if only_fails_requests && !has_expired {
                at.set_timer(due, Event::ToleranceExpired(placement), Label::Tolerance(placement, number as u32));
            }
            self.tolerances.timers.push(Timer { group, edge, due, has_expired });
        }
    }
}
