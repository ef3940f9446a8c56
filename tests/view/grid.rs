//! The grid that compares a scenario with its variants.

use super::line;
use crate::support::{assert_omits, assert_says, model, study_mean_times};
use hadr::{Report, view};
use hadr_view::TextStyle;

/// Two servers for 100 users. The survivor of a failure carries 100 of 80, or with three servers 50 of 80.
const POOL: &str = "
hadr: 1
services: {web: {instances: 2, capacity_each: 80 users, overload: serve, cost_each: $100/year}}
users: {staff: {count: 100, enter: web}}
objectives: {room: {utilization: 90%}, back: {rto: 5 min}}
what_if:
  three: {services: {web: {instances: 3}}}
";

fn with_variants(more: &str) -> Report {
    study_mean_times(&model(&format!("{POOL}{more}")))
}

fn grid(summary: &str) -> &str {
    summary.split("\n\n").find(|section| section.starts_with("DESIGNS")).expect(summary)
}

#[test]
fn the_terminal_markdown_and_the_report_have_the_same_grid() {
    let report = with_variants("");
    let rows = ["DESIGNS baseline three limit", "cost/year $200 $300", "room 125% FAIL 63% 90%", "verdict FAIL PASS"];
    let summary = view::answer(&report, false);
    let lines = Vec::from_iter(grid(&summary).lines().map(|line| Vec::from_iter(line.split_whitespace()).join(" ")));
    // Both designs meet `back` with the same figure, so it has no row.
    assert_eq!(lines, rows);

    assert_says(&view::markdown(&report).replace(['|', '*', '\\'], " "), &rows);
    #[cfg(feature = "charts")]
    {
        let page = view::page(&report);
        let (_, panel) = page.split_once("id=\"answer\"").expect("a panel of designs");
        let texts = panel.split('<').filter_map(|tag| Some(tag.split_once('>')?.1));
        assert_says(&Vec::from_iter(texts).join(" "), &rows);
    }
}

#[test]
fn a_cell_has_its_own_limit_if_that_differs() {
    let summary = view::answer(&with_variants("  lax: {objectives: {room: {utilization: 100%}}}\n"), false);
    assert_says(grid(&summary), &["room 125% FAIL 63% 125% FAIL (limit 100%) 90%", "“lax” overloads web (125%"]);
}

#[test]
fn designs_that_do_not_fit_side_by_side_get_a_row_each() {
    let variants =
        (4..9).map(|count| format!("  a pool of {count} servers: {{services: {{web: {{instances: {count}}}}}}}\n"));
    let report = with_variants(&variants.collect::<String>());
    let narrow = view::answer(&report, false);
    assert_says(line(grid(&narrow), "  a pool of 5 servers"), &["$500", "31%", "PASS"]);
    assert_says(grid(&narrow), &["… 1 more: see --full"]);
    let wide = TextStyle::new(false).with_width(160).answer(&report);
    assert_says(line(grid(&wide), "  cost/year"), &["$200 $300 $400 $500 $600 $700"]);
}

#[test]
fn without_objectives_the_grid_has_the_figures_that_differ() {
    let text = POOL.replace("objectives: {room: {utilization: 90%}, back: {rto: 5 min}}", "");
    let summary = view::answer(&study_mean_times(&model(&text)), false);
    assert_says(grid(&summary), &["peak utilization 125% 63%"]);
    assert_omits(grid(&summary), &["verdict", "limit", "longest recovery"]);
}
