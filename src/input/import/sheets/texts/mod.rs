//! Says what a single cell or header means, without regard to its table.
//!
//! | file | job |
//! |---|---|
//! | `remarks` | tell the cells that state no value, and the remarks beside one |
//! | `names`, `name_lists`, `site_names` | read the name of an application, several such names, and that of a site |
//! | `phrases`, `clauses`, `protections` | read the description of a protection |
//! | `tiers`, `rates`, `test_cells` | read a tier, the marks around a loss, and the result and the clock of a test |
//! | `roles`, `target_pairs`, `heading` | parse the header of one column, once: the roles that it may have, and its units |
//! | `values`, `times`, `money` | read the value of a cell under its header |

pub(super) mod clauses;
pub(super) mod heading;
pub(super) mod money;
pub(super) mod name_lists;
pub(super) mod names;
pub(super) mod phrases;
pub(super) mod protections;
mod rates;
pub(super) mod remarks;
pub(super) mod roles;
pub(super) mod site_names;
pub(super) mod target_pairs;
pub(super) mod test_cells;
pub(super) mod tiers;
mod times;
pub(super) mod values;
