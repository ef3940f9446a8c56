//! The answers of the interactive page, for both of its hosts: `hadr serve` and `hadr.html`.
//!
//! Nothing here has a thread, a clock or a file. A host passes each request to a [`Workspace`], runs the [`Job`]s that
//! it asks for, and sends each [`Reply`] once that is ready.

mod charts;
mod controls;
mod job;
mod outcome;
mod plan;
mod query;
mod reply;
mod routes;
mod scenario;
mod trial;
mod workspace;

pub use job::Job;
pub use outcome::Outcome;
pub use plan::{Bench, Choices, Plan, Step};
pub use reply::{Answer, Reply};
pub use scenario::Live;
pub use workspace::Workspace;
