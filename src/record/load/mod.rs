//! Load redistribution: where the load went during one failure or incident, in its trial with mean times.

mod guests;
mod hosts;
mod judged;
mod moves;
mod periods;
mod recorder;
mod servers;
mod summary;
mod transient;

pub use hosts::{HostPeak, HostPeaks};
pub use judged::JudgedLoads;
pub use recorder::Recorder;
pub use summary::{mark_transients, summarize};
pub use transient::{Transient, Transients};
