//! The availability of one subject: its key figures, and a waterfall of its causes against the allowance.

use super::bars::{self, Axis, STRETCH};
use super::entry::Entry;
use crate::chart::Format;
use crate::chart::figures::{self, KeyFigure};
use crate::chart::letters::INK;
use crate::chart::names;
use crate::chart::palette::{self, BLUE, SLATE, VIOLET};
use crate::chart::rows::{Bar, Part, Row, Rows};
use crate::chart::slide::{Frame, Label, Slide};
use crate::failure::effects::{EffectRow, Effects};
use hadr_core::value::Share;
use hadr_results::effect::summarize_failures;
use hadr_results::figure::amount::time;
use hadr_results::figure::frequency::how_often;
use hadr_results::{Held, Kind, Metric, Report};

/// In pixels: the height of the figures, and the gap below them.
const FIGURES: i32 = 160;
const GAP: i32 = 14;
/// The most causes with a row of their own.
const CAUSES: usize = 4;

/// The longest outage that one failure with a known rate causes.
struct WorstFailure {
    seconds: f64,
    per_year: f64,
    /// `if the site fails`.
    occasion: String,
    /// Whether nobody is served throughout.
    is_total: bool,
}

pub(super) fn render(report: &Report, entry: &Entry, mut slide: Slide, format: Format) -> Result<Vec<u8>, String> {
    let mut shown = vec![mean(entry, &mut slide)];
    shown.extend(typical_year(&entry.clone().elapsed(report)));
    if let Some(worst) = worst_failure(report, entry) {
        if let Some(limit) = entry.limit()
            && entry.verdict() == Some(Held::Met)
            && worst.is_total
            && worst.seconds > entry.figure.id.measure.seconds(limit)
        {
            let verb = slide.verb(Held::Met, entry.is_conditional);
            let target = Share(1.0 - limit);
            slide.set_title(format!("Availability {verb} {target} on average, but not {}", worst.occasion));
        }
        shown.push(KeyFigure {
            value: Label { text: time(worst.seconds), color: VIOLET },
            name: "mean outage in the worst failure".into(),
            details: vec![Label::plain(format!("{}: {}", worst.occasion, how_often(worst.per_year, 2)))],
        });
    }
    let causes = waterfall(report, entry);
    slide.render(format, |area, body| {
        figures::draw(area, Frame { bottom: body.top + FIGURES, ..body }, &shown)?;
        causes.draw(area, Frame { top: body.top + FIGURES + GAP, ..body })
    })
}

fn mean(entry: &Entry, slide: &mut Slide) -> KeyFigure {
    let mut details = Vec::from_iter(entry.downtime().map(|downtime| Label::plain(format!("down {downtime} a year"))));
    let mut color = INK;
    if let Some(limit) = entry.limit() {
        let verb = entry.verdict().map_or("target", |held| slide.verb(held, entry.is_conditional));
        color = palette::of_verdict(entry.verdict());
        let allowed = (!entry.figure.id.is_weighted).then(|| format!(", which allows {}", entry.time(limit)));
        let allowed = allowed.unwrap_or_default();
        details.push(Label { text: format!("{verb} {}{allowed}", Share(1.0 - limit)), color });
    }
    KeyFigure { value: Label { text: entry.availability(), color }, name: "mean availability".into(), details }
}

/// A rare outage raises the mean far above the downtime of most years.
fn typical_year(entry: &Entry) -> Option<KeyFigure> {
    let seconds = |metric| Some(entry.rows_of(metric).next()?.value);
    let bad_year = seconds(Metric::P95Downtime).map(|p95| format!("at most {} in 19 years of 20", time(p95)));
    Some(KeyFigure {
        value: Label { text: time(seconds(Metric::MedianDowntime)?), color: INK },
        name: "down in a typical year".into(),
        details: Vec::from_iter(bad_year.map(Label::plain)),
    })
}

/// None unless the entry counts all outages of all users, since the effect of a failure is not kept for each subject.
fn worst_failure(report: &Report, entry: &Entry) -> Option<WorstFailure> {
    let id = &entry.figure.id;
    let has_others = report.downtime().iter().any(|other| other.id.of != id.of);
    if has_others || entry.feature().is_some() || !id.measure.conditions.is_empty() {
        return None;
    }
    let effects = Effects::new(report, &summarize_failures(report));
    let seconds = |row: &EffectRow| row.impact.longest_outage();
    let rated = effects.shown().chain(&effects.hidden).filter(|row| row.per_year.is_some_and(|rate| rate > 0.0));
    let row = rated.filter(|row| seconds(row) > 0.0).min_by(|a, b| seconds(b).total_cmp(&seconds(a)))?;
    let failure = row.failures[0].usual().failure;
    let is_site = failure.kind == Kind::Site;
    // The report does not list the outage of its only site.
    let occasion = if is_site {
        format!("if {} fails{}", names::place(report, &failure.of), failure.id.mode_suffix())
    } else {
        names::occasion(report, &failure.name)
    };
    Some(WorstFailure {
        seconds: seconds(row),
        per_year: row.per_year?,
        occasion,
        is_total: is_site && row.is_single_point(),
    })
}

/// Each cause begins where the last one ends, and the total follows them.
fn waterfall(report: &Report, entry: &Entry) -> Rows<'static> {
    let axis = Axis::plain(std::slice::from_ref(entry));
    let total = axis.length(entry, entry.figure.value);
    let causes = entry.causes(report);
    let mut rows = Vec::new();
    if !causes.is_empty() {
        rows = bars::cause_rows(&causes[..causes.len().min(CAUSES)], total, &|share| bars::amount(entry, share));
    }
    let mut lines = Vec::from_iter(entry.limit().iter().chain(&entry.looser).map(|limit| axis.line(entry, *limit)));
    lines.retain(|line| total == 0.0 || line.value <= STRETCH * total);
    // These few causes are drawn as figures, among which a total would repeat the mean.
    if lines.is_empty() && (1..3).contains(&rows.len()) {
        return Rows::new(rows, axis.unit());
    }
    let mut from = 0.0;
    for bar in rows.iter_mut().flat_map(|row| &mut row.bars) {
        let to = from + bar.parts[0].to;
        bar.parts = vec![Part::new(from, to, BLUE)];
        bar.verdict.clear();
        from = to;
    }
    let bar = Bar {
        color: entry.verdict().map(|held| palette::of_verdict(Some(held))),
        interval: axis.deciding_interval(entry),
        ..Bar::new(total, SLATE, entry.downtime().unwrap_or_else(|| entry.availability()))
    };
    rows.push(Row { is_bold: true, ..Row::new("total".into(), bar) });
    Rows { lines, ..Rows::new(rows, axis.unit()) }
}
