//! A table as text of a given width. Nothing is cut off: prose wraps, and columns that still do not fit continue in
//! another band below, beside a copy of the names of the rows. Figures and the names of rows stay on one line.

use super::{Cell, Ink, Table};
use crate::format::wrap::{longest_word, wrap, wrap_within};
use hadr_core::phrase::length;

/// The spaces between two columns.
const GAP: usize = 2;
/// The indentation of the further lines of a text.
const HANG: usize = 2;
/// A cell that wraps keeps at most so many of its leading spaces.
const MARGIN: usize = 16;
/// No heading is wrapped to fewer columns.
const HEADING: usize = 12;
/// A longer cell in a column of figures is prose.
const LONGEST_FIGURE: usize = 26;

/// A column of phrases gives up its room down to this width before any other wraps.
const PHRASES: usize = 17;

/// The widths down to which cells may wrap.
#[derive(Clone, Copy)]
struct Floor {
    text: usize,
    figure: usize,
    /// Longer words are split.
    word: usize,
    /// A name of a row that is no longer than this does not wrap.
    name: usize,
}

const ONLY_HEADINGS: Floor = Floor { text: usize::MAX, figure: usize::MAX, word: usize::MAX, name: 0 };
const ROOMY: Floor = Floor { text: 24, figure: 18, word: 40, name: 46 };
const TIGHT: Floor = Floor { text: 16, figure: 12, word: 20, name: 46 };
/// Only for a table whose rows could not be told apart in a second band, and for a band of two columns.
const CRAMPED: Floor = Floor { name: 0, ..TIGHT };
/// Only for a table that must stay in one piece.
const NARROW: Floor = Floor { text: 14, ..CRAMPED };
const NARROWEST: Floor = Floor { word: 12, ..NARROW };

/// The index and the width of each column of a band.
type Band = Vec<(usize, usize)>;

impl Table {
    /// Renders the table in lines of at most `width` columns.
    pub fn print(&self, width: usize, color: bool) -> String {
        let bands = self.bands(width);
        let mut text = String::new();
        for (number, band) in (1..).zip(&bands) {
            let mut lines = Vec::from_iter(self.group_line(band, color));
            if self.head.iter().any(|cell| !cell.text.is_empty()) {
                lines.extend(self.lines(&self.head, &self.heading_band(band), width, color));
            }
            for row in &self.rows {
                match &row[..] {
                    [cell] if cell.ink == Ink::Heading || number == bands.len() => {
                        lines.extend(cell.wrapped(width, cell.hang()).iter().map(|line| cell.ink.paint(line, color)));
                    }
                    [_] => {}
                    cells => lines.extend(self.lines(cells, band, width, color)),
                }
            }
            if number > 1 {
                text.push('\n');
            }
            text.extend(lines.iter().map(|line| line.trim_end().to_owned() + "\n"));
        }
        text
    }

    /// Whether it fits if only long cells wrap.
    pub fn fits(&self, width: usize) -> bool {
        self.least_width(&self.shown_columns(), ROOMY) <= width
    }

    /// Empties the `optional` columns in turn, until the others can stand side by side.
    pub fn narrowed(mut self, width: usize, optional: &[usize]) -> Self {
        for &column in optional {
            if self.least_width(&self.shown_columns(), TIGHT) > width {
                self.clear(column);
            }
        }
        self
    }

    fn clear(&mut self, column: usize) {
        for cell in self.rows.iter_mut().filter_map(|row| row.get_mut(column)) {
            *cell = Cell::default();
        }
    }

    /// The column with the names of the rows. A first column without a heading has only their verdicts.
    fn names(&self) -> usize {
        usize::from(self.head[0].text.is_empty())
    }

    fn bands(&self, width: usize) -> Vec<Band> {
        let floor = match self.names() {
            _ if self.is_one_piece => NARROWEST,
            0 => TIGHT,
            _ => CRAMPED,
        };
        if self.least_width(&self.shown_columns(), floor) <= width {
            return vec![self.band(&self.shown_columns(), width)];
        }
        let mut bands = Vec::new();
        let mut columns = Vec::new();
        for column in self.shown_columns() {
            columns.push(column);
            if columns.len() > self.names() + 2 && self.least_width(&columns, ROOMY) > width {
                bands.push(self.band(&columns[..columns.len() - 1], width));
                columns = Vec::from_iter((0..=self.names()).chain([column]));
            }
        }
        bands.push(self.band(&columns, width));
        bands
    }

