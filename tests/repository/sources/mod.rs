//! Checks of the source files that the compiler cannot make.

mod messages;

use crate::support::{read_text, rust_files};
use std::path::PathBuf;

/// Cargo does not discover test files (`autotests = false`), so one without a `mod` line would silently never run.
#[test]
fn every_test_file_is_a_module() {
    for file in
        rust_files("tests").iter().filter(|file| !file.ends_with("main.rs") && !file.starts_with("tests/stored"))
    {
        let module = if file.ends_with("mod.rs") { file.with_file_name("") } else { file.with_extension("") };
        let name = module.file_name().expect("a name").display();
        let directory = module.parent().expect("a parent");
        let parents = [directory.join("main.rs"), directory.join("mod.rs"), directory.with_extension("rs")];
        let declaration = format!("mod {name};");
        let is_declared = parents.iter().any(|parent| parent.exists() && read_text(parent).contains(&declaration));
        assert!(is_declared, "{} has no `{declaration}`", file.display());
    }
}

/// Cargo builds no test program for a crate with `test = false`, so a unit test in it would silently never run.
#[test]
fn a_crate_without_a_test_program_has_no_unit_test() {
    for member in ["results", "scenario", "view"] {
        assert!(read_text(format!("src/{member}/Cargo.toml")).contains("\ntest = false"), "{member}");
        for file in rust_files(&format!("src/{member}")) {
            assert!(!read_text(&file).contains("#[test]"), "move the tests of {} to `tests/`", file.display());
        }
    }
}

/// Development builds enable debug assertions only in `core`, so one elsewhere would silently check nothing.
#[test]
fn invariants_are_checked_with_debug_check() {
    for file in rust_files("src").iter().filter(|file| !file.ends_with("core/invariants.rs")) {
        assert!(!read_text(file).contains("debug_assert"), "use `hadr_core::debug_check!` in {}", file.display());
    }
}

/// The simulator and its studies record figures and raise doubts, and only `decide` turns those into a verdict.
#[test]
fn only_the_ruling_sets_a_verdict() {
    let mut setters = Vec::new();
    for folder in ["record", "results/objective", "results/report", "results/comparison", "study", "hadr"] {
        let sources = rust_files(&format!("src/{folder}"));
        setters.extend(sources.into_iter().filter(|file| read_text(file).contains(".verdict = ")));
    }
    let expected = [
        "src/results/objective/decision.rs",
        // This sets what a reply to an open question would lead to, and never the verdict of an objective.
        "src/results/objective/question.rs",
        "src/results/report/ruling.rs",
    ];
    assert_eq!(setters, expected.map(PathBuf::from));
}

/// All other code reads the parts of a failure from its `FailureId`.
#[test]
fn only_typed_and_stored_names_of_failures_are_parsed() {
    let allowed = [
        // These interpret what a user has typed.
        "src/hadr/model/failure_name.rs",
        "src/study/failures/singles.rs",
        "src/study/search/naming.rs",
        "src/study/search/pairs/replay.rs",
        // This reads a stored result.
        "src/results/saved.rs",
        // These meet failures of other designs, of which a report keeps only the names.
        "src/results/comparison/series.rs",
        "src/results/failure/label.rs",
    ];
    for file in rust_files("src") {
        let is_allowed = allowed.iter().any(|allowed| file.ends_with(allowed));
        assert_eq!(read_text(&file).contains("failure_name::"), is_allowed, "{}", file.display());
    }
}

/// A browser without `light-dark()` drops every such color, which leaves white text on white.
#[test]
fn the_pages_choose_their_colors_by_a_media_query() {
    let sheets = [
        "theme.css",
        "page.css",
        "pictures.rs",
        "player/player.css",
        "player/live.css",
        "player/plan.css",
        "../../web/page/page.css",
    ];
    for file in sheets {
        assert!(!read_text(format!("src/view/page/{file}")).contains("light-dark("), "{file}");
    }
}

/// CI runs all ignored tests, so that attribute can only mean the slow tier.
#[test]
fn only_slow_tests_are_ignored() {
    let mut slow = 0;
    for file in rust_files("src").iter().chain(&rust_files("tests")) {
        for line in read_text(file).lines().map(str::trim).filter(|line| line.starts_with("#[ignore")) {
            assert_eq!(line, r#"#[ignore = "slow: run with --include-ignored"]"#, "{}", file.display());
            slow += 1;
        }
    }
    assert!(slow > 0, "the slow tests were not found");
}
