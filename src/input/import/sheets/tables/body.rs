//! Reads the rows below a header, and leaves out those that are no part of its table.

use super::header::Header;
use super::{kinds, tier_tables};
use crate::cells::date_words::is_total_label;
use crate::cells::headings::words;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::mistakes::Mistakes;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::tiers;
use crate::import::sheets::vocabulary::names::NameWord;
use crate::import::warnings::Warnings;
use crate::tabular::{HeaderCandidate, cell, count_numbers, has_digit};
use csv::StringRecord;
use hadr_core::phrase::quote;
use std::collections::BTreeSet;

const MAX_ROWS: usize = 10_000;
/// The most that the header of a table of teams usually has.
const FEW_CELLS: usize = 4;
const OTHER_TABLE: &str = "these rows belong to another table, and were left out; save each table as a file of its own";
pub(in crate::import::sheets) const LEFT_OUT: &str = "totals and notes were left out";

/// Reads the rows below a header. The columns keep the roles by which it was found, until all tables are known.
pub(super) fn read<'t>(header: Header<'t>, choices: &Choices, warnings: &mut Warnings) -> Result<Sheet<'t>, Mistakes> {
    let Header { file, columns, row: HeaderCandidate { layout, names, .. }, second_row, questions, is_only_input } =
        header;
    let mut tier_tables = tier_tables::find(file, choices);
    tier_tables.retain(|table| table.at != layout.header || !columns.is_read(table.span.start));
    let table = Sheet::new(file, names, layout.header, columns, Vec::new(), layout.separator);
    let mut sorter = RowSorter {
        sheet: Sheet { has_header: layout.has_header(), questions, ..table },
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
    check_formulas(&sheet, &lines_of_totals)?;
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
fn check_formulas(sheet: &Sheet, lines_of_totals: &BTreeSet<usize>) -> Result<(), Mistakes> {
    let file = sheet.file;
    let name = sheet.columns.first(Role::Name);
    file.check_formulas(sheet.at, name.as_slice(), &|line| !lines_of_totals.contains(&line))?;
    let needs_value = |column: &usize| sheet.columns.role_of(*column).is_some_and(|role| !role.is_target());
    let with_values = Vec::from_iter((0..sheet.header.len()).filter(needs_value));
    let rows = if file.is_sheet() { &sheet.rows[..] } else { &[] };
    let lines = BTreeSet::from_iter(rows.iter().map(|row| file.line(row.at)));
    Ok(file.check_formulas(sheet.at, &with_values, &|line| lines.contains(&line))?)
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
        if file.is_sheet() && self.sheet.is_list() && is_total(&self.sheet, &row) {
            self.lines_of_totals.insert(file.line(at));
        }
        add_row(&mut self.sheet, row, self.warnings).map_err(|problem| format!("{}: {problem}", file.locate(at)))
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

/// Whether a row is labeled as a total, as by `Tier 1 subtotal` or `Summe` in any column, but not by `Total
/// Rewards`.
fn is_total(sheet: &Sheet, row: &Row) -> bool {
    let name = sheet.text(row, Role::Name);
    // `tidy` knows other totals by their sums, but only if those are calculated.
    let mut flags = (0..sheet.header.len()).flat_map(|column| sheet.file.flags(row.at, column));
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
        && [Role::Rto, Role::Rpo].iter().all(|role| sheet.text(row, *role).is_empty())
}

fn add_row(sheet: &mut Sheet, row: Row, warnings: &mut Warnings) -> Result<(), &'static str> {
    let filled = || (0..row.cells.len()).filter(|column| !cell(&row.cells, *column).is_empty());
    let name = sheet.text(&row, Role::Name);
    // A section heading is in the first column, also if that holds the tiers.
    let is_heading = sheet.columns.first(Role::Tier) == Some(0) && filled().eq([0]);
    let is_note = row.cells.len() == 1 && name.starts_with(['#', '`']) || sheet.file.is_banner(row.at) || is_heading;
    let is_total = sheet.is_list() && is_total(sheet, &row);
    if is_total || is_note || !filled().any(|column| sheet.columns.is_read(column)) {
        warnings.add(LEFT_OUT, format!("{} {name}", sheet.file.locate(row.at)).trim_end());
        sheet.leave_unread(&row.cells);
    } else if filled().any(|column| column >= sheet.header.len()) {
        return Err("the row has more cells than the header: put a cell that holds the separator in double quotes");
    } else if name.is_empty() {
        warnings.add(
            "these rows have no name, and were left out; fill it in, also where cells are merged",
            &sheet.file.locate(row.at),
        );
        sheet.leave_unread(&row.cells);
    } else if sheet.rows.len() == MAX_ROWS {
        return Err("the table has more than 10,000 rows: remove repeated rows, or import a part");
    } else {
        sheet.rows.push(row);
    }
    Ok(())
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
