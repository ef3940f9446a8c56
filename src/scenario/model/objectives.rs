//! Objectives.

use super::names::AnyName;
use crate::scenario::value::{Hours, Share, Span, Until};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What must hold.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Objective {
    Rto(Rto),
    Rpo(Rpo),
    Availability(Availability),
    Utilization(Utilization),
}

/// The highest load of any server, as a share of its capacity.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["at_most", "confidence"]))]
#[non_exhaustive]
pub struct Utilization {
    /// The highest utilization before, during and after a failure.
    pub at_most: Share,
    /// Only for failures of this kind.
    pub after: Option<Kind>,
    /// Of this service or its members; by default, of all services with a capacity.
    pub of: Option<AnyName>,
    /// The share of each failure's trials in which it must hold.
    pub confidence: Share,
}

/// Recovery time objective: users are back within.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["confidence"]))]
pub struct Rto {
    /// The longest time without service.
    pub at_most: Span,
    /// Only after such a loss.
    pub after: Option<Kind>,
    /// Of these users, this feature or service; all if not said.
    pub of: Option<AnyName>,
    /// Whether limited service is enough.
    pub level: ServedAt,
    /// From when it counts.
    pub since: Since,
    /// Until when it counts.
    pub until: Until,
    /// In how many of the drawn histories of each loss it must hold.
    pub confidence: Share,
}

/// Recovery point objective: data lost at most.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_most", "x-positive" = ["confidence"]))]
pub struct Rpo {
    /// The longest time of which the data may be lost.
    pub at_most: Span,
    /// Only after such a loss.
    pub after: Option<Kind>,
    /// Of this service; all if not said.
    pub of: Option<AnyName>,
    /// In how many of the drawn histories of each loss it must hold.
    pub confidence: Share,
}

/// Share of the time.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "at_least"))]
pub struct Availability {
    /// The least share.
    pub at_least: Share,
    /// Of these users or this feature; all if not said.
    pub of: Option<AnyName>,
    /// Whether limited service is enough.
    pub level: ServedAt,
    /// When it counts; always if not said.
    pub hours: Option<Hours>,
    /// Whether what users go without for planned work counts.
    pub planned: Planned,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Planned {
    Counts,
    Excluded,
}

/// What kind of thing is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    Instance,
    Leader,
    Service,
    Zone,
    Site,
    Link,
    Data,
    Release,
    Failback,
    Incident,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum ServedAt {
    Full,
    Limited,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Since {
    Failure,
    Decision,
}
