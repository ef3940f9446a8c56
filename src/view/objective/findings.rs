//! Findings, each with the scenario key that changes it, and those of them that a summary keeps.

use super::reason_lines::listed;
use hadr_results::report::weakness::{Weakness, WeaknessKind};
use hadr_results::{Finding, Held, Metric, Report, Verdict};

/// The most findings on a screen.
pub(crate) const ROWS: usize = 5;

/// The figures that a finding casts doubt on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Doubted {
    All,
    AnnualDowntime,
}

pub(crate) fn sentence(Finding { text, path, line }: &Finding) -> String {
    format!("{text} ({path}{})", line.map(|line| format!(", line {line}")).unwrap_or_default())
}

/// The findings that can make these figures wrong, without their advice.
pub(crate) fn doubts(report: &Report, figures: Doubted) -> Vec<String> {
    let mut doubts = Vec::new();
    for (finding, weakness) in report.doubtful_findings() {
        match weakness {
            Some(weakness) if doubted(report, weakness) == Some(figures) => {
                let origin = finding.line.map_or_else(|| finding.path.clone(), |line| format!("line {line}"));
                doubts.push(format!("{} ({origin})", weakness.statement(report)));
            }
            None if figures == Doubted::All => doubts.push(sentence(finding)),
            _ => {}
        }
    }
    doubts
}

/// None for a finding that stands beside its objective, or that questions no verdict.
fn doubted(report: &Report, weakness: &Weakness) -> Option<Doubted> {
    let is_met_utilization = |one: &Verdict| (one.metric, one.verdict) == (Metric::Utilization, Held::Met);
    let mut conditions =
        report.objectives.iter().flat_map(|objective| report.conditions(objective).unwrap_or_default());
    match weakness.kind {
        WeaknessKind::DecisiveAssumption { .. } => None,
        WeaknessKind::IdleWait { .. } if conditions.any(|condition| condition.key == weakness.path) => None,
        WeaknessKind::TransientPeak { .. } if !report.objectives.iter().any(is_met_utilization) => None,
        // The basis of the downtime has their share.
        WeaknessKind::ImpliedLinks { .. } if report.rows.iter().any(|row| report.downtime_basis(row).is_some()) => None,
        WeaknessKind::ImpliedLinks { .. } | WeaknessKind::GuessedCause { .. } => Some(Doubted::AnnualDowntime),
        _ => Some(Doubted::All),
    }
}

/// `the verdict depends on an assumed 10 min (people.dba.decide)`, unless the basis of its figure says more.
pub(crate) fn decisive_assumptions(report: &Report, objective: &Verdict) -> Option<String> {
    if report.basis(objective).is_some() {
        return None;
    }
    let mut values = Vec::new();
    for (finding, weakness) in report.doubtful_findings() {
        if let Some(Weakness { kind: WeaknessKind::DecisiveAssumption { value, .. }, subject, .. }) = weakness
            && subject.name == objective.name
            && report.conditions(objective).unwrap_or_default().iter().all(|condition| condition.key != finding.path)
        {
            values.push(format!("{value} ({})", finding.path));
        }
    }
    Some(format!("the verdict depends on an assumed {}", listed(&values)?))
}
