//! Shows an open question as a table of its replies, each with its figure, its verdict and the line to paste.
//!
//! An estate, which is a list of applications, has its own table of `questions`. A question of a result saved before
//! 0.13 has no replies, and stays a sentence among the `conditions`.

use super::objectives;
use crate::format::block::Block;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use hadr_core::shell::design_options;
use hadr_results::annual::data_risk::estimate_text;
use hadr_results::estate::is_estate;
use hadr_results::figure::amount::{beside, percent, times_beside};
use hadr_results::objective::answer::Answer;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::remark::Remark;
use hadr_results::objective::reply::Reply;
use hadr_results::{Metric, Report, Verdict};

/// The most objectives that get rows in the table of one question.
const OBJECTIVES: usize = 4;

/// An open question, with all objectives of one design that have it.
pub(crate) struct AskedQuestion<'a> {
    pub text: &'a str,
    /// The title of the variant that has the question, or `None` for the design of the report.
    pub variant: Option<&'a str>,
    /// The objectives, of which there is at least one.
    subjects: Vec<QuestionedObjective<'a>>,
    /// Whether one of them has another open question too.
    has_companions: bool,
}

/// An objective with its own copy of a question, which has its figures and its answers.
#[derive(Clone, Copy)]
pub(crate) struct QuestionedObjective<'a> {
    pub objective: &'a Verdict,
    pub question: &'a Remark,
}

/// Where a table has the line to paste for each reply.
#[derive(Clone, Copy, PartialEq)]
enum LinePosition {
    Beside,
    Below,
}

/// Returns the open questions of these objectives of the report's own design.
pub(super) fn of_design<'a>(report: &Report, objectives: &[&'a Verdict]) -> Vec<AskedQuestion<'a>> {
    let mut all = Vec::new();
    for &objective in objectives {
        all.extend(objective.open_questions().map(|question| QuestionedObjective { objective, question }));
    }
    if all.is_empty() || is_estate(report) { Vec::new() } else { AskedQuestion::group(&all, None) }
}

