//! What the summary of a run says about the annual estimate: the figures that no objective shows, and the doubts.

use crate::annual::{data_risk, sampling, year};
use crate::format::block::REST;
use crate::format::style::TextStyle;
use crate::objective::summary::Summary;
use hadr_results::{Held, Report, SamplingSummary, Verdict};

/// Returns a sentence for each annual figure that no objective shows.
pub(super) fn unjudged_figures(report: &Report) -> Vec<String> {
    let mut sentences = Vec::new();
    if let Some(downtime) = year::worst_unjudged(report) {
        sentences.push(format!("Not judged: {}.", downtime.statement(report)));
    }
    for total in &report.repeated.totals {
        sentences.push(year::total_sentence(total) + ".");
    }
    sentences.extend(data_risk::sentence(report).map(|sentence| sentence + "."));
    sentences
}

impl TextStyle {
    /// Warns of what can make the annual figures of the report's own design wrong or imprecise.
    pub(super) fn doubts_on_own_estimate(self, report: &Report, summary: &Summary) -> String {
        let mut text = String::new();
        for doubt in summary.brief_downtime_doubts(REST) {
            text += &self.warning(&doubt);
        }
        let (own_runs, _) = sampling::split_at_variants(report);
        text + &self.sampling_doubts(report, own_runs)
    }

    /// Warns of what can make the annual figures of the variants wrong or imprecise.
    pub(super) fn doubts_on_other_estimates(self, report: &Report) -> String {
        let (_, runs_of_variants) = sampling::split_at_variants(report);
        self.sampling_doubts(report, runs_of_variants)
    }

    fn sampling_doubts(self, report: &Report, runs: &[SamplingSummary]) -> String {
        // More trials are worth a line only if they may decide a verdict.
        if report.objectives.iter().any(needs_more_years) {
            return sampling::warnings_on(runs, report, self);
        }
        let caveats = sampling::statements(runs, report);
        if caveats.is_empty() { String::new() } else { self.warning(&caveats.join(" ")) }
    }
}

/// Whether an annual objective is inconclusive for another reason than an open question.
fn needs_more_years(objective: &Verdict) -> bool {
    objective.is_annual() && objective.verdict == Held::Undecided && objective.open_questions().next().is_none()
}
