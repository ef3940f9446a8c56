//! The limits of product profiles: each appears in its situation, and in no other.

use super::{field, judge};
use crate::support::{assert_says, read};
use hadr::Report;
use hadr::results::Held;

const ZONES: &str = "
hadr: 1
places: {main: {zones: 3}}
services: {db: {instances: 3, failover: redis-sentinel}}
users: {staff: {count: 100, enter: db}}
incidents: {it: {outage: main, for: 10 min}}
objectives: {o: {rpo: 5 s, after: incident}}
";

const SITES: &str = "
hadr: 1
places: [a, b]
services: {db: {in: [a, b], failover: pacemaker}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rto: 5 min, after: site}}
";

/// The keys that the conditions of a pass name, and the messages of the limits that no key settles.
#[track_caller]
fn limits(text: &str, settings: &[&str]) -> Vec<String> {
    let report = judge(text, settings);
    let is_open = field(&report, "kind").iter().any(|kind| kind != "guessed");
    assert_eq!(report.objectives[0].verdict, if is_open { Held::Undecided } else { Held::Met }, "{settings:?}");
    let mut all = Vec::new();
    for (kind, key) in field(&report, "kind").into_iter().zip(field(&report, "key")) {
        if kind == "profile_limit" {
            all.push(key.replace("services.db.", ""));
        }
    }
    for question in report.objectives[0].open_questions().filter(|question| question.kind == "model_limit") {
        all.push(question.statement().into());
    }
    assert!(hadr_results::from_json(&hadr_results::to_json(&report)).unwrap() == report);
    all
}

fn result(report: &Report) -> (Held, f64) {
    (report.objectives[0].verdict, report.objectives[0].value)
}

#[test]
fn redis_loses_what_it_has_not_saved() {
    for incident in ["incidents.it=[{outage: main, for: 10 min}]", "incidents.it=[{kill: db/1, for: 5 s}]"] {
        assert_eq!(limits(ZONES, &[incident, "services.db.failover.flush_every=1 s"]), [""; 0]);
        assert_eq!(result(&judge(ZONES, &[incident])), (Held::Missed, 3600.0));
    }
    assert_eq!(limits(ZONES, &["objectives.o.rpo=1 h"]), [""; 0]);
    // A replica that has kept running takes over.
    let failover = "incidents.it=[{crash: db/1, for: 1 h}]";
    assert_eq!(limits(ZONES, &[failover]), [""; 0]);
    assert_eq!(limits(ZONES, &[failover, "services.db.failover.flush_every=never"]), [""; 0]);
}

#[test]
fn the_loss_of_a_cache_counts_unless_it_is_stateless() {
    let cache = "services.db.failover=elasticache";
    let stateful = "services.db.stateful=true";
    for settings in [&[cache][..], &[cache, stateful], &[cache, "objectives.o.of=db"]] {
        assert_eq!(result(&judge(ZONES, settings)), (Held::Missed, f64::INFINITY));
    }
    let stateless = read(ZONES, &[cache, "services.db.stateful=false", "objectives=null"]).designs.remove(0);
    assert_eq!(stateless.scenario.unflushed_seconds("db"), 0.0);
    let snapshots = "services.db.backups.daily={every: 24 h}";
    assert_eq!(result(&judge(ZONES, &[cache, stateful, snapshots])), (Held::Missed, 86_400.0));
}

#[test]
fn a_destroyed_primary_is_fenced_like_one_that_is_down() {
    assert_eq!(result(&judge(SITES, &["objectives.o.after=disaster"])), result(&judge(SITES, &[])));
}

#[test]
fn a_lost_site_cannot_be_fenced() {
    for after in ["objectives.o.after=site", "objectives.o.after=link", "objectives.o.after=disaster"] {
        assert_eq!(limits(SITES, &[after]), ["failover.automatic"], "{after}");
    }
    assert_eq!(limits(SITES, &["objectives.o.after=instance"]), [""; 0]);
    assert_eq!(limits(SITES, &["services.db.failover.automatic=anywhere"]), [""; 0]);
    assert_eq!(judge(SITES, &["services.db.failover.automatic=within_site"]).objectives[0].verdict, Held::Missed);
}

