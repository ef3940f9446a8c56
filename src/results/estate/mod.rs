//! A report as a continuity planner reads it: a result for each application, their count, and the open questions.
//!
//! All of it follows from the report, so it is written to the JSON but never read from there.
//!
//! May use `figure`, `objective`, `failure` and `report`.

mod application;
mod color;
mod doubts;
mod headline;
mod losses;
mod main_wait;
mod questions;
mod recoveries;
mod state;
mod topics;
mod unproven;

pub use crate::objective::guess::DOUBTS;
pub use crate::report::subjects::{
    LEAST_APPLICATIONS, entered_by, figure_label, guests, is_estate, is_list, named_services, objective_label,
};
pub use application::{Application, BYLINE, FAILED_TEST, TEST_DETAILS, TargetResult};
pub use color::{ApplicationState, Reservation};
pub use doubts::{ASKED, CONFIRM, PROPOSED, UNREAD, has_open_question, is_unconfirmed, unread, unread_counts};
pub use headline::{Counts, Headline};
pub use losses::{DisasterCost, LOSS_PER_HOUR, rate_path, saved_loss, unread_rate};
pub use main_wait::MainWait;
pub use questions::{Question, QuestionKind, questions, requirements, shared_guesses};
pub use state::{applications, applications_of, missing_targets};
pub use unproven::raise_objections_to_guesses;
