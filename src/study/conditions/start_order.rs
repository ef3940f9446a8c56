//! Guests that a scheduler starts at the same time as their dependencies. A recovery plan would start them in order.

use super::counterfactual;
use super::evidence::Evidence;
use crate::goal::Goal;
use hadr_core::event::EventKind;
use hadr_core::sorted::{SortedMap, SortedSet};
use hadr_core::value::{Law, Span};
use hadr_record::TrialRecord;
use hadr_results::objective::condition::{ConditionKind, VerdictCondition};
use hadr_results::objective::note::Note;
use hadr_results::objective::otherwise::Otherwise;
use hadr_sim::system::{Service, System};

/// By guest that restarts beside a dependency: the seconds until it would be up, if it started after those.
type Delayed = SortedMap<Service, f64>;

/// The guests that restart beside a dependency in a covered failure. `seen` has those that earlier objectives have named.
pub(super) fn note(goal: &Goal, evidence: &Evidence, seen: &mut SortedSet<String>) -> Option<Note> {
    let system = evidence.system();
    let timed = timed_services(goal, evidence);
    let mut services = Vec::new();
    for (_, record) in evidence.covered_by(goal) {
        for &guest in delayed(&timed, record, system).keys() {
            let name = &system.service(guest).base;
            if seen.insert(name.clone()) {
                services.push(name.clone());
            }
        }
    }
    (!services.is_empty()).then_some(Note::StartTogether { services })
}

/// For the RTO with this number, if starts in order would miss it.
pub(super) fn condition(number: usize, goal: &Goal, evidence: &Evidence) -> Option<VerdictCondition> {
    let system = evidence.system();
    let timed = timed_services(goal, evidence);
    let mut worst: Option<(Otherwise, Delayed)> = None;
    for failure in evidence.covered_by(goal) {
        let delayed = delayed(&timed, failure.1, system);
        if delayed.is_empty() {
            continue;
        }
        let mut in_order = evidence.study.scenario.clone();
        for (&guest, &seconds) in &delayed {
            let service = in_order.services.get_mut(&system.service(guest).name).expect("the system has its services");
            service.start = Some(Law::Fixed(Span(seconds)));
        }
        let figure = counterfactual::of_design(evidence, &in_order, &[failure], &[number]).figures.remove(&number);
        if let Some(figure) = figure
            && worst.as_ref().is_none_or(|(highest, _)| figure.value > highest.value)
        {
            worst = Some((figure, delayed));
        }
    }
    let (otherwise, delayed) = worst?;
    let mut subjects: Vec<String> = delayed.keys().map(|&guest| system.service(guest).base.clone()).collect();
    subjects.dedup();
    Some(VerdictCondition::new(ConditionKind::OverlappingStarts, subjects, goal.key("accepts"), Some(otherwise)))
}

/// The services with a stated `start` that an RTO needs, dependencies first. Empty for any other objective.
fn timed_services(goal: &Goal, evidence: &Evidence) -> Vec<Service> {
    let system = evidence.system();
    if !goal.limits_recovery() || system.hosts.is_empty() {
        return Vec::new();
    }
    let needed: SortedSet<Service> = goal.dependencies(system).services().collect();
    let is_timed = |service: &Service| {
        needed.contains(service) && evidence.study.scenario.services[&system.service(*service).name].start.is_some()
    };
    system.order.iter().copied().filter(is_timed).collect()
}

fn delayed(timed: &[Service], record: &TrialRecord, system: &System) -> Delayed {
    let mut delayed = Delayed::new();
    if timed.len() < 2 {
        return delayed;
    }
    let starts = record.log.iter().filter(|logged| matches!(logged.event.kind, EventKind::StartedOnHost { .. }));
    let started: SortedSet<&String> = starts.map(|logged| &logged.event.subject.name).collect();
    let has_started = |instance| started.contains(&&system.instance_subject(instance).name);

    // By restarted service: the seconds until it would be up.
    let mut up_after: SortedMap<Service, f64> = SortedMap::new();
    for &service in timed {
        let spec = system.service(service);
        // While one instance runs on, its callers have nothing to wait for.
        if !spec.instances.clone().all(has_started) {
            continue;
        }
        let needs = spec.placements.clone().flat_map(|placement| &system.placement(placement).dependencies);
        let waits = needs.flat_map(|need| &need.options).filter_map(|option| up_after.get(option).copied());
        let wait = waits.reduce(f64::max);
        let seconds = wait.unwrap_or(0.0) + system.start_of(spec.instances.start).mean();
        up_after.insert(service, seconds);
        if wait.is_some() {
            delayed.insert(service, seconds);
        }
    }
    delayed
}
