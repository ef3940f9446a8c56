//! What a scenario states and no trial measures, as far as views need it to speak in the words of its author.

use super::earlier;
use crate::objective::condition::guess_reason;
use crate::{Held, Metric, Report, Verdict};
use hadr_scenario::{Design, without_place};
use serde::{Deserialize, Serialize};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Declared {
    /// By the key of the place.
    pub site_titles: BTreeMap<String, String>,
    /// By service.
    pub tiers: BTreeMap<String, u32>,
    /// By untested RTO or RPO: the services that it names. A tested one has a figure for each.
    pub untested: BTreeMap<String, Vec<String>>,
    pub guesses: Vec<Guess>,
    /// The services whose failover has replication.
    pub replicated: Vec<String>,
}

impl Report {
    /// Empty in a result from before 0.9.
    #[doc(hidden)]
    pub fn replicated_services(&self) -> &[String] {
        self.extension().declared.as_ref().map_or(&[], |declared| &declared.replicated)
    }
}

/// A value that is listed under `guessed`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Guess {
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
    pub fn new(design: &Design, objectives: &[Verdict]) -> Self {
        let scenario = &design.scenario;
        let mut declared = Self::default();
        for (name, service) in &scenario.services {
            declared.tiers.extend(service.tier.map(|tier| (name.clone(), tier)));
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
                ..Guess::default()
            });
        }
        declared
    }

    /// A result from before 0.9 has none, but shows most of it elsewhere.
    pub fn of(report: &Report) -> Cow<'_, Self> {
        if let Some(declared) = &report.extension().declared {
            return Cow::Borrowed(declared);
        }
        let mut declared = Self::default();
        for recovery in report.schedules().iter().flat_map(|schedule| &schedule.services) {
            declared.tiers.extend(recovery.tier.map(|tier| (recovery.service.clone(), tier)));
        }
        let mut guessed_keys = BTreeSet::new();
        for objective in &report.objectives {
            let conditions = report.conditions(objective).unwrap_or_default();
            guessed_keys.extend(conditions.iter().filter(|one| one.is_guess()).map(|one| &one.key));
            if is_untested_target(objective)
                && let Some(service) = earlier::untested_service(report, objective)
            {
                declared.untested.insert(objective.name.clone(), vec![service.into()]);
            }
        }
        for assumption in &report.assumed {
            let reason = guess_reason(assumption).map(String::from);
            if reason.is_none() || guessed_keys.contains(&assumption.path) {
                let (path, value) = (assumption.path.clone(), assumption.value.clone());
                declared.guesses.push(Guess { key: path.clone(), path, value, reason, ..Guess::default() });
            }
        }
        Cow::Owned(declared)
    }
}

fn is_untested_target(objective: &Verdict) -> bool {
    let is_target = matches!(objective.metric, Metric::TimeToRecover | Metric::DataLost) && !objective.is_annual();
    is_target && objective.verdict == Held::Untested
}

/// Named as in the figures of a tested objective: a list has each pool of an `in_each`, and a single name stays.
fn named_services(design: &Design, objective: &str) -> Vec<String> {
    let scenario = &design.scenario;
    let subjects = scenario.subjects_of(objective);
    let is_named = |name: &&String| subjects.contains(&name.as_str()) || subjects.contains(&without_place(name));
    let services: Vec<String> = scenario.services.keys().filter(is_named).cloned().collect();
    match subjects[..] {
        [only] if scenario.users.contains_key(only) => Vec::new(),
        [only] if !services.is_empty() => vec![only.into()],
        _ => services,
    }
}
