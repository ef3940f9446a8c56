//! All views give a design one verdict and the same notes, and each overload its duration.

use super::svg::Svg;
use crate::support::{MustReplace, Says, assert_omits, assert_says, model, study_mean_times};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, view};

/// For 2 h, two servers for 5 requests/s each get 14. Retries hide the failed server.
const POOL: &str = "
hadr: 1
places: {dc: {mtbf: 10 years, mttr: 9 h}}
services:
  app: {instances: 3, capacity_each: 5 requests/s, mttr: 2 h, retries: 2, overload: serve}
  unused: {}
users: {clients: {rate: 14 requests/s, enter: app}}
objectives: {back: {rto: 1 day}}
";

fn run(scenario: &str) -> Report {
    study_mean_times(&model(scenario))
}

/// The terminal, the full text, Markdown, the HTML report and the replay.
fn views(report: &Report) -> [String; 5] {
    [
        view::answer(report, false),
        view::full(report, false),
        view::markdown(report),
        super::opening::text(report),
        hadr_view::replay::document(report).expect("a replay").to_string(),
    ]
}

#[test]
fn every_view_has_the_headline_the_caveats_and_the_notes() {
    let report = run(POOL);
    let saved: Report = serde_json::from_str(&view::json(&report)).unwrap();
    for text in [&report, &saved].into_iter().flat_map(views) {
        assert_says(&text, &["PASS", "1 of 1 objective met", "the only site", "9 h"]);
        assert!(["not cover", "no objective covers"].iter().any(|words| text.to_lowercase().contains(words)), "{text}");
        assert_says(
            &text,
            &["app at 140% after instance app/1 fails; over capacity for 2 h", "no user reaches unused"],
        );
        assert_omits(&text, &["OVERLOAD"]);
    }
    let slide = Svg::new(Chart::new(&report, Format::Svg).objectives()).words();
    assert_says(&slide, &["“back” is met", "the only site", "Overload: app servers at 140%", "over capacity for 2 h"]);
}

#[test]
fn an_overload_keeps_its_line_whatever_the_file_states() {
    for (stated, replacement, line) in [
        ("overload: serve", "collapses: true", "after instance app/1 fails; collapsed indefinitely"),
        // 4 of 14 requests are refused three times, so the load is 1 / (1 - (4 / 14)^(1/3)).
        ("overload: serve", "overload: refuse", "app is offered 293% after instance app/1 fails; at capacity for 2 h"),
        ("overload: serve", "overload: crash", "after instance app/1 fails; its servers crash"),
        ("rto: 1 day", "utilization: 100%, after: site", "over capacity for 2 h"),
    ] {
        for text in views(&run(&POOL.must_replace(stated, replacement))) {
            assert_says(&text, &[line]);
        }
    }
    // Only the summary leaves it to the reason of a missed utilization, and to the row of its failure.
    let report = run(&POOL.must_replace("rto: 1 day", "utilization: 100%"));
    let summary = view::answer(&report, false);
    assert_says(&summary, &["utilization 140% 100%", "93% → 140%"]);
    assert_eq!(views(&report).iter().filter(|text| !text.says("over capacity for 2 h")).count(), 1);
}

#[test]
fn a_short_high_overload_does_not_hide_a_long_one() {
    let report = run(&format!("{POOL}incidents: {{two: {{crash: [app/1, app/2], for: 20 min}}}}"));
    let lines = [
        "app at 280% during “two”; over capacity for 20 min",
        "140% after instance app/1 fails; over capacity for 2 h",
    ];
    assert_says(&view::answer(&report, false), &lines);
}

#[test]
fn a_failure_that_overloads_a_pool_is_not_said_to_affect_nobody() {
    let texts = |scenario: &str| {
        let report = run(&format!("{scenario}incidents: {{one: {{crash: app/1, for: 1 h}}}}"));
        [view::timeline(&report, Some("one"), false, false).unwrap(), view::answer(&report, false)]
    };
    assert_says(&texts(POOL)[0], &["slow or failed requests, since app is overloaded (140%)"]);
    assert_says(&texts(POOL)[1], &["140% Requests are slow or fail."]);
    for text in texts(POOL).map(|text| text.to_lowercase()) {
        assert_omits(&text, &["no users"]);
    }
    assert_says(&texts(&POOL.must_replace("14 requests", "9 requests"))[0], &["no users affected"]);
    assert_says(&hadr_view::failures(&run(POOL), false), &["unknown"]);
}

/// The third server is back after 21 min, and the database after 1 h.
#[test]
fn an_overload_that_ends_within_the_outage_does_not_qualify_the_recovery() {
    let report = run("
hadr: 1
services:
  app: {instances: 3, capacity_each: 40 users, overload: serve}
  db: {instances: 3, failover: {promotion: 1 h}}
users: {staff: {count: 100, enter: app}, clerks: {count: 10, enter: db}}
incidents: {both: [{at: 0 s, crash: db/1, for: 5 h}, {at: 1 min, crash: app/1, for: 20 min}]}
");
    let slide = Svg::new(Chart::new(&report, Format::Svg).load(Some("both"))).words();
    assert_says(&slide, &["to 125%", "over capacity for 20 min"]);
    let timeline = Svg::new(Chart::new(&report, Format::Svg).timeline(Some("both")));
    assert_omits(&timeline.title(), &["app"]);
    assert_says(&timeline.words(), &["app servers at 125% in the incident “both”; over capacity for 20 min"]);
}
