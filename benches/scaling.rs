//! Whole studies at a usual size and at ten times that, along each axis, on one thread with default settings.
//!
//!     cargo bench --bench scaling               all axes
//!     cargo bench --bench scaling -- sites      the axes whose name contains this
//!     cargo bench --bench scaling -- sites 50   one size of the axis with this name, as JSON
//!
//! It fails if ten times the size takes over 15 times the time or memory, and over 1.5 times the growth in the failures
//! to try, or in the paths of requests.
//!
//! These axes grow faster than their size:
//!
//! - Pools behind one front end: each has its own failures, and after each the share of served requests is computed
//!   again over all of them.
//! - Applications, also with `plan`: each needs a chain of others, so ten times as many have 18 times the paths of
//!   requests. Their state also outgrows the processor's cache, and each episode copies much of it.
//! - Branches with a backlog: they share a pool that refuses overload, so a change in the pull of one admits the work
//!   of all again. With `overload: serve`, it takes under half the time.
//! - Branches with maintenance: branches with different turns are not equal, so each needs its own episodes, 13 times
//!   the instants in all. Each episode also simulates all other branches. Copying their state takes 9% of the time, and
//!   no single function over 5%.
//! - The same with `stress`: the classes of waiting branches grow with the logarithm of their number, and each trial
//!   covers the whole round.

mod support;

use hadr::{Model, Report, Study};
use serde::{Deserialize, Serialize};
use std::error::Error;
use std::process::{Command, ExitCode};
use support::cpu_seconds;
use support::replace::MustReplace;

struct Axis {
    name: &'static str,
    usual: u32,
    /// The scenario of a size, without its first line.
    scenario: fn(u32) -> String,
    analysis: Analysis,
}

#[derive(Clone, Copy)]
enum Analysis {
    Run,
    /// A sweep over as many values as the size of the case.
    Sweep,
    Stress,
    Capacity,
    /// The study behind a recovery plan for `disaster prod`.
    Plan,
}

const AXES: [Axis; 21] = [
    Axis { name: "services", usual: 20, scenario: services, analysis: Analysis::Run },
    // Quadratic: each pool adds failures, and in each failure the front end's requests and deep health checks visit all pools.
    Axis { name: "pools behind one front end", usual: 20, scenario: wide, analysis: Analysis::Run },
    Axis { name: "sites", usual: 3, scenario: sites, analysis: Analysis::Run },
    Axis { name: "servers", usual: 30, scenario: servers, analysis: Analysis::Run },
    Axis { name: "partitions", usual: 100, scenario: partitions, analysis: Analysis::Run },
    Axis { name: "user groups", usual: 5, scenario: user_groups, analysis: Analysis::Run },
    Axis { name: "levels of demand", usual: 16, scenario: demand_levels, analysis: Analysis::Run },
    Axis { name: "sweep values", usual: 5, scenario: |_| servers(6), analysis: Analysis::Sweep },
    Axis { name: "restarts per minute in a crash loop", usual: 6, scenario: crash_loop, analysis: Analysis::Run },
    Axis { name: "maintained servers, stress", usual: 400, scenario: fleet, analysis: Analysis::Stress },
    Axis { name: "maintained servers, capacity", usual: 400, scenario: fleet, analysis: Analysis::Capacity },
    Axis { name: "servers with pairs, capacity", usual: 6, scenario: judged_pairs, analysis: Analysis::Capacity },
    Axis {
        name: "failures during maintenance, capacity",
        usual: 40,
        scenario: judged_fleet,
        analysis: Analysis::Capacity,
    },
    Axis { name: "branches with a backlog", usual: 10, scenario: uploads, analysis: Analysis::Run },
    Axis { name: "branches with maintenance", usual: 10, scenario: patched_branches, analysis: Analysis::Run },
    Axis { name: "branches, stress", usual: 40, scenario: branches, analysis: Analysis::Stress },
    Axis {
        name: "branches with maintenance, stress",
        usual: 40,
        scenario: patched_branches,
        analysis: Analysis::Stress,
    },
    Axis { name: "branches with one crew", usual: 10, scenario: shared_crew, analysis: Analysis::Run },
    Axis { name: "servers patched weekly, capacity", usual: 100, scenario: weekly_fleet, analysis: Analysis::Capacity },
    Axis { name: "applications", usual: 25, scenario: estate, analysis: Analysis::Run },
    Axis { name: "applications, plan", usual: 25, scenario: estate, analysis: Analysis::Plan },
];
/// Each trial of these follows every path of requests, and those grow faster than the failures do.
const ESTATE_AXES: [&str; 2] = ["applications", "applications, plan"];
const ZONES: &str = "places: {east: {zones: 3}}\n";
const USERS: &str = "users: {all: {count: 1000, enter: web}}\n";

#[derive(Serialize, Deserialize)]
struct Measurement {
    cpu_seconds: f64,
    /// None outside Linux.
    peak_megabytes: Option<f64>,
    /// The listed failures of all designs.
    failures: f64,
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let mut arguments = support::arguments();
    if let [name, size] = &arguments[..] {
        let axis = AXES.iter().find(|axis| axis.name == name).ok_or("give the whole name of an axis, and a size")?;
        println!("{}", serde_json::to_string(&run(axis, size.parse()?)?)?);
        return Ok(ExitCode::SUCCESS);
    }

