//! Backlogs: the work of a user group that waits for its entry point, the *consumer*.
//!
//! Work arrives while the group and its own dependencies are up. The consumer *pulls* it: as fast as it arrives if the
//! queue is empty, and otherwise with all its spare capacity. The pull is routed like any demand, and the share of it
//! that succeeds leaves the queue. All rates are constant between events.

mod queue;
mod sharing;

use super::context::{Context, NEGLIGIBLE, Stages};
use super::impact::Impact;
use super::pool::Cell;
use super::{MIN_LEVEL, Traffic, Window};
use crate::event::{BacklogState, EventKind, Subject};
use crate::sim::order::{Event, Moment};
use crate::sim::system::graph::{BacklogId, FlowId, Graph, Id, PoolId};
use crate::sim::system::{Kind, System};
pub(crate) use queue::BacklogFigures;
pub(in crate::sim) use queue::Queue;
use queue::{Rates, resolution};
use sharing::{Claim, Limit};

/// Rates that differ by less than this fraction are equal.
const ROUNDING: f64 = 1e-9;
/// A consumer that has not kept up after so many corrections of its pull is behind.
const RETRY_ROUNDS: u32 = 8;

#[derive(Clone, Default)]
pub(in crate::sim) struct Backlog {
    queue: Queue,
    rates: Rates,
    state: BacklogState,
    /// The shares of the arriving work that reaches the queue, and of the pull that succeeds.
    accepted: f64,
    success: f64,
    /// Whether it pulls all that it can.
    is_behind: bool,
    /// The time of the event at which it becomes empty or full.
    due: f64,
}

impl Traffic {
    /// Starts each queue empty. It rests until demand begins to follow its profile.
    pub(super) fn start_backlogs(&mut self, now: f64, cx: &Context) {
        let start = if let Window::Between(start, _) = self.demand.window { start.max(now) } else { now };
        self.backlogs.clear();
        for spec in cx.graph.backlogs.iter() {
            self.backlogs.push(Backlog { queue: Queue::new(start, spec.limit), ..Backlog::default() });
            self.groups[spec.group].queued_share = Some(1.0);
        }
    }

    /// Replaces the empty queues of a trial that has just started.
    pub(in crate::sim) fn inherit_backlogs(
        &mut self,
        queues: &[Queue],
        at: &mut Moment,
        system: &System,
        stages: &Stages,
    ) {
        for (backlog, queue) in self.backlogs.iter_mut().zip(queues) {
            backlog.queue.clone_from(queue);
        }
        self.starting = true;
        self.settle_feedback(at, &Context::new(system, stages));
        self.starting = false;
    }

    /// Brings the queues up to this instant, at the rates of the last one.
    pub(super) fn advance_backlogs(&mut self, now: f64) {
        for backlog in &mut self.backlogs {
            backlog.queue.advance(now, backlog.rates);
            backlog.is_behind = backlog.queue.amount > 0.0;
        }
    }

    /// Corrects each pull for the `round`th time in a pass. Returns whether any has changed.
    pub(super) fn follow_backlogs(&mut self, round: u32, cx: &Context) -> bool {
        let graph = cx.graph;
        let claims = graph.backlogs.ids().map(|id| self.claim(id, round, cx)).collect();
        let rates = sharing::share(&claims, &self.limits(cx));
        let mut changed = false;
        for (id, spec) in graph.backlogs.ids().zip(graph.backlogs.iter()) {
            let rate = if rates[id].is_finite() { rates[id] } else { self.demand.amount(spec.group) };
            let backlog = &mut self.backlogs[id.index()];
            let service = rate * backlog.success;
            let keeps_pace = (service - backlog.rates.arrival).abs() <= 100.0 * ROUNDING * service;
            backlog.rates.service = if keeps_pace { backlog.rates.arrival } else { service };

            // A token pull shows whether the consumer works.
            let peak = graph.groups[spec.group].peak;
            let pull = rate.max(MIN_LEVEL * peak).max(peak.min(10.0 * NEGLIGIBLE));
            if (pull - self.demand.pulled(spec.group)).abs() > ROUNDING * pull {
                self.demand.set_pull(spec.group, pull);
                self.stale_entries.insert(spec.group);
                changed = true;
            }
        }
        // The first round has not yet made up for the requests that fail.
        changed || round == 0 && self.backlogs.iter().any(|backlog| backlog.success < 1.0)
    }

