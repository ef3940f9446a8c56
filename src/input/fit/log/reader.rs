//! Turns each row of one log file into an [`Incident`].
//!
//! A row counts as an outage if it has a date, passes the filters, has a *subject* (what was down) that maps to a
//! *target* (a service of the scenario), and is not marked as planned work or as uptime. Any other row is kept too,
//! with the reason why it does not count, so that the report can account for all rows.
//!
//! An outage that names several services or hosts gets a *copy* for each but the first. The copies are made last, so
//! that ids, states and totals deal only with rows.

use super::categories::{Categories, Owner, Slot};
use super::columns::{Checks, LogColumns, LogHeader, StateColumn};
use super::doubts::{Context, Doubts};
use super::ids::{Ids, Relation, identifies};
use super::incident::{Incident, RowUse, TimeSpan, assume_mean_length};
use super::meaning::{Meaning, switch};
use super::pairing::StateLog;
use super::planned::PlannedWork;
use super::selection::{Selection, ValueCounts};
use super::table::{MAX_ROWS, RowError, TOO_MANY_ROWS, Table};
use super::targets::{Mapping, Mappings, TargetId, Targets};
use super::timing::{RowTimes, TimeDoubt, Timing};
use super::totals::Totals;
use crate::cells::date_words::is_total;
use crate::cells::dates::{is_time, is_time_suffix};
use crate::fit::options::{FitError, FitOptions};
use crate::fit::pattern::comparison_key;
use crate::tabular::{cell, count_numbers, has_digit, values};
use csv::StringRecord;
use hadr_core::phrase::{plural, quote};
use smallvec::SmallVec;
use std::hash::{DefaultHasher, Hash, Hasher};

type CellTexts<'r> = SmallVec<&'r str, 4>;

/// What the rows of all files add up to.
pub(in crate::fit) struct LogRows {
    /// The incidents: one for each row, and its copies.
    pub incidents: Vec<Incident>,
    /// The first and the last time of any row, which show how long the log was kept.
    pub span: Option<TimeSpan>,
    pub selection: Selection,
    pub categories: Categories,
    /// The subjects of all rows, to suggest one in place of a mistyped pattern.
    pub subjects: ValueCounts,
    /// The subjects of the rows that pass the filters, and map to nothing.
    pub unmapped: ValueCounts,
    /// Whether some outage has a time without a zone.
    pub lacks_zones: bool,
    /// Whether some outage has an end without a date.
    pub lacks_end_dates: bool,
    pub warnings: Vec<String>,
    pub assumptions: Vec<String>,
}

/// Reads one file.
pub(super) struct Reader<'r> {
    table: &'r Table<'r>,
    columns: &'r LogColumns<'r>,
    options: &'r FitOptions,
    timing: Timing<'r>,
    /// The offset of the file's text in the texts of all logs, one after the other.
    offset: usize,
    /// The target of all rows, if the file has no subjects.
    entry: Option<TargetId>,
    /// The columns whose values are kept.
    labeled: Vec<LabeledColumn>,
    ids: Ids,
    checks: Checks,
    doubts: Doubts,
    planned: PlannedWork,
    /// The positions in [`LogRows::incidents`] of the outages whose length is unknown.
    unmeasured: Vec<usize>,
    /// The byte offset of the first row without a date.
    undated: Option<usize>,
    reused_ids: Option<ReusedIds>,
    copies: Vec<PendingCopy>,
}

/// A further service or host that a row names.
struct PendingCopy {
    /// The position of the row in [`LogRows::incidents`].
    position: usize,
    owner: Owner,
}

/// A column whose values are kept, and its slot among the categories.
#[derive(Clone, Copy)]
struct LabeledColumn {
    slot: Slot,
    column: usize,
}

/// The rows that have the same id as an earlier outage at another time.
struct ReusedIds {
    rows: usize,
    /// The id and the byte offset of the first such row.
    first_id: String,
    first_at: usize,
}

