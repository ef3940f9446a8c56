//! Comparisons of designs, which are simulated with common random numbers.

use crate::support::{RunOptions, baseline, designs, run, widened};
use hadr::results::{Comparison, Judged, Metric, Report};
use hadr::scenario::Design;
use hadr::view;

fn compare(designs: &[Design]) -> (Vec<(String, Report)>, Comparison) {
    let options = RunOptions { trials: Some(10), ..RunOptions::default() };
    let reports: Vec<_> = designs.iter().map(|design| (design.name.clone(), run(design, &options))).collect();
    let comparison = Comparison::new(&reports, 60.0);
    (reports, comparison)
}

/// One server with random failures. In the variant it depends on a second one.
const SERIES: &str = "
hadr: 1
places: {site: {failures: {}}}
services:
  web:      {failures: {crash: {mtbf: 500 h, mttr: 5 h}}}
  database: {failures: {crash: {mtbf: 1000 h, mttr: 2 h}}}
users: {staff: {count: 100, enter: web}}
study: {year: {trials: 64}}
what_if:
  with a database: {services: {web: {needs: database}}}
";

#[test]
fn a_design_does_not_differ_from_itself() {
    let same = [SERIES, SERIES].map(baseline);
    let (_, comparison) = compare(&same);
    assert!(comparison.changes.is_empty());
    let changes: Vec<_> =
        comparison.rows.iter().filter_map(|compared| Some((compared.row.value, compared.change?))).collect();
    assert!(!changes.is_empty());
    for (value, change) in changes {
        assert_eq!((change.before, change.is), (value, Judged::Same));
        assert!(change.interval.is_none_or(|interval| interval == (0.0, 0.0)));
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn compared_figures_name_their_user_group_and_pool() {
    let text = "{hadr: 1, services: {
        web:  {instances: 3, capacity_each: 1000 users, overload: serve, needs: {cache: {then: limited}}},
        shop: {instances: 3, capacity_each: 1000 users, overload: serve, needs: {cache: {then: limited}}}, cache: {}},
        users: {staff: {count: 2400, enter: web}, guests: {count: 2400, enter: shop}},
        what_if: {four: {services: {web: {instances: 4}}}, one more: {users: {staff: {count: 2401}}}}}";
    let (_, comparison) = compare(&designs(text));
    let names: Vec<String> = comparison.lines().into_iter().map(|line| line.name).collect();
    assert!(
        ["staff, full service", "guests, full service"].iter().all(|name| names.iter().any(|listed| listed == name))
    );
    let says: Vec<&str> = comparison.designs.iter().map(|design| &*design.says).collect();
    let four = "peak utilization 120% → 80% (web) after instance web/1 fails";
    assert_eq!(says[1..], [four, "no significant difference"]);
}

/// In series, the database adds its unavailability while the web server is up: 2 / 1002 × 500 / 505, or 17.3 h a year.
#[test]
fn a_paired_difference_has_a_narrower_interval_than_the_estimate() {
    let (reports, comparison) = compare(&designs(SERIES));
    let [_, other] = [0, 1].map(|design| {
        let rows = reports[design].1.rows.iter();
        let mut year = rows.filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
        year.next().and_then(|row| row.interval).expect("a year has an interval")
    });
    let change =
        comparison.rows.iter().filter(|compared| compared.row.when == "year").find_map(|compared| compared.change);
    let (low, high) = change.and_then(|change| change.interval).expect("two designs differ");
    let exact = 2.0 / 1002.0 * 500.0 / 505.0;
    assert!(widened((low, high), 64, 1).contains(&exact), "{exact} is not from {low} to {high}");
    assert!(high - low < 0.7 * (other.1 - other.0), "{low} to {high}, and {other:?}");
    assert!(comparison.designs[1].says.starts_with("downtime/year "), "{}", comparison.designs[1].says);
    assert!(comparison.designs[1].says.contains("database"), "{}", comparison.designs[1].says);
}

#[test]
fn a_comparison_survives_a_json_round_trip() {
    let (mut reports, comparison) = compare(&designs(SERIES));
    let report = Report { comparison: Some(comparison), ..reports.remove(0).1 };
    let text = view::json(&report);
    let back: Report = serde_json::from_str(&text).expect("it is a report");
    assert_eq!(view::json(&back), text);
    #[cfg(feature = "charts")]
    for chart in [view::chart::designs, view::chart::sweep, view::chart::exceedance] {
        assert!(chart(&back, view::chart::Format::Svg).is_ok_and(|svg| svg.ends_with(b"</svg>\n")));
    }
    assert!(view::csv(&report).lines().all(|line| line.matches(',').count() == 20));
}

/// The 95th percentile of a repair is imprecise in the few trials that show the miss.
#[test]
fn a_variant_misses_by_as_much_beside_the_baseline_as_alone() {
    let text = "
hadr: 1
services: {web: {instances: 2}}
users: {staff: {count: 100, enter: web}}
objectives: {back: {rto: 10 min}}
what_if: {single: {services: {web: {instances: 1}}}}";
    let run = |model: &hadr::Model| hadr::Study::new(model).without_annual_estimate().run().unwrap();
    let alone = run(&hadr::Model::parse_variant("test", text.as_bytes(), "single", &[]).unwrap());
    let together = run(&crate::support::model(text)).comparison.unwrap();
    let beside = &together.designs[1].scorecard.as_ref().unwrap().objectives[0];
    assert_eq!(alone.objectives[0].worst_case().unwrap().trials, 1_000);
    assert_eq!(beside.value, alone.objectives[0].value);
}
