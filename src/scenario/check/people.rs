//! Checks runbooks, and the orders that runbooks and incidents give, such as `fail_over` and `repoint`.
//!
//! The target of each order must support it. A runbook that decides a failover must have a step for that failover. A
//! `repoint` moves callers from one dependency to another, so it creates further edges for the check of cycles.

use super::names::Edge;
use super::{Checker, events, targets};
use crate::expand::complete::Reference;
use crate::model::{Repoint, Scenario, ServiceName};
use crate::query::find::{home_place, in_any_place, matching_services, names_service, split_target, substitute_place};
use crate::query::promotion::is_promotable;
use crate::query::redirects;
use crate::query::stored_on::has_own_volumes;
use crate::without_place;
use hadr_core::phrase::quote;
use std::collections::{BTreeMap, BTreeSet};

/// Resolves and checks the service name at `path` in a runbook, incident, maintenance, release or outage. In a runbook
/// step, it is resolved once for each service that can trigger the runbook.
fn resolve_service<'s>(checker: &mut Checker<'s>, path: &str, name: &str) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let acts_on_all_instances =
        path.starts_with("maintenance.") || path.starts_with("bad_releases.") || is_in_outage(path);
    if acts_on_all_instances && name.contains('/') {
        checker.error(path, format!("{} is one instance", quote(name)), "name the whole service");
        return Vec::new();
    }
    let order = targets::order_at(path);
    let whole_name = name;
    let (name, label) = if order == Some("fail_over") { split_target(name) } else { (name, None) };
    checker.warn_if_read_as_whole(path, name);
    if path.contains(".when.") || acts_on_all_instances {
        let uses = checker.resolve("", path.to_owned(), &in_any_place(name), &[]);
        if acts_on_all_instances && uses.iter().any(|edge| !scenario.services[edge.callee].members.is_empty()) {
            checker.error(path, format!("{} has `members` instead of instances", quote(name)), "name its members");
        }
        return uses;
    }
    let mut uses = Vec::new();
    for caller in triggering_services(scenario, path) {
        let here: Vec<String> = home_place(scenario, caller).map(str::to_owned).into_iter().collect();
        uses.extend(checker.resolve("", path.to_owned(), &substitute_place(scenario, name, caller), &here));
    }
    for edge in &uses {
        if let Some(label) = label {
            targets::check(checker, path, whole_name, edge.callee, label);
        }
        let target = &scenario.services[edge.callee];
        let missing_key = match order {
            Some("fail_over" | "fail_back") if target.failover.is_none() => "`failover`",
            Some("corrupt") if target.restore.is_none() => "`restore`",
            Some("remove_witness") if target.failover.as_ref().is_none_or(|group| group.witness.is_none()) => {
                "`witness`"
            }
            _ => continue,
        };
        if !checker.is_broken(&format!("services.{}", edge.callee)) {
            let is_data_in_members = order == Some("corrupt") && !target.members.is_empty();
            let help = if is_data_in_members {
                "name one of its `members`, which hold its data".to_owned()
            } else {
                format!("add {missing_key} to it, or name another service")
            };
            checker.error(path, format!("{} has no {missing_key}", quote(name)), help);
        }
    }
    uses
}

/// Returns the services that can trigger the runbook that contains `path`. For a path outside runbooks, it returns a
/// single empty name, so that the name at that path is resolved once.
fn triggering_services<'s>(scenario: &'s Scenario, path: &str) -> Vec<&'s str> {
    let mut runbooks = scenario.runbooks.iter();
    let runbook = runbooks.find(|(name, _)| path.starts_with(&format!("runbooks.{name}.")));
    runbook.map_or(vec![""], |(_, runbook)| {
        [&runbook.when.lost, &runbook.when.back].map(|names| matching_services(scenario, names)).concat()
    })
}

pub fn check(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    let mut repoints = Vec::new();
    for (name, runbook) in &scenario.runbooks {
        let path = format!("runbooks.{name}.steps");
        if runbook.steps.is_empty() && !checker.is_broken(&path) {
            checker.error(&path, format!("{} has no steps", quote(name)), "add steps, such as `{fail_over: database}`");
        }
        for (number, step) in (1..).zip(&runbook.steps) {
            let path = format!("{path}.{number}");
            checker.check_retries(&path, step.retries, "lower `retries`");
            events::check_instances(checker, &format!("{path}.start"), &step.orders.start);
            for (item, users) in (1..).zip(&step.redirect) {
                if redirects::named_groups(scenario, users).next().is_none() {
                    checker.report_unknown(&format!("{path}.redirect.{item}"), users, "user", scenario.users.keys());
                }
            }
            repoints.push((path, &step.orders.repoint));
        }
    }
    for (name, events) in &scenario.incidents {
        let path = |number: usize| format!("incidents.{name}.{number}");
        repoints.extend((1..).zip(events).map(|(number, event)| (path(number), &event.orders.repoint)));
    }
    for (path, repoint) in repoints {
        let Some(Repoint { from, to, undo }) = repoint else { continue };
        let is_move = from.is_some() && to.is_some() && undo.is_none();
        let is_undo = from.is_none() && to.is_none() && undo.is_some();
        if !is_move && !is_undo {
            let help = "write both `from` and `to`, or only `undo`";
            checker.error(&format!("{path}.repoint"), "`repoint` is incomplete or ambiguous", help);
        }
    }
    for (name, service) in &scenario.services {
        if let Some(by) = service.failover.as_ref().and_then(|failover| failover.decided_by.as_deref()) {
            check_deciding_runbook(checker, name, "failover.decided_by", by);
        }
        for (copy, spec) in &service.copies {
            // If a person and a runbook have the same name, it means the person.
            if is_promotable(spec) && !scenario.people.contains_key(&*spec.promoted_by) {
                check_deciding_runbook(checker, name, &format!("copies.{copy}.promoted_by"), &spec.promoted_by);
            }
        }
    }
}

