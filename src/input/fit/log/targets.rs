//! Maps the subjects of a log to the services of a scenario.
//!
//! A *subject* is the log's own name for what was down, such as `web-03.example.com`. A *target* is what the fit takes
//! it for: a whole service, or any one of its instances. `--map PATTERN=TARGET` links the two. A subject that is the
//! name of a service, or of an instance such as `web/1`, needs no map.

use crate::fit::options::{FitError, FitOptions};
use crate::fit::pattern::{matches, matching};
use crate::fit::suggestion;
use crate::tabular::{may_be_list, parts};
use hadr_core::phrase::{composed, correction_help, quote};
use hadr_core::spelling::same_name;
use hadr_scenario::model::{Service, ServiceName};
use hadr_scenario::query::find::{host_pools, matching_services};
use hadr_scenario::{Scenario, without_place};
use smallvec::SmallVec;
use std::collections::{BTreeMap, BTreeSet};

/// What was down, according to a row.
#[derive(Clone, Debug, PartialEq)]
pub(in crate::fit) struct Target {
    /// The name of the service in the file, without a place.
    pub service: String,
    /// How many instances the log covers, or `None` if the whole service was down.
    pub fleet: Option<u32>,
}

/// An index into [`Targets::all`].
pub(in crate::fit) type TargetId = u32;

/// A target of a row, and the subject that maps to it.
#[derive(Clone, Copy)]
pub(in crate::fit) struct Mapping<'t> {
    pub target: TargetId,
    pub subject: &'t str,
}

pub(in crate::fit) type Mappings<'t> = SmallVec<Mapping<'t>, 2>;

/// A pattern that matches this many subjects probably matches single hosts.
const MANY_SUBJECTS: usize = 5;
/// The most subjects of a pattern that are counted.
const MOST_SUBJECTS: usize = 1_000;

/// One `--map`.
struct SubjectMap<'s> {
    pattern: &'s str,
    target: TargetId,
    has_matched: bool,
    /// The subjects that the pattern has mapped, for the warning that they may be single hosts. It is `None` unless the
    /// pattern has a wildcard, and its target is the whole of a service with instances.
    subjects: Option<BTreeSet<String>>,
}

/// The two sides of a `--map` that a message suggests.
pub(super) struct ExampleMap {
    pub pattern: String,
    pub target: String,
}

/// A service that has instances, and how many of them the log covers.
#[derive(Clone, Copy)]
struct Pool<'s> {
    name: &'s str,
    fleet: u32,
}

impl<'s> Pool<'s> {
    /// Returns `None` if the service has no instances.
    fn of(name: &'s str, scenario: &Scenario, options: &FitOptions) -> Option<Self> {
        let services = places(scenario, name);
        if services.iter().any(|service| service.sla.is_some() || !service.members.is_empty()) {
            return None;
        }
        let stated = options.fleets.iter().rfind(|(service, _)| same_name(service, name)).map(|(_, fleet)| *fleet);
        let instance_count = || services.iter().map(|service| service.count(scenario) as u32).sum();
        Some(Self { name, fleet: stated.unwrap_or_else(instance_count).max(1) })
    }
}

pub(in crate::fit) struct Targets<'s> {
    pub all: Vec<Target>,
    maps: Vec<SubjectMap<'s>>,
    /// The services that a subject can name, by their names in lower case.
    services: BTreeMap<String, &'s str>,
    /// The services that have instances, by their names in lower case.
    pools: BTreeMap<String, Pool<'s>>,
    /// The values of `--fleet`.
    fleets: &'s [(String, u32)],
    /// The service that all users enter.
    entry: Option<&'s str>,
}

/// Returns a name in lower case, with one encoding for each accent.
fn lookup_key(name: &str) -> String {
    if name.is_ascii() { name.to_ascii_lowercase() } else { composed(name).to_lowercase() }
}

/// Returns the definitions of a service in all its places.
pub(in crate::fit) fn places<'s>(scenario: &'s Scenario, name: &str) -> Vec<&'s Service> {
    matching_services(scenario, &[ServiceName(name.into())]).into_iter().map(|name| &scenario.services[name]).collect()
}

impl<'s> Targets<'s> {
    pub fn new(scenario: &'s Scenario, options: &'s FitOptions) -> Result<Self, FitError> {
        let names: BTreeSet<&str> = scenario.services.keys().map(|name| without_place(name)).collect();
        let hosts = scenario.services.values().flat_map(|guest| host_pools(scenario, guest));
        let hosts: BTreeSet<&str> = hosts.map(without_place).collect();
        let entries: BTreeSet<&str> = scenario.users.values().map(|users| without_place(&users.enter)).collect();
        let mut targets = Self {
            all: Vec::new(),
            maps: Vec::new(),
            services: names.difference(&hosts).map(|name| (lookup_key(name), *name)).collect(),
            pools: names
                .iter()
                .filter_map(|name| Some((lookup_key(name), Pool::of(name, scenario, options)?)))
                .collect(),
            fleets: &options.fleets,
            entry: if entries.len() == 1 { entries.first().copied() } else { None },
        };
        for (pattern, target) in &options.maps {
            let is_instance = target.ends_with("/*");
            let refuse = |reason: String| FitError::Options(format!("cannot map to {}: {reason}", quote(target)));
            let name = find_service(target.trim_suffix("/*"), &names).map_err(refuse)?;
            let pool = Pool::of(name, scenario, options);
            if is_instance && pool.is_none() {
                return Err(refuse(format!("it has no instances: write {}", quote(name))));
            }
            if !is_instance && hosts.contains(name) {
                return Err(refuse(format!("hosts serve no requests: write {}", quote(&format!("{name}/*")))));
            }
            let id = targets.intern(name, pool.filter(|_| is_instance).map(|pool| pool.fleet));
            let subjects = (pool.is_some() && !is_instance && pattern.contains('*')).then(BTreeSet::new);
            targets.maps.push(SubjectMap { pattern, target: id, has_matched: false, subjects });
        }
        Ok(targets)
    }

