//! A report as a continuity planner reads it: a result for each application, their count, and the open questions.
//!
//! All of it follows from the report, so it is written to the JSON but never read from there.
//!
//! May use `figure`, `objective`, `failure` and `report`.

mod application;
mod headline;
mod main_wait;
mod questions;
mod topics;

pub use crate::report::subjects::{
    LEAST_APPLICATIONS, entered_by, figure_label, guests, is_estate, is_list, named_services, objective_label,
};
pub use application::{Application, BYLINE, TEST_DETAILS, TargetResult, applications, applications_of};
pub use headline::Headline;
pub use main_wait::MainWait;
pub use questions::{Question, questions, requirements};
