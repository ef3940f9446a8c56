//! The terms of an availability that is agreed for each `window`.

use super::accepted::Accepted;
use hadr_core::value::{Money, Share};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["missed_at_most"]))]
pub struct AvailabilityExtension {
    /// The share of the windows that may miss the target, in clock time. It is then judged in place of the annual mean.
    pub missed_at_most: Option<Share>,
    /// What a window with a low availability costs. Only the lowest tier that applies is paid.
    #[serde(default)]
    pub credits: Vec<Credit>,
    /// The kinds of condition that are intended, and so are not listed with its verdict.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accepts: Vec<Accepted>,
}

/// One tier of the service credits of an agreement.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct Credit {
    /// The credit applies to a window whose availability is below this.
    pub below: Share,
    /// The amount for one such window and user group.
    pub cost: Money,
}

/// The terms of an agreement, as other crates name them. The name of the struct makes it extend `Availability`.
pub type ContractTerms = AvailabilityExtension;
