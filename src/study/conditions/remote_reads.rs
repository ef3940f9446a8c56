//! Challenges a pass that assumes that callers read from a copy in another site.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::Accepted;
use hadr_scenario::query::find::{place_of_copy, placements, site};
use hadr_scenario::without_place;

/// It may be that no caller reads from such a copy.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_outages() || objective.limits_load(),
    test: Test::Stricter { propose, ask },
};

/// Sends no reads to the copies in sites without a member.
fn propose(evidence: &Evidence) -> Stricter {
    let scenario = evidence.study.scenario;
    let mut stricter = Stricter::default();
    for (name, service) in &scenario.services {
        for (copy, settings) in service.copies.iter().filter(|(copy, _)| service.reads_from(copy)) {
            let copy_site = site(scenario, place_of_copy(scenario, copy, settings));
            if placements(scenario, service).iter().all(|placement| site(scenario, placement) != copy_site) {
                let key = format!("{}.{copy}", evidence.design.service_path(name, "copies"));
                let label = format!("{}/{copy}", without_place(name));
                stricter.change_service(name, &label, key, evidence).stop_reading_from(copy);
            }
        }
    }
    stricter
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("Do callers read from the copy {} in another site?", some_of(&miss.names, NAMED));
    let question = OpenQuestion {
        topic: format!("whether {} serves reads", some_of(&miss.names, NAMED_IN_TOPIC)),
        statement: format!("callers are assumed to read from the copy {} in another site", some_of(&miss.names, NAMED)),
        before_figure: Some(format!("; if they do not, {}", miss.otherwise.unnamed_pool())),
        accepted_as: Some(Accepted::RemoteReads),
        ..miss.question("remote_reads")
    };
    question.asking(asked, [Reply::assumed("yes"), Reply::otherwise("no")])
}
