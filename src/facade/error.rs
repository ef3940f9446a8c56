//! Why a study could not be done.

use crate::checkpoint::{Damage, Defect, Shard};
use crate::scenario::Problems;
use std::io;
use std::path::PathBuf;

/// An error of the library. Its text says what is wrong and how to fix it.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    #[error("cannot read `{}`: {source}", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("cannot write `{}`: {source}", path.display())]
    Write { path: PathBuf, source: io::Error },
    /// All errors of a scenario, each with its line.
    #[error("{}", .0.render(false).trim_end())]
    Scenario(Box<Problems>),
    #[error("`{name}` cannot be read as a result: {reason}")]
    Result { name: String, reason: String },
    #[error("unknown variant `{name}`: {help}")]
    UnknownVariant { name: String, help: String },
    #[error("unknown failure `{name}`: {help}")]
    UnknownFailure { name: String, help: String },
    /// The values of a sweep or search, or the options of a fit, are unusable.
    #[error("{0}")]
    Parameters(String),
    /// An incident log cannot be read or fitted.
    #[error("{0}")]
    Log(String),
    #[error(
        "the scenario has no objectives to meet: add one, such as `objectives: {{uptime: {{availability: 99.99%}}}}`"
    )]
    NoObjectives,
    /// The work directory holds a different study, which is left untouched.
    #[error("the study in `{}` is {damage}: use its original command and version, or a new work directory", path.display())]
    OtherStudy { path: PathBuf, damage: Damage },
    #[error("`{}` is {damage}: run the original command with `--work-dir` to write it", path.display())]
    NoStudy { path: PathBuf, damage: Damage },
    #[error("round {round} is not planned in `{}`: `hadr merge` plans each next round", path.display())]
    NoRound { path: PathBuf, round: u32 },
    /// A merge lacks `absent` blocks. `defects` has the first few, and running `shards` again repairs all.
    #[error("the study is incomplete: {} cannot be used", crate::phrase::plural(*absent as usize, "block"))]
    Incomplete { absent: u64, defects: Vec<Defect>, shards: Vec<Shard> },
}

impl From<Problems> for Error {
    fn from(problems: Problems) -> Self {
        Self::Scenario(Box::new(problems))
    }
}
