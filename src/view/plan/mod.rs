//! The recovery plan for a failure: objectives, steps, user impact and data loss.
//!
//! May use `format`, `failure`, `objective`, `summary` and `csv`.

pub(crate) mod drill_verdict;
pub(crate) mod drilled;
pub(crate) mod schedule;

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
use crate::objective::selection::Selection;
use crate::objective::summary::Headline;
use crate::objective::{applications, objectives, questions};
use crate::summary::title::reliability_warnings;
use drilled::{Choice, choose};
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::{instead, one_line};
use hadr_results::drill::judgment;
use hadr_results::drill::matching::{Matching, Measured, Sheet};
use hadr_results::drill::steps::{steps, takes_no_time};
use hadr_results::effect::{FailureSummary, summarize_failures};
use hadr_results::estate::{applications_of, is_estate, named_services};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::overload::FULL;
use hadr_results::failure::steps;
use hadr_results::figure::amount::{count, figure, lasting, percent, time};
use hadr_results::{Curve, Held, Loss, Metric, Report, Row, Scope, Verdict};

/// In seconds. Drill times are read to the minute, so a smaller deviation is neither late nor early.
const TOLERANCE: f64 = 60.0;
pub(crate) const NO_FAILURES: &str = "this run simulated no failures";

/// The recovery plan for the failure `when`, or for the deciding one, in Markdown. It compares the times in `drill` with
/// the expected ones, or leaves blanks for them if `drill` is empty. A drill is first judged by the RTOs that
/// cover the failure.
///
/// With a `drill` and no `when`, the failure is the one whose steps fit it best. Rows that match no step are listed, and
/// a drill that shares no step with the plan is an error.
pub fn plan(report: &Report, when: Option<&str>, drill: &[Measured]) -> Result<String, String> {
    write(report, when, drill, Writer::Markdown(Backticks::of(report)))
}

impl TextStyle {
    /// [`plan`] for a terminal, since the tables of Markdown cannot be wrapped.
    pub fn plan(self, report: &Report, when: Option<&str>, drill: &[Measured]) -> Result<String, String> {
        write(report, when, drill, Writer::Text(self))
    }
}

/// Each method returns whole lines.
#[derive(Clone, Copy)]
enum Writer {
    Markdown(Backticks),
    Text(TextStyle),
}

