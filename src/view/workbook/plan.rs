//! The workbook of a recovery plan. Its sheet of steps is filled in at a drill, and read back.

use super::sheet::{Record, Sheet, SheetUnit};
use super::summary::{self, SummaryLines};
use super::{applications, assumptions, failures, load, verdicts, xlsx};
use crate::failure::timeline::impact_sentence;
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::estate::Estate;
use crate::objective::selection::RemarkSelection;
use crate::objective::summary::{Headline, Summary};
use crate::plan::schedule::planned;
use crate::plan::{
    DrilledStep, NO_FAILURES, covers, drill_verdict, estate_notes, planned_failure, range, target_lines, without_steps,
};
use crate::summary::title::{ReliabilityWarning, reliability_warnings};
use hadr_results::drill::matching::{self, Matching, MeasuredStep};
use hadr_results::drill::steps::{steps, time_origin};
use hadr_results::drill::{FAILURE_COLUMN, judgment};
use hadr_results::estate::is_estate;
use hadr_results::{Report, Row};

/// Renders the [`plan`](crate::plan()) as an `.xlsx` file. Without a `drill`, it has a drill sheet to fill in.
pub fn plan_workbook(report: &Report, when: Option<&str>, drill: &[MeasuredStep]) -> Result<Vec<u8>, String> {
    let name = planned_failure(report, when, drill)?;
    let Summary { mut objectives, mut failures, .. } = Summary::of(report);
    failures.retain(|summary| summary.failure.name == name);
    let failure = failures.first().ok_or(NO_FAILURES)?;
    objectives.retain(|judgment| covers(judgment.objective, failure));

    let mut lines = SummaryLines::default();
    lines.add("recovery plan", failure.label.clone(), Ink::Heading);
    let mut verdicts = verdicts::sheet(report, &objectives);
    let planned = planned(report);
    let estate = Estate::new(report, &planned, RemarkSelection::All);
    let mut applications = applications::sheet(report, &estate.applications, &[]);
    let steps = if drill.is_empty() {
        blank_drill(report, name)
    } else {
        let rows = matching::Sheet::new(drill);
        let matching = Matching::new(report, name, &rows);
        let judgment = judgment::judge(report, name, &matching);
        lines.add("drill", drill_verdict::headline(&judgment), Ink::Heading);
        lines.add_all("drill", drill_verdict::lines(report, &judgment), Ink::Plain);
        verdicts.name = "Verdicts (simulated)";
        applications.name = "Applications (simulated)";
        compared_drill(report, name, &matching)?
    };
    if is_estate(report) {
        let headline = Headline::of_estate(&estate);
        lines.add("simulated", headline.text(), headline.ink());
        lines.add("", estate.detail(), Ink::Plain);
        lines.add_all("", estate.headline.unread.clone(), Ink::Doubtful);
        lines.add_estate(&estate);
        lines.add_all("note", estate_notes(report, &planned, &estate), Ink::Plain);
    }
    for ReliabilityWarning { ink, text } in reliability_warnings(report) {
        lines.add("warning", text, ink);
    }
    lines.add("simulated", impact_sentence(report, failure), Ink::Plain);
    lines.add_all("simulated", target_lines(report, failure), Ink::Plain);
    if steps.records.is_empty() {
        lines.add("steps", without_steps(failure).into(), Ink::Plain);
    }

    let mut sheets = vec![steps, schedule(report, name)];
    if is_estate(report) {
        sheets.extend([applications, applications::questions(report, &estate.questions), verdicts]);
    } else {
        sheets.extend([verdicts, applications]);
    }
    sheets.push(failures::sheet(report, &failures));
    sheets.extend(load::sheets(report, &failures));
    sheets.push(assumptions::sheet(report));
    xlsx::write(&summary::prepend(report, lines, sheets))
}

/// Returns the drill sheet to fill in. Its first headers are those of a drill sheet in CSV.
fn blank_drill(report: &Report, when: &str) -> Sheet {
    let origin = time_origin(report, when);
    let note = format!(
        "Times count from {origin} until the end of each step. Fill in “measured” as h:mm:ss or as “14 min”, and \
         pass this file to `hadr plan --measured`. A spreadsheet takes 14:30 for hours and minutes, and 14 for days."
    );
    let mut sheet = Sheet::new("Drill", &note);
    let failure = terms::failure(report, when);
    for step in &steps(report, when) {
        let row = sheet.row();
        row.text("what", &report.titled(&step.of));
        row.clock("expected", Some(step.value));
        row.clock("measured", None);
        row.text(FAILURE_COLUMN, &failure);
        add_range(row, step);
    }
    sheet
}

fn compared_drill(report: &Report, when: &str, matching: &Matching) -> Result<Sheet, String> {
    const MEASURED: &str = "measured (h:mm:ss)";
    let note = format!("Times count from {} until the end of each step.", time_origin(report, when));
    let mut sheet = Sheet::new("Steps", &note);
    for drilled in DrilledStep::all(report, matching)? {
        let DrilledStep { step, measured, other_wording } = drilled;
        let row = sheet.row();
        row.text("step", &report.titled(&step.of));
        row.clock("expected (h:mm:ss)", Some(step.value));
        row.clock(MEASURED, measured);
        row.number("difference", SheetUnit::DURATION, measured.map(|measured| measured - step.value.round()));
        row.text("result", &drilled.result().text);
        add_range(row, step);
        row.text("in the drill sheet", other_wording.unwrap_or_default());
    }
    for (text, measured) in matching.unmatched() {
        let row = sheet.row();
        row.text("step", text);
        row.clock(MEASURED, *measured);
        row.text("result", "matches no step, or is ambiguous");
    }
    Ok(sheet)
}

fn add_range(row: &mut Record, step: &Row) {
    let [low, high] = range(step);
    if low != high {
        row.clock("90% of trials from (h:mm:ss)", Some(low));
        row.clock("90% of trials to (h:mm:ss)", Some(high));
    }
}

fn schedule(report: &Report, when: &str) -> Sheet {
    let mut sheet = Sheet::new("Schedule", "The simulated tasks of each person, in the time since the failure.");
    for task in report.schedule(when).iter().flat_map(|schedule| &schedule.tasks) {
        let row = sheet.row();
        row.text("team", &task.team);
        row.number("person", SheetUnit::Count, task.person as f64);
        row.clock("start (h:mm:ss)", Some(task.from));
        row.clock("end (h:mm:ss)", Some(task.to));
        row.text("task", &report.titled(&task.text));
    }
    sheet
}
