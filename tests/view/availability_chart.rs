//! The marks of `availability` and `exceedance` are to scale, and their words are true.

use super::charts::sizes;
use super::examples::{pool, with_year};
use super::row;
use super::svg::{BLUE, GRAY, PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_says, model};
use hadr::Study;
use hadr::results::{Metric, Report, Row};
use hadr::view::chart::{Chart, Format};
use hadr_results::figure::amount::{YEAR, time};

/// `search` is down 1% of the time, and `pay` 0.1%. `browse` needs nothing of its own.
const SHOP: &str = "
hadr: 1
places: {dc: {failures: {}}}
services:
  web: {sla: 99.99%, health_check: none}
  index: {sla: 99%, health_check: none}
  bank: {sla: 99.9%, health_check: none}
features: {search: {needs: index}, pay: {needs: bank}, browse: {}}
users: {staff: {count: 10, enter: web}}
objectives: {paying: {availability: {at_least: 99.5%, of: pay}}}
study: {year: {trials: 20, sampling: plain}}
";

fn run(text: &str) -> Report {
    Study::new(&model(text)).trials(0).threads(1).run().expect("a report")
}

fn availability(report: &Report) -> Svg {
    Svg::new(Chart::new(report, Format::Svg).availability(false))
}

fn exceedance(report: &Report) -> Svg {
    Svg::new(Chart::new(report, Format::Svg).exceedance())
}

fn total<'a>(report: &'a Report, feature: Option<&str>) -> &'a Row {
    let mut totals = report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_none());
    totals.find(|row| row.feature.as_deref() == feature).expect("a total")
}

/// Where the parts of the bar of a row end.
fn end(svg: &Svg, name: &str) -> f64 {
    let y = svg.text(name).y;
    let parts = svg
        .shapes("fill=\"#")
        .into_iter()
        .filter(|part| part[1] - 15.0 < y && y < part[3] + 15.0 && part[3] - part[1] > 12.0);
    parts.map(|part| part[2]).fold(0.0, f64::max)
}

#[test]
fn features_that_bars_would_hide_are_dots_on_a_scale_of_nines_and_targets_come_first() {
    let report = run(SHOP);
    let svg = availability(&report);
    let [two, three] = ["99%", "99.9%"].map(|tick| svg.x(0.0, [tick, tick], 1.0));
    let x = |unavailability: f64| two + (three - two) * (0.01 / unavailability).log10();
    let names = ["pay", "search", "browse"];
    assert!(names.map(|name| svg.text(name).y).is_sorted());
    for (feature, (dot, _)) in names.into_iter().zip(svg.dots(9.0)) {
        assert_near!(dot, x(total(&report, Some(feature)).value), PIXELS);
    }
    let [[target, ..]] = svg.shapes("stroke-width=\"3\"")[..] else { panic!("one row has a target") };
    assert_near!(target, x(0.005), PIXELS);
    assert_says(&svg.words(), &["pay target 99.5%", " h, meets", "no target index"]);
    assert_says(&svg.title(), &["Availability of “pay” meets its target; downtime of search is 3."]);
}

/// `search` is down 0.2% of the time, which a bar can show beside 0.1%.
#[test]
fn features_of_one_magnitude_are_bars_with_a_key_to_their_causes() {
    let report = run(&SHOP.must_replace("sla: 99%", "sla: 99.8%").must_replace("sla: 99.99%", "sla: 99.95%"));
    let svg = availability(&report);
    let zero = svg.text("0").x;
    let [search, pay] = ["search", "pay"].map(|feature| total(&report, Some(feature)).value);
    assert_near!(end(&svg, "pay"), zero + (end(&svg, "search") - zero) * pay / search, PIXELS);
    assert_says(&svg.words(), &["index bank web"]);
}

#[test]
fn the_title_is_about_the_users_design_and_not_a_variant_or_its_predecessor() {
    let with_variant = run(&format!("{SHOP}what_if: {{cheap: {{services: {{bank: {{sla: 97%}}}}}}}}"));
    let cheap = model(&SHOP.must_replace("99.9%", "97%"));
    let changed = Study::new(&model(SHOP)).trials(0).threads(1).against(&cheap).unwrap();
    for report in [&with_variant, &changed] {
        let svg = Svg::new(Chart::new(report, Format::Svg).of("pay").availability(false));
        assert_says(&svg.title(), &["Availability of “pay” is 99.", "which meets the target of 99.5%"]);
        assert_says(&svg.words(), &["99.5% allows 44 h", ", misses", "bank "]);
        // 97% is six times the allowance.
        assert_eq!(svg.shapes("fill=\"#FFFFFF\"").len(), 2, "one bar is broken");
    }
}

