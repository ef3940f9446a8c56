//! Renders the verdicts as text for a terminal: a headline, and a table of each objective against its limit.
//!
//! Below the row of an objective follow the terms of its figure, the reason for a miss, and its caveats. An estate,
//! which is a list of applications, gets a table of its applications first.

use super::estate::Estate;
use super::objectives::{self, endless, has_saturated_link, violations, worst_case};
use super::open_questions::AskedQuestion;
use super::selection::RemarkSelection;
use super::summary::{Judgment, Summary};
use super::{applications, questions, reason_lines};
use crate::failure::scope;
use crate::format::block::{Detail, REST};
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
pub(crate) use crate::format::terms::{capitalized, sentence};
use hadr_core::phrase::{joined, length};
use hadr_results::annual::data_risk::estimate_text;
use hadr_results::estate::unread;
use hadr_results::figure::amount::{availability, time, times_beside};
use hadr_results::objective::contract::share_text;
use hadr_results::{Held, Kind, Loss, Metric, Report, Scope, Verdict};

/// The most remarks below a table of applications.
const REMARKS: usize = 6;

impl TextStyle {
    /// Renders the objectives for a screen that has no table of failures. Footnotes then say how often the failures
    /// that miss an objective occur.
    pub fn verdict(self, report: &Report) -> String {
        let summary = Summary::with_questions(report, RemarkSelection::All);
        let notes = Vec::from_iter(objectives::frequencies(report).map(|clause| sentence(&clause)));
        self.headline(report, &summary, None)
            + &self.objectives(report, &summary, &notes)
            + &self.open_questions(report, &summary.questions)
    }

    /// Renders each question with its table, after a blank line.
    pub(crate) fn open_questions(self, report: &Report, questions: &[AskedQuestion]) -> String {
        let mut text = String::new();
        for question in questions {
            text += "\n";
            text += &self.paragraph(Ink::Heading, &question.heading(report), 2);
            text += &self.table(&question.table(report, self.width));
        }
        text
    }

    /// Renders the headline, followed by the sentence `more` and by what the import of a list could not read.
    pub(crate) fn headline(self, report: &Report, summary: &Summary, more: Option<String>) -> String {
        let mut text = summary.headline.text();
        if summary.objectives.is_empty() || more.is_some() {
            text.push('.');
        }
        text.extend(more.map(|more| format!(" {more}")));
        let mut lines = self.paragraph(summary.headline.ink(), &text, 2);
        lines.extend(unread(report).map(|line| self.paragraph(Ink::Doubtful, &line, 2)));
        lines
    }

    /// Renders the table of objectives with its `footnotes`, the notes of the summary, and the questions of an estate.
    pub(crate) fn objectives(self, report: &Report, summary: &Summary, footnotes: &[String]) -> String {
        let mut text = summary.estate.as_ref().map_or_default(|estate| self.applications(report, estate));
        let listed = summary.listed(report);
        if !listed.is_empty() {
            text += &self.table(&table(report, &listed));
        }
        text.extend(footnotes.iter().map(|footnote| self.message(&format!("  {footnote}"))));
        text.extend(summary.notes.iter().map(|note| self.warning(&note.text)));
        if let Some(table) =
            summary.estate.as_ref().and_then(|estate| questions::asked(&estate.questions, "see --assumed"))
        {
            text += &format!("\n{}", self.table(&table));
        }
        text
    }

    /// Renders the table of applications, below the sentences that introduce it.
    fn applications(self, report: &Report, estate: &Estate) -> String {
        let screen = Detail::Screen { width: self.width };
        let mut table = applications::table(&estate.applications, &estate.headline, applications::SCREEN_ROWS, screen);
        for remark in estate.remarks.iter().take(REMARKS) {
            table.note(remark);
        }
        table.more(estate.remarks.len().saturating_sub(REMARKS), REST);
        if !estate.untested().is_empty() {
            table.note("For why an application is not judged, see --full.");
        }
        // The headline of an imported list leaves out the counts, since its table has them.
        let lead = if report.is_list_without_rates() { estate.premises() } else { estate.detail() };
        let lead = if lead.is_empty() { String::new() } else { self.paragraph(Ink::Plain, &lead, 2) };
        lead + &self.table(&table)
    }
}

/// The cells of an objective in its row.
struct ObjectiveCells {
    /// What is measured, such as `recovery`.
    measure: String,
    result: String,
    /// The limit, in the unit of the result.
    limit: String,
}

