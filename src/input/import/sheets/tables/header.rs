//! Finds the header of a list or of a table of calls among the first rows of a file.

use super::context::Context;
use super::samples::Table;
use super::tier_tables::{self, TierTable};
use super::two_rows::{self, HeaderRows};
use super::{kinds, reading};
use crate::import::sheets::data::choices::{Choices, has_known_twins};
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::data::sheet::Row;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::roles::Role;
use crate::tabular::{File, HeaderCandidate, Score, find_header, without_header};

/// A row whose texts have the necessary roles.
#[derive(Clone)]
pub(in crate::import::sheets) struct Header<'t> {
    pub file: File<'t>,
    pub columns: Columns,
    pub row: HeaderCandidate,
    /// The byte offset of the row above or below it, if that is a part of the header.
    pub second_row: Option<usize>,
    /// The questions about the choice of this table.
    pub questions: Vec<Suspect>,
    pub is_only_input: bool,
}

/// What a row must have to be taken for a header. A search accepts a later kind only if it finds no earlier one.
#[derive(Clone, Copy, PartialEq)]
pub(in crate::import::sheets) enum Sign {
    /// It has a header of names and another role, or those of a caller and a callee.
    Names,
    /// It has a target, and is not the header of a table of tiers.
    Target,
    /// It has a target, although its table begins with tiers.
    TiersAndTarget,
    /// It need have no role, if its table has a column of distinct names, and one of times or of other details.
    Cells,
}

impl<'t> Header<'t> {
    /// Finds the header that has a sign. The reading proposes the column of the names if no header says which it is.
    pub fn find(file: File<'t>, sign: Sign, choices: &Choices, is_only_input: bool) -> Option<Self> {
        let tier_tables = if sign == Sign::TiersAndTarget { Vec::new() } else { tier_tables::find(file, choices) };
        let finder = Finder { file, choices, is_only_input, tier_tables };
        match sign {
            Sign::Names => finder.with_names(),
            Sign::Target | Sign::TiersAndTarget => finder.with_target(),
            Sign::Cells => finder.by_cells(),
        }
    }
}

/// Returns the widest row of words, which is the likeliest header of a table in which no role is recognized.
pub(in crate::import::sheets) fn widest_row(file: File) -> Option<HeaderCandidate> {
    find_header(file, &|_| None)
}

struct Finder<'t, 'c> {
    file: File<'t>,
    choices: &'c Choices<'c>,
    is_only_input: bool,
    /// The tables of tiers in the file, whose columns belong to no list.
    tier_tables: Vec<TierTable>,
}

impl<'t> Finder<'t, '_> {
    fn with_names(&self) -> Option<Header<'t>> {
        let best = self.first_with_most_roles();
        let mut rows = Vec::new();
        // In CSV, a name that is merged over two rows is only in the upper one. A position also fits that row.
        if best.as_ref().is_none_or(|best| !best.columns.has_target()) || self.choices.has_positions() {
            rows.extend(self.find_row(self.file, &|names| {
                let is_lower = has_known_twins(names) || kinds::nameless_list(names, self.choices).is_some();
                is_lower.then_some(Score { stated: 0, is_preferred: true })
            }));
        }
        rows.extend(best.as_ref().map(|best| best.row.clone()));
        for row in &rows {
            if let Some(header) = two_rows::merge(self.file, row, self.choices).and_then(|rows| self.with_roles(rows)) {
                return Some(header);
            }
        }
        if best.is_none() && self.choices.has_positions() {
            return self.with_roles(HeaderRows::single(without_header(self.file)));
        }
        best
    }

    /// Returns the first of the rows with the most roles. A later one can be data, such as `client,server`.
    fn first_with_most_roles(&self) -> Option<Header<'t>> {
        let score = |names: &[String]| Some(kinds::list_or_calls(names, self.choices, self.is_only_input)?.score());
        let mut best: Option<Header> = None;
        let mut above = self.file;
        while let Some(row) = self.find_row(above, &score) {
            above.text = &above.text[..row.layout.header];
            let header = self.with_roles(HeaderRows::single(row))?;
            if best.as_ref().is_none_or(|best| header.columns.score().stated >= best.columns.score().stated) {
                best = Some(header);
            }
        }
        best
    }

    fn with_target(&self) -> Option<Header<'t>> {
        let row = self.find_row(self.file, &|names| Some(kinds::nameless_list(names, self.choices)?.score()))?;
        let rows = two_rows::merge(self.file, &row, self.choices).unwrap_or(HeaderRows::single(row));
        self.with_cells(rows, false)
    }

    fn by_cells(&self) -> Option<Header<'t>> {
        let header = self.with_cells(HeaderRows::single(widest_row(self.file)?), true)?;
        (header.columns.roles().any(Role::is_detail) || !header.columns.asked.is_empty()).then_some(header)
    }

    /// Returns the row that `score` prefers, without the headers of a table of tiers. Returns `None` if it accepts
    /// none.
    fn find_row(&self, file: File, score: &dyn Fn(&[String]) -> Option<Score>) -> Option<HeaderCandidate> {
        let mut row = find_header(file, &|names| score(&self.own_names(names)))?;
        row.names = self.own_names(&row.names);
        score(&row.names).map(|_| row)
    }

    fn own_names(&self, names: &[String]) -> Vec<String> {
        match self.tier_tables.iter().find(|table| table.header == names) {
            Some(table) => table.outside(names.iter().map(String::as_str)),
            None => names.to_vec(),
        }
    }

    /// Returns a header with the roles of its texts, or `None` if those make no list and no table of calls.
    fn with_roles(&self, rows: HeaderRows) -> Option<Header<'t>> {
        let columns = kinds::list_or_calls(&rows.row.names, self.choices, self.is_only_input)?;
        Some(self.header(rows, columns))
    }

    /// Returns a header with the reading of its whole table, or `None` if that has no column of names.
    fn with_cells(&self, rows: HeaderRows, needs_distinct_names: bool) -> Option<Header<'t>> {
        let header = &rows.row.names;
        let named = reading::read_header(header, self.choices).only_names();
        if self.choices.has(Role::Name) && named.first(Role::Name).is_none() {
            return None;
        }
        let body = Row::below(self.file, &rows.row)?;
        let is_data = |row: &&Row| {
            let is_of_tiers = self.tier_tables.iter().any(|table| table.span.start == 0 && table.has_row(row.at));
            !is_of_tiers && !self.file.is_banner(row.at) && Some(row.at) != rows.second_row
        };
        let headings = &Heading::of_row(header);
        let table =
            Table { header, headings, rows: body.iter().filter(is_data).collect(), title: "", is_joined: false };
        let mut columns = reading::read(&table, named, &Context::default(), self.choices);
        columns.retain(|role, _| !role.is_supplement());
        let names = columns.first(Role::Name)?;
        if !table.has_rows() || needs_distinct_names && table.repeats(names) {
            return None;
        }
        Some(self.header(rows, columns))
    }

    fn header(&self, HeaderRows { row, second_row }: HeaderRows, columns: Columns) -> Header<'t> {
        Header { file: self.file, columns, row, second_row, questions: Vec::new(), is_only_input: self.is_only_input }
    }
}