#[test]
fn one_user_group_keeps_the_targets_on_all_groups() {
    let report = run(&format!("{SHOP}what_if: {{cheap: {{services: {{bank: {{sla: 97%}}}}}}}}"));
    let svg = Svg::new(Chart::new(&report, Format::Svg).of("staff").availability(false));
    assert_says(&svg.words(), &["pay target 99.5%", " h, meets"]);
}

/// The designs of `sizes`, as if `compare` had read them from files.
#[test]
fn designs_are_to_scale_against_one_line_and_say_what_else_rules_them_out() {
    let mut report = sizes();
    for design in &mut report.comparison.as_mut().unwrap().designs {
        design.settings.clear();
        design.title += " servers";
    }
    let svg = availability(&report);
    let x = |minutes| svg.x(minutes, ["0", "1 h"], 60.0);
    assert_near!(svg.limit().0, x(52.6), PIXELS);
    assert_near!(end(&svg, "4 servers"), x(52.6), PIXELS);
    assert_near!(end(&svg, "3 servers"), x(5.0 * 52.6), PIXELS);
    assert_eq!(svg.title(), "3 of 4 designs meet 99.99%; “5 servers” is enough");
    assert_says(
        &svg.words(),
        &["99.99% allows 53 min", "4 servers misses “headroom” (100% load, limit 80%)", "99.9% 8.8 h, misses"],
    );
}

#[test]
fn the_causes_of_one_subject_add_up_to_its_total() {
    let mut report = with_year(pool(5), 2e-4);
    for (cause, share) in [("web", 0.6), ("link", 0.3), ("dust", 0.005)] {
        report
            .rows
            .push(Row { because: Some(cause.into()), ..row("staff", Metric::Unavailability, share * 2e-4, "1") });
    }
    let svg = availability(&report);
    // 0.02% of a year is 105 min.
    assert_says(&svg.words(), &["web 63 min", "link 32 min"]);
    let [web, link, other] = svg.shapes(BLUE)[..] else { panic!("three causes") };
    assert_near!(link[2] - link[0], (web[2] - web[0]) / 2.0, PIXELS);
    assert_near!(other[2] - other[0], (web[2] - web[0]) / 6.0, PIXELS);
    assert_eq!([link[0], other[0]], [web[2], link[2]]);
    assert_near!(other[2], end(&svg, "total"), PIXELS);
}

#[test]
fn an_interval_is_drawn_only_if_it_could_change_the_verdict() {
    let whiskers =
        |unavailability| availability(&with_year(pool(5), unavailability)).shapes("stroke=\"#000000\"").len();
    assert_eq!([0.9e-4, 1.005e-4, 1.1e-4].map(whiskers), [0, 1, 0]);
}

#[test]
fn no_downtime_is_a_bound_without_a_bar() {
    let mut report = with_year(pool(5), 0.0);
    report.rows.last_mut().unwrap().interval = Some((0.0, 1e-5));
    let svg = availability(&report);
    assert!(svg.shapes(BLUE).is_empty());
    assert_says(&svg.words(), &["over 99.999% down under 5.3 min a year meets 99.99%"]);
}

#[test]
fn a_miss_does_not_read_like_its_target() {
    let svg = availability(&with_year(pool(5), 1.03e-4));
    assert_eq!(svg.title(), "Availability is 99.9897%, which misses the target of 99.99%");
}

