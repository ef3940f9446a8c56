//! The header and the rows of one table.

use super::columns::{Choices, Columns, is_time, named};
use super::mistakes::Mistakes;
use super::remarks::{is_none, is_unknown};
use super::roles::Role;
use super::values::Cell;
use crate::cells::date_words::is_total_label;
use crate::cells::headings::{position, words};
use crate::import::warnings::Warnings;
use crate::tabular::{Candidate, File, cell, find_header, without_header};
use csv::StringRecord;
use hadr_core::phrase::{instead, quote};
use std::collections::BTreeSet;

const MAX_ROWS: usize = 10_000;
pub(super) const TOTALS: [&str; 7] = ["total", "totals", "subtotal", "grandtotal", "sum", "summe", "gesamt"];
pub(super) const LEFT_OUT: &str = "totals and notes were left out";

pub(in crate::import) struct Sheet<'t> {
    pub file: File<'t>,
    pub(super) header: Vec<String>,
    /// The byte offset of the header.
    pub(super) at: usize,
    pub(super) columns: Columns,
    pub(super) rows: Vec<Row>,
    /// The tier that its title states, if no column does.
    pub(super) tier: Option<u32>,
    pub(super) has_header: bool,
    /// Whether its protections are descriptions, of which some may not be understood.
    pub(super) has_descriptions: bool,
    separator: u8,
}

pub(super) struct Row {
    pub cells: StringRecord,
    /// Its byte offset in the file.
    pub at: usize,
    /// Whether its sizes have been replaced by the sums for all servers of its application.
    pub has_sums: bool,
    /// The cells that may be misread.
    pub suspects: Vec<Suspect>,
}

/// A cell that may not mean what is read from it.
#[derive(Clone, PartialEq)]
pub(super) struct Suspect {
    pub role: Role,
    /// A clause that names the cell.
    pub doubt: String,
}

impl Suspect {
    pub fn misread(role: Role, place: &str) -> Self {
        Self { role, doubt: format!("the list may be misread in {place}") }
    }
}

impl Row {
    pub fn set(&mut self, column: usize, text: &str) {
        let width = self.cells.len().max(column + 1);
        self.cells =
            (0..width).map(|at| if at == column { text } else { self.cells.get(at).unwrap_or_default() }).collect();
    }
}

/// A row whose names have the necessary roles.
#[derive(Clone)]
pub(super) struct Header<'t> {
    pub file: File<'t>,
    pub columns: Columns,
    pub row: Candidate,
    is_only_input: bool,
}

impl<'t> Header<'t> {
    /// Of the rows with the most roles, the first. A later one can be data, such as `client,server`.
    pub fn find(file: File<'t>, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let find = |names: &[String]| Columns::find(names, choices, is_only_input);
        let search = |text| {
            let row = find_header(File { text, ..file }, &|names| find(names).map(|columns| columns.score()))?;
            Some(Self { file, columns: find(&row.names)?, row, is_only_input })
        };
        let upward = std::iter::successors(search(file.text), |header| search(&file.text[..header.row.layout.header]));
        let best = upward.max_by_key(|header| header.columns.score().stated);
        if best.is_some() || !choices.has_positions() {
            return best;
        }
        let row = without_header(file);
        Some(Self { file, columns: find(&row.names)?, row, is_only_input })
    }

    /// A header with a target, below which exactly one other column can hold the names.
    pub fn infer(file: File<'t>, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let find = |names: &[String]| Columns::without_names(names, choices);
        let row = find_header(file, &|names| find(names).map(|columns| columns.score()))?;
        let mut columns = find(&row.names)?;
        let mut with_words = BTreeSet::new();
        let mut note = |cells: &StringRecord, at| {
            for (column, heading) in row.names.iter().enumerate().filter(|(column, _)| !columns.is_read(*column)) {
                let text = cell(cells, column);
                if text.contains(char::is_alphabetic) && !is_time(text, heading) && !file.is_banner(at) {
                    with_words.insert(column);
                }
            }
            Ok(true)
        };
        row.layout.rows(file, row.layout.body, &mut note).ok()?;
        columns.add(Role::Name, with_words.pop_first()?);
        with_words.is_empty().then_some(Self { file, columns, row, is_only_input })
    }
}