    /// If the first column has no heading, that of the second names the table and begins at the margin.
    fn heading_band(&self, band: &Band) -> Band {
        match &band[..] {
            [(0, first), (1, second), others @ ..] if self.head[0].text.is_empty() => {
                [&[(1, first + GAP + second)], others].concat()
            }
            _ => band.clone(),
        }
    }

    /// Narrows the widest column that is above its floor until all fit, and lowers the floors only if it must.
    fn band(&self, columns: &[usize], width: usize) -> Band {
        let natural = |at: usize| self.cells_of(at).chain([&self.head[at]]).map(|cell| length(&cell.text)).max();
        let mut widths: Vec<usize> = columns.iter().map(|&at| natural(at).unwrap_or(0)).collect();
        if let Some(position) = columns.iter().position(|&at| self.has_phrases(at)) {
            let excess = line_width(widths.iter().copied()).saturating_sub(width);
            widths[position] = widths[position].saturating_sub(excess).max(PHRASES.min(widths[position]));
        }
        let last_floors: &[Floor] = if self.is_one_piece { &[NARROW, NARROWEST] } else { &[] };
        for floor in [ONLY_HEADINGS, ROOMY, TIGHT, CRAMPED].into_iter().chain(last_floors.iter().copied()) {
            if line_width(widths.iter().copied()) <= width {
                break;
            }
            let least: Vec<usize> = columns.iter().map(|&at| self.narrowest(at, floor)).collect();
            while line_width(widths.iter().copied()) > width {
                let yielding = (0..widths.len()).filter(|&at| widths[at] > least[at]);
                let Some(widest) = yielding.max_by_key(|&at| widths[at]) else { break };
                widths[widest] -= 1;
            }
        }
        let mut band: Band = columns.iter().copied().zip(widths).filter(|(_, width)| *width > 0).collect();
        if self.is_one_piece {
            self.share_spare_room(&mut band, width);
        }
        band
    }

    /// Wrapped cells seldom fill their column. This gives what they leave to the column of phrases.
    fn share_spare_room(&self, band: &mut Band, width: usize) {
        for (at, room) in band.iter_mut().filter(|(at, _)| self.is_text(*at) && !self.has_phrases(*at)) {
            let cells = self.cells_of(*at).chain([&self.head[*at]]);
            let longest = cells.flat_map(|cell| cell.wrapped(*room, HANG)).map(|text| length(&text)).max();
            *room = longest.unwrap_or(*room).max(self.narrowest(*at, NARROW)).min(*room);
        }
        let spare = width.saturating_sub(line_width(band.iter().map(|(_, room)| *room)));
        if let Some((at, room)) = band.iter_mut().find(|(at, _)| self.has_phrases(*at)) {
            let longest = self.cells_of(*at).map(|cell| length(&cell.text)).max().unwrap_or(0);
            *room = longest.clamp(*room, *room + spare);
        }
    }

    fn has_phrases(&self, column: usize) -> bool {
        self.cells_of(column).any(|cell| !cell.phrases.is_empty())
    }

    fn least_width(&self, columns: &[usize], floor: Floor) -> usize {
        line_width(columns.iter().map(|&at| self.narrowest(at, floor)))
    }

    fn narrowest(&self, column: usize, floor: Floor) -> usize {
        let (limit, hang) = if self.is_text(column) { (floor.text, HANG) } else { (floor.figure, 0) };
        let narrowest = |cell: &Cell, limit: usize| {
            let word = cell.margin().min(MARGIN) + hang + longest_word(&cell.text).min(floor.word);
            length(&cell.text).min(limit.max(word))
        };
        // The first heading names the table.
        let heading = narrowest(&self.head[column], if column == 0 { limit } else { HEADING });
        let unbroken = match column {
            _ if column == self.names() && !self.is_one_piece => floor.name,
            _ if self.is_text(column) => 0,
            _ => LONGEST_FIGURE,
        };
        let least = |cell: &Cell| narrowest(cell, if length(&cell.text) <= unbroken { unbroken } else { limit });
        self.cells_of(column).map(least).fold(heading, usize::max)
    }

    /// If phrases are short of room, the last column ends at the margin in each row, and leaves them what it does not need.
    fn with_room_for_phrases(&self, cells: &[Cell], band: &Band) -> Band {
        let mut band = band.clone();
        if let [.., (at, room), (last, last_room)] = &mut band[..]
            && self.has_phrases(*at)
            && self.cells_of(*at).any(|cell| length(&cell.text) > *room)
            && let Some(cell) = cells.get(*last)
        {
            let both = *room + *last_room;
            let needed = length(&cell.text);
            let first_phrase = cells[*at].phrases.first().map_or(0, |phrase| length(phrase) + 1);
            if needed <= *last_room || needed + first_phrase <= both {
                [*room, *last_room] = [both - needed, needed];
            }
        }
        band
    }

