//! Downtime is planned only if maintenance has caused it, and a loss of all data is a cause of its own.

use super::cut_sets;
use super::solved::{model, run, totals};
use crate::support::Tolerance::Relative;
use crate::support::{assert_near, assert_says, planned_unavailability};
use hadr::results::{Held, Metric, PLANNED, Report};
use hadr::{Study, view};

const WEEK: f64 = 168.0;

fn planned(report: &Report) -> f64 {
    planned_unavailability(report, "u")
}

fn causes(report: &Report) -> Vec<&str> {
    cut_sets(report, "u", None).into_iter().map(|(name, _)| name).filter(|name| *name != PLANNED).collect()
}

/// Failures are frequent, so that they often meet the maintenance.
fn frequent(services: &str, rest: &str) -> Report {
    let text = format!(
        "hadr: 1
assume: {{client: {{retry: 0 s, timeout: 0 s}}, health_check: {{noticed_after: 0 s}}}}
places: {{here: {{failures: {{}}}}}}
users: {{u: {{count: 100, enter: web}}}}
services: {{{services}}}
{rest}
study: {{year: {{trials: 12, horizon: 5 years, sampling: plain}}}}"
    );
    run(&text, 1, &[])
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn maintenance_neither_takes_over_nor_prolongs_a_restore() {
    let report = run(&model("patched-restore"), 1, &[]);
    assert_near!(planned(&report), 0.9879e-3, Relative(0.03));
    assert_near!(report.objectives[0].value, 4.167e-3, Relative(0.05));
    assert_eq!(report.objectives[0].verdict, Held::Missed);
    assert_eq!(causes(&report), ["db", "planned work on db"]);
}

#[test]
fn the_loss_of_all_data_is_named_as_the_cause_and_in_the_warning() {
    let total_loss = crate::support::model(&model("total-loss")).without_variants();
    let report = Study::new(&total_loss).seed(1).trials(1).threads(1).run().expect("a report");
    assert_near!(report.objectives[0].value, 4.983e-3, Relative(0.1));
    assert_eq!(causes(&report), ["loss of all data of db", "planned work on db"]);
    let screen = view::answer(&report, false);
    assert_says(&screen, &["All data of db can be lost"]);
}

/// The data is gone after a day, of five years.
#[test]
fn later_failures_and_maintenance_do_not_take_over_a_loss_of_all_data() {
    let services = "web: {needs: db, instances: 2, min_available: 2, mtbf: 2000 h, mttr: 10 h},
        db: {stateful: true, failures: {disk: {mtbf: 1 day, mttr: 1 h, destroys: true}}}";
    let report = frequent(services, "maintenance: {patching: {of: [web, db], every: 1 week, duration: 4 h}}");
    let (cause, share) = cut_sets(&report, "u", None).into_iter().find(|(name, _)| *name != PLANNED).unwrap();
    assert!(cause == "loss of all data of db" && share > 0.995, "{cause}: {share}");
    assert!(planned(&report) < 1e-3, "{}", planned(&report));
}

/// `db` is down 10% of the time. Maintenance of `web` costs 4 h a week in the other 90%, and nothing with a second server.
#[test]
fn maintenance_of_a_caller_does_not_take_over_the_outage_of_its_dependency() {
    for (instances, exact) in [(1, 0.9 * 4.0 / WEEK), (2, 0.0)] {
        let services =
            format!("web: {{needs: db, instances: {instances}, failures: {{}}}}, db: {{mtbf: 18 h, mttr: 2 h}}");
        let report =
            frequent(&services, "maintenance: {patching: {of: web, every: 1 week, duration: 4 h, drain: 1 min}}");
        assert_near!(planned(&report), exact, Relative(0.02));
    }
}

/// The pool refuses 20% of the users anyway. Maintenance adds 20% for 4 × 6 h a week.
#[test]
fn only_the_rise_of_a_partial_outage_is_planned() {
    let services = "web: {instances: 4, capacity_each: 20 users, overload: refuse, failures: {}}";
    let report = frequent(services, "maintenance: {patching: {of: web, every: 1 week, duration: 6 h}}");
    assert_near!(planned(&report), 0.2 * 24.0 / WEEK, Relative(0.01));
}

/// `c` is in maintenance half of the time, and a failover of an hour never needs it.
#[test]
fn maintenance_of_another_member_does_not_take_over_a_manual_failover() {
    let services = "web: {members: [a, b, c], failover: {decided_by: ops, failback: immediate, promotion: 0 s}},
        a: {mtbf: 100 h, mttr: 5 h}, b: {failures: {}}, c: {failures: {}}";
    let rest =
        "people: {ops: {notice: 0 s, decide: 1 h}}\nmaintenance: {patching: {of: c, every: 1 day, duration: 12 h}}";
    let report = frequent(services, rest);
    assert_eq!((planned(&report), causes(&report)), (0.0, vec!["a"]));
}

/// Each failure of `db` costs a failover and a failback. `web` is patched in between, for 1 min a day.
#[test]
fn maintenance_does_not_take_over_a_later_failback() {
    let services = "web: {needs: db, failures: {}}, a: {mtbf: 10 days, mttr: 2 days}, b: {failures: {}},
        db: {members: [a, b], failover: {voters: managed, failback: immediate, promotion: 1 h}}";
    let report = frequent(services, "maintenance: {patching: {of: web, every: 1 day, duration: 1 min}}");
    assert_near!(planned(&report), 1.0 / 1_440.0, Relative(0.02));
}

/// The primary switches over for its maintenance, and back after it.
#[test]
fn the_failback_after_maintenance_is_planned() {
    let services =
        "web: {instances: 2, failures: {}, failover: {voters: managed, failback: immediate, promotion: 1 min}}";
    let report = frequent(services, "maintenance: {patching: {of: web, every: 1 week, duration: 1 h, drain: 10 min}}");
    assert_near!(planned(&report), totals(&report, Metric::Unavailability)[0].value, Relative(1e-9));
    assert_near!(planned(&report), 2.0 / 60.0 / WEEK, Relative(0.1));
}

/// Nothing can fail, and one server alone refuses 1% of the users.
#[test]
fn users_who_are_refused_during_a_drain_are_planned_downtime() {
    let text = "hadr: 1
places: {a: {failures: {}}}
services: {web: {instances: 2, capacity_each: 99 users, overload: refuse, failures: {}}}
users: {u: {count: 100, enter: web}}
maintenance: {patching: {of: web, every: 1 week, duration: 1 day, drain: 5 min}}
study: {year: {trials: 2, horizon: 1 year}}";
    let report = run(text, 1, &[]);
    let total = totals(&report, Metric::Unavailability)[0].value;
    assert!(total > 0.002 && planned(&report) > 0.999 * total, "{} of {total}", planned(&report));
}

/// Plain trials would need centuries for one such outage. The exact values are those of the model without q² and q³.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn failures_during_each_schedule_are_forced() {
    let report = run(&model("three-schedules"), 1, &[]);
    let rows = report.rows.iter().filter(|row| row.metric == Metric::Unavailability);
    let planned: Vec<_> = rows.filter(|row| row.because.as_deref() == Some(PLANNED)).collect();
    assert_eq!(planned.len(), 3);
    for (row, exact) in planned.into_iter().zip([2.738e-8, 5.072e-8, 2.4e-10]) {
        super::assert_estimates(row, exact);
    }
    assert!(report.sampling[0].trials < 100, "{:?}", report.sampling);
}

