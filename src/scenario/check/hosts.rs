//! Checks guests, such as virtual machines, against the host pools that they run on.
//!
//! The hosts must exist in each place of a guest, and must have room for all guests. The check warns if that room does
//! not suffice after one host fails.

use super::names::Edge;
use super::{Checker, placement};
use crate::model::{Instances, ReschedulePolicy, Service, ServiceName};
use crate::query::find::{
    MAX_NESTING, host_pools, host_pools_at, is_within, matching_services, nesting, place_of_copy, stated_places,
};
use crate::query::guest_size::{converted, counts_guests};
use crate::query::hosts::{Hosting, largest_host_capacity};
use hadr_core::phrase::{either, plural, quote};
use std::collections::BTreeSet;
use std::ops::Range;

/// The most hosts of one pool whose failure is tried. It bounds the time that the check of a large pool takes.
const MAX_TRIED_HOSTS: usize = 100;

/// Checks `runs_on`, placement rules and host pools. Returns the dependencies of guests on their host pools.
pub fn check<'s>(checker: &mut Checker<'s>) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let mut uses = Vec::new();
    for (name, service) in &scenario.services {
        placement::check(checker, name, service);
        if service.runs_on.is_some() {
            uses.extend(check_guest(checker, name, service));
            check_size(checker, name, service);
        } else if service.instances == Some(Instances::Each) {
            let help = "name its hosts, such as `runs_on: node`, or write a number";
            checker.error(&format!("services.{name}.instances"), "`each` means one on each host", help);
        }
    }
    for edge in uses.iter().filter(|edge| !scenario.services[edge.callee].members.is_empty()) {
        checker.error(&edge.path, format!("{} has no instances", quote(edge.callee)), "list its members instead");
    }
    let pools: BTreeSet<&str> = uses.iter().map(|edge| edge.callee).collect();
    for (name, service) in &scenario.services {
        if pools.contains(name.as_str()) {
            check_pool(checker, name, service);
            let help = "hosts serve no requests: move it to one of their guests";
            checker.without_effect(&format!("services.{name}"), "outages", help);
        } else {
            let help = match service.runs_on {
                Some(_) => "it is the scheduler of a host pool; write the rules of a guest under `placement`".into(),
                None => format!("it is the scheduler of a host pool, and no guest runs on {}", quote(name)),
            };
            checker.without_effect(&format!("services.{name}"), "reschedule", &help);
        }
    }
    let mut refuse_hosts = |path: String, names: &[ServiceName]| {
        if matching_services(scenario, names).iter().any(|name| pools.contains(name)) {
            checker.error(&path, "hosts serve no requests", "name one of their guests");
        }
    };
    for (name, release) in &scenario.bad_releases {
        refuse_hosts(format!("bad_releases.{name}.of"), &release.of);
    }
    for (service, stated) in &scenario.services {
        for (name, outage) in &stated.outages {
            refuse_hosts(format!("services.{service}.outages.{name}.also"), &outage.also);
        }
    }
    uses
}

/// Checks that a guest has hosts in each of its places. Returns its dependencies on their pools.
fn check_guest<'s>(checker: &mut Checker<'s>, name: &'s str, service: &Service) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let path = format!("services.{name}.runs_on");
    let mut uses = Vec::new();
    for place in stated_places(service) {
        let here: Vec<String> = place.map(str::to_owned).into_iter().collect();
        let edges: Vec<_> =
            service.host_pools().flat_map(|pool| checker.resolve(name, path.clone(), pool, &here)).collect();
        let is_there =
            |edge: &Edge| checker.locations[edge.callee].iter().any(|location| is_within(scenario, location, place));
        if let Some(place) = place
            && !edges.is_empty()
            && !edges.iter().any(is_there)
        {
            let pools = either(service.host_pools().map(|pool| &pool.0));
            let message = format!("there is no instance of {pools} in {}", quote(place));
            checker.error(&path, message, format!("add one there, or remove {} from `in`", quote(place)));
        }
        uses.extend(edges);
    }
    // Copies and restored servers also depend on the pools in their places, if those places have any.
    let of_copies = service.copies.iter().map(|(copy, spec)| place_of_copy(scenario, copy, spec));
    for place in of_copies.chain(service.recovery_place()).map(Some) {
        let pools = host_pools_at(scenario, service, place).into_iter().filter(|&pool| {
            let is_there = checker.locations[pool].iter().any(|location| is_within(scenario, location, place));
            is_there && scenario.services[pool].members.is_empty()
        });
        let edge =
            |callee| Edge { caller: name, path: path.clone(), from: Vec::new(), callee, load: None, to_start: false };
        uses.extend(pools.map(edge));
    }
    uses
}

/// Checks that the size of a guest is in the unit of its hosts.
fn check_size(checker: &mut Checker<'_>, name: &str, guest: &Service) {
    let scenario = checker.scenario;
    for pool in host_pools(scenario, guest) {
        let Service { size_unit: Some(unit), capacity_each, .. } = &scenario.services[pool] else { continue };
        match &guest.size_each {
            Some(size) if converted(size, unit).is_none() => {
                let message = format!("the room on {} is in {unit}, not {}", quote(pool), size.unit);
                return checker.error(
                    &format!("services.{name}.size_each"),
                    message,
                    "use one unit for the `capacity_each` of the hosts and for all their guests",
                );
            }
            None if capacity_each.is_some() && !counts_guests(unit) => {
                let message = format!("{} has no size, so it takes no room on its hosts", quote(name));
                return checker.warn(
                    &format!("services.{name}"),
                    message,
                    format!("add `size_each`, or `size_each: 0 {unit}` if that is meant"),
                );
            }
            _ => {}
        }
    }
}