impl Writer {
    /// Stands out in a terminal, and is between `marks` in Markdown.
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

fn write(report: &Report, when: Option<&str>, drill: &[Measured], writer: Writer) -> Result<String, String> {
    let Choice { when: name, warning } = planned_failure(report, when, drill)?;
    let summary =
        summarize_failures(report).into_iter().find(|summary| summary.failure.name == name).ok_or(NO_FAILURES)?;
    let title = if report.title.is_empty() { String::new() } else { format!("{}. ", report.title) };
    let sheet = Sheet::new(drill);
    let matching = (!drill.is_empty()).then(|| Matching::new(report, name, &sheet));
    let mut parts = vec![writer.marked(&format!("Recovery plan: {}", summary.label), ["# ", ""])];
    if let Some(matching) = &matching {
        let judgment = judgment::judge(report, name, matching);
        parts.push(writer.marked(&drill_verdict::headline(&judgment), ["**"; 2]));
        if !judgment.rtos.is_empty() {
            parts.push(drill_verdict::lines(report, &judgment).iter().map(|line| writer.item(line)).collect());
        }
    }
    let planned = schedule::planned(report);
    let mut by_service = applications_of(report, &planned);
    by_service.retain(|application| application.verdict.is_some());
    if is_estate(report) {
        parts.extend(estate_parts(report, &planned, if drill.is_empty() { "" } else { "Simulated: " }, writer));
        by_service.clear();
    }
    let sites = applications::sites(report).map(|sites| sites + ". ").unwrap_or_default();
    let preface = format!("{title}{sites}Times count from the failure (h:mm:ss), until the end of each step.");
    parts.push(writer.paragraph(&preface));
    parts.extend(terms::overrides(report).map(|text| writer.paragraph(&text)));
    parts.extend(reliability_warnings(report).map(|(_, text)| writer.paragraph(&text)));
    parts.extend(warning.map(|text| writer.paragraph(&format!("Warning: {text}."))));
    let impact = impact_sentence(report, &summary);
    parts.push(if drill.is_empty() {
        writer.marked(&impact, ["**"; 2])
    } else {
        writer.paragraph(&format!("Simulated: {impact}"))
    });
    let steps = match (&steps(report, name)[..], &matching) {
        ([], None) => writer.paragraph(without_steps(&summary)),
        (steps, None) => writer.table(&blank_sheet(report, steps)),
        (_, Some(matching)) => compare_with_drill(report, summary.failure, matching, writer)?,
    };
    let rows = || report.rows.iter().filter(|row| row.when == name);
    let load = load::find(report, name).filter(|load| load::is_telling(load));
    let table = |table: Table| writer.table(&table);
    let simulated = |heading: &str| if drill.is_empty() { heading.into() } else { format!("{heading} (simulated)") };
    let sections = [
        (simulated("Objectives"), Some(target_lines(report, &summary).iter().map(|line| writer.item(line)).collect())),
        (
            simulated("Required and achieved"),
            (by_service.len() > 1).then(|| {
                table(applications::table(
                    &by_service,
                    &hadr_results::estate::Headline::of(report, &by_service),
                    usize::MAX,
                    writer.detail(),
                ))
            }),
        ),
        (simulated("Schedule"), report.schedule(name).and_then(|tasks| schedule::by_person(report, tasks)).map(table)),
        ("Steps".into(), Some(steps)),
        (
            simulated("User impact"),
            (!summary.affected_in_trial.is_empty()).then(|| table(user_impact(report, name, rows()))),
        ),
        (simulated("Load"), load.map(|redistribution| table(load::table(report, redistribution)))),
        (simulated("Data loss"), Some(data(report, rows(), writer))),
        ("Expected timeline".into(), events(report, name, true).map(table)),
    ];
    for (heading, body) in sections {
        if let Some(body) = body.filter(|body: &String| !body.is_empty()) {
            parts.extend([writer.marked(&heading, ["## ", ""]), body]);
        }
    }
    Ok(parts.join("\n"))
}

/// The headline after the words `lead`, the applications, and what qualifies them.
fn estate_parts(report: &Report, objectives: &[&Verdict], lead: &str, writer: Writer) -> Vec<String> {
    let estate = Estate::new(report, objectives, Selection::All);
    let headline = format!("{lead}{}. {}", Headline::of_estate(&estate).text(), estate.detail());
    let mut parts = vec![
        writer.marked(headline.trim_end(), ["**"; 2]),
        estate.headline.unread.iter().map(|line| writer.item(line)).collect(),
        writer.table(&applications::table(&estate.applications, &estate.headline, usize::MAX, writer.detail())),
        estate_notes(report, objectives, &estate).iter().map(|note| writer.item(note)).collect(),
    ];
    parts.extend(applications::details(&estate.applications, usize::MAX).map(|table| writer.table(&table)));
    parts.extend(questions::asked(&estate.questions, "see hadr run --assumed").map(|table| writer.table(&table)));
    parts.retain(|part| !part.is_empty());
    parts
}

pub(crate) fn estate_notes(report: &Report, objectives: &[&Verdict], estate: &Estate) -> Vec<String> {
    [Conditions::of(report, objectives).shared(), estate.notes(report)].concat()
}

/// The failure `when`, or else the one that fits the drill or decides.
pub(crate) fn planned_failure<'a>(
    report: &'a Report,
    when: Option<&str>,
    drill: &[Measured],
) -> Result<Choice<'a>, String> {
    match when {
        Some(_) => Ok(Choice { when: which(report, when)?, warning: None }),
        None => choose(report, drill, &[]),
    }
}

/// What a plan says instead of listing steps.
pub(crate) fn without_steps(summary: &FailureSummary) -> &'static str {
    if summary.recovery_time.is_infinite() {
        "No runbook applies, and service is not restored: add a runbook."
    } else {
        "No manual steps: recovery is automatic, or waits for the repair."
    }
}

