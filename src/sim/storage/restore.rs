//! The course of a restore: its decision, its servers, its waits and its failures.
//!
//! 1. [`Storage::review_restore`] finds that damaged data has a source and a server: [`Restore::Idle`] becomes
//!    [`Restore::Possible`].
//! 2. An operator decides, in [`Storage::order_restore`]: [`Restore::Ordered`].
//! 3. [`Storage::begin_restore`] launches any new servers, and starts a [`RestoreRun`] once one can take the data:
//!    [`Restore::Running`].
//! 4. [`Storage::follow_run`] aborts it, restarts it or pauses it. A paused run is [`Progress::Blocked`], then
//!    [`Progress::Unattended`] until the operator returns, and then [`Progress::Resuming`].
//! 5. [`Storage::end_run`] loads the data and returns to [`Restore::Idle`], or goes back to step 3 if the backup is
//!    unreadable.
//!
//! A restore during an outage gets its servers only after step 5: see [`outage`](super::outage).
//!
//! A restore prefers a server that has its dependencies, then the primary, then a server in an active site, and then
//! the first server. If its server or source fails, the restore starts over with a new decision. With erasure coding,
//! however, another server can continue it.
//!
//! If the destroyed place is back when the restore is ordered, the data goes there instead of to `restore.to`. Data
//! restored in another site stays there, unless replication brings it back. A restore does not wait for a dependency
//! with `then: limited`, or for a dependency with `only: start` that itself relies on the restored service.

use super::sources::{CopyOrigin, LOSS_TOLERANCE_SECONDS, RestoreCandidate, Tradeoff};
use super::transfer::{Transfer, TransferPurpose};
use super::{Shard, Storage, Store};
use crate::engine::{self, RandomSource, numbered_stream, on_grid};
use crate::moment::attempts::Action;
use crate::moment::order::{Clock, Order};
use crate::system::data::SourceKind;
use crate::system::{Instance, Placement, Service, Site};
use hadr_core::event::EventKind;

/// The state of the restore of one service.
#[derive(Clone, Default)]
pub(super) enum Restore {
    /// No restore is needed, or the restore lacks a source or a server.
    #[default]
    Idle,
    /// The restore waits for an operator's decision.
    Possible,
    /// The restore has been decided, and new servers may be starting.
    Ordered,
    Running(RestoreRun),
    /// A restore during an outage has read its data, and waits for its new servers in this site.
    Launching(RestoreRun, Site),
}

/// One attempt at a restore. All its shards are restored together, in the time of the slowest.
#[derive(Clone)]
pub(super) struct RestoreRun {
    /// The plan of each shard that is restored. It is never empty.
    pub plans: Vec<RestorePlan>,
    /// The work of all plans. It is never empty.
    pub transfers: Vec<Transfer>,
    pub progress: Progress,
}

/// Whether an attempt is running or paused. Times are in seconds.
#[derive(Clone, Copy)]
pub(super) enum Progress {
    /// It is running, and ends at this time.
    Until(f64),
    /// It waits for this service, which its server needs. The operator is released, and may be needed to recover that
    /// service.
    Blocked(Service),
    /// It could go on, but its operator has not returned.
    Unattended,
    /// Its operator has begun it or returned to it in this instant, and [`start_run`] has yet to set it going.
    Resuming,
}

/// The choice of a copy and a server for the restore of one shard.
#[derive(Clone, Copy)]
pub(super) struct RestorePlan {
    pub shard: Shard,
    pub copy: RestoreCandidate,
    /// The instance that receives the data.
    pub server: Instance,
    pub tradeoff: Tradeoff,
}

/// An instance that a restore starts on a new server.
struct Launch {
    instance: Instance,
    placement: Placement,
}

impl RestorePlan {
    /// Returns a plan that has been compared with no other.
    pub fn new(shard: Shard, copy: RestoreCandidate, server: Instance) -> Self {
        Self { shard, copy, server, tradeoff: Tradeoff::without_alternative(copy.origin) }
    }

    /// Whether the plan restarts a partition from one of its own replicas, rather than replacing its data.
    pub fn is_restart(self) -> bool {
        matches!(self.copy.origin, CopyOrigin::Node(group, _) if self.shard == Some(group))
    }
}

