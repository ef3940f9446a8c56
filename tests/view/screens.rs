//! The first screen, timelines and plans.

use super::examples::{ERP, compared, mean_times, with_year};
use super::{company, line, report, saved};
use crate::support::{MustReplace, assert_omits, assert_says};
use hadr::results::{Held, Metric, Remark, Report, Verdict};
use hadr::view;
use hadr_core::phrase::length;

#[test]
fn each_objective_has_its_own_verdict() {
    let mut report = mean_times(ERP);
    assert_says(
        &view::verdict(&report, false),
        &[
            "FAIL: 1 of 3 objectives missed, 1 untested",
            "PASS back recovery 15 min 1 h",
            "FAIL writes data loss 30 s 10 s 30 s lag of sql/dc2 The worst case is site dc1.",
            "UNTESTED sla availability 99.99%",
            "Overload: app@dc2 at 150% after site dc1 fails; over capacity for 14 h.",
        ],
    );
    for objective in &mut report.objectives {
        (objective.verdict, objective.value) = (Held::Undecided, f64::INFINITY);
    }
    assert_says(&view::full(&report, false), &["10 servers"]);
    assert_says(&view::answer(&report, false), &["INCONCLUSIVE back recovery never", "all data 10 s"]);
}

#[test]
fn a_crowded_result_fits_the_screen() {
    for (name, objectives) in [("x".repeat(150), 60), ("東京 ".repeat(40), 12), ("short".into(), 12)] {
        let incidents: String =
            (1..9).map(|hours| format!("  {hours}{name}: {{outage: dc1, for: {hours} min}}\n")).collect();
        let base = with_year(mean_times(&format!("{ERP}incidents:\n{incidents}")), 1e-12);
        let mut report = compared((0..12).map(|index| (format!("{index}{name}"), Vec::new(), base.clone())).collect());
        report.rows.extend(company(20).rows);
        report.losses.extend(company(20).losses);
        let objective = |index| Verdict { name: format!("{index}{name}"), ..base.objectives[0].clone() };
        report.objectives = (0..objectives).map(objective).collect();
        report.objectives[objectives - 1].verdict = Held::Missed;
        report.findings =
            vec![Remark { text: name.repeat(3), key: name.clone(), line: Some(1), ..Remark::default() }; 9];
        let caveats = ["precision_missed", "few_outages", "untried_combinations", "no_outages"];
        let caveats = caveats.map(|kind| serde_json::json!({"kind": kind, "of": name, "value": 0.5}));
        let sampling = serde_json::json!([{"method": "plain", "trials": 9, "episodes": 0, "target_precision": 0.1, "caveats": caveats}]);
        report.sampling = serde_json::from_value(sampling).expect("a summary");
        report.title = name.clone();
        report.interrupted = true;
        report.unsettled = vec![name.clone(); 3];
        let text = view::answer(&report, false);
        assert!(text.lines().all(|line| length(line) <= 80), "{text}");
        assert_says(
            &text,
            &[&format!("FAIL {}", objectives - 1), "Not judged: ", "line 1)", "Precision", "More: --full"],
        );
    }
}

#[test]
fn many_designs_without_scorecards_fit_the_screen() {
    let text = view::answer(&saved("tests/stored/v0.2/sensitivity.json"), false);
    assert!(text.contains("DESIGNS") && text.lines().all(|line| length(line) <= 80), "{text}");
}

#[test]
fn a_long_worst_case_moves_below_its_objective() {
    let mut report = mean_times(ERP);
    let name = "power fails at night, and the generator does not start";
    report.objectives[0].when = Some(name.into());
    report.objectives[0].verdict = Held::Missed;
    assert_says(&view::verdict(&report, false), &[&format!("The worst case is {name}.")]);
}

/// Many users for a short time, and few for a long time, are not many for a long time.
#[test]
fn a_merged_row_is_one_real_failure_and_hides_no_worse_one() {
    let mut report = company(40);
    for row in report.rows.iter_mut().filter(|row| row.when.starts_with("instance")) {
        let (users, seconds) = if row.when.ends_with('7') { (400.0, 26.0) } else { (1200.0, 10.0) };
        row.value = match row.metric {
            Metric::Out => users,
            Metric::TimeToRecover => seconds,
            _ => users * seconds,
        };
    }
    report.losses.retain(|failure| failure.name.starts_with("instance"));
    assert_says(
        &hadr_view::TextStyle::new(false).with_width(200).failures(&report),
        &["and 33 more 1,200 10 s", "and 1 more 400 26 s"],
    );
}

