//! Checks of the manual and of the source files.

#[cfg(feature = "charts")]
mod docs;
mod layers;
mod sources;
mod stages;
