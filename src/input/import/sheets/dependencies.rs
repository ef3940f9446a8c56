//! Adds the dependencies that tables state, to a list of applications or to imported services.

use super::application::Application;
use super::mistakes::Mistakes;
use super::names::key;
use super::remarks::{is_none, is_unknown, without_note};
use super::roles::Role;
use super::sheet::{Row, Sheet};
use super::unlisted::Unlisted;
use super::values::Doubt;
use super::vocabulary::cells::Direction;
use super::vocabulary::names::NameWord;
use crate::import::entry::{self, UnknownEntry};
use crate::import::graph::{edges, path};
use crate::import::topology::{Origin, ServiceId, Topology};
use crate::import::warnings::Warnings;
use crate::tabular::{cell, parts};
use hadr_core::phrase::quote;
use std::collections::HashMap;

const ON_ITSELF: &str = "dependencies of these on themselves were left out";

/// One dependency, as a row states it.
struct Call<'r> {
    caller: &'r str,
    callee: &'r str,
    /// The column of the name that is not the row's own.
    column: usize,
}

pub(super) fn connect_applications(
    sheets: &[Sheet],
    applications: &mut [Application],
    mistakes: &mut Mistakes,
    warnings: &mut Warnings,
) {
    let positions = positions(sheets, applications);
    let find = |name: &str| positions.get(&key(name)).copied();
    let mut unlisted = Unlisted::default();
    for (sheet, row) in rows(sheets) {
        for Call { caller, callee, column } in calls(sheet, row, &|name| find(name).is_some(), mistakes, warnings) {
            let mut problem = None;
            let mut found = (find(caller), find(callee));
            if found.1.is_none() && without_note(callee) != callee {
                warnings.add(Doubt::Remark.warning(), &quote(callee));
            }
            if let (Some(caller), None) = found
                && let Some(meant) = unlisted.meant(callee, applications).filter(|meant| *meant != caller)
            {
                let subject = format!("{} for {}", quote(callee), quote(&applications[meant].name));
                warnings.add("these dependencies were read as short for a listed name", &subject);
                found.1 = Some(meant);
            }
            match found {
                (Some(caller), Some(callee)) => problem = add_call(caller, callee, applications, warnings).err(),
                (Some(caller), None) => match unlisted.admit(callee, applications) {
                    Ok(name) => _ = applications[caller].unlisted_needs.insert(name),
                    Err(reason) => problem = Some(reason),
                },
                // `Used by` may also name groups of people.
                (None, _) if sheet.columns.role_of(column) == Some(Role::NeededBy) => {
                    match unlisted.admit(caller, applications) {
                        Ok(name) => warnings.add("these callers have no row, so they were left out", &name),
                        Err(reason) => problem = Some(reason),
                    }
                }
                (None, _) => sheet
                    .report(mistakes, (row, None), || Unlisted::describe(caller, unlisted.near(caller, applications))),
            }
            if let Some(problem) = problem {
                sheet.report(mistakes, (row, Some(column)), || problem);
                let can_be_ignored = |role: &Role| *role == Role::NeededBy || sheet.is_list() && found.1.is_none();
                if let Some(role) = sheet.columns.role_of(column).filter(can_be_ignored) {
                    mistakes.suggest_column(role, "");
                }
            }
        }
    }
}

/// The position of each application, by the key of its name, and of each ID that no other has.
pub(super) fn positions(sheets: &[Sheet], applications: &[Application]) -> HashMap<String, usize> {
    let by_name: HashMap<String, usize> = applications.iter().map(|one| key(&one.name)).zip(0..).collect();
    let mut by_id = HashMap::new();
    for (sheet, row) in rows(sheets) {
        if let Some(id) = sheet.cell(row, Role::Id) {
            let own = by_name.get(&key(sheet.text(row, Role::Name))).copied();
            let known = by_id.entry(key(id.text)).or_insert(own);
            known.take_if(|other| Some(*other) != own);
        }
    }
    by_id.into_iter().filter_map(|(id, position)| Some((id, position?))).chain(by_name).collect()
}

