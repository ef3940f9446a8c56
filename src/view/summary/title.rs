//! The heading of terminal output: title, reliability warnings, and the size and cost of the design.

use crate::failure::alike::fold_places;
use crate::format::style::TextStyle;
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::commit_delay;
use hadr_core::phrase::{one_line, plural, some_of};
use hadr_results::Report;

/// The services without a price that are named.
const UNPRICED: usize = 5;

impl TextStyle {
    /// The title and the `reliability_warnings`, with only the first of those on single trials.
    pub fn title(self, report: &Report) -> String {
        let mut text = self.title_line(report);
        let of_trials = trial_warnings(report).take(1 + usize::from(report.interrupted));
        for (ink, warning) in of_trials.chain(model_warnings(report)) {
            text += &self.paragraph(ink, &warning, 2);
        }
        text
    }

    /// The beginning of all terminal output: the heading, and the values that are not in the file.
    pub(crate) fn title_line(self, report: &Report) -> String {
        let overrides = terms::overrides(report).map(|text| self.paragraph(Ink::Doubtful, &text, 2));
        self.paragraph(Ink::Heading, &heading(report), 2) + &overrides.unwrap_or_default()
    }
}

/// `Web shop | variant: three zones`.
pub(crate) fn heading(report: &Report) -> String {
    let variant = report.variant.as_ref().map_or_default(|name| format!(" | variant: {name}"));
    one_line(&format!("{}{variant}", report.title))
}

/// The reasons why any figure of a report may be wrong.
pub fn reliability_warnings(report: &Report) -> impl Iterator<Item = (Ink, String)> {
    trial_warnings(report).chain(model_warnings(report))
}

fn model_warnings(report: &Report) -> impl Iterator<Item = (Ink, String)> {
    terms::unmodeled(report).into_iter().map(|text| (Ink::Doubtful, text))
}

/// A warning if the run was interrupted, and one for each case in which a trial was abandoned or exceeded a limit.
fn trial_warnings(report: &Report) -> impl Iterator<Item = (Ink, String)> {
    let interrupted = "Interrupted: these are partial results.";
    let unstable = "Unreliable results: a trial did not stabilize or stalled without a primary in";
    let unsettled =
        report.unsettled.iter().map(move |location| (Ink::Bad, format!("{unstable} {}", one_line(location))));
    let limits = report.exceeded_limits.iter().map(|message| (Ink::Bad, format!("Incomplete: {}", one_line(message))));
    report.interrupted.then(|| (Ink::Doubtful, interrupted.to_owned())).into_iter().chain(limits).chain(unsettled)
}

/// `12 servers, $148,000 per year`.
pub fn inventory(report: &Report) -> Option<String> {
    // A list states no servers.
    let inventory = report.inventory.as_ref().filter(|one| one.cost.is_some() || !report.is_list_without_rates())?;
    let sizes = [(inventory.servers, "server"), (inventory.guests, "hosted instance")];
    let mut parts: Vec<String> =
        sizes.iter().filter(|(count, _)| *count > 0).map(|(count, noun)| plural(*count as usize, noun)).collect();
    if let Some(cost) = &inventory.cost {
        parts.push(format!("{} per year", cost.total_text()));
        for (position, (name, amount)) in cost.expected_texts().into_iter().enumerate() {
            parts.push(format!("{} {name} {amount}", if position == 0 { "of which" } else { "and" }));
        }
        if !cost.unpriced.is_empty() {
            parts.push(format!("no price for {}", some_of(fold_places(&cost.unpriced), UNPRICED)));
        }
    }
    parts.extend(commit_delay::phrase(inventory));
    (!parts.is_empty()).then(|| one_line(&parts.join(", ")))
}
