//! Checks the events of incidents, the effects of destruction, and the subjects (`of`) of objectives.
//!
//! Each name must mean something of the right sort: for example, `crash` takes instances, and `outage` takes places.

use super::{Checker, places};
use crate::grammar::hint::code;
use crate::model::{Combination, Event, InstanceName, Objective, Scenario, Service};
use crate::query::find::{
    HostStack, ResolveError, per_place_services, recovery_stacks, resolve_name, site, split_target, zones_or_self,
};
use crate::query::hosts::Hosting;
use crate::{DEMAND_FACTORS, without_place};
use hadr_core::phrase::{all, correction_help, plural, quote};
use std::collections::BTreeSet;

pub fn check(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    for (name, events) in &scenario.incidents {
        let path = format!("incidents.{name}");
        if events.is_empty() && !checker.is_broken(&path) {
            checker.error(
                &path,
                format!("incident {} has no events", quote(name)),
                "add one, such as `{crash: web/1}`",
            );
        }
        for (number, event) in (1..).zip(events) {
            check_event(checker, &format!("{path}.{number}"), event);
            check_demand(checker, &format!("{path}.{number}"), event);
        }
    }
    for (name, objective) in &checker.scenario.objectives {
        check_objective(checker, name, objective);
    }
    check_destruction(checker);
}

/// Reports `destroys` where no data is stored, and replicas that survive a disaster but are never used.
fn check_destruction(checker: &mut Checker<'_>) {
    let scenario = checker.scenario;
    let links = scenario.links.iter().flat_map(|(name, link)| {
        link.failures.iter().flatten().map(move |(mode, _)| format!("links.{name}.failures.{mode}"))
    });
    for path in links.chain(["assume.link", "assume.sla"].map(String::from)) {
        checker.without_effect(&path, "destroys", "use it in a failure mode of a site, a zone or a service");
    }
    let has_destruction = scenario.has_destruction();
    for (name, service) in &scenario.services {
        for (mode, _) in service.failures.iter().flatten().filter(|(_, mode)| mode.fails.is_some()) {
            let help = "a gray failure leaves the instance running; remove `fails` or `destroys`";
            checker.without_effect(&format!("services.{name}.failures.{mode}"), "destroys", help);
        }
        check_recovery_place(checker, name, service);
        let is_parsed = !checker.is_broken(&format!("services.{name}"));
        if !has_destruction || service.restore.is_some() || !is_parsed {
            continue;
        }
        let unused = service.copies.iter().filter(|(_, copy)| *copy.promoted_by == *"nobody" && copy.restore.is_none());
        for (copy, _) in unused {
            let message = format!("replica {} is neither promoted nor restored after a disaster", quote(copy));
            checker.warn(&format!("services.{name}.copies.{copy}"), message, "give it a restore time: `restore: 4 h`");
        }
    }
    if has_destruction
        && checker.problems.errors() == 0
        && !scenario.services.keys().any(|name| scenario.holds_data(name))
    {
        let help = "add `stateful: true`, `backups` or replication to the services that do";
        checker.warn("services", "no service holds data, so a destruction loses none", help);
    }
}

/// Checks that the servers in `restore.to` find their hosts and their dependencies there.
fn check_recovery_place(checker: &mut Checker<'_>, name: &str, service: &Service) {
    let scenario = checker.scenario;
    let Some(place) = service.recovery_place().filter(|place| site(scenario, place).is_some()) else { return };
    if service.is_on_each_host() {
        let help = "with `instances: each`, every host has one instance, which never moves";
        return checker.without_effect(&format!("services.{name}.restore"), "to", help);
    }
    let has_servers = |stack: &HostStack| stack.hosts.iter().all(|&pool| scenario.services[pool].members.is_empty());
    let stacks = recovery_stacks(scenario, service);
    if stacks.is_empty() || !stacks.iter().all(has_servers) {
        let message = format!("{} has no host in {} to be restored on", quote(name), quote(place));
        return checker.error(
            &format!("services.{name}.restore.to"),
            message,
            "add one there to the pool in `runs_on`",
        );
    }
    let is_ambiguous = |need: &&String| {
        zones_or_self(scenario, place)
            .iter()
            .any(|zone| matches!(resolve_name(scenario, need, Some(zone)), Err(ResolveError::Ambiguous(_))))
    };
    for need in service.needs.keys().filter(is_ambiguous) {
        let message = format!("the dependency {} has no instance in {}", quote(need), quote(place));
        checker.error(&format!("services.{name}.restore.to"), message, format!("add one there, or write `{need}@any`"));
    }
}

