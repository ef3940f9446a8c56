//! Writes the recovery plan for one failure: its objectives, steps, user impact and data loss.
//!
//! A drill is a rehearsal of that failure, and a drill sheet lists the time at which each step really ended. Given a
//! sheet, the plan compares those times with the simulated ones. A step of the plan is a [`Row`] of the report, while a
//! row of the sheet is a [`MeasuredStep`]. The plan for an estate, which is a design whose objectives name many
//! applications, begins with a table of those applications.
//!
//! May use `format`, `failure`, `objective`, `summary` and `csv`.

pub(crate) mod drill_verdict;
pub(crate) mod drilled;
pub(crate) mod schedule;
pub(crate) mod targets;
mod user_impact;

use super::csv;
use crate::failure::load;
use crate::failure::timeline::{self, events, impact_sentence};
use crate::failure::which::which;
use crate::format::block::Detail;
use crate::format::markup::Backticks;
use crate::format::style::TextStyle;
use crate::format::table::{Cell, Ink, Table};
use crate::format::terms;
use crate::objective::conditions::Conditions;
use crate::objective::estate::Estate;
use crate::objective::remarks;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::Headline;
use crate::objective::{applications, objectives, questions};
use crate::summary::title::reliability_warnings;
use drilled::drilled_failure;
use hadr_core::phrase::{correction_help, one_line};
use hadr_results::drill::matching::{Matching, MeasuredStep, Sheet};
use hadr_results::drill::steps::{steps, takes_no_time, time_origin};
use hadr_results::drill::{FAILURE_COLUMN, PLAN_TITLE, judgment};
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::estate::{applications_of, is_estate, named_services};
use hadr_results::failure::overload::OVERLOAD_THRESHOLD;
use hadr_results::figure::amount::{figure, lasting, percent, time};
use hadr_results::{Held, Loss, Metric, Report, Row, Scope, Verdict};

/// The least deviation from the plan that counts as late or early, in seconds. Drill times are read to the minute.
const TOLERANCE: f64 = 60.0;
/// A percentile within this share of the expected time counts as equal to it, since histogram bins are 0.5 % wide.
const BIN_TOLERANCE: f64 = 0.006;
/// The Markdown before and after a title, a section heading and a bold text.
const TITLE: [&str; 2] = ["# ", ""];
const SECTION: [&str; 2] = ["## ", ""];
const BOLD: [&str; 2] = ["**"; 2];
pub(crate) const NO_FAILURES: &str = "this run simulated no failures";

/// Renders the recovery plan for the failure `when`, or for the deciding one, in Markdown. It compares the times in
/// `drill` with the expected ones, or leaves blanks for them if `drill` is empty. A drill is first judged by the RTOs
/// that cover the failure.
///
/// With a `drill` and no `when`, the failure is the one whose steps fit it, and it is an error if several do. Rows that
/// match no step are listed, and a drill that shares no step with the plan is an error.
pub fn plan(report: &Report, when: Option<&str>, drill: &[MeasuredStep]) -> Result<String, String> {
    write(report, when, drill, PlanWriter::Markdown(Backticks::of(report)))
}

impl TextStyle {
    /// Renders the [`plan`] for a terminal, since the tables of Markdown cannot be wrapped.
    pub fn plan(self, report: &Report, when: Option<&str>, drill: &[MeasuredStep]) -> Result<String, String> {
        write(report, when, drill, PlanWriter::Text(self))
    }
}

/// Writes the parts of a plan as Markdown or for a terminal. Each method returns whole lines.
#[derive(Clone, Copy)]
enum PlanWriter {
    Markdown(Backticks),
    Text(TextStyle),
}

impl PlanWriter {
    /// Writes a text that stands out: in bold in a terminal, and between `open` and `close` in Markdown.
    fn marked(self, text: &str, [open, close]: [&str; 2]) -> String {
        match self {
            Self::Markdown(backticks) => format!("{open}{}{close}\n", backticks.paragraph(text)),
            Self::Text(style) => style.paragraph(Ink::Heading, text, 0),
        }
    }

