//! Makes the reading of the tables: it gives each column its role, and says how sure that is.
//!
//! A column is *known* if the user has chosen it or the manual promises its header. It is *proposed* by the stems of its
//! header if its cells fit, or by its cells alone. A column of times whose role is unclear or taken is *asked*, and any
//! other is *left over*. The best pair of a role and a column is taken first, so no proposal changes a known column.

use super::columns::{Choices, is_time};
use super::names::key;
use super::phrases::frequency;
use super::protections::{self, Clarity, Copies};
use super::remarks::{is_denial, is_none, is_unknown};
use super::roles::{Fit, Heading, ROLES, Role, significant_words, stems, target_pair};
use super::sheet::Sheet;
use super::sites::is_provider;
use super::values::Cell;
use super::vocabulary::cells::TEST_RESULTS;
use super::vocabulary::headers::ORDERS;
use super::vocabulary::stems::Stem;
use super::{dependencies, money, tiers};
use crate::cells::headings::words;
use crate::tabular::{cell, has_digit};
use std::collections::HashSet;

/// The most cells of a column that are examined.
const SAMPLE: usize = 200;
/// A larger number without a unit is more likely a date than a time.
const LARGEST_TIME: f64 = 10_000.0;

/// What the reading of one table must know about all of them.
pub(super) struct Context {
    /// The keys of the names and the IDs of the applications.
    names: HashSet<String>,
    /// The roles of the tables that have been read, other than those which a downtime stands in for.
    roles: HashSet<Role>,
}

/// A role that a column may get.
#[derive(Clone, Copy)]
struct Candidate {
    column: usize,
    heading: Heading,
}

/// The header of a column, and a sample of its cells that have a value.
struct Column<'s> {
    header: &'s str,
    texts: Vec<&'s str>,
}

impl Context {
    pub fn of<'s>(sheets: impl Iterator<Item = &'s Sheet<'s>>) -> Self {
        let mut context = Self { names: HashSet::new(), roles: HashSet::new() };
        for sheet in sheets {
            let is_firm =
                |column: usize| Heading::read(&sheet.header[column]).is_none_or(|one| one.fit <= Fit::Proposed);
            context.roles.extend(sheet.columns.iter().filter(|(_, column)| is_firm(*column)).map(|(role, _)| role));
            if sheet.is_list() {
                for column in sheet.columns.first(Role::Name).into_iter().chain(sheet.id_column()) {
                    context.names.extend(sheet.rows.iter().map(|row| key(cell(&row.cells, column))));
                }
            }
        }
        context.names.remove("");
        context
    }

    fn is_named_in(&self, text: &str) -> bool {
        let is_listed = |name: &str| self.names.contains(&key(name));
        dependencies::names(text, &is_listed).into_iter().any(is_listed)
    }
}

