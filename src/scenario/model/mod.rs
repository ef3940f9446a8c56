//! The types of the scenario language. They define the file format, the JSON Schema and the Rust API, and their doc
//! comments are the descriptions in the schema and in `docs/reference`. A comment ends with "Default: ..." if the
//! default is not in `defaults.yaml`, or with "Required." if the type does not show that.
//!
//! Short forms, `like`, `in_each`, product profiles and defaults are expanded before these types are deserialized, so a
//! field with a default always has a value. Times are in seconds, and shares are fractions from 0 to 1.
//!
//! May use `syntax`.

mod accepted;
mod backlog;
mod data_loss;
mod detection;
mod doubt;
mod failover;
mod failures;
mod ignored;
mod incidents;
mod names;
mod objectives;
mod operations;
pub(crate) mod order;
mod placement;
mod places;
mod recovery;
pub mod serialize;
mod service;
mod shared;
pub(crate) mod size;
pub(crate) mod stated;
mod study;
mod traits;
mod users;

pub use accepted::Accepted;
pub use backlog::Backlog;
pub use data_loss::{Corruption, DataLossCost, LossLimit, Lost, TotalLoss, WriteLoss};
pub use detection::*;
pub use doubt::{Doubt, Doubted};
pub use failover::*;
pub use failures::*;
use hadr_core::value::{Law, WorkWindow};
pub use ignored::{Blocked, Ignored, Owner};
pub use incidents::*;
pub use names::*;
pub use objectives::*;
pub use operations::*;
use order::FileOrder;
pub use placement::*;
pub use places::*;
pub use recovery::*;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
pub use service::*;
pub use shared::*;
pub use size::Data;
use stated::Derived;
pub use stated::ON_CALL;
use std::collections::BTreeSet;
pub use study::*;
pub use traits::ProductTraits;
pub use users::*;

/// A topology: its sites, services and users, and the objectives that it must meet.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Scenario {
    /// The language version: 1.
    pub hadr: u32,
    /// The title of the report. Default: the file name.
    pub title: Option<String>,
    /// The question that the scenario answers.
    pub question: Option<String>,
    /// The sources of the input values, which the report lists with `--full`.
    pub sources: Vec<String>,
    /// Overrides of the built-in defaults.
    pub assume: Assume,
    /// Sites, with their zones, rooms or racks. A list of names declares sites without zones. Default: one site.
    pub places: Map<Place>,
    /// Network links between sites. A site that no link names has an implied link to every other site.
    pub links: Map<Link>,
    /// Services, their placement and their dependencies.
    pub services: Map<Service>,
    /// User groups and their demand.
    pub users: Map<Users>,
    /// Features whose availability is reported separately.
    pub features: Map<Feature>,
    /// Operators and their response times. The person `on-call` always exists; declare it to change its times.
    pub people: Map<Person>,
    /// Manual procedures that follow a failure or a recovery.
    pub runbooks: Map<Runbook>,
    /// Spare parts that repairs consume.
    pub spares: Map<Spares>,
    /// Rolling maintenance of one or more services.
    pub maintenance: Map<Maintenance>,
    /// Faulty deployments. Each is a gray failure of the instances that have it, until it is rolled back.
    pub bad_releases: Map<BadRelease>,
    /// Scripted incidents, in addition to the single failures that are always simulated. Each is one event, or a list
    /// of them.
    pub incidents: Map<Vec<Event>>,
    /// Targets for recovery time, data loss, availability and utilization.
    pub objectives: Map<Objective>,
    /// Simulation settings.
    pub study: Study,
    /// The open questions on the cells of a list of applications, each under its text. Remove one once it is checked.
    #[serde(default)]
    pub doubts: Map<Doubt>,
    /// What an import has not read, by its kind. Its `columns` and `sheets` are one question on every pass, until you
    /// remove them. While it has `proposed` or `asked` columns, no application passes or fails. `confirm` has the code
    /// that confirms the proposed ones.
    #[serde(default)]
    pub unread: Map<Vec<String>>,
    /// The `count` of each place that has one. `places` has its numbered sites instead.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub place_counts: Map<u32>,
    /// The order of declaration, which breaks ties.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub order: FileOrder,
    /// Services whose data only another design of the same file replicates or backs up.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub unprotected: BTreeSet<String>,
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub(crate) derived: Derived,
}

