//! A file that only names a product gets the figures that its vendor documents.

use crate::support::{read, run_with};
use hadr::results::Held;
use hadr_scenario::model::Failback;

const ONE_SITE: &str = "
hadr: 1
services: {db: {instances: 3, failover: kafka}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rpo: 10 s, after: site}}
";

const REPLICA: &str = "
hadr: 1
places: [west, north]
services: {db: {in: west, instances: 2, failover: azure-flexible-server, copies: {geo: {in: north}}}}
people: {on-call: {notice: 1 min, decide: 2 min}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rpo: 30 s, after: disaster}}
";

const ATTACK: &str = "
hadr: 1
services:
  db:
    instances: 2
    failover: azure-flexible-server
    backups: {daily: {every: 1 day}}
    restore: {noticed_after: 10 days, duration: 1 h}
users: {staff: {count: 100, enter: db}}
incidents: {ransomware: {at: Tue 10:00, corrupt: db}}
objectives: {o: {rpo: 14 days, after: data}}
";

/// The verdict, and the figure to the nearest second.
fn result(text: &str, settings: &[&str]) -> (Held, f64) {
    let report = run_with(text, settings);
    (report.objectives[0].verdict, report.objectives[0].value.round())
}

#[test]
fn a_replica_in_another_region_lags_by_5_minutes() {
    assert_eq!(result(REPLICA, &[]), (Held::Missed, 300.0));
}

#[test]
fn a_read_replica_is_promoted_in_5_minutes() {
    let text = REPLICA.replace("azure-flexible-server", "rds-multi-az").replace("rpo: 30 s", "rto: 4 min");
    assert_eq!(result(&text, &[]), (Held::Missed, 60.0 + 120.0 + 300.0));
}

#[test]
fn backups_have_expired_after_10_days() {
    assert_eq!(result(ATTACK, &[]), (Held::Missed, f64::INFINITY));
}

#[test]
fn a_pass_that_needs_more_than_the_shortest_retention_is_open() {
    let text = ATTACK.replace("10 days", "3 days");
    assert_eq!(result(&text, &[]).0, Held::Met);

    let text = text.replace("azure-flexible-server", "rds-multi-az");
    let report = run_with(&text, &[]);
    assert_eq!(report.objectives[0].verdict, Held::Undecided);
    let keys = Vec::from_iter(report.objectives[0].conditions.iter().flatten().map(|one| one.key.as_str()));
    assert_eq!(keys, ["services.db.backups.daily.keep"]);
    assert_eq!(result(&text, &["services.db.backups.daily.keep=7 days"]).0, Held::Met);
}

#[test]
fn a_power_failure_loses_what_is_not_saved() {
    for (product, lost) in [("kafka", 35.0), ("redis-sentinel", 3600.0), ("elasticache", f64::INFINITY)] {
        assert_eq!(result(&ONE_SITE.replace("kafka", product), &[]), (Held::Missed, lost), "{product}");
    }
}

#[test]
fn kafka_producers_wait_in_a_failover_but_not_in_a_switchover() {
    let text = ONE_SITE.replace("rpo: 10 s, after: site", "rto: 15 s");
    let (held, seconds) = result(&text, &[]);
    assert!(held == Held::Missed && (29.0..=30.0).contains(&seconds), "{seconds}");
    let planned = [
        "maintenance.patching={of: db, every: 30 days, drain: 1 min, duration: 1 h}",
        "incidents.patch=[{maintain: patching}]",
        "objectives.o.after=incident",
    ];
    assert_eq!(result(&text, &planned), (Held::Met, 0.0));
}

#[test]
fn any_vsphere_host_can_be_the_primary() {
    let text = "
hadr: 1
services: {esx: {instances: 3, reschedule: vmware-ha}, app: {runs_on: esx, start: 90 s}}
users: {staff: {count: 100, enter: app}}
objectives: {o: {rto: 2 min}}
";
    assert_eq!(result(text, &[]), (Held::Missed, 50.0 + 90.0));
}

#[test]
fn orchestrator_and_group_replication_raise_no_false_alarm() {
    let text = ONE_SITE.replace("kafka", "orchestrator").replace("rpo: 10 s, after: site", "rto: 15 min");
    assert_eq!(result(&text, &[]).0, Held::Met);
    let text = "
hadr: 1
places: [east, west]
services: {db: {instances: {east: 2, west: 1}, failover: group-replication}}
users: {staff: {count: 100, enter: db}}
objectives: {o: {rto: 5 min, after: [instance, link]}}
";
    assert_eq!(result(text, &[]).0, Held::Met);
}

const PAIR: &str = "
hadr: 1
places: [a, b]
services: {db: {in: [a, b], failover: lync-pool-pairing}}
users: {staff: {count: 100, enter: db}}
";

#[test]
fn an_isolated_cloudnative_pg_primary_stops_after_13_seconds() {
    let step_down = |settings: &[&str]| {
        let design = read(&PAIR.replace("lync-pool-pairing", "cloudnative-pg"), settings).designs.remove(0);
        design.assumed.into_iter().find(|one| one.path == "services.db.failover.step_down").map(|one| one.value)
    };
    assert_eq!(step_down(&[]).as_deref(), Some("13 s"));
    assert_eq!(step_down(&["services.db.failover.replication=synchronous"]).as_deref(), Some("13 s"));
}

#[test]
fn a_paired_pool_fails_back_unless_the_file_says_how() {
    let failback = |settings: &[&str]| {
        let design = read(PAIR, settings).designs.remove(0);
        design.scenario.services["db"].failover.as_ref().unwrap().failback.unwrap()
    };
    assert_eq!(failback(&[]), Failback::Immediate);
    assert_eq!(failback(&["services.db.failover.failback=never"]), Failback::Never);
    assert_eq!(failback(&["runbooks.home={when: {back: db}, steps: [{fail_back: db}]}"]), Failback::Never);
}

#[test]
fn a_product_that_cannot_span_regions_gets_no_pass_for_the_loss_of_one() {
    for product in ["rds-multi-az", "elasticache", "azure-sql-database", "azure-flexible-server", "cloud-sql"] {
        let text = ONE_SITE.replace("instances: 3, failover: kafka", &format!("in: [a, b], failover: {product}"));
        let held = |objective: &str| result(&text.replace("rpo: 10 s, after: site", objective), &["places=[a, b]"]).0;
        assert_eq!(held("rto: 10 min, after: site"), Held::Undecided, "{product}");
        assert_ne!(held("rpo: 1 min, after: site"), Held::Met, "{product}");
    }
}

#[test]
fn a_promotion_that_can_fail_needs_the_time_of_its_recovery() {
    let text = ONE_SITE.replace("kafka", "patroni").replace("rpo: 10 s, after: site", "rto: 10 min");
    assert_eq!(result(&text, &["services.db.failover.promotion.success=80%"]).0, Held::Undecided);
    assert_eq!(result(&text, &["services.db.failover.promotion={success: 80%, else: 5 min}"]).0, Held::Met);
}
