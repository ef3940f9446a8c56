//! Decides which tables form one list, and which of their rows describe one application.

use crate::import::sheets::data::sheet::{Sheet, Source};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::names::{key, name_problem};
use crate::import::sheets::texts::roles::{ROLES, Role};
use crate::import::sheets::texts::tiers;
use crate::import::warnings::Warnings;
use hadr_core::phrase::{prefix, quote};
use hadr_core::spelling::folded;
use std::collections::{BTreeSet, HashMap, HashSet};

/// The positions of the tables that form one list: by the same headers, by mostly the same names, or as one table for
/// each tier. None if that would leave out a rival. A table without targets is no rival of one that has them.
pub(super) fn one_list(tables: &[Sheet]) -> Option<BTreeSet<usize>> {
    let has_targets = |at: &usize| tables[*at].columns.has_target();
    let headers: Vec<_> = tables.iter().map(read_headers).collect();
    let names: Vec<_> = tables.iter().map(names).collect();
    let tiers: Vec<_> = tables.iter().map(stated_tiers).collect();
    let is_other_tier = |one: usize, other: usize| {
        let shares = |role| tables[other].columns.first(role).is_some();
        !tiers[one].is_empty()
            && !tiers[other].is_empty()
            && tiers[one].is_disjoint(&tiers[other])
            && names[one].is_disjoint(&names[other])
            && tables[one].columns.roles().any(|role| role.is_target() && shares(role))
    };
    let first = (0..tables.len()).find(has_targets).unwrap_or(0);
    let mut members = BTreeSet::from([first]);
    let mut unvisited = vec![first];
    while let Some(member) = unvisited.pop() {
        for other in 0..tables.len() {
            let (own, others) = (&names[member], &names[other]);
            let shares_names = || 2 * own.intersection(others).count() >= own.len().min(others.len());
            if !members.contains(&other)
                && (headers[member] == headers[other] || shares_names() || is_other_tier(member, other))
            {
                members.insert(other);
                unvisited.push(other);
            }
        }
    }
    let is_rival = |at: &usize| !members.contains(at) && has_targets(at) == has_targets(&first);
    (!(0..tables.len()).any(|at| is_rival(&at))).then_some(members)
}

pub(in crate::import::sheets) fn names(sheet: &Sheet) -> HashSet<String> {
    sheet.rows.iter().map(|row| key(sheet.text(row, Role::Name))).collect()
}

/// The tiers in a table's column, or else the one in its title.
fn stated_tiers(sheet: &Sheet) -> BTreeSet<u32> {
    if sheet.columns.first(Role::Tier).is_none() {
        return tiers::in_title(sheet.file.title()).into_iter().collect();
    }
    sheet.rows.iter().filter_map(|row| sheet.cell(row, Role::Tier)?.tier().ok()).collect()
}

fn read_headers(sheet: &Sheet) -> BTreeSet<String> {
    let read = sheet.header.iter().enumerate().filter(|(column, _)| sheet.columns.is_read(*column));
    read.map(|(_, name)| name.to_lowercase()).collect()
}

