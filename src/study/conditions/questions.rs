//! Turns the candidates that the challenges have found into the final conditions of each verdict.
//!
//! A pass must hold however the file's open points are interpreted. A candidate question that the file has not answered
//! therefore becomes an *open question*, and makes the pass inconclusive. The only conditions that a pass can keep are
//! guesses.

use super::guesses::GuessedValues;
use hadr_core::phrase::some_of;
use hadr_results::objective::answer::Answer;
use hadr_results::objective::excluded::Excluded;
use hadr_results::objective::note::{NAMED, OUT_OF_SCOPE};
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::objective::reply::Reply;
use hadr_results::{Held, Report};
use hadr_scenario::edit::Line;
use hadr_scenario::model::StandbyServes;
use hadr_scenario::{Design, Setting, objective_entry};
use std::collections::BTreeMap;

/// A cache of the line that the user can paste into the file, for each setting. Many objectives can share an answer,
/// and finding its line parses the file.
pub(super) type Lines = BTreeMap<String, Option<Line>>;

/// Gives each verdict its final conditions. The keys of the report's reasons must have been located.
pub(crate) fn settle(report: &mut Report, design: &Design) {
    let guesses = GuessedValues::of(design);
    let mut lines = Lines::new();
    for number in 0..report.objectives.len() {
        let verdict = &report.objectives[number];
        let Some(candidates) = verdict.conditions.as_deref() else { continue };
        let mut conditions = Vec::new();
        if matches!(verdict.verdict, Held::Met | Held::Missed) {
            conditions = guesses.behind(verdict, verdict.reason.as_ref(), candidates);
        }
        apply(number, conditions, report, design, &mut lines);
    }
}

/// Settles only the open questions, for a report of failures whose reasons have no located keys.
pub(crate) fn settle_questions(report: &mut Report, design: &Design) {
    let mut lines = Lines::new();
    for number in 0..report.objectives.len() {
        if report.objectives[number].conditions.is_some() {
            apply(number, Vec::new(), report, design, &mut lines);
        }
    }
}

/// Returns whether the value of an annual estimate can decide an open question, even if it is far from its limit.
pub(crate) fn need_annual_figures(report: &Report, design: &Design) -> bool {
    let mut annual = report.objectives.iter().filter(|verdict| verdict.is_annual());
    annual.any(|verdict| !verdict.candidates.is_empty() || is_degraded_by_profile(design))
}

/// Sets the conditions of an objective: first the guesses in `conditions`, then the candidates that are still open
/// questions. A candidate that is out of the objective's scope becomes a note instead.
fn apply(number: usize, mut conditions: Vec<Remark>, report: &mut Report, design: &Design, lines: &mut Lines) {
    let verdict = &mut report.objectives[number];
    for candidate in std::mem::take(&mut verdict.candidates) {
        if verdict.verdict != Held::Met || is_settled(&candidate, &verdict.name, design) {
            continue;
        }
        if let Some(note) = out_of_scope(&candidate, design) {
            verdict.notes.push(note);
        } else {
            // A question on a guess replaces the condition that only names it.
            conditions.retain(|condition| !condition.is_guess() || condition.key != candidate.facts.key);
            conditions.push(finished(candidate, &verdict.name, design, lines));
        }
    }
    for condition in &conditions {
        if let Some(assumption) = report.assumed.iter_mut().find(|assumption| assumption.path == condition.key) {
            assumption.decides = true;
        }
    }
    report.objectives[number].set_conditions(conditions);
}

/// Returns a question of an objective as a condition, with its line and its answers.
pub(super) fn finished(question: OpenQuestion, objective: &str, design: &Design, lines: &mut Lines) -> Remark {
    let answers = answers(&question, objective, design, lines);
    // The answer of a variant belongs under `what_if`, wherever the baseline has the key.
    let paste = answers.first().and_then(|answer| answer.paste.as_ref());
    let in_variant = paste.and_then(|line| design.line_in_variant(&line.within));
    let line = in_variant.or_else(|| design.line(&question.facts.key));
    question.into_remark(line, answers)
}

