//! Tries a failure at all times of the week, with mean times, and keeps those that need a verdict of their own.

use super::{Variation, exceeds, is_covered};
use crate::ordering::SharedSort;
use crate::record::{Key, TrialRecord};
use crate::sim::Trial;
use crate::sim::system::System;
use crate::study::backup_times::BackupTimes;
use crate::study::calendar::{Calendar, MINUTE, Situation};
use crate::study::case::Case;
use crate::study::failures::FailureStudy;
use crate::study::independence::Influence;
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The most events of one trial that are aligned with the calendar. Only a crash loop has more.
pub(in crate::study) const ALIGNED_EVENTS: usize = 12;
/// The most trials after the first whose events are aligned too, because each was the worst so far.
const ALIGNED_TRIALS: usize = 8;

pub(super) struct Sweep {
    with_operators: Calendar,
    without_operators: Calendar,
    /// Only if the two calendars may differ.
    influence: Option<Influence>,
}

/// The trial of one start time.
struct Tried {
    variation: Variation,
    /// In seconds: how long the trial reads the calendar.
    duration: f64,
    /// The times of its events, in seconds after its start.
    leads: Vec<f64>,
}

impl Sweep {
    pub fn new(study: &FailureStudy) -> Self {
        let system = study.context.system;
        let has_shifts = system.people.iter().any(|person| person.hours.is_some());
        Self {
            with_operators: Calendar::new(system, study.context.goals, true),
            without_operators: Calendar::new(system, study.context.goals, false),
            influence: has_shifts.then(|| Influence::new(system)),
        }
    }

    /// The variations of a case at other times. `origin` is the index of its row.
    pub fn run(&self, origin: usize, case: &Case, study: &FailureStudy, trial: &mut Trial) -> Vec<Variation> {
        let calendar = self.calendar(case, study.context.system);
        let is_single = case.loss.is_standard() && !case.loss.is_scripted();
        let is_wanted = is_covered(case, study) || is_single && calendar.has_varying_demand();
        // A name that was typed with mean repair times states its own time, and the search for pairs tries each window.
        let is_fixed = !case.is_movable() || case.has_mean_repairs || case.window(study.context.system).is_some();
        let backups = BackupTimes::of(case, study.context.system);
        if calendar.is_constant() && backups.is_empty() || !is_wanted || is_fixed {
            return Vec::new();
        }

        let tried = try_all(origin, case, calendar, &backups, study, trial);
        let leading = leading(&tried, study);
        let mut kept = leading.clone();
        // The search for pairs has already tried each situation.
        if is_single && !calendar.is_constant() {
            kept.extend(one_for_each_situation(&tried, calendar, study));
            kept.extend(highest_loads(&tried, study.context.system));
        }
        let others = tried.into_iter().enumerate().skip(1).filter(|(index, _)| kept.contains(index));
        others.map(|(index, own)| Variation { is_leading: leading.contains(&index), ..own.variation }).collect()
    }

    fn calendar(&self, case: &Case, system: &System) -> &Calendar {
        let involves_operators = self.influence.as_ref().is_some_and(|influence| {
            let failed = case.failures(system).map(|(_, component)| component);
            case.has_maintenance() || influence.footprint(failed, system).involves_operators()
        });
        if involves_operators { &self.with_operators } else { &self.without_operators }
    }
}

/// The usual time first. A failure can take another course at its worst time, so the events of that trial are aligned
/// with the calendar in turn, until no time is worse.
fn try_all(
    origin: usize,
    case: &Case,
    calendar: &Calendar,
    backups: &BackupTimes,
    study: &FailureStudy,
    trial: &mut Trial,
) -> Vec<Tried> {
    let mut search =
        Search { origin, case, calendar, backups, study, tried: Vec::new(), leads: Vec::new(), times: VecDeque::new() };
    search.times.push_back(case.at);
    search.times.extend(calendar.start_times());
    search.times.extend(backups.worst_starts());
    search.try_times(trial);

    let mut aligned = BTreeSet::from([0]);
    while aligned.len() <= ALIGNED_TRIALS
        && let Some(&worst) = leading(&search.tried, study).difference(&aligned).next()
    {
        aligned.insert(worst);
        let leads = std::mem::take(&mut search.tried[worst].leads);
        search.align(leads, ALIGNED_EVENTS * aligned.len());
        search.try_times(trial);
    }
    search.tried
}

struct Search<'a> {
    origin: usize,
    case: &'a Case,
    calendar: &'a Calendar,
    backups: &'a BackupTimes,
    study: &'a FailureStudy<'a>,
    tried: Vec<Tried>,
    /// How long before each change of the calendar a start has been planned, in seconds.
    leads: Vec<f64>,
    /// The start times that are still to try.
    times: VecDeque<f64>,
}