impl RestoreRun {
    /// Returns the plan with the longest fixed duration, which excludes the time to copy bytes.
    pub fn slowest(&self) -> RestorePlan {
        *self.plans.iter().max_by(|a, b| a.copy.done.total_cmp(&b.copy.done)).expect("a restore has a plan")
    }

    pub fn purpose(&self) -> TransferPurpose {
        match self.slowest().copy.origin {
            CopyOrigin::Empty => TransferPurpose::EmptyStart,
            origin => TransferPurpose::Restore(origin.source().map(|source_index| source_index as u32)),
        }
    }

    /// Whether nothing of the service's present data remains afterwards.
    pub fn replaces_all(&self, store: Store) -> bool {
        self.plans.len() == store.shards().count() && !self.plans.iter().any(|plan| plan.is_restart())
    }

    /// Returns the seconds of writes that its worst shard loses.
    fn worst_loss(&self) -> f64 {
        self.plans.iter().map(|plan| plan.copy.loss).fold(0.0, f64::max)
    }

    fn is_due(&self, now: f64) -> bool {
        matches!(self.progress, Progress::Until(done) if done <= now)
    }

    /// Returns the time at which the attempt ends, at the present rates of its transfers.
    pub fn end(&self) -> f64 {
        on_grid(self.transfers.iter().map(Transfer::end).fold(f64::NEG_INFINITY, f64::max))
    }

    /// Returns the seconds of work that remain, if the attempt has the links to itself.
    fn remaining_work(&self, store: Store, clock: &Clock) -> f64 {
        let mut alone = self.clone();
        if matches!(alone.progress, Progress::Until(_)) {
            alone.pause(clock.now);
        }
        alone.resume(store, clock);
        alone.end() - clock.now
    }

    /// Returns an operator's estimate of [`Self::remaining_work`], which uses the mean duration in place of the sampled
    /// one.
    pub fn expected_work(&self, store: Store, clock: &Clock) -> f64 {
        let copy = self.slowest().copy;
        (self.remaining_work(store, clock) - (copy.done - copy.expected_end)).max(0.0)
    }

    /// Returns [`Self::expected_work`], plus the wait for more urgent restores.
    pub fn expected_remaining_time(&self, storage: &Storage, store: Store, clock: &Clock) -> f64 {
        let pause = |transfer: &Transfer| storage.expected_pause(store, transfer.load(store, clock.now), clock);
        let longest_pause = self.transfers.iter().map(pause).fold(0.0, f64::max);
        self.expected_work(store, clock) + longest_pause
    }

    fn pause(&mut self, now: f64) {
        for transfer in &mut self.transfers {
            transfer.pause(now);
        }
    }

    fn resume(&mut self, store: Store, clock: &Clock) {
        for transfer in &mut self.transfers {
            transfer.resume(store, clock);
        }
        self.progress = Progress::Until(self.end());
    }
}

impl Storage {
    /// Applies an operator's order to begin the restore, or to resume it.
    pub fn order_restore(&mut self, service: Service) {
        let Some(data) = self.data.get_mut(&service) else { return };
        data.has_dropped_restore = false;
        match &mut data.restore {
            Restore::Possible => data.restore = Restore::Ordered,
            Restore::Running(run) if matches!(run.progress, Progress::Unattended) => run.progress = Progress::Resuming,
            _ => {}
        }
    }

    pub fn is_restore_paused(&self, service: Service) -> bool {
        matches!(
            self.data.get(&service).map(|data| &data.restore),
            Some(Restore::Running(RestoreRun { progress: Progress::Blocked(_) | Progress::Unattended, .. }))
        )
    }

    /// Whether a restore ends or a corruption begins now. The clusters must then record their writes before
    /// [`Self::advance`].
    pub fn needs_writes(&self, service: Service, now: f64) -> bool {
        self.data.get(&service).is_some_and(|data| {
            matches!(&data.restore, Restore::Running(run) if run.is_due(now))
                || matches!(data.restore, Restore::Launching(..))
                || data.corruption.as_ref().is_some_and(|corruption| corruption.is_new())
        })
    }

