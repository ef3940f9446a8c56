//! Adds the dependencies that tables state, to a list of applications or to imported services.

use super::application::Application;
use super::unlisted::{Judgment, Unlisted};
use crate::import::entry::{self, UnknownEntry};
use crate::import::graph::{drop_weakest_guess, edges, path};
use crate::import::sheets::data::choices::Choices;
use crate::import::sheets::data::mistakes::Mistakes;
use crate::import::sheets::data::sheet::{Row, Sheet};
use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::name_lists::names;
use crate::import::sheets::texts::names::key;
use crate::import::sheets::texts::remarks::{is_none, is_unknown, without_note};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::values::Doubt;
use crate::import::sheets::vocabulary::cells::Direction;
use crate::import::sheets::vocabulary::names::NameWord;
use crate::import::topology::{Origin, ServiceId, Topology};
use crate::import::warnings::Warnings;
use crate::tabular::cell;
use hadr_core::phrase::quote;
use std::collections::HashMap;

const UNKNOWN_RELATION: &str = "does not say who needs whom: write `depends on`, `used by` or `none`";
const ON_ITSELF: &str = "dependencies of these on themselves were left out";

/// One dependency, as a row states it.
struct Call<'r> {
    caller: &'r str,
    callee: &'r str,
    /// The column of the name that is not the row's own.
    column: usize,
}

/// Resolves the names in dependencies among the applications.
struct Connector<'c> {
    applications: &'c mut [Application],
    positions: &'c HashMap<String, usize>,
    unlisted: Unlisted,
    choices: &'c Choices<'c>,
    warnings: &'c mut Warnings,
}

/// What a name in a dependency stands for.
#[derive(Default)]
struct Meant {
    /// Positions among the applications.
    listed: Vec<usize>,
    outside: Option<String>,
    question: Option<Suspect>,
}

pub(in crate::import::sheets) fn connect_applications(
    sheets: &[Sheet],
    applications: &mut [Application],
    choices: &Choices,
    warnings: &mut Warnings,
) -> Result<(), String> {
    let positions = &positions(sheets, applications);
    let mut connector = Connector { applications, positions, unlisted: Unlisted::default(), choices, warnings };
    let is_known = |name: &str| positions.contains_key(&key(name)) || other_meaning(name, choices).is_some();
    for (sheet, row) in rows(sheets) {
        for call in calls(sheet, row, &is_known, connector.warnings) {
            connector.connect(&call, sheet, row)?;
        }
    }
    Ok(())
}

impl Connector<'_> {
    fn connect(&mut self, call: &Call, sheet: &Sheet, row: &Row) -> Result<(), String> {
        let mut callers = self.resolve(call.caller, None)?;
        let callees = self.resolve(call.callee, callers.listed.first().copied())?;
        if has_unknown_relation(sheet, row) {
            let question = sheet.question(row, Role::Relation, UNKNOWN_RELATION);
            self.ask(&[callers.listed, callees.listed].concat(), question);
            return Ok(());
        }
        if let Some(name) = &callers.outside {
            self.warnings.add("these callers have no row, so they were left out", name);
            // `Used by` may also name groups of people.
            let may_be_people = sheet.columns.role_of(call.column) == Some(Role::NeededBy);
            callers.question = (!may_be_people).then(|| no_row(call.caller, "none").favorable());
        }
        if let Some(question) = callers.question {
            self.ask(if callers.listed.is_empty() { &callees.listed } else { &callers.listed }, question);
        }
        if let Some(question) = callees.question {
            self.ask(&callers.listed, question);
        }
        for &caller in &callers.listed {
            self.applications[caller].unlisted_needs.extend(callees.outside.clone());
            for &callee in &callees.listed {
                self.add(caller, callee);
            }
        }
        Ok(())
    }

    /// No application is taken to mean its own `caller`.
    fn resolve(&mut self, name: &str, caller: Option<usize>) -> Result<Meant, String> {
        let find = |name: &str| self.positions.get(&key(name)).copied();
        let listed = |listed| Ok(Meant { listed, ..Meant::default() });
        if let Some(position) = find(name) {
            return listed(vec![position]);
        } else if let Some(meaning) = other_meaning(name, self.choices) {
            let meant = names(meaning, &|name| find(name).is_some()).into_iter().filter(|name| !is_none(name));
            let help =
                || format!("{} is no meaning for {}: write `none`, or names of the list", quote(meaning), quote(name));
            return listed(meant.map(find).collect::<Option<_>>().ok_or_else(help)?);
        } else if without_note(name) != name {
            self.warnings.add(Doubt::Remark.warning(), &quote(name));
        }
        if let Some(meant) = self.unlisted.meant(name, self.applications).filter(|meant| Some(*meant) != caller) {
            let subject = format!("{} for {}", quote(name), quote(self.applications[meant].label()));
            self.warnings.add("these dependencies were read as short for a listed name", &subject);
            return listed(vec![meant]);
        }
        Ok(match self.unlisted.judge(name, self.applications)? {
            Judgment::Outside(outside) => {
                let question = no_row(name, "a system that is always up").favorable();
                Meant { listed: Vec::new(), outside: Some(outside), question: Some(question) }
            }
            Judgment::Unclear(mut near) => {
                near.truncate(if near.len() == 1 { 1 } else { 0 });
                let reading = near.first().map_or("none".into(), |at| quote(self.applications[*at].label()));
                let question = Suspect { is_favorable: near.is_empty(), ..no_row(name, &reading) };
                Meant { listed: near, outside: None, question: Some(question) }
            }
        })
    }

    /// The dependency that would close a cycle is left out, as is any that the user has answered for.
    fn add(&mut self, caller: usize, callee: usize) {
        let all = &mut *self.applications;
        let edge = format!("{} -> {}", all[caller].label(), all[callee].label());
        if callee == caller {
            self.warnings.add(ON_ITSELF, all[caller].label());
        } else if self.choices.meaning(Role::Needs, &edge).is_some() {
            self.warnings.add("these dependencies were left out, as you chose", &edge);
        } else if let Some(back) = path(callee, caller, |at| all[at].needs.iter().copied()) {
            let doubt = format!("{}, so its first step is left out", cycle(back.iter().map(|at| all[*at].label())));
            self.ask(&[caller], Suspect::new(Role::Needs, &edge, doubt).read_as("left out, to break a cycle"));
        } else {
            all[caller].needs.insert(callee);
        }
    }

    fn ask(&mut self, positions: &[usize], question: Suspect) {
        for &position in positions.iter().filter(|_| !self.choices.settle(&question)) {
            self.applications[position].suspects.push(question.clone());
        }
    }
}