    /// Measures what arrives and what succeeds, and returns what the consumer is asked to take.
    fn claim(&mut self, id: BacklogId, round: u32, cx: &Context) -> Claim {
        let spec = &cx.graph.backlogs[id];
        let group = &cx.graph.groups[spec.group];
        let impact = Impact { queued_share: Some(1.0), ..self.impact_in(spec.group, *cx) };
        let accepted = impact.served().some;
        let success = impact.served_along(cx.graph.edges[cx.graph.entries[group.entries.at(0)].edge].routes).some;
        let arrival = group.peak * self.demand.level(spec.group) * accepted;
        let is_short = self.demand.pulled(spec.group) * success < arrival * (1.0 - 100.0 * ROUNDING);

        let backlog = &mut self.backlogs[id.index()];
        backlog.accepted = accepted;
        backlog.success = success;
        backlog.rates.arrival = arrival;
        backlog.is_behind |= is_short && round >= RETRY_ROUNDS;
        let wanted = if success > 0.0 && backlog.is_behind {
            f64::INFINITY
        } else if success > 0.0 && round > 0 {
            // Work that fails is pulled again at once.
            arrival / success
        } else {
            arrival
        };
        Claim { wanted: wanted.min(spec.drain), weight: group.peak }
    }

    /// The capacity of each class of consumers, and what each backlog takes of it on its present routes.
    fn limits(&self, cx: &Context) -> Vec<Limit> {
        let graph = cx.graph;
        let mut limits = Vec::new();
        for &id in graph.consumers.iter().filter(|&&id| graph.pools[id].capacity.is_finite()) {
            let pool = &graph.pools[id];
            let mut sources: Vec<BacklogId> = pool.flows.iter().filter_map(|flow| source(flow, graph)).collect();
            sources.sort_unstable();
            sources.dedup();
            for (class, spec) in pool.classes.iter().enumerate() {
                let load_from = |backlog: Option<BacklogId>| {
                    self.pools.per_instance(pool, class, &self.views, graph, |flow, cell| {
                        let state = &self.pools.flows[flow];
                        if source(flow, graph) == backlog { (state.served + state.waiting) * cell.share } else { 0.0 }
                    })
                };
                let cost = |&id: &BacklogId| (id, load_from(Some(id)) / self.demand.pulled(graph.backlogs[id].group));
                let costs = sources.iter().map(cost).filter(|(_, cost)| *cost > 0.0).collect();
                limits.push(Limit { spare: pool.capacity * spec.size - load_from(None), costs });
            }
        }
        limits
    }

    /// Ends a pass: reports what the settled rates mean for users, and schedules the next change of each queue.
    pub(super) fn finish_backlogs(&mut self, at: &mut Moment, cx: &Context) {
        for (index, spec) in cx.graph.backlogs.iter().enumerate() {
            let backlog = &mut self.backlogs[index];
            let state = backlog.next_state();
            if std::mem::replace(&mut backlog.state, state) != state && backlog.queue.time <= at.now && !self.starting {
                let users = &cx.system.kinds[spec.group.index()];
                let amount = backlog.queue.amount;
                let unit = || users.unit.trim_end_matches("/s").into();
                at.log_event(|| EventKind::Backlog { state, amount, unit: unit() }.of(Subject::users(&users.name)));
            }
            let due = backlog.queue.next_bound(backlog.rates);
            if due.is_finite() && (backlog.due <= at.now || (due - backlog.due).abs() > 2.0 * resolution(due)) {
                backlog.due = at.schedule_at(due, Event::DemandStep);
            }

            let share = backlog.queued_share();
            let before = self.groups[spec.group].queued_share.replace(share).unwrap_or(1.0);
            if share != before {
                self.impairments.note_overflow(spec.group, before < 1.0, share < 1.0);
                self.group_changed(spec.group);
            }
        }
        // What is offered to a consumer can change while its pull does not.
        self.changed_pools.extend(&cx.graph.consumers);
        let is_waiting = self.backlogs.iter().any(|backlog| backlog.state != BacklogState::Empty);
        // A queue may drain only when demand falls, and a failure may fill it only when demand rises.
        let may_fill = || !self.backlogs.is_empty() && !cx.graph.profiled.is_empty() && cx.health.has_failure();
        let is_open = is_waiting || may_fill();
        self.demand.keep_following(is_open, at.now, cx.graph);
    }

