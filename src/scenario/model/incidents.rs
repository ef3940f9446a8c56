//! Scripted incidents.

use super::names::{AnyName, InstanceName, LinkName, PlaceName, ServiceName, TargetName};
use super::operations::Orders;
use hadr_core::value::{Factor, Moment, Span};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// One event of an incident.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["for"], "x-any-of" = ["crash", "kill", "outage", "destroy", "cut", "corrupt", "drain", "fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start", "demand"]))]
pub struct Event {
    /// The time since the start of the trial, or a time of the week. The default is the same for every event of a list.
    /// If the first event states none, the incident is judged at its worst start in the week.
    pub at: Moment,
    /// Whether it is the first event of its incident, and states no `at`.
    #[doc(hidden)]
    #[serde(skip_deserializing, skip_serializing_if = "std::ops::Not::not")]
    #[schemars(skip)]
    pub is_untimed: bool,
    /// The duration of the failure, the `drain` or the change in `demand`; not with `corrupt`. Without it, a crashed
    /// server with `failures: {}` is never repaired. Default: until the repair, and forever for `drain` and `demand`.
    #[serde(rename = "for")]
    pub lasts: Option<Span>,
    /// A server fails and stops responding. The name of a service means all its instances, except its `copies`.
    /// For a place it means `outage`, and for a link `cut`.
    pub crash: Vec<InstanceName>,
    /// Only the process dies, so its server refuses connections at once.
    pub kill: Vec<InstanceName>,
    /// A site or zone is down, and returns with its data. For a service it means `crash`, and for a link `cut`.
    pub outage: Vec<PlaceName>,
    /// A site, zone, instance or service is lost with its data and backups. It returns empty after `for`. A place takes
    /// precedence over a service of the same name.
    #[serde(default)]
    pub destroy: Vec<TargetName>,
    /// A link is cut.
    pub cut: Vec<LinkName>,
    /// The data of a service is corrupted, and replication spreads the corruption.
    pub corrupt: Vec<ServiceName>,
    /// A site or zone is evacuated until the end of `for`: its users, primaries and guests move elsewhere if they can.
    /// Nothing stops there, and no vote moves.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub drain: Vec<PlaceName>,
    /// Demand is multiplied by this factor, until the end of `for`.
    pub demand: Option<Factor>,
    /// The user groups whose `demand` changes. Default: all.
    #[serde(default)]
    pub of: Vec<AnyName>,
    /// With `false` on any of its events, the incident is only a question. It is simulated and shown, but no objective
    /// covers it without naming it, and no design is chosen by it. Default: `true`.
    pub judged: Option<bool>,
    /// The commands that are carried out at this time.
    #[serde(flatten)]
    pub orders: Orders,
}
