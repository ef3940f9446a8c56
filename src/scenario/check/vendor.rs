//! Warns of the general defaults that a service takes although the vendor of its product documents something else.

use super::Checker;
use crate::expand::data;
use crate::query::find::{place_of, site};
use crate::query::promotion::{inherited_lag, inherits_promotion, is_promotable};
use hadr_core::phrase::quote;

/// A value that may have been left to its default.
struct Value<'a> {
    /// The key that sets it.
    path: &'a str,
    /// The copy or backup to which it applies.
    owner: &'a str,
    /// Its name in a message.
    what: &'a str,
    help: &'a str,
}

pub(super) fn check(checker: &mut Checker<'_>) {
    let Checker { scenario, notes, .. } = *checker;
    let scripts_corruption = scenario.incidents.values().flatten().any(|event| !event.corrupt.is_empty());
    for (name, service) in &scenario.services {
        let Some(failover) = &service.failover else { continue };
        let Some(product) = notes.products.get(&format!("services.{name}.failover")) else { continue };
        let Some(documented) = data::profile(product).map(|profile| &profile.documented) else { continue };
        for (copy_name, copy) in service.copies.iter().filter(|(_, copy)| !copy.log_only) {
            let owner = &format!("services.{name}.copies.{copy_name}");
            if let Some(text) = &documented.copy_lag
                && inherited_lag(service, copy_name).is_none()
            {
                let path = &format!("{owner}.lag");
                let lag = Value { path, owner, what: "the lag of this copy", help: "state its `lag`" };
                warn_if_default(checker, &lag, product, text);
            }
            let own_site = site(scenario, place_of(scenario, copy_name, copy));
            let is_remote = checker.locations[name.as_str()].iter().all(|spot| site(scenario, spot) != own_site);
            if let Some(text) = &documented.copy_promotion
                && is_promotable(copy)
                && !inherits_promotion(scenario, service)
                && !(is_remote && failover.promotion.cross_site.is_some())
            {
                let help = if is_remote {
                    "state `assume.promotion`, or the `failover.promotion.cross_site` of this service"
                } else {
                    "state `assume.promotion`"
                };
                let promotion = Value { path: "assume.promotion", owner, what: "the promotion of this copy", help };
                warn_if_default(checker, &promotion, product, text);
            }
        }
        // Only a corruption needs older backups than the newest.
        if let Some(text) = &documented.backup_retention
            && (scripts_corruption || !service.corruptions.is_empty())
        {
            for backup in service.backups.keys() {
                let owner = &format!("services.{name}.backups.{backup}");
                let path = &format!("{owner}.keep");
                let keep = Value { path, owner, what: "the retention of this backup", help: "state its `keep`" };
                warn_if_default(checker, &keep, product, text);
            }
        }
    }
}

fn warn_if_default(checker: &mut Checker<'_>, value: &Value<'_>, product: &str, documented: &str) {
    let Some((_, default)) = checker.notes.defaults.iter().find(|(path, _)| path == value.path) else { return };
    let message = format!(
        "{} is taken as {}, but the vendor of {} documents {documented}",
        value.what,
        default.value,
        quote(product)
    );
    checker.warn(value.owner, message, value.help);
}
