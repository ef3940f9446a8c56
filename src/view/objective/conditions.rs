//! The conditions of all verdicts, each stated once: with its objective, or with the names of those that share it.

use super::reason_lines::listed;
use hadr_core::phrase::{one_line, some_of};
use hadr_results::objective::condition::{VerdictCondition, clauses};
use hadr_results::{Report, Verdict};

/// The most objectives that a shared condition names.
const NAMED: usize = 4;

pub(crate) struct Conditions<'a> {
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
        Self { groups }
    }

    /// The clauses of the conditions that no other objective has.
    pub fn only_of(&self, objective: &Verdict) -> Vec<String> {
        let Some(group) = self.groups.iter().find(|group| group.objectives == [&objective.name]) else {
            return Vec::new();
        };
        let lead = if group.is_decisive() { "condition: " } else { "" };
        clauses(&group.conditions).into_iter().map(|clause| format!("{lead}{clause}")).collect()
    }

    /// The sentences of the other conditions.
    pub fn shared(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        for group in self.groups.iter().filter(|group| group.objectives.len() > 1) {
            let names: Vec<String> = group.objectives.iter().map(|name| format!("“{}”", one_line(name))).collect();
            let names = if names.len() > NAMED { some_of(&names, NAMED) } else { listed(&names).unwrap_or_default() };
            let lead = if group.is_decisive() { "Condition of" } else { "For" };
            sentences.extend(clauses(&group.conditions).iter().map(|clause| format!("{lead} {names}: {clause}.")));
        }
        sentences
    }
}

impl Group<'_> {
    fn is_decisive(&self) -> bool {
        self.conditions.iter().any(|condition| condition.is_decisive())
    }
}
