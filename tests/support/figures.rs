//! Reads figures from a report. A report omits zeros, so a misspelled name would otherwise read as "no data lost".

use super::{baseline, catch_panic, run_mean_times};
use hadr::results::{Metric, PLANNED, Report, Scope};

/// A figure of a user group or service, without its parts by feature or cause; 0 if the report omits it.
/// Fails unless `when` was simulated, and the design has a subject `of` to which the metric applies.
#[track_caller]
pub fn figure(report: &Report, when: &str, of: &str, metric: Metric) -> f64 {
    checked_value(report, when, of, metric, None)
}

/// The downtime of all users of a group together, in seconds. Fails if they have none.
#[track_caller]
pub fn total_downtime(report: &Report, when: &str, users: &str) -> f64 {
    let waits = report.rows.iter().filter(|row| row.when == when && row.of == users && row.metric == Metric::Waiting);
    waits.map(|row| row.value).reduce(|sum, wait| sum + wait).expect("the users wait")
}

/// The part of a user group's annual unavailability that is due to planned maintenance.
#[track_caller]
pub fn planned_unavailability(report: &Report, users: &str) -> f64 {
    checked_value(report, "year", users, Metric::Unavailability, Some(PLANNED))
}

/// Asserts that the report could have a row with these names.
#[track_caller]
pub fn assert_applies(report: &Report, when: &str, of: &str, metric: Metric) {
    if metric == Metric::Unavailability {
        assert!(Scope::of(when) == Scope::Year && !report.sampling.is_empty(), "no annual estimate for `{when}`");
    } else if Scope::of(when) != Scope::Normal {
        let failures: Vec<&str> = report.losses.iter().map(|failure| &*failure.name).collect();
        assert!(failures.contains(&when), "no failure `{when}` among {failures:?}");
    }
    let topology = report.topology.as_ref().expect("a topology, which has the names");
    let subjects: Vec<&str> = match metric {
        Metric::Out | Metric::Degraded | Metric::TimeToRecover | Metric::TimeLimited | Metric::Unavailability => {
            topology.users.iter().map(|group| &*group.name).collect()
        }
        Metric::PeakLoad | Metric::DataMissing | Metric::DataLost | Metric::TwoLeaders => {
            topology.services.iter().map(|service| &*service.name).collect()
        }
        _ => panic!("a missing row of {metric:?} does not stand for 0"),
    };
    assert!(subjects.contains(&of), "{metric:?} applies to {subjects:?}, not to `{of}`");
}

#[track_caller]
fn checked_value(report: &Report, when: &str, of: &str, metric: Metric, cause: Option<&str>) -> f64 {
    assert_applies(report, when, of, metric);
    let mut rows = report.rows.iter().filter(|row| row.when == when && row.of == of && row.metric == metric);
    rows.find(|row| row.feature.is_none() && row.because.as_deref() == cause).map_or(0.0, |row| row.value)
}

#[test]
fn only_known_names_read_as_zero() {
    let report = run_mean_times(baseline(
        "{hadr: 1, services: [db], users: {staff: {count: 7, enter: db}}, incidents: {it: {crash: db, for: 1 h}}}",
    ));
    assert_eq!(figure(&report, "it", "staff", Metric::Out), 7.0);
    assert_eq!(figure(&report, "it", "db", Metric::DataLost), 0.0);
    for (when, of, metric) in [
        ("ti", "db", Metric::DataLost),
        ("it", "bd", Metric::DataLost),
        ("it", "staff", Metric::DataLost),
        ("it", "db", Metric::Out),
        ("year", "staff", Metric::Out),
        ("year", "staff", Metric::Unavailability),
    ] {
        assert!(catch_panic(|| figure(&report, when, of, metric)).is_err(), "{when}, {of}, {metric:?} is accepted");
    }
}
