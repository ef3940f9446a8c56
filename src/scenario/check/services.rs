//! Services: their size, and what they need.

use super::Checker;
use super::names::Use;
use crate::phrase::{plural, quote};
use crate::scenario::model::{Overload, Service};
use std::collections::{BTreeMap, BTreeSet};

/// More instances than this would fill the memory.
const MOST: usize = 1_000_000;

pub fn check(checker: &mut Checker<'_>) {
    let mut all = 0;
    for (name, service) in &checker.scenario.services {
        all += service.count(checker.scenario);
        if all > MOST {
            let key = if service.autoscale.is_some() { "autoscale.max" } else { "instances" };
            let path = format!("services.{name}.{key}");
            return checker.error(&path, "more than 1,000,000 instances in all", "let one stand for several");
        }
        if !checker.is_broken(&format!("services.{name}")) {
            one(checker, name, service);
        }
    }
}

fn one(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let path = |word: &str| format!("services.{name}.{word}");
    let base = quote(name.split('@').next().unwrap_or_default());
    let is_each = !service.in_each.is_empty();
    if name == "managed" || name.contains('/') || name.contains('@') && !is_each {
        let help = "`@` and `/` stand for a place and an instance, `managed` for a voter that never fails";
        checker.error(&path(""), format!("{} cannot be a name", quote(name)), help);
    }
    let mut sites = checker.scenario.places.keys();
    if !service.places.is_empty() && is_each {
        let help = "`in` is for one service, `in_each` makes several";
        checker.error(&path("in"), format!("{base} has both `in` and `in_each`"), help);
    } else if let (Some(one), Some(two), true) = (sites.next(), sites.next(), service.places.is_empty())
        && service.members.is_empty()
        && service.runs_on.is_none()
        && service.sla.is_none()
        && !is_each
    {
        let help = format!("write `in: {one}`, or `in_each: [{one}, {two}]` for one in each");
        checker.error(&path(""), format!("{base} does not say in which site it stands"), help);
    }
    if service.sla.is_some() && service.places.len() > 1 {
        let help = "name one place, or write `in_each` for one in each";
        checker.error(&path("in"), "a managed service fails as a whole, so it has one place", help);
    }
    let count = if service.members.is_empty() { service.count(checker.scenario) } else { service.members.len() };
    let may_be_more = service.members.iter().any(|member| member.ends_with("@any"));
    if service.min_available as usize > count && !may_be_more {
        let message = format!("{base} has {count}, and {} must be available", service.min_available);
        checker.error(&path("min_available"), message, format!("write at most {count}, or add to them"));
    }
    if let Some(place) = service.places.get(count).filter(|_| service.members.is_empty()) {
        let message = format!("{base} has {} for {} places", plural(count, "instance"), service.places.len());
        checker.warn(&path("instances"), message, format!("none goes to {}", quote(place)));
    }
    let may_undo = service.copies.values().any(|copy| copy.delay.0 > 0.0) || !service.backups.is_empty();
    if service.restore.is_some() && !may_undo && service.members.is_empty() {
        let message = format!("there is nothing by which bad data of {base} could be replaced");
        checker.warn(&path("restore"), message, "add `backups: {nightly: {every: 1 day}}`");
    }
    checker.tries(&format!("services.{name}"), service.retries, "say how often callers try");
    without_effect(checker, &format!("services.{name}"), service);
}

/// What is written and changes nothing.
fn without_effect(checker: &mut Checker<'_>, path: &str, service: &Service) {
    const OF_INSTANCES: [&str; 15] = [
        "instances",
        "in",
        "capacity_each",
        "sign_in_rate_each",
        "failures",
        "repair",
        "start",
        "fails_to_start",
        "sla",
        "retries",
        "needs",
        "backups",
        "restore",
        "runs_on",
        "reschedule",
    ];
    let is_made_of_others = !service.members.is_empty();
    let is_carried = service.capacity_each.is_some() || service.overload == Overload::Serve;
    let rate = service.sign_in_rate_each.as_ref();
    let of_members = "a service with `members` has no instances: say it of the members";
    let is_hosted = service.runs_on.is_some() && service.failures.is_none();
    let rules: [(bool, &[&str], &str); 8] = [
        (is_made_of_others, &OF_INSTANCES, of_members),
        // Callers may find a new leader by it.
        (is_made_of_others && service.failover.is_none(), &["health_check"], of_members),
        (
            service.sla.is_some(),
            &["instances", "failures", "repair", "runs_on"],
            "with an `sla` it fails as a whole, as often as that says",
        ),
        (is_hosted, &["repair"], "it fails with its host: say how it fails by itself, in `failures`"),
        (service.start.is_none(), &["fails_to_start"], "say how long it takes to start: `start: 2 min`"),
        (service.failover.is_none(), &["copies"], "add `failover`: without it nothing leads"),
        (!is_carried, &["overload"], "say what one instance carries: `capacity_each: 5000 users`"),
        (rate.is_some_and(|rate| rate.unit != "users/s"), &["sign_in_rate_each"], "write it like `20 users/s`"),
    ];
    for need in service.needs.iter().filter(|(_, need)| need.only.is_some()).map(|(name, _)| name) {
        for word in ["tolerate", "then", "load"] {
            checker.without_effect(
                &format!("{path}.needs.{need}"),
                word,
                "what is needed only to start may be lost later",
            );
        }
    }
    let crashes = (service.overload == Overload::Crash, "overload", "fails above its capacity");
    let idle = (service.fails_to_start.0 > 0.0, "fails_to_start", "does not start");
    for (_, word, what) in
        [crashes, idle].into_iter().filter(|(is_so, ..)| is_hosted && service.restart.is_none() && *is_so)
    {
        let help = "say how long a repair takes: `failures: {crash: {mtbf: 1 year, mttr: 1 min}}`";
        checker.error(&format!("{path}.{word}"), format!("nothing repairs what {what}"), help);
    }
    for (_, words, help) in rules.into_iter().filter(|(is_so, ..)| *is_so) {
        words.iter().for_each(|word| checker.without_effect(path, word, help));
    }
}