fn check_event(checker: &mut Checker<'_>, path: &str, event: &Event) {
    for (key, names) in [("crash", &event.crash), ("kill", &event.kill), ("start", &event.orders.start)] {
        for (number, name) in (1..).zip(names) {
            let path = format!("{path}.{key}.{number}");
            if key != "start" && !is_service(name, checker.scenario) && site(checker.scenario, name).is_some() {
                let help = format!("a place takes `outage` instead of `{key}`, or `destroy` if its data is lost too");
                checker.error(&path, format!("{} is a place, not a service", quote(name)), help);
            } else {
                check_instance(checker, &path, name);
            }
        }
    }
    for (number, name) in (1..).zip(&event.destroy) {
        let path = format!("{path}.destroy.{number}");
        let scenario = checker.scenario;
        if is_service(name, scenario) && site(scenario, name).is_none() {
            check_instance(checker, &path, name);
        } else {
            places::check_known(checker, &path, name);
        }
    }
    let failure_count =
        event.crash.len() + event.kill.len() + event.outage.len() + event.destroy.len() + event.cut.len();
    if failure_count == 0 && event.demand.is_none() && event.drain.is_empty() && !checker.is_broken(path) {
        let help = match event.orders.fail_over.first() {
            Some(name) => format!(
                "a failover has no duration, so remove `for`, and add a later event with `fail_back: {}`",
                split_target(name).0
            ),
            None if !event.orders.maintain.is_empty() => {
                "remove it: the time for one instance is the `duration` of an entry under `maintenance`".into()
            }
            None => "only `crash`, `kill`, `outage`, `destroy`, `cut`, `drain` and `demand` have a duration".into(),
        };
        checker.without_effect(path, "for", &help);
    }
}

/// Checks a name under `maintain`, which authors often take for that of the component to be maintained.
pub fn check_maintenance(checker: &mut Checker<'_>, path: &str, name: &str) {
    let scenario = checker.scenario;
    let is_place = site(scenario, name).is_some();
    let is_component = is_place || is_service(name, scenario);
    if scenario.maintenance.contains_key(name) || !is_component || checker.is_broken("maintenance") {
        return checker.check_known(path, name, "maintenance", &scenario.maintenance);
    }
    let (service, instance) = split_target(name);
    let covering = scenario.maintenance.iter().find(|(_, maintenance)| {
        maintenance.of.iter().any(|maintained| without_place(maintained) == without_place(service))
    });
    let mut help = match covering {
        Some((maintenance, _)) => format!("to maintain all its instances in turn, write {}", quote(maintenance)),
        None if is_place => {
            format!(
                "to move work away from a place, an incident has {}; `outage` then stops it",
                code(&format!("drain: {name}"))
            )
        }
        None => {
            let entry = code(&format!("maintenance: {{patching: {{of: {service}, duration: 20 min}}}}"));
            format!("to maintain all its instances in turn, define an entry like {entry}, and name that")
        }
    };
    if instance.is_some() {
        let kill = code(&format!("kill: {name}"));
        help += &format!(
            "; to stop only this one, an incident has {kill} with `for`, after a `fail_over` if it is a primary"
        );
    }
    checker.error(path, format!("{} is not an entry of `maintenance`", quote(name)), help);
}

/// Whether a name is meant as that of a service or of an instance.
fn is_service(name: &str, scenario: &Scenario) -> bool {
    name.contains(['/', '@']) || scenario.services.contains_key(name) || !per_place_services(scenario, name).is_empty()
}

fn check_demand(checker: &mut Checker<'_>, path: &str, event: &Event) {
    let Some(factor) = event.demand.map(|factor| factor.0) else {
        if !checker.is_broken(path) {
            checker.without_effect(path, "of", "it names the user groups whose `demand` changes");
        }
        return;
    };
    if !DEMAND_FACTORS.contains(&factor) {
        checker.error(
            &format!("{path}.demand"),
            "demand changes more than a millionfold",
            "choose a factor nearer to 1",
        );
    }
    for (number, name) in (1..).zip(&event.of) {
        checker.check_known(&format!("{path}.of.{number}"), name, "user", &checker.scenario.users);
    }
}

pub fn check_instances(checker: &mut Checker<'_>, path: &str, names: &[InstanceName]) {
    for (number, name) in (1..).zip(names) {
        check_instance(checker, &format!("{path}.{number}"), name);
    }
}

/// Checks the name of an instance, such as `web/2` or the copy `db/rome`, or of a service, which means all its
/// instances.
fn check_instance(checker: &mut Checker<'_>, path: &str, name: &str) {
    let scenario = checker.scenario;
    let (service, label) = name.split_once('/').map_or((name, None), |(service, label)| (service, Some(label)));
    // The first place of a service with `in_each` stands for all of them.
    let expanded_name = per_place_services(scenario, service).first().map_or(service, |(name, _)| *name);
    let Some(spec) = scenario.services.get(expanded_name) else { return checker.report_unknown_service(path, name) };

    // A label that is not the number of a member may name a copy. The copies that it does not name are kept for
    // the help.
    let mut copies = Vec::new();
    if let Some(label) = label.filter(|label| !is_member(label, spec, scenario)) {
        let per_place = per_place_services(scenario, service).into_iter().map(|(name, _)| name);
        let services = per_place.chain(scenario.services.get_key_value(service).map(|(name, _)| name.as_str()));
        for owner in services.filter(|&owner| !scenario.services[owner].copies.is_empty()) {
            let is_guest = scenario.services[owner].runs_on.is_some();
            // The copy of a guest is named after the zone of its host, which is known only in a valid design.
            let has_unknown_hosts = is_guest && checker.problems.errors() > 0;
            if checker.is_broken(&format!("services.{owner}")) || has_unknown_hosts {
                return;
            }
            let hosting = if is_guest { Hosting::new(scenario) } else { Hosting::default() };
            for copy in hosting.copies(scenario, owner) {
                if copy.labels.iter().any(|known| known == label) {
                    return;
                }
                copies.push(format!("{owner}/{}", copy.labels[0]));
            }
        }
    }
    if let Some(member) = spec.members.first() {
        let help = format!("name a member, such as {}", quote(member));
        return checker.error(path, format!("{} has members, and no instances of its own", quote(service)), help);
    }
    let is_known = label.is_none_or(|label| is_member(label, spec, scenario));
    if !is_known && !checker.is_broken(&format!("services.{expanded_name}.instances")) {
        let mut help = format!("{} has {}, numbered from 1", quote(service), plural(spec.count(scenario), "instance"));
        if !copies.is_empty() {
            help += &format!(", and the {} {}", if copies.len() == 1 { "copy" } else { "copies" }, all(&copies));
        }
        checker.error(path, format!("unknown instance {}", quote(name)), help);
    }
}

