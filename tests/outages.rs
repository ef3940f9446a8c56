//! Service-wide `outages`, and the outage duration of a service with an `sla`, against closed forms.

use crate::support::{assert_says, baseline, read, run, run_mean_times, try_read};
use hadr::results::{Metric, Report, Row};
use hadr::study::Asked;
use hadr::view;

/// Down for 2 h in 200 h.
const OUTAGES: &str = "outages: {history: {mtbf: 198 h, mttr: 2 h}}";

/// No site or link fails.
fn scenario(services: &str) -> String {
    let places = "{a: {failures: {}}, b: {failures: {}}}\nlinks: {wan: {between: [a, b], failures: {}}}";
    format!("hadr: 1\nplaces: {places}\nservices: {{{services}}}\nusers: {{all: {{count: 100, enter: web}}}}\n")
}

fn year(text: &str) -> Report {
    let text = format!("{text}study: {{year: {{trials: 20, horizon: 2 years, sampling: plain}}}}");
    run(&baseline(&text), &Asked { trials: Some(0), threads: 1, ..Asked::default() })
}

fn annual(report: &Report, metric: Metric) -> &Row {
    let is_total = |row: &&Row| row.metric == metric && row.when == "year" && row.because.is_none();
    report.rows.iter().find(is_total).expect("an annual figure")
}

/// Two half-widths of the 95% interval, since there are many such assertions.
#[track_caller]
fn assert_estimates(row: &Row, exact: f64) {
    let (low, high) = row.interval.expect("an interval");
    assert!((row.value - exact).abs() <= high - low && high - low < 0.3 * exact, "{row:?} is not {exact}");
}

fn causes(report: &Report) -> Vec<&str> {
    let rows = report.rows.iter().filter(|row| row.metric == Metric::Unavailability);
    rows.filter_map(|row| row.because.as_deref()).collect()
}

#[test]
fn downtime_is_rate_times_duration_for_every_kind_of_service() {
    let members = "x: {in: a, failures: {}}, y: {in: b, failures: {}}";
    for (services, service) in [
        (format!("web: {{in: [a, b], instances: 4, failures: {{}}, {OUTAGES}}}"), "web"),
        (format!("web: {{in: a, instances: 3, failures: {{}}, failover: patroni, {OUTAGES}}}"), "web"),
        (format!("web: {{sla: 99.99999%, {OUTAGES}}}"), "web"),
        (format!("web: {{members: [x, y], {OUTAGES}}}, {members}"), "web"),
        (format!("web: {{split: {{x: 1, y: 1}}, {OUTAGES}}}, {members}"), "web"),
        (format!("web: {{members: [x@a, x@b]}}, x: {{in_each: [a, b], failures: {{}}, {OUTAGES}}}"), "x"),
        (format!("web: {{in: a, failures: {{}}, needs: db}}, db: {{in: b, failures: {{}}, {OUTAGES}}}"), "db"),
    ] {
        let report = year(&scenario(&services));
        assert_estimates(annual(&report, Metric::Unavailability), 0.01);
        assert_estimates(annual(&report, Metric::OutagesPerYear), 365.25 * 24.0 / 200.0);
        assert_eq!(causes(&report)[0], format!("{service} outage: history"), "{services}");
    }
}

#[test]
fn retries_do_not_reduce_the_stated_share() {
    let outages = "outages: {history: {mtbf: 198 h, mttr: {lognormal: {median: 1 h, mean: 2 h}}, fails: 40%}}";
    let report = year(&scenario(&format!("web: {{in: a, instances: 4, retries: 2, failures: {{}}, {outages}}}")));
    assert_estimates(annual(&report, Metric::Unavailability), 0.004);
}

#[test]
fn single_failures_and_their_verdicts_do_not_change() {
    let figures = |outages: &str| {
        let text = scenario(&format!("web: {{in: [a, b], instances: 4, {outages}}}"));
        let report = run_mean_times(baseline(&(text + "objectives: {back: {rto: 5 min}}")));
        let values: Vec<String> = report.rows.iter().map(|row| format!("{} {:.6}", row.when, row.value)).collect();
        (values, report.objectives[0].verdict, report.findings.len())
    };
    assert_eq!(figures(OUTAGES), figures(""));
}

#[test]
fn the_summary_names_the_cause_and_no_longer_asks_for_a_log() {
    let summary = |outages| view::answer(&year(&scenario(&format!("web: {{sla: 99.999%, {outages}}}"))), false);
    assert_says(&summary(""), &["software faults, maintenance, unlisted dependencies; see `hadr fit`"]);
    let fitted = summary(OUTAGES);
    assert_says(&fitted, &["web outage: history (", "not modeled: maintenance, unlisted dependencies"]);
    assert!(!fitted.contains("hadr fit"), "{fitted}");
}

#[test]
fn a_managed_service_states_its_outage_duration() {
    let report = year(&scenario("web: {sla: 99.9%, mttr: 30 min}"));
    assert_estimates(annual(&report, Metric::Unavailability), 0.001);
    assert_estimates(annual(&report, Metric::MeanOutageDuration), 1800.0);
    assert_eq!(report.losses[0].lasts, 1800.0);
}

#[test]
fn a_dependency_that_hides_outages_gives_a_warning() {
    for (need, warnings) in [("{}", 0), ("{then: limited}", 1), ("{tolerate: 1 min}", 1)] {
        let text = scenario(&format!("web: {{in: a, needs: {{db: {need}}}}}, db: {{in: a, {OUTAGES}}}"));
        let found = read(&text, &[]).warnings.render(false);
        assert_eq!(found.matches("the `outages` of `db` do not affect `web`").count(), warnings, "{found}");
    }
}

#[test]
fn outages_that_cannot_apply_are_refused() {
    for (services, message) in [
        ("web: {sla: 99.9%, mttr: 30 min, mtbf: 1 year}".to_owned(), "`mtbf` has no effect here"),
        ("web: {sla: 99.9%, mttr: 0 s}".to_owned(), "an outage cannot last 0 s"),
        ("web: {in: a, outages: {bugs: {mttr: 1 h}}}".to_owned(), "`bugs` requires `mtbf`"),
        (format!("web: {{runs_on: node}}, node: {{in: a, {OUTAGES}}}"), "hosts serve no requests"),
    ] {
        assert_says(&try_read(&scenario(&services), &[]).err().expect("an error").render(false), &[message]);
    }
}
