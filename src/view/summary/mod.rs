//! The summary of a run, with its tables of impact and assumptions.
//!
//! May use `format`, `failure`, `annual`, `objective`, `designs` and `studies`.

mod answer;
pub(crate) mod assumed;
pub(crate) mod consequences;
pub(crate) mod impact;
pub(crate) mod title;