/// Defaults for components that do not state their own values.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct Assume {
    /// Failure and repair times of a server.
    pub server: Rates,
    /// Failure and repair times of a zone, room or rack.
    pub zone: Rates,
    /// Failure and repair times of a site.
    pub site: Rates,
    /// Failure and repair times of a link.
    pub link: Rates,
    /// The outage duration of a managed service with an `sla`. It fails so often that the SLA is just met.
    pub sla: Rates,
    /// The people and spare parts for services that state no `repair`.
    pub repair: Option<Repair>,
    /// The least time to promote a replica listed under `copies`. In another site, `failover.promotion.cross_site`
    /// replaces it, even that of a profile.
    pub promotion: Law,
    /// The health check of services that state none. Default: the times of `kubernetes`.
    pub health_check: Option<HealthCheck>,
    /// Client-side failover, used where there is no health check.
    pub client: Client,
    /// Whether a team keeps a person free for each more urgent failover or restore that cannot begin yet, so that less
    /// urgent work never delays it. Work that can never begin keeps nobody. Default: `false`.
    #[serde(default)]
    pub reserve_people: bool,
    // The keys below take effect in `order` and in the entries, so a digest has them already.
    /// The order in which people fail over and restore the services of a tier. It takes the place of their order in
    /// the file. Default: `listed`.
    #[serde(skip_serializing)]
    pub recovery_order: Option<RecoveryOrder>,
    /// Defaults for the `data` of services.
    #[serde(skip_serializing)]
    pub data: Option<AssumedData>,
    /// Defaults for the `backups` of services.
    #[serde(skip_serializing)]
    pub backup: Option<AssumedBackup>,
    /// Defaults for the `restore` of services.
    #[serde(skip_serializing)]
    pub restore: Option<AssumedRestore>,
    /// Defaults for each `failover` that names no product.
    #[serde(skip_serializing)]
    pub failover: Option<AssumedFailover>,
    /// Defaults for user groups.
    #[serde(skip_serializing)]
    pub users: Option<AssumedUsers>,
}

impl Scenario {
    /// Whether some service refuses users, crashes or collapses above its capacity.
    #[doc(hidden)]
    pub fn has_overload_limits(&self) -> bool {
        self.services.values().any(|service| !service.serves_overload())
    }

    /// Makes every service serve all users, even above its capacity.
    #[doc(hidden)]
    pub fn serve_all_users(&mut self) {
        for service in self.services.values_mut() {
            service.overload = Overload::Serve;
            service.collapses = false;
        }
    }

    /// Returns the name and the `title` of each service that has one.
    #[doc(hidden)]
    pub fn service_titles(&self) -> impl Iterator<Item = (&str, &str)> {
        self.services.iter().filter_map(|(name, service)| Some((name.as_str(), service.title.as_deref()?)))
    }

    /// Returns the work windows of all runbooks and automatic failbacks.
    #[doc(hidden)]
    pub fn recovery_windows(&self) -> impl Iterator<Item = WorkWindow> {
        let failbacks = self.services.values().filter_map(|service| service.failover.as_ref()?.failback_at);
        self.runbooks.values().filter_map(|runbook| runbook.at).chain(failbacks)
    }

    /// Whether objectives cover an incident by default. They do unless one of its events has `judged: false`.
    pub fn is_judged(&self, incident: &str) -> bool {
        self.incidents.get(incident).into_iter().flatten().all(|event| event.judged != Some(false))
    }

    /// Whether objectives cover an outage of the only site. They do if the design is compared with another design whose
    /// objectives cover the outages of its sites.
    #[doc(hidden)]
    pub fn covers_only_site(&self) -> bool {
        self.derived.covers_only_site
    }

    /// Returns the name and the title of each site. A site without a `title` has its name as its title.
    #[doc(hidden)]
    pub fn site_titles(&self) -> impl Iterator<Item = (&str, &str)> {
        self.places.iter().map(|(name, place)| (name.as_str(), place.title.as_deref().unwrap_or(name)))
    }

    /// Whether the annual estimate judges some objective.
    #[doc(hidden)]
    pub fn has_annual_objectives(&self) -> bool {
        self.objectives.values().any(Objective::is_annual)
    }

    /// Puts the members that `split` implies into file order.
    pub(super) fn order_split_members(&mut self) {
        for (name, service) in self.services.iter_mut().filter(|(_, service)| !service.split.is_empty()) {
            let members = self.order.sorted(&["services", name, "split"], &service.split);
            service.members = members.into_iter().map(|(member, _)| ServiceName(member.clone())).collect();
        }
    }

    /// Returns the `copies` of a service in file order, which is also the order of their instances.
    #[doc(hidden)]
    pub fn copies<'s>(&'s self, service: &str) -> impl Iterator<Item = (&'s String, &'s Copy)> + use<'s> {
        let sorted =
            self.services.get(service).map(|spec| self.order.sorted(&["services", service, "copies"], &spec.copies));
        sorted.into_iter().flatten()
    }
}
