//! A slide says what decides, and how often, without the manual.

use super::examples::mean_times;
use super::svg::{BLUE, GRAY, PIXELS, Svg};
use crate::support::{MustReplace, Says, assert_near, assert_omits, assert_says, hadr_in, model, read_text, temp_dir};
use hadr::view::chart::{Chart, Format};
use hadr::{Analysis, Parameter, Report, Study};

/// One of two servers fails once in 5 years, which leaves 600 of capacity for 900 users.
const POOL: &str = "
hadr: 1
places: {dc: {failures: {}}}
services: {web: {instances: 2, capacity_each: 600 users, overload: refuse, mtbf: 10 years, mttr: 4 h}}
users: {staff: {count: 900, enter: web}}
objectives: {headroom: {utilization: 80%}}
study: {year: {trials: 2, sampling: plain}, incidents: {trials: 1}}
";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

#[test]
fn the_first_slide_says_whether_why_and_how_often() {
    let directory = temp_dir();
    let text = format!("{POOL}what_if: {{three: {{services: {{web: {{instances: 3}}}}}}}}");
    std::fs::write(directory.path().join("s.yaml"), text).unwrap();
    hadr_in(directory.path(), "run s.yaml -o s.svg").exits(4);
    let slide = Svg::new(Ok(read_text(directory.path().join("s.svg")).into())).words();
    assert_says(
        &slide,
        &[
            "“headroom” is missed: 150% load, against a target of 80%",
            "900 users goes to 1 instance of web, which has room for 600",
            "once in 5 years",
        ],
    );
    assert!(!slide.says("(line "), "{slide}");
}

#[test]
fn slides_show_an_overload_that_no_objective_limits() {
    let report = mean_times(&POOL.must_replace("utilization: 80%", "rto: 1 day"));
    assert_says(
        &Svg::new(chart(&report).objectives()).words(),
        &["“headroom” is met", "Overload: web servers at 150%"],
    );
    assert_says(&Svg::new(chart(&report).load(None)).words(), &["the web servers go from 75% to 150%"]);
}

/// Each outage misses its month, so 1 - exp(-1/4) = 22% of the months do, although the mean is 99.97%.
#[test]
fn the_availability_chart_draws_the_months_that_miss() {
    let text = "{hadr: 1, places: {dc: {failures: {}}}, study: {year: {trials: 100, sampling: plain}},
        services: {web: {mtbf: 4 months, mttr: {uniform: [59 min, 61 min]}, health_check: none}},
        users: {staff: {count: 10, enter: web}},
        objectives: {sla: {availability: {at_least: 99.9%, window: 1 month, missed_at_most: 10%}}}}";
    let run = |text: &str| Study::new(&model(text)).trials(0).threads(1).run().unwrap();
    let report = run(text);
    let share = report.objectives[0].value;
    assert!((share - 0.221).abs() < 0.02, "{share}");
    let months = format!("One month in {:.0} will miss the 99.9% SLA", share.recip());
    let svg = Svg::new(chart(&report).availability(false));
    assert_eq!(svg.title(), format!("{months}; that misses the limit of 10%"));
    let squares = svg.shapes("fill=").into_iter().filter(|[left, _, right, _]| right - left == 54.0).count();
    assert_eq!(squares, 100);
    let met = svg.shapes(GRAY).into_iter().filter(|[left, _, right, _]| right - left == 54.0).count();
    assert_eq!(100 - met, (100.0 * share).round() as usize);

    let on_the_mean = run(&text.must_replace(", missed_at_most: 10%", ""));
    assert_says(
        &Svg::new(chart(&on_the_mean).availability(false)).words(),
        &["will miss the 99.9% SLA", "Open question: how many periods"],
    );
    assert_says(&hadr::view::page(&on_the_mean), &["\"remark\":\"missed in 2"]);
}

/// The second server fails during a repair of 4 h once in 10 years × 10 years / (2 × 4 h) = 110,000 years.
#[test]
fn the_stress_chart_says_how_often() {
    let text = POOL.must_replace("count: 900", "count: 90");
    let svg = Svg::new(chart(&Study::new(&model(&text)).threads(1).stress().unwrap()).stress());
    assert_says(&svg.words(), &["one of the web servers, then another", "once in 110,000 years"]);
}

