//! The released signatures that describe a failure as a `Loss`.

use crate::goal::Goal;
use hadr_record::{Figures, Key, TrialRecord};
use hadr_results::{Disruption, Loss};
use std::collections::BTreeMap;

/// The results of all trials of one failure or incident.
#[doc(hidden)]
pub struct Outcome {
    /// The failure or incident.
    #[doc(alias = "failure")]
    pub loss: Loss,
    /// The metrics of the trial with mean times.
    pub expected: BTreeMap<Key, f64>,
    /// The record of the trial with mean times.
    #[doc(alias = "record")]
    pub history: TrialRecord,
    /// Random trials: the distribution of each metric.
    #[doc(alias = "random trials")]
    pub drawn: Figures,
}

impl Outcome {
    pub(super) fn converted(&self) -> hadr_record::Outcome {
        hadr_record::Outcome {
            disruption: Disruption::from_released(&self.loss),
            expected: self.expected.clone().into_iter().collect(),
            history: self.history.clone(),
            drawn: self.drawn.clone(),
        }
    }
}

impl Goal<'_> {
    /// Whether the objective covers this failure.
    #[doc(alias = "covers")]
    pub fn concerns(&self, failure: &Loss, record: &TrialRecord) -> bool {
        self.covers(&Disruption::from_released(failure), record)
    }
}
