//! A parameter sweep: curves for one parameter, a grid for two.

mod curves;
mod grid;

use super::contender::{
    Contender, ONE_DESIGN, caption, cards, headline, key_to_marks, label, legend, per_place, shared_objective,
};
use super::limits::Limit;
use super::names;
use super::palette::{self, OCHER};
use super::request::Chart;
use super::slide::Slide;
use super::subject::{OpenSla, default_rates};
use crate::designs::boundary::Boundary;
use crate::designs::scorecards::passes_with_overload;
use crate::format::terms::{self, with_space_before_unit};
use crate::outline::sensitivity_of;
use hadr_core::phrase::some_of;
use hadr_results::comparison::series::Series;
use hadr_results::estate::objective_label;
use hadr_results::failure::overload::{PoolOverload, utilization_text};
use hadr_results::figure::amount::time;
use hadr_results::{ALWAYS, Comparison, Held, Metric};

/// The most panels on a slide.
const PANELS: usize = 3;

impl Chart<'_> {
    /// The figures that decide the verdicts, then those that change. With more than two parameters, or none, this is
    /// the chart of [`designs`](Self::designs).
    pub fn sweep(&self) -> Result<Vec<u8>, String> {
        self.swept(false)
    }

    /// Whether the result is a sweep that has a chart of its own.
    #[doc(hidden)]
    pub fn has_sweep(&self) -> bool {
        let comparison = self.report.comparison.as_ref();
        comparison.is_some_and(|comparison| sensitivity_of(comparison).is_none() && self.is_sweep(comparison))
    }

    /// Whether the designs differ in one or two parameters.
    pub(super) fn is_sweep(&self, comparison: &Comparison) -> bool {
        matches!(parameters(comparison, &Contender::all(self.report, comparison)).len(), 1 | 2)
    }

    /// `is_of_availability` puts the annual downtime first.
    pub(super) fn swept(&self, is_of_availability: bool) -> Result<Vec<u8>, String> {
        let comparison = self.report.comparison.as_ref().ok_or(ONE_DESIGN)?;
        let all = Contender::all(self.report, comparison);
        let parameters = parameters(comparison, &all);
        let series = &self.swept_series(&all, &parameters, is_of_availability)?;
        let recommendation = headline(&all, series);
        match (&parameters[..], series.first()) {
            // A few of the many objectives of an estate would not say how it fares.
            (_, Some(first)) if self.counts_applications(&all) && !first.measure.is_annual() => self.designs(),
            ([parameter], Some(first)) => {
                let (title, boundary) = self.finding(parameter, &all, first).unwrap_or((recommendation, None));
                let (shown, hidden) = series.split_at(series.len().min(PANELS - usize::from(is_of_availability)));
                let mut slide = self.sweep_slide(title, &format!("Results by {}", parameter.name), &all, shown);
                let points = shown.iter().flat_map(Series::present_points);
                slide.legend = legend(points.map(|point| (terms::status(point).0, palette::of_point(point))));
                self.alert_hidden(&all, shown, hidden, &mut slide);
                slide.render(self.format, |area, body| {
                    curves::draw(area, body, parameter, &all, boundary.as_ref(), shown, self.report)
                })
            }
            ([across, down], Some(first)) => {
                let limit = Limit::shared(self.report, first).map_or_default(|limit| format!(" ({})", limit.label));
                let mut slide =
                    self.sweep_slide(recommendation, &format!("{}{limit}", caption(first)), &all, &series[..1]);
                slide.legend = legend(all.iter().map(Contender::legend_entry));
                slide.render(self.format, |area, body| grid::draw(area, body, [across, down], &all, first))
            }
            _ => self.designs(),
        }
    }

    fn sweep_slide(&self, title: String, about: &str, designs: &[Contender], shown: &[Series]) -> Slide {
        let mut slide = self.slide(title, about);
        slide.noun = "figure";
        slide.swept_values = None;
        slide.cautions.extend(key_to_marks(shown));
        if let Some(plateau) = shown.iter().find_map(|series| plateau(designs, series)) {
            slide.cautions.push(plateau);
        } else if shown.iter().any(|series| series.measure.is_estimated()) {
            slide.explain_rates(self.report);
        }
        slide.notes.extend(per_place(self.report, designs));
        slide
    }

    /// The misses and overloads that the panels do not show.
    fn alert_hidden(&self, designs: &[Contender], shown: &[Series], hidden: &[Series], slide: &mut Slide) {
        let (unmet, others): (Vec<&Series>, Vec<&Series>) =
            hidden.iter().partition(|series| series.objective().is_some() && series.relevance()[1]);
        slide.omit(others.len());
        let unmet = unmet.into_iter().filter_map(Series::objective);
        let unmet = Vec::from_iter(unmet.map(|objective| format!("“{}”", objective_label(self.report, objective))));
        slide.alert_named("some values also miss", &unmet, Held::Missed);
        // The report describes the first design.
        if let Some(constant) = PoolOverload::all(self.report).into_iter().find(|overload| overload.when == ALWAYS) {
            let load = utilization_text(constant.utilization);
            slide.alert(format!("with {}, the load is {load} even with no failure", designs[0].title), OCHER);
            if !constant.is_offered {
                slide.subtitle.push("overload does not count as downtime".into());
            }
        }
        let overloaded = designs.iter().filter(|design| design.overload(self.report).is_some());
        let overloaded = some_of(overloaded.map(|design| &design.title), 2);
        if !overloaded.is_empty() && shown.iter().all(|series| series.measure.metric != Metric::Utilization) {
            slide.alert(format!("overloaded: {overloaded}"), OCHER);
        }
    }

    /// The most relevant first. A failure rate or a repair time is swept to see its effect on the availability.
    fn swept_series(
        &self,
        designs: &[Contender],
        parameters: &[Parameter],
        is_of_availability: bool,
    ) -> Result<Vec<Series>, String> {
        let all = self.select(Series::all(&cards(designs)), &cards(designs))?;
        let is_rate =
            |parameter: &Parameter| parameter.path.split('.').any(|key| ["mtbf", "mttr", "sla"].contains(&key));
        let mut ranked = Series::most_relevant(all.clone(), usize::MAX);
        if is_of_availability || self.of.is_none() && parameters.iter().any(is_rate) {
            let is_annual = |series: &Series| series.measure.is_annual();
            let shown = ranked.iter().position(is_annual).map(|at| ranked.remove(at));
            // The cells of a grid have room for one figure, and verdicts to explain.
            let is_second =
                !is_of_availability && parameters.len() > 1 && ranked.first().is_some_and(|first| first.relevance()[0]);
            let at = usize::from(is_second && !shown.as_ref().is_some_and(|series| series.relevance()[0]));
            // A recovery time that nothing judges would only repeat a swept repair time.
            ranked.retain(|series| series.objective().is_some() || series.relevance()[1]);
            ranked.splice(at..at, shown.or_else(|| all.iter().find(|series| is_annual(series)).cloned()));
            if ranked.is_empty() {
                return Ok(Series::most_relevant(all, PANELS));
            }
        }
        OpenSla::put_first(&mut ranked, &cards(designs));
        // A figure that nothing judges does not get a third panel, which would flatten the others.
        let further = ranked.split_off(ranked.len().min(2));
        ranked.extend(further.into_iter().filter(|series| series.objective().is_some()));
        Ok(ranked)
    }

    /// The title of a sweep that has a boundary, or else draws an availability that nothing judges or no value meets.
    fn finding(
        &self,
        parameter: &Parameter,
        designs: &[Contender],
        first: &Series,
    ) -> Option<(String, Option<Boundary>)> {
        let is_only = designs.iter().all(|design| design.card.objectives.len() == 1);
        let boundary = match shared_objective(first) {
            Some(objective)
                if self.of.is_some() || is_only && !designs.iter().any(|one| passes_with_overload(&one.card)) =>
            {
                let verdicts = parameter.values.iter().zip(&first.points);
                let verdicts = verdicts.map(|(value, point)| Some((*value, point.as_ref()?.verdict()?)));
                let target = self.report.target_of(objective);
                let lead = if first.measure.is_annual() {
                    format!("The target of {target} is")
                } else {
                    format!("“{}” ({target}) is", objective_label(self.report, objective))
                };
                Boundary::of(parameter.path, &parameter.name, &verdicts.collect::<Option<Vec<_>>>()?)
                    .map(|boundary| (lead, boundary))
            }
            _ => Boundary::of_designs(parameter.path, &parameter.name, &parameter.values, &cards(designs))
                .map(|boundary| ("All objectives are".to_owned(), boundary)),
        };
        let is_unjudged = (first.measure.is_annual() || first.measure.counts_misses()) && first.objective().is_none();
        if let Some((lead, boundary)) = boundary.filter(|(_, boundary)| boundary.design.is_some() || !is_unjudged) {
            return Some((format!("{lead} {}", boundary.text), Some(boundary)));
        }
        let ends = [0, designs.len() - 1]
            .map(|at| Some((first.points[at].as_ref()?, with_space_before_unit(parameter.values[at]))));
        let [Some((from, start)), Some((to, end))] = ends else { return None };
        let [from, to] = [from, to].map(|point| label(first, point));
        let start = names::setting(None, parameter.path, &start);
        let trend = match first.measure.window().filter(|_| first.measure.counts_misses()) {
            Some((_, target)) => {
                format!("{from} of {} miss {target} with {start}, and {to} with {end}", first.measure.periods())
            }
            None => format!("Availability is {from} with {start}, and {to} with {end}"),
        };
        let is_never_met =
            first.measure.is_annual() && first.present_points().all(|point| point.verdict() != Some(Held::Met));
        match shared_objective(first).filter(|_| is_never_met) {
            Some(objective) => Some((
                format!("No value of {} is shown to meet {}", parameter.name, self.report.target_of(objective)),
                None,
            )),
            None => is_unjudged.then_some((trend, None)),
        }
    }
}