#[test]
fn a_row_has_only_the_causes_and_hours_that_its_objective_counts() {
    let report = run("
hadr: 1
places: {dc: {failures: {}}}
services: {web: {mtbf: 1 month, mttr: 10 min}}
users: {staff: {count: 90, enter: web}}
maintenance: {patching: {of: web, every: 1 week, at: Sun 02:00, duration: 1 h}}
objectives:
  a: {availability: 99.8%, planned: excluded}
  b: {availability: {at_least: 99.8%, hours: Mon-Fri 08:00-18:00}}
  c: {availability: 99.8%}
study: {year: {trials: 8, horizon: 1 year, sampling: plain}}
");
    let svg = availability(&report);
    let words = svg.words();
    let in_hours = time(report.objectives[1].value * YEAR * 50.0 / 168.0);
    assert_says(&words, &["misses 99.8%", "excluding maintenance", "in service hours", &in_hours]);
    let below_legend = svg.texts().into_iter().filter(|text| text.y > 135.0);
    let rows = Vec::from_iter(below_legend.map(|text| text.content)).join(" ");
    assert_eq!(rows.matches("maintenance of the web server").count(), 1, "{words}");
    // A share of the service hours is another downtime than that share of the year.
    assert_says(&words, &["as a share of what each target allows"]);
}

/// The target of 99.99% allows 53 min. `shares` are those above 1 min, 10 min, 1 h and 8 h.
fn with_shares(shares: [f64; 4], missed: f64) -> Svg {
    let mut report = with_year(pool(5), 1e-5);
    for (limit, share) in ["1 min", "10 min", "1 h", "8 h"].into_iter().zip(shares) {
        let because = Some(format!("more than {limit}"));
        report.rows.push(Row { because, ..row("staff", Metric::Exceedance, share, "1") });
    }
    report.rows.push(row("sla", Metric::Breach, missed, "1"));
    exceedance(&report)
}

#[test]
fn no_longer_downtime_is_more_likely_and_the_target_has_the_share_of_missed_years() {
    for (shares, drawn) in [
        ([0.9, 0.1, 0.008, 1e-6], [0.9, 0.1, 0.024, 0.008]),
        ([0.9, 0.1, 0.037, 1e-6], [0.9, 0.1, 0.024, 0.024]),
        ([0.9, 0.02, 0.008, 1e-6], [0.9, 0.024, 0.024, 0.008]),
    ] {
        let svg = with_shares(shares, 0.024);
        for (name, share) in ["over 1 min", "over 10 min", "over 53 min", "over 1 h"].into_iter().zip(drawn) {
            assert_near!(end(&svg, name), svg.x(share, ["0%", "40%"], 0.4), PIXELS);
        }
        assert_eq!(svg.title(), "Availability misses 99.99% in 2.4% of years");
        assert_says(&svg.words(), &["over 8 h under 0.1%"]);
    }
}

/// Each outage takes 30 min, and a month has 0.5. Two exceed 99.9%, and three 99.8%.
#[test]
fn the_squares_of_an_sla_have_the_bands_of_its_credits() {
    let report = run("
hadr: 1
places: {dc: {failures: {}}}
services: {app: {mtbf: 2 months, mttr: {uniform: [30 min, 30 min]}, health_check: none}}
users: {customers: {count: 100, enter: app}}
objectives:
  sla: {availability: {at_least: 99.9%, window: 1 month, credits: [{below: 99.9%, cost: $10}, {below: 99.8%, cost: $50}]}}
study: {year: {trials: 200, sampling: plain}}
");
    let contract = &report.contracts[0];
    let tier = contract.credits.iter().find(|tier| tier.multiple > 1.5).expect("the tier of 99.8%");
    // The width of the interval is 3.92 standard errors.
    assert!((tier.share - 0.0144).abs() <= tier.interval.1 - tier.interval.0, "{tier:?}");
    let [worst, missed] = [tier.share, contract.missed.value].map(|share| (100.0 * share).round());
    let words = exceedance(&report).words();
    let bands = format!("{worst} below 99.8% down more than 88 min {} at 99.8% to 99.9%", missed - worst);
    assert_says(
        &words,
        &["will miss the 99.9% SLA", "99.9% allows 44 min", &bands, &format!("{} SLA met", 100.0 - missed)],
    );
}

/// An outage of 1 h in 20 years misses one month in 240.
#[test]
fn an_sla_that_is_rarely_missed_has_its_causes_in_place_of_squares() {
    let svg = exceedance(&run("
hadr: 1
places: {dc: {failures: {}}}
services: {app: {mtbf: 20 years, mttr: {uniform: [1 h, 1 h]}, health_check: none}}
users: {customers: {count: 100, enter: app}}
objectives: {sla: {availability: {at_least: 99.9%, window: 1 month}}}
study: {year: {trials: 200, sampling: plain}}
"));
    assert_says(&svg.words(), &["One month in 2", "app server 100%"]);
    assert!(svg.shapes(GRAY).is_empty());
}
