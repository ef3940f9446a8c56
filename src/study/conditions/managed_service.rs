//! Challenges a pass that assumes that a managed service survives every site, because the file does not say where it
//! runs.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use super::counterfactual;
use crate::objective::CompiledObjective;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_scenario::query::find::{OUTSIDE, placements};
use hadr_sim::system::{Component, Service, System};
use std::collections::BTreeMap;

/// A managed service may fail with a site.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| !objective.accepts(Accepted::ManagedService), test: Test::Together(examine) };

/// Lets each managed service that is outside all sites fail with one site at a time.
fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let evidence = inquiry.evidence;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    for (service, spec) in (0..).zip(&system.services) {
        // A service with `sla_of` only carries the SLA of other instances, and those have a site.
        let is_sla_carrier = spec.sla_of.is_some();
        if !spec.is_managed || is_sla_carrier || placements(scenario, &scenario.services[&spec.name]) != [OUTSIDE] {
            continue;
        }
        let concerned = passes.iter().filter(|pass| needs(pass.objective, service, system));
        let numbers = Vec::from_iter(concerned.map(|pass| pass.number));
        if numbers.is_empty() {
            continue;
        }

        let mut worst: BTreeMap<usize, Otherwise> = BTreeMap::new();
        for (case, record) in evidence.failures() {
            let joint = case.with_failure_in_sites(Component::Instance(spec.instances.start), system);
            // Nothing was added to the script if the case fails no site.
            if joint.script.len() == case.script.len() {
                continue;
            }
            for (number, otherwise) in counterfactual::of_failures(evidence, &[(&joint, record)], &numbers).figures {
                if worst.get(&number).is_none_or(|known| otherwise.value > known.value) {
                    worst.insert(number, otherwise);
                }
            }
        }
        for pass in passes.iter_mut() {
            if let Some(otherwise) = worst.remove(&pass.number) {
                pass.ask(question(&spec.name, format!("services.{}.in", spec.base), otherwise));
            }
        }
    }
}

/// Returns whether the figure of an objective can depend on a service.
fn needs(objective: &CompiledObjective, service: Service, system: &System) -> bool {
    if objective.limits_data_loss() {
        objective
            .data_services(system)
            .into_iter()
            .any(|judged| system.with_storage(judged).any(|layer| layer == service))
    } else {
        objective.limits_outages() && objective.dependencies(system).contains(service)
    }
}

fn question(service: &str, key: String, otherwise: Otherwise) -> OpenQuestion {
    let question = OpenQuestion {
        topic: format!("where {service} runs"),
        statement: format!("the managed service {service} is assumed to survive every site"),
        before_figure: Some("; if it does not, ".into()),
        accepted_as: Some(Accepted::ManagedService),
        advice: ", or else state its `in`".into(),
        is_default: true,
        ..OpenQuestion::new("managed_service", vec![service.into()], key, Some(otherwise))
    };
    let replies = [Reply::assumed("yes"), Reply::otherwise("no").advise("state its `in`")];
    question.asking(format!("Does the managed service {service} survive the loss of every site?"), replies)
}
