//! Holds every other design of a study to what the baseline has to achieve.
//!
//! A *rival* design must not win a comparison by solving an easier problem. So this file finds what a rival *leaves
//! out*, such as users, failures or costs that the baseline has. It also finds the *hazards*, which are kinds of
//! failure that harm data, that only some of the designs are exposed to.
//!
//! Objectives are not compared option by option. A rival whose objectives differ in any way is simulated again with the
//! objectives of the baseline.

use hadr_core::checkpoint::digest_of;
use hadr_results::objective::note::Narrowed;
use hadr_results::report::standing::LeftOut;
use hadr_results::{Kind, Report, Verdict};
use hadr_scenario::model::{DataLossCost, Map, Objective, Users};
use hadr_scenario::query::selector::Target;
use hadr_scenario::{Design, Scenario, without_place};
use hadr_sim::system::{Component, System};
use hadr_study::objective::{CompiledObjective, Hazard};
use hadr_study::{Failures, Judge, Scope, Screen, Sections, Times};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

/// The relative difference between two totals of demand that is only a rounding error.
const ROUNDING: f64 = 1e-9;

/// The design with which the others are compared, and what it has to withstand.
pub(crate) struct Baseline {
    design: Design,
    system: System,
    /// The hazards of the baseline, and those of every rival.
    hazards: BTreeSet<Hazard>,
    /// The baseline's own [`omissions`]. Finding them takes a run, so that is done only once a rival has omissions.
    omissions: OnceLock<Vec<UncoveredFailure>>,
}

impl Baseline {
    pub fn new(design: &Design) -> Self {
        let system = System::new(&design.scenario);
        let hazards = Hazard::all(&design.scenario, &system);
        let mut design = design.clone();
        design.guesses.clear();
        Self { design, system, hazards, omissions: OnceLock::new() }
    }

    /// Adds the hazards of a rival to those that every design is expected to face.
    pub fn add_rival(&mut self, rival: &Scenario) {
        if rival.needs_restores() {
            self.hazards.extend(Hazard::all(rival, &System::new(rival)));
        }
    }

    /// Returns the kinds of failure that harm data in other designs but not in this scenario, and by which this
    /// scenario could miss an objective.
    pub fn missing_hazards(&self, scenario: &Scenario) -> BTreeSet<Kind> {
        Hazard::missing(&self.hazards, scenario)
    }

    /// Returns a copy of a design with the objectives of the baseline, except those on a subject that the design lacks.
    /// Returns `None` if the design's own objectives already ask the same.
    pub fn imposed_on(&self, design: &Design) -> Option<Design> {
        if self.is_enforced_by(&design.scenario) {
            return None;
        }
        let mut imposed = design.clone();
        for scenario in std::iter::once(&mut imposed.scenario).chain(&mut imposed.guesses) {
            scenario.objectives.clone_from(&self.design.scenario.objectives);
            // A shorter horizon can end a trial before users are affected, or before components age.
            scenario.study.incidents.horizon = self.design.scenario.study.incidents.horizon;
            scenario.study.year.horizon = self.design.scenario.study.year.horizon;
            scenario.study.year.start = self.design.scenario.study.year.start;
            let is_known = |name: &str| has_subject(&design.scenario, name);
            scenario.objectives.retain(|_, objective| objective.subjects().into_iter().all(is_known));
        }
        Some(imposed)
    }

    /// Returns a verdict for each objective of the baseline. It is taken from `judged`, or is untested if `judged` has
    /// none.
    pub fn verdicts(&self, judged: &[Verdict]) -> Vec<Verdict> {
        let verdict = |objective: &CompiledObjective| {
            judged.iter().find(|verdict| verdict.name == objective.name).map_or(objective.untested(), Verdict::brief)
        };
        CompiledObjective::all(&self.design.scenario, &self.system).iter().map(verdict).collect()
    }

    /// Returns what the baseline has to serve or to withstand, and another scenario does not.
    pub fn left_out_of(&self, other: &Scenario) -> Vec<LeftOut> {
        let baseline = &self.design.scenario;
        let system = System::new(other);
        let mut left_out = self.reduced_demand(other, &system);
        left_out.extend(self.reduced_costs(other));
        left_out.extend(missing(&baseline.features, &other.features).map(|name| LeftOut::Feature { name }));
        left_out.extend(self.missing_failures(other));
        left_out.extend(self.missing_modes(other, &system));
        left_out.extend(missing(&baseline.bad_releases, &other.bad_releases).map(|name| LeftOut::BadRelease { name }));
        left_out.extend(missing(&baseline.maintenance, &other.maintenance).map(|name| LeftOut::Maintenance { name }));
        left_out
    }

