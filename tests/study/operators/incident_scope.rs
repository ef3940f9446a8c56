//! A kind of component in `after` covers an incident only if that has a single failure.

use crate::support::{MustReplace, assert_says, read_text, run_with};
use hadr::results::{Held, Verdict};

/// No component is down for as long as in an incident, so a value of 90 h shows that the incident is covered.
const SITES: &str = "hadr: 1
places: {east: {zones: 2}, west: {}, office: {}}
services:
  web: {in: east, instances: 2, min_available: 2, backups: {nightly: {every: 1 day, in: west}}}
  other: {in: west, instances: 2}
users: {staff: {count: 10, in: office, enter: web}}
links: {wan: {between: [office, east]}, spur: {between: [east, west]}}
maintenance: {patch: {of: other, duration: 1 h}}
bad_releases: {june: {of: other, fails: 100%, noticed_after: 10 min, rollback: 5 min}}
incidents: {it: EVENTS}
objectives: {back: {rto: {at_most: 80 h, after: KIND}}}";

fn verdict(kind: &str, events: &str) -> Verdict {
    run_with(&SITES.must_replace("KIND", kind).must_replace("EVENTS", events), &[]).objectives.remove(0)
}

fn covers(kind: &str, events: &str) -> bool {
    let verdict = verdict(kind, events);
    verdict.when.as_deref() == Some("it") || verdict.failures.iter().any(|failure| failure.when == "it")
}

/// Four servers carry 3,600 of 4,000 users, and three are offered 3,600 of 3,000.
#[test]
fn two_crashes_are_no_instance_failure() {
    let report = run_with(&read_text("tests/fixtures/operators/incident-scope.yaml"), &[]);
    let outcome = |name: &str| {
        let verdict = report.objectives.iter().find(|verdict| verdict.name == name).unwrap();
        (verdict.verdict, (100.0 * verdict.value).round())
    };
    assert_eq!([outcome("headroom"), outcome("any failure")], [(Held::Met, 90.0), (Held::Missed, 120.0)]);
}

#[test]
fn a_kind_covers_one_failure_beside_planned_events_and_demand() {
    for (kind, failure) in [
        ("instance", "crash: web/1"),
        ("zone", "outage: east-a"),
        ("site", "outage: east"),
        ("site", "outage: east, destroy: east"),
        ("link", "cut: wan"),
    ] {
        let events = format!("[{{at: 1 h, {failure}, for: 90 h}}, {{at: 2 h, maintain: patch, demand: 2x}}]");
        assert!(covers(kind, &events), "{failure}");
    }
}

#[test]
fn a_kind_covers_no_incident_with_a_second_failure() {
    for (kind, first, second) in [
        ("instance", "crash: web/1", "crash: other/1"),
        ("instance", "crash: web/1", "kill: web/1"),
        ("instance", "crash: web/1", "corrupt: web"),
        ("zone", "outage: east-a", "release: june"),
        ("site", "outage: east", "crash: other/1"),
        ("link", "cut: wan", "cut: spur"),
    ] {
        let events = format!("[{{at: 1 h, {first}, for: 90 h}}, {{at: 100 h, {second}}}]");
        assert!(!covers(kind, &events), "{first}, {second}");
    }
}

#[test]
fn the_remark_names_the_incident_that_a_kind_leaves_out() {
    let verdict = verdict("instance", "{at: 1 h, crash: web, for: 90 h}");
    assert_eq!(verdict.verdict, Held::Met);
    assert_says(&verdict.note.unwrap(), &["not covered: it, after which it would be missed"]);
}

#[test]
fn the_other_kinds_cover_an_incident_with_several_failures() {
    for (kind, events) in [
        ("service", "{at: 1 h, crash: web, for: 90 h}"),
        ("incident", "{at: 1 h, crash: web, for: 90 h}"),
        ("disaster", "{at: 1 h, destroy: [east, west], for: 90 h}"),
        ("data", "[{at: 1 h, crash: web/1, for: 90 h}, {at: 2 h, corrupt: web}]"),
        ("release", "[{at: 1 h, crash: web/1, for: 90 h}, {at: 2 h, release: june}]"),
    ] {
        assert!(covers(kind, events), "{kind}");
    }
}

/// `disaster` is then the only kind of the incident, as it is of a destruction that the file does not state.
#[test]
fn an_objective_without_after_covers_the_destruction_of_two_sites() {
    let text = SITES.must_replace(", after: KIND", "").must_replace("EVENTS", "{at: 1 h, destroy: [east, west]}");
    let verdict = run_with(&text, &[]).objectives.remove(0);
    assert_eq!((verdict.verdict, verdict.when.as_deref()), (Held::Missed, Some("it")));
}
