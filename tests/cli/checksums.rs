//! Without `--force`, an output replaces only an empty file, or one whose checksum shows an unedited output.

use crate::support::{MustReplace, Outcome, argument, assert_omits, assert_says, files, hadr_in, read_text, temp_dir};
use serde_json::Value;
use std::fs;
use tempfile::TempDir;

const SHOP: &str = "hadr: 1
title: Shop
services:
  web: {instances: 2, capacity_each: 20 users, needs: db}
  db: {instances: 2, failover: {decided_by: dba, promotion: 2 min}}
people: {dba: {notice: 5 min, decide: 10 min}}
users: {all: {count: 10, enter: web}}
objectives: {back: {rto: {at_most: 1 h, after: leader}}}
study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}
";
const LOG: &str = "start,minutes,service\n2024-01-15 09:00,45,web\n2024-08-19 18:40,90,web\n";
const LIST: &str = "Application,RTO,Recovery time\nERP,4 h,1 h\nMail,2 h,3 h\n";
const EVERY_FORMAT: &str = "-o a.txt -o a.md -o a.html -o a.json -o a.csv -o a.xlsx -o a.svg -o a.png -o a.pptx -o a";
/// The exit codes of a complete result.
const COMPLETE: &[i32] = &[0, 4, 5];

struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(temp_dir());
        folder.write("shop.yaml", SHOP);
        folder.write("other.yaml", SHOP.must_replace("Shop", "Other"));
        folder.write("log.csv", LOG);
        folder.write("list.csv", LIST);
        folder
    }

    fn hadr(&self, line: &str) -> Outcome {
        hadr_in(self.0.path(), line)
    }

    fn write(&self, name: &str, content: impl AsRef<[u8]>) {
        fs::write(self.0.path().join(name), content).expect("writable");
    }

    fn read(&self, name: &str) -> Vec<u8> {
        fs::read(self.0.path().join(name)).expect("readable")
    }

    fn text(&self, name: &str) -> String {
        read_text(self.0.path().join(name))
    }

    /// Asserts that a command keeps this content, and simulates nothing. Returns its message.
    fn assert_keeps(&self, line: &str, name: &str, content: &[u8], code: i32) -> String {
        self.write(name, content);
        let errors = self.hadr(&format!("{line} --count-instants")).exits(code).stderr;
        assert_says(&errors, &[&format!("`{name}`"), "instants: 0"]);
        assert!(self.read(name) == content, "{line} changes {name}");
        errors
    }

    /// Checks the whole rule for each output of a command.
    fn check_rule(&self, command: &str, outputs: &str) {
        let line = format!("{command} {outputs}");
        let names = Vec::from_iter(outputs.split(' ').skip(1).step_by(2));
        self.hadr(&line).exits_with_any(COMPLETE);
        let written = Vec::from_iter(names.iter().map(|name| self.read(name)));
        let assert_replaces = |line: &str| {
            self.hadr(line).exits_with_any(COMPLETE);
            for (name, expected) in names.iter().zip(&written) {
                assert!(self.read(name) == *expected, "{line} does not write {name} again");
            }
        };

        // Each output takes the place of the next, which shows that it is replaced.
        for (name, unedited) in names.iter().zip(written.iter().cycle().skip(1)) {
            self.write(name, unedited);
        }
        assert_replaces(&line);

        for (name, unedited) in names.iter().zip(&written) {
            for edited in edits(unedited) {
                assert_says(&self.assert_keeps(&line, name, &edited, 1), &["`--force`"]);
            }
            self.write(name, "");
        }
        assert_replaces(&line);

        for name in &names {
            self.write(name, "Call Kim.\n");
        }
        assert_replaces(&format!("{line} --force"));
    }
}

/// What a user may have made of an output, or have put in its place.
fn edits(output: &[u8]) -> Vec<Vec<u8>> {
    let mut changed = output.to_vec();
    let letter = changed.iter().position(|byte| *byte == b'r').expect("each output has this letter");
    changed[letter] = b'R';
    let mut all = vec![b"Call Kim.\n".to_vec(), SHOP.into(), changed];
    let lines = Vec::from_iter(output.split_inclusive(|byte| *byte == b'\n'));
    let last = lines.len() - 1;
    all.push([b"Draft\n", output].concat());
    all.push([output, b"Call Kim.\n"].concat());
    if last > 0 {
        all.push([output, lines[last]].concat());
        all.push(lines[..last].concat());
        all.push([lines[..last / 2].concat(), lines[last / 2 + 1..].concat()].concat());
    }
    all
}

