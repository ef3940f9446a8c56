//! The outcome of a search for the cheapest design.

use super::Scorecard;
use serde::{Deserialize, Serialize};

/// All candidates of a search, and the cheapest that passes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Optimization {
    /// By increasing infrastructure cost.
    pub candidates: Vec<Candidate>,
    /// An index into `candidates`; none if no candidate passes.
    pub best: Option<usize>,
    /// Combinations that are no valid scenario: each title with its first error.
    pub invalid: Vec<(String, String)>,
}

/// One variant with one value of each parameter.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Candidate {
    pub title: String,
    pub variant: Option<String>,
    /// Each parameter's path and value.
    pub settings: Vec<(String, String)>,
    pub evaluation: Evaluation,
    /// The figures that its evaluation produced.
    pub scorecard: Scorecard,
}

/// How far a candidate was simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Evaluation {
    /// Not simulated: a cheaper design passes.
    Skipped,
    /// Rejected on single failures and incidents, without an annual estimate.
    Failures,
    Full,
}
