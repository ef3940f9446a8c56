//! Explains a load that rises and falls again before its users are back.

use super::pools::{Series, VISIBLE};
use crate::topology::recorded::Frame;
use hadr_core::phrase::cut;
use hadr_results::Report;
use hadr_results::failure::replay::rounded_time;
use hadr_results::failure::topology::Caller;

/// Users can reach one service, and so load all that it needs, while they still wait for another. That load ends when
/// they start to sign in. Returns the top of the first such bump of a curve, as (time, load), and its label.
pub(super) fn find(report: &Report, when: &str, series: &Series) -> Option<((f64, f64), String)> {
    let recording = &report.replay()?.recording;
    let changes = &recording.failures.iter().find(|failure| failure.when == when)?.changes;
    let is_drop = |ends: &&[(f64, f64)]| ends[0].1 > VISIBLE * ends[1].1.max(series.before());
    let top = series.points.windows(2).find(is_drop)?[0];
    let [before, then] = [-1.0, rounded_time(top.0).next_down()].map(|at| Frame { tracks: &recording.tracks, at });
    let raising = |service: &str| -> Vec<&Caller> {
        let flows = changes.services.get(service).into_iter().flat_map(|scene| &scene.inbound);
        flows.filter(|flow| then.value(flow.load) > before.value(flow.load)).map(|flow| &flow.from).collect()
    };
    let is_down = |caller: &&Caller| {
        let Caller::Users(name) = caller else { return false };
        changes.users.get(name).is_some_and(|users| then.value(users.served) + then.value(users.degraded) == 0.0)
    };
    let [Caller::Service(through)] = raising(&series.pools[0].pool)[..] else { return None };
    let sources = raising(through);
    let label = format!("users who are still down load it through {}", cut(through, 24));
    (!sources.is_empty() && sources.iter().all(is_down)).then_some((top, label))
}
