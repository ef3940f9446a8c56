//! The one account of each failure, which every view shows: how often it occurs, who is down and for how long, when full
//! service is back, the data lost and where the load goes. It follows from the saved figures, so earlier results have it.
//!
//! May use `figure`, `objective`, `failure`, `report` and `findings`.

pub mod cohorts;
mod features;
mod groups;
pub mod interruption;
mod partial;
pub(crate) mod saved;
mod summary;
mod takeover;
mod wording;

pub use features::MissingFeature;
pub use summary::{DEGRADED, Failback, FailureSummary, slowest, summarize_failures};
pub use takeover::{Takeover, Taker};
pub use wording::users_text;

/// In seconds: a shorter duration, difference or data loss is rounding.
pub const NEGLIGIBLE_SECONDS: f64 = 0.05;
