//! The summary of a run, which has only what a reader acts on: the verdict, what each failure does, the objectives,
//! their open questions, the assumptions that matter, and the variants. The rest is left to `--full`.
//!
//! A summary is a list of sections, with a blank line between them. An empty section takes no room.

use super::annual;
use crate::designs::{comparison, variants};
use crate::failure::effects::Effects;
use crate::failure::load;
use crate::failure::timeline::impact_sentence;
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms::{self, capitalized, sentence};
use crate::objective::open_questions::AskedQuestion;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::Summary;
use hadr_core::phrase::{length, plural};
use hadr_core::shell::shell_option;
use hadr_results::effect::FailureSummary;
use hadr_results::{Comparison, Report, Verdict};

/// The most open questions of variants that a summary shows.
const VARIANT_QUESTIONS: usize = 3;

impl TextStyle {
    /// Renders the summary of a run.
    pub fn answer(self, report: &Report) -> String {
        let summary = Summary::with_questions(report, RemarkSelection::Essential);
        let mut sections = self.own_sections(report, &summary);
        if let Some(comparison) = &report.comparison {
            sections.push(self.variants(report, comparison, &summary.questions));
        }
        sections.push(self.footer(report, &summary));
        joined(sections)
    }

    /// Renders the beginning of [`Self::answer`], which no variant changes.
    #[doc(hidden)]
    pub fn answer_before_variants(self, report: &Report) -> String {
        joined(self.own_sections(report, &Summary::with_questions(report, RemarkSelection::Essential)))
    }

    /// Returns the sections on the design of the report itself.
    fn own_sections(self, report: &Report, summary: &Summary) -> Vec<String> {
        let objectives = self.objectives(report, summary, &annual::unjudged_figures(report))
            + &self.doubts_on_own_estimate(report, summary);
        if summary.estate.is_some() {
            let opening = self.title(report) + &self.headline(report, summary, None) + &objectives;
            return vec![opening, self.impact_on_estate(report, summary)];
        }
        let effects = Effects::new(report, &summary.failures);
        let questions = self.open_questions(report, &summary.questions);
        vec![
            self.title(report) + &self.headline(report, summary, effects.single_points()),
            self.effects(report, &effects, summary.deciding_failure()),
            objectives,
            questions.trim_start().into(),
            self.not_from_file(report, summary),
        ]
    }

    /// Says what the deciding failure does to an estate. Its table of applications says enough, unless another
    /// objective judges failures too.
    fn impact_on_estate(self, report: &Report, summary: &Summary) -> String {
        let has_other_objective = summary.listed(report).iter().any(|judgment| !judgment.objective.is_annual());
        match summary.deciding_failure() {
            Some(failure) if has_other_objective => self.paragraph(Ink::Plain, &impact_sentence(report, failure), 2),
            _ => String::new(),
        }
    }

    /// Renders the table "If this fails". One paragraph below it says who takes the load in the `deciding` failure,
    /// and has the notes.
    fn effects(self, report: &Report, effects: &Effects, deciding: Option<&FailureSummary>) -> String {
        let Some(mut table) = effects.table_of_rows() else { return String::new() };
        let mut sentences = effects.essential_notes(REST);
        sentences.extend(effects.terms_of_first_row());
        sentences.extend(deciding.and_then(|failure| takeover(report, failure)));
        sentences.extend(effects.legend());
        table.row(vec![format!("  {}", sentences.join(" ")).into()]);
        self.table(&table)
    }

    fn not_from_file(self, report: &Report, summary: &Summary) -> String {
        let lines = summary.not_from_file(report);
        if lines.is_empty() {
            return String::new();
        }
        let mut table = Table::text(&["NOT FROM YOUR FILE"]);
        for [words, keys] in &lines {
            table.row(vec![Cell::from(format!("  {} ({keys})", capitalized(words)))]);
        }
        self.table(&table)
    }

    /// Renders the comparison of the designs, and the open questions that only variants have.
    fn variants(self, report: &Report, comparison: &Comparison, of_baseline: &[AskedQuestion]) -> String {
        let table = variants::table(report, comparison, self.width)
            .unwrap_or_else(|| comparison::summary(report, comparison, self.width));
        let mut text = self.table(&table) + &self.doubts_on_other_estimates(report);
        let mut questions = variants::open_questions(report, of_baseline);
        let hidden = questions.split_off(questions.len().min(VARIANT_QUESTIONS));
        text += &self.open_questions(report, &questions);
        if !hidden.is_empty() {
            text += &self.paragraph(Ink::Faint, &format!("… {}: {REST}", plural(hidden.len(), "more question")), 0);
        }
        text
    }

    /// Says what the annual figures leave out, and where to find more.
    fn footer(self, report: &Report, summary: &Summary) -> String {
        let omitted = if report.downtime().is_empty() { None } else { terms::omitted_causes(report) };
        let mut sentences = Vec::from_iter(omitted.map(|clause| sentence(&clause)));
        sentences.push(self.hints(report, summary.deciding_failure()));
        // The options stay together on one line, so that they can be copied.
        let separator = if length(&sentences.join(" ")) <= self.width { " " } else { "\n" };
        let text = sentences.join(separator);
        text.lines().map(|line| Ink::Faint.paint(line, self.color) + "\n").collect()
    }

    /// Names the options that show more: `More: --full, --timeline "site east", --assumed`.
    fn hints(self, report: &Report, deciding: Option<&FailureSummary>) -> String {
        let mut designs = report.comparison.iter().flat_map(|comparison| &comparison.designs);
        let explain = if report.objectives.iter().any(Verdict::has_miss) {
            ", hadr explain FILE"
        } else if designs.any(|design| design.missed > 0) {
            ", hadr explain FILE --variant NAME"
        } else {
            ""
        };
        let hints = |timeline: &str| format!("More: --full, {timeline}, --assumed{explain}");
        if let Some(deciding) = deciding {
            let named = hints(&shell_option("--timeline", &terms::failure(report, &deciding.failure.name)));
            if length(&named) <= self.width {
                return named;
            }
        }
        // `--timeline` alone shows the same failure, so a long name can be left out.
        hints("--timeline")
    }
}

fn joined(mut sections: Vec<String>) -> String {
    sections.retain(|section| !section.is_empty());
    sections.join("\n")
}

/// Says who takes the load in a failure: `After site lisbon fails, 25,000 users move from …`. Returns `None` if no load
/// moves.
fn takeover(report: &Report, failure: &FailureSummary) -> Option<String> {
    // While all users wait for a repair, the load that moves helps nobody.
    if failure.is_single_point() && failure.impact().load.is_none() {
        return None;
    }
    // The row has the load at the usual start, and another start can have other demand.
    let load =
        load::find(report, failure.failure.usual_name()).or_else(|| load::find(report, &failure.failure.name))?;
    let clauses = load::takeovers(report, load);
    if clauses.is_empty() {
        return None;
    }
    Some(format!("{}, {}.", capitalized(&terms::occasion(report, &load.when)), clauses.join("; ")))
}
