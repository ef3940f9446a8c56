//! The parts of a [`TrialRecord`](super::TrialRecord), grouped by what reads them. Times are in seconds.

use crate::course::CourseEvent;
use crate::load::{HostPeaks, JudgedLoads, Transients};
use crate::recoveries::Recoveries;
use hadr_results::Bottleneck;
use hadr_sim::journal::Journal;
use hadr_sim::system::{Component, Service};
use hadr_sim::{AutomaticFailback, DataLoss, Decision, LoggedEvent, RestoreChoices, RunbookExecution};
use std::ops::Range;

/// The loads of the pools and hosts.
#[derive(Clone, Debug, Default)]
pub struct LoadRecord {
    /// The load per instance of each service before the failure.
    pub normal: Vec<f64>,
    /// The peak load per instance of each service. Health checks admit servers that return together one after another.
    /// The peak counts them as admitted all at once, unless the delay refuses users or crashes a server.
    pub peaks: Vec<f64>,
    /// The brief higher loads during such an admission, which [`Self::peaks`] leaves out.
    pub transients: Transients,
    /// The loads that utilization objectives need beyond [`Self::peaks`].
    pub judged: JudgedLoads,
    /// The peak occupancy of each pool of hosts. It is empty if [`SkippedObservations::hosts`] is set.
    pub hosts: HostPeaks,
}

/// What happened to the data of the services.
#[derive(Clone, Debug, Default)]
pub struct StorageRecord {
    /// The data loss of each service at the end of the trial.
    pub losses: Vec<DataLoss>,
    /// The sources that each restore could choose from. They are empty in a random trial without a timeline.
    pub restores: RestoreChoices,
    /// The services that the case corrupts. Each has the period from its first corruption to the detection, once that
    /// has been observed.
    pub corruptions: Vec<(Service, Option<Range<f64>>)>,
}

/// What the operators did, and when repairs ended.
#[derive(Clone, Debug, Default)]
pub struct OperationRecord {
    /// The runbooks that operators have executed.
    pub executed_runbooks: Vec<RunbookExecution>,
    /// The failbacks that no operator has ordered.
    pub automatic_failbacks: Vec<AutomaticFailback>,
    /// The decisions that operators have made.
    pub decisions: Vec<Decision>,
    /// The recoveries of services, which are observed only if an operator can decide anything.
    pub recoveries: Recoveries,
    /// The component and the time of each completed repair.
    pub repaired: Vec<(Component, f64)>,
    /// Whether the first repair came while the failure still had effects, so that a later repair could change the
    /// figures.
    pub has_early_repair: bool,
    /// Whether the trial has depended on the time of the week: on someone's duty hours, a window, or a backup with
    /// `at`.
    pub depends_on_time_of_week: bool,
    /// Whether the condition that triggers a runbook has ended before the runbook began, but so late that a quicker
    /// operator could have noticed it.
    pub has_raced: bool,
}

/// The events of the trial, which timelines and explanations read.
#[derive(Clone, Debug, Default)]
pub struct TraceRecord {
    /// The time and the description of each event. It is empty unless the trial was asked to log.
    pub timeline: Vec<(f64, String)>,
    /// The events behind [`Self::timeline`].
    pub log: Vec<LoggedEvent>,
    /// The timers behind [`Self::timeline`]. They are kept until [`Self::bottlenecks`] has been found from them.
    pub journal: Journal,
    /// The critical path of the recovery of each user group, with the group's name.
    pub bottlenecks: Vec<(String, Bottleneck)>,
    /// The first distinct events of [`Self::log`] that report an action without effect.
    pub no_effects: Vec<LoggedEvent>,
    /// The sequence of events, which is empty in a random trial.
    pub course: Vec<CourseEvent>,
}

/// The observations that this trial skips to save time, since nothing reads them.
#[derive(Clone, Debug, Default)]
pub struct SkippedObservations {
    /// Whether loads are left unrecorded. No RTO or RPO needs them.
    pub loads: bool,
    /// Whether wait reasons are left unrecorded. No verdict or search needs them.
    pub reasons: bool,
    /// Whether the occupancy of hosts is left unrecorded. Only an objective on hosts and the figures of a trial with
    /// mean times need it.
    pub hosts: bool,
}
