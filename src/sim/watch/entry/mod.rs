//! Selects the entries of each user group: which of its entry points DNS, a load balancer or its own clients choose.
//!
//! An *entry* has a *route* to each of its options. The known health of each route (a *belief*) follows its true health
//! after a detection time. This file decides where new users are sent, and `traffic::routing` moves the existing ones.
//!
//! If no route is healthy, users stay where they are. With deep checks they are instead routed as if all routes were
//! healthy, as Route 53 does. An operator takes as long to revert a DNS record as to change it. If a `back` runbook is
//! to return the users whom a check has moved, they stay away until its step, or until the routes that they use fail
//! too.
//!
//! `manual.rs` has what people see and change, `search.rs` the clients who try one route after another, and
//! `withdrawal.rs` takes routes out of use although they work.

mod manual;
mod search;
mod withdrawal;

use super::check::Checks;
use crate::engine::{Purpose, ROOT, numbered_stream, stream};
use crate::health::Health;
use crate::journal::{Label, UsersWait};
use crate::memory::refill::clone_in_place;
use crate::memory::tracked::Tracked;
use crate::moment::admissions::Stragglers;
use crate::moment::order::{Clock, Event};
use crate::serve::{Outages, Serve};
use crate::system::graph::{IdSet, PoolId, RouteSpec, Table, UserGroupId};
use crate::system::{CheckSpec, Service, Site, System, UserGroup, UsersSpec, Via};
use hadr_core::event::{EventKind, Route, Subject};
use search::Search;
use smallvec::SmallVec;
use std::sync::Arc;

const NEVER: f64 = f64::INFINITY;

/// The known health of one route.
#[derive(Clone, Copy)]
struct RouteBelief {
    /// The time at which [`Self::is_healthy`] toggles, or [`NEVER`] if no change is being detected.
    due: f64,
    is_healthy: bool,
    /// Whether a check would pass now. It is not updated for [`HealthSource::TrueState`].
    would_pass: bool,
    /// If the route last failed its check because one of its pools lacked a dependency, that pool.
    failed_by: Option<Service>,
    /// Whether the route is used only if no other is known to be healthy.
    is_withdrawn: bool,
    /// Whether a person has decided to leave the route, because it is sick.
    is_left: bool,
}

/// The signal by which the routes of an entry are judged healthy.
#[derive(Clone, Copy, PartialEq)]
enum HealthSource {
    /// Clients and operators see whether an entry is up. So does a check of services without dependencies.
    TrueState,
    /// The checks test only the entry point itself, and not its dependencies.
    ShallowChecks,
    /// The checks also test dependencies. A shared dependency fails all checks together, and all routes then count as
    /// healthy.
    DeepChecks,
}

impl HealthSource {
    fn of(users: &UsersSpec, routes: &[RouteSpec], system: &System) -> Self {
        let entries = || routes.first().into_iter().flat_map(|route| system.graph.destinations(route.edge));
        let is_checked = matches!(users.via, Via::Check(_));
        if !is_checked || !entries().any(|entry| system.has_checked_needs(entry.0)) {
            return Self::TrueState;
        }
        let mut pools = entries().flat_map(|entry| system.pools_of(entry.0));
        if pools.any(|pool| system.probes.services[pool].is_deep) { Self::DeepChecks } else { Self::ShallowChecks }
    }
}

/// One entry of one user group.
struct EntryState {
    /// The known health of each route. It is empty if there is only one route, and so no choice.
    beliefs: SmallVec<RouteBelief, 2>,
    /// The share of new users that takes each route.
    shares: RouteShares,
    /// Whether [`Self::shares`] is up to date with [`Self::beliefs`].
    are_shares_current: bool,
    /// Whether a route that users have left stays unused when it recovers.
    stays_after_recovery: bool,
    health_source: HealthSource,
    searches: Vec<Search>,
    /// The number of failed attempts of the clients that the last change of the shares has moved. It is at
    /// most 1 unless that change has come from a search.
    attempts: u32,
}

