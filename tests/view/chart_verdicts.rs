//! A chart shows the limit, the figure and the conditions of each verdict, and no color or word contradicts them.

use super::examples::{mean_times, pool};
use super::svg::{PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, model};
use hadr::view::chart::{Chart, Format};
use hadr::{Parameter, Report, Study};
use hadr_results::figure::amount::time;

const PASS: &str = "#0A7350";
const EAST: Option<&str> = Some("site east");

/// After east fails: 2 min to notice, 3 to decide, 1 to act, 2 to promote, 12 to scale out, and 5 s to detect that.
const STANDBY: &str = "
hadr: 1
places: [east, west]
services:
  front: {members: [web, standby]}
  web: {in: east, instances: 6, capacity_each: 1000 users, needs: db, overload: refuse}
  standby: {in: west, instances: 1, capacity_each: 1000 users, needs: db, overload: refuse, autoscale: {max: 4, target: 70%, delay: 12 min}}
  db:
    in: [east, west]
    failover: {decided_by: dba, replication: {asynchronous: {lag: 30 s}}, promotion: 2 min, failback: immediate}
people: {dba: {notice: 2 min, decide: 3 min, act: 1 min}}
users: {buyers: {count: 3000, enter: front}}
objectives:
  back: {rto: 30 min}
";

const SERVER: &str = "
hadr: 1
services: {web: {mtbf: 1 year, mttr: 1 h, health_check: none}}
users: {staff: {count: 10, enter: web}}
objectives: {back: {rto: 90 min}}
";

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

#[test]
fn only_a_design_that_passes_has_a_green_bar() {
    let report = mean_times(
        "
hadr: 1
services: {web: {instances: 5, capacity_each: 1000 users}, db: {mttr: 1 h}}
users: {staff: {count: 3000, enter: web}, clerks: {count: 1, enter: db}}
objectives: {back: {rto: 2 h}, room: {utilization: 80%}}
what_if: {slow: {services: {db: {mttr: 3 h}}}, small: {services: {web: {instances: 4}}}}
",
    );
    for of in [None, Some("back"), Some("room")] {
        let svg = Svg::new(chart(&report).of(of).designs());
        let green = svg.shapes(&format!("fill=\"{PASS}\""));
        assert_eq!(green.len(), 1);
        assert_near!((green[0][1] + green[0][3]) / 2.0, svg.text("current design").y, PIXELS);
    }
}

#[test]
fn a_pass_with_an_overload_is_not_green() {
    let text = SERVER.must_replace("mtbf: 1 year", "instances: 2, capacity_each: 6 users");
    let report = mean_times(
        &format!("{text}what_if: {{slow: {{services: {{web: {{mttr: 70 min}}}}}}}}")
            .must_replace(", health_check: none", ""),
    );
    for svg in [chart(&report).of("back").designs(), chart(&report).cost()].map(Svg::new) {
        assert_says(&svg.words(), &["overloads web servers (167%)"]);
        assert_omits(&svg.0, &[PASS]);
    }
}

#[test]
fn the_load_has_the_limits_that_cover_its_failure_and_its_pools() {
    let svg = Svg::new(chart(&pool(4)).load(None));
    assert_says(&svg.words(), &["web servers 75% → 100% misses the limit", "limit 80%"]);
    assert_near!(svg.limit().0, svg.x(0.8, ["0%", "100%"], 1.0), PIXELS);

    let report = mean_times(&format!(
        "{STANDBY}  room: {{utilization: 70%, of: web}}\n  spare: {{utilization: {{at_most: 65%, after: instance}}}}"
    ));
    assert_says(&Svg::new(chart(&report).load(Some("instance web/1"))).words(), &["limit 65%"]);
    assert_omits(&Svg::new(chart(&report).of("standby").load(EAST)).words(), &["limit"]);
}

#[test]
fn both_charts_of_a_failure_have_its_outage_and_the_timeline_its_phases() {
    let report = mean_times(STANDBY);
    for picture in [chart(&report).timeline(EAST), chart(&report).failure(EAST)] {
        let words = Svg::new(picture).words();
        assert_says(&words, &["3,000 users down for 8 min, 2,000 of them for 20 min", "Failback: down for 2 min"]);
    }
    let words = Svg::new(chart(&report).timeline(EAST)).words();
    assert_says(&words, &["detection 2 min", "decision 3 min", "failover 2 min", "scale-out 12 min"]);
}

#[test]
fn a_timeline_within_its_rto_states_the_figure_that_misses_it() {
    let model = model(SERVER);
    let report = Study::new(&model).without_annual_estimate().run().unwrap();
    let alert = format!("“back” ({} at the 95th percentile, target 90 min)", time(report.objectives[0].value));
    assert_says(
        &Svg::new(chart(&report).timeline(None)).words().replace('~', ""),
        &["down for 1 h", "misses RTO 90 min", &alert],
    );
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_chart_marks_a_pass_with_conditions() {
    let stated = SERVER.must_replace("{rto: 90 min}", "{rto: 100 h}, sla: {availability: 90%}");
    let guessed = stated.must_replace("health_check: none", "health_check: none, guessed: [mttr]");
    for (text, is_conditional) in [(stated, false), (guessed, true)] {
        let report = Study::new(&model(&text)).run().unwrap();
        let chart = chart(&report);
        for picture in [chart.objectives(), chart.of("back").losses(), chart.timeline(None), chart.availability(false)]
        {
            let words = Svg::new(picture).words();
            assert_eq!(
                ["meets*", "* rests on unconfirmed values"].map(|mark| words.to_lowercase().contains(mark)),
                [is_conditional; 2],
                "{words}"
            );
        }
    }
}

#[test]
fn the_candidates_of_a_search_are_named_in_words() {
    let model = model(
        "
hadr: 1
places: [west]
services: {app: {in_each: {west: {instances: 2, mttr: 1 h}}, capacity_each: 100 users}}
users: {staff: {count: 600, enter: app@west}}
objectives: {room: {utilization: 100%}}
",
    );
    let parameters = [
        Parameter::new("services.app.in_each.west.instances", [6, 7]),
        Parameter::new("services.app.in_each.west.mttr", ["1 h", "2 h"]),
    ];
    let report = Study::new(&model).trials(0).without_annual_estimate().optimize(&parameters).unwrap();
    let words = Svg::new(chart(&report).cost()).words();
    assert_says(&words, &["7 app servers in west, app in west repair time 1 h"]);
    assert_omits(&words, &["="]);
}

/// The one server takes 1 h to repair today, while its load of 80% reaches the limit only in month 15.
#[test]
fn capacity_names_a_limit_that_comes_before_its_curves() {
    let text = SERVER
        .must_replace("90 min", "5 min")
        .must_replace("{mtbf", "{capacity_each: 125 users, mtbf")
        .must_replace("count: 10", "count: 100");
    let report = Study::new(&model(&text)).without_annual_estimate().capacity(0.2, 2).unwrap();
    assert_says(&Svg::new(chart(&report).capacity()).words(), &["in 15 months", "“back” is missed today"]);
}
