//! Writes the targets of applications as objectives, and what is guessed or in doubt.

use super::questions::Questions;
use crate::import::sheets::list::application::{Application, UntestedTarget};
use crate::import::sheets::list::guesses::SharedGuess;
use hadr_core::value::Span;
use hadr_scenario::syntax::draft::Draft;
use serde_json::json;
use std::collections::{BTreeMap, HashSet};

pub(super) fn write(draft: &mut Draft, applications: &[Application], shared: &[SharedGuess], lost: &[&str]) {
    let questions = Questions::of(applications);
    let doubted = questions.guessed_values(applications);
    objectives(draft, applications, lost);
    questions.write(draft);
    if !doubted.is_empty() || !shared.is_empty() {
        draft.section("guessed");
    }
    for guess in shared {
        draft.inline(1, guess.path, &json!(format!("the list does not state {}", guess.gap)), "");
    }
    for (path, reason) in doubted {
        draft.inline(1, &path, &json!(reason), "");
    }
}

/// One objective for the applications of a tier that have the same targets, and one for each untested target.
fn objectives(draft: &mut Draft, applications: &[Application], lost: &[&str]) {
    let disasters = Vec::from_iter(lost.iter().map(|site| format!("disaster {site}")));
    let mut tiers: BTreeMap<_, BTreeMap<_, Vec<&Application>>> = BTreeMap::new();
    for one in applications.iter().filter(|one| one.rto.or(one.rpo).is_some()) {
        let targets = [one.rto, one.rpo].map(|target| target.map(|span| span.to_string()));
        tiers.entry(one.tier).or_default().entry(targets).or_default().push(one);
    }
    if tiers.values().flat_map(BTreeMap::values).flatten().all(|one| one.is_hosted()) && !lost.is_empty() {
        // Without an objective, nothing else would destroy the sites.
        draft.section("incidents");
        for site in lost {
            draft.inline(1, &format!("disaster {site}"), &json!({"destroy": site}), "");
        }
    }
    if tiers.is_empty() && applications.iter().all(|one| one.untested_targets.is_empty()) {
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
