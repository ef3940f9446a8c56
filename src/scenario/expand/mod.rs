//! Turns what a file states into a complete scenario, by applying inheritance, repeated sites, shorthands, profiles and
//! defaults.
//!
//! Most steps rewrite the tree of a design. A few run later, on the scenario that is built from that tree.
//! `design/expanded.rs` calls them in order.
//!
//! May use `syntax`, `model`, `grammar` and `query`.

pub(crate) mod complete;
pub(crate) mod data;
pub(crate) mod documented;
pub(crate) mod events;
pub(crate) mod families;
pub(crate) mod guess;
mod health_checks;
pub(crate) mod limits;
pub(crate) mod load_units;
pub(crate) mod managed;
mod memory;
pub(crate) mod merge;
pub(crate) mod min_available;
pub(crate) mod notice;
pub(crate) mod overload;
pub(crate) mod profile;
pub(crate) mod recovery_order;
pub(crate) mod reopened;
pub(crate) mod repeat;
pub(crate) mod shared;
pub(crate) mod shorthands;
mod sla;
pub(crate) mod stateful;
pub(crate) mod takes;
