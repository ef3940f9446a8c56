//! The frame of every chart: a 16:9 slide with a title that states the finding, a subtitle that states the measure, and
//! one line on the source. Notes are added only while this prose has at most `WORDS` words; the body does not count.

use super::Format;
use super::canvas::{Canvas, SLIDE, font};
use super::letters::{INK, Letters, SOFT, words};
use super::names::swept_design;
use super::palette::{self, OCHER};
use super::paper::{At, Paper};
use crate::format::terms::{self, capitalized};
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_results::estate::{questions, requirements, unread_counts};
use hadr_results::{Held, Report};
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, DrawingAreaErrorKind, IntoDrawingArea, RGBColor};
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::collections::BTreeSet;
use std::convert::Infallible;

pub(super) type Area<'p> = DrawingArea<Canvas<'p>, Shift>;
pub(super) type Drawn<T = ()> = Result<T, DrawingAreaErrorKind<Infallible>>;

pub(super) const TEXT: Letters = Letters { size: 16.0, bold: false, color: INK };
pub(super) const BOLD: Letters = Letters { bold: true, ..TEXT };
pub(super) const NOTE: Letters = Letters { size: 14.0, color: SOFT, ..TEXT };

/// Between the subtitle and the source. A legend and alerts take a part of it.
pub(super) const BODY: Frame = Frame { left: 40, top: 112, right: 1240, bottom: 672 };
const WORDS: usize = 100;

/// The sizes of a title of one line: at most, at least with an optional clause, and at least.
const TITLE_SIZES: [f64; 3] = [28.0, 24.0, 20.0];
/// In pixels: the height of a title of several lines.
const TITLE_HEIGHT: f64 = 64.0;
/// In pixels: the height of the legend and of a line of alerts, and the gap between their items.
const LEGEND: i32 = 30;
const ALERT: i32 = 22;
const GAP: f64 = 22.0;

/// A rectangle on the slide, in pixels.
#[derive(Clone, Copy)]
pub(super) struct Frame {
    pub left: i32,
    pub top: i32,
    pub right: i32,
    pub bottom: i32,
}

impl Frame {
    pub fn around((x, y): (i32, i32), width: f64, height: f64) -> Self {
        let [across, down] = [width, height].map(|length| (length / 2.0).ceil() as i32);
        Self { left: x - across, top: y - down, right: x + across, bottom: y + down }
    }

    pub fn width(self) -> f64 {
        (self.right - self.left).into()
    }

    pub fn height(self) -> f64 {
        (self.bottom - self.top).into()
    }

    /// Its pixel that is closest to another.
    pub fn nearest(self, (x, y): (i32, i32)) -> (i32, i32) {
        (x.clamp(self.left, self.right), y.clamp(self.top, self.bottom))
    }

    pub fn overlaps(self, other: Self) -> bool {
        self.left < other.right && other.left < self.right && self.top < other.bottom && other.top < self.bottom
    }

    pub fn contains(self, other: Self) -> bool {
        self.left <= other.left && other.right <= self.right && self.top <= other.top && other.bottom <= self.bottom
    }
}

/// A text with a color of its own.
#[derive(Clone)]
pub(super) struct Label {
    pub text: String,
    pub color: RGBColor,
}

impl Label {
    pub fn plain(text: String) -> Self {
        Self { text, color: SOFT }
    }
}

#[derive(Clone, Default)]
pub(super) struct Slide {
    pub title: String,
    /// Whether the user has chosen the title.
    pub has_own_title: bool,
    /// Its parts, the most important first. Parts without room are left out, as is the name of the design.
    pub subtitle: Vec<String>,
    pub design: Option<String>,
    /// The values of the one design of a sweep that the slide shows. The subtitle begins with them.
    pub swept_values: Option<String>,
    pub legend: Vec<(RGBColor, String)>,
    /// The misses, open questions and overloads that have no mark.
    alerts: Vec<Label>,
    /// The line of the source begins with this, and always has the `cautions`.
    pub source: String,
    pub cautions: Vec<String>,
    /// What follows there as far as it has room, the most important first.
    pub notes: Vec<String>,
    /// In pixels, for a diagram that no slide can hold.
    pub extra_height: i32,
    /// What a row is, for the count of those that are left out.
    pub noun: &'static str,
    /// The last of the notes.
    unread: Option<String>,
    hidden: usize,
    has_conditions: bool,
}

/// A slide that lacks only its line of the source.
pub(super) struct Draft {
    paper: Paper,
    cautions: Vec<String>,
    notes: Vec<String>,
    /// The most words that the line of the source may have.
    room: usize,
    /// In pixels.
    pub size: (f64, f64),
}

