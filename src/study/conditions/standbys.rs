//! Challenges a pass that assumes that idle standbys are running, although they state a `start` and may be switched
//! off.

use super::challenge::{Challenge, Pass, Test};
use super::counterfactual::{self, ChangedFailure};
use super::evidence::{Evidence, promotions};
use hadr_core::lists::UniqueList;
use hadr_core::phrase::some_of;
use hadr_record::TrialRecord;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Readiness, Standby};
use hadr_sim::system::{Service, System};

/// An idle standby may have to start first.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Each(examine) };

/// A standby of which the file does not say whether it runs.
struct IdleStandby {
    /// The service that states the `start`.
    service: Service,
    /// The failover group that would start it, which may be the service itself.
    group: Option<Service>,
}

/// Asks a question if the start of the standbys would miss the objective. Otherwise it adds a note if their start would
/// make an RTO's figure worse.
fn examine(pass: &mut Pass, evidence: &Evidence) {
    let Pass { number, objective, .. } = *pass;
    let system = evidence.system();
    let mut idle: Vec<IdleStandby> =
        objective.dependencies(system).services().flat_map(|service| idle_in(service, evidence)).collect();
    let mut failures: Vec<ChangedFailure> = evidence.covered_by(objective);
    idle.retain(|standby| failures.iter().any(|(_, record)| standby.takes_over(record, system)));
    failures.retain(|(_, record)| idle.iter().any(|standby| standby.takes_over(record, system)));
    if idle.is_empty() {
        return;
    }

    let mut switched_off = evidence.study.scenario.clone();
    let mut names: Vec<String> = Vec::new();
    for standby in &idle {
        let changed = &system.service(standby.group.unwrap_or(standby.service)).name;
        let service = switched_off.services.get_mut(changed).expect("the system has its services");
        match &mut service.failover {
            Some(failover) => failover.standby = Standby::Cold,
            None => service.standby = Some(Readiness::Cold),
        }
        names.push_new(system.service(standby.service).base.clone());
    }
    let key = format!("services.{}.standby", names[0]);
    let mut consequences = counterfactual::of_design(evidence, &switched_off, &failures, &[number]);
    if let Some(otherwise) = consequences.figures.remove(&number) {
        let asked = format!("Is the standby {} running?", some_of(&names, NAMED));
        let question = OpenQuestion {
            topic: format!("whether the standby {} is running", some_of(&names, NAMED_IN_TOPIC)),
            statement: format!("the standby {} is assumed to be running", some_of(&names, NAMED)),
            before_figure: Some("; if it has to start first, ".into()),
            is_default: true,
            ..OpenQuestion::new("running_standby", names, key, Some(otherwise))
        };
        let replies = [Reply::assumed("yes").value("hot"), Reply::otherwise("no").value("cold")];
        pass.ask(question.asking(asked, replies));
    } else if objective.limits_recovery() && !consequences.worse.is_empty() {
        pass.found.notes.push(taken_as_running(&names, key));
    }
}

/// Returns the standbys of a service that the file may mean to be switched off. If the service is an idle pool without
/// a failover, that is the service itself.
fn idle_in(service: Service, evidence: &Evidence) -> Vec<IdleStandby> {
    let system = evidence.system();
    let stated = |service: Service| &evidence.study.scenario.services[&system.service(service).name];
    let may_be_off = |service: Service| stated(service).start.is_some() && stated(service).standby.is_none();
    let spec = system.service(service);
    let Some(failover) = &stated(service).failover else {
        // Only a service that stands alone is in doubt: a spare member takes its start time already, and a voter must
        // be running.
        let is_alone = spec.members.is_empty() && spec.owners.is_empty() && spec.groups.is_empty();
        let is_idle = is_alone && may_be_off(service) && evidence.normal.loads.peaks[service as usize] == 0.0;
        return if is_idle { vec![IdleStandby { service, group: None }] } else { Vec::new() };
    };

    let members_vote = failover.voters.is_none() && (!failover.is_manual() || failover.witness.is_some());
    // A standby that votes or replicates must be running. In the other cases below, the file says whether it is.
    let is_readiness_known = members_vote
        || failover.replication.is_some()
        || !spec.copies.is_empty()
        || stated(service).starts_at_failover
        || failover.standby != Standby::Hot
        || evidence.design.states(&format!("services.{}.failover.standby", spec.name));
    if is_readiness_known {
        return Vec::new();
    }
    let standbys = spec.members.iter().skip(1).copied().chain([service]);
    standbys
        .filter(|&standby| may_be_off(standby))
        .map(|standby| IdleStandby { service: standby, group: Some(service) })
        .collect()
}

impl IdleStandby {
    fn takes_over(&self, record: &TrialRecord, system: &System) -> bool {
        match self.group {
            Some(group) => promotions(group, record, system).next().is_some(),
            None => record.loads.peaks[self.service as usize] > 0.0,
        }
    }
}

/// Builds the note that an RTO assumes these standbys to be running, and would be met even if they had to start first.
fn taken_as_running(services: &[String], key: String) -> Remark {
    let text = format!("the standby {} is running, so its `start` is not counted", some_of(services, NAMED));
    let note =
        Remark::new("taken_as_running", Effect::Assumed, text).advise(&format!("; set `{key}` to `cold` or `hot`"));
    Remark { key, ..note }.with("services", services)
}
