//! The header and the rows of one table.

use super::columns::Columns;
use super::suspects::Suspect;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::remarks::{is_none, is_stateless, is_unknown, note, without_note};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::target_pairs;
use crate::import::sheets::texts::values::{Cell, NOT_UNDERSTOOD};
use crate::tabular::{CHECKSUM_COLUMN, File, HeaderCandidate, cell, has_digit};
use csv::StringRecord;
use hadr_core::phrase::quote;

pub(in crate::import) struct Sheet<'t> {
    pub file: File<'t>,
    pub(in crate::import::sheets) header: Vec<String>,
    /// What each text of the header says.
    pub(in crate::import::sheets) headings: Vec<Heading>,
    /// The byte offset of the header.
    pub(in crate::import::sheets) at: usize,
    pub(in crate::import::sheets) columns: Columns,
    pub(in crate::import::sheets) rows: Vec<Row>,
    /// The tier that its title states, if no column does.
    pub(in crate::import::sheets) tier: Option<u32>,
    /// The first line above its header that has a single text.
    pub(in crate::import::sheets) caption: Option<String>,
    pub(in crate::import::sheets) has_header: bool,
    /// Whether it only adds columns to a list, whose names it has.
    pub(in crate::import::sheets) is_joined: bool,
    /// The questions about the whole table.
    pub(in crate::import::sheets) questions: Vec<Suspect>,
    /// The texts of the rows that were left out.
    pub(in crate::import::sheets) unread_rows: Vec<String>,
    pub(in crate::import::sheets) separator: u8,
}

/// A row, and its table.
pub(in crate::import::sheets) type Source<'s> = (&'s Sheet<'s>, &'s Row);

pub(in crate::import::sheets) struct Row {
    pub cells: StringRecord,
    /// Its byte offset in the file.
    pub at: usize,
    /// Whether its sizes have been replaced by the sums for all servers of its application.
    pub has_sums: bool,
    /// The cells that may be misread.
    pub suspects: Vec<Suspect>,
    /// The texts that have been replaced, each with its column.
    originals: Vec<(usize, String)>,
}

impl Row {
    pub fn new(cells: StringRecord, at: usize) -> Self {
        Self { cells, at, has_sums: false, suspects: Vec::new(), originals: Vec::new() }
    }

    /// Returns the rows below a header, or `None` if one is malformed.
    pub fn below(file: File, header: &HeaderCandidate) -> Option<Vec<Self>> {
        let mut rows = Vec::new();
        let mut add = |cells: &StringRecord, at| {
            rows.push(Self::new(cells.clone(), at));
            Ok(true)
        };
        header.layout.rows(file, header.layout.body, &mut add).ok()?;
        Some(rows)
    }

    /// Returns the text of a cell as the file has it.
    pub fn written(&self, column: usize) -> &str {
        self.originals.iter().find(|(at, _)| *at == column).map_or(cell(&self.cells, column), |(_, text)| text)
    }

    pub fn set(&mut self, column: usize, text: &str) {
        self.originals.push((column, cell(&self.cells, column).into()));
        let width = self.cells.len().max(column + 1);
        self.cells =
            (0..width).map(|at| if at == column { text } else { self.cells.get(at).unwrap_or_default() }).collect();
    }
}

impl<'t> Sheet<'t> {
    pub(in crate::import::sheets) fn new(
        file: File<'t>,
        header: Vec<String>,
        at: usize,
        columns: Columns,
        rows: Vec<Row>,
        separator: u8,
    ) -> Self {
        Self {
            file,
            headings: Heading::of_row(&header),
            header,
            at,
            columns,
            rows,
            tier: None,
            caption: None,
            has_header: true,
            is_joined: false,
            questions: Vec::new(),
            unread_rows: Vec::new(),
            separator,
        }
    }

    pub fn is_list(&self) -> bool {
        self.columns.is_list
    }

    /// Returns the column of the IDs, also before the reading has given it that role.
    pub(in crate::import::sheets) fn id_column(&self) -> Option<usize> {
        self.columns.first(Role::Id).or_else(|| self.headings.iter().position(|heading| heading.suggests(Role::Id)))
    }

    /// Whether it is a table of tiers or of teams.
    pub fn is_lookup(&self) -> bool {
        self.columns.first(Role::Name).is_none()
    }

