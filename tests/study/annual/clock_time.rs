//! An agreement counts clock minutes, whatever the demand. Only the annual mean is weighted.

use crate::support::{MustReplace, model};
use hadr::results::{Held, Metric};
use hadr::{Report, Study};

/// At least 120 min in every month, where 99.9% allows 44.
const SUNDAYS: &str = "
hadr: 1
places: {dc: {failures: {}}}
services: {app: {failures: {}}}
users:
  customers: {count: 1000, enter: app, demand: {base: 5%, periods: [Mon-Fri 08:00-18:00]}}
maintenance:
  patching: {of: app, every: 1 week, at: Sun 02:00, duration: 30 min}
objectives:
  contract:
    availability: {at_least: 99.9%, window: 1 month, missed_at_most: 5%, credits: [{below: 99.9%, cost: $100}]}
study: {year: {trials: 16}}
";

fn run(text: &str) -> Report {
    Study::new(&model(text)).trials(0).run().expect("a report")
}

fn with_term(text: &str, term: &str) -> String {
    text.must_replace("window: 1 month", &format!("window: 1 month, {term}"))
}

/// Every row that states a share of periods must have this one, and each missed month costs $100.
#[track_caller]
fn assert_misses(text: &str, share: f64) {
    let report = run(text);
    let verdict = &report.objectives[0];
    assert_eq!((verdict.value, verdict.verdict), (share, if share > 0.05 { Held::Missed } else { Held::Met }));
    let rows = report.rows.iter().filter(|row| row.metric == Metric::Breach);
    assert_eq!(rows.map(|row| row.value).collect::<Vec<_>>(), [share; 3]);
    let credits = report.inventory.and_then(|inventory| inventory.cost).map_or(0.0, |cost| cost.total());
    assert!((credits - 1200.0 * share).abs() < 1e-6, "{credits}");
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn an_outage_at_night_counts_in_full() {
    assert_misses(SUNDAYS, 1.0);
    assert_misses(&with_term(SUNDAYS, "hours: 24x7"), 1.0);
}

#[test]
fn so_does_one_without_any_demand() {
    let text = SUNDAYS.must_replace("base: 5%", "base: 0%");
    assert_misses(&text, 1.0);
    assert_misses(&with_term(&text, "hours: Sun 00:00-12:00"), 1.0);
}

/// At most 5 × 6 = 30 min a month. With weights, each minute would count 3.6 times.
#[test]
fn an_outage_at_the_peak_counts_no_more() {
    assert_misses(&SUNDAYS.must_replace("Sun 02:00, duration: 30 min", "Tue 10:00, duration: 6 min"), 0.0);
}

#[test]
fn hours_and_planned_still_exclude_it() {
    assert_misses(&with_term(SUNDAYS, "hours: Mon-Sat 00:00-24:00"), 0.0);
    assert_misses(&with_term(SUNDAYS, "planned: excluded"), 0.0);
}

/// A week has 50 h at the peak and 118 h at 5%.
#[test]
fn the_mean_is_still_weighted() {
    let report = run(&SUNDAYS.must_replace("missed_at_most: 5%, ", ""));
    let verdict = &report.objectives[0];
    let exact = 0.5 * 0.05 / (50.0 + 118.0 * 0.05);
    assert!((verdict.value / exact - 1.0).abs() < 0.01, "{}", verdict.value);
    // The mean is met, but every month misses.
    assert_eq!((verdict.verdict, report.contracts[0].missed.value), (Held::Undecided, 1.0));
    assert_eq!(Vec::from_iter(verdict.open_questions().map(|question| &question.kind)), ["windows_missed"]);
}
