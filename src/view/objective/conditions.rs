//! The conditions of all verdicts, each stated once: with its objective, or with the names of those that share it.
//!
//! An estate has no row for each objective, so all its conditions count as shared, and it asks its guesses as questions.

use crate::failure::alike::together;
use crate::format::terms;
use hadr_core::phrase::{joined, one_line, some_of};
use hadr_results::estate::{is_estate, named_services, objective_label, requirements};
use hadr_results::objective::condition::{self, ConditionKind, VerdictCondition};
use hadr_results::objective::note::Class;
use hadr_results::{Held, Report, Verdict};

/// The most objectives that a shared condition names.
const NAMED: usize = 4;

pub(crate) struct Conditions<'a> {
    report: &'a Report,
    is_estate: bool,
    /// Whether the clauses leave out what to write in the scenario.
    pub is_for_slide: bool,
    groups: Vec<Group<'a>>,
}

/// The conditions that exactly these objectives have.
struct Group<'a> {
    objectives: Vec<&'a str>,
    conditions: Vec<&'a VerdictCondition>,
    /// Whether they are open questions, which make those objectives inconclusive.
    is_open: bool,
}

impl<'a> Conditions<'a> {
    /// A shared condition has the figure of the first of its `objectives`.
    pub fn of(report: &'a Report, objectives: &[&'a Verdict]) -> Self {
        let mut distinct: Vec<(&VerdictCondition, Vec<&str>)> = Vec::new();
        let is_estate = is_estate(report);
        for objective in objectives {
            for condition in objective.known_conditions() {
                if is_estate && (condition.is_guess() || is_outranked(report, objective)) {
                    continue;
                }
                match distinct.iter_mut().find(|(known, _)| known.is_shared_with(condition)) {
                    Some((_, names)) => names.push(&objective.name),
                    None => distinct.push((condition, vec![&objective.name])),
                }
            }
        }
        let mut groups: Vec<Group> = Vec::new();
        for (condition, objectives) in distinct {
            let is_open = !condition.is_guess()
                && report.objective(objectives[0]).is_some_and(|one| one.verdict == Held::Undecided);
            match groups.iter_mut().find(|group| group.objectives == objectives && group.is_open == is_open) {
                Some(group) => group.conditions.push(condition),
                None => groups.push(Group { objectives, conditions: vec![condition], is_open }),
            }
        }
        Self { report, is_estate, is_for_slide: false, groups }
    }

    /// The clauses of the conditions that no other objective has.
    pub fn only_of(&self, objective: &Verdict) -> Vec<String> {
        if self.is_estate {
            let mut conditions = objective.known_conditions().iter();
            let rests_on_guess = conditions.any(|one| one.is_guess() && one.is_decisive());
            return Vec::from_iter(rests_on_guess.then(|| "condition: the verdict may rest on a guess".into()));
        }
        let mut labeled = Vec::new();
        for group in self.groups.iter().filter(|group| group.objectives == [&objective.name]) {
            let class = group.class();
            labeled.extend(group.clauses(self.report, self.is_for_slide).iter().map(|clause| class.label(clause)));
        }
        labeled
    }

    /// The sentences of the other conditions.
    pub fn shared(&self) -> Vec<String> {
        let mut sentences = if self.is_estate { requirements(self.report) } else { Vec::new() };
        for group in self.groups.iter().filter(|group| self.is_estate || group.objectives.len() > 1) {
            let names: Vec<String> =
                group.objectives.iter().map(|name| format!("“{}”", one_line(&self.label(name)))).collect();
            let names = if names.len() > NAMED { some_of(&names, NAMED) } else { joined(&names, "and") };
            let lead = match group.class() {
                Class::OpenQuestion => "Open question for",
                Class::Condition => "Condition of",
                _ => "Assumed for",
            };
            sentences.extend(
                group.clauses(self.report, self.is_for_slide).iter().map(|clause| format!("{lead} {names}: {clause}.")),
            );
        }
        sentences
    }

    fn label(&self, name: &str) -> String {
        let objective = self.report.objectives.iter().find(|objective| objective.name == name);
        objective_label(self.report, objective.expect("the objectives are those of the report"))
    }
}

pub(crate) fn clauses(report: &Report, conditions: &[&VerdictCondition]) -> Vec<String> {
    condition::clauses(conditions).iter().map(|clause| report.titled(clause)).collect()
}

/// Whether no row shows a pass, because the same applications have an untested target of its kind.
fn is_outranked(report: &Report, pass: &Verdict) -> bool {
    let services = named_services(report, pass);
    let mut untested =
        report.objectives.iter().filter(|one| one.verdict == Held::Untested && one.metric == pass.metric);
    !services.is_empty() && untested.any(|other| named_services(report, other) == services)
}

impl Group<'_> {
    /// The limit of a product is told once, however many services use that product.
    fn clauses(&self, report: &Report, is_for_slide: bool) -> Vec<String> {
        if is_for_slide {
            let statements = together(self.conditions.iter().map(|one| one.statement()), String::eq);
            return statements.into_iter().map(|same| report.titled(&same[0])).collect();
        }
        let (limits, others): (Vec<&VerdictCondition>, Vec<_>) =
            self.conditions.iter().partition(|one| matches!(one.kind, ConditionKind::ProfileLimit { .. }));
        let mut all = clauses(report, &others);
        for same in together(limits, |first, next| first.kind == next.kind) {
            let further = terms::names(report, same[1..].iter().flat_map(|one| &one.subjects), NAMED);
            let likewise = if further.is_empty() { String::new() } else { format!("; the same holds for {further}") };
            all.push(clauses(report, &same[..1]).concat() + &likewise);
        }
        all
    }

    fn class(&self) -> Class {
        if self.is_open {
            Class::OpenQuestion
        } else if self.conditions.iter().any(|condition| condition.is_decisive()) {
            Class::Condition
        } else {
            Class::Assumed
        }
    }
}
