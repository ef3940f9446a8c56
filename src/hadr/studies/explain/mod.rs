//! Explains verdicts, and finds changes that meet missed objectives.
//!
//! An [`Inquiry`] selects the objectives to explain. The design is judged once, which gives the *reason* of each
//! verdict: the arithmetic behind its figure. For each missed objective, [`fixes`] then searches for changes that meet
//! it. An *estate*, which is a list of many applications, also gets fixes for all its applications together.

mod estate;
mod examiner;
mod failure;
mod fixes;
mod resources;
mod search;
mod side_effects;

pub(crate) use examiner::Examiner;

use super::event::Event;
use crate::model::{Model, reported_settings};
use fixes::Fixer;
use hadr_core::phrase::{correction_help, one_line};
use hadr_core::spelling::{folded, with_titles_as_names};
use hadr_results::Error;
use hadr_results::estate::{is_estate, named_services};
use hadr_results::studies::explanation::{ExplainedObjective, Explanation};
use hadr_results::{Report, Verdict};
use hadr_scenario::Scenario;
use hadr_scenario::model::Objective;
use hadr_scenario::objective_entry;
use hadr_sim::system::System;
use hadr_study::Scope;
use hadr_study::objective::CompiledObjective;

/// The question that [`Study::explain`](crate::Study::explain) answers. By default it asks for the missed objectives
/// with their fixes or, if none is missed, for all objectives.
#[derive(Clone, Debug, Default)]
#[must_use]
#[non_exhaustive]
pub struct Inquiry {
    /// The objective or the service to explain, as the user has typed it.
    objective: Option<String>,
    /// The failure to explain, as the user has typed it.
    when: Option<String>,
    skips_fixes: bool,
    /// Whether only the fixes for a whole estate are searched for.
    skips_single_objectives: bool,
    /// Whether the fixes for a whole estate are only screened, and not confirmed.
    is_preliminary: bool,
}

impl Inquiry {
    /// Explains only this objective, whatever its verdict. The name `dr` selects both `dr (rto)` and `dr (rpo)`. The
    /// name of a service selects the RTOs and RPOs that name that service.
    pub fn objective<'n>(self, name: impl Into<Option<&'n str>>) -> Self {
        Self { objective: name.into().map(Into::into), ..self }
    }

    /// Explains only this failure, incident or sequence, even if no objective covers it. No fixes are searched for.
    pub fn when<'n>(self, failure: impl Into<Option<&'n str>>) -> Self {
        Self { when: failure.into().map(Into::into), ..self }
    }

    /// Gives only the reasons, and searches for no fixes.
    pub fn without_fixes(self) -> Self {
        Self { skips_fixes: true, ..self }
    }

    /// Searches for the fixes of a whole estate, but not for those of single objectives.
    #[doc(hidden)]
    pub fn only_estate_fixes(self) -> Self {
        Self { skips_single_objectives: true, ..self }
    }

    /// Finds only the candidates for the fixes of a whole estate, with mean times. There is no full run to confirm
    /// them, so the explanation has no reasons.
    #[cfg(feature = "charts")]
    pub(crate) fn only_estate_candidates(self) -> Self {
        Self { is_preliminary: true, ..self.only_estate_fixes() }
    }

    /// Returns the reasons that a result holds, without simulating.
    pub fn answer_from(&self, report: Report) -> Result<Explanation, Error> {
        if self.when.is_some() {
            let message = "a result has reasons only for its worst cases: to explain a failure, name its scenario";
            return Err(Error::Parameters(message.into()));
        }
        let names: Vec<&str> = report.objectives.iter().map(|verdict| &*verdict.name).collect();
        let services_of = |name: &str| {
            let verdict = report.objectives.iter().find(|verdict| verdict.name == name);
            verdict.map_or_default(|verdict| named_services(&report, verdict))
        };
        let known = KnownObjectives { names: &names, services_of: &services_of };
        let selected = self.with_title_resolved(&known, report.service_titles()).select(&known)?;
        let only_missed = self.objective.is_none() && report.objectives.iter().any(Verdict::has_miss);
        Ok(reasons(report, &|verdict| selected.contains(&verdict.name) && (!only_missed || verdict.has_miss())))
    }

    /// Returns the inquiry with the name of a service in place of its display title, if the user has typed such a
    /// title. A text that selects an objective as it stands is kept.
    fn with_title_resolved<'t>(
        &self,
        known: &KnownObjectives,
        titles: impl Iterator<Item = (&'t str, &'t str)>,
    ) -> Self {
        match &self.objective {
            Some(typed) if self.select(known).is_err() => {
                let service_name = with_titles_as_names(typed, titles);
                self.clone().objective(&*service_name)
            }
            _ => self.clone(),
        }
    }

    /// Returns the names of the objectives that the inquiry selects, or of all objectives if it names none.
    fn select(&self, known: &KnownObjectives) -> Result<Vec<String>, Error> {
        if let Some(typed) = &self.objective {
            return known.matching_text(typed);
        }
        if known.names.is_empty() && self.when.is_none() {
            let message = "there is no objective to explain: add one, or name a failure with `--when`";
            return Err(Error::Parameters(message.into()));
        }
        Ok(known.names.iter().map(ToString::to_string).collect())
    }
}

