//! The money that applications lose while they are down, if their list states a loss per hour.
//!
//! Two applications can count the same sales, so every sum is an upper bound.

use super::application::Application;
use super::recoveries::Recoveries;
use hadr_core::seconds::HOUR;
use hadr_core::value::Money;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The key of the loss per hour among the `details` of a service.
pub const LOSS_PER_HOUR: &str = "loss_per_hour";

/// The money that all applications together lose in one disaster.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DisasterCost {
    /// The name of the failure.
    pub when: String,
    /// The title of the destroyed site.
    pub site: String,
    /// The total loss of the applications that recover.
    pub amount: f64,
    /// The total loss per hour of the applications that never recover.
    pub lasting_per_hour: f64,
}

/// Returns the *rate* of an application: the loss per hour that its list states.
fn stated_rate(application: &Application) -> Option<Money> {
    application.details.get(LOSS_PER_HOUR)?.parse().ok()
}

/// Returns the loss per hour among the `details` of a service, if that is not one amount.
pub fn unread_rate(details: &BTreeMap<String, String>) -> Option<&str> {
    details.get(LOSS_PER_HOUR).map(String::as_str).filter(|text| text.parse::<Money>().is_err())
}

/// Returns the path at which a scenario states the rate of an application.
pub fn rate_path(application: &str) -> String {
    format!("services.{application}.details.{LOSS_PER_HOUR}")
}

/// Returns the currency of the stated rates, which is empty if no rate names one. Returns `None` if they name several
/// currencies, which cannot be compared.
pub(super) fn currency(applications: &[Application]) -> Option<String> {
    let rates = applications.iter().filter_map(stated_rate);
    let mut named: BTreeSet<String> = rates.map(|rate| rate.currency).filter(|name| !name.is_empty()).collect();
    (named.len() <= 1).then(|| named.pop_first().unwrap_or_default())
}

/// Sets the loss per hour and the loss of each application, unless the rates have several currencies.
pub(super) fn add(applications: &mut [Application]) {
    if currency(applications).is_none() {
        return;
    }
    for application in applications {
        application.loss_per_hour = stated_rate(application).map(|rate| rate.amount);
        application.loss =
            application.loss_per_hour.zip(application.recovery_time).map(|(rate, time)| cost(rate, time));
    }
}

/// Returns the loss in an outage of `seconds`. A rate of 0 costs nothing, even if the outage never ends.
fn cost(per_hour: f64, seconds: f64) -> f64 {
    if per_hour > 0.0 { per_hour * seconds / HOUR } else { 0.0 }
}

/// Returns a sort key for the cost of being late. The applications that never recover come first, by descending rate.
/// The other late ones follow, by their rate times the time by which they are late.
pub(super) fn rank(application: &Application) -> Reverse<(bool, u64)> {
    let rate = application.loss_per_hour.unwrap_or(0.0);
    let lateness = match &application.rto {
        // The time that a real test has measured outranks the simulated one.
        Some(rto) if application.is_late() => {
            rto.evidence.or(rto.value).zip(rto.limit).map(|(time, limit)| time - limit)
        }
        _ => None,
    };
    // Amounts are not negative, so their bits sort as they do.
    Reverse(match lateness {
        Some(f64::INFINITY) => (true, rate.to_bits()),
        Some(seconds) => (false, cost(rate, seconds.max(0.0)).to_bits()),
        None => (false, 0),
    })
}

/// Returns the total loss in each disaster, the costliest first. It is empty if no application has a rate.
pub(super) fn by_disaster(applications: &[Application], recoveries: &Recoveries) -> Vec<DisasterCost> {
    if applications.iter().all(|application| application.loss_per_hour.is_none()) {
        return Vec::new();
    }
    let mut totals = Vec::new();
    for (&failure, times) in &recoveries.times {
        let Some(site) = recoveries.site(failure) else { continue };
        let mut total = TotalLoss::default();
        for application in applications {
            if let (Some(rate), Some(&seconds)) = (application.loss_per_hour, times.get(application.name.as_str())) {
                total.add(rate, seconds);
            }
        }
        let TotalLoss { amount, lasting_per_hour } = total;
        totals.push(DisasterCost { when: failure.into(), site: site.into(), amount, lasting_per_hour });
    }
    totals.sort_by_key(|total| Reverse((total.lasting_per_hour.to_bits(), total.amount.to_bits())));
    totals
}

/// Returns the saving of a change in the disaster whose loss it alters most, or `None` if no saving is known.
pub fn saved_loss(before: &[Application], after: &[Application]) -> Option<f64> {
    // Of two equal amounts, the added loss counts.
    let amounts = savings(before, after).into_values();
    amounts.max_by(|one, other| one.abs().total_cmp(&other.abs()).then(other.total_cmp(one)))
}

/// Returns how much less the applications lose after a change, by the name of the failure. Only one disaster happens,
/// so these amounts must not be added.
///
/// An application counts if it has a rate and a recovery time on both sides. A saving is infinite, with either sign, if
/// the change alters the loss per hour of those that never recover. A failure is left out if the change alters the
/// recovery of an application whose rate was not read.
pub(super) fn savings<'a>(before: &'a [Application], after: &[Application]) -> BTreeMap<&'a str, f64> {
    let later_by_name = BTreeMap::from_iter(after.iter().map(|application| (&application.name, application)));
    // A fixed order keeps rounding error from making two equal totals differ.
    let earlier_by_name = BTreeMap::from_iter(before.iter().map(|application| (&application.name, application)));
    let mut totals: BTreeMap<&str, [TotalLoss; 2]> = BTreeMap::new();
    let mut unknown = BTreeSet::new();
    for (name, earlier) in earlier_by_name {
        let Some(later) = later_by_name.get(name) else { continue };
        for (failure, &old_time) in &earlier.recovery_times {
            let Some(&new_time) = later.recovery_times.get(failure) else { continue };
            if let (Some(old_rate), Some(new_rate)) = (earlier.loss_per_hour, later.loss_per_hour) {
                let [old, new] = totals.entry(failure).or_default();
                old.add(old_rate, old_time);
                new.add(new_rate, new_time);
            } else if old_time != new_time && unread_rate(&earlier.details).or(unread_rate(&later.details)).is_some() {
                unknown.insert(failure.as_str());
            }
        }
    }
    totals.retain(|failure, _| !unknown.contains(failure));
    totals.into_iter().map(|(failure, [old, new])| (failure, old.saving(&new))).collect()
}

/// The total loss of some applications in one failure. The fields are those of [`DisasterCost`].
#[derive(Default)]
struct TotalLoss {
    amount: f64,
    lasting_per_hour: f64,
}

impl TotalLoss {
    fn add(&mut self, per_hour: f64, seconds: f64) {
        if seconds.is_finite() {
            self.amount += cost(per_hour, seconds);
        } else {
            self.lasting_per_hour += per_hour;
        }
    }

    /// Returns how much smaller a `later` total is.
    fn saving(&self, later: &Self) -> f64 {
        if self.lasting_per_hour == later.lasting_per_hour {
            self.amount - later.amount
        } else {
            f64::INFINITY.copysign(self.lasting_per_hour - later.lasting_per_hour)
        }
    }
}
