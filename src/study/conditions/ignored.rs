//! Challenges a pass if the file has a statement that the simulation ignores, and following it could reverse the pass.
//!
//! The checks of the scenario list these statements. Each either adds a delay to recoveries, or *blocks* certain kinds
//! of objective, which cannot pass while the statement is ignored.

use super::challenge::{Challenge, Pass, Test};
use super::counterfactual::ChangedFailure;
use super::evidence::{Evidence, judged_value, waits_for_repair};
use crate::objective::CompiledObjective;
use hadr_core::seconds::YEAR;
use hadr_record::TrialRecord;
use hadr_results::Verdict;
use hadr_results::figure::amount::time;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Blocked, Ignored, Owner};
use hadr_scenario::{KeyPath, without_place};
use serde::Serialize;

/// A statement that has no effect may be meant to have one.
pub(super) const CHALLENGE: Challenge = Challenge { concerns: |_| true, test: Test::Each(examine) };

/// The warning on a statement that is not simulated as it is written.
#[derive(Serialize)]
pub(super) struct Warning {
    pub message: String,
    pub help: String,
    /// The most seconds that the statement would add to a recovery, or `None` for a route or a name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub delay: Option<f64>,
}

/// Builds the question on the statement at `key`.
pub(super) fn question(
    warning: Warning,
    subjects: Vec<String>,
    key: String,
    otherwise: Option<Otherwise>,
    evidence: &Evidence,
) -> OpenQuestion {
    let line = evidence.design.line(&key).map_or("a value".into(), |line| format!("line {line}"));
    let effect = warning.delay.map_or_default(|delay| format!(", and could add {}", time(delay)));
    let asked = format!("Does it matter that {line} is not simulated as written ({})?", warning.message);
    let replies = [Reply::assumed("no"), Reply::otherwise("yes").advise(&warning.help)];
    let question = OpenQuestion {
        topic: "a value that is not simulated as written".into(),
        statement: format!("a value is not simulated as written{effect}"),
        detailed_statement: Some(format!("{line} is not simulated as written{effect} ({})", warning.message)),
        advice: format!("; {}", warning.help),
        is_default: true,
        ..OpenQuestion::new("ignored", subjects, key, otherwise).with_all(warning)
    };
    question.asking(asked, replies)
}

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let Pass { objective, verdict, .. } = *pass;
    let mut given_advice = Vec::new();
    for ignored in evidence.design.ignored.iter().filter(|ignored| is_involved(&ignored.owner, objective, evidence)) {
        if objective.limits_recovery() && is_in_uncovered_runbook(&ignored.path, objective, evidence) {
            continue;
        }
        let Ignored { path, message, help, delay, blocks, .. } = ignored.clone();
        let otherwise = match delay {
            Some(delay) if objective.limits_outages() && KeyPath::new(&path).section() == "people" => {
                with_delay_of_person(delay, objective, verdict, evidence)
            }
            Some(delay) if objective.limits_outages() => with_delay(delay, objective, verdict, evidence),
            _ => None,
        };
        let is_blocked = blocks.iter().any(|&kind| is_of_kind(kind, objective, evidence));
        // One change can mend several statements, such as the two names of an entry and its fallback.
        if (otherwise.is_some() || is_blocked) && !given_advice.contains(&help) {
            given_advice.push(help.clone());
            pass.ask(question(Warning { message, help, delay }, Vec::new(), path, otherwise, evidence));
        }
    }
}

/// Returns whether an objective is of a kind that an ignored statement blocks.
fn is_of_kind(kind: Blocked, objective: &CompiledObjective, evidence: &Evidence) -> bool {
    match kind {
        Blocked::Rto => objective.limits_recovery(),
        Blocked::RtoWithRepair => {
            let mut covered = evidence.covered_by(objective).into_iter();
            objective.limits_recovery()
                && covered.any(|(case, record)| waits_for_repair(objective, case, record, evidence.system()))
        }
        Blocked::Rpo => objective.limits_data_loss(),
        Blocked::Availability => objective.limits_downtime(),
        Blocked::Utilization => objective.limits_load(),
        Blocked::LossFrequency => objective.limits_loss_frequency(),
    }
}

/// Returns whether a path is a step of a runbook that runs in some failure, but in no failure that the objective
/// covers.
fn is_in_uncovered_runbook(path: &str, objective: &CompiledObjective, evidence: &Evidence) -> bool {
    let system = evidence.system();
    let starts_runbook = |record: &TrialRecord| {
        let mut runbooks =
            record.operations.executed_runbooks.iter().filter_map(|run| system.runbook_subject(run.runbook));
        runbooks.any(|runbook| path.starts_with(&format!("runbooks.{}.steps.", runbook.name)))
    };
    evidence.failures().any(|(_, record)| starts_runbook(record))
        && !evidence.covered_by(objective).iter().any(|(_, record)| starts_runbook(record))
}

/// Returns whether the objective depends on the entry that has an ignored statement.
fn is_involved(owner: &Owner, objective: &CompiledObjective, evidence: &Evidence) -> bool {
    let system = evidence.system();
    let needed = objective.dependencies(system);
    match owner {
        Owner::Service(name) => needed.services().any(|service| system.service(service).base == *name),
        Owner::Users(name) => needed.users().iter().any(|&group| without_place(&system.user_group(group).name) == name),
        Owner::Design => true,
    }
}

/// Returns an upper bound on the figure if every outage lasts `delay` seconds longer, or `None` if an RTO is still met.
/// For an availability, it returns the amount by which the estimate would rise.
pub(super) fn with_delay(
    delay: f64,
    objective: &CompiledObjective,
    verdict: &Verdict,
    evidence: &Evidence,
) -> Option<Otherwise> {
    if !objective.is_annual() {
        let value = verdict.value + delay;
        return (value > objective.limit()).then(|| objective.value_under_other_assumption(value, None));
    }
    annual_gain(delay, &evidence.covered_by(objective), objective, evidence)
}

/// Works like [`with_delay`] for the unused time of a person, which can delay only a repair or an operator's task.
fn with_delay_of_person(
    delay: f64,
    objective: &CompiledObjective,
    verdict: &Verdict,
    evidence: &Evidence,
) -> Option<Otherwise> {
    let system = evidence.system();
    let mut failures = evidence.covered_by(objective);
    failures.retain(|(case, record)| {
        !record.operations.executed_runbooks.is_empty() || waits_for_repair(objective, case, record, system)
    });
    if objective.is_annual() {
        return annual_gain(delay, &failures, objective, evidence);
    }
    let recoveries = failures.iter().map(|(case, record)| judged_value(objective, verdict, case, record, system));
    let value = recoveries.filter(|&recovery| recovery > 0.0).reduce(f64::max)? + delay;
    (value > objective.limit()).then(|| objective.value_under_other_assumption(value, None))
}

/// Returns the amount by which an availability's figure would rise if the outages of these failures lasted `delay`
/// seconds longer.
fn annual_gain(
    delay: f64,
    failures: &[ChangedFailure],
    objective: &CompiledObjective,
    evidence: &Evidence,
) -> Option<Otherwise> {
    let mut gain = 0.0;
    for (case, record) in failures {
        let downtimes = objective.downtimes(record, &(case.at..case.at + YEAR), evidence.system());
        if let Some(mtbf) = case.disruption.mtbf
            && downtimes.iter().any(|&downtime| downtime > 0.0)
        {
            gain += objective.annual_effect(delay, mtbf / f64::from(case.disruption.count()));
        }
    }
    (gain > 0.0).then(|| objective.value_under_other_assumption(gain, None))
}
