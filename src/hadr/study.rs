//! The progress reports of a study. Run one with [`Study`](crate::Study).

#[doc(hidden)]
pub use crate::compat::{cases, losses};
#[doc(hidden)]
pub use hadr_sim::simulated_instants;
#[doc(hidden)]
pub use hadr_study::{Asked, Runner, begin, run};
pub use hadr_study::{Phase, Progress};
