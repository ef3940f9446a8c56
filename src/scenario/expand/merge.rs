//! Merges trees: a variant over the baseline, an entry over the entry that it is `like`, and stated values over a
//! profile. In each case, the *base* supplies the values, and the *overrides* take precedence.
//!
//! This file also expands `in_each` into a service for each place, and adds the entries that other keys imply.

use super::health_checks;
use crate::grammar::hint::IDLE_POOL;
use crate::grammar::proposal::{code, yaml};
use crate::query::stored_on;
use crate::syntax::limits::Budget;
use crate::syntax::problem::{Problems, SourceRange};
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::{correction_help, quote};
use std::collections::{HashMap, HashSet};

/// Returns `base` with `overrides` applied to it.
///
/// Objects merge key by key, and an object with item numbers as keys changes those items of a list. Null removes a key.
/// A scalar, a list, a short form or another alternative of a choice replaces the old value.
pub fn overlay<'t>(base: &Node<'t>, mut overrides: Node<'t>) -> Node<'t> {
    if overrides.whole {
        // An option that was written beside the object survives its replacement.
        for shared in base.entries().iter().filter(|entry| entry.is_shared) {
            if matches!(overrides.kind, NodeKind::Map(_)) {
                overrides.put(shared.clone());
            }
        }
        return overrides;
    }
    let kind = match (&base.kind, overrides.kind) {
        (NodeKind::Map(old), NodeKind::Map(new)) => NodeKind::Map(merge(old, new)),
        (NodeKind::Choice(old), NodeKind::Choice(new)) if old.name == "$names" && new.name == "$names" => {
            NodeKind::Choice(Box::new(Entry { value: merge_pairs(&old.value, &new.value), ..*new }))
        }
        // An objective with one target is a choice, and one with several is an object.
        (NodeKind::Map(old), NodeKind::Choice(new)) => NodeKind::Map(merge(old, vec![*new])),
        (NodeKind::Choice(old), NodeKind::Map(new)) => NodeKind::Map(merge(std::slice::from_ref(old), new)),
        (NodeKind::Choice(old), NodeKind::Choice(new)) if old.name == new.name => {
            NodeKind::Choice(Box::new(Entry { value: overlay(&old.value, new.value), ..*new }))
        }
        (NodeKind::List(old), NodeKind::Map(new)) => overlay_items(old, new),
        (_, kind) => kind,
    };
    Node { kind, ..overrides }
}

/// Merges two ordered objects (`$names`). A changed pair keeps its position, and the new pairs follow.
fn merge_pairs<'t>(old: &Node<'t>, new: &Node<'t>) -> Node<'t> {
    let all_pairs = || old.pairs().chain(new.pairs());
    // Each name takes its last value, at the position of its first occurrence.
    let mut latest: HashMap<&str, &Entry<'t>> = all_pairs().map(|pair| (&*pair.name, pair)).collect();
    let pairs = all_pairs().filter_map(|pair| latest.remove(&*pair.name)).cloned().map(Entry::into_choice);
    Node::new(new.place, NodeKind::List(pairs.collect()))
}

/// Changes list items by their numbers, from 1. For an unknown number, it returns a map instead of a list, and
/// [`super::complete::complete`] then reports the error.
fn overlay_items<'t>(old: &[Node<'t>], new: Vec<Entry<'t>>) -> NodeKind<'t> {
    let mut items = old.to_vec();
    for Entry { name, place, value, .. } in new {
        match name.parse::<usize>().ok().and_then(|number| items.get_mut(number.checked_sub(1)?)) {
            Some(item) => *item = overlay(item, value),
            None => return NodeKind::Map(vec![Entry::new(name, place, value)]),
        }
    }
    items.retain(|item| item.kind != NodeKind::Null);
    NodeKind::List(items)
}

/// Merges the sorted entries of two objects, with `new` taking precedence. A new value of `{}` clears the old value.
pub fn merge<'t>(old: &[Entry<'t>], new: Vec<Entry<'t>>) -> Vec<Entry<'t>> {
    let mut merged = Vec::with_capacity(old.len().max(new.len()));
    let mut old = old.iter().peekable();
    for entry in new {
        while let Some(old_entry) = old.next_if(|old_entry| old_entry.name < entry.name) {
            merged.push(old_entry.clone());
        }
        let old_entry = old.next_if(|old_entry| old_entry.name == entry.name);
        match (old_entry, &entry.value.kind) {
            (_, NodeKind::Null) => {}
            (Some(old_entry), kind) if *kind != NodeKind::Map(Vec::new()) => {
                let is_shared = old_entry.is_shared || entry.is_shared;
                merged.push(Entry { value: overlay(&old_entry.value, entry.value), is_shared, ..entry });
            }
            _ => merged.push(entry),
        }
    }
    merged.extend(old.cloned());
    merged
}

