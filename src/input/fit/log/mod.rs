//! Turns CSV and JSON logs into incidents, and records why any other row is not one. It estimates nothing.
//!
//! | step | modules |
//! |---|---|
//! | read all logs, or suggest options that would | `files`, `remedies` |
//! | find the rows of a file | `table`, `json` |
//! | give its columns their roles | `columns` |
//! | turn a row into an incident | `reader`, `incident`, `timing`, `meaning`, `targets`, `categories` |
//! | leave out rows | `selection`, `ids`, `totals` |
//! | warn of rows that may be misread | `doubts`, `appearance`, `planned` |

mod appearance;
mod categories;
mod columns;
mod doubts;
mod files;
mod ids;
mod incident;
mod json;
mod meaning;
mod planned;
mod reader;
mod remedies;
mod selection;
mod sheets;
mod table;
mod targets;
mod timing;
mod totals;

pub(super) use categories::{Categories, Category, Labeled, Slot, Value};
pub(super) use files::Log;
pub(super) use incident::{Incident, Use};
pub(super) use meaning::Meaning;
pub(super) use reader::Rows;
pub(super) use remedies::read_logs;
pub(super) use sheets::{choose_sheets, describe_sheet};
pub(super) use targets::{Target, Targets, places};