/// A derived `Clone` would copy item by item, which is several times slower.
impl Clone for EntryState {
    fn clone(&self) -> Self {
        Self {
            beliefs: SmallVec::from(&self.beliefs[..]),
            shares: SmallVec::from(&self.shares[..]),
            searches: self.searches.clone(),
            ..*self
        }
    }
}

/// The share of new users that takes each route of an entry.
type RouteShares = SmallVec<f64, 2>;
/// One flag for each route of an entry.
type RouteFlags = SmallVec<bool, 8>;

/// The entry selection of all user groups. An *entry* is the entry point of a group, or one of its own dependencies.
pub struct Entries {
    /// The entries of each user group, in the order of [`crate::system::graph::Graph::entry_routes`].
    states: Tracked<Table<UserGroupId, Vec<EntryState>>>,
    /// For each pool, the user groups that choose between it and other pools.
    choosing_groups: Arc<Table<PoolId, Vec<UserGroupId>>>,
    /// User groups whose shares have changed in this pass. May contain duplicates.
    pub changed: Vec<UserGroup>,
    /// User groups for which a detection timer has expired.
    due: Vec<UserGroupId>,
    /// User groups with an entry whose routes are all down. They are updated in every pass, because the root
    /// causes of an outage can change without any change of a service level.
    stranded: Vec<UserGroupId>,
    /// User groups with a route that is withdrawn, or is going to be. They are reviewed in every pass. May contain
    /// duplicates.
    watched: Vec<UserGroupId>,
    reviewed: Vec<UserGroupId>,
}

clone_in_place!(Entries { states, choosing_groups, changed, due, stranded, watched, reviewed });

impl Entries {
    pub fn new(system: &System) -> Self {
        let graph = &system.graph;
        let mut choosing_groups: Table<PoolId, Vec<UserGroupId>> = Table::with_len(graph.pools.len());
        let mut states: Table<UserGroupId, Vec<EntryState>> = Table::with_len(graph.groups.len());
        for group in graph.groups.ids() {
            for routes in graph.entry_routes(group) {
                let choices = if routes.len() > 1 { routes } else { &[] };
                let pools = choices.first().into_iter().flat_map(|route| graph.destinations(route.edge));
                for pool in pools {
                    choosing_groups[pool].push(group);
                }
                let beliefs = std::iter::repeat_n(RouteBelief::HEALTHY, choices.len()).collect();
                let health_source = HealthSource::of(system.user_group(group.0), choices, system);
                let is_checked = matches!(system.user_group(group.0).via, Via::Check(_));
                let stays_after_recovery = is_checked && system.returns_by_step(group.0);
                states[group].push(EntryState {
                    beliefs,
                    shares: SmallVec::from([1.0]),
                    are_shares_current: false,
                    stays_after_recovery,
                    health_source,
                    searches: Vec::new(),
                    attempts: 0,
                });
            }
        }
        let states = Tracked::new(states);
        let choosing_groups = Arc::new(choosing_groups);
        Self {
            states,
            choosing_groups,
            changed: Vec::new(),
            due: Vec::new(),
            stranded: Vec::new(),
            watched: Vec::new(),
            reviewed: Vec::new(),
        }
    }

    /// Resets for a new trial, at whose start the true health is known without delay.
    pub fn start(&mut self, system: &System, health: &Health, serve: &Serve) {
        self.changed.clear();
        self.stranded.clear();
        self.watched.clear();
        // A dependency that is missing at the start has been missing for longer than any service tolerates.
        let outages = Outages { serve, system, health, now: f64::INFINITY };
        for (group, users) in system.graph.groups.ids().zip(&system.user_groups) {
            let entries = self.states[group].iter_mut().zip(system.graph.entry_routes(group));
            for (state, routes) in entries.filter(|(_, routes)| routes.len() > 1) {
                state.beliefs.fill(RouteBelief::HEALTHY);
                state.searches.clear();
                let healthy = state.true_health(routes, users.site, outages);
                state.beliefs = healthy
                    .into_iter()
                    .map(|is_healthy| RouteBelief { is_healthy, would_pass: is_healthy, ..RouteBelief::HEALTHY })
                    .collect();
                // The default split applies if no route is healthy.
                state.shares = split(routes, std::iter::repeat_n(true, routes.len())).expect("there is an option");
                state.are_shares_current = false;
                state.update_shares(routes);
            }
        }
    }

