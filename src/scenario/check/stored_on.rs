//! Checks `stored_on`, and warns where it seems to be missing.
//!
//! The name is among the `needs` of its service, so unknown names and cycles are reported as for any dependency.

use super::Checker;
use crate::grammar::hint::code;
use crate::model::{Scenario, Service};
use crate::query::find::{callers, find, stacks};
use crate::query::stored_on::LOCAL;
use crate::without_place;
use hadr_core::ordering::CollectTree;
use hadr_core::phrase::{all, quote};
use std::collections::{BTreeMap, BTreeSet};

/// By service: one that replicates it as a member, or as part of a member.
type Owners<'s> = BTreeMap<&'s str, &'s str>;

pub(super) fn check(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    let owners = replicating_owners(scenario);
    for (name, service) in &scenario.services {
        if checker.is_broken(&format!("services.{name}")) || !service.members.is_empty() {
            continue;
        }
        match service.stored_on.as_deref() {
            None if owners.contains_key(name.as_str()) => {}
            None => missing_key(checker, name, service),
            Some(LOCAL) if !callers(scenario, service.stored_on.as_slice()).is_empty() => {
                let message = "`stored_on: local` means local disks, and not the service `local`";
                checker.error(&format!("services.{name}.stored_on"), message, "rename that service");
            }
            Some(LOCAL) => {}
            Some(stated) => {
                conflicts(checker, name, service, stated, &owners);
                storage(checker, name, stated);
                restores(checker, name, service, &owners);
            }
        }
    }
}

/// Whether a `restore` without backups needs no general warning: the service is on a storage and gets a specific one, or
/// is a storage that starts empty for the backups above it.
pub(super) fn explains_restore(scenario: &Scenario, name: &str) -> bool {
    let service = &scenario.services[name];
    let mut with_backups = scenario.services.iter().filter(|(_, other)| !other.backups.is_empty());
    service.stored_on().is_some()
        || service.is_storage && with_backups.any(|(other, _)| chain(scenario, other).any(|layer| layer == name))
}

fn replicating_owners(scenario: &Scenario) -> Owners<'_> {
    let mut owners = Owners::new();
    for (owner, _) in scenario.services.iter().filter(|(_, service)| replicates(service)) {
        let mut pending = vec![owner.as_str()];
        while let Some(name) = pending.pop() {
            let service = &scenario.services[name];
            let here = service.in_each.keys().next().map(String::as_str);
            for member in service.members.iter().flat_map(|member| find(scenario, member, here).unwrap_or_default()) {
                if owners.insert(member, owner).is_none() {
                    pending.push(member);
                }
            }
        }
    }
    owners
}

fn replicates(service: &Service) -> bool {
    !service.copies.is_empty() || service.failover.as_ref().is_some_and(|failover| failover.replication.is_some())
}

/// Without the key, the destruction of a guest's place erases its data, although that of its hosts' array survives.
fn missing_key(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let scenario = checker.scenario;
    let has_redundancy = replicates(service) || service.pieces_needed.is_some();
    if service.runs_on.is_none() || has_redundancy || !scenario.holds_data(name) {
        return;
    }
    let Some(array) = replicated_dependency_of_hosts(scenario, service) else { return };
    let message = format!(
        "the data of {} counts as local, although its hosts need {}, which is replicated",
        quote(without_place(name)),
        quote(array)
    );
    let help =
        format!("write {} if the data is there, or else `stored_on: local`", code(&format!("stored_on: {array}")));
    checker.warn(&format!("services.{name}.runs_on"), message, help);
}

/// The name as the hosts state it. The control plane of their scheduler stores no guest's data.
fn replicated_dependency_of_hosts<'s>(scenario: &'s Scenario, guest: &Service) -> Option<&'s str> {
    for stack in stacks(scenario, guest) {
        for host in stack.hosts.iter().map(|&pool| &scenario.services[pool]) {
            for (name, need) in &host.needs {
                let mut control_plane = host.reschedule.iter().flat_map(|scheduler| &scheduler.needs);
                if need.only.is_some() || need.then.is_some() || control_plane.any(|other| **other == **name) {
                    continue;
                }
                let found = find(scenario, name, Some(&stack.place)).unwrap_or_default();
                if let [only] = found[..]
                    && scenario.holds_data(only)
                    && chain(scenario, only).any(|layer| replicates(&scenario.services[layer]))
                {
                    return Some(name);
                }
            }
        }
    }
    None
}

