//! Compares the search with random schedules, in designs whose restores depend on each other.

use crate::failures::case::Case;
use crate::failures::{anchors, incident, schedules};
use hadr_sim::system::System;
use hadr_sim::system::data::Timetable;
use hadr_sim::{SchedulePhase, Trial};
use rand::rngs::Xoshiro256PlusPlus;
use rand::{RngExt, SeedableRng};
use serde_json::{Value, json};

type Random = Xoshiro256PlusPlus;

fn pick<T: Copy>(random: &mut Random, values: &[T]) -> T {
    values[random.random_range(0..values.len())]
}

/// A restore from the cloud takes 20 times as long as one from the disk.
fn service(random: &mut Random) -> Value {
    let mut backups = json!({});
    for (name, place) in [("disk", "near"), ("cloud", "far")] {
        let every = pick(random, &["4 h", "12 h", "1 day", "1 day", "2 days"]);
        backups[name] = json!({"every": every, "duration": "0 s", "in": place});
        if random.random_bool(0.3) {
            backups[name]["every"] = json!("1 day");
            backups[name]["at"] = json!(format!("{:02}:10", random.random_range(0..24)));
        }
    }
    json!({
        "in": "main",
        "tier": pick(random, &[1, 2]),
        "data": {"size": pick(random, &["270 GB", "900 GB", "1800 GB"]), "throughput": "500 MB/s"},
        "backups": backups,
        "restore": {"duration": "0 s", "noticed_after": "0 s"},
    })
}

/// `db` shares a link with `erp`, or is stored on `san`, or both.
fn design(random: &mut Random) -> Value {
    let (has_san, has_erp) = pick(random, &[(true, false), (false, true), (true, true)]);
    let mut services = json!({"db": service(random)});
    if has_san {
        services["san"] = service(random);
        services["db"]["stored_on"] = json!("san");
    }
    let mut events = vec![json!({"at": "Tue 04:00", "corrupt": if has_san { "san" } else { "db" }})];
    if has_erp {
        services["erp"] = service(random);
        events.push(json!({"at": pick(random, &["Tue 04:00", "Tue 05:00", "Tue 09:00"]), "corrupt": "erp"}));
    }
    if random.random_bool(0.4) {
        let at = pick(random, &["Mon 08:00", "Tue 03:30", "Tue 04:30", "Tue 08:00", "Tue 20:00"]);
        events.push(json!({"at": at, "outage": pick(random, &["near", "far"]), "for": pick(random, &["2 h", "8 h"])}));
    }
    json!({
        "hadr": 1,
        "places": ["main", "near", "far"],
        "links": {"wan": {"between": ["main", "far"], "bandwidth": "200 Mbit/s"}},
        "people": {"on-call": {"count": pick(random, &[1, 3, 3]), "notice": "0 s", "decide": "0 s"}},
        "services": services,
        "users": {"staff": {"count": 10, "enter": "db"}},
        "incidents": {"it": events},
    })
}

fn raise(highest: &mut [f64], losses: &[f64]) {
    for (high, &loss) in highest.iter_mut().zip(losses) {
        *high = high.max(loss);
    }
}

/// By service: the highest loss at any phase that a study tries.
fn searched(case: &Case, system: &System) -> Vec<f64> {
    let mut highest = vec![0.0; system.services.len()];
    let mut phases = Vec::from_iter(schedules::extreme_phases(system));
    while let Some(phase) = phases.pop() {
        let case = schedules::at_phase(case, phase, system);
        let mut trial = Trial::new(system);
        case.prepare(&mut trial);
        let losses = anchors::simulate(&case.script, trial.at.backup_anchors.clone(), &mut trial);
        raise(&mut highest, &losses);
        let choices = trial.serve.restore_choices(&trial.at, system, &trial.health);
        phases.extend(schedules::tipping_phases(&case, &choices, &losses, system));
    }
    highest
}

/// By service: the highest loss with some random schedules.
fn sampled(case: &Case, system: &System, random: &mut Random) -> Vec<f64> {
    let mut highest = vec![0.0; system.services.len()];
    let mut trial = Trial::new(system);
    trial.at.schedule_phase = SchedulePhase::Oldest;
    let sources = system.services.iter().flat_map(|service| &service.data).flat_map(|data| &data.sources);
    let timetables = Vec::from_iter(sources.flat_map(Timetable::all));
    for _ in 0..200 {
        let drawn = timetables.iter().map(|table| (table.key, random.random_range(0.0..table.every))).collect();
        raise(&mut highest, &anchors::simulate(&case.script, drawn, &mut trial));
    }
    highest
}

#[test]
fn no_random_schedule_loses_more_than_the_search_finds() {
    let mut faults = Vec::new();
    // In the last two, a restore is aborted, and returns to its backup only if another one takes the link.
    for seed in (0..120).chain([1937, 2169]) {
        let mut random = Random::seed_from_u64(seed);
        let text = design(&mut random).to_string();
        let document = hadr_scenario::read_with("test.json", text.as_bytes(), &[]).expect("a valid design");
        let scenario = &document.designs[0].scenario;
        let system = &System::new(scenario);
        let case = &incident::cases(scenario, system)[0];
        if schedules::untimed_intervals(system).is_empty() {
            continue;
        }
        let (searched, sampled) = (searched(case, system), sampled(case, system, &mut random));
        for (service, spec) in system.services.iter().enumerate() {
            if sampled[service] > searched[service] + 1.0 {
                let (found, drawn) = (searched[service] / 3600.0, sampled[service] / 3600.0);
                faults.push(format!("seed {seed}: {} loses {drawn:.2} h, not {found:.2} h, in {text}", spec.name));
            }
        }
    }
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}
