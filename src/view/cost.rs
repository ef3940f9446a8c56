//! What a loss costs, all users taken together.

use crate::results::amount::{count, lasting, time};
use crate::results::findings::until_repaired;
use crate::results::overload::FULL;
use crate::results::stages::stages;
use crate::results::{ALWAYS, Curve, Loss, Metric, Report, Row};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// Less than this, in seconds, is nothing.
const NOTHING: f64 = 0.05;

/// What one loss costs.
#[derive(Clone, Debug)]
pub struct Cost<'a> {
    pub loss: &'a Loss,
    /// How many are out, or have less than full service, by unit.
    pub hit: BTreeMap<&'a str, f64>,
    /// By unit, where fewer users stay down than are affected: up to so many are down for so many seconds.
    pub stages: BTreeMap<&'a str, Vec<(f64, f64)>>,
    /// Seconds until all are back, usually.
    pub out: f64,
    /// The same in the worst drawn history.
    pub out_worst: f64,
    /// Seconds with service, but limited or without a feature.
    pub less: f64,
    /// Seconds of writes lost for good.
    pub data: f64,
    /// The fullest instance: load against capacity.
    pub load: f64,
    /// What users wait for most, the longest wait first; where none waits, what they lack.
    pub because: Vec<String>,
    /// User-seconds without service.
    pub waited: f64,
    /// Whether somebody is out until the repair, or something is gone for good.
    pub grave: bool,
}

impl<'a> Cost<'a> {
    /// Whether anybody notices.
    pub fn is_felt(&self) -> bool {
        !self.hit.is_empty() || self.data > NOTHING || self.is_overloaded()
    }

    pub fn is_overloaded(&self) -> bool {
        self.load > FULL
    }

    /// Whether both mean the same to a reader: the same kind of loss, for the same reason, with figures that differ by
    /// at most a factor.
    pub fn is_like(&self, other: &Self, factor: f64) -> bool {
        let near = |a: f64, b: f64| a == b || a.min(b) > 0.0 && a.max(b) <= factor * a.min(b);
        (self.loss.kind, self.loss.any_of == 0) == (other.loss.kind, other.loss.any_of == 0)
            && self.because.first() == other.because.first()
            && near(self.hit_total(), other.hit_total())
            && near(self.out, other.out)
            && near(self.less, other.less)
            && near(self.data, other.data)
            && self.is_overloaded() == other.is_overloaded()
            && self.grave == other.grave
            && self.stages.is_empty() == other.stages.is_empty()
    }

    pub fn hit_total(&self) -> f64 {
        self.hit.values().sum()
    }

    /// `2,600 users hit, out for up to 5 min`.
    pub fn told(&self) -> String {
        if self.stages.is_empty() {
            return told(&self.hit_text(), self.out, self.less);
        }
        let stages = self.stages.iter().flat_map(|(unit, stages)| {
            stages.iter().map(move |&(users, seconds)| format!("{} {unit} down {}", count(users), lasting(seconds)))
        });
        let degraded = (self.less > 0.0).then(|| format!("some degraded {}", lasting(self.less)));
        stages.chain(degraded).collect::<Vec<_>>().join(", ")
    }

    /// The users in the last stage of a partial recovery: `800 users`.
    pub fn lasting_text(&self) -> Option<String> {
        let last = self.stages.iter().filter_map(|(unit, stages)| Some((unit, *stages.last()?)));
        last.max_by(|a, b| a.1.1.total_cmp(&b.1.1)).map(|(unit, (users, _))| format!("{} {unit}", count(users)))
    }

    /// `2,600 users`.
    pub fn hit_text(&self) -> String {
        let each = self.hit.iter().map(|(unit, &many)| format!("{} {unit}", count(many)));
        each.collect::<Vec<_>>().join(" + ")
    }

    fn new(loss: &'a Loss, rows: &[&'a Row], curves: &[Curve], sizes: &Sizes<'a>, is_stuck: bool) -> Self {
        let of = |metric| rows.iter().copied().filter(move |row| row.metric == metric);
        // Of a feature it is told how long users lacked it.
        let back = || of(Metric::TimeToRecover).filter(|row| row.feature.is_none());
        let most = |metric| of(metric).map(|row| row.value).fold(0.0, f64::max);
        let worst = |row: &Row| row.drawn.map_or(row.value, |drawn| drawn.worst.max(row.value));

        // Who has less than full service is hit as well.
        let lesser = of(Metric::TimeLimited).chain(of(Metric::TimeLacking)).filter(|row| row.value > NOTHING);
        let lesser: BTreeSet<&str> = lesser.map(|row| &*row.of).collect();
        let all = of(Metric::Degraded).filter(|row| lesser.contains(&*row.of));
        let mut users: BTreeMap<&str, (&str, f64)> = all.map(|row| (&*row.of, (&*row.unit, row.value))).collect();
        for row in of(Metric::Out).filter(|row| worst(row) > 0.0) {
            let many = if row.value > 0.0 { row.value } else { worst(row) };
            users.insert(&row.of, (&row.unit, many));
        }
        let mut hit: BTreeMap<&str, f64> = BTreeMap::new();
        for (unit, many) in users.into_values() {
            *hit.entry(unit).or_default() += many;
        }

