//! Shows the result of a sensitivity study, which halves and doubles each input of a scenario in turn.
//!
//! A [`Series`] holds one figure, as a [`Point`], for the baseline and for each changed input. A [`Swing`] is the
//! effect of one input on that figure, and its two ends are the halved and the doubled input. Each figure gets a table
//! that ranks its swings.

use crate::format::block::{Block, Detail, Picture, REST};
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::objectives::result;
use hadr_core::phrase::{plural, some_of};
use hadr_results::comparison::series::{Point, Series};
use hadr_results::figure::amount::{time, time_in};
use hadr_results::studies::sensitivity::{Sensitivity, Swing};
use hadr_results::{Judged, Measure, Metric, Report};
use std::collections::BTreeSet;
use std::ops::RangeInclusive;

/// The most inputs without an effect that a screen names.
const WEAK_INPUTS: usize = 5;
const TIMES: [Metric; 3] = [Metric::TimeToRecover, Metric::DataLost, Metric::DisasterDataLoss];

/// Returns the rankings of the objectives that need no annual estimate, with which [`blocks`] begins.
pub(crate) fn before_years(report: &Report, study: &Sensitivity, detail: Detail) -> Vec<Block> {
    let series = study.series.iter().filter(|series| is_judged_on_failures(series));
    series.flat_map(|series| section(report, study, series, detail)).collect()
}

/// Returns what an interrupted study has found since it has shown [`before_years`]. Its figures of failures are left
/// out, because those that were shown have all inputs.
pub(crate) fn years_so_far(report: &Report, study: &Sensitivity, detail: Detail) -> Vec<Block> {
    let series = study.series.iter().filter(|series| series.measure.is_estimated());
    let mut blocks: Vec<Block> = series.flat_map(|series| section(report, study, series, detail)).collect();
    blocks.push(incomplete(study));
    blocks
}

/// Returns the warning that an interrupted study has not tried all inputs.
fn incomplete(study: &Sensitivity) -> Block {
    let inputs = plural(study.inputs.len(), "input");
    Block::Paragraph(Ink::Doubtful, format!("The study was interrupted after {inputs}, so others may matter more."))
}

fn is_judged_on_failures(series: &Series) -> bool {
    series.objective().is_some_and(|objective| !objective.is_annual())
}

/// Returns the heading and the ranked table of a figure. A figure that no objective judges and no input changes gets
/// neither.
fn section(report: &Report, study: &Sensitivity, series: &Series, detail: Detail) -> Vec<Block> {
    let Some(baseline) = series.present_points().next() else { return Vec::new() };
    let swings = study.swings(series);
    let heading = match &baseline.objective {
        Some(objective) => format!(
            "OBJECTIVE {}: {}, {}",
            report.titled(&objective.name),
            terms::verdict_word(objective.verdict),
            result(report, objective)
        ),
        None if swings.is_empty() || study.repeats_objective(series) => return Vec::new(),
        None if is_plain_downtime(series) => "WITHOUT AN OBJECTIVE: downtime".into(),
        None => format!("WITHOUT AN OBJECTIVE: {}", terms::series(series)),
    };
    let body = if swings.is_empty() {
        let inputs = if report.interrupted { "the inputs tried before the interruption" } else { "the inputs tried" };
        Block::List(vec![format!("none of {inputs} changes it significantly")])
    } else {
        Block::Table(detail.shorten(ranking(report, series, baseline, &swings)))
    };
    vec![Block::Heading(heading), body]
}

/// Returns the section of each figure, and then the inputs without an effect.
pub(crate) fn blocks(report: &Report, study: &Sensitivity, detail: Detail) -> Vec<Block> {
    let mut rankings = before_years(report, study, detail);
    let mut influential = BTreeSet::new();
    for series in study.series.iter().filter(|series| series.present_points().next().is_some()) {
        influential.extend(study.swings(series).iter().map(|swing| swing.input.path));
        if !is_judged_on_failures(series) {
            rankings.extend(section(report, study, series, detail));
        }
    }
    let mut blocks = vec![Block::Chart(Picture::Sensitivity, rankings)];
    if report.interrupted {
        blocks.push(incomplete(study));
    }
    if influential.iter().any(|path| is_complement(path)) {
        let note = "An `sla` or `success` is varied by its complement: halved, 99.9% becomes 99.95%.";
        blocks.push(Block::Paragraph(Ink::Plain, note.into()));
    }
    let small = format!("Less than {} and 10%, or within noise", time(study.matters));
    // The inputs without an effect are grouped by whether they were tried `[halved, doubled]`.
    let conclusions = [
        ([true, true], format!("{small}, if halved or doubled")),
        ([true, false], format!("{small}, if halved; not tried doubled")),
        ([false, true], format!("{small}, if doubled; not tried halved")),
    ];
    for (tried, conclusion) in conclusions {
        let weak = study.inputs.iter().filter(|input| !influential.contains(input.path) && study.tried(input) == tried);
        let weak: Vec<&str> = weak.map(|input| input.path).collect();
        if !weak.is_empty() {
            let named = detail.rows(WEAK_INPUTS);
            let rest = if weak.len() > named { format!(": {REST}") } else { String::new() };
            blocks.push(Block::Paragraph(Ink::Plain, format!("{conclusion}: {}{rest}", some_of(weak, named))));
        }
    }
    let screened = report.sampling.iter().filter(|summary| summary.screened_after.is_some()).count();
    if screened > 0 {
        let changes = plural(screened, "change");
        let note = format!("{changes} moved no annual figure in the first trials, and kept those of the baseline.");
        blocks.push(Block::Paragraph(Ink::Plain, note));
    }
    blocks
}

