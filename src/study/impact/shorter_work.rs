//! Finds the applications of a list that meet their RTO only because other work takes its full time.
//!
//! A person who is free early begins a less urgent task, and is still busy with it when an urgent one becomes ready.
//! So shorter work can make an application later (Graham, "Bounds on multiprocessing timing anomalies", 1969), and
//! planners state generous times. Each disaster is therefore repeated with seeded *schedules*, in which each recovery
//! takes either its full time or a random share of it.

use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::search::refine::exceeds;
use crate::trial::failure_study::FailureStudy;
use hadr_record::{Outcome, TrialRecord};
use hadr_results::failure::schedule::MissesByObjective;
use hadr_results::{Held, Verdict};
use hadr_sim::Trial;
use hadr_sim::engine::{RandomSource, stream_key};
use hadr_sim::system::{Person, Service, System};
use std::collections::BTreeMap;

/// The number of schedules is this divided by the number of services, since a trial of a short list costs little.
const RECOVERIES: usize = 1536;
const FEWEST_SCHEDULES: usize = 8;
const MOST_SCHEDULES: usize = 64;
/// The schedules do not depend on the seed of the study, so that the color of an application does not either.
const SEED: u64 = 0;

/// An RTO that some of its services meet.
struct PassingRto<'a> {
    objective: &'a CompiledObjective<'a>,
    verdict: &'a Verdict,
}

/// A failure to repeat, with its trial with mean times.
#[derive(Clone, Copy)]
struct Disaster<'a> {
    case: &'a Case,
    record: &'a TrialRecord,
    /// The sum of the figures of all RTOs that cover it, in seconds. It leaves out the endless ones.
    severity: f64,
}

/// A service that misses an RTO in some schedule.
struct LateService {
    /// The position of the RTO among the passing ones.
    rto: usize,
    service: Service,
}

/// Returns the services that pass in the `verdicts`, but miss their RTO in some schedule. `outcomes` are those of
/// `study.cases`.
pub(super) fn misses(study: &FailureStudy, outcomes: &[Outcome], verdicts: &[Verdict]) -> MissesByObjective {
    let system = study.context.system;
    let mut misses = MissesByObjective::new();
    if !study.scenario.is_list() || !has_dependencies(system) {
        return misses;
    }
    let mut rtos = Vec::new();
    for (objective, verdict) in study.context.objectives.iter().zip(verdicts) {
        if objective.limits_recovery() && verdict.services.iter().any(|figure| figure.verdict == Held::Met) {
            rtos.push(PassingRto { objective, verdict });
        }
    }

    let schedules = (RECOVERIES / system.services.len()).clamp(FEWEST_SCHEDULES, MOST_SCHEDULES) as u32;
    let disasters = disasters(study, outcomes, &rtos);
    let tasks = disasters.iter().flat_map(|&disaster| (0..schedules).map(move |schedule| (disaster, schedule)));
    let simulate = |study: &FailureStudy, trial: &mut Trial, (disaster, schedule): (Disaster, u32)| {
        trial.clock.work_shares = work_shares(schedule, system);
        late_services(disaster, &study.mean_times(trial, disaster.case), &rtos, system)
    };
    study.map_trials(tasks, simulate, |late| {
        for LateService { rto, service } in late {
            let verdict = rtos[rto].verdict;
            let name = &system.service(service).name;
            if verdict.services.iter().any(|figure| figure.service == *name && figure.verdict == Held::Met) {
                misses.entry(verdict.name.clone()).or_default().insert(name.clone());
            }
        }
    });
    misses
}

/// Returns whether any service waits for another. If none does, all tasks are ready at once and begin in one order, so
/// shorter work delays none.
fn has_dependencies(system: &System) -> bool {
    system.placements.iter().any(|at| !at.dependencies.is_empty() || !at.to_start.is_empty() || at.hosts.is_some())
}

/// Returns the covered failures in which a team can have a queue. Of the variations of one failure, it takes the worst.
fn disasters<'a>(study: &'a FailureStudy, outcomes: &'a [Outcome], rtos: &[PassingRto]) -> Vec<Disaster<'a>> {
    let system = study.context.system;
    let mut by_name: BTreeMap<&str, Disaster> = BTreeMap::new();
    for (case, Outcome { mean_time_record: record, .. }) in study.cases.iter().zip(outcomes) {
        let covering = Vec::from_iter(rtos.iter().filter(|rto| rto.objective.covers(&case.disruption, record)));
        if covering.is_empty() || !has_more_tasks_than_people(record, system) {
            continue;
        }
        let figures = covering.iter().map(|rto| rto.objective.measure(record, system));
        let disaster = Disaster { case, record, severity: figures.filter(|figure| figure.is_finite()).sum() };
        let ([name, _], ..) = case.key_without_time();
        let worst = by_name.entry(name).or_insert(disaster);
        if disaster.severity > worst.severity {
            *worst = disaster;
        }
    }
    by_name.into_values().collect()
}

/// Returns whether some team has more tasks than people. It may then have a queue, even if this trial has none.
fn has_more_tasks_than_people(record: &TrialRecord, system: &System) -> bool {
    let mut tasks: BTreeMap<Person, u32> = BTreeMap::new();
    for execution in &record.operations.executed_runbooks {
        *tasks.entry(system.runbook(execution.runbook).by).or_default() += 1;
    }
    tasks.into_iter().any(|(team, count)| count > system.person(team).count)
}

/// Returns the share of its time that the recovery of each service takes in a schedule. Half of them take their full
/// time, and the share of each other is uniform. A share depends only on the name of its service.
fn work_shares(schedule: u32, system: &System) -> Vec<f64> {
    let random_source = RandomSource::trial(SEED, schedule);
    let share = |name: &str| (2.0 * (1.0 - random_source.uniform(stream_key(name), 0.0))).min(1.0);
    system.services.iter().map(|service| share(&service.name)).collect()
}

/// Returns the services that miss an RTO in the `record` of a schedule of a disaster.
fn late_services(disaster: Disaster, record: &TrialRecord, rtos: &[PassingRto], system: &System) -> Vec<LateService> {
    let mut late = Vec::new();
    for (rto, PassingRto { objective, .. }) in rtos.iter().enumerate() {
        if !objective.covers(&disaster.case.disruption, disaster.record) {
            continue;
        }
        for (service, recovery) in objective.recoveries_by_service(record, system) {
            if exceeds(recovery.duration(), objective.limit()) {
                late.push(LateService { rto, service });
            }
        }
    }
    late
}
