//! Divides the downtime of whole services into *parts*, each of which is simulated as an independent outage.
//!
//! An outage is *shared* if it has a row with the same start and end as a row of another service, as when one row names
//! both. The time of the shared outages is divided by the exact set of services that were down. Each such set is a part,
//! and all other downtime of a service is its *own* part. So no second counts twice, whichever services a user needs.

use super::statistics::{Outage, Sample, by_start, merge};
use crate::fit::log::Incident;
use hadr_results::studies::calibration::{Fit, FittedRates};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// The most parts with several services. The downtime of any further, smaller ones goes to each of their services.
const MOST_SHARED: usize = 50;

/// The times in which a certain set of services was down.
pub(super) struct Part {
    /// The services, as positions in the list of fits.
    pub fits: Vec<usize>,
    pub outages: Vec<Outage>,
    pub rates: FittedRates,
}

/// Outages, by the set of services that were down.
type OutagesBySet = BTreeMap<Vec<usize>, Vec<Outage>>;

/// The start or the end of a shared outage of one service.
struct Change {
    time: f64,
    fit: usize,
    is_start: bool,
}

/// Returns the parts of all fits of whole services. `outages` has those of each fit, and `incidents` are their rows.
pub(super) fn divide(
    fits: &[Fit],
    outages: Vec<Vec<Outage>>,
    incidents: &[Incident],
    period: &Range<f64>,
) -> Vec<Part> {
    let shared_starts = shared_starts(fits, incidents, period);
    let mut parts = Vec::new();
    let mut by_set = OutagesBySet::new();
    let mut changes = Vec::new();
    for (fit, outages) in outages.into_iter().enumerate() {
        let Some(rates) = rates_of_whole(&fits[fit]) else { continue };
        let starts = &shared_starts[fit];
        if starts.is_empty() {
            parts.push(Part { fits: vec![fit], outages, rates });
            continue;
        }
        for mut outage in outages {
            if outage.end.is_infinite() {
                outage.end = period.end;
            }
            let next_shared = starts.get(starts.partition_point(|&start| start < outage.start));
            if next_shared.is_some_and(|&start| start < outage.end) {
                changes.push(Change { time: outage.start, fit, is_start: true });
                changes.push(Change { time: outage.end, fit, is_start: false });
            } else {
                by_set.entry(vec![fit]).or_default().push(outage);
            }
        }
    }
    add_segments(changes, &mut by_set);
    dissolve_smallest(&mut by_set);
    for (set, outages) in by_set {
        let outages = merge(&mut by_start(outages).into_iter());
        let whole = set.iter().map(|&fit| fits[fit].outages).max().expect("some service was down");
        if let Some(rates) = Sample::new(&outages, period.clone(), 1.0).rates_as_part_of(whole) {
            parts.push(Part { fits: set, outages, rates });
        }
    }
    parts
}

/// Returns the rates of a fit, unless it has none or describes single instances.
fn rates_of_whole(fit: &Fit) -> Option<FittedRates> {
    if fit.fleet.is_none() { fit.rates } else { None }
}

/// Returns, for each fit, the sorted starts of its rows that have the same times as a row of another service.
fn shared_starts(fits: &[Fit], incidents: &[Incident], period: &Range<f64>) -> Vec<Vec<f64>> {
    let mut starts = vec![Vec::new(); fits.len()];
    if fits.iter().filter_map(rates_of_whole).count() < 2 {
        return starts;
    }
    let is_fitted =
        |row: &&Incident| period.contains(&row.start) && rates_of_whole(&fits[row.target as usize]).is_some();
    let mut rows = Vec::from_iter(incidents.iter().filter(is_fitted));
    rows.sort_unstable_by(|a, b| a.start.total_cmp(&b.start).then(a.end.total_cmp(&b.end)));
    for same_times in rows.chunk_by(|a, b| a.start == b.start && a.end == b.end) {
        if same_times.iter().any(|row| row.target != same_times[0].target) {
            for row in same_times {
                starts[row.target as usize].push(row.start);
            }
        }
    }
    starts
}

/// Adds the time between each two changes to the set of services that was down then.
fn add_segments(mut changes: Vec<Change>, by_set: &mut OutagesBySet) {
    changes.sort_unstable_by(|a, b| a.time.total_cmp(&b.time));
    let mut down = BTreeSet::new();
    let mut since = 0.0;
    for Change { time, fit, is_start } in changes {
        if !down.is_empty() && time > since {
            by_set.entry(down.iter().copied().collect()).or_default().push(Outage { start: since, end: time, host: 0 });
        }
        since = time;
        if is_start {
            down.insert(fit);
        } else {
            down.remove(&fit);
        }
    }
}

/// Keeps the [`MOST_SHARED`] sets of several services with the most downtime, and gives each service the outages of the
/// others.
fn dissolve_smallest(by_set: &mut OutagesBySet) {
    let mut shared = Vec::from_iter(by_set.extract_if(.., |set, _| set.len() > 1));
    let downtime = |outages: &[Outage]| outages.iter().map(|outage| outage.end - outage.start).sum::<f64>();
    // Downtimes are not negative, so their bits sort as they do.
    shared.sort_by_cached_key(|(_, outages)| std::cmp::Reverse(downtime(outages).to_bits()));
    for (set, outages) in shared.split_off(shared.len().min(MOST_SHARED)) {
        for fit in set {
            by_set.entry(vec![fit]).or_default().extend(&outages);
        }
    }
    by_set.extend(shared);
}
