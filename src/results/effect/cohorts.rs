//! Gives each duration its own number of users, so that the worst user group does not speak for all.

use super::groups::{GroupImpact, peak_down};
use crate::failure::stages::stages;
use crate::failure::topology::{Caller, DependencyKind};
use crate::figure::amount::{count, lasting, time};
use crate::report::subjects::is_list;
use crate::{Curve, Report};
use hadr_core::numerals::with_unit;
use hadr_core::ordering::SharedSort;
use hadr_scenario::without_place;
use std::collections::BTreeSet;

pub use super::groups::GROUPS;

/// Durations within this factor share a cohort.
const SIMILAR: f64 = 1.25;
/// The most cohorts of one unit. The last one takes all the shorter durations.
const MOST: usize = 3;

/// Users who are down, or degraded, for about the same time.
#[derive(Clone, Debug)]
pub struct Cohort<'a> {
    pub users: f64,
    pub unit: &'a str,
    /// In seconds, of its user groups.
    pub longest: f64,
    pub shortest: f64,
    /// Its user groups, the one with the longest duration first.
    groups: Vec<&'a str>,
}

impl<'a> Cohort<'a> {
    /// The shortest first.
    pub(super) fn all(impacts: &[GroupImpact<'a>], counts_groups: bool) -> Vec<Self> {
        let mut groups: Vec<_> = impacts.iter().filter_map(|impact| Some((impact, impact.seconds?))).collect();
        groups.shared_sort_by(|a, b| b.1.total_cmp(&a.1));

        let mut all: Vec<Self> = Vec::new();
        for (impact, seconds) in groups {
            let (users, unit) = if counts_groups { (1.0, GROUPS) } else { (impact.users, impact.unit) };
            let is_last = all.iter().filter(|cohort| cohort.unit == unit).count() == MOST;
            match all.iter_mut().rfind(|cohort| cohort.unit == unit) {
                Some(cohort) if is_last || cohort.longest <= SIMILAR * seconds => {
                    cohort.users += users;
                    cohort.shortest = seconds;
                    cohort.groups.push(impact.group);
                }
                _ => all.push(Self { users, unit, longest: seconds, shortest: seconds, groups: vec![impact.group] }),
            }
        }
        all.reverse();
        all
    }

    /// Allows for the users who go down well after the others, as with a second failure.
    pub(super) fn allow_for_late_users(&mut self, curves: &[Curve]) {
        let Some(curve) = curves.iter().find(|curve| curve.of == self.groups[0]) else { return };
        let peak = peak_down(curve);
        let exceeds_at = |users: f64| curve.points.iter().find(|[_, down, _]| *down > users).map(|[at, ..]| *at);
        let (Some(first), Some(last)) = (exceeds_at(0.0), exceeds_at(peak / SIMILAR)) else { return };
        let remaining = self.longest - (last - first);
        if remaining > 0.0 && SIMILAR * remaining < self.longest {
            self.shortest = self.shortest.min(remaining);
        }
    }

    /// Allows for the groups that recover in stages, whose first users are back well before the last.
    pub(super) fn allow_for_stages(&mut self, curves: &[Curve]) {
        for curve in curves.iter().filter(|curve| self.groups.contains(&&*curve.of)) {
            if let [(_, first_seconds), _, ..] = stages(&[curve])[..] {
                self.shortest = self.shortest.min(first_seconds);
            }
        }
    }

    /// `400 users`, `4 user groups`, or in place of `1 user group` its name.
    pub fn who(&self) -> String {
        if self.unit == GROUPS && self.users == 1.0 {
            format!("“{}”", self.groups[0])
        } else {
            with_unit(self.users, self.unit)
        }
    }

    /// `for 12 h`, or `for up to 12 h` if its groups differ.
    pub fn how_long(&self) -> String {
        if time(self.shortest) == time(self.longest) {
            lasting(self.longest)
        } else {
            format!("for up to {}", time(self.longest))
        }
    }

    pub fn verb(&self) -> &'static str {
        if count(self.users) == "1" { "is" } else { "are" }
    }
}

/// `11,000 users degraded for 44 min and 400 users for 12 h`, where `state` is `degraded`. None without cohorts.
pub fn text(cohorts: &[Cohort], state: &str) -> Option<String> {
    let (first, others) = cohorts.split_first()?;
    let mut text = format!("{} {state} {}", first.who(), first.how_long());
    for (number, cohort) in (1..).zip(others) {
        let link = if number == others.len() { " and" } else { "," };
        text += &format!("{link} {} {}", cohort.who(), cohort.how_long());
    }
    Some(text)
}

/// Whether each user group has an application of its own, in a list or on shared hosts. One person then belongs to
/// several groups, so their sum is no number of people.
pub(super) fn is_estate(report: &Report) -> bool {
    let Some(topology) = &report.topology else { return false };
    let mut guests = BTreeSet::new();
    let mut entries = BTreeSet::new();
    for dependency in &topology.dependencies {
        if let (Caller::Service(name), DependencyKind::Host) = (&dependency.from, &dependency.kind) {
            guests.insert(without_place(name));
        } else if dependency.kind == DependencyKind::Entry {
            entries.extend(dependency.to.first().map(|name| without_place(name)));
        }
    }
    let are_people = topology.users.iter().all(|group| group.unit == "users");
    are_people && (is_list(report) || entries.len() == topology.users.len() && entries.is_subset(&guests))
}
