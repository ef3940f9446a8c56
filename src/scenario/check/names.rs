//! Resolves the names in a scenario, and reports the names that are unknown or ambiguous.
//!
//! Each name of a service that resolves becomes an [`Edge`] from the caller to that service. The other checks use these
//! edges to find cycles, unreachable services and mismatched units.

use super::{Checker, events, places, targets};
use crate::expand::complete::Reference;
use crate::model::{Link, Map, Need, Scenario, Users};
use crate::query::equal_sites::RepeatedSites;
use crate::query::find::{ResolveError, per_place_services, place_of_copy, resolve_name, resolving_place, site};
use hadr_core::phrase::{all, quote};
use hadr_core::value::LoadRatio;

/// A dependency edge: a service or a user group uses a service.
pub struct Edge<'s> {
    /// The service or user group that has the dependency. It is empty for a name in a runbook or an incident.
    pub caller: &'s str,
    /// The path of the reference in the file.
    pub path: String,
    /// The places from which the caller makes the call. At least one of them must have a route to [`Self::callee`]. The
    /// list is empty if the caller has no location.
    pub from: Vec<String>,
    /// The service that is used.
    pub callee: &'s str,
    /// The load that the dependency states, if any.
    pub load: Option<LoadRatio>,
    /// Whether the dependency has an `only`, so that it is needed just to start or to sign in.
    pub to_start: bool,
}

/// Checks all names other than dependencies and members. Returns the edges from services to their witnesses, voters,
/// replication stores and scheduler dependencies.
pub fn check_others<'s>(checker: &mut Checker<'s>) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let notes = checker.notes;
    let mut voters = Vec::new();
    for Reference { path, type_name, name } in &notes.references {
        match *type_name {
            "PlaceName" => places::check_known(checker, path, name),
            "LinkName" if !is_implied(checker, name) && !scenario.links.contains_key(name) => {
                match link_between(scenario, name) {
                    Some(meant) => {
                        let help = format!("write {}", quote(&meant));
                        checker.error(path, format!("unknown link {}", quote(name)), help);
                    }
                    None => checker.report_unknown(path, name, "link", scenario.links.keys()),
                }
            }
            "FeatureName" => checker.check_known(path, name, "feature", &scenario.features),
            "PersonName" => checker.check_known(path, name, "person", &scenario.people),
            "PromoterName" if name == "nobody" => {}
            "MaintenanceName" => events::check_maintenance(checker, path, name),
            "ReleaseName" => checker.check_known(path, name, "release", &scenario.bad_releases),
            "SparesName" => checker.check_known(path, name, "spare", &scenario.spares),
            "RunbookName" => checker.check_known(path, name, "runbook", &scenario.runbooks),
            "DeciderName" | "PromoterName"
                if !scenario.people.contains_key(name) && !scenario.runbooks.contains_key(name) =>
            {
                checker.report_unknown(path, name, "person", scenario.people.keys().chain(scenario.runbooks.keys()));
            }
            // These edges are kept apart from ordinary dependencies, because the two sorts may form cycles together.
            "ServiceName" if name != "managed" => voters.extend(resolve_voter(checker, path, name)),
            _ => {}
        }
    }
    voters
}

/// Resolves a service name under the `failover` or the `reschedule` of a service, such as a witness. Returns no edges
/// for a name at any other path.
fn resolve_voter<'s>(checker: &mut Checker<'s>, path: &'s str, name: &str) -> Vec<Edge<'s>> {
    let Some(below_services) = path.strip_prefix("services.") else { return Vec::new() };
    let Some((owner, _)) = below_services.split_once(".failover.").or(below_services.split_once(".reschedule.")) else {
        return Vec::new();
    };
    let locations = checker.locations.get(owner).cloned().unwrap_or_default();
    // The name is resolved only from the first place of its owner.
    let edges = checker.resolve(owner, path.to_owned(), name, &locations[..locations.len().min(1)]);

    let has_instances = checker.scenario.services.get(owner).is_some_and(|service| service.members.is_empty());
    let from = if has_instances { locations } else { Vec::new() };
    edges.into_iter().map(|edge| Edge { from: from.clone(), ..edge }).collect()
}

