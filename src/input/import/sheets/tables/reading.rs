//! Makes the reading of a table: [`read`] gives each column its role, and says how sure that is.
//!
//! A column is *known* if the user has chosen it or the manual promises its header. It is *proposed* by the stems of
//! its header if its cells fit, or by its cells alone. A column of times whose role is unclear or taken is *asked*, and
//! any other is *left over*. The best pair of a role and a column is taken first, so no proposal changes a known
//! column.
//!
//! The search for a table reads each row that may be its header as a table without rows, in which the words decide.

use super::context::Context;
use super::samples::{Samples, Table};
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::roles::{Fit, Match, ROLES, Role};
use crate::import::sheets::vocabulary::stems::Stem;

/// A role that a column may get.
#[derive(Clone, Copy)]
struct Candidate {
    column: usize,
    found: Match,
}

/// What becomes of a [`Candidate`].
enum Decision {
    Read,
    /// Its column gets no role from this candidate, and is asked if it holds times.
    Open,
    /// Its column adds nothing to those that are read, so it is not asked either.
    Redundant,
}

struct Reader<'r> {
    table: &'r Table<'r>,
    samples: &'r Samples<'r>,
    context: &'r Context,
    choices: &'r Choices<'r>,
    columns: Columns,
    /// The candidates that have been read, in that order.
    taken: Vec<Candidate>,
}

/// Returns the roles of the columns of a table. `columns` are those of its names, if they have been found already.
pub(super) fn read(table: &Table, mut columns: Columns, context: &Context, choices: &Choices) -> Columns {
    let samples = Samples::of(table, columns.first(Role::Name), context);
    if columns.is_list
        && columns.first(Role::Name).is_none()
        && let Some(column) = samples.likeliest_names(choices)
    {
        columns.add(Role::Name, column);
        columns.proposed.push(column);
    }
    let mut reader = Reader { table, samples: &samples, context, choices, columns, taken: Vec::new() };
    let mut candidates = reader.candidates();
    candidates.sort_by_key(|candidate| (candidate.found.fit, candidate.found.rank, candidate.column));

    let mut redundant = Vec::new();
    for mut candidate in candidates.iter().copied() {
        if candidate.found.may_be_order && reader.columns.first(Role::Tier).is_some() {
            candidate.found.role = Role::Order;
        }
        match reader.decide(candidate, &candidates) {
            Decision::Read => reader.take(candidate),
            Decision::Open => {}
            Decision::Redundant => redundant.push(candidate.column),
        }
    }
    if table.has_rows() {
        reader.recognize_ids();
        reader.ask_about_times(&candidates, &redundant);
    }
    reader.columns
}

/// Returns the roles that the texts of a row have as a header, without regard to any cell.
pub(in crate::import::sheets) fn read_header(header: &[String], choices: &Choices) -> Columns {
    let table = Table { header, headings: &Heading::of_row(header), rows: Vec::new(), title: "", is_joined: false };
    read(&table, Columns::default(), &Context::default(), choices)
}

