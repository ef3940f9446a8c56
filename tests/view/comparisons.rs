//! The JSON, the tables, the sentences and the charts of a comparison follow one rule, in one wording.

use super::examples::{compared, mean_times};
use super::line;
use crate::support::{Says, assert_says};
use hadr::results::{Held, Judged, Metric, Report};
use hadr::view;

const HEADROOM: &str = "headroom: {utilization: 95%}";
const RECOVERY: &str = "back: {rto: {at_most: 1 h, after: instance}}";

/// A pool whose peak utilization is `users / (servers - 1) / 1000`.
fn pool(users: u32, servers: u32, objective: &str) -> Report {
    mean_times(&format!(
        "{{hadr: 1, services: {{web: {{instances: {servers}, capacity_each: 1000 users, overload: serve}}}},
          users: {{staff: {{count: {users}, enter: web}}}}, objectives: {{{objective}}}}}"
    ))
}

fn against(baseline: Report, design: Report) -> Report {
    compared(vec![("as it is".into(), Vec::new(), baseline), ("other".into(), Vec::new(), design)])
}

/// The verdicts on utilization in the saved `changes`, and in the saved `rows`.
fn saved_verdicts(report: &Report) -> [Vec<Judged>; 2] {
    let saved = hadr::read_report("saved.json", view::json(report).as_bytes()).expect("a report");
    let comparison = saved.comparison.expect("a comparison");
    [comparison.changes, comparison.rows].map(|rows| {
        let peaks = rows.iter().filter(|compared| compared.row.metric == Metric::PeakLoad);
        peaks.filter_map(|compared| Some(compared.change?.is)).filter(|is| *is != Judged::Same).collect()
    })
}

/// 2,700 users load five servers to 54%, and three to 90%.
#[test]
fn a_rise_below_the_capacity_is_worse_in_every_output() {
    for (objective, name) in [(HEADROOM, "headroom"), (RECOVERY, "peak utilization")] {
        let report = against(pool(2700, 6, objective), pool(2700, 4, objective));
        assert_eq!(saved_verdicts(&report), [[Judged::Worse]; 2]);
        let given_up = format!("It gives up: {name} 54% → 90%.");
        let largest = "other: peak utilization 54% → 90% (web) after instance web/1 fails";
        for text in [view::full(&report, false), view::designs(&report, false), view::markdown(&report)] {
            assert_says(&text, &[&given_up, largest]);
            assert!(!text.says("no change") && !text.says("no significant"), "{text}");
        }
        assert_says(&view::designs(&report, false), &["peak utilization 54% 90%▲"]);
        assert!(line(&view::csv(&report), "other,instance web/1,web,,,peak_load,0.9,").ends_with(",0.54,worse"));
    }
}

#[test]
fn utilization_differs_from_five_points_on_or_across_the_capacity() {
    for (before, after, expected) in [
        (54, 58, None),
        (55, 60, Some(Judged::Worse)),
        (60, 55, Some(Judged::Better)),
        (99, 101, Some(Judged::Worse)),
        (101, 99, Some(Judged::Better)),
        (101, 104, None),
        (150, 200, Some(Judged::Worse)),
    ] {
        // The design has a server less and passes, so that it is recommended.
        let mut design = pool(20 * after, 3, HEADROOM);
        design.objectives[0].verdict = Held::Met;
        let mut report = against(pool(30 * before, 4, HEADROOM), design);
        // Only the utilization is to differ.
        for design in &mut report.comparison.as_mut().unwrap().designs {
            design.scorecard.as_mut().unwrap().demand.clear();
        }
        let expected = Vec::from_iter(expected);
        assert_eq!(saved_verdicts(&report), [expected.clone(), expected.clone()], "{before}% → {after}%");
        let text = view::designs(&report, false);
        let is_worse = expected == [Judged::Worse];
        assert_eq!(text.contains("It gives up: headroom"), is_worse, "{text}");
        assert_eq!(text.contains("No figure is significantly worse"), !is_worse, "{text}");
        assert_eq!(text.contains(&format!("{after}%▲")), is_worse, "{text}");
        assert_eq!(text.contains(&format!("{after}%▼")), expected == [Judged::Better], "{text}");
        assert_eq!(text.contains("no change of 1 min or 5 points of utilization"), expected.is_empty(), "{text}");
    }
}

fn with_cache(cache: &str) -> Report {
    mean_times(&format!(
        "{{hadr: 1, services: {{web: {{instances: 4, capacity_each: 1000 users, needs: cache}}, cache: {{{cache}}}}},
          users: {{staff: {{count: 2700, enter: web}}}}, objectives: {{{HEADROOM}}}}}"
    ))
}

#[test]
fn a_recommendation_names_a_worse_figure_that_is_not_the_worst() {
    let [baseline, design] = [4, 3].map(|size| with_cache(&format!("instances: {size}, capacity_each: 3000 users")));
    let report = against(baseline, design);
    // The cache is busier when one of its servers fails, and when one of web does. The peak of web stays.
    assert_eq!(saved_verdicts(&report), [vec![Judged::Worse; 2], vec![]]);
    assert_says(&view::recommendation(&report).join(" "), &["It gives up: peak utilization 30% → 45% (cache)"]);
}

