//! Costs, capacity planning, the search for the cheapest design, and work directories.

mod capacity;
mod optimize;
#[cfg(unix)]
mod work_dir;
