//! Summarizes the impact of each failure over all user groups.

use super::cohorts::{self, Cohort};
use super::overload::height;
use super::phases::slowest;
use crate::format::terms;
use hadr_core::debug_check;
use hadr_core::numerals::with_unit;
use hadr_core::ordering::{CollectTree, SharedSort};
use hadr_core::phrase::some_of;
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::label::with_site_title;
use hadr_results::failure::occurrence::Occurrence;
use hadr_results::failure::overload::FULL;
use hadr_results::failure::stages::{stages, total, users_down_for};
use hadr_results::figure::amount::{count, lasting, time, time_in};
use hadr_results::findings::until_repaired;
use hadr_results::{Bottleneck, Curve, Loss, Metric, Report, Row, Scope};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Durations and data loss up to this are not reported.
const NEGLIGIBLE_SECONDS: f64 = 0.05;

/// In seconds. Shorter steps in the number of users down are those in which clients retry.
const SHORTEST_STEP: f64 = 60.0;

/// The `reason` of a failure in which nobody is down and no feature is missing.
pub(crate) const DEGRADED: &str = "degraded";

/// The impact of one failure or incident. Values are from its trial with mean times, unless stated otherwise.
#[derive(Clone, Debug)]
pub struct FailureSummary<'a> {
    pub failure: &'a Loss,
    /// Those of the failure, with the title of its site.
    pub label: String,
    pub sentence: String,
    /// The failures that it stands for: itself, and the same one in each equal site.
    pub count: u32,
    /// The peak number of users who are down or degraded, by unit.
    pub affected: BTreeMap<&'a str, f64>,
    /// The stages of a partial recovery, by unit: (users down, seconds). Empty if all recover together.
    pub stages: BTreeMap<&'a str, Vec<(f64, f64)>>,
    /// Who is down for how long, and who is degraded or lacks a feature.
    pub(crate) down: Vec<Cohort<'a>>,
    pub(crate) degraded: Vec<Cohort<'a>>,
    /// In seconds, of the user group that takes longest.
    pub recovery_time: f64,
    /// The longest recovery time in any trial, including the random ones.
    pub worst_recovery_time: f64,
    /// Seconds with degraded service or without a feature.
    pub time_degraded: f64,
    /// Seconds of writes that are lost permanently.
    pub data_loss: f64,
    /// The longest wait in a backlog that the failure adds to, in seconds.
    pub delay: f64,
    /// The highest utilization that the failure raises, and its pool.
    pub utilization: f64,
    pub pool: &'a str,
    /// The longest wait on the critical path of `recovery_time`, or what is missing for good; if nobody is down, what is degraded.
    pub reason: Option<String>,
    /// User-seconds without service.
    pub total_wait: f64,
    /// Whether users are down until the repair or never recover, or all data is lost.
    pub is_severe: bool,
    pub(crate) occurrence: Occurrence,
    /// The unit and the users of each stage after which they recover in several steps.
    shrinking: Vec<(&'a str, f64)>,
}

impl<'a> FailureSummary<'a> {
    /// Whether the failure affects users, loses data, overloads a pool or delays work.
    pub fn has_impact(&self) -> bool {
        !self.affected.is_empty() || self.loses_data() || self.is_overloaded() || self.delays_work()
    }

    pub(crate) fn loses_data(&self) -> bool {
        self.data_loss > NEGLIGIBLE_SECONDS
    }

    /// The services that have `data_loss`. None if the report has figures on the data of only one.
    pub(crate) fn services_losing_most(&self, report: &Report) -> Option<String> {
        const NAMED: usize = 3;
        let losses = || report.rows.iter().filter(|row| row.metric == Metric::DataLost && row.value > 0.0);
        let mut with_data: BTreeSet<&str> = losses().map(|row| row.of.as_str()).collect_tree();
        // A service that loses nothing has no rows.
        for rpo in report.objectives.iter().filter(|objective| objective.metric == Metric::DataLost) {
            with_data.extend(report.service_figures(rpo).iter().map(|figure| figure.service.as_str()));
        }
        let most = losses().filter(|row| row.when == self.failure.name && row.value * FULL >= self.data_loss);
        let names: BTreeSet<&str> = most.map(|row| row.of.as_str()).collect_tree();
        (with_data.len() > 1 && !names.is_empty()).then(|| some_of(names, NAMED))
    }

