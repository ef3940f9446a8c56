//! The charts and diagrams that the page offers.

use super::query::Query;
use hadr_core::phrase::{instead, quote};
use hadr_results::Report;
use hadr_results::estate::{is_estate, is_list};
use hadr_view::chart::{self, Chart, Format};
use serde_json::{Value, json};

type Draw = for<'a> fn(Chart<'a>, &'a Gallery) -> Result<Vec<u8>, String>;

/// A name, a label, and how it is drawn. Only a saved study has one of the first four.
const KINDS: &[(&str, &str, Draw)] = &[
    ("backtest", "Backtest", |chart, _| chart.backtest()),
    ("stress", "Double failures", |chart, _| chart.stress()),
    ("capacity", "Capacity", |chart, _| chart.capacity()),
    ("tornado", "Sensitivity", |chart, _| chart.tornado()),
    ("changes", "Before and after", changes),
    ("summary", "Summary", summary),
    ("objectives", "Objectives", |chart, _| chart.objectives()),
    ("designs", "Designs", |chart, _| chart.designs()),
    ("cost", "Cost", |chart, _| chart.cost()),
    ("recovery", "Recovery", |chart, gallery| chart.recovery(gallery.query.failure())),
    ("failure", "One failure", |chart, gallery| chart.failure(gallery.query.failure())),
    ("timeline", "Timeline", |chart, gallery| chart.timeline(gallery.query.failure())),
    ("load", "Load", |chart, gallery| chart.load(gallery.query.failure())),
    ("losses", "Failures", |chart, _| chart.losses()),
    ("availability", "Availability", |chart, _| chart.availability(false)),
    ("causes", "Causes", |chart, _| chart.causes()),
    ("exceedance", "Bad years", |chart, _| chart.exceedance()),
    ("diagram", "Diagram", diagram),
    ("full-diagram", "Full diagram", full_diagram),
    ("failure-diagram", "After the failure", failure_diagram),
];

/// They need only the failures that objectives cover, and come first for an estate.
const OF_APPLICATIONS: [&str; 4] = ["changes", "summary", "recovery", "diagram"];
/// They show the failure that is chosen.
const OF_ONE_FAILURE: [&str; 5] = ["recovery", "failure", "timeline", "load", "failure-diagram"];
/// They add up users, or rest on failure rates, which a list does not have.
const NOT_OF_LISTS: [&str; 7] = ["failure", "timeline", "load", "losses", "causes", "exceedance", "full-diagram"];

pub(super) struct Gallery {
    pub report: Report,
    /// That of an estate before its changes.
    pub before: Option<Report>,
    /// That of the chosen failure, if `report` does not list it.
    pub of_failure: Option<Report>,
    pub query: Query,
}

impl Gallery {
    /// Each chart that has something to show, as SVG.
    pub fn all(&self) -> Value {
        let is_estate = is_estate(&self.report);
        let (mut kinds, others): (Vec<_>, Vec<_>) =
            KINDS.iter().copied().partition(|(kind, ..)| is_estate && OF_APPLICATIONS.contains(kind));
        if !self.query.is_of_applications {
            let is_list = is_list(&self.report);
            kinds.extend(others.into_iter().filter(|(kind, ..)| !(is_list && NOT_OF_LISTS.contains(kind))));
        }
        let mut charts = Vec::new();
        for (kind, label, draw) in kinds {
            if let Ok(svg) = draw(Chart::new(self.report_for(kind), Format::Svg), self) {
                let mut chart = json!({"kind": kind, "label": label, "svg": String::from_utf8_lossy(&svg)});
                if kind == "availability" && self.report.is_list_without_rates() {
                    chart["why_hidden"] = chart::WITHOUT_RATES.into();
                }
                charts.push(chart);
            }
        }
        charts.into()
    }

    /// Refuses a picture that lacks letters, since a download has no place for a warning.
    pub fn png(&self) -> Result<Vec<u8>, String> {
        let wanted = &self.query.kind;
        let Some((.., draw)) = KINDS.iter().find(|(kind, ..)| kind == wanted) else {
            let help = instead(wanted, KINDS.iter().map(|(kind, ..)| *kind));
            return Err(format!("there is no chart {}: {help}", quote(wanted)));
        };
        let picture = draw(Chart::new(self.report_for(wanted), Format::Png), self)?;
        match chart::warning(&picture) {
            Some(warning) => Err(warning),
            None => Ok(picture),
        }
    }

    fn report_for(&self, kind: &str) -> &Report {
        match &self.of_failure {
            Some(report) if OF_ONE_FAILURE.contains(&kind) => report,
            _ => &self.report,
        }
    }
}

fn changes<'a>(chart: Chart<'a>, gallery: &'a Gallery) -> Result<Vec<u8>, String> {
    let before = gallery.before.as_ref().ok_or("this chart needs a list of applications that has been changed")?;
    chart.changes(before, &gallery.query.changes)
}

fn summary(chart: Chart, gallery: &Gallery) -> Result<Vec<u8>, String> {
    if is_estate(&gallery.report) { chart.summary() } else { Err("this chart needs a list of applications".into()) }
}

fn diagram<'a>(chart: Chart<'a>, gallery: &'a Gallery) -> Result<Vec<u8>, String> {
    match gallery.query.application.as_str() {
        "" => chart.diagram(None, false),
        application => chart.of(application).diagram(None, false),
    }
}

fn full_diagram(chart: Chart, _: &Gallery) -> Result<Vec<u8>, String> {
    if !chart.has_map() {
        return Err("the diagram of this design is already the full one: ask for `diagram`".into());
    }
    chart.diagram(None, true)
}

fn failure_diagram(chart: Chart, gallery: &Gallery) -> Result<Vec<u8>, String> {
    let when = hadr_view::which(gallery.report_for("failure-diagram"), gallery.query.failure())
        .map_err(|error| error.to_string())?;
    chart.diagram(Some(when), false)
}
