//! Challenges a pass that leaves something out because the file is silent on the primary or the data of services.
//!
//! By default, a service has no primary and holds no data. Each default is favorable, so this file looks for signs that
//! it is wrong, such as a service named `db` that holds no data.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::{Evidence, fails_all_members};
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use hadr_results::failure::overload::OVERLOAD_THRESHOLD;
use hadr_results::figure::amount::percent;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::reply::Reply;
use hadr_scenario::Scenario;
use hadr_scenario::model::Writers;
use hadr_scenario::query::find::host_pools;
use hadr_sim::engine::TICK;
use hadr_sim::system::graph::{PoolId, PoolKind};
use std::collections::BTreeSet;

/// A pool that is named like a data store may have a primary.
pub(super) const STORES_WITHOUT_FAILOVER: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Each(stores_without_failover) };

/// A destroyed service may hold data.
pub(super) const DESTROYED_BACK_ENDS: Challenge = Challenge {
    concerns: |objective| objective.limits_data_loss() && objective.named_services().is_empty(),
    test: Test::Each(destroyed_back_ends),
};

/// Returns a note on a failover group whose primary is overloaded without any failure, although its instances together
/// have enough capacity. The author probably means the instances to share the load. `seen` has the groups that were
/// noted for earlier objectives.
pub(super) fn only_primary(
    objective: &CompiledObjective,
    evidence: &Evidence,
    seen: &mut BTreeSet<String>,
) -> Option<Remark> {
    if !objective.limits_recovery() && !objective.limits_load() {
        return None;
    }
    let system = evidence.system();
    for service in objective.dependencies(system).services() {
        let spec = system.service(service);
        let failover = &evidence.study.scenario.services[&spec.name].failover;
        let has_one_server = matches!(system.graph.pools[PoolId(service)].kind, PoolKind::Primary(_))
            && failover.as_ref().is_some_and(|failover| failover.writers == Writers::One);
        let utilization = evidence.normal.offered_peak(service as usize) / spec.capacity;
        let would_fit = utilization <= spec.instances.iter().count() as f64;
        let is_misread = has_one_server && utilization > OVERLOAD_THRESHOLD && would_fit;
        if is_misread && !seen.contains(&spec.base) {
            seen.insert(spec.base.clone());
            let text = format!("only the primary of {} serves, at {} of its capacity", spec.base, percent(utilization));
            let advice = "; if its instances share the load, state `failover.partitions`, or replace `failover` with \
                          `min_available`";
            let note = Remark::new("only_primary_serves", Effect::Reason, text).advise(advice);
            return Some(note.with("subject", &spec.base).with("utilization", utilization));
        }
    }
    None
}

/// Asks whether a back end holds data, if a covered failure destroys all its instances.
///
/// A *back end* is a service that others need, and that needs nothing itself or is named like a data store.
fn destroyed_back_ends(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut destructions = evidence.covered_by(objective);
    destructions.retain(|(case, _)| case.damages_data_at_once(system));
    let needs = scenario.services.values().flat_map(|caller| caller.needs.keys());
    let needed: BTreeSet<&String> = needs.collect();
    for (service, (name, stated)) in (0..).zip(&scenario.services) {
        let is_sla_carrier = |other: &String| scenario.services.get(other).is_some_and(|other| other.sla_of.is_some());
        let is_last_tier = stated.needs.keys().all(is_sla_carrier) || Scenario::has_data_name(name);
        let is_back_end = needed.contains(name) && stated.members.is_empty() && is_last_tier && !is_sla_carrier(name);
        if is_back_end
            && stated.stateful.is_none()
            && !scenario.holds_data(name)
            && let Some((case, _)) = destructions.iter().find(|(case, _)| fails_all_members(service, case, system))
        {
            let key = evidence.design.service_path(name, "stateful");
            let otherwise = objective.value_under_other_assumption(f64::INFINITY, Some(case.disruption.label()));
            let question = OpenQuestion {
                topic: format!("whether {name} holds data"),
                statement: format!("the service {name} is assumed to hold no data"),
                before_figure: Some("; if it does, ".into()),
                is_default: true,
                ..OpenQuestion::new("taken_as_stateless", vec![name.clone()], key, Some(otherwise))
            };
            let replies = [Reply::otherwise("yes").value("true"), Reply::assumed("no").value("false")];
            pass.ask(question.asking(format!("Does {name} hold data?"), replies));
        }
    }
}

/// Asks whether a needed service has a primary, if it is named like a data store and has several instances, but the
/// file says nothing of a primary or of data. If one instance were a primary without a failover, its failure would last
/// until the repair. Hosts serve no requests, so they have no primary, whatever their name.
fn stores_without_failover(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut asked = Vec::new();
    for spec in objective.dependencies(system).services().map(|service| system.service(service)) {
        let stated = &scenario.services[&spec.name];
        let is_silent = stated.failover.is_none() && stated.stateful.is_none() && !scenario.holds_data(&spec.name);
        let key = format!("services.{}.stateful", spec.base);
        let is_asked = asked.contains(&&spec.base);
        let looks_like_cluster = spec.instances.iter().count() >= 2 && Scenario::has_data_name(&spec.name);
        let is_host = || scenario.services.values().any(|guest| host_pools(scenario, guest).contains(&*spec.name));
        if !is_silent || !looks_like_cluster || is_asked || is_host() {
            continue;
        }
        let mut failures = Vec::from_iter(evidence.covered_by(objective).into_iter().map(|(case, _)| case));
        failures.retain(|case| case.disruption.lasts > objective.limit());
        failures.sort_by(|a, b| b.disruption.lasts.total_cmp(&a.disruption.lasts));
        let fails_instance = |case: &&Case| {
            let state = case.state_before(case.last_failure() + TICK, system);
            spec.instances.iter().any(|instance| !state.health.up(instance))
        };
        if let Some(longest) = failures.into_iter().find(fails_instance) {
            let failure = &longest.disruption;
            let otherwise = Otherwise {
                is_typical: true,
                ..objective.value_under_other_assumption(failure.lasts, Some(failure.label()))
            };
            asked.push(&spec.base);
            let question = OpenQuestion {
                topic: format!("whether {} has a primary", spec.base),
                statement: format!("any instance of {} is assumed to serve any request", spec.base),
                before_figure: Some("; if it has a primary and no failover, ".into()),
                advice: ", or else state its `failover`".into(),
                is_default: true,
                ..OpenQuestion::new("taken_as_pool", vec![spec.base.clone()], key, Some(otherwise))
            };
            let replies = [
                Reply::assumed("yes").value("false"),
                Reply::otherwise("it has a primary").advise("state its `failover`"),
            ];
            pass.ask(question.asking(format!("Can any instance of {} serve any request?", spec.base), replies));
        }
    }
}
