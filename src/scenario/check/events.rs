//! Incidents and objectives: that they are about something.

use super::Checker;
use crate::phrase::{instead, plural, quote};
use crate::scenario::find::each;
use crate::scenario::model::{Event, InstanceName, Objective};
use std::collections::BTreeSet;

pub fn check(checker: &mut Checker<'_>) {
    for (name, events) in &checker.scenario.incidents {
        let path = format!("incidents.{name}");
        if events.is_empty() && !checker.is_broken(&path) {
            checker.error(&path, format!("nothing happens in {}", quote(name)), "write it like `{crash: web/1}`");
        }
        for (at, event) in (1..).zip(events) {
            one(checker, &format!("{path}.{at}"), event);
        }
    }
    for (name, objective) in &checker.scenario.objectives {
        aim(checker, name, objective);
    }
}

fn one(checker: &mut Checker<'_>, path: &str, event: &Event) {
    for (word, names) in [("crash", &event.crash), ("kill", &event.kill), ("start", &event.orders.start)] {
        instances(checker, &format!("{path}.{word}"), names);
    }
    if event.crash.is_empty() && event.kill.is_empty() && event.outage.is_empty() && event.cut.is_empty() {
        checker.without_effect(path, "for", "only what is lost or cut comes back after a time");
    }
}

pub fn instances(checker: &mut Checker<'_>, path: &str, names: &[InstanceName]) {
    for (at, name) in (1..).zip(names) {
        instance(checker, &format!("{path}.{at}"), name);
    }
}

/// `web/2` is an instance, `web` all of them.
fn instance(checker: &mut Checker<'_>, path: &str, name: &str) {
    let scenario = checker.scenario;
    let (service, number) = name.split_once('/').map_or((name, None), |(service, number)| (service, Some(number)));
    let exact = each(scenario, service).first().map_or(service, |(name, _)| *name);
    let Some(is) = scenario.services.get(exact) else { return checker.unknown_service(path, name) };
    if let Some(member) = is.members.first() {
        let help = format!("name one of them, such as {}", quote(member));
        return checker.error(path, format!("{} is made of others", quote(service)), help);
    }
    let count = is.count(scenario);
    let is_known = number
        .is_none_or(|number| number.parse().is_ok_and(|at| (1..=count).contains(&at) && at.to_string() == number));
    if !is_known && !checker.is_broken(&format!("services.{exact}.instances")) {
        let help = format!("{} has {}, counted from 1", quote(service), plural(count, "instance"));
        checker.error(path, format!("there is no {}", quote(name)), help);
    }
}

fn aim(checker: &mut Checker<'_>, name: &str, objective: &Objective) {
    let scenario = checker.scenario;
    let services = scenario.services.keys().flat_map(|name| [name.split('@').next().unwrap_or_default(), name]);
    let others = scenario.users.keys().chain(scenario.features.keys()).map(String::as_str);
    let (word, of, known): (_, _, BTreeSet<&str>) = match objective {
        Objective::Rto(rto) => ("rto", &rto.of, services.chain(others).collect()),
        Objective::Rpo(rpo) => ("rpo", &rpo.of, services.collect()),
        Objective::Utilization(utilization) => ("utilization", &utilization.of, services.collect()),
        // A year is counted from the users' side.
        Objective::Availability(availability) => ("availability", &availability.of, others.collect()),
    };
    if let Some(of) = of.as_deref().filter(|of| !known.contains(of)) {
        let help = instead(of, known);
        let path = format!("objectives.{name}.{word}.of");
        checker.error(&path, format!("nothing that is served is called {}", quote(of)), help);
    }
}
