//! Threats to an RPO that its simulated failures miss: the destruction of data, and replication lag that keeps growing.

use super::Goal;
use hadr_results::objective::decision::{Doubt, Measured};
use hadr_results::objective::note::{Destruction, Note};
use hadr_results::objective::saturation::Saturation;
use hadr_results::{Held, Kind, Verdict};
use hadr_scenario::model::Objective;
use hadr_scenario::query::selector::Selector;
use hadr_sim::system::{Component, Service, Site, System};
use hadr_sim::{Direction, Exposure, LinkUse};

pub(crate) fn saturation_of(direction: &Direction, system: &System) -> Saturation {
    let &Direction { link, from, to, bandwidth, writes, varies, .. } = direction;
    let name = |site: Site| system.place(system.place_of(site)).name.clone();
    Saturation {
        link: system.link(link).name.clone(),
        from: name(from),
        to: name(to),
        writes,
        bandwidth,
        is_mean: varies,
    }
}

impl Goal<'_> {
    /// A lag that grows without bound exceeds any RPO, however early the simulated failures are.
    pub(crate) fn judge_lag(&self, verdict: &mut Verdict, links: &LinkUse, system: &System) -> Option<Note> {
        if !self.limits_data_loss() || links.lagging.is_empty() {
            return None;
        }
        let covered = self.data_holders(system);
        for direction in &links.directions {
            if let Some(&service) = direction.lagging.iter().find(|service| covered.contains(service)) {
                verdict.measure(Measured::AboveLimit);
                self.blame_normal_operation(verdict, Some(&system.service(service).name), f64::INFINITY);
                return Some(Note::SaturatedLink(saturation_of(direction, system)));
            }
        }
        None
    }

    /// Trials take log backups to arrive at once. If their link cannot carry them, an RPO with any loss is not shown to hold.
    pub(crate) fn judge_logs(&self, verdict: &mut Verdict, links: &LinkUse, system: &System) -> Option<Note> {
        if !self.limits_data_loss() || verdict.verdict != Held::Met || verdict.value == 0.0 {
            return None;
        }
        for direction in &links.full_of_logs {
            let covered = [self.data_services(system), self.data_holders(system)].concat();
            if let Some(&service) = direction.lagging.iter().find(|service| covered.contains(service)) {
                verdict.doubt(Doubt::Unmodeled);
                let subject = system.service(service).name.clone();
                return Some(Note::LogsFallBehind { subject, saturation: saturation_of(direction, system) });
            }
        }
        None
    }

    /// The services that hold the data of the objective's subject.
    pub(crate) fn data_holders(&self, system: &System) -> Vec<Service> {
        let storages = self.data_services(system).into_iter().map(|service| system.bottom_storage(service));
        let mut holders: Vec<Service> = storages.flat_map(|service| system.with_members(service)).collect();
        holders.retain(|&service| !system.is_stateless(service));
        holders
    }

    /// For an RPO on pairs: a site with its primary data that no failure destroys. After another failure, such a destruction
    /// can lose more than it does alone.
    pub(crate) fn destruction_outside_pairs(&self, exposure: &Exposure) -> Option<Note> {
        if !self.limits_data_loss() || !self.covers_pairs() || !self.covers_kind(Kind::Site) {
            return None;
        }
        let system = exposure.system;
        let covered = self.data_services(system);
        for service in exposure.data_sets().filter(|service| covered.contains(service)) {
            for site in destructible(Some(Kind::Site), service, system) {
                if !system.can_harm_data(site) && !exposure.survivor(service, site).is_primary() {
                    return Some(Note::DestructionNotCombined { site: system.name_of(site) });
                }
            }
        }
        None
    }

    /// The worst destruction by which the objective would be missed, were it one of its failures.
    pub(crate) fn worst_destruction(&self, exposure: &Exposure) -> Option<Destruction> {
        self.worst_destruction_among(exposure, &|_, _| true)
    }

    /// `worst_destruction` of only some services and components.
    pub(crate) fn worst_destruction_among(
        &self,
        exposure: &Exposure,
        is_candidate: &dyn Fn(Service, Component) -> bool,
    ) -> Option<Destruction> {
        let Objective::Rpo(rpo) = self.objective else { return None };
        let system = exposure.system;
        let services = if rpo.of.is_some() { self.data_services(system) } else { exposure.data_sets().collect() };
        let mut misses = Vec::new();
        for service in services {
            for component in self.covered_components(service, system) {
                if !is_candidate(service, component) {
                    continue;
                }
                let survivor = exposure.survivor(service, component);
                if survivor.loss(rpo.confidence.0) > self.limit() {
                    misses.push(Miss { service, component, loss: survivor.loss(1.0) });
                }
            }
        }
        // Of equal losses, the first is kept.
        let Miss { service, component, loss } = misses.into_iter().min_by(|a, b| b.loss.total_cmp(&a.loss))?;
        let subject = system.service(service).name.clone();
        Some(Destruction { subject, destroyed: system.name_of(component), loss })
    }

    /// The components whose outage it covers, and whose destruction can harm the data of a service.
    fn covered_components(&self, service: Service, system: &System) -> Vec<Component> {
        let of_kind = |kind| destructible(kind, service, system);
        let mut all = if self.after.is_any() { of_kind(None) } else { Vec::new() };
        for item in self.after.items() {
            match &item.selector {
                Selector::Kind(kind) => all.extend(of_kind(Some(*kind))),
                selector if selector.asks_for(Kind::Incident) => all.extend(of_kind(Some(Kind::Incident))),
                selector if selector.asks_for(Kind::Disaster) => {}
                Selector::Named(_) => {
                    let any = [Kind::Site, Kind::Zone, Kind::Instance].into_iter().flat_map(|kind| of_kind(Some(kind)));
                    all.extend(any.filter(|&component| item.names(&system.name_of(component))));
                }
            }
        }
        all
    }
}

/// The destruction of a component that costs a service more data than its RPO allows.
struct Miss {
    service: Service,
    component: Component,
    /// The worst case, in seconds of writes.
    loss: f64,
}

/// The components whose outage an RPO covers.
pub(super) fn destructible(after: Option<Kind>, service: Service, system: &System) -> Vec<Component> {
    match after {
        None | Some(Kind::Site | Kind::Service | Kind::Incident) => {
            system.sites.iter().copied().map(Component::Place).collect()
        }
        Some(Kind::Zone) => {
            let zones = (0..).zip(&system.places).filter(|(_, place)| place.is_zone && place.repair.is_some());
            zones.map(|(zone, _)| Component::Place(zone)).collect()
        }
        Some(Kind::Instance | Kind::Leader) => {
            let bottom = system.bottom_storage(service);
            let holders = std::iter::once(bottom).chain(system.arrays_of(bottom).take(1));
            holders
                .filter_map(|holder| system.service(holder).instances.clone().next())
                .map(Component::Instance)
                .collect()
        }
        Some(Kind::Link | Kind::Data | Kind::Release | Kind::Failback | Kind::Disaster) => Vec::new(),
    }
}
