//! The loss of a primary together with enough replicas to acknowledge a write: the data loss of a site's destruction,
//! with and without a trial, and its annual frequency. `tests/fixtures/answers/write-quorum.txt` has other incidents.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, assert_near, baseline, model, run_mean_times};
use hadr::Study;
use hadr::results::{Held, LostData};

const TWO_AND_ONE: &str = "
hadr: 1
places: [main, dr, far]
links:
  near: {between: [main, dr], latency: 30 ms}
  long: {between: [main, far], latency: 80 ms}
  back: {between: [dr, far], latency: 80 ms}
services:
  db: {instances: {main: 2, dr: 1}, failover: {voters: managed, replication: synchronous}}
users: {staff: {count: 100, enter: db}}
objectives: {safe: {rpo: {at_most: 0 s, of: db, after: disaster}}}
";

/// The default lag of 1 s, and the latency to `dr`.
const LAG: f64 = 1.03;

#[test]
fn the_table_of_destroyed_sites_agrees_with_the_trials() {
    let generic = "voters: managed, replication: synchronous";
    let waiting = |count| format!("voters: managed, replication: {{synchronous: {{wait_for: {count}}}}}");
    let shared = |count| format!("{}, shared_storage: true", waiting(count));
    let two_and_one = "main: 2, dr: 1";
    for (instances, failover, loss) in [
        (two_and_one, generic, LAG),
        (two_and_one, &waiting("majority"), LAG),
        (two_and_one, &waiting("2"), 0.0),
        (two_and_one, &waiting("all"), 0.0),
        ("main: 1, dr: 1, far: 1", generic, 0.0),
        ("main: 2, dr: 1, far: 1", generic, LAG),
        ("main: 3, dr: 1", &waiting("2"), LAG),
        // A majority is 3 of 5.
        ("main: 2, dr: 2, far: 1", "like: etcd", 0.0),
        ("main: 3, dr: 1, far: 1", "like: etcd", LAG),
        // A majority is 2 of 3 members, but 3 of 4 voters.
        (two_and_one, "witness: managed, replication: {synchronous: {wait_for: majority}}", LAG),
        (
            two_and_one,
            "witness: managed, replication: {synchronous: {wait_for: majority}}, write_majority: voters",
            0.0,
        ),
        // A member on the primary's volume is no replica, although it is part of a majority.
        (two_and_one, &shared("1"), 0.0),
        (two_and_one, &shared("majority"), LAG),
        // Each partition has its two copies in two sites, or its three copies on all members.
        ("main: 2, dr: 2", &format!("{generic}, partitions: {{count: 4, copies: 2}}"), 0.0),
        (two_and_one, &format!("{generic}, partitions: {{count: 6, copies: 3}}"), LAG),
        (two_and_one, "like: patroni, replication: synchronous", LAG),
        (two_and_one, "like: cloudnative-pg, replication: synchronous", LAG),
        (two_and_one, "like: pg-auto-failover", LAG),
        (two_and_one, "like: mongodb", LAG),
        (two_and_one, "like: group-replication", LAG),
        (two_and_one, "like: consul", LAG),
        (two_and_one, "like: always-on", 0.0),
        (two_and_one, "like: galera", 0.0),
        (two_and_one, "like: kafka", 0.0),
    ] {
        let text = TWO_AND_ONE.replace(two_and_one, instances).replace(generic, failover);
        assert_loses(&text, loss);
    }
}

#[test]
fn member_services_acknowledge_like_instances() {
    let members = "one: {in: main}\n  two: {in: main}\n  three: {in: dr}\n  db: {members: [one, two, three],";
    let text = TWO_AND_ONE.must_replace("db: {instances: {main: 2, dr: 1},", members);
    assert_loses(&text, LAG);
    assert_loses(&text.must_replace("two: {in: main}", "two: {in: far}"), 0.0);
}

#[track_caller]
fn assert_loses(text: &str, loss: f64) {
    let report = run_mean_times(baseline(text));
    let listed = report.disasters[0].services[0].mean;
    let verdict = &report.objectives[0];
    assert_near!(listed, loss, Absolute(1e-6), "{text}");
    assert_near!(verdict.value, loss, Absolute(1e-6), "{verdict:?}: {text}");
    assert_eq!(verdict.verdict == Held::Met, loss == 0.0, "{text}");
}

/// `main` fails once a year, and the primary returns to it.
#[test]
fn each_outage_of_a_write_quorum_counts_in_the_annual_loss() {
    let text = "
hadr: 1
places: {main: {mtbf: 1 year, mttr: 10 h}, dr: {failures: {}}}
links: {wan: {between: [main, dr], failures: {}}}
services:
  db:
    instances: {main: 2, dr: 1}
    failures: {}
    failover: {voters: managed, replication: synchronous, failback: immediate}
users: {staff: {count: 100, enter: db}}
study: {year: {trials: 100}}
";
    let risk = |text: &str| {
        let report = Study::new(&model(text)).trials(0).threads(1).run().expect("a report");
        report.data_risk("db", LostData::Writes).expect("db holds data").clone()
    };
    let lost = risk(text);
    let width = lost.interval.1 - lost.interval.0;
    assert!((lost.per_year - 1.0).abs() <= width && width <= 0.3, "{lost:?}");
    assert_eq!(risk(&text.must_replace("failback:", "max_lag: 0 s, failback:")).per_year, 0.0);
}