impl<'a> AskedQuestion<'a> {
    /// Groups the open questions of one design by their words.
    pub fn group(all: &[QuestionedObjective<'a>], variant: Option<&'a str>) -> Vec<Self> {
        let mut asked: Vec<Self> = Vec::new();
        for &subject in all {
            let Some(text) = subject.question.question.as_deref() else { continue };
            let is_same_objective = |other: &QuestionedObjective| other.objective.name == subject.objective.name;
            let has_companions =
                all.iter().any(|other| is_same_objective(other) && other.question.question.as_deref() != Some(text));
            match asked.iter_mut().find(|known| known.text == text) {
                Some(known) if known.subjects.iter().any(is_same_objective) => {}
                Some(known) => {
                    known.subjects.push(subject);
                    known.has_companions |= has_companions;
                }
                None => asked.push(Self { text, variant, subjects: vec![subject], has_companions }),
            }
        }
        asked
    }

    /// Returns the question as a heading, and its table.
    pub fn blocks(&self, report: &Report) -> [Block; 2] {
        [Block::Heading(self.heading(report)), Block::Table(self.table(report, usize::MAX))]
    }

    /// Words the line above the table: `OPEN QUESTION: Is the standby db running?`
    pub fn heading(&self, report: &Report) -> String {
        let of_variant = self.variant.map_or_default(|title| format!(" for “{title}”"));
        format!("OPEN QUESTION{of_variant}: {}", report.titled(self.text))
    }

    /// Returns the table for this width. It has a row for each reply and objective.
    pub fn table(&self, report: &Report, width: usize) -> Table {
        // A line that wraps within its cell cannot be copied.
        let table = self.layout(report, LinePosition::Beside);
        if table.fits_without_wrapping(width) { table } else { self.layout(report, LinePosition::Below) }
    }

    fn layout(&self, report: &Report, lines: LinePosition) -> Table {
        let shown = &self.subjects[..self.subjects.len().min(OBJECTIVES)];
        let has_several = shown.len() > 1;
        let name = |subject: &QuestionedObjective| report.titled(&subject.objective.name);
        let figure_heading = if has_several { "result".into() } else { name(&shown[0]) };
        let target = common_target(shown);
        let mut table = Table::text(&["  answer", "objective", &figure_heading, "", &self.target_heading(target)]);

        for (position, first_reply) in shown[0].question.replies.iter().enumerate() {
            let mut actions = Vec::new();
            for (number, subject) in shown.iter().enumerate() {
                let Some(reply) = subject.question.replies.get(position) else { continue };
                let label = if number == 0 { report.titled(&first_reply.text) } else { String::new() };
                let (word, ink) = reply.verdict.map_or(("", Ink::Plain), terms::verdict);
                let mut cells = vec![
                    format!("  {label}").into(),
                    if has_several { name(subject).into() } else { Cell::default() },
                    subject.figure(report, reply).into(),
                    Cell::new(word, ink),
                ];
                let action = self.action(report, subject.question, reply, target);
                if !action.is_empty() && !actions.contains(&action) {
                    if lines == LinePosition::Beside {
                        cells.push(Cell::from(&action));
                    }
                    actions.push(action);
                }
                table.row(cells);
            }
            if lines == LinePosition::Below {
                for action in actions {
                    table.row(vec![format!("      {action}").into()]);
                }
            }
        }
        let has_lines = shown[0].question.replies.iter().any(|reply| reply.value.is_some());
        if lines == LinePosition::Below && has_lines && target.is_some() {
            table.note(&terms::sentence(&self.target_heading(target)));
        }
        table.more(self.subjects.len() - shown.len(), "see --full");

        // The values that a product's profile offers have no figure of their own.
        let question = shown[0].question;
        let is_in_row =
            |answer: &Answer| question.replies.iter().any(|reply| reply.value.as_ref() == Some(&answer.value));
        let others = question.answers.iter().filter(|answer| !is_in_row(answer));
        let offered = Vec::from_iter(others.map(|answer| self.line(report, answer, None)));
        if !offered.is_empty() {
            table.row(vec![format!("  To settle it, write {}.", offered.join(", or ")).into()]);
        }
        if self.has_companions {
            table.note("A PASS also needs the answers to the other questions.");
        }
        table
    }

    /// Words the heading of the last column: `write in services.web (line 12)`.
    fn target_heading(&self, target: Option<&str>) -> String {
        let line = self.subjects[0].question.line.map_or_default(|line| format!(" (line {line})"));
        match target {
            Some("") => "write at the top level".into(),
            Some(path) => format!("write in {path}{line}"),
            None => "to settle it".into(),
        }
    }

    /// Says how to state a reply: with its line, or else as its advice says. `target` is that of the heading.
    fn action(&self, report: &Report, question: &Remark, reply: &Reply, target: Option<&str>) -> String {
        let answer = question.answers.iter().find(|answer| reply.value.as_ref() == Some(&answer.value));
        match answer {
            Some(answer) => self.line(report, answer, target),
            None => reply.advice.as_ref().map_or_default(|advice| report.titled(advice)),
        }
    }

    /// Words the line to paste, with its place unless that is `target`. Without a YAML file, it words an option.
    fn line(&self, report: &Report, answer: &Answer, target: Option<&str>) -> String {
        match &answer.paste {
            Some(line) if Some(line.within.as_str()) == target => format!("`{}`", line.text),
            Some(line) if line.within.is_empty() => format!("`{}` at the top level", line.text),
            Some(line) => format!("`{}` in `{}`", line.text, line.within),
            None => {
                let variant = self.variant.or(report.variant.as_deref());
                format!("`{}`", design_options(variant, &[(answer.path.clone(), answer.value.clone())]).join(" "))
            }
        }
    }
}

/// Returns the object in the file into which all answers go, if there is one.
fn common_target<'a>(subjects: &[QuestionedObjective<'a>]) -> Option<&'a str> {
    let answers = subjects.iter().flat_map(|subject| &subject.question.answers);
    let mut targets = answers.map(|answer| answer.paste.as_ref().map(|line| line.within.as_str()));
    let first = targets.next()?;
    if targets.all(|target| target == first) { first } else { None }
}

impl QuestionedObjective<'_> {
    /// Words the figure of the objective with a reply: `14 min a year`, or `~4 h (site east)`.
    fn figure(&self, report: &Report, reply: &Reply) -> String {
        let objective = self.objective;
        if reply.is_assumed {
            return format!("{}{}", objectives::rough_mark(objective), self.amount(objective.metric, objective.value));
        }
        match (&self.question.otherwise, reply.verdict) {
            (Some(Otherwise { metric, value, when, is_typical, .. }), Some(_)) => {
                // An annual figure is estimated from single failures, and a typical one from mean times.
                let is_rough = value.is_finite() && (*is_typical || *metric == Metric::Unavailability);
                let when = when.as_ref().map_or_default(|when| format!(" ({})", report.titled(when)));
                format!("{}{}{when}", if is_rough { "~" } else { "" }, self.amount(*metric, *value))
            }
            (_, Some(_)) => String::new(),
            (_, None) => "unknown".into(),
        }
    }

    fn amount(&self, metric: Metric, value: f64) -> String {
        let objective = self.objective;
        match (metric, &objective.figure) {
            (Metric::Unavailability, Some(id)) if !id.is_weighted => {
                format!("{} a year", times_beside(id.measure.seconds(value), id.measure.seconds(objective.limit)))
            }
            (Metric::Breach, _) => format!("{} of the periods", percent(value)),
            _ if objective.is_frequency() => estimate_text(value, objective.interval),
            _ => beside(metric, &objective.unit, value, objective.limit),
        }
    }
}
