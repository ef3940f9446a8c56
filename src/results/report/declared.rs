//! What a scenario states and no trial measures, as far as views need it to speak in the words of its author.

use crate::objective::guess::guess_reason;
use crate::objective::note::MarkedUntested;
use crate::{Held, Metric, Report, Verdict};
use hadr_core::phrase::one_line;
use hadr_core::spelling::folded;
use hadr_scenario::model::{Doubted, LastTest};
use hadr_scenario::{Design, Scenario, without_place};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Declared {
    /// The services of a list, other than hosts and dependencies without a row. Empty for any other scenario.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub applications: Vec<String>,
    /// By the key of the place.
    pub site_titles: BTreeMap<String, String>,
    /// By service.
    pub tiers: BTreeMap<String, u32>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub titles: BTreeMap<String, String>,
    /// The names that only resemble a service with a title, and so keep their hyphens.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub longer_names: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, BTreeMap<String, String>>,
    /// By untested RTO or RPO: the services that it names. A tested one has a figure for each.
    pub untested: BTreeMap<String, Vec<String>>,
    pub guesses: Vec<Guess>,
    /// The services whose failover has replication.
    pub replicated: Vec<String>,
    /// Whether every failure rate of a server or a service is a default or a guess. Unknown before 0.11.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub states_no_rates: bool,
    /// By service: the storage that holds its data.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub stored_on: BTreeMap<String, String>,
    /// By the text of each doubt about a list: its services.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubts: BTreeMap<String, Vec<String>>,
    /// By the text of a doubt: what it may change, so that a miss of it is not certain.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubted: BTreeMap<String, Vec<Doubted>>,
    /// By the text of a doubt: the argument of `--value` that confirms it.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub doubted_values: BTreeMap<String, String>,
    /// What an import has not read, by its kind.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub unread: BTreeMap<String, Vec<String>>,
}

impl Report {
    /// Empty in a result from before 0.9.
    #[doc(hidden)]
    pub fn replicated_services(&self) -> &[String] {
        self.declared.as_ref().map_or(&[], |declared| &declared.replicated)
    }

    /// None for the 0 that an import writes for an open question. A true 0 is also among the `details`.
    #[doc(hidden)]
    pub fn stated_limit(&self, objective: &Verdict) -> Option<f64> {
        // The copy in a scorecard has no notes.
        let is_marked = self.objective(&objective.name).unwrap_or(objective).has_note::<MarkedUntested>();
        let key = stated_zero(objective);
        let is_stated = |declared: &Declared| {
            let services = declared.untested.get(&objective.name).into_iter().flatten();
            services.filter_map(|service| declared.details.get(service)).any(|details| details.contains_key(key))
        };
        let is_placeholder = is_marked && objective.limit == 0.0 && !self.declared.as_ref().is_some_and(is_stated);
        (!is_placeholder).then_some(objective.limit)
    }
}

/// A value that is listed under `guessed`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Guess {
    pub path: String,
    /// The path that states the value. It differs for an entry that is `like` another.
    pub key: String,
    pub value: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// Of a default under `assume`: the paths that take it.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub takers: Vec<String>,
    /// The value that it replaces, which makes it a requirement.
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

    pub(crate) fn new(design: &Design, objectives: &[Verdict]) -> Self {
        let scenario = &design.scenario;
        let mut declared = Self { unread: scenario.unread.clone(), ..Self::only_titles(scenario) };
        for (text, doubt) in &scenario.doubts {
            declared.doubts.insert(text.clone(), doubt.of.iter().map(|service| service.0.clone()).collect());
            if !doubt.about.is_empty() {
                declared.doubted.insert(text.clone(), doubt.about.clone());
            }
            declared.doubted_values.extend(doubt.value.clone().map(|value| (text.clone(), value)));
        }
        for (name, service) in scenario.shown_services() {
            let is_bare_provider = service.sla.is_some() && service.details.is_empty();
            if scenario.is_list() && service.reschedule.is_none() && !is_bare_provider {
                declared.applications.push(name.clone());
            }
            declared.tiers.extend(service.tier.map(|tier| (name.clone(), tier)));
            declared.stored_on.extend(scenario.storage_of(name).map(|storage| (name.clone(), storage.into())));
            if !service.details.is_empty() {
                declared.details.insert(name.clone(), service.details.clone());
            }
            for (key, value) in service.last_test.iter().flat_map(LastTest::details) {
                declared.details.entry(name.clone()).or_default().insert(key.into(), value);
            }
            if service.failover.as_ref().is_some_and(|failover| failover.replication.is_some()) {
                declared.replicated.push(name.clone());
            }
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
        if scenario.is_list() {
            declared.states_no_rates = scenario.is_list_without_rates();
            return declared;
        }
        let states_rate = |entry: &str| {
            let is_rate = |guess: &Guess| guess.path.ends_with(".mtbf") || guess.path.ends_with(".sla");
            let is_guessed = declared.guesses.iter().any(|guess| guess.path.starts_with(entry) && is_rate(guess));
            !is_guessed
                && ["mtbf", "sla", "failures", "outages"].iter().any(|key| design.states(&format!("{entry}{key}")))
        };
        let mut services = scenario.services.keys().map(|name| format!("services.{}.", without_place(name)));
        declared.states_no_rates = !states_rate("assume.server.") && !services.any(|entry| states_rate(&entry));
        declared
    }
}

/// Whether the name is the title with `-` for `/` and `@`.
/// Any other title is a description, which only the table of applications and its questions show.
pub(super) fn is_respelled(name: &str, title: &str) -> bool {
    title.contains(['/', '@']) && folded(&title.replace(['/', '@'], "-")) == folded(name)
}

/// The other names and titles of which such a name is a part: `HR-Payroll Archive` beside `HR/Payroll`.
fn longer_names(scenario: &Scenario) -> BTreeSet<String> {
    let mut all = Vec::from_iter(scenario.shown_services().map(|(name, _)| without_place(name)));
    all.extend(scenario.service_titles().map(|(_, title)| title));
    all.extend(scenario.people.keys().chain(scenario.incidents.keys()).map(String::as_str));
    all.extend(scenario.site_titles().map(|(_, title)| title));
    let mut longer = BTreeSet::new();
    for (name, _) in scenario.service_titles().filter(|(name, title)| is_respelled(name, title)) {
        longer
            .extend(all.iter().filter(|other| **other != name && other.contains(name)).map(|other| other.to_string()));
    }
    longer
}

/// The key among the `details` of a service which says that its untested limit of 0 is a true one.
pub(super) fn stated_zero(objective: &Verdict) -> &'static str {
    if objective.metric == Metric::DataLost { "stated_rpo" } else { "stated_rto" }
}

pub(super) fn is_untested_target(objective: &Verdict) -> bool {
    let is_target = matches!(objective.metric, Metric::TimeToRecover | Metric::DataLost) && !objective.is_annual();
    is_target && objective.verdict == Held::Untested
}

/// Named as in the figures of a tested objective: a list has each pool of an `in_each`, and a single name stays.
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
