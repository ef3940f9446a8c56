//! Holds the choices of the user and the roles of the columns, and tells by those roles whether a row is a header.

use super::roles::{Fit, Heading, ROLES, Role, has_topic, target_pair};
use super::suspects::Suspect;
use super::values::Cell;
use super::vocabulary::headers::{TEAM_SIZES, Topic};
use crate::cells::headings::{self, position, without_remark};
use crate::import::Options;
use crate::import::hints::Hints;
use crate::import::warnings::{Warnings, label};
use crate::tabular::{CHECKSUM_COLUMN, Score, has_digit};
use hadr_core::phrase::{all, correction_help, quote};
use hadr_core::spelling::folded;

/// The options of an import with their roles, and how to make further choices.
pub(in crate::import) struct Choices<'o> {
    /// The names of columns.
    pub(super) names: Vec<(Role, &'o str)>,
    /// Values, each with its meaning.
    pub(super) values: Vec<(Role, &'o str, &'o str)>,
    /// The stored choices of columns that the input no longer has.
    pub(super) gone: Vec<(Role, &'o str)>,
    pub(super) options: &'o Options,
    pub(super) hints: &'o Hints,
}

impl<'o> Choices<'o> {
    pub fn new(options: &'o Options, hints: &'o Hints) -> Result<Self, String> {
        let role = |flag: &str, word: &str, fits: fn(Role) -> bool| {
            let roles = || ROLES.iter().filter(|(role, ..)| fits(*role));
            let found = roles().find(|(_, known, _)| known.eq_ignore_ascii_case(word)).map(|(role, ..)| *role);
            let help = || correction_help(word, roles().map(|(_, known, _)| *known));
            found.ok_or_else(|| format!("`{flag}` has no role {}: {}", quote(word), help()))
        };
        let mut choices = Self { names: Vec::new(), values: Vec::new(), gone: Vec::new(), options, hints };
        for (word, name) in &options.columns {
            choices.names.push((role("--column", word, |_| true)?, name));
        }
        for (word, text, meaning) in &options.values {
            choices.values.push((role("--value", word, |role| role != Role::Ignored)?.base(), text, meaning));
        }
        Ok(choices)
    }

    pub(super) fn settle(&self, suspect: &Suspect) -> bool {
        let (role, text) = &suspect.value;
        self.meaning(*role, text).is_some()
    }

    /// What the user has set a value to. One that is confirmed as it is read means itself.
    pub(super) fn meaning(&self, role: Role, text: &str) -> Option<&'o str> {
        let chosen = self.values.iter().rev().find(|value| value.0 == role && folded(value.1) == folded(text));
        chosen.map(|(.., meaning)| *meaning)
    }

    /// Whether the user has ignored a column, or has left the role of its header without one.
    pub(super) fn declines(&self, header: &[String], column: usize) -> bool {
        let name = &header[column];
        self.ignores(header, column)
            || self.options.ignored.contains(&label(name))
            || Heading::read(name).is_some_and(|heading| self.names.contains(&(heading.role, "")))
    }

    /// Whether the user has named a column for any role.
    pub(super) fn chooses(&self, header: &[String], column: usize) -> bool {
        self.names.iter().any(|(_, name)| named(header, name).contains(&column))
    }

    pub(super) fn ignores(&self, header: &[String], column: usize) -> bool {
        self.columns(Role::Ignored, header).contains(&column)
    }

    /// Whether an unread column or sheet is no question.
    pub(super) fn ignores_name(&self, name: &str) -> bool {
        self.options.ignores_rest || self.options.ignored.contains(&label(name))
    }

    pub(super) fn has_positions(&self) -> bool {
        self.names.iter().any(|(_, name)| position(name).is_some())
    }

    pub(super) fn has(&self, role: Role) -> bool {
        self.names.iter().any(|(chosen, _)| *chosen == role)
    }

    /// The columns of the roles by which a table is found: those that the user has named, or else those whose headers fit
    /// best. `reading` decides again with the cells.
    pub(super) fn roles(&self, header: &[String]) -> Vec<(Role, usize)> {
        let mut usual: Vec<_> = header.iter().map(|name| Heading::read(name)).collect();
        for column in self.names.iter().flat_map(|(_, name)| named(header, name)) {
            usual[column] = None;
        }
        for (name, heading) in header.iter().zip(&mut usual) {
            heading.take_if(|heading| heading.fit != Fit::Known && self.options.ignored.contains(&label(name)));
        }
        let mut roles = Vec::new();
        for &(role, ..) in ROLES.iter().filter(|(role, ..)| !role.is_supplement()) {
            let mut columns = self.columns(role, header);
            if columns.is_empty() && !self.names.contains(&(role, "")) {
                let is_in_pair = |column: usize| role.is_target() && target_pair(&header[column]).is_some();
                let rank = |column: usize| {
                    usual[column]
                        .as_ref()
                        .filter(|one| one.role == role || is_in_pair(column))
                        .map(|one| one.precedence())
                };
                let best = (0..header.len()).filter_map(rank).min();
                let is_used = |at: &usize| rank(*at).is_some_and(|rank| role.is_dependency() || Some(rank) == best);
                // Only known twins are a question.
                let is_single = !role.is_dependency() && best.is_some_and(|(fit, _)| fit != Fit::Known);
                columns.extend((0..header.len()).filter(is_used).take(if is_single { 1 } else { usize::MAX }));
            }
            roles.extend(columns.into_iter().map(|column| (role, column)));
        }
        roles
    }

    pub(super) fn columns(&self, role: Role, header: &[String]) -> Vec<usize> {
        let chosen = self.names.iter().filter(|(chosen, _)| *chosen == role);
        let mut columns = Vec::from_iter(chosen.flat_map(|(_, name)| named(header, name)));
        if role == Role::Ignored {
            columns.extend(header.iter().position(|name| name == CHECKSUM_COLUMN));
        }
        columns
    }
}

