//! The causes of the annual downtime agree with the single failures. No case needs an expected figure.
//!
//! 1. At most 5% of any downtime has no cause, unless a finding says that users are down without a failure. That holds
//!    for features and degraded service too, and for lost writes.
//! 2. If nothing moves for good, one component is charged at most twice what its own failures can cost.

use super::solved::totals;
use crate::scenario::keys::structures::structures;
use crate::support::{Cases, Random, files, hadr, model, read_text, sample_size, try_read};
use crate::support::{Tolerance::Relative, assert_near, assert_says, on_all_cores};
use hadr::results::{Kind, Metric, Report, Row};
use hadr::{Model, Study};
use hadr_core::seconds::{DAY, YEAR};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::figure::cut_set::{Cause, CauseKind};
use hadr_sim::system::System;
use hadr_sim::system::graph::Profile;
use std::collections::BTreeMap;
use std::sync::Mutex;

/// The share of the downtime of a user group that may be charged wrongly.
const MINOR: f64 = 0.05;

fn estimate(model: &Model) -> Report {
    Study::new(model).trials(0).threads(1).run().expect("a report")
}

/// The seconds a year of each cut set of a user group.
fn charges<'r>(
    report: &'r Report,
    users: &'r str,
    feature: Option<&'r str>,
) -> impl Iterator<Item = (Vec<Cause>, f64)> {
    let is_of_group =
        move |row: &&Row| row.metric == Metric::Unavailability && row.of == users && row.feature.as_deref() == feature;
    report.rows.iter().filter(is_of_group).filter_map(|row| Some((row.causes()?.0.clone(), row.value * YEAR)))
}

/// The seconds a year that the failures of a service, place or link cost a user, each at its worst start.
/// None if mean times do not tell: a long repair outlasts a `tolerate`, or a failure is gray or has no listed rate.
///
/// Annual downtime is relative to the mean demand, which is at least `mean_level` times the peak.
fn cost_of_failures(report: &Report, users: &str, subject: &str, mean_level: f64) -> Option<f64> {
    let rows = || report.rows.iter().filter(|row| row.of == users && row.feature.is_none());
    let size = rows().find(|row| row.metric == Metric::Count)?.value;
    let mut by_failure: BTreeMap<&str, f64> = BTreeMap::new();
    for loss in report.losses.iter().filter(|loss| loss.of == subject && loss.kind != Kind::Incident) {
        let (usual, _) = FailureName(&loss.name).split_time();
        let occurrence = report.occurrence(usual);
        if occurrence.harmless_for.is_some() || loss.any_of == 0 {
            return None;
        }
        let Some(rate) = occurrence.per_year else { continue };
        let total = |metric| -> f64 {
            rows().filter(|row| row.metric == metric && row.when == loss.name).map(|row| row.value).sum()
        };
        // An outage that outlasts the peak meets less demand, but costs the average user no more than its duration.
        let at_peak = total(Metric::Waiting) / size;
        let seconds = at_peak.max((at_peak / mean_level).min(total(Metric::TimeToRecover)));
        let cost = rate * f64::from(loss.any_of) * seconds;
        let worst = by_failure.entry(usual).or_default();
        *worst = worst.max(cost);
    }
    (!by_failure.is_empty()).then(|| by_failure.values().sum())
}

/// The entries that break the first rule and, if the design `returns` to its first state, the second.
fn faults(report: &Report, returns: bool, mean_level: f64) -> Vec<String> {
    let mut faults = Vec::new();
    for risk in &report.data_risks {
        if risk.causes.iter().any(|cause| cause.cut_set.0.is_empty() && cause.per_year > MINOR * risk.per_year) {
            faults.push(format!("{}: lost writes have no cause", risk.service));
        }
    }
    for total in totals(report, Metric::Unavailability) {
        let (users, feature, total) = (&total.of, total.feature.as_deref(), total.value * YEAR);
        for (causes, seconds) in charges(report, users, feature).filter(|(_, seconds)| *seconds > MINOR * total) {
            match &causes[..] {
                [] if !report.has_outages_without_failure() => {
                    faults.push(format!("{users}, {feature:?}: {seconds:.1} s of {total:.1} s have no cause"));
                }
                [
                    Cause {
                        kind: CauseKind::Instance | CauseKind::Zone | CauseKind::Site | CauseKind::Link,
                        subject,
                        count: 1,
                    },
                ] if feature.is_none() => {
                    let cost = cost_of_failures(report, users, subject, mean_level)
                        .filter(|cost| returns && seconds > 2.0 * cost);
                    faults.extend(
                        cost.map(|cost| format!("{users}: {subject} has {seconds:.1} s, and costs {cost:.1} s")),
                    );
                }
                _ => {}
            }
        }
    }
    faults
}

