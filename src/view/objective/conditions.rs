//! The conditions of all verdicts, each stated once: with its objective, or with the names of those that share it.

use super::reason_lines::listed;
use crate::format::terms;
use hadr_core::phrase::{one_line, some_of};
use hadr_results::objective::condition::{self, VerdictCondition};
use hadr_results::{Report, Verdict};

/// The most objectives that a shared condition names.
const NAMED: usize = 4;

pub(crate) struct Conditions<'a> {
    report: &'a Report,
    groups: Vec<Group<'a>>,
}

/// The conditions that exactly these objectives have.
struct Group<'a> {
    objectives: Vec<&'a str>,
    conditions: Vec<&'a VerdictCondition>,
}

impl<'a> Conditions<'a> {
    /// A shared condition has the figure of the first of its `objectives`.
    pub fn of(report: &'a Report, objectives: &[&'a Verdict]) -> Self {
        let mut distinct: Vec<(&VerdictCondition, Vec<&str>)> = Vec::new();
        for objective in objectives {
            for condition in report.conditions(objective).unwrap_or_default() {
                match distinct.iter_mut().find(|(known, _)| known.is_shared_with(condition)) {
                    Some((_, names)) => names.push(&objective.name),
                    None => distinct.push((condition, vec![&objective.name])),
                }
            }
        }
        let mut groups: Vec<Group> = Vec::new();
        for (condition, objectives) in distinct {
            match groups.iter_mut().find(|group| group.objectives == objectives) {
                Some(group) => group.conditions.push(condition),
                None => groups.push(Group { objectives, conditions: vec![condition] }),
            }
        }
        Self { report, groups }
    }

    /// The clauses of the conditions that no other objective has.
    pub fn only_of(&self, objective: &Verdict) -> Vec<String> {
        let Some(group) = self.groups.iter().find(|group| group.objectives == [&objective.name]) else {
            return Vec::new();
        };
        let lead = if group.is_decisive() { "condition: " } else { "" };
        clauses(self.report, &group.conditions).into_iter().map(|clause| format!("{lead}{clause}")).collect()
    }

    /// The sentences of the other conditions.
    pub fn shared(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for group in self.groups.iter().filter(|group| group.objectives.len() > 1) {
            let names: Vec<String> = group.objectives.iter().map(|name| format!("“{}”", one_line(name))).collect();
            let names = if names.len() > NAMED { some_of(&names, NAMED) } else { listed(&names).unwrap_or_default() };
            let lead = if group.is_decisive() { "Condition of" } else { "For" };
            sentences.extend(
                clauses(self.report, &group.conditions).iter().map(|clause| format!("{lead} {names}: {clause}.")),
            );
        }
        sentences
    }
}

impl Group<'_> {
    fn is_decisive(&self) -> bool {
        self.conditions.iter().any(|condition| condition.is_decisive())
    }
}

/// One clause for each doubt, one for all other guesses, and one for each other condition.
pub(crate) fn clauses(report: &Report, conditions: &[&VerdictCondition]) -> Vec<String> {
    let mut clauses = Vec::new();
    let mut others = Vec::new();
    for condition in conditions {
        if let Some(doubt) = doubt(report, condition) {
            clauses.push(one_line(&format!("{doubt}; once checked, remove `{}` from `guessed`", condition.key)));
        } else {
            others.push(*condition);
        }
    }
    clauses.extend(condition::clauses(&others));
    clauses
}

/// The reason with which an objective is marked as guessed. An import puts doubts about other cells there, so the
/// limit itself may be certain.
pub(crate) fn doubt<'a>(report: &'a Report, condition: &VerdictCondition) -> Option<&'a str> {
    if !condition.is_guess() || !condition.key.starts_with("objectives.") {
        return None;
    }
    terms::guess_reason(report.assumed.iter().find(|guess| guess.path == condition.key)?)
}
