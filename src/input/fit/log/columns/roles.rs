//! Gives the columns of a log their roles.

use super::header::Header;
use super::missing;
use super::states::StateColumn;
use super::times::{Length, TimeColumn};
use crate::cells::dates::is_time;
use crate::fit::log::json::PARENT;
use crate::fit::log::meaning::Meaning;
use crate::fit::log::table::Table;
use crate::fit::options::{FitError, FitOptions, Refusal};
use crate::tabular::{cell, has_digit};
use hadr_core::lists::distinct;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{either, instead, one_line, quote};

/// The most columns besides the severity whose values are kept.
pub(in crate::fit::log) const MOST_CATEGORIES: usize = 3;

const SUBJECT: &str = "components component service servicename services system host hostname monitor monitorname \
                       configurationitem cmdbci node server instance subject";
/// The name of what a nested list belongs to.
const PARENT_SUBJECT: &str = "parentname parentfriendlyname parentservice parenthost parenthostname parentmonitor";
const ID: &str = "id incidentid issuekey number incidentnumber";
const SEVERITY: &str = "impact severity priority urgency level type";
/// The last word in the name of a column whose values can mark planned work, or an event that is no outage.
const KINDS: [&str; 9] = ["impact", "severity", "type", "event", "status", "category", "state", "kind", "class"];
/// The words that may precede one of `KINDS`. With another, such as `cause`, the column does not classify the row.
const OF_THE_ROW: [&str; 9] =
    ["incident", "outage", "issue", "record", "entry", "monitor", "check", "downtime", "alert"];
/// A column that is true for planned work.
const PLANNED: &str = "planned isplanned scheduled isscheduled maintenance ismaintenance";
/// A column that is false for planned work.
const UNPLANNED: &str = "unplanned isunplanned unscheduled isunscheduled";
/// A column whose cells say `planned` or `unplanned`.
const PLANNED_OR_NOT: &str = "plannedunplanned unplannedplanned plannedorunplanned scheduledunscheduled";
const ROLES: [&str; 15] = [
    "start",
    "end",
    "date",
    "end-date",
    "duration",
    "milliseconds",
    "seconds",
    "minutes",
    "hours",
    "days",
    "state",
    "subject",
    "id",
    "severity",
    "type",
];

pub(in crate::fit::log) struct Columns<'o> {
    pub start: TimeColumn,
    /// The first is read, and checked against the others. It is empty if states are paired.
    pub lengths: Vec<Length>,
    /// How many of the first `lengths` are stated by options.
    pub stated_lengths: usize,
    /// The column of states, if each row is a check or a change of state.
    pub states: Option<StateColumn>,
    /// Jira repeats a column for each value.
    pub subjects: Vec<usize>,
    pub id: Option<usize>,
    pub severity: Option<usize>,
    pub kinds: Vec<Kind>,
    pub planned: Option<usize>,
    pub unplanned: Option<usize>,
    /// The columns by whose values the downtime is broken down, in order of relevance.
    pub categories: Vec<usize>,
    /// The start or end column, if its name suggests a time of a ticket rather than of an outage.
    pub of_ticket: Option<usize>,
    /// Whether the lengths are those of tickets. A column `downtime` is not, whatever the start is.
    pub has_lifetimes: bool,
    pub only: Vec<Filter<'o>>,
    pub skip: Vec<Filter<'o>>,
}

/// A column of types or states.
pub(in crate::fit::log) struct Kind {
    pub column: usize,
    /// Whether it has a value such as `down`, so that `ok` and `unknown` are no outages.
    pub has_down: bool,
}

pub(in crate::fit::log) struct Filter<'o> {
    /// All columns with the name that the filter states.
    pub columns: Vec<usize>,
    pub patterns: &'o [String],
}

/// Each stated column must be in one of the logs.
pub(in crate::fit::log) fn check_stated(tables: &[Table], options: &FitOptions) -> Result<(), FitError> {
    let headers: Vec<Header> = tables.iter().map(|table| Header::new(&table.header, options)).collect();
    for (role, name) in &options.columns {
        if !ROLES.contains(&&**role) {
            return Err(FitError::Options(format!("unknown column role {}: write {}", quote(role), either(ROLES))));
        } else if let Some(table) = tables.first()
            && headers.iter().all(|header| header.named(name).is_empty())
        {
            return Err(unknown(table, name));
        }
    }
    Ok(())
}

