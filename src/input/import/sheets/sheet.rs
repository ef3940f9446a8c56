//! The header and the rows of one table.

use super::choices::{Choices, named, option_name};
use super::columns::Columns;
use super::context::Context;
use super::header::Header;
use super::heading::Heading;
use super::mistakes::Mistakes;
use super::remarks::{is_none, is_stateless, is_unknown, note, without_note};
use super::roles::Role;
use super::samples::Table;
use super::suspects::Suspect;
use super::tier_tables::{self, TierTable};
use super::values::{Cell, NOT_UNDERSTOOD};
use super::vocabulary::names::NameWord;
use super::{kinds, reading, target_pairs, tiers};
use crate::cells::date_words::is_total_label;
use crate::cells::headings::{position, words};
use crate::import::warnings::Warnings;
use crate::tabular::{CHECKSUM_COLUMN, File, HeaderCandidate, cell, count_numbers, find_header, has_digit};
use csv::StringRecord;
use hadr_core::phrase::{all, correction_help, quote};
use std::collections::BTreeSet;

const MAX_ROWS: usize = 10_000;
/// The most that the header of a table of teams usually has.
const FEW_CELLS: usize = 4;
const OTHER_TABLE: &str = "these rows belong to another table, and were left out; save each table as a file of its own";
pub(super) const LEFT_OUT: &str = "totals and notes were left out";

pub(in crate::import) struct Sheet<'t> {
    pub file: File<'t>,
    pub(super) header: Vec<String>,
    /// What each text of the header says.
    pub(super) headings: Vec<Heading>,
    /// The byte offset of the header.
    pub(super) at: usize,
    pub(super) columns: Columns,
    pub(super) rows: Vec<Row>,
    /// The tier that its title states, if no column does.
    pub(super) tier: Option<u32>,
    /// The first line above its header that has a single text.
    pub(super) caption: Option<String>,
    pub(super) has_header: bool,
    /// Whether it only adds columns to a list, whose names it has.
    pub(super) is_joined: bool,
    /// The questions about the whole table.
    pub(super) questions: Vec<Suspect>,
    /// The texts of the rows that were left out.
    pub(super) unread_rows: Vec<String>,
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

/// Sorts the rows of a file into those of one table, and those that are left out.
struct RowSorter<'t, 'r> {
    sheet: Sheet<'t>,
    choices: &'r Choices<'r>,
    warnings: &'r mut Warnings,
    is_only_input: bool,
    /// The byte offset of the other row of a header that has two.
    second_row: Option<usize>,
    /// Whether the header of another table has been passed.
    has_ended: bool,
    /// Whether any row has a cell in a column that is read.
    has_rows: bool,
    /// The lines of the totals in a sheet, which may count the names in their column.
    lines_of_totals: BTreeSet<usize>,
}

impl RowSorter<'_, '_> {
    fn sort(&mut self, cells: &StringRecord, at: usize) -> Result<(), String> {
        let texts = Vec::from_iter((0..cells.len()).map(|column| cell(cells, column).to_owned()));
        let file = self.sheet.file;
        let is_own_header = self.sheet.has_header && at == self.sheet.at || Some(at) == self.second_row;
        // Excel takes the separator from a first line such as `sep=;`.
        let is_directive = at == 0 && cell(cells, 0) == "sep=";
        if is_own_header || is_directive || texts == self.sheet.header {
            return Ok(());
        }
        if at < self.sheet.at {
            self.sort_above_header(cells, &texts, at);
            return Ok(());
        }
        self.has_ended = self.has_ended || at > self.sheet.at && self.begins_other_table(&texts);
        if self.has_ended {
            self.warnings.add(OTHER_TABLE, &file.locate(at));
            self.sheet.leave_unread(cells);
            return Ok(());
        }
        let row = Row::new(cells.clone(), at);
        self.has_rows |= self.sheet.columns.iter().any(|(_, column)| !cell(cells, column).is_empty());
        if file.is_sheet() && self.sheet.is_list() && self.sheet.is_total(&row) {
            self.lines_of_totals.insert(file.line(at));
        }
        self.sheet.add(row, self.warnings).map_err(|problem| format!("{}: {problem}", file.locate(at)))
    }

