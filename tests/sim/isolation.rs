//! An operator replaces a primary that no user can reach.

use crate::support::{MustReplace, read, run_mean_times};
use hadr::results::{Metric, Report};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

/// The operator needs 15 min, and the promotion 10 min.
const OFFICE: &str = "
hadr: 1
places: [office, main, dr]
links:
  to main: {between: [office, main], latency: 0 s}
  to dr: {between: [office, dr], latency: 0 s}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, promotion: 10 min, replication: {asynchronous: {lag: 5 s}}}}
users: {staff: {count: 100, enter: db, in: office}}
incidents: {cut: {at: 1 h, cut: to main, for: 12 h}}
objectives: {back: {rto: 1 h, after: incident}}
";

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

fn figure(report: &Report, of: &str, metric: Metric) -> f64 {
    let row = report.rows.iter().find(|row| row.when == "cut" && row.of == of && row.metric == metric);
    row.map_or(0.0, |row| row.value)
}

#[track_caller]
fn assert_near(seconds: f64, exact: f64, tolerance: f64) {
    assert!((seconds - exact).abs() <= tolerance, "{seconds} s, exact {exact} s");
}

/// Nobody can tell the old primary, so there are two until the link is back. It gets no writes, and loses only its lag.
#[test]
fn a_forced_failover_loses_the_lag_and_leaves_two_primaries() {
    let report = report(OFFICE, &[]);
    assert_near(report.objectives[0].value, 25.0 * MINUTE, 0.01);
    assert_near(figure(&report, "db", Metric::DataLost), 5.0, 0.01);
    assert_near(figure(&report, "db", Metric::TwoLeaders), 12.0 * HOUR - 25.0 * MINUTE, 10.0);
}

/// The application beside the old primary has no users, and so writes nothing. Its health check adds under a minute.
#[test]
fn users_are_followed_through_their_callers() {
    let web = ["services.web={in: [main, dr], needs: db}", "users.staff.enter=web"];
    let both = report(OFFICE, &web);
    assert_near(both.objectives[0].value, 25.5 * MINUTE, 30.0);
    assert_near(figure(&both, "db", Metric::DataLost), 5.0, 0.01);

    // A failover would give nobody a way to the database.
    let only_main = report(OFFICE, &[web[0], web[1], "services.web.in=main"]);
    assert_near(only_main.objectives[0].value, 12.0 * HOUR, MINUTE);
    assert_eq!(figure(&only_main, "db", Metric::DataLost), 0.0);
}

#[test]
fn a_primary_that_some_user_reaches_stays() {
    for users in ["users.local={count: 1, enter: db, in: main}", "users.anywhere={count: 1, enter: db}"] {
        let report = report(OFFICE, &[users]);
        assert_near(report.objectives[0].value, 12.0 * HOUR, 0.01);
        assert_eq!(figure(&report, "db", Metric::TwoLeaders), 0.0);
    }
}

#[test]
fn a_cut_that_ends_before_the_decision_changes_nothing() {
    let report = report(OFFICE, &["incidents.cut.1.for=12 min"]);
    assert_near(report.objectives[0].value, 12.0 * MINUTE, 0.01);
    assert_eq!(figure(&report, "db", Metric::DataLost), 0.0);
}

/// The second member is as cut off as the primary, with which it has quorum.
#[test]
fn forced_by_promotes_the_member_that_users_reach() {
    let text = OFFICE.must_replace("in: [main, dr]", "in: [main, main, dr]").must_replace("decided_by", "forced_by");
    assert_near(report(&text, &[]).objectives[0].value, 25.0 * MINUTE, 0.01);
    let sharded = report(&text, &["services.db.failover.partitions=3"]);
    assert_near(sharded.objectives[0].value, 25.0 * MINUTE, 0.01);
}

/// The sites still reach each other, so the order is a switchover. The failback waits for the link, and takes 10 min.
#[test]
fn a_switchover_loses_nothing_and_is_not_undone_meanwhile() {
    let no_transit = ["links.to dr.transit=false", "links.across={between: [main, dr], transit: false}"];
    let runbook = "runbooks.home={when: {back: db}, by: on-call, steps: [{fail_back: db}]}";
    for failback in ["services.db.failover.failback=immediate", runbook] {
        let report = report(OFFICE, &[no_transit[0], no_transit[1], failback]);
        assert_eq!(figure(&report, "db", Metric::DataLost), 0.0);
        assert_eq!(figure(&report, "db", Metric::TwoLeaders), 0.0);
        let course = report.courses.iter().find(|course| course.when == "cut").expect("the course");
        let down = course.users[0].points.windows(2).filter(|pair| pair[0][1] > 0.0);
        assert_near(down.map(|pair| pair[1][0] - pair[0][0]).sum(), (25.0 + 10.0) * MINUTE, 1.0);
    }
}