    /// Returns the user groups that another scenario lacks, or gives fewer users or another demand profile. Users who
    /// have only gone to a similar group are not missing, unless their own group is gone with its price for downtime.
    fn reduced_demand(&self, other: &Scenario, system: &System) -> Vec<LeftOut> {
        let baseline = &self.design.scenario;
        let totals = demand_by_usage(baseline, &self.system);
        let other_totals = demand_by_usage(other, system);
        let mut left_out = Vec::new();
        for users in &self.system.user_groups {
            let name = users.name.clone();
            let original = baseline.users.get(&name);
            let is_total_lower = original.map(usage).is_none_or(|usage| {
                other_totals.get(&usage).is_none_or(|total| *total < totals[&usage] * (1.0 - ROUNDING))
            });
            let has_price = original.is_some_and(|group| group.downtime_cost.is_some());
            let profile = |scenario: &Scenario| scenario.users.get(&users.name).map(|group| digest_of(&group.demand));
            let has_other_profile = |demand: &Option<_>| demand.is_some() && profile(baseline) != profile(other);
            match system.user_groups.iter().find(|same| same.name == name).zip(other.users.get(&name)) {
                None if has_price || is_total_lower => left_out.push(LeftOut::Users { name }),
                Some((same, stated))
                    if (same.count < users.count && is_total_lower) || has_other_profile(&stated.demand) =>
                {
                    left_out.push(LeftOut::Demand { name })
                }
                _ => {}
            }
        }
        left_out
    }

    /// Returns the costs of downtime and data loss that another scenario lowers, and the credits that it changes.
    fn reduced_costs(&self, other: &Scenario) -> Vec<LeftOut> {
        let baseline = &self.design.scenario;
        let mut left_out = Vec::new();
        let price = |scenario: &Scenario, name: &str| {
            scenario.users.get(name).map(|users| users.downtime_cost.as_ref().map_or(0.0, |price| price.per_year))
        };
        for name in baseline.users.keys() {
            if price(other, name).is_some_and(|other_price| Some(other_price) < price(baseline, name)) {
                left_out.push(LeftOut::DowntimeCost { name: name.clone() });
            }
        }
        for (name, service) in &baseline.services {
            let Some(kept) = other.services.get(name) else { continue };
            let [before, now] =
                [service, kept].map(|service| service.data_loss_cost.as_ref().map_or([0.0; 3], DataLossCost::amounts));
            if now.iter().zip(&before).any(|(now, before)| now < before) {
                left_out.push(LeftOut::DataLossCost { name: name.clone() });
            }
        }
        for (name, objective) in &baseline.objectives {
            let credits = objective.credits();
            if !credits.is_empty() && other.objectives.get(name).map(Objective::credits) != Some(credits) {
                left_out.push(LeftOut::Credits { name: name.clone() });
            }
        }
        left_out
    }

    /// Returns the incidents that another scenario lacks or changes, and the named failures that it cannot have.
    fn missing_failures(&self, other: &Scenario) -> Vec<LeftOut> {
        let baseline = &self.design.scenario;
        let mut left_out = Vec::new();
        for (name, events) in &baseline.incidents {
            let name = name.clone();
            match other.incidents.get(&name) {
                None => left_out.push(LeftOut::Incident { name }),
                Some(same) if digest_of(same) != digest_of(events) => {
                    left_out.push(LeftOut::IncidentEvents { name });
                }
                Some(_) => {}
            }
        }
        for named in baseline.named_failures() {
            // An incident that is missing has been listed above.
            let is_component = named.targets.iter().any(|target| !matches!(target, Target::Incident(_)));
            let failure = LeftOut::Failure { name: named.text.clone() };
            if is_component && !other.has_failure(&named.text) && !left_out.contains(&failure) {
                left_out.push(failure);
            }
        }
        left_out
    }

    /// Returns the failures that another design escapes, given its `report`.
    ///
    /// An objective may name the failures that it covers. A design can then pass by trading them for others, as by
    /// moving to another site. A failure counts as escaped if it exceeds the limit of an objective that passes without
    /// covering it, unless the same is true of the baseline.
    pub fn escaped_in(&self, report: &Report, judge: &Judge) -> Vec<LeftOut> {
        let measure = || {
            let scope = Scope::of_failures(Failures::Listed);
            omissions(judge.screen(&self.design, &scope, Sections::VERDICTS, &Screen::new(Times::Mean)).figures())
        };
        let mut escaped = omissions(report);
        escaped.retain(|omission| !self.omissions.get_or_init(measure).contains(omission));
        escaped.into_iter().map(|omission| LeftOut::Failure { name: omission.failure }).collect()
    }

    /// Returns whether another scenario has all objectives of the baseline unchanged, and has no further objective that
    /// could weaken them. A further utilization objective, for example, could lift the limit of 100% from a pool that
    /// the baseline does not cover.
    fn is_enforced_by(&self, other: &Scenario) -> bool {
        let baseline = &self.design.scenario;
        let is_same = |(name, objective)| other.objectives.get(name).map(digest_of) == Some(digest_of(objective));
        let mut further = other.objectives.iter().filter(|(name, _)| !baseline.objectives.contains_key(*name));
        let periods =
            |Scenario { study, .. }: &Scenario| (study.incidents.horizon, study.year.horizon, study.year.start);
        // A further RPO could raise the size from which a loss of writes counts.
        let limits_losses = baseline.objectives.values().any(|objective| objective.loss_limit().is_some());
        let lifts_limit = |objective: &Objective| match objective {
            Objective::Utilization(_) | Objective::Delay(_) => true,
            // A further limit on losses changes the precision of the annual estimate.
            Objective::TotalLoss(_) | Objective::WriteLoss(_) => true,
            Objective::Rpo(_) => limits_losses,
            Objective::Availability(availability) => availability.is_contract(),
            Objective::Rto(_) | Objective::CommitDelay(_) => false,
        };
        baseline.objectives.iter().all(is_same)
            && periods(baseline) == periods(other)
            && !further.any(|(_, objective)| lifts_limit(objective))
    }

