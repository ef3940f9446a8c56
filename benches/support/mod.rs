//! A generated large system, and the arguments and measurements that several benchmarks share.

// Each benchmark uses only a part of this module.
#![allow(dead_code)]

#[path = "../../tests/support/replace.rs"]
pub mod replace;

use serde_json::json;
use std::sync::LazyLock;
use std::time::Instant;

/// The arguments after `cargo bench --bench NAME --`, without flags such as the `--bench` that Cargo adds.
pub fn arguments() -> Vec<String> {
    std::env::args().skip(1).filter(|argument| !argument.starts_with('-')).collect()
}

/// The scenario of a company with a service for every 17 servers and a site for every 83.
///
/// Every site is linked to the first two. Four services are central: each of the others depends on one of them, and has
/// a user group whose feature `documents` needs one of each central pair.
pub fn company(servers: u32) -> String {
    const CENTRAL: u32 = 4;
    let sites = (servers / 83).max(2);
    let services = (servers / 17).max(CENTRAL + 1);
    let instances = (servers / services).max(2);
    let site = |number: u32| format!("site-{}", number % sites);
    let mut scenario = json!({
        "hadr": 1,
        "title": format!("A company with {servers} servers"),
        "places": (0..sites).map(site).collect::<Vec<_>>(),
        "services": {
            "directory": {"members": ["service-0", "service-1"]},
            "files": {"members": ["service-2", "service-3"]},
        },
        "features": {"mail": {"works_in_limited_mode": true}, "documents": {"needs": ["directory", "files"]}},
    });
    for number in 1..sites {
        for hub in 0..number.min(2) {
            scenario["links"][format!("link-{number}-{hub}")] =
                json!({"between": [site(number), site(hub)], "latency": format!("{} ms", 8 + hub)});
        }
    }
    for number in 0..services {
        let name = format!("service-{number}");
        let mut service = json!({"in": site(number), "instances": instances, "min_available": instances * 3 / 4});
        if number >= CENTRAL {
            let central = format!("service-{}", number % CENTRAL);
            service["needs"] = json!({central: {"tolerate": "30 min", "then": "limited"}});
            scenario["users"][format!("users-{number}")] = json!({"count": 2000, "enter": name, "in": site(number)});
        }
        scenario["services"][name] = service;
    }
    scenario.to_string()
}

/// The CPU time of the main thread, on which a study with `threads(1)` runs. Outside Linux it is wall-clock time.
/// Only differences are meaningful.
pub fn cpu_seconds() -> f64 {
    let statistics = std::fs::read_to_string("/proc/self/schedstat").ok();
    let nanoseconds = statistics.and_then(|text| text.split(' ').next()?.parse::<f64>().ok());
    nanoseconds.map_or_else(wall_seconds, |nanoseconds| nanoseconds / 1e9)
}

/// Wall-clock time since the first call.
pub fn wall_seconds() -> f64 {
    static START: LazyLock<Instant> = LazyLock::new(Instant::now);
    START.elapsed().as_secs_f64()
}

/// The peak resident memory of this process so far, in MB; none outside Linux.
pub fn peak_memory() -> Option<f64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let (_, rest) = status.split_once("VmHWM:")?;
    let kibibytes: f64 = rest.split_whitespace().next()?.parse().ok()?;
    Some(kibibytes * 1024.0 / 1e6)
}

/// `peak_memory` for a table.
pub fn peak_megabytes() -> String {
    peak_memory().map_or("unknown".into(), |megabytes| format!("{megabytes:.0}"))
}
