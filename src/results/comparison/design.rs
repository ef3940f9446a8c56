//! Collects the figures of one design that can be compared, finds how they differ from those of the *baseline*, and
//! explains the largest difference in a sentence.
//!
//! A [`RowKey`] identifies the same figure in all designs. A design with equal sites reports only the first of them,
//! which stands for the others. Another design may tell those sites apart, so the figures of the first site are then
//! copied to them. A user group or a service in one of the other sites is a *follower*, and its *counterpart* is the
//! same group or service in the first site.
//!
//! The parameter `matters` is the smallest difference that counts as better or worse, in seconds.

use super::change::{Change, Compared, Threshold, scale};
use super::rule::{Judged, least_difference};
use super::series::Series;
use crate::annual::data_risk::estimate_text;
use crate::failure::label::occasion;
use crate::failure::overload::OVERLOAD_THRESHOLD;
use crate::figure::amount::{percent, time};
use crate::findings::until_repaired;
use crate::objective::contract::{Contract, share_of_periods_text, share_text};
use crate::{FULL_SERVICE, Held, Kind, Loss, LostData, Metric, PLANNED, Report, Row, Scope, Scorecard};
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// The summary of one design in a comparison.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    /// The name by which compared rows and figures refer to the design.
    pub title: String,
    /// One sentence on the largest difference from the baseline and its cause. It is empty for the baseline.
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
    /// The headline figures, or `None` in results saved by 0.2.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scorecard: Option<Scorecard>,
}

/// What a compared row measures.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Subject<'a> {
    /// The name of the user group or the service.
    pub of: &'a str,
    pub feature: Option<&'a str>,
    pub metric: Metric,
}

/// Identifies the same row in all designs.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct RowKey<'a> {
    /// The failed component, or `None` for the annual estimate. The name omits the component's role, since `sql/1` may
    /// be a primary in one design and a single instance in another.
    pub component: Option<&'a str>,
    pub subject: Subject<'a>,
}

impl<'a> RowKey<'a> {
    /// Returns the key of the annual downtime of a user group or of one of its features.
    fn annual(of: &'a str, feature: Option<&'a str>) -> Self {
        Self { component: None, subject: Subject { of, feature, metric: Metric::Unavailability } }
    }
}

/// The comparable rows of one design.
pub(super) struct DesignRows<'a> {
    pub title: &'a str,
    pub report: &'a Report,
    pub rows: BTreeMap<RowKey<'a>, Row>,
    /// All totals of annual downtime. Unlike [`Self::rows`], it also has the time without any service for a user group
    /// with features.
    annual: BTreeMap<RowKey<'a>, Row>,
    /// The simulated failures, by failed component.
    failures: BTreeMap<&'a str, &'a Loss>,
    /// The number of users in each user group.
    group_sizes: BTreeMap<&'a str, f64>,
    /// The number of designs that are compared with the baseline.
    rival_count: usize,
}

impl<'a> DesignRows<'a> {
    /// Returns the comparable rows of each design, given its title and its report.
    pub fn all(reports: &'a [(String, Report)]) -> Vec<Self> {
        let mut degraded_groups = BTreeSet::new();
        for row in reports.iter().flat_map(|(_, report)| &report.rows) {
            if row.scope() == Scope::Year && row.feature.as_deref() == Some(FULL_SERVICE) {
                degraded_groups.insert(row.of.as_str());
            }
        }
        let mut designs = Vec::new();
        for (title, report) in reports {
            designs.push(Self::new(title, report, &degraded_groups, reports.len() - 1));
        }
        if reports.iter().any(|(_, report)| !report.repeated.equal_sites.is_empty()) {
            let distinct: BTreeSet<&str> = designs.iter().flat_map(Self::distinct_subjects).collect();
            for design in &mut designs {
                design.keep_subjects(&distinct);
            }
        }
        designs
    }

