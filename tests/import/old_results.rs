//! Reading the saved results of hadr 0.1.

use super::support::{recovery, text};
use crate::support::Tolerance::Relative;
use crate::support::assert_near;
use hadr::results::{Held, Judged, Metric};
use hadr::{Report, read_report};
use serde_json::Value;

fn open(name: &str) -> (Report, Value) {
    let text = text(&format!("v01/results/{name}.json"));
    (read_report(name, text.as_bytes()).unwrap(), serde_json::from_str(&text).unwrap())
}

#[test]
fn runs_keep_their_figures() {
    let (report, _) = open("incident");
    let impact = report.failure("one-lost").unwrap();
    assert_eq!(impact.recovery_time("staff"), Some(87.5));
    assert_eq!((impact.affected("staff"), impact.peak_load("front-ends")), (Some(6000.0), Some(7500.0)));
    assert_eq!(report.redistribution[0].pools[0].stages.fewest_up, 4);
    let verdicts: Vec<_> = report.objectives.iter().map(|one| (one.verdict, one.value, one.limit)).collect();
    assert_eq!(verdicts, [(Held::Met, 71.2, 90.0), (Held::Met, 90.0, 120.0)]);

    let (report, saved) = open("annual");
    let total = saved["estimate"]["populations"][0]["unavailability"]["value"].as_f64().unwrap();
    assert_eq!(report.availability("staff"), Some(1.0 - total));
    let rows = report.rows.iter().filter(|row| row.of == "staff" && row.metric == Metric::Unavailability);
    let causes: f64 = rows.filter(|row| row.because.is_some()).map(|row| row.value).sum();
    assert_near!(causes, total, Relative(1e-9));

    assert_eq!(recovery(&open("requests").0, "killed", "writer"), 2.639);
    let (report, saved) = open("replay");
    assert_eq!(
        saved["replay"]["episodes"][0]["populations"][0]["lacking_seconds"],
        recovery(&report, "trial 1, episode 1", "staff")
    );
}

#[test]
fn studies_keep_their_paired_differences() {
    for (name, key) in [("comparison", "designs"), ("sweep", "points")] {
        let (report, saved) = open(name);
        let change = report.comparison.unwrap().changes[0].change.unwrap();
        assert_eq!(change.is, Judged::Worse);
        assert_eq!(saved[key][1]["parts"][0]["against_first"]["unavailability"]["lower"], change.interval.unwrap().0);
    }
    let text = hadr::view::sensitivity(&open("sensitivity").0, false);
    assert!(text.lines().filter(|line| line.ends_with("scenario")).count() >= 2, "{text}");
}

#[test]
fn a_newer_result_says_so() {
    for newer in
        [r#"{"rows": 1, "format_version": 99}"#, r#"{"hadr": "9.0.0", "rows": 1}"#, r#"{"schema": "hadr/result/v2"}"#]
    {
        let error = read_report("file", newer.as_bytes()).unwrap_err().to_string();
        assert!(error.contains("newer hadr") && error.lines().count() == 1, "{error}");
    }
}
