//! Takes the changes of an instant through views, routes and pools, and touches only what depends on them.
//!
//! A pass has three parts. First, [`Traffic::collect_news`] and [`Traffic::collect_changes`] mark what is *stale*; the
//! *news* are the instances that health checks have added to a view or removed from it. Second, [`Traffic::propagate`]
//! updates the stale views, entries, pools and features in this order, and each may mark later ones. Third come
//! feedback, such as cache misses, and crashes from overload.
//!
//! A view that only gains or loses an instance, without any effect on its users, skips all this: see [`Steady`].

mod demand_steps;
mod pools;
mod stale;
mod steady;
mod views;

use super::context::{Context, Stages};
use super::headroom::absorbs_peak;
use super::{GroupStatus, Traffic};
use crate::moment::admissions::Stragglers;
use crate::moment::order::Clock;
use crate::system::graph::{PoolId, UserGroupId};
use crate::system::{Service, System, UserGroup};
use crate::watch::InstanceNews;
pub(super) use steady::Steady;

/// The most rounds of routing in one pass. The load of features can move users by spill-over, which in turn moves the
/// features, so the iteration needs a limit.
const MAX_FEATURE_ROUNDS: u32 = 64;

impl Traffic {
    /// Places all users at their healthy entries, without sign-in delay.
    pub fn start(&mut self, clock: &mut Clock, system: &System, stages: &Stages) {
        self.end_instant();
        self.news.clear();
        self.groups.fill(GroupStatus::default());
        self.impairments.reset();
        self.tolerances.reset();
        self.idle_tolerances.reset();
        self.demand.reset(clock.now, &system.graph);
        self.views.reset();
        self.routing.reset(&system.graph);
        self.pools.reset();
        self.reset_caches(&Context::new(system, stages));
        self.invalidate_all(&system.graph);
        self.starting = true;
        if !system.graph.groups_with_sign_in_needs.is_empty() {
            self.update_lockouts(&Context::new(system, stages));
        }
        self.propagate(clock, &Context::new(system, stages));
        if system.graph.has_feedback() {
            self.start_backlogs(clock.now, &Context::new(system, stages));
            self.settle_feedback(clock, &Context::new(system, stages));
        }
        self.starting = false;
    }

    /// Ends an instant, and forgets what has changed in it.
    #[inline]
    pub fn end_instant(&mut self) {
        self.changed_pools.clear();
        if !self.changed_groups.is_empty() {
            for group in self.changed_groups.drain(..) {
                self.groups[UserGroupId(group)].changed = false;
            }
        }
        if !self.crashes.is_empty() {
            self.crashes.clear();
        }
    }

    /// Receives the results of health checks.
    #[inline]
    pub fn receive_news(&mut self, news: &mut Vec<InstanceNews>) {
        std::mem::swap(&mut self.news, news);
    }

    /// Handles a retry or sign-in event of a service.
    pub fn wake(&mut self, service: Service, system: &System) {
        let flows = system.graph.pools[PoolId(service)].flows;
        for (id, flow) in flows.iter().zip(&self.pools.flows[flows]) {
            if !flow.is_fully_served() {
                self.routing.pending.insert(id);
            }
        }
        self.has_work = true;
    }

    /// Handles a step in the move of a user group to other entries.
    pub fn step_migration(&mut self, user_group: UserGroup, _: &mut Clock, _: &System, _: &Stages) {
        self.stale_entries.insert(UserGroupId(user_group));
        self.has_work = true;
    }

    /// Counts the users who have signed in since the last instant.
    pub fn advance(&mut self, now: f64, system: &System) {
        while let Some(flow) = self.pools.signing_in.pop() {
            self.pools.finish_sign_in(flow, now, &system.graph);
            self.routing.pending.insert(flow);
            self.group_changed(system.graph.flows[flow].group);
            self.pool_changed(system.graph.flows[flow].pool);
        }
        self.has_work = true;
    }

    /// Takes the users whom [`Self::advance`] has counted to the pools downstream.
    pub(crate) fn forward_signed_in(&mut self, clock: &mut Clock, system: &System, stages: &Stages) {
        self.propagate(clock, &Context::new(system, stages));
    }

    /// Applies the changes of the upstream stages.
    #[inline]
    pub fn settle(&mut self, clock: &mut Clock, system: &System, stages: &Stages) {
        if let [news] = self.news[..]
            && self.can_absorb(news, stages)
        {
            self.absorb(news, stages);
            self.news.clear();
        }
        // This is nonzero if any list has entries. A bitwise or needs no branches, and this code runs in every instant.
        let changes = self.news.len()
            | stages.serve.changed().len()
            | stages.watch.checks.services_to_reroute.len()
            | stages.watch.entries.changed.len();
        let has_anything_changed = changes != 0 || self.has_work || stages.health.reach_changed();
        // Only a system with the fast path can skip the pass when nothing is listed as changed.
        if has_anything_changed || !system.ends_pass_after_traffic {
            self.settle_changes(clock, system, stages);
        }
    }

