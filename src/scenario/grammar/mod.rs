//! Describes the keys and values that a file may have. It validates a tree against that grammar, expands the short
//! forms, and suggests corrections.
//!
//! May use `syntax` and `model`.

pub(crate) mod currency;
pub(crate) mod failure_rate;
pub(crate) mod hint;
pub(crate) mod key_path;
mod lint;
pub mod meaning;
pub(crate) mod normalize;
pub(crate) mod path;
pub(crate) mod proposal;
mod rewrite;
pub mod shape;
pub(crate) mod shared_options;
mod similar_keys;
mod unknown_key;