fn add_call(caller: usize, callee: usize, all: &mut [Application], warnings: &mut Warnings) -> Result<(), String> {
    if callee == caller {
        warnings.add(ON_ITSELF, &all[caller].name);
    } else if let Some(back) = path(callee, caller, |at| all[at].needs.iter().copied()) {
        return Err(cycle(back.iter().map(|at| &*all[*at].name)));
    } else {
        all[caller].needs.insert(callee);
    }
    Ok(())
}

/// Callers and callees are named as for `--entry`.
pub(in crate::import) fn connect_services(sheets: &[Sheet], topology: &mut Topology) -> Result<(), Mistakes> {
    let mut mistakes = Mistakes::default();
    for (sheet, row) in rows(sheets) {
        let mut warnings = std::mem::take(&mut topology.warnings);
        let calls = calls(sheet, row, &|name| entry::named(topology, name).is_ok(), &mut mistakes, &mut warnings);
        topology.warnings = warnings;
        for call in calls {
            if let Err(mistake) = connect_call(&call, topology) {
                sheet.report(&mut mistakes, (row, None), || mistake);
            }
        }
    }
    mistakes.into_result()
}

fn connect_call(call: &Call, topology: &mut Topology) -> Result<(), String> {
    let describe = |UnknownEntry { name, help }| {
        format!("{} is no workload, Service or load balancer of the input: {help}", quote(&name))
    };
    let callers = entry::named(topology, call.caller).map_err(describe)?;
    let name = call.callee;
    for (callee, balancer) in entry::named(topology, name).map_err(describe)? {
        topology.call(callee, name.rsplit(['/', ' ']).next().unwrap_or(name));
        let is_direct = topology[callee].name == name || topology[callee].source == name;
        let balancer = if is_direct { None } else { balancer };
        for needed in balancer.into_iter().chain([callee]) {
            callers.keys().try_for_each(|caller| add_need(topology, *caller, needed))?;
        }
    }
    Ok(())
}

/// A stated dependency displaces the guessed ones with which it would form a cycle.
fn add_need(topology: &mut Topology, caller: ServiceId, callee: ServiceId) -> Result<(), String> {
    if caller == callee {
        topology.warn_about(ON_ITSELF, caller);
        return Ok(());
    }
    while let Some(back) = path(callee, caller, |id| edges(&topology[id])) {
        let is_guessed =
            |step: &&[ServiceId]| matches!(topology[step[0]].needs.get(&step[1]), Some(Origin::Guessed(_)));
        let Some(&[from, to]) = back.windows(2).find(is_guessed) else {
            return Err(cycle(back.iter().map(|id| &*topology[*id].name)));
        };
        topology[from].needs.remove(&to);
        topology.warn(
            "dependencies dropped to break a cycle",
            &format!("{} -> {}", topology[from].name, topology[to].name),
        );
    }
    topology[caller].needs.insert(callee, Origin::Read("the table of dependencies"));
    Ok(())
}

fn rows<'s>(sheets: &'s [Sheet<'s>]) -> impl Iterator<Item = (&'s Sheet<'s>, &'s Row)> {
    sheets.iter().flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row)))
}

