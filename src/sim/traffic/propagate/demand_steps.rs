//! Follows the steps in the demand of user groups, which come from profiles and from scripted surges.

use crate::moment::order::Clock;
use crate::system::System;
use crate::system::graph::{DemandStep, Graph, UserGroupId};
use crate::traffic::context::{Context, Stages};
use crate::traffic::demand::{DemandChange, LevelChange, SurgeChange};
use crate::traffic::{Traffic, Window};
use hadr_core::event::{EventKind, Subject};

impl Traffic {
    /// Sets which part of the demand profiles the trial sees, from the next start on.
    pub(crate) fn set_window(&mut self, window: Window) {
        self.demand.window = window;
    }

    /// Changes the window of traffic that has just started. The new window must open at the same time as the old one.
    pub(crate) fn resize_window(&mut self, window: Window, now: f64, graph: &Graph) {
        self.set_window(window);
        let changes = self.demand.sample(now, graph);
        assert!(changes.is_empty(), "demand begins at the same levels");
    }

    #[cold]
    pub(super) fn follow_profiles(&mut self, now: f64, cx: &Context) {
        for LevelChange { group, change } in self.demand.sample(now, cx.graph) {
            self.scale(group, change, cx);
        }
    }

    /// Handles the beginning or the end of a scripted change of demand.
    pub(crate) fn step_demand(&mut self, step: DemandStep, clock: &mut Clock, system: &System, stages: &Stages) {
        let graph = &system.graph;
        match step {
            DemandStep::Begin(surge) => self.demand.surges.push(surge),
            DemandStep::End(surge) => self.demand.surges.retain(|&other| other != surge),
        }
        for &group in &graph.surges[step.surge()].groups {
            let SurgeChange { before, after: factor } = self.demand.follow_surges(group, graph);
            self.scale(group, DemandChange::in_one_step(factor / before), &Context::new(system, stages));
            clock
                .log_event(|| EventKind::DemandChanged { factor }.of(Subject::users(&system.user_group(group.0).name)));
        }
        self.has_work = true;
    }

    /// Follows a step in the demand of a group. Additional users have a session at once, except during a lockout: they
    /// then arrive at their entries without one.
    fn scale(&mut self, group: UserGroupId, mut change: DemandChange, cx: &Context) {
        let graph = cx.graph;
        self.invalidate_entries(group);
        let is_locked_out =
            graph.groups[group].sign_in_flows.iter().any(|&flow| self.pools.flows[flow].lockout.is_some());
        // Even a flow that keeps its users is computed again, since its overlap with other flows depends on the total
        // of the group.
        if is_locked_out {
            change = DemandChange::in_one_step(change.factor.min(1.0));
        }
        let flows = &graph.groups[group].flows;
        for &flow in flows {
            self.pools.scale(flow, change, graph);
            self.routing.scale(flow, change.factor, graph);
        }
        if graph.groups[group].has_sticky_sessions {
            for &flow in flows.iter().filter(|&&flow| graph.pools[graph.flows[flow].pool].sticky) {
                self.routing.follow_sessions(flow, &self.pools, &self.views, cx);
            }
        }
    }
}
