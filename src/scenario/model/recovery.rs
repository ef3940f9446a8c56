//! Replicas for disaster recovery, backups and restores.

use super::names::{PersonName, PlaceName, PromoterName};
use crate::scenario::value::{Law, Moment, Price, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// A copy of the data that never leads by itself.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Copy {
    /// Where it is; where its name says if not said, or at the only site.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
    /// How far it is behind.
    pub lag: Law,
    /// It has every change, and applies it so much later: until then bad data can be undone.
    pub delay: Span,
    /// Who has it lead when no member is left; or `nobody`.
    pub promoted_by: PromoterName,
    /// How long it takes to replace bad data by it; as the service's `restore` if not said.
    pub restore: Option<Law>,
}

/// Backups, one after the other. Each holds the data as they were when it began.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["every"]))]
pub struct Backup {
    /// From the beginning of one to that of the next.
    pub every: Span,
    /// When one of them begins; at any time if not said.
    pub at: Option<Moment>,
    /// How long it takes until one is complete.
    pub duration: Span,
    /// How long one is kept.
    pub keep: Span,
    /// The cost of making and storing these backups.
    pub cost: Option<Price>,
    /// Where they lie; where the data are if not said.
    #[serde(rename = "in")]
    pub place: Option<PlaceName>,
}

/// How bad data are found and replaced.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "duration"))]
pub struct Restore {
    /// Until then service goes on with them.
    pub noticed_after: Law,
    /// Who decides what to do.
    pub decided_by: PersonName,
    /// How long it takes to replace them.
    pub duration: Law,
}
