//! Partitioned data.

use crate::scenario::value::Span;
use schemars::JsonSchema;
use serde::Deserialize;

/// Databases of a cluster, or parts of a topic. They share the votes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "count"))]
pub struct Partitions {
    /// How many. A list says it for one member, for two, and so on; its last number also for more.
    #[schemars(inner(range(min = 1)))]
    pub count: Vec<u32>,
    /// How many members have a copy of each; all if not said.
    #[schemars(range(min = 1))]
    pub copies: Option<u32>,
    /// After so long another member gets the copy of one that is lost; never if not said.
    pub replaced_after: Option<Span>,
}
