//! Where users may move and retry in fewer, merged cohorts, which saves instants.
//!
//! The first and the last user stay on time, and the others are late. See `Deviation::cohorts`.

use super::failure_study::FailureStudy;
use crate::failures::case::Case;
use crate::record::{Goal, TrialRecord};
use crate::search::refine::exceeds;
use hadr_scenario::model::Overload;
use hadr_sim::system::System;
use hadr_sim::system::graph::{Graph, PoolId};
use hadr_sim::{Deviation, Injection, Trial};

/// A verdict takes the first of these numbers of cohorts with which its RTOs leave room for late users.
const VERDICT_COHORTS: [u8; 3] = [3, 4, 6];
/// The probability of a longer duration in the trials that `for_verdicts` compares. The value of a verdict is usually
/// a 95th percentile, which such a trial resembles more than one with mean times.
const COMPARED_TAIL: f64 = 0.1;

/// For the probes of the annual estimate. They only guide its plan.
pub(crate) fn for_probes(system: &System) -> Option<u8> {
    is_linear(system).then_some(1)
}

/// For the search of a case's starts with long durations. That only selects starts, but would select others if late users
/// met another level of demand.
pub(crate) fn for_search(case: &Case, study: &FailureStudy) -> Option<u8> {
    let system = study.context.system;
    let follows_demand = !system.graph.profiled.is_empty() && system.recovery_follows_load();
    (may_merge(case, study) && !follows_demand).then_some(1)
}

/// The case with merged cohorts, for the random trials that serve only its verdicts. None unless a trial with long
/// durations then has fewer instants and the same values, none of which `needs_repetition`.
pub(crate) fn for_verdicts(case: &Case, study: &FailureStudy, trial: &mut Trial) -> Option<Case> {
    if !may_merge(case, study) {
        return None;
    }
    let long = Deviation::at_tail(COMPARED_TAIL, None);
    let exact = study.mean_times(trial, &case.clone().with_deviation(long), None);
    let fewest = VERDICT_COHORTS.into_iter().find(|&count| !is_near_limit(case, &exact, count, study))?;
    let cohorts = Some(fewest);
    let merged = study.mean_times(trial, &case.clone().with_deviation(Deviation { cohorts, ..long }), None);
    let has_same_value =
        |objective| match [&merged, &exact].map(|record| study.objective_value(objective, case, record)) {
            [Some(one), Some(other)] => !exceeds(one, other) && !exceeds(other, one),
            [one, other] => one == other,
        };
    let is_better = merged.events < exact.events && (0..study.context.goals.len()).all(has_same_value);
    is_better.then(|| case.clone().with_deviation(Deviation { cohorts, ..case.deviation }))
}

/// Whether a trial of a case from `for_verdicts` must be repeated with all cohorts. If a pool recovers while its users
/// are leaving, the late ones are better off, since they need no sign-in.
pub(crate) fn needs_repetition(merged: &Case, record: &TrialRecord, study: &FailureStudy) -> bool {
    let Some(cohorts) = merged.deviation.cohorts else { return false };
    record.has_recovery_in_move || is_near_limit(merged, record, cohorts, study)
}

/// Whether a trial violates an RTO, or meets one by less than a user can be late with so many `cohorts`.
fn is_near_limit(case: &Case, record: &TrialRecord, cohorts: u8, study: &FailureStudy) -> bool {
    let graph = &study.context.system.graph;
    let migration = graph.groups.iter().map(|group| group.migration.uniform_span()).fold(0.0, f64::max);
    let lateness = (migration + graph.retry.uniform_span()) / f64::from(cohorts);
    for (number, goal) in study.context.goals.iter().enumerate() {
        if goal.limits_recovery()
            && study.objective_value(number, case, record).is_some_and(|value| value > goal.limit() - lateness)
        {
            return true;
        }
    }
    false
}

/// Whether the objectives of a case depend only on its first and its last user. After a second failure, a late user can
/// be better off than one who has moved already, so only a single failure qualifies.
fn may_merge(case: &Case, study: &FailureStudy) -> bool {
    let failure = &case.disruption;
    let needs_all_cohorts = |goal: &Goal| {
        let reads_middle_users = goal.limits_load() || goal.tolerated_share().is_some();
        reads_middle_users && (goal.covers_pairs() || goal.may_cover(failure))
    };
    failure.is_standard()
        && (!failure.is_scripted() || has_one_failure(case))
        && study.baseline.is_none()
        && !study.context.goals.iter().any(needs_all_cohorts)
        && is_linear(study.context.system)
        && !counts_moving_users(study.context.system)
}

/// Whether the script of a case fails one component, and does nothing else but repair it.
fn has_one_failure(case: &Case) -> bool {
    let mut failures = 0;
    for (_, action) in &case.script {
        match action {
            Injection::Fail(..) => failures += 1,
            Injection::HoldDown(_) | Injection::Repair(_) | Injection::QueueRepair(_) => {}
            _ => return false,
        }
    }
    failures == 1
}

/// Whether a step of a runbook takes a time for each user of a service that users can move to or from. It would count
/// the late ones in the wrong place, and so could end too early.
fn counts_moving_users(system: &System) -> bool {
    let steps = system.runbooks.iter().flat_map(|runbook| &runbook.steps).filter(|step| step.each_user > 0.0);
    let mut groups = steps.flat_map(|step| &step.commands).filter_map(|command| command.group());
    groups.any(|group| !has_fixed_users(PoolId(system.failover_group(group).service), &system.graph))
}

/// Whether a pool is the only entry point of all who use it.
fn has_fixed_users(pool: PoolId, graph: &Graph) -> bool {
    graph.flows[graph.pools[pool].flows]
        .iter()
        .all(|flow| matches!(graph.entry_routes(flow.group).next(), Some([route]) if graph.destination(route) == pool))
}

/// Whether nothing in a system reacts to how many users arrive at once.
fn is_linear(system: &System) -> bool {
    let graph = &system.graph;
    graph.groups.iter().all(|group| group.allows_ramps)
        && graph.autoscalers.is_empty()
        && !graph.has_feedback()
        && !system.has_bandwidths
        && system.services.iter().all(|service| service.overload == Overload::Serve)
}
