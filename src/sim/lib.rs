//! The simulator: runs one trial of a compiled [`system::System`].
//! It knows nothing of studies or reports, and does no input or output.
//!
//! `trial` holds the event loop. The state is divided among six stages, each of which reads only earlier ones:
//! `health`, `serve`, `watch`, `lead`, `traffic` and `people`. `serve` also owns the clusters of `failover`, and the
//! data of `storage`, whose transfers get their rates from `bandwidth`. Times are in seconds.
//!
//! This crate is internal to `hadr`, and can change in any release.

// A timer without a label must not compile, and released programs still need the functions that set one.
#![deny(deprecated)]

mod admissions;
mod admitted;
mod attempts;
mod autoscale;
mod bandwidth;
pub mod change;
mod compat;
mod deviation;
pub mod engine;
mod exposure;
pub mod failover;
mod health;
pub mod journal;
mod lead;
mod limits;
mod link_use;
mod log;
pub mod obstacles;
pub mod order;
mod people;
mod phases;
mod ramps;
mod refill;
mod serve;
mod storage;
pub mod system;
mod tracked;
pub mod traffic;
mod trial;
mod watch;
mod worklist;

pub use admitted::Admitted;
pub use attempts::{Action, Attempt, AttemptId, Attempts};
pub use compat::*;
pub use deviation::{AttemptSet, Deviation, SchedulePhase};
pub use exposure::Exposure;
pub use health::{Failure, Occurrence, Source};
pub use limits::{Activity, EventLimit, simulated_instants};
pub use link_use::{Direction, LinkUse};
pub use order::{LoggedEvent, NoEffect};
pub use people::{Decision, Work};
pub use phases::Phases;
pub use serve::data_loss::{DataState, WriteAccount};
pub use storage::{DataHistory, DataStage, OlderRestore, RecoveryPoint, RestoreChoices};
pub use system::data::Timing;
pub use traffic::{BacklogFigures, Lacks, WaitReason};
pub use trial::{Injection, NormalOperation, Observer, ScriptAction, Trial, TrialOptions, TrialSetup, Unobserved};
