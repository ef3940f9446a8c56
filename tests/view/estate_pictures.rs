//! Pictures of many applications fit a slide, and lose no miss, figure or guess.

use super::examples::mean_times;
use super::svg::{FAIL, GRAY, PASS, PIXELS, Svg};
use crate::support::{MustReplace, assert_near, assert_omits, assert_says, hadr_in, model, read_text, temp_dir};
use hadr::view::chart::{Chart, Format};
use hadr::{Report, Study};

/// One person restores an application in each hour, so `app N` is back after N h. Each has its own RTO, in hours.
fn estate(count: u32, rto: fn(u32) -> u32) -> String {
    let mut services = String::new();
    let mut objectives = String::new();
    for number in 1..=count {
        services += &format!(
            "  app {number}: {{in: prod, tier: {}, backups: {{daily: {{every: 1 day, in: dr}}}},
      restore: {{to: dr, duration: 1 h, decided_by: team}}}}\n",
            4 * (number - 1) / count
        );
        objectives +=
            &format!("  group {number}: {{rto: {} h, after: disaster prod, of: app {number}}}\n", rto(number));
    }
    format!(
        "hadr: 1
places: {{prod: {{title: Leeds}}, dr: {{title: Reading}}}}
people: {{team: {{count: 1, notice: 0 s, decide: 0 s}}}}
users: {{staff: {{count: 10, enter: app 1}}}}
services:\n{services}objectives:\n{objectives}"
    )
}

fn chart(report: &Report) -> Chart<'_> {
    Chart::new(report, Format::Svg)
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_picture_of_25_imported_applications_has_letters_of_10_points() {
    let directory = temp_dir();
    std::fs::copy("tests/fixtures/import/estate/applications.xlsx", directory.path().join("list.xlsx")).unwrap();
    hadr_in(directory.path(), "import list.xlsx -o list.yaml").exits(0);
    let report = Study::new(&model(&read_text(directory.path().join("list.yaml")))).run().unwrap();
    let chart = chart(&report);
    let [map, needs, recovery] =
        [chart.diagram(None, false), chart.of("ERP").diagram(None, false), chart.recovery(None)].map(Svg::new);
    assert!(!map.0.contains("<polyline"));
    assert_says(&map.words(), &["tier 0", "replica in Reading", "Payroll loses 24 h, RPO 4 h backup in Reading FAIL"]);
    assert_says(&needs.words(), &["ERP needs 2 other services", "SQL Server cluster", "Active Directory"]);
    assert_omits(&needs.words(), &["Payroll", "Warehouse"]);
    assert_says(&recovery.words(), &["Payroll", "loses 24 h", "more applications not shown"]);

    let mut all = vec![map, recovery];
    let others = [chart.changes(&report, &[]), chart.objectives(), chart.losses(), chart.timeline(None)];
    all.extend(others.map(Svg::new));
    all.push(Svg::new(chart.diagram(Some(&report.losses[0].name), false)));
    for service in &report.topology.as_ref().unwrap().services {
        all.push(Svg::new(chart.of(&*service.name).diagram(None, false)));
    }
    for svg in all {
        assert!(svg.smallest_points() >= 10.0, "{}", svg.words());
        assert_omits(&svg.title(), &["…", "prod "]);
        assert_omits(&svg.words(), &["(rto)", "(rpo)"]);
        assert_says(&svg.words(), &["values to confirm"]);
    }
}

