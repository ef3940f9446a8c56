//! Checks the `after` and `then` of objectives, which select the failures that an objective covers.
//!
//! An item may name something that only some variants have. So an unknown name is not reported at once:
//! [`UnknownFailures`] collects the names from all designs, and reports those that no design has.

use super::Checker;
use crate::expand::complete::Notes;
use crate::grammar::shape;
use crate::model::{Coverage, Kind, Scenario, site_number, without_place};
use crate::query::find::zones;
use crate::query::selector::{Selector, Target, split_kind, targets};
use crate::syntax::problem::{Problems, SourceRange};
use hadr_core::phrase::{either, nearest, quote};
use std::collections::{BTreeMap, BTreeSet};

/// The limit on the number of errors that get a suggestion, and on the names of one sort in a suggestion. It bounds the
/// work and the length of the help.
const SUGGESTED: usize = 12;

/// One `after` or `then` of an objective, which may be absent.
struct SelectorList {
    path: String,
    selectors: Vec<Selector>,
    /// Whether the objective covers pairs of failures, or failures during maintenance.
    is_combined: bool,
}

/// Returns the `after` and the `then` of every objective.
fn lists(scenario: &Scenario) -> Vec<SelectorList> {
    let mut lists = Vec::new();
    for (name, objective) in &scenario.objectives {
        let is_combined = objective.coverage() != Coverage::Single;
        for (key, list) in [("after", objective.after()), ("then", objective.then())] {
            let path = format!("objectives.{name}.{}.{key}", objective.key());
            lists.push(SelectorList { path, selectors: scenario.selectors(list), is_combined });
        }
    }
    lists
}

pub fn check(checker: &mut Checker<'_>) {
    for SelectorList { path, selectors, is_combined } in lists(checker.scenario) {
        if selectors.is_empty() && checker.notes.positions.contains_key(&path) && !checker.is_broken(&path) {
            checker.error(&path, "the list is empty", "name a failure, or remove the key");
        }
        for (number, selector) in (1..).zip(&selectors) {
            let path = format!("{path}.{number}");
            if is_combined && !can_be_combined(selector) {
                let help = if selector.kind() == Some(Kind::Disaster) {
                    "write `site`, and give the site a failure mode with `destroys: true`"
                } else {
                    "write `instance`, `primary`, `service`, `zone`, `site` or `link`, or script it under `incidents`"
                };
                checker.error(&path, "only outages of components are combined", help);
            } else if selectors.len() > 1 && *selector == Selector::Kind(Kind::Failback) {
                checker.error(&path, "`failback` cannot be part of a list", "give it an objective of its own");
            }
        }
    }
}

/// Whether an item selects outages of components, which can be combined with a second failure or with maintenance.
fn can_be_combined(selector: &Selector) -> bool {
    let is_component =
        |target: &Target| !matches!(target, Target::Release(_) | Target::Corruption { .. } | Target::Incident(_));
    let targets = selector.targets();
    let is_other_kind =
        matches!(selector.kind(), Some(Kind::Data | Kind::Release | Kind::Failback | Kind::Incident | Kind::Disaster));
    !is_other_kind && (targets.is_empty() || targets.iter().any(is_component))
}

/// Collects the names in `after` and `then` that no design of a file has. A variant may remove what an objective names,
/// or be the only design to add it.
#[derive(Default)]
pub struct UnknownFailures {
    /// The names that some design lacks, by their source position and their text.
    candidates: BTreeMap<(SourceRange, String), UnknownName>,
    /// The names that some design has.
    known: BTreeSet<String>,
}

/// A name that some design lacks, with the first such design and the help for it.
struct UnknownName {
    variant: String,
    help: String,
}

impl UnknownFailures {
    /// Adds a design without other errors.
    pub fn add(&mut self, scenario: &Scenario, notes: &Notes, problems: &Problems) {
        for SelectorList { path, selectors, .. } in lists(scenario) {
            for (number, selector) in (1..).zip(&selectors) {
                let Some(named) = selector.named() else { continue };
                if !named.targets.is_empty() {
                    self.known.insert(named.text.clone());
                    continue;
                }
                let place = notes.positions.get(&format!("{path}.{number}")).copied().unwrap_or_default();
                let gets_suggestion = self.candidates.len() < SUGGESTED;
                self.candidates.entry((place, named.text.clone())).or_insert_with(|| UnknownName {
                    variant: problems.variant.clone(),
                    help: if gets_suggestion { help(&named.text, scenario) } else { String::new() },
                });
            }
        }
    }

    /// Whether [`Self::report`] would report any name.
    pub fn has_any(&self, is_checked: impl Fn(&str) -> bool) -> bool {
        self.candidates.keys().any(|(_, text)| !self.known.contains(text) && is_checked(text))
    }

