//! The table "If this fails" as a slide: the chart `losses`. Its finding is part of the `summary` of a scenario.

mod picture;
mod rtos;
mod title;

use super::names;
use super::palette::{self, BLUE, GRAY, OCHER};
use super::paper::At;
use super::request::Chart;
use super::rows::positions;
use super::slide::{BODY, Frame, Label, NOTE, Slide};
use super::subject::open_contract;
use crate::failure::effects::{EffectRow, Effects, headings};
use crate::objective::reason_lines::judged_percentile;
use hadr_core::phrase::some_of;
use hadr_results::effect::{LoadTakeover, Receiver, summarize_failures};
use hadr_results::estate::{is_estate, is_list};
use hadr_results::{Held, Kind, Metric, Report};
use picture::Row;

/// The most sentences below a row.
const SENTENCES: usize = 2;

impl Chart<'_> {
    /// What each failure does, in the rows of the summary. With `of`, or for an estate, the recovery time of each failure
    /// against its RTOs. For a list, its [`summary`](Self::summary).
    pub fn losses(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        if is_list(report) {
            return self.summary();
        }
        let summaries = summarize_failures(report);
        if summaries.is_empty() {
            return Err("this run simulated no failures".into());
        }
        if (self.of.is_some() || is_estate(report))
            && let Some(picture) = self.against_rtos(&summaries)?
        {
            return Ok(picture);
        }
        let effects = Effects::new(report, &summaries);
        let [finding, other] = title::of(report, &effects);
        let mut slide = self.slide(finding, "What each failure does, and how often it occurs");
        if !other.is_empty() {
            slide.extend_title(&other);
        }
        self.failure_table(slide, effects)
    }

    /// The `summary` of a scenario that is no list: its objectives, and below them the finding of `losses`.
    pub(super) fn objectives_and_failures(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        if let [only] = &report.objectives[..]
            && let Some(picture) = open_contract(report, only).and_then(|open| self.missed_periods(open))
        {
            return picture;
        } else if let [only] = &report.objectives[..]
            && only.metric == Metric::Unavailability
            && report.comparison.is_none()
            && report.downtime().len() == 1
        {
            // That chart has the same verdict, its causes and the worst failure, where this one would have a single bar.
            return self.availability(false);
        }
        let summaries = summarize_failures(report);
        if summaries.is_empty() {
            return self.objectives();
        } else if report.objectives.is_empty() {
            return self.losses();
        }
        let effects = Effects::new(report, &summaries);
        // The row of a miss already names its failure.
        if effects.rows.iter().any(|row| row.unmet().is_some()) {
            return self.objective_bars(None);
        }
        let [finding, _] = title::of(report, &effects);
        // The bar of an RTO already has the longest outage, with another statistic.
        let has_rto = report.objectives.iter().any(|objective| objective.metric == Metric::TimeToRecover);
        let is_news = !has_rto || effects.rows.iter().any(EffectRow::stands_out);
        self.objective_bars(is_news.then(|| finding + " (with mean times)"))
    }

    fn failure_table(&self, mut slide: Slide, mut effects: Effects) -> Result<Vec<u8>, String> {
        let report = self.report;
        // A slide cannot refer to the full report, so it draws the rows that the summary only counts.
        effects.rows.append(&mut effects.hidden);
        slide.noun = "failure";
        slide.cautions.push(effects.method());
        slide.cautions.extend(percentiles(&effects));
        slide.explain_rates(report);
        let judged = effects.rows.iter().flat_map(|row| &row.judgments);
        slide.alert_objectives(report, &Vec::from_iter(judged.map(|judged| &*judged.objective.name)));
        let mut rows = Vec::from_iter(effects.shown().map(|row| cells(report, row, effects.unit)));
        if rows.iter().any(|row| row.utilization.is_some()) {
            slide.legend = vec![(GRAY, "load before".into()), (BLUE, "added load; the black mark is 100%".into())];
        }
        if rows.iter().any(|row| row.mark == Some(OCHER)) {
            slide.notes.push("amber marks a weak point".into());
        }
        let notes = names::with_places(report, &names::plain(report, &effects.notes("").join(" ")));
        let mut notes = NOTE.lines(&notes, BODY.width(), 2);
        notes.retain(|line| !line.is_empty());

        let mut hidden: Vec<Row> = Vec::new();
        loop {
            let mut slide = slide.clone();
            let (marked, others): (Vec<&Row>, Vec<&Row>) = hidden.iter().partition(|row| row.mark.is_some());
            slide.omit(others.len());
            if let Some(color) = marked.iter().find_map(|row| row.mark) {
                slide.alert(format!("also critical: {}", some_of(marked.iter().map(|row| &row.name), 4)), color);
            }
            let (mut draft, body) = slide.blank();
            let frame = Frame { bottom: body.bottom - 22 * notes.len() as i32, ..body };
            if picture::height(&rows) > frame.height() && shorten(&mut rows, &mut hidden) {
                continue;
            }
            let bottom = picture::draw_table(&rows, headings(effects.unit), frame, draft.paper());
            for (line, text) in positions(&notes) {
                draft.paper().text(text, (body.left.into(), bottom + 22.0 * (line + 0.7)), At::Left, NOTE);
            }
            return draft.picture(self.format);
        }
    }
}

