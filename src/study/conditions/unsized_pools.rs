//! Challenges a utilization that is met only because a pool which takes over load states no capacity.
//!
//! Such a pool is not judged. Its servers are probably like those that it stands in for, which are its *model*: the same
//! service in another place, or another entry point of the same users.

use super::challenge::{Challenge, Pass, Test};
use super::evidence::Evidence;
use crate::search::refine::exceeds;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::{Scenario, without_place};

/// A pool without a capacity may have that of its model.
pub(super) const CHALLENGE: Challenge = Challenge {
    concerns: |objective| objective.limits_load() && objective.named_services().is_empty(),
    test: Test::Each(examine),
};

fn examine(pass: &mut Pass, evidence: &Evidence) {
    let objective = pass.objective;
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let judged = objective.loaded_pools(system);
    let covered = evidence.covered_by(objective);
    for (pool, spec) in system.services.iter().enumerate() {
        if spec.capacity.is_finite() || spec.is_managed || !spec.members.is_empty() {
            continue;
        }
        let mut models = judged.iter().map(|&other| system.service(other));
        let Some(model) = models.find(|other| are_alternatives(&spec.base, &other.base, scenario)) else { continue };
        let mut worst: Option<Otherwise> = None;
        for (case, record) in &covered {
            let load = record.loads.peaks[pool];
            let highest = worst.as_ref().map_or(objective.limit(), |worst| worst.value);
            if exceeds(load, evidence.normal.loads.peaks[pool]) && exceeds(load / model.capacity, highest) {
                let when = case.disruption.label();
                worst = Some(objective.value_under_other_assumption(load / model.capacity, Some(when)));
            }
        }
        let Some(otherwise) = worst else { continue };
        let name = &spec.name;
        let key = evidence.design.service_path(name, "capacity_each");
        let capacity = scenario.services[&model.name].capacity_each.as_ref();
        let value = capacity.map(|amount| format!("{} {}", amount.value, amount.unit));
        let like_model = Reply { value, ..Reply::otherwise(format!("like {}", model.name)) };
        let question = OpenQuestion {
            topic: format!("the capacity of {name}"),
            statement: format!("the capacity of {name} is assumed to be unlimited"),
            before_figure: Some(format!("; with servers like those of {}, it ", model.name)),
            advice: ", or else state the real capacity".into(),
            is_default: true,
            ..OpenQuestion::new("unsized_pool", vec![name.clone()], key, Some(otherwise))
        };
        let replies = [Reply::assumed("unlimited").advise("state the real capacity"), like_model];
        pass.ask(question.asking(format!("What is the capacity of {name}?"), replies));
    }
}

/// Returns whether two services, named without their places, are the same or are entry points of one user group.
fn are_alternatives(first: &str, second: &str, scenario: &Scenario) -> bool {
    first == second
        || scenario.users.values().any(|users| {
            let named = users.fallback.iter().chain([&users.enter]).map(|name| &name.0);
            let entries = Vec::from_iter(named.chain(users.split.keys()).map(|name| without_place(name)));
            entries.contains(&first) && entries.contains(&second)
        })
}