/// Keeps totals and other rows without a date from deciding the formats of the columns.
pub(in crate::fit::log) fn sample_dated_rows(table: &mut Table, options: &FitOptions) {
    let start = TimeColumn::start(table, &Header::new(&table.header, options));
    if let Some(start) = start.filter(|start| table.sample.iter().any(|row| start.is_dated(row))) {
        table.sample.retain(|row| start.is_dated(row));
    }
}

fn unknown(table: &Table, name: &str) -> FitError {
    let help = instead(name, table.header.iter().map(String::as_str));
    FitError::Options(format!("{} has no column {}: {help}", quote(table.file.name), quote(name)))
}

impl<'o> Columns<'o> {
    pub fn new(table: &Table, options: &'o FitOptions) -> Result<Self, Refusal> {
        let header = Header::new(&table.header, options);
        let start = TimeColumn::start(table, &header).filter(|start| !is_time(&table.header[start.time]));
        let start = start.ok_or_else(|| missing::refusal(table, &header, None))?;
        let filters = |filters: &'o [(String, Vec<String>)]| {
            let filter = |(name, patterns): &'o (String, Vec<String>)| match header.named(name) {
                columns if columns.is_empty() => Err(unknown(table, name)),
                columns => Ok(Filter { columns, patterns }),
            };
            filters.iter().map(filter).collect::<Result<Vec<_>, _>>()
        };
        let subjects = subjects(&header);
        let id = header.find("id", ID);
        let (mut lengths, stated_lengths) = Length::all(table, &header, start);
        let states = StateColumn::find(table, &header, start, &lengths, id, options);
        let paired = states.as_ref().filter(|states| states.is_paired).map(|states| states.column);
        if paired.is_some() {
            lengths.clear();
        } else if lengths.is_empty() {
            return Err(missing::refusal(table, &header, Some(start)));
        }
        let only = filters(&options.only)?;
        // A filter that asks for planned work gets it.
        let is_free = |column: &usize| {
            let asks = |filter: &Filter| {
                filter.columns.contains(column) && filter.patterns.iter().all(|pattern| !pattern.contains('*'))
            };
            !only.iter().any(asks) && Some(*column) != paired
        };
        let has_down = |column| table.sampled(column).any(|value| Meaning::of(value) == Meaning::Down);
        let kinds =
            kinds(&header).into_iter().filter(is_free).map(|column| Kind { column, has_down: has_down(column) });
        let of_ticket = of_ticket(&header, start, lengths.first());
        let is_downtime = |length: &Length| header.mentions(length.columns()[0], &["downtime", "outage", "impact"]);
        let mut columns = Self {
            start,
            has_lifetimes: of_ticket.is_some() && lengths.first().is_some_and(|length| !is_downtime(length)),
            lengths,
            stated_lengths,
            states,
            subjects,
            id: if paired.is_some() { None } else { id },
            severity: header.find("severity", SEVERITY).filter(|column| Some(*column) != paired),
            kinds: kinds.collect(),
            planned: header.all(PLANNED).find(is_free),
            unplanned: header.all(UNPLANNED).find(is_free),
            categories: Vec::new(),
            of_ticket,
            skip: filters(&options.skip)?,
            only,
        };
        columns.categories = columns.categories(table, &header);
        Ok(columns)
    }

    /// (role, name) of the columns that describe an incident.
    pub fn roles(&self, table: &Table) -> Vec<(String, String)> {
        let name = |column: &usize| one_line(&table.header[*column]);
        let length = |role: &'static str, length: &Length| {
            (role, length.columns().iter().map(name).collect::<Vec<_>>().join(" + "))
        };
        let mut roles =
            Vec::from_iter(table.list().filter(|path| !path.is_empty()).map(|path| ("list", one_line(&path))));
        roles.push(("start", name(&self.start.time)));
        roles.extend(
            self.lengths
                .first()
                .map(|first| length(if let Length::End(_) = first { "end" } else { "duration" }, first)),
        );
        roles.extend(self.lengths.iter().skip(1).map(|check| length("check", check)));
        let state = self.states.as_ref().filter(|states| states.is_paired).map(|states| states.column);
        let single = [
            ("state", state),
            ("subject", self.subjects.first().copied()),
            ("id", self.id),
            ("severity", self.severity),
        ];
        roles.extend(single.iter().filter_map(|(role, column)| Some((*role, name(column.as_ref()?)))));
        let types = self.kinds.iter().map(|kind| kind.column).chain(self.planned).chain(self.unplanned);
        roles.extend(types.filter(|column| Some(*column) != self.severity).map(|column| ("type", name(&column))));
        roles.into_iter().map(|(role, name)| (role.into(), name)).collect()
    }

    /// The columns of the start and of all lengths, with their dates.
    pub fn of_times(&self) -> Vec<usize> {
        let ends = self.lengths.iter().filter_map(|length| if let Length::End(end) = length { end.date } else { None });
        let lengths = self.lengths.iter().flat_map(Length::columns);
        self.start.date.into_iter().chain([self.start.time]).chain(ends).chain(lengths).collect()
    }

    pub fn used(&self) -> Vec<usize> {
        [self.deciding(), self.categories.clone()].concat()
    }

    /// The columns that can change the fit.
    pub fn deciding(&self) -> Vec<usize> {
        let mut used = self.of_times();
        used.extend(self.states.iter().flat_map(|states| states.series.iter().chain([&states.column])));
        used.extend(self.only.iter().chain(&self.skip).flat_map(|filter| &filter.columns));
        used.extend(self.kinds.iter().map(|kind| kind.column));
        used.extend(&self.subjects);
        used.extend([self.id, self.severity, self.planned, self.unplanned].into_iter().flatten());
        used
    }

    /// Types and states, whatever their names: the columns in which a few short values repeat.
    fn categories(&self, table: &Table, header: &Header) -> Vec<usize> {
        const MOST_VALUES: usize = 8;
        const LONGEST: usize = 40;
        let mut others = self.of_times();
        others.extend(self.subjects.iter().chain(&self.id).chain(&self.severity));
        others.extend(self.states.iter().filter(|states| states.is_paired).map(|states| states.column));
        let rank = |column: usize| {
            let mut values: Vec<&str> = table.sample.iter().map(|row| cell(row, column)).collect();
            values.shared_sort();
            values.dedup();
            let is_kind = self.kinds.iter().any(|kind| kind.column == column);
            let is_named_so = header.words(column).last().is_some_and(|word| KINDS.contains(&word.as_str()));
            let is_label =
                |value: &&str| value.len() <= LONGEST && (is_named_so || !has_digit(value) || value.len() <= 2);
            let repeats =
                (2..=MOST_VALUES).contains(&values.len()) && (is_named_so || 2 * values.len() <= table.sample.len());
            match (is_kind, repeats && values.iter().all(is_label)) {
                (true, _) if values.len() > 1 => Some(0),
                (false, true) => Some(if is_named_so { 1 } else { 2 }),
                // Later rows may have other values.
                (true, _) => Some(3),
                (false, false) => None,
            }
        };
        let free = (0..table.header.len()).filter(|column| !others.contains(column) && !header.is_foreign(*column));
        let mut ranked: Vec<(u8, usize)> = free.filter_map(|column| Some((rank(column)?, column))).collect();
        ranked.shared_sort();
        ranked.into_iter().map(|(_, column)| column).take(MOST_CATEGORIES).collect()
    }
}

