//! Designs side by side with their verdicts: what each costs, or else the figure that decides between them.

use super::bars;
use super::contender::{
    BASELINE, Contender, ONE_DESIGN, caption, cards, headline, per_place, shortlist, strictest, with_label,
};
use super::cost::shared_currency;
use super::palette::BLUE;
use super::request::Chart;
use super::rows::{self, Bar, Row, Rows, Unit};
use super::slide::Slide;
use super::subject::OpenSla;
use crate::designs::recommendation::tradeoff_against;
use crate::outline::sensitivity_of;
use hadr_core::phrase::some_of;
use hadr_results::Held;
use hadr_results::comparison::series::Series;

impl Chart<'_> {
    /// One bar for each compared design: its cost, or without prices or with `of`, one of its figures. For a sensitivity
    /// analysis, whose designs are none to choose from, its [`tornado`](Self::tornado).
    pub fn designs(&self) -> Result<Vec<u8>, String> {
        let comparison = self.report.comparison.as_ref().ok_or(ONE_DESIGN)?;
        let all = Contender::all(self.report, comparison);
        if sensitivity_of(comparison).is_some() {
            return self.tornado();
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
        let title = headline(&all, &series);
        let mut slide = self.designs_slide(title, &about, &all, designs.len());
        if first.measure.is_estimated() {
            slide.explain_rates(self.report);
        }
        bars::of_series(self.report, &designs, first, &mut slide).render(&slide, self.format)
    }

    /// A slide with a row for `shown` of `all` designs, which says what the best one costs and gives up.
    pub(super) fn designs_slide(&self, title: String, about: &str, all: &[Contender], shown: usize) -> Slide {
        let mut slide = self.slide(title, about);
        slide.noun = "design";
        slide.omit_title(all.first().map_or("", |first| &first.title));
        slide.omit(all.len() - shown);
        slide.notes.extend(tradeoff_against(self.report, &format!("the {BASELINE}")));
        slide.notes.extend(per_place(self.report, all));
        slide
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
            _ if all.iter().any(|design| design.is_best) => headline(all, &[]),
            most if most == number(&best) => format!("{lead} in every design"),
            most => format!("{lead} with {}, against up to {most}", best.title),
        };
        let about = "Applications that are late, lose too much data, or are at risk of either";
        let slide = self.designs_slide(title, about, all, shown.len());
        let mut rows = Vec::new();
        for design in shown {
            let mut bar = Bar::new(number(&design) as f64, BLUE, number(&design).to_string());
            let further = failing(design).iter().filter(|name| !failing(best).contains(name));
            let further = some_of(further.map(|name| self.report.title_of(name)), 2);
            if !further.is_empty() {
                bar.verdict = format!("also {further}");
            } else if failing(design).is_empty() && design.verdict == Some(Held::Undecided) {
                bar.verdict = "unproven".into();
            }
            rows.push(Row { is_bold: design.is_best, ..Row::new(design.title.clone(), bar) });
        }
        Rows::new(rows, Unit::Count).render(&slide, self.format)
    }

    /// The most relevant first.
    fn deciding_series(&self, designs: &[Contender]) -> Result<Vec<Series>, String> {
        let cards = cards(designs);
        let mut all = strictest(self.select(Series::all(&cards), &cards)?);
        all.sort_by_cached_key(|series| {
            let measure = &series.measure;
            (series.objective().is_none(), !measure.is_frequency(), !measure.counts_misses(), !measure.is_annual())
        });
        let mut ranked = Series::most_relevant(all, usize::MAX);
        OpenSla::put_first(&mut ranked, &cards);
        Ok(ranked)
    }
}

fn failing<'a>(design: &'a Contender) -> &'a [String] {
    design.card.standing.failing_applications.as_deref().unwrap_or_default()
}