/// A supply fails unnoticed once in 1,000 h. The next round comes 50 h later on average, and takes the other one down for
/// 1 h, after which users have reported the failure. A failure that is known is over in 1 h, and holds the round back.
#[test]
fn maintenance_waits_only_for_known_failures() {
    let unavailability = |tested: &str| {
        let services = format!(
            "web: {{instances: 2, reported_after: 30 min, failures: {{dead: {{mtbf: 1000 h, mttr: 2 h, {tested}}}}},
                failover: {{quorum: 1, detect: {{noticed_after: 0 s}}, promotion: 0 s}}}}"
        );
        planned(&frequent(&services, "maintenance: {feeds: {of: web, every: 100 h, duration: 1 h}}"))
    };
    // In the 100 h between two rounds, exactly one of the two fails with the probability 2 p (1 - p).
    let fails = 1.0 - (-0.1_f64).exp();
    assert_near!(unavailability("tested: never"), 2.0 * fails * (1.0 - fails) / 100.0, Relative(0.15));
    // Only a failure during the 2 h of a round, which is 2 of 100 h, can meet it.
    assert!(unavailability("") < 0.03 * 2.0 * fails / 100.0);
}

#[test]
fn the_start_after_maintenance_is_planned() {
    let patching = |of: &str| format!("maintenance: {{patching: {{of: {of}, every: 1 week, duration: 1 h}}}}");
    let alone = frequent("web: {start: 2 h, failures: {}}", &patching("web"));
    let hosted = frequent("web: {start: 1 h, runs_on: host}, host: {start: 1 h, failures: {}}", &patching("host"));
    let in_order = "web: {start: 1 h, runs_on: host, needs: {db: {only: start}}}, db: {start: 1 h, runs_on: host}";
    let waiting = frequent(&format!("{in_order}, host: {{failures: {{}}}}"), &patching("host"));
    for report in [alone, hosted, waiting] {
        assert_near!(planned(&report), 3.0 / WEEK, Relative(0.02));
        assert_eq!(causes(&report).len(), 1, "{:?}", causes(&report));
    }

    // The start after a failure is not.
    let failing = frequent("web: {start: 2 h, mtbf: 100 h, mttr: 1 min}", &patching("web"));
    assert_near!(planned(&failing), 3.0 / WEEK, Relative(0.05));
}

