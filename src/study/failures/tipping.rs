//! The anchors at which a backup is only just preferred to a newer copy, and so loses the most.
//!
//! A trial tells at which age a restore would have taken that backup. But a later event can abort such a restore, and
//! the next one then has other tipping points. So each is simulated, and adds those of its own trial.

use super::anchors::{self, Anchors};
use hadr_sim::system::{Service, System};
use hadr_sim::{Deviation, Injection, SchedulePhase, TippingPoint, Trial};
use std::collections::{BTreeMap, BTreeSet};

/// The most combinations of tipping points that are simulated.
const MAX_TRIALS: usize = 8;
/// Losses that differ by less are equal. A backup is placed a little after its tipping point.
pub(crate) const TOLERANCE_SECONDS: f64 = 0.1;

/// The search for the services on one storage, or for a service without any. Only these can restore the same backups.
#[derive(Default)]
struct Search {
    /// The services whose choice of a source this search varies.
    choosing: BTreeSet<Service>,
    /// The anchors that replace those of the oldest backups, in the order in which they are simulated.
    candidates: Vec<Anchors>,
    /// For each candidate that has been simulated: the seconds of writes that each service on the storage loses.
    losses: Vec<Vec<f64>>,
}

impl Search {
    /// Adds a candidate for each of its own `points`, together with the anchors of the trial that has found them.
    fn extend(&mut self, points: &[TippingPoint], found_with: &Anchors) {
        for point in points.iter().filter(|point| self.choosing.contains(&point.service)) {
            let mut candidate = found_with.clone();
            candidate.insert(point.key, point.time);
            if !self.candidates.contains(&candidate) {
                self.candidates.push(candidate);
            }
        }
    }

    /// The simulated candidates that are needed for each service to have its highest loss. Usually one serves all.
    fn worst(&self) -> Vec<&Anchors> {
        let Some(first) = self.losses.first() else { return Vec::new() };
        let mut highest = Vec::new();
        for service in 0..first.len() {
            highest.push(self.losses.iter().map(|losses| losses[service]).fold(0.0, f64::max));
        }
        let mut open: Vec<usize> = (0..first.len()).collect();
        let mut worst = Vec::new();
        while !open.is_empty() {
            let is_highest = |candidate: usize, service: usize| {
                self.losses[candidate][service] >= highest[service] - TOLERANCE_SECONDS
            };
            let served = |&candidate: &usize| open.iter().filter(|&&service| is_highest(candidate, service)).count();
            let best = (0..self.losses.len()).rev().max_by_key(served).expect("a candidate has been simulated");
            open.retain(|&service| !is_highest(best, service));
            worst.push(&self.candidates[best]);
        }
        worst
    }

    /// The one of the `worst` with this number, or else the first.
    fn result(&self, number: usize) -> Option<&Anchors> {
        let worst = self.worst();
        worst.get(number).or(worst.first()).copied()
    }
}

/// How many `SchedulePhase::Tipping` these points need: the most services that need different times of one schedule.
pub(super) fn count_positions(points: &[TippingPoint]) -> usize {
    first_of_each_service(points).values().map(Vec::len).max().unwrap_or(0)
}

/// By schedule: the first point of each service.
fn first_of_each_service(points: &[TippingPoint]) -> BTreeMap<u64, Vec<TippingPoint>> {
    let mut by_schedule: BTreeMap<u64, Vec<TippingPoint>> = BTreeMap::new();
    for &point in points {
        let firsts = by_schedule.entry(point.key).or_default();
        if firsts.iter().all(|first| first.service != point.service) {
            firsts.push(point);
        }
    }
    by_schedule
}

/// The anchors of the oldest backups, but with each that would be passed over only just new enough to be restored. Also
/// the number of a further `SchedulePhase::Tipping`, if some service loses more with other anchors.
///
/// The first numbers are the positions of the services that choose one schedule. Later ones repeat these positions.
pub(super) fn anchors(
    script: &[(f64, Injection)],
    number: usize,
    deviation: Deviation,
    system: &System,
) -> (Anchors, Option<usize>) {
    let oldest = anchors::worst(script, SchedulePhase::Oldest, deviation, system);
    let mut trial = Trial::new(system);
    trial.at.deviation = deviation;
    trial.at.schedule_phase = SchedulePhase::Oldest;
    let mut simulate = |anchors: Anchors| {
        let losses = anchors::simulate(script, anchors, &mut trial);
        (losses, trial.serve.restore_choices(&trial.at, system, &trial.health).tipping_points)
    };

    let (losses_at_oldest, mut points) = simulate(oldest.clone());
    let with_anchors = points.len();
    if !oldest.is_empty() {
        // At its anchor, a backup can be preferred although it would not be at its oldest.
        let (_, without_anchors) = simulate(Anchors::new());
        points.extend(without_anchors);
    }
    let positions = count_positions(&points).max(1);
    let (repetition, position) = (number / positions, number % positions);
    let mut searches = first_candidates(&points[..with_anchors], position, system);
    for point in first_of_each_service(&points).values().filter_map(|firsts| firsts.get(position)) {
        searches.entry(system.bottom_storage(point.service)).or_default().choosing.insert(point.service);
    }
    for search in searches.values_mut() {
        search.extend(&points, &Anchors::new());
    }

    // One trial serves all searches at once.
    for round in 0..MAX_TRIALS {
        if searches.values().all(|search| search.candidates.len() <= round) {
            break;
        }
        // Restores share links and people, so a search that has ended takes part with its result.
        let mut anchors = oldest.clone();
        anchors.extend(
            searches.values().filter_map(|search| search.candidates.get(round).or_else(|| search.result(0))).flatten(),
        );
        let (losses, further) = simulate(anchors);
        let mut by_storage: BTreeMap<Service, Vec<f64>> = BTreeMap::new();
        for (service, loss) in (0..).zip(losses) {
            // The oldest backups are judged as well, so a candidate may lose less than they do.
            let loss = loss.max(losses_at_oldest[service as usize]);
            by_storage.entry(system.bottom_storage(service)).or_default().push(loss);
        }
        for (storage, losses) in by_storage {
            let Some(search) = searches.get_mut(&storage) else { continue };
            let Some(candidate) = search.candidates.get(round).cloned() else { continue };
            search.losses.push(losses);
            search.extend(&further, &candidate);
        }
    }
    let mut anchors = oldest;
    anchors.extend(searches.values().filter_map(|search| search.result(repetition)).flatten());
    let has_further = searches.values().any(|search| search.worst().len() > repetition + 1);
    (anchors, has_further.then_some(number + positions))
}

/// By storage: a search that begins with all its schedules at their first tipping points. It leaves out those that add a
/// backup, which can also lower a loss.
fn first_candidates(points: &[TippingPoint], position: usize, system: &System) -> BTreeMap<Service, Search> {
    let usual: Vec<TippingPoint> = points.iter().copied().filter(|point| !point.adds_backup).collect();
    let mut by_storage: BTreeMap<Service, Anchors> = BTreeMap::new();
    for point in first_of_each_service(&usual).values().filter_map(|firsts| firsts.get(position)) {
        by_storage.entry(system.bottom_storage(point.service)).or_default().insert(point.key, point.time);
    }
    let mut searches = BTreeMap::new();
    for (storage, anchors) in by_storage {
        searches.insert(storage, Search { candidates: vec![anchors], ..Search::default() });
    }
    searches
}
