//! `hadr report` gives every format from a saved result, as the study itself does.

use crate::support::{assert_says, hadr, hadr_in, temp_dir};
use std::fs;

const SHOP: &str = "hadr: 1
services: {web: {instances: 3, capacity_each: 10 users, cost_each: $100/year, mtbf: 20 days}}
users: {all: {count: 10, enter: web, downtime_cost: $5/h}}
objectives: {room: {utilization: 80%}}
study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}
";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_saved_result_gives_the_files_of_its_study() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("shop.yaml"), SHOP).unwrap();
    fs::write(path("more.yaml"), format!("{SHOP}what_if: {{four: {{services: {{web: {{instances: 4}}}}}}}}")).unwrap();
    let suffixes = ["json", "txt", "md", "csv", "xlsx"];
    let outputs = |stem: &str| suffixes.map(|suffix| format!("-o {stem}.{suffix}")).join(" ");
    for study in [
        "run shop.yaml",
        "run more.yaml",
        "run more.yaml --against shop.yaml",
        "compare shop.yaml more.yaml",
        "stress shop.yaml",
        "sweep shop.yaml -P services.web.instances=2,3",
        "optimize shop.yaml -P services.web.instances=2,3,4",
        "capacity shop.yaml --growth 50%",
        "sensitivity shop.yaml",
    ] {
        hadr_in(directory.path(), &format!("{study} {}", outputs("study"))).exits_with_any(&[0, 4, 5]);
        hadr_in(directory.path(), &format!("report study.json {}", outputs("saved"))).exits(0);
        for suffix in suffixes {
            let [first, second] = ["study", "saved"].map(|stem| fs::read(path(&format!("{stem}.{suffix}"))).unwrap());
            assert!(first == second, "{study}: .{suffix} differs");
        }
    }
}

#[test]
fn the_standard_output_has_text_unless_it_is_named() {
    let report = |options: &str| hadr(&format!("report tests/stored/v0.7/run.json {options}")).exits(0).stdout;
    assert_eq!(report(""), report("--format text"));
    assert_says(&report("-o -"), &["<html"]);
    assert!(report("--format csv --bom").starts_with("\u{feff}variant,when"));
}

#[test]
fn only_the_design_that_was_run_can_be_selected_in_a_saved_result() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    let hadr = |arguments: &str| hadr_in(directory.path(), arguments);
    fs::write(path("s.yaml"), format!("{SHOP}what_if: {{four: {{services: {{web: {{instances: 4}}}}}}}}")).unwrap();
    hadr("run s.yaml -o all.json").exits(0);
    hadr("run s.yaml --variant baseline -o baseline.json").exits(0);
    hadr("run s.yaml --variant four -o four.json").exits(0);
    let text = |arguments: &str| hadr(&format!("report {arguments} --full")).exits(0).stdout;
    assert_eq!(text("all.json --variant baseline"), text("baseline.json"));
    assert_eq!(text("four.json --variant four"), text("four.json"));
    #[cfg(feature = "charts")]
    {
        hadr("chart all.json availability --variant baseline -o selected.svg").exits(0);
        hadr("chart baseline.json availability -o alone.svg").exits(0);
        assert_eq!(fs::read_to_string(path("selected.svg")).unwrap(), fs::read_to_string(path("alone.svg")).unwrap());
    }
    for arguments in ["all.json --variant four", "four.json --variant baseline", "all.json -P services.web.instances=5"]
    {
        assert_says(&hadr(&format!("report {arguments}")).exits(2).stderr, &["name its scenario instead"]);
    }
}
