//! The steps of a recovery plan, and how the times that a drill has measured compare with them.
//!
//! May use `figure`, `objective` and `failure`.

pub mod judgment;
pub mod matching;
pub mod steps;
pub mod wording;
