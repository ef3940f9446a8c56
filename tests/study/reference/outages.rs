//! The recovery time of a service, and that which a case causes in a design that has outages without any failure.
//!
//! The judge samples the affected shares at every instant of two trials, with and without the case, and compares them
//! slice by slice. It takes nothing from the product's record but the times of failbacks.

use super::decision::Subject;
use super::week::{HOUR, WEEK};
use hadr::scenario::model::{Overload, Rto, ServedAt};
use hadr::scenario::value::Hours;
use hadr_sim::Trial;
use hadr_sim::system::System;

const ROUNDING: f64 = 1e-6;

/// The samples of one subject of an RTO. Straight lines connect them, and the last one holds forever.
#[derive(Clone, Default)]
pub struct Series {
    /// (time, [share that is down, share that lacks what the objective asks for]).
    samples: Vec<(f64, [f64; 2])>,
    /// The share at which the clock stops.
    tolerated: f64,
}

/// The series of all subjects of one RTO.
#[derive(Clone)]
pub struct Outages {
    pub rto: Rto,
    /// The names under `of`.
    names: Vec<String>,
    pub subjects: Vec<Series>,
    /// Whom each of `subjects` is about.
    pub owners: Vec<Subject>,
}

impl Outages {
    pub fn new(rto: &Rto, names: &[&str]) -> Self {
        Self {
            rto: rto.clone(),
            names: names.iter().map(|&name| name.into()).collect(),
            subjects: Vec::new(),
            owners: Vec::new(),
        }
    }

    /// With `is_step`, the shares have been constant since the last sample.
    pub fn sample(&mut self, trial: &Trial, is_step: bool) {
        let now = trial.clock.now;
        let states = self.states(trial);
        self.subjects.resize_with(states.len(), Series::default);
        self.owners = states.iter().map(|(owner, ..)| *owner).collect();
        for (series, (_, shares, tolerated)) in self.subjects.iter_mut().zip(states) {
            if is_step && let Some(&(_, last)) = series.samples.last() {
                series.samples.push((now, last));
            }
            series.samples.push((now, shares));
            series.tolerated = tolerated;
        }
    }

    fn states(&self, trial: &Trial) -> Vec<(Subject, [f64; 2], f64)> {
        let system = trial.system;
        let full = self.rto.level == ServedAt::Full;
        let is_named = |name: &str| {
            self.names.is_empty() || self.names.iter().any(|of| of == name || name.starts_with(&format!("{of}@")))
        };
        let mut all = Vec::new();
        for (group, spec) in (0..).zip(&system.user_groups) {
            let (served, features) = trial.traffic.features(group, system, &trial.stages());
            if is_named(&spec.name) {
                let asked = if full { served.full } else { served.some };
                // Random retries have no end, so the last user is back only at the objective's confidence.
                let Rto { until, confidence, .. } = &self.rto;
                let has_tail = until.0 == 1.0 && system.graph.retry.has_random_tail() && !spec.unit.ends_with("/s");
                let tolerated = if has_tail { (1.0 - confidence.0) / spec.count } else { 1.0 - until.0 };
                all.push((Subject::Users(group), [1.0 - served.some, 1.0 - asked], tolerated));
                continue;
            }
            for (position, (&feature, share)) in spec.features.iter().zip(features).enumerate() {
                if is_named(&system.traffic.features[feature as usize].name) {
                    all.push((Subject::Feature(group, position), [1.0 - served.some, 1.0 - share], 0.0));
                }
            }
        }
        if all.is_empty() {
            for (service, _) in (0..).zip(&system.services).filter(|(_, spec)| is_named(&spec.name)) {
                let served = trial.traffic.served_by(service, system, &trial.stages());
                let asked = if full { served.full } else { served.some };
                all.push((Subject::Service(service), [1.0 - served.some, 1.0 - asked], 1.0 - self.rto.until.0));
            }
        }
        all
    }

    pub fn has_any(&self) -> bool {
        self.subjects.iter().flat_map(|series| &series.samples).any(|(_, shares)| shares[1] > ROUNDING)
    }

    /// For normal operation: the longest outage that begins in the second week and ends, from when it is within these
    /// hours.
    pub fn longest(&self, hours: Option<Hours>) -> f64 {
        let served = Series { samples: vec![(0.0, [0.0; 2])], tolerated: 0.0 };
        let mut longest = 0.0_f64;
        for (from, to) in self.subjects.iter().flat_map(|series| series.beyond(&served, None)) {
            if from >= WEEK && to.is_finite() {
                longest = longest.max(to - from - hours.map_or(0.0, |hours| hours.wait(from)));
            }
        }
        longest
    }