#[test]
fn the_map_begins_above_a_dozen_applications() {
    for (count, has_wires) in [(12, true), (13, false)] {
        let report = mean_times(&estate(count, |_| 24));
        let is_wired =
            |full| String::from_utf8(chart(&report).diagram(None, full).unwrap()).unwrap().contains("<polyline");
        assert_eq!([false, true].map(is_wired), [has_wires, true]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_last_of_too_many_applications_is_drawn_if_it_is_late() {
    let report = mean_times(&estate(140, |_| 139));
    let map = Svg::new(chart(&report).diagram(None, false));
    let tiles = map.texts().iter().filter(|text| text.content.starts_with("app ")).count();
    assert_says(&map.words(), &["app 140 FAIL", &format!("{} more applications not shown", 140 - tiles)]);
    for svg in [chart(&report).recovery(None), chart(&report).changes(&report, &[])].map(Svg::new) {
        assert_says(&svg.words(), &["app 140", "5 days 20 h", "target 5 days 19 h"]);
    }
}

/// Daily backups miss an RPO of 1 h, and the last two applications are late.
#[test]
fn a_late_application_does_not_hide_its_data_loss() {
    let scenario = estate(5, |_| 3).must_replace("of: app 5", "rpo: 1 h, of: app 5");
    let svg = Svg::new(chart(&mean_times(&scenario)).recovery(None));
    assert_says(&svg.words(), &["app 5 5 h target 3 h; loses 24 h of data", "app 4 4 h target 3 h app 5"]);
}

/// Applications 2 to 13 miss their RTO of 1 h, and the longer ones pass.
#[test]
fn misses_get_rows_first_and_those_left_out_are_counted() {
    let report = mean_times(&estate(16, |number| if number <= 13 { 1 } else { 24 }));
    let losses = Svg::new(chart(&report).losses());
    assert_says(&losses.words(), &["4 more failures not shown"]);
    assert_eq!([FAIL, PASS].map(|color| losses.shapes(color).len()), [12, 0]);
    let timeline = Svg::new(chart(&report).timeline(None)).words();
    assert_says(&timeline, &["Misses the objectives “RTO of app 13” (13 h, target 1 h)", "and 10 more"]);
}

/// With two people, `app 8` is back after 4 h instead of 8 h.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn before_and_after_are_to_scale_against_the_rto() {
    let directory = temp_dir();
    std::fs::write(directory.path().join("a.yaml"), estate(8, |_| 4)).unwrap();
    hadr_in(directory.path(), "chart a.yaml changes -P people.team.count=2 -o a.svg").exits(0);
    let svg = Svg::new(Ok(read_text(directory.path().join("a.svg")).into_bytes()));
    assert_eq!(svg.title(), "0 of 8 applications miss their targets with a team of 2 (4 before)");
    assert_says(&svg.words(), &["app 8 before: 8 h 4 h meets target 4 h"]);
    let [zero, _, before, _] = svg.bar("app 8", GRAY);
    assert_near!(before - zero, 2.0 * (svg.limit().0 - zero), PIXELS);
    assert_near!(svg.bar("app 8", PASS)[2], svg.limit().0, PIXELS);
    hadr_in(directory.path(), "chart a.yaml losses --before a.yaml -o b.svg").exits(2);
}

#[test]
fn a_looser_rto_and_a_removed_application_are_not_hidden() {
    let [before, after] = [estate(6, |_| 4), estate(5, |_| 5)].map(|text| mean_times(&text));
    let svg = Svg::new(chart(&after).changes(&before, &[]));
    assert_says(
        &svg.words(),
        &["app 5 before: 5 h misses target 4 h 5 h meets target 5 h", "app 6 removed before: 6 h misses target 4 h"],
    );
}

#[test]
fn long_names_cost_a_slide_neither_its_figure_nor_a_requirement() {
    let text = estate(13, |_| 1) + "guessed: {services.app 1.restore.duration: {was: 90 min}}";
    let report = mean_times(&text.must_replace("Leeds", &"Leeds West ".repeat(12)));
    assert_says(&Svg::new(chart(&report).recovery(None)).words(), &["12 of 13 applications", "app 4 4 h"]);
    let chart = chart(&report);
    for picture in [chart.recovery(None), chart.diagram(None, false), chart.changes(&report, &[]), chart.timeline(None)]
    {
        assert_says(&Svg::new(picture).words(), &["instead of 90 min"]);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_tornado_draws_the_objective_whose_verdict_changes() {
    let shop = "
hadr: 1
places: {frankfurt: {zones: 3}}
services: {web: {instances: 6, needs: database}, database: {instances: 2, failover: patroni}}
users: {customers: {count: 5000, enter: web}}
objectives: {open again: {rto: 1 min}, uptime: {availability: 99.9%}}";
    let report = Study::new(&model(shop)).sensitivity().unwrap();
    let svg = Svg::new(chart(&report).tornado());
    assert_says(&svg.words(), &["database failover detection lease TTL", " misses"]);
    let other = Svg::new(chart(&report).of("uptime").tornado());
    assert_says(&other.words(), &["Inputs also change the verdict of “open again”"]);
}

/// The features come by alphabet from the best to the worst.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_feature_has_a_row_and_the_worst_comes_first() {
    let mut services = String::new();
    let mut features = String::new();
    for (name, sla) in [("a", 99.95), ("b", 99.9), ("c", 99.5), ("d", 99.0), ("e", 98.0), ("f", 96.0)] {
        services += &format!("{name}: {{sla: {sla}%}}, ");
        features += &format!("use {name}: {{needs: {name}}}, ");
    }
    let text = format!(
        "{{hadr: 1, services: {{{services}web: {{sla: 99.99%}}}}, features: {{{features}}},
          users: {{staff: {{count: 10, enter: web}}}}, what_if: {{better: {{services: {{web: {{sla: 99.995%}}}}}}}}}}"
    );
    let svg = Svg::new(chart(&Study::new(&model(&text)).run().unwrap()).availability(false));
    let rows = ["use f", "use e", "use d", "use c", "use b", "use a", "whole service"].map(|name| svg.text(name).y);
    assert!(rows.is_sorted(), "{rows:?}");
    assert_omits(&svg.words(), &["not shown"]);
}

/// Daily backups miss an RPO of 1 h. The first is in time, and the last two are late.
#[test]
fn the_counts_of_a_title_are_in_the_drawing() {
    let text = estate(5, |_| 3).must_replace("of: app 5", "rpo: 1 h, of: app 5");
    let report = mean_times(&text.must_replace("of: app 1", "rpo: 1 h, of: app 1"));
    let svg = Svg::new(chart(&report).summary());
    assert_says(
        &svg.words(),
        &["3 of 5 applications miss their targets", "2 late, 2 losing data", "2 meet app 2, app 3"],
    );
    assert_eq!(svg.shapes(FAIL).len(), 4, "two times and two losses");
}
