//! Explains why a restore has no newer copy of the data: instances are destroyed, data is corrupted, or backups are
//! lost, expired or missed.
//!
//! Each cause becomes a [`Factor`] in the reason of an RPO. A factor that has not made the loss any worse is marked as
//! a *remark*. Throughout, `used` is the recovery point to which the service was restored, or `None` if no copy could
//! be used.

use super::ended_trial::{EndedTrial, StatedSource, TOLERANCE_SECONDS};
use super::failovers::ROUNDING_SECONDS;
use hadr_core::event::EventKind;
use hadr_core::phrase::{plural, some_of};
use hadr_results::figure::amount::time;
use hadr_results::objective::reason::{Factor, FactorKind};
use hadr_sim::system::data::{SourceKind, SourceSpec};
use hadr_sim::system::{Component, Service};
use hadr_sim::{DataHistory, RecoveryPoint};
use std::collections::BTreeSet;

/// A source of copies, which is a backup schedule or a delayed replica, and how it relates to the restore of a service.
struct SourceInRestore<'a> {
    service: Service,
    /// The position of the source among those of the service.
    number: usize,
    spec: &'a SourceSpec,
    /// The key that states the source, within the entry of the service.
    entry: String,
    /// Whether the restored copy comes from this source.
    is_used: bool,
    /// Whether the restore has deliberately chosen an older copy from another source. `older_source` explains that.
    is_passed_over: bool,
    /// The age at the time of the damage, in seconds, of the copy that is restored or is about to be. It is infinite
    /// if there is no such copy.
    restored_age: f64,
    /// The seconds for which a corruption went unnoticed, if there was a corruption.
    undetected: Option<f64>,
}

/// The times of a backup schedule, in seconds.
#[derive(Clone, Copy)]
struct BackupTimes {
    /// The time between two runs.
    every: f64,
    /// The duration of one run.
    lasts: f64,
    /// The time for which each backup is kept.
    keep: f64,
}

