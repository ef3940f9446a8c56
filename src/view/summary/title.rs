//! The heading of terminal output: title, reliability warnings, and the size and cost of the design.

use crate::failure::alike::fold_places;
use crate::format::style::TextStyle;
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::commit_delay;
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_results::Report;

/// The most services without a price that are named.
const UNPRICED: usize = 5;

impl TextStyle {
    /// Renders the title and the reasons why any figure may be wrong. Of the warnings on single trials, it has only the
    /// first.
    pub fn title(self, report: &Report) -> String {
        let mut text = self.title_line(report);
        for warning in warnings(report, 1) {
            text += &self.paragraph(warning.ink, &warning.text, 2);
        }
        text
    }

    /// Renders the beginning of all terminal output: the heading, and the values that are not in the file.
    pub(crate) fn title_line(self, report: &Report) -> String {
        let overrides = terms::overrides(report).map(|text| self.paragraph(Ink::Doubtful, &text, 2));
        self.paragraph(Ink::Heading, &heading(report), 2) + &overrides.unwrap_or_default()
    }
}

/// Words the heading: `Web shop | variant: three zones`.
pub(crate) fn heading(report: &Report) -> String {
    let variant = report.variant.as_ref().map_or_default(|name| format!(" | variant: {name}"));
    one_line(&format!("{}{variant}", report.title))
}

/// A reason why any figure of a report may be wrong.
pub(crate) struct ReliabilityWarning {
    pub ink: Ink,
    pub text: String,
}

/// Returns all reasons why any figure of a report may be wrong.
pub(crate) fn reliability_warnings(report: &Report) -> Vec<ReliabilityWarning> {
    warnings(report, usize::MAX)
}

/// Warns if the run was interrupted, for up to `most_trials` trials that exceeded a limit or were abandoned, and for
/// each text under `unmodeled`.
fn warnings(report: &Report, most_trials: usize) -> Vec<ReliabilityWarning> {
    let mut of_trials = Vec::new();
    for message in &report.exceeded_limits {
        of_trials.push(format!("Incomplete: {}", one_line(message)));
    }
    for case in &report.unsettled {
        let problem = "a trial did not stabilize or stalled without a primary";
        of_trials.push(format!("Unreliable results: {problem} in {}", one_line(case)));
    }

    let mut warnings = Vec::new();
    if report.interrupted {
        warnings
            .push(ReliabilityWarning { ink: Ink::Doubtful, text: "Interrupted: these are partial results.".into() });
    }
    for text in of_trials.into_iter().take(most_trials) {
        warnings.push(ReliabilityWarning { ink: Ink::Bad, text });
    }
    for text in terms::unmodeled(report) {
        warnings.push(ReliabilityWarning { ink: Ink::Doubtful, text });
    }
    warnings
}

/// Words the size and the cost of the design: `12 servers, $148,000 per year`.
pub(crate) fn inventory(report: &Report) -> Option<String> {
    let inventory = report.inventory.as_ref()?;
    // A list of applications states no servers.
    if inventory.cost.is_none() && report.is_list_without_rates() {
        return None;
    }
    let mut parts = Vec::new();
    for (count, noun) in [(inventory.servers, "server"), (inventory.guests, "hosted instance")] {
        if count > 0 {
            parts.push(plural(count as usize, noun));
        }
    }
    if let Some(cost) = &inventory.cost {
        parts.push(format!("{} per year", cost.total_text()));
        for (position, (name, amount)) in cost.expected_texts().into_iter().enumerate() {
            let link = if position == 0 { "of which" } else { "and" };
            parts.push(format!("{link} {name} {amount}"));
        }
        if !cost.unpriced.is_empty() {
            parts.push(format!("no price for {}", some_of(fold_places(&cost.unpriced), UNPRICED)));
        }
    }
    parts.extend(commit_delay::phrase(inventory));
    if parts.is_empty() { None } else { Some(one_line(&parts.join(", "))) }
}