#[test]
fn a_lost_zone_may_take_its_fence_device_with_it() {
    let text =
        ZONES.replace("redis-sentinel", "pacemaker").replace("rpo: 5 s, after: incident", "rto: 5 min, after: zone");
    assert_eq!(limits(&text, &[]), ["failover.fencing.duration"]);
    assert_eq!(limits(&text, &["services.db.failover.automatic=within_site"]), ["failover.fencing.duration"]);
    assert_eq!(limits(&text, &["services.db.failover.fencing=30 s"]), [""; 0]);
    assert_eq!(limits(&text, &["objectives.o.after=instance"]), [""; 0]);
}

/// Six brokers lead two partitions each. After the loss of a zone, each leads three at best, and one may lead four.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn kafka_states_the_spread_of_leaders() {
    let text = "
hadr: 1
places: {main: {zones: 3}}
services: {db: {instances: 6, capacity_each: 100 users, overload: refuse, failover: kafka}}
users: {staff: {count: 300, enter: db}}
";
    assert_eq!(limits(text, &["objectives.o={rto: 70 s}"]), [""; 0]);
    assert_eq!(limits(text, &["objectives.o={utilization: 80%}"]), ["failover.partitions.balance"]);
    assert_eq!(limits(text, &["objectives.o={utilization: 80%}", "users.staff.count=230"]), [""; 0]);
}

/// A guest is back after 50 s and its start of 1 min.
#[test]
fn vsphere_states_the_loss_of_all_paths() {
    let text = "
hadr: 1
places: [a, b, c]
links: {ab: {between: [a, b]}, ac: {between: [a, c], transit: false}, bc: {between: [b, c], transit: false}}
services:
  vm: {runs_on: db, instances: 2, min_available: 2, stored_on: disks, start: 1 min, placement: {within: anywhere}}
  db: {in: [a, b], reschedule: {like: vmware-ha, needs: disks}}
  disks: {in: [a, b], failover: {like: active-passive, replication: synchronous, witness: c}}
users: {staff: {count: 100, enter: vm}}
objectives: {o: {rto: 100 s, after: service db}}
";
    assert_eq!(result(&judge(text, &[])), (Held::Missed, 110.0));
    assert_eq!(limits(text, &["objectives.o.rto=111 s"]), [""; 0]);
    assert_eq!(limits(text, &["services.db.reschedule.noticed_after=30 s"]), [""; 0]);
    assert_eq!(limits(text, &["objectives.o={rto: 5 min, after: link}"]), ["reschedule.evict_after"]);
    assert_eq!(limits(text, &["objectives.o={rto: 8 min, after: link}"]), [""; 0]);
}

#[test]
fn galera_needs_an_operator_after_a_clean_stop() {
    let text = "
hadr: 1
services: {db: {instances: 3, failover: galera}}
users: {staff: {count: 500, enter: db}}
maintenance: {power: {of: db, max_unavailable: 3, drain: 1 min, duration: 30 min}}
incidents: {it: {maintain: power}}
objectives: {o: {rto: 35 min, after: incident}}
";
    assert_eq!(limits(text, &[]), ["failover.bootstrap"]);
    assert_eq!(limits(text, &["maintenance.power.max_unavailable=1"]), [""; 0]);
    assert_eq!(judge(text, &["services.db.failover.bootstrap=manual"]).objectives[0].verdict, Held::Missed);
}

