//! Adds up the sizes in a table that has a row for each server of an application.

use crate::cells::units::size_unit;
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use std::collections::{BTreeMap, HashMap};

/// Gives each row of such an application the sums.
pub(super) fn add_sizes(sheet: &mut Sheet, warnings: &mut Warnings) {
    let names_servers =
        |column: &usize| !sheet.columns.is_read(*column) && sheet.headings[*column].notation().names_servers;
    let columns: Vec<usize> = (0..sheet.header.len()).filter(names_servers).collect();
    if columns.is_empty() {
        return;
    }
    // By application: the position and the server of each row.
    let mut applications: BTreeMap<String, Vec<(usize, String)>> = BTreeMap::new();
    for (position, row) in sheet.rows.iter().enumerate() {
        let server: Vec<&str> = columns.iter().map(|column| cell(&row.cells, *column)).collect();
        applications.entry(key(sheet.text(row, Role::Name))).or_default().push((position, key(&server.join(" "))));
    }
    for rows in applications.values().filter(|rows| rows.iter().any(|(_, server)| *server != rows[0].1)) {
        for role in [Role::Memory, Role::DataSize] {
            let Some((column, sum)) = sheet.columns.first(role).zip(sum(sheet, rows, role)) else { continue };
            let name = sheet.text(&sheet.rows[rows[0].0], Role::Name);
            warnings.add("these have a row for each of their servers, whose sizes were added", name);
            for (position, _) in rows {
                sheet.rows[*position].set(column, &sum);
                sheet.rows[*position].has_sums = true;
            }
        }
    }
}

/// Returns the sum of the sizes in the smallest of their units. Returns `None` if a size is unreadable, has no server,
/// or differs from another of its server.
fn sum(sheet: &Sheet, rows: &[(usize, String)], role: Role) -> Option<String> {
    let column = sheet.columns.first(role)?;
    let mut by_server = HashMap::new();
    let mut bytes = 0.0;
    let mut units = Vec::new();
    for (position, server) in rows {
        let row = &sheet.rows[*position];
        // A merged cell is the size of all its rows together.
        if sheet.file.is_covered_by_merged_cell(row.at, column) && !units.is_empty() {
            continue;
        }
        let Some(mut cell) = sheet.cell(row, role) else { continue };
        let Some(size) = cell.size().ok()? else { continue };
        match by_server.insert(server, size.bytes) {
            None if !server.is_empty() => bytes += size.bytes,
            Some(earlier) if earlier == size.bytes => {}
            _ => return None,
        }
        units.push(size_unit(&size.text)?);
    }
    let (unit, unit_bytes) = units.into_iter().min_by(|a, b| a.1.total_cmp(&b.1))?;
    // Three decimals could be taken for thousands.
    Some(format!("{:.4} {unit}", bytes / unit_bytes))
}
