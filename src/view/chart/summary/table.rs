//! Lays out the rows of a list's summary. Each bar is a multiple of its own target, so all targets line up.

use super::cells::{Cell, Row};
use crate::chart::letters::{INK, Letters, SOFT, TEN_POINTS};
use crate::chart::palette::{AMBER, GRAY, GRID, OCHER};
use crate::chart::paper::{At, Paper};
use crate::chart::rows::positions;
use crate::chart::slide::{BOLD, Frame, NOTE, TEXT};
use crate::chart::topology::style::Span;
use plotters::style::WHITE;

/// In pixels: the headings, the highest row, and the lowest that has room for an owner and a reason.
const HEADINGS: f64 = 32.0;
const HIGHEST: f64 = 66.0;
const ROOMY: f64 = 44.0;
/// In pixels: the widest name, the widest tier or site, and the gap between columns.
const NAMES: f64 = 270.0;
const DETAILS: f64 = 120.0;
const GAP: f64 = 18.0;
/// A bar beyond so many times its target is broken.
const LONGEST: f64 = 5.0;
const HEADING: Letters = Letters { size: 15.0, color: SOFT, ..BOLD };
const NAME: Letters = Letters { size: 17.0, ..BOLD };

/// A column of text after the names.
struct Detail {
    heading: &'static str,
    text: fn(&Row) -> &str,
}

const DETAIL_COLUMNS: [Detail; 2] =
    [Detail { heading: "Tier", text: |row| &row.tier }, Detail { heading: "Site lost", text: |row| &row.site }];

/// Returns where it ends. A column without entries is left out.
pub(super) fn draw(rows: &[Row], frame: Frame, paper: &mut Paper) -> i32 {
    if rows.is_empty() {
        return frame.top;
    }
    let [left, right] = [frame.left, frame.right].map(f64::from);
    let top = f64::from(frame.top) + HEADINGS;
    let height = ((frame.height() - HEADINGS) / rows.len() as f64).min(HIGHEST);
    let heading = |text: &str, x: f64, paper: &mut Paper| paper.text(text, (x, top - 16.0), At::Left, HEADING);

    let widths = rows.iter().map(|row| NAME.width(&row.name).max(NOTE.width(&row.owner)));
    let names = widths.fold(HEADING.width("Application"), f64::max).min(NAMES);
    heading("Application", left, paper);
    let mut x = left + names + GAP;
    let mut details = Vec::new();
    for column in DETAIL_COLUMNS.iter().filter(|column| rows.iter().any(|row| !(column.text)(row).is_empty())) {
        let widths = rows.iter().map(|row| TEXT.width((column.text)(row)));
        let width = widths.fold(HEADING.width(column.heading), f64::max).min(DETAILS);
        heading(column.heading, x, paper);
        details.push((column, Span::new(x, width)));
        x += width + GAP;
    }
    let measures = Vec::from_iter((0..2_usize).filter(|&at| rows.iter().any(|row| row.cells[at].is_some())));
    let width = (right - x + GAP) / measures.len().max(1) as f64;
    let column = |number: f64| Span::new(x + width * number, width - GAP);
    for (number, &at) in positions(&measures) {
        heading(["Back after", "Data lost"][at], column(number).from, paper);
    }

    for (number, row) in positions(rows) {
        let y = Span::new(top + height * number, height);
        paper.line(vec![(left, y.from), (right, y.from)], 1.0, GRID);
        let mut lines = NAME.shrunk_lines(&row.name, names, height);
        if height >= ROOMY && lines.len() == 1 {
            lines.extend(NOTE.shrunk_lines(&row.owner, names, 0.0));
        }
        paper.lines(&lines, (left, y.middle()), At::Left, (height / lines.len().max(1) as f64 - 1.0).min(20.0));
        for (column, x) in &details {
            paper.lines(
                &TEXT.shrunk_lines((column.text)(row), x.length(), height),
                (x.from, y.middle()),
                At::Left,
                15.0,
            );
        }
        for (number, &at) in positions(&measures) {
            if let Some(cell) = &row.cells[at] {
                draw_cell(cell, column(number), y, paper);
            }
        }
    }
    let bottom = top + height * rows.len() as f64;
    paper.line(vec![(left, bottom), (right, bottom)], 1.0, GRID);
    bottom as i32
}

fn draw_cell(cell: &Cell, x: Span, y: Span, paper: &mut Paper) {
    /// In pixels: the room that the longest bar leaves for its label.
    const LABEL: f64 = 250.0;
    let unit = (x.length() - LABEL).max(0.25 * x.length()) / LONGEST;
    let half = (0.28 * y.length()).min(12.0);
    let [top, bottom] = [y.middle() - half, y.middle() + half];
    let mut end = x.from + unit;
    if let Some(used) = cell.used {
        let right = x.from + unit * used.min(LONGEST);
        if used > 0.0 {
            let fill = cell.color.map_or(GRAY, |color| if color == OCHER { AMBER } else { color });
            paper.rectangle([x.from, right.max(x.from + 3.0)], [top, bottom], fill);
        }
        for gap in [right - 20.0, right - 10.0].into_iter().filter(|_| used > LONGEST) {
            paper.rectangle([gap, gap + 4.0], [top, bottom], WHITE);
        }
        paper.line(vec![(end, top - 4.0), (end, bottom + 4.0)], 3.0, INK);
        end = end.max(right);
    }
    let room = x.to - end - 10.0;
    let letters = Letters { bold: cell.color.is_some(), color: cell.color.unwrap_or(SOFT), ..TEXT };
    let is_one_line = Letters { size: TEN_POINTS, ..letters }.width(&cell.text) <= room;
    let mut lines = letters.shrunk_lines(&cell.text, room, if is_one_line { 0.0 } else { y.length() });
    // A reason is prose, and is left out unless it fits whole.
    let reason = NOTE.styled_lines(&cell.reason, room, usize::MAX);
    if y.length() >= ROOMY && 17.0 * (lines.len() + reason.len()) as f64 <= y.length() - 6.0 {
        lines.extend(reason);
    }
    paper.lines(&lines, (end + 10.0, y.middle()), At::Left, (y.length() / lines.len() as f64 - 1.0).min(18.0));
}
