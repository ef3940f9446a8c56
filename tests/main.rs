//! All integration tests except `compat`, as one program: each further program would be compiled and linked separately.
//!
//! `cargo test --test main answers::` runs one module. Tests run in parallel, in the package's root directory.

mod admission;
mod annual;
mod answers;
mod backlog;
mod calendar;
mod callers;
mod cli;
mod coverage;
mod crash_loop;
mod data;
mod data_size;
mod dependencies;
mod designs;
mod disasters;
#[cfg(feature = "charts")]
mod docs;
mod fit;
mod generated;
mod import;
mod input;
mod keys;
mod language;
mod layers;
mod limits;
mod load;
mod names;
mod outages;
mod overwriting;
mod phases;
mod placement;
mod plan;
mod products;
mod reference;
mod repeated;
mod replay;
mod restores;
mod routing;
mod runbooks;
#[cfg(feature = "charts")]
mod serve;
mod sources;
mod stress;
mod studies;
mod support;
mod topology;
mod view;