    /// Takes the first title for the caption, and leaves out any other line.
    fn sort_above_header(&mut self, cells: &StringRecord, texts: &[String], at: usize) {
        let file = self.sheet.file;
        let filled = Vec::from_iter(texts.iter().filter(|text| !text.is_empty()));
        // The row just above the header of a sheet may only group the columns.
        let is_upper_half = file.is_sheet() && file.line(at) + 1 == file.line(self.sheet.at) && filled.len() > 1;
        if self.sheet.caption.is_none() && BTreeSet::from_iter(&filled).len() == 1 && is_title(filled[0]) {
            self.sheet.caption = Some(filled[0].clone());
        } else if !is_upper_half || self.is_header_of_list(texts) {
            self.sheet.leave_unread(cells);
        }
        self.warnings.add("lines above the header were left out", &file.locate(at));
    }

    /// Whether a row is the header of another list, or of a table of teams. Reading each row of a long list as a header
    /// would take long, so most are ruled out by their looks.
    fn begins_other_table(&self, texts: &[String]) -> bool {
        // A sheet may begin with an empty column, and then any row begins like the header.
        let has_numbers = self.sheet.file.is_sheet() && texts.iter().any(|text| is_number(text));
        if self.sheet.header.first() == texts.first() && !has_numbers && self.is_header_of_list(texts) {
            return true;
        }
        !texts.iter().any(|text| has_digit(text))
            && texts.iter().filter(|text| !text.is_empty()).count() <= FEW_CELLS
            && kinds::teams(texts, self.choices).is_some()
    }

    fn is_header_of_list(&self, texts: &[String]) -> bool {
        kinds::list_or_calls(texts, self.choices, self.is_only_input).is_some_and(|columns| columns.is_list)
    }
}

impl<'t> Sheet<'t> {
    /// Reads the rows below a header. The columns keep the roles by which it was found, until [`Self::read_columns`].
    pub(super) fn read(header: Header<'t>, choices: &Choices, warnings: &mut Warnings) -> Result<Self, Mistakes> {
        let Header { file, columns, row: HeaderCandidate { layout, names, .. }, second_row, questions, is_only_input } =
            header;
        let mut tier_tables = tier_tables::find(file, choices);
        tier_tables.retain(|table| table.at != layout.header || !columns.is_read(table.span.start));
        let table = Self::new(file, names, layout.header, columns, Vec::new(), layout.separator);
        let mut sorter = RowSorter {
            sheet: Self { has_header: layout.has_header(), questions, ..table },
            choices,
            warnings,
            is_only_input,
            second_row,
            has_ended: false,
            has_rows: false,
            lines_of_totals: BTreeSet::new(),
        };
        layout.rows(file, 0, &mut |cells, at| {
            match tier_tables.iter().find(|table| table.has_row(at)).map(|table| table.outside(cells)) {
                Some(outside) if outside.iter().all(|text| text.trim().is_empty()) => {}
                Some(outside) => sorter.sort(&StringRecord::from(outside), at)?,
                None => sorter.sort(cells, at)?,
            }
            Ok(true)
        })?;
        let RowSorter { sheet, has_rows, lines_of_totals, .. } = sorter;
        sheet.check_formulas(&lines_of_totals)?;
        if sheet.rows.is_empty() {
            let problem = match sheet.columns.first(Role::Name).filter(|_| has_rows) {
                Some(column) => {
                    format!("no row has a name under {}: {}", quote(&sheet.header[column]), choices.hints.fill_names)
                }
                None => "no row follows this header: check that the export is complete".into(),
            };
            return Err(format!("{}: {problem}", file.locate(layout.header)).into());
        }
        Ok(sheet)
    }

