//! Where the primaries and the copies of partitions go when members leave.

use super::designs;
use crate::support::{RunOptions, assert_no_event, run_failures};
use hadr::results::{Metric, Report};
use hadr_core::event::EventKind;

/// One trial of the incident `it`; with mean times unless it has a number.
fn incident(keys: &str, trial: Option<u32>) -> Report {
    let options = RunOptions { trials: Some(0), trial, only: Some("it".into()), threads: 1, ..RunOptions::default() };
    run_failures(designs(keys).remove(0), &options)
}

/// With n(n - 1) partitions, each survivor is the second copy of one partition of the failed member.
#[test]
fn the_order_of_detection_does_not_choose_the_primary() {
    for (members, failover) in [
        (4, "like: lync-front-end-pool, witness: managed"),
        (6, "like: lync-front-end-pool, witness: managed"),
        (5, "replication: synchronous, partitions: 20"),
        (5, "detect: {noticed_after: {exponential: 20 s}}, partitions: {count: 20, copies: 3}"),
    ] {
        let keys = format!(
            "services: {{db: {{instances: {members}, failover: {{{failover}}}}}}}, incidents: {{it: {{crash: db/1, for: 1 h}}}}"
        );
        for trial in 1..=6 {
            let during = incident(&keys, Some(trial)).redistribution[0].pools[0].stages.during;
            assert_eq!(during.load_per_server.round(), 840.0 / f64::from(members - 1), "{failover}, trial {trial}");
        }
    }
}

/// The failed member has 12 partitions. One of the four others wins them all with a probability of about 4^-11.
#[test]
fn partitions_hold_independent_elections() {
    let keys = "services: {db: {instances: 5, failover: {like: etcd, partitions: 60}}}, incidents: {it: {crash: db/1}}";
    for trial in 1..=3 {
        let during = incident(keys, Some(trial)).redistribution[0].pools[0].stages.during;
        assert!(during.load_per_server.round() < 2.0 * 840.0 / 5.0, "trial {trial}");
    }
}

/// A copy takes 1 h, so the hours are the lost copies over the members that may take them, rounded up.
#[test]
fn lost_copies_are_rebuilt_evenly() {
    for (zones, count, copies, lost, hours) in [
        (1, 132, 3, "db/1", 33_u32.div_ceil(11)),
        (1, 132, 3, "db/7", 33_u32.div_ceil(11)),
        (1, 132, 2, "db/3", 22_u32.div_ceil(11)),
        (1, 60, 4, "db/3", 20_u32.div_ceil(11)),
        (1, 132, 3, "[db/1, db/2]", 66_u32.div_ceil(10)),
        (3, 48, 3, "db/1", 12_u32.div_ceil(3)),
        (3, 48, 3, "dc-a", 48_u32.div_ceil(8)),
    ] {
        let keys = format!(
            "places: {{dc: {{zones: {zones}}}}}, incidents: {{it: {{destroy: {lost}, for: 2 days}}}},
            services: {{db: {{instances: 12, data: {{size: {count} TB, throughput: 1 TB/h}}, failover: {{
                voters: managed, replication: {{synchronous: {{wait_for: all}}}},
                partitions: {{count: {count}, copies: {copies}, replaced_after: 10 min}}}}}}}}"
        );
        let report = incident(&keys, None);
        let first_day = report.timelines[0].moments.iter().filter(|(at, _)| *at < 86_400.0);
        let last = first_day.map(|(at, _)| *at).fold(0.0, f64::max);
        assert_eq!((last / 3600.0).round(), f64::from(hours), "{keys}");
    }
}

#[test]
fn a_drain_avoids_the_members_that_are_drained_with_it() {
    for (failover, at_once) in [("kafka", 2), ("{voters: managed, promotion: 0 s}", 3)] {
        let keys = format!(
            "services: {{db: {{instances: 5, failover: {failover}}}}}, incidents: {{it: {{maintain: patch}}}},
            maintenance: {{patch: {{of: db, duration: 30 min, drain: 10 min, max_unavailable: {at_once}}}}}"
        );
        let report = incident(&keys, None);
        let lines = &report.timelines[0].moments;
        assert_no_event(&report, "it", |entry| {
            entry.at == 0.0 && matches!(&entry.event.kind, EventKind::SwitchedOver { to } if to.starts_with("db/2"))
        });
        assert!(report.rows.iter().all(|row| row.metric != Metric::TimeToRecover || row.value == 0.0), "{lines:?}");
    }
}
