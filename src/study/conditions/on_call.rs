//! Notes a verdict that rests on the built-in `on-call`, although the file declares its own people.

use super::{Aim, Goal};
use crate::record::baseline::Affected;
use crate::record::critical_path::Dependencies;
use crate::record::{Key, Outcome};
use hadr_results::objective::note::Note;
use hadr_scenario::model::ON_CALL;
use hadr_scenario::query::promotion::{is_promotable, omits_on_call};
use hadr_scenario::{Scenario, without_place};
use hadr_sim::system::dependencies::TriggerSubject;
use hadr_sim::system::{Runbook, System, When};
use std::collections::BTreeSet;

impl Goal<'_> {
    /// For an RTO: the work of `on-call` during the interruptions that it covers. `number` is the objective's index.
    pub(crate) fn on_call_in_failures(
        &self,
        number: u32,
        outcomes: &[Outcome],
        scenario: &Scenario,
        system: &System,
    ) -> Option<Note> {
        let Aim::Rto(rto) = self.objective else { return None };
        let undeclared = undeclared_runbooks(scenario, system);
        let mut used = BTreeSet::new();
        for outcome in outcomes.iter().filter(|outcome| outcome.expected.contains_key(&Key::objective(number))) {
            let record = &outcome.history;
            if !record.works.iter().any(|work| undeclared.contains(&work.runbook)) {
                continue;
            }
            for interruption in self.timed_interruptions(rto, record, system) {
                let needed = Dependencies::of(interruption.affected, system);
                for work in record.works.iter().filter(|work| undeclared.contains(&work.runbook)) {
                    let overlaps = work.decided <= interruption.end && interruption.start <= work.ended;
                    if overlaps && needed.are_changed_by(work.runbook, system) {
                        used.insert(work.runbook);
                    }
                }
            }
        }
        note(&used, scenario, system)
    }

    /// For an availability: the work that random failures can leave to `on-call`.
    pub(crate) fn on_call_in_year(&self, scenario: &Scenario, system: &System) -> Option<Note> {
        let mut undeclared = undeclared_runbooks(scenario, system);
        let damages_data = system.modes.iter().any(|mode| mode.destroys)
            || scenario.services.values().any(|service| !service.corruptions.is_empty());
        undeclared.retain(|&runbook| match system.runbook(runbook).when {
            When::Bad(service) => damages_data && scenario.services[&system.service(service).name].restore.is_some(),
            _ => true,
        });
        if undeclared.is_empty() {
            return None;
        }
        let mut used = BTreeSet::new();
        for group in (0..system.user_groups().len()).filter(|&group| self.measure_for(group, system).is_some()) {
            let needed = Dependencies::of(Affected::Users { group, full: true }, system);
            used.extend(undeclared.iter().filter(|&&runbook| needed.are_changed_by(runbook, system)));
        }
        note(&used, scenario, system)
    }
}

/// The runbooks with which `on-call` ends an outage. Empty if the file declares `on-call`, or no people at all.
fn undeclared_runbooks(scenario: &Scenario, system: &System) -> BTreeSet<Runbook> {
    let mut all = BTreeSet::new();
    if omits_on_call(scenario) {
        for (runbook, spec) in (0..).zip(&system.runbooks) {
            if system.person(spec.by).name == ON_CALL && !matches!(spec.when, When::Back(_) | When::Apart(_)) {
                all.insert(runbook);
            }
        }
    }
    all
}

fn note(runbooks: &BTreeSet<Runbook>, scenario: &Scenario, system: &System) -> Option<Note> {
    let key = operator_key(*runbooks.first()?, scenario, system)?;
    let mut services: Vec<String> = Vec::new();
    for &runbook in runbooks {
        let name = without_place(subject(runbook, system));
        if !services.iter().any(|known| known == name) {
            services.push(name.to_owned());
        }
    }
    Some(Note::BuiltInOperator { services, key })
}

fn subject(runbook: Runbook, system: &System) -> &str {
    match system.runbook(runbook).when.subject(system) {
        TriggerSubject::Service(service) => &system.service(service).name,
        TriggerSubject::Users(group) => &system.user_group(group).name,
    }
}

/// The key that gives a runbook to another person.
fn operator_key(runbook: Runbook, scenario: &Scenario, system: &System) -> Option<String> {
    let name = subject(runbook, system);
    let entry = without_place(name);
    Some(match system.runbook(runbook).when {
        When::Lost(_) | When::Back(_) => format!("runbooks.{}.by", system.runbook_subject(runbook)?.name),
        When::Misled(_) => format!("users.{entry}.via.dns.decided_by"),
        When::Bad(_) => format!("services.{entry}.restore.decided_by"),
        When::Leaderless(_, true) => {
            let (copy, _) = scenario.copies(name).find(|(_, copy)| is_promotable(copy))?;
            format!("services.{entry}.copies.{copy}.promoted_by")
        }
        When::Leaderless(_, false) | When::Apart(_) => {
            let failover = scenario.services[name].failover.as_ref()?;
            // `decided_by` would make an automatic failover manual.
            let key = if failover.is_manual() || failover.decided_by.is_some() { "decided_by" } else { "forced_by" };
            format!("services.{entry}.failover.{key}")
        }
    })
}
