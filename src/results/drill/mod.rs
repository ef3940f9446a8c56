//! The steps of a recovery plan, and how the times that a drill has measured compare with them.
//!
//! May use `figure`, `objective` and `failure`.

pub mod judgment;
pub mod matching;
pub mod steps;
pub mod wording;

/// The column of a drill sheet that names the failure which the sheet was written for.
pub const FAILURE_COLUMN: &str = "failure";
/// The title of a recovery plan begins with this, and goes on with its failure.
pub const PLAN_TITLE: &str = "Recovery plan: ";
