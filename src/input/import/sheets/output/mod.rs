//! Writes the scenario, and tells the user how the tables were read.
//!
//! | file | job |
//! |---|---|
//! | `account` | says how each table was understood |
//! | `proposal` | shows what is proposed, and confirms it in one step |
//! | `survey` | lists the tables and their columns, for a page in which to choose them |
//! | `review` | warns of what the list leaves open |
//! | `write`, `places`, `objectives`, `questions` | write the applications as a scenario, with their sites, their targets and their `doubts` |

pub(super) mod account;
mod objectives;
mod places;
pub(super) mod proposal;
mod questions;
pub(super) mod review;
pub(super) mod survey;
pub(super) mod write;
