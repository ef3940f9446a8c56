//! Released methods that have been renamed. Nothing in the crate uses them.

use crate::{TrialRecord, UserGroupRecord};
use hadr_sim::system::Service;

impl TrialRecord {
    #[deprecated(note = "renamed to `severity`")]
    #[doc(hidden)]
    pub fn pain(&self) -> f64 {
        self.severity()
    }

    #[deprecated(note = "renamed to `service_outages`")]
    #[doc(hidden)]
    pub fn service_lacks(&self, service: Service, full: bool) -> Vec<(f64, f64)> {
        self.service_outages(service, full)
    }
}

impl UserGroupRecord {
    #[deprecated(note = "renamed to `affected`")]
    #[doc(hidden)]
    pub fn lacking(&self, full: bool) -> impl Iterator<Item = [(f64, f64); 2]> {
        self.affected(full)
    }

    #[deprecated(note = "renamed to `peak_affected`")]
    #[doc(hidden)]
    pub fn most_lacking(&self, from: f64, to: f64, full: bool) -> f64 {
        self.peak_affected(from, to, full)
    }

    #[deprecated(note = "renamed to `time_degraded`")]
    #[doc(hidden)]
    pub fn limited(&self) -> f64 {
        self.time_degraded()
    }
}
