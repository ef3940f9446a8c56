use super::two_sites;
use crate::support::{MustReplace, assert_says, hadr_in, model, read_text, temp_dir};
use hadr::study::Phase;
use hadr::{Study, view};
use std::fs;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_exit_code_follows_the_objectives_on_double_failures() {
    let directory = temp_dir();
    fs::write(
        directory.path().join("s.yaml"),
        two_sites("objectives: {up: {availability: 99.9999%}, fast: {rto: 1 s}}"),
    )
    .unwrap();
    let hadr = |options: &str| hadr_in(directory.path(), &format!("stress s.yaml {options}"));
    assert_says(&hadr("").exits(0).stdout, &["DOUBLE FAILURES", "FAILURES TOLERATED", "N+1"]);
    assert_says(&hadr("-P 'objectives.n2={utilization: {at_most: 100%, failures: 2}}'").exits(4).stdout, &["FAIL"]);
    assert_says(&hadr("-P study.max_pair_trials=10").exits(5).stdout, &["cut short", "tried so far"]);
    hadr("-P study.max_pair_trials=0").exits(3);
    let first = hadr("--work-dir work").exits(0).stdout;
    assert_eq!(hadr_in(directory.path(), "resume work").exits(0).stdout, first);
}

#[cfg(feature = "charts")]
#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_format_has_the_pairs_and_keeps_names_as_text() {
    let directory = temp_dir();
    fs::write(directory.path().join("s.yaml"), two_sites("").must_replace("east", "e<b>st")).unwrap();
    let hadr = |arguments: &str| hadr_in(directory.path(), arguments).exits(0);
    let read = |name: &str| read_text(directory.path().join(name));
    hadr("stress s.yaml -o r.json -o r.csv -o r.md -o r.html -o r.svg");
    assert_says(&read("r.csv"), &[",web@west,,stress,utilization,1.5,1,"]);
    // Markdown shows an indented block as it is, so the command to replay a pair has the name without escapes.
    let markdown = read("r.md");
    let (code, prose): (Vec<&str>, Vec<&str>) = markdown.split("\n\n").partition(|block| block.starts_with("    "));
    assert!(matches!(code[..], [command] if command.contains("--timeline") && command.contains("e<b>st")), "{code:?}");
    for text in [prose.concat(), read("r.html"), read("r.svg")] {
        assert!(text.contains("150%") && !text.contains("e<b>st"), "{text}");
    }
    hadr("chart r.json -o saved.svg");
    hadr("chart s.yaml stress -o direct.svg");
    assert!(read("saved.svg") == read("r.svg") && read("direct.svg") == read("r.svg"));
}

#[test]
fn every_command_that_names_a_failure_takes_a_pair() {
    let directory = temp_dir();
    fs::write(directory.path().join("s.yaml"), two_sites("study: {year: {trials: 1}}")).unwrap();
    let hadr = |arguments: &str| hadr_in(directory.path(), &arguments.replace("PAIR", "'site east, then web@west/1'"));
    for command in [
        "run s.yaml --trials 1 -o - -o r.json --timeline",
        "show s.yaml --when",
        "plan s.yaml --trials 5 --when",
        "show r.json --when",
    ] {
        assert_says(&hadr(&format!("{command} PAIR")).exits(0).stdout, &["site east, then web@west/1", "150%"]);
    }
    #[cfg(feature = "charts")]
    assert!(
        hadr("chart s.yaml load --trials 1 -o c.svg --when PAIR").exits(0).stdout.is_empty()
            && read_text(directory.path().join("c.svg")).contains("150%")
    );
    assert_says(&hadr("show r.json --when 'site west, then site east'").exits(2).stderr, &["name the scenario"]);
    assert_says(&hadr("run s.yaml --timeline 'site east, then nothing'").exits(2).stderr, &["nothing is named"]);
}

#[test]
fn an_interrupted_search_is_marked_and_passes_nothing() {
    let model = model(&two_sites("objectives: {own: {rto: {at_most: 1 year, failures: 2}}}"));
    let stop = AtomicBool::new(false);
    let study = Study::new(&model).threads(1).cancel_on(&stop);
    let report = study.on_progress(|progress| stop.store(progress.phase == Phase::Pairs, Relaxed)).stress().unwrap();
    assert!(report.interrupted && report.objectives[0].verdict != hadr::results::Held::Met);
    assert_says(&view::stress(&report, false, false), &["Interrupted", "tried so far"]);
}

#[test]
fn markdown_keeps_further_effects_in_the_row_of_their_pair() {
    let report = super::report(&super::scenario(
        "services:
  db: {instances: 2, failover: {witness: managed, replication: synchronous}, copies: {far: {lag: 30 s}}}
users: {staff: {count: 100, enter: db}}",
    ));
    let text = view::markdown(&report);
    let further: Vec<&str> = text.lines().filter(|line| line.contains("also ")).collect();
    assert!(
        !further.is_empty() && further.iter().all(|line| line.starts_with("| ") && line.contains(", then ")),
        "{text}"
    );
}
