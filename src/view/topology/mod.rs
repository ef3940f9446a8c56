//! The topology as text and as Mermaid, and the content that `chart::topology` draws.
//!
//! May use `format` and `failure`.

pub(super) mod cards;
pub(super) mod edges;
mod mermaid;
pub(super) mod needs;
#[cfg(feature = "charts")]
pub(super) mod recorded;
pub(super) mod scene;
mod text;

pub use mermaid::{mermaid, mermaid_warning};
pub use needs::narrowed_to;
pub use scene::TopologyError;
pub(super) use text::{single_point_names, tables};
