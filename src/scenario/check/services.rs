//! Checks services: names, placement, sizes, settings without effect, and dependency cycles.

use super::Checker;
use super::names::Use;
use super::{load, stored_on};
use crate::grammar::hint::code;
use crate::model::{Only, Overload, Service};
use crate::query::find::each;
use crate::without_place;
use hadr_core::graph::reachable;
use hadr_core::phrase::{plural, quote};
use std::collections::{BTreeMap, BTreeSet};

pub fn check(checker: &mut Checker<'_>) {
    for (name, service) in &checker.scenario.services {
        managed_places(checker, name, service);
        if !checker.is_broken(&format!("services.{name}")) {
            check_service(checker, name, service);
        }
    }
}

/// A managed service has one place. One that fails over between places is a group of such services.
fn managed_places(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let Some(sla) = service.sla else { return };
    let base = without_place(name);
    let as_group = |key: &str, places: Vec<&str>| {
        let members: Vec<String> = places.iter().map(|place| format!("{base}-member@{place}")).collect();
        let member = code(&format!("{base}-member: {{sla: {sla}, in_each: [{}]}}", places.join(", ")));
        let members = code(&format!("members: [{}]", members.join(", ")));
        format!("for one primary among them, add the service {member}, and replace `sla` and `{key}` with {members}")
    };
    if service.places.len() > 1 {
        let help = match service.failover {
            Some(_) => as_group("in", service.places.iter().map(|place| &**place).collect()),
            None => "write `in_each` instead of `in` for one in each place, or name one place".into(),
        };
        checker.error(&format!("services.{name}.in"), "a managed service fails as a whole, so it has one place", help);
    } else if service.failover.is_some() && service.copies.is_empty() && !service.in_each.is_empty() {
        let places: Vec<&str> = each(checker.scenario, base).into_iter().map(|(_, place)| place).collect();
        if places.len() > 1 {
            let message = format!("each place has its own {}, and none fails over to another", quote(base));
            checker.warn(&format!("services.{name}.in_each"), message, as_group("in_each", places));
        }
    }
}

fn check_service(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let path = |word: &str| format!("services.{name}.{word}");
    let base = quote(without_place(name));
    let is_each = !service.in_each.is_empty();
    if name == "managed" || name.contains('/') || name.contains('@') && !is_each {
        let help = "rename it: `@`, `/` and the name `managed` are reserved";
        checker.error(&path(""), format!("{} is not a valid service name", quote(name)), help);
    }
    if !service.places.is_empty() && is_each {
        let help = "keep one: `in` spreads one service over the places, `in_each` creates one in each";
        checker.error(&path("in"), format!("{base} has both `in` and `in_each`"), help);
    } else if service.places.is_empty()
        && service.members.is_empty()
        && service.runs_on.is_none()
        && service.sla.is_none()
        && !is_each
        && let [(one, _), (two, _), ..] = checker.scenario.order.sorted(&["places"], &checker.scenario.places)[..]
    {
        let help =
            format!("write `in: {one}` or `in: [{one}, {two}]`; `in_each` creates a separate service in each place");
        checker.error(&path(""), format!("{base} has no site"), help);
    }
    let count = if service.members.is_empty() { service.count(checker.scenario) } else { service.members.len() };
    let may_be_more = service.members.iter().any(|member| member.ends_with("@any"));
    if service.min_available as usize > count && !may_be_more {
        let message = format!("`min_available` is {}, but {base} has only {count}", service.min_available);
        checker.error(&path("min_available"), message, format!("write at most {count}, or add instances or members"));
    }
    // An instance that can be replaced or rescheduled may use the other places later.
    if let Some(place) = service.places.get(count)
        && service.members.is_empty()
        && !service.is_mobile()
    {
        let message = format!("{base} has {} for {} places", plural(count, "instance"), service.places.len());
        checker.warn(&path("instances"), message, format!("add instances: none is placed in {}", quote(place)));
    }
    let has_restore_source = service.copies.values().any(|copy| copy.delay.0 > 0.0) || !service.backups.is_empty();
    if service.restore.as_ref().is_some_and(|restore| restore.start_empty.is_none())
        && !has_restore_source
        && service.members.is_empty()
        && !stored_on::explains_restore(checker.scenario, name)
    {
        let message = format!("{base} has no backup or delayed replica to restore from");
        checker.warn(&path("restore"), message, "add `backups: {nightly: {every: 1 day}}`");
    }
    if service.sla.is_some() && service.outage_duration().is_some_and(|mttr| *mttr == mttr * 0.0) {
        checker.error(&path("mttr"), "an outage cannot last 0 s", "write its mean duration, such as `mttr: 30 min`");
    }
    if service.standby_cost_each.is_some() && service.cost_each.is_none() && service.members.is_empty() {
        let message = format!("{base} has a price for its standbys, but none for an instance that serves");
        checker.error(&path("standby_cost_each"), message, "add `cost_each`");
    }
    checker.check_retries(&format!("services.{name}"), service.retries, "lower the number");
    without_effect(checker, &format!("services.{name}"), service);
}

