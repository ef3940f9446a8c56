//! What all stages share at an instant: the clock, timers, random samples, orders and the log.
//!
//! May use `engine`, `system`, `memory` and `journal`.

pub(crate) mod admissions;
pub(crate) mod attempts;
pub mod change;
pub(crate) mod deviation;
mod log;
pub mod order;
pub(crate) mod ramps;
