//! Sensitivity: one figure when each input is halved and doubled.

use super::bars::{length, limit, unit};
use super::contender::{caption, key_to_marks, quantity, with_label};
use super::figures::{self, KeyFigure};
use super::letters::INK;
use super::limits::Limit;
use super::names;
use super::palette::{self, AMBER, BLUE, OCHER};
use super::request::Chart;
use super::rows::{Bar, Part, ROWS, Row, Rows, keep_first};
use super::slide::{BODY, Label, Slide, TEXT};
use crate::designs::scorecards::mark;
use crate::format::terms;
use crate::studies::sensitivity::{Amounts, is_complement, source};
use hadr_core::phrase::{plural, some_of};
use hadr_results::comparison::series::{Point, Series};
use hadr_results::estate::objective_label;
use hadr_results::studies::sensitivity::{Sensitivity, Swing};
use hadr_results::{Held, Report};

/// The most inputs with a row, unless more of them change the verdict.
const INPUTS: usize = 6;
/// The most bytes of two names that share a title.
const NAMES: usize = 56;
/// The least share of the widest swing that ties with it.
const TIED: f64 = 0.9;
/// The least swing that gets a row, as a share of the baseline or of the widest swing, whichever is less.
const VISIBLE: f64 = 0.05;
/// A bar beyond so many times the baseline and the limit is broken, since it would hide all others.
const LONGEST: f64 = 2.5;

impl Chart<'_> {
    /// The figure of an objective whose verdict some input changes; or else of the one with the least margin that some
    /// input affects, or another figure.
    pub fn tornado(&self) -> Result<Vec<u8>, String> {
        let help = "the result is no sensitivity analysis: create one with `hadr sensitivity FILE -o result.json`";
        let comparison = self.report.comparison.as_ref().ok_or(help)?;
        let study = Sensitivity::new(comparison).ok_or(help)?;
        let scorecards = comparison.scorecards();
        let mut all = self.select(study.series.clone(), &scorecards.iter().collect::<Vec<_>>())?;
        all.sort_by_cached_key(|series| !is_reversible(series));
        let series = all.iter().find(|series| !study.swings(series).is_empty()).or(all.first()).ok_or(help)?;
        let drawn = series.objective().map(|objective| &objective.name);
        let series = &with_label(self.report, series);
        let mut swings = study.swings(series);
        let baseline = series.present_points().next().ok_or(help)?;
        let reverses = |swing: &Swing| swing.ends.iter().flatten().any(|(end, _)| held(end) != held(baseline));
        let span = |swing: &Swing| {
            let values = swing.ends.iter().flatten().map(|(end, _)| end.figure.value).chain([baseline.figure.value]);
            values.clone().fold(0.0, f64::max) - values.fold(f64::INFINITY, f64::min)
        };
        let widest = swings.first().map_or(0.0, span);
        let scale = if baseline.figure.value > 0.0 { widest.min(baseline.figure.value) } else { widest };
        swings.retain(|swing| reverses(swing) || scale.is_infinite() || span(swing) >= VISIBLE * scale);
        let most = (swings.iter().filter(|swing| reverses(swing)).count() + INPUTS / 2).clamp(INPUTS, ROWS);
        let hidden = keep_first(&mut swings, most, |position, swing| position > 0 && !reverses(swing));
        let shown = &swings[..];
        let tied = shown.iter().filter(|swing| span(swing) >= TIED * widest);
        let tied = Vec::from_iter(tied.map(|swing| name(self.report, swing)));
        let title = match &tied[..] {
            [] => "No input has a significant effect when halved or doubled".into(),
            [only] => format!("{} is most sensitive to {only}", subject(series)),
            [one, other] if one.len() + other.len() <= NAMES => {
                format!("{} is most sensitive to {one} and {other}", subject(series))
            }
            _ => format!("{} is about equally sensitive to {} inputs", subject(series), tied.len()),
        };
        // A long subject, such as the applications of an objective, is in the title already.
        let is_repeated = !tied.is_empty() && TEXT.width(&caption(series)) > BODY.width() / 2.0;
        let measure = if is_repeated { quantity(series).into() } else { caption(series) };
        let mut slide = self.slide(title, &format!("{measure}, with each input halved and doubled"));
        slide.swept_values = None;
        if held(baseline) == Some(Held::Missed) && !is_reversible(series) {
            slide.subtitle.push("none alone reaches the target".into());
        }
        slide.noun = "input";
        slide.omit(hidden.len());
        let reversible = study.series.iter().filter(|other| is_reversible(other)).filter_map(Series::objective);
        let others = reversible.filter(|other| drawn != Some(&other.name));
        let others: Vec<String> = others.map(|other| format!("“{}”", objective_label(self.report, other))).collect();
        if !others.is_empty() {
            slide.alert(format!("inputs also change the verdict of {}", some_of(others, 2)), OCHER);
        }
        slide.cautions.extend(key_to_marks([series]));
        assert!(shown.len() + hidden.len() <= study.inputs.len());
        let weak = study.inputs.len() - shown.len() - hidden.len();
        if weak > 0 {
            slide.notes.push(format!("{} with little or no effect", plural(weak, "other input")));
        }
        let amounts = Amounts::new(baseline, shown);
        if shown.is_empty() {
            let value = Label { text: format!("{}{}", mark(series, baseline), amounts.text(baseline)), color: INK };
            let figure = KeyFigure { value, name: "with any one input halved or doubled".into(), details: Vec::new() };
            return slide.render(self.format, |area, body| figures::draw(area, body, &[figure]));
        }
        let label = format!("now {}{}", mark(series, baseline), amounts.text(baseline));
        let mut lines = vec![Limit { value: length(series, baseline.figure.value), label }];
        lines.extend(limit(self.report, series));
        let rows = Vec::from_iter(shown.iter().map(|swing| row(self.report, series, swing, &amounts, &mut slide)));
        let last_line = lines.iter().map(|line| line.value).fold(0.0, f64::max);
        let longest = if last_line > 0.0 { LONGEST * last_line } else { f64::INFINITY };
        Rows { lines, longest, ..Rows::new(rows, unit(series)) }.render(&slide, self.format)
    }
}

