//! Writes the targets of applications as objectives, and marks what doubtful cells can decide.

use super::application::{Application, UntestedTarget};
use super::guesses::SharedGuess;
use super::roles::Role;
use super::sheet::Suspect;
use hadr_core::phrase::some_of;
use hadr_core::value::Span;
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};

const NAMED_DOUBTS: usize = 5;

pub(super) fn write(draft: &mut Draft, applications: &[Application], shared: &[SharedGuess]) {
    let mut doubted = doubted_values(applications);
    objectives(draft, applications, &mut doubted);
    if !doubted.is_empty() || !shared.is_empty() {
        draft.section("guessed");
    }
    for guess in shared {
        draft.inline(1, guess.path, &json!(format!("the list does not state {}", guess.gap)), "");
    }
    for (path, doubts) in doubted {
        draft.inline(1, &path, &json!(some_of(doubts.iter().map(|(_, doubt)| doubt), NAMED_DOUBTS)), "");
    }
}

/// The doubts about a value, by the path of that value.
type Doubted<'a> = BTreeMap<String, BTreeSet<(bool, &'a str)>>;

/// Only the first doubts are named, and nothing recovers without its DR site.
fn ranked(suspect: &Suspect) -> (bool, &str) {
    (suspect.role != Role::RecoverySite, &suspect.doubt)
}

/// The stated times and sizes that may be misread. They also concern the applications that wait for these.
fn doubted_values(applications: &[Application]) -> Doubted<'_> {
    let mut doubted = Doubted::new();
    for one in applications {
        let interval = format!("backups.{}.every", one.backup_name());
        let log_interval = format!("backups.{}.logs_every", one.backup_name());
        if one.is_work_derived && (one.has_failover() || one.has_backups()) {
            let key = if one.has_failover() { "failover.promotion.duration" } else { "restore.duration" };
            let reason = "it is the time of its last test, less the guessed and the measured waits";
            doubted.entry(format!("services.{}.{key}", one.name)).or_default().insert((true, reason));
        }
        for suspect in &one.suspects {
            let key = match suspect.role {
                Role::Recovery if one.restore.is_some() => "restore.duration",
                Role::Recovery | Role::Failover if one.has_failover() && one.recovery.is_some() => {
                    "failover.promotion.duration"
                }
                Role::Recovery if one.has_backups() && one.recovery.is_some() => "restore.duration",
                Role::Lag if one.lag.is_some() && !one.is_synchronous => "failover.replication.asynchronous.lag",
                Role::BackupInterval if one.backup_interval.is_some() => &interval,
                Role::LogInterval if one.log_interval.is_some() => &log_interval,
                Role::DataSize if one.size_to_copy().is_some() => "data.size",
                Role::Memory if one.is_guest() && one.memory.is_some() => "size_each",
                _ => continue,
            };
            doubted.entry(format!("services.{}.{key}", one.name)).or_default().insert(ranked(suspect));
        }
    }
    doubted
}

/// One objective for the applications of a tier that have the same targets, and one for each untested target.
fn objectives<'a>(draft: &mut Draft, applications: &'a [Application], doubted: &mut Doubted<'a>) {
    let mut tiers: BTreeMap<_, BTreeMap<_, Vec<&Application>>> = BTreeMap::new();
    for one in applications.iter().filter(|one| one.rto.or(one.rpo).is_some()) {
        let targets = [one.rto, one.rpo].map(|target| target.map(|span| span.to_string()));
        tiers.entry(one.tier).or_default().entry(targets).or_default().push(one);
    }
    if tiers.is_empty() && applications.iter().all(|one| one.untested_targets.is_empty()) {
        if applications.iter().all(Application::is_hosted) {
            return;
        }
        // Without an objective, nothing else would destroy the site.
        draft.section("incidents");
        return draft.inline(1, "prod is destroyed", &json!({"destroy": "prod"}), "");
    }
    draft.section("objectives");
    for (tier, groups) in &tiers {
        // Scripts and `--against` refer to these names, so they must not change whenever a tier gains an application.
        let tier = tier.map_or("no tier".into(), |tier| format!("tier {tier}"));
        for (([rto, rpo], members), number) in groups.iter().zip(1..) {
            let name = match members[..] {
                _ if groups.len() == 1 => tier.clone(),
                [only] => format!("{tier} - {}", only.name),
                _ => format!("{tier} group {number}"),
            };
            let judged: Vec<&Application> = members.iter().copied().filter(|one| !one.is_hosted()).collect();
            if judged.is_empty() {
                continue;
            }
            let names: Vec<&String> = judged.iter().map(|one| &one.name).collect();
            draft.inline(1, &name, &json!({"rto": rto, "rpo": rpo, "after": "disaster", "of": names}), "");
            doubt_limits(&name, &judged, doubted);
        }
    }
    objectives_on_dependencies(draft, applications, doubted);
    for Application { name, untested_targets, other_site, .. } in applications {
        for UntestedTarget { role, limit, reason } in untested_targets {
            let at_most = limit.unwrap_or(Span(0.0)).to_string();
            let target = json!({"at_most": at_most, "after": "disaster", "of": [name], "untested": reason});
            let help = if limit.is_some() && other_site.is_some() {
                "import the list again, and lose its site"
            } else if limit.is_some() {
                "compare it with the contract, then delete it"
            } else {
                "state `at_most`, and remove `untested`"
            };
            draft.inline(1, &format!("{} of {name}", role.word()), &json!({role.word(): target}), help);
        }
    }
}

/// An application that survives still misses its RTO if it waits longer for what it needs.
fn objectives_on_dependencies<'a>(draft: &mut Draft, applications: &'a [Application], doubted: &mut Doubted<'a>) {
    if applications.iter().all(Application::is_hosted) {
        return;
    }
    for one in applications.iter().filter(|one| one.is_hosted() && !one.needs.is_empty()) {
        let Some(rto) = one.rto else { continue };
        let name = format!("dependencies of {}", one.name);
        draft.inline(1, &name, &json!({"rto": rto.to_string(), "after": "disaster", "of": [one.name]}), "");
        for suspect in &one.suspects {
            doubted.entry(format!("objectives.{name}.rto.at_most")).or_default().insert(ranked(suspect));
        }
    }
}

/// A doubt about a name, a dependency or a protection has no value of its own, so every doubt also marks the limits
/// that it can decide.
fn doubt_limits<'a>(objective: &str, members: &[&'a Application], doubted: &mut Doubted<'a>) {
    let Application { rto, rpo, .. } = members[0];
    let beside_loss = [Role::Rto, Role::Recovery, Role::TestRecovery, Role::Needs, Role::NeededBy];
    for (kind, limit, unrelated) in [("rto", rto, &[Role::Rpo, Role::TestLoss][..]), ("rpo", rpo, &beside_loss[..])] {
        let suspects = members.iter().flat_map(|one| &one.suspects);
        for suspect in suspects.filter(|suspect| limit.is_some() && !unrelated.contains(&suspect.role)) {
            // An entry with both targets is read as two objectives.
            let name = if rto.is_some() && rpo.is_some() { &format!("{objective} ({kind})") } else { objective };
            doubted.entry(format!("objectives.{name}.{kind}.at_most")).or_default().insert(ranked(suspect));
        }
    }
}