impl Slide {
    /// `about` says what is plotted.
    pub fn new(report: &Report, title: String, about: &str) -> Self {
        let doubt = is_incomplete(report).then_some("INCOMPLETE RUN");
        let parts = [doubt, Some(about), report.variant.as_deref()];
        let mut slide = Self {
            title,
            subtitle: parts.into_iter().flatten().filter(|part| !part.is_empty()).map(one_line).collect(),
            design: Some(one_line(&report.title)).filter(|title| !title.is_empty()),
            swept_values: swept_design(report).map(|values| one_line(&capitalized(&values))),
            source: "simulation".into(),
            cautions: Vec::from_iter(terms::overrides(report)),
            noun: "row",
            ..Self::default()
        };
        let untested = requirements(report);
        if !untested.is_empty() {
            slide.alert(NOTE.list(&untested, 0.9 * BODY.width()), OCHER);
        }
        let mut unread = report.declared.iter().flat_map(|declared| &declared.unread);
        // Rows that are left out, such as totals, raise no question.
        if hadr_results::estate::is_unconfirmed(report) {
            slide.alert("Unconfirmed: the list may be misread".into(), OCHER);
        } else if unread.any(|(kind, texts)| kind != "rows" && !texts.is_empty()) {
            slide.alert("preliminary: parts of the list are not included".into(), OCHER);
        }
        if let Some(text) = unmodeled(report) {
            slide.alert(text, OCHER);
        }
        slide.unread = unread_counts(report);
        if let guesses @ 1.. = questions(report).len() {
            slide.source += &format!(", with {} to confirm", plural(guesses, "value"));
        }
        slide
    }

    /// Replaces the title, unless the user has chosen it.
    pub fn set_title(&mut self, title: String) {
        if !self.has_own_title {
            self.title = title;
        }
    }

    /// Continues the title, if it stays large. Returns whether it does.
    pub fn extend_title(&mut self, clause: &str) -> bool {
        let longer = format!("{}; {clause}", self.title);
        let fits = !self.has_own_title && is_short_title(&longer);
        if fits {
            self.title = longer;
        }
        fits
    }

    pub fn alert(&mut self, text: String, color: RGBColor) {
        self.alerts.push(Label { text: one_line(&as_sentence(&text)), color });
    }

    /// Names the first of these objectives, in the color of their verdict. Does nothing without any.
    pub fn alert_named(&mut self, lead: &str, names: &[String], held: Held) {
        let noun = if names.len() == 1 { "objective" } else { "objectives" };
        let text = |most| format!("{lead} the {noun} {}", some_of(names, most));
        if !names.is_empty() {
            let most = if TEXT.width(&text(2)) <= BODY.width() { 2 } else { 1 };
            self.alert(text(most), palette::of_verdict(Some(held)));
        }
    }

    /// Counts rows or series that did not fit.
    pub fn omit(&mut self, hidden: usize) {
        self.hidden += hidden;
    }

    /// For a slide of designs that each have their own title and values. The report has those of the `first`.
    pub fn omit_title(&mut self, first: &str) {
        self.swept_values = None;
        self.design.take_if(|title| title == first);
    }