/// What the columns of types and states say about a row.
struct RowKind {
    used_as: RowUse,
    /// Whether the incident is still open.
    is_ongoing: bool,
}

impl LogRows {
    pub fn new(options: &FitOptions) -> Self {
        Self {
            incidents: Vec::new(),
            span: None,
            selection: Selection::new(options),
            categories: Categories::default(),
            subjects: ValueCounts::default(),
            unmapped: ValueCounts::default(),
            lacks_zones: false,
            lacks_end_dates: false,
            warnings: Vec::new(),
            assumptions: Vec::new(),
        }
    }
}

impl<'r> Reader<'r> {
    pub fn new(
        table: &'r Table<'r>,
        columns: &'r LogColumns<'r>,
        options: &'r FitOptions,
        offset: usize,
    ) -> Result<Self, FitError> {
        Ok(Self {
            table,
            columns,
            options,
            timing: Timing::new(table, columns, options.calendar()?).map_err(FitError::Input)?,
            offset,
            entry: None,
            labeled: Vec::new(),
            ids: Ids::default(),
            checks: Checks::default(),
            doubts: Doubts::default(),
            planned: PlannedWork::new(table, columns),
            unmeasured: Vec::new(),
            undated: None,
            reused_ids: None,
            copies: Vec::new(),
        })
    }

    /// Appends an incident for each row of the file to `rows`, with the file's warnings and assumptions.
    pub fn read(mut self, rows: &mut LogRows, targets: &mut Targets) -> Result<(), FitError> {
        let Self { table, columns, .. } = self;
        let first = rows.incidents.len();
        if columns.subjects.is_empty() {
            self.entry = targets.entry();
        }
        self.choose_labeled_columns(&mut rows.categories);
        let mut add = |row: &StringRecord, at: usize| {
            if rows.incidents.len() + self.copies.len() >= MAX_ROWS {
                return Err(format!("{} {TOO_MANY_ROWS}", quote(table.file.name)));
            }
            let incident =
                self.incident(row, at, rows, targets).map_err(|error| self.at_cell(at, error.column, &error.reason))?;
            if incident.used_as == RowUse::Undated {
                self.undated = self.undated.or(Some(at));
            }
            rows.incidents.push(incident);
            Ok(true)
        };
        table.rows(&columns.used(), &mut add).map_err(FitError::Input)?;
        if rows.incidents[first..].iter().all(|incident| incident.used_as == RowUse::Undated) {
            return Err(self.no_dated_row());
        }
        rows.warnings.extend(table.shortfall(rows.incidents.len() - first));
        if !columns.lengths.is_empty() {
            let totals = Totals::leave_out(table, self.offset, &mut rows.incidents[first..]);
            rows.warnings.extend(totals.warnings(table));
        }
        assume_mean_length(&self.unmeasured, &mut rows.incidents);
        let header = LogHeader::new(&table.header, self.options);
        if let Some(states) = &columns.states {
            let log = StateLog {
                table,
                columns,
                states,
                checks: std::mem::take(&mut self.checks).sorted(),
                options: self.options,
            };
            if states.is_paired {
                rows.warnings.extend(log.pair(&mut rows.incidents)?);
                rows.assumptions.push(log.assumption());
            } else {
                rows.warnings.extend(log.compare_durations(&rows.incidents, &header));
            }
        }
        rows.warnings.extend(self.warnings(&header));
        for PendingCopy { position, owner: Owner { target, host } } in self.copies {
            let incident = rows.incidents[position];
            if incident.used_as == RowUse::Outage {
                rows.incidents.push(Incident { target, host, is_copy: true, ..incident });
            }
        }
        Ok(())
    }

    fn choose_labeled_columns(&mut self, categories: &mut Categories) {
        let Self { table, columns, .. } = *self;
        if let Some(column) = columns.severity {
            self.labeled.push(LabeledColumn { slot: categories.severity(&table.header[column]), column });
        }
        for &column in &columns.categories {
            let is_kind = columns.kinds.iter().any(|kind| kind.column == column);
            if let Some(slot) = categories.other(&table.header[column], is_kind) {
                self.labeled.push(LabeledColumn { slot, column });
            }
        }
    }

