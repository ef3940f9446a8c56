//! The program as a user runs it.

mod arguments;
#[cfg(feature = "charts")]
mod docs;
mod explain;
mod failure_modes;
mod names;
mod overwriting;
#[cfg(feature = "charts")]
mod saved_results;
#[cfg(feature = "charts")]
mod serve;
mod widths;
#[cfg(unix)]
mod work_dir;
