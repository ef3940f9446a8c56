//! Judges by the cells of a table which roles its columns may have.

use super::context::Context;
use crate::cells::dates::is_time as is_date;
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::columns::Columns;
use crate::import::sheets::data::sheet::Row;
use crate::import::sheets::texts::heading::Heading;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::phrases::{Phrase, frequency};
use crate::import::sheets::texts::protections::{self, Clarity, Copies};
use crate::import::sheets::texts::remarks::{is_denial, is_none, is_unknown, without_note};
use crate::import::sheets::texts::roles::{Fit, Match, Role, stems};
use crate::import::sheets::texts::site_names::{is_provider, is_yes_or_no};
use crate::import::sheets::texts::test_cells::{says_not_recovered, test_results};
use crate::import::sheets::texts::values::Cell;
use crate::import::sheets::texts::{name_lists, tiers};
use crate::import::sheets::vocabulary::cells::TestResult;
use crate::import::sheets::vocabulary::stems::Stem;
use crate::tabular::{cell, has_digit};
use std::collections::HashSet;

/// The most cells of a column that are examined.
const SAMPLE: usize = 200;
/// A larger number without a unit is more likely a date than a time.
const LARGEST_TIME: f64 = 10_000.0;

/// A table whose columns are to be read.
pub(super) struct Table<'t> {
    pub header: &'t [String],
    pub headings: &'t [Heading],
    pub rows: Vec<&'t Row>,
    /// The name of its sheet, or its heading in a page.
    pub title: &'t str,
    /// Whether it only adds columns to a list, whose names it has.
    pub is_joined: bool,
}

/// The first cells of each column of a table, and what they show of the whole.
pub(super) struct Samples<'t> {
    table: &'t Table<'t>,
    context: &'t Context,
    columns: Vec<Sample<'t>>,
    pub repeats_a_name: bool,
    /// Whether the table is a log of tests: it is joined or repeats a name, and has a word for tests.
    is_log: bool,
    /// Whether some column holds measured times.
    has_measurements: bool,
}

/// The first cells of one column that have a value.
struct Sample<'t> {
    heading: &'t Heading,
    texts: Vec<&'t str>,
}

impl<'t> Table<'t> {
    pub fn has_rows(&self) -> bool {
        !self.rows.is_empty()
    }

    /// Whether the dependencies among `columns` refer to a column of codes, such as `No.`.
    pub fn holds_ids(&self, column: usize, columns: &Columns) -> bool {
        let ids: HashSet<String> = self.texts(column).filter(|text| has_digit(text)).map(key).collect();
        if ids.is_empty() || ids.len() != self.texts(column).filter(|text| !text.is_empty()).count() {
            return false;
        }
        let is_id = |name: &str| ids.contains(&key(name));
        let mut cells = columns.dependencies().flat_map(|(_, column)| self.texts(column));
        cells.any(|text| name_lists::names(text, &is_id).into_iter().any(is_id))
    }

    /// Whether two cells of a column have the same text.
    pub fn repeats(&self, column: usize) -> bool {
        let mut seen = HashSet::new();
        !self.texts(column).filter(|text| !text.is_empty()).all(|text| seen.insert(text))
    }

    fn texts(&self, column: usize) -> impl Iterator<Item = &'t str> {
        self.rows.iter().map(move |&row| cell(&row.cells, column))
    }
}

