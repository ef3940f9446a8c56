//! Reads what it can of a column that describes protections in free text, and doubts the cells that it cannot read.

use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::phrases::{Phrase, has_capital_m, longest};
use crate::import::sheets::texts::protections::{Meaning, is_name, is_single_part, proposal};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::vocabulary::stems::Stem;
use hadr_core::spelling::folded;
use std::collections::{HashMap, HashSet};

/// Replaces each protection that is not wholly understood with the meaning that its stems propose, as a question.
pub(super) fn propose_meanings(sheet: &mut Sheet, choices: &Choices) {
    let role = Role::Protection;
    let Some(column) = sheet.columns.first(role) else { return };
    for position in 0..sheet.rows.len() {
        let row = &sheet.rows[position];
        let Some(mut cell) = sheet.cell(row, role) else { continue };
        if choices.meaning(role, row.written(column)).is_some() || cell.protection().is_ok() && cell.doubts.is_empty() {
            continue;
        }
        let Some(Meaning { text, is_denial }) = proposal(cell.text) else { continue };
        let mut suspect = sheet.suspect(row, role, &format!("is taken for `{text}`"));
        // What a denial denies is too easily misread for the one step to confirm it.
        suspect.is_proposed = !is_denial;
        sheet.rows[position].set(column, &text);
        suspect.meaning = Some(text);
        sheet.rows[position].suspects.push(suspect);
    }
}

/// Keeps only the schedule of a description that is not understood, and nothing where the rows of an application
/// differ.
pub(super) fn clear_unclear(sheets: &mut [Sheet]) {
    let disputed = disputed_descriptions(sheets);
    for sheet in sheets {
        for role in [Role::Protection, Role::BackupInterval] {
            let Some(column) = sheet.columns.first(role) else { continue };
            for position in 0..sheet.rows.len() {
                let row = &sheet.rows[position];
                let text = sheet.text(row, role);
                let is_unclear = match sheet.cell(row, role) {
                    Some(mut cell) if role == Role::Protection => cell.protection().is_err(),
                    Some(mut cell) => cell.schedule().is_err() && !is_faulty_time(text),
                    None => false,
                };
                let is_disputed = role == Role::Protection && disputed.contains(&key(sheet.text(row, Role::Name)));
                if text.is_empty() || !(is_unclear || is_disputed) {
                    continue;
                }
                let phrase = Phrase::read(text);
                let every = longest(phrase.periods.iter().copied()).filter(|every| every.0 > 0.0 && !is_disputed);
                let kept = every.map_or_default(|every| format!("backup every {every}"));
                let reading = if kept.is_empty() { "empty" } else { &format!("a {kept}") };
                let mut suspect = sheet.suspect(row, role, &format!("is unclear, and counts as {reading}"));
                // Whatever `Acme every 6 h` copies, that copy can be 6 h old.
                let has_own_period = every.is_some() && phrase.periods.len() == 1;
                let has_stated_age = has_own_period || role == Role::Protection && has_age_in_other_cell(sheet, row);
                suspect.is_favorable = has_stated_age && !is_disputed && is_single_part(text);
                sheet.rows[position].set(column, &kept);
                sheet.rows[position].suspects.push(suspect);
            }
        }
    }
}

/// Whether the interval in a row is the age of its copy, whatever its protection means. That holds if the protections
/// are kinds of backup, as under `Backup type`, or if the interval may also be a lag.
fn has_age_in_other_cell(sheet: &Sheet, row: &Row) -> bool {
    let names_backups = sheet.heading(Role::Protection).is_some_and(|heading| {
        heading.stems.has(Stem::Backup) && !heading.stems.has_any(&[Stem::Replica, Stem::Secondary, Stem::Recovery])
    });
    (names_backups || sheet.columns.has_variant(Role::BackupInterval))
        && sheet.cell(row, Role::BackupInterval).is_some()
}

/// Returns the keys of the applications whose rows describe their protection differently. There are none if most cells
/// only name a method, since rows that differ in that are different applications.
fn disputed_descriptions(sheets: &[Sheet]) -> HashSet<String> {
    let mut texts: HashMap<String, HashSet<String>> = HashMap::new();
    let mut stated = Vec::new();
    for sheet in sheets.iter().filter(|sheet| sheet.columns.first(Role::Protection).is_some()) {
        for row in &sheet.rows {
            texts
                .entry(key(sheet.text(row, Role::Name)))
                .or_default()
                .insert(folded(sheet.text(row, Role::Protection)));
            stated.extend(sheet.cell(row, Role::Protection).map(|cell| cell.text));
        }
    }
    if stated.len() < 2 || 2 * stated.iter().filter(|text| is_name(text)).count() >= stated.len() {
        return HashSet::new();
    }
    texts.into_iter().filter(|(_, texts)| texts.len() > 1).map(|(name, _)| name).collect()
}

/// Whether a text is a time such as `1M`, `02h00` or `4`. It is left unreadable, since the whole column is probably
/// written in that way.
fn is_faulty_time(text: &str) -> bool {
    has_capital_m(text) || !Phrase::read(text).words.iter().any(|word| word.contains(char::is_alphabetic))
}
