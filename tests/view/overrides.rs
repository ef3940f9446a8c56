//! Every output names the values that are not in its file.

use crate::support::{archive, assert_omits, assert_says, hadr_in, model, read_text, study_mean_times, temp_dir};
use hadr::{Parameter, Study, view};
use serde_json::{Value, json};
use std::fs;

const POOL: &str = "\
hadr: 1
title: Four servers
services: {web: {instances: 4, capacity_each: 2000 users}}
users: {staff: {count: 5000, enter: web, growth: 10%}}
objectives: {headroom: {utilization: 80%, after: instance}}
study: {year: {trials: 2}, incidents: {trials: 2}}
";
const SENTENCE: &str = "Changed from the file: web instances = 5.";

#[test]
fn each_format_names_a_setting_once() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("pool.yaml"), POOL).unwrap();
    let run = "run pool.yaml -P services.web.instances=5";
    hadr_in(directory.path(), &format!("{run} -o r.txt -o r.md -o r.html -o r.json -o r.xlsx")).exits(0);

    // Each chart of the report has it too.
    assert_says(&read_text(path("r.html")), &[&format!("id=\"overrides\">{SENTENCE}")]);
    let mut texts = ["r.txt", "r.md"].map(|name| read_text(path(name))).to_vec();
    texts.push(archive::entry(&fs::read(path("r.xlsx")).unwrap(), "xl/sharedStrings.xml"));
    for command in [
        run,
        "run pool.yaml -P services.web.instances=5 --timeline web/1",
        "explain pool.yaml -P services.web.instances=5",
        "report r.json --full",
        "plan pool.yaml -P services.web.instances=5",
    ] {
        texts.push(hadr_in(directory.path(), command).exits(0).stdout);
    }
    for text in texts {
        assert_eq!(text.matches(SENTENCE).count(), 1, "{text}");
    }
    let saved: Value = serde_json::from_str(&read_text(path("r.json"))).unwrap();
    assert_eq!(saved["settings"], json!([{"path": "services.web.instances", "value": "5"}]));
}

#[test]
fn the_file_as_it_is_has_no_such_sentence() {
    let report = study_mean_times(&model(POOL));
    assert!(report.settings.is_empty());
    assert_omits(&view::full(&report, false), &["Changed from the file"]);
}

#[test]
fn a_value_that_a_later_one_replaces_is_not_named() {
    let changed = model(POOL).set("services.web.instances", 9).unwrap().set("services.web.instances", 5).unwrap();
    let report = study_mean_times(&changed.set("users.staff.growth", "null").unwrap());
    assert_says(&view::answer(&report, false), &["Changed from the file: web instances = 5; staff growth removed."]);
}

#[test]
fn other_studies_name_the_values_that_all_their_designs_share() {
    let file = model(POOL);
    let five = file.set("services.web.instances", 5).unwrap();
    let grid = [Parameter::new("services.web.instances", [5]), Parameter::new("users.staff.count", [4000, 5000])];
    let study = |model| Study::new(model).trials(0).without_annual_estimate().threads(1);
    for report in [
        study(&five).stress(),
        study(&five).capacity(None, 1),
        study(&five).against(&file),
        study(&file).analyze(&hadr::Analysis::Sweep(grid.to_vec())),
        study(&file).optimize(&grid),
    ] {
        assert_says(&view::full(&report.unwrap(), false), &[SENTENCE]);
    }
}