#[test]
fn a_failing_cell_has_the_figure_that_fails() {
    let text = POOL.must_replace("80%}", "80%}, back: {rto: 1 min}");
    let parameters = [
        Parameter::new("services.web.instances", [2, 3]),
        Parameter::new("services.web.health_check.noticed_after", ["10 s", "5 min"]),
    ];
    let report = Study::new(&model(&text))
        .trials(0)
        .without_annual_estimate()
        .analyze(&Analysis::Sweep(parameters.into()))
        .unwrap();
    assert_says(&Svg::new(chart(&report).of("headroom").sweep()).words(), &["meets 75%", "misses: back 5 min", "150%"]);
}

#[test]
fn the_cost_chart_counts_servers_without_prices_and_has_the_figure_asked_for() {
    let report =
        Study::new(&model(POOL)).trials(0).without_annual_estimate().sweep("services.web.instances", 2..=14).unwrap();
    let svg = Svg::new(chart(&report).of("headroom").cost());
    assert_says(
        &svg.words(),
        &["3 web servers headroom: 75% 3 servers meets all", "misses “headroom” (150% load, limit 80%)"],
    );
    assert_near!(svg.bar("4 web servers", BLUE)[2], svg.x(4.0, ["0", "10"], 10.0), PIXELS);
}

#[test]
fn long_names_keep_the_part_that_differs() {
    let name = |region| {
        format!(
            "a further server for the storefront in {region} behind the same load balancer as today with the same image and the same monitoring and the same hours of support as all the others"
        )
    };
    let variants = ["west", "north"].map(|region| format!("{}: {{services: {{web: {{instances: 3}}}}}}", name(region)));
    let report = mean_times(&format!("{POOL}what_if: {{{}}}", variants.join(", ")));
    let texts = Svg::new(chart(&report).designs()).texts();
    let count = |region| texts[1..].iter().filter(|text| text.content.contains(region)).count();
    assert_eq!(["west", "north"].map(count), [1, 1], "{texts:?}");
}

/// 900 users are offered to 600 of capacity.
#[test]
fn the_summary_of_a_scenario_has_its_objectives_and_failures() {
    let svg = Svg::new(chart(&mean_times(POOL)).summary());
    assert_eq!(svg.title(), "The objective “headroom” is missed: 150% load, against a target of 80%");
    assert_says(&svg.words(), &["150% load misses target 80%", "headroom if one of the web servers fails"]);
    assert!(!svg.words().says("application"));
}

#[test]
fn the_timeline_names_the_misses_of_its_failure() {
    let text = POOL.must_replace("80%}", "80%}, back: {rto: 1 day}, loose: {utilization: 90%}");
    let report = mean_times(&text.must_replace("count: 900", "count: 510"));
    let svg = Svg::new(chart(&report).timeline(None));
    assert_says(&svg.words(), &["Misses the objective “headroom” (85%, target 80%).", "RTO 24 h"]);
    assert!(!svg.words().says("loose"));
}

#[test]
fn a_condition_is_stated_without_the_key_that_settles_it() {
    let report = mean_times(include_str!("../fixtures/defaults/deep-check.yaml"));
    let question = "Does the health check of web test its dependencies?";
    assert_says(&hadr::view::answer(&report, false), &[question, "no ~4 h", "deep: true", "in services.web"]);
    let words = Svg::new(chart(&report).objectives()).words();
    assert_says(&words, &["is inconclusive", "Open question: whether the health check of web is deep"]);
    assert!(!words.says("services.web") && !words.says("to settle it"), "{words}");
    assert!(!words.contains('*'), "no verdict has a mark that needs a key: {words}");
}

#[test]
fn a_variant_that_repeats_a_candidate_shares_its_row() {
    let model = model(&format!("{POOL}what_if: {{three: {{services: {{web: {{instances: 3}}}}}}}}"));
    let study = Study::new(&model).trials(0).without_annual_estimate();
    let report = study.optimize(&[Parameter::new("services.web.instances", [2, 3])]).unwrap();
    let svg = Svg::new(chart(&report).cost());
    assert_says(&svg.words(), &["3 web servers 3 servers meets all", "no prices to compare"]);
    assert_omits(&svg.words(), &["three"]);
    assert_eq!(svg.words().matches("meets all ").count(), 2, "the title, and one row");
}

#[test]
fn an_option_that_a_chart_does_not_use_gets_a_warning() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("r.json"), hadr::view::json(&mean_times(POOL))).unwrap();
    let warnings =
        |rest: &str| hadr_in(directory.path(), &format!("chart r.json {rest} -o a.svg --force")).exits(0).stderr;
    assert_says(&warnings("losses --when web"), &["warning: `--when` selects nothing in this chart"]);
    assert_says(&warnings("losses --full"), &["warning: `--full` adds nothing to this chart"]);
    assert!(!warnings("timeline --when web").says("warning"));
}
