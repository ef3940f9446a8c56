//! A target that cannot be read stays in the scenario, and keeps it from passing.

use super::support::{sheet, study};
use crate::support::{assert_says, hadr_in, temp_dir};
use hadr::results::Held;

const LIST: &str = "System,RTO,RPO\norders,2 days,2 days\nscanners,2 days,At next docking";

#[test]
fn an_unreadable_target_is_untested_whatever_fails() {
    let report = study(&sheet(LIST), "incidents: {fire: {destroy: prod}}");
    let verdict = report.objectives.iter().find(|objective| objective.name == "rpo of scanners").unwrap();
    assert_eq!(verdict.verdict, Held::Untested);
    assert_says(verdict.note.as_ref().unwrap(), &["`At next docking` under `RPO`"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_with_an_unreadable_target_does_not_exit_with_0() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), sheet(LIST).scenario).unwrap();
    let run = hadr_in(directory.path(), "run s.yaml -P study.year.trials=2").exits(5);
    assert_says(&run.stdout, &["2 of 2 applications are unproven", "At next docking", "n/a"]);
    let csv = hadr_in(directory.path(), "run s.yaml -P study.year.trials=2 --format csv").exits(5);
    assert_says(&csv.stdout, &[",,untested,"]);
    let chart = hadr_in(directory.path(), "chart s.yaml objectives -P study.year.trials=2 -o o.svg");
    let svg = std::fs::read_to_string(directory.path().join("o.svg")).expect(&chart.stderr);
    assert_says(&svg, &["0 of 2 applications are shown to meet their targets", "2 unproven"]);
    assert_says(&svg, &["scanners", "not judged, target n/a"]);
}
