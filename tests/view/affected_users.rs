//! Each figure says whom it is about, and how exact it is.

use super::line;
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, model, study_mean_times};
use hadr::results::{Metric, Row};
use hadr::{Report, Study, view};
use serde_json::Value;

fn run(scenario: &str) -> Report {
    study_mean_times(&model(scenario))
}

fn timeline(report: &Report, when: &str) -> String {
    view::timeline(report, Some(when), false, false).expect("a timeline")
}

#[test]
fn each_duration_has_its_own_count_of_users() {
    let report = run("
hadr: 1
services: {hq: {needs: {a: {then: limited}}}, branch: {needs: {b: {then: limited}}}, a: {mttr: 1 min}, b: {mttr: 1 min}}
users: {many: {count: 11000, enter: hq}, few: {count: 400, enter: branch}}
incidents:
  slow: [{at: 0 s, crash: a, for: 30 min}, {at: 0 s, crash: b, for: 12 h}]
  mixed: [{at: 0 s, crash: hq, for: 30 min}, {at: 0 s, crash: b, for: 12 h}]
");
    assert_says(&timeline(&report, "slow"), &["11,400 users degraded for 30 min, 400 of them for 12 h"]);
    assert_says(&timeline(&report, "mixed"), &["11,000 users down for 30 min; 400 users degraded for 12 h"]);
    assert_says(
        &hadr_view::TextStyle::new(false).with_width(200).failures(&report),
        &[
            "11,000 30 min The outage affects only the user group “many”. It leaves 400 users degraded for 12 h.",
            "11,400 30 min of them 400 12 h Service is only degraded.",
        ],
    );
}

#[test]
fn an_estate_does_not_add_up_the_users_of_its_applications() {
    let report = run("
hadr: 1
services: {esx: {}, mail: {runs_on: esx}, files: {runs_on: esx}, erp: {runs_on: esx}}
users: {a: {count: 900, enter: mail}, b: {count: 900, enter: files}, c: {count: 350, enter: erp}}
");
    let text = view::answer(&report, false);
    assert_says(&text, &["user groups down for", "esx 1.2 a year 3 5.9 h"]);
    assert_omits(&text, &["2,150"]);
}

/// A branch of 400 users lacks presence for 1,180 min a year, and 18,000 others for 18.6 min.
fn with_branch(unit: &str) -> Report {
    let mut report = Report::default();
    for (group, size, unit, minutes) in [("branch", 400.0, unit, 1_180.0), ("hq", 18_000.0, "users", 18.6)] {
        let downtime = |minutes: f64| Row::new("year", group, Metric::Unavailability, minutes / 525_960.0, "1");
        report.rows.push(Row::new("always", group, Metric::Count, size, unit));
        report.rows.extend([downtime(2.0), Row { feature: Some("presence".into()), ..downtime(minutes) }]);
    }
    report
}

fn means(report: &Report) -> Value {
    serde_json::from_str::<Value>(&view::json(report)).unwrap()["mean_downtime"].take()
}

#[test]
fn annual_downtime_has_the_mean_over_all_users() {
    let report = with_branch("users");
    assert_says(
        &view::answer(&report, false),
        &["presence down 20 h a year", "for branch, against 44 min for all users"],
    );
    assert_says(
        &view::full(&report, false),
        &["the mean over all users is 44 min", "mean of all users, presence 44 min"],
    );
    let presence = &means(&report)[1];
    assert_eq!(presence["feature"], "presence");
    let minutes = (400.0 * 1_180.0 + 18_000.0 * 18.6) / 18_400.0;
    assert_near!(presence["unavailability"].as_f64().unwrap() * 525_960.0, minutes, Relative(1e-9));
    assert_eq!(means(&with_branch("requests/s")), Value::Null, "users and requests have no mean");
}

#[test]
fn the_mean_counts_the_users_of_every_equal_site() {
    let scenario = "
hadr: 1
places: {hq: {}, branch: {count: 5}}
services: {erp: {in: hq}}
users: {staff: {count: 100, in: hq, enter: erp}, shop: {count: 10, in_each: branch, enter: erp}}
study: {year: {trials: 2}}
";
    let report = Study::new(&model(scenario)).trials(0).run().expect("a report");
    assert_eq!(means(&report)[0]["count"], 150.0);
}

#[test]
fn a_frequency_covers_all_equal_servers_and_no_others() {
    let partitioned = "
hadr: 1
services:
  fe: {instances: 5, mtbf: 1 year, capacity_each: 6660 users, failover: {like: lync-front-end-pool, witness: be}}
  be: {}
users: {staff: {count: 30000, enter: fe}}
objectives: {room: {utilization: 100%}}
";
    assert_says(&view::answer(&run(partitioned), false), &["fe 5 a year"]);
    let one_primary = "{hadr: 1, services: {db: {instances: 3, mtbf: 1 year, failover: {like: etcd}}},
        users: {staff: {count: 10, enter: db}}}";
    assert_says(&view::answer(&run(one_primary), false), &["db primary 1 a year"]);
}

#[test]
fn a_timeline_leaves_the_pools_without_a_capacity_to_the_full_table() {
    let report = run("
hadr: 1
places: [east, west]
services:
  front-end: {in_each: [east, west], instances: 4, capacity_each: 6000 users, needs: [sql, share]}
  sql: {in_each: [east, west]}
  share: {in_each: [east, west]}
users: {staff: {count: 12000, enter: front-end@east, fallback: front-end@west}}
");
    let text = timeline(&report, "site east");
    assert_eq!(text.matches("load per server").count(), 1, "{text}");
    assert_says(&text, &["3,000 (50%)", "4 pools without a capacity: see --full"]);
    assert_says(&view::timeline(&report, Some("site east"), true, false).unwrap(), &["sql@west (users)"]);
}

#[test]
fn a_failing_variant_says_what_it_gains_and_loses() {
    let report = run("
hadr: 1
services: {web: {instances: 2, capacity_each: 100 users, needs: db}, db: {mttr: 4 h}}
users: {staff: {count: 100, enter: web}}
objectives: {room: {utilization: 80%}, back: {rto: 1 h}}
what_if:
  more: {services: {web: {instances: 3}}}
  quick: {services: {db: {mttr: 30 min}}}
");
    let rows = [
        "DESIGNS baseline more quick limit",
        "back 4 h FAIL 4 h FAIL 30 min 1 h",
        "room 100% FAIL 50% 100% FAIL 80%",
        "verdict FAIL FAIL FAIL",
    ];
    assert_says(&view::answer(&report, false), &rows);
}

/// The default repair time is lognormal with σ = 1.9, so 1,000 trials leave its 95th percentile open by about ±25%.
#[test]
fn a_noisy_percentile_is_marked_and_an_exact_one_is_not() {
    let noisy =
        "{hadr: 1, services: {web: {}}, users: {staff: {count: 500, enter: web}}, objectives: {back: {rto: 1 h}}}";
    let run = |scenario: &str| Study::new(&model(scenario)).without_annual_estimate().run().unwrap();
    let report = run(noisy);
    assert_says(line(&view::answer(&report, false), "  back  "), &["recovery ~"]);
    assert_says(&view::full(&report, false), &["it is estimated from", "trials (95% CI: "]);
    let exact = run(&noisy.must_replace("web: {}", "web: {mttr: {uniform: [600 min, 601 min]}}"));
    assert_says(&view::answer(&exact, false), &["recovery 10 h"]);
    assert_omits(&view::full(&exact, false), &["estimated from"]);
}
