//! The assumptions of the model are listed where they apply, and their advice gives the right figure.

use crate::support::{Tolerance, assert_near, assert_says, figure, read, run_with};
use hadr::results::Metric;

const DATABASE: &str = "
hadr: 1
places: {eu: {zones: 2}}
services: {db: {instances: 2, failover: rds-multi-az}}
users: {application: {rate: 100 requests/s, enter: db}}
";

const SITES: &str = "
hadr: 1
places: [main, spare]
links: {wan: {between: [main, spare]}}
services:
  web: {in_each: [main, spare], runs_on: host}
  host: {in_each: [main, spare]}
users: {visitors: {count: 1000, enter: web@main, fallback: web@spare, via: {dns: {ttl: 30 min}}}}
";

fn listed(text: &str, settings: &[&str], path: &str) -> Option<String> {
    let assumption = run_with(text, settings).assumed.into_iter().find(|one| one.path == path)?;
    Some(format!("{}: {}", assumption.value, assumption.source))
}

#[test]
fn callers_reconnect_at_once_until_a_health_check_is_stated() {
    let entry = listed(DATABASE, &[], "services.db.failover").expect("an entry");
    assert_says(&entry, &["callers reconnect at once", "`health_check: {noticed_after: TIME}`"]);

    let stated = ["services.db.health_check={noticed_after: 5 min}"];
    assert_eq!(listed(DATABASE, &stated, "services.db.failover"), None);
    let recovery = figure(&run_with(DATABASE, &stated), "leader db/1", "application", Metric::TimeToRecover);
    assert_near!(recovery, (60.0 + 120.0) / 2.0 + 300.0, Tolerance::Absolute(0.01));
    assert_eq!(listed(DATABASE, &["services.db.failover=galera"], "services.db.failover"), None);
}

#[test]
fn a_ttl_within_one_site_leads_to_the_health_check() {
    let warnings = read(DATABASE, &["users.application.via={dns: {ttl: 5 min}}"]).warnings;
    assert_says(&warnings.render(false), &["`via` has no effect", "`health_check: {noticed_after: TTL}`"]);
}

#[test]
fn users_obey_a_ttl_only_where_dns_moves_them() {
    assert_says(&listed(SITES, &[], "users.visitors.via.dns").expect("an entry"), &["obey the TTL", "longer `ttl`"]);
    assert_eq!(listed(SITES, &["users.visitors.via=client"], "users.visitors.via.dns"), None);
    assert_eq!(listed(DATABASE, &[], "users.application.via.dns"), None);
}

#[test]
fn a_bandwidth_and_the_capacity_of_hosts_have_an_entry() {
    assert_eq!([listed(SITES, &[], "links.wan"), listed(SITES, &[], "services.host")], [None, None]);
    let limits = ["links.wan.bandwidth=1 Gbit/s", "services.host.capacity_each=4 instances"];
    assert_says(&listed(SITES, &limits, "links.wan").expect("an entry"), &["no load", "`bandwidth`"]);
    assert_says(&listed(SITES, &limits, "services.host").expect("an entry"), &["one kind of size", "`size_each`"]);
}
