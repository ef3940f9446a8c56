//! Holds a table with its rows, and what the user has chosen for it.
//!
//! | file | job |
//! |---|---|
//! | `columns` | holds the role of each column |
//! | `suspects`, `mistakes` | hold the question on one cell, and what leaves no table to read |
//! | `sheet` | holds the header and the rows of a table |
//! | `row_values`, `choices` | hold the choices of the user |

pub(super) mod choices;
pub(super) mod columns;
pub(super) mod mistakes;
pub(super) mod row_values;
pub(super) mod sheet;
pub(super) mod suspects;