    /// Cancels a restore that a failover has made needless, or finds out whether one could start.
    pub(super) fn review_restore(&mut self, store: Store, clock: &Clock) {
        let data = self.data_mut(store);
        if data.damaged_since().is_none() && store.target.is_none() {
            data.restore = Restore::Idle;
            return;
        }
        let restore = std::mem::take(&mut data.restore);
        self.data_mut(store).restore = match restore {
            waiting @ (Restore::Ordered | Restore::Launching(..)) => waiting,
            Restore::Idle | Restore::Possible => self.idle_or_possible(store, clock),
            Restore::Running(mut run) => {
                let damaged = self.damaged_shards(store);
                run.plans.retain(|plan| damaged.contains(&plan.shard));
                if run.plans.is_empty() { self.idle_or_possible(store, clock) } else { Restore::Running(run) }
            }
        };
    }

    fn idle_or_possible(&self, store: Store, clock: &Clock) -> Restore {
        let is_possible = self.has_plans(store, clock) || !self.launches(store, clock).is_empty();
        if is_possible { Restore::Possible } else { Restore::Idle }
    }

    /// Advances a restore that has been ordered or is running.
    pub(super) fn continue_restore(&mut self, store: Store, clock: &mut Clock) {
        if matches!(self.data[&store.service].restore, Restore::Idle | Restore::Possible) {
            return;
        }
        let mut restore = match std::mem::take(&mut self.data_mut(store).restore) {
            Restore::Ordered => self.begin_restore(store, clock),
            Restore::Running(run) => self.follow_run(store, run, clock),
            Restore::Launching(run, site) => self.await_new_servers(store, run, site, clock),
            unchanged => unchanged,
        };
        if let Restore::Running(run @ RestoreRun { progress: Progress::Until(_), .. }) = &mut restore {
            self.follow_tipping_points(store, run, clock);
        }
        self.data_mut(store).restore = restore;
    }

    /// Launches any new servers, and starts an attempt if one of the servers can take the data.
    fn begin_restore(&self, store: Store, clock: &mut Clock) -> Restore {
        let launches = self.launches(store, clock);
        clock.orders.extend(launches.iter().map(|launch| Order::Relaunch(launch.instance, launch.placement)));
        let plans = self.plans(store, clock);
        if !plans.is_empty() {
            return Restore::Running(start_run(store, self.new_run(store, plans, clock), clock));
        }
        let awaits_servers =
            !launches.is_empty() || store.members().iter().any(|instance| store.health.is_starting(instance));
        if awaits_servers { Restore::Ordered } else { Restore::Idle }
    }

    /// Aborts, completes, restarts, pauses or resumes a running restore, as the present state requires.
    fn follow_run(&mut self, store: Store, mut run: RestoreRun, clock: &mut Clock) -> Restore {
        self.update_plans(store, &mut run.plans);
        let is_incomplete = self.needs_all_shards(store) && !run.replaces_all(store);
        if run.plans.is_empty() || is_incomplete {
            clock.log_event(|| EventKind::RestoreAborted.of(store.subject()));
            return Restore::Idle;
        }
        if run.is_due(clock.now) {
            return self.end_run(store, run, clock);
        }
        Restore::Running(self.update_run(store, run, clock))
    }

    /// Restarts, pauses or resumes a restore that has not ended. Only an operator who is there can start or restart it.
    fn update_run(&self, store: Store, mut run: RestoreRun, clock: &mut Clock) -> RestoreRun {
        let better = self.better_run(store, &run, clock);
        let missing = missing_dependency(store, &better.as_ref().unwrap_or(&run).plans, clock.now);
        match (run.progress, better, missing) {
            (Progress::Until(_) | Progress::Resuming, Some(better), _) => {
                let from = || better.slowest().copy.origin.name(store);
                clock.log_event(|| EventKind::RestoreRestarted { from: from() }.of(store.subject()));
                start_run(store, better, clock)
            }
            (_, _, Some(needs)) => {
                block(store, &mut run, needs, clock);
                run
            }
            (Progress::Blocked(_) | Progress::Unattended, _, None) => {
                RestoreRun { progress: Progress::Unattended, ..run }
            }
            (Progress::Resuming, None, None) => {
                clock.log_event(|| EventKind::RestoreResumed.of(store.subject()));
                start_run(store, run, clock)
            }
            (Progress::Until(_), None, None) => run,
        }
    }

    fn new_run(&self, store: Store, plans: Vec<RestorePlan>, clock: &Clock) -> RestoreRun {
        let mut transfers = self.transfers(store, &plans, clock.now);
        for transfer in &mut transfers {
            transfer.scale(clock.work_share(store.service));
        }
        RestoreRun { transfers, plans, progress: Progress::Resuming }
    }

