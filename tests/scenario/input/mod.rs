//! Input as users write it: it is read as intended, gives a warning, or is rejected with a hint that works.

mod events;
mod facts;
mod files;
mod fixes;
mod hints;
mod limits;
mod meanings;
mod mutations;
mod mutator;
mod precedence;
mod settings;
mod short_forms;
mod similar_keys;
mod spellings;

use crate::support::try_read;
use hadr::scenario::{Design, Document, Problems};

/// Reads a scenario, given without its first line.
fn read(text: &str, settings: &[&str]) -> Result<Document, Problems> {
    try_read(&format!("hadr: 1\n{text}"), settings)
}

/// The last design of a scenario that has neither errors nor warnings.
#[track_caller]
fn design(text: &str, settings: &[&str]) -> Design {
    let mut document = read(text, settings).unwrap_or_else(|problems| panic!("{problems}"));
    assert_eq!(document.warnings.to_string(), "");
    document.designs.pop().expect("a design")
}

/// One line per problem: `Warning: message: help`.
fn summary(problems: &Problems) -> String {
    problems.iter().map(|problem| format!("{:?}: {}: {}\n", problem.severity, problem.message, problem.help)).collect()
}

fn problems(text: &str, settings: &[&str]) -> String {
    summary(&read(text, settings).map_or_else(|problems| problems, |document| document.warnings))
}

/// Asserts that a text contains the parts of a pattern, which `*` separates, in order.
#[track_caller]
fn assert_matches(text: &str, pattern: &str) {
    let rest = pattern.split('*').try_fold(text, |rest, part| Some(rest.split_once(part)?.1));
    assert!(rest.is_some(), "no {pattern:?} in:\n{text}");
}
