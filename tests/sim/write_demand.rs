//! Writes follow demand. Each figure includes the default lag of 1 s.

use crate::support::{MustReplace, model, read, run_mean_times, study_mean_times};
use hadr::Report;

const HOUR: f64 = 3600.0;

const SHOP: &str = "
hadr: 1
places: [main, dr]
links: {wan: {between: [main, dr], bandwidth: 100 Mbit/s}}
services:
  db: {in: [main, dr], failover: {decided_by: on-call, replication: asynchronous, write_rate: 120 Mbit/s}}
users: {shop: {rate: 100 requests/s, enter: db}}
objectives: {kept: {rpo: 4 h, after: disaster}}
";
const BY_DAY: &str = "users.shop.demand={base: 10%, periods: [{hours: Mon-Fri 09:00-15:00}]}";

fn run(text: &str, settings: &[&str]) -> Report {
    run_mean_times(read(text, settings).designs.remove(0))
}

#[track_caller]
fn assert_lag(seconds: f64, hours: f64) {
    assert!((seconds - 1.0 - hours * HOUR).abs() < 0.01, "{seconds} s for {hours} h");
}

#[test]
fn a_sale_multiplies_the_writes() {
    let sale = "incidents={sale: [{at: 1 h, demand: 3x, for: 10 h}, {at: 10 h, destroy: main}]}";
    let report = run(SHOP, &["services.db.failover.write_rate=60 Mbit/s", sale]);
    assert_lag(report.objectives[0].value, 9.0 * (1.0 - 100.0 / 180.0));
    assert!(report.assumed.iter().any(|one| one.path.ends_with("write_rate") && one.source.contains("usual peak")));
}

/// The writes of six busy hours take 7.2 h, so the last of them is 1.2 h old when it arrives.
#[test]
fn the_worst_lag_comes_when_the_last_write_of_a_peak_arrives() {
    let report = run(SHOP, &[BY_DAY]);
    assert_lag(report.objectives[0].value, 1.2);
    assert_lag(report.disasters[0].services[0].worst, 1.2);
}

#[test]
fn a_peak_builds_a_lag_that_the_night_drains() {
    let loss = |demand: &str, time: &str| {
        let fire = format!("incidents={{fire: {{at: {time}, destroy: main}}}}");
        run(SHOP, &[demand, &fire, "objectives={kept: {rpo: 4 h, after: incident}}"]).objectives[0].value
    };
    assert_lag(loss(BY_DAY, "Wed 15:00"), 6.0 * (1.0 - 100.0 / 120.0));
    assert_lag(loss(BY_DAY, "Wed 23:00"), 0.0);
    // The peak has begun before the trial.
    assert_lag(loss("users.shop.demand={base: 10%, periods: [{hours: Sun 21:00-04:00}]}", "Mon 03:00"), 1.0);
}

#[test]
fn a_service_that_nobody_writes_to_keeps_its_rate() {
    let text = SHOP.must_replace("services:", "services:\n  web: {in: main}");
    let report = run(&text, &[BY_DAY, "users.shop.enter=web", "objectives.kept={rpo: 4 h, of: db, after: disaster}"]);
    assert_eq!(report.objectives[0].value, f64::INFINITY);
}

#[test]
fn a_storage_replicates_the_writes_of_the_services_on_it() {
    let erp =
        "services:\n  erp: {in: [main, dr], stored_on: db, failover: {decided_by: on-call, write_rate: 120 Mbit/s}}";
    let text = SHOP.must_replace(", write_rate: 120 Mbit/s", "").must_replace("services:", erp);
    assert_eq!(run(&text, &["users.shop.enter=erp"]).objectives[0].value, f64::INFINITY);
    assert_lag(run(&text, &["users.shop.enter=erp", BY_DAY]).objectives[0].value, 1.2);
}

#[test]
fn a_comparison_tells_an_unbounded_lag_from_the_loss_of_all_data() {
    let text = format!("{SHOP}what_if: {{fast: {{links: {{wan: {{bandwidth: 1 Gbit/s}}}}}}}}");
    let report = study_mean_times(&model(&text));
    let card = report.comparison.as_ref().expect("a comparison").designs[0].scorecard.as_ref().expect("a scorecard");
    assert!(card.objectives[0].judged(&[]).expect("a figure").is_unbounded_lag());
    assert!(hadr::results::Figure::of(card.disaster_data_loss.as_ref().expect("a row")).is_unbounded_lag());
}