    /// Completes an attempt. If its backup turns out to be unreadable, the next one begins without a new decision.
    fn end_run(&mut self, store: Store, mut run: RestoreRun, clock: &mut Clock) -> Restore {
        loop {
            let attempts_before = clock.attempts.count();
            let is_readable = self.read_backups(store, &run, clock);
            if is_readable && store.target.is_some() {
                return self.give_up_servers(store, run, clock);
            }
            if is_readable {
                self.finish_restore(store, &run, clock);
                return Restore::Idle;
            }
            run = match self.begin_restore(store, clock) {
                Restore::Running(next) => next,
                waiting => return waiting,
            };
            // If a source has just failed at random, record how much time the failure costs.
            if clock.attempts.count() > attempts_before {
                clock.attempts.delay_by(run.remaining_work(store, clock));
            }
            // Attempts that take no time all belong to one instant.
            if !run.is_due(clock.now) {
                return Restore::Running(run);
            }
        }
    }

    /// Tries the copy of each plan, and stops at the first that is unreadable. Returns whether none is.
    fn read_backups(&mut self, store: Store, run: &RestoreRun, clock: &mut Clock) -> bool {
        for plan in &run.plans {
            let is_readable = self.read_backup(store, plan.copy, clock);
            if !is_readable {
                return false;
            }
        }
        true
    }

    /// Samples whether a backup can be restored. One that cannot is never tried again.
    fn read_backup(&mut self, store: Store, copy: RestoreCandidate, clock: &mut Clock) -> bool {
        let CopyOrigin::Source(source_index) = copy.origin else { return true };
        let source = &store.spec.sources[source_index];
        let SourceKind::Backups { every, .. } = source.kind else { return true };
        let success = store.system.storage.restores[&store.service].success[source_index];
        let data = self.data_mut(store);
        let cumulative = data.success_so_far + (1.0 - data.success_so_far) * success;
        // With mean times, attempts with equal odds would all succeed or all fail. Using the probability that any
        // attempt so far has succeeded makes the median attempt the one that succeeds.
        let odds = if clock.random_source == RandomSource::Expected && success > 0.0 { cumulative } else { success };
        let key = numbered_stream(source.key, engine::Purpose::Attempt, copy.base.to_bits());
        let succeeds = clock.attempt(Action::Restore(store.service), odds, key);
        if succeeds {
            return true;
        }
        data.success_so_far = cumulative;
        data.backups.schedules[source_index].reject(copy.base, every);
        clock.log_event(|| EventKind::RestoreFailed { from: source.name.clone() }.of(store.subject()));
        false
    }

    /// Returns the run with which a restore should start over, or `None` if it should go on as it is.
    ///
    /// A restore starts over in two cases: another copy has a lower sum of expected time left and data lost, or the
    /// restore is blocked and another server need not wait for a dependency. It never changes to a run that would lack
    /// a dependency too, since nobody knows which copy will be better once that dependency is back.
    fn better_run(&self, store: Store, run: &RestoreRun, clock: &Clock) -> Option<RestoreRun> {
        let plans = self.plans(store, clock);
        if plans.is_empty() || missing_dependency(store, &plans, clock.now).is_some() {
            return None;
        }
        let mut alternative = self.new_run(store, plans, clock);
        let origin = run.slowest().copy.origin;
        let may_save_time =
            alternative.slowest().copy.origin != origin && !store.is_named(origin) && !clock.restores_newest;
        // A replica that can take over keeps up with the writes, and `rank` never prefers an older copy to it. So when
        // the running restore reads such a replica, the data loss is equal and only the time counts.
        let loss_saved = if store.can_take_over(origin) { 0.0 } else { run.worst_loss() - alternative.worst_loss() };
        let covers_all_shards = alternative.plans.len() >= run.plans.len();
        if covers_all_shards && (may_save_time || loss_saved > LOSS_TOLERANCE_SECONDS) {
            let delay = alternative.expected_remaining_time(self, store, clock)
                - run.expected_remaining_time(self, store, clock);
            if loss_saved > delay + LOSS_TOLERANCE_SECONDS {
                for plan in &mut alternative.plans {
                    self.weigh_restart(store, plan, origin, delay, clock);
                }
                return Some(alternative);
            }
        }
        let is_blocked = missing_dependency(store, &run.plans, clock.now).is_some();
        if is_blocked { Some(alternative) } else { None }
    }