    /// Returns an error if a formula without a value hides a name or another cell that is read. A target is exempt,
    /// since it becomes an untested objective.
    fn check_formulas(&self, lines_of_totals: &BTreeSet<usize>) -> Result<(), Mistakes> {
        let file = self.file;
        let name = self.columns.first(Role::Name);
        file.check_formulas(self.at, name.as_slice(), &|line| !lines_of_totals.contains(&line))?;
        let needs_value = |column: &usize| self.columns.role_of(*column).is_some_and(|role| !role.is_target());
        let with_values = Vec::from_iter((0..self.header.len()).filter(needs_value));
        let rows = if file.is_sheet() { &self.rows[..] } else { &[] };
        let lines = BTreeSet::from_iter(rows.iter().map(|row| file.line(row.at)));
        Ok(file.check_formulas(self.at, &with_values, &|line| lines.contains(&line))?)
    }

    /// Gives the columns of a list their roles, now that the cells of all tables are known. Any other table keeps the
    /// roles by which it was found.
    pub(super) fn read_columns(&mut self, context: &Context, choices: &Choices, warnings: &mut Warnings) {
        if self.is_list() {
            let table = Table {
                header: &self.header,
                headings: &self.headings,
                rows: self.rows.iter().collect(),
                title: self.file.title(),
                is_joined: self.is_joined,
            };
            self.columns = reading::read(&table, self.columns.only_names(), context, choices);
        }
        for role in BTreeSet::from_iter(self.columns.roles().filter(|role| !role.is_dependency())) {
            self.keep_first_column(role, choices, warnings);
        }
    }

    /// Leaves a role only its first column, and asks about that if it has several.
    fn keep_first_column(&mut self, role: Role, choices: &Choices, warnings: &mut Warnings) {
        let columns = Vec::from_iter(self.columns.all(role));
        let [first, _, ..] = columns[..] else { return };
        let options = Vec::from_iter(columns.iter().map(|column| option_name(&self.header, *column)));
        let hints = choices.hints;
        let help = if options[0] == self.header[first] { hints.choose_column } else { hints.choose_position };
        warnings.add(format!("these columns have the same role, and the first was read; {help}"), &all(&options));
        let doubt = format!("the columns {} may each be the `{}`, and the first is read", all(&options), role.word());
        self.questions.push(Suspect::new(role, &options[0], doubt).read_as("the column that is read"));
        self.columns.retain(|other, column| other != role || column == first);
    }

    /// Returns the tables of tiers and of teams in a file, other than one that has been read as a list.
    pub(super) fn lookups(file: File<'t>, choices: &Choices, read: &[Self]) -> Vec<Self> {
        let is_read = read.iter().any(|other| other.file.title() == file.title());
        let mut sheets = Vec::from_iter(if is_read { None } else { Self::of_teams(file, choices) });
        for TierTable { at, mut header, span, columns, rows, separator, .. } in tier_tables::find(file, choices) {
            let is_same = |other: &Self| other.file.title() == file.title() && other.at == at;
            if read.iter().any(|other| is_same(other) && other.columns.is_read(span.start)) {
                continue;
            }
            header.truncate(span.end);
            let rows = rows.into_iter().map(|(at, cells)| Row::new(cells, at)).collect();
            sheets.push(Self::new(file, header, at, columns, rows, separator));
        }
        sheets
    }

    /// Returns the table of teams in a file. One of its sizes must have a digit, since `Members` may also hold names.
    fn of_teams(file: File<'t>, choices: &Choices) -> Option<Self> {
        let header = find_header(file, &|names| Some(kinds::teams(names, choices)?.score()))?;
        let columns = kinds::teams(&header.names, choices)?;
        let rows = Row::below(file, &header)?;
        let HeaderCandidate { layout, names, .. } = header;
        let sheet = Self::new(file, names, layout.header, columns, rows, layout.separator);
        sheet.rows.iter().any(|row| has_digit(sheet.text(row, Role::TeamSize))).then_some(sheet)
    }

