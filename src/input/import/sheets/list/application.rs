//! One application of a list. What its rows do not state stays open here.

use crate::import::sheets::data::suspects::Suspect;
use crate::import::sheets::texts::protections::{Copies, Protection};
use crate::import::sheets::texts::roles::Role;
use crate::import::sheets::texts::values::Range;
use hadr_core::seconds::{DAY, MINUTE};
use hadr_core::value::Span;
use std::collections::{BTreeMap, BTreeSet};

/// The name of the team of a list that names none.
pub(super) const ONLY_TEAM: &str = "team";

pub(super) const GUESSED_BACKUP_INTERVAL: Span = Span(DAY);
pub(in crate::import::sheets) const GUESSED_LOG_INTERVAL: Span = Span(15.0 * MINUTE);

#[derive(Default)]
pub(in crate::import::sheets) struct Application {
    pub name: String,
    /// Its name in the list, if a service cannot have that.
    pub title: Option<String>,
    /// What reports only show, by the word of its role.
    pub details: BTreeMap<String, String>,
    /// What its last test has measured of the targets that it has.
    pub tested_recovery: Option<Span>,
    pub tested_loss: Option<Span>,
    /// The people who recover it, if the list names them.
    pub team: Option<String>,
    pub tier: Option<u32>,
    /// What the list calls its tier, unless that is only a number.
    pub tier_name: Option<String>,
    /// Its turn within its tier, if the list states one.
    pub order: Option<u32>,
    pub rto: Option<Span>,
    pub rpo: Option<Span>,
    pub ranges: Ranges,
    /// The targets that its row leaves to its tier.
    pub open_targets: Vec<Role>,
    /// The work of one person to bring it back, once its dependencies are up.
    pub recovery: Option<Span>,
    /// Whether the work of its restore was measured, and so includes the copy of its data.
    pub is_work_measured: bool,
    /// A measured time from the disaster to its recovery, from which its work has yet to be derived.
    pub elapsed_in_test: Option<Span>,
    /// Whether its work is derived from such a time, and so a guess.
    pub is_work_derived: bool,
    /// The work to restore it, if it can also fail over.
    pub restore: Option<Span>,
    pub memory: Option<String>,
    pub data_size: Option<String>,
    pub users: Option<u32>,
    pub protection: Option<Protection>,
    pub lag: Option<Span>,
    pub is_synchronous: bool,
    /// Whether it already runs in both sites, and fails over without anyone's decision.
    pub is_automatic: bool,
    pub sites: Sites,
    pub has_stated_backups: bool,
    pub backup_interval: Option<Span>,
    /// Whether its transaction log is saved between the backups.
    pub has_logs: bool,
    pub log_interval: Option<Span>,
    /// Positions among the applications.
    pub needs: BTreeSet<usize>,
    /// Its dependencies that have no row, as the list writes them.
    pub unlisted_needs: BTreeSet<String>,
    pub untested_targets: Vec<UntestedTarget>,
    pub suspects: Vec<Suspect>,
}

/// The cells of an application that are ranges, and say nothing else.
#[derive(Clone, Copy, Default)]
pub(in crate::import::sheets) struct Ranges {
    pub rto: Option<Range>,
    pub rpo: Option<Range>,
    pub work: Option<Range>,
}

/// Where an application runs, recovers and keeps its backups.
#[derive(Default)]
pub(in crate::import::sheets) struct Sites {
    pub primary: String,
    /// Where it recovers, or else only has its off-site backups.
    pub recovery: String,
    pub has_recovery_site: bool,
    pub has_offsite_backups: bool,
    /// Whether the list puts the backups in one of these two sites.
    pub is_backup_site_stated: bool,
    /// Whether the row has backups, and its own cells say that it has no DR site and that they stay in its site.
    pub keeps_all_in_site: bool,
}

/// An RTO or RPO that cannot be judged.
pub(in crate::import::sheets) struct UntestedTarget {
    pub role: Role,
    /// None if it cannot be read.
    pub limit: Option<Span>,
    /// It quotes a cell.
    pub reason: String,
}

impl Application {
    /// What the list calls it.
    pub fn label(&self) -> &str {
        self.title.as_ref().unwrap_or(&self.name)
    }

    pub fn is_unread(&self, target: Role) -> bool {
        self.untested_targets.iter().any(|one| one.role == target && one.limit.is_none())
    }

    pub fn is_hosted(&self) -> bool {
        self.protection == Some(Protection::Hosted)
    }

    /// Whether nothing brings it back until people do.
    pub fn is_manual(&self) -> bool {
        !self.is_hosted() && !self.is_automatic
    }

    /// Whether the team fails it over or restores it.
    pub fn needs_people(&self) -> bool {
        self.is_manual() && self.has_failover() || self.has_backups()
    }

    /// The name of the people who do that.
    pub fn team(&self) -> &str {
        self.team.as_deref().unwrap_or(ONLY_TEAM)
    }

    pub fn has_failover(&self) -> bool {
        matches!(self.protection, Some(Protection::Replication | Protection::Stateless))
    }

    pub fn lacks_lag(&self) -> bool {
        self.protection == Some(Protection::Replication) && !self.is_synchronous && self.lag.is_none()
    }

    /// Whether it has backups, stated or guessed.
    pub fn has_backups(&self) -> bool {
        matches!(self.protection, None | Some(Protection::Backup)) || self.has_standby_and_backups()
    }

    /// Whether the work to recover it is left to a guess.
    pub fn lacks_work(&self) -> bool {
        self.recovery.or(self.restore).is_none()
            && !matches!(self.protection, Some(Protection::None | Protection::Hosted))
    }

    pub fn restore_work(&self) -> Option<Span> {
        if self.has_failover() { self.restore } else { self.recovery }
    }

    /// Whether a restore takes time to copy its data.
    pub fn copies_data(&self) -> bool {
        self.has_backups() && self.size_to_copy().is_some()
    }

    /// None if no restore or rebuild would copy it.
    pub fn size_to_copy(&self) -> Option<&String> {
        if self.is_work_measured || self.protection == Some(Protection::None) { None } else { self.data_size.as_ref() }
    }

    pub fn backup_name(&self) -> &'static str {
        if self.sites.has_offsite_backups { "offsite" } else { "onsite" }
    }

    pub fn has_standby_and_backups(&self) -> bool {
        self.protection == Some(Protection::Replication) && self.has_stated_backups
    }

    /// Logs that are saved no more often than their base add nothing.
    pub fn set_backups(&mut self, copies: &Copies) {
        let logs = copies.logs.period();
        let rare_logs = logs.filter(|logs| logs.0 >= GUESSED_BACKUP_INTERVAL.0);
        self.has_stated_backups = copies.has_backups();
        self.backup_interval = copies.backups.period().or(rare_logs);
        let base = self.backup_interval.unwrap_or(GUESSED_BACKUP_INTERVAL);
        self.has_logs = copies.logs.is_present() && logs.unwrap_or(GUESSED_LOG_INTERVAL).0 < base.0;
        self.log_interval = if self.has_logs { logs } else { None };
    }
}
