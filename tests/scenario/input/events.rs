//! The `crash` and the `outage` of an event take anything that can fail, and `maintain` says what it takes.

use super::{assert_matches, design, problems};
use crate::support::MustReplace;

const SCENARIO: &str = "places: {main: {zones: 2}, dr: {}, far: {}, branch: {count: 2}}
links: {wan: {between: [main, dr]}, dsl: {between: [branch, main]}}
services: {web: {in: [main, dr, far], instances: 3}}
users: {staff: {count: 1, enter: web}}
";

fn events(scenario: &str, event: &str, settings: &[&str]) -> String {
    let design = design(&format!("{scenario}incidents: {{test: {{{event}, for: 1 h}}}}"), settings);
    format!("{:?}", design.scenario.incidents)
}

#[test]
fn a_name_of_another_kind_means_the_failure_of_that_kind() {
    for (typed, meant) in [
        ("crash: dr", "outage: dr"),
        ("crash: main-a", "outage: main-a"),
        ("crash: branch", "outage: branch"),
        ("crash: [branch-2, web/1], outage: dr", "crash: web/1, outage: [dr, branch-2]"),
        ("crash: wan", "cut: wan"),
        ("outage: [web/2, dsl]", "crash: web/2, cut: dsl"),
        ("outage: far to main", "cut: far to main"),
    ] {
        assert_eq!(events(SCENARIO, typed, &[]), events(SCENARIO, meant, &[]), "{typed}");
    }
    assert_eq!(events(SCENARIO, "crash: web/1", &["incidents.test.crash=dr"]), events(SCENARIO, "outage: dr", &[]));
}

#[test]
fn a_service_and_a_place_may_share_a_name() {
    let scenario = SCENARIO.must_replace("instances: 3}", "instances: 3, needs: dr}, dr: {in: main}");
    let text = format!("{scenario}incidents: {{test: [{{crash: dr}}, {{outage: dr}}]}}");
    let events = &design(&text, &[]).scenario.incidents["test"];
    assert_eq!(Vec::from_iter(events.iter().map(|event| (event.crash.len(), event.outage.len()))), [(1, 0), (0, 1)]);
}

#[test]
fn the_maintenance_of_a_component_is_pointed_to_its_form() {
    let patching = "maintenance: {patching: {of: web, duration: 20 min}}";
    for (name, rest, expected) in [
        ("web", "", "`maintenance: {patching: {of: web, duration: 20 min}}`"),
        ("web", patching, "write `patching`"),
        ("web/2", "", "`kill: web/2`"),
        ("dr", "", "`drain: dr`"),
    ] {
        assert_matches(
            &problems(&format!("{SCENARIO}incidents: {{work: {{maintain: {name}}}}}\n{rest}"), &[]),
            expected,
        );
    }
    design(&format!("{SCENARIO}incidents: {{work: {{maintain: patching}}}}\n{patching}"), &[]);
}
