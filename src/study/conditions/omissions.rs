//! Notes on what a pass leaves out because the file is silent: the capacity or the data of services, and the last users.

use super::evidence::{Evidence, fails_all_members};
use crate::goal::Goal;
use crate::search::refine::exceeds;
use hadr_core::sorted::SortedSet;
use hadr_results::failure::overload::FULL;
use hadr_results::objective::note::Note;
use hadr_scenario::model::Writers;
use hadr_scenario::{Scenario, without_place};
use hadr_sim::system::graph::{PoolId, PoolKind};

pub(super) fn note(goal: &Goal, evidence: &Evidence) -> Option<Note> {
    if goal.limits_recovery() {
        let services = stores_without_failover(goal, evidence);
        (!services.is_empty()).then_some(Note::TakenAsPool { services })
    } else if !goal.watches().is_empty() || !goal.judged_hosts.is_empty() {
        None
    } else if goal.limits_load() {
        let pools = pools_without_capacity(goal, evidence);
        (!pools.is_empty()).then_some(Note::PoolsWithoutCapacity { pools })
    } else if goal.limits_data_loss() {
        let services = destroyed_back_ends(goal, evidence);
        (!services.is_empty()).then_some(Note::TakenAsStateless { services })
    } else {
        None
    }
}

/// The failure after which the users whom an RTO leaves out by default are down longest, if that exceeds its limit.
pub(super) fn last_users(goal: &Goal, evidence: &Evidence) -> Option<Note> {
    if !goal.limits_recovery() || evidence.design.states(&goal.key("until")) {
        return None;
    }
    let system = evidence.system();
    let mut longest = goal.limit();
    let mut note = None;
    for (case, record) in evidence.covered_by(goal) {
        if let Some(seconds) = goal.until_last_user(record, system)
            && exceeds(seconds, longest)
            && exceeds(seconds, goal.measure(record, system))
        {
            longest = seconds;
            let seconds = seconds.is_finite().then_some(seconds);
            note = Some(Note::LastUsers { when: case.disruption.label(), seconds });
        }
    }
    note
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
        let utilization = evidence.normal.peaks[service as usize] / spec.capacity;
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

/// The services that others need, and of which a covered failure destroys every instance.
fn destroyed_back_ends(goal: &Goal, evidence: &Evidence) -> Vec<String> {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut destructions = evidence.covered_by(goal);
    destructions.retain(|(case, _)| case.damages_data(system));
    let needs = scenario.services.values().flat_map(|caller| caller.needs.keys());
    let needed: SortedSet<&String> = needs.collect();
    let mut names = Vec::new();
    for (service, (name, stated)) in (0..).zip(&scenario.services) {
        let is_back_end = needed.contains(name) && stated.members.is_empty();
        if is_back_end
            && stated.stateful.is_none()
            && !scenario.holds_data(name)
            && destructions.iter().any(|(case, _)| fails_all_members(service, case, system))
        {
            names.push(name.clone());
        }
    }
    names
}

/// The needed services with the name of a data store and several instances, which say nothing of a primary or of data.
fn stores_without_failover(goal: &Goal, evidence: &Evidence) -> Vec<String> {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let mut names = Vec::new();
    for spec in goal.dependencies(system).services().map(|service| system.service(service)) {
        let stated = &scenario.services[&spec.name];
        let is_silent = stated.failover.is_none() && stated.stateful.is_none() && !scenario.holds_data(&spec.name);
        if is_silent && spec.instances.len() > 1 && Scenario::has_data_name(&spec.name) && !names.contains(&spec.base) {
            names.push(spec.base.clone());
        }
    }
    names
}
