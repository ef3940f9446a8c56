//! The users of one *flow*: those of one user group who reach one pool from one site.
//!
//! Each of them is served, waits for admission, or is down, so these three amounts add up to the flow's demand. The
//! users who are down form *cohorts*, one for each cause.

use super::expiry::Expiry;
use crate::serve::ServingNode;
use crate::system::{Component, Instance};
use crate::traffic::context::NEGLIGIBLE;
use crate::traffic::view::RequestObstacle;
use smallvec::SmallVec;

/// The state of the users of one flow.
#[derive(Debug, Default)]
pub(in crate::traffic) struct FlowUsers {
    /// The users who arrive.
    pub demand: f64,
    /// The users who have a session.
    pub served: f64,
    /// The users who wait for admission.
    pub waiting: f64,
    /// The users who are down, grouped by cause.
    pub down: SmallVec<DownCohort, 1>,
    /// The fraction of the users that no other flow of the pool counts. It is below 1 if the same users reach the pool
    /// on several paths.
    pub distinct: f64,
    /// The load per user, in users of the pool. Unless the flow is metered, only the [`Self::distinct`] users have any.
    pub weight: f64,
    /// The users who are admitted per second.
    pub sign_in_rate: f64,
    /// The users who arrive with a session from elsewhere, and so need not sign in. It is valid only during one update.
    pub seamless: f64,
    /// Whether the pool has collapsed from overload. The requests of the [`Self::served`] users then load the pool, but
    /// fail.
    pub is_collapsed: bool,
    /// The lockout, while its users cannot sign in.
    pub lockout: Option<Box<Lockout>>,
}

/// This is written by hand for speed: every episode copies all flows, nearly all of which have nobody down.
impl Clone for FlowUsers {
    #[inline]
    fn clone(&self) -> Self {
        let down = if self.down.is_empty() { SmallVec::new() } else { SmallVec::from(&self.down[..]) };
        Self { down, lockout: self.lockout.clone(), ..*self }
    }

    #[inline]
    fn clone_from(&mut self, source: &Self) {
        let Self { demand, served, waiting, down, distinct, weight, sign_in_rate, seamless, is_collapsed, lockout } =
            source;
        self.demand = *demand;
        self.served = *served;
        self.waiting = *waiting;
        self.distinct = *distinct;
        self.weight = *weight;
        self.sign_in_rate = *sign_in_rate;
        self.seamless = *seamless;
        self.is_collapsed = *is_collapsed;
        if !(self.down.is_empty() && down.is_empty()) {
            self.down.clear();
            self.down.extend(down);
        }
        if self.lockout.is_some() || lockout.is_some() {
            self.lockout.clone_from(lockout);
        }
    }
}

/// Users who are down for the same reason.
#[derive(Clone, Copy, Debug)]
pub(in crate::traffic) struct DownCohort {
    pub amount: f64,
    pub cause: DownCause,
}

/// The reason for which a cohort of users is down.
#[derive(Clone, Copy, Debug)]
pub(in crate::traffic) enum DownCause {
    /// Their instance has failed, and is still sent this share of the demand.
    Undetected { instance: Instance, share: f64 },
    /// Their clients time out at `timeout_at`, and then follow the retry schedule. `remaining` is the share of the
    /// original cohort that has not retried yet. They have made so many failed `attempts`, the first at `instance`.
    Retrying { instance: Instance, attempts: u32, timeout_at: f64, next_step: f64, remaining: f64 },
    /// They still use the address of a former primary.
    StaleAddress(Expiry),
    /// Their requests are bound to something that cannot serve them.
    Blocked(RequestObstacle),
    /// They have no session, and a sign-in dependency is unavailable.
    LockedOut,
}

impl DownCause {
    /// Returns the cause for clients who begin `now` to wait for a timeout.
    pub fn retrying(instance: Instance, attempts: u32, timeout_at: f64, now: f64) -> Self {
        Self::Retrying { instance, attempts, timeout_at, next_step: now, remaining: 1.0 }
    }
}

impl DownCohort {
    pub fn obstacle(&self) -> Option<RequestObstacle> {
        match self.cause {
            DownCause::Undetected { instance, .. } => Some(RequestObstacle::Instance(instance)),
            DownCause::Blocked(obstacle) => Some(obstacle),
            DownCause::Retrying { .. } | DownCause::StaleAddress(_) | DownCause::LockedOut => None,
        }
    }

    /// Returns the share of the flow's demand that is still sent to the cohort's failed instance, or 0 if there is
    /// none.
    pub fn misrouted_share(&self) -> f64 {
        if let DownCause::Undetected { share, .. } = self.cause { share } else { 0.0 }
    }

