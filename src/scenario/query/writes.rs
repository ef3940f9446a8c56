//! Whose `write_rate` a service sends to its replicas.

use crate::model::Scenario;

impl Scenario {
    /// The services whose writes make up those of a service, each with its bytes per second at its usual peak.
    ///
    /// A service with `stored_on` has none, since its storage replicates them. The `write_rate` of a storage includes
    /// those of the services on it, so their sum replaces it only if that is higher.
    #[doc(hidden)]
    pub fn writers_of<'s>(&'s self, name: &'s str) -> Vec<(&'s str, f64)> {
        if self.services[name].stored_on().is_some() { Vec::new() } else { self.writers_at_or_above(name) }
    }

    /// The sum of `writers_of`. None if nothing states a rate.
    #[doc(hidden)]
    pub fn write_rate_of(&self, name: &str) -> Option<f64> {
        self.writers_of(name).into_iter().map(|(_, rate)| rate).reduce(|sum, rate| sum + rate)
    }

    /// Each service has one storage, so the way up from one that has none has no cycle.
    fn writers_at_or_above<'s>(&'s self, name: &'s str) -> Vec<(&'s str, f64)> {
        let service = &self.services[name];
        let mut above = Vec::new();
        if service.is_storage {
            for (other, stored) in &self.services {
                let may_write = stored.is_storage || stored.failover.as_ref().is_some_and(|it| it.write_rate.is_some());
                if may_write && self.storage_of(other) == Some(name) {
                    above.extend(self.writers_at_or_above(other));
                }
            }
        }
        let sum: f64 = above.iter().map(|(_, rate)| rate).sum();
        match service.failover.as_ref().and_then(|failover| failover.write_rate) {
            Some(own) if own.0 >= sum => vec![(name, own.0)],
            _ => above,
        }
    }
}