    let filter = arguments.pop().unwrap_or_default();
    let mut code = ExitCode::SUCCESS;
    println!("| axis | sizes | CPU time | ratio | peak memory | growth in work |\n|---|--:|--:|--:|--:|--:|");
    for axis in AXES.iter().filter(|axis| axis.name.contains(&filter)) {
        let Axis { name, usual, .. } = axis;
        let small = run_in_child(axis, *usual)?;
        let large = run_in_child(axis, 10 * usual)?;
        let time_ratio = large.cpu_seconds / small.cpu_seconds;
        let mut growth = large.failures / small.failures;
        if ESTATE_AXES.contains(name) {
            growth = request_paths(10 * usual) / request_paths(*usual);
        }
        let peaks = small.peak_megabytes.zip(large.peak_megabytes);
        let times = format!("{:.2} s, {:.1} s", small.cpu_seconds, large.cpu_seconds);
        let memory = peaks.map_or("unknown".into(), |(small, large)| format!("{small:.0} MB, {large:.0} MB"));
        println!("| {name} | {usual}, {} | {times} | {time_ratio:.1} | {memory} | {growth:.1} |", 10 * usual);

        let limit = (1.5 * growth).max(15.0);
        if time_ratio > limit || peaks.is_some_and(|(small, large)| large / small > limit) {
            code = ExitCode::FAILURE;
        }
    }
    Ok(code)
}

/// The peak memory of a process includes that of its earlier studies, so each gets its own.
fn run_in_child(axis: &Axis, size: u32) -> Result<Measurement, Box<dyn Error>> {
    let output = Command::new(std::env::current_exe()?).args([axis.name, &size.to_string()]).output()?;
    assert!(output.status.success(), "{}: {}", output.status, String::from_utf8_lossy(&output.stderr));
    Ok(serde_json::from_slice(&output.stdout)?)
}

fn run(axis: &Axis, size: u32) -> Result<Measurement, hadr::Error> {
    let start = cpu_seconds();
    let model = Model::parse("model.yaml", format!("hadr: 1\n{}", (axis.scenario)(size)))?;
    let study = Study::new(&model).threads(1);
    let (report, designs): (Report, u32) = match axis.analysis {
        Analysis::Run => (study.without_percentiles().run()?, 1),
        Analysis::Sweep => (study.sweep("users.all.count", (1..=size).map(|value| 100 * value))?, size),
        Analysis::Plan => (study.without_annual_estimate().only("disaster prod").run()?, 1),
        Analysis::Stress => (study.stress()?, 1),
        Analysis::Capacity => (study.capacity(0.2, 3)?, 1),
    };
    assert!(report.exceeded_limits.is_empty(), "{:?}", report.exceeded_limits);
    Ok(Measurement {
        cpu_seconds: cpu_seconds() - start,
        peak_megabytes: support::peak_memory(),
        failures: f64::from(designs) * report.losses.len() as f64,
    })
}

/// A binary tree of dependencies.
fn services(count: u32) -> String {
    let name = |number: u32| if number == 1 { "web".into() } else { format!("service-{number}") };
    let service = |number: u32| {
        let needs: Vec<String> = (2 * number..=count.min(2 * number + 1)).map(name).collect();
        format!("  {}: {{instances: 3, needs: [{}]}}\n", name(number), needs.join(", "))
    };
    format!("{ZONES}{USERS}services:\n{}", (1..=count).map(service).collect::<String>())
}

/// One front end needs them all. Their capacities differ, so that no two are equivalent.
fn wide(count: u32) -> String {
    let mut pools = String::new();
    let mut names = Vec::new();
    for number in 0..count {
        pools += &format!("  pool-{number}: {{in: [a, b], instances: 4, capacity_each: {} users}}\n", 600 + number);
        names.push(format!("pool-{number}"));
    }
    let front_end = format!("  web: {{in: [a, b], instances: 4, needs: [{}]}}\n", names.join(", "));
    format!("places: [a, b]\n{USERS}objectives: {{back: {{rto: 10 min}}}}\nservices:\n{front_end}{pools}")
}

/// Two servers in each, and a link between every two.
fn sites(count: u32) -> String {
    let names = (0..count).map(|number| format!("site-{number}")).collect::<Vec<_>>().join(", ");
    format!("places: [{names}]\n{USERS}services: {{web: {{in: [{names}], instances: {}}}}}", 2 * count)
}

fn servers(count: u32) -> String {
    format!(
        "{ZONES}{USERS}services: {{web: {{instances: {count}, needs: db}}, db: {{instances: 3, failover: patroni}}}}"
    )
}

fn partitions(count: u32) -> String {
    format!("{ZONES}{USERS}services: {{web: {{instances: 12, failover: {{like: kafka, partitions: {count}}}}}}}")
}

