//! The state of an application, and why it is amber.

use serde::Serialize;

/// The traffic-light state of an application or of one of its targets, from worst to best.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ApplicationState {
    /// It misses a target whatever the guesses are.
    Red,
    /// Its verdict is uncertain, for the reason that a [`Reservation`] gives.
    Amber,
    /// It meets its targets without a reservation.
    Green,
    /// It is not judged, or has no target.
    #[default]
    Grey,
}

impl ApplicationState {
    /// Returns the name of the state in the JSON.
    pub fn color(self) -> &'static str {
        match self {
            Self::Red => "red",
            Self::Amber => "amber",
            Self::Green => "green",
            Self::Grey => "grey",
        }
    }
}

/// The reason why a verdict is amber. If several apply, the first in this order is given.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Reservation {
    /// It would be red, but the reading of the list is not confirmed.
    UnconfirmedMiss,
    /// It misses a target, but might meet it if a questioned cell meant something else.
    Question,
    /// It misses a target with the guessed values, but might meet it with the real ones.
    Guesses,
    /// It misses its RTO because it waits for a team whose size the scenario states.
    Queue { team: String },
    /// It passes, but its last real test failed.
    FailedTest,
    /// It passes, but has a questioned cell.
    Doubt,
    /// It passes, but the time of its failover or its restore is guessed.
    GuessedWork,
    /// It passes, but its data loss follows from a guessed lag or interval.
    GuessedLoss,
    /// It passes only if a required time is achieved.
    Requirement,
    /// It passes, but is late if other work ends sooner, since its team then begins another task first.
    ShorterWork,
    /// It needs a service that the list lacks. Only a scenario imported before 0.12, which records no doubt about that,
    /// has this reservation.
    UnlistedDependency,
    /// It needs an application with a failed test, a doubt, guessed work or an unlisted dependency.
    Dependency,
    /// It would be green, but the reading of the list is not confirmed.
    UnconfirmedPass,
    /// It passes, but a column or a sheet is not read.
    Unread,
    /// The trials did not decide the verdict.
    Inconclusive,
}
