//! User groups, their demand and their routing.

use super::detection::HealthCheck;
use super::names::{FeatureName, Map, PersonName, PlaceName, ServiceName};
use super::service::Need;
use crate::scenario::value::{Amount, Hours, Law, Price, Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// What a client does when its instance does not answer.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Client {
    /// How long it waits for an answer.
    pub timeout: Span,
    /// How long it then waits before it tries another instance.
    pub retry: Law,
}

/// People or programs of one kind.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["rate"], "x-like" = "users", "x-any-of" = ["count", "rate"]))]
pub struct Users {
    /// How many they are.
    #[schemars(range(min = 1))]
    pub count: Option<u32>,
    /// Or how much they ask.
    pub rate: Option<Amount>,
    /// The share of requests that writes.
    pub writes: Share,
    /// The service they enter.
    pub enter: ServiceName,
    /// Instead of `enter`: services that share these users by weight.
    #[serde(default)]
    pub split: Map<f64>,
    /// How demand varies over the day and week; constant by default.
    pub demand: Option<Demand>,
    /// Where they go when it fails, in order.
    pub fallback: Vec<ServiceName>,
    /// How they get to the other one.
    pub via: Via,
    /// The place they sit in; none: they reach every place.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
    /// What they pass on the way.
    pub needs: Map<Need>,
    /// What they use; none: all features.
    pub features: Option<Vec<FeatureName>>,
    /// The cost of downtime while all of these users are affected.
    pub downtime_cost: Option<Price>,
}

/// Demand by time of day and week, relative to the peak that `count` or `rate` states.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct Demand {
    /// The level outside all periods.
    pub base: Share,
    /// Where periods overlap, the later one applies.
    pub periods: Vec<Period>,
}

/// Recurring hours with their own level of demand.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "hours"))]
#[non_exhaustive]
pub struct Period {
    /// When it applies.
    pub hours: Hours,
    /// Demand relative to the peak.
    pub level: Share,
}

/// How users come to another entry.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Via {
    Dns(Dns),
    LoadBalancer(LoadBalancer),
    /// Each client tries the next one itself.
    Client,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Dns {
    /// How long a record is kept: users move evenly over this time.
    pub ttl: Span,
    /// How it is noticed that an entry is lost.
    pub health_check: HealthCheck,
    /// Or who notices that, and changes the record by hand.
    pub decided_by: Option<PersonName>,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct LoadBalancer {
    /// How it is noticed that an entry is lost.
    pub health_check: HealthCheck,
}

/// Something that users do.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Feature {
    /// What it needs where its users are served.
    pub needs: Map<Need>,
    /// Whether it works in limited mode.
    pub works_in_limited_mode: bool,
}
