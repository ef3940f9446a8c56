//! Finds the failure of a drill sheet that does not name it, such as one of a release before 0.13.
//!
//! A drill sheet has a row for each step of a recovery plan, with the expected and the measured time. Several failures
//! can have the same plan and yet different RTOs, so a failure is never chosen among others that fit too.

use crate::failure::which::which;
use hadr_core::phrase::{nearest, one_line, quote, some_of};
use hadr_results::drill::matching::{Matching, MeasuredStep, Sheet};
use hadr_results::effect::summarize_failures;
use hadr_results::{Metric, Report};

/// The tolerance for equal times, in seconds. A sheet has its expected times to the second.
const ROUNDING: f64 = 1.0;
/// The most failures that an error names.
const NAMED: usize = 8;

/// Returns the name of the only failure that fits a drill sheet, or that of the deciding one if the sheet is empty.
/// `expected` has the sheet's expected time for each row, or is empty.
///
/// A failure fits if its plan has each row, at its expected time. If none does, the scenario has changed since, and any
/// failure fits whose plan is related to the sheet.
pub fn drilled_failure<'a>(
    report: &'a Report,
    drill: &[MeasuredStep],
    expected: &[Option<f64>],
) -> Result<&'a str, String> {
    let deciding = which(report, None)?;
    if drill.is_empty() {
        return Ok(deciding);
    }
    let sheet = Sheet::new(drill);
    let summaries = summarize_failures(report);
    let mut exact = Vec::new();
    let mut related = Vec::new();
    for summary in &summaries {
        let matching = Matching::new(report, &summary.failure.name, &sheet);
        if has_each_row(&matching, expected) {
            exact.push(summary);
        } else if matching.unrelated_row().is_none() {
            related.push(summary);
        }
    }
    let mut fitting = if exact.is_empty() { related } else { exact };
    // The starts of one failure count as one, and the deciding start comes first.
    fitting.sort_by_key(|summary| (summary.failure.usual_name(), summary.failure.name != deciding));
    fitting.dedup_by_key(|summary| summary.failure.usual_name());
    match fitting[..] {
        [only] => Ok(&only.failure.name),
        [] => Err(no_failure_fits(report, &Matching::new(report, deciding, &sheet))),
        _ => Err(format!(
            "the drill sheet does not name its failure, and fits several: choose among {} with `--when`",
            some_of(fitting.iter().map(|summary| quote(&summary.label)), NAMED)
        )),
    }
}

/// Whether a plan has a step for each row of the sheet, at the time that the row expects.
fn has_each_row(matching: &Matching, expected: &[Option<f64>]) -> bool {
    matching.step_of_row.iter().enumerate().all(|(row, step)| {
        let Some(planned) = step.map(|step| matching.steps[step].value) else { return false };
        expected.get(row).copied().flatten().is_none_or(|time| (time - planned).abs() <= ROUNDING)
    })
}

/// Returns an error that quotes a row which the plan of the deciding failure lacks.
fn no_failure_fits(report: &Report, deciding: &Matching) -> String {
    let unknown = one_line(deciding.unrelated_row().unwrap_or_default());
    let steps = report.rows.iter().filter(|row| row.metric == Metric::DoneAfter).map(|row| row.of.as_str());
    let help = match nearest(&unknown, steps) {
        Some(step) => format!("did you mean `{}`? If not, use", one_line(step)),
        None => "use".into(),
    };
    format!(
        "no failure has the steps of the drill sheet, such as `{unknown}`: {help} the scenario, variant and failure \
         that it was written for"
    )
}
