//! Every command and option that `hadr fit` suggests runs in a shell, whatever the names are.

use crate::support::{MustReplace, assert_says, shell, temp_dir};
use std::fs;
use tempfile::TempDir;

const SHOP: &str = "hadr: 1\nservices: {web: {instances: 2}}\nusers: {all: {count: 10, enter: web}}\n\
                    study: {incidents: {trials: 2}, year: {trials: 2, horizon: 1 month, sampling: plain}}\n";
const FIT: &str = "hadr fit 'my shop.yaml' -- \"-it's.csv\"";

fn awkward_names() -> Vec<String> {
    let names = [
        "Storefront\nCheckout",
        "two\r\n lines",
        "-x",
        "--force",
        "it's \"$HOME\" `id` \\ !",
        "a=b, c*",
        "Cafe\u{301}\u{a0}\u{202e}\u{1b}[2J",
        "#",
    ];
    names.into_iter().map(String::from).chain(["long ".repeat(30) + "name"]).collect()
}

fn quoted(text: &str) -> String {
    format!("\"{}\"", text.replace('"', "\"\""))
}

struct Folder(TempDir);

impl Folder {
    fn with(log: &str) -> Self {
        let directory = temp_dir();
        fs::write(directory.path().join("my shop.yaml"), SHOP).expect("writable");
        fs::write(directory.path().join("-it's.csv"), log).expect("writable");
        Self(directory)
    }

    /// The messages of a fit with these options: its error, or its warnings.
    fn messages(&self, options: &str, code: i32) -> String {
        let outcome = shell(self.0.path(), &with_options(&format!("--format json {options}"))).exits(code);
        let report = hadr::read_report("fit", outcome.stdout.as_bytes()).ok();
        report.map_or(outcome.stderr, |report| report.calibration.expect("a fit").warnings.join("\n"))
    }

    /// The downtime in minutes that a command finds.
    fn downtime(&self, command: &str) -> f64 {
        let command = command.replace(" --format=json", "").must_replace_first("hadr fit", "hadr fit --format json");
        let json = shell(self.0.path(), &command).exits(0).stdout;
        let report = hadr::read_report("fit", json.as_bytes()).expect("a result");
        report.calibration.expect("a fit").fits[0].total_downtime / 60.0
    }
}

fn with_options(options: &str) -> String {
    FIT.must_replace(" -- ", &format!(" {options} -- "))
}