    /// Runs [`Self::settle`] as if the pending health checks of whole pools had passed already. Only the checks among
    /// the `stragglers` count: those that would pass shortly after the first.
    pub(crate) fn admit(&mut self, stragglers: &Stragglers, clock: &mut Clock, system: &System, stages: &Stages) {
        for view in system.graph.views.ids() {
            let is_admitted = self.views.all[view].monitor.admit(stragglers, clock.now);
            if is_admitted {
                self.stale_views.insert(view);
            }
        }
        self.settle_changes(clock, system, stages);
        // If all servers had been admitted together, the users who have signed in at the first would have spread over
        // all.
        for pool in system.graph.pools.ids() {
            self.pools.spread_sessions(&system.graph.pools[pool], &self.views, &system.graph);
        }
    }

    #[inline(never)]
    fn settle_changes(&mut self, clock: &mut Clock, system: &System, stages: &Stages) {
        let cx = &Context::new(system, stages);
        if !self.news.is_empty() {
            self.collect_news(stages);
        }
        // A step of demand that had no event of its own lies in the past. So it is applied before the changes of this
        // instant, such as a lockout.
        if self.demand.valid_until <= clock.now {
            self.follow_profiles(clock.now, cx);
        }
        self.collect_changes(clock.now, cx);
        if !clock.ramps.active.is_empty() {
            self.take_due_steps(clock);
        }
        self.propagate(clock, cx);
        if cx.graph.has_feedback() {
            self.settle_feedback(clock, cx);
        }
        if !cx.graph.groups_with_sign_in_needs.is_empty() {
            self.record_disconnections(system, stages);
        }
        while let Some(pool) = self.at_risk.pop() {
            self.crash_overloaded(pool, clock, cx);
        }
        // While profiles apply, every instant has to sample them.
        let follows_profiles = self.demand.valid_until < f64::INFINITY;
        self.has_work = follows_profiles;
        if follows_profiles {
            let mut pools = cx.graph.load_dependent.iter();
            let may_queue = !self.backlogs_absorb_peak(cx.graph);
            self.demand.schedule_step(clock, |demand| {
                may_queue || !pools.all(|&pool| absorbs_peak(pool, demand, &self.pools, &self.views, cx))
            });
        }
    }

    /// Updates all stale views, entries, flows and features. Views depend on no demand, so they come first. Demand then
    /// moves from callers to their dependencies.
    pub(super) fn propagate(&mut self, clock: &mut Clock, cx: &Context) {
        while let Some(view) = self.stale_views.pop() {
            self.update_view(view, clock, cx);
        }
        self.news.clear();
        while let Some(group) = self.stale_entries.pop() {
            self.update_entries(group, clock, cx);
        }
        for round in 0.. {
            while let Some(flow) = self.routing.pending.first() {
                self.update_pool(cx.graph.flows[flow].pool, clock, cx);
            }
            if self.stale_features.first().is_none() || round == MAX_FEATURE_ROUNDS {
                return;
            }
            while let Some(group) = self.stale_features.pop() {
                let reroutes_features = std::mem::take(&mut self.groups[group].reroutes_features);
                if reroutes_features {
                    self.routing.route_features(group, self.demand.amount(group), &self.views, cx);
                }
                self.groups[group].home = self.routing.home(group, cx.graph);
                self.group_changed(group);
            }
        }
    }

    /// Sends the demand of a user group to those of its entries that can have changed.
    fn update_entries(&mut self, group: UserGroupId, clock: &mut Clock, cx: &Context) {
        let reroutes = std::mem::take(&mut self.groups[group].reroutes_entries);
        for (number, entry) in cx.graph.groups[group].entries.iter().enumerate() {
            let has_moved = self.routing.migrate(group, number, clock, cx);
            if !has_moved && !reroutes {
                continue;
            }
            let is_entry_point = number == 0;
            let amount = if is_entry_point { self.demand.pulled(group) } else { self.demand.amount(group) };
            self.routing.enter(entry, amount, &self.pools, &self.views, cx);
            // Features follow where users are served, which the users' own dependencies do not affect.
            self.groups[group].reroutes_features |= is_entry_point;
        }
        self.groups[group].reroutes_features |= reroutes;
        self.stale_features.insert(group);
    }

    /// Records that the service of a user group may have changed in this instant.
    #[inline]
    pub(super) fn group_changed(&mut self, group: UserGroupId) {
        if !self.groups[group].changed {
            self.groups[group].changed = true;
            self.changed_groups.push(group.0);
        }
    }

    /// Records that the load of a pool may have changed in this instant.
    #[inline]
    fn pool_changed(&mut self, pool: PoolId) {
        if self.changed_pools.last() != Some(&pool) {
            self.changed_pools.push(pool);
        }
    }
}
