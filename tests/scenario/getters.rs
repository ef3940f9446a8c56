//! Rust callers can read the keys that have no field in a released type.

use crate::support::{MustReplace, baseline, model};
use hadr::Model;
use hadr::scenario::model::{Objective, Response};

const SHOP: &str = "
hadr: 1
places: {dc: {}, branch: {count: 3}}
services:
  web: {in: dc, instances: 2, capacity_each: 100 jobs/s, needs: {cache: {then: limited}, db: {load: 10%, load_without: {cache: 80%}}}}
  cache: {in: dc}
  wiki: {in: dc, stored_on: db}
  db:
    in: dc
    instances: 2
    failover: {failback_at: Sun 03:00}
    data: {size: 2 TB, throughput: 100 MB/s}
    backups: {nightly: {every: 1 day, logs_every: 5 min, success: 90%}}
users: {orders: {rate: 50 jobs/s, enter: web, backlog: 5000 jobs}}
people: {vendor: {response: next_business_day, hours: Mon-Fri 08:00-17:00}}
maintenance: {patching: {of: web, every: 7 days, duration: 1 h, at: Sat 22:00}}
incidents: {sale: {demand: 3x, for: 1 h}}
objectives:
  back: {rto: {at_most: 1 h, hours: Mon-Fri 08:00-18:00}}
  kept: {total_loss: once in 100 years}
  recent: {write_loss: {at_most: once in 10 years, beyond: 5 min}}
  prompt: {delay: 10 min}
  headroom: {utilization: 100%}
";

#[test]
fn getters_return_what_the_file_states() {
    let scenario = baseline(SHOP).scenario;
    assert_eq!([scenario.place_count("branch"), scenario.place_count("dc")], [Some(3), None]);
    assert_eq!(scenario.load_without("web", "db", "cache").unwrap().each, 0.8);
    assert_eq!(scenario.failback_window("db"), Some("Sun 03:00".parse().unwrap()));
    assert_eq!(scenario.services["db"].data.as_ref().unwrap().size.0, 2e12);
    assert_eq!(["wiki", "db"].map(|name| scenario.services[name].stored_on()), [Some("db"), None]);
    assert_eq!(scenario.backup_success("db", "nightly"), 0.9);
    assert_eq!(scenario.log_interval("db", "nightly").unwrap().0, 300.0);
    assert_eq!(scenario.backlog_of("orders").unwrap().limit.as_ref().unwrap().most, Some(5000.0));
    assert_eq!(scenario.response("vendor"), Some(Response::NextBusinessDay));
    assert_eq!(scenario.maintenance_window("patching"), Some("Sat 22:00".parse().unwrap()));
    assert_eq!(scenario.demand_change("sale", 0).unwrap().0.0, 3.0);
    assert_eq!(scenario.hours_of("back"), Some("Mon-Fri 08:00-18:00".parse().unwrap()));
    assert_eq!(scenario.total_loss_objectives().next().unwrap().0, "kept");
    assert_eq!(scenario.write_loss_objectives().next().unwrap().1.beyond.unwrap().0, 300.0);
    assert_eq!(scenario.delay_objectives().next().unwrap().1.at_most.0, 600.0);
}

/// `capacity` builds this objective without a file, from `DEFAULT_CONFIDENCE`.
#[test]
fn a_utilization_has_the_default_confidence() {
    let Objective::Utilization(limit) = &baseline(SHOP).scenario.objectives["headroom"] else { panic!() };
    assert_eq!(limit.confidence.0, 0.95);
}

/// A work directory identifies a scenario by the digest of its JSON.
#[test]
fn new_keys_are_part_of_the_identity_of_a_scenario() {
    let json = |text: &str| serde_json::to_string(&baseline(text).scenario).unwrap();
    assert_ne!(json(SHOP), json(&SHOP.must_replace("success: 90%", "success: 80%")));
}

#[test]
fn new_keys_are_saved_with_a_model() {
    let changed = model(SHOP).set("services.db.backups.nightly.success", "80%").unwrap();
    let reread: Model = serde_json::from_str(&serde_json::to_string_pretty(&changed).unwrap()).unwrap();
    assert_eq!(reread.design().scenario.backup_success("db", "nightly"), 0.8);
}
