//! How many users of each group are down or degraded in a failure, and for how long.

use super::NEGLIGIBLE_SECONDS;
use super::interruption::{FailbackStart, degradations, length, outages};
use crate::{Curve, Metric, Row};
use std::collections::BTreeMap;

/// The unit in which an estate counts who is affected, from `MANY_GROUPS` on.
pub const GROUPS: &str = "user groups";
const MANY_GROUPS: usize = 3;

#[derive(Clone, Copy)]
pub(super) struct GroupImpact<'a> {
    pub group: &'a str,
    pub unit: &'a str,
    /// At the peak.
    pub users: f64,
    /// The longest outage, or the whole time degraded. None if the result does not say.
    pub seconds: Option<f64>,
}

#[derive(Clone)]
pub(super) struct Groups<'a> {
    pub down: Vec<GroupImpact<'a>>,
    /// Also the users who only lack a feature.
    pub degraded: Vec<GroupImpact<'a>>,
}

impl<'a> Groups<'a> {
    /// Over the whole trial. `rows` are those of one failure.
    pub fn new(rows: &[&'a Row]) -> Self {
        let is_outage = |row: &Row| row.metric == Metric::TimeToRecover && row.feature.is_none() && row.value > 0.0;
        let is_degradation = |row: &Row| {
            matches!(row.metric, Metric::TimeLimited | Metric::TimeLacking) && row.value > NEGLIGIBLE_SECONDS
        };
        let mut degraded = impacts(rows, Metric::Degraded, is_degradation);
        degraded.retain(|impact| impact.seconds.is_some());
        Self { down: impacts(rows, Metric::Out, is_outage), degraded }
    }

    /// Without what the failback adds.
    pub fn before(mut self, failback: FailbackStart, curves: &[Curve]) -> Self {
        let curve_of = |group: &str| curves.iter().find(|curve| curve.of == group);
        for impact in &mut self.down {
            let Some(curve) = curve_of(impact.group) else { continue };
            let earlier_peak = peak_down(&failback.cut(curve));
            if earlier_peak < peak_down(curve) {
                impact.users = earlier_peak;
            }
            impact.seconds = impact.seconds.map(|seconds| failback.longest_earlier(&outages(curve), seconds));
        }
        for impact in &mut self.degraded {
            let Some(curve) = curve_of(impact.group) else { continue };
            let later: f64 = failback.later(&degradations(curve)).into_iter().map(length).sum();
            if later.is_finite() {
                impact.seconds = impact.seconds.map(|seconds| seconds - later);
            }
        }
        self.down.retain(|impact| impact.users > 0.0);
        self.degraded.retain(|impact| impact.seconds.is_some_and(|seconds| seconds > NEGLIGIBLE_SECONDS));
        self
    }

    /// By unit. Degraded users count, unless their group also has users who are down.
    pub fn affected(&self, is_estate: bool) -> BTreeMap<&'a str, f64> {
        let mut by_group = BTreeMap::new();
        for impact in self.degraded.iter().chain(&self.down) {
            by_group.insert(impact.group, impact);
        }
        let counts_groups = is_estate && by_group.len() >= MANY_GROUPS;
        by_unit(by_group.into_values().copied(), counts_groups)
    }
}

pub(super) fn by_unit<'a>(
    impacts: impl Iterator<Item = GroupImpact<'a>>,
    counts_groups: bool,
) -> BTreeMap<&'a str, f64> {
    let mut totals = BTreeMap::new();
    for impact in impacts {
        let (unit, users) = if counts_groups { (GROUPS, 1.0) } else { (impact.unit, impact.users) };
        *totals.entry(unit).or_default() += users;
    }
    totals
}

/// A user group has the size of its `size` row, and the longest of its durations.
fn impacts<'a>(rows: &[&'a Row], size: Metric, is_duration: fn(&Row) -> bool) -> Vec<GroupImpact<'a>> {
    let mut durations: BTreeMap<&str, f64> = BTreeMap::new();
    for row in rows.iter().filter(|row| is_duration(row)) {
        let longest = durations.entry(&row.of).or_default();
        *longest = longest.max(row.value);
    }
    let mut all = Vec::new();
    for row in rows.iter().filter(|row| row.metric == size && row.value > 0.0) {
        let seconds = durations.get(&*row.of).copied();
        all.push(GroupImpact { group: &row.of, unit: &row.unit, users: row.value, seconds });
    }
    all
}

pub(super) fn peak_down(curve: &Curve) -> f64 {
    curve.points.iter().map(|[_, down, _]| *down).fold(0.0, f64::max)
}
