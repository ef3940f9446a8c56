//! Reads what it can of a column that describes protections in free text, and names the cells that it cannot read.

use super::names::key;
use super::protections::{is_about_replication, is_mentioned, is_mode};
use super::remarks::is_denial;
use super::roles::{Role, is_among};
use super::sheet::{Sheet, Suspect};
use crate::cells::headings::words;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;
use hadr_core::spelling::folded;
use std::collections::{HashMap, HashSet};

/// Headers whose cells are usually sentences. Unlike that of a role, they do not make a table a list.
const HEADERS: &str = "backup backups backupstrategy backupmethod backuptype backupsolution replication \
    replicationmethod replicationstrategy replicationtype replicationmode replicated backupreplication drsolution";
pub(super) const NOT_UNDERSTOOD: &str = "these protections are not understood, or contradict other cells, so they \
    count as empty; write `replication`, `backup` or `none`";

/// Gives a list without a column of protections the only one that names them, or else the only one with modes of
/// replication. What the others say is a doubt.
pub(super) fn find_column(sheet: &mut Sheet) {
    if sheet.columns.first(Role::Protection).is_some() {
        return;
    }
    let mut naming = Vec::new();
    let mut with_modes = Vec::new();
    for (column, heading) in sheet.header.iter().enumerate() {
        if sheet.columns.is_read(column) || !is_among(&words(heading).concat(), HEADERS) {
            continue;
        }
        let cells = || sheet.rows.iter().map(|row| cell(&row.cells, column));
        if cells().any(is_mentioned) {
            naming.push(column);
        } else if is_about_replication(heading) && cells().any(is_mode) {
            with_modes.push(column);
        }
    }
    if let (&[column], _) | ([], &[column]) = (&naming[..], &with_modes[..]) {
        sheet.columns.add(Role::Protection, column);
        sheet.has_descriptions = true;
    }

    for column in naming.into_iter().chain(with_modes).filter(|&column| !sheet.columns.is_read(column)) {
        for row in &mut sheet.rows {
            let text = cell(&row.cells, column);
            if !text.is_empty() && !is_denial(text) {
                let place = sheet.file.locate_cell(row.at, Some(column));
                let doubt = format!("{} under {} ({place}) is not read", quote(text), quote(&sheet.header[column]));
                row.suspects.push(Suspect { role: Role::Protection, doubt });
            }
        }
    }
}

/// Empties the descriptions that are not understood, or on which the rows of an application differ.
pub(super) fn clear_unclear(sheets: &mut [Sheet], warnings: &mut Warnings) {
    if !sheets.iter().any(|sheet| sheet.has_descriptions) {
        return;
    }
    let mut texts: HashMap<String, HashSet<String>> = HashMap::new();
    for sheet in sheets.iter().filter(|sheet| sheet.columns.first(Role::Protection).is_some()) {
        for row in &sheet.rows {
            texts
                .entry(key(sheet.text(row, Role::Name)))
                .or_default()
                .insert(folded(sheet.text(row, Role::Protection)));
        }
    }
    for sheet in sheets.iter_mut().filter(|sheet| sheet.has_descriptions) {
        let column = sheet.columns.first(Role::Protection).expect("descriptions are in a column");
        let is_only_replication = is_about_replication(&sheet.header[column]);
        for position in 0..sheet.rows.len() {
            let row = &sheet.rows[position];
            let text = sheet.text(row, Role::Protection);
            let is_denied = is_only_replication && is_denial(text);
            let is_unclear = !is_denied
                && sheet.cell(row, Role::Protection).map_or(is_only_replication, |mut cell| cell.protection().is_err());
            let is_disputed = texts[&key(sheet.text(row, Role::Name))].len() > 1;
            if !text.is_empty() && (is_unclear || is_disputed) {
                let place = sheet.file.locate_cell(row.at, Some(column));
                warnings.add(NOT_UNDERSTOOD, &format!("{} in {place}", quote(text)));
                let suspect = sheet.suspect(row, Role::Protection, "is unclear, and counts as empty");
                sheet.rows[position].set(column, "");
                sheet.rows[position].suspects.push(suspect);
            }
        }
    }
}
