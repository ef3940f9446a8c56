//! Joins a table that has the names or the IDs of a list, such as a sheet of tests, to that list.

use super::assignment::read_columns;
use super::context::Context;
use super::header::{Header, widest_row};
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::{Role, stems};
use crate::import::sheets::vocabulary::stems::Stem;
use crate::import::warnings::{Warnings, label};
use crate::tabular::{File, HeaderCandidate, cell};
use std::collections::HashMap;

/// Whether the title of a sheet says that its applications are no longer in use.
pub(super) fn is_retired(file: File) -> bool {
    file.part.is_some() && stems(file.title()).has(Stem::Retired)
}

/// Whether a table is titled as one of tests, and has their dates or results.
pub(super) fn is_log_of_tests(header: &Header) -> bool {
    let is_witness = |name: &String| Heading::read(name).stems.has_any(&[Stem::Date, Stem::Outcome]);
    stems(header.file.title()).has(Stem::Test) && header.row.names.iter().any(is_witness)
}

/// Reads a table in which more than half of a column are applications of the lists. Returns `None` if it has no such
/// column, or no other that matters.
pub(super) fn join<'d>(
    file: File<'d>,
    lists: &[&Sheet],
    choices: &Choices,
    warnings: &mut Warnings,
) -> Option<Sheet<'d>> {
    if choices.options.ignored.contains(&label(file.title())) {
        return None;
    }
    let mut names = HashMap::new();
    for list in lists.iter().filter(|list| list.is_list()) {
        for column in list.id_column().into_iter().chain(list.columns.first(Role::Name)) {
            names.extend(list.rows.iter().map(|row| (key(cell(&row.cells, column)), list.text(row, Role::Name))));
        }
    }
    names.remove("");
    let header = widest_row(file)?;
    let rows = Row::below(file, &header)?;
    let HeaderCandidate { layout, names: header, .. } = header;
    let name_in = |row: &Row, column: usize| names.get(&key(cell(&row.cells, column))).copied();
    let has_names = |column: &usize| 2 * rows.iter().filter(|row| name_in(row, *column).is_some()).count() > rows.len();
    let column = (0..header.len()).find(has_names)?;

    let mut columns = Columns::of_list();
    columns.add(Role::Name, column);
    let mut sheet = Sheet::new(file, header, layout.header, columns, Vec::new(), layout.separator);
    sheet.is_joined = true;
    let mut unlisted = Vec::new();
    for mut row in rows {
        if let Some(name) = name_in(&row, column) {
            row.set(column, name);
            sheet.rows.push(row);
        } else {
            unlisted.push(file.locate(row.at));
            sheet.leave_unread(&row.cells);
        }
    }
    read_columns(&mut sheet, &Context::of(lists), choices, warnings);
    let matters = |role: Role| role != Role::Name && !role.is_record();
    if !sheet.columns.roles().any(matters) && sheet.columns.asked.is_empty() {
        return None;
    }
    for place in unlisted {
        warnings.add("these rows name no application of the list, and were left out", &place);
    }
    Some(sheet)
}
