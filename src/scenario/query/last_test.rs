//! The figures of a service's last recovery test, and the objectives that they bear on.

use super::find;
use super::selector::Target;
use crate::model::{Kind, Objective, Scenario, without_place};

/// What a real test has measured of the figure that an objective limits.
#[doc(hidden)]
pub struct Measurement<'s> {
    pub service: &'s str,
    pub seconds: f64,
    pub date: Option<&'s str>,
}

impl Scenario {
    /// Those of the services that an RTO or an RPO names. A test stands for the loss of the service's site, and counts
    /// only if the objective covers that.
    #[doc(hidden)]
    pub fn measurements(&self, objective: &str) -> Vec<Measurement<'_>> {
        let mut all = Vec::new();
        let subjects = self.subjects_of(objective);
        for (service, extension) in &self.extension().services {
            let Some(test) = &extension.last_test else { continue };
            let measured = match self.objectives.get(objective) {
                Some(Objective::Rto(_)) => test.recovery_time,
                Some(Objective::Rpo(_)) => test.data_loss,
                _ => None,
            };
            let is_named = subjects.contains(&service.as_str()) || subjects.contains(&without_place(service));
            if let Some(measured) = measured
                && is_named
                && self.covers_loss_of_site(objective, service)
            {
                all.push(Measurement { service, seconds: measured.0, date: test.date.as_deref() });
            }
        }
        all
    }

    /// The values of a service's `last_test`, under the keys that they have among its `details`.
    #[doc(hidden)]
    pub fn test_details(&self, service: &str) -> Vec<(&'static str, String)> {
        let extension = self.extension().services.get(service);
        let Some(test) = extension.and_then(|extension| extension.last_test.as_ref()) else { return Vec::new() };
        let values = [
            ("test_date", test.date.clone()),
            ("test_recovery_time", test.recovery_time.map(|time| time.to_string())),
            ("test_data_loss", test.data_loss.map(|time| time.to_string())),
        ];
        values.into_iter().filter_map(|(key, value)| Some((key, value?))).collect()
    }

    fn covers_loss_of_site(&self, objective: &str, service: &str) -> bool {
        let after = self.after_of(objective);
        if after.is_empty() {
            return find::sites_in_use(self).len() > 1;
        }
        let home = find::home(self, service);
        let is_elsewhere = |target: &Target| matches!(target, Target::Site(site) if home.is_some_and(|home| !find::is_within(self, home, Some(site))));
        after.iter().any(|selector| {
            let is_of_other_sites = !selector.targets().is_empty() && selector.targets().iter().all(is_elsewhere);
            (selector.asks_for(Kind::Site) || selector.asks_for(Kind::Disaster)) && !is_of_other_sites
        })
    }
}
