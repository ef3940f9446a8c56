//! A few values in large type, for a slide on which bars would show no difference.

use super::letters::{Letters, SOFT};
use super::slide::{Area, BOLD, Drawn, Frame, Label, TEXT, write};
use plotters::style::text_anchor::HPos;

/// In pixels: the gap between two figures.
const GAP: f64 = 70.0;

pub(super) struct KeyFigure {
    pub value: Label,
    /// What the value is of.
    pub name: String,
    pub details: Vec<Label>,
}

/// A line of text with its style, and its distance from the top of its figure.
struct Line {
    text: String,
    letters: Letters,
    middle: f64,
}

/// Draws up to three figures side by side, and more of them in a grid. All get the largest letters that fit the frame.
pub(super) fn draw(area: &Area, frame: Frame, figures: &[KeyFigure]) -> Drawn {
    let columns = if figures.len() == 4 { 2 } else { figures.len().clamp(1, 3) };
    let width = (frame.width() + GAP) / columns as f64;
    let height = frame.height() / figures.len().div_ceil(columns).max(1) as f64;
    let widest = figures.iter().map(|figure| BOLD.width(&figure.value.text)).fold(1.0, f64::max);
    let mut size = (0.99 * BOLD.size * (width - GAP) / widest).clamp(BOLD.size, 96.0);
    let depth = |size| {
        let lines = figures.iter().flat_map(|figure| figure.lines(size, width - GAP));
        lines.map(|line| line.middle + line.letters.size / 2.0).fold(0.0, f64::max)
    };
    while size > BOLD.size && depth(size) > 0.9 * height {
        size -= 2.0;
    }
    // The eye puts the middle of a slide above its real one.
    let margin = (0.4 * (height - depth(size))).max(0.0);
    for (position, figure) in figures.iter().enumerate() {
        let left = frame.left + (width * (position % columns) as f64) as i32;
        let top = f64::from(frame.top) + height * (position / columns) as f64 + margin;
        for Line { text, letters, middle } in figure.lines(size, width - GAP) {
            write(area, &text, (left, (top + middle) as i32), HPos::Left, letters)?;
        }
    }
    Ok(())
}

impl KeyFigure {
    /// The lines in the order in which they are read aloud: the name, the value above it, and the details.
    fn lines(&self, size: f64, width: f64) -> Vec<Line> {
        let large = Letters { size, color: self.value.color, ..BOLD };
        let name = Letters { size: (0.35 * size).clamp(15.0, 28.0), ..TEXT };
        let small = Letters { size: (0.85 * name.size).max(14.0), color: SOFT, ..TEXT };
        let mut bottom = 1.25 * size;
        let mut wrap = |text: &str, letters: Letters, lines: &mut Vec<Line>| {
            for (text, letters) in letters.styled_lines(text, width, 3) {
                lines.push(Line { text, letters, middle: bottom + 0.7 * letters.size });
                bottom += 1.4 * letters.size;
            }
        };
        let mut lines = Vec::new();
        wrap(&self.name, name, &mut lines);
        lines.push(Line { text: large.fit(&self.value.text, width), letters: large, middle: size / 2.0 });
        for Label { text, color } in &self.details {
            wrap(text, Letters { color: *color, ..small }, &mut lines);
        }
        lines
    }
}
