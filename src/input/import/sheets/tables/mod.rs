//! Finds the tables in a file, and reads their headers and rows.
//!
//! | file | job |
//! |---|---|
//! | `context`, `samples` | tell the reading what the other tables and the cells say |
//! | `reading`, `assignment` | give each column its role, as known, proposed or asked |
//! | `kinds`, `two_rows`, `header` | tell the kind of a table, merge the two rows of its header, and find that |
//! | `tier_tables`, `lookups` | find and read the tables of tiers and of teams |
//! | `body` | reads the rows below a header |
//! | `joining`, `related` | decide which tables form one list, and which of their rows one application |
//! | `unread` | lists what is left over, and asks one question about it |
//! | `search` | finds the tables to read in a file |

mod assignment;
pub(super) mod body;
pub(super) mod context;
pub(super) mod header;
pub(super) mod joining;
mod kinds;
mod lookups;
pub(super) mod reading;
mod related;
mod samples;
pub(super) mod search;
mod tier_tables;
mod two_rows;
pub(super) mod unread;
