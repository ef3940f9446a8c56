//! Finds the columns of sites, of log backups, of the failover time and of the order. What is unclear in them is a
//! doubt, never a mistake.

use super::columns::Choices;
use super::names::key;
use super::roles::{Role, is_among, significant_words};
use super::sheet::Sheet;
use super::vocabulary::headers::{FILLERS, PATTERNS, QUALIFIERS, Qualifier};
use crate::import::warnings::Warnings;
use hadr_core::spelling::folded;
use std::collections::HashMap;

pub(super) const DOUBTFUL: &str = "these cells put verdicts in doubt";

pub(super) fn find_columns(sheet: &mut Sheet, choices: &Choices) {
    for (role, lists) in PATTERNS {
        let mut columns = choices.columns(role, &sheet.header);
        if !choices.has(role) {
            columns.extend((0..sheet.header.len()).filter(|column| fits(&sheet.header[*column], lists)));
            columns.retain(|column| choices.names.iter().all(|(_, name)| sheet.header[*column] != *name));
        }
        if let Some(column) = columns.into_iter().find(|column| !sheet.columns.is_read(*column))
            && sheet.columns.first(role).is_none()
        {
            sheet.columns.add(role, column);
        }
    }
}

fn fits(header: &str, lists: &[&str]) -> bool {
    if header.is_empty() {
        return false;
    }
    let words = significant_words(&header.replace("ff-site", "ffsite"));
    let is_filler = |word: &String| is_among(word, FILLERS) || QUALIFIERS.get(word).is_some_and(Qualifier::is_fact);
    lists.iter().all(|list| words.iter().any(|word| is_among(word, list)))
        && words.iter().all(|word| is_filler(word) || lists.iter().any(|list| is_among(word, list)))
}

/// Empties the cells that cannot be read, or that differ from an earlier row of their application.
pub(super) fn doubt_unclear(sheets: &mut [Sheet], warnings: &mut Warnings) {
    let mut firsts = HashMap::new();
    for sheet in sheets {
        for column in 0..sheet.header.len() {
            let Some(role) = sheet.columns.role_of(column).filter(|role| role.is_supplement()) else { continue };
            for position in 0..sheet.rows.len() {
                let row = &sheet.rows[position];
                let text = folded(sheet.text(row, role));
                if text.is_empty() {
                    continue;
                }
                let first = firsts.entry((key(sheet.text(row, Role::Name)), role.word())).or_insert(text.clone());
                let unreadable = sheet.cell(row, role).and_then(|mut cell| match role {
                    Role::Failover => cell.duration().err(),
                    Role::LogInterval => cell.logs().err(),
                    Role::Order => cell.tier().err().map(|_| "is not a number"),
                    _ => None,
                });
                if let Some(problem) = unreadable.or((*first != text).then_some("differs from an earlier row")) {
                    let suspect = sheet.suspect(row, role, problem);
                    warnings.add(DOUBTFUL, &suspect.doubt);
                    sheet.rows[position].set(column, "");
                    sheet.rows[position].suspects.push(suspect);
                }
            }
        }
    }
}
