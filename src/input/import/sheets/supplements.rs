//! Finds the columns that only add to a list, such as those of sites, teams and tests. What is unclear in them is a
//! doubt, never a mistake.

use super::columns::{Choices, is_time};
use super::dependencies;
use super::money;
use super::names::key;
use super::roles::{Heading, ROLES, Role, significant_words};
use super::sheet::Sheet;
use super::sites::is_provider;
use super::vocabulary::headers::{FILLERS, PATTERNS, QUALIFIERS, Qualifier};
use crate::tabular::{cell, has_digit};
use hadr_core::spelling::folded;
use std::collections::{HashMap, HashSet};

pub(super) fn find_columns(sheet: &mut Sheet, choices: &Choices) {
    let headings = Vec::from_iter(sheet.header.iter().map(|name| Heading::read(name)));
    for &(role, ..) in ROLES.iter().filter(|(role, ..)| role.is_supplement() && *role != Role::Ignored) {
        let mut columns = choices.columns(role, &sheet.header);
        if !choices.has(role) {
            let all = 0..sheet.header.len();
            let rank = |column: &usize| headings[*column].as_ref().filter(|one| one.role == role).map(|one| one.rank);
            columns.extend(all.clone().filter(|column| rank(column).is_some()));
            // `RTO tested` may hold dates, or yes and no.
            let has_time = |at: usize| sheet.rows.iter().any(|row| is_time(cell(&row.cells, at), &sheet.header[at]));
            columns.retain(|column| !matches!(role, Role::TestRecovery | Role::TestLoss) || has_time(*column));
            columns.sort_by_key(rank);
            for (_, lists) in PATTERNS.iter().filter(|(other, _)| *other == role) {
                columns.extend(all.clone().filter(|column| fits(&sheet.header[*column], lists)));
            }
            columns.extend(all.filter(|column| is_known_by_cells(role, sheet, *column)));
            columns.retain(|column| choices.names.iter().all(|(_, name)| sheet.header[*column] != *name));
        }
        if let Some(column) = columns.into_iter().find(|column| !sheet.columns.is_read(*column)) {
            sheet.columns.add(role, column);
        }
    }
}

/// `Hosting` may also hold kinds of servers, and `No.` is an ID only if the dependencies refer to it.
fn is_known_by_cells(role: Role, sheet: &Sheet, column: usize) -> bool {
    let texts = |column: usize| sheet.rows.iter().map(move |row| cell(&row.cells, column));
    match role {
        Role::Site => {
            fits(&sheet.header[column], &["hosting hosted", "hosting hosted model type"])
                && texts(column).any(is_provider)
        }
        Role::LossPerHour => money::is_loss_rate(&sheet.header[column]),
        Role::Id if !sheet.columns.is_read(column) => {
            let ids: HashSet<String> = texts(column).filter(|text| has_digit(text)).map(key).collect();
            let is_id = |name: &str| ids.contains(&key(name));
            let cells = sheet.columns.dependencies().flat_map(|(_, column)| texts(column));
            let mut named = cells.flat_map(|text| dependencies::names(text, &is_id));
            ids.len() == texts(column).filter(|text| !text.is_empty()).count() && !ids.is_empty() && named.any(is_id)
        }
        _ => false,
    }
}

fn fits(header: &str, lists: &[&str]) -> bool {
    if header.is_empty() {
        return false;
    }
    let words = significant_words(header);
    let is_among = |word: &str, list: &str| list.split(' ').any(|known| known == word);
    let is_filler = |word: &String| is_among(word, FILLERS) || QUALIFIERS.get(word).is_some_and(Qualifier::is_fact);
    lists.iter().all(|list| words.iter().any(|word| is_among(word, list)))
        && words.iter().all(|word| is_filler(word) || lists.iter().any(|list| is_among(word, list)))
}

/// Empties the cells that cannot be read, or that differ from an earlier row of their application.
pub(super) fn doubt_unclear(sheets: &mut [Sheet]) {
    let mut firsts = HashMap::new();
    for sheet in sheets {
        for column in 0..sheet.header.len() {
            let Some(role) = sheet.columns.role_of(column).filter(|role| role.is_supplement() && !role.is_record())
            else {
                continue;
            };
            for position in 0..sheet.rows.len() {
                let row = &sheet.rows[position];
                let text = folded(sheet.text(row, role));
                if text.is_empty() {
                    continue;
                }
                let first = firsts.entry((key(sheet.text(row, Role::Name)), role.word())).or_insert(text.clone());
                let unreadable = sheet.cell(row, role).and_then(|mut cell| match role {
                    Role::Failover | Role::TestRecovery | Role::TestLoss => cell.duration().err(),
                    Role::LogInterval => cell.logs().err(),
                    Role::Order => cell.tier().err().map(|_| "is not a number"),
                    _ => None,
                });
                if let Some(problem) = unreadable.or((*first != text).then_some("differs from an earlier row")) {
                    let suspect = sheet.suspect(row, role, problem);
                    sheet.rows[position].set(column, "");
                    sheet.rows[position].suspects.push(suspect);
                }
            }
        }
    }
}
