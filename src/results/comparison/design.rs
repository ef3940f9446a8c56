//! The comparable figures of one design, its differences from the baseline, and their causes.

use super::change::{Change, Compared, Threshold, scale};
use super::rule::{Judged, least_difference};
use super::series::Series;
use crate::annual::data_risk::estimate_text;
use crate::failure::failure_name::FailureName;
use crate::failure::label::occasion;
use crate::failure::overload::FULL;
use crate::figure::amount::{percent, time};
use crate::findings::until_repaired;
use crate::objective::contract::{Contract, how_many, share_text};
use crate::{FULL_SERVICE, Held, Kind, Loss, LostData, Metric, PLANNED, Report, Row, Scope, Scorecard};
use hadr_core::ordering::{CollectTree, SharedSort};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// The summary of one design in a comparison.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    /// The name by which compared rows and figures refer to the design.
    pub title: String,
    /// Conclusion: one sentence on the largest difference from the baseline and its cause. Empty for the baseline.
    #[doc(alias = "conclusion")]
    pub says: String,
    /// The number of missed objectives, among those that all designs have.
    pub missed: usize,
    /// The (path, value) pairs that define this design in a sweep or sensitivity study. For the baseline of a
    /// sensitivity study, the original value of every input.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub settings: Vec<(String, String)>,
    /// Single points of failure: components whose failure alone keeps users down until the repair.
    #[serde(default)]
    pub single_points: Vec<String>,
    /// The headline figures; none in results saved by 0.2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scorecard: Option<Scorecard>,
}

/// (user group or service, feature, metric).
pub(super) type Subject<'a> = (&'a str, Option<&'a str>, Metric);

/// The comparable rows of one design.
pub(super) struct DesignRows<'a> {
    pub title: &'a str,
    pub report: &'a Report,
    /// Keyed by failed component; none for the annual estimate. The key omits the component's role: `sql/1` may be a
    /// primary in one design and a single instance in another.
    pub rows: BTreeMap<(Option<&'a str>, Subject<'a>), Row>,
    /// The annual downtime, also that without any service of a user group with features.
    annual: BTreeMap<(&'a str, Option<&'a str>), Row>,
    /// The simulated failures, by failed component.
    failures: BTreeMap<&'a str, &'a Loss>,
    group_sizes: BTreeMap<&'a str, f64>,
    /// How many designs are compared with the baseline.
    rivals: usize,
}

impl<'a> DesignRows<'a> {
    pub fn all(reports: &'a [(String, Report)]) -> Vec<Self> {
        let rows = reports.iter().flat_map(|(_, report)| &report.rows);
        let degraded = rows.filter(|row| row.scope() == Scope::Year && row.feature.as_deref() == Some(FULL_SERVICE));
        let degraded = degraded.map(|row| &*row.of).collect_tree();
        let mut all: Vec<Self> =
            reports.iter().map(|(title, report)| Self::new(title, report, &degraded, reports.len() - 1)).collect();
        if reports.iter().any(|(_, report)| !report.repeated.equal_sites.is_empty()) {
            let distinct: BTreeSet<&str> = all.iter().flat_map(Self::distinct_subjects).collect_tree();
            for design in &mut all {
                design.keep_subjects(&distinct);
            }
        }
        all
    }

