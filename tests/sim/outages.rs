//! Service-wide `outages`, and the outage duration of a service with an `sla`, against closed forms.

use crate::support::{
    RunOptions, Says, assert_no_note, assert_says, baseline, max_half_widths, read, run, run_mean_times, try_read,
};
use hadr::results::{Metric, Report, Row};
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
    run(&baseline(&text), &RunOptions { trials: Some(0), threads: 1, ..RunOptions::default() })
}

fn annual(report: &Report, metric: Metric) -> &Row {
    let is_total = |row: &&Row| row.metric == metric && row.when == "year" && row.because.is_none();
    report.rows.iter().find(is_total).expect("an annual figure")
}

/// An estimate has 20 trials, and no test makes more than 14 comparisons.
#[track_caller]
fn assert_estimates(row: &Row, exact: f64) {
    let (low, high) = row.interval.expect("an interval");
    let max_error = max_half_widths(20, 14) * (high - low) / 2.0;
    assert!((row.value - exact).abs() <= max_error && high - low < 0.3 * exact, "{row:?} is not {exact}");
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
    let summary = |outages| view::full(&year(&scenario(&format!("web: {{sla: 99.999%, {outages}}}"))), false);
    assert_says(&summary(""), &["software faults, maintenance, unlisted dependencies; see `hadr fit`"]);
    let fitted = summary(OUTAGES);
    assert_says(&fitted, &["web outage: history (", "not modeled: maintenance, unlisted dependencies"]);
    assert!(!fitted.says("hadr fit"), "{fitted}");
}

#[test]
fn a_managed_service_states_its_outage_duration() {
    let report = year(&scenario("web: {sla: 99.9%, mttr: 30 min}"));
    assert_estimates(annual(&report, Metric::Unavailability), 0.001);
    assert_estimates(annual(&report, Metric::MeanOutageDuration), 1800.0);
    assert_eq!(report.losses[0].lasts, 1800.0);
}

/// Of outages with the mean 2 h, the share exp(-t / 2 h) comes after their first t.
#[test]
fn outages_pass_through_a_dependency_after_its_tolerance() {
    let db = format!("db: {{in: a, failures: {{}}, {OUTAGES}}}");
    let caller = |name: &str, need: &str| format!("{name}: {{in: a, failures: {{}}, needs: {{{need}}}}}");
    let web = caller("web", "db: {tolerate: 1 h}");
    let chain = format!("{}, {}", caller("web", "api: {tolerate: 1 h}"), caller("api", "db: {tolerate: 1 h}"));
    let indirect = format!("{}, {}", caller("web", "api: {tolerate: 1 h}"), caller("api", "db: {}"));
    for (callers, hours) in [(web, 1.0_f64), (chain, 2.0), (indirect, 1.0)] {
        let text = scenario(&format!("{callers}, {db}"));
        assert_eq!(read(&text, &[]).warnings.render(false), "");
        let report = year(&text);
        assert_estimates(annual(&report, Metric::Unavailability), 0.01 * (-hours / 2.0).exp());
        assert_eq!(causes(&report), ["db outage: history"]);
    }
}

#[test]
fn outages_behind_then_degrade_the_requests_that_they_fail() {
    for (need, share) in [("then: limited", 1.0), ("then: limited, tolerate: 1 h", (-0.5_f64).exp())] {
        let db = "db: {in: a, failures: {}, outages: {history: {mtbf: 198 h, mttr: 2 h, fails: 40%}}}";
        let report = year(&scenario(&format!("web: {{in: a, failures: {{}}, needs: {{db: {{{need}}}}}}}, {db}")));
        assert_eq!(annual(&report, Metric::Unavailability).value, 0.0);
        let is_degraded = |row: &&Row| row.metric == Metric::Unavailability && row.feature.is_some();
        assert_estimates(report.rows.iter().find(is_degraded).expect("degraded service"), 0.004 * share);
    }
}

/// A gray failure is reported when the tolerance ends, and is then repaired in 2 h. The pool always refuses 30%.
#[test]
fn other_failing_requests_pass_through_a_dependency_too() {
    for (db, exact) in [
        ("failures: {slow: {mtbf: 197 h, mttr: 2 h, fails: 50%}}", 0.005),
        ("failures: {}, capacity_each: 70 users, overload: refuse", 0.3),
    ] {
        let web = "web: {in: a, failures: {}, needs: {db: {tolerate: 1 h}}}";
        let report = year(&scenario(&format!("{web}, db: {{in: a, {db}}}")));
        let value = annual(&report, Metric::Unavailability).value;
        assert!((value / exact - 1.0).abs() < 0.1, "{db}: {value}");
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

#[test]
fn a_met_rto_names_the_outages_that_it_does_not_cover() {
    let report = |web: &str| {
        let services = scenario(&format!("web: {{in: a{web}}}, db: {{in: a, {OUTAGES}}}"));
        run_mean_times(baseline(&format!("{services}objectives: {{back: {{rto: 30 days, after: instance}}}}")))
    };
    let note = report(", needs: db").objectives.remove(0).note.expect("a note");
    assert_says(&note, &["not covered: service-wide outages", "db outage: history"]);
    assert_no_note(&report(""), &["outages_not_covered"]);
}
