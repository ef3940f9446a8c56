//! Warns of the cells that are read, and that their author may see differently.

use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use crate::tabular::{Flag, UNCHECKED, UNREAD_ROWS};

/// Gives each row its suspects.
pub(in crate::import) fn check_appearance(sheets: &mut [Sheet], warnings: &mut Warnings) {
    for sheet in sheets.iter_mut().filter(|sheet| sheet.file.part.is_some()) {
        if sheet.file.has_unknown_formatting() {
            warnings.add(UNCHECKED, sheet.file.name);
        }
        let table = sheet.file.title();
        let mut of_table = if sheet.has_header { suspects(sheet, sheet.at, table, warnings) } else { Vec::new() };
        let unread = sheet.file.unread_rows();
        for place in &unread {
            warnings.add(UNREAD_ROWS, place);
            sheet.unread_rows.push(place.clone());
        }
        // A missing application would compete with all others for the team.
        of_table.extend(unread.into_iter().next().map(|place| misread(Role::Name, table, &place)));
        for position in 0..sheet.rows.len() {
            let row = &sheet.rows[position];
            let own = suspects(sheet, row.at, sheet.text(row, Role::Name), warnings);
            sheet.rows[position].suspects.extend(own.into_iter().chain(of_table.iter().cloned()));
        }
    }
}

/// `name` is that of its row or its table, by which it is confirmed.
fn misread(role: Role, name: &str, place: &str) -> Suspect {
    let suspect = Suspect::new(Role::Name, name, format!("the list may be misread in {place}"));
    Suspect { role, ..suspect.read_as("read as it is stored") }
}

/// Those of the row at a byte offset.
fn suspects(sheet: &Sheet, at: usize, name: &str, warnings: &mut Warnings) -> Vec<Suspect> {
    let is_header = sheet.has_header && at == sheet.at;
    let mut suspects = Vec::new();
    // A row that is struck through is one doubt, which names its first cell.
    let mut first_struck = None;
    for column in 0..sheet.header.len() {
        let Some(role) = sheet.columns.role_of(column).filter(|role| !role.is_record()) else { continue };
        for &flag in sheet.file.flags(at, column) {
            let is_harmless = match flag {
                // As in `"Tier "0`.
                Flag::UnreadUnit => matches!(role, Role::Name | Role::Tier | Role::Users),
                Flag::PartlyRaised | Flag::HiddenRow => is_header,
                Flag::FilteredRow => {
                    warnings.add(flag.warning(), "");
                    true
                }
                _ => false,
            };
            if !is_harmless {
                let place = sheet.file.locate_flag(flag, at, column);
                warnings.add(flag.warning(), &place);
                let place = if flag == Flag::Struck { first_struck.get_or_insert(place).clone() } else { place };
                // All rows share the question on a hidden column.
                let name = if flag == Flag::HiddenColumn { sheet.file.title() } else { name };
                suspects.extend(sheet.columns.roles_of(column).map(|role| misread(role, name, &place)));
            }
        }
    }
    suspects
}

/// Empties the cells whose 0 only stands for a formula that is not calculated.
pub(super) fn clear_placeholders(sheet: &mut Sheet) {
    for column in
        (0..sheet.header.len()).filter(|column| sheet.columns.role_of(*column).is_some_and(|role| role != Role::Name))
    {
        for row in &mut sheet.rows {
            if sheet.file.flags(row.at, column).contains(&Flag::Placeholder) {
                row.set(column, "");
            }
        }
    }
}
