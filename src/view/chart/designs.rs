//! Designs side by side with their verdicts: what each costs, or else the figure that decides between them.

use super::bars;
use super::contender::{Contender, ONE_DESIGN, caption, cards, headline, per_place, range_of, shortlist, with_label};
use super::cost::shared_currency;
use super::palette::BLUE;
use super::request::Chart;
use super::rows::{self, Bar, Row, Rows, Unit};
use super::slide::Slide;
use crate::designs::recommendation::tradeoff;
use crate::outline::sensitivity_of;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::some_of;
use hadr_results::Metric;
use hadr_results::comparison::series::Series;

/// The least factor by which an input must change a figure to get a row.
const VISIBLE: f64 = 1.05;

impl Chart<'_> {
    /// One bar for each compared design: its cost, or without prices or with `of`, one of its figures.
    pub fn designs(&self) -> Result<Vec<u8>, String> {
        let comparison = self.report.comparison.as_ref().ok_or(ONE_DESIGN)?;
        let all = Contender::all(self.report, comparison);
        if sensitivity_of(comparison).is_some() {
            return self.changed_inputs(&all);
        }
        let designs = shortlist(all.clone(), rows::MOST);
        if self.of.is_none() && shared_currency(&all).is_some() {
            return self.cost_bars(&all, &designs, 0);
        }
        if self.counts_applications(&all) {
            return self.failing_applications(&all, &designs);
        }
        let series = self.deciding_series(&designs)?;
        let Some(first) = series.first() else { return self.cost_bars(&all, &designs, 0) };
        let about = caption(&with_label(self.report, first));
        let mut slide = self.slide(headline(&all, &series, |design| design.title.clone()), &about);
        slide.notes.extend(tradeoff(self.report));
        slide.omit(all.len() - designs.len());
        self.figure_bars(slide, &designs, first)
    }

    /// Whether the designs are estates that fail, and `of` asks for no single figure.
    pub(super) fn counts_applications(&self, all: &[Contender]) -> bool {
        self.of.is_none()
            && all.iter().all(|design| design.card.standing.failing_applications.is_some())
            && all.iter().any(|design| !failing(design).is_empty())
    }

    /// A bar for each of the `shown` designs of an estate.
    fn failing_applications(&self, all: &[Contender], shown: &[Contender]) -> Result<Vec<u8>, String> {
        let number = |design: &&Contender| failing(design).len();
        let best = all.iter().min_by_key(number).expect("a design fails");
        let worst = all.iter().max_by_key(number).expect("a design fails");
        let lead = format!("Applications that miss a target: {}", number(&best));
        let title = match number(&worst) {
            _ if all.iter().any(|design| design.is_best) => headline(all, &[], |design| design.title.clone()),
            most if most == number(&best) => format!("{lead} in every design"),
            most => format!("{lead} with {}, against up to {most}", best.title),
        };
        let mut slide = self.slide(title, "Applications that are late, lose too much data, or are at risk of either");
        slide.omit(all.len() - shown.len());
        let mut rows = Vec::new();
        for design in shown {
            let mut bar = Bar::new(number(&design) as f64, BLUE, number(&design).to_string());
            let further = failing(design).iter().filter(|name| !failing(best).contains(name));
            let further = some_of(further.map(|name| self.report.title_of(name)), 2);
            if !further.is_empty() {
                bar.verdict = format!("also {further}");
            }
            rows.push(Row { is_bold: design.is_best, ..Row::new(design.title.clone(), bar) });
        }
        Rows::new(rows, Unit::Count).render(&slide, self.format)
    }

    /// The most relevant first.
    fn deciding_series(&self, designs: &[Contender]) -> Result<Vec<Series>, String> {
        let cards = cards(designs);
        let mut all = self.select(Series::all(&cards), &cards)?;
        drop_repeated_losses(&mut all);
        all.shared_sort_by_key(|series| {
            let measure = &series.measure;
            (series.objective().is_none(), !measure.is_frequency(), !measure.counts_misses(), !measure.is_annual())
        });
        Ok(Series::most_relevant(all, usize::MAX))
    }

    /// The baseline of a sensitivity analysis, and the changes with the largest effect. None is a design to recommend.
    fn changed_inputs(&self, all: &[Contender]) -> Result<Vec<u8>, String> {
        let Some(mut series) = self.deciding_series(all)?.into_iter().next() else {
            return self.cost_bars(all, &all[..1], 0);
        };
        let value = |at: usize| series.points[at].as_ref().map_or(0.0, |point| point.figure.value);
        let mut shown: Vec<usize> =
            (0..all.len()).filter(|&at| at == 0 || series.points[at].is_some() && series.ratio(at) > VISIBLE).collect();
        shown[1..].shared_sort_by(|&a, &b| series.ratio(b).total_cmp(&series.ratio(a)));
        shown.truncate(rows::RANKED);
        shown[1..].shared_sort_by(|&a, &b| value(b).total_cmp(&value(a)));
        series.points = shown.iter().map(|&at| series.points[at].clone()).collect();
        let designs: Vec<_> = shown.iter().map(|&at| Contender { is_best: false, ..all[at].clone() }).collect();
        let mut slide = self.slide(range_of(&series), "The inputs with the largest effect when halved or doubled");
        slide.omit(all.len() - designs.len());
        self.figure_bars(slide, &designs, &series)
    }

    fn figure_bars(&self, mut slide: Slide, designs: &[Contender], series: &Series) -> Result<Vec<u8>, String> {
        slide.omit_title(&designs[0].title);
        if series.measure.is_estimated() {
            slide.explain_rates(self.report);
        }
        slide.notes.extend(per_place(self.report, designs));
        bars::of_series(self.report, designs, series, &mut slide).render(&slide, self.format)
    }
}

fn failing<'a>(design: &'a Contender) -> &'a [String] {
    design.card.standing.failing_applications.as_deref().unwrap_or_default()
}

/// Removes each loss of data that no objective judges, unless it exceeds all those before it in some design.
fn drop_repeated_losses(all: &mut Vec<Series>) {
    let is_loss = |series: &Series| {
        matches!(series.measure.metric, Metric::DataLost | Metric::DisasterDataLoss) && !series.measure.is_frequency()
    };
    let mut highest: Vec<f64> = Vec::new();
    all.retain(|series| {
        if !is_loss(series) {
            return true;
        }
        let mut is_news = highest.is_empty() || series.objective().is_some();
        highest.resize(series.points.len(), 0.0);
        for (highest, point) in highest.iter_mut().zip(&series.points) {
            let value = point.as_ref().map_or(0.0, |point| point.figure.value);
            is_news |= value > 1.01 * *highest;
            *highest = highest.max(value);
        }
        is_news
    });
}
