//! The availability chart where an objective has a `window`: the periods that miss it, and then the annual downtime.

use super::contender::{Contender, cards, shortlist};
use super::request::Chart;
use super::slide::{BODY, Frame};
use super::{panels, rows};
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::cut;
use hadr_results::Scorecard;
use hadr_results::comparison::series::Series;

/// The most pixels for the row of a design, and those for the heading and the axis together.
const ROW: i32 = 150;

impl Chart<'_> {
    /// None if no such objective is to be shown.
    pub(super) fn agreements(&self) -> Option<Result<Vec<u8>, String>> {
        let all = match &self.report.comparison {
            Some(comparison) => Contender::all(comparison),
            None => vec![Contender::new("this design", &[], Scorecard::of(self.report), false)],
        };
        let count = all.len();
        let designs = shortlist(all, rows::MOST);
        let cards = cards(&designs);
        let counts_windows = |series: &Series| series.measure.counts_misses() && !series.measure.counts_years();
        let mut series = self.select(Series::all(&cards), &cards).ok()?;
        series.retain(|panel| counts_windows(panel) || panel.measure.is_annual());
        let fails = |panel: &Series| panel.relevance()[1];
        let highest = |panel: &Series| panel.known().map(|point| point.figure.value).fold(0.0, f64::max);
        series.shared_sort_by(|a, b| highest(b).total_cmp(&highest(a)));
        series.shared_sort_by_key(|panel| (!fails(panel), !counts_windows(panel), panel.objective().is_none()));
        let lead = series.iter().position(counts_windows)?;
        series[..=lead].rotate_right(1);

        let about = "Periods that miss each target, and downtime per year; each panel has its own scale";
        let mut slide = self.slide(title(&series[0], &designs)?, about);
        slide.omit(count - designs.len() + series.split_off(series.len().min(panels::MOST)).len());
        slide.legend = panels::colors(&series);
        if count == 1 {
            slide.notes.extend(self.contract_note());
        }
        let frame = Frame { bottom: BODY.bottom.min(BODY.top + ROW * (1 + designs.len() as i32)), ..BODY };
        Some(slide.render(self.format, |area| panels::draw(area, frame, &designs, &series, self.report)))
    }
}

/// `Share of months < 99.9%: 17% FAIL (baseline), 8.6% PASS (spare)`: the first design, and the lowest of the others.
fn title(series: &Series, designs: &[Contender]) -> Option<String> {
    let mut points = designs.iter().zip(&series.points).filter_map(|(design, point)| Some((design, point.as_ref()?)));
    let first = points.next()?;
    let lowest = points.min_by(|(_, a), (_, b)| a.figure.value.total_cmp(&b.figure.value));
    let texts = [first].into_iter().chain(lowest).map(|(design, point)| {
        let verdict = point.verdict().map(|held| format!(" {}", terms::verdict(held).0)).unwrap_or_default();
        let name = if designs.len() > 1 { format!(" ({})", cut(&design.title, 24)) } else { String::new() };
        format!("{}{verdict}{name}", terms::amount(&point.figure))
    });
    Some(format!("Share of {}: {}", terms::series(series), texts.collect::<Vec<_>>().join(", ")))
}
