//! Writes fitted values into the text of a scenario.
//!
//! `write` makes the edits, `outages` names the fitted outages, and `guessed` updates the marks of guessed values.

mod guessed;
mod outages;
mod write;

pub use outages::{EarlierOutage, FittedOutage, earlier_outages, is_fitted_outage};
pub use write::write;