    pub(super) fn new(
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
    pub(super) fn id_column(&self) -> Option<usize> {
        self.columns.first(Role::Id).or_else(|| self.headings.iter().position(|heading| heading.suggests(Role::Id)))
    }

    /// Whether it is a table of tiers or of teams.
    pub fn is_lookup(&self) -> bool {
        self.columns.first(Role::Name).is_none()
    }

    /// Returns the left-over columns that have a filled cell. A table of tiers begins with their column, and may have a
    /// list to its left.
    pub(super) fn unread_columns(&self) -> impl Iterator<Item = usize> {
        let start = self.columns.first(Role::Tier).filter(|_| self.is_lookup()).unwrap_or(0);
        let is_filled = |column: usize| self.rows.iter().any(|row| !cell(&row.cells, column).is_empty());
        let with_data = (start..self.header.len()).filter(|column| self.header[*column] != CHECKSUM_COLUMN);
        let is_open = |column: usize| !self.columns.is_read(column) && !self.columns.asked.contains(&column);
        with_data.filter(move |column| is_open(*column) && is_filled(*column))
    }

    pub(super) fn column_name(&self, column: usize) -> String {
        if self.header[column].is_empty() { format!("column {}", column + 1) } else { self.header[column].clone() }
    }

    /// Returns the text of a row for a role, which is empty if the role has no column.
    pub(super) fn text<'r>(&self, row: &'r Row, role: Role) -> &'r str {
        let text = self.columns.first(role).map_or("", |column| cell(&row.cells, column));
        self.target_pair(role).and_then(|order| target_pairs::part(text, order, role)).unwrap_or(text)
    }

    /// Whether a cell under `RTO / RPO` has only one value.
    pub(super) fn lacks_second_target(&self, row: &Row, role: Role) -> bool {
        let has_one = |column| target_pairs::halves(cell(&row.cells, column)).is_none();
        self.target_pair(role).is_some() && self.columns.first(role).is_some_and(has_one)
    }

    fn target_pair(&self, role: Role) -> Option<[Role; 2]> {
        if role.is_target() { self.heading(role)?.pair } else { None }
    }

    /// Returns the header of the column of a role.
    pub(super) fn heading(&self, role: Role) -> Option<&Heading> {
        Some(&self.headings[self.columns.first(role)?])
    }

    /// Returns the cell of a row for a role, or `None` if the role has no column or the cell states no value.
    pub(super) fn cell<'r>(&'r self, row: &'r Row, role: Role) -> Option<Cell<'r>> {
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
    pub(super) fn suspect(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect_in(row, role, self.columns.first(role).expect("the cell has been read"), problem)
    }

    pub(super) fn suspect_in(&self, row: &Row, role: Role, column: usize, problem: &str) -> Suspect {
        let text = row.written(column);
        let shown = if text.is_empty() { "the empty cell".into() } else { quote(text) };
        let doubt = format!("{shown} under {} {problem}", quote(&self.header[column]));
        Suspect { role, ..Suspect::new(self.columns.role_of(column).unwrap_or(role), text, doubt) }
    }

    /// Returns the question on a cell that cannot be read.
    pub(super) fn question(&self, row: &Row, role: Role, problem: &str) -> Suspect {
        self.suspect(row, role, problem).read_as(NOT_UNDERSTOOD)
    }

    fn leave_unread(&mut self, cells: &StringRecord) {
        self.unread_rows.extend(row_text(cells));
    }

    /// Whether a row is labeled as a total, as by `Tier 1 subtotal` or `Summe` in any column, but not by `Total
    /// Rewards`.
    fn is_total(&self, row: &Row) -> bool {
        let name = self.text(row, Role::Name);
        // `tidy` knows other totals by their sums, but only if those are calculated.
        let mut flags = (0..self.header.len()).flat_map(|column| self.file.flags(row.at, column));
        if flags.any(|flag| flag.is_uncalculated()) && is_total_label(name)
            || matches!(NameWord::of(&words(name).concat()), NameWord::Total | NameWord::Sum)
        {
            return true;
        }
        let mut label = words(row.cells.iter().find(|text| !text.trim().is_empty()).unwrap_or_default());
        label.retain(|word| !is_number(word) && !tiers::is_tier(word));
        let kinds = Vec::from_iter(label.iter().map(|word| NameWord::of(word)));
        let is_sum = |kind: &NameWord| matches!(kind, NameWord::Total | NameWord::Sum);
        kinds.iter().any(is_sum)
            && kinds
                .iter()
                .all(|kind| is_sum(kind) || matches!(kind, NameWord::Generic | NameWord::Reference | NameWord::All))
            && [Role::Rto, Role::Rpo].iter().all(|role| self.text(row, *role).is_empty())
    }

    fn add(&mut self, row: Row, warnings: &mut Warnings) -> Result<(), &'static str> {
        let filled = || (0..row.cells.len()).filter(|column| !cell(&row.cells, *column).is_empty());
        let name = self.text(&row, Role::Name);
        // A section heading is in the first column, also if that holds the tiers.
        let is_heading = self.columns.first(Role::Tier) == Some(0) && filled().eq([0]);
        let is_note = row.cells.len() == 1 && name.starts_with(['#', '`']) || self.file.is_banner(row.at) || is_heading;
        let is_total = self.is_list() && self.is_total(&row);
        if is_total || is_note || !filled().any(|column| self.columns.is_read(column)) {
            warnings.add(LEFT_OUT, format!("{} {name}", self.file.locate(row.at)).trim_end());
            self.leave_unread(&row.cells);
        } else if filled().any(|column| column >= self.header.len()) {
            return Err("the row has more cells than the header: put a cell that holds the separator in double quotes");
        } else if name.is_empty() {
            warnings.add(
                "these rows have no name, and were left out; fill it in, also where cells are merged",
                &self.file.locate(row.at),
            );
            self.leave_unread(&row.cells);
        } else if self.rows.len() == MAX_ROWS {
            return Err("the table has more than 10,000 rows: remove repeated rows, or import a part");
        } else {
            self.rows.push(row);
        }
        Ok(())
    }
}

