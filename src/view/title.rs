//! The first lines of every screen.

use super::table::{Ink, WIDTH};
use crate::phrase::{cut, one_line, plural};
use crate::results::Report;

/// What the file is about, and why not to trust the figures.
pub fn title(report: &Report, color: bool) -> String {
    let variant = report.variant.as_ref().map(|name| format!(" | variant: {name}")).unwrap_or_default();
    let title = (Ink::Heading, one_line(&format!("{}{variant}", report.title)));
    let doubts = doubts(report).take(1 + usize::from(report.interrupted));
    let lines = std::iter::once(title).chain(doubts);
    lines.map(|(ink, text)| ink.paint(&cut(&text, WIDTH), color) + "\n").collect()
}

/// Why not to trust the figures, or not yet.
pub fn doubts(report: &Report) -> impl Iterator<Item = (Ink, String)> {
    let early = "Interrupted: these are partial results.";
    let endless = "Unreliable results: a trial did not stabilize in";
    let unsettled = report.unsettled.iter().map(move |what| (Ink::Bad, format!("{endless} {}", one_line(what))));
    report.interrupted.then(|| (Ink::Doubtful, early.to_owned())).into_iter().chain(unsettled)
}

/// `12 servers, $148,000 per year`.
pub fn inventory(report: &Report) -> Option<String> {
    let inventory = report.inventory.as_ref()?;
    let sizes = [(inventory.servers, "server"), (inventory.guests, "hosted instance")];
    let mut parts: Vec<String> =
        sizes.iter().filter(|(many, _)| *many > 0).map(|(many, noun)| plural(*many as usize, noun)).collect();
    if let Some(cost) = &inventory.cost {
        parts.push(format!("{} per year", cost.format(cost.total())));
        parts.extend(cost.downtime.map(|downtime| format!("of which downtime {}", cost.format(downtime))));
        parts.extend((!cost.unpriced.is_empty()).then(|| format!("no price for {}", cost.unpriced.join(", "))));
    }
    (!parts.is_empty()).then(|| one_line(&parts.join(", ")))
}
