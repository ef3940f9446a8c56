//! Challenges a pass that assumes that a failed member is replaced before anything has detected its failure.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::query::members::replaced_at_once;
use hadr_scenario::without_place;

/// A member that states no health check is replaced at once, but may really need the time of the default check.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Stricter { propose, ask } };

fn propose(evidence: &Evidence) -> Stricter {
    let mut stricter = Stricter::default();
    for name in replaced_at_once(evidence.study.scenario) {
        let key = evidence.design.service_path(name, "health_check");
        stricter.change_service(name, without_place(name), key, evidence).health_check_is_stated = true;
    }
    stricter
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("Is a failure of {} noticed at once?", some_of(&miss.names, NAMED));
    let question = OpenQuestion {
        topic: format!("how a failure of {} is detected", some_of(&miss.names, NAMED_IN_TOPIC)),
        statement: format!("the member {} is assumed to be replaced without detection", some_of(&miss.names, NAMED)),
        before_figure: Some("; with the default health check, ".into()),
        is_default: true,
        ..miss.question("instant_detection")
    };
    let replies = [Reply::assumed("yes").value("{noticed_after: 0 s}"), Reply::otherwise("no").value("{}")];
    question.asking(asked, replies)
}
