//! Challenges a pass that rests on the timeout of one client of a product, if other common clients wait longer.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::profile_limits;
use super::stricter::{Miss, Stricter};
use hadr_core::value::{Law, Span};
use hadr_results::objective::condition::ProductLimit;
use hadr_results::objective::question::OpenQuestion;
use hadr_scenario::without_place;

/// The clients of a service that states no time for its failover may be the slower ones.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Stricter { propose, ask } };

fn propose(evidence: &Evidence) -> Stricter {
    let design = evidence.design;
    let mut stricter = Stricter::default();
    for name in evidence.study.scenario.services.keys() {
        let Some((_, slow)) = design.promotion_for_slow_clients(name) else { continue };
        let states = |key: &str| design.states(&format!("services.{name}.failover.{key}"));
        if !states("promotion.duration") && !states("takes") {
            let key = design.service_path(name, "failover.promotion.duration");
            let changed = stricter.change_service(name, without_place(name), key, evidence);
            changed.failover.as_mut().expect("it has a failover product").promotion.duration = Law::Fixed(slow);
        }
    }
    stricter
}

fn ask(miss: Miss, evidence: &Evidence) -> OpenQuestion {
    let name = &miss.first.service;
    let (product, slow) = evidence.design.promotion_for_slow_clients(name).expect("it has made this a subject");
    let failover = evidence.study.scenario.services[name].failover.as_ref().expect("it has a failover product");
    let usual = Span(failover.promotion.duration.mean());
    let advice = "the timeout of your clients, less the time of detection";
    let limit = ProductLimit {
        product: product.into(),
        when: miss.otherwise.when.clone().unwrap_or("a failover".into()),
        message: format!("some of its client libraries wait {} longer for a silent server", Span(slow.0 - usual.0)),
        advice: advice.into(),
        source: "the default timeouts of its client libraries".into(),
    };
    let question = profile_limits::question(limit, miss.names, miss.first.key.clone(), Some(miss.otherwise));
    profile_limits::with_values(question, vec![usual.to_string(), slow.to_string()], &format!("that is {advice}"))
}
