//! A general default gets a warning where the vendor of the product documents something else.

use crate::support::{assert_says, read};

fn warnings(product: &str, settings: &[&str]) -> String {
    let text = format!(
        "hadr: 1
places: {{east: {{zones: 3}}, west: {{}}}}
services:
  db: {{in: east, instances: 2, failover: {product}, copies: {{replica: {{in: west}}}}, backups: {{daily: {{every: 1 day}}}}}}
users: {{staff: {{count: 100, enter: db}}}}"
    );
    read(&text, settings).warnings.render(false)
}

const LAG: &str = "the lag of this copy is taken as 1 s";
const PROMOTION: &str = "the promotion of this copy is taken as 5 s";
const RETENTION: &str = "the retention of this backup is taken as 30 days";
const CORRUPTION: &str = "incidents.attack={corrupt: db}";

#[test]
fn each_contradicted_default_gets_a_warning() {
    assert_says(&warnings("azure-flexible-server", &[]), &["`azure-flexible-server` documents up to 5 min", "`lag`"]);
    for (product, expected) in [
        ("azure-flexible-server", [true, true, true]),
        ("cloud-sql", [true, true, true]),
        ("azure-sql-database", [false, true, true]),
        ("rds-multi-az", [false, true, true]),
        ("aurora", [false, true, true]),
        ("patroni", [false, false, false]),
    ] {
        let found = warnings(product, &[CORRUPTION]);
        assert_eq!([LAG, PROMOTION, RETENTION].map(|text| found.contains(text)), expected, "{product}: {found}");
    }
}

#[test]
fn a_stated_or_unused_value_gets_none() {
    let lag = "services.db.copies.replica.lag=1 s";
    for settings in [
        &[lag, "assume.promotion=5 s"][..],
        &[lag, "services.db.failover.promotion.cross_site=5 min"],
        &[lag, "services.db.copies.replica.promoted_by=nobody"],
        &[lag, "assume.promotion=5 s", CORRUPTION, "services.db.backups.daily.keep=30 days"],
        &["services.db.copies.replica.log_only=true"],
    ] {
        let found = warnings("azure-flexible-server", settings);
        assert!(!found.contains("vendor"), "{settings:?}: {found}");
    }
}

#[test]
fn a_time_across_sites_says_nothing_of_a_copy_in_the_same_site() {
    let settings = ["services.db.copies.replica.in=east", "services.db.failover.promotion.cross_site=5 min"];
    assert_says(&warnings("rds-multi-az", &settings), &[PROMOTION]);
}
