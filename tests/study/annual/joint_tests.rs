//! Redundant components with hidden failures are tested together.
//!
//! A component that was tested `t` ago is down with the probability `q = 1 − exp(−λt)`. The unavailability of a system is
//! the mean of its structure function over a test cycle. Unrelated dates would give a quarter less for a pair.

use super::assert_estimates;
use crate::support::{MustReplace, assert_omits, assert_says, model, study_mean_times};
use hadr::results::{Metric, Scope};
use hadr::{Study, view};

/// Only a test finds it. Its rate is 0.2 per month, and its repair is negligible.
const HIDDEN: &str = "health_check: {noticed_after: 0 s}, reported_after: 1000 years,
    failures: {hidden: {mtbf: 5 months, mttr: 1 s, tested: 1 month}}";
const ONE_SITE: &str = "places: {a: {failures: {}}}";
const TWO_SITES: &str = "places: {a: {failures: {}}, b: {failures: {}}}, links: {wan: {between: [a, b], failures: {}}}";

fn scenario(places: &str, services: &str) -> String {
    format!("{{hadr: 1, {places}, services: {{{services}}}, users: {{all: {{count: 1, enter: app}}}}}}")
}

fn down_after(months: f64) -> f64 {
    1.0 - (-0.2 * months).exp()
}

/// `down` is the probability that the system is down at a time within a cycle of so many months.
#[track_caller]
fn assert_mean(text: &str, cycle: f64, down: impl Fn(f64) -> f64) {
    const STEPS: u32 = 1000;
    let times = (0..STEPS).map(|step| cycle * (f64::from(step) + 0.5) / f64::from(STEPS));
    let exact = times.map(down).sum::<f64>() / f64::from(STEPS);
    let text = text.must_replace("hadr: 1", "hadr: 1, study: {year: {trials: 1000, sampling: plain}}");
    let report = Study::new(&model(&text)).trials(0).run().expect("a report");
    let row = report.rows.iter().find(|row| row.scope() == Scope::Year && row.metric == Metric::Unavailability);
    assert_estimates(row.expect("an unavailability"), exact);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_pair_is_tested_together_however_it_is_written() {
    for text in [
        scenario(ONE_SITE, &format!("app: {{instances: 2, {HIDDEN}}}")),
        scenario(TWO_SITES, &format!("app: {{instances: 2, in: [a, b], {HIDDEN}}}")),
        scenario(TWO_SITES, &format!("x: {{in: a, {HIDDEN}}}, y: {{in: b, {HIDDEN}}}, app: {{members: [x, y]}}")),
    ] {
        assert_mean(&text, 1.0, |time| down_after(time).powi(2));
    }
}

#[test]
fn two_of_three_are_tested_together() {
    let text = scenario(ONE_SITE, &format!("app: {{instances: 3, min_available: 2, {HIDDEN}}}"));
    assert_mean(&text, 1.0, |time| 3.0 * down_after(time).powi(2) - 2.0 * down_after(time).powi(3));
}

#[test]
fn a_longer_interval_meets_every_second_test() {
    let rarely = HIDDEN.must_replace("tested: 1 month", "tested: 2 months");
    let text = scenario(ONE_SITE, &format!("x: {{{HIDDEN}}}, y: {{{rarely}}}, app: {{members: [x, y]}}"));
    assert_mean(&text, 2.0, |time| down_after(time % 1.0) * down_after(time));
}

#[test]
fn the_schedule_is_among_the_assumptions() {
    let text = scenario(ONE_SITE, &format!("app: {{instances: 2, {HIDDEN}}}"));
    let assumed = |text: &str| view::assumed(&study_mean_times(&model(text)), false);
    assert_says(&assumed(&text), &["services.app.failures.hidden", "together", "pessimistic"]);
    assert_omits(&assumed(&text.must_replace("tested: 1 month", "tested: never")), &["together"]);
}