    /// The lines of one row, of at most `whole` columns.
    fn lines(&self, cells: &[Cell], band: &Band, whole: usize, color: bool) -> Vec<String> {
        let band = &self.with_room_for_phrases(cells, band);
        let wrapped = |at: usize, width| cells[at].wrapped(width, if self.is_text(at) { HANG } else { 0 });
        let mut lines = vec![String::new()];
        let mut start = 0;
        for (position, &(at, width)) in band.iter().enumerate() {
            let Some(cell) = cells.get(at) else { break };
            let texts = if cell.phrases.is_empty() {
                wrapped(at, width)
            } else {
                let to_right = band[position + 1..]
                    .iter()
                    .filter(|(at, _)| cells.get(*at).is_some_and(|cell| !cell.text.is_empty()));
                let narrow_lines = to_right.map(|&(at, width)| wrapped(at, width).len()).max().unwrap_or(0);
                cell.phrase_lines(&|line| {
                    if line < narrow_lines { width } else { whole.saturating_sub(start).max(width) }
                })
            };
            for (number, text) in texts.iter().enumerate() {
                if number == lines.len() {
                    lines.push(" ".repeat(start));
                }
                let space = " ".repeat(width.saturating_sub(length(text)));
                let text = cell.ink.paint(text, color);
                lines[number] += &if self.is_text(at) { text + &space } else { space + &text };
            }
            for (number, line) in lines.iter_mut().enumerate() {
                *line += &" ".repeat(if number < texts.len() { GAP } else { width + GAP });
            }
            start += width + GAP;
        }
        lines
    }

    /// The heading of the group between rules, ending where its last column does.
    fn group_line(&self, band: &Band, color: bool) -> Option<String> {
        let (columns, heading) = self.group.as_ref()?;
        let last = band.iter().rposition(|(at, _)| columns.contains(at))?;
        let span = line_width(band.iter().filter(|(at, _)| columns.contains(at)).map(|(_, width)| *width));
        let text =
            if span >= heading.len() + 4 { format!("{:─^span$}", format!(" {heading} ")) } else { (*heading).into() };
        let indent = line_width(band[..=last].iter().map(|(_, width)| *width)).saturating_sub(length(&text));
        Some(" ".repeat(indent) + &Ink::Faint.paint(&text, color))
    }
}

impl Cell {
    /// The number of its leading spaces, of which the first can hold a mark.
    fn margin(&self) -> usize {
        let text = self.text.strip_prefix("! ").unwrap_or(&self.text);
        self.text.len() - text.trim_start_matches(' ').len()
    }

    /// Of a row that spans all columns. One that is indented below another row is a paragraph already.
    fn hang(&self) -> usize {
        if self.margin() > HANG { 0 } else { HANG }
    }

    /// `room` gives the width of each line.
    fn phrase_lines(&self, room: &dyn Fn(usize) -> usize) -> Vec<String> {
        let mut lines: Vec<String> = Vec::new();
        for (number, phrase) in (1..).zip(&self.phrases) {
            let phrase = if number < self.phrases.len() { format!("{phrase};") } else { phrase.clone() };
            let first = lines.len();
            match lines.last_mut() {
                Some(last) if length(last) + 1 + length(&phrase) <= room(first - 1) => *last += &format!(" {phrase}"),
                _ => lines.extend(wrap_within(&phrase, &|line| room(first + line), HANG)),
            }
        }
        lines
    }

    /// Every line keeps the margin.
    fn wrapped(&self, width: usize, hang: usize) -> Vec<String> {
        if length(&self.text) <= width {
            return vec![self.text.clone()];
        }
        let margin = self.margin().min(MARGIN);
        let room = width.saturating_sub(margin);
        let text = &self.text[self.margin()..];
        let mut lines = wrap(text, room, hang);
        // Two clauses read best with one on each line.
        if let Some((first, second)) = text.split_once("; ")
            && lines.len() == 2
            && length(first) < room
            && hang + length(second) <= room
        {
            lines = vec![format!("{first};"), " ".repeat(hang) + second];
        }
        let start = |number: usize| if number == 0 { self.text[..margin].into() } else { " ".repeat(margin) };
        lines.iter().enumerate().map(|(number, line)| start(number) + line).collect()
    }
}

fn line_width(columns: impl Iterator<Item = usize>) -> usize {
    columns.filter(|width| *width > 0).map(|width| width + GAP).sum::<usize>().saturating_sub(GAP)
}
