//! Challenges an RTO that is met only because the servers of a pool are guessed to be in several places.
//!
//! A failover group is left out, since a product that replicates between places keeps its members apart.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use super::questions::on_guess;
use crate::failures::case::Case;
use crate::objective::names_applications;
use crate::search::refine::exceeds;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_sim::system::{Component, Service, System};

/// The servers may all be in one place.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Each(examine) };

/// Asks about the first needed pool that would be down for too long if a failed place had all its servers.
fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let guesses = Vec::from_iter(evidence.design.guessed().map(|guess| &guess.path));
    if guesses.is_empty() || names_applications(scenario) {
        return;
    }
    for service in objective.dependencies(system).services() {
        let spec = system.service(service);
        let name = &spec.base;
        let key = format!("services.{name}.in");
        let Some(stated) = scenario.services.get(&spec.name) else { continue };
        if !guesses.contains(&&key) || stated.failover.is_some() || stated.runs_on.is_some() || spec.is_managed {
            continue;
        }
        let is_miss =
            |case: &Case| exceeds(case.disruption.lasts, objective.limit()) && fails_some_places(case, service, system);
        let Some((case, _)) = evidence.covered_by(objective).into_iter().find(|(case, _)| is_miss(case)) else {
            continue;
        };
        let figure = objective.value_under_other_assumption(case.disruption.lasts, Some(case.disruption.label()));
        let otherwise = Otherwise { is_typical: true, ..figure };
        let question = OpenQuestion {
            topic: format!("where {name} runs"),
            statement: format!("the servers of {name} are guessed to be in several places"),
            before_figure: Some("; if all are in one, ".into()),
            is_default: true,
            ..OpenQuestion::new("guessed_places", vec![name.clone()], key, Some(otherwise))
        };
        let asked = format!("Are the servers of {name} really in several places?");
        pass.ask(on_guess(question, asked, Reply::otherwise("no").advise("state their place"), evidence.design));
        return;
    }
}

/// Returns whether a case fails a site or a zone that has some of the instances of a service, but not all.
fn fails_some_places(case: &Case, service: Service, system: &System) -> bool {
    let instances = system.service(service).instances;
    case.failures(system).any(|(_, component)| {
        let Component::Place(failed) = component else { return false };
        let placements = instances.iter().map(|instance| system.placement(system.initial_placement(instance)));
        let inside = placements.filter(|at| at.place == failed || system.sites.get(at.site as usize) == Some(&failed));
        (1..instances.iter().count()).contains(&inside.count())
    })
}
