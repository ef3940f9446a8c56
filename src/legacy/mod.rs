//! Opens work saved with hadr 0.1: scenarios, results and command lines. Nothing else knows those formats.
//!
//! [`Model`](crate::Model) and [`read_report`](crate::read_report) convert on reading, and
//! [`import`](crate::import::import) returns a converted scenario as text.

mod arguments;
mod format;
mod reader;
mod result;
mod scenario;
mod units;

pub use arguments::{Arguments, translate_arguments};
#[cfg(feature = "charts")]
pub(crate) use format::is_marked;
pub use format::{Error, is_result};
pub(crate) use reader::Current;
pub(crate) use result::convert_result;
pub use result::result_note;
pub(crate) use scenario::convert_scenario;
