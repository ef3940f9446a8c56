//! A profile replaces the general defaults for which the vendor of its product documents something else.

use crate::support::read;
use hadr_scenario::query::promotion::copy_promotion;

/// The lag and the promotion time of the copy in seconds, and the retention of the backup in days.
fn values(product: &str, settings: &[&str]) -> [f64; 3] {
    let text = format!(
        "hadr: 1
places: {{east: {{zones: 3}}, west: {{}}}}
services:
  db:
    in: east
    instances: 2
    failover: {product}
    copies: {{replica: {{in: west}}}}
    backups: {{daily: {{every: 1 day}}}}
users: {{staff: {{count: 100, enter: db}}}}"
    );
    let scenario = read(&text, settings).designs.remove(0).scenario;
    let db = &scenario.services["db"];
    [db.copies["replica"].lag.mean(), copy_promotion(&scenario, db).mean(), db.backups["daily"].keep.0 / 86_400.0]
}

#[test]
fn each_product_has_the_values_of_its_vendor() {
    for (product, expected) in [
        ("azure-flexible-server", [300.0, 180.0, 7.0]),
        ("cloud-sql", [300.0, 300.0, 7.0]),
        ("azure-sql-database", [1.0, 60.0, 7.0]),
        ("rds-multi-az", [1.0, 300.0, 7.0]),
        ("aurora", [1.0, 300.0, 7.0]),
        ("patroni", [1.0, 5.0, 30.0]),
    ] {
        assert_eq!(values(product, &[]), expected, "{product}");
    }
}

#[test]
fn a_stated_value_wins() {
    let stated =
        ["services.db.copies.replica.lag=1 s", "assume.promotion=5 s", "services.db.backups.daily.keep=30 days"];
    assert_eq!(values("azure-flexible-server", &stated), [1.0, 5.0, 30.0]);
}

#[test]
fn a_copy_in_the_same_site_keeps_the_general_lag() {
    assert_eq!(values("cloud-sql", &["services.db.copies.replica.in=east"]), [1.0, 300.0, 7.0]);
}

#[test]
fn a_backup_is_kept_for_at_least_two_intervals() {
    assert_eq!(values("aurora", &["services.db.backups.daily.every=7 days"])[2], 14.0);
}
