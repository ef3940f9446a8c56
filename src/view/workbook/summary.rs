//! The first sheet: the conclusion, what qualifies it, and how to read the other sheets.

use super::sheet::Sheet;
use crate::designs::recommendation::recommendation;
use crate::format::block::{Block, Detail};
use crate::format::table::Ink;
use crate::format::terms;
use crate::objective::applications::{legend, split, status};
use crate::objective::estate::Estate;
use crate::objective::summary::Summary;
use crate::outline::summary::opening;
use crate::summary::title;
use hadr_core::phrase::plural;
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
    let mut estate = summary.estate.as_ref();
    for block in opening(report, summary, Detail::FULL) {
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
            // The first table of an estate is that of its applications.
            Block::Table(_) => lines.extend(estate.take().map(of_estate).unwrap_or_default()),
            // Figures have sheets of their own.
            _ => {}
        }
    }
    lines
}

/// A line for each application that does not pass, and one for all guesses.
pub(super) fn of_estate(estate: &Estate) -> Vec<Line> {
    let mut lines = Vec::new();
    let (open, _) = split(&estate.applications, 0);
    for application in open.iter().filter(|application| application.verdict.is_some()) {
        let mut figures = Vec::new();
        for (measure, target, [limit, result]) in
            [("recovery", "RTO", application.rto_texts()), ("data loss", "RPO", application.rpo_texts())]
        {
            if !limit.is_empty() {
                figures.push(format!("{measure} {result} ({target} {limit})"));
            }
        }
        let (word, ink) = status(application);
        lines.push(("application", format!("{word} {}: {}", application.label(), figures.join(", ")), ink));
    }
    lines.extend(legend(&estate.applications).into_iter().map(|text| ("", text, Ink::Faint)));
    if !estate.questions.is_empty() {
        let count = plural(estate.questions.len(), "open question");
        lines.push(("guesses", format!("{count}: see the sheet Questions."), Ink::Plain));
    }
    lines
}

/// The summary, followed by those of `sheets` that have rows.
pub(super) fn prepend(report: &Report, lines: Vec<Line>, mut sheets: Vec<Sheet>) -> Vec<Sheet> {
    sheets.retain(|sheet| !sheet.records.is_empty());
    let mut all = vec![("scenario", title::heading(report), Ink::Heading)];
    all.extend(terms::overrides(report).map(|text| ("", text, Ink::Doubtful)));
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