    #[inline]
    pub(super) fn end_instant(&mut self) {
        self.changed.clear();
        self.reviewed.clear();
    }

    /// Returns the position of the first route of an entry that receives new users.
    pub fn target(&self, user_group: UserGroup, entry: usize) -> usize {
        self.shares(user_group, entry).iter().position(|share| *share > 0.0).unwrap_or(0)
    }

    /// Returns the share of new users that is sent to each route of an entry.
    pub(crate) fn shares(&self, user_group: UserGroup, entry: usize) -> &[f64] {
        &self.states[UserGroupId(user_group)][entry].shares
    }

    /// Returns the number of failed attempts of the users that the current [`Self::shares`] move.
    pub(crate) fn attempts(&self, user_group: UserGroup, entry: usize) -> u32 {
        self.states[UserGroupId(user_group)][entry].attempts
    }

    /// Returns the user groups with an entry whose routes are all down. May contain duplicates.
    pub(crate) fn stranded(&self) -> &[UserGroupId] {
        &self.stranded
    }

    /// Handles [`Event::EntryCheck`]: the next pass updates this user group.
    pub fn invalidate(&mut self, user_group: UserGroup) {
        self.due.push(UserGroupId(user_group));
    }

    /// Returns the check of each user group for which the known health of a route is about to change.
    pub(crate) fn pending_checks<'s>(&self, system: &'s System) -> impl Iterator<Item = &'s CheckSpec> {
        let is_pending = |state: &EntryState| state.beliefs.iter().any(|belief| belief.due < NEVER);
        self.states.iter().zip(&system.user_groups).filter_map(move |(states, users)| match &users.via {
            Via::Check(check) if states.iter().any(is_pending) => Some(check),
            _ => None,
        })
    }

    /// Cancels every pending change of the known health of a route. The next update of its user group starts it again.
    pub(crate) fn cancel_detections(&mut self) {
        for state in self.states.iter_mut().flatten() {
            for belief in &mut state.beliefs {
                belief.due = NEVER;
            }
            for search in &mut state.searches {
                search.due = f64::NEG_INFINITY;
            }
        }
    }

    /// Makes each failing check of a route pass now, if its pending recovery is one of the `stragglers`.
    pub(crate) fn admit(
        &mut self,
        stragglers: &Stragglers,
        clock: &mut Clock,
        system: &System,
        health: &Health,
        serve: &Serve,
    ) {
        for group in system.graph.groups.ids() {
            let beliefs = self.states[group].iter_mut().flat_map(|state| &mut state.beliefs);
            for belief in beliefs.filter(|belief| !belief.is_healthy && stragglers.include(belief.due)) {
                belief.due = clock.now;
                self.due.push(group);
            }
        }
        self.update_affected(clock, system, health, serve);
    }

    /// Determines which routes would pass a check. [`Self::settle`] then starts the timers.
    pub(super) fn follow_checks(&mut self, checks: &Checks, outages: Outages) {
        let Outages { serve, system, health, .. } = outages;
        let mut groups: IdSet<UserGroupId> = IdSet::default();
        let services = if health.reach_changed() { &system.order } else { checks.changed_answers() };
        for &group in services.iter().flat_map(|&service| &self.choosing_groups[PoolId(service)]) {
            groups.insert(group);
        }
        for group in groups.iter() {
            let from = system.user_group(group.0).site;
            let entries = self.states[group].iter_mut().zip(system.graph.entry_routes(group));
            for (state, routes) in entries.filter(|(state, _)| state.health_source != HealthSource::TrueState) {
                for (belief, route) in state.beliefs.iter_mut().zip(routes) {
                    let entry = serve.destination(route, system);
                    let would_pass = checks.would_pass(entry, from, outages);
                    if !would_pass {
                        let mut pools = system.pools_of(entry).into_iter();
                        belief.failed_by = pools.find(|&pool| !outages.has_own_fault(pool, from));
                    }
                    let has_changed = belief.would_pass != would_pass;
                    belief.would_pass = would_pass;
                    if has_changed {
                        self.due.push(group);
                    }
                }
            }
        }
    }

    /// Runs one pass: applies expired timers, and changes in services and in the network.
    #[inline]
    pub fn settle(&mut self, clock: &mut Clock, system: &System, health: &Health, serve: &Serve) {
        let has_changes = !self.due.is_empty() || !serve.changed().is_empty() || health.reach_changed();
        if has_changes || !self.stranded.is_empty() {
            self.update_affected(clock, system, health, serve);
        }
    }

    /// Updates each user group that is due or stranded, or that chooses between services of which one may have changed.
    #[cold]
    fn update_affected(&mut self, clock: &mut Clock, system: &System, health: &Health, serve: &Serve) {
        let mut affected = std::mem::take(&mut self.due);
        // `update` lists a group again if it is still stranded.
        affected.append(&mut self.stranded);
        if health.reach_changed() {
            affected.extend(self.choosing_groups.iter().flatten());
        } else {
            for &service in serve.changed() {
                affected.extend(&self.choosing_groups[PoolId(service)]);
            }
        }
        affected.sort_unstable();
        affected.dedup();
        for &group in &affected {
            self.update(group, clock, system, health, serve);
        }
        affected.clear();
        self.due = affected;
    }

    /// Applies the expired timers of a user group, starts one for each wrong belief, and recomputes the shares.
    fn update(&mut self, group: UserGroupId, clock: &mut Clock, system: &System, health: &Health, serve: &Serve) {
        let graph = &system.graph;
        let users = system.user_group(group.0);
        let outages = Outages { serve, system, health, now: clock.now };
        let entries = self.states[group].iter_mut().zip(graph.entry_routes(group));
        for (state, routes) in entries.filter(|(_, routes)| routes.len() > 1) {
            let mut route_health = working_routes(routes, users.site, outages);
            let is_stranded = !route_health.contains(&true);
            if is_stranded {
                self.stranded.push(group);
            }
            if state.health_source != HealthSource::TrueState {
                route_health = state.beliefs.iter().map(|belief| belief.would_pass).collect();
            } else if is_stranded {
                route_health = state.health_in_outage(routes, users.site, outages);
            }
            state.update_beliefs(&route_health, group, routes, clock, outages);
            let attempts = if state.searches.is_empty() {
                0
            } else {
                state.continue_searches(&route_health, group, routes, clock, outages)
            };
            let have_shares_changed = state.update_shares(routes);
            if have_shares_changed {
                state.attempts = attempts;
                self.changed.push(group.0);
                clock.log_event(|| {
                    EventKind::Routed { routes: state.used_routes(routes, system, serve) }
                        .of(Subject::users(&users.name))
                });
            }
        }
    }
}