/// A position would make any row a header, so it counts only where the columns are named by their positions, or where
/// a name cannot tell two of them apart.
pub(super) fn named(header: &[String], name: &str) -> Vec<usize> {
    let is_needed = |column: usize| is_twin(header, column) || has_usual_twins(header);
    let mut columns = headings::named(header, name);
    columns.retain(|column| position(name).is_none() || header[*column] == name || is_needed(*column));
    columns
}

/// Whether another column has the same name, apart from its remark.
pub(super) fn is_twin(header: &[String], column: usize) -> bool {
    let name = without_remark(&header[column]).trim();
    let is_equal = |other: &&String| without_remark(other).trim().eq_ignore_ascii_case(name);
    !name.is_empty() && !has_digit(name) && header.iter().filter(is_equal).count() > 1
}

/// Whether a name with a role, such as `RTO`, occurs twice.
pub(super) fn has_usual_twins(header: &[String]) -> bool {
    (0..header.len()).any(|column| {
        is_twin(header, column) && Heading::known(&header[column]).is_some_and(|one| !one.role.is_supplement())
    })
}

/// The first column whose header is that of IDs.
pub(super) fn id_column(header: &[String]) -> Option<usize> {
    header.iter().position(|name| Heading::read(name).is_some_and(|heading| heading.role == Role::Id))
}

/// What `--column` calls a column: its name, or its position if another has the same.
pub(super) fn option_name(header: &[String], column: usize) -> String {
    let name = &header[column];
    if headings::named(header, name).len() > 1 && is_twin(header, column) {
        format!("#{}", column + 1)
    } else {
        name.clone()
    }
}

/// The columns that are read. In a table of dependencies, the caller is `Name` and the callee `Needs`.
#[derive(Clone, Default)]
pub(super) struct Columns {
    /// Each role is its own base.
    roles: Vec<(Role, usize)>,
    /// The roles that differ from their base.
    variants: Vec<(Role, usize)>,
    /// The columns whose roles the user has yet to confirm.
    pub proposed: Vec<usize>,
    /// The columns of times that only the user can give a role. One may stand in for a missing target.
    pub asked: Vec<usize>,
    /// Whether each row defines an application, rather than a dependency.
    pub is_list: bool,
}