/// Whether `link` names an implied link, such as `lisbon to porto`. A site without declared links has an implied link
/// to every other site, unless both sites are repeated and never call each other.
fn is_implied(checker: &Checker<'_>, link: &str) -> bool {
    let scenario = checker.scenario;
    let Some((first, second)) = link.split_once(" to ") else { return false };
    let is_linked = |site: &str| scenario.links.values().flat_map(|link| &link.between).any(|end| **end == *site);
    let is_site = |site: &str| scenario.places.contains_key(site);
    first != second
        && is_site(first)
        && is_site(second)
        && !(is_linked(first) && is_linked(second))
        && !checker.repeated.get_or_init(|| RepeatedSites::of(scenario)).are_apart(first, second)
}

/// Returns the declared link between the two sites of a name such as `porto to lisbon`.
fn link_between(scenario: &Scenario, name: &str) -> Option<String> {
    let (first, second) = name.split_once(" to ")?;
    let joins = |link: &Link| [first, second].iter().all(|end| link.between.iter().any(|place| **place == **end));
    scenario.links.iter().find(|(_, link)| joins(link)).map(|(name, _)| name.clone())
}

/// Checks the names in service definitions. Returns the edges to their members and dependencies.
pub fn check_services<'s>(checker: &mut Checker<'s>) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let mut uses = Vec::new();
    for (name, service) in &scenario.services {
        let path = format!("services.{name}");
        for place in service.in_each.keys() {
            places::check_known(checker, &format!("{path}.in_each.{place}"), place);
        }
        for (copy, spec) in service.copies.iter().filter(|(_, spec)| spec.place.is_none()) {
            places::check_known(checker, &format!("{path}.copies.{copy}"), place_of_copy(checker.scenario, copy, spec));
        }
        let here: Vec<String> = service.in_each.keys().cloned().collect();
        for (number, member) in (1..).zip(&service.members) {
            let key = if service.split.contains_key(&**member) {
                format!("split.{}", member.0)
            } else {
                format!("members.{number}")
            };
            uses.extend(checker.resolve(name, format!("{path}.{key}"), member, &here));
        }
        let locations = checker.locations[name.as_str()].clone();
        uses.extend(resolve_needs(checker, name, &path, &service.needs, &|_| locations.clone(), Need::stated_ratio));
    }
    uses
}

/// Checks the names in user groups and features. Returns the edges to their entry points and dependencies.
pub fn check_users<'s>(checker: &mut Checker<'s>) -> Vec<Edge<'s>> {
    let scenario = checker.scenario;
    let mut uses = Vec::new();
    for (name, users) in &scenario.users {
        let path = format!("users.{name}");
        let here: Vec<String> = users.place.iter().map(|place| place.to_string()).collect();
        let mut entries = Vec::new();
        if users.split.is_empty() {
            entries = checker.resolve(name, format!("{path}.enter"), &users.enter, &here);
        }
        for service in users.split.keys() {
            entries.extend(checker.resolve(name, format!("{path}.split.{service}"), service, &here));
        }
        for (number, service) in (1..).zip(&users.fallback) {
            entries.extend(checker.resolve(name, format!("{path}.fallback.{number}"), service, &here));
        }
        let entry_places = entries.iter().filter_map(|entry| checker.locations[entry.callee].first().cloned());
        let entry_places: Vec<String> = entry_places.collect();
        let home = users.place.as_deref();
        let first_resolving =
            |need: &str, places: [Option<&str>; 2]| resolving_place(scenario, need, &places).map(String::from);
        // A dependency of the group is resolved from the group's own place if possible, and otherwise from the place of
        // its first entry point.
        let from_home =
            |need: &str| Vec::from_iter(first_resolving(need, [home, entry_places.first().map(String::as_str)]));
        let from_entries =
            |need: &str| entry_places.iter().filter_map(|place| first_resolving(need, [Some(place), home])).collect();
        uses.extend(resolve_needs(checker, name, &path, &users.needs, &from_home, Need::ratio_per_user));
        uses.extend(entries);
        // The dependencies of a feature are resolved from the places of the group's entry points.
        let uses_feature = |feature: &str| {
            users.features.as_ref().is_none_or(|features| features.iter().any(|used| **used == *feature))
        };
        for (feature, spec) in scenario.features.iter().filter(|(feature, _)| uses_feature(feature)) {
            let path = format!("features.{feature}");
            uses.extend(resolve_needs(checker, name, &path, &spec.needs, &from_entries, Need::ratio_per_user));
        }
    }
    // The loop above skips features that no group uses, but their unknown names are still errors.
    for (feature, spec) in &scenario.features {
        for need in spec.needs.keys().filter(|need| resolve_name(scenario, need, None) == Err(ResolveError::Unknown)) {
            checker.report_unknown_service(&format!("features.{feature}.needs.{need}"), need);
        }
    }
    uses
}

