//! Failbacks that wait for a window.

use super::{HOUR, downtime, estimate, hours_until, verdict};
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, assert_says, model, study_mean_times, try_read};
use hadr::results::Metric;

/// (keys of `failover`, runbooks)
const AUTOMATIC: (&str, &str) = ("failback_at: Sat 22:00", "{}");
const MANUAL: (&str, &str) =
    ("failback: never", "{return: {when: {back: db}, at: Sat 22:00, steps: [{fail_back: db}]}}");

/// Each switchover takes 10 min.
fn pair((failover, runbooks): (&str, &str), rest: &str) -> String {
    format!(
        "hadr: 1
places: {{office: {{failures: {{}}}}}}
services:
  db: {{instances: 2, mtbf: 1 year, mttr: 2 h, failover: {{voters: managed, promotion: 10 min, {failover}}}}}
users: {{staff: {{count: 100, enter: db}}}}
runbooks: {runbooks}
{rest}"
    )
}

/// It is 108 h from Tuesday at 10:00 to Saturday at 22:00. A server that returns on Sunday misses that window.
#[test]
fn a_failback_waits_for_the_first_window_after_the_repair() {
    let incidents = "incidents:
      short: {at: Tue 10:00, crash: db/1, for: 2 h}
      long: {at: Tue 10:00, crash: db/1, for: 5 days}";
    for kind in [AUTOMATIC, MANUAL] {
        let report = study_mean_times(&model(&pair(kind, incidents)));
        for (name, hours) in [("short", 108.0), ("long", 108.0 + 168.0)] {
            assert_eq!(hours_until(&report, name, "waits for its window, at Sat 22:00").len(), 1, "{kind:?}");
            assert_near!(hours_until(&report, name, "db/1 is primary")[0], hours + 1.0 / 6.0, Relative(1e-4));
        }
    }
}

/// The server returns on Saturday at 10:00, and takes 48 h to catch up with the 96 h that it has missed.
#[test]
fn a_member_that_is_still_behind_waits_for_the_next_window() {
    for kind in [AUTOMATIC, MANUAL] {
        let scenario = pair(kind, "incidents: {long: {at: Tue 10:00, crash: db/1, for: 4 days}}");
        let scenario = scenario.must_replace("voters:", "replication: asynchronous, resync_per_hour: 30 min, voters:");
        let report = study_mean_times(&model(&scenario));
        assert_near!(hours_until(&report, "long", "db/1 is primary")[0], 108.0 + 168.0 + 1.0 / 6.0, Relative(1e-4));
    }
}

/// On Saturday night, 20 of the 100 users are at work. The repair has ended at the peak.
#[test]
fn a_failback_meets_the_demand_of_its_window() {
    let scenario = pair(MANUAL, "incidents: {short: {at: Tue 10:00, crash: db/1, for: 2 h}}");
    let scenario = scenario.must_replace("enter: db", "enter: db, demand: {base: 20%, periods: [Mon-Fri 09:00-17:00]}");
    let report = study_mean_times(&model(&scenario));
    assert_eq!(hours_until(&report, "short", "20 users down"), [108.0]);
}

/// Each failure of the primary costs a failover and a failback, and only the failover can be in office hours.
#[test]
fn a_failback_is_charged_to_its_failure_and_spares_office_hours() {
    let rest = "objectives: {open: {availability: {at_least: 99%, hours: Mon-Fri 09:00-17:00}}}
study: {year: {trials: 60, sampling: plain}}";
    for kind in [AUTOMATIC, MANUAL] {
        let report = estimate(
            &pair(kind, rest).must_replace("1 year, mttr: 2 h", "2 months, mttr: {uniform: [20 min, 20 min]}"),
        );
        let total = downtime(&report);
        assert_near!(report.objectives[0].value, total / 2.0, Relative(0.15));
        let causes = report.rows.iter().filter(|row| row.metric == Metric::Unavailability);
        let of_db = causes.filter(|row| row.because.as_deref().is_some_and(|cause| cause.starts_with("db")));
        assert_near!(of_db.map(|row| row.value).sum(), total, Relative(1e-6));
    }
}

/// No trial sees the primary fail by itself. Each forced failure costs 10 min twice, and some 10 s of detection.
#[test]
fn a_forced_failure_is_followed_until_its_failback() {
    let delayed = ("failback: never", "{return: {when: {back: db, for: 2 days}, steps: [{fail_back: db}]}}");
    let periodic = ("failback: immediate, failback_check: 2 days", "{}");
    for kind in [AUTOMATIC, MANUAL, delayed, periodic] {
        let scenario = pair(kind, "study: {year: {horizon: 10 years, trials: 40}}");
        let report = estimate(&scenario.must_replace("1 year, mttr: 2 h", "10000 years, mttr: {uniform: [2 h, 2 h]}"));
        assert_near!(downtime(&report), 1_210.0 / (10_000.0 * 8_766.0 * HOUR), Relative(0.1));
    }
}

/// The decision takes 15 min. If it comes just after the window, the failover waits for a whole day.
#[test]
fn the_worst_failure_just_misses_the_window_of_its_runbook() {
    let nightly = ("decided_by: move", "{move: {when: {lost: db}, at: '02:00', steps: [{fail_over: db}]}}");
    let scenario = pair(nightly, "objectives: {back: {rto: {at_most: 20 h, after: instance}}}");
    let value = verdict(&scenario.must_replace("mttr: 2 h", "mttr: 1 week")).value;
    assert_near!(value, 60.0 * (15.0 + (24.0 * 60.0 - 1.0) + 10.0), Relative(1e-3));
}

#[test]
fn a_misplaced_window_gets_a_hint() {
    let error = |kind| try_read(&pair(kind, ""), &[]).err().expect("an error").render(false);
    assert_says(&error(("failback: Sat 22:00", "{}")), &["`failback_at: Sat 22:00`"]);
    assert_says(&error(("failback: {at: Sat 22:00}", "{}")), &["`failback_at: Sat 22:00`"]);
    let runbook = "{return: {when: {back: db, at: Sat 22:00}, steps: [{fail_back: db}]}}";
    assert_says(&error(("failback: never", runbook)), &["move it to the runbook"]);
}