impl Columns {
    /// None if the row is no header. Names and dependencies alone are a list only in the only input.
    pub fn find(header: &[String], choices: &Choices, is_only_input: bool) -> Option<Self> {
        let mut found = Self::of_list(choices.roles(header));
        let is_chosen = |role| !choices.columns(role, header).is_empty();
        let has_details = found.roles().any(|role| is_detail(role) || is_only_input && role.is_dependency());
        // In `App ID,Depends on ID`, the ID names the application.
        let id = id_column(header);
        if let Some(id) = id
            && found.roles().all(|role| role.is_dependency() || role == Role::Relation)
            && (!is_only_input || header.len() <= 3)
        {
            found.add(Role::Name, id);
        }
        let [name, caller, callee] = [Role::Name, Role::Caller, Role::Callee].map(|role| found.first(role));
        // In `Source,Target,Service,Priority`, the last two describe a call.
        let begins_with_pair = caller.zip(callee).is_some_and(|(caller, callee)| Some(caller.max(callee)) < name);
        let describes_calls = begins_with_pair
            && !is_only_input
            && !is_chosen(Role::Name)
            && found.roles().all(|role| role == Role::Tier || !is_detail(role));
        if name.is_some() && has_details && !describes_calls && !(is_chosen(Role::Caller) && is_chosen(Role::Callee)) {
            found.roles.retain(|(role, _)| ![Role::Caller, Role::Callee, Role::Relation].contains(role));
            return Some(found);
        }
        let pairs = [
            [Role::Name, Role::Needs],
            [Role::Caller, Role::Callee],
            [Role::Caller, Role::Needs],
            [Role::Name, Role::Callee],
            [Role::Name, Role::NeededBy],
        ];
        let present = pairs.into_iter().filter(|pair| pair.iter().all(|role| found.first(*role).is_some()));
        let [caller, callee] = present.min_by_key(|pair| pair.iter().filter(|role| !is_chosen(**role)).count())?;
        let mut roles: Vec<_> = found.all(caller).map(|column| (Role::Name, column)).collect();
        if callee != Role::NeededBy {
            roles.extend(found.all(callee).map(|column| (Role::Needs, column)));
        }
        if caller == Role::Name {
            roles.extend(found.all(Role::NeededBy).map(|column| (Role::NeededBy, column)));
        }
        // Whoever names the caller and the callee has stated the direction.
        if callee != Role::NeededBy && (is_chosen(Role::Relation) || !is_chosen(caller) && !is_chosen(callee)) {
            roles.extend(found.all(Role::Relation).map(|column| (Role::Relation, column)));
        }
        Some(Self::of_lookup(roles))
    }

    /// Those of a list that has a target, but no column that is known to hold the names.
    pub fn without_names(header: &[String], choices: &Choices) -> Option<Self> {
        let mut found = Self::of_list(choices.roles(header));
        if choices.has(Role::Name) || found.first(Role::Name).is_some() || !found.roles().any(Role::is_target) {
            return None;
        }
        found.roles.retain(|(role, _)| is_detail(*role) || role.is_dependency());
        Some(found)
    }

    /// Those of a table that defines no applications.
    pub fn of_lookup(roles: Vec<(Role, usize)>) -> Self {
        Self { roles, ..Self::default() }
    }

    fn of_list(roles: Vec<(Role, usize)>) -> Self {
        Self { roles, is_list: true, ..Self::default() }
    }

    /// Those of a list of which only the names are known so far.
    pub fn of_names(column: usize) -> Self {
        Self::of_list(vec![(Role::Name, column)])
    }

    /// Those of a table with a row for each team. None if the header is that of another table.
    pub fn of_teams(header: &[String], choices: &Choices) -> Option<Self> {
        let find = |role: Role, fits: &dyn Fn(&str) -> bool| {
            let chosen = choices.columns(role, header).first().copied();
            chosen.or_else(|| header.iter().position(|name| fits(name)))
        };
        let has_role = |name: &str, role| Heading::known(name).is_some_and(|heading| heading.role == role);
        let team = find(Role::Team, &|name| has_role(name, Role::Team))?;
        // Only beside a team do such words as `People` mean its size.
        let is_size = |name: &str| has_role(name, Role::TeamSize) || TEAM_SIZES.has(&headings::words(name).concat());
        let size = find(Role::TeamSize, &is_size)?;
        let is_other = Self::find(header, choices, true).is_some();
        (!is_other).then(|| Self::of_lookup(vec![(Role::Team, team), (Role::TeamSize, size)]))
    }

    pub fn add(&mut self, role: Role, column: usize) {
        self.roles.push((role.base(), column));
        if role != role.base() {
            self.variants.push((role, column));
        }
    }

    pub fn keep_only_names(&mut self) {
        self.roles.retain(|(role, _)| *role == Role::Name);
    }

    /// The role of a column as `--column` states it.
    pub fn stated_role(&self, column: usize) -> Option<Role> {
        let base = self.role_of(column)?;
        Some(self.variants.iter().find(|(_, other)| *other == column).map_or(base, |(role, _)| *role))
    }

    /// Whether the column of a role has a variant of it: an estimate in place of a test, or a copy interval.
    pub fn has_variant(&self, role: Role) -> bool {
        self.variants.iter().any(|(variant, _)| variant.base() == role)
    }

