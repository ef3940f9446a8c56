//! Replacement, restart and placement rules against closed forms. Times are in hours.

use super::assert_estimates;
use super::solved::{run, totals};
use hadr::results::Metric;

const INSTANT_DETECTION: &str = "{client: {timeout: 0 s}, health_check: {noticed_after: 0 s}}";

#[track_caller]
fn assert_unavailability(site: &str, services: &str, exact: f64) {
    let text = format!(
        "{{hadr: 1, assume: {INSTANT_DETECTION}, places: {{eu: {{failures: {{}}, {site}}}}}, services: {{{services}}},
          users: {{staff: {{count: 1, enter: app}}}}}}"
    );
    assert_estimates(totals(&run(&text, 1, &[]), Metric::Unavailability)[0], exact);
}

/// The unavailability of a component whose exponential repair is cut off at `limit`.
fn capped(mtbf: f64, mttr: f64, limit: f64) -> f64 {
    let downtime = mttr * (1.0 - (-limit / mttr).exp());
    downtime / (mtbf + downtime)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_failure_ends_with_the_repair_or_the_replacement() {
    for mttr in [0.8, 100.0] {
        let pair = format!("app: {{instances: 2, replaced_after: 1 h, failures: {{crash: {{mttr: {mttr} h}}}}}}");
        assert_unavailability("", &pair, capped(7300.0, mttr, 1.0).powi(2));
    }
}

/// Failures of both zones add about 0.1 %.
#[test]
fn a_zone_failure_ends_with_a_replacement_in_another_zone() {
    assert_unavailability("zones: 2", "app: {replaced_after: 10 min, failures: {}}", capped(87_660.0, 4.0, 1.0 / 6.0));
}

/// Of 10 triples of servers, only one matters.
#[test]
fn guests_fail_with_the_hosts_that_are_listed() {
    let services = "server: {instances: 5, failures: {crash: {mtbf: 999 h, mttr: 1 h}}},
        node: {runs_on: server, instances: 5},
        app: {runs_on: node, instances: 3, placement: {hosts: [node/1, node/2, node/4]}}";
    assert_unavailability("", services, 1e-9);
}