/// Gives the columns of a list their roles. Any other table keeps those by which it was found.
pub(super) fn read(sheet: &mut Sheet, context: &Context, choices: &Choices) {
    let found = Vec::from_iter(sheet.columns.iter());
    for &(role, column) in &found {
        let is_known = choices.chooses(&sheet.header, column) || Heading::known(&sheet.header[column]).is_some();
        if !is_known && !sheet.is_joined && (role == Role::Name || !sheet.is_list() && role != Role::TeamSize) {
            sheet.columns.proposed.push(column);
        }
    }
    if !sheet.is_list() {
        return;
    }
    sheet.columns.keep_only_names();
    let mut candidates = candidates(sheet, context, choices);
    candidates.sort_by_key(|one| (one.heading.precedence(), one.column));
    let mut taken: Vec<Candidate> = Vec::new();
    let mut settled = HashSet::new();
    for &Candidate { column, heading } in &candidates {
        let header = &sheet.header[column];
        let Heading { mut role, fit, .. } = heading;
        let is_order = || ORDERS.has(&significant_words(header).concat());
        if role == Role::Tier && fit == Fit::Known && sheet.columns.first(role).is_some() && is_order() {
            role = Role::Order;
        }
        let holder = taken.iter().find(|other| other.heading.role.base() == role.base() && !role.is_dependency());
        let may_share = fit <= Fit::Known && (role.is_target() || fit == Fit::Chosen && !role.is_supplement());
        if sheet.columns.is_read(column) && !may_share {
            continue;
        } else if let Some(holder) = holder {
            // The user has chosen another column, or is asked about twins already, or a test outranks an estimate.
            let is_decided = holder.heading.fit == Fit::Chosen
                || fit == Fit::Tolerance
                || fit == Fit::Known && (holder.heading.rank == heading.rank || role.base().is_of_test());
            settled.extend(is_decided.then_some(column));
            continue;
        } else if (fit > Fit::Known && sheet.is_joined && !may_join(role, sheet, context))
            || (matches!(fit, Fit::Tolerance | Fit::Unclear) && context.roles.contains(&role))
        {
            settled.extend((fit == Fit::Tolerance).then_some(column));
            continue;
        } else if fit > Fit::Known && !has_standing(heading, header, &candidates, context) {
            continue;
        }
        taken.push(Candidate { column, heading: Heading { role, ..heading } });
        sheet.columns.add(role, column);
        match fit {
            Fit::Chosen | Fit::Known => {}
            Fit::Unclear => sheet.columns.asked.push(column),
            _ => sheet.columns.proposed.push(column),
        }
    }
    if sheet.columns.first(Role::Id).is_none() && !choices.has(Role::Id) {
        let id = (0..sheet.header.len()).find(|column| !sheet.columns.is_read(*column) && holds_ids(sheet, *column));
        if let Some(column) = id {
            sheet.columns.add(Role::Id, column);
        }
    }
    for column in (0..sheet.header.len()).filter(|column| !settled.contains(column)) {
        let is_open = !sheet.columns.is_read(column) && !choices.declines(&sheet.header, column);
        let is_time = |one: &Candidate| {
            one.column == column && one.heading.role.is_duration() && one.heading.fit != Fit::Inferred
        };
        if is_open && (candidates.iter().any(is_time) || Column::of(sheet, column).has_times()) {
            sheet.columns.asked.push(column);
        }
    }
}

/// Each role that the user has chosen or the manual promises, and the likeliest proposals for the other columns.
fn candidates(sheet: &Sheet, context: &Context, choices: &Choices) -> Vec<Candidate> {
    let header = &sheet.header;
    let is_of_list = |role: Role| ![Role::Name, Role::Caller, Role::Callee, Role::Relation].contains(&role);
    let mut candidates = Vec::new();
    for &(role, ..) in ROLES.iter().filter(|(role, ..)| is_of_list(*role) && *role != Role::Ignored) {
        let heading = Heading { role, fit: Fit::Chosen, rank: 0 };
        candidates.extend(choices.columns(role, header).into_iter().map(|column| Candidate { column, heading }));
    }
    let is_open = |role: Role| {
        is_of_list(role)
            && !choices.names.contains(&(role, ""))
            && (!role.is_dependency() || choices.columns(role, header).is_empty())
    };
    for at in (0..header.len()).filter(|at| !choices.chooses(header, *at) && !sheet.columns.is_read(*at)) {
        let column = Column::of(sheet, at);
        let loss_rate = Heading { role: Role::LossPerHour, fit: Fit::Known, rank: 0 };
        let known = if money::is_loss_rate(column.header) { Some(loss_rate) } else { Heading::known(column.header) };
        let headings = match known.filter(|known| is_of_list(known.role)) {
            Some(known) if target_pair(column.header).is_some() => {
                vec![Heading { role: Role::Rto, ..known }, Heading { role: Role::Rpo, ..known }]
            }
            // `Actual RTO` may hold dates, or yes and no.
            Some(known) if known.role.base().is_of_test() && known.role.is_duration() => {
                Vec::from_iter(column.fits(known.role, context).then_some(known))
            }
            Some(known) if sheet.is_joined && !may_join(known.role, sheet, context) => Vec::new(),
            Some(known) => vec![known],
            None if choices.declines(header, at) => Vec::new(),
            None => column.proposals(sheet, context),
        };
        let headings = headings.into_iter().filter(|heading| is_open(heading.role));
        candidates.extend(headings.map(|heading| Candidate { column: at, heading }));
    }
    candidates
}

/// A joined table adds tests and dependencies, and what the list lacks if it has one row for each application.
fn may_join(role: Role, sheet: &Sheet, context: &Context) -> bool {
    role.is_of_test()
        || role == Role::TestDate
        || role.is_dependency()
        || !context.roles.contains(&role.base()) && !repeats_a_name(sheet)
}

