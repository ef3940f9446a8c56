//! The table "If this fails" as a slide: the charts `losses`, and `summary` of a scenario that is no list.

mod picture;
mod rtos;
mod title;

use super::names;
use super::objectives::{self, Gauge};
use super::palette::{self, BLUE, GRAY, OCHER};
use super::paper::At;
use super::request::Chart;
use super::rows::positions;
use super::slide::{BODY, Frame, Label, NOTE, Slide};
use crate::failure::effects::{EffectRow, Effects, headings};
use crate::objective::summary::Summary;
use hadr_core::phrase::{one_line, some_of};
use hadr_results::effect::summarize_failures;
use hadr_results::estate::{is_estate, is_list, objective_label};
use hadr_results::{Held, Report, Verdict};
use picture::Row;

/// The most objectives above the table, and the most lines on what their passes do not cover.
const OBJECTIVES: usize = 8;
const CAVEATS: usize = 2;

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
        let mut slide = self.slide(finding, "What each failure does");
        if !other.is_empty() {
            slide.extend_title(&other);
        }
        self.failure_table(slide, &[], effects)
    }

    /// The `summary` of a scenario that is no list: its objectives, and below them what each failure does.
    pub(super) fn objectives_and_failures(&self) -> Result<Vec<u8>, String> {
        let report = self.report;
        let summary = Summary::of(report);
        if summary.failures.is_empty() {
            return self.objectives();
        } else if summary.objectives.is_empty() {
            return self.losses();
        }
        let all = Vec::from_iter(summary.objectives.iter().map(|judgment| judgment.objective));
        let mut slide = self.slide(objectives::title(report, &all), "The objectives, and what each failure does");
        objectives::explain(report, &all, &mut slide);
        let passes = summary.objectives.iter().filter(|judgment| judgment.objective.verdict == Held::Met);
        for caveat in passes.flat_map(|judgment| &judgment.caveats).take(CAVEATS) {
            slide.alert(objectives::for_slide(report, caveat), OCHER);
        }
        let shown = &all[..all.len().min(OBJECTIVES)];
        slide.omit(all.len() - shown.len());
        self.failure_table(slide, shown, Effects::new(report, &summary.failures))
    }

    fn failure_table(
        &self,
        mut slide: Slide,
        objectives: &[&Verdict],
        mut effects: Effects,
    ) -> Result<Vec<u8>, String> {
        let report = self.report;
        // A slide cannot refer to the full report, so it draws the rows that the summary only counts.
        effects.rows.append(&mut effects.hidden);
        slide.is_table = true;
        slide.notes.insert(0, effects.method());
        if objectives.iter().all(|objective| !objective.is_annual()) {
            slide.explain_rates(report);
        }
        let judged = effects.rows.iter().flat_map(|row| &row.judgments).map(|judged| judged.objective);
        let named = Vec::from_iter(judged.chain(objectives.iter().copied()).map(|objective| &*objective.name));
        slide.alert_objectives(report, &named);
        let gauge = |objective: &&Verdict| {
            (one_line(&objective_label(report, objective)), Gauge::new(report, objective, &mut slide))
        };
        let gauges = Vec::from_iter(objectives.iter().map(gauge));
        let mut rows = Vec::from_iter(effects.shown().map(|row| cells(report, row, effects.unit)));
        if rows.iter().any(|row| row.utilization.is_some()) {
            slide.legend = vec![(GRAY, "load before".into()), (BLUE, "added load; the black mark is 100%".into())];
        }
        let mut notes = NOTE.lines(&names::plain(report, &effects.notes("").join(" ")), BODY.width(), 2);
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
            let top = picture::draw_objectives(&gauges, body.top.into(), draft.paper());
            let frame = Frame { top: top as i32, bottom: body.bottom - 22 * notes.len() as i32, ..body };
            if picture::height(&rows) > frame.height() && shorten(&mut rows, &mut hidden) {
                continue;
            }
            let bottom = if rows.is_empty() {
                top
            } else {
                picture::draw_table(&rows, headings(effects.unit), frame, draft.paper())
            };
            for (line, text) in positions(&notes) {
                draft.paper().text(text, (body.left.into(), bottom + 22.0 * (line + 0.7)), At::Left, NOTE);
            }
            return draft.picture(self.format);
        }
    }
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
    let text = row.text(unit);
    let plain = |text: &String| names::plain(report, text);
    let color = row.unmet().map(|judged| palette::of_verdict(Some(judged.verdict)));
    Row {
        mark: color.or((row.stands_out() || row.is_overloaded()).then_some(OCHER)),
        name: plain(&row.name),
        cells: [&text.how_often, &text.users, &text.down_for, &text.data_loss, &text.load].map(plain),
        utilization: row.impact.load.and_then(|load| load.utilization),
        sentences: text.sentences.iter().map(plain).collect(),
        miss: text.miss.zip(color).map(|(text, color)| Label { text: plain(&text), color }),
    }
}