    fn paragraph(self, text: &str) -> String {
        match self {
            Self::Markdown(backticks) => backticks.paragraph(text) + "\n",
            Self::Text(style) => style.paragraph(Ink::Plain, text, 0),
        }
    }

    fn item(self, text: &str) -> String {
        match self {
            Self::Markdown(_) => format!("- {}", self.paragraph(text)),
            Self::Text(style) => style.paragraph(Ink::Plain, &format!("- {text}"), 2),
        }
    }

    fn detail(self) -> Detail {
        match self {
            Self::Markdown(_) => Detail::FULL,
            Self::Text(style) => Detail::Screen { width: style.width },
        }
    }

    fn table(self, table: &Table) -> String {
        match self {
            Self::Markdown(backticks) => table.markdown(backticks),
            Self::Text(style) => style.table(table),
        }
    }
}

/// Writes the whole plan: the title, any verdict on a drill, the preface, and then the sections.
fn write(report: &Report, when: Option<&str>, drill: &[MeasuredStep], writer: PlanWriter) -> Result<String, String> {
    let name = planned_failure(report, when, drill)?;
    let summary =
        summarize_failures(report).into_iter().find(|summary| summary.failure.name == name).ok_or(NO_FAILURES)?;
    let title = if report.title.is_empty() { String::new() } else { format!("{}. ", report.title) };
    let sheet = Sheet::new(drill);
    let matching = (!drill.is_empty()).then(|| Matching::new(report, name, &sheet));
    let mut parts = vec![writer.marked(&format!("{PLAN_TITLE}{}", summary.label), TITLE)];
    if let Some(matching) = &matching {
        let judgment = judgment::judge(report, name, matching);
        parts.push(writer.marked(&drill_verdict::headline(&judgment), BOLD));
        if !judgment.rtos.is_empty() {
            parts.push(drill_verdict::lines(report, &judgment).iter().map(|line| writer.item(line)).collect());
        }
    }
    let planned_objectives = schedule::planned(report);
    if is_estate(report) {
        let lead = if drill.is_empty() { "" } else { "Simulated: " };
        parts.extend(estate_parts(report, &planned_objectives, lead, writer));
    }
    let sites = applications::sites(report).map_or_default(|sites| sites + ". ");
    let origin = time_origin(report, name);
    let preface = format!("{title}{sites}Times count from {origin} (h:mm:ss), until the end of each step.");
    parts.push(writer.paragraph(&preface));
    parts.extend(terms::overrides(report).map(|text| writer.paragraph(&text)));
    parts.extend(reliability_warnings(report).iter().map(|warning| writer.paragraph(&warning.text)));
    let impact = impact_sentence(report, &summary);
    parts.push(if drill.is_empty() {
        writer.marked(&impact, BOLD)
    } else {
        writer.paragraph(&format!("Simulated: {impact}"))
    });
    let planned_steps = steps(report, name);
    let steps_section = if let Some(matching) = &matching {
        compare_with_drill(report, summary.failure, matching, writer)?
    } else if planned_steps.is_empty() {
        writer.paragraph(without_steps(&summary))
    } else {
        writer.table(&blank_sheet(report, &planned_steps))
    };
    parts.extend(sections(report, &summary, steps_section, !drill.is_empty(), writer));
    Ok(parts.join("\n"))
}

