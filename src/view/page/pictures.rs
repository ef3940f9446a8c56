//! The charts in the HTML report. A chart with nothing to draw is left out.

use crate::chart::{Chart, Format, topology};
use crate::format::block::Picture;
use crate::outline::sensitivity_of;
use crate::topology::scene::Scene;
use hadr_results::Report;
use hadr_results::estate::is_list;
use maud::{Html, html};
use std::collections::BTreeSet;

/// Renders a chart as a figure, or nothing if the report has nothing to draw for it.
pub(super) fn draw(report: &Report, picture: &Picture) -> Html {
    try_draw(report, picture).unwrap_or_default()
}

fn try_draw(report: &Report, picture: &Picture) -> Option<Html> {
    let chart = Chart::new(report, Format::Svg);
    let (label, svg) = match picture {
        // The months that miss an SLA are the next picture, and the table beside this one has the means.
        Picture::Availability if !report.contracts.is_empty() && chart.availability(false) == chart.exceedance() => {
            ("Availability", chart.availability(true))
        }
        Picture::Availability => ("Availability", chart.availability(false)),
        Picture::Backtest => ("Backtest", chart.backtest()),
        Picture::Causes => ("Downtime by cause", chart.causes()),
        Picture::Cost => ("Cost", chart.cost()),
        Picture::Designs => ("Designs", chart.sweep()),
        Picture::Exceedance => ("Distribution of annual downtime", chart.exceedance()),
        Picture::Failure(when) => ("Failure", chart.failure(Some(when))),
        // For a list, these would repeat the recovery of its applications.
        Picture::Load(_) | Picture::Timeline(_) if is_list(report) => return None,
        Picture::Load(when) => ("Load", chart.load(Some(when))),
        Picture::RecoveryTimes if judges_several_services(report) => {
            ("Recovery time by service", chart.recovery(None).or_else(|_| chart.losses()))
        }
        Picture::RecoveryTimes => ("What each failure does", chart.losses()),
        Picture::Sensitivity => ("Sensitivity", chart.tornado()),
        Picture::Timeline(when) => ("Timeline", chart.timeline(Some(when))),
        Picture::Topology(when) if chart.has_map() => ("Topology", chart.diagram(when.as_deref(), false)),
        Picture::Topology(when) => {
            let scene = Scene::new(report, when.as_deref()).map(Scene::at_deciding_moment);
            let svg = scene.and_then(|scene| topology::draw(&scene, "", Format::Svg));
            ("Topology", svg.map_err(|error| error.to_string()))
        }
    };
    let class = if matches!(picture, Picture::Topology(_)) { "diagram" } else { "chart" };
    Some(figure(class, label, &svg.ok()?))
}

/// Renders the chart that answers the question of a study, a comparison or an estate. Returns `None` for any other run.
pub(super) fn of_study(report: &Report) -> Option<Html> {
    let chart = Chart::new(report, Format::Svg);
    if report.calibration.is_some() {
        try_draw(report, &Picture::Backtest)
    } else if report.stress.is_some() {
        Some(figure("chart", "Double failures", &chart.stress().ok()?))
    } else if report.capacity.is_some() {
        Some(figure("chart", "Capacity", &chart.capacity().ok()?))
    } else if report.optimization.is_some() {
        try_draw(report, &Picture::Cost)
    } else if let Some(comparison) = &report.comparison {
        let picture = if sensitivity_of(comparison).is_some() { Picture::Sensitivity } else { Picture::Designs };
        try_draw(report, &picture)
    } else {
        of_estate(report)
    }
}

/// Renders the summary of an estate, or when each of a few services is back. Returns `None` for any other design.
pub(super) fn of_estate(report: &Report) -> Option<Html> {
    if hadr_results::estate::is_estate(report) {
        return Some(figure("chart", "Summary", &Chart::new(report, Format::Svg).summary().ok()?));
    }
    if judges_several_services(report) { try_draw(report, &Picture::RecoveryTimes) } else { None }
}

/// Whether objectives cover many services, or one covers several.
fn judges_several_services(report: &Report) -> bool {
    hadr_results::estate::is_estate(report) || report.objectives.iter().any(|objective| objective.services.len() > 1)
}

/// Embeds an SVG, whose text its backend has escaped. The figure shrinks to the width of a phone, so it has a switch to
/// enlarge it.
fn figure(class: &str, label: &str, svg: &[u8]) -> Html {
    let inline = String::from_utf8_lossy(svg).replacen(" xmlns=\"http://www.w3.org/2000/svg\"", "", 1);
    html! {
        figure class=(class) aria-label=(label) { (Html::from_already_escaped(inline)) label.enlarge { input type="checkbox"; "Enlarge" } }
    }
}

/// Returns CSS that gives each color of the charts in `markup` a dark variant. Charts are drawn for white paper, so it
/// mirrors their lightness between the paper and the ink of the dark theme. That keeps hues, and the contrast of text
/// on a fill.
pub(super) fn dark_colors(markup: &str) -> String {
    let mut rules = String::new();
    for property in ["fill", "stroke"] {
        let mut colors = BTreeSet::new();
        for rest in markup.split(&format!(" {property}=\"#")).skip(1) {
            colors.extend(rest.get(..6).filter(|digits| digits.bytes().all(|digit| digit.is_ascii_hexdigit())));
        }
        for color in colors {
            let dark = format!("oklch(from #{color} calc(1.17 - 0.92 * l) c h)");
            rules += &format!("[{property}=\"#{color}\"] {{ {property}: {dark}; }}\n");
        }
    }
    format!("@media screen and (prefers-color-scheme: dark) {{\n{rules}}}\n")
}
