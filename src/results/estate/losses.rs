//! The money that applications lose while they are down, if their list states a loss per hour.
//!
//! Two applications can count the same sales, so every sum is an upper bound.

use super::application::Application;
use super::recoveries::Recoveries;
use hadr_core::seconds::HOUR;
use hadr_core::value::Money;
use serde::Serialize;
use std::cmp::Reverse;
use std::collections::BTreeSet;

/// The key among the `details` of a service.
pub const LOSS_PER_HOUR: &str = "loss_per_hour";

/// What all applications lose in one disaster.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct DisasterCost {
    pub when: String,
    /// What people call the site.
    pub site: String,
    /// Of the applications that recover.
    pub amount: f64,
    /// The loss per hour of those that never do.
    pub lasting_per_hour: f64,
}

fn stated_rate(application: &Application) -> Option<Money> {
    application.details.get(LOSS_PER_HOUR)?.parse().ok()
}

/// Empty if no rate names one. None if they name several, which cannot be compared.
pub(super) fn currency(applications: &[Application]) -> Option<String> {
    let rates = applications.iter().filter_map(stated_rate);
    let mut named: BTreeSet<String> = rates.map(|rate| rate.currency).filter(|name| !name.is_empty()).collect();
    (named.len() <= 1).then(|| named.pop_first().unwrap_or_default())
}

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

/// A rate of 0 costs nothing, even for ever.
fn cost(per_hour: f64, seconds: f64) -> f64 {
    if per_hour > 0.0 { per_hour * seconds / HOUR } else { 0.0 }
}

/// Sorts the applications that never recover first, by their rates, and then the late ones by rate times lateness.
pub(super) fn rank(application: &Application) -> Reverse<(bool, u64)> {
    let rate = application.loss_per_hour.unwrap_or(0.0);
    let lateness = match &application.rto {
        Some(rto) if application.is_late() => rto.evidence.or(rto.value).zip(rto.limit).map(|(time, rto)| time - rto),
        _ => None,
    };
    // Amounts are not negative, so their bits sort as they do.
    Reverse(match lateness {
        Some(f64::INFINITY) => (true, rate.to_bits()),
        Some(seconds) => (false, cost(rate, seconds.max(0.0)).to_bits()),
        None => (false, 0),
    })
}

/// The costliest first. Empty without rates.
pub(super) fn by_disaster(applications: &[Application], recoveries: &Recoveries) -> Vec<DisasterCost> {
    let rates = Vec::from_iter(applications.iter().filter_map(|one| Some((one.name.as_str(), one.loss_per_hour?))));
    let mut all = Vec::new();
    for (&failure, times) in recoveries.times.iter().filter(|_| !rates.is_empty()) {
        let Some(site) = recoveries.site(failure) else { continue };
        let mut total = DisasterCost { when: failure.into(), site: site.into(), amount: 0.0, lasting_per_hour: 0.0 };
        for (name, rate) in &rates {
            match times.get(name) {
                Some(&f64::INFINITY) => total.lasting_per_hour += rate,
                Some(&seconds) => total.amount += cost(*rate, seconds),
                None => {}
            }
        }
        all.push(total);
    }
    all.sort_by_key(|total| Reverse((total.lasting_per_hour.to_bits(), total.amount.to_bits())));
    all
}

/// How much less the applications lose after a change, each in its worst disaster. Infinite if more of the loss per hour
/// now comes to an end. None without rates.
pub fn saved_loss(before: &[Application], after: &[Application]) -> Option<f64> {
    let (old, new) = (Sum::of(before)?, Sum::of(after)?);
    if old.lasting_per_hour == new.lasting_per_hour {
        Some(old.amount - new.amount)
    } else {
        Some(f64::INFINITY.copysign(old.lasting_per_hour - new.lasting_per_hour))
    }
}

#[derive(Default)]
struct Sum {
    amount: f64,
    lasting_per_hour: f64,
}

impl Sum {
    /// Of the applications whose RTO is judged, since a quick run knows the times of no others.
    fn of(applications: &[Application]) -> Option<Self> {
        let judged = applications.iter().filter(|one| one.rto.as_ref().is_some_and(|rto| rto.value.is_some()));
        let mut losses = Vec::from_iter(judged.filter_map(|one| Some((&one.name, one.loss_per_hour?, one.loss?))));
        // The same terms in the same order give the same sum.
        losses.sort_by_key(|(name, ..)| *name);
        let mut sum = None;
        for (_, rate, loss) in losses {
            let sum = sum.get_or_insert_with(Self::default);
            if loss.is_finite() {
                sum.amount += loss;
            } else {
                sum.lasting_per_hour += rate;
            }
        }
        sum
    }
}