fn user_groups(count: u32) -> String {
    let groups: String = (0..count).map(|number| format!("  group-{number}: {{count: 100, enter: web}}\n")).collect();
    servers(6).must_replace(USERS, &format!("users:\n{groups}"))
}

/// One for each of the first hours of the week. Sign-ins make the recovery time depend on it.
fn demand_levels(count: u32) -> String {
    const DAYS: [&str; 7] = ["Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"];
    let period = |number: u32| {
        let day = DAYS[number as usize / 24];
        let hour = number % 24;
        let level = 60.0 - 40.0 * (f64::from(number) / 3.8).cos();
        format!("{{hours: {day} {hour:02}:00-{:02}:00, level: {level:.1}%}}", hour + 1)
    };
    let periods = (0..count).map(period).collect::<Vec<_>>().join(", ");
    let design = servers(6).must_replace("needs: db", "needs: db, sign_in_rate_each: 0.1 users/s");
    design.must_replace("enter: web", &format!("enter: web, demand: {{base: 20%, periods: [{periods}]}}"))
        + "\nobjectives: {back: {rto: 1 h, after: zone}}"
}

/// Three of its four servers are too few.
fn crash_loop(restarts_per_minute: u32) -> String {
    let restart = 60.0 / f64::from(restarts_per_minute);
    format!(
        "{USERS}services: {{web: {{instances: 4, capacity_each: 300 users, overload: crash, restart: {restart} s}}}}"
    )
}

/// A pool at half its capacity.
fn half_used(count: u32) -> String {
    let users = 500 * count;
    format!(
        "services: {{web: {{instances: {count}, capacity_each: 1000 users}}}}\n\
         users: {{all: {{count: {users}, enter: web}}}}\n"
    )
}

fn fleet(count: u32) -> String {
    half_used(count) + "maintenance: {patch: {of: web, every: 1 month, duration: 5 min}}"
}

/// With 1,000 servers, a round takes half of the week.
fn weekly_fleet(count: u32) -> String {
    let rate = 80 * count;
    format!(
        "services: {{api: {{instances: {count}, capacity_each: 200 rps}}}}\n\
         users: {{apps: {{rate: {rate} rps, enter: api}}}}\n\
         maintenance: {{patch: {{of: api, every: 1 week, duration: 5 min}}}}"
    )
}

fn judged_pairs(count: u32) -> String {
    half_used(count) + ZONES + "objectives: {n2: {utilization: {at_most: 90%, after: zone, then: instance}}}"
}

fn judged_fleet(count: u32) -> String {
    fleet(count) + "\nobjectives: {n1: {utilization: 80%, during: maintenance}}"
}

/// One consumer takes the work of all, at a quarter of its capacity.
fn uploads(count: u32) -> String {
    let capacity = 2 * count;
    format!(
        "places: {{hq: {{}}, branch: {{count: {count}}}}}\n\
         services: {{sync: {{in: hq, instances: 2, capacity_each: {capacity} orders/s}}}}\n\
         users: {{uploads: {{in: branch, rate: 1 orders/s, enter: sync, backlog: unlimited}}}}"
    )
}

fn branches(count: u32) -> String {
    format!(
        "places: {{hq: {{}}, branch: {{count: {count}}}}}\n\
         links: {{dsl: {{between: [hq, branch], sla: 99.5%, mttr: 8 h}}}}\n\
         services: {{app: {{in: hq, instances: 2}}, store: {{in: branch, needs: app}}}}\n\
         users: {{shop: {{in: branch, count: 3, enter: store}}}}\n"
    )
}

fn patched_branches(count: u32) -> String {
    branches(count) + "maintenance: {patch: {of: store, every: 1 month, at: Sun 02:00, duration: 20 min}}"
}

fn shared_crew(count: u32) -> String {
    branches(count).must_replace("needs: app", "needs: app, repair: crew") + "people: {crew: {count: 2}}"
}

/// In an `estate`: the pairs of a user group and an application that it needs, directly or through others.
fn request_paths(count: u32) -> f64 {
    (1..=count).map(|number| f64::from(number.ilog2() + 1)).sum()
}

/// A team fails them over after a site is lost. Each needs the one with half its number.
fn estate(count: u32) -> String {
    let mut text = "places: [prod, dr]\npeople: {team: {count: 4}}\nservices:\n".to_owned();
    let mut users = String::new();
    let mut names = Vec::new();
    for number in 1..=count {
        let needs = if number > 1 { format!("app-{}", number / 2) } else { String::new() };
        let failover = "{decided_by: team, promotion: 20 min, replication: {asynchronous: {lag: 5 min}}}";
        text += &format!(
            "  app-{number}: {{in: [prod, dr], tier: {}, needs: [{needs}], failover: {failover}}}\n",
            1 + number % 3
        );
        users += &format!("  users-{number}: {{count: 10, enter: app-{number}}}\n");
        names.push(format!("app-{number}"));
    }
    format!("{text}users:\n{users}objectives: {{all: {{rto: 3 days, after: disaster, of: [{}]}}}}", names.join(", "))
}
