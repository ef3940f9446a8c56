//! How fast a history runs, from scenario text, with all that an average year measures.
//!
//!     cargo bench --bench models
//!     cargo bench --bench models -- company
//!
//! - A: one pool of N servers, lost every 1,000 h and repaired in 10 h, that is up while nine in ten are; ten years.
//! - B: the same with 8 servers, of which 7 are needed, in many short histories.
//! - Small: many services of three servers. An event must not cost more because there are more services.
//! - Company: linked sites whose services and users all need a few central ones. Five times the servers must not cost
//!   more than six times as much.
//!
//! An event is an instant: a failure or a repair, and in a company also a check that notices one. Times are those of the
//! processor, medians of five turns. To compare with another engine, build both with `RUSTFLAGS="-C target-cpu=native"`,
//! run them in turn on the same machine, and compare ratios only. For a change of a few per cent count instructions
//! (`valgrind --tool=callgrind`).

use hadr::results::{Goal, Year, Years};
use hadr::sim::{Begin, Trial, engine::Chance, system::System};
use serde_json::json;
use std::fmt::Write;
use std::sync::atomic::AtomicBool;
use std::time::Instant;

const HOUR: f64 = 3600.0;
const YEARS: f64 = 87_600.0 * HOUR;

fn main() {
    let only = std::env::args().skip(1).find(|argument| !argument.starts_with('-')).unwrap_or_default();
    let models = [
        ("A, 10 servers", pools(1, 10, 9), 2_000, YEARS),
        ("A, 1,000 servers", pools(1, 1_000, 900), 20, YEARS),
        ("A, 100,000 servers", pools(1, 100_000, 90_000), 1, YEARS / 10.0),
        ("B, 7 of 8 servers", pools(1, 8, 7), 2_500, YEARS),
        ("30 small services", pools(30, 3, 2), 200, YEARS),
        ("3,000 small services", pools(3_000, 3, 2), 2, YEARS),
        ("company of 1,000", company(1_000), 32, YEARS),
        ("company of 5,000", company(5_000), 32, YEARS),
    ];
    let models: Vec<_> = models.iter().filter(|model| model.0.contains(&only)).collect();
    // In turns, so that a busy moment of the machine hits all models alike.
    let turn = |_| models.iter().map(|(_, text, trials, length)| run(text, *trials, *length)).collect();
    let turns: Vec<Vec<_>> = (0..5).map(turn).collect();
    for (number, (name, ..)) in models.iter().enumerate() {
        let mut runs: Vec<_> = turns.iter().map(|turn| turn[number]).collect();
        runs.sort_by(|a, b| a.0.total_cmp(&b.0));
        let (seconds, events, out) = runs[2];
        println!(
            "{name:<20}  {seconds:6.3} s  {:6.2} million events/s  {:6.1} ns an event  out {out:.2} h a history",
            events as f64 / seconds / 1e6,
            seconds * 1e9 / events as f64,
        );
    }
}

/// Pools alike, each with users of its own.
fn pools(many: u32, instances: u32, needed: u32) -> String {
    let mut text = "hadr: 1\nplaces: {site: {failures: {}}}\nservices:\n".to_owned();
    for pool in 0..many {
        let _ = writeln!(
            text,
            "  pool-{pool}: {{instances: {instances}, min_available: {needed}, \
             failures: {{crash: {{mtbf: 1000 h, mttr: 10 h}}}}, health_check: {{noticed_after: 0 s}}}}"
        );
    }
    text += "users:\n";
    for pool in 0..many {
        let _ = writeln!(text, "  users-{pool}: {{count: {instances}, enter: pool-{pool}}}");
    }
    text
}

/// A service for each 17 servers and a site for each 83; every site is linked to the first two.
fn company(servers: u32) -> String {
    let (sites, services) = (servers / 83, servers / 17);
    let site = |number: u32| format!("site-{}", number % sites);
    let mut all = json!({
        "hadr": 1,
        "places": (0..sites).map(site).collect::<Vec<_>>(),
        "services": {
            "directory": {"members": ["service-0", "service-1"]},
            "files": {"members": ["service-2", "service-3"]},
        },
        "features": {"mail": {"works_in_limited_mode": true}, "documents": {"needs": ["directory", "files"]}},
    });
    for (own, hub) in (1..sites).flat_map(|own| (0..own.min(2)).map(move |hub| (own, hub))) {
        all["links"][format!("link-{own}-{hub}")] = json!({"between": [site(own), site(hub)]});
    }
    for own in 0..services {
        let name = format!("service-{own}");
        all["services"][&name] = json!({"in": site(own), "instances": 17, "min_available": 12});
        if own >= 4 {
            let central = format!("service-{}", own % 4);
            all["services"][&name]["needs"] = json!({central: {"tolerate": "30 min", "then": "limited"}});
            all["users"][format!("users-{own}")] = json!({"count": 2000, "enter": name, "in": site(own)});
        }
    }
    all.to_string()
}

/// Seconds, events, and hours without service of the first users in one history.
fn run(text: &str, trials: u32, length: f64) -> (f64, u64, f64) {
    let read = hadr::scenario::read("models.yaml", text.as_bytes());
    let design = read.ok().and_then(|document| document.designs.into_iter().next()).expect("the model is valid");
    let start = cpu();
    let system = System::new(&design.scenario);
    let counted = Goal::counted(&[], &system);
    let (mut trial, mut years) = (Trial::new(&system), Years::new(&counted));
    for number in 1..=trials {
        let mut year = Year::new(&system, 0.0, &counted);
        let chance = Chance::trial(1, number);
        let begin =
            Begin { chance, start: 0.0, failures: true, script: &[], story: false, stop: &AtomicBool::new(false) };
        trial.run(&begin, length, &mut year).expect("it settles");
        years.add(year.finish(length), length, &system);
    }
    (cpu() - start, years.instants, years.known[0][0].mean.mean * length / HOUR)
}

/// Seconds that this process has used; where that is not told, seconds that have passed.
fn cpu() -> f64 {
    static START: std::sync::OnceLock<Instant> = std::sync::OnceLock::new();
    let used = std::fs::read_to_string("/proc/self/schedstat").ok();
    let used = used.and_then(|text| text.split(' ').next()?.parse::<f64>().ok());
    used.map_or_else(|| START.get_or_init(Instant::now).elapsed().as_secs_f64(), |nanoseconds| nanoseconds / 1e9)
}
