//! The causes and the quantiles of an objective with `hours` count those hours.

use super::{HOUR, estimate};
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, assert_says};
use hadr::{Report, view};
use serde_json::Value;

/// Each week, `web` is down for 4 h on Saturday night, and `db` for 1% of all time.
const OFFICE: &str = "
    hadr: 1
    places: {office: {failures: {}}}
    assume: {health_check: {noticed_after: 0 s}}
    services:
      web: {failures: {}, needs: db}
      db: {mtbf: 99 h, mttr: 1 h}
    users: {staff: {count: 25, enter: web DEMAND}}
    maintenance: {patching: {of: web, every: 1 week, duration: 4 h, at: Sat 22:00}}
    objectives: {open: {availability: {at_least: 98%, hours: Mon-Fri 09:00-17:00}}}
    study: {year: {trials: 12, sampling: plain}}";

fn rows(report: &Report, metric: &str) -> Vec<(String, f64)> {
    let result: Value = serde_json::from_str(&view::json(report)).unwrap();
    let all = result["objectives"][0]["rows"].as_array().expect("rows").iter();
    let cause_and_value = |row: &Value| (row["because"].as_str().unwrap_or("").into(), row["value"].as_f64().unwrap());
    all.filter(|row| row["metric"] == metric).map(cause_and_value).collect()
}

/// Maintenance causes 70% of all downtime, and none in the 2,087 office hours of a year. Of those, `db` takes 20.9 h, in
/// outages whose squares add up to about 37 h². So 95% of the years have under 20.9 + 1.75 × 6.1 = 31.5 h, and the median
/// is 20.4 h. None of this depends on the demand at other times.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn only_the_hours_of_an_objective_count() {
    for demand in ["", ", demand: {base: 10%, periods: [Mon-Fri 09:00-17:00]}"] {
        let report = estimate(&OFFICE.must_replace(" DEMAND", demand));
        let causes = rows(&report, "unavailability");
        assert_eq!(causes.iter().map(|(cause, _)| &**cause).collect::<Vec<_>>(), ["", "db"]);
        assert_near!(causes[1].1, 0.01, Relative(0.08));
        assert_near!(rows(&report, "median_downtime")[0].1, 20.4 * HOUR, Relative(0.1));
        assert_near!(rows(&report, "p95_downtime")[0].1, 31.5 * HOUR, Relative(0.15));
        let (_, over_a_day) =
            rows(&report, "exceedance").into_iter().find(|(limit, _)| limit == "more than 1 day").unwrap();
        assert_near!(over_a_day, 0.29, Relative(0.4));
    }
}

#[test]
fn views_of_a_saved_result_show_them() {
    let report = estimate(&OFFICE.must_replace(" DEMAND", "").must_replace("trials: 12", "trials: 2"));
    let saved = hadr::read_report("result.json", view::json(&report).as_bytes()).expect("a saved result");
    assert_says(&view::full(&saved, false), &["h a year in these hours; top cause: db (100%)"]);
    assert_says(&view::markdown(&saved), &["staff, in the hours of open | 100% |"]);
    assert_says(&view::csv(&saved), &[",service hours,open,,db,unavailability,"]);
}

/// The week begins on Monday, so these hours lie in two weeks.
#[test]
fn hours_that_begin_on_sunday_continue_on_monday() {
    let night: hadr::scenario::value::Hours = "Sun 22:00-02:00".parse().unwrap();
    for monday in [0.0, 168.0, 1_680.0] {
        let within = |from: f64, to: f64| night.between((monday + from) * HOUR, (monday + to) * HOUR) / HOUR;
        assert_eq!([within(0.5, 1.5), within(1.0, 100.0), within(160.0, 169.0)], [1.0, 1.0, 3.0]);
    }
}
