//! A standby in another site has only the data that replication or a restore brings. Where hadr assumes it, it warns.

use crate::support::{MustReplace, Tolerance, assert_near, assert_omits, assert_says, figure, read, run_mean_times};
use hadr::Report;
use hadr::results::Metric;

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

/// A promotion takes 10 min, and nobody waits for a decision. The last backup is 10 h old.
const PAIR: &str = "
hadr: 1
places: [prod, dr]
people: {on-call: {notice: 0 s, decide: 0 s}}
services:
  db:
    in: [prod, dr]
    failover: {decided_by: on-call, promotion: 10 min}
    backups: {nightly: {every: 1 day, at: '00:00', in: dr}}
    restore: {duration: 2 h}
users: {clerks: {count: 100, enter: db}}
incidents: {it: [{at: Tue 10:00, outage: prod, for: 8 h}]}
objectives: {back: {rto: 1 min, of: db, after: it}, kept: {rpo: 1 min, of: db, after: it}}
";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

#[track_caller]
fn assert_back_after(report: &Report, time: f64) {
    assert_near!(report.objectives[0].value, time, Tolerance::Absolute(1.0));
}

fn warnings(text: &str, settings: &[&str]) -> String {
    read(text, settings).warnings.render(false)
}

#[test]
fn a_standby_without_the_data_waits_for_the_first_site() {
    let report = run(PAIR, &[]);
    assert_back_after(&report, 8.0 * HOUR);
    assert_says(&format!("{:?}", report.reason("back")), &["nothing replicates its data to another site"]);
    assert!(report.topology.expect("a topology").single_points.iter().any(|point| point.of == "prod"));

    let automatic = PAIR.must_replace("decided_by: on-call, promotion: 10 min", "like: active-passive, promotion: 0 s");
    // The returning member takes the role again after the heartbeat timeout of 10 s.
    assert_back_after(&run(&automatic, &[]), 8.0 * HOUR + 10.0);
}

#[test]
fn a_standby_in_the_same_site_takes_over() {
    let text = PAIR.must_replace("outage: prod", "crash: db/1");
    assert_back_after(&run(&text, &["services.db.instances=3"]), 10.0 * MINUTE);
}

#[test]
fn a_restore_brings_the_data_to_the_standby() {
    let report = run(&PAIR.must_replace("outage: prod", "destroy: prod"), &[]);
    assert_back_after(&report, 2.0 * HOUR + 10.0 * MINUTE);
    assert_eq!(figure(&report, "it", "db", Metric::DataLost), 10.0 * HOUR);
}

/// The first site is rebuilt after 8 h: during the promotion, at the end of the restore, or long before it.
#[test]
fn a_rebuilt_site_does_not_interrupt_the_promotion_after_a_restore() {
    let text = PAIR.must_replace("outage: prod", "destroy: prod");
    for minutes in [475.0, 480.0, 960.0] {
        let report = run(&text, &[&format!("services.db.restore.duration={minutes} min")]);
        assert_back_after(&report, (minutes + 10.0) * MINUTE);
    }
}

#[test]
fn a_rebuilt_site_calls_for_no_restore_while_a_replica_is_promoted() {
    let text = PAIR.must_replace("outage: prod, for: 8 h", "destroy: prod, for: 5 min");
    let report = run(&text, &["services.db.failover.replication=asynchronous"]);
    assert_back_after(&report, 10.0 * MINUTE);
    let timeline = report.timelines.iter().find(|timeline| timeline.when == "it").expect("a timeline");
    let events = format!("{timeline:?}");
    assert_says(&events, &["db/2 is primary"]);
    assert_omits(&events, &["restoring", "restored from"]);
}

#[test]
fn restored_data_does_not_return_to_the_rebuilt_site() {
    let text =
        PAIR.must_replace("outage: prod, for: 8 h}", "destroy: prod, for: 8 h}, {at: Thu 10:00, outage: dr, for: 5 h}");
    assert_back_after(&run(&text, &["services.db.failover.failback=immediate"]), 5.0 * HOUR);
}

#[test]
fn an_objective_declares_no_data() {
    assert_back_after(&run(PAIR, &["services.db={backups: null, restore: null}"]), 10.0 * MINUTE);
}

/// The decision takes 15 min, and each of the two promotions 1 min.
#[test]
fn a_stateless_tier_follows_its_replicated_database() {
    let text = "
hadr: 1
places: [hq, dr]
services:
  db: {in: [hq, dr], failover: {decided_by: on-call, promotion: 1 min, replication: asynchronous}}
  app: {in: [hq, dr], needs: db, failover: {decided_by: on-call, promotion: 1 min}}
users: {staff: {count: 100, enter: app}}
objectives: {back: {rto: 1 h, of: app, after: site}, kept: {rpo: 5 min, of: [app, db], after: site}}
";
    assert_back_after(&run(text, &[]), 17.0 * MINUTE);
    assert_eq!(warnings(text, &[]), "");
}

#[test]
fn a_pool_with_data_in_two_sites_serves_with_a_warning() {
    let pool = ["services.db={failover: null, health_check: {noticed_after: 30 s}}"];
    assert_back_after(&run(PAIR, &pool), 30.0);
    assert_says(
        &warnings(PAIR, &pool),
        &["`db` serves its data in several sites, so replication without lag is assumed"],
    );
}

#[test]
fn users_who_fall_back_to_another_database_get_a_warning() {
    let text = "
hadr: 1
places: [east, west]
services:
  db: {in_each: [east, west], instances: 2, failover: rds-multi-az}
  app: {in_each: [east, west], instances: 2, needs: db}
users: {buyers: {count: 100, enter: app@east, fallback: app@west}}
objectives: {back: {rto: 15 min, after: site}}
";
    assert_says(&warnings(text, &[]), &["users fall back from `db@east` to `db@west`"]);
    assert!(run(text, &[]).objectives[0].value < 15.0 * MINUTE);
    let replicated = "services.both={members: db@any, failover: {decided_by: on-call, replication: asynchronous}}";
    for setting in [replicated, "services.db.stateful=false"] {
        assert_eq!(warnings(text, &[setting]), "");
    }
}
