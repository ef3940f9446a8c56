//! The one rule that gives every verdict.
//!
//! A verdict follows from how a figure compares with its limit ([`Measured`]), and from the open doubts about that
//! figure ([`Doubt`]). A doubt that could reverse the comparison makes the verdict inconclusive.

use super::held::Held;
use super::verdict::{ServiceFigure, Verdict};

/// How a figure compares with its limit. It is no verdict, since a doubt can still reverse it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Measured {
    WithinLimit,
    AboveLimit,
    /// The trials do not tell on which side of the limit the figure is.
    TooClose,
    /// Nothing was simulated that could have exceeded the limit.
    Untested,
}

/// A reason why the comparison of a figure with its limit may be wrong.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Doubt {
    /// The file leaves something open whose other answer would miss the limit.
    OpenQuestion,
    /// Nothing has looked for open questions, as in a screening or an interrupted study.
    Unchallenged,
    /// The model leaves out something that is known to make the figure worse.
    Unmodeled,
    /// A figure is within its limit only with a guess, an assumed time or a questioned cell.
    GuessedPass,
    /// A figure is above its limit only with a guess, an implied link or a questioned cell.
    GuessedMiss,
    /// The figure comes from the trial with mean times, but the objective has a low confidence, so that figure does not
    /// decide it.
    MeanTimes,
    /// A search for the worst case has ended early.
    IncompleteSearch,
    /// Other values of the uncertain inputs give another verdict.
    UncertainInputs,
    /// The columns of the list may mean something else, including those of its tests.
    UnconfirmedReading,
    /// A real test has measured a figure above the limit.
    MissedInTest,
}

/// Gives the verdict on a figure. A miss is a FAIL and a figure within its limit a PASS, unless a doubt could reverse
/// it.
pub fn decide(measured: Measured, doubts: &[Doubt]) -> Held {
    if doubts.contains(&Doubt::MissedInTest) {
        return if doubts.contains(&Doubt::UnconfirmedReading) { Held::Undecided } else { Held::Missed };
    }
    if doubts.iter().any(|doubt| doubt.could_reverse(measured)) {
        return Held::Undecided;
    }
    match measured {
        Measured::WithinLimit => Held::Met,
        Measured::AboveLimit => Held::Missed,
        Measured::TooClose => Held::Undecided,
        Measured::Untested => Held::Untested,
    }
}

impl Doubt {
    fn could_reverse(self, measured: Measured) -> bool {
        match self {
            Self::OpenQuestion | Self::Unchallenged | Self::Unmodeled | Self::GuessedPass => {
                measured == Measured::WithinLimit
            }
            Self::GuessedMiss => measured == Measured::AboveLimit,
            Self::IncompleteSearch | Self::MissedInTest => measured != Measured::AboveLimit,
            Self::UnconfirmedReading => measured != Measured::Untested,
            Self::MeanTimes | Self::UncertainInputs => true,
        }
    }
}

impl Measured {
    /// Compares a figure that has no sampling error.
    pub fn exactly(is_within_limit: bool) -> Self {
        if is_within_limit { Self::WithinLimit } else { Self::AboveLimit }
    }

    /// Converts the result of a statistical test of the limit. `holds` is `None` if the test is inconclusive.
    pub fn of_test(holds: Option<bool>) -> Self {
        holds.map_or(Self::TooClose, Self::exactly)
    }

    /// Compares the confidence interval of an estimate with a limit.
    pub fn of_interval((low, high): (f64, f64), limit: f64) -> Self {
        if high <= limit {
            Self::WithinLimit
        } else if low > limit {
            Self::AboveLimit
        } else {
            Self::TooClose
        }
    }

    /// Recovers the comparison from a verdict that was decided without doubts.
    pub fn from_verdict(verdict: Held) -> Self {
        match verdict {
            Held::Met => Self::WithinLimit,
            Held::Missed => Self::AboveLimit,
            Held::Undecided => Self::TooClose,
            Held::Untested => Self::Untested,
        }
    }
}

impl Verdict {
    /// Sets the verdict from how its figure compares with its limit, without any doubts.
    #[doc(hidden)]
    pub fn measure(&mut self, measured: Measured) {
        self.verdict = decide(measured, &[]);
    }

    /// Decides the verdict again with a doubt that its own trials have raised.
    #[doc(hidden)]
    pub fn doubt(&mut self, doubt: Doubt) {
        self.verdict = decide(Measured::from_verdict(self.verdict), &[doubt]);
    }
}

impl ServiceFigure {
    /// Merges in the figure of another failure or search. It keeps the higher value and the worse verdict.
    #[doc(hidden)]
    pub fn worsen(&mut self, value: f64, verdict: Held) {
        self.value = self.value.max(value);
        if verdict.rank() < self.verdict.rank() {
            self.verdict = verdict;
        }
    }
}
