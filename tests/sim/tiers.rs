//! The failure of a zone takes a share of several tiers at once.

use crate::support::{Tolerance, assert_near, figure, read, run_mean_times};
use hadr::results::Metric;

const TIERS: &str = "
hadr: 1
places: {main: {zones: [a, b, c]}}
services:
  web: {instances: 3, needs: app}
  app: {instances: 3, needs: search}
  search: {instances: 3}
users: {shoppers: {rate: 9000 requests/s, enter: web}}
incidents: {it: {outage: a, for: 1 h}}
";

#[track_caller]
fn assert_down(text: &str, settings: &[&str], expected: f64) {
    let report = run_mean_times(read(text, settings).designs.remove(0));
    assert_near!(figure(&report, "it", "shoppers", Metric::Out), expected, Tolerance::Absolute(0.01));
}

#[test]
fn each_tier_loses_its_share_until_the_failure_is_detected() {
    let all_three = 9000.0 * (1.0 - 8.0 / 27.0);
    assert_down(TIERS, &[], all_three);
    assert_down(TIERS, &["services.app.health_check=none"], all_three);
    // A retry hides the failure of its own tier, but not those of the others.
    assert_down(TIERS, &["services.web.retries=1"], 9000.0 * (1.0 - 4.0 / 9.0));
}

/// Each tier has room for 6,000 requests a second, and the second gets only those that the first admits.
#[test]
fn refusals_do_not_multiply() {
    let room = ["web", "app"].map(|tier| format!("services.{tier}.capacity_each=3000 requests/s"));
    assert_down(TIERS, &[&room[0], &room[1], "assume.health_check={noticed_after: 0 s}"], 3000.0);
}

#[test]
fn calls_within_a_zone_do_not_multiply() {
    let text = "
hadr: 1
places: {main: {zones: [a, b, c]}}
services:
  web: {instances: 3, needs: app}
  app: {in_each: [a, b, c], instances: 2}
users: {shoppers: {rate: 9000 requests/s, enter: web}}
incidents: {it: {outage: a, for: 1 h}}
";
    assert_down(text, &[], 3000.0);
}
