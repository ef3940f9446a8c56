//! Handles the options that stand beside the kinds of an objective.
//!
//! In `{rto: 4 h, rpo: 15 min, after: disaster}`, `rto` and `rpo` are *kinds*, and `after` is an *option*. It is
//! shared: each kind that can have the option gets a copy.

use super::hint;
use super::proposal::long_form;
use super::shape::{self, Field, Object, Shape};
use crate::syntax::problem::Problems;
use crate::syntax::tree::{Entry, Node, NodeKind};
use hadr_core::phrase::{all, nearest, quote};

/// Returns the options of one kind of objective, without its limit.
pub fn of_kind(kind: &Field) -> impl Iterator<Item = &Field> {
    let object = if let Shape::Object(object) = &kind.shape { Some(object) } else { None };
    object.into_iter().flat_map(|object| object.fields.iter().filter(|field| object.bare.as_ref() != Some(&field.name)))
}

/// Moves each shared option into the kinds that can have it, except those that state their own value. `objective` is
/// not yet normalized.
pub fn distribute<'t>(objective: &mut Node<'t>, choice: &'static Object, problems: &mut Problems) {
    let NodeKind::Map(entries) = &mut objective.kind else { return };
    // Null removes a kind in a variant.
    let kind_of = |entry: &Entry<'_>| match entry.value.kind {
        NodeKind::Null => None,
        _ => choice.alternative(&entry.name),
    };
    if entries.iter().all(|entry| kind_of(entry).is_none()) {
        return;
    }
    let (kinds, options): (Vec<_>, Vec<_>) =
        entries.drain(..).partition(|entry| choice.alternative(&entry.name).is_some());
    *entries = kinds;
    for option in options {
        let mut is_known = false;
        let mut is_used = false;
        for entry in entries.iter_mut() {
            let Some(kind @ Field { shape: Shape::Object(object), .. }) = kind_of(entry) else { continue };
            if of_kind(kind).all(|field| field.name != option.name) {
                continue;
            }
            is_known = true;
            if entry.value.get(&option.name).is_none() {
                entry.value = long_form(entry.value.clone(), object);
                entry.value.put(Entry { is_shared: true, ..option.clone() });
                is_used = true;
            }
        }
        let name = quote(&option.name);
        if !is_known {
            let known = entries.iter().filter_map(kind_of).flat_map(of_kind).map(|field| &*field.name);
            problems.error(option.place, format!("unknown key {name}"), help(&option.name, known, choice));
        } else if !is_used {
            problems.warn(option.place, format!("{name} has no effect"), "remove it: each objective has its own");
        }
    }
}

/// Returns overrides that set an option in each kind of a normalized objective that can have it, or `None` if no kind
/// can.
pub fn for_each_kind<'t>(objective: &Node<'t>, option: &'t str, value: &Node<'t>) -> Option<Node<'t>> {
    let Shape::Names(entry) = &shape::file().field("objectives")?.shape else { return None };
    let Shape::Choice(choice) = &**entry else { return None };
    let mut overrides = Node::empty(value.place);
    for kind in &choice.fields {
        if objective.child(&kind.name).is_some() && of_kind(kind).any(|field| field.name == option) {
            let mut options = Node::empty(value.place);
            options.put(Entry { is_shared: true, ..Entry::new(option, value.place, value.clone()) });
            overrides.put(Entry::new(kind.name.as_str(), value.place, options));
        }
    }
    (!overrides.entries().is_empty()).then_some(overrides)
}

/// Returns the help for a key that is neither a kind, nor one of the `options` of the kinds beside it.
fn help<'o>(key: &str, options: impl Iterator<Item = &'o str>, choice: &Object) -> String {
    let owners = choice.fields.iter().filter(|kind| of_kind(kind).any(|field| field.name == key));
    let owners: Vec<&str> = owners.map(|kind| &*kind.name).collect();
    let options = Vec::from_iter(options);
    match nearest(key, options.iter().copied()) {
        _ if key == "when" && options.contains(&"after") => hint::AFTER.into(),
        _ if ["service", "services", "users"].contains(&key) && options.contains(&"of") => "did you mean `of`?".into(),
        _ if !owners.is_empty() => format!("remove it: it is an option of {}", all(owners)),
        Some(meant) => format!("did you mean {}?", quote(meant)),
        None => hint::alternatives(choice, key),
    }
}