/// Names the statistic of the misses, if their figures are not those with mean times.
fn percentiles(effects: &Effects) -> Option<String> {
    let judged = effects.rows.iter().flat_map(|row| &row.judgments);
    let unmet = judged.filter(|judged| judged.verdict != Held::Met).map(|judged| judged.objective);
    let sampled = unmet.filter(|objective| objective.failures.iter().any(|case| case.value != case.mean_times));
    let mut names = Vec::from_iter(sampled.filter_map(judged_percentile));
    names.sort();
    names.dedup();
    (!names.is_empty()).then(|| format!("the time of a miss is the {}", names.join(" or ")))
}

/// Leaves out what matters least. Returns whether there was anything.
fn shorten(rows: &mut Vec<Row>, hidden: &mut Vec<Row>) -> bool {
    let sentences = rows.iter_mut().map(|row| &mut row.sentences).rfind(|sentences| sentences.len() > 1);
    if let Some(sentences) = sentences {
        // The first says what users lack, without which the figures of the row would mislead.
        sentences.pop();
        return true;
    }
    let last = rows.iter().rposition(|row| row.mark.is_none()).or(rows.len().checked_sub(1));
    hidden.splice(0..0, last.map(|last| rows.remove(last)));
    last.is_some()
}

fn cells(report: &Report, row: &EffectRow, unit: &str) -> Row {
    let mut text = row.text(unit);
    let is_takeover = |load: &LoadTakeover| matches!(load.receiver, Receiver::Instance(_)) && load.per_server.is_none();
    if row.impact.load.as_ref().is_some_and(|load| is_takeover(load) && load.utilization.is_none()) {
        text.load = if row.is_single_point() { "only a partial takeover" } else { "another server takes over" }.into();
    }
    let failures = Vec::from_iter(row.failures.iter().map(|account| account.usual().failure));
    let name = match failures[..] {
        [site] if site.kind == Kind::Site && row.is_covered && row.components == 1 => {
            names::place(report, &site.of) + &site.id.mode_suffix()
        }
        [lost] if lost.kind == Kind::Disaster && lost.id.failed_component() == lost.of && row.components == 1 => {
            format!("{} destroyed", names::place(report, &lost.of))
        }
        [one, other] if [one.kind, other.kind] == [Kind::Zone; 2] && row.components == 2 => {
            format!("zone {} or {}", one.of, other.of)
        }
        // The rate is that of all these servers together.
        [one, ..] if one.kind == Kind::Instance && row.components > 1 => {
            format!("{} (any of {})", names::plain(report, &row.name), row.components)
        }
        _ => names::plain(report, &row.name),
    };
    if let Some(longest) = text.longer_waits.last() {
        let waits = text.longer_waits.iter().map(|wait| format!("{} wait {}", wait.users, wait.down_for));
        let cause = if longest.cause.is_empty() { String::new() } else { format!(", with {}", longest.cause) };
        text.sentences.insert(0, format!("Of them, {}{cause}.", Vec::from_iter(waits).join(", and ")));
    }
    let plain = |text: &String| names::plain(report, text);
    let color = row.unmet().map(|judged| palette::of_verdict(Some(judged.verdict)));
    let mut further_cells = Vec::new();
    for wait in &text.other_units {
        further_cells.push(["", &format!("+ {}", wait.users), &wait.down_for, "", ""].map(String::from));
    }
    Row {
        further_cells,
        mark: color.or((row.stands_out() || row.is_overloaded()).then_some(OCHER)),
        name,
        cells: [&text.how_often, &text.users, &text.down_for, &text.data_loss, &text.load].map(plain),
        utilization: row.impact.load.and_then(|load| load.utilization),
        sentences: text.sentences.iter().take(SENTENCES).map(plain).collect(),
        miss: text.miss.zip(color).map(|(text, color)| Label { text: plain(&text), color }),
    }
}
