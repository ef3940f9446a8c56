//! Simulation settings.

use crate::scenario::value::{Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// How long and how often to simulate.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Study {
    /// Another seed, other draws.
    pub seed: u64,
    /// How losses and incidents are followed.
    pub incidents: Horizon,
    /// How an average year is estimated.
    pub year: Year,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["horizon"]))]
pub struct Horizon {
    /// How long an incident is followed; until all is calm if not said.
    pub horizon: Option<Span>,
    /// How many histories are drawn.
    #[schemars(range(min = 1))]
    pub trials: u32,
}

#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["horizon"]))]
pub struct Year {
    /// How long each history lasts.
    pub horizon: Span,
    /// How many histories; until the `precision` is reached if not said.
    #[schemars(range(min = 1))]
    pub trials: Option<u32>,
    /// Whether all parts are new at the beginning, or of all ages.
    pub start: Start,
    /// Target half-width of the 95 % confidence interval, relative to the estimate.
    pub precision: Share,
    /// How failures are sampled.
    #[serde(default)]
    pub sampling: Sampling,
}

/// `importance` forces rare failures and weights the result; `plain` is plain Monte Carlo; `auto` takes the faster one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, serde::Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Sampling {
    #[default]
    Auto,
    Importance,
    Plain,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Start {
    New,
    Settled,
}
