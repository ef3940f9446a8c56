//! Fits failure rates and service-wide outages to incident logs. `docs/fit.md` describes the method.
//!
//! `table`, `columns`, `dates` and `durations` read a file, and `log` turns its rows into incidents of `targets`.
//! `history` selects those of the period, `statistics` estimates, `notes` warns, and `write` edits the scenario.

mod columns;
mod dates;
mod durations;
mod history;
mod log;
mod notes;
mod options;
mod statistics;
mod table;
mod targets;
mod users;
mod write;

pub(crate) use history::History;
pub(crate) use options::FitError;
pub use options::FitOptions;
pub(crate) use write::{OUTAGE, write};
