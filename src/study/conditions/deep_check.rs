//! Challenges a pass that assumes deep health checks, although the file does not say that they are deep.
//!
//! A *deep* check also fails when a dependency of its service is down. A *shallow* check tests only the service itself.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test, in_all_failures};
use super::counterfactual::{self, ChangedFailure, Consequences};
use hadr_core::phrase::some_of;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::query::check_depth::CheckDepths;
use hadr_scenario::{Scenario, without_place};
use std::collections::BTreeMap;

/// The health checks may be shallow.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Together(examine) };

/// Makes all assumed deep checks shallow. To find the services that matter, it then makes each service's check shallow
/// by itself, in the failures that have become worse.
fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let evidence = inquiry.evidence;
    let scenario = evidence.study.scenario;
    let depths = CheckDepths::of(scenario);
    let mut assumed: Vec<&String> = scenario.services.keys().collect();
    // Keep the services whose checks are deep only by default.
    assumed.retain(|name| depths.is_deep(name) && scenario.services[*name].stated_deep_check().is_none());
    // An entry of the file, such as `web`, can expand to several services, such as `web@dc1` and `web@dc2`.
    let mut entries: Vec<&str> = assumed.iter().map(|name| without_place(name)).collect();
    entries.dedup();
    if entries.is_empty() {
        return;
    }
    let Consequences { mut figures, worse } =
        in_all_failures(&with_shallow(&entries, &assumed, scenario), passes, evidence);
    let mut subjects: BTreeMap<usize, Vec<String>> = BTreeMap::new();
    if entries.len() > 1 && !figures.is_empty() {
        let all_failures = Vec::from_iter(evidence.failures());
        let failures: Vec<ChangedFailure> = worse.into_iter().map(|position| all_failures[position]).collect();
        let affected = Vec::from_iter(figures.keys().copied());
        for &entry in &entries {
            let shallow = with_shallow(&[entry], &assumed, scenario);
            for (number, _) in counterfactual::of_design(evidence, &shallow, &failures, &affected).figures {
                subjects.entry(number).or_default().push(entry.into());
            }
        }
    }

    // One answer must settle the question, however many checks it concerns.
    let key = match entries[..] {
        [only] => format!("services.{only}.health_check.deep"),
        _ => "assume.health_check.deep".into(),
    };
    for pass in passes {
        let Some(otherwise) = figures.remove(&pass.number) else { continue };
        let subjects =
            subjects.remove(&pass.number).unwrap_or_else(|| entries.iter().map(ToString::to_string).collect());
        pass.ask(question(subjects, key.clone(), otherwise));
    }
}

/// Copies the scenario, and gives a shallow check to each `assumed` service that belongs to one of the `entries`.
fn with_shallow(entries: &[&str], assumed: &[&String], scenario: &Scenario) -> Scenario {
    let mut shallow = scenario.clone();
    for name in assumed.iter().filter(|name| entries.contains(&without_place(name))) {
        let check = shallow.services.get_mut(*name).and_then(|service| service.health_check.as_mut());
        check.expect("a service with a deep check has a check").deep = Some(false);
    }
    shallow
}

fn question(services: Vec<String>, key: String, otherwise: Otherwise) -> OpenQuestion {
    let asked = format!("Does the health check of {} test its dependencies?", some_of(&services, NAMED));
    let question = OpenQuestion {
        topic: format!("whether the health check of {} is deep", some_of(&services, NAMED_IN_TOPIC)),
        statement: format!(
            "the health check of {} is assumed to fail with its dependencies",
            some_of(&services, NAMED)
        ),
        before_figure: Some("; if it does not, ".into()),
        is_default: true,
        ..OpenQuestion::new("deep_check", services, key, Some(otherwise))
    };
    let replies = [Reply::assumed("yes").value("true"), Reply::otherwise("no").value("false")];
    question.asking(asked, replies)
}
