//! Rare failures that leave the system in a worse state for good, such as a primary behind a WAN link.
//!
//! The downtime comes long after the failure, so the episodes have to run to the end of the trial. Each costs half a
//! trial, too much for the pilot to measure its worth: probes decide instead.

use super::classes::{ClassId, FailureSet};
use super::plan::Proposal;
use super::probe::Prober;
use super::sampler::Sampler;
use super::shape::Shape;
use crate::ordering::SharedSort;
use crate::sim::Failure;

/// Episodes per trial for a change that occurs less than half as often by itself.
const PER_TRIAL: f64 = 1.0;
/// The most episodes per trial for all of them.
const MAX_EPISODES: f64 = 3.0;
/// The most changes that are examined. Each is probed with the likeliest single failures, and pairs of the first few.
const CHANGES: usize = 8;
const SINGLES: usize = 48;
const PAIRED: usize = 6;
/// A change matters if it adds this share to some measure.
const MATTERS: f64 = 0.005;

fn natural_per_trial(set: &FailureSet, sampler: Sampler) -> f64 {
    sampler.window.to * sampler.classes.probability(set) / sampler.classes.overlap(set)
}

/// The rare relocating sets after which further failures cost more, and the unavailability that they add. That and
/// `totals` are by measure.
pub(super) fn harmful(
    mut relocating: Vec<(FailureSet, Vec<Failure>)>,
    totals: &[f64],
    sampler: Sampler,
    prober: &mut Prober,
) -> (Vec<FailureSet>, Vec<f64>) {
    relocating.retain(|(set, _)| natural_per_trial(set, sampler) < PER_TRIAL / 2.0);
    relocating.shared_sort_by(|(a, _), (b, _)| natural_per_trial(b, sampler).total_cmp(&natural_per_trial(a, sampler)));
    relocating.truncate(CHANGES);

    let mut harmful = Vec::new();
    let mut growth = vec![0.0; totals.len()];
    if relocating.is_empty() {
        return (harmful, growth);
    }
    let usual = risk(prober, sampler);
    assert_eq!(usual.len(), totals.len(), "both are by measure");
    for (set, failures) in relocating {
        // On average, half of the trial follows the change.
        let share_of_time = natural_per_trial(&set, sampler) / 2.0;
        let changed = risk(&mut prober.after(&failures), sampler);
        let mut matters = false;
        for (measure, total) in totals.iter().enumerate() {
            let added = share_of_time * (changed[measure] - usual[measure]);
            growth[measure] += added.max(0.0);
            matters |= added > MATTERS * total;
        }
        if matters {
            harmful.push(set);
        }
    }
    (harmful, growth)
}

/// A rough unavailability by measure, from the likeliest failures.
fn risk(prober: &mut Prober, sampler: Sampler) -> Vec<f64> {
    let classes = sampler.classes;
    let mut risk = vec![0.0; sampler.measures.len()];
    let likeliest: Vec<ClassId> = classes.likeliest(SINGLES);
    for (rank, &first) in likeliest.iter().enumerate() {
        let seconds = likeliest[..=rank].iter().filter(|_| rank < PAIRED).copied().map(Some);
        for second in seconds.chain([None]) {
            let set: FailureSet = second.into_iter().chain([first]).collect();
            for (measure, effect) in prober.sequence(first, second).effects {
                risk[measure.0] += classes.probability(&set) * (effect.total / classes.overlap(&set)).min(1.0);
            }
        }
    }
    risk
}

/// Episodes per simulated second for these sets.
pub(super) fn rates(sets: &[FailureSet], sampler: Sampler) -> impl Iterator<Item = (Proposal, f64)> {
    let rate = (MAX_EPISODES / sets.len() as f64).min(PER_TRIAL) / sampler.window.to;
    sets.iter().map(move |set| (Proposal::new(set.clone(), Shape::Lasting), rate))
}
