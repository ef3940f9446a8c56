//! Challenges a utilization that is met only because users are down.
//!
//! Their load is read from the state of a trial just before its repair, when everything that can recover has done so.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use crate::failures::case::Case;
use crate::reasons::first_obstacle;
use crate::search::refine::exceeds;
use hadr_core::seconds::WEEK;
use hadr_record::TrialRecord;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::Scenario;
use hadr_scenario::model::Then;
use hadr_sim::engine::{TICK, on_grid};
use hadr_sim::system::Service;
use hadr_sim::system::shortcuts::Shortcuts;
use hadr_sim::{Injection, Trial};

/// The users who stay down would add to the load if they were served.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_load(), test: Test::Each(examine) };

/// Returns the time of the first repair after the last failure of a case. If there is no repair, it returns a week
/// after that failure, which is time enough to recover.
pub(super) fn end_of(case: &Case) -> f64 {
    let last_failure = case.last_failure();
    let mut repairs =
        case.script.iter().filter(|(at, action)| *at > last_failure && matches!(action, Injection::Repair(_)));
    on_grid(repairs.next().map_or(last_failure + WEEK, |(at, _)| *at))
}

/// Finds the highest utilization that a covered failure would cause, if the users who stay down were served.
fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let mut failures = evidence.covered_by(objective);
    failures.retain(|(case, record)| are_users_down(end_of(case) - TICK, record));
    if failures.is_empty() {
        return;
    }
    let system = Shortcuts::of(evidence.system()).compile(&without_outages(evidence.study.scenario));
    let mut highest = objective.limit();
    let mut worst = None;
    for (case, _) in failures {
        let state = case.state_before(end_of(case) - TICK, &system);
        for pool in objective.loaded_pools(&system) {
            let utilization = offered_utilization(pool, &state);
            if exceeds(utilization, highest) {
                highest = utilization;
                worst = Some((pool, case));
            }
        }
    }

    let Some((pool, case)) = worst else { return };
    let obstacle = evidence.run_extra_trials(|study| first_obstacle(study, case)).flatten();
    let key = obstacle.as_ref().and_then(|obstacle| obstacle.key.as_ref());
    let key = key.map_or_else(|| objective.key("at_most"), |key| evidence.design.locate(&key.path).path);
    let pool = &system.service(pool).name;
    let otherwise = objective.value_under_other_assumption(highest, Some(case.disruption.label()));
    let replies = [Reply::assumed("no"), Reply::otherwise("yes").advise(format!("see `{key}`"))];
    let mut question = OpenQuestion {
        topic: "the load of users who are down".into(),
        statement: "users are down".into(),
        before_figure: Some(format!("; if they were served, {pool} ")),
        advice: format!("; see `{key}`"),
        ..OpenQuestion::new("unserved_load", vec![pool.clone()], key, Some(otherwise))
    };
    if let Some(obstacle) = obstacle {
        question.statement += &format!(", because {}", obstacle.text);
        question = question.with("cause", obstacle.text);
    }
    let asked = format!("Must {pool} have room for all users? It has less load while {}.", question.statement);
    pass.ask(question.asking(asked, replies));
}

fn are_users_down(time: f64, record: &TrialRecord) -> bool {
    let mut interruptions = record.user_groups.iter().flat_map(|users| users.interruptions(0.0, false));
    interruptions.any(|(start, end)| start <= time && time < end)
}

/// Returns the design at its peak demand, changed so that no service stops for lack of a dependency. Users then reach
/// every pool that runs.
fn without_outages(scenario: &Scenario) -> Scenario {
    let mut tolerant = scenario.clone();
    for need in tolerant.services.values_mut().flat_map(|service| service.needs.values_mut()) {
        if need.only.is_none() {
            need.then = Some(Then::Limited);
        }
    }
    for users in tolerant.users.values_mut() {
        users.demand = None;
    }
    tolerant
}

/// Returns the demand on a pool divided by the capacity of its running instances, whether or not they serve it. Returns
/// 0 if none runs.
fn offered_utilization(pool: Service, state: &Trial) -> f64 {
    let load = state.traffic.pool_load(pool, state.system, &state.stages());
    let mut capacity = 0.0;
    let mut busiest: f64 = 0.0;
    for class in &load.classes {
        capacity +=
            class.capacity * class.instances.iter().filter(|&instance| state.health.up(instance)).count() as f64;
        busiest = busiest.max(class.load / class.capacity);
    }
    if capacity > 0.0 { busiest.max(load.demand / capacity) } else { 0.0 }
}
