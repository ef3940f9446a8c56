//! The charts and diagrams that the page offers.

use super::query::Query;
use hadr_core::phrase::{correction_help, quote};
use hadr_results::Report;
use hadr_results::estate::{is_estate, is_list};
use hadr_view::chart::{self, Chart, Format};
use serde_json::{Value, json};

type Draw = for<'a> fn(Chart<'a>, &'a Gallery) -> Result<Vec<u8>, String>;

/// A chart that the page offers.
struct ChartKind {
    /// The name by which a request asks for it.
    name: &'static str,
    label: &'static str,
    draw: Draw,
}

const fn kind(name: &'static str, label: &'static str, draw: Draw) -> ChartKind {
    ChartKind { name, label, draw }
}

/// All charts, in the order of the page. The first five can be drawn only from the saved result of such a study.
const KINDS: &[ChartKind] = &[
    kind("backtest", "Backtest", |chart, _| chart.backtest()),
    kind("stress", "Double failures", |chart, _| chart.stress()),
    kind("capacity", "Capacity", |chart, _| chart.capacity()),
    kind("tornado", "Sensitivity", |chart, _| chart.tornado()),
    kind("sweep", "Sweep", sweep),
    kind("changes", "Before and after", changes),
    kind("summary", "Summary", summary),
    kind("objectives", "Objectives", |chart, _| chart.objectives()),
    kind("designs", "Designs", |chart, _| chart.designs()),
    kind("cost", "Cost", |chart, _| chart.cost()),
    kind("recovery", "Recovery", |chart, gallery| chart.recovery(gallery.query.failure())),
    kind("failure", "One failure", |chart, gallery| chart.failure(gallery.query.failure())),
    kind("timeline", "Timeline", |chart, gallery| chart.timeline(gallery.query.failure())),
    kind("load", "Load", |chart, gallery| chart.load(gallery.query.failure())),
    kind("losses", "Failures", |chart, _| chart.losses()),
    kind("availability", "Availability", |chart, _| chart.availability(false)),
    kind("causes", "Causes", |chart, _| chart.causes()),
    kind("exceedance", "Bad years", |chart, _| chart.exceedance()),
    kind("diagram", "Diagram", diagram),
    kind("full-diagram", "Full diagram", full_diagram),
    kind("failure-diagram", "After the failure", failure_diagram),
];

/// The charts that come first for an estate. They need only the failures that objectives cover.
const OF_APPLICATIONS: [&str; 4] = ["changes", "summary", "recovery", "diagram"];
/// The charts that show the chosen failure.
const OF_ONE_FAILURE: [&str; 5] = ["recovery", "failure", "timeline", "load", "failure-diagram"];
/// The charts that compare the designs of a file, and single out none of them.
const OF_ALL_DESIGNS: [&str; 2] = ["designs", "cost"];
/// The charts that a list of applications does not get. They add up users, or rest on failure rates, which a list
/// lacks.
const NOT_OF_LISTS: [&str; 7] = ["failure", "timeline", "load", "losses", "causes", "exceedance", "full-diagram"];

/// The reports from which the charts of one request are drawn.
pub(super) struct Gallery {
    /// The report of the chosen design.
    pub report: Report,
    /// The report of an estate before its changes.
    pub before: Option<Report>,
    /// The report of the chosen failure, if `report` does not list that failure.
    pub of_failure: Option<Report>,
    /// The report that compares all designs, if that is asked for and `report` is that of a variant.
    pub of_file: Option<Report>,
    pub query: Query,
}

impl Gallery {
    /// Draws each chart that has something to show, as SVG.
    pub fn all(&self) -> Value {
        let is_estate = is_estate(&self.report);
        // The charts for an estate go first. A request for the applications gets no others.
        let (mut kinds, others): (Vec<_>, Vec<_>) =
            KINDS.iter().partition(|kind| is_estate && OF_APPLICATIONS.contains(&kind.name));
        if !self.query.is_of_applications {
            let is_list = is_list(&self.report);
            kinds.extend(others.into_iter().filter(|kind| !(is_list && NOT_OF_LISTS.contains(&kind.name))));
        }
        let mut charts = Vec::new();
        for &ChartKind { name: kind, label, draw } in kinds {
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

    /// Draws the requested chart. A PNG that lacks letters is refused, since a download has no place for a warning.
    pub fn picture(&self, format: Format) -> Result<Vec<u8>, String> {
        let wanted = &self.query.kind;
        let Some(ChartKind { draw, .. }) = KINDS.iter().find(|kind| kind.name == wanted) else {
            let help = correction_help(wanted, KINDS.iter().map(|kind| kind.name));
            return Err(format!("there is no chart {}: {help}", quote(wanted)));
        };
        let picture = draw(Chart::new(self.report_for(wanted), format), self)?;
        match chart::warning(&picture) {
            Some(warning) => Err(warning),
            None => Ok(picture),
        }
    }

    pub fn deck(&self) -> Result<Vec<u8>, String> {
        chart::deck(&self.report, self.before.as_ref(), &self.query.changes)
    }

    fn report_for(&self, kind: &str) -> &Report {
        match (&self.of_failure, &self.of_file) {
            (Some(report), _) if OF_ONE_FAILURE.contains(&kind) => report,
            (_, Some(report)) if OF_ALL_DESIGNS.contains(&kind) => report,
            _ => &self.report,
        }
    }
}

fn sweep(chart: Chart, _: &Gallery) -> Result<Vec<u8>, String> {
    if chart.has_sweep() { chart.sweep() } else { Err("this chart needs a sweep of one or two values".into()) }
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
