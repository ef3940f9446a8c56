//! The reported duration and load of failures from which instances return before a repair.

use super::designs;
use crate::support::{RunOptions, run_failures};
use hadr::results::Report;

fn failure(name: &str, keys: &str) -> Report {
    let options = RunOptions { trials: Some(0), only: Some(name.into()), threads: 1, ..RunOptions::default() };
    run_failures(designs(keys).remove(0), &options)
}

fn moves(report: &Report) -> Vec<(&str, &str, f64)> {
    let of_users = report.redistribution[0].moves.iter().filter(|moved| moved.unit == "users");
    of_users.map(|moved| (&*moved.from, &*moved.to, moved.amount.round())).collect()
}

/// One of three instances is down for a while, so a third of the 840 users move, and the others carry 420 each.
#[test]
fn the_load_table_shows_the_time_before_the_return() {
    for (db, name, event, seconds) in [
        ("replaced_after: 10 min", "instance db/1", "crash: db/1", 600.0),
        ("replaced_after: 10 min", "it", "crash: db/1, for: 2 h", 600.0),
        ("replaced_after: 10 min", "it", "crash: db/1, for: 5 min", 300.0),
        ("replaced_after: 10 min", "it", "outage: eu-a, for: 2 h", 7200.0),
        ("restart: 10 s, start: 2 min", "it", "kill: db/1, for: 2 h", 10.0),
        ("runs_on: node, restart: 2 min", "it", "kill: db/1", 120.0),
        ("runs_on: node", "it", "crash: node/1, for: 20 min", 1200.0),
        ("runs_on: node", "it", "crash: node/1", 1800.0),
    ] {
        let keys = format!(
            "places: {{eu: {{zones: 3}}}}, incidents: {{it: {{{event}}}}},
            services: {{db: {{instances: 3, {db}}}, agent: {{runs_on: node}},
                node: {{instances: 3, reschedule: kubernetes, replaced_after: 30 min}}}}"
        );
        let report = failure(name, &keys);
        let load = &report.redistribution[0];
        let ends = [report.losses[0].lasts, load.repaired_at.unwrap(), report.courses[0].down[0].2];
        assert_eq!(ends.map(f64::round), [seconds; 3], "{keys}");
        let stages = &load.pools.iter().find(|pool| pool.pool == "db").unwrap().stages;
        let points = [stages.during, stages.after.unwrap()];
        assert_eq!(points.map(|at| (at.servers_up, at.load_per_server.round())), [(2, 420.0), (3, 280.0)], "{keys}");
        assert_eq!(moves(&report), [("db/1", "db/2-3", 280.0)], "{keys}");
    }
}

#[test]
fn a_failover_that_outlasts_the_restart_is_a_move() {
    let keys =
        "services: {db: {instances: 3, restart: 10 s, failover: {promotion: 1 min}}}, incidents: {it: {kill: db/1}}";
    assert_eq!(moves(&failure("it", keys)), [("db/1", "db/2", 840.0)]);
}

#[test]
fn load_that_another_pool_carries_until_a_rescheduling_is_a_move() {
    let keys = "incidents: {it: {crash: node/1}}, services: {
        db: {members: [pod, spare]}, pod: {runs_on: node}, spare: {}, node: {instances: 2, reschedule: kubernetes}}";
    let report = failure("it", keys);
    let [("pod", "spare", _)] = moves(&report)[..] else { panic!("{:?}", moves(&report)) };
    let stages = |name| &report.redistribution[0].pools.iter().find(|pool| pool.pool == name).unwrap().stages;
    assert_eq!([stages("spare").peak.load.round(), stages("pod").during.load.round()], [840.0; 2]);
}

#[test]
fn users_who_wait_for_a_replacement_are_not_down_until_a_repair() {
    for (db, waits) in [("replaced_after: 10 min", false), ("replaced_after: 1 day", true)] {
        let report = failure("instance db/1", &format!("services: {{db: {{{db}}}}}"));
        assert_eq!(report.findings.iter().any(|finding| finding.text.contains("until the repair")), waits, "{db}");
    }
}