    /// Returns the error for a file in which no row has a date.
    fn no_dated_row(&self) -> FitError {
        let start = self.table.quoted(self.columns.start.time);
        let name = quote(self.table.file.name);
        let help = match self.table.sampled(self.columns.start.time).next() {
            Some(text) => format!(
                "its first cell is {}. Name another column with `--column start=NAME`, or state the format with \
                 `--date-format`",
                quote(text)
            ),
            None => "too little data to fit".into(),
        };
        FitError::Input(format!("{name} has no row with a date in {start}: {help}"))
    }

    /// Turns one row into an incident. A time that cannot be read is an error only in a row that counts as an outage,
    /// so that the user can pass over a bad row with `--skip`.
    fn incident(
        &mut self,
        row: &StringRecord,
        at: usize,
        rows: &mut LogRows,
        targets: &mut Targets,
    ) -> Result<Incident, RowError> {
        let columns = self.columns;
        let width = self.table.header.len();
        let mut incident = Incident::undated((self.offset + at) as u32);
        if !has_digit(cell(row, columns.start.time)) || self.table.file.is_banner(at) {
            return Ok(incident);
        }
        if (width..row.len()).any(|column| !cell(row, column).is_empty()) {
            let help = "put quotes around any text that contains the separator";
            let reason = format!("the row has {} cells, but the header has {width}: {help}", row.len());
            return Err(RowError { column: None, reason });
        }
        let kind = self.kind(row);
        let times = self.timing.times(row, kind.is_ongoing);
        let is_selected = rows.selection.selects(row, columns);
        if times.is_err() && is_selected && self.is_label(row) {
            return Ok(incident);
        }
        let subjects: CellTexts = values(row, &columns.subjects).collect();
        let mappings = self.mappings(&subjects, is_selected, rows, targets);
        incident.used_as = if !is_selected {
            RowUse::Filtered
        } else if mappings.is_empty() && kind.used_as != RowUse::Uptime {
            RowUse::Unmapped
        } else {
            kind.used_as
        };
        if incident.used_as == RowUse::Unmapped {
            if subjects.is_empty() {
                rows.unmapped.add("");
            }
            for subject in &subjects {
                rows.unmapped.add(subject);
            }
        }
        let times = match times {
            Ok(times) => times,
            Err(reason) if incident.used_as == RowUse::Outage => return Err(reason),
            Err(_) => return Ok(incident),
        };
        incident.start = times.start;
        incident.end = times.end;
        let position = rows.incidents.len();
        let mut owners = mappings.iter().map(|&Mapping { target, subject }| {
            let is_instance = targets.all[target as usize].fleet.is_some();
            Owner { target, host: if is_instance { host(subject, position) } else { 0 } }
        });
        if let Some(first) = owners.next() {
            incident.target = first.target;
            incident.host = first.host;
        }
        if incident.used_as == RowUse::Outage {
            self.copies.extend(owners.map(|owner| PendingCopy { position, owner }));
            self.add_outage(&mut incident, times, row, at, rows);
        }
        if let Some(states) = &columns.states {
            self.checks
                .add(row, states.column, series_of(row, &subjects, states), incident.start, rows.incidents.len())
                .map_err(|reason| RowError { column: Some(states.column), reason })?;
        }
        self.check_id(row, at, &subjects, &incident, &mut rows.incidents);
        Ok(incident)
    }