    /// The user groups and services for which no equal site stands, or that some failure hits harder than that one.
    fn distinct_subjects(&self) -> BTreeSet<&'a str> {
        let counterparts = self.report.repeated.annual_counterparts();
        let mut distinct = BTreeSet::new();
        for (&(when, (of, feature, metric)), row) in &self.rows {
            let first = counterparts.first(of);
            let rows: &BTreeMap<(Option<&str>, Subject), Row> = &self.rows;
            if first == of
                || rows.get(&(when, (&*first, feature, metric))).is_none_or(|counterpart| row.value > counterpart.value)
            {
                distinct.insert(of);
            }
        }
        distinct
    }

    /// Compares just these. One that is distinct only in another design has the annual figures of its first site.
    fn keep_subjects(&mut self, subjects: &BTreeSet<&'a str>) {
        self.rows.retain(|(_, (of, _, _)), _| subjects.contains(of));
        let counterparts = self.report.repeated.annual_counterparts();
        for &of in subjects.iter().filter(|of| counterparts.is_follower(of)) {
            let first = counterparts.first(of);
            let annual = self.annual.iter().filter(|((group, _), _)| *group == first);
            let annual: Vec<_> = annual.map(|(&key, row)| (key, Row { of: of.into(), ..row.clone() })).collect();
            for ((first, feature), row) in annual {
                if self.rows.contains_key(&(None, (first, feature, row.metric))) {
                    self.rows.insert((None, (of, feature, row.metric)), row.clone());
                }
                self.annual.insert((of, feature), row);
            }
        }
    }

    /// `degraded` are the user groups that have degraded service in some design.
    fn new(title: &'a str, report: &'a Report, degraded: &BTreeSet<&str>, rivals: usize) -> Self {
        let of = |metric| report.rows.iter().filter(move |row| row.metric == metric);
        let group_sizes = of(Metric::Count).map(|row| (&*row.of, row.value)).collect_tree();
        let is_reported = report.tells();
        let is_kept = report.standard_rows();
        let failures: BTreeMap<&str, &Loss> = report
            .losses
            .iter()
            .filter(|failure| failure.is_standard())
            .map(|failure| (without_role(failure), failure))
            .collect_tree();
        let names: BTreeMap<&str, &str> =
            failures.iter().map(|(component, failure)| (&*failure.name, *component)).collect_tree();
        let mut annual = BTreeMap::new();
        for row in of(Metric::Unavailability).filter(|row| row.because.is_none()) {
            annual.insert((&*row.of, row.feature.as_deref()), row.brief());
            // A design without degraded service has no row for it.
            if row.feature.is_none() && degraded.contains(&*row.of) {
                let full = || Row { feature: Some(FULL_SERVICE.into()), ..row.brief() };
                annual.entry((&*row.of, Some(FULL_SERVICE))).or_insert_with(full);
            }
        }
        let reported = annual.iter().filter(|(_, row)| is_reported(row));
        let mut rows: BTreeMap<_, _> =
            reported.map(|(&(of, feature), row)| ((None, (of, feature, row.metric)), row.clone())).collect_tree();
        let mut add = |row: &'a Row, feature: Option<&'a str>, value: f64, unit: &str| {
            let Some(&component) = names.get(&*row.when) else { return };
            if row.because.is_some() || !is_kept(row) {
                return;
            }
            let compared =
                Row { feature: feature.map(str::to_owned), value, unit: unit.into(), drawn: None, ..row.brief() };
            rows.insert((Some(component), (&*row.of, feature, row.metric)), compared);
        };
        for row in &report.rows {
            match row.metric {
                Metric::TimeToRecover if is_reported(row) => add(row, row.feature.as_deref(), row.value, &row.unit),
                Metric::TimeLimited if is_reported(row) => add(row, Some(FULL_SERVICE), row.value, &row.unit),
                Metric::DataLost => add(row, None, row.value, &row.unit),
                _ => {}
            }
        }
        for (utilization, row) in report.utilizations() {
            add(row, None, utilization, "1");
        }
        Self { title, report, rows, annual, failures, group_sizes, rivals }
    }

    pub fn threshold(&self, matters: f64) -> Threshold {
        Threshold { matters, tests: self.rivals * self.annual.len() }
    }

    /// Each annual figure is tested against the baseline's, while the batches of both are at hand.
    fn scorecard(&self, first: &Self) -> Scorecard {
        let mut scorecard = Scorecard::of(self.report).titled(self.title);
        for figure in &mut scorecard.downtime {
            let key = (figure.id.of.as_deref().unwrap_or_default(), figure.id.measure.row_feature());
            let pair = first.annual.get(&key).zip(self.annual.get(&key));
            figure.differs = pair.map(|(before, row)| self.threshold(0.0).is_significant(before, row));
        }
        scorecard.downtime_rows = self.downtime_rows(&scorecard);
        scorecard
    }

    fn downtime_rows(&self, scorecard: &Scorecard) -> Vec<Row> {
        /// A total and its two largest causes. Cut sets are ranked, and follow their total.
        const ROWS: usize = 3;
        let mut rows: Vec<Row> = Vec::new();
        for point in Series::downtime(&[scorecard], None).iter().flat_map(Series::known) {
            let id = &point.figure.id;
            if rows.iter().any(|row| id.has_subject_of(row)) {
                continue;
            }
            let of_subject = self.report.rows.iter().filter(|row| {
                row.metric == Metric::Unavailability
                    && id.has_subject_of(row)
                    && row.because.as_deref() != Some(PLANNED)
            });
            rows.extend(of_subject.take(ROWS).map(|row| Row { each: Vec::new(), ..row.clone() }));
        }
        rows
    }

    pub fn summary(&self, says: String, designs: &[DesignRows]) -> Summary {
        // Count only the objectives that all designs have.
        let in_all = |name: &str| {
            designs.iter().all(|design| design.report.objectives.iter().any(|objective| objective.name == name))
        };
        let missed = self
            .report
            .objectives
            .iter()
            .filter(|objective| objective.verdict == Held::Missed && in_all(&objective.name))
            .count();
        Summary {
            title: self.title.to_owned(),
            says,
            missed,
            single_points: self.single_points(designs),
            settings: Vec::new(),
            scorecard: Some(self.scorecard(&designs[0])),
        }
    }

    /// The components whose failure keeps users down. An instance stands for those that share its row. A site that is
    /// distinct in only some of the `designs` has its failures named there.
    fn single_points(&self, designs: &[DesignRows]) -> Vec<String> {
        let Some(topology) = &self.report.topology else { return self.awaited_repairs() };
        let counterparts = self.report.repeated.counterparts();
        let mut names = BTreeSet::new();
        for point in topology.single_points.iter().filter(|point| point.is_outage()) {
            if point.instances.is_empty() {
                let sources = if counterparts.is_follower(&point.of) { designs } else { std::slice::from_ref(self) };
                let failures =
                    sources.iter().flat_map(|design| &design.report.losses).filter(|failure| point.concerns(failure));
                names.extend(failures.map(|failure| FailureName(without_role(failure)).usual()));
            }
            names.extend(point.instances.iter().map(String::as_str));
        }
        names.into_iter().map(Into::into).collect()
    }

    /// What a report without a topology tells of its single points of failure.
    fn awaited_repairs(&self) -> Vec<String> {
        let awaited: BTreeSet<&str> = until_repaired(self.report).map(|(_, out)| &*out.when).collect_tree();
        let single = self.failures.iter().filter(|(_, failure)| {
            !matches!(failure.kind, Kind::Incident | Kind::Disaster) && awaited.contains(&*failure.name)
        });
        let components: BTreeSet<&str> = single.map(|(component, _)| FailureName(component).usual()).collect_tree();
        components.into_iter().map(Into::into).collect()
    }

    /// The annual row of `subject` if `is_annual`, and otherwise its row after the worst failure.
    pub fn worst(&self, subject: &Subject, is_annual: bool) -> Option<Row> {
        // Each design has its own busiest pool, and its own service that loses most data.
        let is_same_subject = |candidate: &Subject| {
            candidate == subject
                || candidate.2 == subject.2 && matches!(candidate.2, Metric::PeakLoad | Metric::DataLost)
        };
        let matching = self.rows.iter().filter(|((when, of), _)| is_same_subject(of) && when.is_none() == is_annual);
        let rows = matching.map(|(_, row)| row.clone());
        let shared = if is_annual { Vec::new() } else { self.rows_of_first_site(subject) };
        rows.chain(shared).reduce(|worst, next| if next.value > worst.value { next } else { worst })
    }

    /// The failures of the first of some equal sites, as they would affect `subject` in another of them.
    fn rows_of_first_site(&self, &(of, feature, metric): &Subject) -> Vec<Row> {
        let repeated = &self.report.repeated;
        let first = repeated.counterparts().first(of);
        if first == of {
            return Vec::new();
        }
        let rows =
            self.rows.iter().filter(|((_, subject), _)| *subject == (&*first, feature, metric)).map(|(_, row)| row);
        rows.filter(|row| repeated.failure_count(&row.when) > 1)
            .map(|row| Row { of: of.into(), ..row.clone() })
            .collect()
    }

    /// All visible differences from the baseline `first`. They are ordered by importance, metric and size.
    pub fn changes(&self, first: &Self, matters: f64) -> Vec<Compared> {
        let threshold = self.threshold(matters);
        let mut changes: Vec<(f64, Compared)> = Vec::new();
        let keys: BTreeSet<&_> = first.rows.keys().chain(self.rows.keys()).collect_tree();
        for key @ (when, subject) in keys {
            let before = first.rows.get(key);
            let now = self.rows.get(key);
            let Some(either) = now.or(before) else { continue };
            // Skip user groups and failures that only one of the two designs has.
            let failure = when.and_then(|component| self.failures.get(component));
            let is_in_both = match when {
                Some(component) => failure.is_some() && first.failures.contains_key(component),
                None => before.and(now).is_some(),
            };
            if !is_in_both {
                continue;
            }
            // A pool that only one design has counts only if it is overloaded: it was not idle in the other.
            if subject.2 == Metric::PeakLoad && before.and(now).is_none() && either.value <= FULL {
                continue;
            }
            let name = failure.map_or(Scope::Year.as_str(), |failure| &*failure.name);
            let row = now.cloned().unwrap_or_else(|| zero_row(either, name));
            let before = before.cloned().unwrap_or_else(|| zero_row(either, name));
            let change = Change::new(&before, &row, threshold);
            let difference = seconds(&row) - seconds(&before);
            let is_visible = rounded(&row) != rounded(&before);
            if (is_visible || change.is != Judged::Same) && threshold.is_significant(&before, &row) {
                let weight = difference.abs() * self.group_sizes.get(subject.0).unwrap_or(&1.0);
                changes.push((weight, Compared { design: self.title.into(), row, change: Some(change) }));
            }
        }
        let order = |(weight, compared): &(f64, Compared)| {
            let metrics = [Metric::Unavailability, Metric::TimeToRecover, Metric::TimeLimited, Metric::DataLost];
            let rank = metrics.iter().position(|metric| *metric == compared.row.metric).unwrap_or(metrics.len());
            // A feature says more than the degraded service that it is part of.
            let is_degraded = compared.row.feature.as_deref() == Some(FULL_SERVICE);
            (compared.importance(), rank, is_degraded, -weight)
        };
        changes.shared_sort_by(|a, b| order(a).partial_cmp(&order(b)).unwrap_or(Ordering::Equal));
        changes.into_iter().map(|(_, change)| change).collect()
    }

    /// The greatest data loss of any site's destruction, if both designs hold data.
    pub fn disaster_change(&self, first: &Self, matters: f64) -> Option<Compared> {
        let threshold = self.threshold(matters);
        let (before, mut row) = first.report.worst_disaster_row().zip(self.report.worst_disaster_row())?;
        // A `Change` has no cause, so that of the row explains whichever of the two losses is infinite.
        if row.value.is_finite() {
            row.because.clone_from(&before.because);
        }
        Some(Compared { design: self.title.into(), change: Some(Change::new(&before, &row, threshold)), row })
    }

    /// Describes a change in the risk of data loss or of a missed agreement, or else the largest of `changes` and its cause.
    pub fn sentence(&self, first: &Self, changes: &[Compared], matters: f64) -> String {
        if let Some(statement) = self.risk_change(first).or_else(|| self.contract_change(first)) {
            return statement;
        }
        let Some(largest) = changes.first() else { return "no significant difference".into() };
        let cause = match largest.row.metric {
            Metric::Unavailability => self.explain_downtime(first, largest, changes),
            _ => format!(" {}", occasion(self.report, &largest.row.when)),
        };
        let is_weighted = [first, self].iter().any(|design| design.report.is_weighted(&largest.row.of));
        let text = largest.statement(is_weighted) + &cause;
        match (largest.judged(), largest.row.metric) {
            (Judged::Same, Metric::PeakLoad) => {
                format!("no change of {}; largest: {text}", least_difference(matters, true))
            }
            (Judged::Same, _) => format!("no change of {} or more; largest: {text}", least_difference(matters, false)),
            _ => text,
        }
    }

    /// `total loss once in 80 years → once in 2,000 years (orders)`, if some risk differs significantly.
    fn risk_change(&self, first: &Self) -> Option<String> {
        let cards = [first, self]
            .map(|design| Scorecard { data_risks: design.report.data_risks.clone(), ..Scorecard::default() });
        LostData::ALL.into_iter().find_map(|lost| {
            let series =
                Series::data_risk(&cards.each_ref(), lost).filter(|series| series.change(1, 0.0) != Judged::Same)?;
            let [Some(before), Some(now)] = &series.points[..] else { return None };
            let service = now.figure.id.of.as_deref()?;
            let [before, now] = [before, now].map(|point| estimate_text(point.figure.value, point.figure.interval));
            Some(format!("{} {before} → {now} ({service})", lost.name()))
        })
    }

    /// `sla is missed in 17% → 8.6% of months`, for the first agreement whose intervals do not overlap.
    fn contract_change(&self, first: &Self) -> Option<String> {
        for Contract { objective, missed, .. } in &self.report.contracts {
            let mut others = first.report.contracts.iter().map(|other| &other.missed);
            let Some(before) = others.find(|other| other.id.measure == missed.id.measure) else { continue };
            let [[_, floor, ceiling], [_, low, high]] = [before.extent(), missed.extent()];
            if low > ceiling || high < floor {
                return Some(format!(
                    "{objective} is missed in {} → {}",
                    share_text(before.value, before.interval),
                    how_many(missed)
                ));
            }
        }
        None
    }

    /// Explains a difference in annual downtime: by the cut set that changes most, or else by a failure whose impact
    /// changes in the same direction.
    fn explain_downtime(&self, first: &Self, largest: &Compared, changes: &[Compared]) -> String {
        let has_risen = |compared: &Compared| compared.change.is_some_and(|change| compared.row.value > change.before);
        let causes = |report: &'a Report| {
            let of_group =
                report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.of == largest.row.of);
            // Without degraded service, the rows for any service stand for those of full service.
            let has_rows = of_group.clone().any(|row| row.feature == largest.row.feature);
            let feature = if has_rows { largest.row.feature.as_deref() } else { None };
            let downtime = of_group.filter(|row| row.feature.as_deref() == feature);
            downtime.filter_map(|row| Some((row.because.as_deref()?, row))).collect_tree::<BTreeMap<_, _>>()
        };
        let before = causes(first.report);
        let now = causes(self.report);
        let sign = if has_risen(largest) { 1.0 } else { -1.0 };
        let downtime = |rows: &BTreeMap<&str, &Row>, cause: &str| rows.get(cause).map_or(0.0, |row| row.value);
        let contribution = |cause: &str| sign * (downtime(&now, cause) - downtime(&before, cause));
        let cause = before.keys().chain(now.keys()).max_by(|a, b| contribution(a).total_cmp(&contribution(b)));
        // A site for which another stands has no causes to compare.
        let has_causes = [first, self]
            .iter()
            .all(|design| !design.report.repeated.annual_counterparts().is_follower(&largest.row.of));
        if let Some(cause) = cause.filter(|cause| has_causes && contribution(cause) > 0.0) {
            let label = match now.get(cause) {
                Some(row) => self.report.cause_label(row),
                None => first.report.cause_label(before[cause]),
            };
            return format!(", due to {label}");
        }
        let same = |compared: &&Compared| {
            compared.row.scope() != Scope::Year
                && (&compared.row.of, &compared.row.feature) == (&largest.row.of, &largest.row.feature)
        };
        let failure = changes.iter().filter(same).find(|compared| has_risen(compared) == has_risen(largest));
        let example = failure.map(|failure| {
            let [now, before] = failure.describe();
            format!("; {before} → {now} {}", occasion(self.report, &failure.row.when))
        });
        example.unwrap_or_default()
    }
}

/// The name of a failure without the component's role: `sql/1` for `leader sql/1`. It keeps the failure mode and
/// the variation, so it still tells the failures of one component apart.
fn without_role(failure: &Loss) -> &str {
    if matches!(failure.kind, Kind::Incident | Kind::Disaster) {
        return &failure.name;
    }
    let role = failure.kind.to_string();
    failure.name.strip_prefix(&role).map_or(&failure.name, str::trim_start)
}

/// A row like `like` with the value 0, for a failure without impact.
pub(super) fn zero_row(like: &Row, when: &str) -> Row {
    Row { when: when.into(), value: 0.0, interval: None, inputs: None, each: Vec::new(), ..like.clone() }
}

/// The value with two significant digits. A difference that this hides is listed only if it is better or worse.
fn rounded(row: &Row) -> String {
    if row.metric == Metric::PeakLoad { percent(row.value) } else { time(seconds(row)) }
}

fn seconds(row: &Row) -> f64 {
    row.value * scale(row.metric)
}
