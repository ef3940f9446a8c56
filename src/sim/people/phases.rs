//! How far each runbook is, as the recovery phase of the users who wait for its orders.

use super::{People, State};
use crate::engine::on_grid;
use crate::system::{Purpose, Runbook, System};
use hadr_core::wait_reason::WaitReason;

impl People {
    /// The phase of the most advanced runbook that has yet to give or to complete an order with this purpose.
    pub(crate) fn pending_phase(&self, purpose: Purpose, now: f64, system: &System) -> Option<WaitReason> {
        let phase_of_order = |&(runbook, step): &(Runbook, usize)| {
            let (current_step, phase) = self.step_and_phase(runbook, now)?;
            let is_restoring = phase == WaitReason::Switching && matches!(purpose, Purpose::Restore(_));
            (step >= current_step).then_some(if is_restoring { WaitReason::Restoring } else { phase })
        };
        system.purposes.steps(purpose).iter().filter_map(phase_of_order).max()
    }

    /// None unless the runbook is triggered or running.
    pub(super) fn step_and_phase(&self, runbook: Runbook, now: f64) -> Option<(usize, WaitReason)> {
        let progress = &self.runbook_states[runbook];
        match progress.state {
            State::Idle => None,
            State::Triggered(_) if self.marks_notices && now < on_grid(progress.noticed) => {
                Some((0, WaitReason::Undetected))
            }
            State::Triggered(_) => Some((0, WaitReason::Deciding)),
            State::AwaitingDependency { step, .. } => Some((step, WaitReason::Deciding)),
            State::Executing { step, .. }
            | State::AwaitingEffect { step, .. }
            | State::AwaitingSwitchover { step, .. }
            | State::AwaitingReplica { step, .. } => Some((step, WaitReason::Switching)),
        }
    }
}
