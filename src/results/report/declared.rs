//! Copies into a report the facts that a scenario states and no trial measures, such as titles, tiers and guesses.
//!
//! Views need these to use the words of the scenario's author. Most concern a *list*: a scenario that was imported from
//! a table of applications. The import records a *doubt* for each cell that it may have misread, and marks each value
//! that it had to make up as a *guess*.

use crate::objective::guess::guess_reason;
use crate::objective::note::MarkedUntested;
use crate::{Held, Metric, Report, Verdict};
use hadr_core::phrase::one_line;
use hadr_core::spelling::folded;
use hadr_scenario::model::{Doubted, LastTest};
use hadr_scenario::query::find::matching_services;
use hadr_scenario::{Design, Scenario, without_place};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The facts that a scenario states about its services and sites: titles, tiers, details, guesses and doubts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Declared {
    /// The applications of a list: its services other than hosts, and other than dependencies that have no row in the
    /// table. It is empty for any other scenario.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub applications: Vec<String>,
    /// The title of each place, by its key.
    pub site_titles: BTreeMap<String, String>,
    /// The recovery tier of each service.
    pub tiers: BTreeMap<String, u32>,
    /// The title of each service that has one.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub titles: BTreeMap<String, String>,
    /// The names that contain the name of a service with a title, such as `HR-Payroll Archive`. They must not be
    /// changed when `HR-Payroll` is shown as `HR/Payroll`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub longer_names: BTreeSet<String>,
    /// The details of each service, such as its owner and its last test.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, BTreeMap<String, String>>,
    /// The services that each untested RTO or RPO names. A tested objective has a figure for each service instead.
    pub untested: BTreeMap<String, Vec<String>>,
    pub guesses: Vec<Guess>,
    /// The services whose failover has replication.
    pub replicated: Vec<String>,
    /// The services that have periodic maintenance. A round that harms nobody appears nowhere else in a report.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub maintained: BTreeSet<String>,
    /// Whether every failure rate of a server or a service is a default or a guess. Results from before 0.11 do not
    /// say.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub states_no_rates: bool,
    /// The storage that holds the data of each service.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub stored_on: BTreeMap<String, String>,
    /// The services that each doubt about a list concerns, by the text of the doubt.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubts: BTreeMap<String, Vec<String>>,
    /// For each doubt, the kinds of result that it may change. A miss of such a kind is not certain.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubted: BTreeMap<String, Vec<Doubted>>,
    /// The argument of `--value` that confirms each doubt.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubted_values: BTreeMap<String, String>,
    /// What an import has not read, by its kind.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub unread: BTreeMap<String, Vec<String>>,
    /// The services that have each text under `unmodeled`, without their places.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub unmodeled: BTreeMap<String, BTreeSet<String>>,
}

impl Report {
    /// Returns the services whose failover has replication. A result from before 0.9 has none.
    #[doc(hidden)]
    pub fn replicated_services(&self) -> &[String] {
        self.declared.as_ref().map_or(&[], |declared| &declared.replicated)
    }

    /// Returns the limit of an objective, or `None` if the limit is only a placeholder.
    ///
    /// An import writes 0 for a limit that it could not read, and marks the objective as untested. A limit that really
    /// is 0 is also recorded among the details of the service.
    #[doc(hidden)]
    pub fn stated_limit(&self, objective: &Verdict) -> Option<f64> {
        // `objective` may be the copy in a scorecard, which has no notes, so look up the original.
        let is_marked_untested = self.objective(&objective.name).unwrap_or(objective).has_note::<MarkedUntested>();
        let key = key_of_stated_zero(objective);
        let states_zero = |declared: &Declared| {
            let services = declared.untested.get(&objective.name).into_iter().flatten();
            services.filter_map(|service| declared.details.get(service)).any(|details| details.contains_key(key))
        };
        let is_placeholder =
            is_marked_untested && objective.limit == 0.0 && !self.declared.as_ref().is_some_and(states_zero);
        if is_placeholder { None } else { Some(objective.limit) }
    }
}

/// A value that is listed under `guessed`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Guess {
    pub path: String,
    /// The path that states the value. It differs from [`Self::path`] for an entry that is `like` another.
    pub key: String,
    pub value: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The paths that take the value, if it is a default under `assume`.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub takers: Vec<String>,
    /// The known value that this one replaces, if any. The new value is then a requirement rather than a guess.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub was: Option<String>,
}

impl Declared {
    /// Returns the titles of the places and services of a scenario, and nothing else.
    pub(super) fn only_titles(scenario: &Scenario) -> Self {
        let mut declared = Self { longer_names: longer_names(scenario), ..Self::default() };
        for (name, place) in &scenario.places {
            declared.site_titles.extend(place.title.as_ref().map(|title| (name.clone(), one_line(title))));
        }
        for (name, service) in scenario.shown_services() {
            declared.titles.extend(service.title.as_ref().map(|title| (name.clone(), one_line(title))));
        }
        declared
    }

    /// Collects what a design states. `objectives` are its verdicts, which tell the untested targets.
    pub(crate) fn new(design: &Design, objectives: &[Verdict]) -> Self {
        let scenario = &design.scenario;
        let mut declared = Self { unread: scenario.unread.clone(), ..Self::only_titles(scenario) };
        declared.add_doubts(scenario);
        declared.add_services(scenario);
        for maintenance in scenario.maintenance.values().filter(|maintenance| maintenance.every.is_some()) {
            declared.maintained.extend(matching_services(scenario, &maintenance.of).into_iter().map(String::from));
        }
        for objective in objectives.iter().filter(|objective| is_untested_target(objective)) {
            let services = named_services(design, &objective.name);
            if !services.is_empty() {
                declared.untested.insert(objective.name.clone(), services);
            }
        }
        for guess in design.guessed() {
            declared.guesses.push(Guess {
                path: guess.path.clone(),
                key: design.locate(&guess.path).path,
                value: guess.value.clone(),
                reason: guess_reason(guess).map(String::from),
                takers: design.takers(&guess.path).to_vec(),
                was: design.former_value(&guess.path).map(String::from),
            });
        }
        declared.states_no_rates =
            if scenario.is_list() { scenario.is_list_without_rates() } else { !declared.states_any_rate(design) };
        declared
    }

