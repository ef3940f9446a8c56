//! Challenges an RTO that is met although some virtual machines of a service are left without a host.
//!
//! By default, a service works with any one of its instances. That suits a balanced pool, but not a number of machines
//! that each have their own job. A guest is *stranded* if it still has no host just before the repair.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use super::evidence::Evidence;
use super::unserved::end_of;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::search::refine::exceeds;
use hadr_results::objective::note::GuestsWithoutHost;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::remark::Remark;
use hadr_results::objective::reply::Reply;
use hadr_sim::engine::TICK;
use hadr_sim::inspect::obstacles::stranded_guests;
use hadr_sim::system::{Component, Service, System};
use std::collections::{BTreeMap, BTreeSet};

/// The service may need all its instances.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Together(examine) };

/// Asks each pass about the first covered failure that strands such a guest for longer than the limit. Each failure is
/// simulated at most once.
fn examine(passes: &mut [Pass], inputs: &ChallengeInputs) {
    let evidence = inputs.evidence;
    let system = evidence.system();
    if system.hosting.hosts.is_empty() {
        return;
    }
    let mut stranded_by_failure: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
    for pass in passes {
        let objective = pass.objective;
        let mut services = Vec::from_iter(objective.dependencies(system).services());
        services.retain(|&service| may_need_all(service, evidence));
        if services.is_empty() {
            continue;
        }
        for (case, _) in evidence.covered_by(objective) {
            if !fails_hosts(case, system) || !exceeds(case.disruption.lasts, objective.limit()) {
                continue;
            }
            let stranded = stranded_by_failure.entry(&case.disruption.name).or_insert_with(|| {
                let state = case.state_before(end_of(case) - TICK, system);
                (0..).zip(&system.services).map(|(service, _)| stranded_guests(service, &state)).collect()
            });
            if let Some(&service) = services.iter().find(|&&service| stranded[service as usize] > 0) {
                pass.ask(question(service, stranded[service as usize], case, objective, evidence));
                break;
            }
        }
    }
}

fn question(
    service: Service,
    stranded: usize,
    case: &Case,
    objective: &CompiledObjective,
    evidence: &Evidence,
) -> OpenQuestion {
    let spec = evidence.system().service(service);
    let instances = spec.instances.iter().count();
    let name = &spec.name;
    let key = evidence.design.service_path(name, "min_available");
    let figure = objective.value_under_other_assumption(case.disruption.lasts, Some(case.disruption.label()));
    let otherwise = Otherwise { is_typical: true, ..figure };
    let question = OpenQuestion {
        topic: format!("whether {name} needs all its instances"),
        statement: format!("no host is left for {stranded} of {instances} instances of {name}"),
        before_figure: Some("; if it needs all, ".into()),
        is_default: true,
        ..OpenQuestion::new("stranded_guests", vec![name.clone()], key, Some(otherwise))
    };
    let replies = [Reply::otherwise("yes").value("all"), Reply::assumed("no").value("1")];
    question
        .asking(format!("Does {name} need all its instances? No host is left for {stranded} of {instances}."), replies)
}

/// Returns whether a service has several guests, and nothing shows that they stand in for each other.
fn may_need_all(service: Service, evidence: &Evidence) -> bool {
    let spec = evidence.system().service(service);
    let Some(stated) = evidence.study.scenario.services.get(&spec.name) else { return false };
    let is_pool = stated.failover.is_some()
        || stated.capacity_each.is_some()
        || stated.health_check_is_stated
        || stated.stateful == Some(false)
        || stated.placement.anti_affinity.is_some()
        || stated.is_on_each_host()
        || evidence.design.states(&format!("services.{}.min_available", spec.name));
    stated.runs_on.is_some() && spec.instances.iter().count() > 1 && !is_pool && !evidence.is_pod(stated)
}

/// Returns a note for a missed objective, on the covered failure that strands the most guests. `seen` has the names of
/// the failures that earlier objectives cover, so that none is simulated or reported twice.
pub(super) fn note(objective: &CompiledObjective, evidence: &Evidence, seen: &mut BTreeSet<String>) -> Option<Remark> {
    let system = evidence.system();
    if system.hosting.hosts.is_empty() || objective.limits_data_loss() || objective.limits_loss_frequency() {
        return None;
    }
    let mut most_stranded = 0;
    let mut note = None;
    for (case, _) in evidence.covered_by(objective) {
        if !fails_hosts(case, system) {
            continue;
        }
        let is_new = seen.insert(case.disruption.name.clone());
        if !is_new {
            continue;
        }
        let state = case.state_before(end_of(case) - TICK, system);
        let mut guests = Vec::new();
        for (service, spec) in (0..).zip(&system.services) {
            let stranded = stranded_guests(service, &state);
            // If a service has some instances but too few, the reason of the missed RTO says so already.
            let instances = spec.instances.iter().count();
            let has_too_few = stranded < instances && instances - stranded < spec.min_available as usize;
            if stranded > 0 && !has_too_few {
                guests.push((spec.name.clone(), stranded, instances));
            }
        }
        let count: usize = guests.iter().map(|(_, stranded, _)| stranded).sum();
        if count > most_stranded {
            most_stranded = count;
            note = Some(GuestsWithoutHost { when: case.disruption.label(), guests }.remark());
        }
    }
    note
}

fn fails_hosts(case: &Case, system: &System) -> bool {
    case.failures(system).any(|(_, component)| match component {
        Component::Place(_) => true,
        Component::Instance(instance) => system.hosting.hosts.contains_key(&system.service_of(instance)),
        Component::Maintenance(_) | Component::Link(_) | Component::Release(_) => false,
    })
}
