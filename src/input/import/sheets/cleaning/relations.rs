//! Finds the column of a table of dependencies that marks some of them as optional, whatever its header.

use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::remarks::is_none;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::vocabulary::cells::Direction;
use crate::tabular::cell;

/// Reads the column that the user has chosen for the relations, or proposes one with a cell such as `Non-blocking`.
pub(super) fn find_column(sheet: &mut Sheet, choices: &Choices) {
    let role = Role::Relation;
    let has_dependencies = !sheet.is_list() && sheet.columns.dependencies().next().is_some();
    if !has_dependencies || sheet.columns.first(role).is_some() || choices.leaves_out(role) {
        return;
    }
    if let Some(&column) = choices.columns(role, &sheet.header).first() {
        sheet.columns.add(role, column);
        return;
    }
    let is_optional = |text: &str| !is_none(text) && Direction::of(text) == Direction::NoDependency;
    let marks_optional = |column: &usize| {
        !sheet.header[*column].is_empty()
            && !choices.declines(&sheet.header, *column, &sheet.headings[*column])
            && sheet.rows.iter().any(|row| is_optional(cell(&row.cells, *column)))
    };
    let found = sheet.unread_columns().find(marks_optional);
    if let Some(column) = found {
        sheet.columns.add(role, column);
        sheet.columns.proposed.push(column);
    }
}