    pub(crate) fn delays_work(&self) -> bool {
        self.delay > NEGLIGIBLE_SECONDS
    }

    /// `work waits up to 5 min`.
    pub(crate) fn delay_text(&self) -> String {
        if self.delay.is_finite() {
            format!("work waits up to {}", time(self.delay))
        } else {
            "work waits for good".into()
        }
    }

    pub fn is_overloaded(&self) -> bool {
        self.utilization > FULL
    }

    /// Whether this can represent `other` in a table: it has the same kind and phase, and figures that are at least as
    /// high, but at most `factor` times as high.
    pub fn covers(&self, other: &Self, factor: f64) -> bool {
        self.failure.kind == other.failure.kind && self.bounds(other, factor)
    }

    /// `covers`, whatever the kinds of the failures.
    pub(crate) fn bounds(&self, other: &Self, factor: f64) -> bool {
        let figures = |summary: &Self| {
            [summary.recovery_time, summary.time_degraded, summary.data_loss, summary.utilization, summary.delay]
        };
        let bounds =
            |(bound, value): (f64, f64)| value <= bound * FULL && (factor.is_infinite() || bound <= factor * value);
        (self.failure.any_of == 0, self.is_severe) == (other.failure.any_of == 0, other.is_severe)
            && figures(self).into_iter().zip(figures(other)).all(bounds)
            && self.reason == other.reason
            && self.affected.keys().eq(other.affected.keys())
            && self.affected.values().copied().zip(other.affected.values().copied()).all(bounds)
    }

    /// `2,600 users affected, recovery time 5 min`.
    pub fn describe(&self) -> String {
        if self.affected.is_empty() {
            return if self.delays_work() {
                self.delay_text()
            } else if self.is_overloaded() {
                self.overload_text()
            } else {
                format!("no users affected{}", self.condition())
            };
        }
        let endless = self.occurrence.recurring_outage.map(|outage| outage.text());
        let degraded = self.degraded_text();
        let stages = self.stage_texts();
        if stages.is_empty() && self.has_cohorts() {
            let parts = [cohorts::text(&self.down, "down"), degraded];
            return parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        }
        if stages.is_empty() {
            let recovery = match self.recovery_time {
                f64::INFINITY => Some(endless.map_or("no recovery".into(), |text| format!("down {text}"))),
                ..=0.0 => None,
                seconds => Some(format!("recovery time {}", time(seconds))),
            };
            let parts = [Some(format!("{} affected", self.affected_text())), recovery, degraded];
            return parts.into_iter().flatten().collect::<Vec<_>>().join(", ");
        }
        stages.into_iter().chain(degraded).collect::<Vec<_>>().join(", ")
    }

    /// For a failure in which the model takes nobody down, because it lets overloaded servers serve.
    pub(crate) fn overload_text(&self) -> String {
        format!("requests may be slow or fail, since {} is overloaded ({})", self.pool, height(self.utilization))
    }

