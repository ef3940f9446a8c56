//! Downtime as linear bars that are split by cause, against what the targets allow.

use super::entry::{Cause, Entry, largest};
use crate::chart::limits::Limit;
use crate::chart::palette::{self, BLUE, GRAY, MUTED, SKY, SLATE};
use crate::chart::rows::{Bar, Part, ROWS, Row, Rows, Unit};
use crate::chart::slide::{BODY, Slide, TEXT};
use crate::chart::subject::default_rates;
use crate::format::terms;
use hadr_core::lists::distinct;
use hadr_core::value::Share;
use hadr_results::Report;
use hadr_results::figure::amount::percent;
use plotters::style::RGBColor;

/// A bar beyond so many times the largest allowance is broken.
const LONGEST: f64 = 5.0;
/// Each cause keeps its color in all bars. Further causes are gray, with the small ones.
const COLORS: [RGBColor; 5] = [BLUE, SKY, MUTED[0], MUTED[1], MUTED[2]];
/// The least share of a cause that has its own color, and its own row.
pub(super) const LEAST_PART: f64 = 0.05;
const LEAST_ROW: f64 = 0.01;
/// A cause below this share of the axis in every bar gets no color.
const LEAST_COLORED: f64 = 0.015;
/// An allowance beyond so many times the downtime would squeeze the causes into slivers, and stays off the axis.
pub(super) const STRETCH: f64 = 4.0;
/// A row whose bar and target are below this share of the longest bar is a sliver.
const SLIVER: f64 = 0.05;
/// A smaller share of a bar gets no part of its own.
const ROUNDING: f64 = 0.001;
const CAUSE_ROWS: usize = 6;

/// What the axis measures.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Axis {
    Time,
    /// For figures that demand weighs, which are no times.
    Demand,
    /// For rows that all have targets, but different ones.
    Allowance,
}

impl Axis {
    pub fn of(entries: &[Entry]) -> Self {
        let plain = Self::plain(entries);
        let has_targets = entries.iter().all(|entry| entry.limit().is_some_and(|limit| limit > 0.0));
        if has_targets && plain.shared_limit(entries).is_none() { Self::Allowance } else { plain }
    }

    /// In the unit of the figures themselves.
    pub fn plain(entries: &[Entry]) -> Self {
        if entries.iter().any(|entry| entry.figure.id.is_weighted) { Self::Demand } else { Self::Time }
    }

    pub fn measure(self) -> &'static str {
        match self {
            Self::Time => "Expected downtime per year",
            Self::Demand => "Expected share of the demand that fails",
            Self::Allowance => "Expected downtime as a share of what each target allows",
        }
    }

    pub fn length(self, entry: &Entry, unavailability: f64) -> f64 {
        match self {
            Self::Time => entry.figure.id.measure.seconds(unavailability),
            Self::Demand => unavailability,
            Self::Allowance => unavailability / entry.limit().expect("all rows have targets"),
        }
    }

    fn limit(self, entry: &Entry) -> Option<f64> {
        entry.limit().map(|limit| self.length(entry, limit))
    }

    /// The line for all rows, if they have the same target.
    fn shared_limit(self, entries: &[Entry]) -> Option<Limit> {
        let first = entries.first()?;
        let is_shared = entries.iter().all(|entry| self.limit(entry) == self.limit(first));
        Some(self.line(first, first.limit().filter(|_| is_shared)?))
    }

    /// The line of a target that allows this unavailability.
    pub fn line(self, entry: &Entry, allowed: f64) -> Limit {
        let value = self.length(entry, allowed);
        match self {
            Self::Time => Limit::allowance(&entry.figure.id.measure, allowed),
            Self::Demand => Limit { value, label: format!("{} allows {}", Share(1.0 - allowed), percent(allowed)) },
            Self::Allowance => Limit { value, label: "allowed".into() },
        }
    }

    /// The interval of an entry, if that includes its target.
    pub fn deciding_interval(self, entry: &Entry) -> Option<(f64, f64)> {
        let [_, low, high] = entry.figure.extent();
        (low..high).contains(&entry.limit()?).then(|| (self.length(entry, low), self.length(entry, high)))
    }

    pub fn unit(self) -> Unit<'static> {
        match self {
            Self::Time => Unit::Seconds,
            Self::Demand => Unit::Share,
            Self::Allowance => Unit::Limits,
        }
    }
}

