//! Checks that the generator spans the language: it uses every key of the JSON Schema, or says why not.

use super::generator::Generator;
use super::tree::Tree;
use crate::support::Random;
use crate::support::try_read;
use serde_json::Value;
use std::collections::BTreeSet;

/// A key counts as used if an option with it fits one of this many designs.
const DESIGNS: u64 = 40;
/// The sections of `options.txt` from which the designs for the judge are drawn.
const SECTIONS: [&str; 6] =
    ["regular", "irregular", "repeated places", "objectives", "objectives on pairs", "objectives with names"];

const COPIED: &str = "is copied to a key that is generated, before anything is simulated";
/// Keys as `OBJECT.KEY`, in which either part may be `*`, and why no generated design has them.
const EXCLUDED: [(&[&str], &str); 17] = [
    (
        &["scenario.title", "scenario.question", "scenario.sources", "place.title", "service.title", "service.details"],
        "text for the reader",
    ),
    (&["service.last_test", "last_test.*"], "replaces a verdict after the simulation, which the judge checks"),
    (&["*.guessed", "guess.*"], "lists a value among the assumptions, and does not change it"),
    (
        &["*.cost", "service.standby_cost_each", "users.downtime_cost", "service.data_loss_cost", "data_loss_cost.*"],
        "a price that is the same in all designs of a search, or is annual",
    ),
    (&["objective.availability", "availability.*", "credit.*", "study.year", "year.*"], "only for the annual estimate"),
    (
        &["objective.total_loss", "total_loss.*", "objective.write_loss", "write_loss.*"],
        "judged by the annual estimate",
    ),
    (&["assume.data", "assume.backup", "assume.restore", "assume.failover", "assume.users"], COPIED),
    (&["service.memory"], COPIED),
    (&["assumed_data.*", "assumed_backup.*", "assumed_restore.*", "assumed_failover.*", "assumed_users.*"], COPIED),
    (&["failover.takes"], "is divided among keys that are generated, before anything is simulated"),
    (&["*.accepts"], "changes no verdict; `study::conditions` generates it"),
    (&["scenario.doubts", "doubt.*", "scenario.unread"], "what an import says about its list, which changes no figure"),
    (&["objective.commit_delay", "commit_delay.*"], "follows from the links, and covers no failure"),
    (&["service.unmodeled"], "raises an open question, and changes no figure"),
    (&["*.untested"], "leaves nothing to judge"),
    (&["scenario.what_if"], "a variant is a design of its own, made of the other keys"),
    (&["study.max_pair_trials"], "cuts the search short, and no objective on pairs then passes"),
];

#[test]
#[ignore = "slow: run with --include-ignored"]
fn the_generator_uses_every_key_that_is_not_excluded() {
    let schema = hadr::scenario::schema();
    let all = all_keys(&schema);
    let patterns: Vec<&str> = EXCLUDED.iter().flat_map(|(patterns, _)| patterns.iter().copied()).collect();
    for pattern in &patterns {
        assert!(all.iter().any(|key| matches(pattern, key)), "`{pattern}` excludes no key");
    }

    let mut unused: BTreeSet<Key> = all;
    unused.retain(|key| !patterns.iter().any(|pattern| matches(pattern, key)));
    for seed in 0..DESIGNS {
        let random = &mut Random::new(seed);
        let mut generator = Generator::new(random);
        remove_used(&generator.design, &schema, &schema, &mut unused);
        for option in SECTIONS.map(|section| generator.options(section)).concat() {
            let mut remaining = unused.clone();
            remove_used(&Tree::parse("").with(&option), &schema, &schema, &mut remaining);
            if remaining != unused && try_read(&generator.design.with(&option).file(), &[]).is_ok() {
                unused = remaining;
            }
        }
        if unused.is_empty() {
            return;
        }
    }
    panic!("add these keys to tests/fixtures/reference/options.txt, or exclude them with a reason: {unused:?}");
}

/// The name of an object in the schema, and one of its keys.
type Key = (String, String);

fn all_keys(schema: &Value) -> BTreeSet<Key> {
    let mut keys = BTreeSet::new();
    let definitions = schema["$defs"].as_object().expect("definitions");
    for (object, definition) in definitions.iter().filter(|(name, _)| !name.ends_with("_in_variant")) {
        let properties = definition["properties"].as_object().into_iter().flatten();
        keys.extend(properties.map(|(key, _)| (object.clone(), key.clone())));
    }
    keys
}

fn matches(pattern: &str, (object, key): &Key) -> bool {
    let (objects, keys) = pattern.split_once('.').expect("an object and a key");
    ["*", object].contains(&objects) && ["*", key].contains(&keys)
}

/// Walks a value along `shape`, which is its part of the schema.
fn remove_used(value: &Tree, shape: &Value, schema: &Value, unused: &mut BTreeSet<Key>) {
    if shape.is_null() {
        return;
    }
    if let Some(reference) = shape["$ref"].as_str() {
        let object = reference.trim_start_matches("#/$defs/").trim_end_matches("_in_variant");
        for (key, _) in value.entries() {
            unused.remove(&(object.to_owned(), key.clone()));
        }
        return remove_used(value, &schema["$defs"][object], schema, unused);
    }
    for form in shape["anyOf"].as_array().into_iter().flatten() {
        remove_used(value, form, schema, unused);
    }
    if let Tree::List(items) = value {
        for item in items {
            remove_used(item, &shape["items"], schema, unused);
        }
    }
    for (key, child) in value.entries() {
        let stated = shape["properties"].get(key);
        remove_used(child, stated.unwrap_or(&shape["additionalProperties"]), schema, unused);
    }
}
