//! The library's entry points, which the crate root exports.

mod analysis;
mod baseline;
mod best_case;
mod capacity;
mod compare;
mod concurrent;
mod event;
mod explain;
mod failure_name;
mod fit;
#[cfg(feature = "charts")]
pub(crate) mod live;
mod model;
mod optimize;
mod parameter;
mod replay;
mod saved_report;
mod session;
mod shared_objectives;
mod stress;
mod study;
mod work_dir;

pub use analysis::Analysis;
pub use event::Event;
pub use explain::Inquiry;
pub use fit::Fitted;
pub use model::Model;
pub use parameter::Parameter;
pub use saved_report::read_report;
pub use study::{Merged, Study};
pub use work_dir::SavedStudy;
