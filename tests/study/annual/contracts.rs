//! Availability that is agreed by the month, against the Poisson distribution of outages.

use crate::support::{MustReplace, assert_says, model, read, try_read};
use hadr::results::{Held, Metric};
use hadr::{Inquiry, Report, Study, view};
use serde_json::Value;

/// Half an outage a month. One of 30 min misses 99.95% (22 min), and it takes two to miss 99.9% (44 min).
const SHOP: &str = "
hadr: 1
places: {dc: {failures: {}}}
services: {app: {mtbf: 2 months, mttr: {uniform: [30 min, 30 min]}}}
users: {customers: {count: 100, enter: app}}
objectives: {sla: {availability: {at_least: 99.9%, window: 1 month}}}
";
const CREDITS: &str = "credits: [{below: 99.9%, cost: $3000}, {below: 99.95%, cost: $1000}]";

fn with_terms(terms: &str) -> String {
    SHOP.must_replace("window: 1 month", &format!("window: 1 month, {terms}"))
}

fn run(text: &str) -> Report {
    Study::new(&model(text)).trials(1).run().expect("a report")
}

/// The chances of at least one outage in a month, and of at least two.
fn poisson(mean: f64) -> [f64; 2] {
    [1.0 - (-mean).exp(), 1.0 - (1.0 + mean) * (-mean).exp()]
}

fn contract(report: &Report) -> Value {
    serde_json::to_value(report).expect("JSON")["contracts"][0].take()
}

/// The error must be at most the interval's width.
/// With many trials that is 3.92 standard errors, which keeps up to 11 comparisons at the 0.1% level.
#[track_caller]
fn assert_estimates(value: f64, (low, high): (f64, f64), exact: f64) {
    assert!(
        (value - exact).abs() <= high - low && high - low <= 0.25 * exact,
        "{value} ({low} to {high}), exact {exact}"
    );
}

#[track_caller]
fn assert_figure(figure: &Value, exact: f64) {
    let interval = serde_json::from_value(figure["interval"].clone()).expect("an interval");
    assert_estimates(figure["value"].as_f64().expect("a value"), interval, exact);
}

#[test]
fn a_window_alone_reports_months_and_years_beside_the_mean() {
    let [_, missed] = poisson(0.5);
    for sampling in ["plain", "importance"] {
        let report = run(&format!("{SHOP}study: {{year: {{trials: 200, sampling: {sampling}}}}}"));
        assert_figure(&contract(&report)["missed"], missed);
        assert_figure(&contract(&report)["years_with_miss"], 1.0 - (1.0 - missed).powi(12));
        // The mean is met, but 9% of the months miss.
        let verdict = &report.objectives[0];
        assert_eq!((verdict.verdict, verdict.metric), (Held::Undecided, Metric::Unavailability));
        assert_says(
            &view::full(&report, false),
            &["sla INCONCLUSIVE missed in", "% of months; mean 99.9", "at least one miss in"],
        );
        assert_eq!(report.inventory.expect("an inventory").cost, None);
    }
}

