//! The deck for a review: the charts that say most about a result, and last its assumptions and open questions.

mod premises;

use super::Format;
use super::pptx::{self, Layout, SlidePart};
use super::request::Chart;
use crate::failure::which::which_drawn;
use crate::outline::sensitivity_of;
use hadr_results::Report;
use hadr_results::estate::{is_estate, is_list};

type Drawing = Result<Vec<u8>, String>;

/// Returns the slides for a review of a result, as a `.pptx` file. A chart with nothing to draw is left out.
///
/// With the result `before`, the deck also has the chart [`changes`](Chart::changes), for which `changes` says in words
/// what differs. Only that chart can give an error.
pub fn deck(report: &Report, before: Option<&Report>, changes: &[String]) -> Result<Vec<u8>, String> {
    let chart = Chart::new(report, Format::SlideXml);
    let mut drawings = Vec::from_iter(of_study(chart));
    drawings.extend((0..chart.summary_pages()).map(|page| chart.page(page).summary()));
    if is_estate(report) {
        drawings.push(chart.recovery(None));
    }
    if let Some(before) = before {
        drawings.push(Ok(chart.changes(before, changes)?));
    }
    // A list has no users to add up, and no servers.
    if !is_list(report) {
        drawings.push(chart.availability(false));
        if let Ok(when) = which_drawn(report, None, |name| report.courses.iter().any(|course| course.when == name)) {
            drawings.extend([chart.failure(Some(when)), chart.load(Some(when))]);
        }
    }
    drawings.push(chart.designs());

    let mut slides = Vec::new();
    for xml in drawings.into_iter().flatten() {
        let slide = SlidePart { layout: Layout::TitleOnly, xml };
        // For some results, one kind of chart draws another.
        if !slides.contains(&slide) {
            slides.push(slide);
        }
    }
    slides.extend(pptx::lists(premises::TITLE, &premises::sections(report)));
    Ok(pptx::presentation(&slides))
}

/// Draws the answer of a study other than a run or a comparison.
fn of_study(chart: Chart) -> Option<Drawing> {
    let report = chart.report;
    if report.calibration.is_some() {
        return Some(chart.backtest());
    } else if report.stress.is_some() {
        return Some(chart.stress());
    } else if report.capacity.is_some() {
        return Some(chart.capacity());
    } else if report.optimization.is_some() {
        return Some(chart.cost());
    }
    let comparison = report.comparison.as_ref()?;
    if sensitivity_of(comparison).is_some() {
        return Some(chart.tornado());
    }
    (!comparison.varies().is_empty()).then(|| chart.sweep())
}
