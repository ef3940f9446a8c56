//! Scripted incidents.

use super::names::{InstanceName, LinkName, PlaceName, ServiceName};
use super::operations::Orders;
use crate::scenario::value::{Moment, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// What happens when.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["for"], "x-any-of" = ["crash", "kill", "outage", "cut", "corrupt", "fail_over", "fail_back", "remove_witness", "repoint", "maintain", "release", "start"]))]
pub struct Event {
    /// When: after the start, or a time of the week.
    pub at: Moment,
    /// For how long; until it is repaired if not said.
    #[serde(rename = "for")]
    pub lasts: Option<Span>,
    /// A server is lost, without a word.
    pub crash: Vec<InstanceName>,
    /// A process dies; its server lives.
    pub kill: Vec<InstanceName>,
    /// A place is lost.
    pub outage: Vec<PlaceName>,
    /// A link is cut.
    pub cut: Vec<LinkName>,
    /// Data turn bad, and so do their copies.
    pub corrupt: Vec<ServiceName>,
    #[serde(flatten)]
    pub orders: Orders,
}
