//! Where an autoscaler launches its instances, and how many servers its pool counts.

use crate::support::{read, run_mean_times};
use hadr::results::Report;

/// The fourth instance would be in the first zone. Two servers refuse 200 users, so they wait for a third.
const SHOP: &str = "
hadr: 1
places: {eu: {zones: 3}}
services:
  web:
    in: eu
    instances: 3
    capacity_each: 400 users
    overload: refuse
    autoscale: {max: 4, target: 85%}
    cost_each: $100/year
users: {shop: {count: 1000, enter: web}}
objectives: {back: {rto: 15 min, after: zone}}
";

fn report(settings: &[&str]) -> Report {
    run_mean_times(read(SHOP, settings).designs.remove(0))
}

/// The detection, 5 min to provision, and the health check.
#[test]
fn no_zone_takes_longer_than_a_launch() {
    let seconds = report(&[]).objectives[0].value;
    assert!((300.0..360.0).contains(&seconds), "{seconds}");
    let sites = ["places={eu: null, a: {}, b: {}, c: {}}", "services.web.in=[a, b, c]", "objectives.back.after=site"];
    assert_eq!(report(&sites).objectives[0].value, seconds);
}

/// The launch for `web/1` is 2 min old when its zone fails, and begins again.
#[test]
fn a_launch_whose_zone_fails_begins_again_in_another() {
    let events = "incidents.both=[{at: 1 h, crash: web/1, for: 5 h}, {at: 62 min, outage: eu-a, for: 5 h}]";
    let seconds = report(&[events, "objectives.back.after=incident"]).objectives[0].value;
    assert!((420.0..450.0).contains(&seconds), "{seconds}");
}

/// At 85%, 1,000 users need three servers, 1,300 need four, and half as many need two.
#[test]
fn a_pool_counts_the_servers_that_it_never_goes_below() {
    let night = "users.shop.demand={base: 50%, periods: [08:00-18:00]}";
    for (settings, servers) in [
        (&["users.shop.count=1000"][..], 3),
        (&["users.shop.count=1300"], 4),
        (&["users.shop.count=1300", night], 3),
        (&["users.shop.count=1300", night, "services.web.instances=1"], 2),
    ] {
        let inventory = report(settings).inventory.expect("an inventory");
        assert_eq!(inventory.servers, servers, "{settings:?}");
        assert_eq!(inventory.cost.expect("a cost").infrastructure, 100.0 * f64::from(servers));
    }
}
