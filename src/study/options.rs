//! Run options that override the scenario.

/// What the caller wants different from the file.
#[derive(Clone, Debug, Default)]
pub struct Asked {
    pub seed: Option<u64>,
    /// How many histories of each loss.
    pub trials: Option<u32>,
    /// 0: as many as there are cores.
    pub threads: usize,
    /// One drawn history instead of the expected one.
    pub trial: Option<u32>,
    /// Only the loss of this name.
    pub only: Option<String>,
    /// Draw only the losses that an objective speaks of: enough for a design that is only compared.
    pub verdicts_only: bool,
}
