//! The charts in the HTML report. A chart with nothing to draw is left out.

use crate::chart::{Chart, Format, topology};
use crate::format::block::Picture;
use crate::outline::sensitivity_of;
use crate::topology::scene::Scene;
use hadr_results::Report;
use hadr_results::estate::is_list;
use maud::{Html, html};
use std::collections::BTreeSet;

pub(super) fn draw(report: &Report, picture: &Picture) -> Html {
    let (label, svg) = render(report, picture);
    let class = if matches!(picture, Picture::Topology(_)) { "diagram" } else { "chart" };
    svg.map(|svg| figure(class, label, &svg)).unwrap_or_default()
}

/// The label and the image.
fn render(report: &Report, picture: &Picture) -> (&'static str, Result<Vec<u8>, String>) {
    let chart = Chart::new(report, Format::Svg);
    match picture {
        Picture::Availability => ("Availability", chart.availability(false)),
        Picture::Backtest => ("Backtest", chart.backtest()),
        Picture::Causes => ("Downtime by cause", chart.causes()),
        Picture::Cost => ("Cost", chart.cost()),
        Picture::Designs => ("Designs", chart.sweep()),
        Picture::Exceedance => ("Distribution of annual downtime", chart.exceedance()),
        Picture::Failure(when) => ("Failure", chart.failure(Some(when))),
        // They would repeat the recovery of its applications.
        Picture::Load(_) | Picture::Timeline(_) if is_list(report) => ("", Err(String::new())),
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
    }
}

/// The chart that answers the question of a study, a comparison or an estate. None for any other run.
pub(super) fn of_study(report: &Report) -> Option<Html> {
    let chart = Chart::new(report, Format::Svg);
    let (label, svg) = match &report.comparison {
        _ if report.calibration.is_some() => render(report, &Picture::Backtest),
        _ if report.stress.is_some() => ("Double failures", chart.stress()),
        _ if report.capacity.is_some() => ("Capacity", chart.capacity()),
        _ if report.optimization.is_some() => render(report, &Picture::Cost),
        Some(comparison) if sensitivity_of(comparison).is_some() => render(report, &Picture::Sensitivity),
        Some(_) => render(report, &Picture::Designs),
        None => return of_estate(report),
    };
    Some(figure("chart", label, &svg.ok()?))
}

/// The summary of an estate, or when each of a few services is back. None for any other design.
pub(super) fn of_estate(report: &Report) -> Option<Html> {
    if hadr_results::estate::is_estate(report) {
        return Some(figure("chart", "Summary", &Chart::new(report, Format::Svg).summary().ok()?));
    }
    let (label, svg) = judges_several_services(report).then(|| render(report, &Picture::RecoveryTimes))?;
    Some(figure("chart", label, &svg.ok()?))
}

/// Whether objectives cover many services, or one covers several.
fn judges_several_services(report: &Report) -> bool {
    hadr_results::estate::is_estate(report) || report.objectives.iter().any(|objective| objective.services.len() > 1)
}

/// The SVG backend has escaped the text in the chart. It shrinks to the width of a phone, so it can be enlarged.
fn figure(class: &str, label: &str, svg: &[u8]) -> Html {
    let inline = String::from_utf8_lossy(svg).replacen(" xmlns=\"http://www.w3.org/2000/svg\"", "", 1);
    html! {
        figure class=(class) aria-label=(label) { (Html::from_already_escaped(inline)) label.enlarge { input type="checkbox"; "Enlarge" } }
    }
}

/// CSS that gives each color of the charts in `markup` a dark variant. Charts are drawn for white paper, so it mirrors
/// their lightness between the paper and the ink of the dark theme. That keeps hues, and the contrast of text on a fill.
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