/// Reports keys that have no effect on this kind of service.
fn without_effect(checker: &mut Checker<'_>, path: &str, service: &Service) {
    const OF_INSTANCES: [&str; 20] = [
        "cost_each",
        "standby_cost_each",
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
        "warm_up",
        "needs",
        "backups",
        "restore",
        "data",
        "stored_on",
        "runs_on",
        "reschedule",
    ];
    let has_members = !service.members.is_empty();
    let overload_applies = service.capacity_each.is_some() || service.overload == Overload::Serve;
    let rate = service.sign_in_rate_each.as_ref();
    let of_members = "a service with `members` has no instances: set it on the members";
    let is_hosted = service.runs_on.is_some() && service.failures.is_none();
    // A plain `mttr` has been expanded into `failures`.
    let states_duration = checker.notes.positions.contains_key(&format!("{path}.mttr"));
    let of_servers = [if states_duration { "mtbf" } else { "failures" }, "repair", "runs_on"];
    let add_capacity = load::add_capacity(checker.scenario);
    let rules: [(bool, &[&str], &str); 9] = [
        (has_members, &OF_INSTANCES, of_members),
        // With `failover`, callers may use the health check to find a new primary.
        (has_members && service.failover.is_none(), &["health_check"], of_members),
        (
            service.sla.is_some(),
            &["instances"],
            "beside an `sla`, it takes at least 2 servers of its own that stay in one site; without it, the service \
             fails only as a whole",
        ),
        (
            service.sla.is_some(),
            &of_servers,
            "a service with an `sla` fails as a whole, at the rate that follows from it",
        ),
        (is_hosted, &["repair"], "it fails only with its host: add its own `failures`"),
        (service.start.is_none(), &["fails_to_start"], "add a start time: `start: 2 min`"),
        (service.failover.is_none(), &["copies"], "add `failover`: replicas require a primary"),
        (!overload_applies, &["overload"], &add_capacity),
        (rate.is_some_and(|rate| rate.unit != "users/s"), &["sign_in_rate_each"], "write it like `20 users/s`"),
    ];
    let needed_only =
        |only| service.needs.iter().filter(move |(_, need)| need.only == Some(only)).map(|(name, _)| name);
    for need in needed_only(Only::SignIn) {
        let help = "move this dependency to the `needs` of the user groups that sign in";
        checker.error(&format!("{path}.needs.{need}.only"), "only user groups have sign-in dependencies", help);
    }
    for need in needed_only(Only::Start) {
        for word in ["tolerate", "then", "load", "load_without"] {
            checker.without_effect(
                &format!("{path}.needs.{need}"),
                word,
                "a startup dependency does not affect a running service",
            );
        }
    }
    let crashes = (service.overload == Overload::Crash, "overload", "crashes under overload");
    let start_fails = (service.fails_to_start.0 > 0.0, "fails_to_start", "fails to start");
    for (_, word, what) in
        [crashes, start_fails].into_iter().filter(|(applies, ..)| is_hosted && service.restart.is_none() && *applies)
    {
        let help = "add a repair time: `failures: {crash: {mtbf: 1 year, mttr: 1 min}}`";
        checker.error(&format!("{path}.{word}"), format!("an instance that {what} is never repaired"), help);
    }
    for (_, words, help) in rules.into_iter().filter(|(applies, ..)| *applies) {
        for word in words {
            checker.without_effect(path, word, help);
        }
    }
}

/// The maximum depth of dependencies. Deeper chains are unrealistic, and slow to simulate.
const LAYERS: usize = 100;

/// Reports dependency cycles, and chains deeper than `LAYERS`. The depth-first search is iterative, so that a long
/// chain cannot overflow the stack.
pub fn cycles<'a, 's: 'a>(checker: &mut Checker<'s>, uses: impl Iterator<Item = &'a Use<'s>>) {
    let mut all: BTreeMap<&str, Vec<&Use<'_>>> = BTreeMap::new();
    for need in uses {
        all.entry(need.by).or_default().push(need);
    }
    // By visited service: the depth of its dependencies, or `None` while it is on the stack.
    let mut done: BTreeMap<&str, Option<usize>> = BTreeMap::new();
    for &start in all.keys() {
        let mut stack = if done.contains_key(start) { Vec::new() } else { vec![(start, 0)] };
        while let Some((name, next)) = stack.last_mut() {
            done.entry(name).or_insert(None);
            let needs = all.get(name).map_or(&[][..], |needs| needs);
            let Some(need) = needs.get(*next) else {
                let layers = |need: &&&Use| done.get(need.of).copied().flatten().map_or(0, |layers| layers + 1);
                let deepest = needs.iter().max_by_key(layers);
                if let Some(need) = deepest.filter(|need| layers(need) == LAYERS + 1) {
                    let message = format!("{} has more than {LAYERS} levels of dependencies", quote(name));
                    checker.error(&need.path, message, "omit services that only forward requests");
                }
                done.insert(name, Some(deepest.map_or(0, |need| layers(&need))));
                stack.pop();
                continue;
            };
            *next += 1;
            match done.get(need.of) {
                None => stack.push((need.of, 0)),
                Some(Some(_)) => {}
                Some(None) => {
                    let cycle = stack.iter().map(|(name, _)| *name).skip_while(|name| *name != need.of);
                    let names: Vec<&str> = cycle.chain([need.of]).collect();
                    let shown = names.len().min(7);
                    let dots = if names.len() > 7 { " -> ..." } else { "" };
                    let message =
                        format!("{} depends on itself: {}{dots}", quote(need.of), names[..shown].join(" -> "));
                    checker.error(&need.path, message, "remove one of these dependencies");
                }
            }
        }
    }
}

/// Warns of a startup deadlock: services that need each other to start, with no runbook that forces a start.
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
    for need in uses.chain(to_start) {
        all.entry(need.by).or_default().insert(need.of);
    }
    for need in to_start {
        let needed = reachable([need.of], |name| all.get(name).into_iter().flatten().copied());
        if needed.contains(need.by) {
            let [by, of] = [need.by, need.of].map(quote);
            let message =
                format!("{by} needs {of} to start, and {of} needs {by}: once both are down, neither can start");
            let runbook = format!("{{when: {{lost: {0}}}, steps: [{{start: {0}/1}}]}}", need.by);
            let help = format!("add a runbook that starts one of them: `runbooks: {{cold start: {runbook}}}`");
            return checker.warn(&need.path, message, help);
        }
    }
}
