//! The templates of `hadr init` for common designs, against arithmetic with mean times.

use crate::support::{Tolerance, assert_near, assert_says, figure, hadr, read, read_text, run_with};
use hadr::Model;
use hadr::results::{Metric, Report};

const MINUTE: f64 = 60.0;
const HOUR: f64 = 3600.0;
/// A Windows cluster waits half a heartbeat and its timeout.
const WINDOWS_DETECTION: f64 = 0.5 + 20.0;
/// DNS routes to a started pool after three health checks, 30 s apart, of which the first is half an interval away.
const DNS_CHECKS: f64 = 15.0 + 2.0 * 30.0;

fn template(name: &str) -> String {
    hadr(&format!("init {name} -o -")).exits(0).stdout
}

fn simulate(name: &str, settings: &[&str]) -> Report {
    run_with(&template(name), settings)
}

#[track_caller]
fn assert_recovery(report: &Report, when: &str, users: &str, seconds: f64) {
    assert_near!(figure(report, when, users, Metric::TimeToRecover), seconds, Tolerance::Absolute(0.01), "{when}");
}

#[track_caller]
fn assert_loss(report: &Report, when: &str, service: &str, seconds: f64) {
    assert_near!(figure(report, when, service, Metric::DataLost), seconds, Tolerance::Absolute(0.01), "{when}");
}

#[track_caller]
fn assert_load(report: &Report, when: &str, pool: &str, each: f64) {
    assert_near!(figure(report, when, pool, Metric::PeakLoad), each, Tolerance::Absolute(0.01), "{when}");
}

#[test]
fn an_availability_group_waits_for_the_dba_and_the_listener_only_across_sites() {
    let report = simulate("availability-group", &[]);
    let promotion = 5.0;
    assert_recovery(&report, "leader sql/1", "application", WINDOWS_DETECTION + promotion);
    assert_loss(&report, "leader sql/1", "sql", 0.0);
    let (dba, ttl) = ((5.0 + 25.0 + 10.0) * MINUTE, 5.0 * MINUTE);
    assert_recovery(&report, "disaster main", "application", dba + promotion + ttl);
    assert_loss(&report, "disaster main", "sql", 5.0);
}

#[test]
fn a_shared_disk_cluster_starts_its_service_and_depends_on_its_san() {
    let report = simulate("shared-disk", &[]);
    let (start, promotion) = (90.0, 5.0);
    assert_recovery(&report, "leader sql/1", "application", WINDOWS_DETECTION + start + promotion);
    assert_loss(&report, "leader sql/1", "sql", 0.0);
    assert_recovery(&report, "instance san/1", "application", 4.0 * HOUR);
}

#[test]
fn log_shipping_loses_both_intervals() {
    let report = simulate("log-shipping", &[]);
    let database = (5.0 + 25.0 + 20.0) * MINUTE;
    assert_recovery(&report, "leader sql/1", "staff", database);
    let (start, ttl) = (10.0 * MINUTE, 5.0 * MINUTE);
    assert_recovery(&report, "disaster main", "staff", database + start + DNS_CHECKS + ttl);
    assert_loss(&report, "disaster main", "sql", (15.0 / 2.0 + 15.0) * MINUTE);
}

#[test]
fn data_guard_survives_its_site_without_a_dba_only_if_the_observer_does() {
    let report = simulate("data-guard", &[]);
    let (detection, promotion) = (0.5 + 30.0, 30.0);
    assert_recovery(&report, "disaster main", "application", detection + promotion);
    assert_loss(&report, "disaster main", "oracle", 0.0);
    let report = simulate("data-guard", &["services.observer.in=main"]);
    assert_recovery(&report, "disaster main", "application", (5.0 + 15.0 + 10.0) * MINUTE + promotion);
}

#[test]
fn sap_hana_starts_the_dr_servers_after_the_takeover() {
    let report = simulate("sap-hana", &[]);
    let (detection, fencing, takeover) = (6.6, 10.0 + 5.0, 3.0 * MINUTE);
    assert_recovery(&report, "leader hana/1", "staff", detection + fencing + takeover);
    assert_loss(&report, "leader hana/1", "hana", 0.0);
    let (basis, start, ttl) = ((5.0 + 25.0 + 10.0) * MINUTE, 15.0 * MINUTE, 5.0 * MINUTE);
    assert_recovery(&report, "disaster main", "staff", basis + takeover + start + DNS_CHECKS + ttl);
    assert_loss(&report, "disaster main", "hana", MINUTE);
}

#[test]
fn an_exchange_dag_moves_all_mailboxes_to_one_site() {
    let report = simulate("exchange-dag", &[]);
    let mount = 5.0;
    assert_recovery(&report, "site lisbon", "staff", WINDOWS_DETECTION + mount);
    assert_loss(&report, "site lisbon", "mailbox", 5.0);
    assert_load(&report, "site lisbon", "mailbox", 12_000.0 / 2.0);
}

#[test]
fn a_stretched_cluster_restarts_its_vms_after_a_host_a_site_or_the_interconnect_fails() {
    let report = simulate("stretched-cluster", &[]);
    let (host_detection, storage_failover, start) = (15.0, 0.5 + 10.0 + 5.0, 3.0 * MINUTE);
    assert_recovery(&report, "instance esxi/1", "staff", host_detection + start);
    assert_recovery(&report, "link interconnect", "staff", host_detection + start);
    assert_recovery(&report, "disaster site-a", "staff", storage_failover + start);
    assert_loss(&report, "disaster site-a", "vm", 0.0);
}