/// Whether a series is the overall annual downtime, with no feature, user group or condition to name.
fn is_plain_downtime(Series { measure, .. }: &Series) -> bool {
    measure.is_annual() && measure.conditions.is_empty() && measure.only.is_none() && measure.row_feature().is_none()
}

fn ranking(report: &Report, series: &Series, baseline: &Point, swings: &[Swing]) -> Table {
    let quantity = if series.is_weighted() { "availability" } else { "downtime/year" };
    let what = if is_plain_downtime(series) {
        format!("  {quantity}")
    } else if series.measure.is_annual() {
        format!("  {quantity}: {}", terms::series(series))
    } else {
        "  input".into()
    };
    let mut table = Table::new(&[&what, "halved", "baseline", "doubled", "source"]);
    let amounts = Amounts::new(baseline, swings);
    for swing in swings {
        let [halved, doubled] = swing.ends.map(|end| end_cell(end, baseline, amounts));
        let input = format!("  {}: {}", swing.input.path, swing.input.value);
        let unchanged = amounts.text(baseline);
        table.row(vec![input.into(), halved, unchanged.into(), doubled, source(report, swing).into()]);
    }
    table
}

/// Words the figures of one ranking with the digits that show each change: `10.2 days` beside `10.4 days`.
#[derive(Clone, Copy)]
pub(crate) struct Amounts {
    digits: i32,
}

impl Amounts {
    const DIGITS: RangeInclusive<i32> = 2..=5;

    /// Chooses the fewest digits with which every changed figure looks different from the baseline.
    pub fn new(baseline: &Point, swings: &[Swing]) -> Self {
        let ends = swings.iter().flat_map(|swing| swing.ends).flatten();
        let changed: Vec<&Point> = ends.filter(|(_, change)| *change != Judged::Same).map(|(point, _)| point).collect();
        let shows_all =
            |precision: &Self| changed.iter().all(|point| precision.text(point) != precision.text(baseline));
        let mut precisions = Self::DIGITS.map(|digits| Self { digits });
        precisions.find(shows_all).unwrap_or(Self { digits: *Self::DIGITS.end() })
    }

    /// Formats a figure. An annual one has the digits that its interval supports.
    pub fn text(self, point: &Point) -> String {
        let Point { figure, objective, .. } = point;
        let is_time = match objective {
            Some(objective) => objective.unit == "s",
            None => {
                figure.id.measure == Measure::new(figure.id.measure.metric) && TIMES.contains(&figure.id.measure.metric)
            }
        };
        if !is_time || figure.value.is_infinite() {
            return terms::point(point);
        }
        let text = time_in(figure.value, self.digits);
        let hides_miss = point.limit().is_some_and(|limit| figure.value > limit && text == time_in(limit, self.digits));
        if hides_miss { terms::point(point) } else { text }
    }
}

/// Returns the cell of the figure with an input halved or doubled. It begins with the verdict if that differs from the
/// baseline's.
fn end_cell(end: Option<(&Point, Judged)>, baseline: &Point, amounts: Amounts) -> Cell {
    let Some((point, change)) = end else { return Cell::default() };
    let amount = amounts.text(point);
    let text = match (&point.objective, &baseline.objective) {
        (Some(after), Some(before)) if after.verdict != before.verdict => {
            format!("{} {amount}", terms::verdict_word(after.verdict))
        }
        _ => amount,
    };
    Cell::new(text, terms::change_ink(change))
}

/// Says where the value of an input comes from.
pub(crate) fn source(report: &Report, swing: &Swing) -> &'static str {
    match report.assumed.iter().find(|default| default.path == swing.input.path) {
        Some(default) if default.assumed => "assumed",
        Some(_) => "default",
        None => "scenario",
    }
}

/// Whether an input is varied by its complement: its share of failures is halved and doubled, and not its value.
pub(crate) fn is_complement(path: &str) -> bool {
    matches!(path.rsplit('.').next(), Some("sla" | "success"))
}
