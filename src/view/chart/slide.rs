//! The frame of every chart: a 16:9 slide with a title that states the result, a subtitle, a legend and a note.

use super::Format;
use super::canvas::{Canvas, SLIDE, font};
use super::conditions::FOOTNOTE;
use super::letters::{INK, Letters, SOFT};
use super::paper::Paper;
use crate::designs::scorecards::mark_meaning;
use hadr_results::Report;
use hadr_results::comparison::series::Series;
use plotters::coord::Shift;
use plotters::prelude::{DrawingArea, DrawingAreaErrorKind, IntoDrawingArea, RGBColor, Rectangle};
use plotters::style::Color;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use std::convert::Infallible;

pub(super) type Area<'p> = DrawingArea<Canvas<'p>, Shift>;
pub(super) type Drawn<T = ()> = Result<T, DrawingAreaErrorKind<Infallible>>;

pub(super) const TEXT: Letters = Letters { size: 15.0, bold: false, color: INK };
pub(super) const NOTE: Letters = Letters { size: 14.0, color: SOFT, ..TEXT };
/// Between the subtitle and the footer.
pub(super) const BODY: Frame = Frame { left: 40, top: 96, right: 1240, bottom: 676 };
const FOOTER: i32 = 698;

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

#[derive(Default)]
pub(super) struct Slide {
    pub title: String,
    pub subtitle: String,
    pub legend: Vec<(RGBColor, String)>,
    pub notes: Vec<String>,
}

impl Slide {
    /// `about` says what is plotted.
    pub fn new(report: &Report, title: String, about: &str) -> Self {
        let doubt = (report.interrupted || !report.unsettled.is_empty() || !report.exceeded_limits.is_empty())
            .then_some("INCOMPLETE RUN");
        let parts = [doubt, Some(about), report.variant.as_deref(), Some(&report.title)];
        let parts: Vec<&str> = parts.into_iter().flatten().filter(|part| !part.is_empty()).collect();
        Self { title, subtitle: parts.join(" · "), ..Self::default() }
    }

    /// Notes how many rows or series did not fit.
    pub fn omit(&mut self, hidden: usize) {
        if hidden > 0 {
            self.notes.push(format!("{hidden} more not shown"));
        }
    }

    /// Notes what `*` means. That comes first, since a long footer is cut at its end.
    pub fn explain_conditions(&mut self, is_any_conditional: bool) {
        if is_any_conditional {
            self.notes.insert(0, FOOTNOTE.into());
        }
    }

    /// Notes what `~` means, if a figure of these series has one.
    pub fn explain_marks<'a>(&mut self, all: impl IntoIterator<Item = &'a Series>) {
        self.notes.extend(mark_meaning(all).map(String::from));
    }

    pub fn render(&self, format: Format, body: impl FnOnce(&Area) -> Drawn) -> Result<Vec<u8>, String> {
        let mut paper = Paper::default();
        let draw = |area: Area| self.draw(&area).and_then(|()| body(&area));
        draw(Canvas(&mut paper).into_drawing_area()).map_err(|error| error.to_string())?;
        paper.picture((SLIDE.0.into(), SLIDE.1.into()), format)
    }

    fn draw(&self, area: &Area) -> Drawn {
        let title = Letters { size: 25.0, bold: true, ..TEXT };
        let title = title.scaled((BODY.width() / title.width(&self.title)).clamp(0.75, 1.0) - 0.001);
        for (text, letters, y) in [(&self.title, title, 33), (&self.subtitle, Letters { size: 16.0, ..NOTE }, 66)] {
            write(area, &letters.fit(text, BODY.width()), (BODY.left, y), HPos::Left, letters)?;
        }
        let mut x = BODY.left;
        for (color, name) in &self.legend {
            let name = NOTE.name(name, 260.0);
            area.draw(&Rectangle::new([(x, FOOTER - 6), (x + 12, FOOTER + 6)], color.filled()))?;
            write(area, &name, (x + 18, FOOTER), HPos::Left, Letters { color: INK, ..NOTE })?;
            x += NOTE.width(&name) as i32 + 40;
        }
        write(
            area,
            &NOTE.fit(&self.notes.join(" · "), (BODY.right - x).into()),
            (BODY.right, FOOTER),
            HPos::Right,
            NOTE,
        )
    }
}

/// A text that is vertically centered on a pixel.
pub(super) fn write(area: &Area, text: &str, at: (i32, i32), anchor: HPos, letters: Letters) -> Drawn {
    area.draw_text(text, &font(letters).pos(Pos::new(anchor, VPos::Center)), at)
}

/// The width of the widest line.
pub(super) fn widest(text: &str, letters: Letters) -> f64 {
    text.lines().map(|line| letters.width(line)).fold(0.0, f64::max)
}