#[test]
fn a_pool_without_a_capacity_is_not_taken_for_idle() {
    let report = against(with_cache("instances: 4"), with_cache("instances: 4, capacity_each: 3000 users"));
    assert_eq!(saved_verdicts(&report), [[]; 2]);
}

/// Each conclusion is the first line of the recommendation, and the title of the chart.
#[test]
fn text_and_charts_draw_the_same_conclusion() {
    let mut inconclusive = pool(2700, 4, HEADROOM);
    inconclusive.objectives[0].verdict = Held::Undecided;
    for (baseline, design, conclusion) in [
        (pool(2700, 4, HEADROOM), pool(2600, 4, HEADROOM), "First design that meets all objectives: baseline"),
        (pool(2700, 5, HEADROOM), pool(2700, 4, HEADROOM), "Smallest design that meets all objectives: other"),
        (pool(2700, 2, HEADROOM), pool(2700, 3, HEADROOM), "No design meets all objectives"),
        (pool(2700, 2, HEADROOM), inconclusive, "No design is shown to meet all objectives"),
        (pool(2700, 2, RECOVERY), pool(2700, 3, RECOVERY), "No design meets all objectives without overload"),
    ] {
        let report = against(baseline, design);
        let statement = view::recommendation(&report).remove(0);
        assert_eq!(statement.split(['(', '.']).next().map(str::trim_end), Some(conclusion));
        #[cfg(feature = "charts")]
        super::svg::Svg::new(view::chart::designs(&report, view::chart::Format::Svg))
            .text(&conclusion.replace("baseline", "current design"));
    }
}

#[cfg(feature = "charts")]
#[test]
fn an_overload_has_the_color_of_an_inconclusive_verdict_in_tables_and_charts() {
    let mut inconclusive = pool(2700, 4, RECOVERY);
    inconclusive.objectives[0].verdict = Held::Undecided;
    let report = against(pool(2700, 3, RECOVERY), inconclusive);
    assert_says(
        &view::designs(&report, true),
        &["\x1b[33mweb 135%", "\x1b[33mPASS, but web at 135%", "\x1b[33mINCONCLUSIVE"],
    );
    let svg = super::svg::Svg::new(view::chart::designs(&report, view::chart::Format::Svg));
    for label in ["\nmay miss", "\noverloads web servers"] {
        let (before, _) = svg.0.split_once(label).expect(label);
        assert!(before.rsplit("fill=").next().unwrap().starts_with("\"#966800"));
    }
}

#[test]
fn a_narrow_miss_differs_from_its_target() {
    let server = |repair: &str| {
        mean_times(&format!(
            "{{hadr: 1, services: {{web: {{mttr: {repair}, health_check: none}}}},
              users: {{staff: {{count: 1, enter: web}}}}, objectives: {{back: {{rto: 3 min}}}}}}"
        ))
    };
    let slow = against(server("1 s"), server("182.4 s"));
    let busy = against(pool(2700, 4, HEADROOM), pool(2856, 4, HEADROOM));
    for (report, cell, figure) in [(slow, "3.04 min", "3.04 min"), (busy, "web 95.2% FAIL: headroom", "95.2%")] {
        assert_says(&view::designs(&report, false), &[cell, &format!("({figure})")]);
        #[cfg(feature = "charts")]
        super::svg::Svg::new(view::chart::designs(&report, view::chart::Format::Svg)).text(figure);
    }
}

#[test]
fn a_loss_just_before_a_batch_is_not_called_typical() {
    let design = |every: &str| {
        mean_times(&format!(
            "{{hadr: 1, users: {{staff: {{count: 1, enter: db}}}}, objectives: {{kept: {{rpo: 1 day, after: instance}}}},
              services: {{db: {{instances: 2, failover: {{witness: managed,
                replication: {{batches: {{duration: 1 s, every: {every}}}}}}}}}}}}}"
        ))
    };
    let text = view::designs(&against(design("4 h"), design("8 h")), false);
    assert_says(line(&text, "DESIGNS"), &["worst-start data loss"]);
}

#[test]
fn a_recommendation_states_a_cost_that_only_one_design_has() {
    let design = |web: &str| {
        mean_times(&format!(
            "{{hadr: 1, services: {{web: {{{web}}}}}, users: {{staff: {{count: 10, enter: web}}}},
              objectives: {{back: {{rto: {{at_most: 1 min, after: instance}}}}}}}}"
        ))
    };
    for (baseline, other, words) in [
        (
            "instances: 1",
            "instances: 2, cost_each: $100/year",
            "1 server more, $200 per year instead of no stated cost",
        ),
        (
            "instances: 1, cost_each: $100/year",
            "instances: 2",
            "1 server more, no stated cost instead of $100 per year",
        ),
    ] {
        assert_says(&view::designs(&against(design(baseline), design(other)), false), &[words]);
    }
}