/// Resolves inheritance in a section: each entry gets the unstated settings of the entry that it is `like`.
pub fn resolve_likes<'t>(section: &mut Node<'t>, budget: &mut Budget, problems: &mut Problems) -> Option<()> {
    let entries = section.entries_mut();
    for first in 0..entries.len() {
        // Follow the chain to its root, then merge back from there. Chains may be too long for recursion.
        for Inheritance { heir, parent } in take_chain(entries, first, problems).into_iter().rev() {
            let NodeKind::Map(overrides) = std::mem::replace(&mut entries[heir].value.kind, NodeKind::Broken) else {
                continue;
            };
            budget.spend(entries[parent].value.size(), entries[heir].place, problems)?;
            warn_of_inherited_exceptions(&entries[parent], &overrides, problems);
            entries[heir].value.kind = NodeKind::Map(merge(entries[parent].value.entries(), overrides));
        }
    }
    Some(())
}

/// One `like`, as the indices of two entries of a section.
struct Inheritance {
    heir: usize,
    parent: usize,
}

/// Follows the chain of `like` from the entry `first`, and removes each `like` on the way. An unknown name or a cycle
/// is reported, and ends the chain.
fn take_chain(entries: &mut [Entry<'_>], first: usize, problems: &mut Problems) -> Vec<Inheritance> {
    let mut chain = Vec::new();
    let mut seen = HashSet::new();
    let mut current = first;
    while let Some(like) = entries[current].value.take("like") {
        let Some(name) = like.value.text() else { break };
        let (message, help) = match entries.binary_search_by(|entry| (*entry.name).cmp(name)) {
            Ok(parent) if parent != first && !seen.contains(&parent) => {
                seen.insert(parent);
                chain.push(Inheritance { heir: current, parent });
                current = parent;
                continue;
            }
            Ok(_) => (format!("{} inherits from itself", quote(name)), "remove one `like`".into()),
            Err(_) => {
                let known = entries.iter().map(|entry| &*entry.name);
                let help = if problems.are_many() { String::new() } else { correction_help(name, known) };
                (format!("unknown name {}", quote(name)), help)
            }
        };
        problems.error(like.value.place, message, help);
        // A broken `like` suppresses follow-on errors about keys that it might have supplied.
        entries[current].value.put(Entry { value: Node::broken(like.value.place), ..like });
        break;
    }
    chain
}

/// Warns of each key of an heir that has no effect in some place of `in_each`. The parent's value for that one place
/// takes precedence over the heir's value for all places.
fn warn_of_inherited_exceptions(parent: &Entry<'_>, heir_entries: &[Entry<'_>], problems: &mut Problems) {
    let heir_places = heir_entries.iter().find(|entry| entry.name == "in_each").map(|entry| &entry.value);
    // An heir that replaces `in_each` as a whole inherits nothing from it.
    if heir_places.is_some_and(|places| places.whole || places.entries().is_empty()) {
        return;
    }
    for place in parent.value.get("in_each").into_iter().flat_map(Node::entries) {
        let heir_place = heir_places.and_then(|places| places.get(&place.name));
        for entry in heir_entries {
            // Mappings are merged, so both may take effect.
            let is_replaced = place.value.get(&entry.name).is_some_and(|value| !matches!(value.kind, NodeKind::Map(_)));
            let is_restated = heir_place
                .is_some_and(|restated| restated.kind == NodeKind::Null || restated.get(&entry.name).is_some());
            if is_replaced && !is_restated {
                let [key, site, original] = [&entry.name, &place.name, &parent.name].map(|name| quote(name));
                let message = format!("{key} has no effect in {site}, whose own value is inherited from {original}");
                problems.warn(entry.place, message, format!("state it for {site} under `in_each` too"));
            }
        }
    }
}

/// Adds the entries that the file implies:
///
/// - a site, if there is none
/// - the keys that `split` and `capacities` stand for
/// - the health check of `assume`, for each service without its own
/// - the dependency of a service on its storage
/// - a `restore`, for each service with backups or corruptions
/// - a `failback`, where `failback_at` states its window
pub fn add_implied(design: &mut Node<'_>) {
    // An empty map would clear the defaults below it, but `on-call` always exists.
    if design.get("people").is_some_and(|people| matches!(&people.kind, NodeKind::Map(entries) if entries.is_empty())) {
        design.take("people");
    }
    if design.get("places").is_none_or(|places| places.entries().is_empty()) {
        let site = Entry::new("site", SourceRange::IMPLIED, Node::empty(SourceRange::IMPLIED));
        let places = Node::new(SourceRange::IMPLIED, NodeKind::Map(vec![site]));
        design.put(Entry::new("places", SourceRange::IMPLIED, places));
    }
    add_replaced_keys(design);
    health_checks::inherit(design);
    let services = design.get_mut("services").map_or(&mut [][..], |services| services.value.entries_mut());
    for Entry { value: service, .. } in services {
        stored_on::add_dependency(service);
        let has_any = |key: &str| service.get(key).is_some_and(|named| !named.entries().is_empty());
        let has_restore = service.get("restore").is_some_and(|restore| restore.kind != NodeKind::Null);
        if !has_restore && (has_any("backups") || has_any("corruptions")) {
            service.put(Entry::new("restore", SourceRange::IMPLIED, Node::empty(SourceRange::IMPLIED)));
        }
        if let Some(Entry { value: failover, .. }) = service.get_mut("failover")
            && failover.get("failback_at").is_some()
            && failover.get("failback").is_none()
        {
            let automatic = Node::new(SourceRange::IMPLIED, NodeKind::Text("immediate".into()));
            failover.put(Entry::new("failback", SourceRange::IMPLIED, automatic));
        }
    }
}

