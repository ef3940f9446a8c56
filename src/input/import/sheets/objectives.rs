//! Writes the targets of applications as objectives, with the questions that hold back their passes, and the doubts.

use super::application::{Application, UntestedTarget};
use super::guesses::SharedGuess;
use super::roles::Role;
use super::suspects::Suspect;
use hadr_core::phrase::some_of;
use hadr_core::value::Span;
use hadr_results::estate::WORK_QUESTION;
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet, HashSet};

const NAMED_DOUBTS: usize = 5;

/// Leaves room in the language's limit for a name.
const LONGEST_DOUBT: usize = 220;

pub(super) fn write(draft: &mut Draft, applications: &[Application], shared: &[SharedGuess], lost: &[&str]) {
    let doubted = doubted_values(applications);
    objectives(draft, applications, lost);
    doubts(draft, applications);
    if !doubted.is_empty() || !shared.is_empty() {
        draft.section("guessed");
    }
    for guess in shared {
        draft.inline(1, guess.path, &json!(format!("the list does not state {}", guess.gap)), "");
    }
    for (path, doubts) in doubted {
        draft.inline(1, &path, &json!(some_of(doubts, NAMED_DOUBTS)), "");
    }
}

/// Each doubt once, with its own rows, or with none if it is shared. A result extends it to those that need them.
fn doubts(draft: &mut Draft, applications: &[Application]) {
    let mut all: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    let needed: HashSet<&usize> = applications.iter().flat_map(|one| &one.needs).collect();
    for (position, one) in applications.iter().enumerate() {
        let can_matter = |role: Role| match role {
            Role::Rpo | Role::TestLoss => one.rpo.is_some(),
            Role::Rto | Role::Recovery | Role::TestRecovery | Role::Needs => {
                one.rto.is_some() || needed.contains(&position)
            }
            _ => true,
        };
        for suspect in one.suspects.iter().filter(|suspect| suspect.question.is_none() && can_matter(suspect.role)) {
            let names = all.entry(suspect.doubt.chars().take(LONGEST_DOUBT).collect()).or_default();
            if !suspect.is_shared {
                names.insert(&one.name);
            }
        }
    }
    if !all.is_empty() {
        draft.section("doubts");
    }
    for (doubt, names) in all {
        draft.entry(1, &doubt, &json!(names));
    }
}

/// For each open question, the applications whose RTO and whose RPO it could change.
///
/// The key has the question, and whether it is about work that is guessed meanwhile.
fn held_back(applications: &[Application]) -> BTreeMap<(&str, bool), [BTreeSet<usize>; 2]> {
    let mut callers = vec![Vec::new(); applications.len()];
    for (position, one) in applications.iter().enumerate() {
        one.needs.iter().for_each(|need| callers[*need].push(position));
    }
    let mut all: BTreeMap<_, [BTreeSet<usize>; 2]> = BTreeMap::new();
    for (position, one) in applications.iter().enumerate() {
        // An unreadable target has an untested objective of its own.
        for Suspect { role, doubt, .. } in
            one.suspects.iter().filter(|suspect| suspect.question.is_some() && !one.is_unread(suspect.role))
        {
            let lacks_work = matches!(role, Role::Recovery | Role::Failover) && one.recovery.is_none();
            let [rto, rpo] = all.entry((doubt.as_str(), lacks_work)).or_default();
            let is_only_on_loss = matches!(role, Role::Rpo | Role::Lag | Role::BackupInterval | Role::LogInterval);
            if one.rpo.is_some() && (is_only_on_loss || matches!(role, Role::Name | Role::Protection | Role::Tier)) {
                rpo.insert(position);
            }
            // Even a row without a target is not judged, so that no open question leaves a run that passes.
            let is_new = !(is_only_on_loss && one.rpo.is_some()) && rto.insert(position);
            let delays_others =
                !is_only_on_loss && !matches!(role, Role::Rto | Role::Tier | Role::Users | Role::Memory);
            let mut unvisited = if is_new && delays_others { callers[position].clone() } else { Vec::new() };
            let mut visited = HashSet::new();
            while let Some(caller) = unvisited.pop() {
                if !rto.contains(&caller) && visited.insert(caller) {
                    rto.extend(
                        (applications[caller].rto.is_some() && !applications[caller].is_hosted()).then_some(caller),
                    );
                    unvisited.extend(&callers[caller]);
                }
            }
        }
    }
    all
}