/// Returns the unit of a user group's demand: `users`, or that of its `rate`.
pub fn unit(users: &Users) -> &str {
    users.rate.as_ref().map_or("users", |rate| &rate.unit)
}

/// Resolves the `needs` of the entry at `path`, and returns their edges. `from` gives the places from which a name is
/// resolved, and `load_of` reads the load of a dependency.
fn resolve_needs<'s>(
    checker: &mut Checker<'s>,
    caller: &'s str,
    path: &str,
    needs: &'s Map<Need>,
    from: &dyn Fn(&str) -> Vec<String>,
    load_of: fn(&Need) -> Option<LoadRatio>,
) -> Vec<Edge<'s>> {
    let mut uses = Vec::new();
    for (name, need) in needs {
        for edge in checker.resolve(caller, format!("{path}.needs.{name}"), name, &from(name)) {
            uses.push(Edge { load: load_of(need), to_start: need.only.is_some(), ..edge });
        }
    }
    uses
}

impl<'s> Checker<'s> {
    /// Resolves a service name from each place in `from`, or without a location if that is empty. Reports a name that
    /// is unknown or ambiguous.
    pub fn resolve(&mut self, caller: &'s str, path: String, name: &str, from: &[String]) -> Vec<Edge<'s>> {
        let mut uses = Vec::new();
        let from = if from.is_empty() { vec![None] } else { from.iter().cloned().map(Some).collect() };
        for here in from {
            match resolve_name(self.scenario, name, here.as_deref()) {
                Ok(found) if self.has_instance_at(name, &found) => {
                    uses.extend(found.into_iter().map(|callee| Edge {
                        caller,
                        path: path.clone(),
                        from: here.clone().into_iter().collect(),
                        callee,
                        load: None,
                        to_start: false,
                    }));
                }
                Err(ResolveError::Ambiguous(places)) => {
                    let from = here.map_or_default(|here| format!(" from {}", quote(&here)));
                    let help = format!("write `{name}@{}`, or `{name}@any` for the nearest healthy one", places[0]);
                    let message =
                        format!("{} is ambiguous{from}: there is one in each of {}", quote(name), all(places));
                    self.error(&path, message, help);
                }
                _ => self.report_unknown_service(&path, name),
            }
        }
        // A runbook has no caller. Its `@lost` and the like have been replaced with a place, which the author did not
        // write, so they get no warning.
        if !caller.is_empty() && !uses.is_empty() {
            self.warn_if_read_as_whole(&path, name);
        }
        uses
    }

    /// Whether the service that was `found` for a name such as `web@lisbon` has an instance in that place. It is true
    /// for a name without a place.
    fn has_instance_at(&self, name: &str, found: &[&str]) -> bool {
        let name = name.split('/').next().unwrap_or_default();
        let place = name.split_once('@').map(|(_, place)| place).filter(|place| *place != "any");
        let (Some(place), [only]) = (place, found) else { return true };
        let is_there = |location: &String| location == place || site(self.scenario, location) == Some(place);
        *only == name || self.locations[only].iter().any(is_there)
    }

    /// Reports a name that means no service. If only its place is wrong, the help lists the places of the service.
    pub fn report_unknown_service(&mut self, path: &str, name: &str) {
        let scenario = self.scenario;
        let base = name.split(['@', '/']).next().unwrap_or_default();
        let of_single_service = self.locations.get(base).into_iter().flatten().map(String::as_str);
        let places: Vec<&str> =
            per_place_services(scenario, base).into_iter().map(|(_, place)| place).chain(of_single_service).collect();
        if places.is_empty() {
            return self.report_unknown(path, base, "service", scenario.services.keys());
        }
        let help = targets::help_for_place(scenario, path, name)
            .unwrap_or_else(|| format!("{} is in {}", quote(base), all(places)));
        self.error(path, format!("there is no {}", quote(name)), help);
    }
}