impl EndedTrial<'_> {
    /// Explains what has become of the copies that would be newer than the one that is `used`, or of all copies if none
    /// is used.
    pub(super) fn lost_copies(&self, service: Service, used: Option<&RecoveryPoint>) -> Vec<Factor> {
        let system = self.trial.system;
        let name = self.name(service);
        let history = self.history(service);
        // If no copy is usable, `total_loss` calls this for each layer of storage in turn, so each call names only the
        // instances of its own layer.
        let layer = if used.is_some() { system.bottom_storage(service) } else { service };
        let mut factors = self.destroyed_instances(layer);
        if self.has_event(service, &EventKind::ServersGivenUp) {
            let text = format!("{name} is restored elsewhere during the outage, and its old servers are given up");
            factors.push(self.factor(FactorKind::Destroyed, text, service, "restore.after"));
        }
        factors.extend(self.corruption(service, &history, used));
        if used.is_none() && !factors.is_empty() && self.setting.scenario.services[name].backups.is_empty() {
            factors.push(Factor::new(FactorKind::Backup, format!("{name} has no backup"), None));
        }
        // If a service still has its data, its copies were never needed, so their state explains nothing.
        let data_loss = self.record.storage.losses[service as usize].lost;
        let has_lost_all_data = data_loss.is_infinite();
        let needs_copy = used.is_some() || history.pending.is_some() || has_lost_all_data;
        if needs_copy {
            for number in 0..self.sources(service).len() {
                factors.extend(self.lost_source(service, number, &history, used));
            }
        }
        if used.is_some() {
            // The reason why a backup is older than its schedule suggests is the least obvious, so it comes first.
            factors.sort_by_key(|factor| factor.kind != FactorKind::Backup);
        }
        factors
    }

    /// Describes the corruption that the `used` copy undoes or, without a copy, a corruption that is never undone.
    fn corruption(&self, service: Service, history: &DataHistory, used: Option<&RecoveryPoint>) -> Option<Factor> {
        let system = self.trial.system;
        let name = self.name(service);
        let was_corrupted = self.has_event(service, &EventKind::DataCorrupted);
        match used {
            Some(point) if point.undoes_corruption => {
                let spread = if system.replicates(service) { "replication spreads the corruption, so " } else { "" };
                let text = format!("{spread}{name} returns to {}", point.name);
                Some(Factor::new(FactorKind::Corrupted, text, None))
            }
            None if was_corrupted && history.is_corrupt => {
                let text = format!("{name} is corrupt, and is never restored");
                Some(self.factor(FactorKind::Corrupted, text, service, "restore"))
            }
            _ => None,
        }
    }

    /// Explains why the source with this `number`, a backup schedule or a delayed replica, offers nothing newer than
    /// the copy that is `used`. Returns `None` if the source has worked as planned.
    fn lost_source(
        &self,
        service: Service,
        number: usize,
        history: &DataHistory,
        used: Option<&RecoveryPoint>,
    ) -> Option<Factor> {
        let spec = &self.trial.system.service(service).data.as_ref()?.sources[number];
        let StatedSource { entry, holds } = self.sources(service).swap_remove(number);
        let is_used = used.is_some_and(|point| point.source == Some(number));
        let restored_point = used.or(history.pending.as_ref());
        let has_chosen_older_copy = self.record.storage.restores.older.iter().any(|older| older.service == service);
        let source = SourceInRestore {
            service,
            number,
            spec,
            entry,
            is_used,
            is_passed_over: !is_used && has_chosen_older_copy,
            restored_age: restored_point.map_or(f64::INFINITY, |point| point.before_damage),
            undetected: self.time_undetected(service),
        };
        if let SourceKind::Backups { every, lasts, keep, .. } = holds {
            self.lost_backup(&source, BackupTimes { every, lasts, keep }, history)
        } else {
            self.spoiled_replica(&source)
        }
    }

    /// Reports a delayed replica that has applied a corruption, because the corruption was noticed too late.
    ///
    /// The damage is inferred from the restore: a clean replica would have been used, unless it was passed over or the
    /// restored copy has lost nothing.
    fn spoiled_replica(&self, source: &SourceInRestore) -> Option<Factor> {
        let was_corrupted = source.undetected.is_some();
        let has_lost_nothing = source.restored_age <= ROUNDING_SECONDS;
        if !was_corrupted || source.is_used || source.is_passed_over || has_lost_nothing {
            return None;
        }
        let name = &source.spec.name;
        Some(self.source_factor(source, FactorKind::Corrupted, format!("{name} has applied the corruption"), ".delay"))
    }

    /// Explains why a backup schedule offers no newer copy, by the first of these causes that applies: a failed
    /// restore, the destruction of the backups, a maintenance that aborts them, their expiry, or missed runs.
    fn lost_backup(&self, source: &SourceInRestore, times: BackupTimes, history: &DataHistory) -> Option<Factor> {
        let system = self.trial.system;
        let SourceInRestore { service, number, spec, is_used, .. } = *source;
        let name = &spec.name;
        if self.has_event(service, &EventKind::RestoreFailed { from: name.clone() }) {
            let text = format!("a restore from {name} fails");
            return Some(self.source_factor(source, FactorKind::Backup, text, ".success"));
        }

        // The loss of an unused backup is a cause only if that backup would certainly have been newer than the restored
        // copy. Otherwise, the loss is only a remark.
        let scheduled_age = self.oldest_log(service, number).unwrap_or(times.every + times.lasts);
        let is_as_recent_as_scheduled = source.restored_age <= scheduled_age + TOLERANCE_SECONDS;
        let is_loss_harmless = is_as_recent_as_scheduled && !is_used;

        let destruction = history.destructions.iter().find(|(place, _)| system.covers_place(*place, spec.place));
        if !is_used && let Some((place, _)) = destruction {
            let text = format!("{name} is destroyed with {}", system.name_of(*place));
            let factor = self.source_factor(source, FactorKind::Destroyed, text, ".in");
            return Some(if is_loss_harmless { factor.into_remark() } else { factor });
        }
        if source.is_passed_over {
            return None;
        }

        if let Some(&(_, maintenance)) = history.aborted.iter().find(|(aborted, _)| *aborted == number) {
            // If the restore replays this backup's logs, its age depends on the logs, and not on the aborted run.
            let replays_logs = is_used && spec.logs.is_some();
            if !replays_logs {
                let factor = self.aborted_backup(service, spec, &source.entry, maintenance);
                return Some(if is_loss_harmless { factor.into_remark() } else { factor });
            }
            if is_as_recent_as_scheduled {
                return None;
            }
            let plan = &system.maintenance_plan(maintenance).name;
            let text = format!("maintenance {plan} interrupts the logs of {name}");
            return Some(self.source_factor(source, FactorKind::Backup, text, ".logs_every"));
        }

        if is_as_recent_as_scheduled {
            return None;
        }
        Some(self.expired_or_missed_backup(source, times))
    }

    /// Explains why a backup schedule that is intact has no recent backup: its clean backups have expired, or else its
    /// latest runs were missed.
    fn expired_or_missed_backup(&self, source: &SourceInRestore, times: BackupTimes) -> Factor {
        let BackupTimes { every, lasts, keep } = times;
        let name = &source.spec.name;
        // The last clean backup can have started `every + lasts` before the damage, and ages until the damage is
        // noticed.
        let clean_backups_have_expired = keep < source.undetected.unwrap_or(0.0) + every + lasts;
        if !source.is_used && clean_backups_have_expired {
            let mut text = format!("{name} runs every {} and is kept for {}", time(every), time(keep));
            if let Some(delay) = source.undetected {
                text += &format!(", and the corruption is noticed after {}", time(delay));
            }
            return self.source_factor(source, FactorKind::Backup, text, ".keep");
        }
        let text = format!("the latest runs of {name} were missed, or are out of reach");
        self.source_factor(source, FactorKind::Backup, text, "")
    }

    /// Makes a factor that points to a key of a source. `suffix` is appended to the path of the source, as with
    /// `.keep`, and is empty for the source as a whole.
    fn source_factor(&self, source: &SourceInRestore, kind: FactorKind, text: String, suffix: &str) -> Factor {
        let entry = &source.entry;
        self.factor(kind, text, source.service, &format!("{entry}{suffix}"))
    }

    /// Names the maintenance that has aborted the latest runs of a backup. If the backup or the maintenance has no
    /// stated time, the text says that their overlap is an assumption.
    fn aborted_backup(&self, service: Service, source: &SourceSpec, entry: &str, maintenance: u32) -> Factor {
        let system = self.trial.system;
        let plan = system.maintenance_plan(maintenance);
        let (backup, work) = (&source.name, &plan.name);
        if let SourceKind::Backups { at: None, .. } = source.kind {
            let text = format!("{backup} has no fixed time, so maintenance {work} can abort it");
            return self.factor(FactorKind::Backup, text, service, entry);
        }
        let text = match system.window_of(plan) {
            Some(_) => format!("maintenance {work} aborts {backup}"),
            None => format!("maintenance {work} has no fixed time, so it can abort {backup}"),
        };
        Factor::new(FactorKind::Backup, text, Some(format!("maintenance.{work}")))
    }

    /// Says which instances of a service are destroyed, and why the others do not have its data.
    pub(super) fn destroyed_instances(&self, service: Service) -> Vec<Factor> {
        let system = self.trial.system;
        let spec = system.service(service);
        // Each destruction is a component, with the number of the service's instances that its loss has erased.
        let mut destructions = self.history(service).destructions;
        destructions.retain(|(_, erased)| *erased > 0);
        // A component that is destroyed again erases the same instances, so it is counted once.
        let count_with_repeats = destructions.len();
        let mut seen = BTreeSet::new();
        destructions.retain(|(component, _)| seen.insert(*component));
        let loss = if destructions.len() < count_with_repeats { "repeated loss" } else { "loss" };
        let instance_count = spec.instances.iter().count() + spec.copies.iter().count();
        let erased: usize = destructions.iter().map(|(_, erased)| erased).sum();
        let which = match erased {
            0 => return Vec::new(),
            _ if instance_count == 1 => "the only instance".into(),
            2.. if instance_count == 2 => "both instances".into(),
            _ if erased >= instance_count => format!("all {instance_count} instances"),
            _ => format!("{erased} of {}", plural(instance_count, "instance")),
        };
        let places = some_of(destructions.iter().map(|(component, _)| system.name_of(*component)), 3);
        let text = format!("the {loss} of {places} destroys {which} of {}", spec.name);
        let mut factors = vec![Factor::new(FactorKind::Destroyed, text, Some(format!("services.{}", spec.name)))];
        let is_destroyed = |&array: &Service| {
            let mut servers = system.service(array).instances.iter().map(Component::Instance);
            servers.any(|server| destructions.iter().any(|(destroyed, _)| *destroyed == server))
        };
        if let Some(array) = system.arrays_of(service).find(is_destroyed) {
            let text = format!("{} is stored on {}", spec.name, self.name(array));
            factors.push(self.factor(FactorKind::Storage, text, service, "stored_on"));
        }
        if let Some(needed) = system.storage.pieces_needed.get(&service) {
            let text = format!("it needs {needed} pieces");
            factors.push(self.factor(FactorKind::Storage, text, service, "pieces_needed"));
        } else if erased < instance_count && !system.replicates(service) {
            factors.push(Factor::new(FactorKind::Storage, "its data is not replicated to the others".into(), None));
        }
        factors
    }
}
