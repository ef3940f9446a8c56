//! The clients of a pool without a health check, whose next attempt may meet another failed instance.

use super::Pools;
use super::flow::{DownCause, DownCohort};
use crate::engine::on_grid;
use crate::system::Instance;
use crate::system::graph::{FlowId, ViewId};
use crate::traffic::context::Context;
use crate::traffic::view::is_undetected;
use crate::watch::{Alternative, Reply, next_failed_attempt};

/// The division of the cohorts that have failed together, and equally often.
#[derive(Clone, Copy)]
struct Division {
    timeout_at: f64,
    attempts: u32,
    /// The share of their users who fail again.
    probability: f64,
    /// The position of the cohort of those users.
    successor: usize,
}

impl Pools {
    /// Divides each cohort of a flow whose first clients retry now. Those who meet another failed instance form a new
    /// cohort, which times out again. `serving` is the number of instances that serve the flow.
    pub(super) fn repeat_failed_attempts(&mut self, id: FlowId, serving: u32, now: f64, cx: &Context) {
        let spec = &cx.graph.flows[id];
        let down = &mut self.flows[id].down;
        let missing = cx.graph.pools[spec.pool].instances.iter().count().saturating_sub(serving as usize);
        let mut last: Option<Division> = None;
        // A new cohort is visited too, since a refused attempt without a backoff takes no time.
        for index in 0.. {
            let Some(&DownCohort { amount, cause }) = down.get(index) else { return };
            let DownCause::Retrying { instance, attempts, timeout_at, remaining, .. } = cause else { continue };
            let retry_at = timeout_at + cx.graph.retry.first_delay();
            let begins_to_retry = remaining == 1.0 && retry_at <= now && amount > 0.0;
            if !begins_to_retry || missing <= usize::from(is_undetected(spec.view, instance, cx)) {
                continue;
            }
            last = last.filter(|last| last.timeout_at == timeout_at && last.attempts == attempts);
            if last.is_none()
                && let Some((failed, probability)) = next_failed_instance(spec.view, instance, attempts, cx)
            {
                last = Some(Division { timeout_at, attempts, probability, successor: down.len() });
                down.push(DownCohort {
                    amount: 0.0,
                    cause: DownCause::retrying(instance, attempts + 1, timeout_of(failed, retry_at, cx), now),
                });
            }
            if let Some(Division { probability, successor, .. }) = last {
                down[index].amount -= amount * probability;
                down[successor].amount += amount * probability;
            }
        }
    }
}

/// Returns the time at which a client gives up a failed instance that it has called at `since`.
#[inline]
pub(super) fn timeout_of(instance: Instance, since: f64, cx: &Context) -> f64 {
    if cx.health.refuses(instance) { since } else { on_grid(since + cx.system.traffic.client.timeout) }
}

/// Returns a failed instance that clients can meet after so many `attempts`, and the probability that they meet one.
#[cold]
fn next_failed_instance(view: ViewId, first: Instance, attempts: u32, cx: &Context) -> Option<(Instance, f64)> {
    let spec = &cx.graph.views[view];
    let pool = &cx.graph.pools[spec.pool];
    let mut servers = Vec::new();
    for instance in pool.instances {
        let reply = if cx.watch.checks.is_open(view.0, instance, cx.system) {
            Reply::Works
        } else if is_undetected(view, instance, cx) {
            Reply::Fails
        } else {
            Reply::NotTried
        };
        servers.push(Alternative { weight: pool.size_of(instance), reply });
    }
    let attempt = next_failed_attempt(&servers, (first - pool.instances.start) as usize, attempts)?;
    Some((pool.instances.start + attempt.position as Instance, attempt.probability))
}