impl RouteBelief {
    const HEALTHY: Self =
        Self { due: NEVER, is_healthy: true, would_pass: true, failed_by: None, is_withdrawn: false, is_left: false };

    /// Toggles the known health if its timer has expired.
    fn expire(&mut self, now: f64) {
        if self.due <= now {
            self.is_healthy = !self.is_healthy;
            self.due = NEVER;
        }
    }

    /// Makes a user group learn the true health of the route, at once or after `delay` seconds.
    fn change_to(&mut self, is_healthy: bool, delay: f64, group: UserGroupId, clock: &mut Clock, system: &System) {
        if delay > 0.0 {
            let admits = match &system.user_group(group.0).via {
                Via::Check(check) if is_healthy => Some(check),
                _ => None,
            };
            let wait = match self.failed_by {
                Some(service) if is_healthy && system.probes.services[service].is_deep => {
                    UsersWait::DeepEntryCheck(service)
                }
                _ => UsersWait::EntryCheck,
            };
            let label = Label::Users(group.0, wait);
            self.due = clock.schedule_check(delay, admits, Event::EntryCheck(group.0), label);
        } else {
            self.is_healthy = is_healthy;
        }
    }
}

/// Returns the seconds until a user group learns that its belief about a route is wrong. The time is infinite if a
/// person has to redirect the group.
fn detection_time(users: &UsersSpec, route: &RouteSpec, belief: &RouteBelief, clock: &Clock, outages: Outages) -> f64 {
    let is_healthy = !belief.is_healthy;
    let Outages { serve, system, health, .. } = outages;
    let service = system.service(serve.destination(route, system));
    let is_silent = |instance| !health.refuses(instance) && health.is_provisioned(instance);
    let times_out = service.instances.is_empty() || service.instances.iter().any(is_silent);
    // User groups at one site share the checks of an entry, and so a random stream. Checks that fail because of a
    // dependency all share one random phase, as the checks of instances do.
    let view = system.graph.flows[route.to].view;
    let key = match belief.failed_by {
        Some(_) => stream(ROOT, Purpose::EntryCheck),
        None => numbered_stream(service.key, Purpose::EntryCheck, system.graph.views[view].key),
    };
    match &users.via {
        Via::Check(check) => clock.sample_check(check, is_healthy, key, times_out),
        // Clients always try their preferred entry first, so they see a recovery at once.
        Via::Client { .. } if is_healthy => 0.0,
        Via::Client { timeout, first_retry, .. } if times_out => timeout + first_retry,
        Via::Client { first_retry, .. } => *first_retry,
        Via::Person(_) => NEVER,
    }
}

