//! Lets the last test of an application count: a measured time replaces a guess, and one above its target any better time.
//!
//! A measured recovery may include waits that are simulated too, and one measured loss is no worst case, so each is a doubt.

use super::application::Application;
use super::protections::Protection;
use super::roles::Role;
use super::vocabulary::cells::TEST_RESULTS;
use hadr_core::value::Span;

/// The cells of the last test.
pub(super) struct Test<'c> {
    pub result: &'c str,
    pub recovery_time: Option<Span>,
    pub data_loss: Option<Span>,
}

impl Test<'_> {
    /// Returns the role of each cell that puts a verdict in doubt, and what completes a sentence about it.
    pub fn apply(&self, one: &mut Application) -> Vec<(Role, &'static str)> {
        let mut doubts = Vec::new();
        one.tested_recovery = one.rto.and(self.recovery_time);
        one.tested_loss = one.rpo.and(self.data_loss);
        if !self.result.is_empty() && TEST_RESULTS.get(&self.result.to_lowercase()).is_none() {
            doubts.push((Role::TestResult, "is no passed test"));
        }
        if let Some(time) = self.recovery_time.filter(|time| counts(*time, one.recovery, one.rto)) {
            one.recovery = Some(time);
            one.is_work_measured |= !one.has_failover();
            doubts.push((Role::TestRecovery, "is taken for the work of the recovery, and its waits are added"));
        }
        if let Some(loss) = self.data_loss
            && set_loss(one, loss)
        {
            doubts.push((Role::TestLoss, "is taken for the age of the newest copy"));
        }
        doubts
    }
}

fn counts(measured: Span, stated: Option<Span>, target: Option<Span>) -> bool {
    stated.is_none_or(|stated| stated.0 < measured.0 && target.is_some_and(|target| target.0 < measured.0))
}

/// Returns whether the loss counts.
fn set_loss(one: &mut Application, loss: Span) -> bool {
    if one.protection == Some(Protection::Replication) {
        let lag = if one.is_synchronous { Some(Span(0.0)) } else { one.lag };
        if counts(loss, lag, one.rpo) {
            (one.lag, one.is_synchronous) = (Some(loss), false);
            return true;
        }
    } else if one.has_backups() && loss.0 > 0.0 && counts(loss, one.log_interval.or(one.backup_interval), one.rpo) {
        (one.backup_interval, one.has_logs, one.log_interval) = (Some(loss), false, None);
        return true;
    }
    false
}