/// Empty unless all designs state all of them.
fn parameters<'a>(comparison: &'a Comparison, designs: &[Contender<'a>]) -> Vec<Parameter<'a>> {
    let all: Option<Vec<Parameter>> =
        comparison.varies().into_iter().map(|path| Parameter::new(path, designs)).collect();
    all.unwrap_or_default()
}

/// Names the default rates if they cause most of the lowest downtime, which the parameter therefore cannot lower.
fn plateau(designs: &[Contender], series: &Series) -> Option<String> {
    let points = designs.iter().zip(&series.points).filter_map(|(design, point)| Some((design, point.as_ref()?)));
    let (design, best) = points.min_by(|a, b| a.1.figure.value.total_cmp(&b.1.figure.value))?;
    let total = design.card.downtime_rows.iter().find(|row| best.figure.id.has_subject_of(row))?;
    let basis = total.basis.as_deref().filter(|basis| basis.assumed > basis.total() / 2.0)?;
    let amount = |share: f64| time(series.measure.seconds(share));
    let is_time = series.measure.is_annual() && series.measure.conditions.is_empty() && !series.is_weighted();
    default_rates(basis, Some(&|part: f64| format!("{} a year", amount(part)))).filter(|_| is_time)
}

struct Parameter<'a> {
    path: &'a str,
    name: String,
    /// The parameter's value in each design.
    values: Vec<&'a str>,
}

impl<'a> Parameter<'a> {
    fn new(path: &'a str, designs: &[Contender<'a>]) -> Option<Self> {
        let settings = designs.iter().map(|design| design.settings.iter().find(|(key, _)| key == path));
        let values = settings.map(|setting| Some(&*setting?.1)).collect::<Option<_>>()?;
        Some(Self { path, name: names::parameter(path), values })
    }
}
