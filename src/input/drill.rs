//! Reads the times that were measured in a recovery drill.
//!
//! A *drill sheet* is a table with a row for each step of a recovery plan. Its column `what` names the step, `expected`
//! has the simulated time, and `measured` is filled in by the people who run the drill. Times count from the failure.
//! The column `failure` says which failure that is, except in the sheets of releases before 0.13. The sheet can be a
//! CSV file, a workbook or a Markdown page.

use crate::cells::durations::DurationFormat;
use crate::cells::headings::{named, position};
use crate::tabular::{
    CHECKSUM_COLUMN, Document, File, Flag, HeaderCandidate, Score, UNCHECKED, UNREAD_ROWS, cell, find_header, titles,
    without_header,
};
use csv::StringRecord;
use hadr_core::phrase::{either, quote, some_of};
use hadr_core::seconds::HOUR;
use hadr_core::text::is_binary_document;
use hadr_core::value::Span;
use hadr_results::drill::{FAILURE_COLUMN, PLAN_TITLE};
use std::collections::{BTreeMap, BTreeSet};

/// The roles of columns. Each is also the usual name of its column.
const ROLES: [&str; 3] = ["what", "expected", "measured"];
/// How many places a warning names.
const NAMED: usize = 5;
const BINARY: &str = "is a workbook, an archive or a PDF: save the drill sheet as CSV";
const NOT_MEASURED: &str = "these times are struck through, not calculated, 0 by a formula or in an unknown unit, so \
    they count as not measured";

/// Reads a drill sheet whose `measured` column was filled in: each step, and the seconds from the failure to its
/// completion, if measured.
///
/// The header is the row with the columns `what` and `measured`. It determines the separator.
pub fn measured(text: &str) -> Result<Vec<(String, Option<f64>)>, String> {
    if is_binary_document(text.as_bytes()) {
        return Err(format!("the file {BINARY}"));
    }
    let mut sheet = DrillSheet::default();
    sheet.add(File { name: "drill sheet", text: text.trim_start_matches('\u{feff}'), part: None }, &[])?;
    Ok(sheet.steps)
}

/// The rows of a drill sheet.
#[derive(Default)]
pub struct DrillSheet {
    /// Each step with its measured time in seconds, as [`measured`] returns them.
    pub steps: Vec<(String, Option<f64>)>,
    /// The expected time of each step, or `None` if it is missing or unreadable. It is only a hint.
    pub expected: Vec<Option<f64>>,
    /// The failures that the sheet says it was written for. There are several only if sheets were joined.
    pub failures: BTreeSet<String>,
    encoding_warning: Option<String>,
    /// Each warning, with the locations of the cells that it concerns.
    doubts: BTreeMap<&'static str, BTreeSet<String>>,
}

/// The header of a drill sheet, and the position of the column with each role.
struct DrillColumns {
    header: HeaderCandidate,
    what: usize,
    expected: Option<usize>,
    measured: usize,
    failure: Option<usize>,
    checksum: Option<usize>,
}

impl DrillSheet {
    /// Reads a drill sheet from a file in any format. `sheets` and `columns` are the values of `--sheet` and
    /// `--column`.
    pub fn read(name: &str, bytes: &[u8], sheets: &[String], columns: &[(String, String)]) -> Result<Self, String> {
        if let Some((role, _)) = columns.iter().find(|(role, _)| !ROLES.contains(&role.as_str())) {
            return Err(format!("unknown column role {}: write {}", quote(role), either(ROLES)));
        }
        let document = Document::open(name, bytes)?;
        if document.is_binary {
            return Err(format!("`{name}` {BINARY}"));
        }
        let mut sheet = Self { encoding_warning: document.encoding_warning.clone(), ..Self::default() };
        // A recovery plan in Markdown can be filled in too. Its table has the column `step` in place of `what`, with
        // numbered steps.
        let mut plan_columns = vec![(String::from("what"), String::from("step"))];
        plan_columns.extend_from_slice(columns);
        let is_plan = !document.is_workbook()
            && fitting_parts(&document, columns).is_empty()
            && !fitting_parts(&document, &plan_columns).is_empty();
        let columns = if is_plan { &plan_columns } else { columns };
        for file in choose(&document, sheets, columns).map_err(|problem| format!("`{name}` {problem}"))? {
            sheet.add(file, columns).map_err(|problem| format!("`{name}`, {problem}"))?;
        }
        if is_plan {
            let heading = document.heading().unwrap_or_default();
            sheet.failures.extend(heading.strip_prefix(PLAN_TITLE).map(String::from));
            for (step, _) in &mut sheet.steps {
                *step = without_number(step).to_owned();
            }
        }
        Ok(sheet)
    }

