//! The name of an application, as a service and for comparisons.

use super::remarks::is_formula_error;
use hadr_core::phrase::quote;
use hadr_core::spelling::{displayed, folded};
use std::collections::HashSet;

/// Leaves room in the language's limit for the name of an objective.
const MAX_NAME: usize = 200;
const RESERVED: [&str; 3] = ["local", "managed", "<<"];

/// What is the same in all spellings of a name.
pub(in crate::import::sheets) fn key(name: &str) -> String {
    folded(&service_name(name))
}

/// A name on one line, although its cell may be wrapped.
pub(in crate::import::sheets) fn written_name(name: &str) -> String {
    displayed(name).split_whitespace().collect::<Vec<_>>().join(" ")
}

pub(in crate::import::sheets) fn service_name(name: &str) -> String {
    written_name(name).replace(['@', '/'], "-")
}

/// None if the service can have the name itself.
pub(in crate::import::sheets) fn service_title(name: &str) -> Option<String> {
    name.contains(['@', '/']).then(|| written_name(name))
}

/// The wish, with a number if it is taken.
pub(in crate::import::sheets) fn unused_name(wish: &str, taken: &HashSet<String>) -> String {
    let mut candidates = std::iter::once(wish.into()).chain((2..).map(|number| format!("{wish}-{number}")));
    candidates.find(|name: &String| !taken.contains(name)).expect("there are more numbers than names")
}

/// Why a text cannot name a service.
pub(in crate::import::sheets) fn name_problem(name: &str) -> Option<String> {
    let service = service_name(name);
    if !(1..=MAX_NAME).contains(&service.chars().count()) {
        Some(format!("{} is not a name: write 1 to {MAX_NAME} characters", quote(name)))
    } else if RESERVED.contains(&&*service) {
        Some(format!("{} has a meaning in a scenario: rename it", quote(name)))
    } else if is_formula_error(name) {
        Some(format!("{} is the error of a formula: correct it", quote(name)))
    } else {
        None
    }
}