/// Numbers the rows that share a name but differ, and those whose name no service can have. Each is a question.
pub(in crate::import::sheets) fn rename_conflicts(sheets: &mut [Sheet]) {
    /// Leaves room for the number.
    const LONGEST: usize = 150;
    // By the key of a name: the positions of the table and the row, for each row of each application with that name.
    let mut known: HashMap<String, Vec<Vec<(usize, usize)>>> = HashMap::new();
    let source = |(table, row): (usize, usize)| (&sheets[table], &sheets[table].rows[row]);
    for (table, sheet) in sheets.iter().enumerate().filter(|(_, sheet)| sheet.is_list()) {
        for (position, row) in sheet.rows.iter().enumerate() {
            let rivals = known.entry(key(sheet.text(row, Role::Name))).or_default();
            match rivals.iter_mut().find(|rows| !rows.iter().any(|other| conflicts((sheet, row), source(*other)))) {
                Some(rows) => rows.push((table, position)),
                None => rivals.push(vec![(table, position)]),
            }
        }
    }
    for rivals in known.values() {
        let (table, position) = rivals[0][0];
        let name = sheets[table].text(&sheets[table].rows[position], Role::Name).to_owned();
        let problem = name_problem(&name);
        let repeats = (rivals.len() > 1).then(|| format!("{} is the name of rows that differ", quote(&name)));
        let Some(doubt) = problem.clone().or(repeats) else { continue };
        let question = Suspect::new(Role::Name, &name, doubt).read_as("numbered, as an application of its own");
        for (rows, number) in rivals.iter().zip(1..) {
            for &(table, position) in rows {
                let column = sheets[table].columns.first(Role::Name).expect("a list has names");
                let row = &mut sheets[table].rows[position];
                if number > 1 || problem.is_some() {
                    row.set(column, &format!("{} #{number}", prefix(&name, LONGEST)));
                }
                row.suspects.push(question.clone());
            }
        }
    }
}

/// The rows of each application: one from each table that names it.
pub(in crate::import::sheets) fn rows_by_application<'s>(
    sheets: &'s [Sheet<'s>],
    warnings: &mut Warnings,
) -> Vec<Vec<Source<'s>>> {
    let mut applications: Vec<Vec<Source>> = Vec::new();
    let mut positions = HashMap::new();
    for sheet in sheets.iter().filter(|sheet| sheet.is_list()) {
        for row in &sheet.rows {
            let name = sheet.text(row, Role::Name);
            let position = *positions.entry(key(name)).or_insert(applications.len());
            let Some(earlier) = applications.get_mut(position) else {
                applications.push(vec![(sheet, row)]);
                continue;
            };
            if earlier.iter().any(|(other, _)| std::ptr::eq(*other, sheet)) {
                if !row.has_sums && !sheet.is_joined {
                    warnings.add("these have several rows with the same values, which were joined", name);
                }
            } else {
                if !sheet.is_joined {
                    warnings.add("these are in several tables, whose columns were joined by name", name);
                }
                earlier.push((sheet, row));
            }
        }
    }
    applications
}

/// Rows of one table may differ only in their dependencies, as where a name is merged over one row for each. Rows of
/// two tables may also fill each other's empty cells.
fn conflicts(one: Source, other: Source) -> bool {
    let mut roles = ROLES.iter().map(|(role, ..)| *role).filter(|role| !role.is_dependency() && !role.is_supplement());
    if std::ptr::eq(one.0, other.0) {
        return roles.any(|role| folded(one.0.text(one.1, role)) != folded(other.0.text(other.1, role)));
    }
    let is_stated = |(sheet, row): Source, role| !sheet.text(row, role).is_empty();
    one.0.tier.zip(other.0.tier).is_some_and(|(one, other)| one != other)
        || roles.any(|role| {
            role != Role::Name && is_stated(one, role) && is_stated(other, role) && !agree(one, other, role)
        })
}

fn agree(one: Source, other: Source, role: Role) -> bool {
    let has_sums = one.1.has_sums || other.1.has_sums;
    match (one.0.cell(one.1, role), other.0.cell(other.1, role)) {
        (Some(mut one), Some(mut other)) => match role {
            Role::Tier => one.tier() == other.tier(),
            Role::Rto | Role::Rpo => one.target() == other.target(),
            Role::Recovery | Role::Lag => one.duration() == other.duration(),
            Role::BackupInterval => one.schedule() == other.schedule(),
            Role::Protection => folded(one.text) == folded(other.text),
            // The larger of a stated size and a sum is taken.
            Role::Memory | Role::DataSize if has_sums => true,
            // The header may hold the unit.
            _ => {
                one.text == other.text
                    && (one.heading.text == other.heading.text || one.text.contains(char::is_alphabetic))
            }
        },
        (one, other) => one.is_none() && other.is_none(),
    }
}
