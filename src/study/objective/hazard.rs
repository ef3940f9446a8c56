//! Finds the kinds of failure that destroy or corrupt data, and the objectives that a design may meet only because it
//! states none.
//!
//! When designs are compared, one of them can look safer merely because it leaves out a *hazard* that its rivals state.

use super::durability::{Destruction, destructible};
use super::{CompiledObjective, ObjectiveSubject};
use hadr_record::annual::{DataSet, LossKind, LossMeasures};
use hadr_results::Kind;
use hadr_scenario::Scenario;
use hadr_scenario::model::Objective;
use hadr_sim::Exposure;
use hadr_sim::system::{Component, System};
use std::collections::BTreeSet;

/// A kind of random failure that destroys or corrupts a copy of a service's data.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Hazard {
    /// The name of the service, without its place.
    service: String,
    kind: Kind,
    hits_primary: bool,
}

impl Hazard {
    pub fn all(scenario: &Scenario, system: &System) -> BTreeSet<Self> {
        let mut all = BTreeSet::new();
        let Some(exposure) = Exposure::new(scenario, system) else { return all };
        for set in LossMeasures::new(scenario, system).sets {
            for &component in set.components.iter().filter(|&&component| system.can_harm_data(component)) {
                let kind = match component {
                    Component::Place(place) if system.place(place).is_zone => Kind::Zone,
                    Component::Place(_) => Kind::Site,
                    Component::Instance(_) => Kind::Instance,
                    Component::Release(_) => Kind::Data,
                    Component::Link(_) | Component::Maintenance(_) => continue,
                };
                let hits_primary = kind == Kind::Data || !exposure.survivor(set.service, component).is_primary();
                all.insert(Self { service: system.service(set.service).base.clone(), kind, hits_primary });
            }
        }
        all
    }

    /// Returns the kinds of hazard that rival designs state and the `scenario` does not, and by which the scenario
    /// could miss an objective.
    pub fn missing(of_rivals: &BTreeSet<Self>, scenario: &Scenario) -> BTreeSet<Kind> {
        let mut kinds = BTreeSet::new();
        if of_rivals.is_empty() {
            return kinds;
        }
        let system = &System::new(scenario);
        let Some(exposure) = Exposure::new(scenario, system) else { return kinds };
        let sets = LossMeasures::new(scenario, system).sets;
        let objectives = CompiledObjective::all(scenario, system);
        let stated = Self::all(scenario, system);
        let name = |set: &DataSet| &*system.service(set.service).base;
        for hazard in of_rivals {
            // If the design lacks the rival's service, any of its own services may have replaced that.
            let is_replaced = sets.iter().all(|set| name(set) != hazard.service);
            let corresponds = |service: &str| is_replaced || service == hazard.service;
            let is_stated = stated.iter().any(|other| corresponds(&other.service) && other.is_as_severe_as(hazard));
            if is_stated {
                continue;
            }
            for set in sets.iter().filter(|set| corresponds(name(set))) {
                if objectives.iter().any(|objective| objective.is_at_risk(hazard, set, &exposure)) {
                    kinds.insert(hazard.kind);
                }
            }
        }
        kinds
    }

    /// Whether this hazard is of the same kind as the other, and hits the primary if the other does.
    fn is_as_severe_as(&self, other: &Self) -> bool {
        self.kind == other.kind && (self.hits_primary || !other.hits_primary)
    }
}

impl CompiledObjective<'_> {
    /// Returns the worst destruction of a site that would count against a limit on the frequency of data loss, among
    /// the sites that `is_candidate` admits and that no stated failure destroys.
    pub(crate) fn site_never_destroyed(
        &self,
        is_candidate: &dyn Fn(Component) -> bool,
        system: &System,
    ) -> Option<Destruction> {
        let exposure = Exposure::new(self.scenario, system)?;
        let sets = LossMeasures::new(self.scenario, system).sets;
        let covered = sets.iter().filter(|set| self.covers_data(set, system));
        let unstated = covered.filter_map(|set| self.unstated_destruction(Kind::Site, set, &exposure, is_candidate));
        unstated.min_by(|a, b| b.loss.total_cmp(&a.loss))
    }

    /// Whether the objective might be missed if a data set had this hazard.
    fn is_at_risk(&self, hazard: &Hazard, set: &DataSet, exposure: &Exposure) -> bool {
        if !self.covers_hazard(hazard.kind) || !self.covers_data(set, exposure.system) {
            return false;
        }
        // No replica helps against corruption, and a frequency also counts failures that coincide.
        let is_beyond_replicas = hazard.kind == Kind::Data || (self.objective.is_annual() && hazard.hits_primary);
        is_beyond_replicas || self.unstated_destruction(hazard.kind, set, exposure, &|_| true).is_some()
    }

    fn covers_hazard(&self, kind: Kind) -> bool {
        if self.covers_kind(kind) {
            return true;
        }
        // With `after: disaster`, every site is destroyed anyway, so only smaller hazards can be missing.
        match kind {
            Kind::Instance => self.covers_kind(Kind::Disaster) || self.covers_kind(Kind::Leader),
            Kind::Zone => self.covers_kind(Kind::Disaster),
            _ => false,
        }
    }

    fn covers_data(&self, set: &DataSet, system: &System) -> bool {
        match (self.objective, &self.of) {
            (Objective::TotalLoss(_) | Objective::WriteLoss(_), _)
            | (Objective::Rpo(_), ObjectiveSubject::Services(_)) => set.is_covered_by_any(&self.subjects, system),
            (objective, _) => matches!(objective, Objective::Rpo(_) | Objective::Rto(_)),
        }
    }

    /// Finds a candidate of this kind that no failure destroys, and whose destruction would count against the
    /// objective.
    fn unstated_destruction(
        &self,
        kind: Kind,
        set: &DataSet,
        exposure: &Exposure,
        is_candidate: &dyn Fn(Component) -> bool,
    ) -> Option<Destruction> {
        let system = exposure.system;
        for component in destructible(Some(kind), set.service, system) {
            let survivor = exposure.survivor(set.service, component);
            let loss = survivor.loss(1.0);
            let counts_against_objective = match self.objective.loss_limit() {
                Some(limit) => {
                    matches!(set.limited_by(limit), LossKind::Writes { beyond } if loss > beyond)
                }
                None if self.limits_data_loss() => loss > self.limit(),
                None => survivor.is_backup,
            };
            if (counts_against_objective || loss.is_infinite())
                && !system.can_harm_data(component)
                && is_candidate(component)
            {
                let subject = system.service(set.service).name.clone();
                return Some(Destruction { subject, destroyed: system.name_of(component), loss });
            }
        }
        None
    }
}