impl EntryState {
    /// Applies the expired timers, and then starts one for each belief that is wrong and cancels the others. `healthy`
    /// is the health of each route according to [`Self::health_source`].
    fn update_beliefs(
        &mut self,
        healthy: &[bool],
        group: UserGroupId,
        routes: &[RouteSpec],
        clock: &mut Clock,
        outages: Outages,
    ) {
        let users = outages.system.user_group(group.0);
        for (position, (belief, route)) in self.beliefs.iter_mut().zip(routes).enumerate() {
            let is_healthy = healthy[position];
            let was_healthy = belief.is_healthy;
            belief.expire(clock.now);
            let is_automatic = !matches!(users.via, Via::Person(_));
            // An idle cold standby only counts as running. Its checks have really been failing all along,
            // so there is no detection delay.
            let trusts_failed_fallback =
                belief.is_healthy && !is_healthy && is_automatic && is_fallback(position, route);
            if trusts_failed_fallback
                && outages.awaits_standby(outages.serve.destination(route, outages.system), users.site)
            {
                belief.is_healthy = false;
            }
            if belief.is_healthy == is_healthy {
                belief.due = NEVER;
            } else if belief.due == NEVER {
                let delay = detection_time(users, route, belief, clock, outages);
                belief.change_to(is_healthy, delay, group, clock, outages.system);
            }
            self.are_shares_current &= belief.is_healthy == was_healthy;
            let is_given_up = was_healthy && !belief.is_healthy && self.shares[position] > 0.0;
            if is_given_up && routes.len() > 2 && matches!(users.via, Via::Client { .. }) {
                self.searches.push(Search::new(position, self.shares[position], clock.now));
            }
        }
    }

    /// Returns the routes that receive new users, for the timeline.
    fn used_routes(&self, routes: &[RouteSpec], system: &System, serve: &Serve) -> Vec<Route> {
        let mut used = Vec::new();
        for (route, &share) in routes.iter().zip(&self.shares) {
            if share > 0.0 {
                let to = system.service(serve.destination(route, system)).name.clone();
                used.push(Route { to, share });
            }
        }
        used
    }

    /// Returns whether each route is worth taking for users at `from`. Normally those are the routes that work. If none
    /// works, [`Self::health_in_outage`] decides.
    fn true_health(&self, routes: &[RouteSpec], from: Site, outages: Outages) -> RouteFlags {
        let working = working_routes(routes, from, outages);
        if working.contains(&true) { working } else { self.health_in_outage(routes, from, outages) }
    }

