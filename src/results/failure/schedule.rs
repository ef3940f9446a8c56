//! The order in which many services recover after one failure, and the tasks of the people who recover them.

use crate::Report;
use hadr_core::numerals::endless;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The order in which services recover after one failure, in the trial that a report shows. Times are in seconds since
/// the failure.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Schedule {
    pub when: String,
    /// The interrupted services, in the order of their recovery. It has those that an RTO names, or all of them if the
    /// scenario is a list of applications.
    pub services: Vec<ServiceRecovery>,
    /// The tasks of the operators, sorted by team, person and time.
    pub tasks: Vec<ScheduledTask>,
    /// The steps in which an operator notices or decides in no time, each as the `of` of its `done_after` row.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub empty_steps: BTreeSet<String>,
}

/// The recovery of one service.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ServiceRecovery {
    pub service: String,
    pub tier: Option<u32>,
    /// The RTO with the earliest deadline among those that cover the failure.
    pub objective: Option<String>,
    /// The time at which the clock of that RTO starts.
    pub from: f64,
    /// The time at which the service has recovered, which is infinite if it never does.
    #[serde(deserialize_with = "endless")]
    pub to: f64,
    /// The start, the end and the activity of each stage, without gaps. There are none if the service never recovers.
    pub stages: Vec<(f64, f64, Activity)>,
    /// The team, the link or the component of its longest wait, or what is missing for good.
    pub waited_for: Option<String>,
}

/// What a service waits for in one stage of its recovery.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Activity {
    /// The failure is detected, and people respond and decide.
    Decision,
    /// A bad release of the service itself is rolled back, or its service-wide outage ends.
    Repair,
    /// Something that the service needs is recovered.
    Dependency,
    /// All people of a team have other tasks.
    BusyTeam,
    /// Its transfer is paused, since more urgent ones take all of a link.
    BusyLink,
    /// The service itself is recovered.
    Work,
}

/// One task of one operator.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ScheduledTask {
    pub team: String,
    /// The number of the person within the team, counted from 1.
    pub person: usize,
    pub from: f64,
    #[serde(deserialize_with = "endless")]
    pub to: f64,
    /// A description such as `restores wiki`.
    pub text: String,
}

/// The best case of a service that misses an RTO: its recovery if every guessed time were 0 and no team were short of
/// people.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct BestCase {
    /// Its recovery time in that case, in seconds.
    #[serde(deserialize_with = "endless")]
    pub value: f64,
    /// The team that makes the service late, if the scenario states the size of that team and the best case is on time.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub team: Option<String>,
}

/// The best cases, by objective and then by service.
pub type BestCases = BTreeMap<String, BTreeMap<String, BestCase>>;

/// For each objective, the services that would miss it with other times.
pub type MissesByObjective = BTreeMap<String, BTreeSet<String>>;

impl Report {
    #[doc(hidden)]
    pub fn schedule(&self, when: &str) -> Option<&Schedule> {
        self.schedules.iter().find(|schedule| schedule.when == when)
    }
}
