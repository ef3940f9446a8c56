//! The verdict on a drill follows from its measured times.

use crate::support::{MustReplace, argument, assert_says, hadr_in, model, temp_dir};
use hadr::{Study, view};

/// Its steps end after 5, 15 and 20 min.
const PAIR: &str = "hadr: 1
places: [east, west]
services:
  db: {in: [east, west], failover: {decided_by: on-call, promotion: 5 min, replication: asynchronous}}
users: {staff: {count: 100, enter: db}}
objectives: {back: {rto: 30 min, after: site}}";

/// The plan for a drill with these times, in the order of the steps.
fn plan(scenario: &str, times: &[&str]) -> String {
    let when = "site east";
    let report = Study::new(&model(scenario)).threads(1).without_annual_estimate().only(when).run().unwrap();
    let blank = view::drill(&report, Some(when)).unwrap();
    assert_eq!(blank.lines().count(), 1 + times.len(), "{blank}");
    let rows: Vec<String> = blank
        .lines()
        .zip([""].iter().chain(times))
        .map(|(row, time)| row.replacen(",,", &format!(",{time},"), 1))
        .collect();
    view::plan(&report, Some(when), &view::measured(&rows.join("\n")).unwrap()).unwrap()
}

#[track_caller]
fn assert_judged(scenario: &str, times: &[&str], verdict: &str, reason: &str) {
    let plan = plan(scenario, times);
    assert!(plan.lines().nth(2).unwrap().starts_with(&format!("**{verdict}:")), "{plan}");
    assert_says(&plan, &[reason, "Simulated: site east", "Objectives (simulated)"]);
}

#[test]
fn the_measured_times_decide() {
    assert_judged(PAIR, &["7 min", "40 min", "2:10:00"], "FAIL", "measured recovery time 2:10:00");
    assert_judged(PAIR, &["7 min", "28 min", "0:30:01"], "FAIL", "time 0:30:01");
    assert_judged(PAIR, &["7 min", "28 min", "0:30:00"], "PASS", "time 0:30:00");
    assert_judged(PAIR, &["12:07:30 AM", "1:00:00 AM", "12:10:00 PM"], "FAIL", "time 12:10:00");
    assert_judged(&PAIR.must_replace("30 min", "10 min"), &["1 min", "2 min", "9 min"], "PASS", "time 0:09:00");
    assert_judged(&PAIR.must_replace("after: site", "after: link"), &["1 s", "2 s", "3 s"], "UNTESTED", "no RTO");
}

#[test]
fn an_incomplete_drill_never_passes() {
    for times in [["", "2 min", "3 min"], ["1 min", "", "3 min"], ["1 min", "2 min", ""]] {
        assert_judged(PAIR, &times, "INCONCLUSIVE", "no time was measured for 1 of 3 steps");
    }
    assert_judged(PAIR, &["", "", ""], "INCONCLUSIVE", "3 of 3 steps");
    assert_judged(PAIR, &["7 min", "40 min", ""], "FAIL", "at least 0:40:00");
    assert_judged(
        PAIR,
        &["1 min", "2 min", "3 min\nfix the firewall,,2 h"],
        "INCONCLUSIVE",
        "needs “fix the firewall”",
    );
}

#[test]
fn times_out_of_order_do_not_pass() {
    // These may be the durations of the steps, which add up to 50 min.
    assert_judged(PAIR, &["10 min", "25 min", "15 min"], "INCONCLUSIVE", "must precede it");
    assert_judged(PAIR, &["22 min", "5 min", "10 min"], "INCONCLUSIVE", "must precede it");
}

#[test]
fn a_clock_since_the_decision_starts_at_the_measured_one() {
    let scenario = PAIR.must_replace("after: site", "after: site, since: decision");
    assert_judged(&scenario, &["7 min", "40 min", "65 min"], "PASS", "time 0:25:00");
    assert_judged(&scenario, &["1 min", "2 min", "35 min"], "FAIL", "time 0:33:00");
    assert_judged(&scenario, &["1 min", "", "35 min"], "INCONCLUSIVE", "when its clock starts");
}

#[test]
fn the_time_after_the_last_step_counts() {
    // 600 users sign in within 10 min.
    let scenario = PAIR.must_replace("db: {", "db: {sign_in_rate_each: 1 users/s, ").must_replace("100", "600");
    let scenario = scenario.must_replace("after: site", "after: site, until: all users");
    assert_judged(&scenario, &["5 min", "15 min", "25 min"], "FAIL", "a simulated 10 min");
    assert_judged(&scenario, &["5 min", "15 min", "19 min"], "PASS", "a simulated 10 min");
}