    /// Returns the failure modes that another scenario removes from a component which it keeps. A component that only
    /// the baseline has takes its failure modes with it, which is a matter of design.
    fn missing_modes(&self, other: &Scenario, system: &System) -> Vec<LeftOut> {
        let others = failure_modes(other, system);
        let mut left_out = Vec::new();
        for (owner, modes) in failure_modes(&self.design.scenario, &self.system) {
            let Some(kept) = others.get(&owner) else { continue };
            for &name in modes.difference(kept) {
                left_out.push(LeftOut::FailureMode { name: name.into(), of: owner.name().into() });
            }
        }
        left_out
    }
}

/// A failure that exceeds the limit of an objective, which passes only because it does not cover that failure.
#[derive(PartialEq)]
pub(crate) struct UncoveredFailure {
    objective: String,
    pub failure: String,
}

/// Returns the failures that the passes of a report omit, although they are above the limit.
pub(crate) fn omissions(report: &Report) -> Vec<UncoveredFailure> {
    let mut omissions = Vec::new();
    for verdict in &report.objectives {
        for Narrowed { above_limit, .. } in verdict.read_notes() {
            omissions.extend(
                above_limit.into_iter().map(|failure| UncoveredFailure { objective: verdict.name.clone(), failure }),
            );
        }
    }
    omissions
}

/// A component of a scenario that has failure modes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Owner<'a> {
    Service(&'a str),
    Place(&'a str),
    Link(&'a str),
}

impl<'a> Owner<'a> {
    fn name(self) -> &'a str {
        let (Self::Service(name) | Self::Place(name) | Self::Link(name)) = self;
        name
    }
}

/// Returns the names of the failure modes of each place, each link, and each service with instances. The modes of a
/// service include its service-wide outages and its corruptions.
fn failure_modes<'a>(scenario: &'a Scenario, system: &'a System) -> BTreeMap<Owner<'a>, BTreeSet<&'a str>> {
    let mut modes: BTreeMap<Owner, BTreeSet<&str>> = BTreeMap::new();
    for service in system.services.iter().filter(|service| !service.instances.is_empty()) {
        let stated = scenario.services.get(&service.name).into_iter();
        let outages = stated.flat_map(|spec| spec.outages.keys().chain(spec.corruptions.keys()));
        modes.insert(Owner::Service(&service.name), outages.map(String::as_str).collect());
    }
    modes.extend(system.places.iter().map(|place| (Owner::Place(&place.name), BTreeSet::new())));
    modes.extend(system.links.iter().map(|link| (Owner::Link(&link.name), BTreeSet::new())));
    for part in &system.failures.modes {
        let owner = match part.component {
            Component::Instance(instance) => Owner::Service(&system.service(system.service_of(instance)).name),
            Component::Place(place) => Owner::Place(&system.place(place).name),
            Component::Link(link) => Owner::Link(&system.link(link).name),
            Component::Maintenance(_) | Component::Release(_) => continue,
        };
        modes.entry(owner).or_default().insert(&system.mode(part.mode).name);
    }
    modes
}

/// Returns a digest of what a user group asks of the system. It is equal for groups that differ only in their size, in
/// their place, or in where they enter the same service.
fn usage(users: &Users) -> String {
    let needs: Vec<&str> = users.needs.keys().map(|need| without_place(need)).collect();
    let load = (users.rate.is_some(), &users.writes, &users.demand);
    digest_of(&(without_place(&users.enter), needs, &users.features, load))
}

/// Returns the total peak demand of the user groups with each [`usage`].
fn demand_by_usage(scenario: &Scenario, system: &System) -> BTreeMap<String, f64> {
    let mut totals: BTreeMap<String, f64> = BTreeMap::new();
    for users in &system.user_groups {
        if let Some(stated) = scenario.users.get(&users.name) {
            *totals.entry(usage(stated)).or_default() += users.count;
        }
    }
    totals
}

/// Returns whether a scenario has a user group, feature or service of this name.
fn has_subject(scenario: &Scenario, name: &str) -> bool {
    scenario.users.keys().any(|users| users == name || without_place(users) == name)
        || scenario.features.contains_key(name)
        || scenario.services.keys().any(|service| service == name || without_place(service) == name)
}

/// Returns the names that the `baseline` has, and the `other` map lacks.
fn missing<T>(baseline: &Map<T>, other: &Map<T>) -> impl Iterator<Item = String> {
    baseline.keys().filter(|name| !other.contains_key(*name)).cloned()
}