#[test]
fn a_keeper_can_hang_on_its_monitor() {
    let text = "
hadr: 1
services: {db: {instances: 2, failover: {like: pg-auto-failover, witness: monitor}}, monitor: {}}
users: {staff: {count: 500, enter: db}}
incidents: {it: [{at: 60 s, crash: monitor, for: 100 s}, {at: 90 s, crash: db/1, for: 1 h}]}
objectives: {o: {rto: 5 min}}
";
    assert_says(&limits(text, &[]).concat(), &["can hang"]);
    assert_eq!(limits(text, &["incidents=null"]), [""; 0]);
}

#[test]
fn lync_promises_no_less_than_its_vendor() {
    let text = SITES.replace("pacemaker", "lync-pool-pairing").replace("rto", "rpo");
    assert_eq!(limits(&text, &[]), ["failover.replication.batches.duration"]);
    assert_eq!(limits(&text, &["objectives.o.rpo=30 min"]), [""; 0]);
    assert_eq!(limits(&text, &["services.db.failover.replication.batches.duration=1 min"]), [""; 0]);
}

#[test]
fn a_lync_pool_failover_without_a_stated_time_is_a_condition() {
    let text = SITES.replace("pacemaker", "lync-pool-pairing");
    let within = |more: &[&str]| {
        limits(&text, &[&["objectives.o.rto.at_most=30 min", "objectives.o.rto.level=full"], more].concat())
    };
    assert_eq!(within(&[]), ["failover.promotion.duration"]);
    assert_eq!(within(&["people.on-call.act=10 min"]), [""; 0]);
    assert_eq!(within(&["services.db.failover.promotion=10 min"]), [""; 0]);
}

/// Aurora fails over in 30 s, and may take 30 s more.
#[test]
fn a_delay_is_shown_only_if_it_could_exceed_the_objective() {
    let text =
        ZONES.replace("redis-sentinel", "aurora").replace("rpo: 5 s, after: incident", "rto: 45 s, after: leader");
    assert_eq!(limits(&text, &[]), ["failover.promotion.duration"]);
    assert_eq!(limits(&text, &["services.db.failover.promotion=40 s"]), [""; 0]);
    assert_eq!(limits(&text, &["objectives.o.rto=61 s"]), [""; 0]);
}

#[test]
fn the_limits_of_the_other_profiles_have_their_situations() {
    let text = "
hadr: 1
places: {a: {zones: 2}, b: {}, c: {}}
services: {db: {in: [a, b, c]}}
users: {staff: {count: 100, enter: db, writes: 50%}}
objectives: {o: {after: incident}}
";
    for (product, sites, event, objective, expected) in [
        ("patroni", "a, b, c", "crash: [db/1, db/2]", "rto=34 s", "failed replica"),
        ("pg-auto-failover", "a, b", "kill: db/1", "rto=12 s", "restarts at once"),
        ("galera", "a, b, c", "cut: a to b", "rto=3 s", "relays"),
        ("galera", "a, b, c", "crash: db/3", "rto=7 s", "rejoins"),
        ("consul", "a, b, c", "crash: [db/2, db/3]", "rto=4 h", "autopilot"),
        ("mongodb", "a, b, c", "crash: db/1", "rto=15 s", "failover.promotion"),
        ("orchestrator", "a, b, c", "crash: db/1", "rto=1 min", "failover.detect"),
        ("aurora-global", "a, b", "outage: a", "rto=20 min", "cross_site"),
        ("aurora", "a-a, a-b", "crash: db/1", "rto=45 s", "failover.standby_serves"),
        ("azure-sql-failover-group", "a, b", "outage: a-a", "rto=5 min", "placement.within"),
        ("{like: azure-sql-failover-group, automatic: anywhere}", "a, b", "outage: a", "rto=2 h", "failover.detect"),
    ] {
        let text = text.replace("{after:", &format!("{{{}, after:", objective.replace('=', ": ")));
        let service = format!("services.db={{in: [{sites}], failover: {product}}}");
        let found = limits(&text, &[&service, &format!("incidents.it={{{event}, for: 3 h}}")]);
        assert!(found.concat().contains(expected), "{product}: {found:?}");
    }
}