fn held(point: &Point) -> Option<Held> {
    point.objective.as_ref().map(|objective| objective.verdict)
}

/// Whether some input changes the verdict of its objective.
fn is_reversible(series: &Series) -> bool {
    let baseline = series.present_points().next().and_then(held);
    series.present_points().any(|point| held(point) != baseline)
}

fn subject(series: &Series) -> String {
    let name = terms::series(series);
    match quantity(series) {
        quantity if caption(series) == quantity || quantity.ends_with(&name) => quantity.into(),
        quantity if name.ends_with(')') => format!("{quantity} for {name}"),
        quantity => format!("{quantity} ({name})"),
    }
}

fn name(report: &Report, swing: &Swing) -> String {
    let path = swing.input.path;
    report.titled(&match path.rsplit_once('.') {
        Some((action, "success")) => format!("{} failure rate", terms::parameter(action)),
        _ if is_complement(path) => format!("{} downtime", terms::parameter(path)),
        _ => names::parameter(path),
    })
}

/// Each bar starts at the baseline.
fn row(report: &Report, series: &Series, swing: &Swing, amounts: &Amounts, slide: &mut Slide) -> Row {
    let baseline = series.present_points().next().expect("the series has a baseline");
    let mut row = Row { name: name(report, swing), ..Row::default() };
    if report.assumed.iter().any(|default| default.path == swing.input.path) {
        row.details.push(Label::plain(source(report, swing).into()));
    }
    for (end, (word, color)) in swing.ends.iter().zip([("halved", BLUE), ("doubled", AMBER)]) {
        let Some((point, _)) = end else { continue };
        let [from, to] = [baseline, point].map(|point| length(series, point.figure.value));
        let value = format!("{word}: {}{}", mark(series, point), amounts.text(point));
        let mut bar = Bar { parts: vec![Part::new(from, to, color)], value, ..Bar::default() };
        if let Some(verdict) = held(point).filter(|verdict| Some(*verdict) != held(baseline)) {
            bar.verdict = slide.verb(verdict, false).into();
            bar.color = Some(palette::of_verdict(Some(verdict)));
            row.verdict = Some(verdict);
        }
        row.bars.push(bar);
    }
    row
}
