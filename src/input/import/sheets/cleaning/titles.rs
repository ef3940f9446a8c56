//! Finds the title of a list. Leaves out its section headings and footnotes, which look like applications with only a
//! name.

use crate::cells::headings::words;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::texts::name_lists;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::remarks::without_note;
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::vocabulary::names::NameWord;
use crate::import::warnings::{Warnings, label};
use crate::tabular::cell;
use hadr_core::phrase::nearest;
use std::collections::{BTreeSet, HashSet};

const LEFT_OUT: &str = "these rows have only a name, and nothing needs them, so they were left out as headings or \
    notes; fill in a cell of any that is an application";
/// Each is compared with every such row. A list with more is refused.
const MAX_UNKNOWN_NAMES: usize = 200;

/// The line above the header, or else the name of the sheet. Those of one table among several are no title of the
/// whole.
pub(in crate::import::sheets) fn of_list(sheets: &[Sheet]) -> Option<String> {
    let mut titles = BTreeSet::new();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list() && !sheet.is_joined) {
        titles.insert(sheet.caption.as_deref().unwrap_or(sheet.file.title()));
    }
    let title = titles.pop_first()?;
    let letters: String = title.to_lowercase().matches(char::is_alphabetic).collect();
    (titles.is_empty() && !letters.is_empty() && NameWord::of(&letters) != NameWord::Sheet).then(|| label(title))
}

/// In a list without targets, a row with only a name is as good as any other.
pub(super) fn leave_out(sheets: &mut [Sheet], warnings: &mut Warnings) {
    let has_targets = sheets.iter().any(|sheet| sheet.columns.has_target());
    let mut described = HashSet::new();
    let mut listed = HashSet::new();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list()) {
        for row in &sheet.rows {
            let name = key(sheet.text(row, Role::Name));
            described.extend((!has_only_name(sheet, row)).then(|| name.clone()));
            listed.insert(name);
        }
    }
    if !has_targets || described.is_empty() {
        return;
    }
    let mentioned = mentioned_names(sheets, &listed);
    let unknown = Vec::from_iter(mentioned.iter().filter(|name| !listed.contains(*name)).take(MAX_UNKNOWN_NAMES));
    // A short or misspelled form of its name is left for `unlisted` to judge.
    let is_needed = |name: &str| {
        let may_mean = |other: &&String| words(name).starts_with(&words(other)) || nearest(other, [name]).is_some();
        mentioned.contains(name) || unknown.iter().any(may_mean)
    };
    for sheet in sheets.iter_mut().filter(|sheet| sheet.is_list()) {
        let mut titles = HashSet::new();
        let mut left_out = Vec::new();
        for row in sheet.rows.iter().filter(|row| has_only_name(sheet, row)) {
            let name = sheet.text(row, Role::Name);
            // A section may have the name of one of its applications.
            if described.contains(&key(name)) || !is_needed(&key(name)) {
                warnings.add(LEFT_OUT, name);
                titles.insert(row.at);
                left_out.push(name.to_owned());
            }
        }
        sheet.rows.retain(|row| !titles.contains(&row.at));
        sheet.unread_rows.extend(left_out);
    }
}

/// A formula without a value only looks empty, and so does a cell of a test that does not count.
fn has_only_name(sheet: &Sheet, row: &Row) -> bool {
    let name = sheet.columns.first(Role::Name);
    let is_empty = |column: usize| {
        cell(&row.cells, column).is_empty()
            && row.written(column).is_empty()
            && !sheet.file.flags(row.at, column).iter().any(|f| f.is_uncalculated())
    };
    (0..sheet.header.len()).all(|column| Some(column) == name || is_empty(column))
}

/// The keys of all names that take part in a dependency, other than as the row of a list.
fn mentioned_names(sheets: &[Sheet], listed: &HashSet<String>) -> BTreeSet<String> {
    let is_known = |name: &str| listed.contains(&key(name));
    let mut mentioned = BTreeSet::new();
    for sheet in sheets {
        for row in &sheet.rows {
            let mut names = Vec::from_iter((!sheet.is_list()).then(|| sheet.text(row, Role::Name)));
            for (_, column) in sheet.columns.dependencies() {
                names.extend(name_lists::names(cell(&row.cells, column), &is_known));
            }
            for name in names.into_iter().filter(|name| name.contains(char::is_alphanumeric)) {
                mentioned.insert(key(if is_known(name) { name } else { without_note(name) }));
            }
        }
    }
    mentioned
}
