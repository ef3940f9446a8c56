//! Generates the pages on scenario keys in `docs/reference`, from the grammar behind `hadr schema` and the defaults.

mod defaults;
mod examples;
mod outline;
mod page;
mod types;

use super::schema;
use crate::support::{assert_snapshot, read_text, try_read};
use defaults::KeyDefault;
use examples::Examples;
use outline::{Key, PAGES};
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

const EXAMPLES: &str = "tests/fixtures/keys/examples.txt";
const LINKS: &str = "tests/fixtures/keys/links.txt";

#[test]
fn the_reference_of_keys_is_current() {
    let keys = outline::keys();
    let examples = Examples::new(texts_by_key(EXAMPLES, &keys));
    let links = texts_by_key(LINKS, &keys);
    for page in &PAGES {
        let text = page::markdown(page, &keys, &examples, &links);
        assert_snapshot(&Path::new("docs/reference").join(page.file), &text);
    }
}

#[test]
fn every_key_of_the_schema_has_one_heading_of_its_own() {
    let mut ids = BTreeSet::new();
    let mut addresses = BTreeSet::new();
    for key in outline::keys() {
        assert!(ids.insert(key.id()), "{} is listed twice; add its object to `SHARED`", key.id());
        assert!(addresses.insert(key.address()), "two keys are at {}", key.address());
    }
    assert_eq!(ids, schema::keys(&hadr::scenario::schema()));
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_example_is_accepted() {
    let keys = outline::keys();
    let examples = Examples::new(texts_by_key(EXAMPLES, &keys));
    let mut failures = Vec::new();
    for key in &keys {
        if let Err(problems) = try_read(&examples.scenario(key), &[]) {
            failures.push(format!("{}: {}", key.id(), problems.render(false)));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

/// Unlike those of `defaults.yaml`, the defaults in doc comments could differ from what the program does.
#[test]
#[ignore = "slow: run with --include-ignored"]
fn a_described_default_gives_the_same_result_as_no_value() {
    let examples = Examples::new(BTreeMap::new());
    let mut checked = 0;
    let mut wrong = Vec::new();
    for key in outline::keys() {
        let KeyDefault::Described(text) = defaults::of(&key) else { continue };
        let Some((value, _)) = text.strip_prefix('`').and_then(|rest| rest.split_once('`')) else { continue };
        let entry = examples.entry(&key);
        let [stated, omitted] = [value, "null"].map(|value| entry.run(value).map(|run| run.result));
        if stated.is_err() || stated != omitted {
            wrong.push(format!("{} is not {value} by default: {:?}", key.id(), stated.and(omitted).err()));
        }
        checked += 1;
    }
    assert_eq!(wrong, [""; 0]);
    assert!(checked > 30, "only {checked} defaults were found");
}

/// Reads a file of lines `OBJECT.KEY: TEXT`.
fn texts_by_key(file: &str, keys: &[Key]) -> BTreeMap<String, String> {
    let mut unused: BTreeSet<String> = keys.iter().map(Key::id).collect();
    let mut texts = BTreeMap::new();
    for line in read_text(file).lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let (id, text) = line.split_once(": ").expect("`OBJECT.KEY: TEXT`");
        assert!(unused.remove(id), "{file}: `{id}` is unknown or repeated");
        texts.insert(id.to_owned(), text.to_owned());
    }
    texts
}
