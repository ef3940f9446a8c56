//! The size of a service's data, and how fast it is copied.

use hadr_core::value::{DataRate, DataSize, Growth};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The size of the data, from which the time of a restore and of a rebuild follows.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "size", "x-positive" = ["size", "throughput", "rebuild_throughput", "write_rate"]))]
#[non_exhaustive]
pub struct Data {
    /// The size of one complete copy.
    pub size: DataSize,
    /// How fast it is restored, or copied to an empty server.
    pub throughput: DataRate,
    /// How fast it is copied to an empty server; by default, `throughput`.
    pub rebuild_throughput: Option<DataRate>,
    /// The growth of the size per year; by default, that of the study, or else of the fastest user group.
    pub growth: Option<Growth>,
    /// The write volume at the usual peak, for log backups and replication, also without a `failover`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub write_rate: Option<DataRate>,
}

impl Data {
    /// In bytes per second.
    #[doc(hidden)]
    pub fn rebuild_rate(&self) -> f64 {
        self.rebuild_throughput.unwrap_or(self.throughput).0
    }
}
