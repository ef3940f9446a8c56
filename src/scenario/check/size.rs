//! Limits on counts. They are checked first, because the other rules take time in proportion to them.

use super::Checker;
use crate::scenario::find::zones;
use crate::scenario::model::Service;

/// Every two sites may have a link, and every place is looked up by name.
const PLACES: usize = 1_000;
const INSTANCES: usize = 1_000_000;
const PARTITIONS: usize = 100_000;

/// Whether the design is within the limits; reports the first that it exceeds.
pub fn fits(checker: &mut Checker<'_>) -> bool {
    let scenario = checker.scenario;
    if scenario.places.iter().map(|(name, site)| 1 + zones(name, site).len()).sum::<usize>() > PLACES {
        checker.error("places", "more than 1,000 sites and zones", "model one of each kind");
        return false;
    }
    let first_beyond = |limit: usize, count: &dyn Fn(&Service) -> usize| {
        let mut total = 0;
        scenario.services.iter().find(|(_, service)| {
            total += count(service);
            total > limit
        })
    };
    // Counting `instances: each` passes over the hosts, so those are bounded first.
    let too_many = first_beyond(INSTANCES, &Service::stated);
    if let Some((name, service)) = too_many.or_else(|| first_beyond(INSTANCES, &|service| service.count(scenario))) {
        let key = if service.autoscale.is_some() { "autoscale.max" } else { "instances" };
        let help = "model fewer instances, each with more capacity";
        checker.error(&format!("services.{name}.{key}"), "more than 1,000,000 instances in total", help);
        return false;
    }
    if let Some((name, _)) = first_beyond(PARTITIONS, &partitions) {
        let help = "model fewer partitions; beyond a few per instance, their number hardly matters";
        checker.error(&format!("services.{name}.failover.partitions"), "more than 100,000 partitions in total", help);
        return false;
    }
    true
}

fn partitions(service: &Service) -> usize {
    service.failover.iter().flat_map(|failover| &failover.partitions.count).max().map_or(0, |count| *count as usize)
}
