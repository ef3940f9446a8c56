//! Challenges the passes that a known shortcoming of the model or of an import may decide.
//!
//! Each challenge here checks whether the covered failures run into one thing that the simulation leaves out. No key
//! can describe such a thing, so the user settles the question with `accepts: model_limits` in the objective.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::{Evidence, promotions};
use crate::failures::case::Case;
use hadr_core::lists::UniqueList;
use hadr_core::phrase::some_of;
use hadr_record::TrialRecord;
use hadr_results::Kind;
use hadr_results::objective::question::{NAMED, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Accepted, Enough, Replication};
use hadr_sim::system::{Command, Component, NodeIdentity, Service, System};
use hadr_sim::{Injection, LinkUse};
use std::collections::BTreeMap;

/// The writes to a service do not rise in the model while a backlog drains.
pub(super) const DRAINING_BACKLOG: Challenge =
    Challenge { concerns: |objective| objective.limits_data_loss(), test: Test::Each(draining_backlog) };

/// The model leaves out the time in which the queue of a collapsed pool drains.
pub(super) const COLLAPSED_QUEUE: Challenge =
    Challenge { concerns: |objective| objective.limits_recovery(), test: Test::Each(collapsed_queue) };

/// A block copy can be promoted before it has caught up.
pub(super) const UNFINISHED_RESYNC: Challenge = Challenge {
    concerns: |objective| objective.limits_recovery() || objective.limits_data_loss(),
    test: Test::Each(unfinished_resync),
};

/// The file says itself that the model of a service is incomplete.
pub(super) const UNMODELED: Challenge = Challenge { concerns: |_| true, test: Test::Each(unmodeled) };

/// A standby that hangs is simulated as if it still acknowledged writes.
pub(super) const HUNG_STANDBY: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Each(hung_standby) };

/// Builds the question on a shortcoming of the model.
pub(super) fn question(message: String, subjects: Vec<String>, key: String) -> OpenQuestion {
    let asked = format!("Can this be ignored: {message}?");
    worded(&asked, message, subjects, key)
}

fn worded(asked: &str, message: String, subjects: Vec<String>, key: String) -> OpenQuestion {
    let question = OpenQuestion {
        topic: "a limit of the model".into(),
        statement: message.clone(),
        accepted_as: Some(Accepted::ModelLimits),
        ..OpenQuestion::new("model_limit", subjects, key, None).with("message", message)
    };
    question.asking(asked, [Reply::assumed("yes"), Reply::untried("no")])
}

/// Asks about the first service whose writes come from a backlog, and share the bandwidth of a link.
fn draining_backlog(pass: &mut Pass, evidence: &Evidence) {
    let system = evidence.system();
    let mut holders = pass.objective.data_holders(system);
    holders.retain(|&service| system.has_writes_from_backlog(service));
    if holders.is_empty() {
        return;
    }
    let links = LinkUse::new(system);
    let mut senders = links.directions.iter().flat_map(|direction| &direction.senders);
    if let Some(&sender) = senders.find(|sender| holders.contains(sender)) {
        let name = &system.service(sender).name;
        let message = format!("a draining backlog adds lag by writing faster to {name}, which is not counted");
        pass.ask(question(message, Vec::new(), pass.objective.key("accepts")));
    }
}

/// Asks if a pool collapses under overload in a covered failure.
fn collapsed_queue(pass: &mut Pass, evidence: &Evidence) {
    if let Some(pool) = pass.objective.collapsed_pool(pass.number as u32, evidence.outcomes, evidence.system()) {
        let message = format!(
            "the result is a lower bound: after a collapse, {pool} also has to work off its queue, and neither the \
             retries of its callers nor the caches that it cannot fill meanwhile are counted"
        );
        pass.ask(question(message, Vec::new(), pass.objective.key("accepts")));
    }
}