    /// Collects the rows of one design. `degraded_groups` are the user groups that have degraded service in any design.
    fn new(title: &'a str, report: &'a Report, degraded_groups: &BTreeSet<&str>, rival_count: usize) -> Self {
        let sizes = report.rows.iter().filter(|row| row.metric == Metric::Count);
        let group_sizes = sizes.map(|row| (&*row.of, row.value)).collect();
        let standard_failures = report.losses.iter().filter(|failure| failure.is_standard());
        let failures = standard_failures.map(|failure| (without_role(failure), failure)).collect();
        let annual = annual_rows(report, degraded_groups);

        let mut rows = failure_rows(report, &failures);
        let is_reported = report.tells();
        for (key, row) in &annual {
            if is_reported(row) {
                rows.insert(*key, row.clone());
            }
        }
        Self { title, report, rows, annual, failures, group_sizes, rival_count }
    }

    /// Returns the user groups and services that need rows of their own. One in an equal site needs none if no failure
    /// affects it more than its counterpart in the first site.
    fn distinct_subjects(&self) -> BTreeSet<&'a str> {
        let counterparts = self.report.repeated.annual_counterparts();
        let mut distinct = BTreeSet::new();
        for (key, row) in &self.rows {
            let name = key.subject.of;
            let counterpart = counterparts.first(name);
            let counterpart_key = RowKey { subject: Subject { of: &counterpart, ..key.subject }, ..*key };
            let is_own_counterpart = counterpart == name;
            let exceeds_counterpart = self.rows.get(&counterpart_key).is_none_or(|other| row.value > other.value);
            if is_own_counterpart || exceeds_counterpart {
                distinct.insert(name);
            }
        }
        distinct
    }

    /// Keeps only the rows of these user groups and services. If this design has no annual figures for one of them,
    /// because an equal site stands for it, it gets those of its counterpart in that site.
    fn keep_subjects(&mut self, names: &BTreeSet<&'a str>) {
        self.rows.retain(|key, _| names.contains(key.subject.of));
        let counterparts = self.report.repeated.annual_counterparts();
        for &name in names.iter().filter(|name| counterparts.is_follower(name)) {
            let counterpart = counterparts.first(name);
            let source_keys = Vec::from_iter(self.annual.keys().copied().filter(|key| key.subject.of == counterpart));
            for source_key in source_keys {
                let key = RowKey::annual(name, source_key.subject.feature);
                let row = Row { of: name.into(), ..self.annual[&source_key].clone() };
                if self.rows.contains_key(&source_key) {
                    self.rows.insert(key, row.clone());
                }
                self.annual.insert(key, row);
            }
        }
    }

    /// Returns the conditions under which a change counts as better or worse. Each annual figure of each rival is one
    /// test.
    pub fn threshold(&self, matters: f64) -> Threshold {
        Threshold { matters, tests: self.rival_count * self.annual.len() }
    }

    /// Returns the scorecard of this design. Each annual figure is tested against the baseline's here, because the test
    /// needs the batches of trials, which are not saved.
    fn scorecard(&self, baseline: &Self) -> Scorecard {
        let mut scorecard = Scorecard::of(self.report).titled(self.title);
        for figure in &mut scorecard.downtime {
            let key = RowKey::annual(figure.id.of.as_deref().unwrap_or_default(), figure.id.measure.row_feature());
            let pair = baseline.annual.get(&key).zip(self.annual.get(&key));
            figure.differs = pair.map(|(before, row)| self.threshold(0.0).is_significant(before, row));
        }
        scorecard.downtime_rows = self.downtime_rows(&scorecard);
        scorecard
    }

    /// Returns the annual rows of the worst user group of each feature, and those of their largest causes.
    fn downtime_rows(&self, scorecard: &Scorecard) -> Vec<Row> {
        /// The number of rows for a total and its eight largest causes. The rows of cut sets are ranked, and follow
        /// their total.
        const ROWS: usize = 9;
        let mut rows: Vec<Row> = Vec::new();
        for point in Series::downtime(&[scorecard], None).iter().flat_map(Series::present_points) {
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

    /// Returns the summary of this design among all `designs`, with the conclusion `says`.
    pub fn summary(&self, says: String, designs: &[DesignRows]) -> Summary {
        // Count only the objectives that all designs have.
        let is_in_all_designs = |name: &str| {
            designs.iter().all(|design| design.report.objectives.iter().any(|objective| objective.name == name))
        };
        let missed = self
            .report
            .objectives
            .iter()
            .filter(|objective| objective.verdict == Held::Missed && is_in_all_designs(&objective.name))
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

    /// Returns the components whose failure alone keeps users down. An instance stands for all that share its row. If a
    /// site is distinct in only some of the `designs`, the names of its failures come from those.
    fn single_points(&self, designs: &[DesignRows]) -> Vec<String> {
        let Some(topology) = &self.report.topology else { return self.awaited_repairs() };
        let counterparts = self.report.repeated.counterparts();
        let mut names = BTreeSet::new();
        for point in topology.single_points.iter().filter(|point| point.is_outage()) {
            if point.instances.is_empty() {
                let sources = if counterparts.is_follower(&point.of) { designs } else { std::slice::from_ref(self) };
                let failures =
                    sources.iter().flat_map(|design| &design.report.losses).filter(|failure| point.concerns(failure));
                names.extend(failures.map(usual_without_role));
            }
            names.extend(point.instances.iter().map(String::as_str));
        }
        names.into_iter().map(Into::into).collect()
    }

    /// Returns the single points of failure of a report without a topology: the components whose repair users wait for.
    fn awaited_repairs(&self) -> Vec<String> {
        let awaited: BTreeSet<&str> = until_repaired(self.report).map(|outage| &*outage.row.when).collect();
        let mut components = BTreeSet::new();
        for failure in self.failures.values() {
            if !matches!(failure.kind, Kind::Incident | Kind::Disaster) && awaited.contains(&*failure.name) {
                components.insert(usual_without_role(failure));
            }
        }
        components.into_iter().map(Into::into).collect()
    }

    /// Returns the annual row of `subject` if `is_annual`, and otherwise its row in the worst failure.
    pub fn worst(&self, subject: &Subject, is_annual: bool) -> Option<Row> {
        // The busiest pool, and the service that loses most data, can differ between designs, so any name matches for
        // those.
        let matches_any_name = matches!(subject.metric, Metric::PeakLoad | Metric::DataLost);
        let mut candidates = Vec::new();
        for (key, row) in &self.rows {
            let is_match =
                if matches_any_name { key.subject.metric == subject.metric } else { key.subject == *subject };
            let is_annual_row = key.component.is_none();
            if is_match && is_annual_row == is_annual {
                candidates.push(row.clone());
            }
        }
        if !is_annual {
            candidates.extend(self.rows_of_first_site(subject));
        }
        candidates.into_iter().reduce(|worst, next| if next.value > worst.value { next } else { worst })
    }

    /// Returns the rows that `subject` would have in the failures of its own site, if that is one of several equal
    /// sites of which only the first was simulated.
    fn rows_of_first_site(&self, subject: &Subject) -> Vec<Row> {
        let repeated = &self.report.repeated;
        let counterpart = repeated.counterparts().first(subject.of);
        if counterpart == subject.of {
            return Vec::new();
        }
        let counterpart_subject = Subject { of: &counterpart, ..*subject };
        let mut rows = Vec::new();
        for (key, row) in &self.rows {
            if key.subject == counterpart_subject && repeated.failure_count(&row.when) > 1 {
                rows.push(Row { of: subject.of.into(), ..row.clone() });
            }
        }
        rows
    }

    /// Returns all visible differences from the baseline, ordered by importance, metric and size.
    pub fn changes(&self, baseline: &Self, matters: f64) -> Vec<Compared> {
        let keys: BTreeSet<&RowKey> = baseline.rows.keys().chain(self.rows.keys()).collect();
        let mut changes = Vec::from_iter(keys.into_iter().filter_map(|key| self.change_at(key, baseline, matters)));
        changes.sort_by(|a, b| a.sort_key().partial_cmp(&b.sort_key()).unwrap_or(Ordering::Equal));
        changes.into_iter().map(|change| change.compared).collect()
    }

    /// Returns the difference from the baseline in one row, or `None` if the designs cannot be compared in it, or if
    /// the difference is invisible or within noise.
    fn change_at(&self, key: &RowKey<'a>, baseline: &Self, matters: f64) -> Option<WeightedChange> {
        let before = baseline.rows.get(key);
        let now = self.rows.get(key);
        let either = now.or(before)?;
        let is_row_in_both = before.is_some() && now.is_some();
        // Skip user groups and failures that only one of the two designs has.
        let when = if let Some(component) = key.component {
            if !baseline.failures.contains_key(component) {
                return None;
            }
            self.failures.get(component)?.name.as_str()
        } else if is_row_in_both {
            Scope::Year.as_str()
        } else {
            return None;
        };
        // A pool that only one design has must not be compared with a load of 0 in the other, unless it is overloaded.
        if key.subject.metric == Metric::PeakLoad && !is_row_in_both && either.value <= OVERLOAD_THRESHOLD {
            return None;
        }

        let row = now.cloned().unwrap_or_else(|| zero_row(either, when));
        let before = before.cloned().unwrap_or_else(|| zero_row(either, when));
        let threshold = self.threshold(matters);
        let change = Change::new(&before, &row, threshold);
        let is_visible = rounded(&row) != rounded(&before) || change.is != Judged::Same;
        if !is_visible || !threshold.is_significant(&before, &row) {
            return None;
        }
        let difference = seconds(&row) - seconds(&before);
        let weight = difference.abs() * self.group_sizes.get(key.subject.of).unwrap_or(&1.0);
        Some(WeightedChange { weight, compared: Compared { design: self.title.into(), row, change: Some(change) } })
    }

    /// Returns the change in the greatest data loss of any site's destruction, or `None` unless both designs hold data.
    pub fn disaster_change(&self, baseline: &Self, matters: f64) -> Option<Compared> {
        let threshold = self.threshold(matters);
        let (before, mut row) = baseline.report.worst_disaster_row().zip(self.report.worst_disaster_row())?;
        // A `Change` has no field for the cause of the baseline's loss. If only that loss is infinite, the row takes
        // its cause.
        if row.value.is_finite() {
            row.because.clone_from(&before.because);
        }
        Some(Compared { design: self.title.into(), change: Some(Change::new(&before, &row, threshold)), row })
    }

    /// Describes a change in the risk of data loss or of a missed agreement, or else the largest of `changes` and its
    /// cause.
    pub fn sentence(&self, baseline: &Self, changes: &[Compared], matters: f64) -> String {
        if let Some(statement) = self.risk_change(baseline).or_else(|| self.contract_change(baseline)) {
            return statement;
        }
        let Some(largest) = changes.first() else { return "no significant difference".into() };
        let cause = match largest.row.metric {
            Metric::Unavailability => self.explain_downtime(baseline, largest, changes),
            _ => format!(" {}", occasion(self.report, &largest.row.when)),
        };
        let is_weighted = [baseline, self].iter().any(|design| design.report.is_weighted(&largest.row.of));
        let text = largest.statement(is_weighted) + &cause;
        match (largest.judged(), largest.row.metric) {
            (Judged::Same, Metric::PeakLoad) => {
                format!("no change of {}; largest: {text}", least_difference(matters, true))
            }
            (Judged::Same, _) => format!("no change of {} or more; largest: {text}", least_difference(matters, false)),
            _ => text,
        }
    }

    /// Describes the first risk of data loss that differs significantly from the baseline's, as in `total loss once in
    /// 80 years → once in 2,000 years (orders)`.
    fn risk_change(&self, baseline: &Self) -> Option<String> {
        let cards = [baseline, self]
            .map(|design| Scorecard { data_risks: design.report.data_risks.clone(), ..Scorecard::default() });
        // The baseline is design 0 of the series. Any significant difference counts, however small.
        const THIS_DESIGN: usize = 1;
        for lost in LostData::ALL {
            if let Some(series) = Series::data_risk(&cards.each_ref(), lost)
                && series.change(THIS_DESIGN, 0.0) != Judged::Same
                && let [Some(before), Some(now)] = &series.points[..]
                && let Some(service) = &now.figure.id.of
            {
                let before = estimate_text(before.figure.value, before.figure.interval);
                let now = estimate_text(now.figure.value, now.figure.interval);
                return Some(format!("{} {before} → {now} ({service})", lost.name()));
            }
        }
        None
    }

    /// Describes the first agreement whose interval does not overlap the baseline's, as in `sla is missed in 17% → 8.6%
    /// of months`.
    fn contract_change(&self, baseline: &Self) -> Option<String> {
        for Contract { objective, missed, .. } in &self.report.contracts {
            let mut others = baseline.report.contracts.iter().map(|other| &other.missed);
            let Some(before) = others.find(|other| other.id.measure == missed.id.measure) else { continue };
            let [_, low_before, high_before] = before.extent();
            let [_, low, high] = missed.extent();
            if low > high_before || high < low_before {
                return Some(format!(
                    "{objective} is missed in {} → {}",
                    share_text(before.value, before.interval),
                    share_of_periods_text(missed)
                ));
            }
        }
        None
    }

    /// Explains a difference in annual downtime: by the cut set that changes most, or else by a failure whose impact
    /// changes in the same direction.
    fn explain_downtime(&self, baseline: &Self, largest: &Compared, changes: &[Compared]) -> String {
        if let Some(cause) = self.most_changed_cause(baseline, largest) {
            return format!(", due to {cause}");
        }
        for change in changes {
            let has_same_subject = change.row.of == largest.row.of && change.row.feature == largest.row.feature;
            if change.row.scope() != Scope::Year && has_same_subject && has_risen(change) == has_risen(largest) {
                let [now, before] = change.describe();
                return format!("; {before} → {now} {}", occasion(self.report, &change.row.when));
            }
        }
        String::new()
    }

    /// Returns the label of the cut set that contributes most to a change in annual downtime, if any contributes.
    fn most_changed_cause(&self, baseline: &Self, change: &Compared) -> Option<String> {
        // The users of a site that an equal site stands for have no causes of their own to compare.
        let is_follower_in = |design: &Self| design.report.repeated.annual_counterparts().is_follower(&change.row.of);
        if is_follower_in(baseline) || is_follower_in(self) {
            return None;
        }
        let before = rows_by_cause(baseline.report, &change.row);
        let now = rows_by_cause(self.report, &change.row);
        let sign = if has_risen(change) { 1.0 } else { -1.0 };
        let downtime = |rows: &BTreeMap<&str, &Row>, cause: &str| rows.get(cause).map_or(0.0, |row| row.value);
        let contribution = |cause: &str| sign * (downtime(&now, cause) - downtime(&before, cause));
        let largest = before.keys().chain(now.keys()).max_by(|a, b| contribution(a).total_cmp(&contribution(b)));
        let cause = largest.filter(|cause| contribution(cause) > 0.0)?;
        Some(match now.get(cause) {
            Some(row) => self.report.cause_label(row),
            None => baseline.report.cause_label(before[cause]),
        })
    }
}

/// A difference from the baseline, with its size.
struct WeightedChange {
    /// The absolute difference, times the number of users that it affects.
    weight: f64,
    compared: Compared,
}

impl WeightedChange {
    /// Returns a key that sorts changes by importance, then by metric, and then by descending size.
    fn sort_key(&self) -> impl PartialOrd + use<> {
        let row = &self.compared.row;
        let metrics = [Metric::Unavailability, Metric::TimeToRecover, Metric::TimeLimited, Metric::DataLost];
        let metric_rank = metrics.iter().position(|metric| *metric == row.metric).unwrap_or(metrics.len());
        // The change in a feature comes first, since it says more than the degraded service that it is part of.
        let is_degraded = row.feature.as_deref() == Some(FULL_SERVICE);
        (self.compared.importance(), metric_rank, is_degraded, -self.weight)
    }
}

/// Returns the totals of annual downtime in a report. Each of the `degraded_groups` gets a row for full service.
fn annual_rows<'a>(report: &'a Report, degraded_groups: &BTreeSet<&str>) -> BTreeMap<RowKey<'a>, Row> {
    let mut rows = BTreeMap::new();
    for row in report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.because.is_none()) {
        rows.insert(RowKey::annual(&row.of, row.feature.as_deref()), row.brief());
        // A design without degraded service has no row for full service, which then equals any service.
        if row.feature.is_none() && degraded_groups.contains(&*row.of) {
            let key = RowKey::annual(&row.of, Some(FULL_SERVICE));
            rows.entry(key).or_insert_with(|| Row { feature: Some(FULL_SERVICE.into()), ..row.brief() });
        }
    }
    rows
}

