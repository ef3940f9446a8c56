//! An average year: histories in which everything fails by chance.

use super::{Study, work};
use crate::results::{Counted, FULL_SERVICE, Goal, Known, LIMITS, Metric, PLANNED, Row, Year, Years, odds};
use crate::scenario::model::{self, Start};
use crate::sim::engine::{Chance, Law};
use crate::sim::system::{Kind, System, Thing};
use crate::sim::{Begin, Trial};
use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;

/// Histories that are played before anybody looks whether enough is known.
const ROUND: u32 = 32;
/// So many instants are enough for all designs of a file, known well or not.
const ENOUGH: u64 = 500_000;
/// The most causes that are told of, beside the first one of each kind of users.
const CAUSES: usize = 60;

/// Plays years until their mean is known as well as was asked.
pub fn run(study: &Study, about: &model::Year, rows: &mut Vec<Row>) -> Option<Years> {
    let system = study.system;
    if system.kinds.is_empty() {
        return None;
    }
    let length = about.horizon.0;
    let from = if about.start == Start::Settled { settling(system) } else { 0.0 };
    let counted = Goal::counted(&study.goals, system);
    let mut years = Years::new(&counted);
    let asked = about.trials;
    loop {
        let first = years.histories;
        let many = asked.map_or(ROUND, |trials| trials - first);
        let play = |trial: &mut Trial, number: u32| {
            let mut year = Year::new(system, from, &counted);
            // The numbers of these histories are beside those of the losses.
            let chance = Chance::trial(study.seed ^ 0x5945_4152, first + number + 1);
            let begin = Begin { chance, start: 0.0, failures: true, script: &[], story: false, stop: study.stop };
            study.follow(trial, &begin, from + length, "an average year", &mut year);
            // A history that was stopped counts as far as it went.
            let end = if study.stop.load(Relaxed) { trial.at.now } else { from + length };
            (year.finish(end), end - from)
        };
        let start = || Trial::new(system);
        work::share(study.threads, 0..many, study.stop, start, play, |(year, lasted)| {
            if lasted > 0.0 {
                years.add(year, lasted, system);
            }
        });
        let whole = years.histories - first == many;
        let known = years.all.half_width() <= about.precision.0 * years.all.mean;
        // What the next round will take is known from those before.
        let next = years.instants + years.instants * u64::from(ROUND) / u64::from(years.histories.max(1));
        if !whole || asked.is_some() || known || next * study.among > ENOUGH {
            break;
        }
    }
    if years.histories == 0 {
        return None;
    }
    tell(&years, system, rows);
    rows.extend(study.goals.iter().flat_map(|goal| goal.breaches(&years, system)));
    Some(years)
}

/// How long it takes until parts are of all ages: twenty repairs, and two lives of those that age.
fn settling(system: &System) -> f64 {
    let modes = system.modes.iter().map(|mode| {
        let life = if matches!(mode.fails, Law::Exponential(_)) { 0.0 } else { 2.0 * mode.fails.mean() };
        life + 20.0 * mode.repair.mean()
    });
    modes.filter(|time| time.is_finite()).fold(0.0, f64::max)
}

fn tell(years: &Years, system: &System, rows: &mut Vec<Row>) {
    let row = |kind: Kind, feature, because, value, interval, each| Row {
        feature,
        because,
        interval,
        each,
        ..Row::new("year", &system.kinds[kind as usize].name, Metric::Unavailability, value, "1")
    };
    // What is lacking: nothing is said of what tells no more than the rest.
    let feature = |kind: Kind, column: usize| {
        let (is, known) = (&system.kinds[kind as usize], &years.known[kind as usize]);
        match column {
            0 => Some(None),
            // Features tell more than that something was lacking.
            1 if !is.features.is_empty() || known[1].mean.mean == known[0].mean.mean => None,
            1 => Some(Some(FULL_SERVICE.to_owned())),
            _ => Some(Some(system.features[is.features[column - 2] as usize].name.clone())),
        }
    };
    let columns = |kind: Kind| {
        let known = years.known[kind as usize].iter().enumerate().take(2 + system.kinds[kind as usize].features.len());
        known.filter_map(move |(column, known)| Some((feature(kind, column)?, known)))
    };
    let kinds = 0..system.kinds.len() as Kind;
    for kind in kinds.clone() {
        for (feature, known) in columns(kind) {
            let between = years.interval(&known.mean, system);
            rows.push(row(kind, feature, None, known.mean.mean, Some(between), known.each.clone()));
        }
    }
    let planned = Counted { planned: Some(true), ..Counted::default() };
    for kind in kinds.clone() {
        if let Some(Known { mean, .. }) = years.known(kind as usize, &planned).filter(|known| known.mean.mean > 0.0) {
            let between = years.interval(mean, system);
            rows.push(row(kind, None, Some(PLANNED.into()), mean.mean, Some(between), Vec::new()));
        }
    }
    let mut causes: Vec<_> = years.causes.iter().collect();
    causes.sort_by(|a, b| b.1.total_cmp(a.1));
    let mut told = BTreeSet::new();
    for (_, (&(kind, ref cause), time)) in
        (0..).zip(causes).filter(|(rank, (of, _))| told.insert(of.0) || *rank < CAUSES)
    {
        rows.push(row(kind, None, Some(words(cause, system)), time / years.length, None, Vec::new()));
    }
    let whole = years.whole[1];
    for kind in kinds.filter(|_| whole > 0) {
        for (feature, known) in columns(kind) {
            for (count, (_, limit)) in known.worse.into_iter().zip(LIMITS) {
                let (share, between) = (f64::from(count) / f64::from(whole), odds(count, whole));
                let row = row(kind, feature.clone(), Some(limit.into()), share, Some(between), Vec::new());
                rows.push(Row { metric: Metric::Exceedance, ..row });
            }
        }
    }
}

/// `web and another web`; `site lisbon`; `sql and witness`.
fn words(cause: &[Thing], system: &System) -> String {
    let name = |thing: &Thing| match *thing {
        Thing::Instance(instance) => system.services[system.service_of(instance) as usize].name.clone(),
        Thing::Work(one) => format!("planned work on {}", system.services[system.service_of(one) as usize].name),
        Thing::Place(_) if system.places.len() == 1 => "the site".into(),
        Thing::Place(place) if system.places[place as usize].is_zone => format!("zone {}", system.name_of(*thing)),
        Thing::Place(_) => format!("site {}", system.name_of(*thing)),
        Thing::Link(_) => format!("link {}", system.name_of(*thing)),
        Thing::Release(_) => system.name_of(*thing),
    };
    let mut names: Vec<String> = cause.iter().map(name).collect();
    for next in 1..names.len() {
        if names[next] == names[next - 1] {
            names[next].insert_str(0, "another ");
        }
    }
    names.join(" and ")
}
