//! The members that callers leave without a health check, as they do a power feed.

use super::check_depth::has_required_needs;
use super::find::members_of;
use crate::model::Scenario;
use std::collections::BTreeSet;

/// Whether a service is a single component for which the file states no health check.
pub fn is_passive(scenario: &Scenario, name: &str) -> bool {
    let service = &scenario.services[name];
    let states_depth = has_required_needs(service) && service.has_deep_check().is_some();
    let states_check = service.health_check_is_stated || scenario.assume.health_check.is_some() || states_depth;
    let size = service.count(scenario).max(service.stated()) + service.copies.len();
    service.members.is_empty() && size == 1 && !states_check
}

/// The passive members of the services that use theirs in order. Each has whether a later member stands in for it.
pub fn passive_members(scenario: &Scenario) -> BTreeSet<(&str, bool)> {
    let mut all = BTreeSet::new();
    for owner in scenario.services.values() {
        if owner.failover.is_some() || !owner.split.is_empty() || owner.spill_over.is_some() {
            continue;
        }
        let members = members_of(scenario, owner);
        let has_spare = members.len() > owner.min_available as usize;
        for (number, &member) in (1..).zip(&members) {
            if is_passive(scenario, member) {
                all.insert((member, has_spare && number < members.len()));
            }
        }
    }
    all
}

/// The members whose failure costs no detection time, only because the file states none.
pub fn replaced_at_once(scenario: &Scenario) -> Vec<&str> {
    passive_members(scenario).into_iter().filter(|(_, is_replaced)| *is_replaced).map(|(name, _)| name).collect()
}
