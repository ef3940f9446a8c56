//! Decides whether the next step of a demand profile can change who is served, and so needs an event.

use super::context::{Context, NEGLIGIBLE};
use super::demand::Demand;
use super::pool::{Cell, Pools};
use super::view::Views;
use crate::system::graph::{FlowId, PoolId, SpillOver};

/// Whether a pool would behave as it does now even with every user group at its peak.
pub(super) fn absorbs_peak(id: PoolId, demand: &Demand, pools: &Pools, views: &Views, cx: &Context) -> bool {
    let pool = &cx.graph.pools[id];
    let peak_factor = |flow: FlowId| demand.peak_factor(cx.graph.flows[flow].group);
    let load_at_peak = |flow: FlowId| pools.flows[flow].demand * pools.flows[flow].weight * peak_factor(flow);
    let peak: f64 = pool.flows.iter().map(load_at_peak).sum();

    let has_queue =
        pools.flows[pool.flows].iter().any(|flow| flow.waiting > 0.0 || flow.is_collapsed || flow.lockout.is_some());
    let changes = has_queue
        || would_overload(id, peak_factor, pools, views, cx)
        || would_spill(id, peak, views, cx)
        || would_scale_out(id, peak, cx);
    !changes
}

/// Whether an instance would exceed a capacity that matters, if each flow grew by its `factor`.
fn would_overload(id: PoolId, factor: impl Fn(FlowId) -> f64, pools: &Pools, views: &Views, cx: &Context) -> bool {
    let pool = &cx.graph.pools[id];
    if pool.serves_overload() && !cx.graph.is_consumer(id) {
        return false;
    }
    // As users come and go, an instance of a sticky pool that has less than its share regains it.
    let sessions = |flow: FlowId, cell: &Cell| {
        if pool.sticky { cell.sessions.max(pools.flows[flow].served * cell.share) } else { cell.sessions }
    };
    pool.classes.iter().enumerate().any(|(class, spec)| {
        let load = pools.per_instance(pool, class, views, cx.graph, |flow, cell| sessions(flow, cell) * factor(flow));
        load > pool.capacity * spec.size + NEGLIGIBLE
    })
}

/// Whether this load would spill over from the first member of a pool.
fn would_spill(id: PoolId, load: f64, views: &Views, cx: &Context) -> bool {
    let pool = &cx.graph.pools[id];
    let Some(SpillOver::Above(utilization)) = pool.spill_over else { return false };
    cx.graph.views[pool.views].iter().any(|view| {
        let Some(&first) = view.members.first() else { return false };
        let monitor = &views.all[first].monitor;
        let capacity = cx.capacity_for(cx.graph.views[first].pool, id);
        load > utilization * monitor.health * monitor.healthy_size * capacity
    })
}

/// Whether an autoscaler would need more than its minimum for this load.
fn would_scale_out(id: PoolId, load: f64, cx: &Context) -> bool {
    let Some(autoscaler) = cx.graph.autoscaler(id) else { return false };
    let pool = &cx.graph.pools[id];
    let up = pool.instances.iter().filter(|&instance| cx.health.up(instance));
    let size: f64 = up.take(autoscaler.min as usize).map(|instance| pool.size_of(instance)).sum();
    load > autoscaler.target * pool.capacity * size + NEGLIGIBLE
}