    pub fn has_stale_address(&self) -> bool {
        matches!(self.cause, DownCause::StaleAddress(_))
    }

    pub fn is_locked_out(&self) -> bool {
        matches!(self.cause, DownCause::LockedOut)
    }
}

impl FlowUsers {
    #[inline]
    pub fn is_fully_served(&self) -> bool {
        self.waiting == 0.0 && self.down.is_empty()
    }

    /// Whether the outages of this flow count against its users. They do not if another flow already counts all these
    /// users, unless the pool refuses the load of this flow.
    #[inline]
    pub fn has_own_users(&self) -> bool {
        let has_refused_load = self.weight > 0.0 && (self.waiting > 0.0 || self.is_collapsed);
        self.demand > NEGLIGIBLE && (self.distinct > 0.0 || has_refused_load)
    }

    #[inline]
    pub fn total_down(&self) -> f64 {
        self.down.iter().fold(0.0, |sum, cohort| sum + cohort.amount)
    }

    /// Returns the users whose requests fail for lack of capacity. Call it only if the pool is full.
    pub fn turned_away(&self) -> f64 {
        if self.is_collapsed { self.served + self.waiting } else { self.waiting }
    }

    /// Returns the users who wait for a sign-in dependency.
    pub fn locked_out(&self) -> f64 {
        self.down.iter().filter(|cohort| cohort.is_locked_out()).fold(0.0, |sum, cohort| sum + cohort.amount)
    }

    /// Sets the demand. Additional users are also sent to instances whose failure is undetected.
    #[inline]
    pub fn set_demand(&mut self, demand: f64) {
        if !self.down.is_empty() && demand < self.demand {
            self.shrink_undetected(demand);
        }
        let mut increase = demand - self.demand;
        self.demand = demand;
        for cohort in &mut self.down {
            if let DownCause::Undetected { share, .. } = cohort.cause {
                let misrouted = (share * demand - cohort.amount).min(increase).max(0.0);
                cohort.amount += misrouted;
                increase -= misrouted;
            }
        }
    }

    /// Shrinks the cohorts at failed instances in proportion to a lower `demand`. Nobody knows of these failures yet,
    /// so the users who stay away, as after a failure in an earlier tier, had their share of every instance.
    fn shrink_undetected(&mut self, demand: f64) {
        let mut available = demand;
        for cohort in &mut self.down {
            if matches!(cohort.cause, DownCause::Undetected { .. } | DownCause::Retrying { .. }) {
                cohort.amount *= demand / self.demand;
                available -= cohort.amount;
            }
        }
        self.served = self.served.min(available.max(0.0));
    }

    /// Applies a drop in demand. The drop removes waiting users first, then users who are down, and served users last.
    /// Returns the number of users who are not down, which is the sum of the served and the waiting ones.
    #[inline]
    pub fn trim_to_demand(&mut self) -> f64 {
        if self.down.is_empty() {
            return self.demand;
        }
        let mut admissible = self.demand - self.total_down();
        if admissible < self.served - NEGLIGIBLE {
            for cohort in self.down.iter_mut().filter(|cohort| !matches!(cohort.cause, DownCause::Blocked(_))) {
                let removed = cohort.amount.min(self.served - admissible);
                cohort.amount -= removed;
                admissible += removed;
            }
        }
        if admissible > NEGLIGIBLE { admissible } else { 0.0 }
    }

    /// Moves users from waiting to served, or back if the amount is negative.
    #[inline]
    pub fn admit(&mut self, amount: f64) {
        // Leave no negligible remainder waiting.
        let amount = if self.waiting - amount < NEGLIGIBLE { self.waiting } else { amount };
        self.served += amount;
        self.waiting -= amount;
    }
}

/// A period in which the users of a flow cannot sign in.
#[derive(Clone, Debug)]
pub(in crate::traffic) struct Lockout {
    /// The failures that have ended sessions since it began.
    pub causes: Vec<Component>,
    /// The served users after the last pass.
    pub sessions: f64,
    /// For each partition, the primary that has held its sessions since the lockout began, or `None` once they have
    /// ended.
    pub(super) primaries: Vec<Option<ServingNode>>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_undetected_failure_keeps_its_share_in_a_dip_in_demand() {
        let cohort = DownCohort { amount: 250.0, cause: DownCause::Undetected { instance: 0, share: 0.25 } };
        let mut flow = FlowUsers { demand: 1000.0, served: 750.0, down: [cohort].into(), ..FlowUsers::default() };
        flow.set_demand(500.0);
        flow.served = flow.trim_to_demand();
        assert_eq!((flow.served, flow.total_down()), (375.0, 125.0));
        flow.set_demand(1000.0);
        assert_eq!((flow.trim_to_demand(), flow.total_down()), (750.0, 250.0));
    }
}
