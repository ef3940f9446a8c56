//! The last slide of a deck: what is still open, and what the result assumes. Its audience does not have the scenario,
//! so it names no key and gives no advice.

use crate::annual::sampling;
use crate::chart::names;
use crate::chart::pptx::Section;
use crate::failure::alike::group_alike;
use crate::format::markup::Backticks;
use crate::format::terms::{self, capitalized};
use crate::objective::questions::folded;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::Summary;
use crate::outline::sensitivity_of;
use crate::outline::summary::{key_assumptions, scope};
use crate::summary::title::reliability_warnings;
use hadr_core::lists::distinct;
use hadr_core::phrase::{plural, some_of};
use hadr_core::value::Span;
use hadr_results::estate::{is_estate, objective_label, requirements, shared_guesses, unread};
use hadr_results::figure::amount::time;
use hadr_results::{Assumption, Held, Report};

pub(super) const TITLE: &str = "Assumptions and open questions";

/// The most items of a section. Any further ones are counted.
const ITEMS: usize = 12;
/// The most objectives or designs that an item names.
const NAMED: usize = 3;

pub(super) fn sections(report: &Report) -> Vec<Section> {
    let summary = Summary::with(report, RemarkSelection::Slide);
    let backticks = Backticks::of(report);
    let section = |heading, texts: Vec<String>| {
        let mut items = distinct(texts.iter().map(|text| names::plain(report, &backticks.to_quotes(&sentence(text)))));
        if items.len() > ITEMS {
            let hidden = items.split_off(ITEMS - 1).len();
            items.push(format!("The full report has {hidden} more."));
        }
        Section { heading, items }
    };
    vec![
        section("Open questions", open_questions(report, &summary)),
        section("Assumptions", assumptions(report, &summary)),
        section("Limits of the result", limits(report, &summary)),
    ]
}

fn sentence(text: &str) -> String {
    if text.ends_with(['.', '?']) { text.into() } else { format!("{text}.") }
}

fn open_questions(report: &Report, summary: &Summary) -> Vec<String> {
    let mut texts = Vec::new();
    if let Some(estate) = &summary.estate {
        for question in estate.questions.iter().filter(|question| !question.is_folded) {
            let guess = if question.answer.is_empty() { "" } else { " Assumed: " };
            texts.push(format!("{}{guess}{}", sentence(&question.text), question.answer));
        }
        texts.extend(folded(&estate.questions).map(|count| format!("Questions in the full report: {count}")));
    }
    texts.extend(conditions(report).into_iter().filter(|one| one.is_open).map(|one| one.text));
    // A comparison keeps only the verdicts of its designs, and not their questions.
    let comparison = report.comparison.as_ref().filter(|comparison| sensitivity_of(comparison).is_none());
    let mut open_designs = Vec::new();
    for design in comparison.iter().flat_map(|comparison| &comparison.designs) {
        if design.scorecard.as_ref().is_some_and(|scorecard| scorecard.verdict() == Some(Held::Undecided)) {
            open_designs.push(format!("“{}”", terms::design(&design.title)));
        }
    }
    if !open_designs.is_empty() {
        texts.push(format!("Designs without a conclusive verdict: {}", some_of(open_designs, NAMED)));
    }
    texts
}

fn assumptions(report: &Report, summary: &Summary) -> Vec<String> {
    let mut texts = Vec::from_iter(terms::overrides(report));
    texts.extend(requirements(report));
    texts.extend(conditions(report).into_iter().filter(|one| !one.is_open).map(|one| one.text));
    // The other guesses are among the open questions.
    let questions = summary.estate.iter().flat_map(|estate| &estate.questions);
    texts.extend(shared_guesses(&Vec::from_iter(questions.filter(|question| question.is_folded).cloned())));
    texts.extend(summary.assumed_times(report).into_iter().map(|[text, _]| capitalized(&text)));
    texts.extend(key_assumptions(report).into_iter().map(|assumption| default(report, assumption)));
    if !report.assumed.is_empty() {
        texts.push(format!("In all, the model uses {}", plural(report.assumed.len(), "default value")));
    }
    texts
}

/// `Server repair time: 5.9 h on average (default)`.
fn default(report: &Report, assumption: &Assumption) -> String {
    let value = match (assumption.mean_of_distribution(), assumption.value.parse::<Span>()) {
        (Some(mean), _) => format!("{} on average", time(mean)),
        (None, Ok(Span(seconds))) => time(seconds),
        _ if assumption.value == "null" => "not set".into(),
        _ => assumption.value.replace(['{', '}'], ""),
    };
    let origin = if assumption.assumed { "assumed" } else { "default" };
    capitalized(&format!("{}: {value} ({origin})", report.titled(&names::parameter(&assumption.path))))
}

fn limits(report: &Report, summary: &Summary) -> Vec<String> {
    let mut texts = Vec::from_iter(reliability_warnings(report).into_iter().map(|warning| warning.text));
    if report.has_unchecked_pass() {
        texts.push("The conditions of these verdicts were not checked".into());
    }
    texts.extend(unread(report));
    texts.extend(summary.estate.iter().flat_map(|estate| estate.untested()));
    if !report.is_list_without_rates() {
        texts.extend(scope(report));
        texts.extend(summary.brief_downtime_doubts("see the full report"));
        texts.extend(sampling::doubts(report));
    }
    texts
}

/// Something that verdicts rest on.
struct Condition {
    text: String,
    /// Whether it leaves those verdicts inconclusive.
    is_open: bool,
}

/// Words each condition once, with the objectives that have it. The guesses of an estate are among its questions.
fn conditions(report: &Report) -> Vec<Condition> {
    let asks_about_guesses = is_estate(report);
    let mut all = Vec::new();
    for objective in &report.objectives {
        for remark in objective.worded_conditions().iter().filter(|remark| !(asks_about_guesses && remark.is_guess())) {
            let is_open = objective.verdict == Held::Undecided && !remark.is_guess();
            all.push((Condition { text: report.titled(remark.statement()), is_open }, objective));
        }
    }
    let mut conditions = Vec::new();
    for same in group_alike(all, |(first, _), (next, _)| first.text == next.text && first.is_open == next.is_open) {
        let labels = distinct(same.iter().map(|(_, objective)| format!("“{}”", objective_label(report, objective))));
        let (Condition { text, is_open }, _) = &same[0];
        conditions.push(Condition { text: format!("For {}: {text}", some_of(labels, NAMED)), is_open: *is_open });
    }
    conditions
}
