//! The disasters that were simulated, and the worst of them for each application.

use super::application::Application;
use crate::failure::failure_name::FailureName;
use crate::failure::label::site;
use crate::report::subjects::declares_list;
use crate::{Report, Verdict};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Recoveries<'a> {
    report: &'a Report,
    /// The usual names of the failures that the objectives cover.
    pub failures: BTreeSet<&'a str>,
    /// By failure, and then by service: its recovery time in seconds.
    pub times: BTreeMap<&'a str, BTreeMap<&'a str, f64>>,
    /// By service: the failure in which it loses most data.
    losses: BTreeMap<&'a str, &'a str>,
}

impl<'a> Recoveries<'a> {
    pub fn of(report: &'a Report, objectives: &[&'a Verdict]) -> Self {
        let mut failures = BTreeSet::new();
        for objective in objectives.iter().filter(|objective| !objective.services.is_empty()) {
            let names = objective.failures.iter().map(|failure| &failure.when).chain(&objective.when);
            failures.extend(names.map(|when| FailureName(when).usual()));
        }
        if failures.is_empty() && declares_list(report) {
            failures.extend(report.schedules.iter().map(|schedule| FailureName(&schedule.when).usual()));
        }
        let mut times: BTreeMap<&str, BTreeMap<&str, f64>> = BTreeMap::new();
        for schedule in &report.schedules {
            let Some(&failure) = failures.get(FailureName(&schedule.when).usual()) else { continue };
            for recovery in &schedule.services {
                let time = times.entry(failure).or_default().entry(&recovery.service).or_default();
                *time = time.max(recovery.to - recovery.from);
            }
        }
        let mut losses = BTreeMap::new();
        for disaster in &report.disasters {
            let failure = failures.iter().find(|failure| FailureName(failure).destroyed() == Some(&disaster.site));
            let Some(&failure) = failure else { continue };
            losses.extend(disaster.services.iter().map(|loss| (loss.service.as_str(), failure)));
        }
        Self { report, failures, times, losses }
    }

    /// What people call the sites. None unless each failure is the destruction of one.
    pub fn sites(&self) -> Option<Vec<&'a str>> {
        self.failures.iter().map(|failure| self.site(failure)).collect()
    }

    pub fn site(&self, failure: &'a str) -> Option<&'a str> {
        FailureName(failure).destroyed().map(|place| site(self.report, place))
    }

    /// The worst disaster of an application is that of its longest recovery, unless it misses only its RPO. Its own site
    /// wins a tie.
    pub fn add_to(&self, application: &mut Application) {
        let name = application.name.as_str();
        let own = self.losses.get(name).copied();
        let times = self.times.iter().filter_map(|(failure, times)| Some((*failure, *times.get(name)?)));
        let longest = times.max_by(|a, b| a.1.total_cmp(&b.1).then((Some(a.0) == own).cmp(&(Some(b.0) == own))));
        let of_recovery = longest.map(|(failure, _)| failure);
        let worst = if application.loses_too_much() && !application.is_late() {
            own.or(of_recovery)
        } else {
            of_recovery.or(own)
        };

        let judged = application.rto.as_ref().and_then(|rto| rto.value);
        let unjudged = longest.filter(|_| declares_list(self.report)).map(|(_, seconds)| seconds);
        application.recovery_time = judged.or(unjudged);
        if let Some((failure, site)) = worst.and_then(|failure| Some((failure, self.site(failure)?))) {
            application.disaster = Some(failure.into());
            let has_several = self.times.len() > 1 && self.sites().is_some();
            application.site = has_several.then(|| site.into());
        }
    }
}
