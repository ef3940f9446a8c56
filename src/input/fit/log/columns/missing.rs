//! Explains that a log lacks a necessary column, and finds those that could serve.

use super::header::Header;
use super::states::could_be_states;
use super::times::{DurationColumn, TimeColumn};
use crate::cells::dates::{Calendar, is_time, is_time_only};
use crate::cells::headings::duration_format;
use crate::cells::numbers::Number;
use crate::cells::units::UNITS;
use crate::fit::log::table::Table;
use crate::fit::options::{FitError, Refusal, Remedy};
use crate::tabular::{cell, has_digit};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{all, quote};
use hadr_core::seconds::{DAY, MINUTE};

/// The columns that a message lists.
const LISTED: usize = 20;
const BEGINNINGS: [&str; 8] = ["start", "begin", "began", "from", "since", "down", "creat", "open"];
const ENDINGS: [&str; 9] = ["end", "resol", "recover", "restor", "finish", "stop", "until", "fix", "clos"];
const LENGTHS: [&str; 5] = ["durat", "elaps", "length", "dauer", "ttr"];
/// Times that are not those of the outage.
const OTHER_TIMES: [&str; 6] = ["updat", "modif", "due", "ack", "plan", "view"];

/// The error for a missing column: that of the length if `start` has been found, and otherwise that of the start.
pub(super) fn refusal(table: &Table, header: &Header, start: Option<TimeColumn>) -> Refusal {
    let (what, example) = match start {
        None => ("the start", "`--column start=NAME`"),
        Some(_) => ("the end or the duration", "`--column end=NAME` or `--column minutes=NAME`"),
    };
    let names: Vec<&String> = table.header.iter().filter(|name| !name.is_empty()).collect();
    let more = Some(names.len().saturating_sub(LISTED)).filter(|more| *more > 0);
    let mut message = format!(
        "{} has no column for {what} of an incident: name it with {example}, or add a header row. Its columns{} are {}{}",
        quote(table.file.name),
        table.header_line().map(|line| format!(", in line {line},")).unwrap_or_default(),
        all(names.iter().take(LISTED)),
        more.map(|more| format!(", and {more} more")).unwrap_or_default(),
    );
    if let Some(list) = table.list() {
        let rows = if list.is_empty() { "at the top".into() } else { format!("at {}", quote(&list)) };
        message += &format!(". The rows are the objects {rows}; `--list PATH` selects others");
    }
    let has_header = !table.header.iter().any(|name| is_time(name));
    if !has_header {
        message += ". Without a header, give positions, as in `--column \"start=#1\" --column \"end=#2\"`";
    }
    let times = if has_header { Times::of(table, header) } else { Times::default() };
    let timed: Vec<&String> = times.dated.iter().chain(&times.of_day).map(|&column| &table.header[column]).collect();
    if !timed.is_empty() {
        message += &format!(". Times are in {}", all(timed.into_iter().take(LISTED)));
    }
    let spelled = |(role, column): (&str, usize)| (role.to_owned(), header.spelled(column));
    let roles = times.roles(table, header, start);
    for &(role, column) in roles.iter().flatten() {
        let name = table.quoted(column);
        if ["start", "end"].contains(&role) && has_hint(header, column, &OTHER_TIMES) {
            message += &format!(
                ". {name} seems to be when a record was last changed, seen or due, which may be long after the {role} \
                 of the outage"
            );
        } else if UNITS.iter().any(|unit| unit.role == role) {
            message += &format!(". {name} seems to be a duration, and its size suggests {role}");
        }
    }
    let remedy = roles.map(|roles| Remedy::Columns(roles.into_iter().map(spelled).collect()));
    Refusal { error: FitError::Input(message), remedy }
}

/// The columns in which most of the first cells are times, the earliest first.
#[derive(Default)]
struct Times {
    dated: Vec<usize>,
    /// The columns of times without a date, in the order of the file.
    of_day: Vec<usize>,
}