/// A service, its storage, the storage of that, and so on. It ends even in a cycle.
pub(super) fn chain<'s>(scenario: &'s Scenario, name: &'s str) -> impl Iterator<Item = &'s str> {
    std::iter::successors(Some(name), |name| scenario.storage_of(name)).take(scenario.services.len())
}

/// Reports the keys that put the data elsewhere, or let the service run without it.
fn conflicts(checker: &mut Checker<'_>, name: &str, service: &Service, stated: &str, owners: &Owners<'_>) {
    let path = format!("services.{name}");
    let of_copies = format!(
        "if {} makes the copies, remove this key; if each instance keeps one, replace `stored_on` with `needs`",
        quote(stated)
    );
    let has_replication = service.failover.as_ref().is_some_and(|failover| failover.replication.is_some());
    let need = service.needs.get(stated);
    let of_need = "a service cannot run without its storage: remove one of the keys";
    let conflicts = [
        (has_replication, "failover.replication".to_owned(), "replication", of_copies.as_str()),
        (!service.copies.is_empty(), "copies".into(), "copies", &of_copies),
        (service.pieces_needed.is_some(), "pieces_needed".into(), "pieces_needed", &of_copies),
        (service.stateful == Some(false), "stateful".into(), "stateful: false", "for a mere dependency, write `needs`"),
        (need.is_some_and(|need| need.only.is_some()), format!("needs.{stated}.only"), "only", of_need),
        (need.is_some_and(|need| need.then.is_some()), format!("needs.{stated}.then"), "then", of_need),
        (
            service.recovery_place().is_some(),
            "restore.to".into(),
            "restore.to",
            "the data is restored onto the storage: remove `to`, and give the service an instance or hosts there",
        ),
    ];
    for (_, key, shown, help) in conflicts.into_iter().filter(|(applies, ..)| *applies) {
        checker.error(&format!("{path}.{key}"), format!("{} cannot be combined with `stored_on`", quote(shown)), help);
    }
    if let Some(owner) = owners.get(name) {
        let message = format!("{} keeps a replica of {}, so it has its own data", quote(name), quote(owner));
        checker.error(&format!("{path}.stored_on"), message, "replace `stored_on` with `needs`");
    }
}

/// The data is one data set, so every instance must find the same storage, and that must hold one data set too.
fn storage(checker: &mut Checker<'_>, name: &str, stated: &str) {
    let scenario = checker.scenario;
    let path = format!("services.{name}.stored_on");
    let resolve = |place: &String| find(scenario, stated, Some(place)).unwrap_or_default();
    let found: BTreeSet<&str> = checker.locations[name].iter().flat_map(resolve).collect_tree();
    if found.len() > 1 {
        let message = format!("the data of {} would be on each of {}", quote(name), all(&found));
        let help = "name one of them, or a service that has them as `members` and replicates between them";
        return checker.error(&path, message, help);
    }
    let Some(&storage) = found.first().filter(|storage| !checker.is_broken(&format!("services.{storage}"))) else {
        return;
    };
    let spec = &scenario.services[storage];
    if spec.stateful == Some(false) {
        let message = format!("{} has `stateful: false`, so it stores nothing", quote(storage));
        checker.error(&path, message, "remove that key, or replace `stored_on` with `needs`");
    } else if !spec.members.is_empty() && !replicates(spec) {
        let message = format!("the members of {} do not share their data", quote(storage));
        checker.error(&path, message, "name one of them, or give it a `failover` with `replication`");
    }
}

/// A restore of the service needs its own backups, and a storage that is restored as a whole.
fn restores(checker: &mut Checker<'_>, name: &str, service: &Service, owners: &Owners<'_>) {
    let scenario = checker.scenario;
    if service.restore.is_none() {
        return;
    }
    let Some(bottom) = chain(scenario, name).skip(1).last() else { return };
    let key = match () {
        () if !service.backups.is_empty() => "backups",
        () if !service.corruptions.is_empty() => "corruptions",
        () => "restore",
    };
    let path = format!("services.{name}.{key}");
    let group = if scenario.services[bottom].members.is_empty() { owners.get(bottom).copied() } else { Some(bottom) };
    if let Some(group) = group {
        let message = format!("{} cannot be restored onto the `members` of {}", quote(name), quote(group));
        let help = format!("move {} to the members, or give the storage instances in place of members", quote(key));
        checker.error(&path, message, help);
    } else if service.backups.is_empty() {
        let message = format!(
            "{} has no backup of its own, and those of {} do not undo its corruption",
            quote(without_place(name)),
            quote(without_place(bottom))
        );
        checker.warn(&path, message, format!("add `backups` here, or move {} to the storage", quote(key)));
    }
}
