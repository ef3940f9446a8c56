//! The library's entry points, which the crate root exports.

#[cfg(feature = "charts")]
pub(crate) mod live;
mod options;
mod saved_report;
mod study;
mod work_dir;

pub use saved_report::read_report;
pub use study::{Merged, Study};
pub use work_dir::SavedStudy;