/// Returns the cells of a row in one line, or `None` if all are empty. A merged cell counts once.
pub(super) fn row_text(cells: &StringRecord) -> Option<String> {
    let mut texts = Vec::from_iter(cells.iter().map(str::trim).filter(|text| !text.is_empty()));
    texts.dedup();
    (!texts.is_empty()).then(|| texts.join(" | "))
}

/// A comment is no title, and nor is a stamp such as `Exported: 2016-12-17`.
fn is_title(text: &str) -> bool {
    let is_stamp =
        text.split_once(':').is_some_and(|(_, value)| is_number(value.trim_start()) && count_numbers(value) > 1);
    !text.starts_with('#') && !is_stamp
}

fn is_number(text: &str) -> bool {
    text.starts_with(|c: char| c.is_ascii_digit())
}

/// Returns an error unless each `--column` names a column of some table.
pub(in crate::import) fn check_choices(choices: &Choices, sheets: &[Sheet]) -> Result<(), String> {
    let names: Vec<String> = sheets.iter().flat_map(|sheet| &sheet.header).cloned().collect();
    let Some((_, name)) = choices.names.iter().find(|(_, name)| !name.is_empty() && named(&names, name).is_empty())
    else {
        return Ok(());
    };
    if position(name).is_some() && sheets.iter().all(|sheet| sheet.has_header) {
        return Err(format!("{} is a position, but there is a header: give `--column` the name in it", quote(name)));
    }
    Err(format!("no table has the column {}: {}", quote(name), correction_help(name, names.iter().map(String::as_str))))
}
