//! Finds the failure that a drill sheet was written for, since the sheet does not name it.

use super::measured::times;
use super::{is_step, steps};
use crate::failure::failure_summary::summarize_failures;
use crate::failure::which::which;
use hadr_results::Report;

/// In seconds. A sheet has its expected times to the second.
const ROUNDING: f64 = 1.0;

/// The deciding failure, unless the sheet fits the one with the most downtime better: that was the default until 0.7.
pub fn drilled_failure<'a>(report: &'a Report, sheet: &str) -> Result<&'a str, String> {
    let deciding = which(report, None)?;
    let Some(longest) = summarize_failures(report).first().map(|summary| summary.failure.name.as_str()) else {
        return Ok(deciding);
    };
    let measured = times(sheet, "measured")?;
    // A sheet that was typed by hand may have no such column.
    let expected = times(sheet, "expected").unwrap_or_default();
    // (the rows that are steps of the plan, those that also expect the time of that step)
    let fit = |when: &str| {
        let steps = steps(report, when, &measured);
        let known = measured.iter().filter(|(written, _)| steps.iter().any(|step| is_step(written, &step.of)));
        let equal = expected.iter().filter(|(written, time)| {
            let is_expected = |value: f64| time.is_some_and(|time| (time - value).abs() <= ROUNDING);
            steps.iter().any(|step| is_step(written, &step.of) && is_expected(step.value))
        });
        (known.count(), equal.count())
    };
    Ok(if fit(longest) > fit(deciding) { longest } else { deciding })
}