/// Returns the table of objectives. A caveat that several passes share follows the last row, with their names.
fn table(report: &Report, judgments: &[Judgment]) -> Table {
    let word_lengths = judgments.iter().map(|judgment| length(terms::verdict_word(judgment.objective.verdict)));
    let below_name = " ".repeat(word_lengths.max().unwrap_or(0) + 2);
    let shared = shared_caveats(judgments);

    // Annual objectives are grouped together, since their results need another heading. The group of the first
    // judgment, which has the worst verdict, comes first.
    let (first, second): (Vec<&Judgment>, Vec<&Judgment>) =
        judgments.iter().partition(|judgment| judgment.objective.is_annual() == judgments[0].objective.is_annual());
    let mut heading = ResultHeading::of(report, &first);
    let mut table = Table::text(&["", "OBJECTIVES", "", &heading.text, "limit"]).with_figures(3..5);
    for (position, judgment) in first.iter().chain(&second).enumerate() {
        if position == first.len() {
            heading = ResultHeading::of(report, &second);
            table.row(vec![Cell::default(), Cell::default(), Cell::default(), Cell::new(&heading.text, Ink::Heading)]);
        }
        table.row(objective_row(report, judgment.objective, &heading));
        add_explanation(&mut table, report, judgment, &shared, &below_name);
    }
    for SharedCaveat { clause, passes } in &shared {
        let names: Vec<String> = passes.iter().map(|pass| format!("“{}”", report.titled(&pass.name))).collect();
        let names = joined(&names, "and");
        table.note(&format!("{} That holds for {names}.", sentence(clause)));
    }
    table
}

fn objective_row(report: &Report, objective: &Verdict, heading: &ResultHeading) -> Vec<Cell> {
    let (word, ink) = terms::verdict(objective.verdict);
    let ObjectiveCells { mut measure, mut result, limit } = figures(report, objective);
    if is_mean(objective) && !heading.is_of_means {
        measure += " (mean)";
    }
    if objective.verdict == Held::Untested {
        result.clear();
    }
    vec![
        Cell::new(format!("  {word}"), ink),
        report.titled(&objective.name).into(),
        measure.into(),
        result.into(),
        limit.into(),
    ]
}

/// Adds the lines below the row of an objective, each after `indent`: its basis, its reason, its conditions, the
/// caveats that are not `shared`, and how to replay a miss.
fn add_explanation(table: &mut Table, report: &Report, judgment: &Judgment, shared: &[SharedCaveat], indent: &str) {
    let objective = judgment.objective;
    if let Some(basis) = &judgment.basis {
        table.note(&format!("{indent}{}", capitalized(basis)));
    }
    let reason = reason(report, objective);
    if !reason.is_empty() {
        table.row(vec![format!("  {indent}{}", reason.join(" ")).into()]);
    }
    let (conditions, clauses) = judgment.caveats.split_at(judgment.own_conditions);
    for condition in conditions {
        table.note(&format!("{indent}{}", sentence(condition)));
    }
    let mut caveats = Vec::new();
    for clause in clauses {
        let is_stated_below_table =
            objective.verdict == Held::Met && shared.iter().any(|caveat| caveat.clause == clause);
        if !is_stated_below_table {
            caveats.push(sentence(clause));
        }
    }
    if !caveats.is_empty() {
        table.note(&format!("{indent}{}", caveats.join(" ")));
    }
    if let Some(violations) = violations(report, objective) {
        table.note(&format!("{indent}{}", capitalized(&violations.how_to_replay)));
    }
}

/// A caveat that several objectives have, all of which are met.
struct SharedCaveat<'a> {
    clause: &'a str,
    passes: Vec<&'a Verdict>,
}

fn shared_caveats<'a>(objectives: &'a [Judgment]) -> Vec<SharedCaveat<'a>> {
    let mut shared: Vec<SharedCaveat> = Vec::new();
    for Judgment { objective: pass, caveats, .. } in
        objectives.iter().filter(|judgment| judgment.objective.verdict == Held::Met)
    {
        for clause in caveats {
            match shared.iter().position(|known| known.clause == clause) {
                Some(known) => shared[known].passes.push(pass),
                None => shared.push(SharedCaveat { clause, passes: vec![pass] }),
            }
        }
    }
    shared.retain(|caveat| caveat.passes.len() > 1);
    shared
}

/// The heading of the results of some objectives, such as `95th percentile`.
struct ResultHeading {
    text: String,
    /// Whether it says that the recovery times below it are means.
    is_of_means: bool,
}

impl ResultHeading {
    /// Chooses the heading. Either all these objectives are annual, or none is.
    fn of(report: &Report, judgments: &[&Judgment]) -> Self {
        let verdicts = Vec::from_iter(judgments.iter().map(|judgment| judgment.objective));
        if verdicts[0].is_annual() {
            // Each user group has one row with its count.
            let has_several_groups = report.rows.iter().filter(|row| row.metric == Metric::Count).count() > 1;
            let text = if has_several_groups { "worst user group" } else { "annual mean" };
            return Self { text: text.into(), is_of_means: false };
        }
        if objectives::statistic(report).is_none() && verdicts.iter().any(|objective| is_mean(objective)) {
            return Self { text: "with mean times".into(), is_of_means: true };
        }
        let mut percentiles = verdicts.iter().filter_map(|objective| reason_lines::judged_percentile(objective));
        let text = match percentiles.next() {
            Some(first) if objectives::statistic(report).is_some() && percentiles.all(|other| other == first) => first,
            _ => "result".into(),
        };
        Self { text, is_of_means: false }
    }
}