#[test]
fn replicated_vms_boot_tier_by_tier() {
    let report = simulate("replicated-vms", &[]);
    let (host_detection, slowest_start) = (15.0, 10.0 * MINUTE);
    assert_recovery(&report, "instance host@prod/1", "staff", host_detection + slowest_start);
    let (decision, storage, tiers, ttl) = (5.0 + 25.0, 10.0, 10.0 + 10.0 + 5.0, 5.0);
    assert_recovery(&report, "disaster prod", "staff", (decision + storage + tiers + ttl) * MINUTE + DNS_CHECKS);
    assert_loss(&report, "disaster prod", "db@dr", (5.0 / 2.0 + 1.0) * MINUTE);
    assert_recovery(&report, "leader storage/1", "staff", (decision + storage + tiers + ttl) * MINUTE + DNS_CHECKS);
    // Users stay in `dr` until the failback, during which their DNS record changes.
    let timeline = hadr("run src/hadr/cli/templates/replicated-vms.yaml --timeline 'site prod'").exits(0).stdout;
    assert_says(&timeline, &[&format!("failback: down for {} min", storage + tiers)]);
}

#[test]
fn a_pilot_light_starts_its_servers_after_the_promotion() {
    let report = simulate("pilot-light", &[]);
    let reconnection = 60.0;
    assert_recovery(&report, "leader database/1", "customers", (60.0 + 120.0) / 2.0 + reconnection);
    let (decision, promotion, start, ttl) = (5.0 + 10.0, 10.0, 10.0, 1.0);
    // Servers that start after the promotion have no old address.
    assert_recovery(&report, "disaster east", "customers", (decision + promotion + start + ttl) * MINUTE + DNS_CHECKS);
    assert_loss(&report, "disaster east", "database", 30.0);
    assert_load(&report, "disaster east", "web@west", 1500.0 / 4.0);
}

#[test]
fn writable_copies_wait_only_for_dns_and_lose_only_their_lag() {
    let report = simulate("active-active", &[]);
    let (dns_detection, ttl) = (15.0 + 2.0 * 30.0 + 4.0, 30.0);
    for (region, other) in [("east", "west"), ("west", "east")] {
        let when = format!("disaster {region}");
        assert_recovery(&report, &when, &format!("{region} users"), dns_detection + ttl);
        assert_loss(&report, &when, &format!("table@{region}"), 1.0);
        assert_load(&report, &when, &format!("api@{other}"), 1000.0 / 4.0);
    }
}

#[test]
fn the_names_of_several_writers_lead_to_their_template() {
    for name in ["active-active", "multi-master", "DynamoDB", "cosmos-db"] {
        let text = format!("hadr: 1\nservices: {{table: {{instances: 2, failover: {{like: {name}}}}}}}");
        let error = Model::parse("table.yaml", text).err().expect("no such profile");
        assert_says(&error.to_string(), &["`hadr init active-active`"]);
    }
}

/// Users who went straight to the other copy would skip the operator's order.
#[test]
fn copies_that_wait_for_an_operator_are_not_one_data_set() {
    let warnings = read(&template("active-active"), &["services.table.failover.automatic=never"]).warnings;
    assert_says(&warnings.render(false), &["users fall back from `table@east` to `table@west`"]);
}

#[test]
fn ransomware_loses_the_age_of_the_backup_and_the_time_until_its_detection() {
    let report = simulate("ransomware", &[]);
    let (decision, copying, validation) = ((30.0 + 210.0) * MINUTE, 1.8e12 / 250e6, 2.0 * HOUR);
    assert_recovery(&report, "ransomware of erp", "staff", decision + copying + validation);
    assert_loss(&report, "ransomware of erp", "erp", (24.0 / 2.0 + 4.0) * HOUR);
}

#[test]
fn kafka_moves_the_load_of_a_zone_to_four_brokers() {
    let report = simulate("kafka", &[]);
    let session_timeout = 9.0;
    assert_recovery(&report, "zone region-a", "producers", session_timeout);
    assert_loss(&report, "zone region-a", "broker", 0.0);
    assert_load(&report, "zone region-a", "broker", 30_000.0 / 4.0);
}

#[test]
fn the_list_and_the_manual_have_every_template_and_the_names_of_the_products() {
    let list = hadr("init --list").exits(0).stdout;
    let manual = read_text("docs/templates.md");
    for name in list.lines().filter_map(|line| line.split(' ').next()) {
        assert_says(&manual, &[&format!("| [`{name}`](")]);
    }
    let products = [
        "Always On",
        "FCI",
        "log shipping",
        "Data Guard",
        "HANA",
        "DAG",
        "vSAN",
        "Metro Storage Cluster",
        "SRM",
        "Azure Site Recovery",
        "Zerto",
        "AWS",
        "DynamoDB",
        "Kafka",
    ];
    assert_says(&list, &products);
    assert_says(&manual, &products);
}

#[test]
fn every_template_asks_a_question() {
    let list = hadr("init --list").exits(0).stdout;
    let names: Vec<&str> = list.lines().filter_map(|line| line.split(' ').next()).collect();
    assert!(names.contains(&"two-regions"), "{list}");
    for name in names {
        let model = Model::parse(name, hadr(&format!("init {name} -o -")).exits(0).stdout).expect("a valid template");
        let question = &model.design().scenario.question;
        assert!(question.as_ref().is_some_and(|question| question.ends_with('?')), "{name}: {question:?}");
    }
}
