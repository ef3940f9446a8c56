//! What runs on what: that there are hosts, and room on them, also when one is lost.

use super::Checker;
use super::names::Use;
use crate::phrase::{plural, quote};
use crate::scenario::find::{callers, carriers, is_within, said};
use crate::scenario::hosts::{Host, Hosting, room};
use crate::scenario::model::{Instances, Service};
use std::collections::BTreeSet;

/// Checks what services run on, and gives it.
pub fn check<'s>(checker: &mut Checker<'s>) -> Vec<Use<'s>> {
    let scenario = checker.scenario;
    let mut uses = Vec::new();
    for (name, service) in &scenario.services {
        let path = format!("services.{name}.runs_on");
        let Some(carrier) = &service.runs_on else {
            if service.instances == Some(Instances::Each) {
                let help = "say what it runs on, such as `runs_on: node`, or write a number";
                checker.error(&format!("services.{name}.instances"), "`each` is one on each host", help);
            }
            continue;
        };
        for place in said(service) {
            let here: Vec<String> = place.map(str::to_owned).into_iter().collect();
            let found = checker.uses(name, path.clone(), carrier, &here);
            let stands = |found: &Use| checker.spots[found.of].iter().any(|spot| is_within(scenario, spot, place));
            if let (Some(place), false, false) = (place, found.is_empty(), found.iter().any(stands)) {
                let message = format!("no {} stands in {}", quote(carrier), quote(place));
                checker.error(&path, message, format!("add one there, or take {} out of `in`", quote(place)));
            }
            uses.extend(found);
        }
    }
    let carriers: BTreeSet<&str> = uses.iter().map(|found| found.of).collect();
    for found in &uses {
        let is = &scenario.services[found.of];
        let (what, help) = match is {
            Service { runs_on: Some(host), .. } => ("runs on others itself", format!("name these: {}", quote(host))),
            _ if !is.members.is_empty() => ("is made of others", "name one of them".into()),
            _ => continue,
        };
        checker.error(&found.path, format!("{} {what}", quote(found.of)), help);
    }
    for (name, service) in &scenario.services {
        let path = format!("services.{name}");
        if !carriers.contains(name.as_str()) {
            let help = "nothing runs on it: say so where something does, such as `runs_on: node`";
            checker.without_effect(&path, "reschedule", help);
        } else if let Some(capacity) = service.capacity_each.as_ref().filter(|capacity| capacity.unit != "instances") {
            let message = format!("{} carries what runs on it, and no {}", quote(name), capacity.unit);
            checker.error(&format!("{path}.{}", service.capacity_key()), message, "write it like `20 instances`");
        }
    }
    // Hosts serve no users themselves: a share of their work means nothing.
    for name in &carriers {
        for failure in scenario.services[*name].failures.iter().flat_map(|all| all.keys()) {
            let path = format!("services.{name}.failures.{failure}");
            checker.without_effect(&path, "fails", "write it at what runs on these hosts");
        }
    }
    for (name, release) in &scenario.bad_releases {
        if callers(scenario, &release.of).iter().any(|of| carriers.contains(of)) {
            let help = "name what runs on these hosts";
            checker.error(&format!("bad_releases.{name}.of"), "hosts serve no users themselves", help);
        }
    }
    uses
}

/// Tells where hosts have no room for all that runs on them.
pub fn fit(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    if checker.problems.errors() > 0 || scenario.services.values().all(|service| service.runs_on.is_none()) {
        return;
    }
    let hosting = Hosting::new(scenario);
    for name in &hosting.too_many {
        let message = format!("the hosts have no room for all of {}", quote(name));
        checker.error(&format!("services.{name}"), message, "add hosts, or raise their `capacity_each`");
    }
    for hosts in hosting.hosts.chunk_by(|a, b| a.service == b.service) {
        let is = &scenario.services[hosts[0].service];
        let largest = hosts.iter().max_by_key(|host| (is.slots_of(host.number), host.movable));
        let Some(lost) = largest.filter(|_| is.reschedule.is_some() && room(is) < usize::MAX) else { continue };
        let left = left_over(checker, &hosting, lost);
        if left > 0 {
            let message = format!("after the loss of one {}, {} no room", quote(lost.service), finds(left));
            let key = is.capacity_key();
            checker.warn(
                &format!("services.{}.{key}", lost.service),
                message,
                format!("add one more, or raise its `{key}`"),
            );
        }
    }
}

fn finds(many: usize) -> String {
    format!("{} {}", plural(many, "instance"), if many == 1 { "finds" } else { "find" })
}

/// How many instances of a lost host find no room on the others.
fn left_over(checker: &Checker<'_>, hosting: &Hosting<'_>, lost: &Host<'_>) -> usize {
    let scenario = checker.scenario;
    let is_lost = |host: &Host| (host.service, host.number) == (lost.service, lost.number);
    let free = |host: &Host| scenario.services[host.service].slots_of(host.number).saturating_sub(host.carries);
    let mut free: Vec<usize> = hosting.hosts.iter().map(|host| if is_lost(host) { 0 } else { free(host) }).collect();
    let mut left = 0;
    for (name, on) in &hosting.guests {
        let guest = &scenario.services[*name];
        let many = on.iter().filter(|&&host| is_lost(&hosting.hosts[host])).count();
        for _ in 0..if guest.instances == Some(Instances::Each) { 0 } else { many } {
            let may_run = |host: &Host| {
                let places = said(guest).into_iter();
                let mut places = places.filter(|place| is_within(scenario, &host.place, *place));
                places.any(|place| carriers(scenario, guest, place).contains(&host.service))
            };
            match hosting.hosts.iter().zip(&mut free).find(|(host, free)| **free > 0 && may_run(host)) {
                Some((_, free)) => *free -= 1,
                None => left += 1,
            }
        }
    }
    left
}