/// Whether the figure is a recovery time from the trial with mean times, for lack of random trials.
fn is_mean(objective: &Verdict) -> bool {
    objective.metric == Metric::TimeToRecover
        && objective.value.is_normal()
        && objective.worst_case().is_some_and(|case| case.trials == 0)
}

fn figures(report: &Report, objective: &Verdict) -> ObjectiveCells {
    let &Verdict { metric, value, limit, interval, .. } = objective;
    let target = objectives::target(report, objective);
    if let Some(lost) = report.limited_losses(objective) {
        return ObjectiveCells { measure: lost.name().into(), result: estimate_text(value, interval), limit: target };
    }
    let id = objective.figure.as_ref();
    let result = objectives::value(objective);
    // An estimate of zero is shown as the upper end of its confidence interval.
    let bound = interval.map(|(_, high)| high).filter(|high| value == 0.0 && *high > 0.0);
    match (metric, id) {
        (Metric::Unavailability, Some(id)) if !id.is_weighted => {
            let seconds = |share: f64| id.measure.seconds(share);
            let [value, limit] = [value, limit].map(seconds);
            let result = bound.map_or(times_beside(value, limit), |high| format!("under {}", time(seconds(high))));
            ObjectiveCells { measure: "downtime/year".into(), result, limit: times_beside(limit, value) }
        }
        (Metric::Unavailability, _) => {
            let result = bound.map_or(result, |high| format!("over {}", availability(high)));
            ObjectiveCells { measure: "availability".into(), result, limit: target }
        }
        (Metric::Breach, _) => {
            let measure = match id {
                Some(id) if let Some((_, level)) = id.measure.window() => format!("{} < {level}", id.measure.periods()),
                _ => "periods missed".into(),
            };
            let result = if bound.is_some() { share_text(value, interval) } else { result };
            ObjectiveCells { measure, result, limit: target }
        }
        (Metric::TimeToRecover, _) => {
            let measure = if scope::clock(objective).is_empty() { "recovery" } else { "from the decision" };
            ObjectiveCells { measure: measure.into(), result, limit: target }
        }
        (Metric::DoneAfter, _) => ObjectiveCells { measure: "delay".into(), result, limit: target },
        _ => ObjectiveCells { measure: terms::metric(metric), result, limit: target },
    }
}

/// Returns the sentences on why an objective is missed, or may be.
pub(crate) fn reason(report: &Report, objective: &Verdict) -> Vec<String> {
    // An open question on a figure within its limit has its own worst case.
    let is_only_questioned = objective.open_questions().next().is_some() && objective.value <= objective.limit;
    if !matches!(objective.verdict, Held::Missed | Held::Undecided) || is_only_questioned {
        return Vec::new();
    }
    let mut sentences = Vec::new();
    if let Some(name) = worst_case(report, objective) {
        // An annual figure names a user group or a service, and not a failure.
        let is_annual = objective.when.as_deref().map(Scope::of) == Some(Scope::Year);
        let start = if is_annual { "It is worst for" } else { "The worst case is" };
        // The name of an incident is quoted, since it can be a sentence of its own.
        let is_scripted = |failure: &Loss| failure.kind == Kind::Incident && failure.is_standard();
        let mut failures = report.losses.iter().filter(|failure| objective.when.as_ref() == Some(&failure.name));
        let name = if failures.any(is_scripted) { format!("“{name}”") } else { name };
        sentences.push(format!("{start} {name}."));
    }
    // An infinite figure is explained only if its cell, such as "never" or "all data", does not say enough.
    let has_saturated_link = has_saturated_link(objective);
    let recurs = objective.when.iter().any(|when| report.occurrence(when).recurring_outage.is_some());
    if objective.value.is_infinite() && (has_saturated_link || recurs || objective.metric == Metric::DoneAfter) {
        sentences.push(sentence(endless(report, objective)));
    }
    // A saturated link has its own note, which already gives the reason.
    if objective.has_miss() && !has_saturated_link {
        sentences.extend(reason_lines::lines(report, objective));
    }
    let has_reason = objective.has_miss() && objective.reason.is_some();
    if objective.metric == Metric::Utilization && !has_reason {
        let pool = objective.figure.as_ref().and_then(|id| id.of.as_ref());
        sentences.extend(pool.map(|pool| format!("The busiest pool is {}.", report.titled(pool))));
    }
    sentences
}
