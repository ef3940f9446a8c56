//! Challenges a utilization that is met only if guests do not share the capacity of a host.
//!
//! A *guest* is an instance that runs on a host, such as a database on a server. If the hosts state no capacity, each
//! guest keeps its own full capacity, even when a failover puts two primaries on one host.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use crate::objective::CompiledObjective;
use crate::search::refine::exceeds;
use hadr_core::phrase::some_of;
use hadr_record::TrialRecord;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_sim::system::graph::{PoolId, PoolKind};
use hadr_sim::system::{Instance, Service, System};

/// The primaries on one host may share its capacity.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_load(), test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let system = evidence.system();
    for pool in pass.objective.hosts_below(system) {
        if !system.has_capacity_for_guests(pool) {
            pass.found.questions.extend(shared_host(pool, pass.objective, evidence));
        }
    }
}

/// Returns a question if primaries can meet on a host of `pool`, and their combined utilization would exceed the limit.
/// Their `capacity_each` may have been meant as the capacity of the host.
fn shared_host(pool: Service, objective: &CompiledObjective, evidence: &Evidence) -> Option<OpenQuestion> {
    let system = evidence.system();
    let mut guests = objective.loaded_pools(system);
    guests.retain(|&guest| {
        let has_primary =
            matches!(system.graph.pools[PoolId(guest)].kind, PoolKind::Primary(_) | PoolKind::ReadReplicas(..));
        let rules = system.rules_of(system.service(guest).instances.start);
        let runs_in_pool = rules.is_some_and(|rules| rules.tenancy(pool).is_some());
        has_primary && runs_in_pool
    });
    let has_neighbor = |&guest: &Service| guests.iter().any(|&other| can_meet(guest, other, pool, system));
    let sharing: Vec<Service> = guests.iter().copied().filter(has_neighbor).collect();
    let utilization = |record: &TrialRecord| {
        sharing.iter().map(|&guest| record.offered_peak(guest as usize) / system.service(guest).capacity).sum()
    };
    let otherwise = highest_above_limit(&utilization, objective, evidence)?;
    let hosts = system.service(pool).base.clone();
    let key = format!("services.{hosts}.capacity_each");
    let subjects = Vec::from_iter(sharing.iter().map(|&guest| system.service(guest).name.clone()));
    let asked = format!("Do the primaries of {} share the capacity of a host of {hosts}?", some_of(&subjects, NAMED));
    let state_capacity = format!("state `{key}`");
    let question = OpenQuestion {
        topic: format!("the capacity of {hosts}"),
        statement: format!("the primaries of {} can meet on a host of {hosts}", some_of(&subjects, NAMED)),
        before_figure: Some("; if they share its capacity, it ".into()),
        advice: format!(
            "; make each host a service with that capacity and list these as `members`, or else state `{key}`"
        ),
        ..OpenQuestion::new("shared_host", subjects, key, Some(otherwise)).with("hosts", hosts)
    };
    let replies = [
        Reply::assumed("no").advise(state_capacity),
        Reply::otherwise("yes").advise("make each host a service, and list these as `members`"),
    ];
    Some(question.asking(asked, replies))
}

/// Returns whether two services have instances on the same host of a pool, or its scheduler may put them there.
fn can_meet(first: Service, other: Service, pool: Service, system: &System) -> bool {
    let avoids = |guest: Service, avoided: Service| {
        system.rules_of(system.service(guest).instances.start).is_some_and(|rules| rules.apart_from.contains(&avoided))
    };
    if first == other || avoids(first, other) || avoids(other, first) {
        return false;
    }
    let hosts_of = |guest: Service| system.hosting.guests.get(&guest).map_or(&[][..], |spec| &spec.initial_hosts);
    let is_shared = |host: &Instance| system.service_of(*host) == pool && hosts_of(other).contains(host);
    system.hosting.hosts[&pool].reschedule.is_some() || hosts_of(first).iter().any(is_shared)
}

/// Returns the highest `utilization` in normal operation and in the covered failures, if it exceeds the objective's
/// limit.
fn highest_above_limit(
    utilization: &dyn Fn(&TrialRecord) -> f64,
    objective: &CompiledObjective,
    evidence: &Evidence,
) -> Option<Otherwise> {
    let mut highest = utilization(evidence.normal);
    let mut when = None;
    for (case, record) in evidence.covered_by(objective) {
        if exceeds(utilization(record), highest) {
            highest = utilization(record);
            when = Some(case.disruption.label());
        }
    }
    exceeds(highest, objective.limit()).then(|| objective.value_under_other_assumption(highest, when))
}
