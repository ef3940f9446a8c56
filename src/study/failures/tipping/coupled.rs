//! Services that are restored together move each other's tipping points, since they share links and storage.
//!
//! A service can lose most while another one takes a slow source, which that one does only if the source is new.

use super::trials::Trials;
use crate::failures::anchors::{self, Anchors};
use hadr_sim::system::data::Timetable;
use hadr_sim::system::{Service, System};
use std::collections::BTreeSet;

/// With more open schedules than this, the trials below would reach too few of them to be worth their time.
const MAX_SCHEDULES: usize = 12;
const MAX_TRIALS: usize = 128;
/// A new backup is complete this long before a damage. Tipping points that differ by less are the same.
const MARGIN_SECONDS: f64 = 1.0;

/// A schedule without `at` of a service that loses data.
struct OpenSchedule<'a> {
    service: Service,
    name: &'a str,
    timetable: Timetable,
}

/// Simulates each tipping point by itself, with the anchors at which it was found. Begins with the oldest backups, and
/// then with some of them new.
pub(super) fn explore(trials: &mut Trials) {
    let schedules = varied_schedules(&trials.tried[0].losses, trials.system);
    let mut pending = starts(&schedules, trials);
    pending.reverse();
    let mut followed: Vec<(u64, f64)> = Vec::new();
    while trials.tried.len() < MAX_TRIALS
        && let Some(moved) = pending.pop()
    {
        for point in &trials.with_moved(moved.clone()).points {
            if followed.iter().all(|&(key, time)| key != point.key || (time - point.time).abs() >= MARGIN_SECONDS) {
                followed.push((point.key, point.time));
                let mut next = moved.clone();
                next.insert(point.key, point.time);
                pending.push(next);
            }
        }
    }
}

/// Whether `explore` does anything for a trial with these `losses`.
pub(crate) fn varies_choices(losses: &[f64], system: &System) -> bool {
    !varied_schedules(losses, system).is_empty()
}

/// `losses` are by service.
fn losing(losses: &[f64]) -> impl Iterator<Item = Service> {
    (0..).zip(losses).filter(|(_, loss)| **loss > 0.0).map(|(service, _)| service)
}

/// The schedules that can change the choice of a service. Empty if no other service is restored, or if they are too many.
fn varied_schedules<'a>(losses: &[f64], system: &'a System) -> Vec<OpenSchedule<'a>> {
    let sources = |service| system.service(service).data.iter().flat_map(|data| &data.sources);
    let mut schedules = Vec::new();
    for service in losing(losses) {
        let has_choice = system.with_storage(service).flat_map(sources).count() > 1;
        for source in sources(service).filter(|_| has_choice) {
            for timetable in Timetable::all(source).filter(|timetable| timetable.at.is_none()) {
                schedules.push(OpenSchedule { service, name: &source.name, timetable });
            }
        }
    }
    if losing(losses).count() > 1 && schedules.len() <= MAX_SCHEDULES { schedules } else { Vec::new() }
}

/// The anchors to begin with: the oldest backups, and then those with some new at one of the damages.
fn starts(schedules: &[OpenSchedule], trials: &Trials) -> Vec<Anchors> {
    let damages = anchors::damages(trials.script, trials.system);
    let sets = new_together(schedules, &trials.tried[0].losses);
    let mut starts = vec![Anchors::new()];
    for &(old_at, damage) in &damages {
        // With several damages, a schedule can have an anchor that suits only the choices of the oldest backups.
        let mut old = Anchors::new();
        for OpenSchedule { timetable, .. } in schedules {
            if trials.oldest.contains_key(&timetable.key) {
                old.insert(timetable.key, damage.latest_start(old_at, timetable.lasts));
            }
        }
        for &(new_at, _) in &damages {
            for set in &sets {
                let mut start = old.clone();
                start.extend(set.iter().map(|timetable| (timetable.key, new_at - timetable.lasts - MARGIN_SECONDS)));
                if !starts.contains(&start) {
                    starts.push(start);
                }
            }
        }
    }
    starts
}

/// Each schedule by itself, and those of one name in all services but one.
fn new_together(schedules: &[OpenSchedule], losses: &[f64]) -> Vec<Vec<Timetable>> {
    let mut sets: Vec<Vec<Timetable>> = schedules.iter().map(|schedule| vec![schedule.timetable]).collect();
    for name in BTreeSet::from_iter(schedules.iter().map(|schedule| schedule.name)) {
        for except in losing(losses) {
            let named = schedules.iter().filter(|schedule| schedule.name == name && schedule.service != except);
            sets.push(named.map(|schedule| schedule.timetable).collect());
        }
    }
    sets
}
