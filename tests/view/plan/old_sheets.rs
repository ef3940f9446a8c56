//! Drill sheets whose plan has changed since: in its failure, its people or its steps.

use crate::support::{MustReplace, assert_says, baseline, hadr_in, read_text, run_mean_times, temp_dir};
use hadr::results::{Metric, Report, Row};
use hadr::view;
use std::fs;

fn office() -> String {
    read_text("tests/fixtures/drills/office.yaml")
}

/// The dba is so slow that the two decisions of `both` change places.
fn office_with_dba() -> String {
    let people = "people:\n  night dba: {notice: 2 h, decide: 10 min}";
    office().must_replace("promoted_by: ops", "promoted_by: night dba").must_replace("people:", people)
}

/// The measured time that identifies a row.
fn mark(row: usize) -> String {
    format!("77:00:{row:02}")
}

fn filled(name: &str) -> String {
    let sheet = read_text(format!("tests/fixtures/drills/{name}.csv"));
    let rows = sheet.lines().skip(1).enumerate().map(|(row, line)| format!("{line}{}\n", mark(row)));
    format!("what,expected,measured\n{}", rows.collect::<String>())
}

/// (stdout, stderr)
#[track_caller]
fn command(scenario: &str, sheet: &str, options: &str, exit_code: i32) -> (String, String) {
    let directory = temp_dir();
    fs::write(directory.path().join("office.yaml"), scenario).unwrap();
    fs::write(directory.path().join("drill.csv"), sheet).unwrap();
    let arguments = format!("plan office.yaml --trials 1 --measured drill.csv {options}");
    let outcome = hadr_in(directory.path(), &arguments).exits(exit_code);
    (outcome.stdout, outcome.stderr)
}

fn library(scenario: &str, sheet: &str) -> Result<String, String> {
    view::plan(&run_mean_times(baseline(scenario)), None, &view::measured(sheet)?)
}

/// Each row's time is in the tables once: beside the step of this number, or else among the unmatched rows.
#[track_caller]
fn assert_steps(plan: &str, expected: &[Option<usize>]) {
    let mut found = Vec::new();
    for row in 0..expected.len() {
        let lines: Vec<&str> = plan.lines().filter(|line| line.starts_with('|') && line.contains(&mark(row))).collect();
        assert_eq!(lines.len(), 1, "row {row}:\n{plan}");
        found.push(lines[0].trim_start_matches("| ").split(['.', '\\']).next().unwrap().parse().ok());
    }
    assert_eq!(found, expected, "{plan}");
    assert_eq!(plan.contains("| unmatched row |"), expected.contains(&None), "{plan}");
}

/// Compares rows with a plan that has exactly these steps, a minute apart.
fn compare(rows: &[&str], steps: &[&str]) -> Result<String, String> {
    let drill: Vec<_> =
        (0..).zip(rows).map(|(row, text)| (text.to_string(), Some(f64::from(77 * 3600 + row)))).collect();
    compare_times(&drill, steps)
}

fn compare_times(drill: &[(String, Option<f64>)], steps: &[&str]) -> Result<String, String> {
    let rows =
        (1..).zip(steps).map(|(minute, step)| Row::new("fire", step, Metric::DoneAfter, f64::from(60 * minute), "s"));
    view::plan(&Report { rows: rows.collect(), ..run_mean_times(baseline(&office())) }, Some("fire"), drill)
}

#[test]
fn a_sheet_finds_the_only_failure_that_has_all_its_steps() {
    let sheet = filled("both");
    for plan in [command(&office(), &sheet, "", 0).0, library(&office(), &sheet).unwrap()] {
        assert_steps(&plan, &[1, 2, 3, 4, 5, 6].map(Some));
        assert_says(&plan, &["The plan for “both” matches 6 of 6 rows"]);
    }
}

#[test]
fn a_sheet_that_fits_several_failures_needs_one_to_be_chosen() {
    for name in ["fire", "bug"] {
        let sheet = filled(name);
        for error in [command(&office(), &sheet, "", 2).1, library(&office(), &sheet).unwrap_err()] {
            assert_says(&error, &["fits several", &format!("`{name}`"), "`both`", "`--when`"]);
        }
        assert_steps(&command(&office(), &sheet, &format!("--when {name}"), 0).0, &[1, 2, 3].map(Some));
    }
}

#[test]
fn a_decision_follows_its_job_to_another_person() {
    let scenario = office_with_dba();
    for plan in [command(&scenario, &filled("both"), "--when both", 0).0, library(&scenario, &filled("both")).unwrap()]
    {
        assert_steps(&plan, &[3, 4, 5, 1, 2, 6].map(Some));
        assert_says(&plan, &["night dba fails over db (in the sheet: ops fails over db)"]);
    }
}