/// The rows of a CSV file.
fn rows(text: &str) -> Vec<Vec<String>> {
    let records = csv::ReaderBuilder::new().has_headers(false).from_reader(text.as_bytes()).into_records();
    records.map(|row| row.expect("rows of one length").iter().map(String::from).collect()).collect()
}

fn without_last_column(text: &str) -> String {
    text.lines().map(|line| line.rsplit_once(',').expect("several columns").0.to_owned() + "\n").collect()
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_rule_holds_for_every_format_of_every_study() {
    for command in [
        "run shop.yaml",
        "stress shop.yaml",
        "compare shop.yaml other.yaml",
        "sweep shop.yaml -P services.web.instances=2,3",
        "optimize shop.yaml -P services.web.instances=2,3",
        "sensitivity shop.yaml",
        "capacity shop.yaml --growth 20% --years 1",
        "report shop.yaml",
    ] {
        Folder::new().check_rule(command, EVERY_FORMAT);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_rule_holds_for_the_results_of_a_work_directory() {
    for command in ["resume work", "merge work"] {
        let folder = Folder::new();
        folder.hadr("run shop.yaml --work-dir work").exits_with_any(COMPLETE);
        folder.check_rule(command, EVERY_FORMAT);
        assert_omits(&folder.text("work/study-result.json"), &["checksum"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_rule_holds_for_charts_diagrams_plans_and_fits() {
    for (command, outputs) in [
        ("chart shop.yaml", "-o a.svg -o a.png -o a.pptx"),
        ("chart list.csv --before list.csv", "-o a.svg -o a.png -o a.pptx"),
        ("show shop.yaml", "-o a.txt -o a.mmd -o a.svg -o a.png -o a.pptx -o a"),
        ("plan shop.yaml", "-o a.md -o a.csv -o a.xlsx --schedule s.csv --targets t.csv"),
        ("fit shop.yaml log.csv", "-o a.txt -o a.md -o a.html -o a.json -o a.svg -o a.png -o a.pptx"),
        ("run shop.yaml --bom", "-o a.csv -o a.txt"),
        ("run shop.yaml --format json", "-o a -o a.txt"),
    ] {
        Folder::new().check_rule(command, outputs);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_scenario_gets_no_checksum_and_replaces_no_work() {
    for command in ["init", "import list.csv", "fit shop.yaml log.csv"] {
        let folder = Folder::new();
        let line = format!("{command} -o new.yaml");
        folder.write("new.yaml", "");
        folder.hadr(&line).exits(0);
        let written = folder.text("new.yaml");
        assert_says(&written, &["hadr: 1"]);
        assert_omits(&written, &["checksum"]);
        for content in ["Call Kim.\n", &format!("{written}# Reviewed in June.\n")] {
            folder.assert_keeps(&line, "new.yaml", content.as_bytes(), 1);
        }
        if command != "init" {
            folder.hadr(&format!("{line} --force")).exits(0);
            assert_says(&folder.text("new.yaml"), &["hadr: 1"]);
            assert_omits(&folder.text("new.yaml"), &["Reviewed"]);
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_checksum_is_all_that_a_file_has_beyond_the_standard_output() {
    let folder = Folder::new();
    folder.hadr(&format!("report shop.yaml {EVERY_FORMAT}")).exits(0);
    let printed = |format: &str| {
        let mut command = crate::support::command(&format!("report shop.yaml --format {format}"));
        command.current_dir(folder.0.path()).output().expect("the program starts").stdout
    };
    let printed_text = |format: &str| String::from_utf8(printed(format)).expect("UTF-8");
    for suffix in ["txt", "md", "html", "svg"] {
        let file = folder.text(&format!("a.{suffix}"));
        let (body, last_line) = file.trim_end().rsplit_once('\n').expect("several lines");
        assert_eq!(body.trim_end(), printed_text(suffix).trim_end());
        assert_says(last_line, &["hadr checksum"]);
    }

    let mut saved: Value = serde_json::from_str(&folder.text("a.json")).expect("JSON");
    assert!(saved.as_object_mut().expect("an object").remove("checksum").is_some_and(|field| field.is_string()));
    assert_eq!(saved, serde_json::from_str::<Value>(&printed_text("json")).expect("JSON"));

    let mut table = rows(&folder.text("a.csv"));
    let column = Vec::from_iter(table.iter_mut().map(|row| row.pop().expect("a cell")));
    assert_eq!(table, rows(&printed_text("csv")));
    let [header, others @ .., last] = &column[..] else { panic!("no rows") };
    assert_eq!(header, "checksum");
    assert!(!others.is_empty() && others.iter().all(String::is_empty), "{others:?}");
    assert_says(last, &["hadr checksum"]);

    // Without its checksum, no output can be told from an edited one.
    for suffix in ["txt", "md", "html", "json", "csv", "xlsx", "svg", "png", "pptx"] {
        let name = format!("a.{suffix}");
        folder.assert_keeps(&format!("run shop.yaml -o {name}"), &name, &printed(suffix), 1);
    }
}

#[test]
fn a_table_without_rows_has_its_checksum_in_the_header() {
    let folder = Folder::new();
    folder.write("shop.yaml", "hadr: 1\nservices: {web: {}}\nusers: {all: {count: 10, enter: web}}\n");
    let line = "plan shop.yaml --trials 1 --targets t.csv";
    folder.hadr(line).exits(0);
    let written = folder.text("t.csv");
    let [header] = &rows(&written)[..] else { panic!("rows in:\n{written}") };
    assert_says(header.last().expect("a cell"), &["hadr checksum"]);
    folder.hadr(line).exits(0);
    folder.assert_keeps(line, "t.csv", format!("{written}web,1:00:00\n").as_bytes(), 1);
}

#[test]
fn other_line_endings_are_no_edit() {
    let folder = Folder::new();
    let line = "run shop.yaml -o a.txt -o a.md -o a.json -o a.csv";
    folder.hadr(line).exits_with_any(COMPLETE);
    for name in ["a.txt", "a.md", "a.json", "a.csv"] {
        folder.write(name, folder.text(name).replace('\n', "\r\n"));
    }
    folder.hadr(line).exits_with_any(COMPLETE);
}

#[test]
fn an_output_of_an_earlier_release_is_replaced_only_if_it_has_a_checksum() {
    let folder = Folder::new();
    let line = format!("report {} -o old --format text", argument("tests/stored/v0.2/run.json"));
    for file in files("tests/fixtures/cli/outputs-of-0.11", "") {
        folder.write("old", fs::read(file).expect("readable"));
        folder.hadr(&line).exits(0);
    }
    for file in ["v0.2/run.json", "v0.2/columns.csv", "v0.6/schedule.csv", "v0.9/targets.csv"] {
        folder.assert_keeps(&line, "old", read_text(format!("tests/stored/{file}")).as_bytes(), 1);
    }
}

#[test]
fn not_even_force_replaces_an_input() {
    let folder = Folder::new();
    folder.hadr("run shop.yaml -o r.json").exits_with_any(COMPLETE);
    folder.hadr("plan shop.yaml -o drill.md").exits(0);
    for (command, input) in [
        ("report r.json", "r.json"),
        ("run shop.yaml --against r.json", "r.json"),
        ("run list.csv", "list.csv"),
        ("fit shop.yaml log.csv", "shop.yaml"),
        ("plan shop.yaml --measured drill.md", "drill.md"),
    ] {
        let errors = folder.assert_keeps(&format!("{command} -o {input} --force"), input, &folder.read(input), 2);
        assert_says(&errors, &["is an input"]);
    }
}

#[test]
fn not_even_force_replaces_a_filled_in_sheet() {
    let folder = Folder::new();
    folder.hadr("plan shop.yaml -o a.csv -o a.md").exits(0);
    let sheet = folder.text("a.csv").replacen(",,", ",21 min,", 1);
    let plan = folder.text("a.md");
    let step = plan.lines().find(|line| line.starts_with("| 1. ")).expect("a step");
    for (name, content) in [
        ("a.csv", sheet.clone().into_bytes()),
        ("a.csv", without_last_column(&sheet).into()),
        ("a.csv", sheet.encode_utf16().flat_map(u16::to_le_bytes).collect()),
        ("a.csv", folder.text("a.csv").replacen(",\n", ",21 min\n", 1).into()),
        ("a.csv", "what,expected,measured,failure\ndba decides,0:15:00,,21 min\n".into()),
        ("a.md", plan.must_replace(step, &format!("{} 21 min |", step.trim_end_matches('|'))).into()),
        ("a.xlsx", fs::read("tests/fixtures/import/workbooks/formatted.xlsx").expect("readable")),
    ] {
        for command in ["plan", "run"] {
            let errors = folder.assert_keeps(&format!("{command} shop.yaml -o {name} --force"), name, &content, 2);
            assert_says(&errors, &["holds the measured times"]);
        }
    }
}

#[test]
fn a_result_opens_with_any_checksum_and_is_written_with_its_own() {
    let folder = Folder::new();
    let printed = folder.hadr("run shop.yaml --format json -o - -o sealed.json").exits_with_any(COMPLETE).stdout;
    let sealed = folder.text("sealed.json");
    let retitled = |json: &str| json.must_replace("\"title\": \"Shop\"", "\"title\": \"Store\"");
    let mut written = Vec::new();
    for json in [retitled(&printed), retitled(&sealed)] {
        folder.write("edited.json", json);
        let outcome = folder.hadr("report edited.json --format json -o - -o again.json").exits(0);
        assert_eq!((outcome.stdout, &*outcome.stderr), (retitled(&printed), ""));
        written.push(folder.text("again.json"));
    }
    assert_eq!(written[0], written[1]);
    assert_eq!(written[1].matches("\"checksum\"").count(), 1);
    folder.hadr("report sealed.json -o again.json").exits(0);
    assert_eq!(folder.text("again.json"), sealed);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn no_reader_of_tables_notices_the_checksum() {
    let folder = Folder::new();
    folder.hadr("plan shop.yaml -o drill.csv").exits(0);
    folder.hadr("plan list.csv --targets targets.csv").exits(0);
    let drill = folder.text("drill.csv").must_replace(",,", ",21 min,");
    let log = "start,minutes,service,checksum\n2024-01-15 09:00,45,web,\n2024-08-19 18:40,90,web,hadr checksum 1f\n";
    for (line, table) in [
        ("plan shop.yaml --measured a.csv", &*drill),
        ("import a.csv", &folder.text("targets.csv")),
        ("fit shop.yaml a.csv", log),
    ] {
        let [with, without] = [table, &without_last_column(table)].map(|content| {
            folder.write("a.csv", content);
            let outcome = folder.hadr(line).exits(0);
            (outcome.stdout, outcome.stderr)
        });
        assert_eq!(with, without);
    }
}

#[test]
fn a_time_in_the_column_of_the_checksum_is_not_overlooked() {
    let folder = Folder::new();
    folder.hadr("plan shop.yaml -o a.csv").exits(0);
    folder.write("a.csv", folder.text("a.csv").replacen(",\n", ",21 min\n", 1));
    let errors = folder.hadr("plan shop.yaml --measured a.csv").exits(1).stderr;
    assert_says(&errors, &["line 2", "`21 min` is in the column `checksum`: move it to the column `measured`"]);
}

#[cfg(unix)]
#[test]
fn devices_and_streams_are_written_to_without_a_checksum() {
    let folder = Folder::new();
    let printed = folder.hadr("show shop.yaml").exits(0).stdout;
    folder.hadr("show shop.yaml -o /dev/null").exits(0);
    assert_eq!(folder.hadr("show shop.yaml -o /dev/stdout").exits(0).stdout, printed);
    let script = "echo first > log; hadr show shop.yaml -o /dev/stdout >> log";
    crate::support::shell(folder.0.path(), script).exits(0);
    assert_eq!(folder.text("log"), format!("first\n{printed}"));
}
