//! Page 1: verdicts, availability, the diagram, top risks and key assumptions.

use super::parts::{diagram, each, list};
use crate::results::{Assumption, Report};
use crate::view::cost::Cost;
use crate::view::recommendation::recommendation;
use crate::view::title::{doubts, inventory};
use crate::view::topology::single_point_names;
use crate::view::{impact, objectives, sampling, terms, year};
use maud::{Markup, html};

// These limits keep the summary on one printed page. Later sections are complete.
const AVAILABILITY_ROWS: usize = 5;
/// Single failures, and incidents.
const IMPACT_ROWS: [usize; 2] = [3, 1];
const SINGLE_POINTS: usize = 6;
const FINDINGS: usize = 3;
const ASSUMPTIONS: usize = 4;

pub(super) fn section(report: &Report, costs: &[Cost]) -> Markup {
    let (ink, tally, overload) = objectives::headline(report);
    html! {
        section #summary {
            h1 { (report.title) @if let Some(name) = &report.variant { " | variant: " (name) } }
            @for text in report.question.iter().chain(&inventory(report)) { p.faint { (text) } }
            p.verdict.(ink.class()) { b { (tally) } " " (overload) }
            @for (ink, text) in doubts(report) { p.verdict.(ink.class()) { (text) } }
            @if let Some(text) = recommendation(report).first() { p { (text) } }
            (each(objectives::table(report)))
            @match year::table(report, usize::MAX) {
                Some(table) => (table.first(AVAILABILITY_ROWS, "see “Availability”")),
                None => p.faint { "Availability was not estimated." },
            }
            @if let Some(text) = sampling::caveats(report).first() { p.doubtful { (text) } }
            (diagram(report, None))
            h2 { "Top risks" }
            (impact::table(costs, IMPACT_ROWS, "see “Failures”"))
            (list(single_points(report).iter().chain(report.findings.iter().take(FINDINGS).map(|finding| &finding.text))))
            h2 { "Key assumptions" }
            (assumptions(report))
        }
    }
}

fn single_points(report: &Report) -> Option<String> {
    let points = &report.topology.as_ref()?.single_points;
    let others = (points.len() > SINGLE_POINTS).then(|| format!("and {} more", points.len() - SINGLE_POINTS));
    let names: Vec<String> = single_point_names(points).take(SINGLE_POINTS).chain(others).collect();
    (!names.is_empty()).then(|| format!("Single points of failure: {}", names.join(", ")))
}

/// Those that decide a result come first, then those without a source.
fn assumptions(report: &Report) -> Markup {
    let mut all: Vec<&Assumption> = report.assumed.iter().collect();
    all.sort_by_key(|own| (!own.decides, !own.assumed));
    html! {
        ul.columns {
            @for own in all.iter().take(ASSUMPTIONS) {
                li { (terms::parameter(&own.path)) ": " b { (own.value) } @if own.assumed { " (assumed)" } @else { " (default)" } }
            }
        }
        @if all.is_empty() { p { "The scenario states every value." } }
        @if all.len() > ASSUMPTIONS { p.faint { "… " (all.len() - ASSUMPTIONS) " more: see “Sources and assumptions”" } }
    }
}