    /// Returns the targets of a row: each whole service once, and a service's instances once for each subject. For a
    /// row without a subject, pass one empty subject.
    ///
    /// A row that the filters do not select gets no target, but still marks the maps that it matches as used.
    pub fn find<'t>(&mut self, subjects: &[&'t str], is_selected: bool) -> Mappings<'t> {
        let mut found = Mappings::new();
        for &subject in subjects {
            let mut names = SmallVec::<&str, 4>::from_iter([subject]);
            if self.is_list(subject) {
                names = parts(subject).collect();
            }
            for subject in names {
                let Some(target) = self.find_one(subject, is_selected) else { continue };
                let is_instance = self.all[target as usize].fleet.is_some();
                if is_instance || found.iter().all(|earlier| earlier.target != target) {
                    found.push(Mapping { target, subject });
                }
            }
        }
        found
    }

    /// Whether a subject such as `web, mail` is a list. It is a single name if it is that of a service, or if a pattern
    /// matches it as a whole, but matches none of its parts.
    fn is_list(&self, subject: &str) -> bool {
        if !may_be_list(subject) || parts(subject).next().is_none() {
            return false;
        }
        match self.maps.iter().find(|map| matches(map.pattern, subject)) {
            Some(map) => parts(subject).any(|part| matches(map.pattern, part)),
            None => !self.services.contains_key(&lookup_key(subject)),
        }
    }

    /// Returns the target of the first map that matches a subject, or else the service or the instances that it names.
    fn find_one(&mut self, subject: &str, is_selected: bool) -> Option<TargetId> {
        let mut found = None;
        for map in self.maps.iter_mut().filter(|map| matches(map.pattern, subject)) {
            map.has_matched = true;
            if is_selected && found.is_none() {
                map.count_subject(subject);
                found = Some(map.target);
            }
        }
        // A row that is filtered out must not add its service to the targets.
        if found.is_some() || !is_selected {
            return found;
        }
        if let Some(&name) = self.services.get(&lookup_key(subject)) {
            return Some(self.intern(name, None));
        }
        let (service, _) = subject.rsplit_once('/').filter(|(_, number)| number.parse::<u32>().is_ok())?;
        let pool = *self.pools.get(&lookup_key(without_place(service)))?;
        Some(self.intern(pool.name, Some(pool.fleet)))
    }

    /// Returns the target of a log that has no subjects: the service that all users enter, unless there is a `--map`.
    pub fn entry(&mut self) -> Option<TargetId> {
        if !self.maps.is_empty() {
            return None;
        }
        self.entry.map(|name| self.intern(name, None))
    }

    /// Returns a pattern that has matched no row, and is probably mistyped.
    pub fn unused_pattern(&self) -> Option<&'s str> {
        self.maps.iter().find(|map| !map.has_matched).map(|map| map.pattern)
    }

    /// Returns an error if `--fleet` names a service whose instances are no target.
    pub fn check_fleets(&self) -> Result<(), FitError> {
        let has_fleet =
            |name: &str| self.all.iter().any(|target| same_name(&target.service, name) && target.fleet.is_some());
        let Some((name, _)) = self.fleets.iter().find(|(name, _)| !has_fleet(name)) else { return Ok(()) };
        let map = suggestion::map("PATTERN", &format!("{name}/*"));
        Err(FitError::Options(format!("`--fleet` has no effect without rows of instances: add `{map}`")))
    }

    /// Returns a warning for each map that seems to take failures of hosts for outages of a whole service.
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

    /// Returns a map to suggest for a subject. One such as `web-03` is probably an instance of `web`.
    pub(super) fn example(&self, subject: &str) -> ExampleMap {
        if let Some((stem, _)) = subject.split_once(|letter: char| letter.is_ascii_digit())
            && let Some(pool) = self.pools.get(&lookup_key(stem.trim_end_matches(['-', '_', '.', ' '])))
        {
            return ExampleMap { pattern: matching(stem) + "*", target: format!("{}/*", pool.name) };
        }
        let service = self.entry.or(self.services.values().next().copied()).unwrap_or("SERVICE");
        ExampleMap { pattern: if subject.is_empty() { "*".into() } else { matching(subject) }, target: service.into() }
    }

    /// Returns the id of a target, and adds the target if it is new.
    fn intern(&mut self, service: &str, fleet: Option<u32>) -> TargetId {
        if let Some(known) = self.all.iter().position(|target| target.service == service && target.fleet == fleet) {
            return known as TargetId;
        }
        self.all.push(Target { service: service.into(), fleet });
        (self.all.len() - 1) as TargetId
    }
}

impl SubjectMap<'_> {
    fn count_subject(&mut self, subject: &str) {
        if let Some(seen) = &mut self.subjects
            && seen.len() < MOST_SUBJECTS
            && !seen.contains(subject)
        {
            seen.insert(subject.into());
        }
    }
}

/// Returns the service among `names` that a `--map` means. An exact match comes first, and then the same name in
/// another encoding. The error says what to write instead.
fn find_service<'s>(name: &str, names: &BTreeSet<&'s str>) -> Result<&'s str, String> {
    if let Some(service) = names.get(name).or_else(|| names.iter().find(|service| same_name(service, name))) {
        return Ok(service);
    }
    if names.contains(without_place(name.split('/').next().unwrap_or_default())) {
        Err("write `SERVICE` for a whole service, or `SERVICE/*` for any one instance".into())
    } else {
        Err(format!("unknown service: {}", correction_help(name, names.iter().copied())))
    }
}
