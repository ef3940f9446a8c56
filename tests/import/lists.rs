//! Small lists against arithmetic. Each recovery begins after 98 min of guessed decision, storage failover and start.

use super::support::{imported, text};
use crate::support::{assert_omits, assert_says, hadr_in, read_text, temp_dir};
use std::fs;

#[test]
fn the_line_that_names_the_separator_is_no_title() {
    assert_says(&imported("lists/sep.csv").scenario, &["title: Recovery of applications"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_list_gives_the_results_of_its_scenario_without_its_lines() {
    let folder = temp_dir();
    let hadr = |line: &str| hadr_in(folder.path(), line);
    fs::write(folder.path().join("apps.csv"), text("lists/apps.csv") + "Archive,2 h,9 h\n").unwrap();
    hadr("import apps.csv -o apps.yaml").exits(0);
    let few = "--trials 2 -P study.year.trials=2";
    let [direct, written] =
        ["csv", "yaml"].map(|suffix| hadr(&format!("run apps.{suffix} {few} --format csv")).exits(4));
    assert_eq!(direct.stdout, written.stdout);
    assert_says(&direct.stderr, &["no dependencies are stated", "hadr import apps.csv -o plan.yaml"]);

    let cites_line = |text: &str| text.split("line ").skip(1).any(|rest| rest.starts_with(char::is_numeric));
    for (suffix, has_lines) in [("csv", false), ("yaml", true)] {
        let reasons = hadr(&format!("explain apps.{suffix} {few} --no-fix --format json")).exits(0).stdout;
        assert_eq!(reasons.split("\"line\": ").skip(1).any(|rest| rest.starts_with(char::is_numeric)), has_lines);
        assert_eq!(reasons.contains("from_list"), !has_lines);
    }
    if cfg!(feature = "charts") {
        hadr(&format!("chart apps.csv {few} -o late.svg")).exits(0);
        assert_says(&read_text(folder.path().join("late.svg")), &["Archive"]);
        hadr(&format!("report apps.csv {few} -o r.md")).exits(0);
        assert!(!cites_line(&read_text(folder.path().join("r.md"))));
    }
}

#[test]
fn a_list_that_needs_options_gets_the_command_that_imports_it() {
    let folder = temp_dir();
    fs::write(folder.path().join("a.csv"), "What,Back within\nerp,4 h").unwrap();
    let errors = hadr_in(folder.path(), "run a.csv").exits(3).stderr;
    assert_says(&errors, &["hadr import a.csv --column", "-o plan.yaml"]);
    assert_omits(&errors, &["not a scenario"]);
}
