//! The charts that planners ask for have a true title, which answers the request.

use super::svg::{PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, model};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, Study};

/// One server, which is down for MTTR / (1,000 h + MTTR) of the time.
const SERVER: &str = "
hadr: 1
title: One server
places: {dc: {failures: {}}}
services: {web: {mtbf: 1000 h, mttr: 2 h, health_check: none}}
users: {staff: {count: 100, enter: web}}
objectives: {uptime: {availability: 99%}}
study: {year: {trials: 40, sampling: plain}}
";
const TARGET: &str = "objectives: {uptime: {availability: 99%}}";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

/// Each has a title, a repair time and its objectives.
fn compared(designs: &[[&str; 3]]) -> Report {
    let design = |[name, mttr, objectives]: &[&str; 3]| {
        model(&SERVER.must_replace("One server", name).must_replace("2 h", mttr).must_replace(TARGET, objectives))
    };
    let models = Vec::from_iter(designs.iter().map(design));
    Study::new(&models[0]).trials(0).threads(1).compare(&models[1..]).unwrap()
}

fn swept(text: &str, path: &str, values: &[&str]) -> Report {
    Study::new(&model(text)).trials(0).threads(1).sweep(path, values).unwrap()
}

/// They are up for 99.6%, 99.9% and 97% of the time.
#[test]
fn all_designs_are_counted_against_the_target_that_one_states() {
    let report = compared(&[["Alpha", "4 h", TARGET], ["Beta", "1 h", ""], ["Gamma", "30 h", ""]]);
    let svg = Svg::new(chart(&report).availability(false));
    assert_says(&svg.title(), &["2 of 3 designs meet 99%"]);
    assert_eq!([", meets", ", misses"].map(|word| svg.words().matches(word).count()), [2, 1]);
    assert_says(&svg.words(), &["Only some designs state 99%"]);
    assert_omits(&svg.words(), &["variant", "· Alpha"]);
    let verdicts = report.comparison.as_ref().unwrap().scorecards().into_iter().map(|card| card.objectives.len());
    assert_eq!(Vec::from_iter(verdicts), [1, 0, 0]);
    let bars = Svg::new(chart(&report).designs());
    assert_says(&bars.words(), &["99% allows"]);
    assert_omits(&bars.words(), &["no objective"]);
}

#[test]
fn different_targets_are_not_lent_to_a_design_without_one() {
    let strict = TARGET.must_replace("99%", "99.99%");
    let report = compared(&[["Alpha", "4 h", TARGET], ["Beta", "1 h", &strict], ["Gamma", "30 h", ""]]);
    let svg = Svg::new(chart(&report).availability(false));
    assert_says(&svg.title(), &["Only “Alpha” meets its target"]);
    assert_eq!(svg.words().matches("misses").count(), 1);
}

/// 99% allows a repair of 10.1 h.
#[test]
fn a_sweep_of_repair_times_names_the_longest_that_passes() {
    let report = swept(SERVER, "services.web.mttr", &["24h", "2h", "6h", "48h"]);
    let svg = Svg::new(chart(&report).sweep());
    assert_eq!(svg.title(), "The target of 99% is met up to 6 h (web repair time), but not at 24 h");
    let [passes, misses] = ["fill=\"#0A7350\"", "fill=\"#A51C30\""].map(|color| svg.dots_in(color));
    assert_near!(svg.text("met up to 6 h").x, passes[1].0, PIXELS);
    assert!(passes[0].1 < passes[1].1 && passes[1].1 < svg.limit().1 && svg.limit().1 < misses[0].1);
    assert_says(&hadr::view::full(&report, false), &["All objectives are met up to 6 h (web MTTR)"]);
}

#[test]
fn a_sweep_without_a_pass_says_so() {
    let svg = Svg::new(chart(&swept(SERVER, "services.web.mttr", &["24h", "48h"])).sweep());
    assert_says(&svg.title(), &["No value of web repair time is shown to meet 99%"]);
    assert_omits(&svg.words(), &["recovery"]);
}

#[test]
fn servers_in_each_place_are_called_so() {
    let text = SERVER.must_replace("{dc: {failures: {}}}", "[a, b]").must_replace("web: {", "web: {in_each: [a, b], ");
    let report = swept(&text.must_replace("enter: web", "enter: web@a"), "services.web.instances", &["1", "2"]);
    for picture in [chart(&report).sweep(), chart(&report).designs(), chart(&report).cost()] {
        assert_says(&Svg::new(picture).words(), &["number of web servers is that in each of 2 places"]);
    }
    assert_says(&Svg::new(chart(&report).designs()).words(), &["2 web servers in each of 2 places"]);
}

/// 250 users need three servers of 100 after the loss of one.
#[test]
fn a_sweep_of_servers_names_the_fewest_that_pass() {
    let text = SERVER
        .must_replace("health_check: none", "capacity_each: 100 users")
        .must_replace("count: 100", "count: 250")
        .must_replace("uptime: {availability: 99%}", "room: {utilization: 100%}");
    let svg = Svg::new(chart(&swept(&text, "services.web.instances", &["3", "4", "5"])).sweep());
    assert_says(&svg.title(), &["is met from 4 web servers, but not at 3"]);
    svg.text("met from 4 servers");
}

#[test]
fn a_swept_repair_time_draws_the_availability_without_an_objective_on_it() {
    let report = swept(
        &SERVER.must_replace("uptime: {availability: 99%}", "back: {rto: 7 days}"),
        "services.web.mttr",
        &["2 h", "24 h"],
    );
    assert_says(
        &Svg::new(chart(&report).sweep()).title(),
        &["Availability is 99.", "with web repair time 2 h", "and 97.", "with 24 h"],
    );
    assert_omits(&Svg::new(chart(&report).of("back").sweep()).words(), &["Availability"]);
}

#[test]
fn no_label_of_a_sweep_rounds_to_its_target() {
    use super::examples::{compared, pool, with_year};
    let designs = [(3, 1.04e-4), (4, 1e-5)].map(|(servers, unavailability)| {
        let settings = vec![("services.web.instances", servers.to_string())];
        (servers.to_string(), settings, with_year(pool(servers), unavailability))
    });
    Svg::new(chart(&compared(designs.into())).of("sla").sweep()).text("99.9896%");
}
