//! The CSV of targets has the verdicts of its plan.

use crate::support::{MustReplace, assert_says, hadr_in, read_text, temp_dir};
use std::fs;

/// `db` is back after 2 h and `app` after 3 h. They lose up to 24 h and 12 h of data.
const OFFICE: &str = "hadr: 1
places: [prod, dr]
people: {ops: {count: 2, notice: 0 s, decide: 0 s}}
services:
  db: {in: prod, backups: {full: {every: 24 h, in: dr}}, restore: {to: dr, duration: 2 h, decided_by: ops}}
  app: {like: db, needs: db, backups: {full: {every: 12 h}}, restore: {duration: 1 h}}
users: {staff: {count: 50, enter: app}}
objectives:
  loss: {rpo: 26 h, after: disaster}
  db back: {rto: 3 h, of: db, after: disaster}
  app back: {rto: 4 h, of: app, after: disaster}
";

/// Returns the targets after a drill in which the restores of `db` and `app` end at these times, if there are any.
fn targets(scenario: &str, times: Option<[&str; 2]>) -> String {
    let directory = temp_dir();
    fs::write(directory.path().join("s.yaml"), scenario).unwrap();
    let mut command = String::from("plan s.yaml --when 'disaster prod' --targets t.csv");
    if let Some([db, app]) = times {
        let sheet = format!("what,measured\nops restores db,{db}\nops restores app,{app}\n");
        fs::write(directory.path().join("d.csv"), sheet).unwrap();
        command += " --measured d.csv";
    }
    hadr_in(directory.path(), &command).exits(0);
    read_text(directory.path().join("t.csv"))
}

#[test]
fn a_drill_decides_the_recovery_times_and_their_verdicts() {
    let late = targets(OFFICE, Some(["2:50:00", "4:30:00"]));
    assert_says(&late, &["db,3:00:00,2:50:00,PASS,", "app,4:00:00,4:30:00,FAIL,26:00:00,24:00:00,PASS,FAIL,"]);
    assert_says(&targets(OFFICE, Some(["2:50:00", ""])), &["app,4:00:00,2:50:00,INCONCLUSIVE,"]);
}

#[test]
fn a_missed_rto_of_several_services_passes_none_of_them_unseen() {
    let shared = OFFICE.must_replace("  db back: {rto: 3 h, of: db, after: disaster}\n", "");
    let shared = shared.must_replace("of: app", "of: [db, app]");
    let late = targets(&shared, Some(["2:50:00", "4:30:00"]));
    assert_says(&late, &["db,4:00:00,,INCONCLUSIVE,", "app,4:00:00,4:30:00,FAIL,"]);
}

#[test]
fn an_rpo_that_names_no_service_counts_for_each() {
    let rows =
        ["db,3:00:00,2:00:00,PASS,26:00:00,24:00:00,PASS,PASS,", "app,4:00:00,3:00:00,PASS,26:00:00,24:00:00,PASS,"];
    assert_says(&targets(OFFICE, None), &rows);

    let strict = OFFICE.must_replace("26 h", "20 h");
    let rows = ["db,3:00:00,2:00:00,PASS,20:00:00,24:00:00,FAIL,FAIL,", "PASS,20:00:00,,INCONCLUSIVE,INCONCLUSIVE,"];
    assert_says(&targets(&strict, None), &rows);

    let unnamed = strict.must_replace("  db back: {rto: 3 h, of: db, after: disaster}\n", "");
    assert_says(&targets(&unnamed, None), &["db,,,,20:00:00,24:00:00,FAIL,FAIL,"]);
}
