//! A parameter sweep: curves for one parameter, a grid for two.

mod curves;
mod grid;

use super::contender::{Contender, ONE_DESIGN, caption, cards, headline, legend};
use super::limits::Limit;
use super::panels;
use super::request::Chart;
use crate::format::terms;
use hadr_core::ordering::SharedSort;
use hadr_core::phrase::cut_middle;
use hadr_results::comparison::series::Series;

/// The most panels on a slide.
const PANELS: usize = 3;

impl Chart<'_> {
    /// The figures that decide the verdicts, then those that change. With more than two parameters, or none, this is
    /// the chart of [`designs`](Self::designs).
    pub fn sweep(&self) -> Result<Vec<u8>, String> {
        let comparison = self.report.comparison.as_ref().ok_or(ONE_DESIGN)?;
        let all = Contender::all(comparison);
        let parameters: Option<Vec<Parameter>> =
            comparison.varies().into_iter().map(|path| Parameter::new(path, &all)).collect();
        let parameters = parameters.unwrap_or_default();
        let settings = |design: &Contender| {
            let each = parameters.iter().filter_map(|parameter| {
                Some(cut_middle(&terms::setting(parameter.path, value_in(design, parameter.path)?), 50))
            });
            each.collect::<Vec<_>>().join(", ")
        };
        let mut series = Series::most_relevant(self.select(Series::all(&cards(&all)), &cards(&all))?, usize::MAX);
        let hidden = series.split_off(series.len().min(PANELS));
        let slide = |about: &str| {
            let mut slide = self.slide(headline(&all, &series, settings), about);
            slide.explain_marks(&series);
            slide.notes.extend(busiest(&all));
            slide
        };
        match (&parameters[..], series.first()) {
            ([parameter], Some(_)) => {
                let mut slide = slide(&format!("Sweep of {}", parameter.name));
                slide.legend = panels::colors(&series);
                slide.omit_panels(&hidden);
                slide.render(self.format, |area| curves::draw(area, parameter, &all, &series, self.report))
            }
            ([across, down], Some(first)) => {
                let limit =
                    Limit::shared(self.report, first).map(|limit| format!(" ({})", limit.label)).unwrap_or_default();
                let mut slide =
                    slide(&format!("{}{limit}, or the figure of the objective that a cell names", caption(first)));
                slide.legend = legend(all.iter().map(Contender::legend_entry));
                slide.render(self.format, |area| grid::draw(area, [across, down], &all, first))
            }
            _ => self.designs(),
        }
    }
}

struct Parameter<'a> {
    path: &'a str,
    name: String,
    /// The parameter's value in each design.
    values: Vec<&'a str>,
}

impl<'a> Parameter<'a> {
    fn new(path: &'a str, designs: &[Contender<'a>]) -> Option<Self> {
        let values = designs.iter().map(|design| value_in(design, path)).collect::<Option<_>>()?;
        Some(Self { path, name: terms::parameter(path), values })
    }
}

fn value_in<'a>(design: &Contender<'a>, path: &str) -> Option<&'a str> {
    design.settings.iter().find(|(key, _)| key == path).map(|(_, value)| &**value)
}

fn busiest(designs: &[Contender]) -> Option<String> {
    let mut pools: Vec<&str> =
        designs.iter().filter_map(|design| Some(&*design.card.utilization.as_ref()?.of)).collect();
    pools.shared_sort();
    pools.dedup();
    (!pools.is_empty()).then(|| format!("Busiest pool: {}", pools.join(" or ")))
}
