//! Operators, runbooks, maintenance and releases.

use super::names::{InstanceName, MaintenanceName, PersonName, ReleaseName, RunbookName, ServiceName};
use super::service::Then;
use hadr_core::seconds::DAY;
use hadr_core::value::{Hours, Law, Share, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An operator or team that responds to failures.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[doc(alias = "Operator")]
pub struct Person {
    /// How many tasks they can work on at once. Default: unlimited.
    #[schemars(range(min = 1))]
    pub count: Option<u32>,
    /// Time to notice an incident.
    pub notice: Law,
    /// Time to decide what to do.
    pub decide: Law,
    /// Time to carry out the decision.
    pub act: Law,
    /// Duty hours. Default: always.
    pub hours: Option<Hours>,
    /// The time to come in outside duty hours, which is added to `notice`. By default, work waits for the next shift.
    pub call_in: Option<Law>,
}

/// The response time of a support contract.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Response {
    /// After this time. With `hours`, only those count.
    #[serde(rename = "$text")]
    After(Span),
    /// At the start of the shift after that in which the call is taken.
    NextBusinessDay,
}

impl Response {
    /// When someone with these duty hours responds to a call. Times are in seconds since Monday 00:00.
    #[doc(hidden)]
    pub fn arrival(self, call: f64, hours: Option<Hours>) -> f64 {
        match (self, hours) {
            (Self::After(Span(delay)), None) => call + delay,
            (Self::After(Span(delay)), Some(hours)) => hours.after(call, delay),
            (Self::NextBusinessDay, Some(hours)) => hours.shift(hours.shift(call).end).start,
            (Self::NextBusinessDay, None) => call + DAY,
        }
    }
}

/// Rolling planned maintenance.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Maintenance {
    /// The services whose instances are maintained.
    pub of: Vec<ServiceName>,
    /// The interval between rounds. By default, a round runs only when ordered.
    pub every: Option<Span>,
    /// How long one instance is down.
    pub duration: Law,
    /// Time to drain an instance before it goes down.
    pub drain: Span,
    /// How many instances are maintained at once.
    #[schemars(range(min = 1))]
    pub max_unavailable: u32,
    /// The condition for draining the next instance, and for shutting it down.
    pub only_if: OnlyIf,
}

/// The condition for draining the next instance, and for shutting it down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnlyIf {
    /// No other instance is known to be down, or is catching up.
    AllUp,
    /// Even while other instances are down or catching up.
    Always,
}

/// A faulty release that is rolled back.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["mtbf", "fails"]))]
pub struct BadRelease {
    /// The services to which it is deployed.
    pub of: Vec<ServiceName>,
    /// Mean time between bad releases. By default, one happens only when ordered.
    pub mtbf: Option<Law>,
    /// The share of requests that fail on an affected instance.
    pub fails: Share,
    /// The detection time.
    pub noticed_after: Law,
    /// The rollback time.
    pub rollback: Law,
    /// Deployment in waves. Default: all instances at once.
    pub rollout: Option<Rollout>,
}

/// Deployment in waves.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Rollout {
    /// Instances per wave.
    #[schemars(range(min = 1))]
    pub instances: u32,
    /// Time between waves.
    pub every: Span,
}

/// A recovery procedure.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Runbook {
    /// Its trigger.
    pub when: When,
    /// The person who runs it.
    pub by: PersonName,
    /// Its steps, in order.
    pub steps: Vec<Step>,
}

/// The trigger of a runbook. In its steps, `@lost` and `@back` are the affected place, and `@other` is its partner.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["lost", "back"]))]
pub struct When {
    /// One of these services is down.
    pub lost: Vec<ServiceName>,
    /// One of these services has fully recovered from an outage.
    pub back: Vec<ServiceName>,
    /// How long the condition must hold.
    #[serde(rename = "for")]
    pub lasts: Span,
}

/// One step of a runbook.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start"]))]
pub struct Step {
    /// The commands that the step carries out.
    #[serde(flatten)]
    pub orders: Orders,
    /// How long it takes.
    pub duration: Duration,
    /// Preconditions. The step fails unless they hold.
    pub requires: Conditions,
    /// The step is skipped if these conditions hold.
    pub unless: Conditions,
    /// The probability that it succeeds.
    pub success: Share,
    /// The maximum number of retries.
    #[schemars(range(min = 0))]
    pub retries: u32,
    /// The command takes effect at once, and service is degraded until the step ends.
    pub users_meanwhile: Option<Then>,
}

/// How long a step takes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "base"))]
pub struct Duration {
    /// The fixed part.
    pub base: Law,
    /// Additional time per 1,000 users of the service.
    pub per_1000_users: Span,
}

/// Conditions that must all hold.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct Conditions {
    /// These services are up, possibly degraded.
    pub up: Vec<ServiceName>,
    /// These services are fully available.
    pub full: Vec<ServiceName>,
    /// No service depends on these.
    pub nothing_needs: Vec<ServiceName>,
}

/// Commands in a runbook or an incident.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Orders {
    /// Fails these services over to another member.
    pub fail_over: Vec<ServiceName>,
    /// Fails these services back to their first member.
    pub fail_back: Vec<ServiceName>,
    /// Removes the witness, so that only members vote.
    pub remove_witness: Vec<ServiceName>,
    /// Starts planned maintenance.
    pub maintain: Vec<MaintenanceName>,
    /// Deploys a bad release.
    pub release: Vec<ReleaseName>,
    /// Starts instances without waiting for their startup dependencies.
    pub start: Vec<InstanceName>,
    /// Redirects the dependents of one service to another.
    pub repoint: Option<Repoint>,
}

/// Redirects the dependents of one service to another.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["from", "undo"]))]
pub struct Repoint {
    /// The current dependency.
    pub from: Option<ServiceName>,
    /// The new dependency.
    pub to: Option<ServiceName>,
    /// Instead of `from` and `to`: reverts the repointing done by this runbook.
    pub undo: Option<RunbookName>,
}
