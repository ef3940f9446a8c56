//! The files and exit codes of `hadr fit`.

use super::SHOP;
use crate::support::{MustReplace, assert_says, hadr_in, read_text, temp_dir};
use std::fs;

#[test]
fn the_command_writes_new_files_and_keeps_its_inputs() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    let hadr = |line: &str| hadr_in(directory.path(), line);
    let scenario =
        format!("{SHOP}study: {{incidents: {{trials: 2}}, year: {{trials: 4, horizon: 1 year, sampling: plain}}}}");
    fs::write(path("shop.yaml"), &scenario).expect("writable");
    fs::copy("docs/synthetic-incidents.csv", path("log.txt")).expect("writable");
    let fit = |flags: &str| hadr(&format!("fit shop.yaml log.txt --map Storefront=web {flags}"));

    let saved = |json: &str| hadr::read_report("fit.json", json.as_bytes()).expect("a result");

    let screen = fit("-o new.yaml -o fit.json").exits(0).stdout;
    assert_says(&screen, &["DOWNTIME/YEAR before observed fitted next year (90%)", "SEVERITY", "BACKTEST: web"]);
    assert_says(&hadr("check new.yaml").exits(0).stdout, &["new.yaml: valid"]);
    assert_eq!(fit("--format json").exits(0).stdout, hadr::view::json(&saved(&read_text(path("fit.json")))));
    #[cfg(feature = "charts")]
    {
        hadr("chart fit.json -o backtest.svg").exits(0);
        assert_says(
            &read_text(path("backtest.svg")),
            &[" a year; the scenario predicted", "log from 2022-12-28", "90% prediction interval", "next year"],
        );
    }

    for input in ["shop.yaml", "log.txt"] {
        assert_says(&fit(&format!("-o {input} --force")).exits(2).stderr, &["is an input"]);
    }
    let refused = fit("--where impact=major -o new.yaml").exits(1);
    assert_says(&refused.stderr, &["already exists", "--force"]);
    assert_eq!(refused.stdout, "");
    fit("--where impact=major -o new.yaml --force").exits(0);
    assert_says(&read_text(path("new.yaml")), &["where impact=major"]);
    assert_says(&hadr("fit shop.yaml shop.yaml").exits(3).stderr, &["no column for the start"]);
    assert_eq!(read_text(path("shop.yaml")), scenario);
}

#[test]
fn the_table_and_the_chart_say_whose_downtime_they_show() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    let scenario = SHOP.must_replace("db: {}", "db: {mtbf: 500 h, mttr: 1 h}")
        + "study: {incidents: {trials: 2}, year: {trials: 4, horizon: 1 year, sampling: plain}}";
    fs::write(path("shop.yaml"), scenario).expect("writable");
    fs::write(path("log.csv"), "host,start,hours\na,2023-03-01 10:00,8\na,2024-03-01 10:00,8").expect("writable");
    let check = |flags: &str, table: &[&str], chart: &[&str]| {
        let output = if cfg!(feature = "charts") { "-o chart.svg" } else { "" };
        let line = format!("fit shop.yaml log.csv --from 2023-01-01 --until 2025-01-01 {flags} {output}");
        assert_says(&hadr_in(directory.path(), &line).exits(0).stdout, table);
        if !output.is_empty() {
            assert_says(&read_text(path("chart.svg")), chart);
        }
    };
    check(
        "--map a=web --affected 50%",
        &["4.0 h inside", "Next year is of the logged outages only: add"],
        &["Downtime was 4.0 h a year per user", "within its forecast of"],
    );
    // The MTBF is (8 × 731 × 24 h − 16 h) / 2.5 = 56,134 h, which the scenario has with four digits.
    check(
        "--map a=web/* --fleet web=8",
        &["web, mean of 8 instances", "BACKTEST: web/*, fleet mean", "56,130 h"],
        &["a year for the average instance", "mean of 8 instances"],
    );
}

#[test]
fn a_yaml_log_is_refused_as_such() {
    let rows = "- id: a\n  start: 2024-01-01 10:00\n  end: 2024-01-01 11:00\n";
    for log in [rows.to_owned(), format!("# Outages\nincidents:\n{rows}")] {
        assert_says(&super::refusal(log, ""), &["is YAML, but only CSV and JSON are read"]);
    }
}

#[test]
fn the_longest_rows_of_json_are_named_by_their_ids() {
    let row = |month| {
        format!(
            r#"{{"id":"INC{month}","service":"web","start":"2024-0{month}-01 10:00","end":"2024-0{month}-01 11:00"}}"#
        )
    };
    let fitted = super::try_fit(SHOP, format!("[{}]", [1, 5, 9].map(row).join(",")), "").unwrap();
    assert_says(&hadr::view::calibration(&fitted.report, false, false), &["id INC1", "id INC5"]);
}
