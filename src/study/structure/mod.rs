//! Which components are alike, which cannot affect each other, and where chance can change the course of a failure.
//! Studies use this to skip trials.
//!
//! May use no other folder.

pub(super) mod equivalence;
pub(super) mod independence;
pub(super) mod members;
pub(super) mod plain_pools;
pub(super) mod successors;
pub(super) mod symmetry;
