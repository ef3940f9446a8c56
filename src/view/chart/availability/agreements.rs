//! The availability chart of an objective on the periods that are below a target.

use crate::chart::contender::{Contender, cards, extremes, passing, shortlist};
use crate::chart::request::Chart;
use crate::chart::subject::OpenSla;
use crate::chart::{bars, rows};
use crate::format::terms::capitalized;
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
        let strictest = windows
            .filter_map(|series| Some((series, series.objective()?)))
            .min_by(|a, b| fails(b.0).cmp(&fails(a.0)).then(a.1.by_margin(b.1)));
        let (series, title) = if let Some((series, objective)) = strictest {
            if !fails(series) && judged.iter().any(fails) {
                return None;
            } else if all.len() == 1 {
                return self.missed_periods(self.report.contract(objective)?);
            }
            let (_, target) = series.measure.window()?;
            let limit = format!("{} of {}", Share(objective.limit), series.measure.periods());
            (series.clone(), format!("{} reach {target} in all but {limit}", passing(series)))
        } else {
            let OpenSla { position, periods } = OpenSla::find(&judged, &cards).filter(|_| all.len() > 1)?;
            judged.remove(position);
            if judged.iter().any(fails) {
                return None;
            }
            let title = range_of_misses(&periods)?;
            (periods, title)
        };
        let (_, target) = series.measure.window()?;
        let about = format!("Share of {} below {target} availability", series.measure.periods());
        let mut slide = self.designs_slide(title, &about, &all, designs.len());
        slide.explain_rates(self.report);
        Some(bars::of_series(self.report, &designs, &series, &mut slide).render(&slide, self.format))
    }
}

/// `2% to 13% of months miss 99.9%, depending on the design`.
fn range_of_misses(series: &Series) -> Option<String> {
    let (_, target) = series.measure.window()?;
    let misses = format!("of {} miss {target}", series.measure.periods());
    let [least, most] = extremes(series);
    Some(if least == most {
        format!("In every design, {least} {misses}")
    } else {
        capitalized(&format!("{least} to {most} {misses}, depending on the design"))
    })
}
