//! What the values under `guessed` bear on.
//!
//! `relevance` finds those that the failures of an objective involve, and `verdicts` keeps the ones that could reverse
//! its verdict. `causes` finds those behind the top causes of annual downtime, which need no objective.

mod causes;
mod relevance;
mod verdicts;

pub(crate) use causes::add_findings;
pub(super) use relevance::candidates;
pub(super) use verdicts::Guesses;
