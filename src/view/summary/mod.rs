//! The summary of a run, with its deciding failure and its assumptions.
//!
//! May use `format`, `failure`, `annual`, `objective`, `designs` and `studies`.

mod annual;
mod answer;
pub(crate) mod assumed;
pub(crate) mod title;
