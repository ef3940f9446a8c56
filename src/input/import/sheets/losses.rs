//! What the options that get past a mistake would leave out of the input.

use super::mistakes::{Mistakes, Remedy};
use super::remarks::{is_none, is_unknown};
use super::sheet::Sheet;
use hadr_core::phrase::{plural, quote, some_of};
use std::collections::BTreeSet;

impl Mistakes {
    /// Records what the remedies would drop from these tables.
    pub(super) fn count_losses(&mut self, sheets: &[Sheet]) {
        self.losses.extend(self.remedies.iter().filter_map(|remedy| match remedy {
            Remedy::Column(role, name) if name.is_empty() => lost_values(role, sheets),
            Remedy::Column(..) => None,
            Remedy::Sheet(title) => lost_rows(title, sheets),
        }));
    }
}

fn lost_values(role: &str, sheets: &[Sheet]) -> Option<String> {
    let mut headers = BTreeSet::new();
    let mut count = 0;
    for sheet in sheets {
        for (column, header) in sheet.header.iter().enumerate() {
            if let Some(role) = sheet.columns.role_of(column).filter(|other| other.word() == role) {
                headers.insert(quote(header));
                let texts = sheet.rows.iter().map(|row| row.written(column));
                // `None` is a protection, but no time.
                count += texts.filter(|text| !is_unknown(text) && (role.has_meanings() || !is_none(text))).count();
            }
        }
    }
    let headers = some_of(headers, 5);
    (count > 1).then(|| format!("all {count} values under {headers}; correcting the faulty cells keeps them"))
}

fn lost_rows(kept: &str, sheets: &[Sheet]) -> Option<String> {
    let file = sheets.iter().find(|sheet| sheet.file.title() == kept)?.file.name;
    let others = || sheets.iter().filter(|sheet| sheet.file.name == file && sheet.file.title() != kept);
    let rows = plural(others().map(|sheet| sheet.rows.len()).sum::<usize>(), "row");
    let titles = some_of(others().map(|sheet| quote(sheet.file.title())), 20);
    Some(format!("all of {titles} ({rows}); correcting the rows that differ keeps them"))
}