    /// Compares a row with the last of the `earlier` rows that has the same id and subjects. The row either
    /// supersedes that row, or is counted as reusing its id.
    fn check_id(
        &mut self,
        row: &StringRecord,
        at: usize,
        subjects: &[&str],
        incident: &Incident,
        earlier: &mut [Incident],
    ) {
        let Some(column) = self.columns.id else { return };
        let id = cell(row, column);
        if !identifies(id) {
            return;
        }
        let relation = self.ids.add(hash((id, hash_names(subjects))), incident, earlier);
        if relation == Relation::Reused {
            self.reused_ids.get_or_insert_with(|| ReusedIds { rows: 0, first_id: id.into(), first_at: at }).rows += 1;
        }
    }

    /// Labels a row that counts as an outage with its values, and records what is doubtful about it.
    fn add_outage(
        &mut self,
        incident: &mut Incident,
        mut times: RowTimes,
        row: &StringRecord,
        at: usize,
        rows: &mut LogRows,
    ) {
        let mut has_new_value = false;
        for &LabeledColumn { slot, column } in &self.labeled {
            has_new_value |= rows.categories.label(&mut incident.labels, slot, cell(row, column));
        }
        self.planned.add(row, at, has_new_value);
        // In a log of states, the length is not known yet.
        let may_have_length = times.end > times.start || self.columns.lengths.is_empty();
        if !may_have_length {
            incident.used_as = RowUse::Empty;
        }
        if times.doubt == Some(TimeDoubt::UnknownLength) {
            self.unmeasured.push(rows.incidents.len());
        }
        rows.lacks_zones |= times.lacks_zone;
        rows.lacks_end_dates |= times.lacks_end_date;
        if times.doubt == Some(TimeDoubt::MixedZones) && self.options.time_zone.is_some() {
            times.doubt = None;
        }
        self.doubts.add(&times, row, at);
        if self.columns.stated_lengths == 0 {
            times.doubt = self.timing.doubt_of_fields(row);
            self.doubts.add(&times, row, at);
        }
    }

    /// Reads the columns of types and states of a row.
    fn kind(&self, row: &StringRecord) -> RowKind {
        const UPTIME: RowKind = RowKind { used_as: RowUse::Uptime, is_ongoing: false };
        let state = |column: Option<usize>| switch(cell(row, column?));
        let is_planned = state(self.columns.planned) == Some(true) || state(self.columns.unplanned) == Some(false);
        let mut used_as = if is_planned { RowUse::Planned } else { RowUse::Outage };
        let mut is_ongoing = false;
        for kind in &self.columns.kinds {
            match Meaning::of(cell(row, kind.column)) {
                Meaning::Up => return UPTIME,
                Meaning::Healthy if kind.has_down => return UPTIME,
                Meaning::Planned => used_as = RowUse::Planned,
                Meaning::Notice => used_as = RowUse::NoOutage,
                Meaning::Unknown if kind.has_down => used_as = RowUse::NoOutage,
                other => is_ongoing |= other.is_ongoing(),
            }
        }
        RowKind { used_as, is_ongoing }
    }

    /// Returns whether a row whose times cannot be read is a total, a heading or a footer, rather than an incident with
    /// a mistake.
    fn is_label(&self, row: &StringRecord) -> bool {
        let start = cell(row, self.columns.start.time);
        if is_time(start) {
            return false;
        }
        // A remark has words, and either too few numbers for a date, or no other cell beside it.
        let is_only_cell = (0..row.len()).filter(|&column| !cell(row, column).is_empty()).count() == 1;
        let is_heading = is_only_cell && !start.starts_with(char::is_numeric);
        let is_remark = start.contains(char::is_alphabetic) && (count_numbers(start) <= 1 || is_heading);

        let date = self.columns.start.date.map_or("", |column| cell(row, column));
        let words = [start, date].into_iter().flat_map(|text| text.split(|c: char| !c.is_alphabetic()));
        let first_cell = cell(row, 0).trim_end_matches(':');
        is_remark || words.chain([first_cell]).any(is_total)
    }

