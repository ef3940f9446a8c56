//! An operator replaces a primary that no user can reach.

use crate::support::Tolerance::Absolute;
use crate::support::{MustReplace, assert_near, assert_no_note, figure, read, run_mean_times};
use hadr::results::{Held, Metric, Report};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;

/// The operator needs 15 min, and the promotion 10 min.
const OFFICE: &str = "
hadr: 1
places: [office, main, dr]
links:
  to main: {between: [office, main], latency: 0 s}
  to dr: {between: [office, dr], latency: 0 s}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, promotion: 10 min, replication: {asynchronous: {lag: 5 s}}}}
users: {staff: {count: 100, enter: db, in: office}}
incidents: {cut: {at: 1 h, cut: to main, for: 12 h}}
objectives: {back: {rto: 1 h, after: incident}}
";

fn report(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

/// The seconds in which any of the first users are down, up to so many seconds after the cut.
fn downtime(report: &Report, until: f64) -> f64 {
    let course = report.courses.iter().find(|course| course.when == "cut").expect("the course");
    let down = course.users[0].points.windows(2).filter(|pair| pair[0][1] > 0.0);
    down.map(|pair| pair[1][0].min(until) - pair[0][0].min(until)).sum()
}

/// Nobody can tell the old primary, so there are two until the link is back. It gets no writes, and loses only its lag.
#[test]
fn a_forced_failover_loses_the_lag_and_leaves_two_primaries() {
    let report = report(OFFICE, &[]);
    assert_near!(report.objectives[0].value, 25.0 * MINUTE, Absolute(0.01));
    assert_near!(figure(&report, "cut", "db", Metric::DataLost), 5.0, Absolute(0.01));
    assert_near!(figure(&report, "cut", "db", Metric::TwoLeaders), 12.0 * HOUR - 25.0 * MINUTE, Absolute(10.0));
}

/// The application beside the old primary has no users, and so writes nothing. Its health check adds under a minute.
#[test]
fn users_are_followed_through_their_callers() {
    let web = ["services.web={in: [main, dr], needs: db}", "users.staff.enter=web"];
    let both = report(OFFICE, &web);
    assert_near!(both.objectives[0].value, 25.5 * MINUTE, Absolute(30.0_f64.next_up()));
    assert_near!(figure(&both, "cut", "db", Metric::DataLost), 5.0, Absolute(0.01));

    // A failover would give nobody a way to the database.
    let only_main = report(OFFICE, &[web[0], web[1], "services.web.in=main"]);
    assert_near!(only_main.objectives[0].value, 12.0 * HOUR, Absolute(MINUTE));
    assert_eq!(figure(&only_main, "cut", "db", Metric::DataLost), 0.0);
}

#[test]
fn a_primary_that_some_user_reaches_stays() {
    for users in ["users.local={count: 1, enter: db, in: main}", "users.anywhere={count: 1, enter: db}"] {
        let report = report(OFFICE, &[users]);
        assert_near!(report.objectives[0].value, 12.0 * HOUR, Absolute(0.01));
        assert_eq!(figure(&report, "cut", "db", Metric::TwoLeaders), 0.0);
    }
}

#[test]
fn a_cut_that_ends_before_the_decision_changes_nothing() {
    let report = report(OFFICE, &["incidents.cut.1.for=12 min"]);
    assert_near!(report.objectives[0].value, 12.0 * MINUTE, Absolute(0.01));
    assert_eq!(figure(&report, "cut", "db", Metric::DataLost), 0.0);
}

/// The second member is as cut off as the primary, with which it has quorum.
#[test]
fn forced_by_promotes_the_member_that_users_reach() {
    let text = OFFICE.must_replace("in: [main, dr]", "in: [main, main, dr]").must_replace("decided_by", "forced_by");
    assert_near!(report(&text, &[]).objectives[0].value, 25.0 * MINUTE, Absolute(0.01));
    let sharded = report(&text, &["services.db.failover.partitions=3"]);
    assert_near!(sharded.objectives[0].value, 25.0 * MINUTE, Absolute(0.01));
}

/// The sites still reach each other, so the order is a switchover. The failback waits for the link, and takes 10 min.
#[test]
fn a_switchover_loses_nothing_and_is_not_undone_meanwhile() {
    let no_transit = ["links.to dr.transit=false", "links.across={between: [main, dr], transit: false}"];
    let runbook = "runbooks.home={when: {back: db}, by: on-call, steps: [{fail_back: db}]}";
    for failback in ["services.db.failover.failback=immediate", runbook] {
        let report = report(OFFICE, &[no_transit[0], no_transit[1], failback]);
        assert_eq!(figure(&report, "cut", "db", Metric::DataLost), 0.0);
        assert_eq!(figure(&report, "cut", "db", Metric::TwoLeaders), 0.0);
        assert_near!(downtime(&report, f64::INFINITY), (25.0 + 10.0) * MINUTE, Absolute(1.0));
    }
}

/// The majority and the primary are in east, and all users in west. The operator needs 15 min, and the promotion 2 min.
const PLANT: &str = "
hadr: 1
places: [east, west]
links: {wan: {between: [east, west]}}
services:
  tie: {in: east}
  arbiters: {instances: {east: 2, west: 1}}
  db:
    instances: {east: 2, west: 1}
    failover: {RULES, forced_by: on-call, promotion: 2 min}
users: {plant: {count: 100, in: west, enter: db}}
incidents: {cut: {cut: wan, for: 4 h}}
objectives: {back: {rto: 20 min, after: incident}}
";

#[track_caller]
fn assert_holds(rules: &str, settings: &[&str]) -> Report {
    let report = report(&PLANT.must_replace("RULES", rules), settings);
    let during_cut = downtime(&report, 4.0 * HOUR);
    assert!((during_cut - 17.0 * MINUTE).abs() < 1.0, "{rules}: down for {during_cut} s of the cut");
    // A failback is another promotion.
    let in_all = downtime(&report, f64::INFINITY);
    assert!(in_all < 25.0 * MINUTE, "{rules}: down for {in_all} s");
    let split_brain = figure(&report, "cut", "db", Metric::TwoLeaders);
    assert!(split_brain < 4.0 * HOUR - 16.0 * MINUTE, "{rules}: two primaries for {split_brain} s");
    report
}

/// The old primary has no users, so only the lag of 1 s is lost.
#[test]
fn a_forced_quorum_holds_with_any_voters() {
    let lease = "voters: tie, detect: {lease: {ttl: 30 s, renew: 10 s}}";
    let dynamic_lease = format!("{lease}, dynamic_quorum: true");
    for voters in [
        "quorum: majority",
        "witness: tie",
        "witness: managed",
        "voters: managed",
        "voters: arbiters",
        "voters: tie",
        lease,
        dynamic_lease.as_str(),
        "dynamic_quorum: true",
        "membership: shrinking",
        "automatic: within_site",
        "partitions: {count: 5, copies: 2}",
        "partitions: {count: 5, copies: 3, passive_in: west}",
    ] {
        let report = assert_holds(&format!("replication: asynchronous, {voters}"), &[]);
        let lost = figure(&report, "cut", "db", Metric::DataLost);
        assert!((lost - 1.0).abs() < 0.1, "{voters}: {lost} s lost");
    }
}

#[test]
fn a_forced_quorum_holds_for_partitions_on_several_members() {
    let rules = "replication: asynchronous, partitions: {count: 12, copies: 3, passive_in: west}";
    assert_holds(rules, &["services.db.instances={east: 3, west: 2}"]);
}

/// The side with quorum powers off the member in west, which leaves the operator nothing to promote.
#[test]
fn a_fenced_member_is_not_forced() {
    for rules in ["like: pacemaker", "replication: asynchronous, fencing: {duration: 5 s}"] {
        let report = report(&PLANT.must_replace("RULES", rules), &[]);
        assert_near!(downtime(&report, 4.0 * HOUR), 4.0 * HOUR, Absolute(0.01));
        assert_near!(report.objectives[0].value, 4.0 * HOUR, Absolute(1.0));
        assert_eq!(figure(&report, "cut", "db", Metric::DataLost), 0.0, "{rules}");
        assert_eq!(figure(&report, "cut", "db", Metric::TwoLeaders), 0.0, "{rules}");
    }
}

/// With three nodes, pg_auto_failover sets `number_sync_standbys` to 1, so a commit waits for a standby. A second
/// member in west is one.
#[test]
fn a_forced_primary_still_needs_its_synchronous_standby() {
    let alone = report(&PLANT.must_replace("RULES", "like: pg-auto-failover"), &[]);
    assert_near!(downtime(&alone, 4.0 * HOUR), 4.0 * HOUR, Absolute(0.01));
    assert_near!(alone.objectives[0].value, 4.0 * HOUR, Absolute(1.0));
    assert_holds("like: pg-auto-failover", &["services.db.instances={east: 3, west: 2}"]);
}

/// Each member has the only replica of one partition. The operator brings back only the partition in west.
#[test]
fn a_forced_quorum_restores_no_partition_without_a_replica() {
    let rules = "replication: asynchronous, partitions: {count: 3, copies: 1}";
    let report = report(&PLANT.must_replace("RULES", rules), &[]);
    let course = report.courses.iter().find(|course| course.when == "cut").expect("the course");
    let down_at = |time: f64| course.users[0].points.iter().rfind(|point| point[0] <= time).expect("a point")[1];
    for time in [18.0 * MINUTE, 4.0 * HOUR - 1.0] {
        let share = down_at(time) / down_at(10.0 * MINUTE);
        assert!((share - 2.0 / 3.0).abs() < 1e-3, "{share} of the users are down after {time} s");
    }
    assert_near!(report.objectives[0].value, 4.0 * HOUR, Absolute(1.0));
    assert_eq!(figure(&report, "cut", "db", Metric::DataLost), 0.0);
}

/// Absent are the profiles that need no operator here (`active-passive`, `keepalived`), that serve meanwhile
/// (`lync-pool-pairing`), and that stay down (`pacemaker`, `pg-auto-failover`), which have their own tests.
#[test]
fn a_forced_quorum_holds_in_each_profile() {
    for profile in [
        "patroni",
        "cloudnative-pg",
        "sql-mirroring",
        "always-on",
        "exchange-dag",
        "azure-sql-failover-group",
        "oracle-data-guard",
        "lync-front-end-pool",
        "etcd",
        "consul",
        "mongodb",
        "redis-sentinel, voters: arbiters",
        "group-replication",
        "galera",
        "orchestrator",
        "aurora",
        "aurora-global",
        "rds-multi-az",
        "elasticache",
        "azure-sql-database",
        "azure-flexible-server",
        "cloud-sql",
        "drbd",
        "kafka",
    ] {
        assert_holds(&format!("like: {profile}"), &[]);
    }
}

/// The failover takes 25 min, and the failback 10 min.
#[test]
fn a_pass_says_if_its_interruptions_add_up_to_more_than_the_limit() {
    let met = |limit: &str| {
        let text = OFFICE.must_replace("rto: 1 h", limit);
        let report = report(&text, &["services.db.failover.failback=immediate", "people.on-call.decide=10 min"]);
        assert_eq!(report.objectives[0].verdict, Held::Met);
        report
    };
    let exceeded = met("rto: 30 min").objectives.remove(0).note.expect("a note");
    assert!(exceeded.contains("2 of them add up to 35 min for staff"), "{exceeded}");
    assert_no_note(&met("rto: 36 min"), &["repeated_interruptions"]);
}

/// The cut keeps the branches from `hq`, which `dr` still reaches. The operator needs 30 min, and the promotion 5 min.
const BANK: &str = "
hadr: 1
places: [hq, dr, branches]
links:
  metro: {between: [hq, dr], transit: false}
  to hq: {between: [branches, hq], transit: false}
  to dr: {between: [branches, dr], transit: false}
people: {ops: {notice: 10 min, decide: 20 min}}
services:
  core: {instances: {hq: 2, dr: 1}, failover: {forced_by: ops, promotion: 5 min, replication: asynchronous}}
  CARDS
users:
  tellers: {count: 600, in: branches, enter: core}
  desk: {count: 50, in: branches, enter: cards}
incidents: {cut: {cut: to hq, for: 8 h}}
objectives: {back: {rto: 45 min, of: tellers, after: incident}}
";

const IDLE_CALLERS: [&str; 5] = [
    "cards: {in: hq, needs: core, failover: {}, copies: {dr: {promoted_by: nobody}}}",
    "cards: {instances: {hq: 2, dr: 1}, needs: core, failover: {}}",
    "cards: {instances: {hq: 2, dr: 1}, needs: core, failover: {partitions: {count: 4, copies: 3, passive_in: dr}}}",
    "cards: {members: [first, spare]}\n  first: {in: hq, needs: core}\n  spare: {in: dr, needs: core, start: 9 min}",
    "cards: {members: [first, second]}\n  first: {in: branches}\n  second: {in: dr, needs: core}",
];

#[test]
fn an_idle_caller_keeps_no_primary() {
    let guest = "cards: {runs_on: hosts, in: [hq, dr], instances: 1, needs: core}\n  \
                 hosts: {in: [hq, dr], reschedule: {like: vmware-ha, noticed_after: 18 s}}";
    for cards in IDLE_CALLERS.into_iter().chain([guest]) {
        let recovery = report(&BANK.must_replace("CARDS", cards), &[]).objectives[0].value;
        assert!((recovery - 35.0 * MINUTE).abs() < 1.0, "{cards}: {recovery} s");
    }
}

/// The tellers are down for the failover, and for one failback of 5 min after the cut.
#[test]
fn no_failback_is_made_for_an_idle_caller() {
    let report = report(&BANK.must_replace("CARDS", IDLE_CALLERS[0]), &["services.core.failover.failback=immediate"]);
    let course = report.courses.iter().find(|course| course.when == "cut").expect("the course");
    let outages = |points: &[[f64; 3]]| points.windows(2).filter(|pair| pair[0][1] == 0.0 && pair[1][1] > 0.0).count();
    assert!(course.users.iter().all(|users| outages(&users.points) <= 2));
    assert_near!(report.objectives[0].value, 35.0 * MINUTE, Absolute(1.0));
}

#[test]
fn a_caller_that_serves_or_takes_over_keeps_the_primary() {
    for cards in [
        "cards: {in: [hq, dr], needs: core}",
        "cards: {in: hq, needs: core, failover: {}, copies: dr}",
        "cards: {in: [hq, dr], needs: core, failover: {decided_by: ops, promotion: 20 min}}",
        "cards: {members: [first, second]}\n  first: {in: hq, needs: core}\n  second: {in: dr, needs: core}",
    ] {
        let recovery = report(&BANK.must_replace("CARDS", cards), &[]).objectives[0].value;
        assert!((recovery - 8.0 * HOUR).abs() < MINUTE, "{cards}: {recovery} s");
    }
}

/// From the cut on, only callers in `side` reach the primary in `hq`. The operator replaces it after 35 min.
const SIDE_DOOR: &str = "
hadr: 1
places: [hq, dr, side, branches]
links:
  metro: {between: [hq, dr], transit: false}
  to hq: {between: [branches, hq], transit: false}
  to dr: {between: [branches, dr], transit: false}
  to side: {between: [branches, side], transit: false}
  side to hq: {between: [side, hq], transit: false}
  side to dr: {between: [side, dr], transit: false}
people: {ops: {notice: 10 min, decide: 20 min}}
services:
  core: {in: [hq, dr], failover: {decided_by: ops, promotion: 5 min, replication: asynchronous}}
  CARDS
users:
  tellers: {count: 600, in: branches, enter: core}
  desk: {count: 50, in: branches, enter: cards}
incidents: {cut: {cut: [to hq, metro], for: 6 h}}
";

/// Only the lag of 1 s is lost, and not the 35 min until callers in `side` would use the new primary.
#[test]
fn an_idle_caller_writes_nothing_to_an_isolated_primary() {
    for cards in [
        "cards: {in: dr, needs: core, failover: {}, copies: {side: {promoted_by: nobody}}}",
        "cards: {members: [first, second]}\n  first: {in: branches}\n  second: {in: side, needs: core}",
    ] {
        let report = report(&SIDE_DOOR.must_replace("CARDS", cards), &[]);
        assert_near!(figure(&report, "cut", "core", Metric::DataLost), 1.0, Absolute(0.1));
    }
}

/// `second` never reaches the new primary. It serves for the 2 h in which `first` is down, and those writes are lost.
#[test]
fn a_caller_writes_to_an_isolated_primary_while_it_serves() {
    let cards = "cards: {members: [first, second]}\n  first: {in: branches}\n  second: {in: side, needs: core}";
    let events = "[{at: 1 h, cut: [to hq, metro, side to dr], for: 6 h}, {at: 3 h, crash: first, for: 2 h}]";
    let text = SIDE_DOOR.must_replace("CARDS", cards).must_replace("{cut: [to hq, metro], for: 6 h}", events);
    assert_near!(figure(&report(&text, &[]), "cut", "core", Metric::DataLost), 2.0 * HOUR + 1.0, Absolute(0.1));
}
