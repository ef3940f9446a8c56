//! A pool that refuses users has the utilization that it is offered, in every view.

use crate::support::Tolerance::Absolute;
use crate::support::{assert_near, assert_says, model};
use hadr::results::Metric;
use hadr::{Study, view};

const POOL: &str = "
hadr: 1
services: {web: {instances: 2, capacity_each: 600 users, overload: refuse}}
users: {staff: {count: 900, enter: web}}
";

/// One server is left for 900 users.
#[test]
fn a_refusing_pool_is_shown_above_its_capacity() {
    let model = model(&format!("{POOL}what_if: {{three: {{services: {{web: {{instances: 3}}}}}}}}"));
    let report = Study::new(&model).trials(1).run().expect("a report");
    let saved = serde_json::from_str(&serde_json::to_string(&report).expect("JSON")).expect("a result");
    for report in [&report, &saved] {
        assert_says(&view::answer(report, false), &["web is offered 150%", "of them 300 5.9 h no capacity left"]);
        assert_says(&hadr_view::failures(report, false), &["75% → 150%"]);
        let designs = view::full(report, false);
        let baseline = designs.lines().find(|line| line.starts_with("  baseline")).expect("a row");
        assert!(baseline.contains("web 150%  web at 150%") && !baseline.contains("100%"), "{baseline}");
    }
    let carried = report.rows.iter().filter(|row| row.metric == Metric::PeakLoad).map(|row| row.value);
    assert_near!(carried.fold(0.0, f64::max), 600.0, Absolute(1e-3));
}

/// Two of the nodes leave a capacity of 800 for 900, until their pods are rescheduled.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn refusal_does_not_raise_the_failures_that_a_pool_tolerates() {
    let tolerance = |overload: &str| {
        let setting = format!("-P services.shop.overload={overload}");
        let outcome =
            crate::support::hadr(&format!("stress scenarios/kubernetes-three-zones.yaml --format json {setting}"));
        let report: hadr::Report = serde_json::from_str(&outcome.stdout).expect("a result");
        report.stress.expect("the result of stress").tolerance
    };
    let refusing = tolerance("refuse");
    assert_eq!(refusing, tolerance("serve"));
    assert_eq!(refusing.iter().find(|pool| pool.service == "node").expect("the nodes").failures, 1);
}
