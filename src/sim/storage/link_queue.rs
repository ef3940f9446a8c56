//! How long an operator expects a restore to leave its links to more urgent ones, which run or are about to.
//!
//! Only scenarios with tiers have such an order. Times are in seconds, and rates in bytes per second.

use super::restore::{Progress, Restore};
use super::sources::Candidate;
use super::transfer::Load;
use super::{Storage, Store};
use crate::bandwidth::channels;
use crate::moment::order::Moment;
use crate::system::urgency::Restores;
use crate::system::{Service, System};
use hadr_core::ordering::SharedSort;

impl Storage {
    /// How much longer a load takes than with the links to itself, on the link that delays it most.
    ///
    /// It looks at every other restore, so callers ask only when they have two copies to compare.
    pub(super) fn expected_pause(&self, store: Store, load: Load, at: &Moment) -> f64 {
        let Store { system, health, .. } = store;
        if !system.has_bandwidths || !system.tiers.are_stated() || load.bytes <= 0.0 {
            return 0.0;
        }
        let channels_of = |load: &Load| channels(load.path[0], load.path[1], system, health);
        let own_channels = channels_of(&load);
        if own_channels.is_empty() {
            return 0.0;
        }
        let ahead = self.loads_ahead(store, at);
        let mut longest: f64 = 0.0;
        for channel in own_channels {
            let mut queue = ahead.clone();
            queue.retain(|other| channels_of(other).contains(&channel));
            if !queue.is_empty() {
                queue.push(load);
                longest = longest.max(time_of_last(queue, system.link(channel.link).bandwidth) - load.seconds());
            }
        }
        longest
    }

    /// The running restores that may do better with another source, now that a more urgent service needs one too.
    pub fn restores_behind(&self, service: Service, system: &System) -> Vec<Service> {
        let mut behind = Vec::new();
        if !system.tiers.are_stated() || !self.is_damaged(service) {
            return behind;
        }
        let turn = system.turn(Restores::Service, service);
        for (&other, data) in &self.data {
            if matches!(data.restore, Restore::Running(_)) && system.turn(Restores::Service, other) > turn {
                behind.push(other);
            }
        }
        behind
    }

    /// What the more urgent restores have yet to send, in their order. One that lacks a dependency sends nothing. One
    /// that this service awaits with any source is left out, since that wait favors none of them.
    fn loads_ahead(&self, store: Store, at: &Moment) -> Vec<Load> {
        let turn_of = |service: Service| store.system.turn(Restores::Service, service);
        let own_turn = turn_of(store.service);
        let mut loads = Vec::new();
        for (&service, data) in &self.data {
            if matches!(data.restore, Restore::Idle) {
                continue;
            }
            let turn = turn_of(service);
            let Some(other) = store.world().store(service).filter(|_| turn < own_turn) else { continue };
            if store.services.awaits(store.service, service, store.system) {
                continue;
            }
            match &data.restore {
                Restore::Running(run) if matches!(run.progress, Progress::Blocked(_)) => {}
                Restore::Running(run) => {
                    loads.extend(run.transfers.iter().map(|transfer| (turn, transfer.load(other, at.now))));
                }
                // A failover may still be enough.
                Restore::Possible if data.has_replicas && !data.is_known_corrupt() => {}
                _ => loads.extend(self.coming_load(other, at).map(|load| (turn, load))),
            }
        }
        loads.shared_sort_by_key(|&(turn, _)| turn);
        loads.into_iter().map(|(_, load)| load).filter(|load| load.bytes > 0.0).collect()
    }

    /// The load of a restore that has not begun, from the backup that it would take with the links to itself.
    fn coming_load(&self, store: Store, at: &Moment) -> Option<Load> {
        let Store { system, health, services, .. } = store;
        let can_begin = system.service(store.service).placements().any(|placement| {
            health.is_placement_up(placement, system)
                && services.missing_dependency(placement, at.now, system, health).is_none()
        });
        if !can_begin {
            return None;
        }
        let shard = self.damaged(store).first().copied()?;
        let damage = self.data[&store.service].damage_to_undo(shard, at.now)?;
        let cost = |copy: &Candidate| {
            copy.loss + copy.expected_end + self.expected_load(store, shard, *copy).map_or(0.0, Load::seconds)
        };
        let copies = self.source_copies(store, shard, damage, at).into_iter().filter(|copy| copy.done.is_finite());
        let best = copies.min_by(|a, b| {
            let by_name = store.is_named(b.origin).cmp(&store.is_named(a.origin));
            by_name.then(cost(a).total_cmp(&cost(b))).then(a.loss.total_cmp(&b.loss))
        })?;
        self.expected_load(store, shard, best)
    }
}

/// The time until the last load of a queue is sent, if each gets what those before it leave of the `bandwidth`.
fn time_of_last(mut queue: Vec<Load>, bandwidth: f64) -> f64 {
    let mut elapsed = 0.0;
    loop {
        let mut free = bandwidth;
        let mut rates = Vec::with_capacity(queue.len());
        let mut next_to_end = 0;
        let mut step = f64::INFINITY;
        for (index, load) in queue.iter().enumerate() {
            let rate = load.rate.min(free);
            free -= rate;
            rates.push(rate);
            if rate > 0.0 && load.bytes / rate < step {
                next_to_end = index;
                step = load.bytes / rate;
            }
        }
        elapsed += step;
        if next_to_end + 1 == queue.len() || step.is_infinite() {
            return elapsed;
        }
        for (load, rate) in queue.iter_mut().zip(rates) {
            load.bytes = (load.bytes - rate * step).max(0.0);
        }
        queue.remove(next_to_end);
    }
}
