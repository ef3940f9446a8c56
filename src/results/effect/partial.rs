//! The stages in which the users of a failure recover, if they do not recover together.

use crate::Curve;
use crate::failure::stages::{stages, total, users_down_for};
use std::collections::BTreeMap;

/// In seconds. Shorter steps in the number of users down are those in which clients retry.
const SHORTEST_STEP: f64 = 60.0;

/// The stages of each unit. None at all if the affected users of every unit recover together, or if some user groups
/// go down at different times.
pub(super) fn partial_recovery<'a>(
    affected: &BTreeMap<&'a str, f64>,
    curves: &[Curve],
) -> BTreeMap<&'a str, Vec<(f64, f64)>> {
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
pub(super) fn split_shrinking_stages<'a>(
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