impl Reader<'_> {
    /// Returns each role that the user has chosen, and the likeliest ones for the other columns.
    fn candidates(&self) -> Vec<Candidate> {
        let header = self.table.header;
        let mut candidates = Vec::new();
        for &(role, ..) in ROLES.iter().filter(|(role, ..)| self.is_wanted(*role)) {
            for column in self.choices.columns(role, header) {
                candidates.push(Candidate { column, found: Match::new(role, Fit::Chosen, 0) });
            }
        }
        for column in 0..header.len() {
            if self.choices.chooses(header, column) || self.columns.is_read(column) {
                continue;
            }
            for found in self.matches(column) {
                // A choice of dependencies names all their columns.
                let is_chosen = found.role.is_dependency() && !self.choices.columns(found.role, header).is_empty();
                if self.is_wanted(found.role) && !is_chosen && !self.choices.leaves_out(found.role) {
                    candidates.push(Candidate { column, found });
                }
            }
        }
        candidates
    }

    /// Whether any column may get a role. A list has its names already, and is no table of calls.
    fn is_wanted(&self, role: Role) -> bool {
        role != Role::Ignored && !(self.columns.is_list && (role == Role::Name || role.is_of_calls()))
    }

    /// Returns the roles that a column may have by its header and its cells.
    fn matches(&self, column: usize) -> Vec<Match> {
        let heading = &self.table.headings[column];
        let Some(known) = heading.known.filter(|known| self.is_wanted(known.role)) else {
            if self.choices.declines(self.table.header, column, heading) {
                return Vec::new();
            }
            if !self.table.has_rows() {
                return Vec::from_iter(heading.proposals.first().copied());
            }
            return self.samples.proposals(column);
        };
        if heading.pair.is_some() {
            vec![Match { role: Role::Rto, ..known }, Match { role: Role::Rpo, ..known }]
        } else if self.table.has_rows() && self.samples.refute(column, known.role, self.choices) {
            Vec::new()
        } else if known.role == Role::Recovery && !self.may_join(known.role) {
            Vec::from_iter(self.samples.measurement(column))
        } else {
            vec![known]
        }
    }

    fn decide(&self, Candidate { column, found }: Candidate, all: &[Candidate]) -> Decision {
        let Match { role, fit, rank, .. } = found;
        // One column may hold both targets, or whatever the user has chosen it for.
        let may_share = found.is_certain() && role.is_target() || fit == Fit::Chosen && !role.is_supplement();
        if self.columns.is_read(column) && !may_share {
            return Decision::Open;
        }
        let holder = self.taken.iter().find(|other| other.found.role.base() == role.base() && !role.is_dependency());
        if let Some(Candidate { column: held_column, found: held }) = holder.copied() {
            let is_twin = found.is_certain() && (held.role, held.fit, held.rank) == (role, fit, rank);
            // Both twins get the role, so that the user is asked which of them is meant.
            if is_twin && held_column != column && !role.is_supplement() {
                return Decision::Read;
            }
            // A test outranks an estimate.
            let is_outranked = fit == Fit::Known && (held.rank == rank || role.base().is_of_test());
            let is_redundant = held.fit == Fit::Chosen || fit == Fit::Tolerance || is_outranked;
            return if is_redundant { Decision::Redundant } else { Decision::Open };
        }
        let stands_in = matches!(fit, Fit::Tolerance | Fit::Unclear);
        if fit != Fit::Chosen && !self.may_join(role) || stands_in && self.context.has_role(role) {
            return if role.is_target() && fit != Fit::Unclear { Decision::Redundant } else { Decision::Open };
        }
        if found.is_certain() || !self.table.has_rows() || self.is_supported(column, found, all) {
            Decision::Read
        } else {
            Decision::Open
        }
    }

    fn take(&mut self, candidate: Candidate) {
        let Candidate { column, found } = candidate;
        self.taken.push(candidate);
        self.columns.add(found.role, column);
        if found.fit == Fit::Unclear {
            self.columns.asked.push(column);
        } else if !found.is_certain() {
            self.columns.proposed.push(column);
        }
    }

    /// Whether the table can add a role to the list. A joined table adds tests and dependencies, and what the list
    /// lacks if it has one row for each application.
    fn may_join(&self, role: Role) -> bool {
        let is_lacking = !self.context.has_role(role.base()) && !self.samples.repeats_a_name;
        !self.table.is_joined || role.is_of_test() || role == Role::TestDate || role.is_dependency() || is_lacking
    }

    /// Whether the rest of the table supports a proposal for a column of times. A test needs a result or a date as a
    /// second witness, since the Spanish `actual` means "current". A bare `Recovery` is work only beside targets.
    fn is_supported(&self, column: usize, found: Match, all: &[Candidate]) -> bool {
        let has_candidate = |role: Role| all.iter().any(|other| other.found.role == role);
        match found.role {
            Role::TestRecovery | Role::TestLoss => {
                found.fit != Fit::Unclear && (has_candidate(Role::TestResult) || has_candidate(Role::TestDate))
            }
            Role::Recovery => {
                self.table.headings[column].stems.has(Stem::Estimate)
                    || [Role::Rto, Role::Rpo].into_iter().any(|role| has_candidate(role) || self.context.has_role(role))
            }
            _ => true,
        }
    }

    /// Reads the column to which the dependencies refer as the IDs, whatever its header.
    fn recognize_ids(&mut self) {
        if self.columns.first(Role::Id).is_some() || self.choices.has(Role::Id) {
            return;
        }
        let holds_ids = |column: &usize| !self.columns.is_read(*column) && self.table.holds_ids(*column, &self.columns);
        if let Some(column) = (0..self.table.header.len()).find(holds_ids) {
            self.columns.add(Role::Id, column);
        }
    }

    /// Asks about each column of times that has no role.
    fn ask_about_times(&mut self, candidates: &[Candidate], redundant: &[usize]) {
        for (column, heading) in self.table.headings.iter().enumerate() {
            let is_declined = self.choices.declines(self.table.header, column, heading);
            if is_declined || self.columns.is_read(column) || redundant.contains(&column) {
                continue;
            }
            let mut own = candidates.iter().filter(|candidate| candidate.column == column);
            let names_time = own.any(|own| own.found.role.is_duration() && own.found.fit != Fit::Inferred);
            if names_time || self.samples.has_times(column) {
                self.columns.asked.push(column);
            }
        }
    }
}