/// Checks the keys of a service that is a host pool.
fn check_pool(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let path = format!("services.{name}");
    if let Some(capacity) = service.capacity_each.as_ref().filter(|capacity| !counts_guests(&capacity.unit))
        && service.size_unit.is_none()
    {
        let message = format!("the capacity of host pool {} is in instances, not {}", quote(name), capacity.unit);
        checker.error(
            &format!("{path}.{}", service.capacity_key()),
            message,
            "write it like `20 instances`, or give its guests a `memory` or a `size_each`",
        );
    }
    for failure in service.failures.iter().flat_map(|modes| modes.keys()) {
        checker.without_effect(
            &format!("{path}.failures.{failure}"),
            "fails",
            "hosts serve no requests: set it on a guest",
        );
    }
}

/// Places the guests of an otherwise valid design, and reports those that do not fit.
pub fn check_fit(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    if checker.problems.errors() > 0 || scenario.services.values().all(|service| service.runs_on.is_none()) {
        return;
    }
    if let Some((name, _)) = scenario.services.iter().find(|(_, service)| nesting(scenario, service) > MAX_NESTING) {
        let message = format!("{} runs on more than {MAX_NESTING} layers of hosts", quote(name));
        return checker.error(&format!("services.{name}.runs_on"), message, "merge two of the layers");
    }
    let hosting = Hosting::new(scenario);
    for name in &hosting.unplaced {
        placement::report_unplaced(checker, &hosting, name);
    }
    for (name, guest) in scenario.services.iter().filter(|(_, service)| service.runs_on.is_some()) {
        for copy in hosting.copies(scenario, name).iter().filter(|copy| copy.host.is_none()) {
            let copy_name = quote(copy.name);
            let place = quote(copy.place);
            let message = format!("no host in {place} can take copy {copy_name}, so it has its own server");
            let help = match guest.failures {
                Some(_) => format!("add a host in {place}"),
                None => format!("add a host in {place}; without one, the copy fails only with that place"),
            };
            checker.warn(&format!("services.{name}.copies.{}", copy.name), message, help);
        }
    }
    // The hosts of one pool are adjacent.
    let mut first = 0;
    for hosts in hosting.hosts.chunk_by(|a, b| a.service == b.service) {
        check_spare_capacity(checker, &hosting, first..first + hosts.len());
        first += hosts.len();
    }
}

/// Warns if the guests of a failed host would not fit on the others. `hosts` are the indices of the hosts of one pool.
fn check_spare_capacity<'s>(checker: &mut Checker<'s>, hosting: &Hosting<'s>, hosts: Range<usize>) {
    let name = hosting.hosts[hosts.start].service;
    let pool = &checker.scenario.services[name];
    if largest_host_capacity(pool) == usize::MAX {
        return;
    }
    let largest = hosts.clone().max_by_key(|&index| {
        let host = &hosting.hosts[index];
        (pool.slots_of(host.number), host.movable)
    });
    // Without sizes, the failure of the largest and fullest host is the worst. With sizes, the host with the most
    // guests need not be the fullest, nor have the largest guest, so more hosts are tried.
    let further_hosts = if pool.size_unit.is_some() { MAX_TRIED_HOSTS } else { 0 };
    let tried = hosts.take(further_hosts).chain(largest);
    let unplaced = tried.map(|failed| unplaced_after_failure(checker, hosting, failed)).max().unwrap_or(0);
    if unplaced > 0 {
        let message = format!(
            "if one host of {} fails, the others lack capacity for {}",
            quote(name),
            plural(unplaced, "instance")
        );
        let key = pool.capacity_key();
        checker.warn(&format!("services.{name}.{key}"), message, format!("add a host, or raise `{key}`"));
    }
}

/// Returns how many of the guests that would leave a failed host find no free slot.
fn unplaced_after_failure<'s>(checker: &Checker<'s>, hosting: &Hosting<'s>, failed: usize) -> usize {
    let scenario = checker.scenario;
    let scheduler = scenario.services[hosting.hosts[failed].service].reschedule.as_ref();
    let mut free: Vec<usize> = (0..hosting.hosts.len()).map(|host| hosting.free_slots(scenario, host)).collect();
    let mut unplaced = 0;
    for (name, guest) in scenario.order.sorted(&["services"], &scenario.services) {
        if guest.reschedule_policy(scheduler) != ReschedulePolicy::Automatic {
            continue;
        }
        // The place that each instance on the failed host must stay in. A member has none, but a copy has.
        let member_hosts = hosting.guests.get(name.as_str()).into_iter().flatten();
        let mut displaced: Vec<Option<&str>> = member_hosts.filter(|&&host| host == failed).map(|_| None).collect();
        for copy in hosting.copies(scenario, name) {
            if copy.host == Some(failed) {
                displaced.push(Some(copy.place));
            }
        }

        for place in displaced {
            let allows = |host| match place {
                Some(_) => hosting.allows_in(scenario, guest, place, host),
                None => hosting.allows(scenario, guest, host),
            };
            let slots = |host: usize| hosting.slots_on(scenario, guest, host);
            match (0..free.len()).find(|&host| host != failed && free[host] >= slots(host) && allows(host)) {
                Some(host) => free[host] -= slots(host),
                None => unplaced += 1,
            }
        }
    }
    unplaced
}
