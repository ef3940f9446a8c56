//! One measure in each of several designs. Tables and charts of designs show nothing else, so they compare like with
//! like, and a verdict appears only beside the figure that it judged.

use super::rule::{Difference, Judged};
use crate::failure::failure_name::FailureName;
use crate::failure::overload::FULL;
use crate::objective::contract::Contract;
use crate::{Figure, Held, LostData, Measure, Metric, Row, Scorecard, Statistic, Verdict};
use hadr_core::ordering::CollectTree;
use hadr_core::ordering::SharedSort;
use hadr_scenario::model::ServedAt;
use std::collections::BTreeSet;

/// Values that differ by less than this share look the same.
const VISIBLE: f64 = 0.05;

#[derive(Clone, Debug)]
pub struct Series {
    pub measure: Measure,
    /// By design, the baseline first. None if a design lacks the figure.
    pub points: Vec<Option<Point>>,
}

#[derive(Clone, Debug)]
pub struct Point {
    pub figure: Figure,
    /// The objective that judged the figure.
    pub objective: Option<Verdict>,
    /// The verdict by the baseline's objective on this figure, for a design that has no such objective itself.
    pub by_baseline: Option<Held>,
    /// See `Scorecard::accepts_overload`.
    accepts_overload: bool,
}

impl Point {
    fn new(figure: Figure) -> Self {
        Self { figure, objective: None, by_baseline: None, accepts_overload: false }
    }

    /// Without an objective, a utilization is judged against the capacity.
    pub fn verdict(&self) -> Option<Held> {
        let by_capacity = || if self.figure.value > FULL && !self.accepts_overload { Held::Missed } else { Held::Met };
        self.objective.as_ref().map(|objective| objective.verdict).or_else(|| self.is_utilization().then(by_capacity))
    }

    pub fn limit(&self) -> Option<f64> {
        self.objective.as_ref().map(|objective| objective.limit).or(self.is_utilization().then_some(1.0))
    }

    fn is_utilization(&self) -> bool {
        self.figure.id.measure.metric == Metric::Utilization
    }

    /// Whether sampling error cannot explain the difference from another design's point.
    fn differs_from(&self, baseline: &Self) -> bool {
        let [value, low, high] = self.figure.extent();
        let [before, floor, ceiling] = baseline.figure.extent();
        let mean_times = |point: &Self| Some(point.objective.as_ref()?.worst_case()?.mean_times);
        let has_moved = mean_times(self)
            .zip(mean_times(baseline))
            .is_some_and(|(new, old)| is_visible(new, old) && (new > old) == (value > before));
        // The paired test is for one user group, and the baseline's worst may be another.
        let paired = self.figure.differs.filter(|differs| *differs || self.figure.id.of == baseline.figure.id.of);
        value != before && paired.unwrap_or(low > ceiling || high < floor || has_moved)
    }
}

impl Series {
    /// The figures that objectives judge, then the other annual downtimes and risks of data loss, then the other headline figures.
    pub fn all(designs: &[&Scorecard]) -> Vec<Self> {
        let mut all = Self::judged(designs);
        all.extend(Self::unjudged_misses(designs, &all));
        all.extend(Self::unjudged_downtime(designs, None, &all));
        for risk in LostData::ALL.into_iter().filter_map(|lost| Self::data_risk(designs, lost)) {
            let repeats =
                |judged: &Self| judged.measure.conditions == risk.measure.conditions && judged.resembles(&risk);
            if !all.iter().any(repeats) {
                all.push(risk);
            }
        }
        let metrics = [Metric::Utilization, Metric::TimeToRecover, Metric::DataLost, Metric::DisasterDataLoss];
        let is_judged = |series: &Self| all.iter().any(|judged| judged.measure.covers(&series.measure, None));
        let headlines = metrics.map(|metric| Self::headline(designs, metric));
        let headlines: Vec<Self> =
            headlines.into_iter().filter(|series| !series.is_empty() && !is_judged(series)).collect();
        all.extend(headlines);
        // Hours cannot be compared with an availability.
        for series in all.iter_mut().filter(|series| series.is_weighted()) {
            for point in series.points.iter_mut().flatten() {
                point.figure.id.is_weighted = true;
            }
        }
        all
    }

