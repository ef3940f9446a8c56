//! Clients who have given up their entry point, and still wait for other failed ones.
//!
//! A health check tests all routes at once, but a client tries one after another. Until such a *search* finds a route
//! that works, its clients are still counted on the route that they have given up.

use super::{EntryState, RouteBelief, RouteShares, detection_time};
use crate::journal::{Label, UsersWait};
use crate::moment::order::{Clock, Event};
use crate::serve::Outages;
use crate::system::graph::{RouteSpec, UserGroupId};
use crate::watch::{Alternative, Reply, next_failed_attempt};

/// The search of the clients who have given up one route.
#[derive(Clone, Copy)]
pub(super) struct Search {
    position: usize,
    /// Their share of the user group.
    share: f64,
    /// The number of attempts that have failed.
    attempts: u32,
    /// The time at which the running attempt fails.
    pub due: f64,
}

impl Search {
    /// Begins a search whose first attempt fails `now`.
    pub fn new(position: usize, share: f64, now: f64) -> Self {
        Self { position, share, attempts: 0, due: now }
    }
}

impl EntryState {
    /// Lets the clients who are due try their next route. `healthy` says which routes work. Returns the most attempts
    /// in which those clients have failed, or 0 if none is due.
    #[cold]
    pub(super) fn continue_searches(
        &mut self,
        healthy: &[bool],
        group: UserGroupId,
        routes: &[RouteSpec],
        clock: &mut Clock,
        outages: Outages,
    ) -> u32 {
        let users = outages.system.user_group(group.0);
        let mut servers = Vec::new();
        for ((route, belief), &works) in routes.iter().zip(&self.beliefs).zip(healthy) {
            let reply = match (belief.is_withdrawn, works) {
                (true, _) => Reply::NotTried,
                (false, true) => Reply::Works,
                (false, false) => Reply::Fails,
            };
            servers.push(Alternative { weight: route.weight, reply });
        }
        self.are_shares_current = false;
        let mut most_attempts = 0;
        self.searches.retain_mut(|search| {
            if healthy[search.position] {
                return false;
            }
            while search.due <= clock.now {
                search.attempts += 1;
                most_attempts = most_attempts.max(search.attempts);
                let Some(next) = next_failed_attempt(&servers, search.position, search.attempts) else { return false };
                search.share *= next.probability;
                let delay = detection_time(users, &routes[next.position], &RouteBelief::HEALTHY, clock, outages);
                if delay > 0.0 {
                    let label = Label::Users(group.0, UsersWait::EntryCheck);
                    search.due = clock.schedule_check(delay, None, Event::EntryCheck(group.0), label);
                }
            }
            true
        });
        most_attempts
    }

    /// Takes the clients who are still searching out of the `shares` of the healthy routes.
    pub(super) fn hold_back_searches(&self, shares: &mut RouteShares) {
        let searching: f64 = self.searches.iter().map(|search| search.share).sum();
        let total = searching.max(1.0);
        for share in shares.iter_mut() {
            *share *= 1.0 - searching / total;
        }
        for search in &self.searches {
            shares[search.position] += search.share / total;
        }
    }
}
