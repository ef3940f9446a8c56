//! YAML and JSON as text and as trees, with source positions and diagnostics. It knows no key of the language.
//!
//! May use nothing else of this crate.

pub mod draft;
pub(crate) mod json;
pub(crate) mod limits;
pub(crate) mod problem;
pub(crate) mod tree;
pub(crate) mod yaml;
