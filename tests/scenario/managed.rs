//! A managed service as it is sold: `sla`, `instances` and `failover` together.

use crate::support::{MustReplace, RunOptions, assert_says, baseline, figure, run, run_with, try_read};
use hadr::results::Metric;

const SOLD: &str = "hadr: 1
places: {azure: {zones: 3, failures: {}}}
users: {customers: {count: 100, enter: sql}}
services:
  sql: {instances: 2, sla: 99.995%, mttr: 1 h, failover: {like: azure-sql-database, takes: 20 s}}
";

const TWO_REGIONS: &str = "hadr: 1
places: {east: {zones: 2}, west: {zones: 2}}
users: {customers: {count: 100, enter: app@east, fallback: app@west, via: {client: {noticed_after: 90 s}}}}
services: {app: {in_each: [east, west], instances: 2, sla: 99.9%}}
";

fn with_copy() -> String {
    SOLD.must_replace("{}}}", "{}}, far: {}}").must_replace("instances: 2,", "in: azure, instances: 2, copies: far,")
}

fn down(text: &str, when: &str) -> f64 {
    figure(&run_with(text, &[]), when, "customers", Metric::TimeToRecover)
}

#[test]
fn an_instance_or_a_zone_costs_a_failover_and_an_outage_its_duration() {
    assert_eq!(["leader sql/1", "zone azure-a", "service sql"].map(|when| down(SOLD, when)), [20.0, 20.0, 3600.0]);
}

#[test]
fn users_fall_back_during_an_outage() {
    assert_eq!(down(TWO_REGIONS, "service app@east"), 90.0);
}

#[test]
fn a_copy_outlives_the_site() {
    let text = with_copy().must_replace(", failures: {}", "");
    // The operator takes 5 + 10 min, and Azure 60 s to promote a copy.
    assert_eq!(down(&text, "site azure"), 960.0);
}

#[test]
fn an_objective_that_names_the_service_covers_its_outage() {
    let report = run_with(&format!("{SOLD}objectives: {{back: {{rto: 1 min, after: sql}}}}"), &[]);
    assert_eq!(report.objectives[0].when.as_deref(), Some("service sql"));
}

/// 0.005% of a year are 26.3 min. The primary fails 1.2 times a year, and its zone 0.1 times, for 20 s each.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_failovers_add_to_the_sla() {
    let design = baseline(&format!("{SOLD}study: {{year: {{trials: 4000, sampling: plain}}}}"));
    let report = run(&design, &RunOptions { trials: Some(0), ..RunOptions::default() });
    let minutes = figure(&report, "year", "customers", Metric::Unavailability) * 525_960.0;
    // 17,500 outages of exponential length give a standard error of 1.1%.
    assert!((minutes / 26.7 - 1.0).abs() < 0.04, "{minutes} min");
}

#[test]
fn results_name_only_the_service_itself() {
    for text in [SOLD.into(), TWO_REGIONS.into(), with_copy()] {
        let objectives = "objectives: {back: {rto: 10 s}, up: {availability: 99.9999%}}";
        let design = baseline(&format!("{text}{objectives}\nstudy: {{year: {{trials: 20}}}}"));
        let json =
            hadr::view::json(&run(&design, &RunOptions { trials: Some(2), threads: 1, ..RunOptions::default() }));
        let internal = json.find(" as a whole").map(|at| String::from_utf8_lossy(&json.as_bytes()[at - 200..at + 50]));
        assert_eq!(internal, None);
        assert!(json.contains("one SLA for all instances"));
    }
}

#[test]
fn an_sla_of_a_single_server_or_beside_a_rate_is_an_error() {
    for (setting, message) in
        [("instances=1", "at least 2 servers"), ("mtbf=1 year", "both an `sla` and a failure rate")]
    {
        let Err(problems) = try_read(SOLD, &[&format!("services.sql.{setting}")]) else { panic!("{setting}") };
        assert_says(&problems.render(false), &[message]);
    }
    let scaling =
        TWO_REGIONS.must_replace("instances: 2,", "instances: 2, capacity_each: 200 users, autoscale: {max: 5},");
    assert_eq!(down(&scaling, "service app@east"), 90.0);
}
