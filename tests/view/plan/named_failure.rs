//! A drill is judged as the failure that its sheet was written for.

use crate::support::{MustReplace, Outcome, assert_says, hadr_in, read_text, temp_dir};
use std::fs;
use tempfile::TempDir;

/// Both failures have the same plan of 35 min. A drill of 50 min misses the RTO of the primary, and meets that of a
/// site.
const SCENARIO: &str = "hadr: 1
places: [north, south]
services:
  db:
    in: [north, south]
    failover: {decided_by: on-call, promotion: 20 min, replication: {asynchronous: {lag: 55 s}}}
users: {clerks: {count: 40, enter: db}}
objectives:
  server: {rto: 45 min, after: primary}
  site: {rto: 4 h, rpo: 1 min, after: site}
";

struct Folder(TempDir);

impl Folder {
    fn new() -> Self {
        let folder = Self(temp_dir());
        folder.write("s.yaml", SCENARIO);
        folder
    }

    fn write(&self, name: &str, text: &str) {
        fs::write(self.0.path().join(name), text).unwrap();
    }

    fn plan(&self, options: &str) -> Outcome {
        hadr_in(self.0.path(), &format!("plan s.yaml --trials 1 {options}"))
    }
}

#[test]
fn a_sheet_names_its_failure_in_every_format() {
    let folder = Folder::new();
    for when in ["primary db/1", "site north"] {
        folder.plan(&format!("--when '{when}' -o d.csv -o d.md -o d.xlsx")).exits(0);
        for name in ["d.csv", "d.md", "d.xlsx"] {
            let judged = folder.plan(&format!("--measured {name}")).exits(0);
            assert_eq!(
                (judged.stdout.lines().next(), &*judged.stderr),
                (Some(&*format!("# Recovery plan: {when}")), "")
            );
        }
    }
}

#[test]
fn a_late_drill_does_not_pass_as_another_failure() {
    let folder = Folder::new();
    folder.plan("--when 'primary db' -o blank.csv").exits(0);
    let mut sheet = read_text(folder.0.path().join("blank.csv"));
    for (expected, measured) in [("0:05:00", "5 min"), ("0:15:00", "20 min"), ("0:35:00", "50 min")] {
        sheet = sheet.must_replace(&format!("{expected},,"), &format!("{expected},{measured},"));
    }
    folder.write("d.csv", &sheet);
    assert_says(&folder.plan("--measured d.csv").exits(0).stdout, &["**FAIL"]);
    assert_eq!(folder.plan("--measured d.csv --when db/1").exits(0).stderr, "");
    let as_site = folder.plan("--measured d.csv --when 'site north'").exits(0);
    assert_says(&as_site.stdout, &["**PASS"]);
    assert_says(&as_site.stderr, &["the drill sheet is for `primary db/1`, but is judged as `site north`"]);

    for (edited, words) in [
        (sheet.must_replace(",failure", ",remark"), ["fits several", "`primary db/1`", "`site north`"]),
        (sheet.replacen("primary db/1", "site north", 1), ["has rows for", "`primary db/1`", "`site north`"]),
        (sheet.must_replace("primary db/1", "flood"), ["no failure is named", "the drill sheet is for", "`flood`"]),
    ] {
        folder.write("d.csv", &edited);
        let errors = folder.plan("--measured d.csv").exits(2).stderr;
        assert_says(&errors, &words);
        assert_says(&errors, &["`--when`"]);
    }
}
