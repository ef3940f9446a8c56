//! Challenges a pass that rests on the built-in `on-call`, although the file declares its own people.
//!
//! A task that names no person goes to `on-call`, who responds at any hour. The author may have meant the task for one
//! of the declared people, who may be slower or have working hours.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use super::ignored::with_delay;
use crate::objective::CompiledObjective;
use hadr_core::phrase::some_of;
use hadr_record::dependencies::Dependencies;
use hadr_results::Verdict;
use hadr_results::figure::amount::time;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::ON_CALL;
use hadr_scenario::query::promotion::{is_promotable, omits_on_call};
use hadr_scenario::query::redirects;
use hadr_scenario::{Scenario, without_place};
use hadr_sim::system::dependencies::TriggerSubject;
use hadr_sim::system::{PersonSpec, Runbook, System, Trigger};
use std::collections::BTreeSet;

/// The slowest of the declared people may have to do the tasks of `on-call`.
pub(super) const CHALLENGE: Challenge = Challenge { concerns: |_| true, test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    pass.found.questions.extend(question(pass.objective, pass.verdict, evidence));
}

/// Returns the question on who does the tasks that the objective needs and that `on-call` gets by default, if a
/// declared person could reverse the pass.
fn question(objective: &CompiledObjective, verdict: &Verdict, evidence: &Evidence) -> Option<OpenQuestion> {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let undeclared = undeclared_runbooks(scenario, system);
    if undeclared.is_empty() {
        return None;
    }
    let mut runbooks = used_runbooks(objective, evidence);
    runbooks.retain(|runbook| undeclared.contains(runbook));
    // If the file names `on-call` for a task, the author has confirmed that choice.
    runbooks
        .retain(|&runbook| operator_key(runbook, scenario, system).is_some_and(|key| !evidence.design.states(&key)));
    let first = *runbooks.first()?;
    let mut services: Vec<String> = Vec::new();
    for runbook in runbooks {
        let name = without_place(subject(runbook, system));
        if !services.iter().any(|known| known == name) {
            services.push(name.to_owned());
        }
    }
    let person = system.person(system.runbook(first).by);
    let delay = response_time(person);
    let declared = Vec::from_iter(system.operations.people.iter().filter(|person| person.name != ON_CALL));
    // If no declared person has working hours, the question matters only if one of them is slow enough to miss the
    // limit.
    let mut otherwise = None;
    if declared.iter().all(|person| scenario.people[&person.name].hours.is_none()) {
        let excess = declared.iter().copied().map(response_time).fold(0.0, f64::max) - delay;
        if excess <= 0.0 {
            return None;
        }
        otherwise = Some(with_delay(excess, objective, verdict, evidence)?);
    }
    let key = operator_key(first, scenario, system)?;
    let names = some_of(&services, NAMED);
    let longest = declared.iter().copied().map(response_time).fold(0.0, f64::max);
    let mut replies = Vec::new();
    for &person in &declared {
        // Only the slowest person has a figure.
        let name = &person.name;
        let reply = if response_time(person) == longest { Reply::otherwise(name) } else { Reply::untried(name) };
        replies.push(reply.value(name));
    }
    replies.push(Reply::assumed(format!("anyone, within {}", time(delay))).value(ON_CALL));
    let question = OpenQuestion {
        topic: format!("who recovers {}", some_of(&services, NAMED_IN_TOPIC)),
        statement: format!("the built-in `on-call` recovers {names}, and begins after {} at any hour", time(delay)),
        before_figure: Some("; with your slowest person, ".into()),
        is_default: true,
        ..OpenQuestion::new("built_in_operator", services, key, otherwise).with("delay", delay)
    };
    Some(question.asking(format!("Who recovers {names}?"), replies))
}

/// Returns the mean time in which a person notices and decides, in seconds.
fn response_time(person: &PersonSpec) -> f64 {
    person.notice.mean() + person.decide.mean()
}