/// Whether bars would show some of the entries, or their targets, only as slivers. A line for all rows prevents that,
/// since the bars far beyond it are broken.
pub(super) fn has_slivers(entries: &[Entry]) -> bool {
    let axis = Axis::of(entries);
    let ends = entries.iter().map(|entry| axis.length(entry, entry.figure.value).max(axis.limit(entry).unwrap_or(0.0)));
    let longest = ends.clone().fold(0.0, f64::max);
    let is_sliver = |end: f64| 0.0 < end && end < SLIVER * longest;
    entries.len() <= ROWS && axis.shared_limit(entries).is_none() && ends.clone().any(is_sliver)
}

/// A bar for each entry, with its availability and its verdict.
pub(super) fn against_targets(report: &Report, entries: &[Entry], slide: &mut Slide) -> Rows<'static> {
    let axis = Axis::of(entries);
    let line = axis.shared_limit(entries);
    let most = entries.iter().map(|entry| axis.length(entry, entry.figure.extent()[2])).fold(0.0, f64::max);
    let is_off_axis = axis != Axis::Allowance && line.as_ref().is_some_and(|line| line.value > STRETCH * most);
    let allowance = entries.iter().filter_map(|entry| axis.limit(entry)).fold(0.0, f64::max);
    let is_far = |entry: &Entry| axis.length(entry, entry.figure.value) > 2.0 * LONGEST * allowance;
    let breaks = allowance > 0.0 && (line.is_some() || entries.iter().any(is_far));
    let longest = if breaks { LONGEST * allowance } else { f64::INFINITY };
    let mut rows = by_cause(report, entries, axis, longest, slide);
    for (row, entry) in rows.rows.iter_mut().zip(entries) {
        let bar = &mut row.bars[0];
        let target = entry.limit().filter(|_| line.is_none() || is_off_axis || axis == Axis::Allowance);
        let target = target.map_or_default(|limit| format!(" {}", Share(1.0 - limit)));
        let verdict = match entry.verdict() {
            Some(held) => Some(format!("{}{target}", slide.verb(held, entry.is_conditional))),
            None if target.is_empty() => (allowance > 0.0).then(|| "no target".into()),
            None => Some(format!("target{target}")),
        };
        bar.value = entry.availability();
        // After the verdict, a time would read as the margin, or as what the target allows.
        bar.verdict = match (entry.downtime(), verdict) {
            (Some(downtime), Some(verdict)) => format!("{downtime}, {verdict}"),
            (Some(downtime), None) => format!("{downtime} a year"),
            (None, verdict) => verdict.unwrap_or_default(),
        };
        bar.color = entry.verdict().map(|held| palette::of_verdict(Some(held)));
        bar.limit = axis.limit(entry).filter(|_| line.is_none());
        bar.interval = axis.deciding_interval(entry);
    }
    if rows.shows_own_limits() {
        slide.subtitle.push("black marks are targets".into());
    }
    match line {
        Some(line) if is_off_axis => slide.subtitle.push(line.label),
        line => rows.lines.extend(line),
    }
    rows
}

