//! Adds the failbacks of a failure to its interruption, for an RTO without `after`.
//!
//! An RTO judges each interruption by itself, with one exception. If the file states a failback and gives it no window,
//! users bear the failover and the failback as the cost of one failure, at times that nobody has chosen. An RTO with
//! `after` times only what it names, and in a sequence each failure and each failback may take the whole limit.

use super::CompiledObjective;
use crate::critical_path::Interruption;
use hadr_record::TrialRecord;
use hadr_scenario::model::Rto;
use hadr_sim::system::System;

/// What an RTO compares with its limit: an interruption on its clock, and those of the failbacks that add to it.
pub(crate) struct RecoveryTime {
    pub interruption: Interruption,
    pub failbacks: Vec<Interruption>,
}

impl RecoveryTime {
    /// Iterates over all its interruptions, in order.
    pub fn parts(&self) -> impl Iterator<Item = Interruption> {
        std::iter::once(self.interruption).chain(self.failbacks.iter().copied())
    }

    pub fn duration(&self) -> f64 {
        self.parts().map(|part| part.duration()).sum()
    }

    /// Returns the longest recovery time, or the first of several that are equally long.
    pub(super) fn longest(all: Vec<Self>) -> Option<Self> {
        all.into_iter().reduce(|longest, next| if next.duration() > longest.duration() { next } else { longest })
    }
}

impl CompiledObjective<'_> {
    /// Groups some interruptions into recovery times. Those of each subject must be consecutive, and in order.
    ///
    /// A failback adds to the longest interruption of its subject since the failbacks of the previous failure.
    pub(super) fn with_failbacks_added(
        &self,
        interruptions: Vec<Interruption>,
        rto: &Rto,
        record: &TrialRecord,
        system: &System,
    ) -> Vec<RecoveryTime> {
        let adds_failbacks = self.after.is_any() && record.last_failure.is_none();
        let mut all: Vec<RecoveryTime> = Vec::with_capacity(interruptions.len());
        // The position of the recovery time to which the next failback would add.
        let mut open = 0;
        for interruption in interruptions {
            let Some(timed) = self.on_clock(interruption, rto, record, system) else { continue };
            if let Some(earlier) = all.get_mut(open)
                && earlier.interruption.affected == timed.affected
            {
                if adds_failbacks && record.is_in_unscheduled_failback(interruption.start, system) {
                    earlier.failbacks.push(timed);
                    continue;
                }
                if !earlier.failbacks.is_empty() || timed.duration() > earlier.duration() {
                    open = all.len();
                }
            } else {
                open = all.len();
            }
            all.push(RecoveryTime { interruption: timed, failbacks: Vec::new() });
        }
        all
    }
}
