//! A person takes a server that fails requests out of service, once they know of it.

use crate::support::{RunOptions, assert_omits, assert_says, figure, read, run_failures, run_mean_times};
use hadr::results::{Held, Metric, Report};
use hadr_results::effect::summarize_failures;

const PAIR: &str = "
hadr: 1
services:
  lb:
    instances: 2
    failover: {like: active-passive, forced_by: ops}
    failures: {hang: {mtbf: 1 year, fails: 100%, mttr: 4 h}}
    reported_after: 5 min
users: {visitors: {count: 100, enter: lb}}
people: {ops: {notice: 0 s, decide: 2 min}}
";
const POOL: [&str; 2] = ["services.lb.failover=null", "services.lb.repair=ops"];
const HANG: &str = "hang of lb/1";
/// The report of the users, and the decision.
const KNOWN_AND_DECIDED: f64 = 420.0;
const REPAIRED: f64 = 300.0 + 4.0 * 3600.0;

fn report(settings: &[&str]) -> Report {
    run_mean_times(read(PAIR, settings).designs.remove(0))
}

fn recovery(settings: &[&str]) -> f64 {
    figure(&report(settings), HANG, "visitors", Metric::TimeToRecover)
}

#[test]
fn a_person_fails_over_a_primary_that_hangs() {
    // The promotion takes 5 s.
    assert_eq!(recovery(&[]), KNOWN_AND_DECIDED + 5.0);
    let manual = ["services.lb.failover={like: active-passive, forced_by: null, decided_by: ops}"];
    assert_eq!(recovery(&manual), KNOWN_AND_DECIDED + 5.0);
    let timeline = hadr::view::timeline(&report(&[]), Some(HANG), false, false).expect("a timeline");
    assert_says(&timeline, &["ops takes lb/1 out of service", "lb/2 is primary", "lb/1 is repaired"]);
}

#[test]
fn a_person_takes_such_a_server_out_of_a_pool() {
    let checked = [&POOL[..], &["services.lb.health_check={noticed_after: 10 s}"]].concat();
    let seconds = recovery(&checked);
    assert!((KNOWN_AND_DECIDED..=KNOWN_AND_DECIDED + 30.0).contains(&seconds), "{seconds}");
}

/// The 95th percentile of an exponential time is 3 times its mean, so 12 h. Each step of demand affects the users anew.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_varying_demand_brings_no_earlier_report() {
    let settings = [
        "services.lb.reported_after={exponential: 4 h}",
        "users.visitors.demand={base: 50%, periods: [01:00-04:00, 07:00-10:00, 13:00-16:00, 19:00-22:00]}",
        "objectives={back: {rto: 9 h}}",
    ];
    let verdict = run_failures(read(PAIR, &settings).designs.remove(0), &RunOptions::default()).objectives.remove(0);
    assert_eq!(verdict.verdict, Held::Missed);
    assert!((10.5..13.5).contains(&(verdict.value / 3600.0)), "{}", verdict.value);
}

/// Each of four servers hangs once a year.
#[test]
fn the_rate_of_a_hang_counts_every_server() {
    let report = report(&[&POOL[..], &["services.lb.instances=4"]].concat());
    let hangs = summarize_failures(&report).into_iter().find(|summary| summary.failure.name == HANG).expect("a row");
    assert_eq!(hangs.per_year(), Some(4.0));
}

#[test]
fn nobody_acts_before_the_failure_is_known() {
    assert_eq!(recovery(&["services.lb.reported_after=1 h"]), 3600.0 + 120.0 + 5.0);
}

#[test]
fn the_last_server_stays_in_service() {
    let single = [&POOL[..], &["services.lb.instances=1", "services.lb.failures.hang.fails=10%"]].concat();
    let timeline = hadr::view::timeline(&report(&single), Some(HANG), false, false).expect("a timeline");
    assert_says(&timeline, &["10 users down for 4.1 h"]);
    assert_omits(&timeline, &["out of service"]);
}

#[test]
fn a_server_stays_in_service_if_the_file_names_nobody() {
    assert_eq!(recovery(&["services.lb.failover.forced_by=null", "people=null"]), REPAIRED);
}

/// Without one of two servers, 90 of 190 users would be refused.
#[test]
fn a_server_stays_in_service_if_the_others_would_refuse_more_users() {
    let is_taken_out = |share: &str| {
        let loaded = ["services.lb.capacity_each=100 users", "users.visitors.count=190", share];
        let timeline = hadr::view::timeline(&report(&[&POOL[..], &loaded].concat()), Some(HANG), false, false);
        timeline.expect("a timeline").contains("out of service")
    };
    assert!(!is_taken_out("services.lb.failures.hang.fails=5%"));
    assert!(is_taken_out("services.lb.failures.hang.fails=100%"));
}

#[test]
fn the_person_of_a_runbook_decides_once() {
    let runbook =
        "runbooks.move={by: ops, when: {lost: lb}, steps: [{title: check, duration: 20 min}, {fail_over: lb}]}";
    let manual = "services.lb.failover={like: active-passive, forced_by: null, decided_by: move}";
    assert_eq!(recovery(&[runbook, manual]), KNOWN_AND_DECIDED + 1200.0 + 5.0);
}

#[test]
fn a_synchronous_standby_that_hangs_withholds_a_pass() {
    let verdict = |replication: &str| {
        let replication = format!("services.lb.failover.replication={replication}");
        report(&[&replication, "objectives.back={rto: 15 min}"]).objectives[0].verdict
    };
    assert_eq!([verdict("synchronous"), verdict("asynchronous")], [Held::Undecided, Held::Met]);
}

/// After the first repair, all sticky sessions are on `web/2`, and `web/1` is idle but takes the retries.
#[test]
fn a_retry_reaches_a_server_without_sessions() {
    let text = "
hadr: 1
services: {web: {instances: 2, sticky: true, retries: 1}}
users: {staff: {count: 900, enter: web}}
incidents: {in turn: [{at: 1 h, crash: web/1, for: 4 h}, {at: 2 days, crash: web/2, for: 4 h}]}";
    let users_down = |retries: &str| {
        figure(&run_mean_times(read(text, &[retries]).designs.remove(0)), "in turn", "staff", Metric::Out)
    };
    assert_eq!(users_down("services.web.retries=0"), 900.0);
    assert_eq!(users_down("services.web.retries=1"), 0.0);
}
