//! Renders a table as text of a given width, without cutting anything off.
//!
//! Prose wraps, whereas figures and the names of rows stay on one line if possible. A band is a set of columns that
//! stand side by side. If the columns do not fit in one band, they continue in another band below, which repeats the
//! names of the rows. A [`Floor`] says how narrow wrapping may make a column.

use super::{Cell, ColumnGroup, Ink, Table};
use crate::format::wrap::{longest_word, wrap};
use hadr_core::phrase::length;

/// The spaces between two columns.
const GAP: usize = 2;
/// The indentation of the further lines of a text.
const HANG: usize = 2;
/// A cell that wraps keeps at most this many of its leading spaces.
const MARGIN: usize = 16;
/// The least width to which a heading is wrapped.
const HEADING: usize = 12;
/// The greatest length of a figure. A longer cell in a column of figures counts as prose, and may wrap.
const LONGEST_FIGURE: usize = 26;

/// The widths down to which cells may wrap. A table tries [`ONLY_HEADINGS`], [`ROOMY`], [`TIGHT`] and [`CRAMPED`] in
/// turn, until it fits.
#[derive(Clone, Copy)]
struct Floor {
    /// The least width of a cell of text.
    text: usize,
    /// The least width of a cell of prose in a column of figures.
    figure: usize,
    /// The greatest length of a word that is never split.
    word: usize,
    /// The greatest length of a row's name that is never wrapped.
    name: usize,
}

const ONLY_HEADINGS: Floor = Floor { text: usize::MAX, figure: usize::MAX, word: usize::MAX, name: 0 };
const ROOMY: Floor = Floor { text: 24, figure: 18, word: 40, name: 46 };
const TIGHT: Floor = Floor { text: 16, figure: 12, word: 20, name: 46 };
/// The last resort. It is only for a table whose rows could not be told apart in a second band, and for a band of two
/// columns.
const CRAMPED: Floor = Floor { name: 0, ..TIGHT };

/// A column of a band, with the width at which it is printed.
#[derive(Clone, Copy)]
struct SizedColumn {
    /// The index of the column in the table.
    index: usize,
    width: usize,
}

impl Table {
    /// Renders the table in lines of at most `width` columns.
    pub fn print(&self, width: usize, color: bool) -> String {
        let unwrapped = self.unwrapped_band(width);
        let bands = match &unwrapped {
            Some(band) => vec![band.clone()],
            None => self.bands(width),
        };
        let lines_of = |cells: &[Cell], band: &[SizedColumn]| match unwrapped {
            Some(_) => self.overhanging_lines(cells, band, width, color),
            None => self.lines(cells, band, color),
        };
        let mut text = String::new();
        for (number, band) in (1..).zip(&bands) {
            let mut lines = Vec::from_iter(self.group_line(band, color));
            if self.head.iter().any(|cell| !cell.text.is_empty()) {
                lines.extend(lines_of(&self.head, &self.heading_band(band)));
            }
            let is_last = number == bands.len();
            for row in &self.rows {
                // Of the rows that span all columns, headings appear in every band, and notes only in the last.
                match &row.cells[..] {
                    [cell] if cell.ink == Ink::Heading || is_last => lines.extend(cell.paragraph(width, color)),
                    [_] => {}
                    cells => lines.extend(lines_of(cells, band)),
                }
                if is_last && !row.remark.is_empty() {
                    lines.extend(Cell::from(format!("    {}", row.remark)).paragraph(width, color));
                }
            }
            if number > 1 {
                text.push('\n');
            }
            text.extend(lines.iter().map(|line| line.trim_end().to_owned() + "\n"));
        }
        text
    }

    /// Whether the table fits the width if only long cells wrap.
    pub fn fits(&self, width: usize) -> bool {
        self.least_width(&self.shown_columns(), ROOMY) <= width
    }

