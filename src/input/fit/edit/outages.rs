//! Names the service-wide outages that a fit writes, and finds those that an earlier fit has written.

use hadr_results::studies::calibration::{Calibration, FittedRates};
use hadr_scenario::{Scenario, without_place};
use std::collections::BTreeSet;

/// The name of the first fitted outage of a service.
pub(super) const FIRST: &str = "history";
/// The name of any further one is this text, followed by the names of the services that share it.
const SHARED: &str = "history with ";
/// Those names are replaced by a number if they have more characters than this.
const LONGEST_NAMES: usize = 60;

/// A service-wide outage that a fit adds to the scenario.
pub struct FittedOutage {
    /// The services that it takes down. It is written in the first, which is its *owner*.
    pub(in crate::fit) services: Vec<String>,
    /// The name of this outage under the `outages` of its owner.
    pub(in crate::fit) name: String,
    pub(in crate::fit) rates: FittedRates,
}

impl FittedOutage {
    pub(in crate::fit) fn new(services: Vec<String>, rates: FittedRates) -> Self {
        Self { services, name: FIRST.into(), rates }
    }

    pub(in crate::fit) fn owner(&self) -> &str {
        &self.services[0]
    }

    /// Returns a name for it that no other fitted outage of one of its services has. `number` is its own.
    pub(super) fn name_in(&self, service: &str, number: usize) -> String {
        let others = Vec::from_iter(self.services.iter().map(String::as_str).filter(|other| *other != service));
        let names = others.join(" and ");
        if names.len() > LONGEST_NAMES { format!("{SHARED}group {number}") } else { format!("{SHARED}{names}") }
    }
}

/// Chooses the owner and the name of each outage, so that other services inherit as little as possible through `like`.
///
/// A service cannot remove a single outage that it inherits. So a shared outage goes to a service that is none of the
/// `parents`, if it has one. And the first outage of each service has the same name, which replaces that of its parent.
pub(super) fn assign(outages: &mut [FittedOutage], parents: &BTreeSet<String>) {
    let unshared = outages.iter().filter(|outage| outage.services.len() == 1);
    let mut owners: BTreeSet<String> = unshared.map(|outage| outage.owner().into()).collect();
    for (number, outage) in (1..).zip(outages).filter(|(_, outage)| outage.services.len() > 1) {
        let owner = outage.services.iter().position(|service| !parents.contains(service)).unwrap_or(0);
        outage.services[..=owner].rotate_right(1);
        if !owners.insert(outage.owner().into()) {
            outage.name = outage.name_in(outage.owner(), number);
        }
    }
}

/// An outage that an earlier fit has written, and that the present fit replaces.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct EarlierOutage {
    pub(super) service: String,
    pub(super) name: String,
    /// The services that it takes down, and that the present fit gives no outages.
    pub(super) left_out: Vec<String>,
}

impl EarlierOutage {
    /// Returns its path, as a setting has it.
    pub fn path(&self) -> String {
        format!("services.\"{}\".outages.\"{}\"", self.service, self.name)
    }
}

/// Returns whether a name under `outages` is one that a fit gives.
pub fn is_fitted_outage(name: &str) -> bool {
    name == FIRST || name.starts_with(SHARED)
}

/// Returns the fitted outages of a scenario that take down a service whose outages are now fitted again.
pub fn earlier_outages(scenario: &Scenario, calibration: &Calibration) -> BTreeSet<EarlierOutage> {
    let is_refitted = |service: &str| {
        calibration.fits.iter().any(|fit| fit.service == service && fit.fleet.is_none() && fit.rates.is_some())
    };
    let mut earlier = BTreeSet::new();
    for (service, stated) in &scenario.services {
        let service = without_place(service);
        for (name, outage) in stated.outages.iter().filter(|(name, _)| is_fitted_outage(name)) {
            let services = std::iter::once(service).chain(outage.also.iter().map(|other| without_place(other)));
            let (refitted, left_out): (Vec<&str>, Vec<&str>) = services.partition(|service| is_refitted(service));
            if !refitted.is_empty() {
                let left_out = left_out.into_iter().map(String::from).collect();
                earlier.insert(EarlierOutage { service: service.into(), name: name.clone(), left_out });
            }
        }
    }
    earlier
}
