//! Sites, zones and links.

use super::failures::Rates;
use super::names::{Map, PlaceName};
use crate::scenario::value::{DataRate, Price, Span};
use schemars::JsonSchema;
use serde::Deserialize;

/// A site.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Place {
    /// Zones, rooms or racks of a site: their names, or how many there are.
    pub zones: Option<Zones>,
    /// How the site fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
    /// The fixed cost of the site, without its servers.
    pub cost: Option<Price>,
}

/// Names of zones, or how many: `3` makes `NAME-a` to `NAME-c`.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub enum Zones {
    #[serde(rename = "$number")]
    Count(#[schemars(range(min = 1))] u32),
    #[serde(rename = "$list")]
    Names(Vec<String>),
}

/// A link between two sites.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[schemars(extend("x-positive" = ["bandwidth"]))]
pub struct Link {
    /// The two ends.
    pub between: [PlaceName; 2],
    /// One way; adds to the lag of a copy or standby behind it.
    pub latency: Span,
    /// What it carries one way, shared by members that catch up over it; unlimited if not said.
    pub bandwidth: Option<DataRate>,
    /// Whether it carries what comes from beyond its ends.
    pub transit: bool,
    /// How the link fails, by name; `{}`: never.
    pub failures: Option<Map<Rates>>,
    /// The cost of the link.
    pub cost: Option<Price>,
}
