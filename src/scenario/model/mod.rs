//! The language: each type is its place in the file, its schema and its API.
//!
//! What is read is spelled out in full before it gets here: short forms, `like`, `in_each`, products and defaults
//! (see `lay`), so a field that has a default always has a value. Times are in seconds, shares from 0 to 1.

mod detection;
mod failover;
mod failures;
mod incidents;
mod names;
mod objectives;
mod operations;
mod partitions;
mod placement;
mod places;
mod recovery;
mod service;
mod study;
mod users;

use crate::scenario::order::FileOrder;
use crate::scenario::value::Law;
pub use detection::*;
pub use failover::*;
pub use failures::*;
pub use incidents::*;
pub use names::*;
pub use objectives::*;
pub use operations::*;
pub use partitions::*;
pub use placement::*;
pub use places::*;
pub use recovery::*;
use schemars::JsonSchema;
use serde::Deserialize;
pub use service::*;
pub use study::*;
pub use users::*;

/// A scenario says where things stand, what runs there and who uses it.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Scenario {
    /// The version of the language: 1.
    pub hadr: u32,
    /// What the scenario is about; the report begins with it.
    pub title: Option<String>,
    /// What the scenario asks.
    pub question: Option<String>,
    /// Where the figures come from, for the report.
    pub sources: Vec<String>,
    /// This file's own defaults.
    pub assume: Assume,
    /// Sites, with their zones, rooms or racks.
    pub places: Map<Place>,
    /// What joins two sites.
    pub links: Map<Link>,
    /// What runs there.
    pub services: Map<Service>,
    /// Who uses it.
    pub users: Map<Users>,
    /// What users do with it.
    pub features: Map<Feature>,
    /// Who notices, decides and acts.
    pub people: Map<Person>,
    /// What they do, step by step, when something is lost or back.
    pub runbooks: Map<Runbook>,
    /// Parts on the shelf, which repairs take.
    pub spares: Map<Spares>,
    /// Planned work.
    pub maintenance: Map<Maintenance>,
    /// Releases that turn out bad.
    pub bad_releases: Map<BadRelease>,
    /// What happens besides the losses that are always played.
    pub incidents: Map<Vec<Event>>,
    /// What must hold.
    pub objectives: Map<Objective>,
    /// How long and how often to simulate.
    pub study: Study,
    /// The order of declaration, which breaks ties.
    #[serde(skip)]
    pub order: FileOrder,
}

/// Defaults: what is taken where the file says nothing.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
pub struct Assume {
    /// Each instance stands on a server of its own.
    pub server: Rates,
    /// A zone, room or rack as a whole.
    pub zone: Rates,
    /// A site as a whole.
    pub site: Rates,
    /// A link between two sites.
    pub link: Rates,
    /// How long a managed service is out of which only the `sla` is known.
    pub sla: Rates,
    /// Who repairs instances, of services that do not say it.
    pub repair: Option<Repair>,
    /// How long it takes to make a copy lead.
    pub promotion: Law,
    /// How callers learn that an instance is lost, of services that do not say it.
    pub health_check: Option<HealthCheck>,
    /// How clients find another instance where no health check does it for them.
    pub client: Client,
}
