//! A remedy never proposes what the file already has, and a timeline says why a person must step in.

use super::{path_of, simulate};
use crate::support::{assert_omits, assert_says, model};

/// Empty if there is none. The site `a` is down for a day.
fn remedy(services: &str, users: &str, rest: &str) -> String {
    let text = format!(
        "hadr: 1\nplaces: [a, b]\nservices: {{{services}}}\nusers: {{staff: {{count: 900, {users}}}}}\n{rest}\n\
         incidents: {{test: {{outage: a, for: 1 day}}}}\nobjectives: {{back: {{rto: 1 min}}}}"
    );
    let report = simulate(&model(&text), "test");
    path_of(&report).obstacles[0].remedy.clone().unwrap_or_default()
}

const WEB: &str = "web: {in_each: {a: {}, b: {standby: cold, start: 15 min}}, needs: sql}";
const SQL: &str = "sql: {in: a, instances: 3, failover: etcd}";
const REPLICA: &str = "add a replica in b to `services.sql.copies`";

#[test]
fn an_alternative_that_is_stated_leads_to_the_real_obstacle() {
    let cases = [
        ("", "enter: web@a, fallback: web@b"),
        ("", "enter: web@any"),
        (", front: {members: [web@a, web@b]}", "enter: front"),
        (", front: {in: b, needs: web@any}", "enter: front"),
    ];
    for (front, users) in cases {
        assert_eq!(remedy(&format!("{WEB}, {SQL}{front}"), users, ""), REPLICA, "{front} {users}");
    }
}

#[test]
fn a_dependency_of_the_users_is_no_entry() {
    let services = "web: {in: b}, login: {in_each: [a, b]}";
    assert_eq!(remedy(services, "enter: web, needs: login@a", ""), "let its callers need `login@any`");
}

#[test]
fn a_survivor_that_lacks_the_same_dependency_is_not_proposed() {
    let with = |app: &str| format!("web: {{in: b, needs: app@a}}, app: {{{app}}}, {SQL}");
    let shared = with("in_each: [a, b], needs: sql");
    assert_eq!(remedy(&shared, "enter: web", ""), REPLICA);
    assert_eq!(remedy(&format!("{WEB}, {SQL}"), "enter: web@a", ""), REPLICA);

    let own = with("in_each: {a: {needs: sql}, b: {}}");
    assert_eq!(remedy(&own, "enter: web", ""), "let its callers need `app@any`");
    let in_both = with("in_each: [a, b], needs: cache") + ", cache: {in_each: [a, b]}";
    assert_eq!(remedy(&in_both, "enter: web", ""), "let its callers need `app@any`");
}

#[test]
fn a_stated_restore_is_not_proposed() {
    let sql = |restore| {
        format!("sql: {{in: a, instances: 3, failover: etcd, backups: {{b: {{every: 1 day, in: b}}}}{restore}}}")
    };
    assert_says(&remedy(&sql(""), "enter: sql", ""), &["restore.to"]);
    assert_eq!(remedy(&sql(", restore: {to: b}"), "enter: sql", ""), REPLICA);
}

#[test]
fn a_runbook_that_watches_the_failure_needs_no_other_trigger() {
    let services = "web: {in_each: {a: {}, b: {standby: cold, start: 15 min}}}, other: {in: b}";
    let with = |lost| {
        let runbook = format!(
            "runbooks: {{dr: {{when: {{lost: {lost}}}, steps: [{{title: approve, duration: 2 days}}, {{start: web@b}}]}}}}"
        );
        remedy(services, "enter: web@a, fallback: web@b", &runbook)
    };
    assert_says(&with("other"), &["when.lost"]);
    assert_eq!(with("web@a"), "");
}

#[test]
fn a_guest_is_told_only_what_keeps_it_off_a_host() {
    let hosts = "esx: {in: [a, b], instances: 2, reschedule: vmware-ha}, san: {in: a}";
    let with = |guest| remedy(&format!("{hosts}, vm: {{runs_on: esx, instances: 1, {guest}}}"), "enter: vm", "");
    assert_omits(&with("in: [a, b], placement: {within: site}"), &["allow the other hosts"]);
    assert_omits(&with("in: [a, b], stored_on: san"), &["allow the other hosts", "stored_on"]);
}

#[test]
fn a_timeline_says_why_a_failover_is_forced() {
    let events = |sql: &str| {
        let text = format!(
            "hadr: 1\nplaces: [a, b, c]\nservices: {{sql: {{{sql}}}, share: {{in: c}}}}\n\
             users: {{staff: {{count: 900, enter: sql}}}}\npeople: {{dba: {{notice: 5 min, decide: 20 min}}}}"
        );
        let report = simulate(&model(&text), "site a");
        Vec::from_iter(report.timelines[0].moments.iter().map(|(_, text)| text.clone())).join("\n")
    };
    // Two of three members are lost, and a witness has no vote beside an odd number of them.
    let minority = events("instances: {a: 2, b: 1}, failover: {like: always-on, witness: share, forced_by: dba}");
    let reason = minority.find("no failover: no quorum, 1 of the 2 votes needed").expect(&minority);
    assert!(reason < minority.find("dba fails over sql").unwrap());

    let lagging = "replication: {asynchronous: {lag: 5 s}}, max_lag: 1 s, witness: share, forced_by: dba";
    assert_says(&events(&format!("in: [a, b], failover: {{{lagging}}}")), &["no failover: replica lag 5 s"]);
    assert_omits(&events("in: [a, b], failover: {decided_by: dba}"), &["no failover"]);
}
