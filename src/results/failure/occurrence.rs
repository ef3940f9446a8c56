//! What the rows of a failure do not say: how often it occurs, and when it does harm.

use crate::Report;
use crate::figure::amount::time;
use hadr_core::phrase::plural;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Occurrence {
    /// How often one component fails in this way, at any time of the week. None if the scenario gives no rate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_year: Option<f64>,
    /// For a gray failure, whose `any_of` is 0: the equivalent servers that it stands for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub servers: Option<u32>,
    /// For a failure without impact with mean times: the seconds after which a longer one affects users.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub harmless_for: Option<f64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recurring_outage: Option<RecurringOutage>,
    /// Whether it takes down a member that is replaced without a health check, so that no detection time counts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub omits_detection: bool,
    /// Whether it is an incident with `judged: false` that no objective names. No design is chosen by it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_question: bool,
    /// For an incident whose first event has the default `at`, and which has later ones: that time, in seconds. The
    /// timeline counts from it, but `at` counts from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_event_at: Option<f64>,
}

/// A failure has left too little capacity for the peaks of demand, and nothing restores it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecurringOutage {
    /// The longest one, in seconds.
    pub duration: f64,
    pub per_week: usize,
}

impl RecurringOutage {
    /// `for up to 2 h at 7 peaks a week`.
    pub fn text(self) -> String {
        format!("for up to {} at {} a week", time(self.duration), plural(self.per_week, "peak"))
    }
}

impl Report {
    /// `when` names a failure. Results saved before 0.6 have nothing.
    #[doc(hidden)]
    pub fn occurrence(&self, when: &str) -> Occurrence {
        self.occurrences.get(when).copied().unwrap_or_default()
    }
}