impl Search<'_> {
    /// A time is skipped if the calendar after it repeats one that was tried, for that whole trial, and the
    /// backups are as old.
    fn try_times(&mut self, trial: &mut Trial) {
        while let Some(at) = self.times.pop_front().filter(|_| !self.study.context.is_stopped()) {
            let is_repeat = |known: &Tried| {
                let times = [known.variation.case.at, at];
                self.backups.agree(times)
                    && (self.calendar.is_constant() || self.calendar.agrees(times, known.duration))
            };
            if !self.tried.iter().any(is_repeat) {
                self.try_time(at, trial);
            }
        }
    }

    fn try_time(&mut self, at: f64, trial: &mut Trial) {
        let Self { origin, case, calendar, study, .. } = *self;
        let is_first = self.tried.is_empty();
        let shifted = if is_first { case.clone() } else { case.shifted(at) };
        let record = study.mean_times(trial, &shifted, None);

        // The worst start is that for which a shift ends just when someone is needed. After the first call of a trial,
        // the times of the others depend on its start.
        let events = trial.at.calls.iter().copied().chain(changes_of_state(&shifted, &record, calendar, study));
        let leads: Vec<f64> = events.map(|time| rounded_down(time - at)).collect();
        let aligned = if is_first { leads.len() } else { trial.at.calls.len().min(1) };
        self.align(leads[..aligned].to_vec(), ALIGNED_EVENTS);

        let has_hours = study.context.goals.iter().any(|goal| goal.hours().is_some());
        let reads_calendar = record.has_called || calendar.has_varying_demand() || has_hours;
        let duration = if reads_calendar { record.end - at } else { 0.0 };
        self.tried.push(Tried { duration, leads, variation: Variation::new(origin, shifted, &record, study) });
    }

    /// Plans a start at each of these times before each change of the calendar, up to `most` of them in the whole search.
    fn align(&mut self, leads: Vec<f64>, most: usize) {
        for lead in leads {
            if lead > 0.0 && self.leads.len() < most && !self.leads.contains(&lead) {
                self.leads.push(lead);
                self.times.extend(self.calendar.before_changes(lead));
            }
        }
    }
}

/// Seconds as whole minutes, or else as whole seconds, so that a name can state a time exactly.
fn rounded_down(seconds: f64) -> f64 {
    if seconds < MINUTE { seconds.floor() } else { (seconds / MINUTE).floor() * MINUTE }
}

/// When a second failure occurs and, if demand or the hours of an objective can matter, when load moves. The worst start
/// is that for which a peak begins just then.
pub(in crate::study) fn changes_of_state(
    case: &Case,
    record: &TrialRecord,
    calendar: &Calendar,
    study: &FailureStudy,
) -> Vec<f64> {
    let mut times = vec![case.last_failure()];
    let has_load_hours = study.context.goals.iter().any(|goal| goal.limits_load() && goal.hours().is_some());
    if calendar.has_varying_demand() || has_load_hours {
        for group in &record.kinds {
            times.extend(group.interruptions(0.0, true).into_iter().flat_map(<[f64; 2]>::from));
        }
        times.extend(record.works.iter().map(|work| work.ended));
        times.extend(record.repaired.iter().map(|(_, time)| *time));
        times.extend(case.script.last().map(|(time, _)| *time));
    }
    times.retain(|time| time.is_finite());
    times.shared_sort_by(f64::total_cmp);
    times
}

/// The first of the trials with the highest value of each objective.
fn leading(tried: &[Tried], study: &FailureStudy) -> BTreeSet<usize> {
    let keys = (0..study.context.goals.len() as u32).map(Key::objective);
    keys.filter_map(|key| highest(tried.iter().map(|own| own.variation.outcome.expected.get(&key).copied()))).collect()
}

/// For each objective and each situation at the start other than the usual one, the first trial with the highest value.
/// With random times, that can be worse although it is not with mean times.
fn one_for_each_situation(tried: &[Tried], calendar: &Calendar, study: &FailureStudy) -> Vec<usize> {
    let depends_on_load = !study.context.system.graph.load_dependent.is_empty();
    let mut chosen = Vec::new();
    for (number, goal) in (0..).zip(study.context.goals) {
        let situation = |own: &Tried| {
            let situation = calendar.situation(own.variation.case.at);
            if goal.limits_load() || depends_on_load { situation } else { Situation { demand: 0, ..situation } }
        };
        let mut worst: BTreeMap<Situation, (usize, f64)> = BTreeMap::new();
        for (index, own) in tried.iter().enumerate() {
            let Some(&value) = own.variation.outcome.expected.get(&Key::objective(number)) else { continue };
            let known = worst.entry(situation(own)).or_insert((index, value));
            // The usual time has its random trials anyway.
            if known.0 > 0 && exceeds(value, known.1) {
                *known = (index, value);
            }
        }
        chosen.extend(worst.into_values().map(|(index, _)| index));
    }
    chosen
}

/// The first of the trials with the highest load of each pool that has a capacity.
fn highest_loads(tried: &[Tried], system: &System) -> Vec<usize> {
    let pools = (0..system.services.len()).filter(|&pool| system.services[pool].capacity.is_finite());
    pools.filter_map(|pool| highest(tried.iter().map(|own| Some(own.variation.outcome.history.peaks[pool])))).collect()
}

/// The position of the first of the highest values.
fn highest(values: impl Iterator<Item = Option<f64>>) -> Option<usize> {
    let known = values.enumerate().filter_map(|(index, value)| Some((index, value?)));
    known.reduce(|highest, next| if exceeds(next.1, highest.1) { next } else { highest }).map(|(index, _)| index)
}
