//! What the rows of a failure do not say: how often it occurs, and when it does harm.

use crate::Report;
use crate::figure::amount::time;
use hadr_core::numerals::endless;
use hadr_core::phrase::plural;
use serde::{Deserialize, Serialize};

/// The frequency of one failure, and the circumstances that its rows do not show.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Occurrence {
    /// How often per year one component fails in this way, at any time of the week. It is `None` if the scenario gives
    /// no rate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub per_year: Option<f64>,
    /// The number of equivalent servers that a gray failure stands for. It is stored here because the
    /// [`Loss::any_of`](crate::Loss::any_of) of a gray failure is 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub servers: Option<u32>,
    /// If the failure affects nobody with mean times, the duration in seconds beyond which it would affect users.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub harmless_for: Option<f64>,
    /// The outage at each peak of demand, if the failure leaves too little capacity for good.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recurring_outage: Option<RecurringOutage>,
    /// The attempt whose failure prolongs the outage most on average. With mean times, that attempt succeeds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failed_attempt: Option<FailedAttempt>,
    /// Whether it takes down a member that is replaced without a health check, so that no detection time counts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub omits_detection: bool,
    /// Whether it is an incident with `judged: false` that no objective names. No design is chosen by it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_question: bool,
    /// The time of an incident's first event in seconds, if that has the default `at` and there are later events. The
    /// timeline counts from this time, but `at` counts from 0.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub first_event_at: Option<f64>,
}

/// An outage that returns at each peak of demand, because a failure has left too little capacity and nothing restores
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct RecurringOutage {
    /// The duration of the longest outage, in seconds.
    pub duration: f64,
    pub per_week: usize,
}

impl RecurringOutage {
    /// Returns a phrase such as `for up to 2 h at 7 peaks a week`.
    pub fn text(self) -> String {
        format!("for up to {} at {} a week", time(self.duration), plural(self.per_week, "peak"))
    }
}

/// What happens if one attempt of a recovery fails.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct FailedAttempt {
    /// What is attempted.
    pub action: AttemptedAction,
    /// The probability that one such attempt fails.
    pub probability: f64,
    /// The longest outage of any user group if it fails, in seconds and with mean times. It is infinite without a
    /// recovery.
    #[serde(deserialize_with = "endless")]
    pub recovery_time: f64,
}

/// An action that succeeds only with some probability.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AttemptedAction {
    /// A replica becomes primary.
    Promotion,
    /// A standby that is switched off starts.
    ColdStart,
    /// An operator takes a step of a runbook.
    Step,
    /// Data is restored.
    Restore,
}

impl Report {
    /// Returns the occurrence of the failure `when`. Results saved before 0.6 have only the default.
    #[doc(hidden)]
    pub fn occurrence(&self, when: &str) -> Occurrence {
        self.occurrences.get(when).copied().unwrap_or_default()
    }
}
