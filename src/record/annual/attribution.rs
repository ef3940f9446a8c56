//! Decides which failures an outage is charged to.
//!
//! The simulator names the failed components on the users' path, but these are not always the cause. A component that
//! fails during an outage may change nothing for the users, so [`Cause::persists`] decides when the cause stays the
//! same. An outage can also occur with nothing down, as in a failback, so [`RecentCauses`] remembers repaired failures.

use super::cut_set::{Components, CutSets, generalize};
use super::data_loss::Tracker;
use hadr_core::seconds::DAY;
use hadr_sim::inspect::obstacles::split_brain_causes;
use hadr_sim::system::{Component, FailoverGroup, Service, System, Trigger, UserGroup};
use hadr_sim::{Trial, Unavailable};
use std::cmp::Ordering;

/// Returns how long after its repair a failure can still explain a failback, in seconds. That is at least three days,
/// so that a failback can wait out a weekend.
pub(super) fn aftermath(system: &System) -> f64 {
    (3.0 * DAY).max(2.0 * system.operations.failback_delay) + system.window_allowance()
}

/// The cause of an ongoing outage.
#[derive(Clone, Default)]
pub(super) struct Cause {
    /// The failed components that the outage is charged to.
    pub failed: Components,
    /// The same components, with each instance replaced by the first of its service.
    pub cut_set: Components,
    /// The service that has lost all its data, if any. Such a loss outlasts every repair, and is a cause of its own.
    pub lost_data: Option<Service>,
}

impl Cause {
    pub fn new(failed: &[Component], system: &System) -> Self {
        Self { failed: Components::from(failed), cut_set: generalize(failed, system), lost_data: None }
    }

    pub fn data_loss(service: Service) -> Self {
        Self { lost_data: Some(service), ..Self::default() }
    }

    /// Adds `amount` to this cause's entry in `causes`.
    pub fn charge(&self, causes: &mut CutSets, amount: f64) {
        match self.lost_data {
            Some(service) => causes.add_data_loss(service, amount),
            None => causes.add(&self.cut_set, amount),
        }
    }

    /// Returns the cause of the part of an outage that is not planned.
    pub fn without_maintenance(&self) -> Self {
        let mut cause = self.clone();
        cause.cut_set.retain(|component| !matches!(component, Component::Maintenance(_)));
        cause
    }

    /// Whether this remains the cause, given the components that are `down` now. `trend` compares the new share of
    /// affected users with the previous share.
    pub fn persists(&self, down: &[Component], trend: Ordering, trial: &Trial) -> bool {
        if self.failed.is_empty() {
            return false;
        }
        let newly_down = || down.iter().filter(|component| !self.failed.contains(component));
        let has_new_failure = newly_down().any(|&component| !is_starting(component, trial));
        // An instance may be starting on another host, or after the repair of its host or site. That start belongs to
        // the outage of the host or the site, so it is no new failure, and the repair does not count yet.
        let is_recovering = newly_down().any(|&component| is_starting(component, trial));
        let has_repair = !is_recovering && self.failed.iter().any(|component| !down.contains(component));
        match (has_new_failure, has_repair) {
            (false, false) => true,
            // A repair changes the cause only if it helps users, and leaves other failures to blame.
            (false, true) => down.is_empty() || trend != Ordering::Less,
            // A further failure changes the cause only if it affects more users.
            (true, false) => trend != Ordering::Greater,
            // The old cause is partly gone and a new failure is present, so the cause must be found again.
            (true, true) => false,
        }
    }
}

/// Whether a component is an instance that is down without having failed.
fn is_starting(component: Component, trial: &Trial) -> bool {
    matches!(component, Component::Instance(instance) if !trial.health.up(instance))
        && !trial.health.has_failed(component)
}

/// A service whose data users are waiting for.
#[derive(Clone, Copy)]
pub(super) struct Damage {
    pub service: Service,
    /// Whether no copy is left to restore.
    pub is_total: bool,
    /// The component that has corrupted the data, or `None` if the data was destroyed instead.
    pub corruption: Option<Component>,
}

impl Damage {
    /// Returns the worst damage that makes something unavailable to a user group, if there is any.
    pub fn behind(group: UserGroup, unavailable: Unavailable, tracker: &Tracker, trial: &Trial) -> Option<Self> {
        if !trial.serve.has_destruction() && trial.system.failures.corruptions.is_empty() {
            return None;
        }
        let system = trial.system;
        let is_total = |service| trial.serve.has_lost_all_data(service, &trial.clock, system, &trial.health);
        let services = trial.traffic.damaged_services(group, unavailable, system, &trial.stages());
        let damage =
            |service| Self { service, is_total: is_total(service), corruption: tracker.corruption_of(service, trial) };
        services.into_iter().map(damage).max_by_key(|damage| damage.is_total)
    }

    /// Returns the cause to report for this damage: the corruption, or else the service's first instance, which stands
    /// in for the unknown failure that destroyed the data.
    pub fn stand_in(self, system: &System) -> Components {
        let first = system.service(self.service).instances.iter().next().map(Component::Instance);
        self.corruption.or(first).into_iter().collect()
    }
}

