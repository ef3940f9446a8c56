//! The table "If this fails" as a slide.

mod judgment;
mod picture;
mod rtos;
mod title;

use super::palette::{self, AMBER, BLUE, OCHER, SLATE, VIOLET};
use super::request::Chart;
use super::rows::Cell;
use crate::designs::scorecards::SMALL_SAMPLE;
use crate::failure::effects::judged::Judged;
use crate::failure::effects::worst::failback;
use crate::failure::effects::{EffectRow, Effects};
use hadr_core::phrase::some_of;
use hadr_results::effect::summarize_failures;
use hadr_results::estate::is_estate;
use hadr_results::figure::amount::count;
use hadr_results::figure::frequency::how_often;
use hadr_results::{Held, Report};
use picture::Row;

impl Chart<'_> {
    /// What each failure does, in the rows of the summary. With `of`, or for a list of applications, the recovery time of
    /// each failure against its RTOs.
    pub fn losses(&self) -> Result<Vec<u8>, String> {
        let summaries = summarize_failures(self.report);
        if summaries.is_empty() {
            return Err("this run simulated no failures".into());
        }
        if (self.of.is_some() || is_estate(self.report))
            && let Some(picture) = self.against_rtos(&summaries)?
        {
            return Ok(picture);
        }
        let effects = Effects::new(self.report, &summaries);
        let rows: Vec<Row> = effects.rows.iter().map(|row| cells(self.report, row, effects.unit)).collect();
        let mut notes = Vec::from_iter(further_misses(self.report, &effects));
        notes.extend(effects.notes("see hadr run --full"));

        let mut slide = self.slide(title::of(self.report, &effects), "What each failure does, with typical times");
        let has_load = rows.iter().any(|row| row.utilization.is_some());
        let keys = [
            (VIOLET, "down", rows.iter().any(|row| row.down_for > 0.0)),
            (AMBER, "degraded", rows.iter().any(|row| row.full_service_after > row.down_for)),
            (SLATE, "load before", has_load),
            (BLUE, "added load", has_load),
        ];
        slide.legend = keys.into_iter().filter(|key| key.2).map(|(color, name, _)| (color, name.into())).collect();
        let unmet = || effects.rows.iter().filter_map(|row| row.worst.unmet());
        slide.explain_conditions(unmet().any(|judged| self.report.is_conditional(judged.objective)));
        slide.notes.extend(unmet().any(Judged::is_rough).then(|| SMALL_SAMPLE.into()));
        picture::render(&slide, &rows, effects.unit, &notes.join(" "), self.format)
    }
}

/// A row has no mark of a pass, since it lists only some of the objectives that cover its failures.
fn cells(report: &Report, row: &EffectRow, unit: &str) -> Row {
    let worst = &row.worst;
    let busiest = worst.busiest();
    let scope = match (row.count.map(|components| count(components.into())), row.is_worst_of_several) {
        (Some(components), true) => format!("any of {components}; worst case"),
        (Some(components), false) => format!("any of {components}"),
        (None, true) => "worst case".into(),
        (None, false) => String::new(),
    };
    let miss = worst.unmet().map(|judged| {
        let text = judgment::sentence(report, judged, None);
        Cell { text, color: palette::of_verdict(Some(judged.verdict)), bold: true }
    });
    let load = match worst.load() {
        text if worst.is_single_point() => Cell { text, color: OCHER, bold: true },
        text if busiest.is_overloaded() => Cell { text, color: VIOLET, bold: true },
        text => text.into(),
    };
    Row {
        mark: miss.as_ref().map(|miss| miss.color).or(worst.is_single_point().then_some(OCHER)),
        name: row.name.clone(),
        scope,
        how_often: row.per_year.map(|per_year| how_often(per_year, 2)).unwrap_or_default(),
        users: worst.users(unit),
        notices: worst.notices(),
        down_for: worst.longest_down().interruption.down_for,
        full_service_after: title::impaired_for(worst),
        miss,
        failback: worst.failback().filter(|_| !worst.has_worse_failback()).map(failback).unwrap_or_default(),
        load,
        utilization: busiest.takeover.and_then(|takeover| takeover.utilization),
    }
}

/// The missed objectives that no row names, such as annual ones. Without them, the slide could look like a pass.
fn further_misses(report: &Report, effects: &Effects) -> Option<String> {
    const NAMED: usize = 3;
    let named: Vec<_> = effects.rows.iter().filter_map(|row| Some(row.worst.unmet()?.objective)).collect();
    let missed = report.objectives.iter().filter(|one| one.verdict == Held::Missed && !named.contains(one));
    let names: Vec<String> = missed.map(|objective| format!("“{}”", objective.name)).collect();
    let also = if named.is_empty() { "" } else { " also" };
    (!names.is_empty()).then(|| format!("The design{also} misses {}.", some_of(&names, NAMED)))
}