/// A bar for each entry, with its downtime. The parts of a bar beyond `longest` keep their proportions. The legend of
/// the slide names every color, since a short part has no room for its label.
pub(super) fn by_cause(
    report: &Report,
    entries: &[Entry],
    axis: Axis,
    longest: f64,
    slide: &mut Slide,
) -> Rows<'static> {
    let lengths = entries.iter().map(|entry| axis.length(entry, entry.figure.value).min(1.001 * longest));
    let bars = Vec::from_iter(lengths.zip(entries.iter().map(|entry| entry.causes(report))));
    slide.legend = legend(&bars);
    let mut rows = Vec::new();
    for (entry, (total, causes)) in entries.iter().zip(&bars) {
        let mut bar = Bar { value: terms::amount(&entry.figure), ..Bar::default() };
        let mut from = 0.0;
        for (color, name) in &slide.legend {
            let Some(cause) = causes.iter().find(|cause| cause.name.bare == *name) else { continue };
            let to = (from + cause.share * total).min(*total);
            let label = format!("{} {}", cause.label(), amount(entry, cause.share));
            bar.parts.push(Part { from, to, color: *color, label });
            from = to;
        }
        match bar.parts.last_mut() {
            Some(last) if from > (1.0 - ROUNDING) * total => last.to = *total,
            _ => bar.parts.push(Part::new(from, *total, if causes.is_empty() { SLATE } else { GRAY })),
        }
        if let Some(first) = largest(causes).filter(|first| first.share >= LEAST_PART) {
            bar.aside = format!("{} {}", if first.share > 0.5 { "mostly" } else { "largest cause:" }, first.label());
        }
        let row = Row { remark: entry.remark.clone(), ..Row::new(entry.name.clone(), bar) };
        rows.push(Row { details: entry.details.clone(), is_bold: entry.is_bold, verdict: entry.verdict(), ..row });
    }
    slide.legend.push((GRAY, "other causes".into()));
    Rows { longest, ..Rows::new(rows, axis.unit()) }
}

/// The causes with the longest parts in bars of these lengths, as far as the colors and the line of the legend last.
fn legend(bars: &[(f64, Vec<Cause>)]) -> Vec<(RGBColor, String)> {
    let least = LEAST_COLORED * bars.iter().map(|(length, _)| *length).fold(0.0, f64::max);
    let mut parts = Vec::new();
    for (length, causes) in bars {
        let visible = causes.iter().filter(|cause| cause.share >= LEAST_PART && cause.share * length >= least);
        parts.extend(visible.map(|cause| (cause.share * length, &cause.name.bare)));
    }
    parts.sort_by(|a, b| b.0.total_cmp(&a.0));
    let mut room = 0.7 * BODY.width();
    let names = distinct(parts.into_iter().map(|(_, name)| name.clone())).into_iter().take_while(|name| {
        room -= TEXT.width(name);
        room >= 0.0
    });
    COLORS.into_iter().zip(names).collect()
}

/// A share of the downtime of an entry.
pub(super) fn amount(entry: &Entry, share: f64) -> String {
    if entry.figure.id.is_weighted { percent(share) } else { entry.time(share * entry.figure.value) }
}

/// A row for each of the largest causes of `total`, and one for the others. `text` words a share of it.
pub(in crate::chart) fn cause_rows(causes: &[Cause], total: f64, text: &dyn Fn(f64) -> String) -> Vec<Row> {
    let row = |name: String, share: f64, color| {
        let bar = Bar { verdict: format!("{} of all", percent(share)), ..Bar::new(share * total, color, text(share)) };
        Row::new(name, bar)
    };
    let mut rows = Vec::new();
    let mut rest = 1.0;
    for cause in causes.iter().take(CAUSE_ROWS).filter(|cause| cause.share >= LEAST_ROW) {
        rows.push(row(cause.label(), cause.share, if rows.is_empty() { BLUE } else { SKY }));
        rest -= cause.share;
    }
    if rest >= LEAST_ROW {
        rows.push(row(if rows.is_empty() { "all causes" } else { "other causes" }.into(), rest, GRAY));
    }
    rows
}

/// The line of the source, for a slide that is about the first of these entries.
pub(in crate::chart) fn explain(report: &Report, entries: &[Entry], slide: &mut Slide) {
    let Some(first) = entries.first() else { return };
    match first.basis() {
        // Below several rows, the amount of one would seem to be that of all.
        Some(basis) if entries.len() > 1 => slide.cautions.extend(default_rates(basis, None)),
        Some(basis) => {
            slide.cautions.extend(default_rates(basis, Some(&|part: f64| amount(first, part / basis.total()))))
        }
        None => slide.explain_rates(report),
    }
    let error = |entry: &Entry| {
        let [value, low, high] = entry.figure.extent();
        if value > 0.0 { (high - low) / 2.0 / value } else { 0.0 }
    };
    if let widest @ 1e-6.. = entries.iter().map(error).fold(0.0, f64::max) {
        slide.source += &format!(", means within ±{}%", (100.0 * widest).ceil());
    }
    slide.notes.extend(terms::omitted_causes(report));
}
