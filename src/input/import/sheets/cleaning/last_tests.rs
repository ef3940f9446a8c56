//! Lets only the latest test of an application count, if several rows have one.

use crate::cells::dates::Calendar;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::Role;
use crate::import::warnings::Warnings;
use hadr_core::spelling::folded;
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
/// day, only the user can say which that is.
pub(super) fn keep_latest(sheets: &mut [Sheet], choices: &Choices, warnings: &mut Warnings) {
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
    for mut earlier in tests.into_values() {
        let Some(position) = latest_by_date(&earlier).or_else(|| ask_for_latest(sheets, &earlier, choices)) else {
            continue;
        };
        let latest = earlier.remove(position);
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

/// The position of the test that is later than all others.
fn latest_by_date(tests: &[Test]) -> Option<usize> {
    let is_before = |one: usize, other: usize| tests[one].date.is_some() && tests[one].date < tests[other].date;
    let last = (0..tests.len()).reduce(|last, next| if is_before(last, next) { next } else { last })?;
    (0..tests.len()).all(|other| other == last || is_before(other, last)).then_some(last)
}

/// Makes each cell that differs from the first test a question, and returns the position of the test that the user has
/// confirmed. While a question is open, any of the tests may be superseded, so all are emptied.
fn ask_for_latest(sheets: &mut [Sheet], tests: &[Test], choices: &Choices) -> Option<usize> {
    let mut confirmed = None;
    let mut is_open = false;
    for &role in &CELLS[1..] {
        let mut first = None;
        for (position, test) in tests.iter().enumerate() {
            let sheet = &mut sheets[test.table];
            let Some(value) = measured(sheet, test.row, role) else { continue };
            if *first.get_or_insert_with(|| value.clone()) == value {
                continue;
            }
            let suspect = sheet.suspect(&sheet.rows[test.row], role, "differs from an earlier row");
            if choices.settle(&suspect) {
                confirmed = Some(position);
            } else {
                is_open = true;
                sheet.rows[test.row].suspects.push(suspect.read_as("the latest test"));
            }
        }
    }
    if !is_open {
        return confirmed;
    }
    for test in tests {
        let sheet = &mut sheets[test.table];
        for role in CELLS {
            if let Some(column) = sheet.columns.first(role).filter(|_| !sheet.columns.has_variant(role)) {
                sheet.rows[test.row].set(column, "");
            }
        }
    }
    None
}

/// What a test has found, in a form that is the same for `60 min` and `1 h`. An estimate is no test.
fn measured(sheet: &Sheet, row: usize, role: Role) -> Option<String> {
    let mut cell = sheet.cell(&sheet.rows[row], role).filter(|_| !sheet.columns.has_variant(role))?;
    let time = cell.duration().ok().flatten();
    Some(time.map_or_else(|| folded(cell.text), |time| time.to_string()))
}
