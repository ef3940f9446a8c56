//! The charts that the page offers.

use super::query::Query;
use hadr_core::phrase::{instead, quote};
use hadr_results::Report;
use hadr_view::chart::{self, Chart, Format};
use serde_json::{Value, json};

/// Takes the failure to show.
type Draw = fn(Chart, Option<&str>) -> Result<Vec<u8>, String>;

/// The name that `hadr chart` takes, a label, and how it is drawn. Only a saved study has one of the first four.
const KINDS: &[(&str, &str, Draw)] = &[
    ("backtest", "Backtest", |chart, _| chart.backtest()),
    ("stress", "Double failures", |chart, _| chart.stress()),
    ("capacity", "Capacity", |chart, _| chart.capacity()),
    ("tornado", "Sensitivity", |chart, _| chart.tornado()),
    ("objectives", "Objectives", |chart, _| chart.objectives()),
    ("designs", "Designs", |chart, _| chart.designs()),
    ("cost", "Cost", |chart, _| chart.cost()),
    ("recovery", "Recovery", |chart, when| chart.recovery(when)),
    ("timeline", "Timeline", |chart, when| chart.timeline(when)),
    ("load", "Load", |chart, when| chart.load(when)),
    ("losses", "Failures", |chart, _| chart.losses()),
    ("availability", "Availability", |chart, _| chart.availability(false)),
    ("causes", "Causes", |chart, _| chart.causes()),
    ("exceedance", "Bad years", |chart, _| chart.exceedance()),
];

/// Each chart that has something to show, as SVG.
pub(super) fn all(report: &Report, query: &Query) -> Value {
    let mut charts = Vec::new();
    for (kind, label, draw) in KINDS {
        if let Ok(svg) = draw(Chart::new(report, Format::Svg), query.failure()) {
            charts.push(json!({"kind": kind, "label": label, "svg": String::from_utf8_lossy(&svg)}));
        }
    }
    charts.into()
}

/// Refuses a picture that lacks letters, since a download has no place for a warning.
pub(super) fn png(report: &Report, query: &Query) -> Result<Vec<u8>, String> {
    let Some((.., draw)) = KINDS.iter().find(|(kind, ..)| *kind == query.kind) else {
        let help = instead(&query.kind, KINDS.iter().map(|(kind, ..)| *kind));
        return Err(format!("there is no chart {}: {help}", quote(&query.kind)));
    };
    let picture = draw(Chart::new(report, Format::Png), query.failure())?;
    match chart::warning(&picture) {
        Some(warning) => Err(warning),
        None => Ok(picture),
    }
}
