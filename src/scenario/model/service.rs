//! Services, their placement and their dependencies.

use super::detection::HealthCheck;
use super::failover::Failover;
use super::failures::{Rates, Repair};
use super::names::{Map, PlaceName, ServiceName};
use super::recovery::{Backup, Copy, Restore};
use crate::scenario::value::{Amount, Law, Load, Price, Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// A service: instances that do the same, or a group of other services.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["capacity_each", "sign_in_rate_each"], "x-like" = "services"))]
pub struct Service {
    /// Its instances go to these places, and to their zones, in turn.
    #[serde(rename = "in")]
    pub places: Vec<PlaceName>,
    /// A service of its own in each place. Spelled out: `web@lisbon` has `lisbon` alone here.
    pub in_each: Map<serde_json::Value>,
    /// Each instance runs on one of that service; on a server of its own if not said.
    pub runs_on: Option<ServiceName>,
    /// What ran on a lost instance starts on the others.
    pub reschedule: Option<Reschedule>,
    /// Made of other services, best first.
    pub members: Vec<ServiceName>,
    /// Instead of `members`: services that share the traffic by weight.
    #[serde(default)]
    pub split: Map<f64>,
    /// When a member passes part of its traffic to the next one.
    pub spill_over: Option<SpillOver>,
    /// How many.
    pub instances: Option<Instances>,
    /// With fewer instances, or members, nobody is served.
    #[schemars(range(min = 1))]
    pub min_available: u32,
    /// What one instance carries.
    pub capacity_each: Option<Amount>,
    /// Instead of `capacity_each`: the capacity of each instance in turn. Load is balanced by capacity.
    #[serde(default)]
    pub capacities: Vec<Amount>,
    /// Adds instances under load, and removes them again.
    pub autoscale: Option<Autoscale>,
    /// Sessions stay on their instance, and are not rebalanced when another one returns.
    #[serde(default)]
    pub sticky: bool,
    /// How fast one instance lets users back in, in users a second.
    pub sign_in_rate_each: Option<Amount>,
    /// What happens above the capacity.
    pub overload: Overload,
    /// Failed requests are tried so often again, on other instances.
    pub retries: u32,
    /// What each instance cannot work without.
    pub needs: Map<Need>,
    /// How callers learn that an instance is lost; none: each client finds out itself.
    pub health_check: Option<HealthCheck>,
    /// Whether the file states a health check: then callers find a new leader by it, too.
    #[serde(default)]
    #[schemars(skip)]
    pub health_check_is_stated: bool,
    /// One instance leads, another one takes over.
    pub failover: Option<Failover>,
    /// Copies of the data that never lead by themselves.
    pub copies: Map<Copy>,
    /// Copies that are made now and then.
    pub backups: Map<Backup>,
    /// How bad data are found and replaced.
    pub restore: Option<Restore>,
    /// Whether it holds data that a disaster can destroy; by default, if it has replication, backups or an RPO.
    pub stateful: Option<bool>,
    /// How one instance fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
    /// How often it does not start when it is called in.
    pub fails_to_start: Share,
    /// How long it takes until users who lack it report a hidden failure.
    pub reported_after: Option<Law>,
    /// Who repairs its instances, and with what.
    pub repair: Option<Repair>,
    /// A managed service of which only this share of the time is known.
    pub sla: Option<Share>,
    /// How long an instance takes to start.
    pub start: Option<Law>,
    /// The cost of one instance, and of each of its `copies`.
    pub cost_each: Option<Price>,
}

/// When a member passes part of its traffic to the next one.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum SpillOver {
    /// A member takes its healthy fraction times this factor, such as 1.4.
    Overprovisioning(f64),
    /// A member takes traffic up to this utilization of its healthy instances.
    Above(Share),
}

/// Target-tracking autoscaling. `instances` is the minimum.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["target", "scale_in_after"]))]
#[non_exhaustive]
pub struct Autoscale {
    /// The most instances, including failed ones.
    #[schemars(range(min = 1))]
    pub max: u32,
    /// Instances are added above this utilization.
    pub target: Share,
    /// The time to provision an instance.
    pub delay: Law,
    /// Surplus instances are removed after this time.
    pub scale_in_after: Span,
}

/// How many instances: a number, or one on each host.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Instances {
    #[serde(rename = "$number")]
    Count(#[schemars(range(min = 1))] u32),
    Each,
}

/// A scheduler that starts instances on other hosts, where theirs is lost.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-like" = "reschedule", "x-bare" = "like"))]
pub struct Reschedule {
    /// How long it takes until the loss of a host is noticed.
    pub noticed_after: Law,
    /// How long after that the host is given up.
    pub evict_after: Span,
    /// How long an instance takes to start, if it does not say so itself.
    pub start: Law,
    /// Without these nothing starts elsewhere.
    pub needs: Vec<ServiceName>,
}

/// What an instance does above its capacity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Overload {
    /// It serves all, and that is reported.
    Serve,
    /// Who is too many waits.
    Refuse,
    /// It fails, and its users go to the others.
    Crash,
}

/// How much somebody depends on a service.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Need {
    /// Needed to start, and not to go on.
    pub only: Option<Only>,
    /// Works without it for so long.
    pub tolerate: Span,
    /// Works without it in limited mode.
    pub then: Option<Then>,
    /// What users put on it, if it does not count them.
    pub load: Option<Load>,
}

/// When something is needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Only {
    Start,
}

/// What is left without a need.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Then {
    Limited,
}
