//! Describes verdicts, with their reasons, caveats and findings.
//!
//! May use `format`, `failure` and `annual`.

pub(crate) mod applications;
pub(crate) mod commit_delay;
pub(crate) mod conditions;
pub(crate) mod coverage;
pub(crate) mod estate;
pub(crate) mod explanation;
pub(crate) mod findings;
mod notes;
pub(crate) mod objectives;
pub(crate) mod open_questions;
pub(crate) mod questions;
pub mod reason;
pub(crate) mod reason_lines;
pub(crate) mod remarks;
pub(crate) mod selection;
pub(crate) mod summary;
pub(crate) mod verdicts;
