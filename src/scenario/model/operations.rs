//! Operators, runbooks, maintenance and releases.

use super::names::{InstanceName, MaintenanceName, PersonName, ReleaseName, RunbookName, ServiceName};
use super::service::Then;
use crate::scenario::value::{Hours, Law, Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// Somebody who notices a loss, decides and acts.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Person {
    /// How many they are: each carries out one thing after the other. As many as it takes, if not said.
    #[schemars(range(min = 1))]
    pub count: Option<u32>,
    /// Time to notice a loss.
    pub notice: Law,
    /// Time to decide what to do.
    pub decide: Law,
    /// Time to carry it out.
    pub act: Law,
    /// When they are on duty; always if not said.
    pub hours: Option<Hours>,
    /// How long they take to come in at other times; they do not if not said.
    pub call_in: Option<Law>,
}

/// Planned work on one instance after the other.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Maintenance {
    /// On all instances of these services.
    pub of: Vec<ServiceName>,
    /// From the start of one round to the next; only when it is ordered if not said.
    pub every: Option<Span>,
    /// How long one instance is down.
    pub duration: Law,
    /// How long its users have before that to go to the others.
    pub drain: Span,
    /// How many at a time.
    #[schemars(range(min = 1))]
    pub max_unavailable: u32,
    /// When the next one may begin.
    pub only_if: OnlyIf,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum OnlyIf {
    /// No other instance is down.
    AllUp,
    Always,
}

/// A release that turns out bad, and is rolled back.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["mtbf", "fails"]))]
pub struct BadRelease {
    /// It goes to all instances of these services.
    pub of: Vec<ServiceName>,
    /// Mean time from one to the next; only when it is ordered if not said.
    pub mtbf: Option<Law>,
    /// So much of the work fails at an instance that has it.
    pub fails: Share,
    /// How long it takes until somebody notices.
    pub noticed_after: Law,
    /// How long it then takes until no instance has it.
    pub rollback: Law,
    /// It goes out in waves; to all at once if not said.
    pub rollout: Option<Rollout>,
}

/// A release that goes to some instances after the others.
#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Rollout {
    /// How many get it at a time.
    #[schemars(range(min = 1))]
    pub instances: u32,
    /// From one wave to the next.
    pub every: Span,
}

/// What people do, step by step.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Runbook {
    /// What calls for it.
    pub when: When,
    /// Who carries it out.
    pub by: PersonName,
    /// One after the other.
    pub steps: Vec<Step>,
}

/// What calls for a runbook. In its steps, `@lost` and `@back` are the place where it happened, and `@other` its partner.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["lost", "back"]))]
pub struct When {
    /// One of these services serves nobody.
    pub lost: Vec<ServiceName>,
    /// One of these services was lost, and works in full again.
    pub back: Vec<ServiceName>,
    /// For so long.
    #[serde(rename = "for")]
    pub lasts: Span,
}

/// An order, and what it takes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start"]))]
pub struct Step {
    #[serde(flatten)]
    pub orders: Orders,
    /// How long it takes.
    pub duration: Duration,
    /// Without this it is refused.
    pub requires: Conditions,
    /// With this it is left out.
    pub unless: Conditions,
    /// How often it works.
    pub success: Share,
    /// How often it is tried again.
    #[schemars(range(min = 0))]
    pub retries: u32,
    /// The order takes effect at once, and users have limited mode until the step is done.
    pub users_meanwhile: Option<Then>,
}

/// How long a step takes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "base"))]
pub struct Duration {
    /// However many users there are.
    pub base: Law,
    /// On top, for each 1,000 users of the service.
    pub per_1000_users: Span,
}

/// All of this must be so.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
pub struct Conditions {
    /// These services work, at least in limited mode.
    pub up: Vec<ServiceName>,
    /// These services work in full.
    pub full: Vec<ServiceName>,
    /// No other service needs these.
    pub nothing_needs: Vec<ServiceName>,
}

/// What people order, in a runbook or as an incident.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Orders {
    /// Another member is ordered to lead.
    pub fail_over: Vec<ServiceName>,
    /// The first member is ordered to lead again.
    pub fail_back: Vec<ServiceName>,
    /// The witness is taken out: the members' votes alone count.
    pub remove_witness: Vec<ServiceName>,
    /// Planned work begins.
    pub maintain: Vec<MaintenanceName>,
    /// A release goes out that turns out bad.
    pub release: Vec<ReleaseName>,
    /// Instances that wait for what they need to start do so without it.
    pub start: Vec<InstanceName>,
    /// Services that need one are told to need another one.
    pub repoint: Option<Repoint>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-any-of" = ["from", "undo"]))]
pub struct Repoint {
    /// Who needs this one.
    pub from: Option<ServiceName>,
    /// Needs this one from now on.
    pub to: Option<ServiceName>,
    /// Or takes back what this runbook has repointed.
    pub undo: Option<RunbookName>,
}
