//! What a replica holds in the middle of its catch-up, and which services have data to lose.

use crate::support::Tolerance::Absolute;
use crate::support::{assert_near, read, run_mean_times};

const HOUR: f64 = 3600.0;

/// The replica has missed 10 h, and has done 54 of the 60 min of its catch-up.
const MIRROR: &str = "
hadr: 1
services:
  db: {instances: 2, failover: {like: sql-mirroring, resync_per_hour: 6 min}}
users: {clerks: {count: 100, enter: db}}
incidents: {late loss: [{at: 1 h, crash: db/2, for: 10 h}, {at: 11 h 54 min, destroy: db/1, for: 8 h}]}
objectives: {kept: {rpo: 2 h, after: incident}}
";

/// The link carries twice the write rate, so 9 h after a cut of 10 h, 1 h of the 19 h has yet to be sent.
const ARRAY: &str = "
hadr: 1
places: [a, b]
links: {wan: {between: [a, b], bandwidth: 100 Mbit/s}}
services:
  san: {in: [a, b], failover: {decided_by: on-call, replication: {asynchronous: {lag: 0 s}}, write_rate: 50 Mbit/s}}
  erp: {in: a, stored_on: san}
users: {clerks: {count: 100, enter: erp}}
incidents: {late loss: [{at: 1 h, cut: wan, for: 10 h}, {at: 20 h, destroy: a}]}
objectives: {kept: {rpo: 2 h, after: incident, of: san}}
";

#[track_caller]
fn assert_loses(text: &str, settings: &[&str], hours: f64) {
    let lost = run_mean_times(read(text, settings).designs.remove(0)).objectives[0].value;
    // Writes wait for some seconds until the replica is dropped.
    assert_near!(lost, hours * HOUR, Absolute(30.0), "{settings:?}");
}

#[test]
fn a_log_is_applied_in_order() {
    assert_loses(MIRROR, &[], 1.0);
}

#[test]
fn blocks_and_snapshots_are_of_no_use_until_all_have_arrived() {
    for setting in [
        "services.db.failover.like=drbd",
        "services.db.failover.like=redis-sentinel",
        "services.db.failover.resync_in_order=false",
        "services.erp={stored_on: db}",
    ] {
        assert_loses(MIRROR, &[setting], 10.9);
    }
}

#[test]
fn a_storage_gains_nothing_from_a_part_of_a_transfer() {
    let copy = ["services.san.in=a", "services.san.copies={dr: {in: b, lag: 0 s}}"];
    for layout in [&[][..], &copy] {
        assert_loses(ARRAY, layout, 19.0);
        assert_loses(ARRAY, &[layout, &["services.san.failover.resync_in_order=true"]].concat(), 1.0);
        let later = "incidents={it: [{at: 1 h, cut: wan, for: 10 h}, {at: 22 h, destroy: a}], late loss: null}";
        assert_loses(ARRAY, &[layout, &[later]].concat(), 0.0);
    }
}

#[test]
fn a_stateless_service_loses_no_data() {
    let text = "
hadr: 1
places: [a, b]
links: {wan: {between: [a, b], bandwidth: 100 Mbit/s}}
services:
  cache: {in: [a, b], stateful: false, failover: {voters: managed, replication: {asynchronous: {lag: 1 h}}}}
  db: {in: [a, b], needs: cache, failover: {voters: managed, replication: synchronous}}
users: {clerks: {count: 100, enter: db}}
objectives: {kept: {rpo: 0 s}}
";
    for setting in [
        "objectives.kept.after=site",
        "objectives.kept.after=disaster",
        "services.cache.failover.write_rate=200 Mbit/s",
    ] {
        assert_loses(text, &[setting], 0.0);
    }
    assert_loses(text, &["services.cache.stateful=true"], 1.0);
}
