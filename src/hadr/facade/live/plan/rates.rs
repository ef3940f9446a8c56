//! Answers the question on a loss per hour that is not one amount, such as `£20k-£50k`.

use super::revision::{BY_HAND, Revision};
use hadr_core::value::Money;
use hadr_results::estate::{LOSS_PER_HOUR, rate_path, unread_rate};
use hadr_scenario::Design;
use hadr_scenario::syntax::draft::scalar;

/// Returns the paths of the rates that were not read.
pub(super) fn paths(design: &Design) -> Vec<String> {
    let unread = design.scenario.services.iter().filter(|(_, service)| unread_rate(&service.details).is_some());
    unread.map(|(name, _)| rate_path(name)).collect()
}

/// Replaces the rate at a path with an amount. Returns `None` unless that rate is still the unread text `asked`.
pub(super) fn answer(revision: &Revision, path: &str, asked: &str, amount: &str) -> Option<Result<Revision, String>> {
    let mut services = revision.design.scenario.services.iter();
    let (name, _) =
        services.find(|(name, service)| unread_rate(&service.details) == Some(asked) && rate_path(name) == path)?;
    if amount.parse::<Money>().is_err() {
        return Some(Err("enter one amount, such as £2000 or 1500 EUR".into()));
    }
    let source = revision.source.with(&["services", name, "details", LOSS_PER_HOUR], &scalar(amount));
    Some(source.ok_or(BY_HAND.into()).and_then(Revision::new))
}