    /// The annual downtime for any service, each feature and full service, and as each objective counts it. It is that
    /// of the worst user group, or of `only` this one.
    pub fn downtime(designs: &[&Scorecard], only: Option<&str>) -> Vec<Self> {
        let mut all = Self::judged(designs);
        all.retain(|series| series.measure.is_annual() && (only.is_none() || series.measure.only.as_deref() == only));
        all.extend(Self::unjudged_downtime(designs, only, &all));
        all
    }

    /// The worst figure of any failure, from the trials with mean times.
    pub fn headline(designs: &[&Scorecard], metric: Metric) -> Self {
        let measure = Measure::new(metric);
        let has_rows = designs.iter().any(|design| row(design, metric).is_some());
        let point = |design: &&Scorecard| {
            let is_zero = has_rows && matches!(metric, Metric::TimeToRecover | Metric::DataLost);
            let figure = row(design, metric).map(Figure::of).or_else(|| is_zero.then(|| Figure::zero(measure.clone())));
            figure.map(|figure| Point { accepts_overload: design.accepts_overload(), ..Point::new(figure) })
        };
        Self { points: designs.iter().map(point).collect(), measure }
    }

    /// How often the worst service has a kind of data loss. None unless that is a headline figure of some design.
    pub fn data_risk(designs: &[&Scorecard], lost: LostData) -> Option<Self> {
        let all = designs.iter().flat_map(|design| &design.data_risks);
        let shown: BTreeSet<&str> =
            all.filter(|risk| risk.lost == lost && risk.headline).map(|risk| &*risk.service).collect_tree();
        let point = |design: &&Scorecard| {
            let risks = design.data_risks.iter().filter(|risk| risk.lost == lost && shown.contains(&*risk.service));
            let worst =
                risks.max_by(|a, b| a.per_year.total_cmp(&b.per_year).then(a.interval.1.total_cmp(&b.interval.1)))?;
            Some(Point::new(worst.figure()))
        };
        (!shown.is_empty()).then(|| Self { measure: lost.measure(), points: designs.iter().map(point).collect() })
    }

    /// One series for each objective. A design that measures something else under that name starts another.
    fn judged(designs: &[&Scorecard]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for (number, design) in designs.iter().enumerate() {
            for objective in &design.objectives {
                let Some(mut figure) = objective.judged(&design.downtime) else { continue };
                let is_own_row = |downtime: &&Figure| {
                    downtime.id.of == figure.id.of
                        && figure.id.measure.covers(&downtime.id.measure, downtime.id.of.as_deref())
                };
                figure.differs = design.downtime.iter().find(is_own_row).and_then(|downtime| downtime.differs);
                let is_same =
                    |series: &Self| series.admits(&figure.id.measure) && series.name() == Some(&objective.name);
                let at = all.iter().position(is_same).unwrap_or_else(|| {
                    all.push(Self { measure: figure.id.measure.clone(), points: vec![None; designs.len()] });
                    all.len() - 1
                });
                all[at].points[number] = Some(Point { objective: Some(objective.clone()), ..Point::new(figure) });
            }
        }
        // Another design may have the same downtime without an objective for it.
        for series in all.iter_mut().filter(|series| series.measure.is_annual()) {
            let plain = Self::of_downtime(designs, series.measure.clone());
            let name = series.name().cloned();
            for ((point, plain), design) in series.points.iter_mut().zip(plain.points).zip(designs) {
                let imposed = design.standing.baseline_objectives.iter().find(|one| Some(&one.name) == name.as_ref());
                let by_baseline = imposed.map(|objective| objective.verdict);
                *point = point.take().or(plain.map(|plain| Point { by_baseline, ..plain }));
            }
        }
        all
    }