    /// Returns the left-over columns that have a filled cell. A table of tiers begins with their column, and may have a
    /// list to its left.
    pub(in crate::import::sheets) fn unread_columns(&self) -> impl Iterator<Item = usize> {
        let start = self.columns.first(Role::Tier).filter(|_| self.is_lookup()).unwrap_or(0);
        let is_filled = |column: usize| self.rows.iter().any(|row| !cell(&row.cells, column).is_empty());
        let with_data = (start..self.header.len()).filter(|column| self.header[*column] != CHECKSUM_COLUMN);
        let is_open = |column: usize| !self.columns.is_read(column) && !self.columns.asked.contains(&column);
        with_data.filter(move |column| is_open(*column) && is_filled(*column))
    }

    pub(in crate::import::sheets) fn column_name(&self, column: usize) -> String {
        if self.header[column].is_empty() { format!("column {}", column + 1) } else { self.header[column].clone() }
    }

    /// Returns the text of a row for a role, which is empty if the role has no column.
    pub(in crate::import::sheets) fn text<'r>(&self, row: &'r Row, role: Role) -> &'r str {
        let text = self.columns.first(role).map_or("", |column| cell(&row.cells, column));
        self.target_pair(role).and_then(|order| target_pairs::part(text, order, role)).unwrap_or(text)
    }

    /// Whether a cell under `RTO / RPO` has only one value.
    pub(in crate::import::sheets) fn lacks_second_target(&self, row: &Row, role: Role) -> bool {
        let has_one = |column| target_pairs::halves(cell(&row.cells, column)).is_none();
        self.target_pair(role).is_some() && self.columns.first(role).is_some_and(has_one)
    }

    fn target_pair(&self, role: Role) -> Option<[Role; 2]> {
        if role.is_target() { self.heading(role)?.pair } else { None }
    }

    /// Returns the header of the column of a role.
    pub(in crate::import::sheets) fn heading(&self, role: Role) -> Option<&Heading> {
        Some(&self.headings[self.columns.first(role)?])
    }

    /// Returns the cell of a row for a role, or `None` if the role has no column or the cell states no value.
    pub(in crate::import::sheets) fn cell<'r>(&'r self, row: &'r Row, role: Role) -> Option<Cell<'r>> {
        let heading = self.heading(role)?.part_for(role);
        let text = self.text(row, role);
        // `None` may be the strictest target of all, and `TBD (4 h)` has one in its remark.
        let may_be_target =
            || !is_stateless(text) && (without_note(text).eq_ignore_ascii_case("none") || has_digit(note(text)));
        let has_value = !is_none(text) && !is_unknown(text) || role.is_target() && may_be_target();
        has_value.then(|| Cell { is_comma_separated: self.separator == b',', ..Cell::new(text, heading) })
    }

    /// Returns a question on the cell of a role, which must have a column. `problem` completes a sentence about the
    /// cell.
    pub(in crate::import::sheets) fn suspect(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect_in(row, role, self.columns.first(role).expect("the cell has been read"), problem)
    }

    pub(in crate::import::sheets) fn suspect_in(&self, row: &Row, role: Role, column: usize, problem: &str) -> Suspect {
        let text = row.written(column);
        let shown = if text.is_empty() { "the empty cell".into() } else { quote(text) };
        let doubt = format!("{shown} under {} {problem}", quote(&self.header[column]));
        Suspect { role, ..Suspect::new(self.columns.role_of(column).unwrap_or(role), text, doubt) }
    }

    /// Returns the question on a cell that cannot be read.
    pub(in crate::import::sheets) fn question(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect(row, role, problem).read_as(NOT_UNDERSTOOD)
    }

    pub(in crate::import::sheets) fn leave_unread(&mut self, cells: &StringRecord) {
        self.unread_rows.extend(row_text(cells));
    }
}

/// Returns the cells of a row in one line, or `None` if all are empty. A merged cell counts once.
pub(in crate::import::sheets) fn row_text(cells: &StringRecord) -> Option<String> {
    let mut texts = Vec::from_iter(cells.iter().map(str::trim).filter(|text| !text.is_empty()));
    texts.dedup();
    (!texts.is_empty()).then(|| texts.join(" | "))
}