impl Times {
    fn of(table: &Table, header: &Header) -> Self {
        let having = |test: &dyn Fn(&str) -> bool| -> Vec<usize> {
            (0..table.header.len()).filter(|&column| is_mostly(table, column, test)).collect()
        };
        let mut dated = having(&|text| is_time(text) && Number::read(text).is_none());
        // Ids and amounts can look like Unix times.
        if dated.len() < 2 {
            dated = having(&is_time);
            dated.retain(|&column| !header.mentions(column, &["id", "number", "key"]));
        }
        let calendar = Calendar::new(None, None).expect("the defaults are valid");
        let seconds = |row, column| Some(calendar.read(cell(row, column)).ok()?.seconds);
        if let Some(row) = table.sample.iter().find(|row| dated.iter().all(|&column| seconds(row, column).is_some())) {
            dated.shared_sort_by_key(|&column| seconds(row, column).map(|seconds| seconds as i64));
        }
        let mut of_day = having(&is_time_only);
        of_day.retain(|&column| !header.durations().concat().contains(&column));
        Self { dated, of_day }
    }

    /// The likeliest roles, if they make the log complete.
    fn roles(&self, table: &Table, header: &Header, known: Option<TimeColumn>) -> Option<Vec<(&'static str, usize)>> {
        let has_clock =
            |column: &usize| is_mostly(table, *column, &|text| text.contains(':') || Number::read(text).is_some());
        let dates: Vec<usize> = self.dated.iter().copied().filter(|column| !has_clock(column)).collect();
        let has_separate_dates = !dates.is_empty() && !self.of_day.is_empty() && !self.dated.iter().any(has_clock);
        let times = if has_separate_dates { &self.of_day } else { &self.dated };
        let has = |column: usize, hints: &[&str]| has_hint(header, column, hints);
        let likeliest = |hints: &[&str], taken: Option<usize>| {
            let rank = |&column: &usize| (has(column, &OTHER_TIMES), !has(column, hints));
            times.iter().copied().filter(|column| Some(*column) != taken).min_by_key(rank)
        };
        let known = known.map(|start| start.time).filter(|column| times.contains(column));
        let start = known.or_else(|| likeliest(&BEGINNINGS, None))?;
        let mut roles = Vec::new();
        if known.is_none() {
            roles.push(("start", start));
        }
        if has_separate_dates {
            roles.extend(["date", "end-date"].into_iter().zip(dates.iter().copied()));
        }
        let others = || (0..table.header.len()).filter(|column| *column != start && !self.dated.contains(column));
        let is_duration = |&column: &usize| {
            let durations = DurationColumn { column, format: duration_format(&table.header[column]) };
            is_mostly(table, column, &|text| durations.read_roughly(text).is_ok())
        };
        let of_outage = || others().filter(|&column| !has(column, &OTHER_TIMES));
        let is_named_length =
            |&column: &usize| has(column, &LENGTHS) || has(column, &ENDINGS) && has(column, &["time"]);
        let end = likeliest(&ENDINGS, Some(start)).map(|column| ("end", column));
        let length = (end.filter(|(_, column)| !has(*column, &OTHER_TIMES)))
            .or_else(|| of_outage().find(is_duration).map(|column| ("duration", column)))
            .or_else(|| {
                of_outage().filter(is_named_length).find_map(|column| Some((likely_unit(table, column)?, column)))
            })
            .or_else(|| others().find(|&column| could_be_states(table, column)).map(|column| ("state", column)))
            .or(end);
        roles.push(length?);
        Some(roles)
    }
}

/// Whether a word in the name of a column begins with one of the hints.
fn has_hint(header: &Header, column: usize, hints: &[&str]) -> bool {
    header.words(column).iter().any(|word| hints.iter().any(|hint| word.starts_with(hint)))
}

/// For a column of bare numbers: the role of the largest unit, up to minutes, in which their median is within a day.
fn likely_unit(table: &Table, column: usize) -> Option<&'static str> {
    let mut values: Vec<f64> = table.sampled(column).filter_map(|text| Some(Number::read(text)?.value)).collect();
    values.shared_sort_by(f64::total_cmp);
    let median = *values.get(values.len() / 2)?;
    let fitting = UNITS.iter().filter(|unit| unit.seconds <= MINUTE && median * unit.seconds <= DAY);
    fitting.max_by(|a, b| a.seconds.total_cmp(&b.seconds)).map(|unit| unit.role)
}

fn is_mostly(table: &Table, column: usize, test: &dyn Fn(&str) -> bool) -> bool {
    let filled = table.sampled(column).filter(|text| has_digit(text));
    2 * filled.clone().filter(|text| test(text)).count() > filled.count()
}
