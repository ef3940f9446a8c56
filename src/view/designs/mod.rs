//! Describes several designs: variants, comparisons, sweeps, and the choice among them.
//!
//! May use `format`, `failure` and `objective`.

mod accepted_overload;
pub(crate) mod boundary;
pub(crate) mod comparison;
mod grid;
pub(crate) mod optimization;
pub(crate) mod recommendation;
pub(crate) mod scorecards;
pub(crate) mod sweep;
mod titled;
pub(crate) mod variants;