    /// The affected users in a table, if nobody is down or degraded.
    pub(crate) fn nobody_cell(&self) -> &'static str {
        if self.is_overloaded() { "unknown" } else { "0" }
    }

    /// Whether some duration is not that of all affected users. An outage that recurs has no single duration.
    pub(crate) fn has_cohorts(&self) -> bool {
        self.occurrence.recurring_outage.is_none()
            && !(self.is_everyone(&self.down) && self.is_everyone(&self.degraded))
    }

    /// Whether one duration, if any, holds for all affected users.
    fn is_everyone(&self, cohorts: &[Cohort]) -> bool {
        match cohorts {
            [] => true,
            [only] => only.who() == self.affected_text(),
            _ => false,
        }
    }

    /// Whether the users who are degraded are just those who have been named as down or affected.
    pub(crate) fn are_all_degraded(&self) -> bool {
        self.degraded.is_empty()
            || self.stages.is_empty() && self.is_everyone(&self.down) && self.is_everyone(&self.degraded)
    }

    /// `degraded for 12 h`, with the users of each duration unless it is that of all.
    pub(crate) fn degraded_text(&self) -> Option<String> {
        if self.are_all_degraded() {
            return (self.time_degraded > 0.0).then(|| format!("degraded {}", lasting(self.time_degraded)));
        }
        cohorts::text(&self.degraded, "degraded")
    }

    /// The longest time degraded, for a table: `12 h`, or `12 h (400 users)` unless it is that of all affected users.
    pub(crate) fn degraded_cell(&self) -> String {
        match self.degraded.last() {
            Some(longest) if !self.is_everyone(&self.degraded) => {
                format!("{} ({})", time(self.time_degraded), longest.who())
            }
            _ => time(self.time_degraded),
        }
    }

    /// For each stage of a partial recovery: `1,200 users down for 1 min`, and then `400 of them down for 14 h`.
    pub(crate) fn stage_texts(&self) -> Vec<String> {
        let endless = self.occurrence.recurring_outage.map(|outage| outage.text());
        let mut parts = Vec::new();
        for (unit, stages) in &self.stages {
            for (index, &(users, seconds)) in stages.iter().enumerate() {
                let duration = match &endless {
                    Some(text) if seconds.is_infinite() => text.clone(),
                    _ if seconds.is_infinite() => lasting(seconds),
                    _ => format!("for {}", distinct_time(seconds, stages)),
                };
                let bound = if self.shrinking.contains(&(*unit, users)) { " or more" } else { "" };
                let who = if index == 0 { with_unit(users, unit) } else { format!("{} of them", count(users)) };
                parts.push(format!("{who} down {duration}{bound}"));
            }
        }
        parts
    }

    /// What follows "no impact" if a longer failure has some: ` if it ends within 3 h`.
    pub(crate) fn condition(&self) -> String {
        self.occurrence.harmless_for.map(|seconds| format!(" if it ends within {}", time(seconds))).unwrap_or_default()
    }

    /// The affected users, and how many stay down, for a table cell. It leaves out the unit `users`: `1,200 → 400`.
    pub(crate) fn affected_cell(&self) -> String {
        let has_one_unit = self.affected.len() == 1;
        let suffix = |unit: &str| if has_one_unit && unit == "users" { String::new() } else { format!(" {unit}") };
        let only = if has_one_unit { self.affected.first_key_value() } else { None };
        match (only, self.lasting()) {
            (Some((unit, &all)), None) => count(all) + &suffix(unit),
            (Some((_, &all)), Some((unit, lasting))) => format!("{} → {}{}", count(all), count(lasting), suffix(unit)),
            (None, Some((unit, lasting))) => format!("{} → {}{}", self.affected_text(), count(lasting), suffix(unit)),
            (None, None) => self.affected_text(),
        }
    }

    /// The unit and the number of the users in the last stage of a partial recovery.
    pub(crate) fn lasting(&self) -> Option<(&str, f64)> {
        if self.stages.is_empty() {
            let longest = self.down.last()?;
            let is_part = self.affected.get(longest.unit).is_some_and(|all| count(*all) != count(longest.users));
            return is_part.then_some((longest.unit, longest.users));
        }
        let last = self.stages.iter().filter_map(|(unit, stages)| Some((unit, *stages.last()?)));
        last.max_by(|a, b| a.1.1.total_cmp(&b.1.1)).map(|(unit, (users, _))| (*unit, users))
    }

    /// The affected users as text: `2,600 users`.
    pub fn affected_text(&self) -> String {
        let each = self.affected.iter().map(|(unit, &number)| with_unit(number, unit));
        each.collect::<Vec<_>>().join(" + ")
    }

    /// `rows` and `curves` are those of this failure, and `peak` is the highest utilization that it raises.
    fn new(
        report: &Report,
        failure: &'a Loss,
        rows: &[&'a Row],
        curves: &[Curve],
        peak: Peak<'a>,
        awaits_repair: bool,
        is_estate: bool,
    ) -> Self {
        debug_check!(rows.iter().all(|row| row.when == failure.name));
        let mut recovery_time: f64 = 0.0;
        let mut worst_recovery_time: f64 = 0.0;
        let mut time_degraded: f64 = 0.0;
        let mut data_loss: f64 = 0.0;
        for row in rows {
            match row.metric {
                // Feature outages count as time degraded, not as recovery time.
                Metric::TimeToRecover if row.feature.is_none() => {
                    recovery_time = recovery_time.max(row.value);
                    worst_recovery_time = worst_recovery_time.max(worst_trial(row));
                }
                Metric::TimeLimited | Metric::TimeLacking => time_degraded = time_degraded.max(row.value),
                Metric::DataLost => data_loss = data_loss.max(row.value),
                _ => {}
            }
        }
        let reason = main_reason(with_metric(rows, Metric::Waiting))
            .or_else(|| main_reason(with_metric(rows, Metric::TimeLacking)))
            .or_else(|| main_reason(with_metric(rows, Metric::TimeLimited)));
        let affected = affected_users(rows, is_estate);
        let counts_groups = affected.contains_key(cohorts::GROUPS);
        let mut stages = partial_recovery(&affected, curves);
        let outages = with_metric(rows, Metric::TimeToRecover).filter(|row| row.feature.is_none());
        let mut down = Cohort::all(rows, Metric::Out, outages, counts_groups);
        for cohort in &mut down {
            cohort.allow_for_late_users(curves);
            cohort.allow_for_stages(curves);
        }
        Self {
            failure,
            label: with_site_title(report, failure, &failure.label()),
            sentence: with_site_title(report, failure, &failure.sentence()),
            count: 1,
            occurrence: Occurrence::default(),
            shrinking: split_shrinking_stages(&mut stages, curves),
            stages,
            affected,
            down,
            degraded: Cohort::all(rows, Metric::Degraded, degradations(rows), counts_groups),
            recovery_time,
            worst_recovery_time,
            time_degraded,
            data_loss,
            delay: 0.0,
            utilization: peak.utilization,
            pool: peak.pool,
            reason,
            total_wait: with_metric(rows, Metric::Waiting).map(|row| row.value).sum(),
            is_severe: awaits_repair || recovery_time.is_infinite() || data_loss.is_infinite(),
        }
    }

    /// Greater for a worse failure, by the first figure that differs.
    fn severity(&self) -> [f64; 8] {
        let (_, phase) = FailureName(&self.failure.name).split_phase();
        [
            f64::from(self.failure.is_standard()),
            f64::from(self.data_loss.is_infinite()),
            self.total_wait,
            self.time_degraded,
            // A failure comes before its variation with older copies.
            f64::from(phase.is_empty()),
            self.data_loss,
            self.delay,
            self.utilization,
        ]
    }
}

