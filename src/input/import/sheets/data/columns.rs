//! Holds the reading of one table: the role of each column, and how sure that is.

use crate::import::sheets::texts::roles::Role;
use crate::tabular::Score;

/// The columns that are read. In a table of dependencies, the caller is [`Role::Name`] and the callee [`Role::Needs`].
#[derive(Clone, Default)]
pub(in crate::import::sheets) struct Columns {
    /// The [base](Role::base) of each role, with its column.
    roles: Vec<(Role, usize)>,
    /// The roles that differ from their base, with their columns.
    variants: Vec<(Role, usize)>,
    /// The columns whose roles the user has yet to confirm.
    pub proposed: Vec<usize>,
    /// The columns of times that only the user can give a role. One may stand in for a missing target.
    pub asked: Vec<usize>,
    /// Whether each row defines an application, rather than a dependency, a tier or a team.
    pub is_list: bool,
}

impl Columns {
    /// Returns the columns of a list of which nothing is known yet.
    pub fn of_list() -> Self {
        Self { is_list: true, ..Self::default() }
    }

    /// Returns the columns of a table that is no list, and has these roles. Those that were uncertain are proposed.
    pub fn with_roles(&self, roles: Vec<(Role, usize)>) -> Self {
        Self { roles, proposed: [&self.proposed[..], &self.asked].concat(), ..Self::default() }
    }

    /// Returns the columns of a list that has only the names of these.
    pub fn only_names(&self) -> Self {
        let mut names = Self::of_list();
        for column in self.all(Role::Name) {
            names.add(Role::Name, column);
            names.proposed.extend(self.is_proposed(column).then_some(column));
        }
        names
    }

    pub fn add(&mut self, role: Role, column: usize) {
        self.roles.push((role.base(), column));
        if role != role.base() {
            self.variants.push((role, column));
        }
    }

    /// Keeps only the roles that pass a test. It gets each role as `--column` states it, and its column.
    pub fn retain(&mut self, is_kept: impl Fn(Role, usize) -> bool) {
        let dropped = Vec::from_iter(self.variants.extract_if(.., |(role, column)| !is_kept(*role, *column)));
        self.roles.retain(|&(role, column)| {
            is_kept(role, column) && !dropped.iter().any(|(variant, other)| (variant.base(), *other) == (role, column))
        });
    }

    /// Makes a list a table of dependencies.
    pub fn keep_only_dependencies(&mut self) {
        self.retain(|role, _| !role.is_detail());
        self.is_list = false;
    }

    /// Returns the role of a column as `--column` states it.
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

    /// Whether the role of a column needs no confirmation.
    pub fn is_certain(&self, column: usize) -> bool {
        !self.proposed.contains(&column) && !self.asked.contains(&column)
    }

    pub fn has_target(&self) -> bool {
        self.roles().any(Role::is_target)
    }

    pub fn score(&self) -> Score {
        Score { stated: self.roles.len(), is_preferred: self.is_list }
    }

    pub fn roles(&self) -> impl Iterator<Item = Role> {
        self.roles.iter().map(|(role, _)| *role)
    }

    pub fn iter(&self) -> impl Iterator<Item = (Role, usize)> {
        self.roles.iter().copied()
    }

    /// Returns the roles of a column. It has two under a header such as `RTO / RPO`.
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