/// Returns the recovery times, times degraded, data losses and utilizations in these failures.
fn failure_rows<'a>(report: &'a Report, failures: &BTreeMap<&'a str, &'a Loss>) -> BTreeMap<RowKey<'a>, Row> {
    let is_reported = report.tells();
    let is_standard = report.standard_rows();
    let components_by_failure: BTreeMap<&str, &str> =
        failures.iter().map(|(component, failure)| (&*failure.name, *component)).collect();
    let mut rows = BTreeMap::new();
    let mut add = |row: &'a Row, feature: Option<&'a str>, value: f64, unit: &str| {
        let Some(&component) = components_by_failure.get(&*row.when) else { return };
        if row.because.is_some() || !is_standard(row) {
            return;
        }
        let subject = Subject { of: &row.of, feature, metric: row.metric };
        let compared =
            Row { feature: feature.map(str::to_owned), value, unit: unit.into(), drawn: None, ..row.brief() };
        rows.insert(RowKey { component: Some(component), subject }, compared);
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
        // A utilization is a ratio, whose unit is written as 1.
        add(row, None, utilization, "1");
    }
    rows
}

/// Returns the rows that divide the annual downtime of `total`'s user group and feature among its causes.
fn rows_by_cause<'a>(report: &'a Report, total: &Row) -> BTreeMap<&'a str, &'a Row> {
    let of_group = report.rows.iter().filter(|row| row.metric == Metric::Unavailability && row.of == total.of);
    // Without degraded service, the rows for any service stand for those of full service.
    let has_feature = of_group.clone().any(|row| row.feature == total.feature);
    let feature = if has_feature { total.feature.as_deref() } else { None };
    let of_feature = of_group.filter(|row| row.feature.as_deref() == feature);
    of_feature.filter_map(|row| Some((row.because.as_deref()?, row))).collect()
}

