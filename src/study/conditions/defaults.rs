//! The favorable defaults without which a pass would be a miss.

use super::counterfactual::{self, Changed, Consequences};
use super::evidence::Evidence;
use hadr_core::sorted::SortedMap;
use hadr_results::objective::condition::{ConditionKind, VerdictCondition};
use hadr_results::objective::otherwise::Otherwise;
use hadr_scenario::model::Accepted;
use hadr_scenario::query::check_depth::CheckDepths;
use hadr_scenario::query::find::{OUTSIDE, spots};
use hadr_scenario::without_place;
use hadr_sim::system::Component;

/// Conditions, each with the number of its objective.
pub(super) type Found = Vec<(usize, VerdictCondition)>;

/// `passing` are the numbers of the objectives that are met, or may turn out to be.
pub(super) fn all(evidence: &Evidence, passing: &[usize]) -> Found {
    let goals = evidence.study.context.goals;
    let mut on_downtime = passing.to_vec();
    on_downtime.retain(|&number| goals[number].limits_recovery() || goals[number].limits_downtime());
    let mut found = Found::new();
    if !on_downtime.is_empty() {
        found.extend(deep_checks(evidence, &on_downtime));
    }
    found.extend(managed_services(evidence, passing));
    found
}

/// Makes all assumed deep checks shallow, and then each service's alone in the failures that this has made worse.
fn deep_checks(evidence: &Evidence, objectives: &[usize]) -> Found {
    let scenario = evidence.study.scenario;
    let depths = CheckDepths::of(scenario);
    let mut assumed: Vec<&String> = scenario.services.keys().collect();
    assumed.retain(|name| depths.is_deep(name) && scenario.services[*name].has_deep_check().is_none());
    let mut entries: Vec<&str> = assumed.iter().map(|name| without_place(name)).collect();
    entries.dedup();
    if entries.is_empty() {
        return Found::new();
    }
    let with_shallow = |entries: &[&str], failures: &[Changed], objectives: &[usize]| {
        let mut shallow = scenario.clone();
        for name in assumed.iter().filter(|name| entries.contains(&without_place(name))) {
            let check = shallow.services.get_mut(*name).and_then(|service| service.health_check.as_mut());
            check.expect("a service with a deep check has a check").deep = Some(false);
        }
        counterfactual::of_design(evidence, &shallow, failures, objectives)
    };
    let failures = Vec::from_iter(evidence.failures());
    let Consequences { figures, worse } = with_shallow(&entries, &failures, objectives);
    let mut subjects: SortedMap<usize, Vec<String>> = SortedMap::new();
    if entries.len() > 1 && !figures.is_empty() {
        let failures: Vec<Changed> = worse.into_iter().map(|position| failures[position]).collect();
        let affected = Vec::from_iter(figures.keys().copied());
        for &entry in &entries {
            for (number, _) in with_shallow(&[entry], &failures, &affected).figures {
                subjects.entry(number).or_default().push(entry.into());
            }
        }
    }

    // One answer must settle the question, however many checks it concerns.
    let key = match entries[..] {
        [only] => format!("services.{only}.health_check.deep"),
        _ => "assume.health_check.deep".into(),
    };
    let mut found = Found::new();
    for (number, otherwise) in figures {
        let subjects = subjects.remove(&number).unwrap_or_else(|| entries.iter().map(ToString::to_string).collect());
        found.push((number, VerdictCondition::new(ConditionKind::DeepCheck, subjects, key.clone(), Some(otherwise))));
    }
    found
}

/// Lets each managed service that is outside all sites fail with one site at a time.
fn managed_services(evidence: &Evidence, passing: &[usize]) -> Found {
    let system = evidence.system();
    let scenario = evidence.study.scenario;
    let goals = evidence.study.context.goals;
    let mut found = Found::new();
    for (service, spec) in (0..).zip(&system.services) {
        // The instances behind the carrier of an `sla` have their own site.
        if !spec.is_managed || spec.sla_of.is_some() || spots(scenario, &scenario.services[&spec.name]) != [OUTSIDE] {
            continue;
        }
        let mut objectives = passing.to_vec();
        objectives.retain(|&number| {
            let goal = &goals[number];
            let is_concerned = if goal.limits_data_loss() {
                goal.data_services(system)
                    .into_iter()
                    .any(|judged| system.with_storage(judged).any(|one| one == service))
            } else {
                (goal.limits_recovery() || goal.limits_downtime()) && goal.dependencies(system).contain(service)
            };
            is_concerned && !goal.objective.accepts().contains(&Accepted::ManagedService)
        });

        let mut worst: SortedMap<usize, Otherwise> = SortedMap::new();
        for (case, record) in evidence.failures() {
            let joint = case.with_failure_in_sites(Component::Instance(spec.instances.start), system);
            if objectives.is_empty() || joint.script.len() == case.script.len() {
                continue;
            }
            for (number, otherwise) in counterfactual::of_failures(evidence, &[(&joint, record)], &objectives).figures {
                if worst.get(&number).is_none_or(|known| otherwise.value > known.value) {
                    worst.insert(number, otherwise);
                }
            }
        }
        for (number, otherwise) in worst {
            let key = format!("services.{}.in", spec.base);
            found.push((
                number,
                VerdictCondition::new(ConditionKind::ManagedService, vec![spec.name.clone()], key, Some(otherwise)),
            ));
        }
    }
    found
}