/// With as many digits as tell it from the other `stages`, which are (users, seconds).
fn distinct_time(seconds: f64, stages: &[(f64, f64)]) -> String {
    let others = || stages.iter().map(|stage| stage.1).filter(|other| *other != seconds);
    let is_distinct = |digits: &i32| others().all(|other| time_in(other, *digits) != time_in(seconds, *digits));
    time_in(seconds, (2..6).find(is_distinct).unwrap_or(2))
}

/// Leaves out what only random trials have shown, since a study for a summary need not run those.
fn with_metric<'a>(rows: &[&'a Row], metric: Metric) -> impl Iterator<Item = &'a Row> {
    rows.iter().copied().filter(move |row| row.metric == metric && row.value > 0.0)
}

/// The highest value of a row, with mean times or in a random trial.
fn worst_trial(row: &Row) -> f64 {
    row.drawn.map_or(row.value, |drawn| drawn.worst.max(row.value))
}

/// The times in which users are degraded, or lack a feature.
fn degradations<'a>(rows: &[&'a Row]) -> impl Iterator<Item = &'a Row> {
    rows.iter()
        .copied()
        .filter(|row| matches!(row.metric, Metric::TimeLimited | Metric::TimeLacking) && row.value > NEGLIGIBLE_SECONDS)
}

