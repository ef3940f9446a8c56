//! Incidents that pass only because they begin at the default time, Monday 00:01.

use super::evidence::Evidence;
use crate::failures::case::Case;
use crate::search::coverage::Sweep;
use crate::search::refine::exceeds;
use hadr_results::objective::condition::{ConditionKind, Otherwise, VerdictCondition};
use hadr_scenario::Design;

/// One for each of the `passing` objectives and each such incident, with the number of the objective.
pub(super) fn conditions(evidence: &Evidence, passing: &[usize]) -> Vec<(usize, VerdictCondition)> {
    let goals = evidence.study.context.goals;
    let mut all = Vec::new();
    for case in evidence.study.cases {
        let Some(key) = unstated_start(case, evidence.design) else { continue };
        let mut judging = passing.to_vec();
        judging.retain(|&number| !goals[number].is_annual() && goals[number].may_cover(&case.disruption));
        if judging.is_empty() {
            continue;
        }
        let worst = evidence.aside(|study| Sweep::new(study, false).at_worst_times(case, &judging, study));
        for (number, moved, value) in worst.into_iter().flatten() {
            let goal = &goals[number];
            if exceeds(value, goal.limit()) {
                let otherwise = Otherwise { is_typical: true, ..goal.otherwise(value, Some(moved.disruption.name)) };
                let subjects = vec![case.disruption.of.clone()];
                let condition =
                    VerdictCondition::new(ConditionKind::IncidentTime, subjects, key.clone(), Some(otherwise));
                all.push((number, condition));
            }
        }
    }
    all
}

/// The `at` that the first event of an incident lacks. None for any other case, including a variation of an incident.
fn unstated_start(case: &Case, design: &Design) -> Option<String> {
    let name = case.incident()?;
    let ([usual_name, _], ..) = case.apart_from_time();
    if case.disruption.is_sequence() || case.disruption.name != *usual_name {
        return None;
    }
    let events = design.scenario.incidents.get(name)?;
    let (first, _) = events.iter().enumerate().min_by(|(_, a), (_, b)| a.at.0.total_cmp(&b.at.0))?;
    let key = format!("incidents.{name}.{}.at", first + 1);
    (!design.states(&key)).then_some(key)
}