/// Whether what follows the `/` of a name is the number of an instance.
fn is_member(number: &str, service: &Service, scenario: &Scenario) -> bool {
    number.parse().is_ok_and(|parsed| (1..=service.count(scenario)).contains(&parsed) && parsed.to_string() == number)
}

fn check_objective(checker: &mut Checker<'_>, name: &str, objective: &Objective) {
    let scenario = checker.scenario;
    let services = scenario.services.keys().flat_map(|name| [without_place(name), name]);
    let users = scenario.users.keys().flat_map(|name| [without_place(name), name]);
    let users_and_features = users.chain(scenario.features.keys().map(String::as_str));
    let known: BTreeSet<&str> = match objective {
        Objective::Rto(_) => services.chain(users_and_features).collect(),
        Objective::Rpo(_)
        | Objective::Utilization(_)
        | Objective::TotalLoss(_)
        | Objective::WriteLoss(_)
        | Objective::CommitDelay(_) => services.collect(),
        // Availability is measured for user groups and features, not for services.
        Objective::Availability(_) => users_and_features.collect(),
        // `backlog::check` checks the subject of a delay objective.
        Objective::Delay(_) => return,
    };
    let path = format!("objectives.{name}.{}", objective.key());
    match &objective.subjects()[..] {
        [] if checker.notes.positions.contains_key(&format!("{path}.of")) && !checker.notes.is_broken(&path) => {
            checker.error(&format!("{path}.of"), "the list is empty", "name a service, or remove `of`");
        }
        [] => {}
        [of] => check_subject(checker, &path, of, known),
        list => check_list(checker, &path, list),
    }
    check_combination(checker, &path, objective);
    if let Objective::Availability(availability) = objective {
        super::contract::check(checker, name, availability);
    }
}

/// Checks an `of` with several names, which must all be services.
fn check_list(checker: &mut Checker<'_>, path: &str, list: &[&str]) {
    let scenario = checker.scenario;
    let services: BTreeSet<&str> = scenario.services.keys().flat_map(|name| [without_place(name), name]).collect();
    for (number, &name) in (1..).zip(list).filter(|(_, name)| !services.contains(*name)) {
        let help = if scenario.users.contains_key(name) || scenario.features.contains_key(name) {
            "a list has only services: give it an objective of its own".into()
        } else {
            correction_help(name, services.iter().copied())
        };
        checker.error(&format!("{path}.of.{number}"), format!("{} is not a service", quote(name)), help);
    }
}

fn check_subject(checker: &mut Checker<'_>, path: &str, of: &str, known: BTreeSet<&str>) {
    if !known.contains(of) {
        let help = correction_help(of, known);
        checker.error(&format!("{path}.of"), format!("this objective cannot apply to {}", quote(of)), help);
    }
}

/// Checks that the `failures`, `then` and `during` of an objective agree with each other.
fn check_combination(checker: &mut Checker<'_>, path: &str, objective: &Objective) {
    let Combination { failures, then, during } = objective.combination();
    let has_then = !then.is_empty();
    let mut error = |key: &str, message: &str, help: &str| checker.error(&format!("{path}.{key}"), message, help);
    match (failures, has_then, during) {
        (Some(3..), ..) => {
            error(
                "failures",
                "at most two failures are combined",
                "write `failures: 2`, and script more under `incidents`",
            );
        }
        (_, true, Some(_)) => {
            error("then", "only one failure is tried during maintenance", "select that failure with `after`");
        }
        (Some(2..), _, Some(_)) => {
            error(
                "failures",
                "two failures during maintenance are not tried",
                "write one objective for each of the two",
            );
        }
        (Some(1), true, _) => error("failures", "`then` needs a second failure", "write `failures: 2`"),
        _ => {}
    }
    if during.is_some() && checker.scenario.maintenance.is_empty() {
        let help = "describe it: `maintenance: {patching: {of: web, every: 30 days, duration: 20 min}}`";
        checker.warn(&format!("{path}.during"), "there is no maintenance, so this objective is untested", help);
    }
}
