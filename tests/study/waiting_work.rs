//! A team takes into account the work that waits: for a dependency, for a link, or for its users.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, assert_near, assert_no_event, assert_says, read, run_mean_times};
use hadr::results::Report;
use hadr::view;
use hadr_core::event::EventKind;

const HOUR: f64 = 3600.0;

/// The standby lacks its storage for a day, so only the repair of 2 h brings `db` back.
const BLOCKED_FAILOVER: &str = "
hadr: 1
places: [main, dr]
people: {admin: {count: 1}}
services:
  dns: {in: [main, dr]}
  san: {in: dr}
  dbm: {in: main, mttr: 2 h, repair: admin}
  dbd: {in: dr, needs: san}
  db: {tier: 1, members: [dbm, dbd], failover: {decided_by: admin, promotion: 10 min}}
  wiki: {tier: 3, in: main, backups: {nightly: {every: 1 day}}, restore: {duration: 8 h, decided_by: admin}}
users: {staff: {count: 10, enter: db, needs: dns}, o: {count: 1, enter: wiki}}
incidents: {x: [{at: 1 h, crash: san, for: 24 h}, {at: 2 h, crash: dbm}, {at: 150 min, destroy: wiki, for: 1 min}]}
objectives: {db: {rto: 3 h, of: db, after: incident}}
";

/// The line carries 450 GB an hour, so `erp` needs it for 20 h. The disk of `wiki` takes 6 min.
const BUSY_LINE: &str = "
hadr: 1
places: [main, dr, vault]
links:
  wan: {between: [main, dr]}
  line: {between: [vault, dr], bandwidth: 1 Gbit/s}
services:
  erp: {in: main, tier: 1, data: {size: 9 TB, throughput: 10 Gbit/s}, backups: {nightly: {every: 1 day, in: vault}}, restore: {to: dr}}
  wiki: {in: main, tier: 3, data: {size: 450 GB, throughput: 10 Gbit/s}, backups: {cloud: {every: 1 h, in: vault}, disk: {every: 4 h, in: dr}}, restore: {to: dr}}
users: {staff: {count: 10, enter: erp}, o: {count: 10, enter: wiki}}
objectives:
  wiki: {rto: 4 h, of: wiki, after: disaster}
  kept: {rpo: 1 day, of: wiki, after: disaster}
";

const ISOLATION: &str = "
hadr: 1
places: [office, main, dr]
links:
  to main: {between: [office, main], transit: false}
  to dr: {between: [office, dr], transit: false}
  across: {between: [main, dr], transit: false}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, promotion: 1 min, failback: immediate, failback_check: 1 h}}
users: {staff: {count: 100, enter: db, in: office}}
incidents: {cut: [{at: 1 h, cut: to main, for: 12 h}, {at: 30 h, cut: to dr, for: 10 min}]}
";

/// The copy needs `dns`, which is back after 15 + 5 min, and then takes 30 min.
const WAITING_COPY: &str = "
hadr: 1
places: [main, dr]
people: {admin: {count: 2}}
services:
  dns: {in: [main, dr], failover: {decided_by: admin, promotion: 5 min}}
  db: {in: main, needs: dns, failover: {decided_by: admin, promotion: {duration: 10 min, cross_site: 30 min}}, copies: {c: {in: dr, lag: 1 min, promoted_by: admin}}, backups: {n: {every: 1 day, in: dr}}, restore: {to: dr, duration: 8 h, decided_by: admin}}
users: {staff: {count: 10, enter: db}}
incidents: {x: {destroy: main}}
objectives: {db: {rto: 1 h, of: db, after: incident}}
";

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

#[track_caller]
fn assert_hours(report: &Report, objective: &str, exact: f64) {
    let hours = report.objectives.iter().find(|verdict| verdict.name == objective).expect("the objective").value / HOUR;
    assert_near!(hours, exact, Absolute(0.002), "{objective}");
}

#[test]
fn a_blocked_failover_leaves_the_repair_urgent() {
    assert_hours(&report(BLOCKED_FAILOVER, &[]), "db", 2.0);
}

/// The repair of `other` has 50 min left, and that of `dbm` then goes before that of `wiki`.
#[test]
fn a_blocked_failover_leaves_a_waiting_repair_first_in_line() {
    let settings = [
        "services.other={tier: 3, in: main, mttr: 1 h, repair: admin}",
        "services.wiki.mttr=8 h",
        "services.wiki.repair=admin",
        "users.o.needs=other",
    ];
    let text = BLOCKED_FAILOVER.must_replace(
        "{at: 2 h, crash: dbm}, {at: 150 min, destroy: wiki, for: 1 min}",
        "{at: 110 min, crash: other}, {at: 2 h, crash: dbm}, {at: 130 min, crash: wiki}",
    );
    assert_hours(&report(&text, &settings), "db", 2.0 + 50.0 / 60.0);
}

#[test]
fn a_restore_avoids_a_link_that_a_more_urgent_one_needs() {
    let report = report(BUSY_LINE, &[]);
    assert_hours(&report, "wiki", 0.25 + 0.1);
    assert_hours(&report, "kept", 4.0);
}

/// `erp` leaves half of the line, so the cloud takes 2 h. That is worth it against a disk that is half a day old.
#[test]
fn a_restore_counts_on_what_a_more_urgent_one_cannot_use() {
    let settings = ["services.erp.data.throughput=500 Mbit/s", "services.wiki.backups.disk.every=1 day"];
    assert_hours(&report(BUSY_LINE, &settings), "wiki", 0.25 + 2.0);
}

/// The link is back after 12 h, the next check is 30 min later, and the switchover takes 1 min.
#[test]
fn the_first_partition_fails_back_after_an_isolation() {
    let report = report(ISOLATION, &["services.db.failover.partitions=2"]);
    let course = report.courses.iter().find(|course| course.when == "cut").expect("the course");
    let is_switchover = |point: &[f64]| point[1] > 0.0 && (12.0 * HOUR..13.5 * HOUR).contains(&point[0]);
    assert!(course.users[0].points.iter().any(|point| is_switchover(&point[..])));
}

#[test]
fn no_restore_begins_while_a_promotion_waits() {
    let report = report(WAITING_COPY, &[]);
    assert_hours(&report, "db", 50.0 / 60.0);
    let timeline = view::timeline(&report, Some("x"), true, false).expect("a timeline");
    assert_says(&timeline, &["fails over db"]);
    assert_no_event(&report, "x", |entry| entry.event.kind == EventKind::RestoreWaiting { needs: "dns".into() });
}
