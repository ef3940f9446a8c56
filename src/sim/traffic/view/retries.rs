//! Tracks the clients who leave a failed pool without a health check, each after its own timeout and backoff.
//!
//! A client whose next choice has failed too is still counted at the first pool, until it finds one that works.

use crate::engine::on_grid;
use crate::journal::Label;
use crate::moment::order::{Clock, Event};
use crate::system::graph::{EdgeId, PoolId, PoolKind, RouteId, ViewId};
use crate::system::{Instance, Level, ServiceSpec};
use crate::traffic::context::Context;
use crate::watch::{Alternative, Reply, next_failed_attempt};

/// How far the clients of a view have come in leaving its pool. Times are in seconds.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Retries {
    /// The number of attempts that have failed.
    attempts: u32,
    /// The time at which the running attempt times out. It is infinite if there is none.
    timeout_at: f64,
    /// The time at which the last attempt has timed out. Since then, the known health falls from `from` to `to`.
    timed_out_at: f64,
    from: f64,
    to: f64,
    next_step: f64,
}

/// A failed pool that clients meet in a further attempt.
struct FailedPool {
    pool: PoolId,
    /// The known health of their first pool that keeps these clients there.
    health: f64,
}

impl Retries {
    /// Lets the clients of a view wait for its pool, which has just failed.
    pub fn begin(id: ViewId, clock: &mut Clock, cx: &Context) -> Self {
        let pool = cx.graph.views[id].pool;
        let timeout_at = await_timeout(pool, pool, clock, cx);
        Self { attempts: 0, timeout_at, timed_out_at: clock.now, from: 1.0, to: 1.0, next_step: f64::INFINITY }
    }

    /// Lets the clients retry who are due, and sets a timer for the next step. Returns the known health of the pool.
    pub fn advance(&mut self, id: ViewId, clock: &mut Clock, cx: &Context) -> f64 {
        let pool = cx.graph.views[id].pool;
        let schedule = &cx.graph.retry;
        loop {
            let progress =
                schedule.progress_after(self.attempts, self.timed_out_at, clock.now, clock.deviation.cohorts);
            let health = self.to + (self.from - self.to) * progress.remaining;
            if clock.now < self.timeout_at + schedule.first_delay() {
                if self.next_step <= clock.now && self.to < self.from {
                    let parts = Label::of_retry(pool.0, self.timed_out_at, progress.next_step);
                    self.next_step = clock.set_timer_since(clock.now, Event::PrimaryDiscovered(pool.0), &parts);
                }
                return health;
            }
            let attempts = self.attempts + 1;
            let (timeout_at, to) = match next_failed_pool(id, attempts, cx) {
                Some(next) => (await_timeout(next.pool, pool, clock, cx), next.health.min(self.to)),
                None => (f64::INFINITY, 0.0),
            };
            *self =
                Self { attempts, timeout_at, timed_out_at: self.timeout_at, from: health, to, next_step: clock.now };
        }
    }
}

/// Whether requests to a failed pool time out, rather than fail at once. They fail at once only if some instances are
/// down, and all of those refuse connections.
pub(super) fn is_silent(service: &ServiceSpec, cx: &Context) -> bool {
    let health = cx.health;
    let is_down = |&instance: &Instance| !health.up(instance) && health.is_provisioned(instance);
    let mut down = service.instances.iter().filter(is_down).peekable();
    down.peek().is_none() || down.any(|instance| !health.refuses(instance))
}

/// Lets the clients of the pool `first` wait for a `failed` pool. Sets a timer for their first retry, and returns the
/// time of their timeout.
fn await_timeout(failed: PoolId, first: PoolId, clock: &mut Clock, cx: &Context) -> f64 {
    let timeout = if is_silent(cx.service(failed), cx) { cx.system.traffic.client.timeout } else { 0.0 };
    let timeout_at = on_grid(clock.now + timeout);
    let retry_at = timeout_at + cx.graph.retry.first_delay();
    if retry_at > clock.now {
        let parts = Label::of_retry(failed.0, timeout_at, retry_at);
        clock.set_timer_since(clock.now, Event::PrimaryDiscovered(first.0), &parts);
    }
    timeout_at
}

/// Returns the failed pool that the clients of a view can meet after so many `attempts`. If its callers have different
/// alternatives, the worst of them count.
fn next_failed_pool(id: ViewId, attempts: u32, cx: &Context) -> Option<FailedPool> {
    let graph = cx.graph;
    let mut worst: Option<FailedPool> = None;
    for flow in &graph.flows[graph.views[id].flows] {
        // Users choose among their entries by themselves, in `watch`.
        let edge_of = |route: &RouteId| graph.routes[*route].edge;
        let of_services = flow.inflow.routes.iter().map(edge_of).filter(|&edge| graph.edges[edge].source.is_some());
        for edge in of_services.chain(flow.inflow.features.iter().flatten().map(edge_of)) {
            if let Some(next) = next_failed_option(edge, id, attempts, cx)
                && worst.as_ref().is_none_or(|worst| worst.health < next.health)
            {
                worst = Some(next);
            }
        }
    }
    worst
}

/// Computes [`next_failed_pool`] for the clients on one edge.
fn next_failed_option(edge: EdgeId, id: ViewId, attempts: u32, cx: &Context) -> Option<FailedPool> {
    let graph = cx.graph;
    let branch = graph.edges[edge].source.map(|branch| &graph.branches[branch]);
    let owner = branch.filter(|branch| branch.placement.is_none()).map(|branch| graph.flows[branch.flow].pool);
    let follows_primary = owner.is_some_and(|owner| graph.pools[owner].kind != PoolKind::Members(None));
    if follows_primary || graph.edges[edge].stated.len() <= 2 {
        return None;
    }
    let mut views = Vec::new();
    let mut servers = Vec::new();
    for (position, route) in cx.current_routes(edge).map(|route| &graph.routes[route]).enumerate() {
        let view = graph.flows[route.to].view;
        let pool = graph.views[view].pool;
        let reply = if owner.is_some_and(|owner| !cx.serve.is_member_started(owner.0, position)) {
            Reply::NotTried
        } else if cx.level(pool.0, graph.views[view].from) > Level::Down {
            Reply::Works
        } else if cx.service(pool).check.is_none() {
            Reply::Fails
        } else {
            // Its own check keeps clients away from it.
            Reply::NotTried
        };
        views.push(view);
        servers.push(Alternative { weight: route.weight, reply });
    }
    let attempt = next_failed_attempt(&servers, views.iter().position(|&view| view == id)?, attempts)?;
    Some(FailedPool { pool: graph.views[views[attempt.position]].pool, health: attempt.weight_factor })
}
