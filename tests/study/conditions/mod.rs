//! The conditions of verdicts.

mod dns;
mod examples;
mod generated;
mod idle_waits;
mod made_up;
mod pod_room;
mod profiles;
mod simplified;

use crate::support::{RunOptions, read, run_failures};
use hadr::Report;
use serde_json::Value;

fn judge(text: &str, settings: &[&str]) -> Report {
    run_failures(
        read(text, settings).designs.remove(0),
        &RunOptions { trials: Some(1), threads: 1, ..RunOptions::default() },
    )
}

/// Those of the first objective, as a saved result has them.
fn conditions(report: &Report) -> Vec<Value> {
    let all = report.objectives[0].conditions.as_deref().expect("they are checked");
    all.iter().map(|condition| serde_json::to_value(condition).unwrap()).collect()
}

/// The kind and the figure of what the first objective leaves out, although that would miss it.
fn out_of_scope(report: &Report) -> Vec<(String, f64)> {
    let mut all = Vec::new();
    for note in &report.objectives[0].notes {
        if let Some(otherwise) = &note.otherwise {
            assert_eq!(note.kind, "out_of_scope");
            all.push((note.data["excludes"].as_str().unwrap().to_owned(), otherwise.value));
        }
    }
    all
}

fn field(report: &Report, name: &str) -> Vec<String> {
    conditions(report).iter().map(|condition| condition[name].as_str().unwrap().to_owned()).collect()
}
