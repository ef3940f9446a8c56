//! The chart `failure`: its times and loads follow from each scenario by arithmetic.

use super::examples::mean_times;
use super::svg::{PIXELS, Svg};
use crate::support::{
    MustReplace, SHIPPED_BASELINES, assert_near, assert_omits, assert_says, model, read_text, study_mean_times,
};
use hadr::Report;
use hadr::view::chart::{Chart, Format};
use hadr_results::figure::amount::time;

const DOWN: &str = "fill=\"#7446A3\"";
const DEGRADED: &str = "fill=\"#E69F00\"";
const LOAD_BEFORE: &str = "fill=\"#C3C9D3\"";
const LOAD_AFTER: &str = "fill=\"#56B4E9\"";

/// 3,000 users are 60% of five servers, and 75% of four.
const POOL: &str = "
hadr: 1
services: {web: {instances: 5, capacity_each: 1000 users, health_check: {noticed_after: 20 s}}}
users: {staff: {count: 3000, enter: web}}
";

fn slide(report: &Report, when: &str) -> Svg {
    Svg::new(Chart::new(report, Format::Svg).failure(Some(when)))
}

fn flagship() -> Report {
    let text = read_text("scenarios/lync-paired-datacenters.yaml");
    study_mean_times(&model(&text).without_variants())
}

fn count(svg: &Svg, content: &str) -> usize {
    svg.texts().iter().filter(|text| text.content == content).count()
}

#[test]
fn one_pool_shows_who_is_down_and_who_takes_the_load() {
    let svg = slide(&mean_times(POOL), "instance web/1");
    assert_eq!(svg.row("0"), "0 | 20 s");
    assert_eq!(svg.title(), "If one of the web servers fails: 600 users down for 20 s");
    assert_eq!(svg.row("web"), "web | down | 60% → 75%");
    let [before, after] = [LOAD_BEFORE, LOAD_AFTER].map(|fill| svg.shapes(fill));
    assert_eq!((before.len(), after.len()), (4, 4));
    let height = |[_, top, _, bottom]: [f64; 4]| bottom - top;
    assert_near!(height(before[0]), height(after[0]) * 60.0 / 75.0, PIXELS);
}

#[test]
fn a_large_pool_has_a_tile_for_each_state() {
    let text = POOL.must_replace("instances: 5", "instances: 101").must_replace("count: 3000", "count: 90000");
    assert_eq!(slide(&mean_times(&text), "instance web/1").row("web"), "web | 1 × down | 100 × up | 89% → 90%");
}

#[test]
fn a_database_shows_its_new_primary() {
    let report = mean_times(
        "{hadr: 1, places: [east, west], users: {staff: {count: 100, enter: db}},
          services: {db: {in: [east, west], failover: {voters: managed}}}}",
    );
    let svg = slide(&report, "site east");
    assert_eq!(svg.row("East is down"), "East is down | West");
    assert_eq!(svg.row("db"), "db | now primary | 0 → 100 users");
}

#[test]
fn the_zones_of_a_failed_site_are_down_and_a_cold_standby_is_started() {
    let report = mean_times(
        "{hadr: 1, places: {east: {zones: 2}, west: {}}, users: {staff: {count: 100, enter: web@east, fallback: web@west}},
          services: {web: {in_each: {east: {instances: 2}, west: {standby: cold, start: 10 min}}}}}",
    );
    let svg = slide(&report, "site east");
    assert_eq!(svg.row("West").matches(" is down").count(), 2);
    assert_says(&svg.row("web"), &["started"]);
}

#[test]
fn a_missing_feature_is_no_outage() {
    let text = POOL.must_replace("services: {", "services: {index: {health_check: none}, ");
    let report = mean_times(&format!(
        "{text}features: {{search: {{needs: index}}}}\nincidents: {{lost: {{crash: index, for: 3 h}}}}"
    ));
    let svg = slide(&report, "lost");
    assert_eq!(svg.row("0"), "0 | 3 h");
    svg.text("no search");
    assert_eq!(svg.row("index"), "index | down");
    assert!(svg.shapes(DOWN).is_empty());
}

#[test]
fn a_feature_that_is_lost_later_is_not_missing_from_the_start() {
    let text = POOL.must_replace("services: {", "services: {index: {health_check: none}, log: {}, ");
    let steps = "[{crash: log, for: 1 min}, {at: 2 h, crash: index, for: 3 h}]";
    let report = mean_times(&format!("{text}features: {{search: {{needs: index}}}}\nincidents: {{lost: {steps}}}"));
    assert_eq!(slide(&report, "lost").row("0"), "0 | 2 h | 5 h");
}