    /// Whether no backlog would grow at the peak, provided that its consumers have the capacity.
    pub(super) fn backlogs_absorb_peak(&self, graph: &Graph) -> bool {
        self.backlogs.iter().zip(graph.backlogs.iter()).all(|(backlog, spec)| {
            let is_healthy = backlog.success == 1.0 && backlog.accepted == 1.0;
            backlog.state == BacklogState::Empty && is_healthy && spec.drain >= graph.groups[spec.group].peak
        })
    }

    /// The highest load on an instance of a consumer if it took the work as it arrives. Draining would always fill it.
    pub(super) fn offered_to_consumer(&self, id: PoolId, graph: &Graph) -> f64 {
        let pool = &graph.pools[id];
        let offered = |flow: FlowId, cell: &Cell| {
            let Some(backlog) = source(flow, graph) else { return cell.sessions };
            let spec = &graph.backlogs[backlog];
            cell.sessions * self.backlogs[backlog.index()].rates.arrival.min(spec.drain)
                / self.demand.pulled(spec.group)
        };
        let classes = pool.classes.iter().enumerate();
        let loads =
            classes.map(|(class, spec)| self.pools.per_instance(pool, class, &self.views, graph, offered) / spec.size);
        loads.fold(0.0, f64::max)
    }

    /// Whether a user group has neither demand nor waiting work.
    pub(crate) fn is_idle(&self, group: Kind, system: &System) -> bool {
        let mut backlogs = self.backlogs.iter().zip(system.graph.backlogs.iter());
        self.active_users(group, system) == 0.0
            && !backlogs.any(|(backlog, spec)| spec.group.0 == group && backlog.state != BacklogState::Empty)
    }

    /// Whether a profile or an autoscaler can still change what a queue of a scripted trial comes to.
    pub(in crate::sim) fn backlog_rates_may_change(&self, graph: &Graph) -> bool {
        let is_open = matches!(self.demand.window, Window::Between(..)) && self.demand.until().is_infinite();
        let varies = !graph.profiled.is_empty() || !graph.autoscalers.is_empty();
        !self.backlogs.is_empty() && is_open && varies
    }

    /// The figures of each backlog if its rates apply for good.
    pub(in crate::sim) fn outlook_at_present_rates(&self) -> impl Iterator<Item = BacklogFigures> {
        self.backlogs.iter().map(|backlog| backlog.queue.clone().outlook(backlog.rates))
    }

    pub(in crate::sim) fn backlogs(&self) -> &[Backlog] {
        &self.backlogs
    }
}

impl Backlog {
    /// The queue at a time before the next event.
    pub fn queue_at(&self, time: f64) -> Queue {
        let mut queue = self.queue.clone();
        queue.advance(time, self.rates);
        queue
    }

    /// The share of the arriving work that finds room.
    fn queued_share(&self) -> f64 {
        match self.state {
            BacklogState::Full if self.rates.arrival > 0.0 => self.rates.service / self.rates.arrival,
            BacklogState::Full => 0.0,
            _ => 1.0,
        }
    }

    fn next_state(&self) -> BacklogState {
        match self.rates.arrival - self.rates.service {
            growth if growth > 0.0 && self.queue.is_full() => BacklogState::Full,
            growth if growth > 0.0 => BacklogState::Growing,
            // A pause in demand ends no outage.
            _ if self.state == BacklogState::Full && self.rates.service == 0.0 && self.success == 0.0 => {
                BacklogState::Full
            }
            _ if self.queue.amount == 0.0 => BacklogState::Empty,
            growth if growth < 0.0 => BacklogState::Draining,
            _ => BacklogState::Steady,
        }
    }
}

/// The backlog from which a flow takes its work.
fn source(flow: FlowId, graph: &Graph) -> Option<BacklogId> {
    let position = graph.backlogs.binary_search_by_key(&graph.flows[flow].group, |spec| spec.group).ok()?;
    Some(BacklogId::new(position)).filter(|&id| graph.backlogs[id].consumers.contains(&flow))
}