impl<'t> Samples<'t> {
    /// `names` is the column of the names. A cell that repeats the name of its row is no value.
    pub fn of(table: &'t Table<'t>, names: Option<usize>, context: &'t Context) -> Self {
        let mut columns = Vec::new();
        for (column, heading) in table.headings.iter().enumerate() {
            let mut texts = Vec::new();
            for row in &table.rows {
                let text = cell(&row.cells, column);
                let is_name = names.is_some_and(|names| text == cell(&row.cells, names));
                if texts.len() < SAMPLE && !is_name && !is_none(text) && !is_unknown(text) {
                    texts.push(text);
                }
            }
            columns.push(Sample { heading, texts });
        }
        let repeats_a_name = names.is_some_and(|names| table.repeats(names));
        let of_tests = [Stem::Outcome, Stem::Test];
        let names_tests = stems(table.title).has_any(&of_tests)
            || table.headings.iter().any(|heading| heading.stems.has_any(&of_tests));
        let is_log = names_tests && (table.is_joined || repeats_a_name);
        let has_measurements = columns.iter().any(Sample::has_measurements);
        Self { table, context, columns, repeats_a_name, is_log, has_measurements }
    }

    /// Returns the column that most likely holds the names, in a table whose header does not say.
    pub fn likeliest_names(&self, choices: &Choices) -> Option<usize> {
        /// The reasons against a column, the gravest first.
        #[derive(PartialEq, Eq, PartialOrd, Ord)]
        struct Objections {
            is_sparse: bool,
            has_other_subject: bool,
            repeats: bool,
            holds_codes: bool,
        }

        let mut eligible = Vec::new();
        for (column, sample) in self.columns.iter().enumerate() {
            let names = sample.possible_names();
            if !names.is_empty() && !choices.chooses(self.table.header, column) {
                eligible.push((column, names));
            }
        }
        let most = eligible.iter().map(|(_, names)| names.len()).max()?;
        let (column, _) = eligible.iter().min_by_key(|(column, names)| {
            let Heading { stems, proposals, .. } = &self.table.headings[*column];
            let has_role = self.table.headings[*column].known_in_list().is_some() || !proposals.is_empty();
            Objections {
                is_sparse: 2 * names.len() <= most,
                has_other_subject: stems.has(Stem::Remark) || has_role && !stems.has(Stem::Subject),
                repeats: self.table.repeats(*column),
                holds_codes: names.iter().all(|name| has_digit(name)),
            }
        })?;
        Some(*column)
    }

    /// Whether the cells of a column show that its known header has another meaning, as groups of people do under
    /// `Users`, and dates under `Actual RTO`.
    pub fn refute(&self, column: usize, role: Role, choices: &Choices) -> bool {
        let sample = &self.columns[column];
        let is_value = |text: &&str| {
            let text = choices.meaning(role, text).unwrap_or(text);
            has_digit(text) || role == Role::Tier && sample.accepts(text, role, self.context)
        };
        match role.base() {
            Role::TestRecovery | Role::TestLoss => !sample.fits(role, self.context),
            Role::Tier | Role::Recovery | Role::DataSize | Role::Users => {
                sample.texts.len() > 1 && !sample.texts.iter().any(is_value)
            }
            _ => false,
        }
    }

    /// Returns the roles to propose for a column whose header is not known. Its cells fit each of them.
    pub fn proposals(&self, column: usize) -> Vec<Match> {
        let sample = &self.columns[column];
        let Heading { text, stems, proposals, .. } = sample.heading;
        if text.is_empty() || sample.texts.is_empty() {
            return Vec::new();
        }
        let inferred = |role| Match::new(role, Fit::Inferred, stems.unknown);
        let mut matches = Vec::from_iter(self.measurement(column));
        match proposals.iter().find(|found| found.role != Role::Name && sample.fits(found.role, self.context)) {
            // A second protection that is about backups states their frequency.
            Some(&best) if best.role == Role::Protection && stems.has(Stem::Backup) => {
                matches.push(Match { rank: best.rank + 1, ..best });
                matches.extend(sample.fits(Role::BackupInterval, self.context).then(|| inferred(Role::BackupInterval)));
            }
            Some(&best) => matches.push(best),
            // Cells in an unknown language cannot refute `RTO`.
            None if stems.has_any(&[Stem::Rto, Stem::Rpo]) => {
                let targets = proposals.iter().filter(|found| found.role.is_target());
                matches.extend(targets.map(|found| inferred(found.role)));
            }
            None => matches.extend(self.role_by_cells(sample).map(inferred)),
        }
        matches
    }