/// The objectives among which an inquiry selects.
struct KnownObjectives<'a> {
    names: &'a [&'a str],
    /// Returns the services that the objective with a given name covers.
    services_of: &'a dyn Fn(&str) -> Vec<String>,
}

impl KnownObjectives<'_> {
    /// Returns the objectives that match what the user has typed, by the first of four rules that finds any.
    fn matching_text(&self, typed: &str) -> Result<Vec<String>, Error> {
        // Folded names are compared, so that the spelling need not be exact.
        let wanted = folded(typed);
        let by_exact_name = self.names_where(|name| name == typed);
        let by_folded_name = self.names_where(|name| folded(name) == wanted);
        // The entry `dr` of the file gives the objectives `dr (rto)` and `dr (rpo)`.
        let by_entry = self.names_where(|name| folded(objective_entry(name)) == wanted);
        let by_service =
            self.names_where(|name| (self.services_of)(name).iter().any(|service| folded(service) == wanted));
        for found in [by_exact_name, by_folded_name, by_entry, by_service] {
            if !found.is_empty() {
                return Ok(found);
            }
        }

        // Suggest a name that contains the typed text or, if there is none, any name.
        let similar = self.names_where(|name| folded(name).contains(&wanted));
        let help = if similar.is_empty() {
            correction_help(typed, self.names.iter().copied())
        } else {
            correction_help(typed, similar.iter().map(String::as_str))
        };
        Err(Error::UnknownObjective { name: one_line(typed), help })
    }

    fn names_where(&self, matches: impl Fn(&str) -> bool) -> Vec<String> {
        self.names.iter().filter(|name| matches(name)).map(ToString::to_string).collect()
    }
}

/// Answers an inquiry on a model, by simulating it.
pub(crate) fn run(model: &Model, inquiry: &Inquiry, examiner: &Examiner) -> Result<Explanation, Error> {
    let scenario = &model.design().scenario;
    let objectives = CompiledObjective::all(scenario, &System::new(scenario));
    let names: Vec<&str> = objectives.iter().map(|objective| objective.name).collect();
    let known = KnownObjectives { names: &names, services_of: &|name| services_of(name, scenario) };
    let inquiry = &inquiry.with_title_resolved(&known, scenario.service_titles());
    let selected = inquiry.select(&known)?;
    if let Some(typed) = &inquiry.when {
        return Ok(with_source(failure::explain(model, typed, &selected, examiner)?, model));
    }
    if inquiry.is_preliminary {
        return candidates_for_estate(model, inquiry, examiner);
    }

    let judgment = examiner.judge_original(model.design(), Scope::default());
    let mut explanation = with_source(inquiry.answer_from(judgment.report().clone())?, model);
    // An objective with several services has the reason of its worst service. If the user has asked for one of them,
    // the design is judged again for that service alone. `measured` holds that narrower report, while `report` stays
    // the whole one.
    if let Some(service) = asked_service_of_list(inquiry, &selected, scenario) {
        let services = selected.iter().map(|name| (name.clone(), vec![service.clone()])).collect();
        let scope = Scope { services, ..Scope::default() };
        explanation.measured = examiner.judge_original(model.design(), scope).into_report();
        explanation.objectives =
            reasons(explanation.measured.clone(), &|verdict| selected.contains(&verdict.name)).objectives;
    }
    if !inquiry.skips_fixes {
        let fixer = Fixer::new(model, judgment.with_guesses_confirmed(), examiner);
        add_fixes(&mut explanation, fixer, model, inquiry, examiner);
    }
    Ok(explanation)
}