/// Completes a question whose key is a guess. The reply that confirms the guess has a line that replaces its mark, or
/// else a sentence. `no` is the other reply.
pub(super) fn on_guess(mut question: OpenQuestion, asked: String, no: Reply, design: &Design) -> OpenQuestion {
    let mut yes = Reply::assumed("yes");
    if let Some(Setting { path, value }) = design.unmarking(&question.facts.key) {
        question.answered_at = Some(path);
        question.advice = ", once you have confirmed the value".into();
        yes = yes.value(value);
    } else {
        let removal = format!("remove `{}` from `guessed`", question.facts.key);
        question.advice = format!("; to settle it, confirm the value, and {removal}");
        yes = yes.advise(removal);
    }
    question.asking(asked, [yes, no])
}

/// Returns whether the file has answered a question for an objective. A question about a default needs no check of its
/// key, since it is raised only if the key is not stated.
fn is_settled(candidate: &OpenQuestion, objective: &str, design: &Design) -> bool {
    match candidate.accepted_as {
        Some(item) => design.scenario.objectives[objective].accepts().contains(&item),
        None => candidate.excludes == Some(Excluded::FullService) && design.states(&candidate.facts.key),
    }
}

/// Returns a note if the objective leaves something out by definition, rather than by a default that could be wrong.
fn out_of_scope(candidate: &OpenQuestion, design: &Design) -> Option<Remark> {
    let excludes = candidate.excludes?;
    if excludes == Excluded::FullService && is_degraded_by_profile(design) {
        return None;
    }
    let Remark { subjects, otherwise, .. } = candidate.facts.clone();
    let names = some_of(&subjects, NAMED);
    let result = otherwise.as_ref()?.clause();
    let text = match excludes {
        Excluded::Features => format!("features; for {names}, {result}"),
        Excluded::FullService => format!("degraded service; for full service, {result}"),
        Excluded::CommonCause => format!("the stated `beta`; if all instances of {names} fail together, {result}"),
        Excluded::OtherFeatures | Excluded::OnlySite | Excluded::OutsideHours => return None,
    };
    Some(
        Remark { subjects, otherwise, ..Remark::new(OUT_OF_SCOPE, Effect::NotCovered, text) }
            .with("excludes", excludes),
    )
}

/// Returns whether users can get degraded service without the file saying so.
fn is_degraded_by_profile(design: &Design) -> bool {
    design.scenario.services.iter().any(|(name, service)| {
        service.failover.as_ref().is_some_and(|failover| failover.standby_serves == StandbyServes::Limited)
            && !design.states(&format!("services.{name}.failover.standby_serves"))
    })
}

/// Returns the settings that answer a question, each with the line to paste.
fn answers(question: &OpenQuestion, objective: &str, design: &Design, lines: &mut Lines) -> Vec<Answer> {
    let stated = &design.scenario.objectives[objective];
    let kind = stated.key();
    let mut settings = Vec::new();
    let path = question.answered_at.as_ref().unwrap_or(&question.facts.key);
    for value in &question.values {
        settings.push(Setting { path: path.clone(), value: value.clone() });
    }
    // `accepts` is offered only if the key has no values to offer: a value answers for all objectives, but `accepts`
    // for only one.
    if settings.is_empty()
        && let Some(item) = &question.accepted_as
    {
        let items = Vec::from_iter(stated.accepts().iter().chain([item]).map(ToString::to_string)).join(", ");
        settings.push(Setting { path: format!("objectives.{objective}.{kind}.accepts"), value: format!("[{items}]") });
    }

    let mut answers = Vec::new();
    for mut setting in settings {
        // An entry with several limits is split into objectives with names such as `shop (rto)`. The path to paste
        // needs the name of the entry in the file.
        if objective.ends_with(&format!("({kind})"))
            && let Some(key) = setting.path.strip_prefix(&format!("objectives.{objective}."))
        {
            setting.path = format!("objectives.{}.{key}", objective_entry(objective));
        }
        let paste = lines.entry(setting.to_string()).or_insert_with(|| design.line_for(&setting)).clone();
        answers.push(Answer { path: design.quoted_path(&setting.path), value: setting.value, paste });
    }
    answers
}
