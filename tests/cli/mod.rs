//! The program as a user runs it.

mod arguments;
mod explain;
mod failure_modes;
mod names;
mod overwriting;
#[cfg(feature = "charts")]
mod serve;
#[cfg(unix)]
mod work_dir;