/// The options in backticks that begin with `flag`. They end at the last backtick before `after`.
#[track_caller]
fn suggested<'m>(message: &'m str, flag: &str, after: &str) -> &'m str {
    let rest = &message[message.find(&format!("`{flag}")).unwrap_or_else(|| panic!("no {flag} in {message}")) + 1..];
    &rest[..rest.find(&format!("`{after}")).expect("a closing backtick")]
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_suggested_map_runs() {
    for name in awkward_names() {
        let folder = Folder::with(&format!("service,start,minutes\n{},2024-01-15 09:00,45", quoted(&name)));
        let message = folder.messages("", 2);
        assert_eq!(folder.downtime(&with_options(suggested(&message, "--map", ". The most"))), 45.0, "{name}");
    }
    let hosts: String = (1..=6).map(|host| format!("-srv {host},2024-0{host}-15 09:00,10\n")).collect();
    let folder = Folder::with(&format!("host,start,minutes\n{hosts}"));
    let message = folder.messages("--map '-srv *=web'", 0);
    assert_eq!(folder.downtime(&with_options(suggested(&message, "--map", " instead"))), 60.0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_suggested_command_names_the_columns_that_hold_times() {
    let runs = |log: &str, options: &str| {
        let folder = Folder::with(log);
        let message = folder.messages(options, 3);
        let command = message.lines().last().expect("a command");
        assert!(command.starts_with("  hadr fit "), "{message}");
        assert_eq!(folder.downtime(command), 45.0, "{message}");
        message
    };
    for name in awkward_names() {
        let header = format!("service,{},{},note", quoted(&format!("{name} 2")), quoted(&name));
        let log = format!(
            "{header}\n{},2024-01-15 09:45,2024-01-15 09:00,a\nx,2024-02-15 09:45,2024-02-15 09:00,b b",
            quoted(&name)
        );
        runs(&log, "--skip 'note=b b' --time-zone -05:00");
    }
    let others: String = (1..=21).map(|number| format!("f{number},")).collect();
    let wide = format!("{others}Event Start Time,Event End Time\n{}2024-01-15 09:00,2024-01-15 09:45", ",".repeat(21));
    assert_says(&runs(&wide, ""), &["and 3 more", "Times are in `Event Start Time` and `Event End Time`"]);
    for log in [
        "Datum;Beginn;Ende\n15.01.2024;09:00;09:45",
        "Beginn;Dauer (Minuten)\n15.01.2024 09:00;45",
        "Zeit;Zustand\n15.01.2024 09:00;offline\n15.01.2024 09:45;online\n15.12.2024 09:45;online",
        "Start;TotalHours\n15.01.2024 09:00:00;0,75",
        "Beginn;Stunden;Text\n15.01.2024 09:00;0,75;disk, net, power, all",
        "created,updated,Dauer (Minuten)\n2024-01-15 09:00,2024-01-15 19:10,45",
        "created,updated,fixed\n2024-01-15 09:00,2024-01-15 09:10,2024-01-15 09:45",
        r#"{"summary": {"states": [{"timefrom": 1705309200, "timeto": 1705311900}]}}"#,
        r#"{"data": [{"createdAt": "2024-01-15T09:00:00Z", "report": {"closeTime": "2024-01-15T09:45:00Z"}}]}"#,
    ] {
        runs(log, "");
    }
    let alert = r#"[{"createdAt": "2024-01-15T09:00:00Z", "updatedAt": "2024-01-15T13:00:00Z",
                     "report": {"ackTime": 15000, "closeTime": 2700000}}]"#;
    assert_says(&runs(alert, ""), &["its size suggests milliseconds", "--column milliseconds=report.closeTime"]);
    let changed = runs("created,modified\n2024-01-15 09:00,2024-01-15 09:45", "");
    assert_says(&changed, &["`modified` seems to be when a record was last changed"]);
}

#[test]
fn a_suggested_command_keeps_the_other_options() {
    let folder = Folder::with("Beginn;Ende\n15.01.2024 09:00;15.01.2024 09:45");
    let message = folder.messages("-o 'new shop.yaml' --threads 1 --trials 3 --seed 7 --full --force", 3);
    let command = message.lines().last().expect("a command");
    assert_says(command, &["--threads 1", "--trials 3", "--seed 7", "--full", "--force", "--format=json"]);
    shell(folder.0.path(), command).exits(0);
    assert!(folder.0.path().join("new shop.yaml").exists());
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_suggested_skip_of_planned_work_runs() {
    for value in ["Planned maintenance", "Wartung", "Scheduled", "DB maintenance, part 2"] {
        let rows = format!("2024-01-15 09:00,45,Unplanned maintenance\n2024-02-15 09:00,240,{}", quoted(value));
        let folder = Folder::with(&format!("start,minutes,Root cause\n{rows}"));
        let message = folder.messages("", 0) + "\n";
        assert_eq!(folder.downtime(&with_options(suggested(&message, "--skip", ".\n"))), 45.0, "{value}");
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_options_in_warnings_run() {
    for name in awkward_names() {
        let checks = format!(
            "time,status\n2024-01-15 09:00,down\n2024-01-15 09:30,{}\n2024-01-15 09:45,up\n2024-12-15 09:45,up",
            quoted(&name)
        );
        let folder = Folder::with(&checks);
        let message = folder.messages("", 0) + "\n";
        assert_eq!(folder.downtime(&with_options(suggested(&message, "--down", ".\n"))), 45.0, "{name}");

        let row = |minutes: u32| serde_json::json!([{"start": "2024-01-15 09:00", "minutes": minutes}]);
        let folder = Folder::with(&serde_json::json!({"incidents": row(5), name.clone(): row(45)}).to_string());
        let message = folder.messages("", 0) + "\n";
        assert_eq!(folder.downtime(&with_options(suggested(&message, "--list", ".\n"))), 45.0, "{name}");
    }
    let folder = Folder::with("start,end,Downtime ($'h')\n2024-01-15 09:00,2024-01-15 12:00,0.75");
    let message = folder.messages("", 0) + "\n";
    assert_eq!(folder.downtime(&with_options(suggested(&message, "--column", ".\n"))), 45.0);
}
