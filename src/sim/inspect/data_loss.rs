//! Tells observers whether the data of a service is at stake, and how many of its writes are gone for good.
//!
//! `storage/loss.rs` computes the total loss of a trial. This file separates the losses of a long trial from each
//! other: a [`WriteAccount`] reports by how much the total has risen since it was last asked. A replicated service has
//! the data of the member that is its primary, and a service with `stored_on` has the data of its storage.

use crate::Trial;
use crate::failover::PartitionView;
use crate::storage::DataStage;
use crate::system::{NodeIdentity, Service};

/// The state of a service's data, ordered from the best to the worst. Times are on the trial's clock.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum DataState {
    /// The data is settled: what the primaries lack now is lost for good.
    Safe,
    /// A partition has no primary or several, or a former one has writes that are yet to be merged. Or the data is
    /// in a failed place that people may give up.
    Unsettled,
    /// The data waits for a restore, or for the end of one.
    Damaged { since: f64 },
    /// The data is corrupt, which will be detected at the time `found`.
    Corrupt { since: f64, found: f64 },
    /// No copy is left.
    Gone { since: f64 },
}

impl DataState {
    pub fn of(service: Service, trial: &Trial) -> Self {
        let is_gone = || !may_be_restored(service, trial) && unrecoverable_loss(service, trial).is_infinite();
        match Self::ignoring_total_loss(service, trial) {
            Self::Damaged { since } if is_gone() => Self::Gone { since },
            state => state,
        }
    }

    /// Whether a service whose data was gone has new data by `restore.start_empty`.
    pub fn has_restarted(service: Service, trial: &Trial) -> bool {
        Self::ignoring_total_loss(service, trial) == Self::Safe && unrecoverable_loss(service, trial).is_finite()
    }

    /// Returns the worst state of a service, its members and its storage, without testing whether any copy is left.
    fn ignoring_total_loss(service: Service, trial: &Trial) -> Self {
        let of_service = match trial.serve.restore_stage(service) {
            DataStage::Good if trial.serve.data_outage(service).is_some() => Self::Unsettled,
            DataStage::Good if partitions(service, trial).all(PartitionView::is_settled) => Self::Safe,
            DataStage::Good => Self::Unsettled,
            DataStage::Bad { since, found } => Self::Corrupt { since, found },
            DataStage::Found { since, .. } | DataStage::Replaced { since, .. } => Self::Damaged { since },
        };
        // Without a primary, the data of any member may be needed.
        let is_needed = |&member: &Service| of_service != Self::Safe || holds_data_of(service, member, trial);
        let mut worst = of_service;
        for holder in members(service, trial).filter(is_needed).chain(trial.system.storage_of(service)) {
            let state = Self::ignoring_total_loss(holder, trial);
            if state > worst {
                worst = state;
            }
        }
        worst
    }
}

/// The writes of a service that are known to be lost, as of the last time that it was safe.
#[derive(Clone, Default)]
pub struct WriteAccount {
    /// The loss of each partition: first those of the service, and then those of each member.
    lost: Vec<PartitionLoss>,
    /// A sum that changes whenever writes go missing, and is far cheaper to get than they are.
    checksum: f64,
}

/// What one partition has lost so far.
#[derive(Clone, Copy, Default)]
struct PartitionLoss {
    /// The seconds of writes that were lost in failovers and restores.
    seconds: f64,
    /// The number of restarts that have lost unflushed writes.
    restarts: u32,
}

impl WriteAccount {
    /// Returns the seconds of writes that a service has lost since the last call, in its worst partition. Its data must
    /// be [`DataState::Safe`]. `was_at_stake` says whether it has been in any other state since that call.
    pub fn rise(&mut self, service: Service, was_at_stake: bool, trial: &Trial) -> f64 {
        let checksum = checksum(service, trial);
        // The checksum can miss a loss if a primary was destroyed, because its count of missing writes is erased too.
        let may_have_risen = checksum != self.checksum || (was_at_stake && trial.serve.has_destruction());
        self.checksum = checksum;
        if may_have_risen { self.update(service, &mut 0, trial) } else { 0.0 }
    }

    /// Returns the [`Self::rise`] of a service in any state. Damaged data counts from the newest surviving copy.
    pub fn rise_in_any_state(&mut self, service: Service, trial: &Trial) -> f64 {
        match DataState::of(service, trial) {
            DataState::Safe => self.rise(service, true, trial),
            DataState::Unsettled => 0.0,
            _ => {
                let counted = self.lost.iter().map(|lost| lost.seconds).fold(0.0, f64::max);
                (unrecoverable_loss(service, trial) - counted).max(0.0)
            }
        }
    }