/// Asks one question for each text under `unmodeled` of the services that an objective involves.
fn unmodeled(pass: &mut Pass, evidence: &Evidence) {
    let system = evidence.system();
    let mut by_text: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for service in pass.objective.dependencies(system).services().map(|service| system.service(service)) {
        for text in evidence.study.scenario.services.get(&service.name).into_iter().flat_map(|spec| &spec.unmodeled) {
            by_text.entry(text).or_default().push_new(service.base.clone());
        }
    }
    for (text, subjects) in by_text {
        let message = format!("the model of {} is incomplete ({text})", some_of(&subjects, NAMED));
        let key = evidence.design.service_path(&subjects[0], "unmodeled");
        // Every report has the text itself below its title.
        let asked = format!("Can what the model of {} leaves out be ignored?", some_of(&subjects, NAMED));
        pass.ask(worded(&asked, message, subjects, key));
    }
}

/// Asks about the first covered failure in which a synchronous standby hangs, and could stall commits.
fn hung_standby(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let needed = objective.dependencies(system);
    for (case, _) in evidence.covered_by(objective) {
        let [(_, Injection::Command(Command::Fail(mode)))] = case.script[..] else { continue };
        let Component::Instance(instance) = system.failure_mode(mode).component else { continue };
        let service = system.service_of(instance);
        // A gray failure of all requests is a hang. An instance that is not the leader is a standby.
        let is_hung_standby =
            system.mode_of(mode).gray == Some(1.0) && !case.disruption.classes.contains(&Kind::Leader);
        if is_hung_standby && needed.contains(service) && waits_for_any_standby(service, evidence) {
            let when = case.disruption.label();
            let message =
                format!("a synchronous standby that hangs ({when}) may stall every commit, which is not simulated");
            pass.ask(question(message, vec![system.service(service).base.clone()], objective.key("accepts")));
            return;
        }
    }
}

/// Returns whether the silence of one standby can hold up a write.
fn waits_for_any_standby(service: Service, evidence: &Evidence) -> bool {
    let spec = evidence.system().service(service);
    let stated = &evidence.study.scenario.services[&spec.name];
    let Some(Replication::Synchronous(rule)) =
        stated.failover.as_ref().and_then(|failover| failover.replication.as_ref())
    else {
        return false;
    };
    let standbys = spec.instances.iter().count() as u32 - 1;
    match rule.wait_for {
        Enough::All => true,
        Enough::Majority => standbys < 2,
        Enough::Count(count) => standbys <= count || stated.traits.names_standbys,
    }
}

/// Asks about each needed service whose copy is promoted, in a covered failure, before it has caught up.
fn unfinished_resync(pass: &mut Pass, evidence: &Evidence) {
    let system = evidence.system();
    let covered = evidence.covered_by(pass.objective);
    let needed = pass.objective.dependencies(system);
    for service in needed.services().filter(|&service| system.replicates(service)) {
        if let Some((case, _)) =
            covered.iter().find(|(case, record)| promotes_partial_copy(service, case, record, system))
        {
            let message = format!(
                "a copy of {} can be promoted while it is catching up ({}), but without a snapshot such a block copy is \
                 unusable",
                system.service(service).name,
                case.disruption.label()
            );
            pass.ask(question(message, Vec::new(), pass.objective.key("accepts")));
        }
    }
}

/// Returns whether a trial promotes a copy that was inconsistent at the time of the preceding failure, because it was
/// still catching up.
fn promotes_partial_copy(service: Service, case: &Case, record: &TrialRecord, system: &System) -> bool {
    // A copy can be catching up only if an earlier failure has interrupted it.
    if case.failures(system).all(|(at, _)| at == case.at) {
        return false;
    }
    for promotion in promotions(service, record, system) {
        let earlier_failures = case.failures(system).filter(|(at, _)| *at <= promotion.at);
        let Some((failed_at, _)) = earlier_failures.last() else { continue };
        let state = case.state_before(failed_at, system);
        for group in system.partitions_of(service) {
            for node in state.serve.partition(group).inconsistent_copies(failed_at).iter() {
                if let NodeIdentity::Instance(instance) = system.node(group, node)
                    && system.instance_subject(instance).name == promotion.event.subject.name
                {
                    return true;
                }
            }
        }
    }
    false
}
