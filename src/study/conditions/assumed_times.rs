//! Challenges a pass that rests on a time for which nobody vouches: a guess, or a default without a source.
//!
//! Such a time decides the pass if twice that time would miss the limit. The times in the reason of the verdict are
//! doubled by arithmetic. A restore, a lag or a guessed time can also hide behind a longer one that is stated, so these
//! are doubled in further trials.

use super::challenge::{Challenge, Pass, Test};
use super::counterfactual;
use super::evidence::{Evidence, restored_sources};
use super::questions::on_guess;
use crate::objective::names_applications;
use crate::search::refine::exceeds;
use hadr_core::value::{Law, Span};
use hadr_results::figure::parameter::parameter;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reason::{Arithmetic, TermKind};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Replication, Service};
use hadr_scenario::query::promotion::inherited_lag;
use hadr_scenario::{Assumption, DefaultReaction, KeyPath};

/// A time that is assumed or guessed may really be twice as long.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_recovery() || objective.limits_data_loss(),
    test: Test::Each(examine),
};

/// The kind of its questions.
pub(crate) const ASSUMED_TIME: &str = "assumed_time";

/// A part of a figure, with the path of the key that sets it.
struct Summand<'r> {
    path: &'r str,
    seconds: f64,
}

/// The part of a figure that one assumed value sets.
struct AssumedPart<'a> {
    assumption: &'a Assumption,
    seconds: f64,
}

fn examine(pass: &mut Pass, evidence: &Evidence) {
    // A list of applications marks all its times as stated or guessed, and has its own rules for the guesses.
    if evidence.study.scenario.is_list() {
        return;
    }
    let mut questions = in_reason(pass, evidence);
    if questions.is_empty() {
        questions.extend(beside_reason(pass, evidence));
    }
    pass.found.questions.extend(questions);
}

/// Returns a question on each assumed value whose part of the verdict's figure exceeds the margin to the limit.
fn in_reason(pass: &Pass, evidence: &Evidence) -> Vec<OpenQuestion> {
    let Some(reason) = &pass.verdict.reason else { return Vec::new() };
    let mut parts: Vec<AssumedPart> = Vec::new();
    for summand in summands(&reason.arithmetic) {
        for assumption in assumptions_behind(summand.path, evidence) {
            // A time that is nested in the key of a summand, as in a health check, sets only a part of that summand.
            let is_nested = assumption.path.len() > evidence.design.locate(summand.path).path.len();
            let seconds = match assumption.value.parse::<Span>() {
                Ok(Span(time)) if is_nested => summand.seconds.min(time),
                _ => summand.seconds,
            };
            match parts.iter_mut().find(|part| part.assumption.path == assumption.path) {
                Some(part) => part.seconds += seconds,
                None => parts.push(AssumedPart { assumption, seconds }),
            }
        }
    }

    let worst = evidence.failures().find(|(case, _)| pass.verdict.when.as_ref() == Some(&case.disruption.name));
    let when = worst.map(|(case, _)| case.disruption.label());
    let mut questions = Vec::new();
    for AssumedPart { assumption, seconds } in parts {
        let doubled = reason.value + seconds;
        if exceeds(doubled, pass.objective.limit()) {
            let otherwise = pass.objective.value_under_other_assumption(doubled, when.clone());
            questions.push(question(assumption, otherwise, evidence));
        }
    }
    questions
}

/// Returns the parts of a recovery time or a data loss whose amount a key sets.
fn summands(arithmetic: &Arithmetic) -> Vec<Summand<'_>> {
    let mut summands = Vec::new();
    match arithmetic {
        Arithmetic::Recovery(path) => {
            // A wait for a busy team is represented by its parts, which are the other tasks of the team.
            for wait in path.waits.iter().chain(path.waits.iter().flat_map(|wait| &wait.parts)) {
                if let Some(key) = &wait.key
                    && wait.parts.is_empty()
                {
                    summands.push(Summand { path: &key.path, seconds: wait.duration });
                }
            }
        }
        Arithmetic::DataLoss(sum) => {
            for term in &sum.terms {
                // The key of any other term permits the loss, but does not set its amount.
                if let Some(key) = &term.key
                    && matches!(term.kind, TermKind::Lag | TermKind::CopyAge | TermKind::Undetected)
                {
                    summands.push(Summand { path: &key.path, seconds: term.value });
                }
            }
        }
        _ => {}
    }
    summands
}

/// Returns the guess, or the default times without a source, that set the value at a path.
fn assumptions_behind<'a>(path: &str, evidence: &Evidence<'a>) -> Vec<&'a Assumption> {
    let design = evidence.design;
    let Some(unconfirmed) = design.unconfirmed(path) else { return Vec::new() };
    if unconfirmed.is_guess {
        // A time that a fix requires is a target, which is close to the limit on purpose. A table of applications has
        // its own rules for guesses.
        if design.former_value(&unconfirmed.path).is_some() || names_applications(evidence.study.scenario) {
            return Vec::new();
        }
        return design.guessed().filter(|guess| guess.path == unconfirmed.path).collect();
    }
    let mut defaults = Vec::new();
    for default in design.assumed.iter().filter(|default| default.assumed && default.is_within(&unconfirmed.path)) {
        // A value in braces is a distribution. Other defaults, such as the depth of a health check, are no times.
        let is_time = default.value.parse::<Span>().is_ok() || default.value.starts_with('{');
        if is_time && !design.states(&default.path) && !is_usual_practice(&default.path, evidence) {
            defaults.push(default);
        }
    }
    defaults
}

