//! Turns a completed tree into a `Scenario`, together with its extension.

use super::min_available;
use crate::grammar::shape;
use crate::model::Scenario;
use crate::model::extension::{FileOrder, ScenarioExtension};
use crate::model::order::NameOrder;
use crate::query::selector::kind_named;
use crate::syntax::tree::Node;
use serde::Deserialize;
use serde_json::Value;

/// Both types read the same values, and each ignores the keys of the other.
pub(crate) fn scenario(tree: &Node<'_>, names: NameOrder) -> serde_json::Result<Scenario> {
    let mut values = tree.json();
    let mut lists = Vec::new();
    for (name, objective) in values.get_mut("objectives").and_then(Value::as_object_mut).into_iter().flatten() {
        lists.push((name.clone(), take_selectors(objective, "after"), take_selectors(objective, "then")));
    }
    let mut words = Vec::new();
    for (name, service) in values.get_mut("services").and_then(Value::as_object_mut).into_iter().flatten() {
        words.extend(min_available::take_word(service).map(|word| (name.clone(), word)));
    }
    let mut extension = ScenarioExtension::deserialize(&values)?;
    for (name, after, then) in lists {
        if let Some(extended) = extension.objectives.get_mut(&name) {
            (extended.after, extended.then) = (after, then);
        }
    }
    extension.repeated = names.counts().clone();
    // An enum cannot ignore a variant, so objectives of a new kind are in the extension alone.
    if let Some(Value::Object(objectives)) = values.get_mut("objectives") {
        objectives.retain(|_, objective| !has_new_kind(objective));
        for (name, objective) in objectives {
            if let Some((services, extended)) = take_list(objective).zip(extension.objectives.get_mut(name)) {
                extended.services = services;
            }
        }
    }
    // Reading an owned value would compile the shared types a second time.
    let mut scenario = Scenario::deserialize(&values)?;
    for (name, word) in words {
        if let Some(service) = scenario.services.get_mut(&name) {
            service.min_available_as = Some(word);
        }
    }
    Ok(Scenario { order: FileOrder::new(names, extension.without_defaults()), ..scenario })
}

/// Replaces the list under `of` by its first name. Returns the names if there are several.
fn take_list(objective: &mut Value) -> Option<Vec<String>> {
    let of = objective.as_object_mut()?.values_mut().next()?.get_mut("of")?;
    let names: Vec<String> = of.as_array()?.iter().filter_map(Value::as_str).map(String::from).collect();
    *of = names.first().cloned().into();
    (names.len() > 1).then_some(names)
}

/// Replaces the list under `after` or `then` by its kind, if it is just that. Otherwise removes it, and returns its items.
fn take_selectors(objective: &mut Value, key: &str) -> Vec<String> {
    let options = objective.as_object_mut().and_then(|kinds| kinds.values_mut().next()?.as_object_mut());
    let Some(options) = options else { return Vec::new() };
    let Some(Value::Array(items)) = options.remove(key) else { return Vec::new() };
    let texts: Vec<String> = items.iter().filter_map(Value::as_str).map(String::from).collect();
    if let [only] = &texts[..]
        && let Some(kind) = kind_named(only)
    {
        options.insert(key.into(), kind.to_string().into());
        return Vec::new();
    }
    if key == "then" {
        options.entry("failures").or_insert(2.into());
    }
    texts
}

fn has_new_kind(objective: &Value) -> bool {
    let kinds = &shape::objects()["objective"].fields;
    kinds.iter().any(|kind| kind.is_extension && objective.get(&kind.name).is_some())
}