    /// Proposes a column such as `Duration` or `Data loss` as what the tests of its table have measured.
    pub fn measurement(&self, column: usize) -> Option<Match> {
        use Stem::*;
        let stems = &self.table.headings[column].stems;
        if stems.has_any(&[Target, Mtd, Estimate, Test, Rto, Rpo]) || !self.has_times(column) {
            return None;
        }
        let (role, target) = if stems.has(Loss) {
            (Role::TestLoss, Role::Rpo)
        } else if stems.has_any(&[Recovery, Downtime, Time]) {
            (Role::TestRecovery, Role::Rto)
        } else {
            return None;
        };
        let is_measured = self.is_log || self.has_measurements && self.has_role(target);
        // `Recovery time` is likelier than `Start time`.
        let rank = stems.unknown + usize::from(!stems.has_any(&[Loss, Recovery, Downtime]));
        is_measured.then(|| Match::new(role, Fit::Inferred, rank))
    }

    pub fn has_times(&self, column: usize) -> bool {
        self.columns[column].has_times()
    }

    /// Returns the role of a column whose header suggests none that fits. That is never a target or a recovery time.
    fn role_by_cells(&self, sample: &Sample) -> Option<Role> {
        let stems = &sample.heading.stems;
        let has_tests = self.is_log || self.has_measurements;
        if stems.has(Stem::Date) {
            let is_of_test = self.is_log || self.has_measurements && stems.has_only(&[Stem::Date, Stem::Filler]);
            return (is_of_test && sample.fits(Role::TestDate, self.context)).then_some(Role::TestDate);
        }
        if stems.has(Stem::Test) && stems.has_only(&[Stem::Test, Stem::Filler]) && sample.most(is_date) {
            return Some(Role::TestDate);
        }
        if stems.has(Stem::Frequency) {
            // Any further word, as in `Patch frequency`, says that something else is repeated.
            let is_of_copies = stems.are_among(&[Stem::Frequency, Stem::Filler])
                && (self.has_role(Role::Rpo) || sample.holds_frequencies());
            return (is_of_copies && sample.fits(Role::CopyInterval, self.context)).then_some(Role::CopyInterval);
        }
        if stems.has_any(&[Stem::Remark, Stem::Test, Stem::Target]) || sample.has_times() {
            return None;
        }
        let sites = self
            .columns
            .iter()
            .find(|other| other.heading.suggests(Role::Site) && other.fits(Role::Site, self.context));
        if sample.most(|text| self.context.is_named_in(text)) {
            Some(Role::Needs)
        } else if sample.most(is_protection) {
            Some(Role::Protection)
        } else if sample.holds_frequencies() {
            Some(Role::CopyInterval)
        } else if sample.most(is_named_tier) {
            Some(Role::Tier)
        } else if sites.is_some_and(|sites| sample.most(|text| sites.texts.contains(&text))) {
            Some(Role::RecoverySite)
        } else if sample.texts.iter().any(|text| is_provider(text)) && sample.has_few_values() {
            Some(Role::Site)
        } else if has_tests && sample.most(|text| first_result(text).is_some_and(|result| result != TestResult::Yes)) {
            Some(Role::TestResult)
        } else {
            None
        }
    }

    /// Whether any table has a role, or a header of this one suggests it.
    fn has_role(&self, role: Role) -> bool {
        self.context.has_role(role) || self.table.headings.iter().any(|heading| heading.suggests(role))
    }
}

