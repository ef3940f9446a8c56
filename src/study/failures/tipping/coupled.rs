//! Services that are restored together move each other's tipping points, since they share links and storage.
//!
//! A service can lose most while another one takes a slow source, which that one does only if the source is new.

use super::trials::{Trials, Tried};
use crate::failures::anchors::{self, Anchors};
use hadr_sim::RestoreChoices;
use hadr_sim::system::data::{SourceSpec, Timetable};
use hadr_sim::system::{Service, System};
use std::collections::{BTreeSet, VecDeque};

/// With more open schedules than this, the trials below would reach too few of them to be worth their time.
const MAX_SCHEDULES: usize = 24;
const MAX_TRIALS: usize = 128;
/// A new backup is complete this long before a damage. Tipping points that differ by less are the same.
pub(super) const MARGIN_SECONDS: f64 = 1.0;

/// A schedule without `at` of a service that loses data.
pub(super) struct OpenSchedule<'a> {
    pub service: Service,
    pub source: &'a SourceSpec,
    pub timetable: Timetable,
}

impl OpenSchedule<'_> {
    pub fn is_base_of_logs(&self) -> bool {
        self.timetable.key == self.source.key && self.source.logs.is_some()
    }
}

/// Simulates each tipping point by itself, with the anchors at which it was found. Begins with the oldest backups, and
/// then with some of them new.
pub(super) fn explore(trials: &mut Trials) {
    let Tried { losses, choices, .. } = &trials.tried[0];
    let system = trials.system;
    let services = varied_services(losses, choices, system);
    let schedules = open_schedules(&services, system);
    let mut starts = starts(&schedules, trials);
    for schedule in schedules.iter().filter(|schedule| schedule.is_base_of_logs()) {
        starts.splice(1..1, shortest_interruptions(schedule, trials));
    }
    let mut pending = VecDeque::from(starts.clone());
    let mut followed: Vec<(u64, f64)> = Vec::new();
    while trials.tried.len() < MAX_TRIALS
        && let Some(moved) = pending.pop_front()
    {
        for point in &trials.with_moved(moved.clone()).choices.tipping_points {
            if !services.contains(&point.service) {
                continue;
            }
            let mut next = moved.clone();
            next.insert(point.key, point.time);
            if followed.iter().all(|&(key, time)| key != point.key || (time - point.time).abs() >= MARGIN_SECONDS) {
                followed.push((point.key, point.time));
                pending.push_front(next);
            } else if starts.contains(&moved) && !starts.contains(&next) {
                // Whether an aborted restore returns to this backup can depend on the other ages. That is rare, so it
                // gets only the trials that are left.
                pending.push_back(next);
            }
        }
    }
}

/// Whether `explore` does anything for a trial with these `losses` and `choices`.
pub(crate) fn varies_choices(losses: &[f64], choices: &RestoreChoices, system: &System) -> bool {
    let services = varied_services(losses, choices, system);
    services.len() > 1 && !open_schedules(&services, system).is_empty()
}

/// The services that lose data. If those have too many schedules, only the ones that share a link or a storage. Empty
/// if the schedules are still too many. `losses` are by service.
pub(super) fn varied_services(losses: &[f64], choices: &RestoreChoices, system: &System) -> Vec<Service> {
    let mut services = services_with_loss(losses);
    if open_schedules(&services, system).len() > MAX_SCHEDULES {
        let shares_storage = |service| system.stored_above(system.bottom_storage(service)).next().is_some();
        services.retain(|&service| choices.on_links.contains(&service) || shares_storage(service));
    }
    if open_schedules(&services, system).len() <= MAX_SCHEDULES { services } else { Vec::new() }
}

pub(super) fn services_with_loss(losses: &[f64]) -> Vec<Service> {
    (0..).zip(losses).filter(|(_, loss)| **loss > 0.0).map(|(service, _)| service).collect()
}

