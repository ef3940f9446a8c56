//! Binds the answer about a cell such as `TBD` to its rows, as in `--value "needs:TBD @ Wiki; Payroll"`.
//!
//! Such a cell says nothing by its text, so what it means in one row tells nothing about a row that is added later.

use super::choices::Choices;
use super::dependencies;
use super::names::{key, service_name};
use super::remarks::{is_unknown, note};
use super::roles::{ROLES, Role};
use super::sheet::Sheet;
use crate::import::Options;
use crate::tabular::cell;
use hadr_core::spelling::folded;
use std::collections::BTreeSet;

const BEFORE_ROWS: &str = " @ ";
const BETWEEN_ROWS: &str = "; ";
/// A question whose rows take more characters shows the option without them.
const LONGEST_SHOWN: usize = 200;

/// The meaning of an unknown value in some rows.
pub(super) struct RowAnswer<'o> {
    pub role: Role,
    /// The value with its rows, as the option has it.
    pub whole: &'o str,
    /// The text of the cells.
    text: &'o str,
    /// The keys of the names of the rows, with a separator before and after each.
    rows: String,
    /// What replaces the text. It is empty if the answer only confirms that the value counts as empty.
    pub meaning: &'o str,
}

impl<'o> RowAnswer<'o> {
    /// Reads the parts of a `--value`. Returns `None` if it names no rows.
    pub fn read(role: Role, whole: &'o str, meaning: &'o str) -> Option<Self> {
        let (text, rows) = whole.split_once(BEFORE_ROWS).filter(|(text, _)| belongs_to_rows(role, text))?;
        let meaning = if meaning == whole || is_unknown(meaning) { "" } else { meaning };
        Some(Self { role, whole, text, rows: format!("{BETWEEN_ROWS}{}{BETWEEN_ROWS}", key(rows)), meaning })
    }

    fn names(&self, row_name: &str) -> bool {
        self.rows.contains(&format!("{BETWEEN_ROWS}{}{BETWEEN_ROWS}", key(row_name)))
    }
}

/// Returns how a question names a value in these rows.
pub(super) fn shown(text: &str, rows: &BTreeSet<&str>) -> String {
    let bound = with_rows(text, rows);
    if rows.is_empty() || bound.chars().count() > LONGEST_SHOWN { text.into() } else { bound }
}

/// Writes the meaning of each answer into the cells of its rows.
pub(super) fn apply(sheets: &mut [Sheet], choices: &Choices) {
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
pub(super) fn bound_options(sheets: &[Sheet], choices: &Choices) -> Options {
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

/// Whether a value means something else in each row. An unknown site is not emptied, since a blank means no site.
fn belongs_to_rows(role: Role, text: &str) -> bool {
    let is_bare = !text.is_empty() && is_unknown(text) && note(text).is_empty();
    is_bare && !role.is_site() && (role.takes_meanings() || role.is_dependency())
}

fn is_word_of(word: &str, role: Role) -> bool {
    ROLES.iter().any(|(own, own_word, _)| own.base() == role && own_word.eq_ignore_ascii_case(word))
}

fn with_rows(text: &str, rows: &BTreeSet<&str>) -> String {
    let names = Vec::from_iter(rows.iter().map(|name| service_name(name)));
    format!("{text}{BEFORE_ROWS}{}", names.join(BETWEEN_ROWS))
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
    let parts = if role.is_dependency() { dependencies::names(cell, &|_| false) } else { vec![cell] };
    parts.into_iter().find(|part| folded(part) == folded(text))
}