/// Writes the heading and the body of each section that has content. `steps` is the body of the section "Steps".
/// Beside a drill, the headings say which figures are simulated.
fn sections(
    report: &Report,
    summary: &FailureSummary,
    steps: String,
    has_drill: bool,
    writer: PlanWriter,
) -> Vec<String> {
    let name = &summary.failure.name;
    let simulated = if has_drill { " (simulated)" } else { "" };
    let mut parts = Vec::new();
    let mut add = |heading: &str, suffix: &str, body: String| {
        if !body.is_empty() {
            parts.extend([writer.marked(&format!("{heading}{suffix}"), SECTION), body]);
        }
    };
    add("Objectives", simulated, target_lines(report, summary).iter().map(|line| writer.item(line)).collect());
    if let Some(table) = required_and_achieved(report, writer.detail()) {
        add("Required and achieved", simulated, writer.table(&table));
    }
    if let Some(table) = report.schedule(name).and_then(|tasks| schedule::by_person(report, tasks)) {
        add("Schedule", simulated, writer.table(&table));
    }
    add("Steps", "", steps);
    if !summary.affected_in_trial.is_empty() {
        add("User impact", simulated, writer.table(&user_impact::table(report, name)));
    }
    if let Some(redistribution) = load::find(report, name).filter(|load| load::is_informative(load)) {
        add("Load", simulated, writer.table(&load::table(report, redistribution)));
    }
    add("Data loss", simulated, data_loss(report, name, writer));
    if let Some(table) = events(report, name, true) {
        add("Expected timeline", "", writer.table(&table));
    }
    parts
}

/// Returns the table of the RTO and RPO of each service, if several have one. An estate has that table at the top
/// instead.
fn required_and_achieved(report: &Report, detail: Detail) -> Option<Table> {
    let mut by_service = applications_of(report, &schedule::planned(report));
    by_service.retain(|application| application.verdict.is_some());
    if is_estate(report) || by_service.len() <= 1 {
        return None;
    }
    let headline = hadr_results::estate::Headline::of(report, &by_service);
    Some(applications::table(&by_service, &headline, usize::MAX, detail))
}

/// Writes the headline of an estate after the words `lead`, its applications, and what qualifies them.
fn estate_parts(report: &Report, objectives: &[&Verdict], lead: &str, writer: PlanWriter) -> Vec<String> {
    let estate = Estate::new(report, objectives, RemarkSelection::All);
    let headline = format!("{lead}{}. {}", Headline::of_estate(&estate).text(), estate.detail());
    let mut parts = vec![
        writer.marked(headline.trim_end(), BOLD),
        estate.headline.unread.iter().map(|line| writer.item(line)).collect(),
        writer.table(&applications::table(&estate.applications, &estate.headline, usize::MAX, writer.detail())),
        estate_notes(report, objectives, &estate).iter().map(|note| writer.item(note)).collect(),
    ];
    parts.extend(applications::details(&estate.applications, usize::MAX).map(|table| writer.table(&table)));
    parts.extend(questions::asked(&estate.questions, "see hadr run --assumed").map(|table| writer.table(&table)));
    parts.retain(|part| !part.is_empty());
    parts
}

/// Returns the notes below the table of an estate: the conditions that its objectives share, and then its own notes.
pub(crate) fn estate_notes(report: &Report, objectives: &[&Verdict], estate: &Estate) -> Vec<String> {
    [Conditions::of(report, objectives).shared(), estate.notes(report)].concat()
}

/// Returns the failure `when`, or else the failure that fits the drill or decides the verdict.
pub(crate) fn planned_failure<'a>(
    report: &'a Report,
    when: Option<&str>,
    drill: &[MeasuredStep],
) -> Result<&'a str, String> {
    if when.is_some() { which(report, when) } else { drilled_failure(report, drill, &[]) }
}

/// Returns what a plan says instead of listing steps.
pub(crate) fn without_steps(summary: &FailureSummary) -> &'static str {
    if summary.recovery_time.is_infinite() {
        "No runbook applies, and service is not restored: add a runbook."
    } else {
        "No manual steps: recovery is automatic, or waits for the repair."
    }
}

/// Whether the plan for a failure shows an objective.
pub(crate) fn covers(objective: &Verdict, summary: &FailureSummary) -> bool {
    let has_plan_metric =
        matches!(objective.metric, Metric::TimeToRecover | Metric::DataLost | Metric::Utilization | Metric::DoneAfter);
    if !has_plan_metric || objective.is_annual() {
        return false;
    }
    let Some(worst_case) = objective.when.as_deref() else { return false };
    // An objective can pass on normal operation alone. It does not cover a failure that is worse than its worst case.
    let passes_in_normal_operation = Scope::of(worst_case) == Scope::Normal && objective.verdict == Held::Met;
    let is_beyond_worst_case =
        summary.failure.is_sequence() || summary.utilization > objective.value * OVERLOAD_THRESHOLD;
    !(passes_in_normal_operation && is_beyond_worst_case)
}

