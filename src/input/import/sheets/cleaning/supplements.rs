//! Checks the columns that only add to a list, such as those of sites, teams and tests. What is unclear in them is a
//! doubt, never a mistake.

use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::Role;
use hadr_core::spelling::folded;
use std::collections::HashMap;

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