fn has_risen(compared: &Compared) -> bool {
    compared.change.is_some_and(|change| compared.row.value > change.before)
}

/// Returns the name of a failure without the component's role: `sql/1` for `leader sql/1`. It keeps the failure mode
/// and the variation, so it still tells the failures of one component apart.
fn without_role(failure: &Loss) -> &str {
    if has_role(failure) { failure.id.without_role() } else { &failure.name }
}

/// Returns the name like [`without_role`], but also without the variation.
fn usual_without_role(failure: &Loss) -> &str {
    if has_role(failure) { failure.id.subject() } else { failure.usual_name() }
}

/// Whether the name of a failure begins with a role that its component may not have in another design.
fn has_role(failure: &Loss) -> bool {
    failure.kind != Kind::Disaster && failure.id.has_role(failure.kind)
}

/// Returns a copy of `like` with the value 0, for a failure without impact.
pub(super) fn zero_row(like: &Row, when: &str) -> Row {
    Row { when: when.into(), value: 0.0, interval: None, inputs: None, each: Vec::new(), ..like.clone() }
}

/// Formats the value with two significant digits. A difference that this hides is listed only if it is better or worse.
fn rounded(row: &Row) -> String {
    if row.metric == Metric::PeakLoad { percent(row.value) } else { time(seconds(row)) }
}

fn seconds(row: &Row) -> f64 {
    row.value * scale(row.metric)
}
