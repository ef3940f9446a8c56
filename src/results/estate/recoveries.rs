//! Collects the recovery time of each service in each simulated disaster, and finds the worst disaster of each
//! application.
//!
//! A failure can be simulated at several times of the week. All of them count under its *usual name*, which states no
//! time, and the longest recovery is kept.

use super::application::Application;
use crate::failure::label::site;
use crate::report::subjects::declares_list;
use crate::{Report, Verdict};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};

/// The recovery time of each service in each of the simulated disasters.
pub(super) struct Recoveries<'a> {
    report: &'a Report,
    /// The usual names of the failures that the objectives cover.
    pub failures: BTreeSet<&'a str>,
    /// The recovery time in seconds, by failure and then by service.
    pub times: BTreeMap<&'a str, BTreeMap<&'a str, f64>>,
    /// The failure in which each service loses the most data.
    data_loss_failures: BTreeMap<&'a str, &'a str>,
}

impl<'a> Recoveries<'a> {
    pub fn of(report: &'a Report, objectives: &[&'a Verdict]) -> Self {
        let failures = covered_failures(report, objectives);
        let mut times: BTreeMap<&str, BTreeMap<&str, f64>> = BTreeMap::new();
        for schedule in &report.schedules {
            let Some(&failure) = failures.get(report.usual_name(&schedule.when)) else { continue };
            for recovery in &schedule.services {
                let time = times.entry(failure).or_default().entry(&recovery.service).or_default();
                *time = time.max(recovery.to - recovery.from);
            }
        }
        let mut data_loss_failures = BTreeMap::new();
        for disaster in &report.disasters {
            let failure = failures.iter().find(|failure| destroyed(report, failure) == Some(&disaster.site));
            let Some(&failure) = failure else { continue };
            data_loss_failures.extend(disaster.services.iter().map(|loss| (loss.service.as_str(), failure)));
        }
        Self { report, failures, times, data_loss_failures }
    }

    /// Returns the titles of the destroyed sites, or `None` unless each failure is the destruction of a site.
    pub fn sites(&self) -> Option<Vec<&'a str>> {
        self.failures.iter().map(|failure| self.site(failure)).collect()
    }

    /// Returns the title of the site that a failure destroys, if it destroys one.
    pub fn site(&self, failure: &'a str) -> Option<&'a str> {
        destroyed(self.report, failure).map(|place| site(self.report, place))
    }

    /// Sets the recovery times of an application, its worst disaster, and the site of that disaster.
    ///
    /// The worst disaster is the one with the longest recovery. Among equally long ones, the disaster that loses the
    /// application's data is preferred. If the application misses only its RPO, that disaster is the worst in any case.
    pub fn add_to(&self, application: &mut Application) {
        let name = application.name.as_str();
        let with_data_loss = self.data_loss_failures.get(name).copied();
        let mut slowest = None;
        let mut longest_time: Option<f64> = None;
        for (&failure, times) in &self.times {
            let Some(&time) = times.get(name) else { continue };
            let order = longest_time.map_or(Ordering::Greater, |longest| time.total_cmp(&longest));
            // In a tie, the later failure wins, unless the earlier failure loses the application's data.
            let wins_tie = order.is_eq() && slowest != with_data_loss;
            if order.is_gt() || wins_tie {
                slowest = Some(failure);
                longest_time = Some(time);
            }
        }
        let misses_only_rpo = application.loses_too_much() && !application.is_late();
        let worst = if misses_only_rpo { with_data_loss.or(slowest) } else { slowest.or(with_data_loss) };

        // Without a judged RTO, an application gets a recovery time only if the scenario declares a list of them.
        let judged = application.rto.as_ref().and_then(|rto| rto.value);
        let unjudged = if declares_list(self.report) { longest_time } else { None };
        application.recovery_time = judged.or(unjudged);
        for (&failure, times) in &self.times {
            application.recovery_times.insert(failure.into(), times.get(name).copied().unwrap_or(0.0));
        }
        // A quick run has no schedules, but the judged time belongs to the only failure.
        if let (Some(time), 1, Some(&only)) = (judged, self.failures.len(), self.failures.first()) {
            application.recovery_times.entry(only.into()).or_insert(time);
        }
        if let Some(failure) = worst
            && let Some(site) = self.site(failure)
        {
            application.disaster = Some(failure.into());
            let has_several_sites = self.times.len() > 1 && self.sites().is_some();
            application.site = has_several_sites.then(|| site.into());
        }
    }
}

/// Returns the usual names of the failures that the objectives on services cover. If there are none, and the scenario
/// declares a list of applications, it returns all failures that have a recovery schedule.
fn covered_failures<'a>(report: &'a Report, objectives: &[&'a Verdict]) -> BTreeSet<&'a str> {
    let mut failures = BTreeSet::new();
    for objective in objectives.iter().filter(|objective| !objective.services.is_empty()) {
        let names = objective.failures.iter().map(|failure| &failure.when).chain(&objective.when);
        failures.extend(names.map(|when| report.usual_name(when)));
    }
    if failures.is_empty() && declares_list(report) {
        failures.extend(report.schedules.iter().map(|schedule| report.usual_name(&schedule.when)));
    }
    failures
}

/// Returns what the failure `when` destroys, if it is a disaster.
fn destroyed<'a>(report: &'a Report, when: &str) -> Option<&'a str> {
    report.failure_id(when)?.destroyed()
}
