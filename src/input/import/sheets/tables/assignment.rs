//! Gives the columns of a sheet their final roles, with one column for each role but the dependencies.

use super::context::Context;
use super::reading;
use super::samples::Table;
use crate::import::sheets::data::choices::{Choices, option_name};
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use hadr_core::phrase::all;
use std::collections::BTreeSet;

/// Gives the columns of a list their roles, now that the cells of all tables are known. Any other table keeps the
/// roles by which it was found.
pub(super) fn read_columns(sheet: &mut Sheet, context: &Context, choices: &Choices, warnings: &mut Warnings) {
    if sheet.is_list() {
        let table = Table {
            header: &sheet.header,
            headings: &sheet.headings,
            rows: sheet.rows.iter().collect(),
            title: sheet.file.title(),
            is_joined: sheet.is_joined,
        };
        sheet.columns = reading::read(&table, sheet.columns.only_names(), context, choices);
    }
    for role in BTreeSet::from_iter(sheet.columns.roles().filter(|role| !role.is_dependency())) {
        keep_first_column(sheet, role, choices, warnings);
    }
}

/// Leaves a role only its first column, and asks about that if it has several.
fn keep_first_column(sheet: &mut Sheet, role: Role, choices: &Choices, warnings: &mut Warnings) {
    let columns = Vec::from_iter(sheet.columns.all(role));
    let [first, _, ..] = columns[..] else { return };
    let options = Vec::from_iter(columns.iter().map(|column| option_name(&sheet.header, *column)));
    let hints = choices.hints;
    let help = if options[0] == sheet.header[first] { hints.choose_column } else { hints.choose_position };
    warnings.add(format!("these columns have the same role, and the first was read; {help}"), &all(&options));
    let doubt = format!("the columns {} may each be the `{}`, and the first is read", all(&options), role.word());
    sheet.questions.push(Suspect::new(role, &options[0], doubt).read_as("the column that is read"));
    sheet.columns.retain(|other, column| other != role || column == first);
}
