//! Downtime costs in proportion to the demand that it meets.

use super::estimate;
use crate::support::Tolerance::Relative;
use crate::support::{MustReplace, assert_near, max_standard_errors, model};
use hadr::{Parameter, Study};

/// The server is down for 10 h in each 8,776 h.
const OFFICE: &str = "
    hadr: 1
    places: {office: {failures: {}}}
    services: {server: {mtbf: 1 year, mttr: 10 h, cost_each: $3000/year}}
    users:
      staff: {count: 25, enter: server, downtime_cost: $800/h, demand: {base: 0%, periods: [Mon-Fri 09:00-17:00]}}
    objectives: {open: {availability: {at_least: 99%, hours: Mon-Fri 09:00-17:00}}}
    study: {year: {trials: 600, sampling: plain}}";

/// The office is open for 40 of 168 hours. With a base of 25%, the other 128 count as 32. The cost of one failure varies
/// by up to twice its mean, so that of 6,000 has a standard error of 2.6%.
#[test]
fn an_hour_costs_its_share_of_the_peak() {
    let hours_down = 8_766.0 * 10.0 / 8_776.0;
    // The middle of an interval repeats its estimate, so each base is one comparison.
    let tolerance = max_standard_errors(3) * 0.026;
    for (base, peak_hours) in [("0%", 40.0), ("25%", 72.0), ("100%", 168.0)] {
        let report = estimate(&OFFICE.must_replace("base: 0%", &format!("base: {base}")));
        let cost = report.inventory.and_then(|inventory| inventory.cost).expect("a cost");
        let exact = 800.0 * hours_down * peak_hours / 168.0;
        assert_near!(cost.downtime.expect("a price"), exact, Relative(tolerance));
        let (low, high) = cost.downtime_interval.expect("an interval");
        assert_near!(low.midpoint(high), exact, Relative(tolerance));
    }
}

/// A second server costs $3,000, and can save no more than $1,900.
#[test]
fn a_server_that_mostly_helps_at_night_is_not_bought() {
    let sizes = [Parameter::new("services.server.instances", 1..=2)];
    let report = Study::new(&model(OFFICE)).trials(1).threads(1).optimize(&sizes).expect("a report");
    assert_eq!(report.inventory.expect("an inventory").servers, 1);
}
