//! Reads and changes the targets of one application: its RTO and its RPO. The parameter `kind` is `rto` or `rpo`.
//!
//! One entry under `objectives` may name several applications. Before the target of one of them changes, that
//! application moves to a copy of the entry. A target that an import could not read has a limit of zero and is marked
//! `untested`.

use super::revision::{BY_HAND, Revision, without_entry};
use hadr_core::value::Span;
use hadr_scenario::edit::Source;
use hadr_scenario::model::{Kind, Objective, Rpo, Rto, Utilization};
use hadr_scenario::syntax::draft::scalar;
use hadr_scenario::{Design, objective_entry};

const SECTION: &str = "objectives";

/// An RTO or an RPO that names an application.
struct NamedLimit {
    /// The name of the objective.
    name: String,
    limit: Span,
}

/// Whether the table offers a cell for the target. One cell cannot show several different limits. A new target applies
/// after a disaster, like an imported one, so it can be added only to a scenario that judges disasters.
pub(super) fn is_editable(design: &Design, application: &str, kind: &str) -> bool {
    match &objectives(design, application, kind)[..] {
        [] => design.scenario.is_list() || design.scenario.objectives.values().any(is_for_disasters),
        [first, others @ ..] => others.iter().all(|other| other.limit.0 == first.limit.0),
    }
}

fn is_for_disasters(objective: &Objective) -> bool {
    match objective {
        Objective::Rto(Rto { after, .. })
        | Objective::Rpo(Rpo { after, .. })
        | Objective::Utilization(Utilization { after, .. }) => *after == Some(Kind::Disaster),
        _ => false,
    }
}

/// Returns the limit of an application, or `None` if it has no target, or one that an import could not read.
pub(super) fn limit(design: &Design, application: &str, kind: &str) -> Option<Span> {
    let NamedLimit { name, limit } = objectives(design, application, kind).pop()?;
    is_readable(&design.scenario.objectives[&name], limit).then_some(limit)
}

/// Whether an objective has a real limit, and not the placeholder for a target that an import could not read.
fn is_readable(objective: &Objective, limit: Span) -> bool {
    limit.0 > 0.0 || objective.untested().is_none()
}

/// Returns the objectives of this kind that name an application. Those without a readable limit are returned only if
/// there are no others.
fn objectives(design: &Design, application: &str, kind: &str) -> Vec<NamedLimit> {
    let mut readable = Vec::new();
    let mut unreadable = Vec::new();
    for (name, objective) in &design.scenario.objectives {
        let limit = match (objective, kind) {
            (Objective::Rto(rto), "rto") => rto.at_most,
            (Objective::Rpo(rpo), "rpo") => rpo.at_most,
            _ => continue,
        };
        if objective.subjects().contains(&application) {
            let list = if is_readable(objective, limit) { &mut readable } else { &mut unreadable };
            list.push(NamedLimit { name: name.clone(), limit });
        }
    }
    // Beside a readable target, an unreadable one is a question about another cell, which an edit must leave open.
    if readable.is_empty() { unreadable } else { readable }
}

/// Sets the target of an application. If it shares an objective with others, it gets a copy of its own.
pub(super) fn set(revision: Revision, application: &str, kind: &str, span: Span) -> Result<Revision, String> {
    let Revision { mut source, design } = revision;
    let has_provider = design.scenario.services[application].sla.is_some();
    let was_unread = limit(&design, application, kind).is_none();
    let named = objectives(&design, application, kind);
    if named.is_empty() {
        let untested = if has_provider { ", untested: the recovery of a provider is not simulated" } else { "" };
        let after = disasters(&source, &design);
        let target = format!("{{at_most: {span}, after: {after}, of: [{}]{untested}}}", scalar(application));
        let name = unused_name(&source, format!("{kind} of {application}"));
        source = source.with(&[SECTION, &name, kind], &target).ok_or(BY_HAND)?;
    }
    let mut doubts = Vec::new();
    for NamedLimit { name, .. } in &named {
        let shared = if source.names(&[SECTION]).contains(name) { name } else { objective_entry(name) };
        let mut entry = shared.to_owned();
        if design.scenario.objectives[name].subjects().len() > 1 {
            entry = unused_name(&source, format!("{shared} - {application}"));
            source = separate(&source, shared, &entry, application, kind).ok_or(BY_HAND)?;
            // A doubt about the shared entry may concern this application, so the copy gets the same marks.
            for guess in design.guessed() {
                if let Some(rest) = guess.path.strip_prefix(&format!("{SECTION}.{shared}")) {
                    doubts.push((format!("{SECTION}.{entry}{rest}"), scalar(&guess.source)));
                }
            }
        }
        // The limit is written either as `rto: {at_most: 4 h}` or as `rto: 4 h`.
        let long_form = [SECTION, &entry, kind, "at_most"];
        let short_form = [SECTION, &entry, kind];
        let value = span.to_string();
        source = source.with(&long_form, &value).or_else(|| source.with(&short_form, &value)).ok_or(BY_HAND)?;
        // The target has a limit that can be tested, unless a provider runs the application.
        if was_unread && !has_provider {
            source = source.without_name(&short_form, "untested").ok_or(BY_HAND)?;
        }
    }
    let mut changed = Revision::new(source)?;
    for (path, reason) in doubts {
        if changed.design.states(&path) {
            changed = changed.with_mark(&path, &reason)?;
        }
    }
    confined(changed, &design, application)
}

