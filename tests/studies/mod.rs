//! Costs, capacity planning, the search for the cheapest design, and work directories.

mod capacity;
mod events;
mod optimize;
mod sampling;
mod winner;
#[cfg(unix)]
mod work_dir;
