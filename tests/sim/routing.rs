//! Users move to another entry only for a cause that stops theirs.

use crate::support::{read, run_mean_times};

/// Route 53 takes 79 s to notice a failure. The database, which both regions need, is down for longer.
const REGIONS: &str = "
hadr: 1
places: [east, west, hub]
services:
  api: {in_each: [east, west], needs: {db: {}, cache: {}}}
  cache: {in_each: [east, west]}
  db: {in: hub}
users: {customers: {count: 100, enter: api@east, fallback: api@west, via: dns}}
";

/// When the users are sent elsewhere during an incident, in seconds, and where.
fn moves(scenario: &str, incident: &str, settings: &[&str]) -> Vec<(f64, String)> {
    let text = format!("{scenario}incidents: {{it: {incident}}}");
    let report = run_mean_times(read(&text, settings).designs.remove(0));
    let timeline = report.timelines.into_iter().find(|timeline| timeline.when == "it").unwrap();
    let target = |(at, text): (f64, String)| Some((at, text.split_once(" is routed to ")?.1.to_owned()));
    timeline.moments.into_iter().filter_map(target).collect()
}

const BOTH_DOWN: &str = "[{crash: db, for: 1 h}, {crash: cache@east, for: 30 min}]";

#[test]
fn users_leave_an_entry_that_has_a_fault_of_its_own() {
    let both = "[{crash: db, for: 1 h}, {crash: api@east, for: 30 min}]";
    assert_eq!(moves(REGIONS, both, &["services.api.health_check.deep=false"])[0], (79.0, "api@west".into()));
    assert_eq!(moves(REGIONS, BOTH_DOWN, &["users.customers.via=client"])[0], (30.0, "api@west".into()));
}

#[test]
fn deep_checks_that_all_fail_move_nobody() {
    assert_eq!(moves(REGIONS, BOTH_DOWN, &[]), []);
}

#[test]
fn a_dependency_that_does_not_stop_an_entry_moves_nobody() {
    for need in ["{then: limited}", "{tolerate: 45 min}"] {
        assert_eq!(moves(REGIONS, BOTH_DOWN, &[&format!("services.api.needs.cache={need}")]), [], "{need}");
    }
}

#[test]
fn users_move_once_a_dependency_is_no_longer_tolerated() {
    let moves = moves(REGIONS, "{crash: cache@east, for: 30 min}", &["services.api.needs.cache={tolerate: 10 min}"]);
    assert_eq!(moves[0], (600.0 + 79.0, "api@west".into()));
}

#[test]
fn a_fault_that_ends_before_it_is_detected_moves_nobody() {
    assert_eq!(moves(REGIONS, "[{crash: db, for: 1 h}, {crash: cache@east, for: 35 s}]", &[]), []);
}

#[test]
fn a_failed_alternative_moves_nobody() {
    let scenario = "
hadr: 1
services:
  front: {members: [one, two]}
  one: {needs: db}
  two: {needs: db}
  spare: {needs: db}
  db: {}
users: {customers: {count: 100, enter: front, fallback: spare, via: dns}}
";
    assert_eq!(moves(scenario, "[{crash: db, for: 1 h}, {crash: one, for: 30 min}]", &[]), []);
}

/// The first entry fails for a lack of the database, an hour before the second.
#[test]
fn deep_checks_send_users_to_the_first_entry_while_all_are_down() {
    let scenario = "
hadr: 1
services: {strict: {needs: db}, patient: {needs: {db: {tolerate: 1 h}}}, db: {}}
users: {customers: {count: 100, enter: strict, fallback: patient, via: dns}}
";
    let moves = moves(scenario, "{crash: db, for: 2 h}", &[]);
    assert_eq!(moves, [(79.0, "patient".into()), (3600.0 + 79.0, "strict".into())]);
}

#[test]
fn users_leave_an_entry_whose_data_is_being_restored() {
    let scenario = "
hadr: 1
services: {first: {backups: {daily: {every: 1 day}}, restore: {duration: 5 h}}, second: {}}
users: {customers: {count: 100, enter: first, fallback: second, via: dns}}
";
    let targets: Vec<String> = moves(scenario, "{corrupt: first}", &[]).into_iter().map(|(_, to)| to).collect();
    assert_eq!(targets, ["second", "first"]);
}
