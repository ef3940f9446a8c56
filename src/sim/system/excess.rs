//! How far normal operation adds to a stated data loss.

/// A measure of data loss in normal operation, beyond what its schedule or its stated lag gives. In seconds of writes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Excess {
    /// Over all times of the week.
    pub mean: f64,
    pub worst: f64,
}

impl Excess {
    pub const NONE: Self = Self { mean: 0.0, worst: 0.0 };
}
