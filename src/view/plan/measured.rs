//! Reads the times measured in a drill from CSV, as spreadsheets save it.

use csv::{ReaderBuilder, StringRecord, Trim};
use hadr_core::phrase::quote;
use hadr_core::seconds::HOUR;
use hadr_core::text::is_binary_document;
use hadr_core::value::Span;

/// A step of the plan, and the seconds from the failure to its completion in a drill, if measured.
pub type Measured = (String, Option<f64>);

/// Reads a drill sheet whose `measured` column was filled in.
///
/// The header is the first row with the columns `what` and `measured`. It determines the separator.
pub fn measured(text: &str) -> Result<Vec<Measured>, String> {
    Ok(read_sheet(text)?.0)
}

/// The rows of a drill sheet, and the expected time of each. That is only a hint, and may be missing or no time.
pub(super) fn read_sheet(text: &str) -> Result<(Vec<Measured>, Vec<Option<f64>>), String> {
    if is_binary_document(text) {
        return Err("the file is a workbook, an archive or a PDF: save the drill sheet as CSV".into());
    }
    // The reader counts only line feeds, and would count that of a CRLF one row late.
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    let mut missing = "what";
    for separator in *b",;\t|" {
        let mut format = ReaderBuilder::new();
        format.delimiter(separator).has_headers(false).flexible(true).trim(Trim::All);
        // Rows of any length from valid UTF-8 in memory: reading cannot fail.
        let mut rows = format.from_reader(text.as_bytes()).into_records().flatten();
        while let Some(header) = rows.next() {
            let column = |name: &str| header.iter().position(|cell| cell.eq_ignore_ascii_case(name));
            match (column("what"), column("measured")) {
                (Some(what), Some(time)) => {
                    let columns = Columns { what, time, count: header.len() };
                    let mut steps = Vec::new();
                    let mut expected = Vec::new();
                    for row in rows.filter(|row| *row != header) {
                        let step =
                            columns.step(&row).map_err(|error| format!("line {}: {error}", line(&text, &row)))?;
                        if let Some(step) = step {
                            steps.push(step);
                            expected.push(column("expected").and_then(|column| row.get(column)).and_then(seconds));
                        }
                    }
                    return Ok((steps, expected));
                }
                (Some(_), None) => missing = "measured",
                (None, _) => {}
            }
        }
    }
    Err(format!("the header has no column `{missing}`: put the row `what,expected,measured` above the steps"))
}

struct Columns {
    what: usize,
    time: usize,
    count: usize,
}

impl Columns {
    /// `None` for an empty row.
    fn step(&self, row: &StringRecord) -> Result<Option<Measured>, String> {
        let [what, time] = [self.what, self.time].map(|column| row.get(column).unwrap_or_default());
        // Text that a spreadsheet would run as a formula is written with a leading apostrophe.
        let what = what.strip_prefix('\'').filter(|rest| rest.starts_with(['=', '+', '-', '@'])).unwrap_or(what);
        if ["", "-", "–", "n/a"].iter().any(|blank| time.eq_ignore_ascii_case(blank)) {
            return Ok((!what.is_empty()).then(|| (what.to_owned(), None)));
        }
        if what.is_empty() {
            return Err(format!("the time {} has no step: fill in the column `what`", quote(time)));
        }
        let help = if row.len() > self.count { ", and quote cells that contain the separator" } else { "" };
        let invalid = || format!("{} is no time: write `0:14:30` (h:mm:ss) or `14 min`{help}", quote(time));
        Ok(Some((what.to_owned(), Some(seconds(time).ok_or_else(invalid)?))))
    }
}

/// The line of a row. Its recorded position precedes the empty lines above it.
fn line(text: &str, row: &StringRecord) -> usize {
    let Some(position) = row.position() else { return 1 };
    position.line() as usize + text.bytes().skip(position.byte() as usize).take_while(|byte| *byte == b'\n').count()
}

/// `0:14:30`, or a duration as in a scenario. `14:30` is refused: it may be hours or minutes.
fn seconds(text: &str) -> Option<f64> {
    let [hours, minutes, seconds] = text.split(':').collect::<Vec<_>>()[..] else {
        return text.parse().ok().map(|Span(seconds)| seconds);
    };
    let hours: u32 = hours.parse().ok()?;
    let minutes: u32 = minutes.parse().ok()?;
    let seconds = seconds.replace(',', ".").parse().ok().filter(|seconds: &f64| (0.0..1e9).contains(seconds))?;
    Some(HOUR * f64::from(hours) + 60.0 * f64::from(minutes) + seconds)
}
