//! Lets only the latest test of an application count, if several rows have one.

use super::names::key;
use super::roles::Role;
use super::sheet::Sheet;
use crate::cells::dates::Calendar;
use crate::import::warnings::Warnings;
use std::collections::BTreeMap;

const CELLS: [Role; 4] = [Role::TestDate, Role::TestResult, Role::TestRecovery, Role::TestLoss];

/// A row with a test.
#[derive(Clone, Copy)]
struct Test {
    table: usize,
    row: usize,
    /// The first row of its application in its table, which is the only one that is read.
    first_row: usize,
    /// In seconds. None if it cannot be read.
    date: Option<f64>,
}

/// Gives all rows of an application the cells of its latest test. Without a date for each test, or with two on the last
/// day, the rows stay as they are, so that their differences are a question.
pub(super) fn keep_latest(sheets: &mut [Sheet], warnings: &mut Warnings) {
    let mut tests: BTreeMap<String, Vec<Test>> = BTreeMap::new();
    for (table, sheet) in sheets.iter().enumerate().filter(|(_, sheet)| sheet.columns.roles().any(Role::is_of_test)) {
        let mut calendar = Calendar::new(None, None).expect("the defaults are valid");
        let dates = Vec::from_iter(sheet.rows.iter().map(|row| sheet.text(row, Role::TestDate)));
        for date in dates.iter().filter(|date| !date.is_empty()) {
            calendar.narrow(date);
        }
        let mut first_rows = BTreeMap::new();
        for (position, row) in sheet.rows.iter().enumerate() {
            let name = key(sheet.text(row, Role::Name));
            let first_row = *first_rows.entry(name.clone()).or_insert(position);
            // A date alone may be that of a test which is only planned.
            if CELLS[1..].iter().any(|role| sheet.cell(row, *role).is_some()) {
                let date = calendar.read(dates[position]).ok().map(|time| time.seconds);
                tests.entry(name).or_default().push(Test { table, row: position, first_row, date });
            }
        }
    }
    for mut all in tests.into_values() {
        all.sort_by(|one, other| one.date.unwrap_or(0.0).total_cmp(&other.date.unwrap_or(0.0)));
        let (&latest, earlier) = all.split_last().expect("it has a test");
        if earlier.iter().any(|test| test.date.is_none() || test.date == latest.date) {
            continue;
        }
        let (sheet, row) = (&sheets[latest.table], &sheets[latest.table].rows[latest.row]);
        if !earlier.is_empty() {
            warnings.add("these have several tests, of which only the latest counts", sheet.text(row, Role::Name));
        }
        for test in earlier {
            let others = &mut sheets[test.table];
            for column in CELLS.iter().filter_map(|role| others.columns.first(*role)) {
                others.rows[test.row].set(column, "");
            }
        }
        let sheet = &mut sheets[latest.table];
        for column in CELLS.iter().filter_map(|role| sheet.columns.first(*role)) {
            let text = sheet.rows[latest.row].cells.get(column).unwrap_or_default().to_owned();
            sheet.rows[latest.first_row].set(column, &text);
        }
    }
}
