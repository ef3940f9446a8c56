//! A pool that does not state its `overload` refuses what exceeds its capacity, and an RTO counts that.

use crate::support::{RunOptions, read, run_failures};
use hadr::results::Held::{self, Met, Missed};

/// Two servers are at 140%.
const POOL: &str = "
hadr: 1
services:
  app: {instances: 3, capacity_each: 5 requests/s, mttr: {uniform: [10 min, 10 min]}}
users: {clients: {rate: 14 requests/s, enter: app}}
objectives: {back: {rto: {at_most: 5 min}}}
";

#[track_caller]
fn assert_verdict(settings: &[&str], expected: Held) {
    let verdict = run_failures(read(POOL, settings).designs.remove(0), &RunOptions::default()).objectives.remove(0);
    assert_eq!(verdict.verdict, expected, "{settings:?}");
}

#[test]
fn only_a_pool_that_says_so_serves_an_overload() {
    assert_verdict(&[], Missed);
    assert_verdict(&["services.app.overload=serve"], Met);
    assert_verdict(&["services.app.overload=refuse"], Missed);
    assert_verdict(&["services.app.collapses=true"], Missed);
}

#[test]
fn every_form_of_capacity_is_a_hard_limit() {
    assert_verdict(&["services.app.capacity_each=5 users", "users.clients={rate: null, count: 14}"], Missed);
    assert_verdict(&["services.app={capacity_each: null, capacities: [5 requests/s]}"], Missed);
}

#[test]
fn only_an_overload_after_the_limit_counts() {
    let longer = "objectives.back.rto.at_most=15 min";
    assert_verdict(&[longer], Met);
    // exp(-15/10) = 22% of these repairs take longer.
    assert_verdict(&[longer, "services.app.mttr={exponential: 10 min}"], Missed);
    assert_verdict(&[longer, "incidents.twice=[{crash: app/1, for: 1 min}, {at: 1 h, crash: app/2, for: 1 min}]"], Met);
    assert_verdict(&["services.app.autoscale={max: 5, target: 100%, delay: 2 min}"], Met);
}

#[test]
fn only_the_covered_users_and_failures_count() {
    let others =
        ["services.wiki={instances: 2}", "users.staff={count: 5, enter: wiki}", "objectives.back.rto.of=staff"];
    assert_verdict(&others, Met);
    assert_verdict(&["objectives.back.rto.of=app"], Missed);
    assert_verdict(&["services.app.instances=4"], Met);
    assert_verdict(&["services.app.instances=4", "objectives.back.rto.failures=2"], Missed);
}

#[test]
fn a_draining_backlog_is_no_overload() {
    let settings = [
        "services.app={mttr: null, failures: {}}",
        "services.worker={capacity_each: 100 requests/s, mttr: 10 h, needs: app}",
        "users.clients.rate=5 requests/s",
        "users.jobs={rate: 5 requests/s, enter: worker, backlog: unlimited}",
    ];
    assert_verdict(&settings, Met);
}
