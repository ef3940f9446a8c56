//! Changes the tier of an application.
//!
//! A list may give an RTO and an RPO for each tier. The section [`TIER_TARGETS`] records these limits, and the
//! applications whose targets follow their tier. Such a target changes with the tier.
//!
//! A tier without a limit cannot allow more than a less urgent one does, so it borrows the limit of the next such tier.
//! A miss of that is certain, but a pass is a question. A tier that is less urgent than all limits has no target.

use super::revision::{Revision, setting};
use super::{doubts, targets};
use hadr_core::value::Span;
use hadr_input::import::TIER_TARGETS;
use hadr_results::estate::DOUBTS;

/// The RTO or the RPO of a tier.
struct TierLimit {
    limit: Span,
    /// The text of the doubt, if the limit is borrowed from a less urgent tier.
    doubt: Option<String>,
}

/// Sets the tier of an application, and updates or removes each target that follows the tier.
pub(super) fn set(mut revision: Revision, application: &str, tier: &str) -> Result<Revision, String> {
    let tier: u32 = tier.parse().map_err(|_| "a tier is a whole number, such as 1")?;
    let mut kinds = vec!["rto", "rpo"];
    kinds.retain(|kind| revision.source.names(&[TIER_TARGETS, kind, "of"]).iter().any(|name| name == application));
    for kind in &kinds {
        revision = without_doubt(revision, application, kind)?;
    }
    revision = revision.with_confined(vec![setting(&format!("services.{application}.tier"), &tier.to_string())])?;
    for kind in kinds {
        let Some(TierLimit { limit, doubt }) = limit_of(&revision, tier, kind) else {
            revision = targets::clear(revision, application, kind)?;
            continue;
        };
        revision = targets::set(revision, application, kind, limit)?;
        if let Some(text) = doubt {
            revision = doubts::add_on_pass(&revision, &text, application)?;
        }
    }
    Ok(revision)
}

/// Stops a target from following the tier, once the user has entered it.
pub(super) fn detach(revision: Revision, application: &str, kind: &str) -> Result<Revision, String> {
    match revision.source.without_name(&[TIER_TARGETS, kind, "of"], application) {
        Some(source) => without_doubt(Revision::new(source)?, application, kind),
        None => Ok(revision),
    }
}

/// Removes any doubt about the limit that the present tier of an application borrows.
fn without_doubt(revision: Revision, application: &str, kind: &str) -> Result<Revision, String> {
    let tier = revision.design.scenario.services[application].tier;
    let Some(text) = tier.and_then(|tier| limit_of(&revision, tier, kind)?.doubt) else { return Ok(revision) };
    doubts::confirm(&revision, &format!("{DOUBTS}{text}"), Some(&[application.into()])).unwrap_or(Ok(revision))
}

/// Returns the limit of a tier, or else that of the next less urgent tier which has one.
fn limit_of(Revision { source, .. }: &Revision, tier: u32, kind: &str) -> Option<TierLimit> {
    let limited = source.names(&[TIER_TARGETS, kind, "limits"]).into_iter().flat_map(|name| name.parse::<u32>());
    let nearest = limited.filter(|other| *other >= tier).min()?;
    let limit = source.names(&[TIER_TARGETS, kind, "limits", &nearest.to_string()]).pop()?.parse().ok()?;
    let target = kind.to_uppercase();
    let doubt = (nearest != tier)
        .then(|| format!("the table of tiers has no {target} for tier {tier}, so that of tier {nearest} is used"));
    Some(TierLimit { limit, doubt })
}