fn repeats_a_name(sheet: &Sheet) -> bool {
    let mut names = HashSet::new();
    !sheet.rows.iter().all(|row| names.insert(sheet.text(row, Role::Name)))
}

/// Whether the rest of the table supports a proposal for a column of times. A test needs a result or a date as a second
/// witness, since the Spanish `actual` means "current". A bare `Recovery` is work only beside targets.
fn has_standing(heading: Heading, header: &str, candidates: &[Candidate], context: &Context) -> bool {
    let has = |test: fn(Role) -> bool| candidates.iter().any(|other| test(other.heading.role));
    match heading.role {
        Role::TestRecovery | Role::TestLoss => {
            heading.fit != Fit::Unclear && has(|role| matches!(role, Role::TestResult | Role::TestDate))
        }
        Role::Recovery => {
            stems(header).has(Stem::Estimate)
                || has(Role::is_target)
                || context.roles.iter().any(|role| role.is_target())
        }
        _ => true,
    }
}

/// Whether the dependencies refer to a column, such as `No.`.
fn holds_ids(sheet: &Sheet, column: usize) -> bool {
    let texts = |column: usize| sheet.rows.iter().map(move |row| cell(&row.cells, column));
    let ids: HashSet<String> = texts(column).filter(|text| has_digit(text)).map(key).collect();
    let is_id = |name: &str| ids.contains(&key(name));
    let cells = sheet.columns.dependencies().flat_map(|(_, column)| texts(column));
    let mut named = cells.flat_map(|text| dependencies::names(text, &is_id));
    ids.len() == texts(column).filter(|text| !text.is_empty()).count() && !ids.is_empty() && named.any(is_id)
}

impl<'s> Column<'s> {
    fn of(sheet: &'s Sheet, column: usize) -> Self {
        let mut texts = Vec::new();
        for row in &sheet.rows {
            let text = cell(&row.cells, column);
            if texts.len() < SAMPLE && !is_none(text) && !is_unknown(text) && text != sheet.text(row, Role::Name) {
                texts.push(text);
            }
        }
        Self { header: &sheet.header[column], texts }
    }

    /// The likeliest role whose cells fit, and the one that it falls back to.
    fn proposals(&self, sheet: &Sheet, context: &Context) -> Vec<Heading> {
        if self.header.is_empty() || self.texts.is_empty() {
            return Vec::new();
        }
        let stems = stems(self.header);
        let inferred = |role| Heading { role, fit: Fit::Inferred, rank: stems.unknown };
        let mut proposals = Heading::proposals(self.header);
        proposals.retain(|heading| heading.role != Role::Name);
        match proposals.iter().find(|heading| self.fits(heading.role, context)) {
            // A second protection that is about backups states their frequency.
            Some(&best) if best.role == Role::Protection && stems.has(Stem::Backup) => {
                let best = Heading { rank: best.rank + 1, ..best };
                let has_periods = self.fits(Role::BackupInterval, context);
                [best].into_iter().chain(has_periods.then(|| inferred(Role::BackupInterval))).collect()
            }
            Some(&best) => vec![best],
            // Cells in an unknown language cannot refute `RTO`.
            None if stems.has_any(&[Stem::Rto, Stem::Rpo]) => {
                proposals.iter().filter(|one| one.role.is_target()).map(|one| inferred(one.role)).collect()
            }
            None if stems.has(Stem::Date) && is_of_tests(sheet) && self.fits(Role::TestDate, context) => {
                vec![inferred(Role::TestDate)]
            }
            // Beside an RPO, a frequency of nothing else is that of the copies.
            None if stems.has(Stem::Frequency)
                && stems.are_among(&[Stem::Frequency, Stem::Filler])
                && has_rpo(sheet, context)
                && self.fits(Role::CopyInterval, context) =>
            {
                vec![inferred(Role::CopyInterval)]
            }
            None if stems.has_any(&[Stem::Remark, Stem::Test, Stem::Target, Stem::Date]) => Vec::new(),
            None => Vec::from_iter(self.role_by_cells(sheet, context).map(inferred)),
        }
    }