    /// Returns whether a file has a drill sheet with anything in its column `measured`. A hidden sheet counts, and so
    /// does a time that is mistyped or struck through.
    pub fn is_filled_in(name: &str, bytes: &[u8]) -> bool {
        let Ok(document) = Document::open(name, bytes) else { return false };
        let files = if document.has_parts() { document.parts() } else { vec![document.whole()] };
        files.into_iter().filter(|file| DrillColumns::find(*file, &[]).is_ok()).any(|file| {
            let mut sheet = Self::default();
            let has_unreadable_time = sheet.add(file, &[]).is_err();
            let has_void_time = sheet.doubts.contains_key(NOT_MEASURED);
            has_unreadable_time || has_void_time || sheet.steps.iter().any(|(_, time)| time.is_some())
        })
    }

    /// Returns the warnings about what may be misread.
    pub fn warnings(&self) -> Vec<String> {
        let of_cells = self.doubts.iter().map(|(warning, places)| format!("{warning}: {}", some_of(places, NAMED)));
        self.encoding_warning.iter().cloned().chain(of_cells).collect()
    }

    /// Adds the rows of one table. `choices` are the values of `--column`.
    fn add(&mut self, file: File, choices: &[(String, String)]) -> Result<(), String> {
        let columns = DrillColumns::find(file, choices)?;
        if file.has_unknown_formatting() {
            self.warn(UNCHECKED, quote(file.name));
        }
        for place in file.unread_rows() {
            self.warn(UNREAD_ROWS, place);
        }
        let HeaderCandidate { layout, names, .. } = &columns.header;
        layout.rows(file, layout.body, &mut |row, at| {
            let repeats_header = (0..row.len()).map(|column| cell(row, column)).eq(names);
            if file.is_banner(at) || repeats_header {
                return Ok(true);
            }
            let time_counts = self.check_flags(file, at, &columns);
            let time = if time_counts { cell(row, columns.measured) } else { "" };
            let locate = |problem| format!("{}: {problem}", file.place(at, Some(columns.measured)));
            if let Some(DrillRow { what, seconds: measured }) = columns.step(row, time).map_err(locate)? {
                self.steps.push((what, measured));
                self.expected.push(columns.expected.and_then(|column| seconds(cell(row, column))));
                let failure = columns.failure.map(|column| text_of(row, column));
                self.failures.extend(failure.filter(|name| !name.is_empty()).map(String::from));
            }
            if since_midnight(time).is_some() {
                self.warn("times with AM or PM are read as the time since a failure at midnight", quote(file.name));
            }
            Ok(true)
        })
    }

    /// Warns of cells in a row that may be misread, as when they are struck through. Returns whether the row's measured
    /// time counts.
    fn check_flags(&mut self, file: File, at: usize, columns: &DrillColumns) -> bool {
        let mut counts = true;
        for column in [columns.what, columns.measured] {
            for &flag in file.flags(at, column) {
                let is_void =
                    flag.is_uncalculated() || matches!(flag, Flag::Struck | Flag::ZeroFormula | Flag::UnreadUnit);
                // A flag on the name of the step does not void the time, since people strike through steps that are
                // done.
                let voids_time = is_void && column == columns.measured;
                self.warn(if voids_time { NOT_MEASURED } else { flag.warning() }, file.locate_flag(flag, at, column));
                counts &= !voids_time;
            }
        }
        counts
    }

    fn warn(&mut self, warning: &'static str, place: String) {
        self.doubts.entry(warning).or_default().insert(place);
    }
}

/// Removes the number from a step such as `3. Promote the replica`.
fn without_number(step: &str) -> &str {
    match step.split_once(". ") {
        Some((number, name)) if number.parse::<u32>().is_ok() => name,
        _ => step,
    }
}

/// Returns the sheets or tables that have the columns of a drill sheet.
fn fitting_parts<'d>(document: &'d Document, columns: &[(String, String)]) -> Vec<File<'d>> {
    document.fitting(&|part| DrillColumns::find(part, columns).is_ok())
}

/// Chooses the parts of a document to read. An error completes a sentence about the file.
fn choose<'d>(
    document: &'d Document,
    sheets: &[String],
    columns: &[(String, String)],
) -> Result<Vec<File<'d>>, String> {
    if !document.has_parts() {
        return if sheets.is_empty() {
            Ok(vec![document.whole()])
        } else {
            Err("has no sheets: leave out `--sheet`".into())
        };
    }
    if !sheets.is_empty() {
        return document.all_named(sheets);
    }
    let fitting = fitting_parts(document, columns);
    match fitting.len() {
        0 => {
            Err("has no sheet or table with the columns `what` and `measured`: name them with `--column ROLE=NAME`"
                .into())
        }
        1 => Ok(fitting),
        _ => Err(format!("has several drill sheets: choose among {} with `--sheet NAME`", titles(&fitting))),
    }
}

/// One row of a drill sheet.
struct DrillRow {
    what: String,
    /// The measured time from the failure, if there is one.
    seconds: Option<f64>,
}

