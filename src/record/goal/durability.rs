//! Flags an RPO that is met only because failed servers return with their data.

use super::{Aim, Goal};
use crate::results::Kind;
use crate::results::note::Destruction;
use crate::sim::Exposure;
use crate::sim::system::{Component, Service, System};

impl Goal<'_> {
    /// The worst destruction by which the objective would be missed, were it one of its failures.
    pub(crate) fn worst_destruction(&self, exposure: &Exposure) -> Option<Destruction> {
        let Aim::Rpo(rpo) = self.objective else { return None };
        let system = exposure.system;
        let services = if rpo.of.is_some() { self.data_services(system) } else { exposure.data_sets().collect() };
        let losses = services.into_iter().flat_map(|service| {
            let destroyed = destructible(rpo.after, service, system).into_iter();
            destroyed.map(move |component| (exposure.survivor(service, component), component, service))
        });
        let missed = losses.filter(|(survivor, ..)| survivor.loss(rpo.confidence.0) > self.limit());
        let (survivor, component, service) = missed.min_by(|a, b| b.0.loss(1.0).total_cmp(&a.0.loss(1.0)))?;
        let subject = system.services[service as usize].name.clone();
        Some(Destruction { subject, destroyed: system.name_of(component), loss: survivor.loss(1.0) })
    }
}

/// The components whose outage an RPO covers.
fn destructible(after: Option<Kind>, service: Service, system: &System) -> Vec<Component> {
    match after {
        None | Some(Kind::Site | Kind::Service | Kind::Incident) => {
            system.sites.iter().copied().map(Component::Place).collect()
        }
        Some(Kind::Zone) => {
            let zones = (0..).zip(&system.places).filter(|(_, place)| place.is_zone && place.repair.is_some());
            zones.map(|(zone, _)| Component::Place(zone)).collect()
        }
        Some(Kind::Instance | Kind::Leader) => {
            system.services[service as usize].instances.clone().take(1).map(Component::Instance).collect()
        }
        Some(Kind::Link | Kind::Data | Kind::Release | Kind::Failback | Kind::Disaster) => Vec::new(),
    }
}
