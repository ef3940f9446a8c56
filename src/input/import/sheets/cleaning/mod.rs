//! Corrects and checks the rows, and applies the answers of the user to their cells.
//!
//! | file | job |
//! |---|---|
//! | `tidy`, `titles` | leave out totals, section headings and footnotes |
//! | `last_tests`, `servers`, `descriptions` | keep the latest test, add the sizes of servers, and keep what is clear of protections in free text |
//! | `relations` | finds the column that marks some dependencies as optional |
//! | `supplements` | checks the columns of sites, tests and failover times |
//! | `appearance` | warns of cells that are hidden, struck through or not calculated |
//! | `doubts` | puts the verdicts in doubt that rest on a cell which is not understood whole |
//! | `meanings` | lists the distinct values of a role, and applies the meanings that the user sets |
//! | `row_answers` | limits the answer about a cell such as `TBD` to its rows |

pub(super) mod appearance;
mod descriptions;
mod doubts;
mod last_tests;
pub(super) mod meanings;
mod relations;
pub(super) mod row_answers;
mod servers;
mod supplements;
pub(super) mod tidy;
pub(super) mod titles;
