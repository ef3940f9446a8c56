//! The state of one measure of downtime during an outage, and the rules by which its cause changes.
//!
//! A *measure* is one way to count a user group's downtime, such as the time without any service or without one
//! feature. An outage has an [`Account`] for each measure. Downtime first *accrues* there, and is later *booked* in the
//! totals of the trial under the account's *cause*, which is a set of failed components.

use super::attribution::{Cause, Damage, RecentCauses, aftermath, drains, is_past_maintenance, is_planned};
use super::cut_set::Components;
use super::measure::DowntimeMeasure;
use super::planned::{Change, Planned, PlannedMoves};
use hadr_sim::Trial;
use hadr_sim::system::graph::UserGroupId;
use hadr_sim::system::{Component, System, UserGroup};

/// An unserved share below this is rounding error and counts as zero.
pub(super) const NEGLIGIBLE_SHARE: f64 = 1e-9;

/// The state of one measure of a user group's downtime during an outage. The measure's *column* says what the users
/// lack: any service, full service, or one feature.
#[derive(Clone, Default)]
pub(super) struct Account {
    /// The share of users affected at the last change.
    pub share: f64,
    /// The share just before the next change. It differs from [`Self::share`] while users sign in.
    pub share_after: f64,
    /// The last share that held for a positive time. Any rise above it interrupts more users.
    pub share_held: f64,
    /// The downtime per user that has accrued under the current weight, cause and month, and is not yet booked.
    pub downtime: f64,
    /// The interruptions per user that have accrued in the same way.
    pub outages: f64,
    /// The accrued downtime in clock time, not weighted by demand. It stays 0 for a group without a demand profile.
    pub elapsed: f64,
    /// The accrued interruptions, not weighted by demand. They also stay 0 without a demand profile.
    pub elapsed_outages: f64,
    /// The downtime booked in this outage, times its sampling weights.
    pub weighted: f64,
    /// The downtime booked in this outage, without sampling weights.
    pub unweighted: f64,
    /// The failures to which the downtime is charged at present.
    pub cause: Cause,
    /// Whether the cause is the only failure on the users' path. Then recovery alone cannot change it.
    pub is_sole_cause: bool,
    /// The part of the outage that maintenance has caused.
    pub planned: Planned,
    /// The share that was unserved before any component failed, as in a pool that is too small.
    pub baseline: f64,
    /// The time since which the outage has continued without a failed component.
    repaired_at: Option<f64>,
    /// How many failed components were on the users' path at the last change.
    failures_on_path: usize,
    /// Whether the last change has brought an earlier failure onto the users' path, so that they are now down for
    /// another reason.
    has_new_reason: bool,
}

/// The reason for which the users of an account are down after a change.
enum Blame {
    /// The users are down for the same cause as before.
    Unchanged,
    /// No more users are down than without any failure.
    Baseline,
    /// The users are down although no component is: they wait for a restore, for capacity or for a failback.
    Aftermath,
    /// The users are down because of the components that are down now.
    Failures,
}

impl Account {
    /// Whether the cause is certain to stay the same at a new `share`, given that nothing has failed or been repaired.
    ///
    /// A sole cause stays the cause unless more users are affected. The exception is an account with a
    /// [`Self::baseline`]: if the share falls to the baseline, the outage no longer has a cause.
    pub fn keeps_sole_cause(&self, share: f64) -> bool {
        self.is_sole_cause && self.baseline == 0.0 && share <= self.share
    }

    /// Notes how many failed components are on the users' path.
    ///
    /// `is_quiet` says that nothing has failed or been repaired in this instant. If the number rises all the same, the
    /// users have met an earlier failure, and are down for a new reason. For example, users whose server has failed
    /// first wait for its detection. Only then do they wait for room on a pool that had already lost another server.
    pub fn note_failures(&mut self, failures_on_path: usize, is_quiet: bool) {
        self.has_new_reason = is_quiet && failures_on_path > self.failures_on_path;
        self.failures_on_path = failures_on_path;
    }

    /// Whether the users in this account's `column` are down for the same causes as the users without any service.
    /// `shares` has the affected share of each column.
    pub fn has_causes_of_outage(&self, column: usize, shares: &[f64]) -> bool {
        let share = shares[column];
        let has_same_share = share == shares[DowntimeMeasure::ANY_SERVICE];
        // Once all users are down, all columns have the same share, whatever their causes. Equal shares then prove
        // nothing for a column that was affected before.
        let cannot_hide_own_causes = share < 1.0 || self.share == 0.0;
        column == DowntimeMeasure::ANY_SERVICE || (has_same_share && cannot_hide_own_causes)
    }

    /// Updates the planned part of the outage, whose share is about to become `share`.
    ///
    /// `down` are the failures and the maintenance on the users' path. Afterwards, it includes maintenance only if that
    /// has caused some of the outage.
    ///
    /// Maintenance that has ended sessions during a lockout stays a cause after its end. The users then wait only for
    /// the repair of their sign-in dependency, so that time is not planned.
    pub fn update_planned(
        &mut self,
        group: UserGroup,
        share: f64,
        down: &mut Components,
        lacks_data: bool,
        moves: &mut PlannedMoves,
        trial: &Trial,
    ) {
        let is_new = self.share == 0.0;
        let has_risen = is_new || share > self.share_after + NEGLIGIBLE_SHARE;
        let mut ended = Components::new();
        if is_planned(down) && trial.traffic.is_locked_out(group, trial.system, &trial.stages()) {
            ended.extend(down.iter().copied().filter(|&cause| is_past_maintenance(cause, trial)));
            down.retain(|cause| !ended.contains(cause));
        }
        // If more users are affected although nothing is down or lost, a drain for maintenance may be the cause.
        if down.is_empty() && has_risen && !lacks_data {
            down.extend(drains(trial));
        }
        // An outage that was under way is never wholly planned, however few users it has left.
        let before = if is_new { 0.0 } else { self.share_after.max(f64::MIN_POSITIVE) };
        let change = Change { group, down, lacks_data, is_new, before, has_risen };
        self.planned.update(&change, moves, trial);
        if !down.is_empty() {
            moves.note(&change, self.planned.is_involved() && is_planned(down), trial);
        }
        if !self.planned.is_involved() {
            down.retain(|cause| !matches!(cause, Component::Maintenance(_)));
        }
        if !ended.is_empty() {
            down.extend(ended);
            down.sort_unstable();
        }
    }

