//! The event calendar, random numbers and distributions. Nothing here is specific to availability.
//!
//! May use nothing else of this crate.

mod calendar;
mod chance;
mod distribution;

pub use calendar::{Calendar, TICK, on_grid};
pub use chance::{Chance, Draw, Law, mix, owner};
pub use distribution::Distribution;
