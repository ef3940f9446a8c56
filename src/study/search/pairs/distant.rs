//! Merges the second failures in equal sites whose turn in a long round of maintenance is distant.
//!
//! A turn is distant if the system has settled after the failure before that turn begins. A failure can hold up the
//! round, but cannot bring a later turn forward. So the failure meets the same turns of other sites, whichever of these
//! sites it strikes, and one trial has the figures of all.

use super::candidate::{Candidate, Candidates, FoldKey};
use super::first::First;
use crate::execution::context::Context;
use crate::record::Goal;
use hadr_sim::system::repeats::Repeats;
use hadr_sim::system::{Component, System};
use std::collections::BTreeMap;

/// In each window of each round, gives the first of the failures with a distant turn the rates of all that are like it.
pub(super) fn merge_sites(firsts: &mut [First], candidates: &Candidates, context: &Context) {
    let system = context.system;
    let Some(repeats) = candidates.repeats else { return };
    if !are_distant_turns_alike(context) {
        return;
    }

    let settling_times = settling_times(firsts, repeats, system);
    let site_of = |component: Component| repeats.sites.site_of(&system.name_of(component));
    for first in firsts.iter_mut().filter(|first| !first.windows.turn_starts.is_empty()) {
        let mut turn_starts: BTreeMap<&str, f64> = BTreeMap::new();
        for (&instance, &start) in &first.windows.turn_starts {
            if let Some(site) = site_of(Component::Instance(instance)) {
                let earliest = turn_starts.entry(site).or_insert(start);
                *earliest = earliest.min(start);
            }
        }

        for window in &mut first.windows.all {
            let mut positions: BTreeMap<FoldKey, usize> = BTreeMap::new();
            let mut merged: Vec<Candidate> = Vec::new();
            for candidate in std::mem::take(&mut window.candidates) {
                let key = FoldKey::new(candidate, Some(0), repeats, system);
                let settled = settling_times.get(&key).map_or(f64::INFINITY, |time| window.span.end + time);
                let turn_start = site_of(candidate.failure.component).and_then(|site| turn_starts.get(site));
                let is_distant = turn_start.is_some_and(|&start| settled < start);
                if !is_distant {
                    merged.push(candidate);
                } else if let Some(&position) = positions.get(&key) {
                    merged[position].rate += candidate.rate;
                } else {
                    positions.insert(key, merged.len());
                    merged.push(candidate);
                }
            }
            window.candidates = merged;
        }
    }
}

/// Whether a failure takes as long during a round as on its own, and the time of a later turn makes no difference.
fn are_distant_turns_alike(context: &Context) -> bool {
    let system = context.system;
    // An objective judges long repairs too.
    let has_random_times = context.goals.iter().any(Goal::covers_pairs);
    // The turns of other sites could take the people, the capacity or the bandwidth that a recovery needs.
    let may_queue = !system.people.is_empty()
        || system.recovery_follows_load()
        || !system.groups.is_empty()
        || !system.sizes.is_empty();
    let has_week = !system.graph.profiled.is_empty() || !system.recovery_windows.is_empty();
    !(has_random_times || may_queue || has_week)
}

/// For each kind of failure in equal sites: the seconds until the system has settled after it alone.
fn settling_times(firsts: &[First], repeats: &Repeats, system: &System) -> BTreeMap<FoldKey, f64> {
    let mut times: BTreeMap<FoldKey, f64> = BTreeMap::new();
    for first in firsts {
        let Some(candidate) = first.candidate else { continue };
        let last_end = first.windows.spans().map(|span| span.end).reduce(f64::max);
        let time = last_end.filter(|_| first.windows.is_complete).unwrap_or(f64::INFINITY);
        let longest = times.entry(FoldKey::new(candidate, Some(0), repeats, system)).or_insert(time);
        *longest = longest.max(time);
    }
    times
}