/// Returns the runbooks that run during the interruptions that an RTO covers. For an objective on downtime or delay, it
/// returns all runbooks that its subject can need.
pub(super) fn used_runbooks(objective: &CompiledObjective, evidence: &Evidence) -> BTreeSet<Runbook> {
    let system = evidence.system();
    let mut used = BTreeSet::new();
    if objective.limits_load() || objective.limits_data_loss() || objective.limits_loss_frequency() {
        return used;
    }
    let covered = evidence.covered_by(objective);
    if !objective.limits_recovery() {
        let needed = objective.dependencies(system);
        let damages_data = covered.iter().any(|(case, _)| case.damages_data(system));
        for (runbook, spec) in (0..).zip(&system.operations.runbooks) {
            let can_run = damages_data || !matches!(spec.when, Trigger::Corrupt(_));
            if can_run && needed.are_changed_by(runbook, system) {
                used.insert(runbook);
            }
        }
        return used;
    }
    for (_, record) in covered.into_iter().filter(|(_, record)| !record.operations.executed_runbooks.is_empty()) {
        for interruption in objective.covered_interruptions(record, system) {
            let needed = Dependencies::of(interruption.affected, system);
            for execution in &record.operations.executed_runbooks {
                let overlaps = execution.decided <= interruption.end && interruption.start <= execution.ended;
                if overlaps && needed.are_changed_by(execution.runbook, system) {
                    used.insert(execution.runbook);
                }
            }
        }
    }
    used
}

/// Returns the runbooks with which `on-call` ends an outage. The set is empty if the file declares `on-call`, or no
/// people at all.
fn undeclared_runbooks(scenario: &Scenario, system: &System) -> BTreeSet<Runbook> {
    let mut runbooks = BTreeSet::new();
    if omits_on_call(scenario) {
        for (runbook, spec) in (0..).zip(&system.operations.runbooks) {
            if system.person(spec.by).name == ON_CALL
                && !matches!(spec.when, Trigger::Recovered(_) | Trigger::Diverged(_))
            {
                runbooks.insert(runbook);
            }
        }
    }
    runbooks
}

/// Returns the name of the service or user group whose state triggers a runbook.
fn subject(runbook: Runbook, system: &System) -> &str {
    match system.runbook(runbook).when.subject(system) {
        TriggerSubject::Service(service) => &system.service(service).name,
        TriggerSubject::Users(group) => &system.user_group(group).name,
    }
}

/// Returns the path of the key with which the file can assign a runbook to a person.
fn operator_key(runbook: Runbook, scenario: &Scenario, system: &System) -> Option<String> {
    let name = subject(runbook, system);
    let entry = without_place(name);
    Some(match system.runbook(runbook).when {
        Trigger::Down(_) | Trigger::Recovered(_) => format!("runbooks.{}.by", system.runbook_subject(runbook)?.name),
        Trigger::Misrouted(_) => {
            match (redirects::decider(scenario, name), redirects::redirecting_runbook(scenario, name)) {
                (None, Some((sender, _))) => format!("runbooks.{sender}.by"),
                _ => format!("users.{entry}.via.dns.decided_by"),
            }
        }
        Trigger::Gray(_) => format!("services.{entry}.repair.by"),
        Trigger::Corrupt(_) => format!("services.{entry}.restore.decided_by"),
        Trigger::NoPrimary(_, true) => {
            let (copy, _) = scenario.copies(name).find(|(_, copy)| is_promotable(copy))?;
            format!("services.{entry}.copies.{copy}.promoted_by")
        }
        Trigger::NoPrimary(_, false) | Trigger::Diverged(_) => {
            let failover = scenario.services[name].failover.as_ref()?;
            // `decided_by` would make an automatic failover manual.
            let key = if failover.is_manual() || failover.decided_by.is_some() { "decided_by" } else { "forced_by" };
            format!("services.{entry}.failover.{key}")
        }
    })
}
