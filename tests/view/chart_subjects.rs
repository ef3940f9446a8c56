//! Each chart has one subject, and its colors and marks have one meaning.

use super::charts::all;
use super::examples::{ERP, compared, mean_times, pool, with_year};
use super::saved;
use super::svg::{PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, model, read_text};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, Study, view};
use serde_json::json;

const PASS: &str = "#0A7350";
const FAIL: &str = "#A51C30";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

fn bars(svg: &Svg, color: &str) -> Vec<[f64; 4]> {
    svg.shapes(&format!("fill=\"{color}\""))
}

/// Users are down in both designs, and a pool is overloaded in one of them.
#[test]
fn without_objectives_no_chart_has_the_color_of_a_verdict() {
    let (design, _) = ERP.split_once("objectives:").unwrap();
    let text = format!("{design}what_if: {{large: {{services: {{app: {{capacity_each: 900 users}}}}}}}}");
    let mut charts = all(&with_year(mean_times(&text), 1e-3));
    assert!(charts.len() >= 7);
    charts.push(Svg::new(chart(&saved("tests/stored/v0.7/fit.json")).backtest()));
    charts.push(Svg::new(chart(&saved("tests/stored/v0.7/capacity.json")).capacity()));
    for svg in charts {
        assert_omits(&svg.0, &[PASS, FAIL]);
    }
}

/// The design with more infrastructure costs less in all.
#[test]
fn a_cost_is_the_stack_of_its_parts() {
    let design = |title: &str, [infrastructure, downtime, credits]: [u32; 3]| {
        let cost = json!({"currency": "$", "infrastructure": infrastructure, "downtime": downtime, "credits": credits, "unpriced": []});
        let mut report = with_year(pool(5), 1e-5);
        report.inventory.as_mut().unwrap().cost = serde_json::from_value(cost).unwrap();
        (title.to_owned(), Vec::new(), report)
    };
    let report = compared(vec![design("lean", [2000, 4500, 1500]), design("robust", [4000, 1100, 900])]);
    for (picture, row) in [(chart(&report).designs(), 0), (chart(&report).cost(), 1)] {
        let svg = Svg::new(picture);
        let x = |amount| svg.x(amount, ["$0", "$4,000"], 4000.0);
        for (color, from, to) in [("#0072B2", 0.0, 2000.0), ("#E69F00", 2000.0, 6500.0), ("#56B4E9", 6500.0, 8000.0)] {
            let [left, top, right, bottom] = bars(&svg, color)[row];
            assert_near!(left, x(from), PIXELS);
            assert_near!(right, x(to), PIXELS);
            assert_near!((top + bottom) / 2.0, svg.text("lean").y, PIXELS);
        }
        assert_says(&svg.words(), &["infrastructure downtime credits", "$4,500"]);
    }
}

/// The objective covers the site, but not the clerks, who wait for its repair.
#[test]
fn a_pass_for_some_users_does_not_hide_the_wait_of_others() {
    let text = ERP
        .must_replace("users:\n", "  archive: {in: dc1, failures: {}}\nusers:\n  clerks: {count: 5, enter: archive}\n");
    let report = mean_times(&text.must_replace("{rto: 1 h}", "{rto: 1 h, of: staff}"));
    assert_says(&Svg::new(chart(&report).losses()).words(), &["14 h"]);
}

#[test]
fn load_is_about_servers_and_the_timeline_about_users() {
    let report = mean_times(ERP);
    let when = Some("site dc1");
    let load = Svg::new(chart(&report).load(when));
    assert_omits(&load.words(), &["RTO", "served"]);
    assert_eq!(load.title(), "If dc1 fails, the app servers in dc2 go from 0% to 150%");
    assert_near!(bars(&load, "#0072B2")[0][2], load.x(1.5, ["0%", "100%"], 1.0), PIXELS);
    let timeline = Svg::new(chart(&report).timeline(when)).words();
    assert_says(&timeline, &["1,200 users down for 15 min", "meets RTO 1 h"]);
    assert_omits(&timeline, &["share of capacity"]);

    for (name, axis) in [("app", "Load as a share of capacity"), ("back", "Outage and recovery phases")] {
        let chart = chart(&report).of(name);
        assert_eq!(chart.load(when), chart.timeline(when));
        assert_says(&Svg::new(chart.load(when)).words(), &[axis]);
    }
}

/// 11 requests/s meet a capacity of 10, and each is tried three times.
#[test]
fn a_collapsed_pool_is_offered_load_but_carries_none() {
    let report = mean_times(&read_text("scenarios/retry-storm.yaml"));
    let words = Svg::new(chart(&report).load(Some("restart"))).words();
    assert_says(&words, &["→ 330%", "collapsed indefinitely"]);
    assert_omits(&words, &["carried"]);
    // The outage outlasts both the repair and the RTO.
    assert_says(
        &Svg::new(chart(&report).timeline(Some("restart"))).words(),
        &["Misses the objective “back” (no recovery, target 3 min)"],
    );
}

#[test]
fn service_is_not_restored_if_it_is_lost_again_before_the_repair() {
    let report = mean_times(
        "
hadr: 1
services: {web: {health_check: none}}
users: {staff: {count: 10, enter: web}}
incidents: {twice: [{at: 0 s, crash: web, for: 20 min}, {at: 21 min, crash: web, for: 5 min}]}
",
    );
    Svg::new(chart(&report).timeline(Some("twice")))
        .text("In the incident “twice”: 10 users down for 20 min; interrupted again for 5 min");
}

#[test]
fn no_label_is_a_key() {
    for name in ["sensitivity", "sweep", "optimize"] {
        for svg in all(&saved(&format!("tests/stored/v0.7/{name}.json"))) {
            assert_omits(&svg.words(), &["services.", "assume.", "users.", "_", "="]);
        }
    }
    let sensitivity = saved("tests/stored/v0.7/sensitivity.json");
    assert_says(&Svg::new(chart(&sensitivity).designs()).words(), &["web repair time halved: 5 h doubled: 20 h"]);
}

#[test]
fn a_percentile_of_a_small_sample_is_marked_in_every_view() {
    let text = "{hadr: 1, services: {web: {mttr: 8 h}}, users: {staff: {count: 10, enter: web}}, objectives: {back: {rto: 1 h}}}";
    let model = model(text);
    for (trials, is_marked) in [(20, true), (0, false)] {
        let study = Study::new(&model).trials(trials).without_annual_estimate();
        let report = study.sweep("services.web.mttr", ["8 h", "4 h", "16 h"]).unwrap();
        let figure = format!("~{}", hadr_results::figure::amount::time(report.objectives[0].value));
        let chart = chart(&report);
        let pictures = [chart.objectives(), chart.designs(), chart.cost(), chart.sweep(), chart.losses()];
        let tables = [hadr_view::TextStyle::new(false).verdict(&report), view::designs(&report, false)];
        for words in pictures.map(|picture| Svg::new(picture).words()).iter().chain(&tables) {
            assert_eq!(words.contains(&figure), is_marked, "{figure} in {words}");
        }
        assert_eq!(tables[1].contains("~ percentile of a small sample"), is_marked);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_timeline_of_an_estate_shows_its_outage() {
    let report = mean_times(&read_text("scenarios/application-estate.yaml"));
    let words = Svg::new(chart(&report).timeline(None)).words();
    assert_says(&words, &["3 user groups down until 4.3 h", "2 user groups still down until 8.3 h"]);
}
