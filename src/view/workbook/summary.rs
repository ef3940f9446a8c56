//! The first sheet: the conclusion, what qualifies it, and how to read the other sheets.

use super::sheet::Sheet;
use crate::designs::recommendation::recommendation;
use crate::format::block::Block;
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::summary::Summary;
use crate::outline::summary::opening;
use crate::summary::title;
use hadr_results::Report;

/// A topic, a text and its color.
pub(super) type Line = (&'static str, String, Ink);

/// The sentences with which the other documents open.
pub(super) fn of_study(report: &Report, summary: &Summary) -> Vec<Line> {
    let mut lines = Vec::new();
    if let Some(first) = report.comparison.iter().flat_map(|comparison| &comparison.designs).next()
        && report.optimization.is_none()
    {
        lines.extend(recommendation(report).into_iter().take(1).map(|text| ("comparison", text, Ink::Heading)));
        lines.push(("", format!("The result below is that of “{}”.", terms::design(&first.title)), Ink::Plain));
    }
    for block in opening(report, summary) {
        match block {
            Block::Verdict { ink, headline, detail } if headline.is_empty() => lines.push(("note", detail, ink)),
            Block::Verdict { ink, headline, detail } => {
                lines.push(("result", headline, if ink == Ink::Plain { Ink::Heading } else { ink }));
                lines.push(("", detail, Ink::Plain));
            }
            Block::Heading(text) => lines.push(("", text, Ink::Heading)),
            Block::Paragraph(ink, text) => lines.push(("", text, ink)),
            Block::Warning(text) => lines.push(("warning", text, Ink::Doubtful)),
            Block::List(items) => lines.extend(items.into_iter().map(|text| ("", text, Ink::Plain))),
            // Figures have sheets of their own.
            _ => {}
        }
    }
    lines
}

/// The summary, followed by those of `sheets` that have rows.
pub(super) fn prepend(report: &Report, lines: Vec<Line>, mut sheets: Vec<Sheet>) -> Vec<Sheet> {
    sheets.retain(|sheet| !sheet.records.is_empty());
    let mut all = vec![("scenario", title::heading(report), Ink::Heading)];
    all.extend(lines);
    all.extend(report.sources.iter().map(|source| ("source", source.clone(), Ink::Plain)));
    all.push(("made by", format!("hadr {}, random seed {}", report.hadr, report.seed), Ink::Plain));
    all.push(("", "How to read the sheets".into(), Ink::Heading));
    all.extend(sheets.iter().map(|sheet| (sheet.name, sheet.notes.join(" "), Ink::Plain)));

    let mut summary = Sheet::new("Summary", "");
    for (topic, text, ink) in all.into_iter().filter(|(_, text, _)| !text.is_empty()) {
        let row = summary.row();
        row.text("topic", topic);
        row.inked("summary", (&text, ink));
    }
    sheets.insert(0, summary);
    sheets
}
