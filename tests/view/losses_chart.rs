//! The chart `losses` has the rows of the table "If this fails", and bars that are to scale.

use super::examples::{ERP, mean_times, pool, with_year};
use super::svg::{BLUE, GRAY, PIXELS, Svg};
use crate::support::{MustReplace, SHIPPED_BASELINES, assert_near, assert_omits, assert_says, read_text};
use hadr::Report;
use hadr::view::chart::{Chart, Format};
use hadr_view::TextStyle;

fn losses(report: &Report) -> Svg {
    Svg::new(Chart::new(report, Format::Svg).losses())
}

/// The texts of each row. Rules separate the rows.
fn rows(svg: &Svg) -> Vec<String> {
    let rules = svg.shapes("stroke=\"#E4E4E4\"");
    let row = |edges: &[[f64; 4]]| {
        let texts = svg.texts().into_iter().filter(|text| edges[0][1] < text.y && text.y < edges[1][1]);
        texts.map(|text| text.content).collect::<Vec<_>>().join(" ")
    };
    rules.windows(2).map(row).collect()
}

/// 3,000 users on five servers for 1,000 each: 600 lose their server, and the load rises from 3/5 to 3/4.
#[test]
fn the_load_of_a_pool_is_to_scale() {
    let svg = losses(&pool(5));
    assert_says(&rows(&svg).join("\n"), &["web", " 600 ", "60% → 75%"]);
    let full = svg.limit().0;
    for (color, utilization) in [(GRAY, 0.6), (BLUE, 0.75)] {
        let [left, _, right, _] = svg.shapes(color)[0];
        assert_near!(right, left + utilization * (full - left), PIXELS);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_flagship_has_its_effects_with_the_failback_apart() {
    let text = read_text("scenarios/lync-paired-datacenters.yaml");
    let report = mean_times(text.split_once("what_if:").unwrap().0);
    let svg = losses(&report);
    assert_says(&svg.title(), &["If Lisbon's files server fails, users lose conferences for 5.9 h"]);
    assert_says(&rows(&svg).join("\n"), &["25,000", "47% → 94%", "The failback costs 2.7 min more"]);

    let words = Svg::new(Chart::new(&report, Format::Svg).of("failback in 90 min").losses()).words();
    assert_says(&words, &["80 min from the decision", "Failback time"]);
    assert_omits(&words, &["Recovery"]);
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn each_shipped_design_has_the_rows_of_its_summary() {
    let designs = SHIPPED_BASELINES.iter().filter(|(_, report)| !hadr_results::estate::is_estate(report));
    for (path, report) in designs {
        let svg = losses(report);
        assert_omits(&svg.words(), &["PASS"]);
        let table = TextStyle::new(false).failures(report);
        let mut lines = table.lines();
        // The slide also draws the rows that the summary only counts.
        let mut shared = rows(&svg);
        if table.contains('…') {
            shared.truncate(if report.objectives.is_empty() { 12 } else { 7 });
        }
        for row in &shared {
            // The terminal breaks a long name.
            let name: String = row.split(' ').next().unwrap().chars().take(8).collect();
            let is_its_line = |line: &&str| {
                let line = line.trim_start_matches(['!', ' ']).to_lowercase();
                [&*line, line.trim_start_matches("site "), line.trim_start_matches("disaster ")]
                    .iter()
                    .any(|text| text.starts_with(&name.to_lowercase()))
            };
            assert!(lines.find(is_its_line).is_some(), "{path:?}: {row} in\n{table}");
        }
        let stripes = svg.shapes("fill=").into_iter().filter(|[left, ..]| *left == 26.0).count();
        assert!(stripes >= table.lines().filter(|line| line.starts_with('!')).count(), "{path:?}");
    }
}

/// A failure of dc1 takes users down for 905 s, which is within the RTO, and loses 30 s of writes.
#[test]
fn a_miss_is_in_the_title_and_in_its_row() {
    let svg = losses(&mean_times(ERP));
    assert_says(&svg.title(), &["If dc1 fails, “writes” is missed: 30 s"]);
    assert_says(&rows(&svg)[0], &["dc1 1 in 43 years", "1,200", "15 min", "30 s", "misses “writes”", "150%"]);
    assert_omits(&svg.words(), &["PASS"]);
    let svg = losses(&mean_times(&ERP.must_replace("rpo: 10 s", "rpo: 1 h")));
    assert_says(&svg.title(), &["15 min, if dc1 fails; load reaches 150%"]);
}

#[test]
fn a_miss_of_no_single_failure_is_named() {
    assert_says(&losses(&with_year(pool(5), 1e-2)).words(), &["The design misses the objective “sla”."]);
}

/// Each of nine services is a single point of failure, and those with a repair of over 90 min miss the RTO. Their users
/// differ too much for any to share a row.
#[test]
fn rows_that_are_left_out_are_counted() {
    let each = |line: fn(u32) -> String| (1..=11).map(line).collect::<String>();
    let services = each(|hours| format!("  app{hours}: {{mttr: {hours} h, health_check: none}}\n"));
    let users = each(|hours| format!("  team{hours}: {{count: {}, enter: app{hours}}}\n", 1 << hours));
    let objectives = "objectives: {back: {rto: {at_most: 90 min, after: instance}}}";
    let text = format!("hadr: 1\nplaces: {{dc: {{failures: {{}}}}}}\nservices:\n{services}users:\n{users}{objectives}");
    let svg = losses(&mean_times(&text));
    let rows = rows(&svg);
    for (row, hours) in rows.iter().zip((1..=11).rev()) {
        assert_says(row, &[&format!("app{hours}"), &format!("{hours} h"), "misses “back”"]);
    }
    assert_says(&svg.words(), &[&format!("Also critical: app{}", 11 - rows.len())]);
}

/// Users are served in the hour before the second failure.
#[test]
fn the_time_before_a_later_outage_is_not_degraded() {
    let svg = losses(&mean_times(&read_text("src/hadr/cli/templates/database.yaml")));
    assert_says(&svg.title(), &["The longest outage within the site is 60 min"]);
    assert_omits(&svg.words(), &["degraded", "full service"]);
}
