//! The workbooks since 0.8. Each of `RESULTS` is from `report NAME.json`, and `plan.xlsx` from `plan estate.yaml`.
//!
//! `DRILLS` are plans into which another program has put invented measurements: cells with times in `drill.xlsx`, and
//! text such as `247 min` in `drill-restore.xlsx`. `judged.xlsx` is from `plan estate.yaml --measured drill.xlsx`.

use crate::formats::assert_subset;
use crate::{Release, V0_8, V0_9, V0_10, V0_11, V0_12, scratch, stdout};
use calamine::{Reader, Xlsx};
use hadr::view;
use hadr_input::drill::DrillSheet;
use std::collections::BTreeSet;
use std::fs;
use std::io::Cursor;

const RELEASES: [Release; 5] = [V0_8, V0_9, V0_10, V0_11, V0_12];

const RESULTS: [(Release, &[&str]); 5] = [
    (V0_8, &["agreement", "capacity", "conditions", "estate", "orders", "run", "standby", "storm"]),
    (V0_9, &["agreement", "capacity", "conditions", "estate", "list", "orders", "run", "standby", "storm"]),
    (V0_10, &["agreement", "capacity", "conditions", "estate", "list", "orders", "run", "standby", "storm", "tested"]),
    (V0_11, &["estate", "list", "run"]),
    (V0_12, &["estate", "list", "run"]),
];

/// Each drill, the command that wrote its sheet, and the measured minutes.
const DRILLS: [(&str, &str, &[u32]); 2] = [
    ("drill.xlsx", "plan estate.yaml", &[7, 17, 23, 35, 45, 77, 323, 569]),
    ("drill-restore.xlsx", "plan passive.yaml --when ransomware", &[247, 263, 509]),
];

#[test]
#[ignore = "slow: run with --include-ignored"]
fn saved_results_keep_their_sheets_and_columns() {
    for (release, names) in RESULTS {
        for name in names {
            let current = view::workbook(&saved_result(release, name)).expect("a workbook");
            assert_columns_kept(release, &format!("{name}.xlsx"), &current);
        }
    }
}

#[test]
fn plans_keep_their_sheets_and_columns() {
    for release in RELEASES {
        let report = saved_result(release, "estate");
        for (name, steps) in [("plan.xlsx", Vec::new()), ("judged.xlsx", saved_drill(release, "drill.xlsx").steps)] {
            let current = view::plan_workbook(&report, Some("disaster prod"), &steps).expect("a workbook");
            assert_columns_kept(release, name, &current);
        }
    }
}

#[test]
fn saved_drills_open_whole() {
    for release in RELEASES {
        for (name, _, minutes) in DRILLS {
            let drill = saved_drill(release, name);
            let sheet = open(&released(release, name)).worksheet_range("Drill").expect("a drill sheet");
            assert_eq!([drill.steps.len(), drill.expected.len(), sheet.height() - 1], [minutes.len(); 3], "{name}");
            for (index, row) in sheet.rows().skip(1).enumerate() {
                assert_eq!(drill.steps[index], (row[0].to_string(), Some(f64::from(60 * minutes[index]))), "{name}");
                assert!(drill.expected[index].is_some(), "{name}: {row:?}");
            }
            assert_eq!(drill.warnings(), [""; 0], "{name}");
        }
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_time_in_a_drill_is_shown_with_its_step() {
    let clock = |seconds: u32| format!("{}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60);
    for release in RELEASES {
        for (name, line, minutes) in DRILLS {
            // The sheets have the time in which their release let vSphere HA detect a failure.
            let seconds = match release.folder {
                "v0.8" | "v0.9" => 15,
                "v0.10" | "v0.11" => 18,
                _ => 50,
            };
            let detection = match name {
                "drill.xlsx" => format!(" -P services.hosts.reschedule.noticed_after={seconds}s"),
                _ => String::new(),
            };
            let plan = stdout(release.hadr(&format!("{line}{detection}")).args(["--measured", name]), 0);
            for (expected, measured) in saved_drill(release, name).expected.iter().zip(minutes) {
                // The expected times are sums of fixed durations.
                let cells =
                    format!("| {} | {} |", clock(expected.expect("a time").round() as u32), clock(60 * measured));
                assert!(plan.contains(&cells), "{name}: `{cells}` is not in\n{plan}");
            }
        }
    }
}

#[test]
fn a_released_workbook_is_replaced_unless_it_is_filled_in() {
    for release in RELEASES {
        for (name, flags, code) in [
            ("run.xlsx", "-o", 0),
            ("plan.xlsx", "-o", 0),
            ("drill.xlsx", "--force -o", 2),
            ("drill-restore.xlsx", "--force -o", 2),
        ] {
            let folder = scratch();
            let path = folder.path().join(name);
            fs::write(&path, released(release, name)).expect("a copy");
            stdout(release.hadr(&format!("report branches.json {flags}")).arg(&path), code);
            assert_eq!(fs::read(&path).expect("the file exists") != released(release, name), code == 0, "{name}");
        }
    }
}

fn released(release: Release, name: &str) -> Vec<u8> {
    fs::read(release.path(name)).expect("the fixture exists")
}

fn saved_result(release: Release, name: &str) -> hadr::Report {
    hadr::read_report(name, &released(release, &format!("{name}.json")))
        .unwrap_or_else(|error| panic!("{name}: {error}"))
}

fn saved_drill(release: Release, name: &str) -> DrillSheet {
    DrillSheet::read(name, &released(release, name), &[], &[]).unwrap_or_else(|error| panic!("{name}: {error}"))
}

fn open(bytes: &[u8]) -> Xlsx<Cursor<Vec<u8>>> {
    Xlsx::new(Cursor::new(bytes.to_vec())).expect("a workbook")
}

fn assert_columns_kept(release: Release, name: &str, current: &[u8]) {
    let columns = |bytes: &[u8]| {
        let mut columns = BTreeSet::new();
        for (sheet, cells) in open(bytes).worksheets() {
            for header in cells.headers().expect("a header") {
                columns.insert(format!("{}/{name}: {sheet}: {header}", release.folder));
            }
        }
        columns
    };
    assert_subset(&columns(&released(release, name)), &columns(current));
}