/// The schedules that can change the choice of one of these services.
pub(super) fn open_schedules<'a>(services: &[Service], system: &'a System) -> Vec<OpenSchedule<'a>> {
    let sources = |service| system.service(service).data.iter().flat_map(|data| &data.sources);
    let mut schedules = Vec::new();
    for &service in services.iter().filter(|&&service| system.with_storage(service).flat_map(sources).count() > 1) {
        for source in sources(service) {
            for timetable in Timetable::all(source).filter(|timetable| timetable.at.is_none()) {
                schedules.push(OpenSchedule { service, source, timetable });
            }
        }
    }
    schedules
}

/// The anchors to begin with: the oldest backups, and then those with some new at one of the damages.
fn starts(schedules: &[OpenSchedule], trials: &mut Trials) -> Vec<Anchors> {
    let first_damages = trials.first_damages();
    if first_damages.is_empty() {
        return vec![Anchors::new()];
    }
    // By service: the damage at which its backups are oldest, and the one at which some are new.
    let mut timings = vec![(first_damages.clone(), first_damages)];
    let service_count = trials.system.services.len();
    let damages = anchors::damages(trials.script, trials.system);
    for &old in &damages {
        for &new in &damages {
            timings.push((vec![old; service_count], vec![new; service_count]));
        }
    }
    let sets = new_together(schedules);
    let mut starts = vec![Anchors::new()];
    for (old_at, new_at) in timings {
        // With several damages, a schedule can have an anchor that suits only the choices of the oldest backups.
        let mut old = Anchors::new();
        for &OpenSchedule { service, timetable, .. } in schedules {
            if trials.oldest.contains_key(&timetable.key) {
                let (at, damage) = old_at[service as usize];
                old.insert(timetable.key, damage.latest_start(at, timetable.lasts));
            }
        }
        for set in &sets {
            let mut start = old.clone();
            for &&OpenSchedule { service, timetable, .. } in set {
                let (at, _) = new_at[service as usize];
                start.insert(timetable.key, at - timetable.lasts - MARGIN_SECONDS);
            }
            if !starts.contains(&start) {
                starts.push(start);
            }
        }
    }
    starts
}

/// The anchors of a `base` at which its logs make a restore only just longer than some caller tolerates. That caller then
/// misses a backup, and takes writes for the longest time until a later damage.
fn shortest_interruptions(base: &OpenSchedule, trials: &mut Trials) -> Vec<Anchors> {
    let Timetable { key, every, lasts, .. } = base.timetable;
    let mut found = Vec::new();
    if anchors::damages(trials.script, trials.system).len() < 2 {
        return found;
    }
    let (at, damage) = trials.first_damages()[base.service as usize];
    let deadline = damage.latest_start(at, lasts);
    let mut count_gaps = |time| {
        trials.simulate(trials.all_anchors(&Anchors::from([(key, time)])));
        anchors::missed_starts(&trials.trial).len()
    };
    let mut ranges = vec![(deadline - every, deadline - MARGIN_SECONDS)];
    while let Some((old, new)) = ranges.pop() {
        if count_gaps(old) == count_gaps(new) {
            continue;
        }
        if new - old > MARGIN_SECONDS {
            let middle = (old + new) / 2.0;
            ranges.extend([(old, middle), (middle, new)]);
        } else {
            // The margin leaves time for the backup to begin.
            found.push(Anchors::from([(key, old - MARGIN_SECONDS)]));
        }
    }
    found
}

/// No schedule, those of one name in all services but one, and each by itself. Several delay a restore more than one.
fn new_together<'s>(schedules: &'s [OpenSchedule]) -> Vec<Vec<&'s OpenSchedule<'s>>> {
    let mut sets = vec![Vec::new()];
    let services = BTreeSet::from_iter(schedules.iter().map(|schedule| schedule.service));
    for name in BTreeSet::from_iter(schedules.iter().map(|schedule| &schedule.source.name)) {
        // A service with only stated times has no schedule here, and waits for all the others.
        for except in services.iter().copied().map(Some).chain([None]) {
            let named =
                schedules.iter().filter(|schedule| &schedule.source.name == name && Some(schedule.service) != except);
            sets.push(named.collect());
        }
    }
    sets.extend(schedules.iter().map(|schedule| vec![schedule]));
    sets
}
