//! Failover rules that need generated scenarios or random trials. The others have tables in `tests/fixtures/answers`.

use super::{incidents, longest};
use crate::support::{Tolerance, assert_near};
use hadr_sim::engine::RandomSource;

fn scenario(services: &str, incident: &str) -> String {
    format!(
        "hadr: 1\nservices: {{{services}}}\nusers: {{app: {{count: 10, enter: db}}}}\nincidents: {{it: {incident}}}\n"
    )
}

#[test]
fn a_spare_starts_at_any_position() {
    for ahead in [63, 64, 256] {
        let names: Vec<String> = (0..ahead).map(|number| format!("m{number}")).collect();
        let all = names.join(": {}, ");
        let list = names.join(", ");
        let services = format!("{all}: {{}}, spare: {{start: 10 min}}, db: {{members: [{list}, spare]}}");
        let text = scenario(&services, &format!("{{crash: [{list}], for: 1 h}}"));
        assert_eq!(longest(&incidents(&text, RandomSource::Expected)["it"]), 600.0, "after {ahead} members");
    }
}

#[test]
fn impossible_voters_are_errors() {
    for (witness, size, message) in [("w", 62, "has 64 members, copies and voters"), ("w/3", 2, "has no instance `3`")]
    {
        let services = format!(
            "db: {{in: a, instances: 2, failover: {{witness: {witness}}}}}, w: {{in_each: [a, b], instances: {size}}}"
        );
        let text = scenario(&services, "{crash: db/1}") + "places: [a, b]";
        let problems = hadr::scenario::read("test.yaml", text.as_bytes()).err().expect("an error").render(false);
        assert!(problems.contains(message), "{problems}");
    }
}

#[test]
fn one_incident_has_one_random_notice_time() {
    let services = "db: {instances: 2, failover: {decided_by: on-call}}, other: {like: db}";
    let text = scenario(services, "{crash: [db/1, other/1], for: 4 h}")
        + "people: {on-call: {notice: {uniform: [1 min, 1 h]}}}";
    let noticed = |number| {
        let executed_runbooks = &incidents(&text, RandomSource::trial(1, number))["it"].operations.executed_runbooks;
        assert_eq!(executed_runbooks[0].noticed, executed_runbooks[1].noticed);
        executed_runbooks[0].noticed
    };
    assert_ne!(noticed(1), noticed(2));
}

/// These profiles need a number of copies, which a forced failover to the remote copy reduces for a while.
#[test]
fn members_take_their_copies_back_after_a_remote_promotion() {
    for product in ["aurora", "rds-multi-az", "kafka", "drbd", "lync-front-end-pool"] {
        for size in [3, 5] {
            let text = format!(
                "
hadr: 1
assume: {{server: {{mtbf: 30 h, mttr: 4 h}}, site: {{mtbf: 200 h, mttr: 4 h}}, zone: {{mtbf: 200 h}}, link: {{mtbf: 100 h, mttr: 2 h}}}}
places: {{a: {{zones: 3}}, b: {{}}}}
services: {{db: {{in: a, instances: {size}, failover: {product}, copies: b}}}}
users: {{all: {{count: 10, enter: db}}}}
study: {{year: {{trials: 1, horizon: 100 days}}}}"
            );
            let report = hadr::Study::new(&hadr::Model::parse(product, text).unwrap()).trials(0).run().unwrap();
            // Three given servers, their zones and their site are all up 63% of the time.
            let availability = report.availability("all").unwrap();
            assert!(report.unsettled.is_empty(), "{product}, {size}");
            assert!(availability > 0.63, "{product}, {size}: {availability}");
        }
    }
}

fn outage(services: &str, incident: &str) -> f64 {
    longest(&incidents(&scenario(services, incident), RandomSource::Expected)["it"])
}

#[test]
fn pacemaker_starts_its_service_unless_the_standby_runs() {
    let (failover, start) = (6.6 + 10.0 + 5.0 + 5.0, 30.0);
    for (keys, seconds) in [
        ("start: 30 s, failover: pacemaker", failover + start),
        ("start: 30 s, failover: {like: pacemaker, standby: hot}", failover),
        ("start: 30 s, standby: hot, failover: pacemaker", failover),
        ("failover: pacemaker", failover),
    ] {
        let found = outage(&format!("db: {{instances: 2, {keys}}}"), "{crash: db/1, for: 1 h}");
        assert_near!(found, seconds, Tolerance::Absolute(0.01), "{keys}");
    }
}