/// Returns a line for each RTO, RPO and limit of utilization or delay, and for each pool that exceeds its capacity. The
/// targets of an estate's applications are left to its table.
pub(crate) fn target_lines(report: &Report, summary: &FailureSummary) -> Vec<String> {
    let is_estate = is_estate(report);
    let is_listed = |objective: &&Verdict| !is_estate || named_services(report, objective).is_empty();
    let mut lines = Vec::new();
    for (label, metric) in [
        ("RTO", Metric::TimeToRecover),
        ("RPO", Metric::DataLost),
        ("Utilization", Metric::Utilization),
        ("Delay", Metric::DoneAfter),
    ] {
        let covering: Vec<&Verdict> = report
            .objectives
            .iter()
            .filter(|objective| objective.metric == metric && covers(objective, summary))
            .collect();
        if covering.is_empty() && matches!(metric, Metric::TimeToRecover | Metric::DataLost) {
            lines.push(format!("{label}: no objective covers this failure"));
        }
        for objective in covering.into_iter().filter(is_listed) {
            lines.push(target_line(report, label, objective, summary.failure));
        }
    }
    let marked = report.objectives.iter().filter(|objective| objectives::is_marked_untested(objective));
    let names: Vec<String> =
        marked.filter(is_listed).map(|objective| format!("“{}”", report.titled(&objective.name))).collect();
    if !names.is_empty() {
        lines.push(format!("Marked as untested: {}", names.join(", ")));
    }
    lines.extend(overload_lines(report, &summary.failure.name));
    lines
}

/// Returns a line for each pool that is over capacity in the failure `when`, unless its peak is brief.
fn overload_lines(report: &Report, when: &str) -> Vec<String> {
    let Some(redistribution) = load::find(report, when) else { return Vec::new() };
    let mut lines = Vec::new();
    for pool in &redistribution.pools {
        let peak = pool.stages.peak.pressure();
        let seconds = pool.stages.time_over_capacity;
        if seconds > 0.0 && !pool.stages.peak_is_brief {
            lines.push(format!(
                "Overload: {} peaks at {} and is over capacity {}",
                report.titled(&pool.pool),
                percent(peak),
                lasting(seconds)
            ));
        }
    }
    lines
}

/// Words the verdict of an objective in the plan for `failure`. Its worst case is named if that is another failure.
fn target_line(report: &Report, label: &str, objective: &Verdict, failure: &Loss) -> String {
    let mut facts = vec![objectives::result(report, objective)];
    if objective.verdict != Held::Untested && objective.when.as_ref().is_some_and(|when| *when != failure.name) {
        facts.extend(terms::worst_case(report, objective).map(|name| format!("worst case: {name}")));
    }
    facts.extend(remarks::with_conditions(report, objective));
    let word = terms::verdict_word(objective.verdict);
    format!("{label} “{}”: {word}, {}", report.titled(&objective.name), facts.join("; "))
}

/// Renders the steps as CSV, with a blank column for the times of the next drill, and a last one with the failure.
pub fn drill(report: &Report, when: Option<&str>) -> Result<String, String> {
    let name = which(report, when)?;
    let failure = terms::failure(report, name);
    let steps = steps(report, name);
    let records = steps.iter().map(|step| vec![step.of.clone(), clock(step.value), String::new(), failure.clone()]);
    Ok(csv::write(&format!("what,expected,measured,{FAILURE_COLUMN}"), records))
}

