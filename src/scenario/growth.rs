//! Scales the demand of user groups by a factor, and by their growth over time.

use super::model::{Scenario, Users};
use super::value::{Amount, DAY};

/// What a study may multiply a user group by.
pub(crate) const DEMAND_FACTORS: std::ops::RangeInclusive<f64> = 1e-6..=1e6;
/// In seconds.
const YEAR: f64 = 365.25 * DAY;

impl Scenario {
    /// The growth per year of a user group: its own, or else that of the study.
    pub(crate) fn growth_of(&self, users: &Users) -> Option<f64> {
        users.growth.or(self.study.growth).map(|growth| growth.0)
    }

    /// The factor and the years that `study` states.
    pub(crate) fn stated_demand(&self) -> (f64, f64) {
        (self.study.demand.map_or(1.0, |factor| factor.0), self.study.after.map_or(0.0, |after| after.0 / YEAR))
    }

    pub(crate) fn demand_factor(&self, users: &Users, (factor, years): (f64, f64)) -> f64 {
        factor * (1.0 + self.growth_of(users).unwrap_or(0.0)).powf(years)
    }

    /// Multiplies each group by a factor and by its growth in so many years. Users are a fluid, so a `count` that is no
    /// longer whole becomes a `rate` in users.
    pub(crate) fn scale_demand(&mut self, demand: (f64, f64)) {
        let factors: Vec<f64> = self.users.values().map(|users| self.demand_factor(users, demand)).collect();
        for (users, factor) in self.users.values_mut().zip(factors).filter(|(_, factor)| *factor != 1.0) {
            users.rate.iter_mut().for_each(|rate| rate.value *= factor);
            let Some(value) = users.count.take().map(|count| f64::from(count) * factor) else { continue };
            let whole = value.round() as u32;
            if (f64::from(whole) / value - 1.0).abs() < 1e-12 {
                users.count = Some(whole);
            } else {
                users.rate = Some(Amount { value, unit: "users".into() });
            }
        }
    }
}