    /// For normal operation: whether a subject does not recover in the second week, or serves nobody in these hours of it.
    pub fn never_end(&self, hours: Option<Hours>, system: &System) -> bool {
        let can_crash = system.services.iter().any(|spec| spec.overload == Overload::Crash);
        self.subjects.iter().any(|series| {
            let mut longest_up = 0.0_f64;
            let mut up_since = WEEK;
            let mut served_in_hours = 0.0;
            for (from, to) in series.slices(series).into_iter().filter(|&(from, to)| to > WEEK && from < 2.0 * WEEK) {
                let [_, share] = series.during(from, to);
                let (from, to) = (from.max(WEEK), to.min(2.0 * WEEK));
                if !series.tolerates(share) {
                    up_since = to;
                }
                longest_up = longest_up.max(to - up_since);
                if share < 1.0 - ROUNDING {
                    served_in_hours += hours.map_or(to - from, |hours| hours.between(from, to));
                }
            }
            served_in_hours < 1.0 || longest_up <= if can_crash { HOUR } else { 0.0 }
        })
    }
}

impl Series {
    /// (start, end) of each interruption beyond those of `normal`. A case that cannot move is charged from its
    /// `fixed_start` on whenever nobody is served.
    pub fn beyond(&self, normal: &Self, fixed_start: Option<f64>) -> Vec<(f64, f64)> {
        let slices = self.slices(normal);
        let mut is_charged = vec![false; slices.len()];
        for column in 0..2 {
            // The last slice that was worse than normal, if nobody has been served since.
            let mut open = None;
            for (index, &(from, to)) in slices.iter().enumerate() {
                let share = self.during(from, to)[column];
                if share > normal.during(from, to)[column] + ROUNDING {
                    is_charged[open.unwrap_or(index)..=index].fill(true);
                    open = Some(index);
                } else if share < 1.0 - ROUNDING {
                    open = None;
                } else if fixed_start.is_some_and(|start| start <= from) {
                    is_charged[index] = true;
                }
            }
        }

        let mut all: Vec<(f64, f64)> = Vec::new();
        for ((from, to), is_charged) in slices.into_iter().zip(is_charged) {
            if is_charged && !self.tolerates(self.during(from, to)[1]) {
                match all.last_mut() {
                    Some(last) if last.1 == from => last.1 = to,
                    _ => all.push((from, to)),
                }
            }
        }
        all
    }

    /// The periods in which both series are straight, and this one crosses neither the other nor its tolerated share.
    fn slices(&self, other: &Self) -> Vec<(f64, f64)> {
        let between = |times: &mut Vec<f64>| -> Vec<(f64, f64)> {
            times.sort_by(f64::total_cmp);
            times.dedup();
            times.windows(2).map(|ends| (ends[0], ends[1])).collect()
        };
        let mut times: Vec<f64> = self.samples.iter().chain(&other.samples).map(|(time, _)| *time).collect();
        for (from, to) in between(&mut times) {
            let gaps = |time| {
                let (shares, others) = (self.at(time), other.at(time));
                [shares[0] - others[0], shares[1] - others[1], shares[1] - self.tolerated]
            };
            for (first, middle) in gaps(from).into_iter().zip(gaps(from.midpoint(to))) {
                let last = 2.0 * middle - first;
                if first.min(last) < -ROUNDING && first.max(last) > ROUNDING {
                    times.push(from + (to - from) * first / (first - last));
                }
            }
        }
        times.push(f64::INFINITY);
        between(&mut times)
    }

    /// `until: service` tolerates all but a share that is below `ROUNDING`, and must not tolerate a full outage.
    fn tolerates(&self, share: f64) -> bool {
        share <= self.tolerated + ROUNDING && share < 1.0 - ROUNDING
    }

    fn during(&self, from: f64, to: f64) -> [f64; 2] {
        self.at(from.midpoint(to))
    }

    fn at(&self, time: f64) -> [f64; 2] {
        let next = self.samples.partition_point(|(at, _)| *at <= time).max(1);
        let (start, first) = self.samples[next - 1];
        let Some(&(end, last)) = self.samples.get(next) else { return first };
        [0, 1].map(|column| first[column] + (last[column] - first[column]) * (time - start) / (end - start))
    }
}