/// By unit. Degraded users count as affected, unless their group also has users who are down.
fn affected_users<'a>(rows: &[&'a Row], is_estate: bool) -> BTreeMap<&'a str, f64> {
    let degraded_groups: BTreeSet<&str> = degradations(rows).map(|row| &*row.of).collect_tree();
    let mut by_group: BTreeMap<&str, (&str, f64)> = BTreeMap::new();
    for row in with_metric(rows, Metric::Degraded) {
        if degraded_groups.contains(&*row.of) {
            by_group.insert(&row.of, (&row.unit, row.value));
        }
    }
    for row in with_metric(rows, Metric::Out) {
        by_group.insert(&row.of, (&row.unit, row.value));
    }
    let mut by_unit = BTreeMap::new();
    let counts_groups = is_estate && by_group.len() >= cohorts::MANY_GROUPS;
    for group in by_group.into_values() {
        let (unit, users) = if counts_groups { (cohorts::GROUPS, 1.0) } else { group };
        *by_unit.entry(unit).or_default() += users;
    }
    by_unit
}

/// The stages of each unit. None at all if the affected users of every unit recover together, or if some user groups
/// go down at different times.
fn partial_recovery<'a>(affected: &BTreeMap<&'a str, f64>, curves: &[Curve]) -> BTreeMap<&'a str, Vec<(f64, f64)>> {
    let mut by_unit = BTreeMap::new();
    let mut is_partial = false;
    for (&unit, &users) in affected {
        let of_unit: Vec<&Curve> = curves.iter().filter(|curve| curve.unit == unit).collect();
        let stages = stages(&of_unit);
        if !are_nested(&stages, &of_unit) {
            return BTreeMap::new();
        }
        is_partial |= stages.last().is_some_and(|(last_users, _)| *last_users <= 0.99 * users);
        by_unit.insert(unit, stages);
    }
    if is_partial { by_unit } else { BTreeMap::new() }
}

/// Whether the users of each stage are among those of the one before. Stages count who is down at the same time, so
/// this needs all user groups to be down in the first, and the outages of the groups themselves to end with the stages.
fn are_nested(stages: &[(f64, f64)], curves: &[&Curve]) -> bool {
    let Some(&(first_users, _)) = stages.first() else { return true };
    let down_for = |seconds: f64| curves.iter().map(|curve| users_down_for(curve, seconds)).sum::<f64>();
    if first_users < 0.99 * down_for(0.0) {
        return false;
    }
    for (index, &(users, seconds)) in stages.iter().enumerate().filter(|(_, (_, seconds))| seconds.is_finite()) {
        let next_users = stages.get(index + 1).map_or(0.0, |stage| stage.0);
        let is_too_long = down_for(seconds - SHORTEST_STEP) <= next_users;
        let is_too_short = down_for(seconds + SHORTEST_STEP) > next_users + 0.01 * users;
        if is_too_long || is_too_short {
            return false;
        }
    }
    true
}

/// A stage can stand for several steps, so that only some of its users are down for all of it. This replaces each such
/// stage by its first and its last step, and returns the unit and the users of the first steps.
fn split_shrinking_stages<'a>(
    stages: &mut BTreeMap<&'a str, Vec<(f64, f64)>>,
    curves: &[Curve],
) -> Vec<(&'a str, f64)> {
    let mut shrinking = Vec::new();
    for (&unit, stages) in stages {
        let points = total(&curves.iter().filter(|curve| curve.unit == unit).collect::<Vec<_>>());
        for index in (0..stages.len()).rev() {
            let (users, seconds) = stages[index];
            let next = stages.get(index + 1).map_or(0.0, |stage| stage.0);
            let stretch = longest_stretch_above(&points, next + 0.01 * users);
            let is_step = |pair: &&[[f64; 3]]| pair[1][0] - pair[0][0] >= SHORTEST_STEP && pair[0][1] == pair[1][1];
            let fewest = stretch.windows(2).filter(is_step).map(|pair| pair[0][1]).fold(users, f64::min);
            if fewest >= 0.99 * users || seconds.is_infinite() {
                continue;
            }
            stages[index] = (fewest, seconds);
            let at_peak = span(longest_stretch_above(stretch, 0.99 * users));
            stages.insert(index, (users, at_peak));
            shrinking.push((unit, users));
        }
    }
    shrinking
}

/// Of the points [time, users down, users degraded].
fn longest_stretch_above(points: &[[f64; 3]], users: f64) -> &[[f64; 3]] {
    points.split(|point| point[1] <= users).max_by(|a, b| span(a).total_cmp(&span(b))).unwrap_or_default()
}

