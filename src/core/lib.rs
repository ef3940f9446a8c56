//! The vocabulary that all parts of hadr share: values with units, timeline events, saved blocks of work, and helpers
//! for text, hashing and ordering. It knows nothing of scenarios, trials or reports.
//!
//! This crate is internal to `hadr`, and can change in any release.

pub mod checkpoint;
pub mod event;
pub mod graph;
pub mod hashing;
pub mod invariants;
pub mod numerals;
pub mod ordering;
pub mod phrase;
pub mod seconds;
pub mod shell;
pub mod sorted;
pub mod spelling;
pub mod text;
pub mod value;
pub mod variants;
pub mod wait_reason;
