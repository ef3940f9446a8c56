//! Challenges a failover between two sites that needs voters which the file does not describe.
//!
//! Such voters are assumed to be a managed service that survives either site. If they really run in the two sites, the
//! loss of one site takes their majority away. That cannot happen with members in three sites. A cut link needs no
//! question, since the primary keeps its majority in both cases.
//!
//! The figure assumes that the majority is in the primary's site, so it is the mean time for which that site is down.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::{Evidence, promotions};
use crate::objective::CompiledObjective;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_scenario::query::find::{placements, site};
use hadr_sim::system::{Component, Service};
use std::collections::BTreeSet;

/// The voters may fail with one of the two sites.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    for service in objective.dependencies(system).services() {
        let spec = system.service(service);
        if let Some(voters) = evidence.design.self_hosted_voters(&spec.name)
            && let Some(key) = unstated_key(&spec.name, evidence)
            && let Some(otherwise) = without_failover(service, objective, evidence)
        {
            let name = &spec.name;
            let key = format!("services.{}.failover.{key}", spec.base);
            let question = OpenQuestion {
                topic: format!("where the voters of {name} are"),
                statement: format!("the failover of {name} needs {voters}, which is assumed to survive either site"),
                before_figure: Some("; if it does not, ".into()),
                accepted_as: Some(Accepted::ManagedService),
                advice: ", or else name the service that votes".into(),
                is_default: true,
                ..OpenQuestion::new("managed_voters", vec![name.clone()], key, Some(otherwise)).with("voters", voters)
            };
            let replies =
                [Reply::assumed("yes").value("managed"), Reply::otherwise("no").advise("name the service that votes")];
            pass.ask(question.asking(
                format!("The failover of {name} needs {voters}. Does that survive the loss of either site?"),
                replies,
            ));
        }
    }
}

/// Returns `voters` or `witness`, if that key is `managed` only by default and the service has members in exactly two
/// sites.
fn unstated_key(name: &str, evidence: &Evidence) -> Option<&'static str> {
    let scenario = evidence.study.scenario;
    let service = &scenario.services[name];
    let failover = service.failover.as_ref()?;
    let key = if failover.voters.is_some() { "voters" } else { "witness" };
    let value = failover.voters.as_ref().or(failover.witness.as_ref())?;
    let sites: BTreeSet<&str> =
        placements(scenario, service).iter().filter_map(|place| site(scenario, place)).collect();
    let is_default = value.0 == "managed" && !evidence.design.states(&format!("services.{name}.failover.{key}"));
    (is_default && sites.len() == 2).then_some(key)
}

/// Returns the duration of the longest failure of a site from which the service fails over, if that exceeds the limit.
/// For an annual objective, it returns what such a failure would add to the figure.
fn without_failover(service: Service, objective: &CompiledObjective, evidence: &Evidence) -> Option<Otherwise> {
    let system = evidence.system();
    let is_site = |component| matches!(component, Component::Place(place) if !system.place(place).is_zone);
    let mut worst: Option<Otherwise> = None;
    for (case, record) in evidence.covered_by(objective) {
        let fails_site = case.failures(system).any(|(_, component)| is_site(component));
        if !fails_site || promotions(service, record, system).next().is_none() {
            continue;
        }
        let failure = &case.disruption;
        let otherwise = match failure.mtbf {
            Some(mtbf) if objective.is_annual() => {
                objective.value_under_other_assumption(objective.annual_effect(failure.lasts, mtbf), None)
            }
            _ => Otherwise {
                is_typical: true,
                ..objective.value_under_other_assumption(failure.lasts, Some(failure.label()))
            },
        };
        if worst.as_ref().is_none_or(|known| otherwise.value > known.value) {
            worst = Some(otherwise);
        }
    }
    worst.filter(|otherwise| objective.is_annual() || otherwise.value > otherwise.limit)
}
