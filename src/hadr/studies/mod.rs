//! The studies of a model: each chooses designs, has them judged, and puts their results together.

pub(crate) mod analysis;
mod baseline;
pub(crate) mod capacity;
pub(crate) mod compare;
mod concurrent;
pub(crate) mod event;
pub(crate) mod explain;
pub(crate) mod fit;
pub(crate) mod optimize;
pub(crate) mod replay;
pub(crate) mod session;
pub(crate) mod stress;