/// The seconds from the first point to the last.
fn span(points: &[[f64; 3]]) -> f64 {
    points.first().zip(points.last()).map_or(0.0, |(first, last)| last[0] - first[0])
}

/// The busiest pool in a failure.
#[derive(Clone, Copy, Default)]
struct Peak<'a> {
    utilization: f64,
    pool: &'a str,
}

/// By failure. Only load above that of normal operation is due to a failure.
fn raised_peaks(report: &Report) -> BTreeMap<&str, Peak<'_>> {
    let mut normal_load = BTreeMap::new();
    for (utilization, row) in report.utilizations().filter(|(_, row)| row.scope() == Scope::Normal) {
        normal_load.insert(&*row.of, utilization);
    }
    let mut peaks: BTreeMap<&str, Peak> = BTreeMap::new();
    for (utilization, row) in report.utilizations() {
        let is_raised = normal_load.get(&*row.of).is_none_or(|normal| utilization > FULL * normal);
        let peak = peaks.entry(&row.when).or_default();
        if is_raised && utilization > peak.utilization {
            *peak = Peak { utilization, pool: &row.of };
        }
    }
    peaks
}

/// The recovery phase, missing feature or degradation with the largest total in `rows`.
fn main_reason<'a>(rows: impl Iterator<Item = &'a Row>) -> Option<String> {
    let mut reasons: BTreeMap<String, f64> = BTreeMap::new();
    for row in rows.filter(|row| row.value > NEGLIGIBLE_SECONDS) {
        let reason = match (&row.because, &row.feature) {
            (Some(because), _) => terms::phase(because).into(),
            (None, Some(feature)) => format!("no {feature}"),
            (None, None) => DEGRADED.into(),
        };
        *reasons.entry(reason).or_default() += row.value;
    }
    reasons.into_iter().max_by(|a, b| a.1.total_cmp(&b.1)).map(|(reason, _)| reason)
}

/// The summary of each failure: total data loss first, then by descending user-seconds of downtime. Rounds of
/// maintenance come last.
pub fn summarize_failures(report: &Report) -> Vec<FailureSummary<'_>> {
    let mut rows: BTreeMap<&str, Vec<&Row>> = BTreeMap::new();
    // Each pool has a peak load in each failure, so an estate has millions. Only `raised_peaks` needs them.
    for row in report.rows.iter().filter(|row| row.metric != Metric::PeakLoad) {
        rows.entry(&row.when).or_default().push(row);
    }
    let curves: BTreeMap<&str, &[Curve]> =
        report.courses.iter().map(|course| (&*course.when, &course.users[..])).collect_tree();
    let awaiting_repair: BTreeSet<&str> =
        until_repaired(report).map(|(_, recovery_time)| &*recovery_time.when).collect_tree();
    let peaks = raised_peaks(report);
    let mut delays: BTreeMap<&str, f64> = BTreeMap::new();
    for backlog in report.backlogs() {
        let longest = delays.entry(&backlog.when).or_default();
        *longest = longest.max(backlog.longest_delay);
    }
    let is_estate = cohorts::is_estate(report);
    let mut summaries = Vec::new();
    for failure in &report.losses {
        let name = &*failure.name;
        let own_rows = rows.get(name).map(Vec::as_slice).unwrap_or_default();
        let own_curves = curves.get(name).copied().unwrap_or_default();
        let peak = peaks.get(name).copied().unwrap_or_default();
        let summary =
            FailureSummary::new(report, failure, own_rows, own_curves, peak, awaiting_repair.contains(name), is_estate);
        let count = report.repeated().failure_count(name);
        // A result without critical paths keeps the phase in which users spend the most time.
        let bottleneck = if summary.recovery_time > NEGLIGIBLE_SECONDS { slowest(report, name) } else { None };
        let reason = bottleneck.and_then(Bottleneck::label).map(String::from).or(summary.reason);
        summaries.push(FailureSummary {
            count,
            occurrence: report.occurrence(name),
            reason,
            delay: delays.get(name).copied().unwrap_or_default(),
            ..summary
        });
    }
    summaries.shared_sort_by(|a, b| b.severity().partial_cmp(&a.severity()).unwrap_or(Ordering::Equal));
    summaries
}
