//! A simulator of high-availability and disaster-recovery designs.

pub mod phrase;
pub mod results;
pub mod scenario;
pub mod sim;
pub mod study;
pub mod text;
pub mod view;