/// The stated times and sizes that may be misread. They also concern the applications that wait for these.
fn doubted_values(applications: &[Application]) -> BTreeMap<String, BTreeSet<&str>> {
    let mut doubted: BTreeMap<String, BTreeSet<&str>> = BTreeMap::new();
    for one in applications {
        let interval = format!("backups.{}.every", one.backup_name());
        let log_interval = format!("backups.{}.logs_every", one.backup_name());
        if one.is_work_derived && (one.has_failover() || one.has_backups()) {
            let key = if one.has_failover() { "failover.promotion.duration" } else { "restore.duration" };
            let reason = "it is the time of its last test, less the guessed and the measured waits";
            doubted.entry(format!("services.{}.{key}", one.name)).or_default().insert(reason);
        }
        for suspect in one.suspects.iter().filter(|suspect| suspect.question.is_none()) {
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
                Role::Memory if one.is_manual() && one.memory.is_some() => "size_each",
                _ => continue,
            };
            doubted.entry(format!("services.{}.{key}", one.name)).or_default().insert(&suspect.doubt);
        }
    }
    doubted
}

/// One objective for the applications of a tier that have the same targets, and one for each untested target.
///
/// An open question is an untested objective beside those, so that a miss stays a miss.
fn objectives(draft: &mut Draft, applications: &[Application], lost: &[&str]) {
    let disasters = Vec::from_iter(lost.iter().map(|site| format!("disaster {site}")));
    let mut tiers: BTreeMap<_, BTreeMap<_, Vec<&Application>>> = BTreeMap::new();
    for one in applications.iter().filter(|one| one.rto.or(one.rpo).is_some()) {
        let targets = [one.rto, one.rpo].map(|target| target.map(|span| span.to_string()));
        tiers.entry(one.tier).or_default().entry(targets).or_default().push(one);
    }
    let questions = held_back(applications);
    if tiers.values().flat_map(BTreeMap::values).flatten().all(|one| one.is_hosted()) && !lost.is_empty() {
        // Without an objective, nothing else would destroy the sites.
        draft.section("incidents");
        for site in lost {
            draft.inline(1, &format!("disaster {site}"), &json!({"destroy": site}), "");
        }
    }
    if tiers.is_empty() && questions.is_empty() && applications.iter().all(|one| one.untested_targets.is_empty()) {
        return;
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
            let accepts = rto.as_ref().and_then(|_| accepts(&judged, applications));
            let objective = json!({"rto": rto, "rpo": rpo, "after": disasters, "of": names, "accepts": accepts});
            draft.inline(1, &name, &objective, "");
        }
    }
    objectives_on_dependencies(draft, applications, &disasters);
    for (((reason, is_on_work), positions), number) in questions.into_iter().zip(1..) {
        for (kind, positions) in
            ["rto", "rpo"].into_iter().zip(positions).filter(|(_, positions)| !positions.is_empty())
        {
            let names = Vec::from_iter(positions.into_iter().map(|position| &applications[position].name));
            let target = json!({"at_most": "0 s", "after": "disaster", "of": names, "untested": reason});
            let help = "answer it in another import, or check the scenario and delete this";
            let name =
                if is_on_work { format!("{WORK_QUESTION}{number}") } else { format!("question {number} on {kind}") };
            draft.inline(1, &name, &json!({kind: target}), help);
        }
    }
    for Application { name, untested_targets, .. } in applications {
        for UntestedTarget { role, limit, reason } in untested_targets {
            let at_most = limit.unwrap_or(Span(0.0)).to_string();
            let target = json!({"at_most": at_most, "after": "disaster", "of": [name], "untested": reason});
            let help = if limit.is_some() {
                "compare it with the contract, then delete it"
            } else {
                "state `at_most`, and remove `untested`"
            };
            draft.inline(1, &format!("{} of {name}", role.word()), &json!({role.word(): target}), help);
        }
    }
}

/// An application that survives still misses its RTO if it waits longer for what it needs.
fn objectives_on_dependencies(draft: &mut Draft, applications: &[Application], disasters: &[String]) {
    if disasters.is_empty() {
        return;
    }
    for one in applications.iter().filter(|one| one.is_hosted() && !one.needs.is_empty()) {
        let Some(rto) = one.rto else { continue };
        let name = format!("dependencies of {}", one.name);
        let accepts = accepts(&[one], applications);
        let objective = json!({"rto": rto.to_string(), "after": disasters, "of": [one.name], "accepts": accepts});
        draft.inline(1, &name, &objective, "");
    }
}

/// What an RTO accepts if it involves something that runs in no site. The list says that it survives, or else a
/// doubt or a reservation is about that, so no run need ask again.
fn accepts(judged: &[&Application], applications: &[Application]) -> Option<&'static str> {
    let mut unvisited = judged.to_vec();
    let mut visited = HashSet::new();
    while let Some(one) = unvisited.pop() {
        if one.is_hosted() || !one.unlisted_needs.is_empty() {
            return Some("managed_service");
        }
        unvisited.extend(one.needs.iter().filter(|need| visited.insert(**need)).map(|need| &applications[*need]));
    }
    None
}