/// Checks that the runbook `by`, which the `key` of a service names as its decider, fails that service over. It does
/// nothing if `by` is not a runbook.
fn check_deciding_runbook(checker: &mut Checker<'_>, name: &str, key: &str, by: &str) {
    let scenario = checker.scenario;
    let Some(runbook) = scenario.runbooks.get(by) else { return };
    if checker.is_broken(&format!("runbooks.{by}")) {
        return;
    }
    let service = &scenario.services[name];
    let includes = |names: &[ServiceName], wanted: &str| names.iter().any(|name| names_service(name, wanted));
    let path = format!("services.{name}.{key}");
    let never_fails = service.failures.as_ref().is_some_and(|failures| failures.is_empty());
    let triggers = &runbook.when.lost;
    let is_triggered = includes(triggers, name) || service.members.iter().any(|member| includes(triggers, member));
    if !runbook.steps.iter().any(|step| includes(&step.orders.fail_over, name)) {
        let message = format!("no step of {} fails over {}", quote(by), quote(without_place(name)));
        checker.error(&path, message, format!("add the step `{{fail_over: {}}}`", without_place(name)));
    } else if !never_fails && !is_triggered {
        let message = format!("{} is not triggered when only {} fails", quote(by), quote(without_place(name)));
        checker.warn(&path, message, format!("add it to `lost` of {}", quote(by)));
    }
}

/// Returns whether a path is within the `outages` of a service.
fn is_in_outage(path: &str) -> bool {
    path.starts_with("services.") && path.contains(".outages.") && path.contains(".also")
}

/// Checks the service names in runbooks, incidents, maintenance, releases and outages. Returns the dependency edges that
/// a `repoint` can create.
pub fn repointed_uses<'s>(checker: &mut Checker<'s>, services: &[Edge<'s>]) -> Vec<Edge<'s>> {
    const SECTIONS: [&str; 4] = ["runbooks.", "incidents.", "maintenance.", "bad_releases."];
    let mut orders: Vec<Edge<'s>> = Vec::new();
    for Reference { path, type_name, name } in &checker.notes.references {
        let is_in_section = SECTIONS.iter().any(|section| path.starts_with(section));
        if *type_name == "ServiceName" && (is_in_section || is_in_outage(path)) {
            orders.extend(resolve_service(checker, path, name));
        }
    }
    // The targets of the `repoint` orders, by the service that they move callers away from.
    let mut moves: BTreeMap<&str, Vec<&Edge<'s>>> = BTreeMap::new();
    for from in orders.iter().filter(|from| from.path.ends_with(".repoint.from")) {
        let path = from.path.replace(".repoint.from", ".repoint.to");
        moves.entry(from.callee).or_default().extend(orders.iter().filter(|to| to.path == path));
    }
    let mut repointed = Vec::new();
    let is_dependency = |need: &&Edge<'s>| checker.scenario.services[need.caller].members.is_empty();
    let moved: Vec<&Edge<'s>> =
        services.iter().filter(is_dependency).filter(|need| moves.contains_key(need.callee)).collect();
    for need in moved {
        let scenario = checker.scenario;
        let service = &scenario.services[need.caller];
        let is_array = has_own_volumes(scenario, service)
            && service.stored_on().map(without_place) == Some(without_place(need.callee));
        if is_array || scenario.storage_of(need.caller) == Some(need.callee) {
            let message =
                format!("{} is repointed, but the data of {} stays there", quote(need.callee), quote(need.caller));
            let help = "make both `members` of a service with `replication`, store the data on that, and fail it over";
            checker.error(&format!("services.{}.stored_on", need.caller), message, help);
        }
        // A dependency that has been repointed can be repointed again.
        let mut seen = BTreeSet::new();
        seen.insert(need.callee);
        let mut pending = vec![need.callee];
        while let Some(from) = pending.pop() {
            for to in moves.get(from).into_iter().flatten() {
                let is_new_target = seen.insert(to.callee);
                if !is_new_target {
                    continue;
                }
                pending.push(to.callee);
                repointed.push(Edge {
                    path: to.path.clone(),
                    from: Vec::new(),
                    callee: to.callee,
                    load: need.load.clone(),
                    ..*need
                });
            }
        }
    }
    repointed
}