    /// Cells alone propose no target and no recovery time.
    fn role_by_cells(&self, sheet: &Sheet, context: &Context) -> Option<Role> {
        let is_protection = |text: &str| {
            Copies::read(text, None).is_some_and(|(_, clarity)| clarity == Clarity::Whole) && !is_denial(text)
                || protections::proposal(text).is_some()
        };
        let is_site = |name: &String| Heading::read(name).is_some_and(|heading| heading.role == Role::Site);
        let sites = sheet.header.iter().position(is_site).map(|column| Column::of(sheet, column).texts);
        if self.has_times() {
            None
        } else if self.most(|text| context.is_named_in(text)) {
            Some(Role::Needs)
        } else if self.most(is_protection) {
            Some(Role::Protection)
        } else if self.most(|text| frequency(&text.to_lowercase()).is_some()) {
            Some(Role::CopyInterval)
        } else if self.most(|text| text.len() > 3 && tiers::is_tier(text) && text.contains(char::is_alphabetic)) {
            Some(Role::Tier)
        } else if sites.is_some_and(|sites| self.most(|text| sites.contains(&text))) {
            Some(Role::RecoverySite)
        } else if self.texts.iter().any(|text| is_provider(text)) && self.has_few_values() {
            Some(Role::Site)
        } else if is_of_tests(sheet) && self.most(|text| is_test_result(text) && !text.eq_ignore_ascii_case("yes")) {
            Some(Role::TestResult)
        } else {
            None
        }
    }

    /// Whether any cell can be a value of a role.
    fn fits(&self, role: Role, context: &Context) -> bool {
        self.texts.iter().any(|text| {
            let mut cell = Cell { text, heading: self.header, is_comma_separated: false, doubts: Vec::new() };
            match role.base() {
                // A frequency is never a measured time.
                Role::TestRecovery | Role::TestLoss => has_digit(text) && is_time(text, self.header),
                _ if role.is_duration() => {
                    is_time(text, self.header) || text.parse().is_ok_and(|number: f64| number < LARGEST_TIME)
                }
                Role::BackupInterval => cell.schedule().is_ok(),
                Role::LogInterval => cell.logs().is_ok(),
                Role::Protection => {
                    (!is_denial(text) || protections::subject(self.header).is_some()) && cell.protection().is_ok()
                        || protections::proposal(text).is_some()
                }
                Role::Tier | Role::Order => cell.tier().is_ok(),
                Role::Memory | Role::DataSize => cell.size().is_ok(),
                Role::Users | Role::TeamSize => cell.count().is_ok(),
                Role::TestDate => has_digit(text),
                Role::TestResult => is_test_result(text),
                Role::Needs | Role::NeededBy => context.is_named_in(text),
                Role::Id => true,
                _ => text.contains(char::is_alphabetic) && !(has_digit(text) && is_time(text, self.header)),
            }
        })
    }

    fn has_times(&self) -> bool {
        let is_other = self.header.is_empty() || stems(self.header).has_any(&[Stem::Remark, Stem::Frequency]);
        !is_other && self.most(|text| has_digit(text) && is_time(text, self.header))
    }

    fn has_few_values(&self) -> bool {
        2 * HashSet::<&&str>::from_iter(&self.texts).len() <= self.texts.len()
    }

    fn most(&self, test: impl Fn(&str) -> bool) -> bool {
        2 * self.texts.iter().filter(|text| test(text)).count() > self.texts.len()
    }
}

/// Whether a table is a log of tests: it is joined or repeats a name, and has a word for tests in its title or header.
fn is_of_tests(sheet: &Sheet) -> bool {
    let mut texts = sheet.header.iter().map(String::as_str).chain([sheet.file.title()]);
    (sheet.is_joined || repeats_a_name(sheet)) && texts.any(|text| stems(text).has_any(&[Stem::Outcome, Stem::Test]))
}

fn has_rpo(sheet: &Sheet, context: &Context) -> bool {
    let is_rpo = |name: &String| Heading::read(name).is_some_and(|heading| heading.role == Role::Rpo);
    context.roles.contains(&Role::Rpo) || sheet.header.iter().any(is_rpo)
}

fn is_test_result(text: &str) -> bool {
    TEST_RESULTS.classify(&words(text)).first().is_some_and(Option::is_some)
}
