//! Questions an objective that is met (a *pass*) while a scheduler starts guests at the same time as their
//! dependencies. A recovery plan would start them in order, which takes longer.

use super::challenge::{Challenge, Pass, Test};
use super::counterfactual;
use super::evidence::Evidence;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use hadr_core::event::EventKind;
use hadr_core::phrase::some_of;
use hadr_core::value::{Law, Span};
use hadr_record::TrialRecord;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_sim::system::{Service, System};
use std::collections::{BTreeMap, BTreeSet};

/// A guest may have to start after its dependencies.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_outages() && !objective.accepts(Accepted::OverlappingStarts),
    test: Test::Each(examine),
};

/// For each guest that restarts at the same time as a dependency, the seconds until it would be up if it started after
/// its dependencies.
type DelayedStarts = BTreeMap<Service, f64>;

/// The failures that delay the same guests by the same times, and can therefore share one changed design.
struct EqualDelays<'a> {
    delayed: DelayedStarts,
    failures: Vec<(&'a Case, &'a TrialRecord)>,
}

/// The figure with which a failure would miss an objective if its guests started in order.
struct OrderedMiss {
    otherwise: Otherwise,
    delayed: DelayedStarts,
}

/// Simulates the covered failures again with the guests starting in order. If the objective is then missed, it adds an
/// open question to the pass.
fn examine(pass: &mut Pass, evidence: &Evidence) {
    let Pass { number: objective_index, objective, .. } = *pass;
    let system = evidence.system();
    let timed = timed_services(objective, evidence);
    let mut groups: Vec<EqualDelays> = Vec::new();
    for (case, record) in evidence.covered_by(objective) {
        let delayed = delayed_starts(&timed, record, system);
        if let Some(group) = groups.iter_mut().find(|group| group.delayed == delayed) {
            group.failures.push((case, record));
        } else if !delayed.is_empty() {
            groups.push(EqualDelays { delayed, failures: vec![(case, record)] });
        }
    }
    let mut worst: Option<OrderedMiss> = None;
    let mut total_rise = 0.0;
    for EqualDelays { delayed, failures } in groups {
        let mut in_order = evidence.study.scenario.clone();
        for (&guest, &seconds) in &delayed {
            let service = in_order.services.get_mut(&system.service(guest).name).expect("the system has its services");
            service.start = Some(Law::Fixed(Span(seconds)));
        }
        let mut consequences = counterfactual::of_design(evidence, &in_order, &failures, &[objective_index]);
        let Some(otherwise) = consequences.figures.remove(&objective_index) else { continue };
        total_rise += otherwise.value;
        if worst.as_ref().is_none_or(|worst| otherwise.value > worst.otherwise.value) {
            worst = Some(OrderedMiss { otherwise, delayed });
        }
    }
    let Some(OrderedMiss { mut otherwise, delayed }) = worst else { return };
    // For an availability, the figure of each group is what it adds to the estimate.
    if objective.is_annual() {
        otherwise.value = total_rise;
    }
    let mut subjects: Vec<String> = delayed.keys().map(|&guest| system.service(guest).base.clone()).collect();
    subjects.dedup();
    let asked = format!("Can {} start while its dependencies do?", some_of(&subjects, NAMED));
    // The report joins `statement`, `before_figure` and the figure into a sentence. `advice` continues another one.
    let question = OpenQuestion {
        topic: format!("when {} can start", some_of(&subjects, NAMED_IN_TOPIC)),
        statement: format!("the start of {} is assumed to overlap that of its dependencies", some_of(&subjects, NAMED)),
        before_figure: Some("; if it must follow theirs, ".into()),
        accepted_as: Some(Accepted::OverlappingStarts),
        advice: ", after adding their time to its `start` if it must follow".into(),
        ..OpenQuestion::new("overlapping_starts", subjects, objective.key("accepts"), Some(otherwise))
    };
    let replies =
        [Reply::assumed("yes"), Reply::otherwise("no").advise("add their time to its `start`, and then answer yes")];
    pass.ask(question.asking(asked, replies));
}

/// Returns the services with a stated `start` that an objective needs, dependencies first.
fn timed_services(objective: &CompiledObjective, evidence: &Evidence) -> Vec<Service> {
    let system = evidence.system();
    if system.hosting.hosts.is_empty() {
        return Vec::new();
    }
    let needed: BTreeSet<Service> = objective.dependencies(system).services().collect();
    let is_timed = |service: &Service| {
        needed.contains(service) && evidence.study.scenario.services[&system.service(*service).name].start.is_some()
    };
    system.order.iter().copied().filter(is_timed).collect()
}

/// Finds the guests among the `timed` services that would be delayed in a trial if they started in order.
fn delayed_starts(timed: &[Service], record: &TrialRecord, system: &System) -> DelayedStarts {
    let mut delayed = DelayedStarts::new();
    if timed.len() < 2 {
        return delayed;
    }
    let starts = record.trace.log.iter().filter(|logged| matches!(logged.event.kind, EventKind::StartedOnHost { .. }));
    let started: BTreeSet<&String> = starts.map(|logged| &logged.event.subject.name).collect();
    let has_started = |instance| started.contains(&&system.instance_subject(instance).name);

    // The seconds until each restarted service would be up.
    let mut up_after: BTreeMap<Service, f64> = BTreeMap::new();
    for &service in timed {
        let spec = system.service(service);
        // If any instance has kept running, the callers of the service have nothing to wait for.
        if !spec.instances.iter().all(has_started) {
            continue;
        }
        // The seconds until the last restarted dependency is up, or `None` if no dependency restarts.
        let mut wait: Option<f64> = None;
        for placement in spec.placements.iter() {
            for dependency in &system.placement(placement).dependencies {
                for &seconds in dependency.options.iter().filter_map(|option| up_after.get(option)) {
                    wait = Some(wait.map_or(seconds, |longest| longest.max(seconds)));
                }
            }
        }
        let seconds = wait.unwrap_or(0.0) + system.start_of(spec.instances.start).mean();
        up_after.insert(service, seconds);
        if wait.is_some() {
            delayed.insert(service, seconds);
        }
    }
    delayed
}