    /// The word for a verdict. The slide explains the mark of one that has conditions.
    pub fn verb(&mut self, held: Held, is_conditional: bool) -> &'static str {
        self.has_conditions |= is_conditional && matches!(held, Held::Met | Held::Missed);
        match held {
            Held::Met if is_conditional => "meets*",
            Held::Met => "meets",
            Held::Missed if is_conditional => "misses*",
            Held::Missed => "misses",
            Held::Undecided => "may miss",
            Held::Untested => "not tested for",
        }
    }

    /// Notes it if a failure rate is a default.
    pub fn explain_rates(&mut self, report: &Report) {
        if has_default_rates(report) {
            self.cautions.push("uses default failure rates".into());
        }
    }

    /// With a body that plotters draws.
    pub fn render(&self, format: Format, body: impl FnOnce(&Area, Frame) -> Drawn) -> Result<Vec<u8>, String> {
        let (mut draft, frame) = self.blank();
        body(&Canvas(&mut draft.paper).into_drawing_area(), frame).map_err(|error| error.to_string())?;
        draft.picture(format)
    }

    /// Without a body, and with the frame that is left for it.
    pub fn blank(&self) -> (Draft, Frame) {
        let mut paper = Paper::default();
        self.draw_header(&mut paper);
        let top = self.draw_legend(&mut paper);
        let bottom = self.draw_alerts(&mut paper);
        let mut cautions = vec![format!("source: {}", self.source)];
        if self.has_conditions {
            cautions.push("* Rests on unconfirmed values".into());
        }
        if self.hidden > 0 {
            cautions.push(format!("{} not shown", plural(self.hidden, &format!("more {}", self.noun))));
        }
        cautions.extend(self.cautions.iter().cloned());
        let room = WORDS.saturating_sub(paper.words());
        let size = (SLIDE.0.into(), f64::from(SLIDE.1) + f64::from(self.extra_height));
        let notes = self.notes.iter().chain(&self.unread).cloned().collect();
        (Draft { paper, cautions, notes, room, size }, Frame { top, bottom, ..BODY })
    }

    fn draw_header(&self, paper: &mut Paper) {
        let left = BODY.left.into();
        let title = one_line(&self.title);
        let fitting = 0.999 * BOLD.size * BODY.width() / BOLD.width(&title);
        if fitting >= TITLE_SIZES[2] {
            paper.text(&title, (left, 44.0), At::Left, Letters { size: fitting.min(TITLE_SIZES[0]), ..BOLD });
        } else {
            let lines = Letters { size: TITLE_SIZES[1], ..BOLD }.shrunk_lines(&title, BODY.width(), TITLE_HEIGHT);
            paper.lines(&lines, (left, 38.0), At::Left, lines.first().map_or(0.0, |(_, letters)| 1.15 * letters.size));
        }

        let letters = Letters { size: 18.0, ..NOTE };
        let mut subtitle = self.swept_values.clone().unwrap_or_default();
        for (position, part) in self.subtitle.iter().chain(&self.design).enumerate() {
            let longer = if subtitle.is_empty() { part.clone() } else { format!("{subtitle} · {part}") };
            if position == 0 || subtitle.is_empty() || letters.width(&longer) <= BODY.width() {
                subtitle = longer;
            }
        }
        for (line, letters) in letters.shrunk_lines(&subtitle, BODY.width(), 0.0) {
            paper.text(&line, (left, 84.0), At::Left, letters);
        }
    }

    /// Returns where the body begins.
    fn draw_legend(&self, paper: &mut Paper) -> i32 {
        let letters = Letters { size: 15.0, ..TEXT };
        let y = f64::from(BODY.top) + 10.0;
        let mut x = f64::from(BODY.left);
        for (color, name) in &self.legend {
            paper.rectangle([x, x + 14.0], [y - 7.0, y + 7.0], *color);
            paper.text(name, (x + 20.0, y), At::Left, letters);
            x += 20.0 + letters.width(name) + GAP;
        }
        if self.legend.is_empty() { BODY.top } else { BODY.top + LEGEND }
    }

    /// Short alerts share a line. Returns where the body ends.
    fn draw_alerts(&self, paper: &mut Paper) -> i32 {
        let letters = Letters { size: 15.0, ..TEXT };
        let mut placed = Vec::new();
        let mut lines = 0;
        let mut used = f64::INFINITY;
        for Label { text, color } in &self.alerts {
            let text = letters.fit(text, BODY.width());
            if used + letters.width(&text) > 0.75 * BODY.width() {
                lines += 1;
                used = 0.0;
            }
            let x = f64::from(BODY.left) + used;
            used += letters.width(&text) + GAP;
            placed.push((text, x, lines, *color));
        }
        let bottom = BODY.bottom + self.extra_height - ALERT * lines;
        for (text, x, line, color) in placed {
            paper.text(&text, (x, f64::from(bottom + ALERT * line)), At::Left, Letters { color, ..letters });
        }
        bottom
    }
}

impl Draft {
    pub fn paper(&mut self) -> &mut Paper {
        &mut self.paper
    }

    pub fn picture(mut self, format: Format) -> Result<Vec<u8>, String> {
        let mut source = Vec::from_iter(self.cautions.iter().map(|text| as_sentence(text))).join(" ");
        for note in &self.notes {
            let longer = format!("{source} {}", as_sentence(note));
            if words(&longer) <= self.room && NOTE.width(&longer) <= BODY.width() {
                source = longer;
            }
        }
        self.paper.text(&NOTE.fit(&source, BODY.width()), (BODY.left.into(), self.size.1 - 22.0), At::Left, NOTE);
        self.paper.picture(self.size, format)
    }
}

/// Whether a title fits one line in large letters.
pub(super) fn is_short_title(title: &str) -> bool {
    Letters { size: TITLE_SIZES[1], ..BOLD }.width(title) <= BODY.width()
}

/// One line on what the scenario has under `unmodeled`: its only text, or else the services that have any.
fn unmodeled(report: &Report) -> Option<String> {
    let texts = &report.declared.as_ref()?.unmodeled;
    if texts.len() <= 1 {
        return terms::unmodeled(report).pop();
    }
    Some(terms::incomplete_model(report, BTreeSet::from_iter(texts.values().flatten())))
}

fn as_sentence(text: &str) -> String {
    terms::sentence(text.trim_end_matches('.'))
}

fn has_default_rates(report: &Report) -> bool {
    report.assumed.iter().any(|one| one.path.starts_with("assume.") && one.path.ends_with(".mtbf"))
}

pub(super) fn is_incomplete(report: &Report) -> bool {
    report.interrupted || !report.unsettled.is_empty() || !report.exceeded_limits.is_empty()
}

/// A text that is vertically centered on a pixel.
pub(super) fn write(area: &Area, text: &str, at: (i32, i32), anchor: HPos, letters: Letters) -> Drawn {
    area.draw_text(text, &font(letters).pos(Pos::new(anchor, VPos::Center)), at)
}

/// The width of the widest line.
pub(super) fn widest(text: &str, letters: Letters) -> f64 {
    text.lines().map(|line| letters.width(line)).fold(0.0, f64::max)
}
