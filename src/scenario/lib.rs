//! The scenario language: its types, parser and checks. It knows nothing of the simulator or of results.
//!
//! A file is read in five steps:
//!
//! 1. `yaml` parses it into a tree with source positions.
//! 2. `normalize` expands short forms, and validates each key and value.
//! 3. `variants`, `merge`, `repeat` and `expand` apply variants, settings, `like`, `count`, `in_each` and shorthands.
//! 4. `complete` fills in product profiles and defaults, and `deserialize` turns the tree into the types of [`model`].
//! 5. `check` validates what the types cannot express, such as references between names. `unused` finds the values
//!    that the design does not use.
//!
//! This crate is internal to `hadr`, and can change in any release.

mod check;
mod cluster;
mod complete;
mod currency;
mod data;
mod deserialize;
mod design;
pub mod draft;
pub mod edit;
mod effect;
mod equal_sites;
mod expand;
mod failure_rate;
mod families;
#[doc(hidden)]
pub mod find;
mod growth;
mod guess;
pub mod guest_size;
mod heirs;
mod hint;
#[doc(hidden)]
pub mod hosts;
mod inputs;
mod json;
mod limits;
mod lint;
mod load;
mod load_units;
mod locate;
mod merge;
pub mod model;
mod normalize;
mod order;
mod path;
mod placement;
mod problem;
mod profile;
mod read;
mod reopened;
mod repeat;
mod schema;
#[doc(hidden)]
pub mod selector;
pub mod serialize;
mod setting;
mod shape;
mod shared_options;
mod sla;
#[doc(hidden)]
pub mod slo;
mod stateful;
mod stored_on;
mod tree;
mod unused;
mod variants;
mod writes;
mod yaml;

pub use complete::Assumption;
pub use data::default_lag;
pub use design::Design;
pub use equal_sites::{EqualSites, RepeatedSites, SAMPLE_SIZE};
pub use expand::objective_entry;
pub use growth::DEMAND_FACTORS;
pub use model::extension::FileOrder;
pub use model::{Scenario, outage_name, without_place};
pub use problem::{Problem, Problems, Severity};
pub use read::{Document, document, is_json, read, read_with, stated, stated_by_variant, variant_names};
pub use schema::schema;
pub use setting::Setting;
pub use unused::Rate;
pub use variants::Selection;
pub use yaml::{pasted, syntax_help};