/// Derives `enter` and `members` from `split`, and `capacity_each` from `capacities`.
fn add_replaced_keys(design: &mut Node<'_>) {
    let implied = |kind| Node::new(SourceRange::IMPLIED, kind);
    for (section, key, replaced) in
        [("users", "split", "enter"), ("services", "split", "members"), ("services", "capacities", "capacity_each")]
    {
        let owners = design.get_mut(section).map_or(&mut [][..], |section| section.value.entries_mut());
        for Entry { value: owner, .. } in owners.iter_mut().filter(|owner| owner.value.get(replaced).is_none()) {
            let items: Vec<Node<'_>> = match owner.get(key).map(|value| &value.kind) {
                Some(NodeKind::Map(weights)) => {
                    let weights = weights.iter().filter(|weight| weight.value.kind != NodeKind::Null);
                    weights.map(|weight| implied(NodeKind::Text(weight.name.clone()))).collect()
                }
                Some(NodeKind::List(items)) => items.iter().map(|item| implied(item.kind.clone())).collect(),
                Some(NodeKind::Broken) => vec![implied(NodeKind::Broken)],
                _ => continue,
            };
            // `members` takes all items, whereas `enter` and `capacity_each` take the first.
            let value =
                if replaced == "members" { Some(implied(NodeKind::List(items))) } else { items.into_iter().next() };
            if let Some(value) = value {
                owner.put(Entry::new(replaced, SourceRange::IMPLIED, value));
            }
        }
    }
}

/// Expands `in_each` into one service for each place: `web` becomes `web@lisbon` and `web@porto`.
///
/// Returns the keys that a place sets for itself, such as `web@lisbon.instances`, or `None` if the design grows too
/// large.
pub fn expand_in_each(design: &mut Node<'_>, budget: &mut Budget, problems: &mut Problems) -> Option<HashSet<String>> {
    let mut overrides = HashSet::new();
    let Some(NodeKind::Map(entries)) = design.get_mut("services").map(|services| &mut services.value.kind) else {
        return Some(overrides);
    };
    let mut expanded = Vec::with_capacity(entries.len());
    for mut entry in std::mem::take(entries) {
        let in_each = entry.value.take("in_each").filter(|in_each| !in_each.value.entries().is_empty());
        let Some(in_each) = in_each else {
            expanded.push(entry);
            continue;
        };
        reject_counts_per_place(&mut entry, &in_each.value, problems);
        budget.spend(entry.value.size().saturating_mul(in_each.value.entries().len()), in_each.place, problems)?;
        for location in in_each.value.entries() {
            overrides.extend(
                location.value.entries().iter().map(|key| format!("{}@{}.{}", entry.name, location.name, key.name)),
            );
            let mut value = overlay(&entry.value, Node { whole: false, ..location.value.clone() });
            // The service keeps an `in_each` with only its own place.
            let here = Entry::new(location.name.clone(), location.place, Node::empty(location.place));
            value.put(Entry::new("in_each", in_each.place, Node::new(in_each.value.place, NodeKind::Map(vec![here]))));
            expanded.push(Entry::new(format!("{}@{}", entry.name, location.name), entry.place, value));
        }
    }
    expanded.sort_by(|a, b| a.name.cmp(&b.name));
    *entries = expanded;
    Some(overrides)
}

/// Reports `instances: {a: 3, b: 2}` beside `in_each`, and removes it, so that it causes no further errors.
fn reject_counts_per_place(service: &mut Entry<'_>, each: &Node<'_>, problems: &mut Problems) {
    let Some(counts) = service.value.get("instances").and_then(|instances| instances.child("$names")) else { return };
    // For the help, move each count into its place of `in_each`.
    let mut places = each.clone();
    let mut is_complete = true;
    for count in counts.pairs() {
        if count.value.text() == Some("0") {
            places.take(&count.name);
            continue;
        }
        match places.get_mut(&count.name) {
            Some(place) if place.value.get("instances").is_some() => {}
            Some(place) => place.value.put(Entry::new("instances", count.place, count.value.clone())),
            None => is_complete = false,
        }
    }
    let mut help = if is_complete && !places.entries().is_empty() {
        format!("replace it and `in_each` with {}", code(&format!("in_each: {}", yaml(&places))))
    } else {
        "give each place of `in_each` its own `instances`".to_owned()
    };
    if counts.pairs().any(|count| count.value.text() == Some("0")) {
        help += &format!("; {IDLE_POOL}");
    }
    let place = counts.place;
    problems.error(place, format!("{} has both `in_each` and a count for each place", quote(&service.name)), help);
    service.value.put(Entry::new("instances", place, Node::broken(place)));
}
