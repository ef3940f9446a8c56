//! A standby that starts from disk lacks the writes that the primary had not flushed.

use crate::support::{Tolerance, assert_near, figure, read, run_mean_times};
use hadr::results::{Held, Metric, Report};

const DRBD: &str = "like: drbd";
const CRASH: &str = "{crash: db/1, for: 4 h}";

fn run(failover: &str, incident: &str) -> Report {
    let text = format!(
        "
hadr: 1
services:
  db: {{instances: 2, failover: {{{failover}, flush_every: 5 s}}}}
users: {{clerks: {{count: 40, enter: db}}}}
incidents: {{it: {incident}}}
objectives: {{data: {{rpo: 0 s, after: incident it}}}}"
    );
    run_mean_times(read(&text, &[]).designs.remove(0))
}

fn lost(failover: &str, incident: &str) -> f64 {
    figure(&run(failover, incident), "it", "db", Metric::DataLost)
}

#[test]
fn a_failover_to_a_disk_loses_the_unflushed_writes() {
    assert_eq!(run(DRBD, CRASH).objectives[0].verdict, Held::Missed);
    let running = "decided_by: on-call, replication: {synchronous: {wait_for: all}}";
    assert_eq!(lost(running, CRASH), 0.0);
    for failover in [DRBD, &format!("{running}, shared_storage: true"), &format!("{running}, standby: cold")] {
        assert_eq!(lost(failover, CRASH), 5.0, "{failover}");
    }
}

#[test]
fn an_asynchronous_mirror_also_lacks_its_lag() {
    let lagging = "like: drbd, replication: {asynchronous: {lag: 10 s}}";
    assert_near!(lost(lagging, CRASH), 10.0 + 5.0, Tolerance::Absolute(1e-3));
}

#[test]
fn a_primary_that_keeps_running_loses_nothing() {
    assert_eq!(lost(DRBD, "{fail_over: db}"), 0.0);
    assert_eq!(lost(DRBD, "{crash: db/2, for: 4 h}"), 0.0);
}