impl DrillColumns {
    /// Finds the header and the columns of a table. `choices` are the values of `--column`.
    fn find(file: File, choices: &[(String, String)]) -> Result<Self, String> {
        let name =
            |role: &'static str| choices.iter().rfind(|(chosen, _)| chosen == role).map_or(role, |(_, name)| name);
        let [what, expected, measured] = ROLES.map(name);
        let column = |names: &[String], name: &str| named(names, name).first().copied();
        let recognize = |names: &[String]| {
            let has_both = column(names, what).is_some() && column(names, measured).is_some();
            has_both.then_some(Score { stated: 0, is_preferred: true })
        };
        let missing = |name: &str| {
            format!("the header has no column {}: put the row `what,expected,measured` above the steps", quote(name))
        };
        let header = if position(what).is_some() && position(measured).is_some() {
            without_header(file)
        } else {
            find_header(file, &recognize).ok_or_else(|| missing(what))?
        };
        Ok(Self {
            what: column(&header.names, what).ok_or_else(|| missing(what))?,
            expected: column(&header.names, expected),
            measured: column(&header.names, measured).ok_or_else(|| missing(measured))?,
            failure: column(&header.names, FAILURE_COLUMN),
            checksum: column(&header.names, CHECKSUM_COLUMN),
            header,
        })
    }

    /// Reads the step of a row whose measured time is `time`. Returns `None` for an empty row.
    fn step(&self, row: &StringRecord, time: &str) -> Result<Option<DrillRow>, String> {
        let what = text_of(row, self.what);
        if ["", "-", "–", "n/a"].iter().any(|blank| time.eq_ignore_ascii_case(blank)) {
            // In a text editor, people may type the time into one of the last columns.
            for (column, name) in [(self.failure, FAILURE_COLUMN), (self.checksum, CHECKSUM_COLUMN)] {
                let misplaced = column.map_or("", |column| cell(row, column));
                if seconds(misplaced).is_some() {
                    let help = "move it to the column `measured`";
                    return Err(format!("the time {} is in the column `{name}`: {help}", quote(misplaced)));
                }
            }
            return Ok((!what.is_empty()).then(|| DrillRow { what: what.to_owned(), seconds: None }));
        }
        if what.is_empty() {
            return Err(format!("the time {} has no step: fill in the column `what`", quote(time)));
        }
        let help =
            if row.len() > self.header.names.len() { ", and quote cells that contain the separator" } else { "" };
        let invalid = || format!("{} is no time: write `0:14:30` (h:mm:ss) or `14 min`{help}", quote(time));
        let seconds = seconds(time).ok_or_else(invalid)?;
        Ok(Some(DrillRow { what: what.to_owned(), seconds: Some(seconds) }))
    }
}

/// Returns the text of a cell. Text that a spreadsheet would run as a formula is written with a leading apostrophe.
fn text_of(row: &StringRecord, column: usize) -> &str {
    let text = cell(row, column);
    text.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(text)
}

/// Reads `0:14:30`, or a duration as in a scenario or a list. `14:30` is refused: it may be hours or minutes.
fn seconds(text: &str) -> Option<f64> {
    let as_in_scenario = || text.parse().ok().map(|Span(seconds)| seconds);
    clock(text).or_else(|| since_midnight(text)).or_else(as_in_scenario).or_else(|| whole_units(text))
}

/// Reads a duration such as `1h30`. Without a sign or a mark in its numbers, it has only one reading.
fn whole_units(text: &str) -> Option<f64> {
    if !text.chars().all(|c| c.is_alphanumeric() || c == ' ') {
        return None;
    }
    DurationFormat::default().read(text, &mut |number, _| Ok(number)).ok().map(|duration| duration.seconds)
}

/// Reads a time with AM or PM as the seconds since midnight. That is needed because a spreadsheet in US English saves
/// `0:07:30` as `12:07:30 AM`.
fn since_midnight(text: &str) -> Option<f64> {
    const NOON: f64 = 12.0 * HOUR;
    let (time, half) = text.rsplit_once(char::is_whitespace)?;
    let seconds = clock(time).filter(|seconds| *seconds < NOON + HOUR)? % NOON;
    match &*half.to_lowercase() {
        "am" => Some(seconds),
        "pm" => Some(seconds + NOON),
        _ => None,
    }
}

/// Reads `h:mm:ss` as seconds.
fn clock(text: &str) -> Option<f64> {
    let [hours, minutes, seconds] = text.split(':').collect::<Vec<_>>()[..] else { return None };
    let hours: u32 = hours.parse().ok()?;
    let minutes: u32 = minutes.parse().ok()?;
    let seconds = seconds.replace(',', ".").parse().ok().filter(|seconds: &f64| (0.0..1e9).contains(seconds))?;
    Some(HOUR * f64::from(hours) + 60.0 * f64::from(minutes) + seconds)
}
