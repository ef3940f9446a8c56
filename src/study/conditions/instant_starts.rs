//! Challenges a pass in which a standby that is switched off starts in no time, because it states no `start`.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_core::value::{Law, Span};
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Readiness;
use hadr_scenario::query::standby::{has_start_step, serving_instances};
use hadr_scenario::without_place;

/// The time to boot a server and start its application, as the templates have it.
const USUAL_START: Span = Span(600.0);

/// A cold standby may take the usual time to start.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Stricter { propose, ask } };

fn propose(evidence: &Evidence) -> Stricter {
    let scenario = evidence.study.scenario;
    let mut stricter = Stricter::default();
    for (name, service) in &scenario.services {
        // A guest takes the time of its scheduler, and a step of a runbook or a promotion may include the start.
        let is_untimed = service.start.is_none() && service.runs_on.is_none() && service.failover.is_none();
        if service.standby == Some(Readiness::Cold)
            && is_untimed
            && !has_start_step(scenario, name)
            && serving_instances(scenario).get(name.as_str()) == Some(&0)
        {
            let key = evidence.design.service_path(name, "start");
            stricter.change_service(name, without_place(name), key, evidence).start = Some(Law::Fixed(USUAL_START));
        }
    }
    stricter
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("How long does the cold standby {} take to start?", some_of(&miss.names, NAMED));
    let question = OpenQuestion {
        topic: format!("how long {} takes to start", some_of(&miss.names, NAMED_IN_TOPIC)),
        statement: format!("the cold standby {} is assumed to start in no time", some_of(&miss.names, NAMED)),
        before_figure: Some(format!("; if it takes {USUAL_START}, ")),
        advice: ", or else state the real time".into(),
        is_default: true,
        ..miss.question("instant_start")
    };
    let replies = [
        Reply::assumed("no time").advise("state the real time"),
        Reply::otherwise(USUAL_START.to_string()).value(USUAL_START.to_string()),
    ];
    question.asking(asked, replies)
}
