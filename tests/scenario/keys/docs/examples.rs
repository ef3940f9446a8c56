//! An example of each key, and a scenario for it, from its entry in `counts.txt`.

use super::outline::Key;
use crate::scenario::keys::table::{Entry, entries};
use crate::scenario::keys::{COUNTS, document, schema};
use crate::support::MustReplace;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

pub struct Examples {
    entries: Vec<Entry>,
    /// By key: the index of its entry, and the beginning of that entry's path which ends in the key.
    uses: BTreeMap<String, (usize, String)>,
    /// By key: a value to show instead of that of its entry.
    replacements: BTreeMap<String, String>,
}

impl Examples {
    /// A key takes the first entry whose path ends in it, or else the first whose path passes it.
    pub fn new(replacements: BTreeMap<String, String>) -> Self {
        let entries = entries(COUNTS);
        let schema = hadr::scenario::schema();
        let mut ending = BTreeMap::new();
        // The version has no entry, but is in every scenario.
        let mut passing = BTreeMap::from([("scenario.hadr".to_owned(), (0, "hadr".to_owned()))]);
        for (index, entry) in entries.iter().enumerate() {
            let steps: Vec<&str> = entry.path.split('.').collect();
            let mut above = BTreeSet::new();
            for length in 1..=steps.len() {
                let path = steps[..length].join(".");
                let along = schema::keys_along(&path, &schema);
                let uses = if length == steps.len() { &mut ending } else { &mut passing };
                for id in &along - &above {
                    uses.entry(id).or_insert_with(|| (index, path.clone()));
                }
                above = along;
            }
        }
        Self { entries, uses: passing.into_iter().chain(ending).collect(), replacements }
    }

    pub fn entry(&self, key: &Key) -> &Entry {
        self.find(key).0
    }

    /// The value in YAML.
    pub fn value(&self, key: &Key) -> String {
        if let Some(value) = self.replacements.get(&key.id()) {
            return value.clone();
        }
        let (entry, path) = self.find(key);
        let scenario = entry.example();
        let mut value = &scenario;
        for step in path.split('.') {
            value = match step.parse::<usize>() {
                Ok(number) => &value[number - 1],
                Err(_) => &value[step],
            };
        }
        assert!(!value.is_null(), "{entry} has no value for {path}");
        flow(value)
    }

    /// A scenario in YAML that has the value exactly as the page shows it.
    pub fn scenario(&self, key: &Key) -> String {
        const PLACEHOLDER: &str = "EXAMPLE";
        let (entry, path) = self.find(key);
        let mut scenario = entry.example();
        document::set(&mut scenario, path, PLACEHOLDER);
        flow(&scenario).must_replace(PLACEHOLDER, &self.value(key))
    }

    fn find(&self, key: &Key) -> (&Entry, &str) {
        let (index, path) = self.uses.get(&key.id()).unwrap_or_else(|| panic!("add {} to {COUNTS}", key.id()));
        (&self.entries[*index], path)
    }
}

/// A value in the flow style of YAML. No text in the tables or the defaults needs quotes.
pub fn flow(value: &Value) -> String {
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) => format!("[{}]", items.iter().map(flow).collect::<Vec<_>>().join(", ")),
        Value::Object(entries) => {
            let entries: Vec<String> = entries.iter().map(|(key, value)| format!("{key}: {}", flow(value))).collect();
            format!("{{{}}}", entries.join(", "))
        }
        _ => value.to_string(),
    }
}
