//! Makes each doubt about a list a condition of the verdicts that it concerns.

use crate::objective::guess::{DOUBTS, Guessed};
use crate::{Held, Metric, Report};
use hadr_core::graph::reachable;
use hadr_scenario::model::{Doubt, Objective};
use hadr_scenario::{Scenario, without_place};
use std::collections::{BTreeMap, BTreeSet};

/// The most doubts among the conditions of one objective. The questions of a result have all.
const MOST: usize = 5;

/// A doubt concerns the RPO of its own services, and the RTO also of those that need them. One without services
/// concerns all.
pub(super) fn add_conditions(report: &mut Report, scenario: &Scenario) {
    let mut callers: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (name, service) in scenario.services.iter().filter(|_| !scenario.doubts.is_empty()) {
        for need in service.needs.keys() {
            callers.entry(without_place(need)).or_default().push(without_place(name));
        }
    }
    let mut reaches = Vec::new();
    for (doubt, Doubt { of, .. }) in &scenario.doubts {
        let own = Vec::from_iter(of.iter().map(|service| without_place(&service.0)));
        reaches.push((doubt, with_callers(own.clone(), &callers), own));
    }
    for number in 0..report.objectives.len() {
        let verdict = &report.objectives[number];
        let is_judged = matches!(verdict.verdict, Held::Met | Held::Missed);
        let Some(known) = verdict.conditions.as_deref().filter(|_| is_judged && !reaches.is_empty()) else { continue };
        let subjects = match &scenario.objectives[&verdict.name] {
            Objective::Delay(_) | Objective::TotalLoss(_) | Objective::WriteLoss(_) | Objective::CommitDelay(_) => {
                Vec::new()
            }
            objective => objective.subjects(),
        };
        let mut conditions = Vec::new();
        for (doubt, reach, own) in &reaches {
            let is_concerned = |name: &&str| match verdict.metric {
                Metric::DataLost | Metric::TimeToRecover if own.is_empty() => true,
                Metric::DataLost => own.contains(&without_place(name)),
                _ => reach.contains(without_place(name)),
            };
            if conditions.len() < MOST && subjects.iter().any(is_concerned) {
                let guess =
                    Guessed { value: String::new(), is_decisive: true, doubt: Some((*doubt).clone()), was: None };
                conditions.push(guess.remark(format!("{DOUBTS}{doubt}"), None));
            }
        }
        conditions.extend_from_slice(known);
        report.objectives[number].set_conditions(conditions);
    }
}

/// Some services, and all that need them, directly or not. `callers` has those that need each service directly.
pub(crate) fn with_callers<'a>(services: Vec<&'a str>, callers: &BTreeMap<&'a str, Vec<&'a str>>) -> BTreeSet<&'a str> {
    reachable(services, |name| callers.get(name).into_iter().flatten().copied())
}