    /// Computes [`Self::true_health`] while all routes are down. Users stay on the [`sound_routes`] that they already
    /// trust, and move to other sound routes only if they trust none.
    fn health_in_outage(&self, routes: &[RouteSpec], from: Site, outages: Outages) -> RouteFlags {
        let sound = sound_routes(routes, from, outages);
        let still_trusted: RouteFlags =
            sound.iter().zip(&self.beliefs).map(|(&is_sound, belief)| is_sound && belief.is_healthy).collect();
        if still_trusted.contains(&true) { still_trusted } else { sound }
    }

    /// Sends new users to the routes that are known to be healthy, if there are any. Returns whether the shares
    /// changed.
    fn update_shares(&mut self, routes: &[RouteSpec]) -> bool {
        if self.are_shares_current {
            return false;
        }
        self.are_shares_current = true;
        let Some(mut shares) = self.due_shares(routes) else {
            return false;
        };
        if !self.searches.is_empty() {
            self.hold_back_searches(&mut shares);
        }
        let has_changed = shares != self.shares;
        if has_changed {
            self.attempts = 0;
        }
        self.shares = shares;
        has_changed
    }

    /// Returns the shares that the beliefs call for, or `None` if no route is known to be healthy. Among the
    /// withdrawn routes, a drained one is better than a sick one.
    fn due_shares(&self, routes: &[RouteSpec]) -> Option<RouteShares> {
        self.split_among(routes, |belief| !belief.is_withdrawn)
            .or_else(|| self.split_among(routes, |belief| !belief.is_left))
            .or_else(|| self.split_among(routes, |_| true))
    }

    /// Divides the users among the routes that are known to be healthy, and for which `is_allowed` is true.
    fn split_among(&self, routes: &[RouteSpec], is_allowed: impl Fn(&RouteBelief) -> bool) -> Option<RouteShares> {
        let fails_open =
            self.health_source == HealthSource::DeepChecks && self.beliefs.iter().all(|belief| !belief.is_healthy);
        let healthy = self.beliefs.iter().map(|belief| (belief.is_healthy || fails_open) && is_allowed(belief));
        let in_use = healthy.clone().zip(&self.shares).map(|(is_healthy, &share)| is_healthy && share > 0.0);
        // Users who stay away after a recovery are divided only among the routes in use, as long as any of those is
        // healthy.
        let among_routes_in_use = if self.stays_after_recovery { split(routes, in_use) } else { None };
        among_routes_in_use.or_else(|| split(routes, healthy))
    }
}

/// Whether a route is used only when the preferred routes are down.
fn is_fallback(position: usize, route: &RouteSpec) -> bool {
    position > 0 && route.weight == 0.0
}

/// Whether the destination of each route works for users at `from`.
fn working_routes(routes: &[RouteSpec], from: Site, outages: Outages) -> RouteFlags {
    routes.iter().map(|route| outages.works(outages.serve.destination(route, outages.system), from)).collect()
}

/// Returns whether each route is *sound*: it would work without the root causes that all routes share. All routes must
/// be down.
fn sound_routes(routes: &[RouteSpec], from: Site, outages: Outages) -> RouteFlags {
    let targets = || routes.iter().map(|route| outages.serve.destination(route, outages.system));
    let causes = targets().map(|target| outages.root_causes(target, from));
    let shared: IdSet<Service> = causes.reduce(|shared, faults| shared.intersection(&faults)).unwrap_or_default();
    targets().map(|target| outages.would_work(target, from, &shared)).collect()
}

/// Divides users among the healthy routes by weight. If none of those has a weight, the first takes all. Returns
/// `None` if no route is healthy.
fn split(routes: &[RouteSpec], mut healthy: impl Iterator<Item = bool> + Clone) -> Option<RouteShares> {
    let mut shares: RouteShares =
        routes.iter().zip(healthy.clone()).map(|(route, healthy)| route.weight * f64::from(healthy)).collect();
    let total: f64 = shares.iter().sum();
    if total > 0.0 {
        for share in &mut shares {
            *share /= total;
        }
    } else {
        shares[healthy.position(|healthy| healthy)?] = 1.0;
    }
    Some(shares)
}