    /// Records the losses of a service and of its members, and returns by how much they have risen.
    ///
    /// `next_position` is the position in [`Self::lost`] of the service's first partition. It is advanced past all
    /// partitions that this call visits.
    fn update(&mut self, service: Service, next_position: &mut usize, trial: &Trial) -> f64 {
        if trial.system.is_stateless(service) {
            return 0.0;
        }
        let restored = trial.serve.lost_in_restores(service, trial.system);
        let service = trial.system.bottom_storage(service);
        let mut of_partitions = 0.0_f64;
        if trial.system.partitions_of(service).is_empty() {
            of_partitions = of_partitions.max(self.record(Some(restored), next_position));
        }
        for view in partitions(service, trial) {
            let total = view.primary().map(|primary| restored + view.log().lost(primary));
            let position = *next_position;
            let mut rise = self.record(total, next_position);
            // A restart that loses unflushed writes does not show in the log, so it is counted separately.
            if view.memory_losses() > self.lost[position].restarts {
                self.lost[position].restarts = view.memory_losses();
                rise += view.lost_from_memory();
            }
            of_partitions = of_partitions.max(rise);
        }

        // The losses of a standby member are recorded too, so that they do not count as new once it becomes the
        // primary.
        let mut of_members = 0.0_f64;
        for member in members(service, trial) {
            let rise = self.update(member, next_position, trial);
            if holds_data_of(service, member, trial) {
                of_members = of_members.max(rise);
            }
        }
        of_partitions + of_members
    }

    /// Stores the `total` loss of the partition at `next_position`, if it is known, and advances that position. Returns
    /// by how much the loss has risen.
    fn record(&mut self, total: Option<f64>, next_position: &mut usize) -> f64 {
        let position = *next_position;
        *next_position += 1;
        if self.lost.len() <= position {
            self.lost.resize(position + 1, PartitionLoss::default());
        }
        let Some(total) = total else { return 0.0 };
        let rise = total - self.lost[position].seconds;
        self.lost[position].seconds = total;
        rise
    }
}

fn partitions<'a>(service: Service, trial: &'a Trial) -> impl Iterator<Item = PartitionView<'a>> {
    trial.system.partitions_of(service).iter().map(|group| trial.serve.partition(group))
}

fn members<'a>(service: Service, trial: &'a Trial) -> impl Iterator<Item = Service> + 'a {
    trial.system.service(service).members.iter().copied()
}

/// Whether a member holds the current data of its owner, or of a part of that.
fn holds_data_of(owner: Service, member: Service, trial: &Trial) -> bool {
    let system = trial.system;
    let is_primary = |group| {
        trial
            .serve
            .partition(group)
            .primary()
            .is_some_and(|node| system.node(group, node) == NodeIdentity::Service(member))
    };
    !system.replicates(owner) || system.partitions_of(owner).iter().any(is_primary)
}

/// Whether the service, a member or its storage has a restore within reach, or corruption that nobody has noticed yet.
fn may_be_restored(service: Service, trial: &Trial) -> bool {
    let is_restorable =
        !matches!(trial.serve.data_stage(service), DataStage::Good | DataStage::Found { able: false, .. });
    if is_restorable && !trial.serve.has_lost_all_data(service, &trial.clock, trial.system, &trial.health) {
        return true;
    }
    let mut holders = members(service, trial).chain(trial.system.storage_of(service));
    holders.any(|holder| may_be_restored(holder, trial))
}

fn unrecoverable_loss(service: Service, trial: &Trial) -> f64 {
    trial.serve.unrecoverable_loss(service, &trial.clock, trial.system, &trial.health)
}

/// Returns a sum that changes whenever a service or one of its members loses writes.
fn checksum(service: Service, trial: &Trial) -> f64 {
    let restored = trial.serve.lost_in_restores(service, trial.system);
    let service = trial.system.bottom_storage(service);
    let of_partition =
        |view: PartitionView| view.missing_writes() + view.split_brain() + f64::from(view.memory_losses());
    let of_partitions: f64 = partitions(service, trial).map(of_partition).sum();
    let of_members: f64 = members(service, trial).map(|member| checksum(member, trial)).sum();
    of_partitions + restored + of_members
}
