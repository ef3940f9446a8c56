//! Objectives that are met only by a favorable reading of the file.

use super::{conditions, judge};
use crate::support::{RunOptions, assert_says, hadr, read, read_text, run, run_with};
use hadr::results::Held;

fn fixture(name: &str) -> String {
    read_text(format!("tests/fixtures/consistency/{name}.yaml"))
}

/// The kind and the key of each condition of the first objective, which must be met unless it has any.
#[track_caller]
fn found(name: &str, settings: &[&str]) -> Vec<String> {
    let report = judge(&fixture(name), settings);
    let expected = if conditions(&report).is_empty() { Held::Met } else { Held::Undecided };
    assert_eq!(report.objectives[0].verdict, expected, "{name} {settings:?}");
    let describe = |one: &serde_json::Value| format!("{} {}", one["kind"], one["key"]).replace('"', "");
    conditions(&report).iter().map(describe).collect()
}

const NONE: [&str; 0] = [];

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_member_that_is_replaced_without_detection_says_so() {
    assert_eq!(found("single-members", &[]), ["instant_detection services.primary.health_check"]);
    assert_eq!(found("single-members", &["objectives.back.rto=1 min"]), NONE);
    assert_eq!(found("single-members", &["services.primary.health_check={noticed_after: 0 s}"]), NONE);

    let report = run_with(&fixture("single-members"), &[]);
    assert!(report.occurrence("instance primary/1").omits_detection);
    assert!(!report.occurrence("instance secondary/1").omits_detection);
    let run = |options: &str| hadr(&format!("run tests/fixtures/consistency/single-members.yaml {options}")).stdout;
    assert_says(&run(""), &["The time to detect it is not counted.", "It may miss “back” (0 s)"]);
    assert_says(&run("--full"), &["No impact: secondary."]);
    assert_says(&run("-P objectives.back.rto=1min"), &["No impact, but detection is not counted: primary."]);
    assert_says(&run("--assumed"), &["services.primary.health_check.", "noticed_after: 0 s"]);
}

#[test]
fn a_start_that_replaces_that_of_the_scheduler_says_so() {
    let only_recovery = "objectives.memory=null";
    assert_eq!(found("vm-restart", &[only_recovery]), ["ignored services.esxi.reschedule.start"]);
    // 30 s to notice, and both starts.
    assert_eq!(found("vm-restart", &[only_recovery, "objectives.recovery.rto=210 s"]), NONE);
    let accepted = "objectives.recovery.rto={at_most: 2 min, accepts: overlapping_starts}";
    assert_eq!(found("vm-restart", &[only_recovery, accepted]), NONE);
}

/// The limit allows 3.1 h a year, against 2.2 h with overlapping starts and 3.8 h without.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn overlapping_starts_that_decide_an_availability_are_a_question() {
    let verdict = |settings: &[&str]| {
        let design = read(&fixture("guests-in-order"), settings).designs.remove(0);
        run(&design, &RunOptions::default()).objectives.remove(0)
    };
    let asked = verdict(&[]);
    assert_eq!(Vec::from_iter(asked.open_questions().map(|question| &question.kind)), ["overlapping_starts"]);
    assert_eq!(verdict(&["objectives.up.availability=99.95%"]).verdict, Held::Met);
}

#[test]
fn a_time_that_never_passes_is_a_condition() {
    assert_eq!(found("guest-restart", &[]), ["ignored services.erp.restart"]);
    assert_eq!(found("guest-restart", &["objectives.back.rto=1 h"]), NONE);
    assert_eq!(found("copy-restore", &[]), ["ignored services.db.copies.far.restore"]);
}

#[test]
fn constant_demand_hides_an_outage_of_the_sign_in() {
    let constant = ["users.staff.demand=null", "objectives.back.after=overnight", "incidents.overnight.at=0 s"];
    assert_eq!(found("morning-sign-in", &constant), ["constant_demand users.staff.demand"]);
    assert_eq!(found("morning-sign-in", &[&constant[..], &["incidents.overnight.for=5 min"]].concat()), NONE);
}

#[test]
fn a_pass_that_needs_reads_in_another_site_says_so() {
    assert_eq!(found("readable-copy", &[]), ["remote_reads services.db.copies.far"]);
    assert_eq!(found("readable-copy", &["users.staff.count=900"]), NONE);
    let accepted = "objectives.headroom.utilization={at_most: 100%, accepts: remote_reads}";
    assert_eq!(found("readable-copy", &[accepted]), NONE);
}

#[test]
fn a_number_that_may_be_a_quorum_says_so() {
    let number = "services.cluster.min_available=3";
    assert_eq!(found("majority-across-a-cut", &[number]), ["ignored services.cluster.min_available"]);
    assert_eq!(found("majority-across-a-cut", &["services.cluster.min_available=2"]), NONE);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_default_checks_that_readmit_a_site_are_not_called_stated() {
    let output = hadr("run tests/fixtures/consistency/two-datacenters.yaml").stdout;
    assert_says(&output, &["health check (default)", "services.web.health_check.deep"]);
}