fn no_row(name: &str, reading: &str) -> Suspect {
    let doubt = format!("{} is not in the list of applications, and is taken for {reading}", quote(name));
    Suspect::new(Role::Needs, name, doubt).read_as(reading)
}

/// What the user has set a name to, unless that only confirms it.
fn other_meaning<'c>(name: &str, choices: &Choices<'c>) -> Option<&'c str> {
    choices.meaning(Role::Needs, name).filter(|meaning| key(meaning) != key(name))
}

fn has_unknown_relation(sheet: &Sheet, row: &Row) -> bool {
    Direction::of(sheet.text(row, Role::Relation)) == Direction::Unknown
}

/// The position of each application, by the key of its name, and of each ID that no other has.
pub(in crate::import::sheets) fn positions(sheets: &[Sheet], applications: &[Application]) -> HashMap<String, usize> {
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

/// Callers and callees are named as for `--entry`.
pub(in crate::import) fn connect_services(sheets: &[Sheet], topology: &mut Topology) -> Result<(), Mistakes> {
    let mut mistakes = Mistakes::default();
    for (sheet, row) in rows(sheets) {
        let mut warnings = std::mem::take(&mut topology.warnings);
        let calls = calls(sheet, row, &|name| entry::named(topology, name).is_ok(), &mut warnings);
        topology.warnings = warnings;
        for call in calls {
            let connected = if has_unknown_relation(sheet, row) {
                Err(sheet.question(row, Role::Relation, UNKNOWN_RELATION).doubt)
            } else {
                connect_call(&call, topology)
            };
            if let Err(mistake) = connected {
                mistakes.add(|| format!("{}: {mistake}", sheet.file.locate(row.at)));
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
        topology.record_call(callee, name.rsplit(['/', ' ']).next().unwrap_or(name));
        let is_direct = topology[callee].name == name || topology[callee].source == name;
        let balancer = if is_direct { None } else { balancer };
        for needed in balancer.into_iter().chain([callee]) {
            callers.keys().try_for_each(|caller| add_need(topology, *caller, needed))?;
        }
    }
    Ok(())
}

/// Adds a stated dependency. It displaces the weakest guess in each cycle that it would close.
fn add_need(topology: &mut Topology, caller: ServiceId, callee: ServiceId) -> Result<(), String> {
    if caller == callee {
        topology.warn_about(ON_ITSELF, caller);
        return Ok(());
    }
    while let Some(back) = path(callee, caller, |id| edges(&topology[id])) {
        if !drop_weakest_guess(topology, &back) {
            let cycle = cycle(back.iter().map(|id| &*topology[*id].name));
            return Err(format!("{cycle}: remove the dependency that its caller can start without"));
        }
    }
    topology[caller].needs.insert(callee, Origin::Read("the table of dependencies"));
    Ok(())
}

fn rows<'s>(sheets: &'s [Sheet<'s>]) -> impl Iterator<Item = (&'s Sheet<'s>, &'s Row)> {
    sheets.iter().flat_map(|sheet| sheet.rows.iter().map(move |row| (sheet, row)))
}

/// The dependencies that a row states, each in its direction.
fn calls<'r>(sheet: &Sheet, row: &'r Row, is_known: &dyn Fn(&str) -> bool, warnings: &mut Warnings) -> Vec<Call<'r>> {
    let own = sheet.text(row, Role::Name);
    let relation = sheet.text(row, Role::Relation);
    let direction = Direction::of(relation);
    if !sheet.is_list() && NameWord::is_outside(own) && !is_known(own) {
        warnings.add("calls from outside are no dependencies, and were left out", own);
        return Vec::new();
    } else if direction == Direction::NoDependency {
        warnings.add("these relations are no dependencies, and were left out", relation);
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

/// Describes the path from a callee back to its caller.
fn cycle<'n>(back: impl Iterator<Item = &'n str>) -> String {
    let names: Vec<String> = back.map(quote).collect();
    let caller = names.last().expect("a path has an end");
    format!("{caller} -> {} is a cycle", names.join(" -> "))
}