    /// The shares of windows and of years that miss an agreement. The years are only those of the one that is missed most.
    fn unjudged_misses(designs: &[&Scorecard], judged: &[Self]) -> Vec<Self> {
        let mut all: Vec<Self> = Vec::new();
        for (number, design) in designs.iter().enumerate() {
            for figure in design.contracts.iter().flat_map(Contract::figures) {
                let measure = &figure.id.measure;
                let at = all.iter().position(|series| series.measure == *measure).unwrap_or(all.len());
                if at == all.len() {
                    all.push(Self { measure: measure.clone(), points: vec![None; designs.len()] });
                }
                all[at].points[number] = Some(Point::new(figure.clone()));
            }
        }
        let years = designs.iter().flat_map(|design| &design.contracts).flat_map(|contract| &contract.years_with_miss);
        let most = years.max_by(|a, b| a.value.total_cmp(&b.value)).map(|figure| &figure.id.measure);
        all.retain(|series| !series.measure.counts_years() || most == Some(&series.measure));
        all.retain(|series| judged.iter().all(|other| other.measure != series.measure));
        all
    }

    /// Leaves out any service and full service where they only repeat a feature.
    fn unjudged_downtime(designs: &[&Scorecard], only: Option<&str>, judged: &[Self]) -> Vec<Self> {
        let figures = designs.iter().flat_map(|design| &design.downtime);
        let features =
            figures.map(|figure| (figure.id.measure.level == ServedAt::Full, figure.id.measure.row_feature()));
        let measures = features.collect_tree::<BTreeSet<_>>().into_iter().map(|(_, feature)| Measure {
            only: only.map(Into::into),
            ..Measure::of_row(Metric::Unavailability, feature)
        });
        let unjudged = measures.filter(|measure| judged.iter().all(|series| series.measure != *measure));
        let all: Vec<Self> =
            unjudged.map(|measure| Self::of_downtime(designs, measure)).filter(|series| !series.is_empty()).collect();
        let features = || {
            judged.iter().chain(&all).filter(|series| series.measure.is_annual() && series.measure.feature.is_some())
        };
        let is_repeated =
            |series: &&Self| series.measure.feature.is_none() && features().any(|other| series.resembles(other));
        all.iter().filter(|series| !is_repeated(series)).cloned().collect()
    }

    fn of_downtime(designs: &[&Scorecard], measure: Measure) -> Self {
        // Full service has a figure of its own only where it differs from any service.
        let any_service = Measure { level: ServedAt::Limited, ..measure.clone() };
        let point = |design: &&Scorecard| {
            let covered = design.downtime.iter().filter(|figure| {
                [&measure, &any_service].iter().any(|wanted| wanted.covers(&figure.id.measure, figure.id.of.as_deref()))
            });
            let order = |figure: &Figure| (figure.value, figure.extent()[2]);
            let mut figure =
                covered.reduce(|worst, next| if order(next) > order(worst) { next } else { worst })?.clone();
            figure.id.measure = measure.clone();
            Some(Point::new(figure))
        };
        Self { points: designs.iter().map(point).collect(), measure }
    }

    /// A candidate that a search rejects early has only mean-time figures. They join the quantiles of the others, and
    /// views mark them: see `is_rough`.
    fn admits(&self, measure: &Measure) -> bool {
        let has_mean_times = [measure.statistic, self.measure.statistic].contains(&Statistic::MeanTimes);
        self.measure == *measure
            || has_mean_times && self.measure == Measure { statistic: self.measure.statistic, ..measure.clone() }
    }

    /// Whether a point comes from mean times, while others come from random trials.
    pub fn is_rough(&self, point: &Point) -> bool {
        let has_mean_times = |point: &Point| point.figure.id.measure.statistic == Statistic::MeanTimes;
        has_mean_times(point) && !self.known().all(has_mean_times)
    }

