//! Failure modes and their repair.

use super::names::{PersonName, SparesName};
use crate::scenario::value::{Law, Share, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// How often something fails, and for how long.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["mtbf", "tested", "fails"]))]
pub struct Rates {
    /// Mean time between failures; a plain time is the mean of an exponential law.
    pub mtbf: Option<Law>,
    /// Mean time to repair; a plain time is the mean of an exponential law.
    pub mttr: Option<Law>,
    /// The share of these failures that hits all instances of a service at once.
    pub beta: Option<Share>,
    /// So much of the work fails, and the instance looks healthy; it is lost if not said.
    pub fails: Option<Share>,
    /// Nobody sees it until the next test, or until users lack it.
    pub tested: Option<OrNever>,
    /// Who repairs it, and with what; as the service says if not said.
    pub repair: Option<Repair>,
}

/// A time, or `never`.
#[derive(Clone, Copy, Debug, PartialEq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum OrNever {
    #[serde(rename = "$text")]
    After(Span),
    Never,
}

/// What a repair may have to wait for.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-bare" = "by"))]
pub struct Repair {
    /// Who repairs it; always somebody if not said.
    pub by: Vec<PersonName>,
    /// The parts that it takes; none if not said.
    pub spares: Option<SparesName>,
    /// A lower number goes first, and interrupts others.
    #[schemars(range(min = 0))]
    pub priority: Option<u32>,
}

/// Parts on the shelf.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Spares {
    /// How many there are.
    #[schemars(range(min = 0))]
    pub count: u32,
    /// How long it takes until another one comes for one that has failed.
    pub turnaround: Law,
}