/// Whether the plan for a failure shows an objective. One that does not cover it can still pass in normal operation.
pub(crate) fn covers(objective: &Verdict, summary: &FailureSummary) -> bool {
    let is_exceeded = summary.failure.is_sequence() || summary.utilization > objective.value * FULL;
    let is_unrelated = |when: &str| Scope::of(when) == Scope::Normal && objective.verdict == Held::Met && is_exceeded;
    matches!(objective.metric, Metric::TimeToRecover | Metric::DataLost | Metric::Utilization | Metric::DoneAfter)
        && !objective.is_annual()
        && objective.when.as_deref().is_some_and(|when| !is_unrelated(when))
}

/// The RTOs, RPOs and limits of utilization and delay, and the pools that exceed their capacity. Those of the applications of an
/// estate are left to its table.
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
        lines.extend(covering.into_iter().filter(is_listed).map(|objective| {
            let other = objective
                .when
                .as_deref()
                .filter(|when| *when != summary.failure.name && objective.verdict != Held::Untested);
            let worst = other.and(terms::worst_case(report, objective)).map(|name| format!("worst case: {name}"));
            let facts = [Some(objectives::result(report, objective)), worst];
            let facts: Vec<String> =
                facts.into_iter().flatten().chain(remarks::with_conditions(report, objective)).collect();
            format!(
                "{label} “{}”: {}, {}",
                report.titled(&objective.name),
                terms::verdict(objective.verdict).0,
                facts.join("; ")
            )
        }));
    }
    let marked = report.objectives.iter().filter(|objective| objectives::is_marked_untested(objective));
    let names: Vec<String> =
        marked.filter(is_listed).map(|objective| format!("“{}”", report.titled(&objective.name))).collect();
    if !names.is_empty() {
        lines.push(format!("Marked as untested: {}", names.join(", ")));
    }
    for pool in load::find(report, &summary.failure.name).iter().flat_map(|redistribution| &redistribution.pools) {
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

/// The steps as CSV, with a blank column for the times of the next drill.
pub fn drill(report: &Report, when: Option<&str>) -> Result<String, String> {
    let steps = steps(report, which(report, when)?);
    let records = steps.iter().map(|step| vec![step.of.clone(), clock(step.value), String::new()]);
    Ok(csv::write("what,expected,measured", records))
}

fn blank_sheet(report: &Report, steps: &[Row]) -> Table {
    let mut table = Table::new(&["step", "expected", "90% of trials", "measured"]);
    for (number, step) in (1..).zip(steps) {
        // Space to write the measured time on a printout.
        table.row(expected(report, number, step).into_iter().chain([" ".repeat(8)]).map(Cell::from).collect());
    }
    let trials = |step: &Row| step.drawn.map_or(0, |drawn| drawn.trials);
    for (number, pair) in (1..).zip(steps.windows(2)) {
        if trials(&pair[0]) < trials(&pair[1]) && range(&pair[1])[0] < range(&pair[0])[0] {
            table.note(&format!("Some trials do not need step {number}, so step {} can end earlier.", number + 1));
        }
    }
    table
}

/// Every row of the drill appears: beside its step, or in a table of unmatched rows.
fn compare_with_drill(report: &Report, failure: &Loss, matching: &Matching, writer: Writer) -> Result<String, String> {
    let steps = DrilledStep::all(report, matching)?;
    let matched = matching.pairs().count();
    let all = matching.step_of_row.len();
    let rows = if all == 1 { "row" } else { "rows" };
    let fit = format!(
        "The plan for “{}” matches {matched} of {all} {rows} in the drill sheet.",
        terms::failure(report, &failure.name)
    );
    let mut parts = vec![writer.paragraph(&fit), compare_times(report, &steps, writer)];
    if matched < all {
        let mut table = Table::new(&["unmatched row", "measured"]);
        for (text, measured) in matching.unmatched() {
            table.row(vec![Cell::from(one_line(text)), Cell::from(measured.map(clock).unwrap_or_default())]);
        }
        parts.extend([writer.paragraph("These rows match no step, or are ambiguous:"), writer.table(&table)]);
    }
    Ok(parts.join("\n"))
}

pub(crate) struct DrilledStep<'a> {
    pub step: &'a Row,
    pub measured: Option<f64>,
    pub other_wording: Option<&'a str>,
}