/// Returns the table of steps with a blank column for the measured times.
fn blank_sheet(report: &Report, steps: &[Row]) -> Table {
    let mut table = Table::new(&["step", "expected", "90% of trials", "measured"]);
    for (number, step) in (1..).zip(steps) {
        // Space to write the measured time on a printout.
        table.row(expected(report, number, step).into_iter().chain([" ".repeat(8)]).map(Cell::from).collect());
    }
    let trial_count = |step: &Row| step.drawn.map_or(0, |drawn| drawn.trials);
    for (number, [previous, step]) in (1..).zip(steps.array_windows()) {
        let [previous_earliest, _] = range(previous);
        let [earliest, _] = range(step);
        let is_previous_sometimes_skipped = trial_count(previous) < trial_count(step);
        if is_previous_sometimes_skipped && earliest < previous_earliest {
            table.note(&format!("Some trials do not need step {number}, so step {} can end earlier.", number + 1));
        }
    }
    table
}

/// Compares a drill with the plan. Every row of the drill appears: beside its step, or in a table of unmatched rows.
fn compare_with_drill(
    report: &Report,
    failure: &Loss,
    matching: &Matching,
    writer: PlanWriter,
) -> Result<String, String> {
    let steps = DrilledStep::all(report, matching)?;
    let matched = matching.pairs().count();
    let total = matching.step_of_row.len();
    let rows = if total == 1 { "row" } else { "rows" };
    let fit = format!(
        "The plan for “{}” matches {matched} of {total} {rows} in the drill sheet.",
        terms::failure(report, &failure.name)
    );
    let mut parts = vec![writer.paragraph(&fit), compare_times(report, &steps, writer)];
    if matched < total {
        let mut table = Table::new(&["unmatched row", "measured"]);
        for (text, measured) in matching.unmatched() {
            table.row(vec![Cell::from(one_line(text)), Cell::from(measured.map_or_default(clock))]);
        }
        parts.extend([writer.paragraph("These rows match no step, or are ambiguous:"), writer.table(&table)]);
    }
    Ok(parts.join("\n"))
}

/// A step of the plan, with what a drill has recorded for it.
pub(crate) struct DrilledStep<'a> {
    pub step: &'a Row,
    /// The time at which it ended, in seconds since the failure.
    pub measured: Option<f64>,
    /// The text of its row in the drill sheet, if that differs from the plan's.
    pub other_wording: Option<&'a str>,
}

/// How a measured time compares with the plan, such as `5 min late`, and its color.
pub(crate) struct StepResult {
    pub text: String,
    pub ink: Ink,
}

impl<'a> DrilledStep<'a> {
    /// Returns the steps that take time or were measured. A drill that shares no step with the plan is an error.
    pub fn all(report: &Report, matching: &'a Matching) -> Result<Vec<Self>, String> {
        if let Some(unknown) = matching.unrelated_row() {
            let names = matching.steps.iter().map(|step| &*step.of);
            return Err(format!("the plan has no step `{}`: {}", one_line(unknown), correction_help(unknown, names)));
        }
        let mut steps = Vec::new();
        for (index, step) in matching.steps.iter().enumerate() {
            let measured = matching.measured(index);
            if measured.is_some() || !takes_no_time(report, step) {
                steps.push(Self { step, measured, other_wording: matching.other_wording(index) });
            }
        }
        Ok(steps)
    }

    /// Compares the measured time with the plan. A step is late or early only if it ends at least [`TOLERANCE`] outside
    /// both its expected time and the [`range`] of the random trials.
    pub fn result(&self) -> StepResult {
        let Some(measured) = self.measured else {
            return StepResult { text: "not measured".into(), ink: Ink::Plain };
        };
        let expected = self.step.value;
        let [low, high] = range(self.step);
        if measured >= high.max(expected) + TOLERANCE {
            StepResult { text: format!("{} late", time(measured - expected)), ink: Ink::Bad }
        } else if measured <= low.min(expected) - TOLERANCE {
            StepResult { text: format!("{} early", time(expected - measured)), ink: Ink::Good }
        } else {
            StepResult { text: "as expected".into(), ink: Ink::Plain }
        }
    }
}

