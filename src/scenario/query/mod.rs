//! Answers questions about a complete scenario, such as which service a name refers to, where a service runs, and who
//! promotes its copies.
//!
//! Some files also have a `mark` function, which stores an answer in the scenario while its design is built.
//!
//! May use `syntax`, `model` and `grammar`.

mod bandwidth;
pub mod check_depth;
pub(crate) mod cluster;
pub mod detours;
pub(crate) mod equal_sites;
pub mod find;
pub(crate) mod growth;
pub mod guest_size;
pub mod hosts;
pub mod implied_site;
mod last_test;
pub(crate) mod list;
pub(crate) mod listener;
mod load;
pub mod members;
pub mod placement;
pub mod promotion;
pub mod redirects;
pub mod selector;
pub mod standby;
pub mod stored_on;
mod writes;