    /// Accepts the names that resolve in a further design, whether or not its objectives use them.
    pub fn accept_those_of(&mut self, scenario: &Scenario) {
        self.candidates.retain(|(_, text), _| !scenario.has_failure(text));
    }

    /// Reports the names that no design has, if `is_checked` accepts their text.
    pub fn report(self, is_checked: impl Fn(&str) -> bool, problems: &mut Problems) {
        for ((place, text), UnknownName { variant, help }) in self.candidates {
            if !self.known.contains(&text) && is_checked(&text) {
                problems.variant = variant;
                problems.error(place, format!("unknown failure {}", quote(&text)), help);
            }
        }
        problems.variant.clear();
    }
}

/// Returns help on what to write instead of an unknown item.
fn help(text: &str, scenario: &Scenario) -> String {
    let known = suggestions(scenario);
    let with_kind = |target: &Target| format!("{} {}", target.kinds()[0], target.name());
    if let Some((failure, _time)) = text.rsplit_once(" at ").filter(|(failure, _)| scenario.has_failure(failure)) {
        return format!("write {}; `hours` limits the times at which it starts", quote(failure));
    }
    // The item is a kind and a name, such as `site east`.
    if let Some((kind, name)) = split_kind(text) {
        if let Some(other) = targets(name, scenario).first() {
            return format!("did you mean {}?", quote(&format!("{} {name}", other.kinds()[0])));
        }
        // The kind as the author spelled it, with the space after it.
        let word = text.strip_suffix(name).unwrap_or_default();
        let names = known.iter().filter(|target| target.kinds().contains(&kind)).map(Target::name);
        let names: BTreeSet<&str> = names.collect();
        let choices = either(names.iter().take(SUGGESTED).map(|name| format!("{word}{name}")));
        return match nearest(name, names.iter().copied()) {
            Some(meant) => format!("did you mean {}?", quote(&format!("{word}{meant}"))),
            None if names.is_empty() => "there is none".into(),
            None if names.len() > SUGGESTED => format!("write one such as {choices}"),
            None => format!("write {choices}"),
        };
    }
    let mut spellings: Vec<String> = shape::kinds().spellings().map(|(word, _)| word.to_owned()).collect();
    spellings.extend(known.iter().flat_map(|target| [target.name().to_owned(), with_kind(target)]));
    // An instance of a service with `in_each` needs its place.
    let in_place = spellings.iter().map(String::as_str).find(|spelling| without_site(spelling) == text);
    match in_place.or_else(|| nearest(text, spellings.iter().map(String::as_str))) {
        Some(meant) => format!("did you mean {}?", quote(meant)),
        None if ["corruption", "ransomware"].contains(&text) => "write `data`, which covers corruptions".into(),
        None if ["server", "node", "host"].contains(&text) => "write `instance`, which covers any one server".into(),
        None => "write a kind such as `site`, or the name of a place, link, service, instance or incident".into(),
    }
}

/// Removes the place from the name of an instance: `web/2` for `web@east/2`. Any other name gives an empty text.
fn without_site(instance: &str) -> String {
    instance.split_once('/').map_or_else(String::new, |(service, label)| format!("{}/{label}", without_place(service)))
}

/// Returns everything that an item can name. The sites of a repeated place all go by the name of that place.
fn suggestions(scenario: &Scenario) -> Vec<Target> {
    let as_written = |site: &str| site_number(site, &scenario.place_counts).map_or(site, |(place, _)| place).to_owned();
    let with_place = |entry: &str| match entry.split_once('@') {
        Some((base, site)) => format!("{base}@{}", as_written(site)),
        None => entry.to_owned(),
    };
    let mut nameable = Vec::new();
    for (name, place) in &scenario.places {
        nameable.push(Target::Site(as_written(name)));
        nameable.extend(zones(name, place).into_iter().map(Target::Zone));
    }
    nameable.extend(scenario.links.keys().map(|name| Target::Link(without_place(name).into())));
    let sites = scenario.places.keys().take(SUGGESTED);
    for (position, from) in sites.clone().enumerate() {
        for to in sites.clone().skip(position + 1) {
            nameable.extend(targets(&format!("{from} to {to}"), scenario));
        }
    }
    for (name, service) in &scenario.services {
        let written = with_place(name);
        if service.members.is_empty() {
            let numbers = (1..=service.stated_count().min(SUGGESTED)).map(|number| number.to_string());
            let labels = numbers.chain(service.copies.keys().cloned());
            nameable.extend(labels.map(|label| Target::Instance(format!("{written}/{label}"))));
        }
        nameable.extend([without_place(name).to_owned(), written].map(Target::Service));
        let corruptions = service.corruptions.keys().cloned();
        nameable.extend(corruptions.map(|corruption| Target::Corruption { name: corruption, service: name.clone() }));
    }
    nameable.extend(scenario.bad_releases.keys().cloned().map(Target::Release));
    nameable.extend(scenario.incidents.keys().cloned().map(Target::Incident));
    nameable
}
