//! Reads the tables of tiers and of teams as sheets.

use super::kinds;
use super::tier_tables::{self, TierTable};
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::texts::roles::Role;
use crate::tabular::{File, HeaderCandidate, find_header, has_digit};

/// Returns the tables of tiers and of teams in a file, other than one that has been read as a list.
pub(super) fn find<'t>(file: File<'t>, choices: &Choices, read: &[Sheet<'t>]) -> Vec<Sheet<'t>> {
    let is_read = read.iter().any(|other| other.file.title() == file.title());
    let mut sheets = Vec::from_iter(if is_read { None } else { of_teams(file, choices) });
    for TierTable { at, mut header, span, columns, rows, separator, .. } in tier_tables::find(file, choices) {
        let is_same = |other: &Sheet| other.file.title() == file.title() && other.at == at;
        if read.iter().any(|other| is_same(other) && other.columns.is_read(span.start)) {
            continue;
        }
        header.truncate(span.end);
        let rows = rows.into_iter().map(|(at, cells)| Row::new(cells, at)).collect();
        sheets.push(Sheet::new(file, header, at, columns, rows, separator));
    }
    sheets
}

/// Returns the table of teams in a file. One of its sizes must have a digit, since `Members` may also hold names.
fn of_teams<'t>(file: File<'t>, choices: &Choices) -> Option<Sheet<'t>> {
    let header = find_header(file, &|names| Some(kinds::teams(names, choices)?.score()))?;
    let columns = kinds::teams(&header.names, choices)?;
    let rows = Row::below(file, &header)?;
    let HeaderCandidate { layout, names, .. } = header;
    let sheet = Sheet::new(file, names, layout.header, columns, rows, layout.separator);
    sheet.rows.iter().any(|row| has_digit(sheet.text(row, Role::TeamSize))).then_some(sheet)
}
