//! Words the conditions of all verdicts. A condition is something that a verdict rests on, such as a guessed value.
//!
//! Each condition is stated once: with its objective, or, if several objectives share it, with their names. An estate,
//! which is a list of applications, shows no row for each objective. So all its conditions count as shared, except its
//! guesses, which it asks as questions elsewhere.

use crate::failure::alike::group_alike;
use crate::format::terms;
use hadr_core::phrase::{joined, one_line, some_of};
use hadr_results::estate::{is_estate, named_services, objective_label, requirements};
use hadr_results::objective::condition::{self, ProductLimit};
use hadr_results::objective::remark::{Effect, Remark, RemarkData};
use hadr_results::{Held, Report, Verdict};

/// The most objectives that a shared condition names.
const NAMED: usize = 4;

/// The conditions of a report's verdicts, grouped by the objectives that have them.
pub(crate) struct Conditions<'a> {
    report: &'a Report,
    is_estate: bool,
    /// Whether the clauses leave out what to write in the scenario.
    pub is_for_slide: bool,
    groups: Vec<ConditionGroup<'a>>,
}

/// Conditions that are shared by the same set of objectives.
struct ConditionGroup<'a> {
    objectives: Vec<&'a str>,
    conditions: Vec<Remark>,
    /// Whether the conditions are open questions, which make those objectives inconclusive.
    is_open: bool,
}

/// A condition with the names of the objectives that have it.
struct SharedCondition<'a> {
    condition: Remark,
    objectives: Vec<&'a str>,
}

impl<'a> Conditions<'a> {
    /// Groups the conditions of these objectives. A shared condition is worded with the figure of its first objective.
    pub fn of(report: &'a Report, objectives: &[&'a Verdict]) -> Self {
        let is_estate = is_estate(report);
        let mut groups: Vec<ConditionGroup> = Vec::new();
        for SharedCondition { condition, objectives } in distinct_conditions(report, objectives, is_estate) {
            let is_open = !condition.is_guess()
                && report.objective(objectives[0]).is_some_and(|objective| objective.verdict == Held::Undecided);
            match groups.iter_mut().find(|group| group.objectives == objectives && group.is_open == is_open) {
                Some(group) => group.conditions.push(condition),
                None => groups.push(ConditionGroup { objectives, conditions: vec![condition], is_open }),
            }
        }
        Self { report, is_estate, is_for_slide: false, groups }
    }

    /// Leaves out the open questions that have replies, for a view that shows those as tables.
    pub fn omit_asked_questions(&mut self) {
        for group in self.groups.iter_mut().filter(|group| group.is_open) {
            group.conditions.retain(|condition| condition.question.is_none());
        }
        self.groups.retain(|group| !group.conditions.is_empty());
    }

    /// Returns the clauses of the conditions that only this objective has.
    pub fn only_of(&self, objective: &Verdict) -> Vec<String> {
        if self.is_estate {
            let mut conditions = objective.known_conditions().iter();
            let rests_on_guess = conditions.any(|condition| condition.is_guess() && condition.is_decisive());
            return Vec::from_iter(rests_on_guess.then(|| "condition: the verdict may rest on a guess".into()));
        }
        let mut labeled = Vec::new();
        for group in self.groups.iter().filter(|group| group.objectives == [&objective.name]) {
            let effect = group.effect(self.report);
            labeled.extend(group.clauses(self.report, self.is_for_slide).iter().map(|clause| effect.label(clause)));
        }
        labeled
    }

    /// Returns the sentences of the conditions that several objectives share.
    pub fn shared(&self) -> Vec<String> {
        let mut sentences = if self.is_estate { requirements(self.report) } else { Vec::new() };
        for group in self.groups.iter().filter(|group| self.is_estate || group.objectives.len() > 1) {
            let names: Vec<String> =
                group.objectives.iter().map(|name| format!("“{}”", one_line(&self.label(name)))).collect();
            let names = if names.len() > NAMED { some_of(&names, NAMED) } else { joined(&names, "and") };
            let lead = match group.effect(self.report) {
                Effect::OpenQuestion => "Open question for",
                Effect::Condition => "Condition of",
                Effect::Assumed => "Assumed for",
                _ => "Remarks on",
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

/// Returns each condition of these objectives once, with the names of the objectives that have it.
fn distinct_conditions<'a>(report: &Report, objectives: &[&'a Verdict], is_estate: bool) -> Vec<SharedCondition<'a>> {
    let mut distinct: Vec<SharedCondition> = Vec::new();
    for objective in objectives {
        for condition in objective.worded_conditions().iter() {
            if is_estate && (condition.is_guess() || is_hidden_by_untested_target(report, objective)) {
                continue;
            }
            if let Some(known) = distinct.iter_mut().find(|known| known.condition.is_shared_with(condition)) {
                known.objectives.push(&objective.name);
            } else {
                distinct.push(SharedCondition { condition: condition.clone(), objectives: vec![&objective.name] });
            }
        }
    }
    distinct
}

/// Words conditions as clauses, with titles in place of names.
pub(crate) fn clauses(report: &Report, conditions: &[&Remark]) -> Vec<String> {
    condition::clauses(conditions).iter().map(|clause| report.titled(clause)).collect()
}

/// Whether the table of applications does not show this verdict, because the same applications also have an untested
/// target of the same kind.
fn is_hidden_by_untested_target(report: &Report, pass: &Verdict) -> bool {
    let services = named_services(report, pass);
    let mut untested = report
        .objectives
        .iter()
        .filter(|objective| objective.verdict == Held::Untested && objective.metric == pass.metric);
    !services.is_empty() && untested.any(|other| named_services(report, other) == services)
}

impl ConditionGroup<'_> {
    /// Words the conditions. The limit of a product is stated once, however many services use that product.
    fn clauses(&self, report: &Report, is_for_slide: bool) -> Vec<String> {
        if is_for_slide {
            let statements =
                group_alike(self.conditions.iter().map(|condition| condition.statement()), |first, next| first == next);
            return statements.into_iter().map(|same| report.titled(same[0])).collect();
        }
        let (limits, others): (Vec<&Remark>, Vec<_>) =
            self.conditions.iter().partition(|condition| condition.kind == ProductLimit::KIND);
        let mut worded = clauses(report, &others);
        for same in group_alike(limits, |first, next| first.data == next.data) {
            let further = terms::names(report, same[1..].iter().flat_map(|condition| &condition.subjects), NAMED);
            let likewise = if further.is_empty() { String::new() } else { format!("; the same holds for {further}") };
            worded.push(clauses(report, &same[..1]).concat() + &likewise);
        }
        worded
    }

    /// Returns the effect under which the conditions are listed.
    fn effect(&self, report: &Report) -> Effect {
        let first = report.objective(self.objectives[0]);
        if first.is_some_and(|verdict| verdict.has_unworded_questions() && !verdict.notes.is_empty()) {
            // The stored text begins with the notes, which carry their own labels, so it gets a neutral one.
            Effect::Reason
        } else if self.is_open {
            Effect::OpenQuestion
        } else if self.conditions.iter().any(Remark::is_decisive) {
            Effect::Condition
        } else {
            Effect::Assumed
        }
    }
}