/// The dependencies that a row states, each in its direction.
fn calls<'r>(
    sheet: &Sheet,
    row: &'r Row,
    is_known: &dyn Fn(&str) -> bool,
    mistakes: &mut Mistakes,
    warnings: &mut Warnings,
) -> Vec<Call<'r>> {
    let own = sheet.text(row, Role::Name);
    let relation = sheet.text(row, Role::Relation);
    let direction = Direction::of(relation);
    if !sheet.is_list() && NameWord::is_outside(own) && !is_known(own) {
        warnings.add("calls from outside are no dependencies, and were left out", own);
        return Vec::new();
    } else if direction == Direction::NoDependency {
        warnings.add("these relations are no dependencies, and were left out", relation);
        return Vec::new();
    } else if direction == Direction::Unknown {
        sheet.report(mistakes, (row, sheet.columns.first(Role::Relation)), || {
            format!(
                "{} does not say who needs whom: write `depends on` or `used by`, or delete the row",
                quote(relation)
            )
        });
        return Vec::new();
    } else if direction == Direction::Unstated && !relation.is_empty() {
        warnings.add("these relations are not known, so their callers are taken to need their callees", relation);
    }
    let mut calls = Vec::new();
    for (role, column) in sheet.columns.dependencies() {
        for mut other in names(cell(&row.cells, column), is_known) {
            if !is_known(other) {
                if is_none(other) {
                    // The remark of a whole cell in a list is judged with its application.
                    if without_note(other) != other && (!sheet.is_list() || other != cell(&row.cells, column)) {
                        warnings.add(Doubt::Remark.warning(), &quote(other));
                    }
                    continue;
                } else if is_unknown(other) {
                    warnings.add("the dependencies of these are not known, so the results may be too optimistic", own);
                    continue;
                } else if without_note(other) != other && is_known(without_note(other)) {
                    warnings.add(Doubt::Remark.warning(), &quote(other));
                    other = without_note(other);
                }
            }
            let is_reversed = role == Role::NeededBy || direction == Direction::Reversed;
            let (caller, callee) = if is_reversed { (other, own) } else { (own, other) };
            calls.push(Call { caller, callee, column });
        }
    }
    calls
}

/// The names in a cell of dependencies. A known name is not split, even if it holds a comma.
pub(super) fn names<'r>(text: &'r str, is_known: &dyn Fn(&str) -> bool) -> Vec<&'r str> {
    if text.is_empty() {
        return Vec::new();
    } else if is_known(text) || is_none(text) && !text.contains(';') && text.ends_with(')') {
        return vec![text];
    }
    let mut values = Vec::new();
    for value in split_outside_remarks(text, &[';', '\n', '\r']) {
        if is_known(value) || parts(value).next().is_none() {
            values.push(value);
        } else if value.contains('(') && !value.starts_with(['[', '{', '"', '\'']) {
            values.extend(split_outside_remarks(value, &[',', '|', '、', '，']));
        } else {
            values.extend(parts(value));
        }
    }
    let mut names = Vec::new();
    for value in values {
        let value = match ["- ", "• ", "* ", "and "].iter().find_map(|mark| value.strip_prefix(mark)) {
            Some(item) if !is_known(value) => item,
            _ => value,
        };
        // These also occur inside names, so they separate only known ones.
        let split = |mark: &&str| value.split(*mark).map(str::trim).collect::<Vec<_>>();
        let is_whole_name = |part: &&str| is_known(part) || part.ends_with(')') && is_known(without_note(part));
        let joined =
            [" and ", "&", "+", "/"].iter().map(split).find(|parts| parts.len() > 1 && parts.iter().all(is_whole_name));
        match joined {
            Some(parts) if !is_known(value) => names.extend(parts),
            _ => names.push(value),
        }
    }
    names
}

/// Splits at the marks that are not in parentheses, or at all of them if the parentheses do not pair up.
fn split_outside_remarks<'r>(text: &'r str, marks: &[char]) -> Vec<&'r str> {
    let is_paired = text.matches('(').count() == text.matches(')').count();
    let mut depth = 0;
    let is_separator = |c: char| {
        depth += i32::from(c == '(') - i32::from(c == ')');
        marks.contains(&c) && (depth <= 0 || !is_paired)
    };
    text.split(is_separator).map(str::trim).collect()
}

/// Describes the path from a callee back to its caller.
fn cycle<'n>(back: impl Iterator<Item = &'n str>) -> String {
    let names: Vec<String> = back.map(quote).collect();
    let caller = names.last().expect("a path has an end");
    format!("{caller} -> {} is a cycle: remove the dependency that its caller can start without", names.join(" -> "))
}