fn subjects(header: &Header) -> Vec<usize> {
    let of_parent = || header.all(PARENT_SUBJECT).find(|&column| header.names[column].starts_with(PARENT));
    let Some(first) = header.find("subject", SUBJECT).or_else(of_parent) else { return Vec::new() };
    Some(header.named(&header.names[first])).filter(|same| same.contains(&first)).unwrap_or(vec![first])
}

fn kinds(header: &Header) -> Vec<usize> {
    let is_kind = |column: &usize| {
        let Some((last, others)) = header.words(*column).split_last() else { return false };
        let is_of_row = |word: &String| OF_THE_ROW.contains(&word.as_str()) || KINDS.contains(&word.as_str());
        let is_joined = OF_THE_ROW.iter().any(|word| last.strip_prefix(word).is_some_and(|rest| KINDS.contains(&rest)));
        (is_joined || KINDS.contains(&last.as_str())) && others.iter().all(is_of_row) && !header.is_foreign(*column)
    };
    let stated = ["type", "severity"].into_iter().filter_map(|role| header.stated(role));
    distinct(stated.chain((0..header.names.len()).filter(is_kind)).chain(header.all(PLANNED_OR_NOT)))
}

fn of_ticket(header: &Header, start: TimeColumn, length: Option<&Length>) -> Option<usize> {
    let length = length?;
    if header.mentions(start.time, &["created", "opened", "createdat", "openedat", "createdon"]) {
        return Some(start.time);
    }
    match length {
        Length::End(end) if header.mentions(end.time, &["closed", "closedat"]) => Some(end.time),
        _ => None,
    }
}