    pub fn is_proposed(&self, column: usize) -> bool {
        self.proposed.contains(&column) && self.is_read(column)
    }

    pub fn score(&self) -> Score {
        Score { stated: self.roles.len(), is_preferred: self.is_list }
    }

    /// Only dependencies may be in several columns. Returns a question for each other role that has several.
    pub fn keep_first_of_each_role(
        &mut self,
        header: &[String],
        hints: &Hints,
        warnings: &mut Warnings,
    ) -> Vec<Suspect> {
        let mut questions = Vec::new();
        loop {
            let Some(role) = self.roles().find(|role| !role.is_dependency() && self.all(*role).count() > 1) else {
                return questions;
            };
            let first = self.first(role).expect("it has several");
            let options = Vec::from_iter(self.all(role).map(|column| option_name(header, column)));
            let help = if options[0] == header[first] { hints.choose_column } else { hints.choose_position };
            warnings.add(format!("these columns have the same role, and the first was read; {help}"), &all(&options));
            let doubt =
                format!("the columns {} may each be the `{}`, and the first is read", all(&options), role.word());
            questions.push(Suspect::new(role, &options[0], doubt).read_as("the column that is read"));
            self.roles.retain(|(other, column)| *other != role || *column == first);
        }
    }

    pub fn remove(&mut self, role: Role) {
        self.roles.retain(|(other, _)| *other != role);
    }

    /// Makes a list a table of dependencies.
    pub fn keep_only_dependencies(&mut self) {
        self.roles.retain(|(role, _)| !is_detail(*role));
        self.is_list = false;
    }

    pub fn roles(&self) -> impl Iterator<Item = Role> {
        self.roles.iter().map(|(role, _)| *role)
    }

    pub fn iter(&self) -> impl Iterator<Item = (Role, usize)> {
        self.roles.iter().copied()
    }

    /// Only `RTO / RPO` has two.
    pub fn roles_of(&self, column: usize) -> impl Iterator<Item = Role> {
        self.iter().filter(move |(_, other)| *other == column).map(|(role, _)| role)
    }

    pub fn dependencies(&self) -> impl Iterator<Item = (Role, usize)> {
        self.iter().filter(|(role, _)| role.is_dependency())
    }

    pub fn role_of(&self, column: usize) -> Option<Role> {
        self.roles_of(column).next()
    }

    pub fn all(&self, role: Role) -> impl Iterator<Item = usize> {
        self.roles.iter().filter(move |(other, _)| *other == role).map(|(_, column)| *column)
    }

    pub fn first(&self, role: Role) -> Option<usize> {
        self.all(role).next()
    }

    pub fn is_read(&self, column: usize) -> bool {
        self.role_of(column).is_some()
    }
}

/// Columns for the roles that a list lacks, judged by its first row: a name, and a target if there is no other detail.
pub(super) fn guess_missing(header: &[String], row: &[String], choices: &Choices) -> Vec<(Role, usize)> {
    let found = Columns::of_list(choices.roles(header));
    let is_free = |column: &usize| !header[*column].is_empty() && !found.role_of(*column).is_some_and(is_detail);
    let is_time = |column: &usize| is_time(row[*column].trim(), &header[*column]);
    let free = || (0..header.len().min(row.len())).filter(is_free);
    let mut guesses = Vec::new();
    if found.first(Role::Name).is_none() {
        let name = free().find(|column| !is_time(column) && row[*column].contains(char::is_alphabetic));
        guesses.extend(name.map(|column| (Role::Name, column)));
    }
    if !found.roles().any(is_detail) {
        let is_loss = |column: usize| has_topic(&header[column], Topic::Loss);
        let names_rto = |column: &usize| headings::words(&header[*column]).iter().any(|word| word == "rto");
        let target = free().find(names_rto).or_else(|| free().find(is_time));
        guesses.extend(target.map(|column| (if is_loss(column) { Role::Rpo } else { Role::Rto }, column)));
    }
    guesses
}

pub(super) fn is_time(text: &str, heading: &str) -> bool {
    let mut cell = Cell { text, heading, is_comma_separated: false, doubts: Vec::new() };
    !text.is_empty() && cell.target().is_ok_and(|time| time.is_some())
}

/// Whether a role makes a table a list of applications.
fn is_detail(role: Role) -> bool {
    !role.is_dependency() && ![Role::Name, Role::Caller, Role::Callee, Role::Relation].contains(&role)
}
