//! The passes that a known limit of the model or of an import may decide. Their `accepts` settles these.

use super::evidence::{Evidence, promotions};
use crate::failures::case::Case;
use crate::goal::Goal;
use hadr_core::lists::UniqueList;
use hadr_core::phrase::some_of;
use hadr_core::sorted::SortedMap;
use hadr_record::TrialRecord;
use hadr_record::dependencies::Dependencies;
use hadr_results::Kind;
use hadr_results::objective::condition::{ConditionKind, VerdictCondition};
use hadr_results::objective::note::Note;
use hadr_scenario::model::{Enough, Replication};
use hadr_sim::Injection;
use hadr_sim::engine::TICK;
use hadr_sim::system::{Command, Component, Service, System, Who};

/// How long routers may take to find another route, in seconds: the common default of BGP's hold time.
const CONVERGENCE: f64 = 180.0;

/// The open question of a note on a limit of the model. The note remains once that is accepted.
pub(super) fn question(note: &Note, goal: &Goal) -> Option<VerdictCondition> {
    let kind = ConditionKind::ModelLimit { message: note.model_limit()? };
    Some(VerdictCondition::new(kind, Vec::new(), goal.key("accepts"), None))
}

/// One open question for each text under `unmodeled` of the services that an objective involves.
pub(super) fn unmodeled(goal: &Goal, evidence: &Evidence) -> Vec<VerdictCondition> {
    let system = evidence.system();
    let mut by_text: SortedMap<&str, Vec<String>> = SortedMap::new();
    for service in goal.dependencies(system).services().map(|service| system.service(service)) {
        for text in evidence.study.scenario.services.get(&service.name).into_iter().flat_map(|spec| &spec.unmodeled) {
            by_text.entry(text).or_default().push_new(service.base.clone());
        }
    }
    let mut questions = Vec::new();
    for (text, subjects) in by_text {
        let message = format!("the model of {} is incomplete ({text})", some_of(&subjects, 3));
        let key = evidence.design.service_path(&subjects[0], "unmodeled");
        questions.push(VerdictCondition::new(ConditionKind::ModelLimit { message }, subjects, key, None));
    }
    questions
}

/// A standby that hangs is simulated as if it still acknowledged writes.
pub(super) fn hung_standby(goal: &Goal, evidence: &Evidence) -> Option<VerdictCondition> {
    if !goal.limits_recovery() && !goal.limits_downtime() {
        return None;
    }
    let system = evidence.system();
    let needed = goal.dependencies(system);
    for (case, _) in evidence.covered_by(goal) {
        let [(_, Injection::Command(Command::Fail(mode)))] = case.script[..] else { continue };
        let Component::Instance(instance) = system.failure_mode(mode).component else { continue };
        let service = system.service_of(instance);
        let is_hung_standby =
            system.mode_of(mode).gray == Some(1.0) && !case.disruption.classes.contains(&Kind::Leader);
        if is_hung_standby && needed.contain(service) && waits_for_any_standby(service, evidence) {
            let when = case.disruption.label();
            let message =
                format!("a synchronous standby that hangs ({when}) may stall every commit, which is not simulated");
            let subjects = vec![system.service(service).base.clone()];
            return Some(VerdictCondition::new(
                ConditionKind::ModelLimit { message },
                subjects,
                goal.key("accepts"),
                None,
            ));
        }
    }
    None
}

/// Whether the silence of one standby can hold up a write.
fn waits_for_any_standby(service: Service, evidence: &Evidence) -> bool {
    let spec = evidence.system().service(service);
    let stated = &evidence.study.scenario.services[&spec.name];
    let Some(Replication::Synchronous(rule)) =
        stated.failover.as_ref().and_then(|failover| failover.replication.as_ref())
    else {
        return false;
    };
    let standbys = spec.instances.len() as u32 - 1;
    match rule.wait_for {
        Enough::All => true,
        Enough::Majority => standbys < 2,
        Enough::Count(count) => standbys <= count || stated.traits.names_standbys,
    }
}

pub(super) fn notes(goal: &Goal, evidence: &Evidence) -> Vec<Note> {
    if !goal.limits_recovery() && !goal.limits_data_loss() {
        return Vec::new();
    }
    let system = evidence.system();
    let needed = goal.dependencies(system);
    let covered = evidence.covered_by(goal);
    let mut notes = Vec::new();
    if goal.limits_recovery() && goal.limit() < CONVERGENCE {
        let mut links = Vec::new();
        for name in covered.iter().flat_map(|(case, _)| bypassed_links(case, &needed, system)) {
            if evidence.study.scenario.links.contains_key(&name) && !links.contains(&name) {
                links.push(name);
            }
        }
        if !links.is_empty() {
            notes.push(Note::InstantRerouting { links });
        }
    }

    for service in needed.services().filter(|&service| system.replicates(service)) {
        let subject = &system.service(service).name;
        if let Some((case, _)) =
            covered.iter().find(|(case, record)| promotes_partial_copy(service, case, record, system))
        {
            notes.push(Note::UnfinishedResync { subject: subject.clone(), when: case.disruption.label() });
        }
    }
    notes
}

/// The names of the failed links between needed sites that still reach each other.
fn bypassed_links(case: &Case, needed: &Dependencies, system: &System) -> Vec<String> {
    let mut names = Vec::new();
    for (at, component) in case.failures(system) {
        let Component::Link(link) = component else { continue };
        let ends @ [from, to] = system.link(link).ends;
        let is_needed = ends.iter().all(|&site| needed.may_need(Component::Place(system.place_of(site)), system));
        if is_needed && case.state_before(at + TICK, system).health.can_reach(from, to) {
            names.push(system.link(link).name.clone());
        }
    }
    names
}

/// Whether a copy is promoted that was catching up out of order when the last failure before that came.
fn promotes_partial_copy(service: Service, case: &Case, record: &TrialRecord, system: &System) -> bool {
    if case.failures(system).all(|(at, _)| at == case.at) {
        return false;
    }
    promotions(service, record, system).any(|promotion| {
        let Some((failed_at, _)) = case.failures(system).filter(|(at, _)| *at <= promotion.at).last() else {
            return false;
        };
        let state = case.state_before(failed_at, system);
        system.partitions_of(service).any(|group| {
            state.serve.partition(group).inconsistent_copies(failed_at).iter().any(|node| {
                match system.node(group, node) {
                    Who::Instance(instance) => system.instance_subject(instance).name == promotion.event.subject.name,
                    _ => false,
                }
            })
        })
    })
}