    /// Whether the table fits the width if only its headings wrap.
    pub fn fits_without_wrapping(&self, width: usize) -> bool {
        self.least_width(&self.shown_columns(), ONLY_HEADINGS) <= width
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

    /// Whether all columns can stand side by side, so that the rows are not repeated in a second band.
    pub fn is_one_band(&self, width: usize) -> bool {
        let floor = if self.name_column() == 0 { TIGHT } else { CRAMPED };
        self.least_width(&self.shown_columns(), floor) <= width
    }

    /// Empties a column, which is then not shown.
    pub fn clear(&mut self, column: usize) {
        for cell in self.rows.iter_mut().filter_map(|row| row.cells.get_mut(column)) {
            *cell = Cell::default();
        }
    }

    /// Returns the index of the column with the names of the rows. That is the second column if the first has no
    /// heading, since the first then holds only verdicts.
    fn name_column(&self) -> usize {
        if self.head[0].text.is_empty() { 1 } else { 0 }
    }

    /// Returns the width at which nothing in a column wraps.
    fn natural_width(&self, column: usize) -> usize {
        self.cells_of(column).chain([&self.head[column]]).map(|cell| length(&cell.text)).max().unwrap_or(0)
    }

    /// Lays out an unwrapped table, whose names get the room that the figures leave. Returns `None` if the table may
    /// wrap, or if even its figures do not fit.
    fn unwrapped_band(&self, width: usize) -> Option<Vec<SizedColumn>> {
        if !self.is_unwrapped {
            return None;
        }
        let natural = |index| SizedColumn { index, width: self.natural_width(index) };
        let mut band: Vec<SizedColumn> = self.shown_columns().into_iter().map(natural).collect();
        let room = width.checked_sub(band_width(&band[1..]) + GAP)?;
        band[0].width = room.min(band[0].width);
        Some(band)
    }

    /// Divides the columns into bands that each fit the width. Every band begins with the names of the rows.
    fn bands(&self, width: usize) -> Vec<Vec<SizedColumn>> {
        if self.is_one_band(width) {
            return vec![self.band(&self.shown_columns(), width)];
        }
        let mut bands = Vec::new();
        let mut columns = Vec::new();
        for column in self.shown_columns() {
            columns.push(column);
            // A band keeps at least one column besides the names, even if that column does not fit.
            let can_split = columns.len() > self.name_column() + 2;
            if can_split && self.least_width(&columns, ROOMY) > width {
                // End the band before this column, which begins the next band.
                bands.push(self.band(&columns[..columns.len() - 1], width));
                columns = Vec::from_iter((0..=self.name_column()).chain([column]));
            }
        }
        bands.push(self.band(&columns, width));
        bands
    }

    /// Returns the band for the line of headings. If the first column has no heading, the second heading is the title
    /// of the table, and spans both columns.
    fn heading_band(&self, band: &[SizedColumn]) -> Vec<SizedColumn> {
        match band {
            [first, second, others @ ..] if first.index == 0 && second.index == 1 && self.head[0].text.is_empty() => {
                [&[SizedColumn { index: 1, width: first.width + GAP + second.width }], others].concat()
            }
            _ => band.to_vec(),
        }
    }

    /// Chooses the widths of these columns. It keeps narrowing the widest column that is above its floor, until all
    /// fit. If they still do not fit, it continues with the next lower floor.
    fn band(&self, columns: &[usize], width: usize) -> Vec<SizedColumn> {
        let mut widths: Vec<usize> = columns.iter().map(|&at| self.natural_width(at)).collect();
        for floor in [ONLY_HEADINGS, ROOMY, TIGHT, CRAMPED] {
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
        let sized = columns.iter().zip(widths).map(|(&index, width)| SizedColumn { index, width });
        sized.filter(|column| column.width > 0).collect()
    }

    /// Returns the width of a line if each of these columns wraps down to the floor.
    fn least_width(&self, columns: &[usize], floor: Floor) -> usize {
        line_width(columns.iter().map(|&at| self.narrowest(at, floor)))
    }

    /// Returns the least width to which a column may wrap.
    fn narrowest(&self, column: usize, floor: Floor) -> usize {
        let (limit, hang) = if self.is_text(column) { (floor.text, HANG) } else { (floor.figure, 0) };
        // A cell needs room for its longest word, and never more room than its whole text.
        let width_needed = |cell: &Cell, limit: usize| {
            let word = cell.margin().min(MARGIN) + hang + longest_word(&cell.text).min(floor.word);
            length(&cell.text).min(limit.max(word))
        };
        // The first heading is the title of the table, so it wraps no further than the cells below it.
        let heading = width_needed(&self.head[column], if column == 0 { limit } else { HEADING });
        // A cell up to this length stays on one line.
        let unbroken = match column {
            _ if column == self.name_column() => floor.name,
            _ if self.is_text(column) => 0,
            _ => LONGEST_FIGURE,
        };
        let least = |cell: &Cell| width_needed(cell, if length(&cell.text) <= unbroken { unbroken } else { limit });
        self.cells_of(column).map(least).fold(heading, usize::max)
    }

    /// Renders a row of an [unwrapped band](Self::unwrapped_band). The row's name may reach into the blank space before
    /// its first figure. A name that is longer still gets a line of its own.
    fn overhanging_lines(&self, cells: &[Cell], band: &[SizedColumn], width: usize, color: bool) -> Vec<String> {
        let line = " ".repeat(band[0].width + GAP) + &self.lines(cells, &band[1..], color).concat();
        let name = &cells[0];
        let blank = line.len() - line.trim_start().len();
        if length(&name.text) + GAP <= blank {
            return vec![name.ink.paint(&name.text, color) + &line[length(&name.text)..]];
        }
        let mut lines = name.paragraph(width, color);
        if !line.trim().is_empty() {
            lines.push(line);
        }
        lines
    }

    /// Renders one row, with as many lines as its longest cell wraps to.
    fn lines(&self, cells: &[Cell], band: &[SizedColumn], color: bool) -> Vec<String> {
        let mut lines = vec![String::new()];
        let mut start = 0;
        for &SizedColumn { index: at, width } in band {
            let Some(cell) = cells.get(at) else { break };
            let texts = cell.wrapped(width, if self.is_text(at) { HANG } else { 0 });
            for (number, text) in texts.iter().enumerate() {
                if number == lines.len() {
                    lines.push(" ".repeat(start));
                }
                let space = " ".repeat(width.saturating_sub(length(text)));
                let text = cell.ink.paint(text, color);
                lines[number] += &if self.is_text(at) { text + &space } else { space + &text };
            }
            // Pad every line to the start of the next column, including the lines on which this cell has no text.
            for (number, line) in lines.iter_mut().enumerate() {
                *line += &" ".repeat(if number < texts.len() { GAP } else { width + GAP });
            }
            start += width + GAP;
        }
        lines
    }

    /// Renders the heading of the group of columns between rules. It ends where the group's last column does.
    fn group_line(&self, band: &[SizedColumn], color: bool) -> Option<String> {
        let ColumnGroup { columns, heading } = self.group.as_ref()?;
        let last = band.iter().rposition(|column| columns.contains(&column.index))?;
        let span = line_width(band.iter().filter(|column| columns.contains(&column.index)).map(|column| column.width));
        let text =
            if span >= heading.len() + 4 { format!("{:─^span$}", format!(" {heading} ")) } else { (*heading).into() };
        let indent = band_width(&band[..=last]).saturating_sub(length(&text));
        Some(" ".repeat(indent) + &Ink::Faint.paint(&text, color))
    }
}

impl Cell {
    /// Returns the width of the cell's indentation, which may begin with the mark `!`.
    fn margin(&self) -> usize {
        let text = self.text.trim_prefix("! ");
        self.text.len() - text.trim_start_matches(' ').len()
    }

    /// Renders the cell across the whole table. A deeply indented cell gets no hanging indent on top of that.
    fn paragraph(&self, width: usize, color: bool) -> Vec<String> {
        let hang = if self.margin() > HANG { 0 } else { HANG };
        self.wrapped(width, hang).iter().map(|line| self.ink.paint(line, color)).collect()
    }

    /// Wraps the text to a width. Every line keeps the margin.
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

fn band_width(band: &[SizedColumn]) -> usize {
    line_width(band.iter().map(|column| column.width))
}

/// Adds up the widths of columns and of the gaps between them.
fn line_width(columns: impl Iterator<Item = usize>) -> usize {
    columns.filter(|width| *width > 0).map(|width| width + GAP).sum::<usize>().saturating_sub(GAP)
}
