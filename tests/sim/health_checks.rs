//! A health check is shallow or deep.

use crate::support::Tolerance::Absolute;
use crate::support::{RunOptions, assert_near, assert_omits, assert_says, figure, read, run_failures, run_with};
use hadr::results::{Held, Metric};

/// The instances are checked in 5 s, and the entries in 10 s.
const SITES: &str = "
hadr: 1
places: [east, west, third]
links:
  east-third: {between: [east, third], transit: false}
  west-third: {between: [west, third], transit: false}
services:
  proxy: {in_each: [east, west], needs: app}
  app: {in_each: [east, west], instances: 2, health_check: {noticed_after: 5 s, fail_open: false}, needs: db}
  db: {in: third}
users:
  staff: {count: 100, enter: proxy@east, fallback: proxy@west, via: {load_balancer: {health_check: {noticed_after: 10 s}}}}
incidents:
  cut: {cut: east-third, for: 1000 s}
  database: {crash: db, for: 100 s}
  both: [{outage: east, for: 1000 s}, {crash: db, for: 100 s}]
objectives: {back: {rto: {at_most: 110 s, after: incident both}}}
";
const SHALLOW: &str = "services.app.health_check.deep=false";

#[track_caller]
fn assert_recovery(text: &str, settings: &[&str], incident: &str, seconds: f64) {
    let found = figure(&run_with(text, settings), incident, "staff", Metric::TimeToRecover);
    assert_near!(found, seconds, Absolute(0.01), "{incident} with {settings:?}");
}

fn assumed_depth(text: &str, settings: &[&str], service: &str) -> Option<String> {
    let path = format!("services.{service}.health_check.deep");
    read(text, settings).designs.remove(0).assumed.into_iter().find(|one| one.path == path).map(|one| one.value)
}

#[test]
fn deep_checks_move_users_and_recover_in_turn() {
    for settings in [&[][..], &["assume.health_check.deep=true"]] {
        assert_recovery(SITES, settings, "cut", 10.0);
        assert_recovery(SITES, settings, "database", 100.0 + 5.0);
        assert_recovery(SITES, settings, "both", 100.0 + 5.0 + 10.0);
    }
}

#[test]
fn a_deep_check_that_fails_open_adds_no_time_of_its_own() {
    let settings = ["services.app.health_check.fail_open=true"];
    assert_recovery(SITES, &settings, "database", 100.0);
    assert_recovery(SITES, &settings, "both", 100.0 + 10.0);
}

#[test]
fn a_shallow_check_neither_moves_users_nor_delays_them() {
    for setting in [SHALLOW, "assume.health_check.deep=false"] {
        assert_recovery(SITES, &[setting], "cut", 1000.0);
        assert_recovery(SITES, &[setting], "database", 100.0);
        assert_recovery(SITES, &[setting], "both", 100.0);
    }
}

#[test]
fn callers_choose_by_the_same_check() {
    for front in ["services.front={members: app@any}", "services.front={sla: 100%, needs: app@any}"] {
        let settings = [front, "users.staff={enter: front, fallback: null, via: null}", SHALLOW];
        assert_recovery(SITES, &settings[..2], "cut", 5.0);
        assert_recovery(SITES, &settings, "cut", 1000.0);
    }
}

#[test]
fn clients_see_failed_requests_whatever_the_check() {
    assert_recovery(SITES, &[SHALLOW, "users.staff.via=client"], "cut", 30.0);
}

#[test]
fn a_shallow_check_sees_what_its_host_needs() {
    let settings = [
        SHALLOW,
        "services.power={in_each: [east, west]}",
        "services.host={in_each: [east, west], needs: power}",
        "services.app.runs_on=host",
        "incidents.dark={crash: power@east, for: 1000 s}",
    ];
    assert_recovery(SITES, &settings, "dark", 10.0);
}

#[test]
fn an_unstated_check_is_deep_only_where_that_can_move_traffic() {
    let shop = "
hadr: 1
places: {east: {zones: 2}, west: {}}
services: {web: {in: east, instances: 4, health_check: haproxy, needs: db}, db: {in: east}}
users: {staff: {count: 100, enter: web}}
incidents: {database: {crash: db, for: 100 s}}
";
    assert_eq!(assumed_depth(shop, &[], "web").as_deref(), Some("false"));
    assert_recovery(shop, &[], "database", 100.0);
    assert_recovery(shop, &["services.web.health_check.deep=true"], "database", 103.0);
    assert_eq!(assumed_depth(shop, &["services.web.in=[east, west]"], "web").as_deref(), Some("true"));
    assert_eq!(assumed_depth(SITES, &[], "app").as_deref(), Some("true"));
    assert_eq!(assumed_depth(SITES, &["services.db={in: null, sla: 99.9%}"], "app").as_deref(), Some("false"));
    assert_eq!(assumed_depth(SITES, &[SHALLOW], "app"), None);
    assert_eq!(assumed_depth(SITES, &[], "db"), None);
}

#[test]
fn stating_only_the_depth_keeps_the_times_of_assume() {
    let text = "
hadr: 1
assume: {health_check: {noticed_after: 7 s}}
services: {web: {instances: 2, health_check: {deep: true}, needs: db}, db: {}}
users: {staff: {count: 100, enter: web}}
incidents: {loss: {crash: web/1, for: 100 s}}
";
    assert_recovery(text, &[], "loss", 7.0);
}

#[test]
fn a_miss_that_waits_for_an_assumed_deep_check_names_the_key() {
    let note = |settings: &[&str]| {
        let verdict = run_with(SITES, settings).objectives.remove(0);
        assert_eq!(verdict.verdict, Held::Missed);
        verdict.note.unwrap_or_default()
    };
    assert_says(&note(&[]), &["`services.app.health_check.deep`"]);
    assert_omits(&note(&["assume.health_check.deep=true"]), &["health_check.deep"]);
}

#[test]
fn a_shared_dependency_concentrates_no_load_in_random_trials() {
    let text = "
hadr: 1
places: [east, west]
services:
  web: {in_each: [east, west], instances: 3, capacity_each: 100 users, needs: db}
  db: {in: east, mttr: 1 min}
users:
  staff: {count: 150, enter: web@east, fallback: web@west, via: load_balancer}
  others: {like: staff, enter: web@west, fallback: web@east}
objectives: {room: {utilization: {at_most: 51%, after: db}}}
";
    let report = run_failures(read(text, &[]).designs.remove(0), &RunOptions::default());
    assert_eq!(report.objectives[0].verdict, Held::Met);
    assert_eq!(report.objectives[0].failures[0].violations, 0);
}
