//! What an objective leaves out by definition.

use serde::{Deserialize, Serialize};

/// What the note `out_of_scope` says that an objective leaves out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Excluded {
    /// The time in which users lack a feature.
    Features,
    /// The time in which users have degraded service.
    FullService,
    /// The failures with a common cause.
    CommonCause,
    /// The availability of other features than its own.
    OtherFeatures,
    /// The outage of the only site.
    OnlySite,
    /// The incidents that begin outside its `hours`.
    OutsideHours,
}
