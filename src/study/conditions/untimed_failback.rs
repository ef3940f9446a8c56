//! Challenges a pass that rests on a quick failback, if the vendor gives a long time for the whole procedure.
//!
//! Users are mostly degraded in such a procedure, and not down, so its time is no default for the switchover.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use super::profile_limits;
use hadr_core::value::Span;
use hadr_results::objective::condition::ProductLimit;
use hadr_results::objective::question::OpenQuestion;
use hadr_sim::system::Service;

/// The keys of a `failover` of which each states the time of a failback.
const TIMES: [&str; 2] = ["switchover", "promotion.duration"];

/// A failback whose time the file does not state may take as long as the vendor says.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.times_degraded_failbacks(), test: Test::Each(examine) };

fn examine(pass: &mut Pass, evidence: &Evidence) {
    for service in pass.objective.dependencies(evidence.system()).services() {
        // The services of an `in_each` share one key.
        if let Some(question) = question(service, pass, evidence)
            && pass.found.questions.iter().all(|asked| asked.facts.key != question.facts.key)
        {
            pass.ask(question);
        }
    }
}

fn question(service: Service, pass: &Pass, evidence: &Evidence) -> Option<OpenQuestion> {
    let design = evidence.design;
    let name = &evidence.system().service(service).name;
    let (product, time) = design.documented_failback(name)?;
    let is_stated = TIMES.iter().any(|key| design.states(&format!("services.{name}.failover.{key}")));
    if is_stated || time.0 <= pass.objective.limit() {
        return None;
    }
    let (case, _) = evidence
        .covered_by(pass.objective)
        .into_iter()
        .find(|(_, record)| record.operations.automatic_failbacks.iter().any(|failback| failback.service == service))?;
    let limit = ProductLimit {
        product: product.into(),
        when: case.disruption.label(),
        message: format!("its vendor's target for a whole failback is {time}, in which users are mostly degraded"),
        advice: "the time of your last failback".into(),
        source: "the vendor's recovery time for a failback".into(),
    };
    let otherwise = pass.objective.value_under_other_assumption(time.0, None);
    let key = design.service_path(name, "failover.switchover");
    let simulated = design.scenario.services[name].failover.as_ref()?.promotion.duration.mean();
    let question = profile_limits::question(limit, vec![name.clone()], key, Some(otherwise));
    let values = vec![Span(simulated).to_string(), time.to_string()];
    Some(profile_limits::with_values(question, values, "a runbook with a timed `fail_back` step is better"))
}
