//! A typed failure may state the mode that results leave out of its name.

use crate::support::{assert_says, hadr_in, temp_dir};
use std::fs;

const OFFICE: &str = "\
hadr: 1
places:
  east: {failures: {power: {mtbf: 5 years, mttr: 2 h}, fire: {mtbf: 90 years, mttr: 9 days, destroys: true}}}
  west: {}
services:
  web: {instances: 3, in: east, needs: db, failures: {board: {mtbf: 1 year, mttr: 4 h}, disk: {mtbf: 2 years, mttr: 8 h}}}
  db: {in: west, failures: {disk: {mtbf: 1 year, mttr: 3 h}}}
users: {staff: {count: 10, enter: web}}
incidents: {web/2 (board): {crash: db/1}}
study: {year: {trials: 2}, incidents: {trials: 2}}
";

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_first_mode_means_the_same_as_the_component_alone() {
    let directory = temp_dir();
    fs::write(directory.path().join("office.yaml"), OFFICE).unwrap();
    let run = |command: &str, name: &str| hadr_in(directory.path(), &format!("{command} '{name}' office.yaml"));
    let timeline = "run --timeline";
    for (command, stated, plain) in [
        (timeline, "web/3 (board)", "web/3"),
        (timeline, "instance web/1 (Board) at Sat 03:00", "instance web/1 at Sat 03:00"),
        (timeline, "web/1 (disk), then db (disk) after 1 min", "web/1 (disk), then db after 1 min"),
        (timeline, "site east (power)", "site east"),
        (timeline, "disaster east (fire)", "disaster east"),
        ("plan --when", "web/3 (board)", "web/3"),
        ("show --when", "web/3 (board)", "web/3"),
    ] {
        assert_eq!(run(command, stated).exits(0).stdout, run(command, plain).exits(0).stdout, "{stated}");
    }
    assert_says(&run(timeline, "web/3 (disk)").exits(0).stdout, &["fails for 8 h"]);
    // An incident of that name takes precedence.
    assert_says(&run(timeline, "web/2 (board)").exits(0).stdout, &["db/1"]);
    for wrong in ["db/1 (board)", "site east (fire)", "disaster east (power)"] {
        run(timeline, wrong).exits(2);
    }
}
