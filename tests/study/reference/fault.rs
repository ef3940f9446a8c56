//! How the check of one design ends.

use super::objective::{Figure, Objective, Scope};
use hadr::results::Held;

/// The factor that separates `Understated` from `SlightlyUnderstated`.
pub const MATERIAL: f64 = 1.01;

/// The verdicts on which the product and the judge agree; none for a relation between figures.
pub type Outcome = Result<Vec<Held>, Stop>;

pub enum Stop {
    /// The check does not apply, for this reason.
    Skip(&'static str),
    /// A trial is in a crash loop. The check is repeated with a horizon, which makes every trial affordable.
    NeedsHorizon,
    Fault(Fault),
}

/// A disagreement.
pub struct Fault {
    pub kind: FaultKind,
    pub text: String,
    /// The case that shows it, as `--timeline` takes it.
    pub case: Option<String>,
}

/// Faults are counted by this, and the shrinker preserves it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct FaultKind {
    pub problem: Problem,
    pub objective: Option<(Figure, Scope)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Problem {
    /// A covered case is worse than the product's figure, by over 1%.
    Understated,
    /// The same by less, which is counted apart so that it does not hide the larger misses.
    SlightlyUnderstated,
    /// The case that the product names is not covered, or does not give its figure.
    NotReproduced,
    FalsePass,
    FalseFail,
    /// The objective is untested or inconclusive without a reason.
    NoVerdict,
    /// Two answers that must be related are not.
    Unrelated,
    /// A trial did not stabilize.
    Unsettled,
    Panic,
}

impl Fault {
    pub fn new(problem: Problem, text: String) -> Self {
        Self { kind: FaultKind { problem, objective: None }, text, case: None }
    }

    pub fn of(objective: &Objective, problem: Problem, text: String, case: Option<String>) -> Self {
        let kind = FaultKind { problem, objective: Some((objective.figure, objective.scope)) };
        Self { kind, text: format!("`{}`: {text}", objective.name), case }
    }
}

impl From<Fault> for Stop {
    fn from(fault: Fault) -> Self {
        Self::Fault(fault)
    }
}

/// A fault with this text, unless a relation holds.
pub fn require(holds: bool, text: impl FnOnce() -> String) -> Result<(), Stop> {
    if holds { Ok(()) } else { Err(Fault::new(Problem::Unrelated, text()).into()) }
}

/// Whether a figure is above another by more than rounding error. Times are differences on a clock that runs for weeks.
pub fn exceeds(value: f64, other: f64) -> bool {
    value > other * (1.0 + 1e-6) + 1e-5
}

pub fn differs(value: f64, other: f64) -> bool {
    exceeds(value, other) || exceeds(other, value)
}
