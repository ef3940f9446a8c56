//! The arithmetic behind a verdict.

mod key;
mod path;

pub use key::ScenarioKey;
pub use path::{CriticalPath, Obstacle, ObstacleKind, Wait, WaitKind};

use super::endless;
use serde::{Deserialize, Serialize};

/// Why the figure of an objective is what it is. See [`Report::reason`](super::Report::reason).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Reason {
    /// The random trial at the judged quantile, numbered as `--trial` takes it. None for the trial with mean times, and
    /// for the annual estimate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trial: Option<u32>,
    /// The figure that the arithmetic gives, in the unit of the verdict. The verdict rounds a quantile up by at most 0.5 %.
    #[serde(deserialize_with = "endless")]
    pub value: f64,
    /// How that figure comes about.
    pub arithmetic: Arithmetic,
}

/// The terms of a figure, which depend on the kind of objective.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Arithmetic {
    /// A recovery time is a sum of waits.
    Recovery(CriticalPath),
}

impl Reason {
    pub(crate) fn keys_mut(&mut self) -> Vec<&mut ScenarioKey> {
        match &mut self.arithmetic {
            Arithmetic::Recovery(path) => path.keys_mut(),
        }
    }
}