/// Independent months would give 1 − (11/12)¹² = 65%.
#[test]
fn a_yearly_maintenance_misses_one_month_of_every_year() {
    let text = SHOP.must_replace("mtbf: 2 months, mttr: {uniform: [30 min, 30 min]}", "failures: {}");
    let report =
        run(&(text + "maintenance: {upgrade: {of: app, every: 1 year, duration: 2 h}}\nstudy: {year: {trials: 400}}"));
    assert_figure(&contract(&report)["missed"], 1.0 / 12.0);
    assert_figure(&contract(&report)["years_with_miss"], 1.0);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_limit_judges_the_share_of_months() {
    for (limit, held) in [("5%", Held::Missed), ("12%", Held::Met)] {
        let report = run(&with_terms(&format!("missed_at_most: {limit}")));
        let verdict = &report.objectives[0];
        assert_eq!((verdict.verdict, verdict.metric), (held, Metric::Breach));
        assert_estimates(verdict.value, verdict.interval.expect("an interval"), poisson(0.5)[1]);
        assert_says(&view::full(&report, false), &[&format!("% of months below 99.9%, {limit} allowed")]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_user_group_is_paid_the_lowest_tier_that_applies() {
    let [one, two] = poisson(0.5);
    let exact = 12.0 * (1000.0 * (one - two) + 3000.0 * two);
    let both = with_terms(CREDITS).must_replace("users: {", "users: {partners: {count: 5, enter: app}, ");
    for (text, groups) in [(with_terms(CREDITS), 1.0), (both, 2.0)] {
        let cost = run(&text).inventory.and_then(|inventory| inventory.cost).expect("a cost");
        assert_estimates(cost.total(), cost.credits_interval.expect("an interval"), groups * exact);
    }
}

/// The credits are $6,900 a year, and all but vanish with a second server.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn credits_pay_for_a_second_server_only_if_it_costs_less() {
    for (price, winner) in [("$4000", "pair"), ("$10000", "baseline")] {
        let terms = format!("missed_at_most: 12%, {CREDITS}");
        let text = with_terms(&terms).must_replace("app: {", &format!("app: {{cost_each: {price}/year, "));
        let model = model(&(text + "what_if: {pair: {services: {app: {instances: 2}}}}"));
        for report in [Study::new(&model).trials(1).run(), Study::new(&model).trials(1).optimize(&[])] {
            assert_says(
                &view::recommendation(&report.expect("a report"))[0],
                &[&format!("all objectives: {winner} (")],
            );
        }
    }
}

#[test]
fn a_window_or_hours_that_no_trial_can_count_get_a_warning() {
    let warnings = |settings: &[&str]| read(SHOP, settings).warnings.render(false);
    for window in ["30 min", "20 years"] {
        let setting = format!("objectives.sla.availability.window={window}");
        assert_says(&warnings(&[&setting]), &[&format!("periods of {window} are not counted")]);
    }
    assert_eq!(warnings(&[]), "");

    let weekend = "objectives.sla.availability={window: null, hours: Sat 08:00-17:00}";
    assert_says(&warnings(&[weekend, "study.year.horizon=1 day"]), &["outside the simulated", "`study.year.horizon`"]);
    assert_eq!(warnings(&[weekend, "study.year.horizon=6 days"]), "");
}

#[test]
fn terms_that_cannot_apply_are_refused() {
    for (text, message) in [
        (SHOP.must_replace("window: 1 month", "missed_at_most: 5%"), "needs the period of the agreement"),
        (with_terms(CREDITS).must_replace("1 month,", "20 years,"), "cannot be counted"),
        (with_terms(CREDITS).must_replace("$3000", "$500"), "costs less than one below 99.95%"),
        (with_terms(CREDITS).must_replace("99.95%", "99.9%"), "two tiers are below 99.9%"),
        (with_terms(CREDITS).must_replace("$1000", "1000 EUR"), "this price is in `EUR`"),
    ] {
        assert_says(&try_read(&text, &[]).err().expect("an error").to_string(), &[message]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_second_server_is_proposed_for_too_many_missed_months() {
    let model = model(&with_terms("missed_at_most: 5%"));
    let explanation = Study::new(&model).trials(1).explain(&Inquiry::default()).expect("an explanation");
    assert_says(&format!("{:?}", explanation.objectives[0].fixes), &["services.app.instances"]);
}

/// There are 0.05% × 730 h / 1 h = 0.37 outages a month, and one exceeds the month's 44 min with e^(−44/60) = 48%. So
/// 16% of the months miss the target, and 17% with the sums of shorter outages.
const MONTHLY: &str = "
hadr: 1
services: {app: {sla: 99.95%, mttr: 1 h}}
users: {customers: {count: 1000, enter: app}}
objectives: {contract: {availability: {at_least: 99.9%, window: 1 month}}}
";

#[test]
fn a_mean_that_hides_many_missed_months_is_an_open_question() {
    let verdict = run(MONTHLY).objectives.remove(0);
    assert_eq!((verdict.verdict, verdict.metric), (Held::Undecided, Metric::Unavailability));
    let [question] = &verdict.conditions.expect("conditions")[..] else { panic!("one question") };
    assert_eq!(question.key, "objectives.contract.availability.missed_at_most");
    let settled = question.answers.iter().map(|answer| {
        run(&MONTHLY.must_replace("1 month", &format!("1 month, missed_at_most: {}", answer.value))).objectives[0]
            .verdict
    });
    assert_eq!(Vec::from_iter(settled), [Held::Met, Held::Missed]);
}

/// At 99.995%, 1.7% of the months miss. At 99.8%, the mean misses.
#[test]
fn the_mean_decides_if_it_misses_or_if_few_months_do() {
    for (sla, held) in [("99.995%", Held::Met), ("99.8%", Held::Missed)] {
        assert_eq!(run(&MONTHLY.must_replace("99.95%", sla)).objectives[0].verdict, held, "{sla}");
    }
}
