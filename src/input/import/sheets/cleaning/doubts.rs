//! Enforces one rule for every cell that is read: it is understood whole, or it puts the verdicts of its application in
//! doubt.
//!
//! The reader of a value says how it departs from the text, with a `Doubt`. This also covers the cells without a value.
//!
//! `TBD` is a doubt as a dependency, a data size or a protection with a lag; elsewhere it counts as empty.

use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::remarks::{
    has_mark, is_stateless, is_unknown, is_wholly_stateless, note, without_note,
};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::values::Doubt;
use crate::import::sheets::texts::{name_lists, site_names};
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;
use std::collections::HashSet;

/// Gives each row its suspects.
pub(super) fn check_cells(sheets: &mut [Sheet], warnings: &mut Warnings) {
    let mut names = HashSet::new();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list()) {
        names.extend(sheet.rows.iter().map(|row| key(sheet.text(row, Role::Name))));
    }
    for sheet in sheets {
        let of_header = sheet.questions.clone();
        for position in 0..sheet.rows.len() {
            let suspects = suspects(sheet, &sheet.rows[position], &names, warnings);
            sheet.rows[position].suspects.extend(suspects.into_iter().chain(of_header.iter().cloned()));
        }
    }
}

fn suspects(sheet: &Sheet, row: &Row, names: &HashSet<String>, warnings: &mut Warnings) -> Vec<Suspect> {
    let name = sheet.text(row, Role::Name);
    let mut suspects = Vec::new();
    for (role, column) in sheet.columns.iter() {
        let text = cell(&row.cells, column);
        if role.is_dependency() {
            suspects.extend(of_dependencies(text, &sheet.header[column], name, names));
            continue;
        }
        let Some(doubt) = of_value(sheet, row, role) else { continue };
        let Some(problem) = doubt.problem() else { continue };
        // `meanings` says how each of the others is read.
        if !role.has_meanings() {
            warnings.add(doubt.warning(), &format!("{} under {}", quote(text), quote(&sheet.header[column])));
        }
        if is_stateless(sheet.text(row, role)) {
            // That decides how the application recovers, in whichever column it stands.
            suspects.push(sheet.suspect_in(row, Role::Protection, column, problem));
        }
        // The remark of `4 h / 1 h (weekdays)` may be on both.
        for affected in sheet.columns.roles_of(column) {
            let mut suspect = sheet.suspect_in(row, affected, column, problem);
            match doubt {
                Doubt::Unknown => suspect.row = Some(name.into()),
                Doubt::WordsOnBackups => suspect.is_favorable = true,
                Doubt::LowerEnd | Doubt::UpperEnd if sheet.headings[column].pair.is_none() => {
                    suspect.range_cell = Some(format!("{} under {}", quote(text), quote(&sheet.header[column])));
                }
                _ => {}
            }
            suspects.push(suspect);
        }
    }
    suspects
}

fn of_dependencies(text: &str, header: &str, row_name: &str, names: &HashSet<String>) -> Vec<Suspect> {
    let is_known = |name: &str| names.contains(&key(name));
    let mut suspects = Vec::new();
    for name in name_lists::names(text, &is_known) {
        if name.is_empty() || is_known(name) || is_wholly_stateless(name) {
            continue;
        }
        let suspect = |doubt: Doubt| {
            let problem = doubt.problem().expect("it may change a verdict");
            Suspect::new(Role::Needs, name, format!("{} under {} {problem}", quote(name), quote(header)))
        };
        if is_unknown(name) {
            suspects
                .push(Suspect { row: Some(row_name.into()), ..suspect(Doubt::Unknown).read_as("none").favorable() });
        } else if without_note(name) != name {
            suspects.push(suspect(Doubt::Remark).read_as(&quote(without_note(name))));
        }
    }
    suspects
}

fn of_value(sheet: &Sheet, row: &Row, role: Role) -> Option<Doubt> {
    let text = sheet.text(row, role);
    if text.is_empty() || role.is_record() || matches!(role, Role::Name | Role::Relation) {
        return None;
    } else if is_unknown(text) && note(text).is_empty() {
        // A lag alone makes a replica. Any other value that is not known is guessed, or is no target.
        let is_beside_lag = role == Role::Protection && sheet.cell(row, Role::Lag).is_some();
        return (role == Role::DataSize || is_beside_lag).then_some(Doubt::Unknown);
    } else if has_mark(text) {
        return Some(Doubt::Mark);
    }
    let Some(mut cell) = sheet.cell(row, role) else {
        return (!note(text).is_empty() && !is_wholly_stateless(text)).then_some(Doubt::Remark);
    };
    // An unreadable cell is a question, an untested target or a suspect, as its role decides.
    match role {
        Role::Tier | Role::Order => _ = cell.tier().ok()?,
        Role::Rto | Role::Rpo => _ = cell.target().ok()?,
        Role::Recovery | Role::Failover | Role::Lag | Role::TestRecovery | Role::TestLoss => {
            _ = cell.duration().ok()?
        }
        Role::Memory | Role::DataSize => _ = cell.size().ok()?,
        Role::Users => _ = cell.count().ok()?,
        Role::Protection => _ = cell.protection().ok()?,
        Role::BackupInterval => _ = cell.schedule().ok()?,
        Role::LogInterval => _ = cell.logs().ok()?,
        Role::RecoverySite => return site_names::has_remark(text).then_some(Doubt::Remark),
        // `sites` accounts for each word of a site, and the others have no value to read.
        _ => {}
    }
    if sheet.lacks_second_target(row, role) {
        cell.doubts.push(Doubt::BothTargets);
    }
    cell.doubts.into_iter().find(|doubt| doubt.problem().is_some())
}
