//! Writes the questions on cells as the `doubts` of a scenario.

use crate::import::sheets::data::row_values;
use crate::import::sheets::data::suspects::{Suspect, confirmation};
use crate::import::sheets::list::application::Application;
use crate::import::sheets::texts::protections::Protection;
use crate::import::sheets::texts::roles::Role;
use hadr_core::phrase::prefix;
use hadr_core::spelling::{displayed, folded};
use hadr_scenario::model::Doubted;
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

/// Leaves room in the language's limit for a name.
const LONGEST: usize = 220;

/// The questions by the [`key`] of their text, so that the spellings of a cell share one.
pub(super) struct Questions<'a>(BTreeMap<String, Question<'a>>);

struct Question<'a> {
    text: String,
    /// Its own rows, or none if it is shared. A result extends it to those that need them.
    names: BTreeSet<&'a str>,
    about: BTreeSet<Doubted>,
    /// The first of its cells, whose value `--value` names.
    suspect: &'a Suspect,
    /// The rows to which an answer is limited. There are none if it holds for all.
    answered_rows: BTreeSet<&'a str>,
}

impl<'a> Questions<'a> {
    pub fn of(applications: &'a [Application]) -> Self {
        let mut all = BTreeMap::new();
        for one in applications {
            for suspect in &one.suspects {
                let question = all.entry(key(suspect)).or_insert_with(|| Question {
                    text: shown(suspect),
                    names: BTreeSet::new(),
                    about: BTreeSet::new(),
                    suspect,
                    answered_rows: BTreeSet::new(),
                });
                question.answered_rows.extend(suspect.row.as_deref());
                if !suspect.is_shared {
                    question.names.insert(&*one.name);
                    question.about.extend(about(suspect, one));
                }
            }
        }
        Self(all)
    }

    pub fn write(&self, draft: &mut Draft) {
        if !self.0.is_empty() {
            draft.section("doubts");
        }
        for Question { text, names, about, suspect, answered_rows } in self.0.values() {
            let (role, cell) = &suspect.value;
            let value = confirmation(*role, &row_values::shown(cell, answered_rows), suspect.meaning.as_deref());
            let about = (!about.is_empty()).then_some(about);
            draft.inline(1, text, &json!({"of": names, "about": about, "value": value}), "");
        }
    }

    /// Returns the stated times and sizes that may be misread, each with the text of its question. They count as
    /// guesses, so that a miss is certain only if it remains without them.
    pub fn guessed_values(&self, applications: &[Application]) -> BTreeMap<String, &str> {
        let mut guessed = BTreeMap::new();
        for one in applications {
            let interval = format!("backups.{}.every", one.backup_name());
            let log_interval = format!("backups.{}.logs_every", one.backup_name());
            if one.is_work_derived && (one.has_failover() || one.has_backups()) {
                let key = if one.has_failover() { "failover.promotion.duration" } else { "restore.duration" };
                let reason = "it is a time from the disaster, less the guessed and the stated waits";
                guessed.insert(format!("services.{}.{key}", one.name), reason);
            }
            for suspect in &one.suspects {
                let path = match suspect.role {
                    _ if suspect.is_favorable => continue,
                    Role::Recovery if one.restore.is_some() => "restore.duration",
                    Role::Recovery | Role::Failover if one.has_failover() && one.recovery.is_some() => {
                        "failover.promotion.duration"
                    }
                    Role::Recovery if one.has_backups() && one.recovery.is_some() => "restore.duration",
                    Role::Lag if one.lag.is_some() && !one.is_synchronous => "failover.replication.asynchronous.lag",
                    Role::BackupInterval if one.backup_interval.is_some() => &interval,
                    Role::LogInterval if one.log_interval.is_some() => &log_interval,
                    Role::DataSize if one.size_to_copy().is_some() => "data.size",
                    Role::Memory if one.is_manual() && one.memory.is_some() => "size_each",
                    _ => continue,
                };
                guessed.entry(format!("services.{}.{path}", one.name)).or_insert(&self.0[&key(suspect)].text);
            }
        }
        guessed
    }
}

fn shown(suspect: &Suspect) -> String {
    prefix(&displayed(&suspect.doubt), LONGEST).into()
}

fn key(suspect: &Suspect) -> String {
    folded(&shown(suspect))
}

/// Returns what another reading of a cell could improve. The times of a recovery are among the
/// [guessed values](Questions::guessed_values) instead.
fn about(suspect: &Suspect, one: &Application) -> &'static [Doubted] {
    use Doubted::{Recovery, Rpo, Rto};
    let has_no_copy = one.protection == Some(Protection::None);
    let stays_in_site = !one.sites.has_recovery_site || !one.sites.has_offsite_backups;
    match suspect.role {
        _ if suspect.is_favorable => &[],
        Role::Name => &[Rto, Rpo, Recovery],
        Role::Rto => &[Rto],
        Role::Protection | Role::Site => &[Rpo, Recovery],
        Role::RecoverySite | Role::BackupSite if stays_in_site => &[Rpo, Recovery],
        Role::BackupInterval if has_no_copy || stays_in_site => &[Rpo, Recovery],
        Role::Rpo | Role::Lag | Role::BackupInterval | Role::LogInterval | Role::TestLoss => &[Rpo],
        Role::Needs | Role::NeededBy | Role::TestRecovery => &[Recovery],
        _ => &[],
    }
}