    fn add_doubts(&mut self, scenario: &Scenario) {
        for (text, doubt) in &scenario.doubts {
            self.doubts.insert(text.clone(), doubt.of.iter().map(|service| service.0.clone()).collect());
            if !doubt.about.is_empty() {
                self.doubted.insert(text.clone(), doubt.about.clone());
            }
            if let Some(value) = &doubt.value {
                self.doubted_values.insert(text.clone(), value.clone());
            }
        }
    }

    fn add_services(&mut self, scenario: &Scenario) {
        for (name, service) in scenario.shown_services() {
            // A dependency without a row is imported with an `sla` and without details.
            let is_unlisted_provider = service.sla.is_some() && service.details.is_empty();
            let is_host_pool = service.reschedule.is_some();
            if scenario.is_list() && !is_host_pool && !is_unlisted_provider {
                self.applications.push(name.clone());
            }
            if let Some(tier) = service.tier {
                self.tiers.insert(name.clone(), tier);
            }
            if let Some(storage) = scenario.storage_of(name) {
                self.stored_on.insert(name.clone(), storage.into());
            }
            for text in &service.unmodeled {
                self.unmodeled.entry(text.clone()).or_default().insert(without_place(name).into());
            }
            if !service.details.is_empty() {
                self.details.insert(name.clone(), service.details.clone());
            }
            for (key, value) in service.last_test.iter().flat_map(LastTest::details) {
                self.details.entry(name.clone()).or_default().insert(key.into(), value);
            }
            if service.failover.as_ref().is_some_and(|failover| failover.replication.is_some()) {
                self.replicated.push(name.clone());
            }
        }
    }

    /// Whether a design states a failure rate for its servers in general, or for any service.
    fn states_any_rate(&self, design: &Design) -> bool {
        let mut entries = design.scenario.services.keys().map(|name| format!("services.{}.", without_place(name)));
        self.states_rate("assume.server.", design) || entries.any(|entry| self.states_rate(&entry, design))
    }

    /// Whether a design states a failure rate under the path `prefix`, and does not mark it as guessed.
    fn states_rate(&self, prefix: &str, design: &Design) -> bool {
        let is_rate = |guess: &Guess| guess.path.ends_with(".mtbf") || guess.path.ends_with(".sla");
        let is_guessed = self.guesses.iter().any(|guess| guess.path.starts_with(prefix) && is_rate(guess));
        !is_guessed && ["mtbf", "sla", "failures", "outages"].iter().any(|key| design.states(&format!("{prefix}{key}")))
    }
}

/// Whether a name is just its title with `-` in place of `/` and `@`, which names cannot contain. Any other title is a
/// description, which only the table of applications and its questions show.
pub(super) fn is_respelled(name: &str, title: &str) -> bool {
    title.contains(['/', '@']) && folded(&title.replace(['/', '@'], "-")) == folded(name)
}

/// Returns the other names and titles that contain a respelled name, such as `HR-Payroll Archive` beside `HR/Payroll`.
fn longer_names(scenario: &Scenario) -> BTreeSet<String> {
    let mut names = Vec::from_iter(scenario.shown_services().map(|(name, _)| without_place(name)));
    names.extend(scenario.service_titles().map(|(_, title)| title));
    names.extend(scenario.people.keys().chain(scenario.incidents.keys()).map(String::as_str));
    names.extend(scenario.site_titles().map(|(_, title)| title));
    let mut longer = BTreeSet::new();
    for (name, _) in scenario.service_titles().filter(|(name, title)| is_respelled(name, title)) {
        longer.extend(
            names.iter().filter(|other| **other != name && other.contains(name)).map(|other| other.to_string()),
        );
    }
    longer
}

/// Returns the key, among the `details` of a service, which says that the limit 0 of this untested objective is real
/// and not a placeholder.
pub(super) fn key_of_stated_zero(objective: &Verdict) -> &'static str {
    if objective.metric == Metric::DataLost { "stated_rpo" } else { "stated_rto" }
}

/// Whether an objective is an RTO or an RPO that was not tested.
pub(super) fn is_untested_target(objective: &Verdict) -> bool {
    let is_target = matches!(objective.metric, Metric::TimeToRecover | Metric::DataLost) && !objective.is_annual();
    is_target && objective.verdict == Held::Untested
}

/// Returns the services that an objective names, as its figures would name them if it were tested.
///
/// If the objective has several subjects, a service with `in_each` is listed once for each place. A single subject
/// keeps its name as written.
fn named_services(design: &Design, objective: &str) -> Vec<String> {
    let scenario = &design.scenario;
    let subjects = scenario.objectives[objective].subjects();
    let is_named = |name: &&String| subjects.contains(&name.as_str()) || subjects.contains(&without_place(name));
    let services: Vec<String> = scenario.services.keys().filter(is_named).cloned().collect();
    match subjects[..] {
        [only] if scenario.users.contains_key(only) => Vec::new(),
        [only] if !services.is_empty() => vec![only.into()],
        _ => services,
    }
}
