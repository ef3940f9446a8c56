//! Lays out the table of failures: one figure in each cell, a bar for the load, and sentences below each row.

use crate::chart::letters::{INK, Letters};
use crate::chart::palette::{BLUE, GRAY, GRID, SHADE};
use crate::chart::paper::{At, Paper};
use crate::chart::rows::positions;
use crate::chart::slide::{BODY, BOLD, Frame, Label, NOTE, TEXT};
use crate::format::terms::capitalized;
use plotters::style::RGBColor;

/// In pixels: the headings, a row without its sentences, a line of those, and the most space that a row gets besides.
const HEADINGS: f64 = 30.0;
const ROW: f64 = 32.0;
const LINE: f64 = 20.0;
const PADDING: f64 = 56.0;
/// In pixels: the widest name, the bar of a load, and the least gap between columns.
const NAMES: f64 = 330.0;
const BAR: f64 = 130.0;
const GAP: f64 = 24.0;
const SENTENCE: Letters = Letters { size: 15.0, ..NOTE };

pub(super) struct Row {
    /// The color of a stripe in the margin.
    pub mark: Option<RGBColor>,
    pub name: String,
    /// Below the `headings`. The last is the load.
    pub cells: [String; 5],
    /// A line below these for the users of each further unit.
    pub further_cells: Vec<[String; 5]>,
    /// Before the failure, and at the peak.
    pub utilization: Option<[f64; 2]>,
    pub sentences: Vec<String>,
    pub miss: Option<Label>,
}

impl Row {
    fn lines(&self) -> Vec<(String, Letters)> {
        let mut lines = SENTENCE.styled_lines(&self.sentences.join(" "), BODY.width() - GAP, 3);
        if let Some(Label { text, color }) = &self.miss {
            lines.extend(Letters { color: *color, ..SENTENCE }.styled_lines(text, BODY.width() - GAP, 3));
        }
        lines
    }

    fn height(&self) -> f64 {
        ROW + LINE * (self.further_cells.len() + self.lines().len()) as f64
    }
}

/// The least height of a table, in pixels.
pub(super) fn height(rows: &[Row]) -> f64 {
    HEADINGS + rows.iter().map(Row::height).sum::<f64>()
}

/// Returns where it ends. A column without figures is left out.
pub(super) fn draw_table(rows: &[Row], headings: [&str; 5], frame: Frame, paper: &mut Paper) -> f64 {
    let [left, right] = [frame.left, frame.right].map(f64::from);
    let headings = headings.map(capitalized);
    let columns = Vec::from_iter((0..headings.len()).filter(|&at| rows.iter().any(|row| !row.cells[at].is_empty())));
    let bar = if rows.iter().any(|row| row.utilization.is_some()) { BAR + 12.0 } else { 0.0 };
    let width = |at: usize| {
        let lines = rows.iter().flat_map(|row| row.further_cells.iter().chain([&row.cells]));
        let cells = lines.map(|cells| TEXT.width(&cells[at]));
        cells.fold(NOTE.width(&headings[at]), f64::max).min(NAMES) + if at + 1 == headings.len() { bar } else { 0.0 }
    };
    let figures: f64 = columns.iter().map(|&at| width(at) + GAP).sum();
    let names = rows.iter().map(|row| BOLD.width(&row.name)).fold(100.0, f64::max).min(frame.width() - figures);
    let gap = GAP + (frame.width() - names - figures) / columns.len().max(1) as f64;
    let padding = ((frame.height() - height(rows)) / rows.len() as f64).clamp(0.0, PADDING);
    let peaks = rows.iter().filter_map(|row| Some(row.utilization?[1])).filter(|peak| peak.is_finite());
    let axis_end = peaks.fold(1.0, f64::max);

    let mut top = f64::from(frame.top) + HEADINGS;
    let write_row = |name: (&str, Letters), cells: &[String; 5], letters: Letters, y: f64, paper: &mut Paper| {
        paper.text(&name.1.name(name.0, names), (left, y), At::Left, name.1);
        let mut x = left + names;
        for &at in &columns {
            x += gap + width(at);
            if at + 1 == cells.len() {
                paper.text(&letters.name(&cells[at], width(at) - bar), (x - width(at), y), At::Left, letters);
            } else {
                paper.text(&cells[at], (x, y), At::Right, letters);
            }
        }
    };
    write_row(("If this fails", NOTE), &headings, NOTE, top - HEADINGS / 2.0, paper);
    for row in rows {
        paper.line(vec![(left, top), (right, top)], 1.0, GRID);
        let mut y = top + (padding + ROW) / 2.0;
        write_row((&row.name, BOLD), &row.cells, TEXT, y, paper);
        if let Some([before, peak]) = row.utilization {
            let x = |share: f64| right - BAR + BAR * (share / axis_end).min(1.0);
            for (share, color) in [(axis_end, SHADE), (peak, BLUE), (before.min(peak), GRAY)] {
                paper.rectangle([x(0.0), x(share)], [y - 8.0, y + 8.0], color);
            }
            paper.line(vec![(x(1.0), y - 12.0), (x(1.0), y + 12.0)], 2.0, INK);
        }
        for cells in &row.further_cells {
            y += LINE;
            write_row(("", BOLD), cells, TEXT, y, paper);
        }
        for (line, (text, letters)) in positions(row.lines()) {
            paper.text(&text, (left + GAP, y + 3.0 + LINE * (line + 1.0)), At::Left, letters);
        }
        let bottom = top + row.height() + padding;
        if let Some(color) = row.mark {
            paper.rectangle([left - 14.0, left - 9.0], [top + 4.0, bottom - 4.0], color);
        }
        top = bottom;
    }
    paper.line(vec![(left, top), (right, top)], 1.0, GRID);
    top
}