        let of_unit = |unit: &str| stages(&curves.iter().filter(|curve| curve.unit == unit).collect::<Vec<_>>());
        let mut stages: BTreeMap<&str, _> = hit.keys().map(|&unit| (unit, of_unit(unit))).collect();
        if stages.iter().all(|(unit, own)| own.last().is_none_or(|(users, _)| *users > 0.99 * hit[unit])) {
            stages.clear();
        }

        // What an instance carries every day is not what this loss costs.
        let load = |row: &Row| {
            let [most, normal] = [Metric::Capacity, Metric::PeakLoad].map(|metric| sizes.get(&(metric, &*row.of)));
            let is_raised = normal.is_none_or(|normal| row.value > 1.000_001 * normal.value);
            most.filter(|_| is_raised).map_or(0.0, |most| row.value / most.value)
        };
        let because = [Metric::Waiting, Metric::TimeLacking, Metric::TimeLimited].map(|metric| reasons(of(metric)));
        let (out, data) = (back().map(|row| row.value).fold(0.0, f64::max), most(Metric::DataLost));
        Self {
            loss,
            hit,
            stages,
            out,
            out_worst: back().map(worst).fold(0.0, f64::max),
            less: most(Metric::TimeLimited).max(most(Metric::TimeLacking)),
            data,
            load: of(Metric::PeakLoad).map(load).fold(0.0, f64::max),
            because: because.into_iter().find(|reasons| !reasons.is_empty()).unwrap_or_default(),
            waited: of(Metric::Waiting).map(|row| row.value).sum(),
            grave: is_stuck || out.is_infinite() || data.is_infinite(),
        }
    }
}

/// How many are hit, and for how long at most: some may be back earlier, or miss nothing but a feature.
pub fn told(hit: &str, out: f64, less: f64) -> String {
    if hit.is_empty() {
        return "no users hit".into();
    }
    let lasts = |what, longest| match longest {
        f64::INFINITY => format!(", some {what} for good"),
        ..=0.0 => String::new(),
        _ => format!(", {what} for up to {}", time(longest)),
    };
    format!("{hit} hit{}{}", lasts("out", out), lasts("limited", less))
}

/// What users wait for or lack most.
fn reasons<'a>(rows: impl Iterator<Item = &'a Row>) -> Vec<String> {
    let mut reasons: BTreeMap<String, f64> = BTreeMap::new();
    for row in rows.filter(|row| row.value > NOTHING) {
        let reason = match (&row.because, &row.feature) {
            (Some(because), _) => because.clone(),
            (None, Some(feature)) => format!("no {feature}"),
            (None, None) => "limited mode".into(),
        };
        *reasons.entry(reason).or_default() += row.value;
    }
    let enough = 0.25 * reasons.values().sum::<f64>();
    let mut reasons: Vec<_> = reasons.into_iter().filter(|(_, time)| *time >= enough).collect();
    reasons.sort_by(|a, b| b.1.total_cmp(&a.1));
    reasons.into_iter().map(|(why, _)| why).collect()
}

/// What an instance carries every day, and what it can carry.
type Sizes<'a> = BTreeMap<(Metric, &'a str), &'a Row>;

/// What each loss costs, the worst first.
pub fn costs(report: &Report) -> Vec<Cost<'_>> {
    let sizes = report.rows.iter().filter(|row| row.when == ALWAYS);
    let sizes: Sizes = sizes.map(|row| ((row.metric, &*row.of), row)).collect();
    let mut rows: BTreeMap<&str, Vec<&Row>> = BTreeMap::new();
    report.rows.iter().for_each(|row| rows.entry(&row.when).or_default().push(row));
    let of = |loss: &Loss| rows.get(&*loss.name).map_or(&[][..], |rows| rows);
    let curves: BTreeMap<&str, &[Curve]> =
        report.courses.iter().map(|course| (&*course.when, &course.users[..])).collect();
    let stuck: BTreeSet<&str> = until_repaired(report).map(|(_, out)| &*out.when).collect();
    let is_stuck = |loss: &Loss| stuck.contains(&*loss.name);
    let mut costs: Vec<_> = report
        .losses
        .iter()
        .map(|loss| Cost::new(loss, of(loss), curves.get(&*loss.name).unwrap_or(&&[][..]), &sizes, is_stuck(loss)))
        .collect();
    let weight = |cost: &Cost| [f64::from(cost.data.is_infinite()), cost.waited, cost.less, cost.data, cost.load];
    costs.sort_by(|a, b| weight(b).partial_cmp(&weight(a)).unwrap_or(Ordering::Equal));
    costs
}
