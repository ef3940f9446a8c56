//! The evidence that challenges examine: a design, and the trials that have been run of its failures.
//!
//! A *case* is one failure or incident. In a trial *with mean times*, every random duration has its mean.

use crate::execution::context::Context;
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::trial::failure_study::FailureStudy;
use hadr_core::event::EventKind;
use hadr_core::seconds::YEAR;
use hadr_record::{Outcome, TrialRecord};
use hadr_results::Verdict;
use hadr_scenario::query::find::host_pools;
use hadr_scenario::{Design, model};
use hadr_sim::LoggedEvent;
use hadr_sim::engine::TICK;
use hadr_sim::system::{Service, System};

/// A design with the trials of its failures, and a way to run further trials.
pub(crate) struct Evidence<'a> {
    pub study: &'a FailureStudy<'a>,
    /// The outcome of each of `study.cases`.
    pub outcomes: &'a [Outcome],
    /// The trial without failures.
    pub normal: &'a TrialRecord,
    pub design: &'a Design,
    /// Whether the verdicts rest on random trials.
    pub is_sampled: bool,
}

impl<'a> Evidence<'a> {
    pub(super) fn system(&self) -> &'a System {
        self.study.context.system
    }

    /// Runs extra trials in the same design, apart from those of the study. Returns `None` if an extra trial goes
    /// wrong, which does not end the study.
    pub(super) fn run_extra_trials<T>(&self, work: impl FnOnce(&FailureStudy) -> T) -> Option<T> {
        let Context { system, objectives, .. } = *self.study.context;
        let in_context =
            |context: &Context| work(&FailureStudy { context, unlimited: None, known: None, ..*self.study });
        self.study.context.run_optional(|context| Some(context.with_part(system, objectives, in_context)))
    }

    /// Returns whether a guest is a pod of Kubernetes, and not a virtual machine.
    pub(super) fn is_pod(&self, guest: &model::Service) -> bool {
        let pools = host_pools(self.study.scenario, guest);
        pools.into_iter().any(|pool| self.design.scheduler_profile(pool) == Some("kubernetes"))
    }

    /// Returns the name under `backups` of one of a service's sources of data, or `None` if that is a copy.
    pub(super) fn backup_entry(&self, service: Service, source: usize) -> Option<&'a String> {
        let spec = self.system().service(service);
        let scenario = self.study.scenario;
        let backups = &scenario.services[&spec.name].backups;
        // The backups are the last of the sources, in the order of the file.
        let copies = spec.data.as_ref()?.sources.len().checked_sub(backups.len())?;
        let mut entries = scenario.order.sorted(&["services", &spec.name, "backups"], backups).into_iter();
        entries.nth(source.checked_sub(copies)?).map(|(entry, _)| entry)
    }

    /// Returns each failure with its trial with mean times.
    pub(super) fn failures(&self) -> impl Iterator<Item = (&'a Case, &'a TrialRecord)> + use<'a> {
        self.study.cases.iter().zip(self.outcomes.iter().map(|outcome| &outcome.mean_time_record))
    }

    /// Returns each failure that counts for an objective, with its trial with mean times.
    pub(super) fn covered_by(&self, objective: &CompiledObjective) -> Vec<(&'a Case, &'a TrialRecord)> {
        self.failures().filter(|(case, record)| counts_for(objective, case, record)).collect()
    }
}

/// Returns whether a failure counts for an objective. An annual objective counts each failure that has a rate, but not
/// the variations of that failure at other times.
pub(super) fn counts_for(objective: &CompiledObjective, case: &Case, record: &TrialRecord) -> bool {
    if objective.is_annual() {
        let ([usual_name, _], ..) = case.key_without_time();
        case.disruption.mtbf.is_some() && case.disruption.name == *usual_name
    } else {
        objective.covers(&case.disruption, record)
    }
}

/// Returns the events of a logged trial in which a member or a copy of a service becomes primary.
pub(super) fn promotions<'r>(
    service: Service,
    record: &'r TrialRecord,
    system: &System,
) -> impl Iterator<Item = &'r LoggedEvent> + use<'r> {
    let spec = system.service(service);
    let instances = spec.instances.iter().chain(spec.copies.iter());
    let mut members: Vec<_> = instances.map(|instance| system.instance_subject(instance).name).collect();
    members.extend(spec.members.iter().map(|&member| system.service(member).name.clone()));
    let events = record.trace.log.iter().filter(|logged| matches!(logged.event.kind, EventKind::Promoted { .. }));
    events.filter(move |logged| members.contains(&logged.event.subject.name))
}

/// Returns whether all instances of a service are down just after the last failure of a case.
pub(super) fn fails_all_members(service: Service, case: &Case, system: &System) -> bool {
    let state = case.state_before(case.last_failure() + TICK, system);
    system.service(service).instances.iter().all(|instance| !state.health.up(instance))
}

/// Returns the names of the backups and copies from which a logged trial has restored a service.
pub(super) fn restored_sources<'r>(
    service: Service,
    record: &'r TrialRecord,
    system: &'r System,
) -> impl Iterator<Item = &'r str> {
    let name = &system.service(service).name;
    record.trace.log.iter().filter_map(move |logged| match &logged.event.kind {
        EventKind::DataRestored { from } if logged.event.subject.name == *name => Some(from.as_str()),
        _ => None,
    })
}

/// Returns the value of a failure at the confidence of its objective, or else in its trial with mean times.
pub(super) fn judged_value(
    objective: &CompiledObjective,
    verdict: &Verdict,
    case: &Case,
    record: &TrialRecord,
    system: &System,
) -> f64 {
    let judged = verdict.failures.iter().find(|failure| failure.when == case.disruption.name);
    judged.map_or_else(|| objective.measure(record, system), |failure| failure.value)
}

/// Returns whether an outage that an RTO or an availability counts lasts as long as its failure, so that only the
/// repair ends it.
pub(super) fn waits_for_repair(
    objective: &CompiledObjective,
    case: &Case,
    record: &TrialRecord,
    system: &System,
) -> bool {
    let outage = if objective.is_annual() {
        objective.downtimes(record, &(case.at..case.at + YEAR), system).into_iter().fold(0.0, f64::max)
    } else {
        objective.measure(record, system)
    };
    // The times of a trial are rounded, so a second is allowed for.
    outage > 0.0 && outage + 1.0 >= case.disruption.lasts
}
