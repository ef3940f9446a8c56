//! What a pass leaves out because the file is silent on the capacity, the primary or the data of services.

use super::evidence::{Evidence, fails_all_members};
use crate::failures::case::Case;
use crate::goal::Goal;
use crate::search::refine::exceeds;
use hadr_core::ordering::SharedSort;
use hadr_core::sorted::SortedSet;
use hadr_results::failure::overload::FULL;
use hadr_results::objective::condition::{ConditionKind, VerdictCondition};
use hadr_results::objective::note::Note;
use hadr_results::objective::otherwise::Otherwise;
use hadr_scenario::model::Writers;
use hadr_scenario::{Scenario, without_place};
use hadr_sim::engine::TICK;
use hadr_sim::system::graph::{PoolId, PoolKind};

pub(super) fn note(goal: &Goal, evidence: &Evidence) -> Option<Note> {
    let judges_only_hosts = !goal.judged_hosts.is_empty() && goal.loaded_pools(evidence.system()).is_empty();
    if !goal.limits_load() || !goal.watches().is_empty() || judges_only_hosts {
        return None;
    }
    let pools = pools_without_capacity(goal, evidence);
    (!pools.is_empty()).then_some(Note::PoolsWithoutCapacity { pools })
}

pub(super) fn conditions(goal: &Goal, evidence: &Evidence) -> Vec<VerdictCondition> {
    if goal.limits_recovery() {
        stores_without_failover(goal, evidence)
    } else if goal.limits_data_loss() && goal.watches().is_empty() {
        destroyed_back_ends(goal, evidence)
    } else {
        Vec::new()
    }
}

/// A failover group whose primary is overloaded without any failure, although its instances together have room. Its author
/// probably means them to share the load. `seen` has the groups that earlier objectives have named.
pub(super) fn only_primary(goal: &Goal, evidence: &Evidence, seen: &mut SortedSet<String>) -> Option<Note> {
    if !goal.limits_recovery() && !goal.limits_load() {
        return None;
    }
    let system = evidence.system();
    for service in goal.dependencies(system).services() {
        let spec = system.service(service);
        let failover = &evidence.study.scenario.services[&spec.name].failover;
        let has_one_server = matches!(system.graph.pools[PoolId(service)].kind, PoolKind::Primary(_))
            && failover.as_ref().is_some_and(|failover| failover.writers == Writers::One);
        let utilization = evidence.normal.offered_peak(service as usize) / spec.capacity;
        let would_fit = utilization <= spec.instances.len() as f64;
        if has_one_server && utilization > FULL && would_fit && seen.insert(spec.base.clone()) {
            return Some(Note::OnlyPrimaryServes { subject: spec.base.clone(), utilization });
        }
    }
    None
}

/// The entries of users, and the idle pools, whose servers take on more load after a covered failure.
fn pools_without_capacity(goal: &Goal, evidence: &Evidence) -> Vec<String> {
    let mut entries = SortedSet::new();
    for users in evidence.study.scenario.users.values() {
        entries.extend(users.fallback.iter().chain([&users.enter]).map(|name| without_place(&name.0)));
        entries.extend(users.split.keys().map(|name| without_place(name)));
    }
    let covered = evidence.covered_by(goal);
    let mut pools = Vec::new();
    for (pool, spec) in evidence.system().services.iter().enumerate() {
        let normal = evidence.normal.peaks[pool];
        let is_standby = normal == 0.0;
        if spec.capacity.is_infinite()
            && !spec.is_managed
            && spec.members.is_empty()
            && (is_standby || entries.contains(&*spec.base))
            && covered.iter().any(|(_, record)| exceeds(record.peaks[pool], normal))
        {
            pools.push(spec.name.clone());
        }
    }
    pools
}

/// The services that others need, and of which a covered failure destroys every instance. One that needs others itself
/// is a middle tier, unless it is named like a data store.
fn destroyed_back_ends(goal: &Goal, evidence: &Evidence) -> Vec<VerdictCondition> {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut destructions = evidence.covered_by(goal);
    destructions.retain(|(case, _)| case.damages_data(system));
    let needs = scenario.services.values().flat_map(|caller| caller.needs.keys());
    let needed: SortedSet<&String> = needs.collect();
    let mut conditions = Vec::new();
    for (service, (name, stated)) in (0..).zip(&scenario.services) {
        let is_carrier = |other: &String| scenario.services.get(other).is_some_and(|other| other.sla_of.is_some());
        let is_last = stated.needs.keys().all(is_carrier) || Scenario::has_data_name(name);
        let is_back_end = needed.contains(name) && stated.members.is_empty() && is_last && !is_carrier(name);
        if is_back_end
            && stated.stateful.is_none()
            && !scenario.holds_data(name)
            && let Some((case, _)) = destructions.iter().find(|(case, _)| fails_all_members(service, case, system))
        {
            let key = evidence.design.service_path(name, "stateful");
            let otherwise = goal.otherwise(f64::INFINITY, Some(case.disruption.label()));
            conditions.push(VerdictCondition::new(
                ConditionKind::TakenAsStateless,
                vec![name.clone()],
                key,
                Some(otherwise),
            ));
        }
    }
    conditions
}

/// The needed services with the name of a data store and several instances, which say nothing of a primary or of data.
/// If one instance were a primary without a failover, its failure would last until the repair.
fn stores_without_failover(goal: &Goal, evidence: &Evidence) -> Vec<VerdictCondition> {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut conditions: Vec<VerdictCondition> = Vec::new();
    for spec in goal.dependencies(system).services().map(|service| system.service(service)) {
        let stated = &scenario.services[&spec.name];
        let is_silent = stated.failover.is_none() && stated.stateful.is_none() && !scenario.holds_data(&spec.name);
        let key = format!("services.{}.stateful", spec.base);
        let is_known = conditions.iter().any(|condition| condition.key == key);
        if !is_silent || spec.instances.len() < 2 || !Scenario::has_data_name(&spec.name) || is_known {
            continue;
        }
        let mut failures = Vec::from_iter(evidence.covered_by(goal).into_iter().map(|(case, _)| case));
        failures.retain(|case| case.disruption.lasts > goal.limit());
        failures.shared_sort_by(|a, b| b.disruption.lasts.total_cmp(&a.disruption.lasts));
        let fails_instance = |case: &&Case| {
            let state = case.state_before(case.last_failure() + TICK, system);
            spec.instances.clone().any(|instance| !state.health.up(instance))
        };
        if let Some(longest) = failures.into_iter().find(fails_instance) {
            let failure = &longest.disruption;
            let otherwise = Otherwise { is_typical: true, ..goal.otherwise(failure.lasts, Some(failure.label())) };
            conditions.push(VerdictCondition::new(
                ConditionKind::TakenAsPool,
                vec![spec.base.clone()],
                key,
                Some(otherwise),
            ));
        }
    }
    conditions
}