    /// Returns a new server for each empty instance whose place or array is gone. The server is in one of the places of
    /// `restore.to`, in turn. If none of those is usable, it is where the instance began the trial.
    fn launches(&self, store: Store, clock: &Clock) -> Vec<Launch> {
        let Store { spec, system, health, .. } = store;
        if spec.recovery_placements.is_empty() || store.target.is_some() {
            return Vec::new();
        }
        let Some(shard) = self.stranded_shards(store).first().copied() else {
            return Vec::new();
        };
        let copies = self.acceptable_copies(store, shard, clock);
        let is_usable = |&placement: &Placement| {
            let site = system.placement(placement).site;
            store.can_hold_data(placement) && copies.iter().any(|copy| self.can_read_from(store, copy.origin, site))
        };
        let mut recovery_placements = spec.recovery_placements.iter().copied().filter(is_usable).cycle();
        let data = &self.data[&store.service];
        let mut launches = Vec::new();
        for instance in store.members() {
            let was_missed = shard.is_some_and(|group| data.missed.contains(&(group, instance)));
            let is_erased = data.is_empty(store, shard, instance) && !was_missed;
            if !is_erased || store.can_hold_data(health.placement_of(instance, system)) {
                continue;
            }
            let home = system.initial_placement(instance);
            if let Some(placement) = recovery_placements.next() {
                launches.push(Launch { instance, placement });
            } else if is_usable(&home) {
                launches.push(Launch { instance, placement: home });
            }
        }
        launches
    }

    /// Returns a plan for each damaged shard that has a source and a server. A service that
    /// [`Self::needs_all_shards`] gets plans for all of them, or for none.
    fn plans(&self, store: Store, clock: &Clock) -> Vec<RestorePlan> {
        let plans = self.damaged_shards(store).into_iter().map(|shard| self.plan(store, shard, clock));
        if self.needs_all_shards(store) {
            plans.collect::<Option<_>>().unwrap_or_default()
        } else {
            plans.flatten().collect()
        }
    }

    /// Whether there are any [`Self::plans`]. This is cheaper, since it does not choose among servers or weigh copies.
    fn has_plans(&self, store: Store, clock: &Clock) -> bool {
        let has_plan = |&shard: &Shard| {
            // This shortcut avoids building the lists below during the outage of a site.
            if shard.is_none() && !store.members().iter().any(|server| store.can_receive(server)) {
                return false;
            }
            let mut servers = self.servers(store, shard);
            servers.retain(|&server| store.can_receive(server));
            let has_server =
                |copy: &RestoreCandidate| servers.iter().any(|&server| self.can_restore(store, copy.origin, server));
            !servers.is_empty() && self.acceptable_copies(store, shard, clock).iter().any(has_server)
        };
        let shards = self.damaged_shards(store);
        if self.needs_all_shards(store) { shards.iter().all(has_plan) } else { shards.iter().any(has_plan) }
    }

    /// Whether a restore must replace all shards of a service, or none.
    fn needs_all_shards(&self, store: Store) -> bool {
        store.target.is_some() || self.data[&store.service].is_known_corrupt()
    }

    /// Returns the shards that need a restore: all of them after a known corruption or during an outage, and otherwise
    /// the stranded ones.
    pub(super) fn damaged_shards(&self, store: Store) -> Vec<Shard> {
        if self.needs_all_shards(store) { store.shards().collect() } else { self.stranded_shards(store) }
    }

