//! `-P` edits the baseline while designs are compared, and the selected design with `--variant`.

use crate::support::{Says, assert_says, hadr_in, model, read_text, temp_dir};
use hadr::results::Scorecard;
use hadr::{Analysis, Model, Parameter, Report, Study};
use std::fs;
use tempfile::TempDir;

const FILE: &str = "
hadr: 1
services:
  web: {instances: 3, capacity_each: 1000 users, mttr: 4 h, start: 2 min}
users: {staff: {count: 1500, enter: web}}
objectives: {headroom: {utilization: 80%}}
study: {incidents: {trials: 1}, year: {trials: 1, horizon: 1 month, sampling: plain}}
what_if:
  six: {services: {web: {instances: 6, mttr: 1 h, start: null}}}
  larger: {services: {web: {capacity_each: 2000 users}}}
  cached: {services: {cache: {}}}
";
const INSTANCES: &str = "services.web.instances";

fn directory() -> TempDir {
    let directory = temp_dir();
    fs::write(directory.path().join("s.yaml"), FILE).unwrap();
    directory
}

fn report(directory: &TempDir, command: &str) -> Report {
    let text = hadr_in(directory.path(), &format!("{command} --format json")).exits_with_any(&[0, 4]).stdout;
    hadr::read_report("result", text.as_bytes()).unwrap()
}

fn servers(scorecard: &Scorecard) -> String {
    scorecard.inventory.as_ref().unwrap().servers.to_string()
}

/// The title and the number of servers of each compared design.
fn compared(report: Report) -> Vec<[String; 2]> {
    let designs = report.comparison.unwrap().designs.into_iter();
    designs.map(|design| [design.title.clone(), servers(design.scorecard.as_ref().unwrap())]).collect()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_command_simulates_the_value_of_its_setting() {
    let directory = directory();
    for variant in ["", "--variant six", "--variant larger"] {
        let options = format!("s.yaml {variant} -P {INSTANCES}=2");
        for command in ["run", "run --assumed", "optimize", "sensitivity"] {
            let found = report(&directory, &format!("{command} {options}")).inventory.unwrap().servers;
            assert_eq!(found, 2, "{command} {options}");
        }
        // One of two servers is left for 1,500 users.
        let peak = if variant.ends_with("larger") { "75%" } else { "150%" };
        for command in ["show", "plan"] {
            let command = format!("{command} {options} --when web/1");
            assert_says(&hadr_in(directory.path(), &command).exits(0).stdout, &[peak]);
        }
        if cfg!(feature = "charts") {
            hadr_in(directory.path(), &format!("chart {options} load -o load.svg")).exits(0);
            assert_says(&read_text(directory.path().join("load.svg")), &[peak]);
        }
        let swept = compared(report(&directory, &format!("sweep {options},4,5")));
        assert_eq!(swept, [["2", "2"], ["4", "4"], ["5", "5"]], "{variant}");
    }
}

#[test]
fn compared_variants_inherit_a_setting_unless_they_override_it() {
    let mut designs = compared(report(&directory(), &format!("run s.yaml -P {INSTANCES}=4")));
    designs.sort();
    assert_eq!(designs, [["as it is", "4"], ["cached", "5"], ["larger", "4"], ["six", "6"]]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_settings_of_each_candidate_select_its_design() {
    let file = model(FILE);
    for values in [&[2][..], &[2, 4], &[6, 5]] {
        let parameters = [Parameter::new(INSTANCES, values), Parameter::new("what_if.larger.users.staff.count", [9])];
        for candidate in Study::new(&file).optimize(&parameters).unwrap().optimization.unwrap().candidates {
            let selected = file.variant(candidate.variant.as_deref().unwrap_or_default()).unwrap();
            let again =
                candidate.settings.iter().fold(selected, |model, (path, value)| model.set(path, value).unwrap());
            let inventory = Study::new(&again).trials(0).without_annual_estimate().run().unwrap().inventory.unwrap();
            assert_eq!(inventory.servers.to_string(), servers(&candidate.scorecard), "{}", candidate.title);
        }
    }
}

#[test]
fn a_setting_that_does_not_reach_the_simulated_design_is_refused() {
    let directory = directory();
    let other = format!("s.yaml -P what_if.six.{INSTANCES}=2");
    for command in ["show", "plan", "sensitivity", "run --assumed", "run --variant larger", "optimize --variant ''"] {
        assert_says(&hadr_in(directory.path(), &format!("{command} {other}")).exits(3).stderr, &["has no effect"]);
    }
    assert_says(&hadr_in(directory.path(), &format!("sweep {other},4")).exits(3).stderr, &["`--variant`"]);
    assert_eq!(compared(report(&directory, &format!("sweep {other},4 --variant six"))), [["2", "2"], ["4", "4"]]);
    let replaced = format!("sweep s.yaml -P {INSTANCES}=2,4 -P 'services.web={{instances: 5}}'");
    assert_says(&hadr_in(directory.path(), &replaced).exits(2).stderr, &["give the same design"]);
    assert_says(&hadr_in(directory.path(), "sweep s.yaml -P study.seed=1,2").exits(2).stderr, &["share one seed"]);
    let unknown = hadr_in(directory.path(), &format!("run s.yaml --variant sex -P {INSTANCES}=2")).exits(2);
    assert_says(&unknown.stderr, &["did you mean `six`?"]);
}

#[test]
fn a_setting_reaches_what_only_the_variant_has_and_survives_a_work_directory() {
    let directory = directory();
    let run = "run s.yaml --variant cached -P services.cache.instances=4 -P services.web.instances=5 --work-dir w";
    for command in [run, "resume w"] {
        assert_eq!(report(&directory, command).inventory.unwrap().servers, 9);
    }
    report(&directory, &format!("run s.yaml --variant six -P {INSTANCES}=2 --work-dir v"));
    assert_eq!(report(&directory, "resume v --annual-trials 2").inventory.unwrap().servers, 2);
}

#[test]
fn in_the_library_a_setting_edits_what_is_selected_at_that_time() {
    let instances = |model: Model| serde_json::to_string(&model.design().scenario.services["web"].instances).unwrap();
    let file = model(FILE);
    assert_says(&instances(file.set(INSTANCES, 2).unwrap().variant("six").unwrap()), &["6"]);
    assert_says(&instances(file.variant("six").unwrap().set(INSTANCES, 2).unwrap()), &["2"]);
}

#[test]
fn sensitivity_varies_the_values_of_the_selected_variant() {
    let report = Study::new(&model(FILE).variant("six").unwrap()).trials(1).analyze(&Analysis::Sensitivity).unwrap();
    let inputs = &report.comparison.unwrap().designs[0].settings;
    let value = |path: &str| inputs.iter().find(|(input_path, _)| input_path == path).map(|(_, value)| value.as_str());
    assert_eq!((value("services.web.mttr"), value("services.web.start")), (Some("1 h"), None));
}

#[test]
fn an_error_in_a_section_that_a_setting_adds_shows_no_line() {
    let text = "hadr: 1\nservices: {web: {}}\nusers: {staff: {count: 1, enter: web}}";
    for (setting, help) in [("incidents.x={crash: wbe}", "`web`"), ("objectives.x.utilization=120%", "at most `100%`")]
    {
        let error = crate::support::try_read(text, &[setting]).err().expect("an error").render(false);
        assert!(error.contains("--> a setting for test.yaml\n") && error.contains(help), "{error}");
        assert!(!error.says("hadr: 1"), "{error}");
    }
}
