//! What a report says about scripted actions and about maintenance.

use crate::support::{baseline, read_text, run_mean_times};
use hadr::results::{Held, Report, Scorecard};
use hadr::view;

fn pair(keys: &str) -> Report {
    run_mean_times(baseline(&format!(
        "{{hadr: 1, places: {{a: {{failures: {{}}}}, b: {{}}}}, users: {{all: {{count: 9, enter: db}}}},
        services: {{db: {{in: a, instances: 2, failover: {{like: always-on, witness: managed}},
        backups: {{daily: {{every: 1 day}}}}, restore: 1 h}}}}, {keys}}}"
    )))
}

fn findings<'a>(report: &'a Report, part: &str) -> Vec<&'a str> {
    report.findings.iter().map(|finding| &*finding.text).filter(|text| text.contains(part)).collect()
}

fn timeline<'a>(report: &'a Report, when: &str) -> Vec<&'a str> {
    let timelines = report.timelines.iter().filter(|timeline| timeline.when == when);
    timelines.flat_map(|timeline| &timeline.moments).map(|(_, text)| &**text).collect()
}

#[test]
fn a_crash_that_misses_the_copy_is_a_finding() {
    let report = run_mean_times(baseline(&read_text("tests/fixtures/answers/hosted-copies.yaml")));
    let line = "`crash: db` has no effect: already down, and it does not include `db/west`";
    assert_eq!(findings(&report, "no effect"), [format!("members: {line}")]);
    assert!(timeline(&report, "members").contains(&line));
}

#[test]
fn an_event_is_reported_only_if_it_changes_nothing() {
    for (events, count) in [
        ("{outage: a, for: 5 h}, {at: 1 h, crash: db/1, for: 1 h}", 1),
        ("{outage: a, for: 5 h}, {at: 1 h, crash: db/1, for: 9 h}", 0),
        ("{outage: a, for: 9 h}, {at: 1 h, kill: db/1}", 1),
        ("{crash: db/1, for: 5 h}, {at: 1 h, crash: db, for: 1 h}", 0),
        ("{outage: b, for: 5 h}, {at: 1 h, outage: b, for: 1 h}", 1),
        ("{outage: b, for: 5 h}, {at: 1 h, cut: b to a, for: 1 h}", 1),
        ("{corrupt: db}, {at: 1 h, corrupt: db}", 1),
        ("{start: db}", 1),
        ("{maintain: work}, {at: 5 min, maintain: work}", 1),
        ("{maintain: work}, {at: 1 day, maintain: work}", 0),
    ] {
        let report = pair(&format!("maintenance: {{work: {{of: db, duration: 1 h}}}}, incidents: {{x: [{events}]}}"));
        assert_eq!(findings(&report, "has no effect").len(), count, "{events}: {:?}", report.findings);
    }
}

#[test]
fn a_paused_round_continues_where_it_was() {
    let report = pair(
        "maintenance: {work: {of: db, duration: 1 h, drain: 5 min}},
        incidents: {x: [{maintain: work}, {at: 30 min, crash: db/2, for: 5 h}, {at: 3 h, maintain: work}]}",
    );
    let begun: Vec<&str> =
        timeline(&report, "x").into_iter().filter_map(|line| line.strip_prefix("maintenance begins on ")).collect();
    assert_eq!(begun, ["db/2", "db/1"]);
}

/// Without a drain, the second shutdown exceeds the limit of one failover in 6 h, so it lasts the whole 40 min.
#[test]
fn a_round_that_affects_users_is_listed_but_not_judged() {
    let report = pair(
        "objectives: {fast: {rto: 5 min}},
        maintenance: {work: {of: db, every: 4 weeks, duration: 40 min, drain: 0 s}}",
    );
    let table = hadr_view::failures(&report, false);
    assert!(table.lines().any(|line| line.contains("maintenance work") && line.contains("40 min")), "{table}");
    assert!(!table.contains("SCRIPTED"), "{table}");
    assert_eq!(report.objectives[0].verdict, Held::Met);
    assert!(Scorecard::of(&report).recovery.is_some_and(|row| row.value < 60.0));
    assert_eq!(view::which(&report, None), Ok("leader db/1"));
}

#[test]
fn a_needless_step_after_a_single_failure_is_no_finding() {
    let report = run_mean_times(baseline(&read_text("scenarios/cold-start.yaml")));
    assert!(timeline(&report, "instance storage/1").contains(&"`start` has no effect: host/1 is already running"));
    assert_eq!(findings(&report, "no effect"), [""; 0]);
}
