//! Which components are alike, and which cannot affect each other. Studies use this to skip trials.
//!
//! May use no other folder.

pub(super) mod equivalence;
pub(super) mod independence;
pub(super) mod members;
pub(super) mod symmetry;
