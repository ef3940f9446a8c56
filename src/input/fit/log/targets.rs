//! Maps the subjects of a log to the services of a scenario.

use crate::fit::options::{FitError, FitOptions};
use crate::fit::pattern::matches;
use crate::fit::suggestion;
use hadr_core::ordering::CollectTree;
use hadr_core::phrase::{composed, instead, quote};
use hadr_core::spelling::same_name;
use hadr_scenario::model::{Service, ServiceName};
use hadr_scenario::query::find::{callers, host_pools};
use hadr_scenario::{Scenario, without_place};
use std::collections::{BTreeMap, BTreeSet};

/// What was down, according to a row.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::fit) struct Target {
    /// Its name in the file, without a place.
    pub service: String,
    /// If one instance was down: how many the log covers.
    pub fleet: Option<u32>,
}

/// An index into `Targets::all`.
pub(super) type TargetId = u32;

/// A pattern with so many subjects probably matches hosts.
const MANY_SUBJECTS: usize = 5;
/// No more subjects are counted.
const MOST_SUBJECTS: usize = 1_000;

/// One `--map`.
struct Map<'s> {
    pattern: &'s str,
    target: TargetId,
    has_matched: bool,
    /// The subjects that it has mapped, if it is a wildcard for the whole of a service that has instances.
    subjects: Option<BTreeSet<String>>,
}

pub(in crate::fit) struct Targets<'s> {
    pub all: Vec<Target>,
    maps: Vec<Map<'s>>,
    /// The services that a subject can name, by their names in lower case.
    services: BTreeMap<String, &'s str>,
    /// The service that all users enter.
    entry: Option<&'s str>,
}

/// A name in lower case, with one encoding for each accent.
fn lookup_key(name: &str) -> String {
    if name.is_ascii() { name.to_ascii_lowercase() } else { composed(name).to_lowercase() }
}

/// A service in all its places.
pub(in crate::fit) fn places<'s>(scenario: &'s Scenario, name: &str) -> Vec<&'s Service> {
    callers(scenario, &[ServiceName(name.into())]).into_iter().map(|name| &scenario.services[name]).collect()
}

impl<'s> Targets<'s> {
    pub fn new(scenario: &'s Scenario, options: &'s FitOptions) -> Result<Self, FitError> {
        let names: BTreeSet<&str> = scenario.services.keys().map(|name| without_place(name)).collect_tree();
        let hosts = scenario.services.values().flat_map(|guest| host_pools(scenario, guest));
        let hosts: BTreeSet<&str> = hosts.map(without_place).collect_tree();
        let entries: BTreeSet<&str> = scenario.users.values().map(|users| without_place(&users.enter)).collect_tree();
        let mut targets = Self {
            all: Vec::new(),
            maps: Vec::new(),
            services: names.difference(&hosts).map(|name| (lookup_key(name), *name)).collect_tree(),
            entry: if entries.len() == 1 { entries.first().copied() } else { None },
        };
        for (pattern, target) in &options.maps {
            let (name, is_instance) = target.strip_suffix("/*").map_or((&**target, false), |name| (name, true));
            let name =
                names.iter().copied().find(|service| !names.contains(name) && same_name(service, name)).unwrap_or(name);
            let refuse = |reason: String| Err(FitError::Options(format!("cannot map to {}: {reason}", quote(target))));
            if !names.contains(name) && names.contains(without_place(name.split('/').next().unwrap_or_default())) {
                return refuse("write `SERVICE` for a whole service, or `SERVICE/*` for any one instance".into());
            } else if !names.contains(name) {
                return refuse(format!("unknown service: {}", instead(name, names.iter().copied())));
            }
            let services = places(scenario, name);
            let has_instances = services.iter().all(|service| service.sla.is_none() && service.members.is_empty());
            if is_instance && !has_instances {
                return refuse(format!("it has no instances: write {}", quote(name)));
            } else if !is_instance && hosts.contains(name) {
                return refuse(format!("hosts serve no requests: write {}", quote(&format!("{name}/*"))));
            }
            let stated = options.fleets.iter().rfind(|(service, _)| same_name(service, name)).map(|(_, fleet)| *fleet);
            let count = || services.iter().map(|service| service.count(scenario) as u32).sum();
            let id = targets.intern(name, is_instance.then(|| stated.unwrap_or_else(count).max(1)));
            let subjects = (has_instances && !is_instance && pattern.contains('*')).then(BTreeSet::new);
            targets.maps.push(Map { pattern, target: id, has_matched: false, subjects });
        }
        let has_fleet =
            |name: &str| targets.all.iter().any(|target| same_name(&target.service, name) && target.fleet.is_some());
        match options.fleets.iter().find(|(name, _)| !has_fleet(name)) {
            Some((name, _)) => {
                let map = suggestion::map("PATTERN", &format!("{name}/*"));
                Err(FitError::Options(format!("`--fleet` has no effect without rows of instances: add `{map}`")))
            }
            None => Ok(targets),
        }
    }