#[test]
fn each_outage_of_an_incident_is_on_the_strip() {
    let incident = |outages: usize| {
        let steps = (0..outages).map(|hour| format!("{{at: {} h, crash: web, for: 30 min}}", 3 * hour));
        let steps = Vec::from_iter(steps).join(", ");
        let report = mean_times(&format!(
            "{{hadr: 1, services: {{web: {{health_check: none}}}}, users: {{staff: {{count: 10, enter: web}}}},
              incidents: {{flapping: [{steps}]}}}}"
        ));
        slide(&report, "flapping")
    };
    let twice = incident(2);
    assert_eq!(twice.row("0"), "0 | 30 min | 3 h | 3.5 h");
    assert_eq!(twice.shapes(DOWN).len(), 2);
    let often = incident(6);
    assert_eq!(often.row("0"), "0 | 30 min | 3 h | 3.5 h | 6 h | 15.5 h");
    often.text("intermittent");
}

#[test]
fn users_who_never_recover_get_no_full_service() {
    let svg = slide(&mean_times(&format!("{POOL}places: [dc]\nincidents: {{fire: {{destroy: dc}}}}")), "fire");
    assert_eq!(svg.row("0"), "0 | no end");
    assert_omits(&svg.words(), &["full service"]);
}

#[test]
fn an_overload_is_not_called_full_service() {
    let text =
        POOL.must_replace("count: 3000", "count: 4800").must_replace("instances: 5", "overload: serve, instances: 5");
    let svg = slide(&mean_times(&text), "instance web/1");
    assert_says(&svg.words(), &["96% → 120%", "served"]);
    assert_omits(&svg.words(), &["full service"]);
}

/// Users are down for 471 s and degraded until 2,230 s. The failback at 58,500 s takes them down for 161 s, and
/// degrades them for 4,800 s. 25,000 and then 50,000 users share 8 servers for 6,660 each.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_flagship_tells_its_failback_apart() {
    let report = flagship();
    let svg = slide(&report, "site lisbon");
    assert_eq!(svg.row("0"), "0 | 7.9 min | 37 min");
    let [down, degraded] = [DOWN, DEGRADED].map(|fill| svg.shapes(fill)[0]);
    assert_near!(degraded[0] - down[0], (degraded[2] - down[0]) * 471.25 / 2230.0, PIXELS);
    assert_eq!(count(&svg, "no conferences, no presence"), 1);
    assert_says(&svg.words(), &["or 97 min out of hours"]);
    let timeline = Svg::new(Chart::new(&report, Format::Svg).timeline(Some("site lisbon")));
    assert_says(&timeline.words(), &["Failback: down for 2.7 min, full service after 80 min"]);
    assert_eq!(svg.row("gateway"), "gateway | 38% → 75%");
    assert_omits(&svg.words(), &["1.9 h"]);
    assert_eq!(svg.row("front-end"), "front-end | 47% → 94%");
}

/// `Svg::new` checks that no text overlaps another or leaves the slide.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_shipped_failure_has_a_clean_slide_with_the_end_of_its_first_outage() {
    let mut outages = 0;
    for (path, report) in SHIPPED_BASELINES.iter() {
        for course in report.courses.iter().take(8) {
            let svg = slide(report, &course.when);
            let [curve] = &course.users[..] else { continue };
            let mut from_first_down = curve.points.iter().skip_while(|[_, down, _]| *down == 0.0).peekable();
            let is_immediate = from_first_down.peek().is_some_and(|[at, ..]| *at == 0.0);
            if let Some([end, ..]) = from_first_down.find(|[_, down, _]| *down == 0.0)
                && is_immediate
                && *end > 0.05
            {
                // Each step in which some users are back has its own time before that.
                let steps = 1 + count(&svg, "still down");
                assert_eq!(svg.row("0").split(" | ").nth(steps), Some(&*time(*end)), "{path:?}: {}", course.when);
                outages += 1;
            }
        }
    }
    assert!(outages > 50, "{outages}");
}

#[test]
fn results_of_earlier_releases_have_the_slide() {
    for release in 2..=8 {
        let report = super::saved(&format!("tests/stored/v0.{release}/run.json"));
        let chart = Chart::new(&report, Format::Svg);
        let [failure, timeline] = [chart.failure(None), chart.timeline(None)].map(Svg::new);
        assert_eq!(failure.texts()[0].content, timeline.texts()[0].content);
        assert_eq!(failure.words().contains("no load of this failure"), report.redistribution.is_empty());
    }
}