/// Writes the table of measured and expected times, followed by the step with the largest delay.
fn compare_times(report: &Report, steps: &[DrilledStep], writer: PlanWriter) -> String {
    let mut table = Table::new(&["step", "expected", "90% of trials", "measured", "result"]);
    let mut previous_measured = 0.0;
    let mut previous_expected = 0.0;
    let mut largest_delay = 0.0;
    let mut most_delayed = "";
    for (number, drilled) in (1..).zip(steps) {
        let DrilledStep { step, measured, other_wording } = *drilled;
        let StepResult { text: result, ink } = drilled.result();
        if let Some(measured) = measured {
            // Compare the step's own duration, so that it is not charged with earlier delays.
            let delay = (measured - previous_measured) - (step.value - previous_expected);
            if delay > largest_delay {
                largest_delay = delay;
                most_delayed = &step.of;
            }
            previous_measured = measured;
            previous_expected = step.value;
        }
        let [mut name, at, between] = expected(report, number, step);
        if let Some(text) = other_wording {
            name += &format!(" (in the sheet: {})", one_line(text));
        }
        let cells = [name, at, between, measured.map_or_default(clock)];
        table.row(cells.into_iter().map(Cell::from).chain([Cell::new(result, ink)]).collect());
    }
    let mut text = writer.table(&table);
    if largest_delay >= TOLERANCE {
        let step = report.titled(most_delayed);
        text += "\n";
        text +=
            &writer.paragraph(&format!("Largest delay: “{step}” took {} longer than expected.", time(largest_delay)));
    }
    text
}

/// Returns the cells of a step: its name, its expected completion time, and the range from p5 to p95 unless that is a
/// single value.
fn expected(report: &Report, number: usize, step: &Row) -> [String; 3] {
    let [low, high] = range(step);
    let between = if low == high { String::new() } else { format!("{} to {}", clock(low), clock(high)) };
    [format!("{number}. {}", report.titled(&step.of)), clock(step.value), between]
}

/// Returns the p5 and the p95 of a step's completion time. A percentile within [`BIN_TOLERANCE`] of the expected time
/// is replaced by the expected time.
pub(crate) fn range(step: &Row) -> [f64; 2] {
    let snapped = |time: f64| if (time / step.value - 1.0).abs() < BIN_TOLERANCE { step.value } else { time };
    step.drawn.map_or([step.value; 2], |drawn| [snapped(drawn.p5), snapped(drawn.p95)])
}

/// Lists the lost data, the missing writes and any split brain in the failure `when`.
fn data_loss(report: &Report, when: &str, writer: PlanWriter) -> String {
    let rows: Vec<&Row> = report.rows.iter().filter(|row| row.when == when).collect();
    // Missing writes that are all lost would repeat the line of that loss.
    let is_lost = |missing: &Row| {
        rows.iter().any(|row| row.metric == Metric::DataLost && row.of == missing.of && row.value == missing.value)
    };
    let mut lines = String::new();
    for &row in &rows {
        let is_listed = match row.metric {
            Metric::DataLost | Metric::TwoLeaders => true,
            Metric::DataMissing => !is_lost(row),
            _ => false,
        };
        if !is_listed {
            continue;
        }
        let worst = row.drawn.map_or_default(|drawn| {
            let highest = drawn.worst.max(highest_at_any_start(report, row));
            format!(" (worst trial: {})", figure(row, highest))
        });
        lines += &writer.item(&format!(
            "{}, {}: {}{worst}",
            report.titled(&row.of),
            terms::metric(row.metric),
            figure(row, row.value)
        ));
    }
    if lines.is_empty() { "None.\n".into() } else { lines }
}

/// Returns the highest value that the figure of `row` has, over all the times at which its failure was started.
fn highest_at_any_start(report: &Report, row: &Row) -> f64 {
    let mut highest = row.value;
    for other in &report.rows {
        if other.metric == row.metric && other.of == row.of && report.usual_name(&other.when) == row.when {
            highest = highest.max(other.value);
        }
    }
    highest
}

fn clock(seconds: f64) -> String {
    timeline::clock(seconds, 0)
}