/// Whether maintenance is among the causes.
pub(super) fn is_planned(causes: &[Component]) -> bool {
    causes.iter().any(|component| matches!(component, Component::Maintenance(_)))
}

/// Whether a cause is the maintenance of an instance that is back in service.
pub(super) fn is_past_maintenance(cause: Component, trial: &Trial) -> bool {
    let Component::Maintenance(instance) = cause else { return false };
    trial.health.up(instance) && !trial.health.is_drained(instance)
}

/// Returns the maintenance that can interrupt users now although nothing is down: each drain that has just begun, or
/// whose switchover is under way.
pub(super) fn drains(trial: &Trial) -> Vec<Component> {
    let interrupts = |instance: &u32| {
        let clusters = trial.system.enclosing_clusters(trial.system.service_of(*instance));
        let mut partitions = clusters.iter().flat_map(|&cluster| trial.system.partitions_of(cluster));
        trial.health.changed().contains(instance) || partitions.any(|group| trial.serve.partition(group).is_switching())
    };
    let mut drains: Vec<Component> = trial.health.draining().filter(interrupts).map(Component::Maintenance).collect();
    drains.sort_unstable();
    drains
}

/// What a failure has moved, and a failback may move again.
#[derive(Clone, Copy, PartialEq)]
enum Moved {
    /// The failure has taken this user group down.
    Users(UserGroup),
    /// A split brain has moved the primary of this partition, without any outage.
    Primary(FailoverGroup),
    /// The failure can start a runbook, whose steps may move what has not failed.
    Anything,
}

/// A cause that may explain a later failback.
#[derive(Clone)]
struct PastCause {
    moved: Moved,
    failed: Components,
    /// The time at which these components caused an outage. Once they are repaired, it is the time of the repair.
    at: f64,
    is_repaired: bool,
}

/// Recent causes, for outages that start while no failed component is on the users' path.
#[derive(Clone, Default)]
pub(super) struct RecentCauses {
    causes: Vec<PastCause>,
}

impl RecentCauses {
    /// Remembers that these components have taken a user group down.
    pub fn remember(&mut self, group: UserGroup, failed: &[Component], now: f64) {
        self.add(Moved::Users(group), failed, now);
    }

    fn add(&mut self, moved: Moved, failed: &[Component], now: f64) {
        self.causes.retain(|past| past.moved != moved || *past.failed != *failed);
        self.causes.push(PastCause { moved, failed: Components::from(failed), at: now, is_repaired: false });
    }

    /// Remembers the causes of the split brains in this instant.
    #[inline]
    pub fn note_split_brains(&mut self, trial: &Trial) {
        if !trial.health.has_network_split() {
            return;
        }
        for &group in trial.serve.changed_partitions() {
            let failed = split_brain_causes(group, trial);
            if !failed.is_empty() {
                self.add(Moved::Primary(group), &failed, trial.clock.now);
            }
        }
    }

    /// Remembers the instances whose failure in this instant can start a named runbook with several steps.
    #[inline]
    pub fn note_triggers(&mut self, trial: &Trial) {
        let system = trial.system;
        for runbook in &system.operations.runbooks {
            if runbook.name.is_none() || runbook.steps.len() <= 1 {
                continue;
            }
            let Trigger::Down(service) = runbook.when else { continue };
            for &instance in trial.health.changed().iter().filter(|&&instance| system.service_of(instance) == service) {
                if trial.health.has_failed(Component::Instance(instance)) {
                    self.add(Moved::Anything, &[Component::Instance(instance)], trial.clock.now);
                }
            }
        }
    }

    /// Marks the causes that have been repaired, and forgets those that are too old.
    #[inline]
    pub fn note_repairs(&mut self, trial: &Trial) {
        if self.causes.is_empty() {
            return;
        }
        self.causes.retain_mut(|past| {
            if !past.is_repaired && !past.failed.iter().any(|&component| trial.health.has_failed(component)) {
                past.is_repaired = true;
                past.at = trial.clock.now;
            }
            // A cause is forgotten once its repair is too long ago to explain a failback.
            !past.is_repaired || trial.clock.now < past.at + aftermath(trial.system)
        });
    }

    /// Returns the components of the latest cause that can explain an outage of a group, or none if there is no such
    /// cause.
    ///
    /// The cause includes maintenance if and only if `has_maintenance` is true. A cause that has moved these users or a
    /// primary is preferred to one that has only started a runbook.
    pub fn latest(&self, group: UserGroup, has_maintenance: bool, trial: &Trial) -> &[Component] {
        let can_explain = |past: &PastCause| match past.moved {
            Moved::Users(users) => users == group,
            Moved::Primary(partition) => {
                trial.serve.partition(partition).is_switching() || trial.serve.changed_partitions().contains(&partition)
            }
            Moved::Anything => true,
        };
        let candidates =
            self.causes.iter().filter(|past| can_explain(past) && is_planned(&past.failed) == has_maintenance);
        let is_direct = |past: &PastCause| past.moved != Moved::Anything;
        let best = candidates.max_by(|a, b| is_direct(a).cmp(&is_direct(b)).then(a.at.total_cmp(&b.at)));
        best.map_or(&[], |past| &past.failed)
    }
}
