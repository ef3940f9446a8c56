//! Challenges a pass in which users reach no data store, although the design has one. A `needs` is probably missing.
//!
//! A store that an objective names is left out, since the author has it judged by itself.

use super::challenge::{Challenge, Test};
use super::evidence::Evidence;
use super::stricter::{Miss, Stricter};
use hadr_core::phrase::some_of;
use hadr_core::value::{Load, Span};
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_results::objective::question::{NAMED, NAMED_IN_TOPIC, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Map, Need, Objective};
use hadr_scenario::{Scenario, without_place};

/// The users may need the store.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_outages() && objective.named_services().is_empty(),
    test: Test::Stricter { propose, ask },
};

fn propose(evidence: &Evidence) -> Stricter {
    let scenario = evidence.study.scenario;
    let mut stricter = Stricter::default();
    let Some(first_users) = scenario.users.keys().next() else { return stricter };
    // Users that state their `needs` have said what they need beside their entry point.
    if scenario.is_list() || scenario.users.keys().any(|name| evidence.design.states(&format!("users.{name}.needs"))) {
        return stricter;
    }
    let system = evidence.system();
    let is_store = |name: &str| scenario.holds_data(name) || Scenario::has_data_name(name);
    let all_users =
        Vec::from_iter((0..system.user_groups.len()).map(|group| OutageSubject::Users { group, full: true }));
    if Dependencies::of_all(&all_users, system).services().any(|service| is_store(&system.service(service).name)) {
        return stricter;
    }
    let key = format!("users.{}.needs", without_place(first_users));
    for store in scenario.services.keys().filter(|name| is_store(name) && stands_alone(name, scenario)) {
        // The need has no load, since that of the users may be in another unit than the capacity of the store.
        let load = Some(Load { each: 0.0, unit: String::new(), per: String::new() });
        let need = Need { only: None, tolerate: Span(0.0), then: None, load, load_without: Map::new() };
        for users in stricter.change(store, store, key.clone(), evidence).users.values_mut() {
            users.needs.insert(store.clone(), need.clone());
        }
    }
    stricter
}

/// Returns whether a service is not one of several places, and has no part in another service, a feature or an objective.
fn stands_alone(name: &str, scenario: &Scenario) -> bool {
    let has_part = scenario.services.values().any(|other| {
        let voters = other.failover.iter().flat_map(|failover| failover.voters.iter().chain(&failover.witness));
        other.needs.contains_key(name)
            || other.members.iter().chain(&other.stored_on).chain(&other.runs_on).any(|part| part.0 == name)
            || voters.map(|voter| &voter.0).any(|voter| voter.split('/').next() == Some(name))
    });
    let is_of_feature = scenario.features.values().any(|feature| feature.needs.contains_key(name));
    let is_judged = scenario.objectives.values().flat_map(Objective::subjects).any(|subject| subject == name);
    without_place(name) == name && !has_part && !is_of_feature && !is_judged
}

fn ask(miss: Miss, _: &Evidence) -> OpenQuestion {
    let asked = format!("Do users need {}?", some_of(&miss.names, NAMED));
    let replies =
        [Reply::otherwise("yes").value(format!("[{}]", miss.names.join(", "))), Reply::assumed("no").value("[]")];
    let question = OpenQuestion {
        topic: format!("whether users need {}", some_of(&miss.names, NAMED_IN_TOPIC)),
        statement: format!("users are assumed not to need {}", some_of(&miss.names, NAMED)),
        before_figure: Some("; if they do, ".into()),
        advice: ", or else add it to the `needs` of the service that calls it".into(),
        is_default: true,
        ..miss.question("unreached_store")
    };
    question.asking(asked, replies)
}