    /// Returns the targets of a row, each with the subject that maps to it.
    fn mappings<'s>(
        &self,
        subjects: &[&'s str],
        is_selected: bool,
        rows: &mut LogRows,
        targets: &mut Targets,
    ) -> Mappings<'s> {
        if !rows.subjects.is_full() {
            for subject in subjects {
                rows.subjects.add(subject);
            }
        }
        if let Some(entry) = self.entry {
            return Mappings::from_iter([Mapping { target: entry, subject: "" }]);
        }
        targets.find(if subjects.is_empty() { &[""] } else { subjects }, is_selected)
    }

    /// Returns the warnings about the file as a whole, once all its rows have been read.
    fn warnings(&self, header: &LogHeader) -> Vec<String> {
        let Self { table, columns, .. } = self;
        let start = table.quoted(columns.start.time);
        let mut warnings = Vec::from_iter(table.warning.clone());
        if let Some(at) = self.undated {
            warnings
                .push(format!("Rows without a date in {start} are left out; the first is {}.", table.file.locate(at)));
        }
        let context = Context { table, header, lengths: &self.timing.lengths, is_stated: columns.stated_lengths > 0 };
        warnings.extend(self.doubts.warnings(&context));
        warnings.extend(self.planned.warning(table, header));
        if let (Some(reused), Some(column)) = (&self.reused_ids, columns.id) {
            warnings.push(format!(
                "In {}, {} repeats that of an outage at another time, so both count; the first is {} in {}.",
                plural(reused.rows, "row"),
                table.quoted(column),
                quote(&reused.first_id),
                table.file.locate(reused.first_at)
            ));
        }
        // A separate column may hold the rest of the times, such as their zone, or AM and PM.
        let completes_times = |&column: &usize| {
            let mut cells = table.sampled(column);
            cells.clone().next().is_some() && cells.all(is_time_suffix) && !header.is_foreign(column)
        };
        let has_own_zone = table.sampled(columns.start.time).all(|text| text.ends_with('Z') || text.contains('+'));
        if !has_own_zone
            && self.options.time_zone.is_none()
            && let Some(column) = (0..table.header.len()).find(completes_times)
        {
            let name = table.quoted(column);
            warnings.push(format!("{name} seems to complete the times, but is not read: add it to their cells."));
        }
        if let Some(column) = columns.of_ticket {
            let event = if column == columns.start.time { "opened" } else { "closed" };
            let name = table.quoted(column);
            warnings.push(format!(
                "{name} is when a ticket was {event}. If tickets outlive their outages, downtime is overstated."
            ));
        }
        warnings
    }

    /// Formats the error of a row. After a row without a date, the cause may be that a title was taken for the header.
    fn at_cell(&self, at: usize, column: Option<usize>, reason: &str) -> String {
        let is_doubtful = self.undated.is_some() || self.table.warning.is_some();
        let header = match self.table.header_line() {
            Some(line) if is_doubtful => format!(". Line {line} was taken for the header"),
            _ => String::new(),
        };
        format!("{}: {reason}{header}", self.table.file.locate_cell(at, column))
    }
}

/// Returns a hash of the monitored thing whose state a row has.
fn series_of(row: &StringRecord, subjects: &[&str], states: &StateColumn) -> u64 {
    let names: CellTexts = states.series.iter().map(|&column| cell(row, column)).collect();
    let ids: CellTexts = states.case_sensitive.iter().map(|&column| cell(row, column)).collect();
    hash((hash_names(subjects), hash_names(&names), ids))
}

/// Returns a hash of a host's name, regardless of case. A row without a name gets a hash of its position, since nothing
/// says that two such rows are of the same host.
fn host(subject: &str, position: usize) -> u64 {
    if subject.is_empty() { hash(position) } else { hash_names(&[subject]) }
}

/// Hashes names without regard to case, spacing and the encoding of accents, as `--map` compares them.
fn hash_names(names: &[&str]) -> u64 {
    let mut hasher = DefaultHasher::new();
    for name in names {
        comparison_key(name).hash(&mut hasher);
    }
    hasher.finish()
}

fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}