impl<'t> Sheet<'t> {
    pub(super) fn read(header: Header<'t>, choices: &Choices, warnings: &mut Warnings) -> Result<Self, Mistakes> {
        let Header { file, columns, row: Candidate { layout, names, .. }, is_only_input } = header;
        // A target without a value becomes an untested objective.
        let needs_value = |column: &usize| columns.role_of(*column).is_some_and(|role| !role.is_target());
        let with_values: Vec<usize> = (0..names.len()).filter(needs_value).collect();
        file.check_formulas(layout.header, columns.first(Role::Name).as_slice(), &|_| true)?;
        columns.check_unique(&names, &file.locate(layout.header), choices.hints)?;
        let mut sheet = Self {
            file,
            header: names,
            at: layout.header,
            columns,
            rows: Vec::new(),
            tier: None,
            has_header: layout.has_header(),
            has_descriptions: false,
            separator: layout.separator,
        };
        layout.rows(file, 0, &mut |cells, at| {
            let texts = || (0..cells.len()).map(|column| cell(cells, column));
            if texts().eq(&sheet.header) {
                return Ok(true);
            }
            // A header of two rows has its first names merged over both.
            let is_upper_half = file.is_sheet() && file.line(at) + 1 == file.line(layout.header);
            let is_below_like_header =
                at > layout.header && sheet.header.first().is_some_and(|first| first == cell(cells, 0));
            let is_header = || {
                let names: Vec<String> = texts().map(String::from).collect();
                Columns::find(&names, choices, is_only_input).is_some_and(|other| other.is_list)
            };
            // A sheet may begin with an empty column, and then any row begins like the header.
            let is_suspect = is_below_like_header && !(file.is_sheet() && cells.iter().any(is_number));
            if (at < layout.header && !is_upper_half || is_suspect) && is_header() {
                return Err(format!(
                    "{}: this is the header of another table: save each as a file of its own",
                    file.locate(at)
                ));
            } else if at < layout.header {
                warnings.add("lines above the header were left out", &file.locate(at));
            } else {
                sheet
                    .add(Row { cells: cells.clone(), at, has_sums: false, suspects: Vec::new() }, warnings)
                    .map_err(|problem| format!("{}: {problem}", file.locate(at)))?;
            }
            Ok(true)
        })?;
        let lines: BTreeSet<usize> =
            sheet.rows.iter().filter(|_| file.is_sheet()).map(|row| file.line(row.at)).collect();
        file.check_formulas(layout.header, &with_values, &|line| lines.contains(&line))?;
        if sheet.rows.is_empty() {
            let place = file.locate(layout.header);
            return Err(format!("{place}: no row follows this header: check that the export is complete").into());
        }
        Ok(sheet)
    }

    pub fn is_list(&self) -> bool {
        self.columns.is_list
    }

    /// Empty if there is no such column.
    pub(super) fn text<'r>(&self, row: &'r Row, role: Role) -> &'r str {
        self.columns.first(role).map_or("", |column| cell(&row.cells, column))
    }

    /// None if there is no such column, or the cell states no value.
    pub(super) fn cell<'r>(&'r self, row: &'r Row, role: Role) -> Option<Cell<'r>> {
        let heading = &self.header[self.columns.first(role)?];
        let text = self.text(row, role);
        let cell = Cell { text, heading, is_comma_separated: self.separator == b',', doubts: Vec::new() };
        (!is_none(text) && !is_unknown(text)).then_some(cell)
    }

    /// `problem` completes a sentence about the cell, whose column must exist.
    pub(super) fn suspect(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        let column = self.columns.first(role).expect("the cell has been read");
        let text = cell(&row.cells, column);
        let text = if text.is_empty() { "the empty cell".into() } else { quote(text) };
        let place = self.file.locate_cell(row.at, Some(column));
        Suspect { role, doubt: format!("{text} under {} ({place}) {problem}", quote(&self.header[column])) }
    }

    /// Records a mistake in the cell of a column, or else in the row.
    pub(super) fn report(
        &self,
        mistakes: &mut Mistakes,
        (row, column): (&Row, Option<usize>),
        describe: impl FnOnce() -> String,
    ) {
        mistakes.add(|| format!("{}: {}", self.file.locate_cell(row.at, column), describe()));
    }

    fn add(&mut self, row: Row, warnings: &mut Warnings) -> Result<(), &'static str> {
        let filled = || (0..row.cells.len()).filter(|column| !cell(&row.cells, *column).is_empty());
        let name = self.text(&row, Role::Name);
        // `tidy` knows a `Total tier 1` by its sums, but only if they are calculated.
        let mut flags = (0..self.header.len()).flat_map(|column| self.file.flags(row.at, column));
        let is_uncalculated_total = flags.any(|flag| flag.is_uncalculated()) && is_total_label(name);
        let is_total = self.is_list() && (is_uncalculated_total || TOTALS.contains(&&*words(name).concat()));
        let is_note = row.cells.len() == 1 && name.starts_with(['#', '`']) || self.file.is_banner(row.at);
        if is_total || is_note || !filled().any(|column| self.columns.is_read(column)) {
            warnings.add(LEFT_OUT, format!("{} {name}", self.file.locate(row.at)).trim_end());
        } else if filled().any(|column| column >= self.header.len()) {
            return Err("the row has more cells than the header: put a cell that holds the separator in double quotes");
        } else if name.is_empty() {
            return Err("the row has no name: fill it in, also where cells are merged, or delete the row");
        } else if self.rows.len() == MAX_ROWS {
            return Err("the table has more than 10,000 rows: remove repeated rows, or import a part");
        } else {
            self.rows.push(row);
        }
        Ok(())
    }
}

fn is_number(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

/// Each `--column` must name a column of some table.
pub(in crate::import) fn check_choices(choices: &Choices, sheets: &[Sheet]) -> Result<(), String> {
    let names: Vec<String> = sheets.iter().flat_map(|sheet| &sheet.header).cloned().collect();
    let Some((_, name)) = choices.names.iter().find(|(_, name)| !name.is_empty() && named(&names, name).is_empty())
    else {
        return Ok(());
    };
    if position(name).is_some() && sheets.iter().all(|sheet| sheet.has_header) {
        return Err(format!("{} is a position, but there is a header: give `--column` the name in it", quote(name)));
    }
    Err(format!("no table has the column {}: {}", quote(name), instead(name, names.iter().map(String::as_str))))
}