/// About six failures meet a round, for a minute each. The database is down for 4% of the time.
#[test]
fn a_negligible_planned_part_needs_no_precision_of_its_own() {
    let report = frequent(
        "web: {instances: 2, mtbf: 1 week, mttr: 1 min, needs: db}, db: {mtbf: 1 day, mttr: 1 h}",
        "maintenance: {patching: {of: web, every: 1 week, duration: 10 min, drain: 1 min}}",
    );
    assert!(0.0 < planned(&report) && planned(&report) < 1e-6);
    assert_eq!(super::caveats(&report), []);
}

/// The weekly switchover meets an outage of `identity` one time in ten, and users are then locked out for its remaining
/// 10 h. Only the 11 min for which the former primary is out of service are planned, and the 5 s of any other switchover.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_switchover_during_a_lockout_is_a_cause_but_the_wait_after_it_is_not_planned() {
    let text = "hadr: 1
services:
  db: {instances: 2, failures: {}, failover: {replication: synchronous, witness: managed}}
  identity: {mtbf: 90 h, mttr: 10 h}
users: {u: {count: 100, enter: db, needs: {identity: {only: sign_in}}}}
maintenance: {patching: {of: db, every: 1 week, duration: 10 min}}
study: {year: {precision: 5%}}";
    let report = Study::new(&crate::support::model(text)).seed(1).trials(1).threads(1).run().expect("a report");
    let (cause, share) = cut_sets(&report, "u", None).into_iter().find(|(name, _)| *name != PLANNED).unwrap();
    assert_says(cause, &["identity", "planned work on db"]);
    assert_near!(share, 0.1 * 10.0 / WEEK, Relative(0.1));
    assert_near!(planned(&report), (0.1 * 660.0 + 0.9 * 5.0) / 3600.0 / WEEK, Relative(0.1));
}

/// The switchover costs 5 s, and 100 users then sign in within 100 s, after 50 s on average. The replica's turn costs nothing.
#[test]
fn the_shutdown_of_a_synchronous_replica_ends_no_session() {
    // Pacemaker has fencing, but does not fence a node that has left cleanly.
    for failover in ["{replication: synchronous, witness: managed}", "pacemaker"] {
        let services =
            format!("web: {{instances: 2, failures: {{}}, sign_in_rate_each: 1 user/s, failover: {failover}}}");
        let report = frequent(&services, "maintenance: {patching: {of: web, every: 1 week, duration: 10 min}}");
        assert_near!(planned(&report), (5.0 + 50.0) / 3600.0 / WEEK, Relative(0.02));
    }
}
