//! Collections that a trial reuses, and that it resets at a cost proportional to what has changed.
//!
//! May use `system`.

pub(crate) mod refill;
pub(crate) mod tracked;
pub(crate) mod worklist;