#[test]
fn a_time_has_one_unit_whatever_stands_beside_it() {
    let mut report = report("one-pool");
    for row in report.rows.iter_mut().filter(|row| row.metric == Metric::TimeToRecover) {
        row.value = 103.0;
        if let Some(drawn) = &mut row.drawn {
            (drawn.p5, drawn.median, drawn.p95, drawn.worst) = (50.0, 103.0, 130.0, 138.0);
        }
    }
    assert_says(
        &view::full(&report, false),
        &["In the worst trial, users are down for 2.3 min.", "1.7 min 50 s 1.7 min 2.2 min 2.3 min"],
    );
    assert_omits(&view::full(&report, false), &["103 s"]);
}

#[test]
fn degraded_time_has_a_cause() {
    let report = super::simulate(
        "{hadr: 1, study: {year: {trials: 8, sampling: plain}, incidents: {trials: 1}}, users: {staff: {count: 10, enter: web}},
          services: {web: {instances: 3, needs: {search: {then: limited}}}, search: {}}}",
    );
    assert!(line(&view::full(&report, false), "    down or degraded  ").contains("search ("));
}

#[test]
fn events_after_a_repair_have_times_of_their_own() {
    let text = view::timeline(&report("lync"), Some("lisbon"), true, false).expect("a timeline");
    let events = text.lines().skip_while(|line| !line.starts_with("TIME")).skip(1);
    let stamps: Vec<&str> =
        events.filter_map(|line| line.split("  ").nth(1)).filter(|stamp| !stamp.is_empty()).collect();
    assert!(
        stamps.windows(2).all(|pair| pair[0] != pair[1]) && stamps.iter().any(|stamp| stamp.starts_with("14:00:")),
        "{text}"
    );
}

#[test]
fn a_failure_is_found_by_either_name_and_by_any_instance() {
    let report = mean_times(&format!("{ERP}incidents: {{leader lunch/1: {{crash: sql/1}}}}"));
    for (typed, stored) in [
        ("leader sql/1", "leader sql/1"),
        ("Primary SQL/1", "leader sql/1"),
        ("sql/1", "leader sql/1"),
        ("sql/3", "instance sql/2"),
        ("instance app@dc1/4", "instance app@dc1/1"),
        ("dc1", "site dc1"),
    ] {
        assert_eq!(view::which(&report, Some(typed)), Ok(stored));
    }
    assert!(view::which(&report, Some("app@dc1/5")).is_err());
    assert_says(&view::full(&report, false), &["primary sql/1", "leader lunch/1"]);
    assert_says(&view::csv(&report), &[",leader sql/1,", ",undetected,"]);
}

#[test]
fn a_plan_states_objectives_overload_and_partial_recovery() {
    let plan = |text: &str| view::plan(&mean_times(text), Some("site dc1"), &[]).expect("a plan");
    assert_says(
        &plan(ERP),
        &[
            "RTO “back”: PASS, recovery time 15 min, target 1 h",
            "RPO “writes”: FAIL, data loss 30 s, target 10 s",
            "Overload: app@dc2 peaks at 150% and is over capacity for 14 h",
        ],
    );
    assert_says(
        &plan(&ERP.must_replace("overload: serve", "overload: refuse")),
        &["| 1,200 of 1,200 users | 0:00:00 | 15 min | down |", "| 400 of 1,200 users | 0:15:05 | 14 h | down |"],
    );
}

fn odd_names() -> Report {
    let mut report = mean_times(ERP);
    for name in [
        "東京の顧客",
        "e\u{301}te\u{301}",
        "=1+1",
        " @SUM(A1)",
        "\x1b[31mred",
        "a\u{202e}b\u{2028}c",
        "x,\"y\"|<b>&lt;",
    ] {
        report.rows.push(super::row(name, Metric::Unavailability, 1e-3, "1"));
    }
    report
}

#[test]
fn columns_align_by_display_width() {
    let text = view::full(&odd_names(), false).split_once("\nAVAILABILITY").expect("a table").1.to_owned();
    let characters = |name| line(&text, name).chars().count();
    assert_eq!([characters("東京") + 5, characters("e\u{301}") - 2], [characters("=1+1"); 2]);
}

#[test]
fn names_stay_text_in_every_format() {
    let report = odd_names();
    let all = super::wording::outputs(&report);
    assert!(!all.contains(['\x1b', '\u{202e}', '\u{2028}']));
    assert_says(&view::markdown(&report), &[r#"x,"y"\|\<b\>\&lt;"#]);
    let text = view::csv(&report);
    let records: Vec<_> =
        csv::Reader::from_reader(text.as_bytes()).records().map(|record| record.expect("valid CSV")).collect();
    for name in ["東京の顧客", "'=1+1", "' @SUM(A1)", " [31mred", "x,\"y\"|<b>&lt;"] {
        assert!(records.iter().any(|record| &record[2] == name), "{name}");
    }
}
