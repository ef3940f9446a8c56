//! What a product does once a replica has been away: whether it promotes it, and whether the primary needs it.

use super::{incidents, longest};
use hadr_sim::engine::RandomSource;

const REPAIR: f64 = 8.0 * 3600.0;

/// The longest interruption in seconds. `db` has a member in each of two sites, and `w` three servers in a third.
fn outage(failover: &str, events: &str) -> f64 {
    let text = format!(
        "hadr: 1
places: [a, b, c]
services: {{db: {{in: [a, b], failover: {{{failover}}}}}, w: {{in: c, instances: 3}}}}
users: {{app: {{count: 10, enter: db}}}}
incidents: {{it: [{events}]}}"
    );
    longest(&incidents(&text, RandomSource::Expected)["it"])
}

/// The replica has been away for so many seconds when the primary fails, and returns a second later.
fn is_promoted(failover: &str, away: u32, absence: &str) -> bool {
    let events =
        format!("{{{absence}, at: {} s, for: {} s}}, {{crash: db/1, at: 1 h, for: 8 h}}", 3600 - away, away + 1);
    let seconds = outage(failover, &events);
    assert!(!(300.0..REPAIR).contains(&seconds), "{failover}, {away} s: down for {seconds} s");
    seconds < REPAIR
}

#[test]
fn a_stale_replica_is_promoted_only_within_the_limit_of_its_product() {
    const CRASH: &str = "crash: db/2";
    const CUT: &str = "cut: a to b";
    let kafka = "like: kafka, replication: asynchronous";
    let postgres = "like: pg-auto-failover, replication: asynchronous";
    let redis = "like: redis-sentinel, voters: w";
    for (failover, absence, within, beyond) in [
        // A broker leaves the in-sync set with its session of 9 s, or after replica.lag.time.max.ms.
        (kafka, CRASH, 5, 15),
        (kafka, CUT, 20, 50),
        // A standby is unhealthy after 20 s. One that reaches the monitor may lag by 16 MiB.
        (postgres, CRASH, 10, 30),
        (postgres, CUT, 100, 200),
        // Ten times down-after-milliseconds.
        (redis, CUT, 240, 360),
        (&format!("{redis}, detect: {{heartbeat: {{timeout: 5 s}}}}"), CUT, 40, 60),
        (&format!("{redis}, detect: {{heartbeat: {{timeout: 1 min}}}}"), CUT, 540, 660),
        (&format!("{redis}, detect: {{heartbeat: {{timeout: 5 s}}}}, max_lag: 10 min"), CUT, 540, 660),
        // maximum_lag_on_failover, AutoDatabaseMountDial and FastStartFailoverLagLimit.
        ("like: patroni", CRASH, 5, 20),
        ("like: exchange-dag, witness: w/1", CRASH, 10, 90),
        ("like: oracle-data-guard, witness: w/1", CRASH, 10, 60),
    ] {
        assert!(is_promoted(failover, within, absence), "{failover}: {absence}");
        for away in [beyond, 1680] {
            assert!(!is_promoted(failover, away, absence), "{failover}: {absence}, {away} s");
        }
    }
}

#[test]
fn products_without_a_limit_promote_the_best_replica_however_stale() {
    for failover in ["like: cloudnative-pg", "like: orchestrator", "like: elasticache", "like: mongodb, witness: w/1"] {
        assert!(is_promoted(failover, 1680, "crash: db/2"), "{failover}");
    }
}

#[test]
fn a_replica_that_has_caught_up_is_promoted_again() {
    for product in ["kafka", "pg-auto-failover"] {
        let events = "{crash: db/2, for: 1 h}, {crash: db/1, at: 2 h, for: 8 h}";
        assert!(outage(&format!("like: {product}, replication: asynchronous"), events) <= 54.0, "{product}");
    }
}

/// The keeper of pg_auto_failover checks for a partition only in the state `primary`, which the monitor ends 23 s after
/// the standby has failed. Only the monitor restores that state.
#[test]
fn a_primary_that_cannot_be_replaced_needs_no_monitor() {
    for (replication, drop_time) in [("synchronous", 23.0), ("asynchronous", 0.0)] {
        let failover = format!("like: pg-auto-failover, witness: w/1, replication: {replication}");
        let standby_first = "{crash: db/2, for: 2 h}, {at: 30 min, crash: w/1, for: 1 h}";
        assert_eq!(outage(&failover, standby_first), drop_time, "{replication}");
        let flapping =
            "{crash: db/2, for: 40 min}, {at: 30 min, crash: w/1, for: 5 h}, {at: 2 h, crash: db/2, for: 1 h}";
        assert_eq!(outage(&failover, flapping), drop_time, "{replication}");

        for events in [
            "{crash: w/1, for: 2 h}, {at: 30 min, crash: db/2, for: 1 h}",
            "{crash: [w/1, db/2], for: 1 h}",
            "{crash: db/2, for: 2 h}, {at: 70 s, crash: w/1, for: 1 h}",
            "{crash: db/2, for: 10 min}, {at: 1 h, crash: [w/1, db/2], for: 1 h}",
        ] {
            assert!(outage(&failover, events) > 3500.0, "{replication}: {events}");
        }
        // The monitor has never heard that the standby caught up, so it does not promote it.
        let unheard =
            "{crash: db/2, for: 40 min}, {at: 30 min, crash: w/1, for: 2 h}, {at: 2 h, crash: db/1, for: 8 h}";
        assert!(outage(&failover, unheard) >= REPAIR, "{replication}");
    }
}

/// SQL Server takes a principal offline that loses its witness after its mirror, and CloudNativePG an isolated primary.
#[test]
fn other_products_stop_in_either_order() {
    for product in ["sql-mirroring", "cloudnative-pg"] {
        let events = "{crash: db/2, for: 2 h}, {at: 30 min, crash: w/1, for: 1 h}";
        assert!(outage(&format!("like: {product}, witness: w/1"), events) > 3500.0, "{product}");
    }
}
