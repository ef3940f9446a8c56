//! Observes trials, and turns what they record into the figures and verdicts of [`results`](hadr_results).
//!
//! This is the lowest layer that reads both the simulator and the report. It does not choose which trials to run.

pub mod annual;
pub(crate) mod baseline;
pub(crate) mod binomial;
pub(crate) mod course;
pub(crate) mod critical_path;
mod curve;
mod disaster;
mod figures;
mod goal;
mod history;
pub(crate) mod instances;
mod inventory;
pub(crate) mod load;
pub(crate) mod names;
pub(crate) mod periods;
mod recoveries;
pub(crate) mod replay;
mod scope;
mod services;
mod trial_record;

pub use annual::Counted;
pub(crate) use disaster::disasters;
pub(crate) use figures::{Act, Outcome, changed_figures};
pub use figures::{Figures, Key, Of, acts, figures, given};
pub(crate) use goal::{Failed, Reading, named_instances, saturation_of};
pub use goal::{Goal, Hazard};
pub use inventory::inventory_of;
pub use trial_record::{TrialRecord, UserGroupRecord};
