//! Reads a protection. Every word must be known, so that `replication planned` or `local backup` does not pass for a copy.

use super::remarks::without_note;
use super::roles::is_among;
use crate::cells::headings::words;
use hadr_core::value::Span;

/// How the data of an application reaches the recovery site.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Protection {
    Replication,
    Backup,
    None,
    /// It has no data to protect.
    Stateless,
    /// A provider runs it outside both sites, and answers for its data.
    Hosted,
}

const QUALIFIERS: &str = "san storage async asynchronous offsite and from only";
/// These may also accompany a strategy.
const MANNERS: &str = "manual automatic automated auto multi cross region regional site geo dr database db streaming \
    continuous failover to with";

/// `SAN mirror` or `Restore from backup`.
pub(super) fn by_name(text: &str) -> Option<Protection> {
    named(&key(text, &[QUALIFIERS]))
}

/// `Active-passive`, `Cross-region replica` or `Manual restore`.
pub(super) fn by_strategy(text: &str) -> Option<Protection> {
    const STANDBYS: &str = "activeactive activepassive activestandby hotstandby warmstandby pilotlight logshipping";
    let key = key(text, &[QUALIFIERS, MANNERS]);
    if is_among(&key, STANDBYS) { Some(Protection::Replication) } else { named(&key) }
}

/// `Veeam replica (hourly)`, or `Log streaming to a second region`. A replicated backup is neither.
pub(super) fn by_description(text: &str) -> Option<Protection> {
    const DETAILS: &str = "veeam commvault rubrik cohesity vsphere vm exchange sql hourly daily nightly weekly \
        monthly full incremental log logs wal a the second secondary another remote";
    match &*key(&text.to_lowercase(), &[QUALIFIERS, MANNERS, DETAILS]) {
        "" if words(text).iter().any(|word| word == "streaming") => Some(Protection::Replication),
        _ if is_synchronous(text) && words(text).iter().any(|word| named(word).is_some()) => {
            Some(Protection::Replication)
        }
        "dag" | "zerto" | "zertoreplication" => Some(Protection::Replication),
        key => named(key),
    }
}

/// Whether a column is about replication alone, so that its cells need not repeat the word.
pub(super) fn is_about_replication(heading: &str) -> bool {
    words(heading).first().is_some_and(|word| is_among(word, "replication replicated"))
}

/// `Sync`, `Async` or `Yes`. Under another heading, `Sync` may be a nightly copy of files.
pub(super) fn is_mode(text: &str) -> bool {
    const MODES: &str = "async asynchronous yes y true";
    let text = text.to_lowercase();
    let has_mode = words(&text).iter().any(|word| is_among(word, MODES));
    is_synchronous(&text) || (has_mode && key(&text, &[MODES, QUALIFIERS, MANNERS]).is_empty())
}

/// `Sync` or `Synchronous mirror`. In `Manual sync` or `Offsite sync`, the word only means a copy.
pub(super) fn is_synchronous(text: &str) -> bool {
    const SYNCHRONOUS: &str = "sync synchronous";
    let text = text.to_lowercase();
    let rest = key(&text, &[SYNCHRONOUS, "yes san storage database db sql"]);
    words(&text).iter().any(|word| is_among(word, SYNCHRONOUS))
        && (rest.is_empty() || named(&rest) == Some(Protection::Replication))
}

/// `Active-active` or `Replica with automatic failover`. In `Automatic replication`, only the copying is automatic.
pub(super) fn fails_over_automatically(text: &str) -> bool {
    const PHRASES: [&str; 4] = ["activeactive", "automaticfailover", "automatedfailover", "autofailover"];
    let key = key(text, &[]);
    // Active-active storage says nothing about the servers.
    let is_qualified = words(text).iter().any(|word| is_among(word, "manual san storage"));
    let description = with_period(text).map_or(text, |(description, _)| description);
    let is_replication =
        by_strategy(description).or_else(|| by_description(description)) == Some(Protection::Replication);
    is_replication && !is_qualified && PHRASES.iter().any(|phrase| key.contains(phrase))
}

/// The two parts of `Backup every 4 hours` or `Replica (15 min)`. A bare time after a backup could be its retention.
pub(super) fn with_period(text: &str) -> Option<(&str, Span)> {
    let text = text.trim_end_matches(')');
    let (description, time) = match text.split_once("every ") {
        Some(parts) => parts,
        None => text
            .split_once('(')
            .filter(|(name, _)| is_mode(name) || by_description(name) == Some(Protection::Replication))?,
    };
    let period: Span = time.trim().parse().ok()?;
    (period.0 > 0.0).then_some((description.trim_end_matches(['(', ',', ' ']), period))
}

/// Whether a text speaks of replication or backups, in whatever sense.
pub(super) fn is_mentioned(text: &str) -> bool {
    by_strategy(text).or_else(|| by_description(text)).is_some() || words(text).iter().any(|word| named(word).is_some())
}

/// Whether a frequency, such as `Real-time` or `Continuous replication`, is that of a replication.
pub(super) fn is_continuous(text: &str) -> bool {
    const ALWAYS: &str = "continuous continuously realtime real time near synchronous sync";
    let text = without_note(text);
    is_among(&words(text).concat(), "continuous continuously realtime nearrealtime")
        || named(&key(text, &[QUALIFIERS, ALWAYS])) == Some(Protection::Replication)
}

fn named(key: &str) -> Option<Protection> {
    if is_among(key, "replication replicated replica mirror mirrored mirroring") {
        Some(Protection::Replication)
    } else {
        is_among(key, "backup backups restore backuprestore restorebackup").then_some(Protection::Backup)
    }
}

fn key(text: &str, ignored: &[&str]) -> String {
    words(text).into_iter().filter(|word| !ignored.iter().any(|list| is_among(word, list))).collect()
}