/// The estimate is first made roughly. A minor cause is then uncertain by a factor of two, so a fault must remain in a
/// precise one.
fn confirmed_faults(model: &Model, returns: bool) -> Vec<String> {
    let system = System::new(&model.design().scenario);
    let profiles = system.graph.groups.iter().filter_map(|group| group.profile.as_ref());
    let mean_level = profiles.map(Profile::mean).fold(1.0, f64::min);
    let at = |precision: &str| {
        faults(&estimate(&model.set("study.year.precision", precision).unwrap()), returns, mean_level)
    };
    if at("20%").is_empty() { Vec::new() } else { at("5%") }
}

/// A primary without a failback stays where it has moved, and a failover counts against `max_failovers` for as long as
/// that says. So the second rule is checked on a design that has failbacks, and forgets its failovers. Guests and
/// promoted copies have no way back.
fn balance(text: &str) -> Result<(), String> {
    let design = crate::support::baseline(text);
    let mut model = model(text).without_variants();
    let services = &design.scenario.services;
    let can_return = services.values().all(|service| service.reschedule.is_none() && service.copies.is_empty());
    let mut settings = BTreeMap::new();
    for (name, service) in services {
        let Some(group) = &service.failover else { continue };
        let path = format!("services.{}.failover", hadr_scenario::without_place(name));
        if group.failback != Some(hadr::scenario::model::Failback::Immediate) {
            settings.insert(format!("{path}.failback"), "immediate");
        }
        if group.max_failovers.as_ref().is_some_and(|limit| limit.within.0 > DAY) {
            settings.insert(format!("{path}.max_failovers.within"), "1 day");
        }
    }
    let mut found = confirmed_faults(&model, can_return && settings.is_empty());
    if can_return && !settings.is_empty() {
        for (path, value) in settings {
            model = model.set(&path, value).expect("a setting");
        }
        found.extend(confirmed_faults(&model, true).iter().map(|fault| format!("if it returns, {fault}")));
    }
    if found.is_empty() { Ok(()) } else { Err(found.join("; ")) }
}

fn fixture(name: &str) -> String {
    read_text(format!("tests/fixtures/consistency/{name}.yaml"))
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_books_of_the_scenarios_templates_and_structures_balance() {
    let paths = [files("scenarios", ".yaml"), files("src/hadr/cli/templates", ".yaml")].concat();
    let mut designs = Vec::from_iter(paths.iter().map(|path| (path.display().to_string(), read_text(path))));
    designs.extend(structures().into_iter().map(|structure| (structure.name, structure.scenario.to_string())));
    let failures = Mutex::new(Vec::new());
    on_all_cores(designs.len(), &|index| {
        let (name, text) = &designs[index];
        if let Err(faults) = balance(text) {
            failures.lock().expect("no panic while storing").push(format!("{name}: {faults}"));
        }
    });
    let failures = failures.into_inner().expect("no panic while storing");
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// A case is a structure with two settings.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_books_of_generated_designs_balance_sampled() {
    let structures = structures();
    Cases::new(sample_size(40, 200)).check(|seed| {
        let mut random = Random::new(seed);
        let structure = &structures[seed as usize % structures.len()];
        let changes = structure.changes();
        let text = loop {
            let mut scenario = structure.scenario.clone();
            for _ in 0..2 {
                let change = &changes[random.below(changes.len())];
                change.prepare(&mut scenario);
                change.apply(&mut scenario);
            }
            if try_read(&scenario.to_string(), &[]).is_ok() {
                break scenario.to_string();
            }
        };
        balance(&text).map_err(|faults| format!("{faults}\n{text}"))
    });
}

/// The estimates are within ±10%, and the arithmetic leaves out terms of a few percent.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn downtime_is_charged_to_the_failures_without_which_it_would_not_occur() {
    for (name, cause, seconds) in [
        // Two of four are down, each with a probability of 1 / 61.9, and a quarter of the users is refused.
        ("spare-server", "web and another web", 6.0 * (60.9_f64 / 61.9).powi(2) / 61.9_f64.powi(2) * 0.25 * YEAR),
        // The primary crashes while the link is down, and is repaired after 8 h.
        ("stale-standby", "db and link wan", 12.0 / 2203.5 * 8.0 * 3600.0),
        // The operator's 15 min, and the promotion.
        ("primary-loses-its-disk", "san@a", 905.0 * 0.5),
        // A link fails every 1,892 h, and writes wait 30 s for the other member.
        ("synchronous-members", "link a to b", 8766.0 / 1892.0 * 30.0),
        // Each of 12 outages of 4 h covers the start of work with a probability of 20 / 168, and then lasts 2 h more.
        // The 45 working hours of a week stand for all of it.
        ("sign-in-outages", "identity outage: bug", 12.0 * 20.0 / 168.0 * 7200.0 * 168.0 / 45.0),
        // Detection and promotion, 12 times a year.
        ("paired-mirror", "sql@a", 12.0 * 30.0),
    ] {
        let report = estimate(&model(&fixture(name)));
        let causes = super::cut_sets(&report, "staff", None);
        let charged = causes.iter().find(|(known, _)| *known == cause).unwrap_or_else(|| panic!("{name}: {causes:?}"));
        assert_near!(charged.1 * YEAR, seconds, Relative(0.25), "{name}: {causes:?}");
        assert_eq!(faults(&report, false, 1.0), [""; 0], "{name}");
    }
}