    /// Whether some figure is that of a failure at its worst time, such as just before a backup.
    pub fn has_worst_start(&self) -> bool {
        self.known().any(|point| FailureName(&point.figure.id.when).is_variation())
    }

    pub fn known(&self) -> impl Iterator<Item = &Point> + Clone {
        self.points.iter().flatten()
    }

    /// Whether it must be shown as an availability, since its values are no shares of the time.
    pub fn is_weighted(&self) -> bool {
        self.known().any(|point| point.figure.id.is_weighted)
    }

    pub fn is_empty(&self) -> bool {
        self.known().next().is_none()
    }

    /// The objective that judges it, as the first design states it.
    pub fn objective(&self) -> Option<&Verdict> {
        self.known().find_map(|point| point.objective.as_ref())
    }

    fn name(&self) -> Option<&String> {
        self.objective().map(|objective| &objective.name)
    }

    /// Whether `name` is its objective, its feature, or the only user group or service that it covers.
    pub fn is_named(&self, name: &str) -> bool {
        [self.name(), self.measure.feature.as_ref(), self.measure.only.as_ref()]
            .into_iter()
            .flatten()
            .any(|known| known == name)
    }

    /// Whether its values are within 1 % of the other's in every design.
    pub fn resembles(&self, other: &Self) -> bool {
        let value = |point: &Option<Point>| point.as_ref().map_or(0.0, |point| point.figure.value);
        self.points
            .iter()
            .zip(&other.points)
            .all(|(point, other)| (value(point) - value(other)).abs() <= 0.01 * value(point))
    }

    /// How a design compares with the baseline. `matters` is the least difference, in seconds.
    pub fn change(&self, design: usize, matters: f64) -> Judged {
        let Some(Some(baseline)) = self.points.first() else { return Judged::Same };
        let Some(Some(point)) = self.points.get(design) else { return Judged::Same };
        if !point.differs_from(baseline) {
            return Judged::Same;
        }
        let before = baseline.figure.value;
        let after = point.figure.value;
        let difference = match self.measure.metric {
            Metric::Utilization => Difference::Utilization { before, after },
            _ if self.measure.is_frequency() || self.measure.counts_misses() => Difference::Frequency(after - before),
            _ => Difference::Seconds(self.measure.seconds(after - before)),
        };
        difference.judge(matters)
    }

    /// The higher of a design's value and the baseline's, over the lower.
    pub fn ratio(&self, design: usize) -> f64 {
        let [before, after] =
            [0, design].map(|at| self.points[at].as_ref().map_or(0.0, |point| point.figure.value_or_bound()));
        if after == before { 1.0 } else { after.max(before) / after.min(before) }
    }

    /// Whether its verdict differs between designs, whether it ever fails to pass, and whether its value differs.
    pub fn relevance(&self) -> [bool; 3] {
        let fails = self.known().any(|point| point.verdict().is_some_and(|held| held != Held::Met));
        let least = self.known().map(|point| point.figure.value).fold(f64::INFINITY, f64::min);
        [
            fails && self.known().any(|point| point.verdict() == Some(Held::Met)),
            fails,
            self.known().any(|point| is_visible(point.figure.value, least)),
        ]
    }

    /// At most `most` series, the most relevant first; at least one if there are any.
    pub fn most_relevant(mut all: Vec<Self>, most: usize) -> Vec<Self> {
        all.shared_sort_by_key(|series| std::cmp::Reverse(series.relevance()));
        all.truncate(all.iter().filter(|series| series.relevance().contains(&true)).count().clamp(1, most));
        all
    }
}

fn is_visible(one: f64, other: f64) -> bool {
    one.max(other) > (1.0 + VISIBLE) * one.min(other)
}

fn row(design: &Scorecard, metric: Metric) -> Option<&Row> {
    match metric {
        Metric::TimeToRecover => design.recovery.as_ref(),
        Metric::DataLost => design.data_loss.as_ref(),
        Metric::DisasterDataLoss => design.disaster_data_loss.as_ref(),
        _ => design.peak_offered(),
    }
}