    /// Returns the cause from now on, or `None` if the cause does not change. `share` is about to replace
    /// [`Self::share`], `down` are the failed components on the users' path, and `damage` is the data that users lack.
    pub fn next_cause(
        &mut self,
        group: UserGroup,
        share: f64,
        down: &[Component],
        damage: Option<Damage>,
        recent: &mut RecentCauses,
        trial: &Trial,
    ) -> Option<Cause> {
        let system = trial.system;
        let now = trial.clock.now;
        if let Some(Damage { service, is_total: true, .. }) = damage {
            return Some(Cause::data_loss(service));
        }

        let is_outdated = self.is_cause_outdated(down);
        // The time since the repair starts again whenever the share changes.
        if self.repaired_at.is_none() || share != self.share {
            self.repaired_at = down.is_empty().then_some(now);
        }
        if !is_outdated && self.ignores_failures(share, damage, trial) {
            return None;
        }
        // This comes after `ignores_failures`, so that an ignored failure does not reset the time since the repair.
        if !down.is_empty() {
            self.repaired_at = None;
        }

        match self.blame(share, down, damage, is_outdated, trial) {
            Blame::Unchanged => None,
            Blame::Baseline => Some(Cause::default()),
            Blame::Aftermath => {
                let cause = self.cause_while_nothing_is_down(group, damage, recent, trial);
                let is_unexplained = cause.failed.is_empty() && !self.planned.is_involved();
                if is_unexplained {
                    self.baseline = share;
                }
                Some(cause)
            }
            // Corrupt data stops users, whatever else happens to be down.
            Blame::Failures if damage.is_some_and(|damage| damage.corruption.is_some()) => {
                damage.map(|damage| Cause::new(&damage.stand_in(system), system))
            }
            Blame::Failures => {
                // The cause is remembered only to explain a later failback.
                if can_fail_back(group, system) {
                    recent.remember(group, down, now);
                }
                Some(Cause::new(down, system))
            }
        }
    }

    /// Whether the outage is one that no repair ends. Such an outage keeps its cause, whatever else fails meanwhile.
    fn ignores_failures(&self, share: f64, damage: Option<Damage>, trial: &Trial) -> bool {
        let awaits_restore = damage.is_some() && share <= self.share;
        let has_outlasted_repair = || self.repaired_at.is_some_and(|at| trial.clock.now > at + aftermath(trial.system));
        awaits_restore || has_outlasted_repair()
    }

    /// Decides why the users are down at their new `share`.
    fn blame(&self, share: f64, down: &[Component], damage: Option<Damage>, is_outdated: bool, trial: &Trial) -> Blame {
        let is_within_baseline = down.is_empty() && damage.is_none() && share <= self.baseline + NEGLIGIBLE_SHARE;
        if is_within_baseline {
            return Blame::Baseline;
        }
        let may_keep_cause = !is_outdated && !self.has_new_reason;
        if may_keep_cause && self.cause.persists(down, share.total_cmp(&self.share), trial) {
            return Blame::Unchanged;
        }
        if down.is_empty() { Blame::Aftermath } else { Blame::Failures }
    }

    /// Whether the cause must be found again, however the share of affected users has changed.
    fn is_cause_outdated(&self, down: &[Component]) -> bool {
        let is_new = self.share == 0.0;
        let has_become_planned = self.planned.is_involved() && is_planned(down) && !is_planned(&self.cause.failed);
        let has_become_unplanned = !self.planned.is_involved() && is_planned(&self.cause.failed);
        is_new || has_become_planned || has_become_unplanned || self.cause.lost_data.is_some()
    }

    /// Finds the cause for users who are down with no failed component on their path: for a restore, for lack of
    /// capacity, or in a failback.
    fn cause_while_nothing_is_down(
        &self,
        group: UserGroup,
        damage: Option<Damage>,
        recent: &RecentCauses,
        trial: &Trial,
    ) -> Cause {
        let system = trial.system;
        if let Some(damage) = damage {
            return Cause::new(&damage.stand_in(system), system);
        }
        let has_no_cause_yet = self.share == 0.0 || self.cause.failed.is_empty();
        // An outage that a rise in demand has caused must not be taken for the failback from a recent failure.
        if has_no_cause_yet && !self.planned.is_involved() && trial.has_only_followed_demand() {
            return Cause::default();
        }
        Cause::new(recent.latest(group, self.planned.is_involved(), trial), system)
    }
}

/// Whether a user group can have a failback, which needs a failover group or a choice of entries.
fn can_fail_back(group: UserGroup, system: &System) -> bool {
    !system.groups.is_empty() || system.graph.entry_routes(UserGroupId(group)).any(|routes| routes.len() > 1)
}
