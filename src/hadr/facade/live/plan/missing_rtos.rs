//! Keeps an edited list from passing an application on its RPO alone, by the rule of an import.
//!
//! If a tier has no RTO although another has one, each of its applications with an RPO has an untested RTO. An edit of
//! one tier or target can begin or end that state for several applications.

use super::revision::Revision;
use super::targets;
use hadr_input::import::missing_rto_reason;
use hadr_scenario::Design;
use std::collections::{BTreeMap, BTreeSet};

/// Makes an edit, and then adds and removes the untested RTOs that it affects.
pub(super) fn around(
    revision: Revision,
    edit: impl FnOnce(Revision) -> Result<Revision, String>,
) -> Result<Revision, String> {
    let before = without_rto(&revision.design);
    let mut revision = edit(revision)?;
    let mut after = without_rto(&revision.design);
    for (name, tier) in before {
        if after.get(&name) != Some(&tier)
            && targets::has_untested_rto(&revision.design, &name, &missing_rto_reason(tier))
        {
            revision = targets::clear(revision, &name, "rto")?;
        } else {
            // It keeps its untested RTO, or has none because it needs none.
            after.remove(&name);
        }
    }
    for (name, tier) in after {
        revision = targets::add_untested_rto(revision, &name, &missing_rto_reason(tier))?;
    }
    Ok(revision)
}

/// Returns the tier of each application with an RPO whose tier has no RTO, although another tier has one.
fn without_rto(design: &Design) -> BTreeMap<String, u32> {
    let mut found = BTreeMap::new();
    if !design.scenario.is_list() {
        return found;
    }
    let mut with_rto = BTreeSet::new();
    for (name, service) in &design.scenario.services {
        let Some(tier) = service.tier else { continue };
        if targets::limit(design, name, "rto").is_some() {
            with_rto.insert(tier);
        } else if service.sla.is_none() && targets::limit(design, name, "rpo").is_some() {
            found.insert(name.clone(), tier);
        }
    }
    found.retain(|_, tier| !with_rto.is_empty() && !with_rto.contains(tier));
    found
}