    /// Chooses the best copy of a shard that some running server can restore, and that server.
    fn plan(&self, store: Store, shard: Shard, clock: &Clock) -> Option<RestorePlan> {
        let mut servers = self.servers(store, shard);
        servers.retain(|&server| store.can_receive(server));
        if servers.is_empty() {
            return None;
        }
        if servers.len() > 1 {
            servers.sort_by_cached_key(|&server| store.missing_dependency(server, clock.now).is_some());
        }
        let server_for = |copy: &RestoreCandidate| {
            servers.iter().copied().find(|&server| self.can_restore(store, copy.origin, server))
        };
        let mut copies = self.acceptable_copies(store, shard, clock);
        // A restore that accepts any loss ignores the copies that are out of reach. Any other restore keeps them among
        // the alternatives, since an operator would wait for a newer copy that is worth the wait.
        if self.accepts_any_loss(store, shard) {
            copies.retain(|copy| server_for(copy).is_some());
        }
        let position = copies.iter().position(|copy| server_for(copy).is_some())?;
        let copy = copies[position];
        let damage = self.data[&store.service].damage_to_undo(shard, clock.now);
        let tradeoff = self.weigh(store, shard, copy, &copies[position..], damage, clock);
        Some(RestorePlan { shard, copy, server: server_for(&copy)?, tradeoff })
    }

    /// Returns the instances that can receive the data and be primary afterwards, in order of preference.
    pub(super) fn servers(&self, store: Store, shard: Shard) -> Vec<Instance> {
        let (Some(group), None) = (shard, &store.target) else { return store.members().iter().collect() };
        let view = store.partition(group);
        let nodes = if self.data[&store.service].is_known_corrupt() {
            view.holders() | view.spec.promotable
        } else {
            store.services.restore_targets(group, store.system, store.health)
        };
        // The primary comes first, and then the nodes in active sites, since `false` sorts before `true`.
        let mut nodes = view.layout.ordered(nodes);
        nodes.sort_by_cached_key(|&node| (view.primary() != Some(node), !view.spec.active.contains(node)));
        nodes.into_iter().map(|node| store.instance_of(group, node)).collect()
    }

    /// Drops the plans that have become impossible. With erasure coding any server will do, so a plan moves to another
    /// one if it can.
    fn update_plans(&self, store: Store, plans: &mut Vec<RestorePlan>) {
        let substitutes = if store.pieces_needed().is_some() { store.members() } else { (0..0).into() };
        plans.retain_mut(|plan| {
            let mut servers = std::iter::once(plan.server).chain(substitutes);
            let Some(server) = servers.find(|&server| self.can_restore(store, plan.copy.origin, server)) else {
                return false;
            };
            plan.server = server;
            true
        });
    }

    /// Whether a server can be restored from an origin. Erasure-coded data needs a server for each piece within reach.
    pub(super) fn can_restore(&self, store: Store, origin: CopyOrigin, server: Instance) -> bool {
        let site = store.receiving_site(server);
        if store.target.is_some() {
            return self.can_read_from(store, origin, site);
        }
        let reachable_servers =
            || store.members().iter().filter(|&other| store.health.serves(other, site, store.system)).count();
        store.health.up(server)
            && !store.has_lost_array(server)
            && self.can_read_from(store, origin, site)
            && store.pieces_needed().is_none_or(|needed| reachable_servers() >= needed)
    }
}

/// Begins or resumes a restore, unless it lacks a dependency.
fn start_run(store: Store, mut run: RestoreRun, clock: &mut Clock) -> RestoreRun {
    if let Some(needs) = missing_dependency(store, &run.plans, clock.now) {
        block(store, &mut run, needs, clock);
        return run;
    }
    run.resume(store, clock);
    let last = run.transfers.iter().max_by(|a, b| a.end().total_cmp(&b.end())).expect("a restore has a transfer");
    last.set_timer(run.end(), run.purpose(), store.service, clock);
    for transfer in &run.transfers {
        if store.system.has_bandwidths && transfer.last_byte() > clock.now {
            transfer.set_timer(transfer.last_byte(), run.purpose(), store.service, clock);
        }
    }
    run
}

/// Pauses a restore because a service that one of its servers needs is down.
fn block(store: Store, run: &mut RestoreRun, needs: Service, clock: &mut Clock) {
    match run.progress {
        Progress::Blocked(known) if known == needs => return,
        Progress::Until(_) => run.pause(clock.now),
        _ => {}
    }
    let name = || store.system.service(needs).name.clone();
    clock.log_event(|| EventKind::RestoreWaiting { needs: name() }.of(store.subject()));
    run.progress = Progress::Blocked(needs);
}

/// Returns a service that is down, and that the server of one of the plans needs.
fn missing_dependency(store: Store, plans: &[RestorePlan], now: f64) -> Option<Service> {
    plans.iter().find_map(|plan| store.missing_dependency(plan.server, now))
}
