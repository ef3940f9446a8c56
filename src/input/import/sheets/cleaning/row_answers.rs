//! Binds the answer about a cell such as `TBD` to its rows, as in `--value "needs:TBD @ Wiki; Payroll"`.
//!
//! Such a cell says nothing by its text, so what it means in one row tells nothing about a row that is added later.

use crate::import::Options;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::row_values::{belongs_to_rows, with_rows};
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::name_lists;
use crate::import::sheets::texts::roles::{ROLES, Role};
use crate::tabular::cell;
use hadr_core::spelling::folded;
use std::collections::BTreeSet;

/// Writes the meaning of each answer into the cells of its rows.
pub(in crate::import::sheets) fn apply(sheets: &mut [Sheet], choices: &Choices) {
    for answer in &choices.row_answers {
        for sheet in sheets.iter_mut() {
            for Place { row, column } in places(sheet, answer.role, answer.text) {
                if !answer.names(sheet.text(&sheet.rows[row], Role::Name)) {
                    continue;
                }
                let old = cell(&sheet.rows[row].cells, column);
                let Some(part) = part_that_is(old, answer.text, answer.role) else { continue };
                // One of several dependencies cannot be left empty.
                let meaning = if answer.meaning.is_empty() && part != old { "none" } else { answer.meaning };
                let new = old.replacen(part, meaning, 1);
                sheet.rows[row].set(column, &new);
            }
        }
    }
}

/// Returns the options in which each answer about an unknown value names the rows that have it today.
pub(in crate::import::sheets) fn bound_options(sheets: &[Sheet], choices: &Choices) -> Options {
    let mut options = choices.options.clone();
    for &(role, text, _) in choices.values.iter().filter(|(role, text, _)| belongs_to_rows(*role, text)) {
        let mut rows = BTreeSet::new();
        for sheet in sheets {
            rows.extend(places(sheet, role, text).iter().map(|place| sheet.text(&sheet.rows[place.row], Role::Name)));
        }
        let is_answer = |(word, own_text, _): &(String, String, String)| own_text == text && is_word_of(word, role);
        if rows.is_empty() {
            options.values.retain(|value| !is_answer(value));
        }
        for (_, own_text, _) in options.values.iter_mut().filter(|value| is_answer(value)) {
            *own_text = with_rows(text, &rows);
        }
    }
    options
}

fn is_word_of(word: &str, role: Role) -> bool {
    ROLES.iter().any(|(own, own_word, _)| own.base() == role && own_word.eq_ignore_ascii_case(word))
}

/// The position of a cell in its table.
struct Place {
    row: usize,
    column: usize,
}

/// Returns the cells of a role that have a text.
fn places(sheet: &Sheet, role: Role, text: &str) -> Vec<Place> {
    let mut places = Vec::new();
    for (own_role, column) in sheet.columns.iter() {
        if own_role != role && !(own_role.is_dependency() && role.is_dependency()) {
            continue;
        }
        for (position, row) in sheet.rows.iter().enumerate() {
            if part_that_is(cell(&row.cells, column), text, role).is_some() {
                places.push(Place { row: position, column });
            }
        }
    }
    places
}

/// Returns the spelling of a text in a cell: the whole cell, or one of its dependencies.
fn part_that_is<'c>(cell: &'c str, text: &str, role: Role) -> Option<&'c str> {
    let parts = if role.is_dependency() { name_lists::names(cell, &|_| false) } else { vec![cell] };
    parts.into_iter().find(|part| folded(part) == folded(text))
}