/// More layers of needs than this are no design that somebody has drawn, and take long to follow.
const LAYERS: usize = 100;

/// Needs that come back to where they began, or go on and on. Chains may be long, so this keeps a stack of its own.
pub fn circles<'a, 's: 'a>(checker: &mut Checker<'s>, uses: impl Iterator<Item = &'a Use<'s>>) {
    let mut all: BTreeMap<&str, Vec<&Use<'_>>> = BTreeMap::new();
    uses.for_each(|need| all.entry(need.by).or_default().push(need));
    // How many layers a service needs; none while they are being followed.
    let mut done: BTreeMap<&str, Option<usize>> = BTreeMap::new();
    for &start in all.keys() {
        let mut way = if done.contains_key(start) { Vec::new() } else { vec![(start, 0)] };
        while let Some((name, next)) = way.last_mut() {
            done.entry(name).or_insert(None);
            let needs = all.get(name).map_or(&[][..], |needs| needs);
            let Some(need) = needs.get(*next) else {
                let layers = |need: &&&Use| done.get(need.of).copied().flatten().map_or(0, |layers| layers + 1);
                let deepest = needs.iter().max_by_key(layers);
                if let Some(need) = deepest.filter(|need| layers(need) == LAYERS + 1) {
                    let message = format!("{} needs more than {LAYERS} layers of services", quote(name));
                    checker.error(&need.path, message, "leave out those that only pass requests on");
                }
                done.insert(name, Some(deepest.map_or(0, |need| layers(&need))));
                way.pop();
                continue;
            };
            *next += 1;
            match done.get(need.of) {
                None => way.push((need.of, 0)),
                Some(Some(_)) => {}
                Some(None) => {
                    let circle = way.iter().map(|(name, _)| *name).skip_while(|name| *name != need.of);
                    let names: Vec<&str> = circle.chain([need.of]).collect();
                    let (shown, dots) = (names.len().min(7), if names.len() > 7 { " -> ..." } else { "" });
                    let message = format!("{} needs itself: {}{dots}", quote(need.of), names[..shown].join(" -> "));
                    checker.error(&need.path, message, "take one of these needs out");
                }
            }
        }
    }
}

/// Warns of services that wait for each other once all of them are down, if nobody is there to start one.
pub fn cold_start<'a, 's: 'a>(
    checker: &mut Checker<'s>,
    to_start: &'a [Use<'s>],
    uses: impl Iterator<Item = &'a Use<'s>>,
) {
    let steps = checker.scenario.runbooks.values().flat_map(|runbook| &runbook.steps);
    if to_start.is_empty() || steps.into_iter().any(|step| !step.orders.start.is_empty()) {
        return;
    }
    let mut all: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    uses.chain(to_start).for_each(|one| _ = all.entry(one.by).or_default().insert(one.of));
    for need in to_start {
        let (mut seen, mut open) = (BTreeSet::new(), vec![need.of]);
        while let Some(name) = open.pop() {
            if seen.insert(name) {
                open.extend(all.get(name).into_iter().flatten());
            }
        }
        if seen.contains(need.by) {
            let [by, of] = [need.by, need.of].map(quote);
            let message = format!("{by} needs {of} to start, and {of} needs {by}: once both are down, none starts");
            let help = format!("add a runbook in which somebody starts one: `steps: [{{start: {}/1}}]`", need.by);
            return checker.warn(&need.path, message, help);
        }
    }
}