/// If a mirror fails over while the link is cut, its users stay on the other pool until that hears theirs again.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_lasting_state_is_charged_to_the_failures_that_began_it() {
    let report = estimate(&model(&fixture("paired-pools-cut")));
    let causes = super::cut_sets(&report, "north staff", Some("full service"));
    assert_eq!(causes[0].0, "sql@north and link wan", "{causes:?}");
    assert_eq!(faults(&report, false, 1.0), [""; 0]);

    let report = estimate(&model(&fixture("lost-writes-cause")));
    let risk = report.data_risks.iter().find(|risk| risk.per_year > 0.0).expect("lost writes");
    assert_says(&risk.causes[0].because, &["san@"]);
    assert_eq!(faults(&report, false, 1.0), [""; 0]);
}

/// The last failure of each outage would not cause it by itself.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_failed_fallback_and_a_lagging_replica_are_causes_too() {
    for text in [
        "hadr: 1
places: [a, b]
services: {web: {in_each: [a, b], instances: 2, min_available: all}}
users: {staff: {in: a, count: 900, enter: web@a, fallback: web@b}}",
        "hadr: 1
places: [a, b]
services: {db: {in: [a, b], mttr: 9 days, failover: {replication: synchronous, resync_per_hour: 47 min, witness: managed}}}
users: {staff: {count: 900, enter: db}}",
        "hadr: 1
services: {db: {corruptions: {attack: {mtbf: 2 years}}}, other: {}}
users: {staff: {count: 900, enter: db, fallback: other}}",
    ] {
        assert_eq!(balance(text), Ok(()));
    }
}

/// Eight servers run, four in each site, and five are needed. A site fails alone for the 91 s of one launch. Users are
/// refused for all its 10 h only if the ninth slot already replaces one of its servers.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_failure_that_took_the_last_slot_of_an_autoscaler_is_a_cause() {
    let text = "hadr: 1
places: {a: {mtbf: 10 years, mttr: 10 h}, b: {mtbf: 10 years, mttr: 10 h}}
services: {web: {in: [a, b], instances: 4, capacity_each: 500 req/s, autoscale: {delay: 1 min, max: 9}, mtbf: 990 h, mttr: 10 h}}
users: {staff: {rate: 2500 req/s, enter: web}}";
    assert_eq!(balance(text), Ok(()));
}

/// Two servers of 1,000 req/s refuse a fifth of 2,500 req/s. While users fail back, two pools serve them all.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pool_that_is_too_small_is_not_charged_to_its_last_failure() {
    let report = estimate(&model(
        "hadr: 1
places: [a, b]
services:
  web: {in_each: [a, b], instances: 2, capacity_each: 1000 req/s, overload: refuse, failures: {crash: {mtbf: 1 month, beta: 50%}}}
users: {staff: {rate: 2500 req/s, enter: web@a, fallback: web@b}}",
    ));
    let without_cause = charges(&report, "staff", None).find(|(causes, _)| causes.is_empty()).expect("such downtime");
    assert_near!(without_cause.1, 0.2 * YEAR, Relative(0.03));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn explain_offers_one_more_server_where_two_failures_overload_a_pool() {
    let output = hadr("explain tests/fixtures/consistency/spare-server.yaml").stdout;
    assert_says(&output, &["run 5 instances of web instead of 4"]);
}
