//! How the writes of a service follow the demand of its users. A *level* is a multiple of its `write_rate`.
//!
//! Times are in seconds since the first Monday 00:00, and negative before a trial.

use super::graph::{Graph, Profile, SurgeId, UserGroupId};
use hadr_core::seconds::WEEK;
use hadr_scenario::DEMAND_FACTORS;
use std::ops::Range;

/// Data loss includes the hours without demand, so these need a volume too.
const LEAST_LEVEL: f64 = 1e-4;

/// The user groups that write to a service in normal operation.
pub struct WriteDemand {
    /// Each with the level that it causes at its own peak.
    groups: Vec<(UserGroupId, f64)>,
    /// The level in a week without a surge.
    usual: Profile,
}

impl WriteDemand {
    pub fn new(groups: Vec<(UserGroupId, f64)>, constant: f64, graph: &Graph) -> Self {
        let mut usual = weighted_sum(&groups, graph);
        if constant > 0.0 {
            usual = Profile::sum(&[(1.0, &usual), (constant, &Profile::constant())]);
        }
        Self { groups, usual }
    }

    pub fn mean(&self) -> f64 {
        self.usual.mean()
    }

    /// Whether it varies even without a surge.
    pub fn has_profile(&self) -> bool {
        self.usual.steps().nth(1).is_some()
    }

    /// The seconds from a time until so many bytes have passed a link beside the usual writes. Rates are in bytes per
    /// second. Writes that do not fit at a peak take the room that is free afterwards.
    pub fn time_to_send(&self, bytes: f64, bandwidth: f64, write_rate: f64, from: f64) -> f64 {
        let free_in_a_week = (bandwidth - write_rate * self.mean()) * WEEK;
        if free_in_a_week <= 0.0 {
            return f64::INFINITY;
        }
        let mut left = bytes % free_in_a_week;
        let whole_weeks = (bytes / free_in_a_week).floor() * WEEK;
        let mut time = from;
        loop {
            let free = bandwidth - write_rate * level_of(&self.usual, time);
            let end = next_step_of(&self.usual, time);
            if free > 0.0 && free * (end - time) >= left {
                return whole_weeks + time - from + left / free;
            }
            left -= free * (end - time);
            time = end;
        }
    }
}

/// The demand of some user groups over a week, each with a weight.
pub(crate) fn weighted_sum(groups: &[(UserGroupId, f64)], graph: &Graph) -> Profile {
    let constant = Profile::constant();
    let term =
        |&(group, weight): &(UserGroupId, f64)| (weight, graph.groups[group].profile.as_ref().unwrap_or(&constant));
    Profile::sum(&groups.iter().map(term).collect::<Vec<_>>())
}

/// A scripted change of demand that has begun.
#[derive(Clone)]
pub(crate) struct Surge {
    pub id: SurgeId,
    /// It has no end until that has come.
    pub period: Range<f64>,
}

/// The levels of one service in one trial.
#[derive(Clone, Copy)]
pub(crate) struct WriteLevels<'a> {
    /// None if the level is always 1.
    pub demand: Option<&'a WriteDemand>,
    pub surges: &'a [Surge],
    pub graph: &'a Graph,
}

impl WriteLevels<'_> {
    pub fn at(self, time: f64) -> f64 {
        let Some(demand) = self.demand else { return 1.0 };
        let mut level = level_of(&demand.usual, time);
        if !self.surges.is_empty() {
            for &(group, weight) in &demand.groups {
                let usual = self.graph.groups[group].profile.as_ref().map_or(1.0, |profile| level_of(profile, time));
                level += weight * usual * (self.surge_factor(group, time) - 1.0);
            }
        }
        level.max(LEAST_LEVEL)
    }

    /// A bound on the level from a time until a surge next begins or ends.
    pub fn highest(self, time: f64) -> f64 {
        let groups = self.demand.iter().flat_map(|demand| &demand.groups);
        groups.map(|&(group, _)| self.surge_factor(group, time)).fold(1.0, f64::max)
    }

    /// When the level next changes, as far as that is known. Infinite if it never does.
    pub fn next_step(self, time: f64) -> f64 {
        let Some(demand) = self.demand else { return f64::INFINITY };
        let mut next = if demand.has_profile() { next_step_of(&demand.usual, time) } else { f64::INFINITY };
        for surge in self.surges {
            let edges = [surge.period.start, surge.period.end];
            next = edges.into_iter().filter(|&edge| edge > time).fold(next, f64::min);
        }
        next
    }

    fn surge_factor(self, group: UserGroupId, time: f64) -> f64 {
        let mut factor = 1.0;
        for surge in self.surges {
            let spec = &self.graph.surges[surge.id];
            if surge.period.contains(&time) && spec.groups.contains(&group) {
                factor *= spec.factor;
            }
        }
        factor.clamp(*DEMAND_FACTORS.start(), *DEMAND_FACTORS.end())
    }
}

/// `Profile::level` for a time that may be negative.
fn level_of(profile: &Profile, time: f64) -> f64 {
    profile.level(time - start_of_week(time))
}

/// `Profile::next_step` for a time that may be negative.
fn next_step_of(profile: &Profile, time: f64) -> f64 {
    let week = start_of_week(time);
    week + profile.next_step(time - week)
}

fn start_of_week(time: f64) -> f64 {
    time.div_euclid(WEEK) * WEEK
}
