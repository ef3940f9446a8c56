//! YAML and JSON as text and as trees, with source positions and diagnostics. It knows no key of the language.
//!
//! May use nothing else of this crate.

pub mod draft;
pub(crate) mod json;
pub(crate) mod limits;
pub mod problem;
pub mod tree;
pub mod yaml;