impl<'t> Sample<'t> {
    /// Returns the cells that may be names. There are none under a header that surely means something else.
    fn possible_names(&self) -> Vec<&'t str> {
        let heading = self.heading;
        let is_known = heading.known_in_list().is_some_and(|known| !known.role.is_supplement());
        let names_time = heading.likeliest().is_some_and(|likeliest| likeliest.role.is_duration());
        if is_known || names_time && !heading.stems.has(Stem::Subject) {
            return Vec::new();
        }
        self.texts.iter().copied().filter(|text| text.contains(char::is_alphabetic) && !self.is_time(text)).collect()
    }

    /// Whether any cell can be a value of a role.
    fn fits(&self, role: Role, context: &Context) -> bool {
        self.texts.iter().any(|text| self.accepts(text, role, context))
    }

    fn accepts(&self, text: &str, role: Role, context: &Context) -> bool {
        let mut cell = Cell::new(text, self.heading);
        match role.base() {
            // A frequency is never a measured time.
            Role::TestRecovery => self.is_figure_of_time(text) || says_not_recovered(text),
            Role::TestLoss => self.is_figure_of_time(text),
            _ if role.is_duration() => self.is_time(text) || text.parse().is_ok_and(|hours: f64| hours < LARGEST_TIME),
            Role::BackupInterval => cell.schedule().is_ok(),
            Role::LogInterval => cell.logs().is_ok(),
            Role::Protection => {
                let is_statement = !is_denial(text) || self.heading.notation().method.is_some();
                is_statement && cell.protection().is_ok() || protections::proposal(text).is_some()
            }
            Role::Tier | Role::Order => cell.tier().is_ok() || context.defines_tier(text),
            Role::Memory | Role::DataSize => cell.size().is_ok(),
            Role::Users | Role::TeamSize => cell.count().is_ok(),
            Role::TestDate => has_digit(text),
            Role::TestResult => first_result(text).is_some(),
            Role::Needs | Role::NeededBy => context.is_named_in(text),
            Role::Id => true,
            Role::Site if is_yes_or_no(text) => false,
            _ => text.contains(char::is_alphabetic) && !self.is_figure_of_time(text),
        }
    }

    fn has_measurements(&self) -> bool {
        let is_of_test = self.heading.suggests(Role::TestRecovery) || self.heading.suggests(Role::TestLoss);
        is_of_test && self.texts.iter().any(|text| self.is_figure_of_time(text))
    }

    fn has_times(&self) -> bool {
        let is_other = self.heading.text.is_empty() || self.heading.stems.has_any(&[Stem::Remark, Stem::Frequency]);
        !is_other && self.most(|text| self.is_figure_of_time(text))
    }

    /// Whether most cells are words such as `Daily`.
    fn holds_frequencies(&self) -> bool {
        self.most(|text| frequency(&text.to_lowercase()).is_some())
    }

    fn has_few_values(&self) -> bool {
        2 * HashSet::<&&str>::from_iter(&self.texts).len() <= self.texts.len()
    }

    fn most(&self, test: impl Fn(&str) -> bool) -> bool {
        2 * self.texts.iter().filter(|text| test(text)).count() > self.texts.len()
    }

    /// Whether a text is a length of time, in figures or in words.
    fn is_time(&self, text: &str) -> bool {
        Cell::new(text, self.heading).target().is_ok_and(|time| time.is_some())
    }

    fn is_figure_of_time(&self, text: &str) -> bool {
        has_digit(text) && self.is_time(text)
    }
}

fn is_protection(text: &str) -> bool {
    let is_understood = Copies::read(text, None).is_some_and(|(_, clarity)| clarity == Clarity::Whole);
    is_understood && !is_denial(text) || protections::proposal(text).is_some()
}

/// Whether a text is a tier such as `Gold` or `Tier 2`. A bare number may be anything, and `Every 4 weeks` is a time.
fn is_named_tier(text: &str) -> bool {
    let has_time = Phrase::read(without_note(text)).all_times().next().is_some();
    text.len() > 3 && text.contains(char::is_alphabetic) && tiers::is_tier(text) && !has_time
}

/// Returns the result of a test with which a text begins.
fn first_result(text: &str) -> Option<TestResult> {
    test_results(text).first().copied().flatten()
}
