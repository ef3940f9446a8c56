//! Collects what the reading of one table must know about all of them.

use crate::import::sheets::data::sheet::Sheet;
use crate::import::sheets::texts::name_lists;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::roles::{Fit, Role};
use crate::tabular::cell;
use hadr_core::spelling::folded;
use std::collections::{HashMap, HashSet};

#[derive(Default)]
pub(in crate::import::sheets) struct Context {
    /// The keys of the names and the IDs of the applications.
    names: HashSet<String>,
    /// The roles that the tables have, other than those for which a downtime only stands in.
    roles: HashSet<Role>,
    /// The result of [`tier_names()`].
    tier_names: HashMap<String, String>,
}

impl Context {
    pub fn of(sheets: &[&Sheet]) -> Self {
        let mut context = Self { tier_names: tier_names(sheets.iter().copied()), ..Self::default() };
        for sheet in sheets {
            for (role, column) in sheet.columns.iter() {
                if sheet.headings[column].likeliest().is_none_or(|likeliest| likeliest.fit <= Fit::Proposed) {
                    context.roles.insert(role);
                }
            }
            if sheet.is_list() {
                for column in sheet.columns.first(Role::Name).into_iter().chain(sheet.id_column()) {
                    context.names.extend(sheet.rows.iter().map(|row| key(cell(&row.cells, column))));
                }
            }
        }
        context.names.remove("");
        context
    }

    pub fn has_role(&self, role: Role) -> bool {
        self.roles.contains(&role)
    }

    /// Whether a cell names any application.
    pub fn is_named_in(&self, text: &str) -> bool {
        let is_listed = |name: &str| self.names.contains(&key(name));
        name_lists::names(text, &is_listed).into_iter().any(is_listed)
    }

    /// Whether a table of tiers defines a name.
    pub fn defines_tier(&self, name: &str) -> bool {
        self.tier_names.contains_key(&folded(name))
    }
}

/// Returns the tier of each name that the tables of tiers have in an unread column beside their tiers. The names are
/// [`folded`].
pub(in crate::import::sheets) fn tier_names<'s>(
    sheets: impl Iterator<Item = &'s Sheet<'s>>,
) -> HashMap<String, String> {
    let mut tiers = HashMap::new();
    for sheet in sheets.filter(|sheet| sheet.is_lookup()) {
        let Some(of_tiers) = sheet.columns.first(Role::Tier) else { continue };
        if sheet.columns.is_read(of_tiers + 1) {
            continue;
        }
        for row in &sheet.rows {
            let name = folded(cell(&row.cells, of_tiers + 1));
            if name.contains(char::is_alphabetic) {
                tiers.insert(name, cell(&row.cells, of_tiers).to_owned());
            }
        }
    }
    tiers
}
