//! Every kind of note, condition, finding and caveat of 0.12 keeps its data and its text. These tests know a remark
//! only as JSON and as words, so they hold whatever types represent it, and after its kind is no longer produced.
//!
//! `remarks.csv` has a row for each kind: a result that has it, and words that 0.12 showed for it in `report RESULT
//! --full --format markdown`. The words are empty if only the JSON had its text. Conditions that 0.12 did not write are
//! in the results of earlier releases. Such notes, and `pairs_partly_sampled`, which takes over 5,000 pairs, are in
//! `rare_notes.json`. That has the invented data of `kinds.json`, and a `note` in the words of 0.12.
//!
//! Each other result in `remarks/` is from `run` of the scenario beside it. `interrupted.json` and `study_ended.json` are
//! from `run` and `capacity` of `interrupted.yaml`, with so many trials that Ctrl-C ended them.

use crate::V0_12;
use crate::formats::parse;
use crate::round_trips::assert_written_back;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;

/// The table of failures says the same as these findings, so views need not show them.
const REPEATED_FINDINGS: [&str; 2] = ["down_until_repair", "overload"];

#[derive(Deserialize)]
struct Row {
    /// `note`, `condition`, `finding` or `caveat`.
    list: String,
    kind: String,
    result: String,
    words: String,
}

fn rows() -> Vec<Row> {
    let reader = csv::Reader::from_path(V0_12.path("remarks.csv")).expect("the fixture exists");
    reader.into_deserialize().map(|row| row.expect("a row")).collect()
}

/// Whether any array with this key has an entry of this kind.
fn has(value: &Value, key: &str, kind: &str) -> bool {
    match value {
        Value::Object(members) => {
            let mut entries = members.get(key).and_then(Value::as_array).into_iter().flatten();
            entries.any(|entry| entry["kind"] == kind) || members.values().any(|member| has(member, key, kind))
        }
        Value::Array(items) => items.iter().any(|item| has(item, key, kind)),
        _ => false,
    }
}

#[test]
fn every_kind_of_remark_is_in_a_stored_result() {
    let mut kinds: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for Row { list, kind, result, .. } in rows() {
        assert!(has(&parse(&V0_12.fixture(&result)), &format!("{list}s"), &kind), "{result} lacks the {list} {kind}");
        kinds.entry(list).or_default().insert(kind);
    }
    let counts: Vec<_> = kinds.iter().map(|(list, kinds)| (list.as_str(), kinds.len())).collect();
    assert_eq!(counts, [("caveat", 7), ("condition", 30), ("finding", 27), ("note", 62)]);
}

#[test]
fn every_kind_of_remark_is_written_back_whole() {
    let mut results: BTreeSet<String> = rows().into_iter().map(|row| row.result).collect();
    let files = fs::read_dir(V0_12.path("remarks")).expect("the fixtures exist");
    let names = files.map(|file| format!("remarks/{}", file.expect("a file").file_name().display()));
    results.extend(names.filter(|name| name.ends_with(".json")));
    for result in results {
        assert_written_back(V0_12, &result);
    }
}

#[test]
#[ignore = "slow: run with --include-ignored"]
fn every_kind_of_remark_is_still_shown() {
    let mut lost = Vec::new();
    for Row { list, kind, result, words } in rows() {
        if words.is_empty() || (list == "finding" && REPEATED_FINDINGS.contains(&kind.as_str())) {
            continue;
        }
        let report = V0_12.shared_output(&format!("report {result} --full --format markdown"), 0);
        // Markdown escapes some characters, and a clause that begins a sentence has a capital.
        if !report.replace('\\', "").to_lowercase().contains(&words.to_lowercase()) {
            lost.push(format!("{result}, {list} {kind}: {words}"));
        }
    }
    assert!(lost.is_empty(), "no longer shown: {lost:#?}");
}
