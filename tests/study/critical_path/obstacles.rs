//! What is missing, if there is no recovery or only a repair brings one.

use super::{path_of, simulate};
use crate::support::{assert_says, model};

/// `CHAIN: TEXT (KEY)` of the first obstacle. The users enter `app`.
fn obstacle(services: &str, rest: &str, event: &str) -> String {
    let text = format!(
        "hadr: 1\nplaces: [a, b]\nservices: {{{services}}}\nusers: {{staff: {{count: 900, enter: app}}}}\n{rest}\n\
         incidents: {{test: {event}}}\nobjectives: {{back: {{rto: 1 min}}}}"
    );
    let report = simulate(&model(&text), "test");
    let first = &path_of(&report).obstacles[0];
    format!("{}: {} ({})", first.chain.join(" > "), first.text, first.key.as_ref().unwrap().path)
}

const HOSTS: &str = "esx: {in_each: {a: {instances: 3}, b: {instances: 1}}, capacity_each: 2 instances, reschedule: vmware-ha},
  erp: {runs_on: esx, in: [a, b], instances: 1, backups: {nightly: {every: 1 day, in: b}}}, crm: {like: erp}, app: {like: erp}";

#[test]
fn no_recovery_names_what_is_missing() {
    let cases = [
        (HOSTS, "staff > app: app has no host: esx@b has 2 slots for 3 guests (services.esx.in_each.b.instances)"),
        ("app: {in: a, stateful: true}", "staff > app: no copy of the data of app survives (services.app.backups)"),
        (
            "app: {in: a, backups: {nightly: {every: 1 day, in: b}}}",
            "staff > app: app has no server to restore its data to while a is down (services.app.restore.to)",
        ),
        (
            "app: {in: b, needs: dns}, dns: {in: a, instances: 2}",
            "staff > app > dns: dns has no instance while a is down (services.dns.in)",
        ),
        (
            "app: {in: [a, b], needs: db}, db: {instances: {a: 2, b: 1}, failover: etcd}",
            "staff > app > db: db needs 2 votes, but has 1 while a is down (services.db.failover)",
        ),
    ];
    for (services, expected) in cases {
        assert_eq!(obstacle(services, "", "{destroy: a}"), expected);
    }
}

#[test]
fn a_wait_for_a_repair_names_why_nothing_takes_over() {
    let link = obstacle("app: {in: a, needs: db}, db: {in: b}", "links: {wan: {between: [a, b]}}", "{cut: wan}");
    assert_eq!(link, "staff > app > db: db is unreachable while link wan is down (links.wan)");

    let pinned = obstacle("esx: {in: a, instances: 2}, app: {runs_on: esx}", "", "{crash: esx/1}");
    assert_eq!(pinned, "staff > app: app has no host: esx does not move guests (services.esx.reschedule)");

    let crashed =
        obstacle("app: {in: a, instances: 3, capacity_each: 400 users, overload: crash}", "", "{crash: app/1}");
    assert_says(&crashed, &["app crashes from overload: 900 users for a capacity of 800"]);

    let people = "people: {ops: {hours: Sat 08:00-18:00}}";
    let manual = obstacle("app: {in: [a, b], failover: {decided_by: ops}}", people, "{outage: a, at: Mon 00:01}");
    assert_says(&manual, &["app needs a manual failover while a is down, and ops is off duty (people.ops.hours)"]);

    let runbook = "runbooks: {move: {when: {lost: app}, steps: [{fail_over: app, requires: {up: dns}}]}}";
    let aborted = obstacle("app: {in: [a, b], failover: {decided_by: move}}, dns: {in: a}", runbook, "{outage: a}");
    assert_says(&aborted, &["`move` is aborted: step 1 fails its precondition (runbooks.move.steps.1)"]);
}

#[test]
fn full_hosts_are_not_shown_as_a_repair() {
    let users = "users: {staff: {count: 9, enter: app}}\nobjectives: {back: {rto: 1 day, after: disaster}}";
    let report = simulate(&model(&format!("hadr: 1\nplaces: [a, b]\nservices: {{{HOSTS}}}\n{users}")), "disaster a");
    assert!(
        report.timelines[0].moments.iter().any(|(_, text)| text == "app/1 has no host: every running host is full")
    );
    let summary = hadr::view::full(&report, false);
    assert_says(summary.split_once("EACH FAILURE").unwrap().1, &["! disaster a", "The cause is: no host."]);
}

#[test]
fn a_primary_that_stays_for_other_users_says_so() {
    let text_with = |failover: &str| {
        let text = format!(
            "hadr: 1\nplaces: [a, b]\nlinks: {{wan: {{between: [a, b]}}}}\n\
             services: {{db: {{in: [a, a, b], failover: {{{failover}}}}}}}\n\
             users: {{plant: {{count: 900, in: b, enter: db}}, office: {{count: 5, in: a, enter: db}}}}\n\
             incidents: {{test: {{cut: wan, for: 4 h}}}}\nobjectives: {{back: {{rto: 1 min}}}}"
        );
        let report = simulate(&model(&text), "test");
        path_of(&report).obstacles[0].text.clone()
    };
    let cut = "db is unreachable while link wan is down";
    let rule = "nobody fails it over as long as other users reach its primary";
    assert_eq!(text_with("decided_by: on-call"), format!("{cut}, and {rule}"));
    let quorum = "no standby takes over by itself, since the primary in a keeps its quorum with db/2";
    assert_eq!(text_with("replication: asynchronous"), format!("{cut}, and {quorum}; the users plant are in b"));
}