/// Returns the services that an RTO or an RPO names. The list is empty for any other objective.
fn services_of(objective: &str, scenario: &Scenario) -> Vec<String> {
    let subjects = match scenario.objectives.get(objective) {
        Some(stated @ (Objective::Rto(_) | Objective::Rpo(_))) => stated.subjects(),
        _ => Vec::new(),
    };
    subjects.into_iter().filter(|subject| scenario.services.contains_key(*subject)).map(String::from).collect()
}

/// Returns the service that the user has asked for, if its name has selected objectives that cover other services too.
fn asked_service_of_list(inquiry: &Inquiry, selected: &[String], scenario: &Scenario) -> Option<String> {
    let typed = folded(inquiry.objective.as_deref()?);
    let names_objective = selected.iter().any(|name| folded(objective_entry(name)) == typed || folded(name) == typed);
    let has_list = selected.iter().any(|name| services_of(name, scenario).len() > 1);
    if names_objective || !has_list {
        return None;
    }
    services_of(&selected[0], scenario).into_iter().find(|service| folded(service) == typed)
}

/// Searches for the fixes of the estate and of each missed objective, and reports the explanation as it grows.
fn add_fixes(explanation: &mut Explanation, mut fixer: Fixer, model: &Model, inquiry: &Inquiry, examiner: &Examiner) {
    let scenario = &model.design().scenario;
    let missed = missed_objectives(explanation);
    if is_estate(&explanation.report) && !missed.is_empty() && !examiner.is_stopped() {
        (examiner.on_event)(Event::Explanation(explanation));
        fixer.find_for_estate(&Vec::from_iter(&missed), &mut |fix| {
            explanation.estate_fixes.push(fix);
            (examiner.on_event)(Event::Explanation(explanation));
        });
    }
    for position in 0..explanation.objectives.len() {
        let verdict = &explanation.objectives[position].verdict;
        // If a real test has exceeded the limit, no change to the design can reverse that miss. Only a new test can, as
        // the note on the verdict says.
        let tests = scenario.measurements(&scenario.objectives[&verdict.name]);
        let has_failed_test = tests.iter().any(|test| test.seconds > verdict.limit);
        let is_missed = verdict.has_miss() && !has_failed_test;
        if is_missed && !inquiry.skips_single_objectives && !examiner.is_stopped() {
            (examiner.on_event)(Event::Explanation(explanation));
            let name = explanation.objectives[position].verdict.name.clone();
            fixer.find(&name, &mut |fix| {
                explanation.objectives[position].fixes.push(fix);
                (examiner.on_event)(Event::Explanation(explanation));
            });
            explanation.objectives[position].searched = !examiner.is_stopped();
        }
    }
    explanation.report.interrupted |= examiner.is_stopped();
}

/// Finds the candidates for the fixes of a whole estate, with mean times.
fn candidates_for_estate(model: &Model, inquiry: &Inquiry, examiner: &Examiner) -> Result<Explanation, Error> {
    let screening = examiner.screen_services(model.design());
    let fixer = Fixer::new(model, screening.figures().clone(), examiner);
    let mut explanation = with_source(inquiry.answer_from(screening.into_report())?, model);
    explanation.estate_fixes = fixer.candidates_for_estate(&Vec::from_iter(&missed_objectives(&explanation)));
    explanation.report.interrupted |= examiner.is_stopped();
    Ok(explanation)
}

fn missed_objectives(explanation: &Explanation) -> Vec<Verdict> {
    let verdicts = explanation.objectives.iter().map(|objective| &objective.verdict);
    verdicts.filter(|verdict| verdict.has_miss()).cloned().collect()
}

/// Records the file of the model in an explanation, and the values that override that file.
fn with_source(mut explanation: Explanation, model: &Model) -> Explanation {
    explanation.file = Some(model.name().to_owned());
    explanation.report.settings = reported_settings(model.settings());
    explanation
}

/// Returns an explanation with the reasons of the wanted objectives of a report, and no fixes.
fn reasons(report: Report, is_wanted: &dyn Fn(&Verdict) -> bool) -> Explanation {
    let explained = |verdict: &Verdict| ExplainedObjective {
        verdict: verdict.with_worst_case(),
        reason: verdict.reason.clone(),
        searched: false,
        fixes: Vec::new(),
    };
    let objectives = report.objectives.iter().filter(|verdict| is_wanted(verdict)).map(explained).collect();
    Explanation {
        file: None,
        when: None,
        objectives,
        estate_fixes: Vec::new(),
        figures: Vec::new(),
        report,
        measured: Report::default(),
    }
}
