//! When a failure starts, and what a figure is then.

use crate::search::line::highest;
use hadr_sim::SchedulePhase;

#[derive(Clone, Copy, PartialEq)]
pub(super) struct Start {
    /// In seconds on the trial's clock.
    pub at: f64,
    pub phase: SchedulePhase,
}

/// The value of one figure at a start.
#[derive(Clone, Copy)]
pub(super) struct StartValue {
    pub start: Start,
    pub value: f64,
}

/// The first of the starts with the highest value.
pub(super) fn worst_start(values: &[StartValue]) -> Option<StartValue> {
    let (&worst, _) = highest(values, |tried| Some(tried.value))?;
    Some(worst)
}