/// Returns whether a default only describes how operators usually work: that they drain a server before its
/// maintenance, or that a long decision includes the time to notice.
fn is_usual_practice(path: &str, evidence: &Evidence) -> bool {
    let scenario = evidence.study.scenario;
    let keys = KeyPath::within(path, scenario);
    match keys.key() {
        "drain" => true,
        "notice" => {
            let person = keys.name.and_then(|name| scenario.people.get(name));
            person.is_some_and(|person| person.notice.mean() < DefaultReaction::read().notice)
        }
        _ => false,
    }
}

/// Returns a question on the first assumed restore or lag, or guessed promotion or start, that would miss the limit if it
/// were doubled, although it is not part of the worst case.
fn beside_reason(pass: &Pass, evidence: &Evidence) -> Option<OpenQuestion> {
    let objective = pass.objective;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    // No part of a figure is longer than the figure, so doubling a part at most doubles the figure.
    let is_near_limit = |value: f64| exceeds(2.0 * value, objective.limit());
    let mut near_limit = evidence.covered_by(objective);
    near_limit.retain(|(_, record)| is_near_limit(objective.measure(record, system)));
    if near_limit.is_empty() {
        return None;
    }

    for service in objective.dependencies(system).services() {
        let name = &system.service(service).name;
        let Some(stated) = scenario.services.get(name) else { continue };
        let times_of = if objective.limits_recovery() { recovery_times } else { lags };
        for (position, time) in times_of(&mut stated.clone()).into_iter().enumerate() {
            let path = format!("services.{name}.{}", time.key);
            let Some(assumption) = assumptions_behind(&path, evidence).pop() else { continue };
            let mut failures = near_limit.clone();
            failures.retain(|(_, record)| match time.kind {
                TimeKind::Restore => restored_sources(service, record, system).next().is_some(),
                TimeKind::Lag => is_near_limit(record.seconds_lost(service)),
                TimeKind::Takeover => true,
            });
            // Nearly every service has a default takeover of seconds, which is not worth trials of its own.
            if failures.is_empty() || (time.kind == TimeKind::Takeover && !evidence.design.states(&assumption.path)) {
                continue;
            }
            let mut slower = scenario.clone();
            let changed = slower.services.get_mut(name).expect("both designs have the same entries");
            *times_of(changed).swap_remove(position).law = Law::Fixed(Span(2.0 * time.law.mean()));
            let mut figures = counterfactual::of_design(evidence, &slower, &failures, &[pass.number]).figures;
            if let Some(otherwise) = figures.remove(&pass.number) {
                return Some(question(assumption, otherwise, evidence));
            }
        }
    }
    None
}

/// A time of a service, with its path within that service.
struct KeyedTime<'s> {
    kind: TimeKind,
    key: String,
    law: &'s mut Law,
}

#[derive(Clone, Copy, PartialEq)]
enum TimeKind {
    Restore,
    Lag,
    /// A promotion, or the start of an instance.
    Takeover,
}

fn recovery_times(service: &mut Service) -> Vec<KeyedTime<'_>> {
    let mut times = Vec::new();
    if let Some(restore) = &mut service.restore {
        times.push(KeyedTime { kind: TimeKind::Restore, key: "restore.duration".into(), law: &mut restore.duration });
    }
    if let Some(failover) = &mut service.failover {
        let law = &mut failover.promotion.duration;
        times.push(KeyedTime { kind: TimeKind::Takeover, key: "failover.promotion.duration".into(), law });
    }
    if let Some(law) = &mut service.start {
        times.push(KeyedTime { kind: TimeKind::Takeover, key: "start".into(), law });
    }
    times
}

fn lags(service: &mut Service) -> Vec<KeyedTime<'_>> {
    let mut with_own_lag = Vec::from_iter(service.copies.keys().cloned());
    with_own_lag.retain(|name| inherited_lag(service, name).is_none());
    let mut lags = Vec::new();
    for (name, copy) in service.copies.iter_mut().filter(|(name, _)| with_own_lag.contains(name)) {
        lags.push(KeyedTime { kind: TimeKind::Lag, key: format!("copies.{name}.lag"), law: &mut copy.lag });
    }
    if let Some(failover) = &mut service.failover
        && let Some(Replication::Asynchronous(replica)) = &mut failover.replication
    {
        lags.push(KeyedTime {
            kind: TimeKind::Lag,
            key: "failover.replication.asynchronous.lag".into(),
            law: &mut replica.lag,
        });
    }
    lags
}

fn question(assumption: &Assumption, otherwise: Otherwise, evidence: &Evidence) -> OpenQuestion {
    let Assumption { path, value, .. } = assumption;
    let name = parameter(path);
    let question = OpenQuestion {
        topic: name.clone(),
        before_figure: Some("; with twice the time, ".into()),
        is_default: true,
        ..OpenQuestion::new(ASSUMED_TIME, Vec::new(), path.clone(), Some(otherwise)).with("value", value)
    };
    let twice = Reply::otherwise("twice that").advise("state the real time");
    if evidence.design.states(path) {
        let question = OpenQuestion {
            statement: format!("{name} is only a guess"),
            detailed_statement: Some(format!("`{path}` is only a guess")),
            ..question
        };
        on_guess(question, format!("Is the guess of {value} for `{path}` right?"), twice, evidence.design)
    } else {
        let question = OpenQuestion {
            statement: format!("{name} is assumed to be {value}"),
            detailed_statement: Some(format!("`{path}` is assumed to be {value}")),
            advice: ", or else state the real time".into(),
            ..question
        };
        let replies = [Reply::assumed("yes").value(value), twice];
        question.asking(format!("Is the default of {value} for `{path}` right?"), replies)
    }
}
