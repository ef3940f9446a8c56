//! Changes in how a system is operated: duty hours, rollouts, and where users go.

use super::clues::Clues;
use super::remedy::{Edit, Remedy, key};
use hadr_results::Metric;
use hadr_results::reason::WaitKind;
use hadr_scenario::draft::scalar;
use hadr_scenario::model::Objective;
use hadr_scenario::{find, without_place};
use std::collections::{BTreeMap, BTreeSet};

pub(super) fn duty(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (name, person) in &clues.scenario.people {
        // A repair can end the outage before the next shift begins.
        if person.hours.is_some() && clues.may_wait_for(&[WaitKind::Response, WaitKind::Repair]) {
            let mut edit =
                Edit::new(format!("put {name} on duty 24x7")).set(format!("people.{}.hours", key(name)), "null");
            if person.call_in.is_some() {
                edit = edit.set(format!("people.{}.call_in", key(name)), "null");
            }
            all.push(Remedy::new([edit]));
        }
    }
    all
}

pub(super) fn rollouts(clues: &Clues) -> Vec<Remedy> {
    let mut all = Vec::new();
    for (name, release) in &clues.scenario.bad_releases {
        if release.rollout.is_none() && clues.failed.contains(name) {
            all.push(Remedy::new(["10 min", "30 min", "1 h"].map(|every| {
                Edit::new(format!("roll out {name} in stages, one instance every {every}"))
                    .set(format!("bad_releases.{}.rollout", key(name)), format!("{{instances: 1, every: {every}}}"))
            })));
        }
    }
    all
}

/// Users whose entry fails with its place go to the same service in another.
pub(super) fn fallbacks(clues: &Clues) -> Vec<Remedy> {
    let scenario = clues.scenario;
    let mut all = Vec::new();
    for (name, users) in scenario.users.iter().filter(|(_, users)| users.fallback.is_empty() && users.split.is_empty())
    {
        let is_lost = scenario.services.get(&*users.enter).is_some_and(|entry| clues.lost_with(entry).is_some());
        let other =
            find::each(scenario, without_place(&users.enter)).into_iter().find(|(other, _)| *other != &*users.enter);
        if is_lost && let Some((other, _)) = other {
            let edit = Edit::new(format!("let {name} fall back to {other}"));
            all.push(Remedy::new([edit.set(format!("users.{}.fallback", key(name)), scalar(other))]));
        }
    }
    all
}

/// For a design that has lists of services with an RTO, but recovers them in file order.
pub(super) fn tiers(clues: &Clues) -> Vec<Remedy> {
    let scenario = clues.scenario;
    let has_lists = scenario.objectives.keys().any(|name| scenario.subjects_of(name).len() > 1);
    if !has_lists
        || clues.verdict.metric != Metric::TimeToRecover
        || scenario.services.values().any(|service| service.tier.is_some())
    {
        return Vec::new();
    }
    // The bits of a positive time are in its order.
    let mut by_rto: BTreeMap<u64, Vec<&str>> = BTreeMap::new();
    for (name, objective) in &scenario.objectives {
        if let Objective::Rto(rto) = objective {
            by_rto.entry(rto.at_most.0.to_bits()).or_default().extend(scenario.subjects_of(name));
        }
    }
    let mut edit = Edit::new("recover the services in the order of their RTO".into());
    let mut unranked: BTreeSet<&str> = scenario.services.keys().map(|name| without_place(name)).collect();
    for (tier, names) in (1..).zip(by_rto.values()) {
        for name in names.iter().filter(|name| unranked.remove(*name)) {
            edit = edit.set(format!("services.{}.tier", key(name)), tier);
        }
    }
    vec![Remedy::new([edit])]
}
