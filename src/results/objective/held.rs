//! The four verdicts that an objective can have.

use serde::{Deserialize, Serialize};

/// The status of an objective: pass, fail, inconclusive or untested.
#[doc(alias = "status")]
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Held {
    /// Pass: the figure is within the limit.
    Met,
    /// Fail: the figure exceeds the limit.
    Missed,
    /// Inconclusive: the confidence interval includes the limit, the verdict depends on uncertain inputs, the
    /// file leaves open something that would make it a miss, or the verdict on an application rests on a guess.
    #[doc(alias = "inconclusive")]
    Undecided,
    /// Nothing was simulated that could have violated it.
    Untested,
}

impl Held {
    /// All verdicts, from the worst to the best.
    #[doc(hidden)]
    pub const BY_SEVERITY: [Self; 4] = [Self::Missed, Self::Undecided, Self::Untested, Self::Met];

    #[doc(hidden)]
    pub fn worst(verdicts: impl IntoIterator<Item = Self>) -> Option<Self> {
        verdicts.into_iter().min_by_key(|held| held.rank())
    }

    /// Returns the position in [`Self::BY_SEVERITY`], which is lower for a worse verdict.
    #[doc(hidden)]
    pub fn rank(self) -> usize {
        Self::BY_SEVERITY.iter().take_while(|other| **other != self).count()
    }
}