#[test]
fn pacemaker_waits_for_a_lost_standby_only_if_it_replicates() {
    let fencing = 6.6 + 5.0;
    for (keys, seconds) in [
        ("failover: pacemaker", fencing),
        ("stateful: false, failover: pacemaker", 0.0),
        ("stateful: false, failover: {like: pacemaker, replication: synchronous}", fencing),
        // This product replicates by itself.
        ("stateful: false, failover: sql-mirroring", 10.0),
    ] {
        let found = outage(&format!("db: {{instances: 2, {keys}}}"), "{crash: db/2, for: 1 h}");
        assert_near!(found, seconds, Tolerance::Absolute(0.01), "{keys}");
    }
}

/// The primary steps down at its next heartbeat, and `on-call` then takes 15 min.
#[test]
fn a_restarted_member_restores_no_quorum_of_group_replication() {
    for seconds in [2, 9, 20, 60] {
        let incident = format!("[{{at: 60 s, crash: db/3, for: 1 h}}, {{at: 90 s, crash: db/2, for: {seconds} s}}]");
        let found = outage("db: {instances: 3, failover: group-replication}", &incident);
        assert_near!(found, 900.5, Tolerance::Absolute(0.01), "back after {seconds} s");
    }
}

/// Two nodes without a witness have quorum only while both vote.
#[test]
fn a_windows_cluster_node_keeps_its_vote_when_only_its_service_stops() {
    let promotion = 5.0;
    for product in ["always-on", "exchange-dag"] {
        let services = format!("db: {{instances: 2, failover: {product}}}");
        assert_eq!(outage(&services, "{kill: db/1, for: 1 h}"), promotion, "{product}");
        assert_eq!(outage(&services, "{kill: db/2, for: 1 h}"), 0.0, "{product}");
        assert!(outage(&services, "{crash: db/1, for: 1 h}") >= 3600.0, "{product}");
    }
    // The process of etcd is its voter.
    assert!(
        outage("db: {instances: 2, failover: {like: etcd, restart_first: 5 s}}", "{kill: db/1, for: 1 h}") >= 3600.0
    );
}

/// It steps down 8.53 s after the second failure. The standby takes its own start time, and a heartbeat 0.5 s.
#[test]
fn pacemaker_starts_its_service_again_when_quorum_returns() {
    let incident = "[{at: 60 s, crash: db/3, for: 1 h}, {at: 90 s, crash: db/2, for: 100 s}]";
    let found = outage("db: {instances: 3, start: 30 s, stateful: false, failover: pacemaker}", incident);
    assert_near!(found, 100.0 - 8.53 + 30.0 + 0.5 + 30.0, Tolerance::Absolute(0.01));
}

/// It begins to stop once it has failed to renew its lease for 10 s.
#[test]
fn cloudnative_pg_replaces_a_primary_that_was_isolated_for_long_enough() {
    let text = "
hadr: 1
places: [n1, n2, n3]
services: {pg: {in: [n1, n2, n3], failover: cloudnative-pg}}
users: {app: {in: n2, count: 100, enter: pg}, local: {in: n1, count: 10, enter: pg}}
incidents: {blip: {cut: [n1 to n2, n1 to n3], for: 45 s}}";
    for replication in ["asynchronous", "synchronous"] {
        let is_replaced = |cut: &str| {
            let settings = [&*format!("services.pg.failover.replication={replication}"), cut];
            let report = crate::support::run_mean_times(crate::support::read(text, &settings).designs.remove(0));
            let timeline = hadr::view::timeline(&report, Some("blip"), false, false).expect("a timeline");
            timeline.contains("pg@n2/1 is primary") || timeline.contains("pg/2 is primary")
        };
        assert!(is_replaced("incidents.blip.1.for=20 s"), "{replication}");
        assert!(!is_replaced("incidents.blip.1.for=8 s"), "{replication}");
    }
}
