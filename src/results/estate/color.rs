//! The state of an application, and why it is amber.

use serde::Serialize;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// It misses a target whatever the guesses are.
    Red,
    Amber,
    Green,
    /// It is not judged, or has no target.
    #[default]
    Grey,
}

impl State {
    /// As the JSON has it.
    pub fn color(self) -> &'static str {
        match self {
            Self::Red => "red",
            Self::Amber => "amber",
            Self::Green => "green",
            Self::Grey => "grey",
        }
    }
}

/// Why a verdict is amber. Of several, the first is given.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Reservation {
    /// It misses a target, but might not if a cell or an unread column meant something else.
    Question,
    /// It misses a target with the guessed values, but might not without.
    Guesses,
    /// It is late because it waits for a team of stated size.
    Queue {
        team: String,
    },
    FailedTest,
    /// It passes, but has a questioned cell.
    Doubt,
    GuessedWork,
    GuessedLoss,
    /// It passes only if a required time is achieved.
    Requirement,
    /// In a scenario that was imported before 0.12, which has no doubt about it.
    UnlistedDependency,
    /// It needs an application with a failed test, a doubt, guessed work or an unlisted dependency.
    Dependency,
    /// It passes, but a column or a sheet is not read.
    Unread,
    Inconclusive,
}
