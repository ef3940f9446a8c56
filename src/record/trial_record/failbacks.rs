//! Says when a trial has failed back, by a runbook or automatically.

use super::TrialRecord;
use hadr_sim::system::System;
use hadr_sim::{AutomaticFailback, RunbookExecution};

impl TrialRecord {
    /// Whether anything has failed back.
    pub fn has_failback(&self) -> bool {
        !self.operations.automatic_failbacks.is_empty()
            || self.operations.executed_runbooks.iter().any(|run| run.fails_back)
    }

    /// Whether any failback is under way at a time.
    pub fn is_failing_back(&self, time: f64) -> bool {
        self.runbook_failback_at(time).is_some() || self.automatic_failbacks_at(time).next().is_some()
    }

    /// Whether an *unscheduled* failback is under way at a time: one that the file states, and that has no window.
    pub fn is_in_unscheduled_failback(&self, time: f64, system: &System) -> bool {
        let is_unscheduled = |failback: &AutomaticFailback| {
            system.failover_group(system.partitions_of(failback.service).start).has_unscheduled_failback()
        };
        self.runbook_failback_at(time).is_some_and(|run| system.runbook_window(run.runbook).is_none())
            || self.automatic_failbacks_at(time).any(is_unscheduled)
    }

    /// Returns the runbook that is failing back at a time, if any.
    pub fn runbook_failback_at(&self, time: f64) -> Option<&RunbookExecution> {
        self.operations.executed_runbooks.iter().find(|run| run.fails_back && (run.decided..=run.ended).contains(&time))
    }

    fn automatic_failbacks_at(&self, time: f64) -> impl Iterator<Item = &AutomaticFailback> {
        let failbacks = self.operations.automatic_failbacks.iter();
        failbacks.filter(move |failback| (failback.began..=failback.ended).contains(&time))
    }
}
