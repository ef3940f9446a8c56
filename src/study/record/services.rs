//! The shares of their requests that the watched services fail in a trial.

use super::curve::Curve;
use super::periods::unserved_shares;
use hadr_sim::Trial;
use hadr_sim::system::Service;

/// Sorted by service. Each curve has the shares of the requests that fail, and that are degraded.
#[derive(Clone, Debug, Default)]
pub(super) struct ServiceCurves {
    pub all: Vec<(Service, Curve)>,
    has_started: bool,
}

impl ServiceCurves {
    pub fn new(services: &[Service]) -> Self {
        let mut services = services.to_vec();
        services.sort_unstable();
        services.dedup();
        Self { all: services.into_iter().map(|service| (service, Curve::default())).collect(), has_started: false }
    }

    /// None if the service is not watched.
    pub fn of(&self, service: Service) -> Option<&Curve> {
        let (_, curve) = &self.all[self.position(service)?];
        Some(curve)
    }

    /// Draws lines to the state that sign-ins and ramps have reached just before an instant.
    pub fn before(&mut self, trial: &Trial) {
        self.observe(trial, |curve, shares| curve.extend(trial.at.now, Some(shares), None));
    }

    /// Steps to the state in which an instant has left the services.
    pub fn after(&mut self, trial: &Trial) {
        self.observe(trial, |curve, shares| curve.extend(trial.at.now, None, Some(shares)));
    }

    /// An outage that is open at the end of the trial never ends.
    pub fn finish(&mut self) {
        for (_, curve) in &mut self.all {
            curve.extend(f64::INFINITY, None, None);
        }
    }

    /// Calls `draw` for each service that may have changed.
    fn observe(&mut self, trial: &Trial, draw: impl Fn(&mut Curve, [f64; 2])) {
        if self.all.is_empty() {
            return;
        }
        let stages = trial.stages();
        let positions: Vec<usize> = if self.has_started && !trial.health.reach_changed() {
            let changed = trial.traffic.changed_services(trial.system, &stages);
            changed.into_iter().filter_map(|service| self.position(service)).collect()
        } else {
            (0..self.all.len()).collect()
        };
        self.has_started = true;
        for position in positions {
            let (service, curve) = &mut self.all[position];
            let served = trial.traffic.served_by(*service, trial.system, &stages);
            draw(curve, unserved_shares(served.some, served.full));
        }
    }

    fn position(&self, service: Service) -> Option<usize> {
        self.all.binary_search_by_key(&service, |(watched, _)| *watched).ok()
    }
}
