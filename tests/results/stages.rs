//! The sums of the curves of user groups.

use hadr::results::Curve;
use hadr_results::failure::stages::shares;

#[test]
fn a_total_outage_stays_total_when_demand_falls() {
    let points = [(0.0, 0.0), (0.0, 900.0), (60.0, 900.0), (60.0, 90.0), (200.0, 90.0), (200.0, 0.0)];
    let points = points.map(|(at, down)| [at, down, 0.0]).into();
    let curve = Curve { of: "staff".into(), all: 1_000.0, unit: "users".into(), points };
    // Another group of 90 users begins work after 100 s, and is served.
    let found = shares(&[&curve], &[(0.0, 900.0), (60.0, 90.0), (100.0, 180.0)]);
    assert_eq!(found.iter().map(|point| point[1]).collect::<Vec<_>>(), [0.0, 1.0, 1.0, 1.0, 1.0, 0.5, 0.5, 0.0]);
}
