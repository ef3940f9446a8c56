//! The availability chart of an objective that limits the share of periods below a target.

use crate::chart::contender::{Contender, cards, passing, shortlist};
use crate::chart::request::Chart;
use crate::chart::{bars, rows};
use hadr_core::value::Share;
use hadr_results::Scorecard;
use hadr_results::comparison::series::Series;

impl Chart<'_> {
    /// None without such an objective, or if only objectives on annual downtime fail.
    pub(super) fn agreements(&self) -> Option<Result<Vec<u8>, String>> {
        let all = match &self.report.comparison {
            Some(comparison) => Contender::all(self.report, comparison),
            None => vec![Contender::new("", &[], Scorecard::of(self.report), false)],
        };
        let designs = shortlist(all.clone(), rows::MOST);
        let cards = cards(&designs);
        let mut judged = self.select(Series::all(&cards), &cards).ok()?;
        judged.retain(|series| series.objective().is_some());
        judged.retain(|series| series.measure.counts_misses() || series.measure.is_annual());
        let fails = |series: &Series| series.relevance()[1];
        let windows = judged.iter().filter(|series| series.measure.counts_misses());
        let (series, objective) = windows
            .filter_map(|series| Some((series, series.objective()?)))
            .min_by(|a, b| fails(b.0).cmp(&fails(a.0)).then(a.1.by_margin(b.1)))?;
        if !fails(series) && judged.iter().any(fails) {
            return None;
        }
        if all.len() == 1 {
            return self.missed_periods(self.report.contract(objective)?);
        }

        let (_, target) = series.measure.window()?;
        let periods = series.measure.periods();
        let title = format!("{} reach {target} in all but {} of {periods}", passing(series), Share(objective.limit));
        let about = format!("Share of {periods} below {target} availability");
        let mut slide = self.designs_slide(title, &about, &all, designs.len());
        slide.explain_rates(self.report);
        Some(bars::of_series(self.report, &designs, series, &mut slide).render(&slide, self.format))
    }
}