impl<'a> DrilledStep<'a> {
    /// A drill that shares no step with the plan is an error.
    pub fn all(report: &Report, matching: &'a Matching) -> Result<Vec<Self>, String> {
        if let Some(unknown) = matching.unrelated_row() {
            let names = matching.steps.iter().map(|step| &*step.of);
            return Err(format!("the plan has no step `{}`: {}", one_line(unknown), instead(unknown, names)));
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

    /// `5 min late`.
    pub fn result(&self) -> (String, Ink) {
        let Self { step, measured, .. } = *self;
        let [low, high] = range(step);
        match measured {
            None => ("not measured".into(), Ink::Plain),
            Some(measured) if measured >= high.max(step.value) + TOLERANCE => {
                (format!("{} late", time(measured - step.value)), Ink::Bad)
            }
            Some(measured) if measured <= low.min(step.value) - TOLERANCE => {
                (format!("{} early", time(step.value - measured)), Ink::Good)
            }
            Some(_) => ("as expected".into(), Ink::Plain),
        }
    }
}

/// The table of measured and expected times, followed by the step with the largest delay.
fn compare_times(report: &Report, steps: &[DrilledStep], writer: Writer) -> String {
    let mut table = Table::new(&["step", "expected", "90% of trials", "measured", "result"]);
    let mut last = (0.0, 0.0);
    let mut largest_delay = (0.0, "");
    for (number, drilled) in (1..).zip(steps) {
        let DrilledStep { step, measured, other_wording } = *drilled;
        let (result, ink) = drilled.result();
        if let Some(measured) = measured {
            // Compare the step's own duration, so that it is not charged with earlier delays.
            let delay = (measured - last.0) - (step.value - last.1);
            largest_delay = if delay > largest_delay.0 { (delay, &step.of) } else { largest_delay };
            last = (measured, step.value);
        }
        let [mut name, at, between] = expected(report, number, step);
        if let Some(text) = other_wording {
            name += &format!(" (in the sheet: {})", one_line(text));
        }
        let cells = [name, at, between, measured.map(clock).unwrap_or_default()];
        table.row(cells.into_iter().map(Cell::from).chain([Cell::new(result, ink)]).collect());
    }
    let mut text = writer.table(&table);
    if let (delay @ TOLERANCE.., step) = largest_delay {
        let step = report.titled(step);
        text += "\n";
        text += &writer.paragraph(&format!("Largest delay: “{step}” took {} longer than expected.", time(delay)));
    }
    text
}

/// The cells of a step: its name, its expected completion time, and the range from p5 to p95 unless that is a single
/// value.
fn expected(report: &Report, number: usize, step: &Row) -> [String; 3] {
    let [low, high] = range(step);
    let between = if low == high { String::new() } else { format!("{} to {}", clock(low), clock(high)) };
    [format!("{number}. {}", report.titled(&step.of)), clock(step.value), between]
}

/// [p5, p95] of a step's completion time. Histogram bins are 0.5 % wide, so a quantile that close to the expected time
/// is replaced by it.
pub(crate) fn range(step: &Row) -> [f64; 2] {
    let near = |time: f64| if (time / step.value - 1.0).abs() < 0.006 { step.value } else { time };
    step.drawn.map_or([step.value; 2], |drawn| [near(drawn.p5), near(drawn.p95)])
}

/// The table of users who are down, degraded or without a feature, with start times and durations.
fn user_impact<'a>(report: &Report, when: &str, rows: impl Iterator<Item = &'a Row>) -> Table {
    let mut all: Vec<(f64, Vec<Cell>)> = Vec::new();
    for curve in report.courses.iter().filter(|course| course.when == when).flat_map(|course| &course.users) {
        for (column, state) in [(1, "down"), (2, "degraded")] {
            for Phase { from, to, users } in phases(curve, column) {
                let users = format!("{} of {} {}", count(users), count(curve.all), curve.unit);
                let cells = [report.titled(&curve.of), users, clock(from), time(to - from), state.into()];
                all.push((from, cells.into_iter().map(Cell::from).collect()));
            }
        }
    }
    all.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
    let mut table = Table::new(&["user group", "affected", "from", "duration", "state"]);
    for (_, cells) in all {
        table.row(cells);
    }
    for row in rows.filter(|row| row.metric == Metric::TimeLacking) {
        let state = format!("degraded: no {}", row.feature.as_deref().unwrap_or_default());
        table.row(vec![report.titled(&row.of).into(), "".into(), "".into(), time(row.value).into(), state.into()]);
    }
    table
}

/// A time in which so many users are affected. Times are in seconds since the failure.
struct Phase {
    from: f64,
    to: f64,
    users: f64,
}

/// Each stage of each outage. `column` is 1 for users down and 2 for users degraded.
fn phases(curve: &Curve, column: usize) -> Vec<Phase> {
    let mut phases = Vec::new();
    for outage in curve.points.chunk_by(|a, b| a[column] + b[column] > 0.0) {
        let points: Vec<(f64, f64)> = outage.iter().map(|point| (point[0], point[column])).collect();
        if points.len() > 1 {
            phases.extend(phases_of_outage(&points, curve.all));
        }
    }
    phases
}

/// `points` are times and affected users, of `all`.
fn phases_of_outage(points: &[(f64, f64)], all: f64) -> Vec<Phase> {
    assert!(points.len() > 1);
    let (start, _) = points[0];
    let (last_time, last_users) = points[points.len() - 1];
    // Users who are down at the end never recover.
    let end = if last_users > 0.0 { f64::INFINITY } else { last_time };
    let peak = points.iter().map(|(_, users)| *users).fold(0.0, f64::max);
    let as_down = points.iter().map(|&(at, users)| [at, users, 0.0]).collect();
    let curve = Curve { points: as_down, of: String::new(), unit: String::new(), all };
    let mut phases = Vec::new();
    let mut current = Phase { from: start, to: end, users: peak };
    for steps::Step { users, .. } in steps::steps(steps::parts(&curve)) {
        // A partial recovery starts when the number falls to its stage for the last time.
        let Some(last_above) = points.iter().rposition(|(_, affected)| *affected > users * FULL) else { continue };
        let Some(&(from, _)) = points.get(last_above + 1) else { continue };
        phases.push(Phase { to: from, ..current });
        current = Phase { from, to: end, users };
    }
    phases.push(current);
    phases.retain(|phase| phase.from < phase.to);
    phases
}

fn data<'a>(report: &Report, rows: impl Iterator<Item = &'a Row> + Clone, writer: Writer) -> String {
    let all = rows.clone();
    let is_lost = |missing: &Row| {
        all.clone().any(|row| row.metric == Metric::DataLost && row.of == missing.of && row.value == missing.value)
    };
    let rows = rows.filter(|row| row.metric != Metric::DataMissing || !is_lost(row));
    let mut lines = String::new();
    for row in rows {
        if !matches!(row.metric, Metric::DataLost | Metric::DataMissing | Metric::TwoLeaders) {
            continue;
        }
        let is_at_any_time = |other: &&Row| {
            other.metric == row.metric && other.of == row.of && FailureName(&other.when).usual() == row.when
        };
        let highest = report.rows.iter().filter(is_at_any_time).map(|other| other.value).fold(row.value, f64::max);
        let worst = row
            .drawn
            .map(|drawn| format!(" (worst trial: {})", figure(row, drawn.worst.max(highest))))
            .unwrap_or_default();
        lines += &writer.item(&format!(
            "{}, {}: {}{worst}",
            report.titled(&row.of),
            terms::metric(row.metric),
            figure(row, row.value)
        ));
    }
    if lines.is_empty() { "None.\n".into() } else { lines }
}

fn clock(seconds: f64) -> String {
    timeline::clock(seconds, 0)
}