#[test]
fn each_service_is_judged_by_its_own_step() {
    let scenario = "hadr: 1
places: [east, west]
people: {team: {count: 2, notice: 0 s, decide: 0 s}}
services:
  a: {in: [east, west], failover: {decided_by: team, promotion: 5 min}}
  b: {in: [east, west], failover: {decided_by: team, promotion: 9 min}}
users: {of a: {count: 1, enter: a}, of b: {count: 1, enter: b}}
objectives: {first: {rto: 10 min, after: site, of: a}, second: {rto: 1 h, after: site, of: b}}";
    assert_judged(scenario, &["8 min", "50 min"], "PASS", "met 2 of 2 RTOs");
    assert_judged(
        scenario,
        &["11 min", "9 min"],
        "FAIL",
        "“first” of 0:10:00: FAIL, measured recovery time 0:11:00 (a)",
    );
    assert_judged(scenario, &["8 min", "2 h"], "FAIL", "missed 1 of 2 RTOs");
    let dependent = scenario.must_replace("  b: {", "  b: {needs: a, ");
    assert_judged(&dependent, &["2 h", "20 min"], "FAIL", "measured recovery time 2:00:00 (b)");
}

#[test]
fn a_drill_is_read_from_any_table() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("s.yaml"), PAIR).unwrap();
    let plan =
        |options: &str| hadr_in(directory.path(), &format!("plan s.yaml --when 'site east' --measured {options}"));
    for suffix in ["xlsx", "ods"] {
        let book = argument(&format!("tests/fixtures/import/workbooks/formatted.{suffix}"));
        assert_says(&plan(&book).stderr, &["choose among `Drill`, `Void`"]);
        assert_says(&plan(&format!("{book} --sheet Drill")).exits(0).stdout, &["FAIL, measured recovery time 2:10:00"]);
        let void = plan(&format!("{book} --sheet Void")).exits(0);
        assert_says(&void.stdout, &["**INCONCLUSIVE"]);
        assert_says(&void.stderr, &["not measured", "cell B4"]);
    }
    std::fs::write(directory.path().join("d.csv"), "2 h;on-call fails over db").unwrap();
    assert_says(&plan("d.csv --column 'what=#2' --column 'measured=#1'").exits(0).stdout, &["**FAIL"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_rto_that_no_step_measures_is_untested() {
    let directory = temp_dir();
    let scenario = argument("scenarios/lync-paired-datacenters.yaml");
    let plan = |options| {
        hadr_in(directory.path(), &format!("plan {scenario} --when 'site lisbon' --trials 1 {options}")).exits(0)
    };
    plan("-o d.csv");
    let punctual = plan("--measured d.csv --column measured=expected").stdout;
    assert_says(&punctual, &["**UNTESTED: the drill met 1 of 3 RTOs", "“failback in 90 min” of 1:30:00: UNTESTED"]);
}

#[test]
fn the_times_of_the_applications_suffice() {
    // Nobody times the storage, which has no RTO, or the notices.
    let scenario = "hadr: 1
places: [east, west]
people: {team: {count: 1, notice: 1 min, decide: 0 s}, manager: {notice: 0 s, decide: 0 s}}
services:
  san: {in: [east, west], failover: {decided_by: manager, promotion: 20 min}}
  a: {in: [east, west], needs: san, failover: {decided_by: team, promotion: 5 min}}
  b: {in: [east, west], needs: a, failover: {decided_by: team, promotion: 9 min}}
users: {of b: {count: 1, enter: b}}
objectives: {first: {rto: 30 min, after: site, of: a}, second: {rto: 1 h, after: site, of: b}}";
    let judged = |a: &str, b: &str| {
        let report = Study::new(&model(scenario)).threads(1).without_annual_estimate().only("site east").run().unwrap();
        let sheet = format!("what,measured\nteam fails over a,{a}\nteam fails over b,{b}");
        view::plan(&report, Some("site east"), &view::measured(&sheet).unwrap()).unwrap()
    };
    assert_says(&judged("29 min", "50 min"), &["**PASS:", "met 2 of 2 RTOs", "counts from the failure"]);
    assert_says(&judged("31 min", "50 min"), &["**FAIL:", "missed 1 of 2 RTOs"]);
    assert_says(&judged("", "50 min"), &["**INCONCLUSIVE:", "“second” of 1:00:00: INCONCLUSIVE"]);
}
