//! Sets and reads the bandwidth of a link, including that of an implied link, which no file can state.

use crate::model::Scenario;
use hadr_core::value::DataRate;

impl Scenario {
    /// Limits the bandwidth of a link. An implied link stays implied, so the design keeps its components.
    #[doc(hidden)]
    pub fn limit_bandwidth(&mut self, link: &str, bandwidth: DataRate) {
        if let Some(stated) = self.links.get_mut(link) {
            stated.bandwidth = Some(bandwidth);
        } else {
            self.derived.implied_bandwidths.insert(link.into(), bandwidth);
        }
    }

    /// Returns the bandwidth that [`Self::limit_bandwidth`] has given an implied link.
    #[doc(hidden)]
    pub fn implied_bandwidth(&self, link: &str) -> Option<DataRate> {
        self.derived.implied_bandwidths.get(link).copied()
    }
}
