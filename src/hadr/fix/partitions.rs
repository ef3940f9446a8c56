//! More copies of each partition, so that the failure of a server does not need the passive site.

use super::clues::Clues;
use super::remedy::{Edit, Remedy};

/// The copies go to the sites in turn, so it can take two more to give the active site one.
pub(super) fn copies(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (name, service) in clues.services() {
        let Some(old) = service.failover.as_ref().and_then(|failover| failover.partitions.copies) else { continue };
        if clues.scenario.passive_sites(name).is_empty() || !clues.loses_instance(name) {
            continue;
        }
        let owner = clues.owner(name, "failover.partitions.copies");
        let most = (old + 2).min(service.initial_count() as u32);
        all.push(Remedy::new((old + 1..=most).map(|new| {
            Edit::new(format!("keep {new} copies of each partition of {owner} instead of {old}"))
                .set(clues.path(name, "failover.partitions.copies"), new)
        })));
    }
    all
}
