//! Searches for the worst case of an objective, among the times of single failures and among pairs of failures.

mod ceiling;
pub(super) mod coverage;
pub(super) mod failed_attempts;
mod line;
pub(super) mod naming;
pub(super) mod pairs;
pub(super) mod refine;
mod signature;