#[test]
fn a_runbook_takes_over_the_steps_of_a_person() {
    let scenario = office_with_dba().must_replace(
        "in: prod, copies: {dr: {promoted_by: night dba}}, failover: {promotion: 5 s}",
        "in: [prod, dr], failover: {decided_by: move}",
    ) + "runbooks: {move: {when: {lost: db}, by: night dba, steps: [{fail_over: db}]}}";
    let (plan, _) = command(&scenario, &filled("both"), "--when both", 0);
    assert_steps(&plan, &[3, 4, 5, 1, 2, 6].map(Some));
    assert_says(&plan, &["night dba begins `move` (in the sheet: ops decides)"]);
}

#[test]
fn steps_may_vanish_or_appear() {
    let unattended = office().must_replace("promoted_by: ops", "promoted_by: nobody");
    let (plan, _) = command(&unattended, &filled("both"), "--when both", 0);
    assert_steps(&plan, &[None, None, None, Some(1), Some(2), Some(3)]);
    assert_says(&plan, &["matches 3 of 6 rows", "| ops fails over db | 77:00:02 |"]);

    let (plan, _) = command(&office(), &filled("bug"), "--when both", 0);
    assert_steps(&plan, &[4, 5, 6].map(Some));
    assert_eq!(plan.matches("not measured").count(), 3, "{plan}");
}

#[test]
fn a_sheet_of_0_2_opens_with_another_person() {
    let scenario = read_text("tests/stored/v0.2/pair.yaml").must_replace("dba", "ops");
    let (plan, _) = command(&scenario, &read_text("tests/stored/v0.2/drill.csv"), "", 0);
    assert_says(&plan, &["“primary db/1” matches 3 of 3 rows", "| 0:43:00 | **26 min late** |"]);
}

#[test]
fn a_sheet_of_another_scenario_is_refused() {
    let sheet = filled("fire").must_replace(" db", " mail");
    let without_notice = sheet.must_replace("ops notices that mail has no primary,0:05:00,77:00:00\n", "");
    for sheet in [sheet, without_notice] {
        for error in [command(&office(), &sheet, "", 2).1, library(&office(), &sheet).unwrap_err()] {
            assert_says(&error, &["no failure has the steps of the drill sheet", "mail"]);
        }
        assert_says(&command(&office(), &sheet, "--when fire", 2).1, &["the plan has no step", "mail"]);
    }
}

#[test]
fn a_failure_with_other_expected_times_does_not_fit() {
    let late = "incidents:\n  late: [{at: 1 h, corrupt: files}, {at: 9 h, outage: prod, for: 20 h}]";
    let scenario = office().must_replace("incidents:", late);
    // An expected time that is none does not hide the others.
    let sheet = filled("both").must_replace("0:05:00", "never");
    assert_says(&command(&scenario, &sheet, "", 0).0, &["The plan for “both”"]);
    assert_says(&command(&scenario, &sheet.must_replace("expected", "notes"), "", 2).1, &["`late`", "`both`"]);
}

#[test]
fn a_row_is_never_matched_by_a_guess() {
    let cases: [(&[&str], &[&str]); 8] = [
        (&["a fails over db"], &["b fails over db", "c fails over db"]),
        (&["a decides"], &["a decides", "a decides"]),
        (&["a decides", "a decides"], &["a decides"]),
        (&["b decides"], &["c decides"]),
        (&["a begins move"], &["a begins patches"]),
        (&["a fails over web and fails over db"], &["a fails over db"]),
        (&["a restores mail"], &["a restores mail from europe"]),
        (&["a notices that db is down", "a decides"], &["a notices that web is down", "a decides"]),
    ];
    for (rows, steps) in cases {
        let [all_rows, all_steps] = [rows, steps].map(|texts| [&["a starts host/1"], texts].concat());
        assert_steps(&compare(&all_rows, &all_steps).unwrap(), &[vec![Some(1)], vec![None; rows.len()]].concat());
    }
}

#[test]
fn a_step_keeps_the_row_of_its_own_person() {
    let plan = compare(&["on-call fails over db", "dba fails over db"], &["dba fails over db"]).unwrap();
    assert_steps(&plan, &[None, Some(1)]);
}

#[test]
fn details_of_a_step_may_change() {
    let from_disk = "a restores db from disk, unless tape is newer by over 2 h";
    for (row, step) in [
        ("b starts restoring db", from_disk),
        ("a restores db from disk, unless tape is newer by over 3 h", from_disk),
        (from_disk, "a restores db"),
        ("b fails over db and fails over db", "a fails over db"),
    ] {
        assert_steps(&compare(&[row], &[step]).unwrap(), &[Some(1)]);
    }
}

#[test]
fn a_shared_decision_may_have_a_row_for_each_runbook() {
    let steps = ["a notices that db is down", "a decides", "a notices that db is back", "a decides"];
    for [first, second] in [[Some(130.0), None], [None, Some(130.0)], [Some(130.0); 2]] {
        let rows = [(0, None), (1, first), (1, second), (2, None), (3, Some(250.0))];
        let plan = compare_times(&rows.map(|(step, time)| (steps[step].to_owned(), time)), &steps).unwrap();
        assert_says(&plan, &["matches 5 of 5 rows", "| 0:02:10 | as expected |", "| 0:04:10 | as expected |"]);
    }
}
