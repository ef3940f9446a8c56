//! The columns that tell when an incident began and how long it lasted, chosen by their names and their first cells.
//!
//! The length of an outage comes from `--column`, or else from its end time, or else from its duration.

use super::header::{END, Header};
use crate::cells::dates::{is_time, is_time_only};
use crate::cells::durations::{Duration, Format, Unreadable};
use crate::cells::headings::duration_format;
use crate::cells::units::UNITS;
use crate::fit::log::meaning::{Meaning, is_placeholder};
use crate::fit::log::table::Table;
use crate::tabular::{cell, count_numbers, has_digit};
use csv::StringRecord;
use hadr_core::ordering::SharedSort;
use std::borrow::Cow;

/// A column of times, with the column of dates that completes them if they are only times of day.
#[derive(Clone, Copy)]
pub(in crate::fit::log) struct TimeColumn {
    pub time: usize,
    pub date: Option<usize>,
}

#[derive(Clone)]
pub(in crate::fit::log) struct DurationColumn {
    pub column: usize,
    pub format: Format,
}

/// One statement of how long an incident lasted.
#[derive(Clone)]
pub(in crate::fit::log) enum Length {
    End(TimeColumn),
    /// One column, or several that add up, such as `hours` and `minutes`. The largest unit is first.
    Duration(Vec<DurationColumn>),
}

impl TimeColumn {
    /// A column that is named like a start but holds no time, such as a switch `started`, is used last.
    pub fn start(table: &Table, header: &Header) -> Option<Self> {
        let known = || header.starts().find(|&column| may_hold_times(table, column)).or_else(|| header.starts().next());
        Some(Self { time: header.stated("start").or_else(known)?, date: header.find("date", "startdate date day") })
    }

    /// Whether a row has a date here, in whatever format. A total has not.
    pub fn is_dated(self, row: &StringRecord) -> bool {
        let text = self.text(row);
        is_time(&text) || count_numbers(&text) >= 3
    }

    pub fn text(self, row: &StringRecord) -> Cow<'_, str> {
        let text = cell(row, self.time);
        match self.date {
            Some(date) if is_time_only(text) => format!("{} {text}", cell(row, date)).into(),
            _ => text.into(),
        }
    }
}

impl DurationColumn {
    fn named(table: &Table, column: usize) -> Self {
        Self { column, format: duration_format(&table.header[column]) }
    }

    /// Takes an ambiguous mark for a decimal one.
    pub fn read_roughly(&self, text: &str) -> Result<Duration, Unreadable> {
        self.format.read(text, &mut |number, _| Ok(number))
    }

    /// The role that states its unit.
    pub fn role(&self) -> &'static str {
        UNITS.iter().find(|unit| Some(unit.seconds) == self.format.unit).map_or("duration", |unit| unit.role)
    }
}

impl Length {
    /// All lengths that a log has, and how many of the first ones are stated by options. The first length is read, and
    /// checked against the others.
    pub fn all(table: &Table, header: &Header, start: TimeColumn) -> (Vec<Self>, usize) {
        let end_date = header.find("end-date", "enddate").or(start.date);
        let end = |time| Self::End(TimeColumn { time, date: end_date });
        let with_unit = UNITS.iter().filter_map(|unit| {
            let named = DurationColumn::named(table, header.stated(unit.role)?);
            Some(DurationColumn { format: Format { unit: Some(unit.seconds), ..named.format }, ..named })
        });
        let mut stated = Vec::from_iter(header.stated("end").map(end));
        stated.extend(Self::of_group(table, with_unit.collect()));
        stated
            .extend(header.stated("duration").map(|column| Self::Duration(vec![DurationColumn::named(table, column)])));

        let taken: Vec<usize> = stated.iter().flat_map(Self::columns).chain([start.time]).chain(start.date).collect();
        let mut ends: Vec<usize> = if header.stated("end").is_some() { Vec::new() } else { header.all(END).collect() };
        ends.retain(|&column| !taken.contains(&column) && (is_unused(table, column) || may_hold_times(table, column)));
        ends.shared_sort_by_key(|&column| is_unused(table, column));
        let mut found = Vec::from_iter(ends.first().copied().map(end));
        for group in header.durations() {
            // An object such as .NET's `Duration` is read by its fields, `Duration.Hours` and so on.
            let holds_others = |column: usize| {
                group.iter().any(|&member| header.names[member].starts_with(&format!("{}.", header.names[column])))
            };
            let free = group.iter().copied().filter(|column| !taken.contains(column) && !holds_others(*column));
            found.extend(Self::of_group(table, free.map(|column| DurationColumn::named(table, column)).collect()));
        }
        found.shared_sort_by_key(|length| !length.is_readable(table));
        let count = stated.len();
        ([stated, found].concat(), count)
    }

    /// The columns that state the length, without the column of an end's date.
    pub fn columns(&self) -> Vec<usize> {
        match self {
            Self::End(end) => vec![end.time],
            Self::Duration(parts) => parts.iter().map(|part| part.column).collect(),
        }
    }

    /// Columns that differ in their unit are parts of one duration if each stays below the next larger unit, and only
    /// the smallest has decimals. Otherwise each states the whole.
    fn of_group(table: &Table, group: Vec<DurationColumn>) -> Vec<Self> {
        let mut parts = group.clone();
        parts.shared_sort_by(|a, b| b.format.unit.unwrap_or(0.0).total_cmp(&a.format.unit.unwrap_or(0.0)));
        let fits = |pair: &[DurationColumn]| {
            let (Some(larger), Some(smaller)) = (pair[0].format.unit, pair[1].format.unit) else { return false };
            let seconds = |part: &DurationColumn| -> Vec<f64> {
                table.sampled(part.column).filter_map(|text| Some(part.read_roughly(text).ok()?.seconds)).collect()
            };
            let is_whole = seconds(&pair[0]).iter().all(|value| value % larger == 0.0);
            larger > smaller && is_whole && seconds(&pair[1]).iter().all(|value| *value < larger)
        };
        if parts.len() > 1 && parts.windows(2).all(fits) {
            return vec![Self::Duration(parts)];
        }
        group.into_iter().map(|column| Self::Duration(vec![column])).collect()
    }

    fn is_readable(&self, table: &Table) -> bool {
        match self {
            // An end column is a candidate only if it holds times, or is empty because its incidents are open.
            Self::End(_) => true,
            Self::Duration(parts) => {
                parts.iter().any(|part| table.sampled(part.column).any(|text| part.read_roughly(text).is_ok()))
            }
        }
    }
}

/// Whether a first cell has the digits of a date or a clock, in whatever format. A switch or a count has not.
fn may_hold_times(table: &Table, column: usize) -> bool {
    let is_like_time =
        |text: &str| text.chars().filter(|c| c.is_numeric()).count() >= 3 || has_digit(text) && text.contains(':');
    table.sampled(column).any(is_like_time)
}

/// Whether the first cells are all empty, or say so.
fn is_unused(table: &Table, column: usize) -> bool {
    table.sampled(column).all(|text| is_placeholder(text) || Meaning::of(text).is_ongoing())
}
