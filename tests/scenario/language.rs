//! Reading scenario files: valid ones give no message, equivalent ones the same design, invalid ones a located error.

use crate::support::{self, assert_snapshot, baseline, check_files};
use hadr::scenario::{self, Problems};
use std::fs;
use std::path::{Path, PathBuf};

/// The scenarios of a directory, without the files of expected messages and the documentation.
fn files(directory: &str) -> Vec<PathBuf> {
    let mut files = support::files(directory, "");
    files.retain(|file| file.extension().is_some_and(|suffix| suffix != "txt" && suffix != "md"));
    files
}

/// The errors and warnings of a file.
fn diagnostics(file: &Path) -> Problems {
    let name = file.file_name().expect("it has a name").to_string_lossy();
    let text = fs::read(file).expect("it can be read");
    scenario::read(&name, &text).map_or_else(|problems| problems, |document| document.warnings)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn shipped_scenarios_have_no_warnings() {
    check_files(&files("scenarios"), &|file| assert_eq!(diagnostics(file).render(false), ""));
}

/// The files in each directory of `tests/fixtures/same` differ only in spelling, structure or encoding.
#[test]
fn equivalent_files_give_the_same_last_design() {
    for folder in ["encodings", "layers", "spellings", "values"] {
        let read = |file: &Path| {
            let document = scenario::read("it", &fs::read(file).expect("it can be read"));
            let document = document.unwrap_or_else(|problems| panic!("{}: {}", file.display(), problems.render(false)));
            serde_json::to_string_pretty(&document.designs.last().map(|design| &design.scenario)).unwrap()
        };
        let files = files(&format!("tests/fixtures/same/{folder}"));
        check_files(&files[1..], &|file| assert_eq!(read(file), read(&files[0])));
    }
}

/// `HADR_RENEW=1 cargo test --test main language:: -- --include-ignored` rewrites the expected messages, for review.
#[test]
fn each_invalid_file_gives_its_expected_messages() {
    check_files(&files("tests/fixtures/bad"), &|file| {
        let messages = diagnostics(file).render(false);
        assert!(!messages.is_empty(), "it has no error or warning");
        assert_snapshot(&file.with_extension("txt"), &messages);
    });
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_chain_of_ten_thousand_dependencies_gives_one_error() {
    let need = |number: usize| format!("  s{number}: {{needs: s{}}}\n", number + 1);
    let needs: String = (0..10_000).map(need).collect();
    let text = format!("hadr: 1\nservices:\n{needs}  s10000: {{}}\nusers: {{staff: {{count: 10, enter: s0}}}}\n");
    let messages = scenario::read("needs.yaml", text.as_bytes()).map_or_else(|problems| problems, |read| read.warnings);
    let messages: Vec<&str> = messages.iter().map(|problem| &*problem.message).collect();
    assert_eq!(messages, ["`s9899` has more than 100 levels of dependencies"]);
}

#[test]
fn no_health_check_is_assumed_where_an_operator_decides() {
    let assumed = |via: &str| {
        let text = format!(
            "{{hadr: 1, places: [a, b], services: {{web: {{in_each: [a, b]}}}},
              users: {{staff: {{count: 10, enter: web@a, fallback: web@b, via: {{dns: {via}}}}}}}}}"
        );
        baseline(&text).assumed.iter().any(|one| one.path.contains("dns.health_check"))
    };
    assert!(assumed("{}") && !assumed("{decided_by: on-call}"));
}
