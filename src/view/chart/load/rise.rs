//! The load of each pool before and after a failure.

use super::VISIBLE;
use crate::chart::names::{self, Noun};
use crate::failure::load::{amount, has_own_peak, is_host, loaded_pools};
use crate::topology::recorded::RecordedInstant;
use hadr_results::effect::{FailureSummary, LoadTakeover};
use hadr_results::failure::overload::utilization_text;
use hadr_results::failure::replay::rounded_time;
use hadr_results::figure::amount::count;
use hadr_results::{LoadStages, PoolRedistribution, Redistribution, Report};

/// The load of a pool: its utilization, or without a capacity the load of one server.
pub(super) struct Rise<'a> {
    pub pool: &'a PoolRedistribution,
    pub name: Noun,
    pub before: f64,
    /// What objectives judge: with refused users, and without a brief peak.
    pub after: f64,
    /// Whether its curve has a peak of that height, and settles lower.
    pub has_peak: bool,
    /// Its load at each time, in seconds since the failure. If it `has_peak`, that includes the refused users.
    pub curve: Vec<(f64, f64)>,
}

/// The pools that share one axis and still carry load: those with a capacity, or else those with the same unit,
/// preferably not hosts. Rising loads come first, and then the highest.
pub(super) fn rises<'a>(report: &Report, load: &'a Redistribution, summary: &FailureSummary) -> Vec<Rise<'a>> {
    let mut all = Vec::from_iter(loaded_pools(load).into_iter().map(|pool| Rise::new(report, load, pool)));
    // The table of failures also counts the work that a backlog holds back.
    if let Some(LoadTakeover { pool, utilization: Some([_, judged]), .. }) = summary.impact().load
        && let Some(rise) = all.iter_mut().find(|rise| rise.pool.pool == pool && judged > VISIBLE * rise.after)
    {
        (rise.after, rise.has_peak) = (judged, false);
    }
    // A sum of different units counts nothing.
    all.retain(|rise| rise.after > 0.0 && (rise.has_capacity() || !rise.pool.has_mixed_units));
    if all.iter().any(Rise::has_capacity) {
        all.retain(Rise::has_capacity);
    } else if let Some(first) = all.iter().find(|rise| !is_host(rise.pool)).or(all.first()).map(|rise| rise.pool) {
        all.retain(|rise| rise.pool.unit == first.unit);
    }
    // Single precision hides the rounding errors of equal loads.
    all.sort_by_key(|rise| std::cmp::Reverse((rise.after > VISIBLE * rise.before, (rise.after as f32).to_bits())));
    all
}

impl<'a> Rise<'a> {
    fn new(report: &Report, load: &Redistribution, pool: &'a PoolRedistribution) -> Self {
        let settled = |stages: &LoadStages| {
            let has_peak = has_own_peak(stages) && !stages.peak_is_brief;
            if has_peak { stages.peak.pressure() } else { stages.during.pressure() }
        };
        let stages = &pool.stages;
        let mut rise = Self {
            pool,
            name: names::pool(report, &pool.pool),
            before: stages.before.pressure(),
            after: settled(stages),
            has_peak: has_own_peak(stages) && !stages.peak_is_brief,
            curve: pool.series.iter().map(|point| (point.at, point.pressure())).collect(),
        };
        let offered = report.offered(&load.when, &pool.pool).filter(|offered| *offered > VISIBLE * rise.after);
        // A standby takes over while the busiest server of its pool ends no higher than it began.
        let takers = pool.instances.iter().filter(|one| settled(&one.stages) > VISIBLE * one.stages.before.pressure());
        if let Some(hosts) = load.hosts.iter().find(|hosts| hosts.pool == pool.pool && rise.has_capacity()) {
            (rise.before, rise.after, rise.has_peak) = (hosts.before, hosts.peak, false);
        } else if let Some(offered) = offered {
            let curve = if rise.has_peak { offered_curve(report, &load.when, pool, offered) } else { None };
            (rise.after, rise.has_peak) = (offered, curve.is_some());
            rise.curve = curve.unwrap_or(rise.curve);
        } else if rise.after <= VISIBLE * rise.before
            && let Some(taker) = takers.max_by(|a, b| settled(&a.stages).total_cmp(&settled(&b.stages)))
        {
            rise.name = names::instances(report, &taker.instances);
            (rise.before, rise.after) = (taker.stages.before.pressure(), settled(&taker.stages));
        }
        rise
    }

    pub fn has_capacity(&self) -> bool {
        self.pool.stages.peak.utilization.is_some()
    }

    pub fn text(&self, load: f64) -> String {
        if self.has_capacity() { utilization_text(load) } else { amount(load, &self.pool.unit) }
    }

    /// Before and after. Only the second has a unit.
    pub fn texts(&self) -> [String; 2] {
        [if self.has_capacity() { utilization_text(self.before) } else { count(self.before) }, self.text(self.after)]
    }
}

/// The utilization of a pool over time, with the users that it refuses. None unless the replay has that `peak`, and the
/// pool then carries all of its load until the repair.
fn offered_curve(report: &Report, when: &str, pool: &PoolRedistribution, peak: f64) -> Option<Vec<(f64, f64)>> {
    let recording = &report.replay.as_ref()?.recording;
    let failure = recording.failures.iter().find(|failure| failure.when == when && !failure.is_cut_short)?;
    let instances = &failure.changes.services.get(&pool.pool)?.instances;
    let offered = |at: f64| {
        let instant = RecordedInstant { tracks: &recording.tracks, at };
        instances.iter().filter_map(|alike| instant.step(&alike.conditions)?.as_ref()?.offered).fold(0.0, f64::max)
    };
    let carried = Vec::from_iter(pool.series.iter().map(|point| (rounded_time(point.at), point.pressure())));
    let mut times = Vec::from_iter(instances.iter().flat_map(|alike| &alike.conditions).map(|(at, _)| *at));
    times.retain(|at| offered(at.next_down()) != offered(*at));
    times.extend(carried.iter().map(|(at, _)| *at));
    times.sort_by(f64::total_cmp);
    times.dedup();
    let mut curve = Vec::new();
    for at in times {
        let &(_, after) = carried.iter().rfind(|point| point.0 <= at)?;
        let before = carried.iter().find(|point| point.0 == at).map_or(after, |point| point.1);
        curve.extend([(at, before.max(offered(at.next_down()))), (at, after.max(offered(at)))]);
    }
    let during = pool.stages.during;
    let settled_at = rounded_time(during.at);
    let highest = |end: f64| curve.iter().filter(|point| point.0 <= end).map(|point| point.1).fold(0.0, f64::max);
    let has_peak =
        [settled_at, f64::INFINITY].iter().all(|end| utilization_text(highest(*end)) == utilization_text(peak));
    (has_peak && during.pressure() > 0.0 && offered(settled_at) == 0.0).then_some(curve)
}
