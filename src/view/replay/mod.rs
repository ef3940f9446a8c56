//! The content of a replay: its captions, and the document that the player in `page/player` shows.
//!
//! May use `format`, `failure`, `objective`, `summary` and `topology`.

mod captions;
#[cfg(feature = "charts")]
mod document;
mod units;

pub use captions::captions;
#[cfg(feature = "charts")]
pub use document::document;
#[cfg(feature = "charts")]
pub(crate) use document::title_of_reported_design;
