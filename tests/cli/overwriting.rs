//! No output replaces a scenario without `--force`, and no partial result replaces a complete one.

use crate::support::{assert_says, hadr_in, read_text, temp_dir};
use std::fs;
use std::io::{Seek, Write};

const SHOP: &str = "hadr: 1\nservices: {web: {instances: 2}}\nusers: {all: {count: 10, enter: web}}\n\
                    study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}\n";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_scenario_is_replaced_only_with_force() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("shop.yaml"), SHOP).expect("writable");
    fs::write(path("log.csv"), "start,minutes\n2024-01-15 09:00,45\n2024-08-19 18:40,90").expect("writable");
    let mut commands = vec![
        ("run shop.yaml", "old.json"),
        ("run shop.yaml", "old"),
        ("stress shop.yaml", "old.json"),
        ("sweep shop.yaml -P services.web.instances=2,3", "old.json"),
        ("fit shop.yaml log.csv", "old.json"),
        ("fit shop.yaml log.csv", "old.yaml"),
        ("show shop.yaml", "old.txt"),
        ("plan shop.yaml", "old.md"),
    ];
    if cfg!(feature = "charts") {
        commands.extend([("chart shop.yaml", "old.svg"), ("report shop.yaml", "old.html")]);
    }
    for (command, file) in commands {
        let line = format!("{command} -o {file}");
        fs::write(path(file), SHOP).expect("writable");
        assert_says(&hadr_in(directory.path(), &line).exits(1).stderr, &["is a scenario", "`--force`"]);
        assert_eq!(read_text(path(file)), SHOP);
        hadr_in(directory.path(), &format!("{line} --force")).exits(0);
        assert_ne!(read_text(path(file)), SHOP);
        // A result needs no `--force`.
        hadr_in(directory.path(), &line).exits(i32::from(file == "old.yaml"));
    }
}

#[test]
fn a_scenario_is_recognized_in_any_form_and_with_errors() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("shop.yaml"), SHOP).expect("writable");
    let json = r#"{"hadr": 1, "services": {"web": {}}, "incidents": {"losses": []}}"#;
    let scenarios: [Vec<u8>; 5] = [
        json.into(),
        format!("\u{feff}{json}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
        "// draft\n{\n  \"services\" : {\"web\": {".into(),
        "services:\r\n  web:\r\n".into(),
        read_text("tests/fixtures/import/v01/scenarios/patroni.json").into(),
    ];
    for scenario in scenarios {
        fs::write(path("old.json"), &scenario).expect("writable");
        hadr_in(directory.path(), "run shop.yaml -o old.json").exits(1);
        assert_eq!(fs::read(path("old.json")).expect("readable"), scenario);
    }
    for result in ["tests/compat/v0.2/run.json", "tests/fixtures/import/v01/results/annual.json"] {
        fs::write(path("old.json"), read_text(result)).expect("writable");
        hadr_in(directory.path(), "run shop.yaml -o old.json").exits(0);
    }
}

#[cfg(unix)]
#[test]
fn an_interrupted_study_keeps_the_complete_result() {
    use crate::support::command;
    use std::process::Stdio;

    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("shop.yaml"), SHOP).expect("writable");
    hadr_in(directory.path(), "run shop.yaml -o result.json").exits(0);
    let complete = read_text(path("result.json"));

    let mut study = command("run shop.yaml --trials 100000000 --threads 1 --work-dir work -o result.json -o new.txt");
    let mut child = study.current_dir(directory.path()).stderr(Stdio::piped()).spawn().expect("the program starts");
    // Only a study that has begun creates its work directory.
    while !path("work/study.json").exists() {
        assert!(child.try_wait().expect("a status").is_none());
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    crate::support::interrupt(&child);
    let output = child.wait_with_output().expect("the program ends");

    assert_eq!(output.status.code(), Some(130));
    assert_eq!(read_text(path("result.json")), complete);
    assert_says(&read_text(path("result.partial.json")), &["\"interrupted\": true"]);
    assert_says(&read_text(path("new.txt")), &["Interrupted"]);
    assert_says(&String::from_utf8_lossy(&output.stderr), &["result.json` is kept", "result.partial.json`"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_saved_result_opens_at_a_size_that_other_input_may_not_have() {
    let directory = temp_dir();
    let path = |name: &str| directory.path().join(name);
    fs::write(path("shop.yaml"), SHOP).expect("writable");
    hadr_in(directory.path(), "run shop.yaml -o small.json").exits(0);
    let result = read_text(path("small.json"));

    let mut large = fs::File::create(path("large.json")).expect("writable");
    large.write_all(result.as_bytes()).expect("writable");
    let megabyte = vec![b' '; 1_000_000];
    for _ in 0..250 {
        large.write_all(&megabyte).expect("writable");
    }
    let shown = |file: &str| hadr_in(directory.path(), &format!("show {file}")).exits(0).stdout;
    assert_eq!(shown("large.json"), shown("small.json"));

    // The scenario takes the place of the result, so that the padding is written only once.
    large.rewind().expect("a file");
    large.write_all(SHOP.as_bytes()).expect("writable");
    large.write_all(&vec![b' '; result.len() - SHOP.len()]).expect("writable");
    large.set_len(SHOP.len() as u64 + 250_000_000).expect("writable");
    assert_says(&hadr_in(directory.path(), "show large.json").exits(1).stderr, &["larger than 250 MB"]);
}
