//! Which kind a file is, for the program and for `hadr.html`.

use crate::support::{assert_omits, assert_says, check_files, files, hadr, read_text};
use hadr_input::FileKind;
use hadr_input::import::is_unversioned_scenario;
use std::path::Path;

fn kind_of(path: &Path) -> FileKind {
    FileKind::of(&path.to_string_lossy(), &std::fs::read(path).unwrap())
}

#[test]
fn the_files_of_the_repository_have_their_kinds() {
    for (directory, suffix, kind) in [
        ("scenarios", "yaml", FileKind::Scenario),
        ("tests/fixtures/import/clusters", "yaml", FileKind::Infrastructure),
        ("tests/fixtures/import/estate", "xlsx", FileKind::List),
        ("tests/fixtures/import/v01/scenarios", "json", FileKind::UnversionedScenario),
        ("tests/fixtures/import/v01/results", "json", FileKind::Result),
    ] {
        check_files(&files(directory, suffix), &|path| assert_eq!(kind_of(path), kind));
    }
    for name in ["plan.json", "state.json"] {
        assert_eq!(kind_of(&Path::new("tests/fixtures/import/files").join(name)), FileKind::Infrastructure, "{name}");
    }
}

#[test]
fn a_result_of_any_release_is_one_even_if_it_is_cut_short_or_its_keys_are_sorted() {
    for release in ["0.2", "0.5", "0.11"] {
        let whole = read_text(format!("tests/stored/v{release}/run.json"));
        let members: std::collections::BTreeMap<String, serde_json::Value> = serde_json::from_str(&whole).unwrap();
        for text in [&*whole, &whole[..40], &serde_json::to_string_pretty(&members).unwrap()] {
            assert_eq!(FileKind::of("saved", text.as_bytes()), FileKind::Result, "{release}");
        }
    }
}

#[test]
fn a_name_within_a_file_does_not_change_its_kind() {
    for (text, kind) in [
        (r#"{"values": {"losses": [], "hadr": 1}, "format_version": "1.0"}"#, FileKind::Infrastructure),
        (r#"{"services": {"losses": {}, "format_version": {}}, "hadr": 1}"#, FileKind::Scenario),
        ("hadr: 1\nservices:\n  apiVersion: {}\n", FileKind::Scenario),
        (
            "kind: ConfigMap\napiVersion: v1\ndata:\n  plan: |\n    hadr: 1\n    services: {}\n",
            FileKind::Infrastructure,
        ),
    ] {
        assert_eq!(FileKind::of("file", text.as_bytes()), kind, "{text}");
    }
}

#[test]
fn a_scenario_without_its_version_is_told_from_a_compose_file_and_from_one_of_0_1() {
    assert!(is_unversioned_scenario("services:\n  image: {instances: 2}\n"));
    assert!(!is_unversioned_scenario("services:\n  web: {image: nginx}\n  db: {}\n"));
    assert!(!is_unversioned_scenario("Resources: {Web: {Type: AWS::EC2::Instance}}"));
    check_files(&files("tests/fixtures/import/v01/scenarios", "json"), &|path| {
        assert!(!is_unversioned_scenario(&read_text(path)));
    });
}

#[test]
fn a_command_that_is_given_infrastructure_names_the_import_and_quotes_nothing() {
    for command in ["run", "report", "check"] {
        for file in ["plan.json", "cluster.yaml"] {
            let path = format!("tests/fixtures/import/files/{file}");
            let outcome = hadr(&format!("{command} {path}")).exits(3);
            assert_says(&outcome.stderr, &[&format!("run: hadr import {path} -o scenario.yaml")]);
            assert_omits(&outcome.stderr, &["hunter2"]);
        }
    }
}
