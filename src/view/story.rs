//! The story of one loss: what happened when.

use super::cost::{Cost, costs};
use super::load;
use super::table::{Cell, Ink, Table, WIDTH, wrap};
use super::title::title;
use super::which::which;
use crate::results::Report;
use crate::results::amount::moment;

/// So many lines are told of the beginning and of the end; the others are counted.
const BEGINNING: usize = 30;
const END: usize = 9;

/// The story of the loss `when`, or of the worst; `full`: all of it. If there is none, the answer is what to tell.
pub fn timeline(report: &Report, when: Option<&str>, full: bool, color: bool) -> Result<String, String> {
    let name = which(report, when)?;
    let story = story(report, name, full).ok_or_else(|| format!("the result has no timeline of `{name}`"))?;
    let mut text = title(report, color);
    if let Some(cost) = costs(report).into_iter().find(|cost| cost.loss.name == name) {
        text += &(wrap(&summary(&cost), WIDTH, 0).join("\n") + "\n");
    }
    text.extend(load::find(report, name).map(|own| load::print(own, &load::table(own), usize::MAX, color)));
    Ok(format!("{text}\n{}", story.print(usize::MAX, color)))
}

/// What happened when.
pub fn story(report: &Report, name: &str, full: bool) -> Option<Table> {
    let story = report.timelines.iter().find(|story| story.when == name)?;
    let (mut table, mut last) = (Table::new(&["WHEN", "what happened"]), None);
    let hidden = story.moments.len().saturating_sub(BEGINNING + END);
    let hidden = if full || hidden == 1 { 0 } else { hidden };
    for (place, (at, what)) in story.moments.iter().enumerate() {
        if place == BEGINNING && hidden > 0 {
            table.row(vec!["".into(), Cell::new(format!("… {hidden} more in between: see --full"), Ink::Faint)]);
        }
        if (BEGINNING..BEGINNING + hidden).contains(&place) {
            continue;
        }
        let when = if last == Some(at) { String::new() } else { moment(*at) };
        table.row(vec![format!("  {when}").into(), what.into()]);
        last = Some(at);
    }
    Some(table)
}

/// What the loss costs, in a sentence.
pub fn summary(cost: &Cost) -> String {
    let because = if cost.because.is_empty() { "" } else { ", because: " };
    format!("{}: {}{because}{}", cost.loss.title(), cost.told(), cost.because.join(", "))
}
