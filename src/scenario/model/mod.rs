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
pub mod contract;
mod data_loss;
mod detection;
pub(super) mod extension;
mod failover;
mod failures;
mod getters;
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
pub(crate) mod shared;
pub(crate) mod size;
pub(crate) mod stated;
mod study;
mod users;

pub use accepted::Accepted;
pub use backlog::{Backlog, BacklogDelay};
pub use data_loss::{Corruption, DataLossCost, LossLimit, Lost, TotalLoss, WriteLoss};
pub use detection::*;
use extension::{FileOrder, ScenarioExtension};
pub use failover::*;
pub use failures::*;
use hadr_core::value::Law;
pub use ignored::{Ignored, Owner};
pub use incidents::*;
pub use names::*;
pub use objectives::*;
pub use operations::*;
pub use placement::*;
pub use places::*;
pub use recovery::*;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
pub use service::*;
pub use size::Data;
pub use stated::ON_CALL;
use std::collections::BTreeSet;
pub use study::*;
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
    /// The order of declaration, which breaks ties, and the values of keys that have no public field.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub order: FileOrder,
    /// Services whose data only another design of the same file replicates or backs up.
    #[serde(skip_deserializing)]
    #[schemars(skip)]
    pub unprotected: BTreeSet<String>,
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
}

impl Scenario {
    /// The keys that the released types have no field for.
    pub(crate) fn extension(&self) -> &ScenarioExtension {
        self.order.extension()
    }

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

    /// As if the service stated `health_check.deep: false`.
    #[doc(hidden)]
    pub fn make_check_shallow(&mut self, service: &str) {
        self.order.make_check_shallow(service);
    }

    /// The objectives that limit the frequency of data loss, which `objectives` cannot hold.
    #[doc(hidden)]
    pub fn loss_limits(&self) -> impl Iterator<Item = (&String, LossLimit<'_>)> {
        self.extension().objectives.iter().filter_map(|(name, objective)| Some((name, objective.loss_limit()?)))
    }

    /// The names under `of` in one of `objectives`.
    #[doc(hidden)]
    pub fn subjects_of(&self, objective: &str) -> Vec<&str> {
        let first = self.objectives.get(objective).and_then(Objective::of);
        match self.extension().objectives.get(objective).map(|extended| &extended.services) {
            // A caller that changes the public field replaces the whole list.
            Some(list) if list.first().map(String::as_str) == first => list.iter().map(String::as_str).collect(),
            _ => Vec::from_iter(first),
        }
    }

    #[doc(hidden)]
    pub fn has_objectives(&self) -> bool {
        !self.objectives.is_empty() || self.loss_limits().next().is_some() || self.delay_objectives().next().is_some()
    }

    /// Whether the annual estimate judges some objective.
    #[doc(hidden)]
    pub fn has_annual_objectives(&self) -> bool {
        self.objectives.values().any(|objective| matches!(objective, Objective::Availability(_)))
            || self.loss_limits().next().is_some()
    }

    /// Keeps the objectives of any kind whose name and `of` pass a test.
    #[doc(hidden)]
    pub fn retain_objectives(&mut self, is_kept: impl Fn(&str, Option<&str>) -> bool) {
        let extension = self.order.extension();
        self.objectives.retain(|name, objective| {
            let mut listed = extension.objectives.get(name).into_iter().flat_map(|extended| &extended.services);
            is_kept(name, objective.of()) && listed.all(|service| is_kept(name, Some(service)))
        });
        self.order.retain_newer_kinds(is_kept);
    }

    /// Lets an RTO or an RPO judge only one of its services.
    #[doc(hidden)]
    pub fn narrow_objective(&mut self, objective: &str, service: &str) {
        if let Some(Objective::Rto(Rto { of, .. }) | Objective::Rpo(Rpo { of, .. })) =
            self.objectives.get_mut(objective)
        {
            *of = Some(AnyName(service.into()));
            self.order.clear_subjects(objective);
        }
    }

    /// Replaces all objectives by those of another scenario.
    #[doc(hidden)]
    pub fn adopt_objectives(&mut self, other: &Self) {
        self.objectives.clone_from(&other.objectives);
        self.order.adopt_objectives(&other.order);
    }

    /// Completes the copy of an objective in `objectives`, whose type cannot hold the names of failures.
    #[doc(hidden)]
    pub fn copy_selectors(&mut self, from: &str, to: &str) {
        self.order.copy_selectors(from, to);
    }

    /// Puts the members that `split` implies into file order.
    pub(super) fn order_split_members(&mut self) {
        for (name, service) in self.services.iter_mut().filter(|(_, service)| !service.split.is_empty()) {
            let members = self.order.sorted(&["services", name, "split"], &service.split);
            service.members = members.into_iter().map(|(member, _)| ServiceName(member.clone())).collect();
        }
    }

    /// The `copies` of a service in file order, which is also the order of their instances.
    #[doc(hidden)]
    pub fn copies<'s>(&'s self, service: &str) -> impl Iterator<Item = (&'s String, &'s Copy)> + use<'s> {
        let sorted =
            self.services.get(service).map(|spec| self.order.sorted(&["services", service, "copies"], &spec.copies));
        sorted.into_iter().flatten()
    }
}