/// Gives an application a placeholder for its RTO, which is not judged for `reason`, unless it has an RTO of any kind.
pub(super) fn add_untested_rto(revision: Revision, application: &str, reason: &str) -> Result<Revision, String> {
    let Revision { source, design } = &revision;
    if !objectives(design, application, "rto").is_empty() {
        return Ok(revision);
    }
    let (after, of, reason) = (disasters(source, design), scalar(application), scalar(reason));
    let target = format!("{{at_most: 0 s, after: {after}, of: [{of}], untested: {reason}}}");
    let name = unused_name(source, format!("rto of {application}"));
    Revision::new(source.with(&[SECTION, &name, "rto"], &target).ok_or(BY_HAND)?)
}

/// Whether the only RTO of an application is the placeholder that [`add_untested_rto`] or an import adds for `reason`.
pub(super) fn has_untested_rto(design: &Design, application: &str, reason: &str) -> bool {
    match &objectives(design, application, "rto")[..] {
        [only] => only.limit.0 == 0.0 && design.scenario.objectives[&only.name].untested() == Some(reason),
        _ => false,
    }
}

/// Removes the target of an application. Other applications that share the objective keep theirs.
pub(super) fn clear(revision: Revision, application: &str, kind: &str) -> Result<Revision, String> {
    let Revision { mut source, design } = revision;
    for NamedLimit { name, .. } in objectives(&design, application, kind) {
        let shared = if source.names(&[SECTION]).contains(&name) { &name } else { objective_entry(&name) };
        let mut entry = shared.to_owned();
        if design.scenario.objectives[&name].subjects().len() > 1 {
            entry = unused_name(&source, format!("{shared} - {application}"));
            source = separate(&source, shared, &entry, application, kind).ok_or(BY_HAND)?;
        }
        let has_other = source.names(&[SECTION, &entry]).iter().any(|key| key == other_kind(kind));
        let rest = if has_other {
            source.without_name(&[SECTION, &entry], kind)
        } else {
            without_entry(&source, SECTION, &entry)
        };
        source = rest.ok_or(BY_HAND)?;
    }
    let changed = Revision::new(source)?;
    if design.scenario.is_list() && !changed.design.scenario.is_list() {
        return Err("this is the last target of the list, and without one nothing is simulated".into());
    }
    // Removing an entry must not remove objectives of other kinds, which it may also have.
    if count_other_objectives(&changed.design) != count_other_objectives(&design) {
        return Err(BY_HAND.into());
    }
    confined(changed, &design, application)
}

/// Counts the objectives that are neither an RTO nor an RPO.
fn count_other_objectives(design: &Design) -> usize {
    let objectives = design.scenario.objectives.values();
    objectives.filter(|objective| !matches!(objective, Objective::Rto(_) | Objective::Rpo(_))).count()
}

/// Returns the value of `after` for a new target, which selects the disasters to judge. An imported list reuses the
/// value of its other targets, since that leaves out a site with only standbys and backups.
fn disasters(source: &Source, design: &Design) -> String {
    let mut stated = source.names(&[SECTION]).into_iter().filter_map(|name| source.value(&[SECTION, &name, "after"]));
    match stated.next() {
        Some(after) if design.scenario.is_list() => after,
        _ => "disaster".into(),
    }
}

fn other_kind(kind: &str) -> &'static str {
    if kind == "rto" { "rpo" } else { "rto" }
}

/// Returns `changed`, or an error if the edit has reached the targets of another application through `like` or an
/// alias.
fn confined(changed: Revision, before: &Design, application: &str) -> Result<Revision, String> {
    let limits = |design, name| ["rto", "rpo"].map(|kind| limit(design, name, kind).map(|limit| limit.0));
    let mut others = before.scenario.services.keys().filter(|name| *name != application);
    if others.any(|name| limits(before, name) != limits(&changed.design, name)) {
        return Err(BY_HAND.into());
    }
    Ok(changed)
}

/// Moves an application from a shared entry to a copy of it.
fn separate(source: &Source, shared: &str, copy: &str, application: &str, kind: &str) -> Option<Source> {
    // The list `of` is either within the target, or at the top of the entry, where it applies to both targets.
    let has_list_per_target = source.value(&[SECTION, shared, kind, "of"]).is_some();
    let (mut from, mut to) = (vec![SECTION, shared], vec![SECTION, copy]);
    if has_list_per_target {
        from.push(kind);
        to.push(kind);
    }
    let mut copied = source.with(&[SECTION, copy], &source.value(&[SECTION, shared])?)?;
    if to.contains(&kind) {
        // For its other target, the application stays in the shared entry, so the copy must not repeat that target.
        copied = copied.without_name(&[SECTION, copy], other_kind(kind)).unwrap_or(copied);
    }
    from.push("of");
    to.push("of");
    let copied = copied.with(&to, &format!("[{}]", scalar(application)))?;
    copied.with_aliases_written_out(&from).without_name(&from, application)
}

/// Returns `wish`, with a number appended if an objective has that name already.
fn unused_name(source: &Source, wish: String) -> String {
    let taken = source.names(&[SECTION]);
    let mut names = [wish.clone()].into_iter().chain((2..).map(|number| format!("{wish} {number}")));
    names.find(|name| !taken.contains(name)).expect("there are more numbers than names")
}