    /// The target of the first map that matches a subject, or else of the first subject that names a service, with
    /// that subject. A row without a subject has the empty one.
    pub fn find<'t>(&mut self, subjects: &[&'t str], is_selected: bool) -> Option<(TargetId, &'t str)> {
        let mut found = None;
        for Map { pattern, target, has_matched, subjects: seen } in &mut self.maps {
            if let Some(subject) = subjects.iter().find(|subject| matches(pattern, subject)) {
                *has_matched = true;
                if is_selected
                    && found.is_none()
                    && let Some(seen) = seen
                    && seen.len() < MOST_SUBJECTS
                    && !seen.contains(*subject)
                {
                    seen.insert((*subject).into());
                }
                found = found.or(Some((*target, *subject)));
            }
        }
        if !is_selected {
            // A service must not become a target by rows that are filtered.
            return None;
        }
        found.or_else(|| {
            let (name, subject) =
                subjects.iter().find_map(|subject| Some((*self.services.get(&lookup_key(subject))?, *subject)))?;
            Some((self.intern(name, None), subject))
        })
    }

    /// The target of a log that has no subjects.
    pub fn entry(&mut self) -> Option<TargetId> {
        if !self.maps.is_empty() {
            return None;
        }
        self.entry.map(|name| self.intern(name, None))
    }

    /// A pattern that has matched no row, and is probably mistyped.
    pub fn unused_pattern(&self) -> Option<&'s str> {
        self.maps.iter().find(|map| !map.has_matched).map(|map| map.pattern)
    }

    /// A warning for each map that seems to take failures of hosts for outages of a whole service.
    pub fn warnings(&self) -> impl Iterator<Item = String> {
        self.maps.iter().filter_map(|map| {
            let count = map.subjects.as_ref().map(BTreeSet::len).filter(|count| *count >= MANY_SUBJECTS)?;
            let service = &self.all[map.target as usize].service;
            Some(format!(
                "{} matches {}{count} subjects, and each row counts as an outage of all of {}. \
                 If they are single instances, write `{} {}` instead, with the number of all hosts.",
                quote(map.pattern),
                if count == MOST_SUBJECTS { "at least " } else { "" },
                quote(service),
                suggestion::map(map.pattern, &format!("{service}/*")),
                suggestion::option("--fleet", &format!("{service}={count}"))
            ))
        })
    }

    /// A service for an example in a message.
    pub fn example(&self) -> &str {
        self.entry.or(self.services.values().next().copied()).unwrap_or("SERVICE")
    }

    fn intern(&mut self, service: &str, fleet: Option<u32>) -> TargetId {
        let known = self.all.iter().position(|target| target.service == service && target.fleet == fleet);
        known.unwrap_or_else(|| {
            self.all.push(Target { service: service.into(), fleet });
            self.all.len() - 1
        }) as TargetId
    }
}
