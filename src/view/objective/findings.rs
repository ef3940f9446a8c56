//! Findings, each with the scenario key that changes it.

use hadr_results::Report;
use hadr_results::objective::remark::{Effect, Remark};

/// The most findings on a screen.
pub(crate) const ROWS: usize = 5;

/// Returns the findings that the full report lists. It leaves out those that repeat its table of failures.
pub(crate) fn listed(report: &Report) -> Vec<&Remark> {
    report.findings.iter().filter(|finding| finding.finding_effect() != Effect::Repetition).collect()
}

pub(crate) fn sentence(Remark { text, key, line, .. }: &Remark) -> String {
    format!("{text} ({key}{})", line.map_or_default(|line| format!(", line {line}")))
}
