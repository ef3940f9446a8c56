//! The keys of `assume` that state one value for many entries, and the order of recovery.
//!
//! The structs only define the grammar: their values are copied into the entries before a scenario is deserialized.
#![allow(dead_code)]

use super::failover::Failback;
use hadr_core::value::{DataRate, Law, Span};
use schemars::JsonSchema;
use serde::Deserialize;

#[derive(JsonSchema)]
pub(crate) struct AssumeExtension {
    /// The order in which people fail over and restore the services of a tier. It takes the place of their order in
    /// the file. Default: `listed`.
    recovery_order: Option<RecoveryOrder>,
    /// Whether a team keeps a person free for each more urgent failover or restore that cannot begin yet, so that less
    /// urgent work never delays it. Work that can never begin keeps nobody. Default: `false`.
    reserve_people: Option<bool>,
    /// Defaults for the `data` of services.
    data: Option<AssumedData>,
    /// Defaults for the `backups` of services.
    backup: Option<AssumedBackup>,
    /// Defaults for the `restore` of services.
    restore: Option<AssumedRestore>,
    /// Defaults for each `failover` that names no product.
    failover: Option<AssumedFailover>,
    /// Defaults for user groups.
    users: Option<AssumedUsers>,
}

/// The order of the services within a tier.
#[derive(Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum RecoveryOrder {
    /// As in the file.
    Listed,
    /// The shortest RTO first, counting those of the services that need it; then as in the file.
    Rto,
    /// These services first; then as in the file.
    #[serde(rename = "$list")]
    First(Vec<String>),
}

/// Defaults for the `data` of services.
#[derive(JsonSchema)]
#[schemars(extend("x-positive" = ["throughput"]))]
struct AssumedData {
    /// How fast data is restored.
    throughput: Option<DataRate>,
}

/// Defaults for the `backups` of services.
#[derive(JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
struct AssumedBackup {
    /// The time between two backups.
    every: Option<Span>,
    /// Where backups are stored.
    #[schemars(rename = "in")]
    place: Option<String>,
}

/// Defaults for the `restore` of services.
#[derive(JsonSchema)]
struct AssumedRestore {
    /// The time to restore a backup, without copying its `data`.
    duration: Option<Law>,
}

/// Defaults for each `failover` that names no product.
#[derive(JsonSchema)]
struct AssumedFailover {
    /// Whether the first member becomes primary again.
    failback: Option<Failback>,
    /// The lag of asynchronous replication.
    lag: Option<Law>,
    /// The promotion time of a failover with `decided_by`.
    manual_promotion: Option<Law>,
    /// The promotion time of a failover without `decided_by`.
    automatic_promotion: Option<Law>,
    /// The witness of a failover without `decided_by` or `voters`: a service, or `managed`.
    witness: Option<String>,
}

/// Defaults for user groups.
#[derive(JsonSchema)]
struct AssumedUsers {
    /// The number of users in a group without a `rate`.
    #[schemars(range(min = 1))]
    count: Option<u32>,
}
