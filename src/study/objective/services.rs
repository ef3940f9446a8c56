//! Measures an RTO or an RPO for each of the services that it names, and compares an RTO of services with the recovery
//! of their users.

use super::{CompiledObjective, ObjectiveSubject, RecoveryTime, data_services};
use hadr_core::phrase::some_of;
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::figure::amount::time;
use hadr_results::objective::note::{NAMED, NAMED_FAILURES, UsersDownLonger};
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::{Held, Verdict};
use hadr_scenario::model::{Coverage, Objective, ServedAt};
use hadr_sim::system::graph::PoolId;
use hadr_sim::system::{Service, System};
use std::collections::BTreeMap;

/// Users get a note if they are down longer than their services by this factor, or if they exceed the limit.
const NOTABLY_LONGER: f64 = 1.01;

impl CompiledObjective<'_> {
    /// Whether `of` names several services.
    pub(crate) fn has_list(&self) -> bool {
        self.subjects.len() > 1
    }

    /// Whether it covers a second failure, or a failure during maintenance.
    pub(crate) fn covers_sequences(&self) -> bool {
        self.coverage != Coverage::Single
    }

    /// Returns the longest recovery time of each service that an RTO names.
    pub(crate) fn recoveries_by_service(
        &self,
        record: &TrialRecord,
        system: &System,
    ) -> BTreeMap<Service, RecoveryTime> {
        let mut longest = BTreeMap::new();
        let Objective::Rto(rto) = self.objective else { return longest };
        for recovery in self.recovery_times(rto, record, system) {
            let OutageSubject::Service { service, .. } = recovery.interruption.affected else { continue };
            if recovery.duration() > longest.get(&service).map_or(0.0, RecoveryTime::duration) {
                longest.insert(service, recovery);
            }
        }
        longest
    }

    /// Returns the value of an RTO or an RPO for each service that it names, in seconds and in the order of
    /// [`Self::named_services`].
    pub(crate) fn measure_each(&self, record: &TrialRecord, system: &System) -> Vec<f64> {
        assert!(self.limits_recovery() || self.limits_data_loss());
        let recoveries = self.recoveries_by_service(record, system);
        let mut values = Vec::with_capacity(self.named_services().len());
        for &service in self.named_services() {
            let seconds = if self.limits_recovery() {
                recoveries.get(&service).map_or(0.0, RecoveryTime::duration)
            } else {
                worst_data_loss(service, record, system)
            };
            values.push(seconds);
        }
        values
    }

    /// For an RTO of services that is met, returns a note if their users are down longer than the services. The note
    /// gives the longest interruption of users, among the covered failures that interrupt a service which they need.
    /// `number` is the objective's index.
    pub(crate) fn users_down_longer(
        &self,
        number: u32,
        verdict: &Verdict,
        outcomes: &[Outcome],
        system: &System,
    ) -> Option<Remark> {
        let Objective::Rto(rto) = self.objective else { return None };
        if self.named_services().is_empty() || verdict.verdict != Held::Met {
            return None;
        }
        let full = rto.level == ServedAt::Full;
        let users = self.users_by_service(full, system);
        let mut longest_of_services: f64 = 0.0;
        let mut worst: Option<(RecoveryTime, &Outcome)> = None;
        for outcome in outcomes.iter().filter(|outcome| outcome.mean_time_figures.contains_key(&Key::objective(number)))
        {
            let record = &outcome.mean_time_record;
            longest_of_services = longest_of_services.max(self.measure(record, system));
            let mut groups = Vec::new();
            for (&service, its_users) in &users {
                if !record.service_outages(service, full).is_empty() {
                    groups.extend(its_users);
                }
            }
            if let Some(longest) = self.for_users(groups).longest_recovery(record, system)
                && worst.as_ref().is_none_or(|(known, _)| longest.duration() > known.duration())
            {
                worst = Some((longest, outcome));
            }
        }
        let (longest, outcome) = worst?;
        let duration = longest.duration();
        let notable_duration = (longest_of_services * NOTABLY_LONGER).min(self.limit().max(longest_of_services));
        let is_longer = duration > notable_duration;
        let subject = longest.interruption.subject(system).into();
        is_longer.then(|| UsersDownLonger { subject, when: outcome.failure.label(), duration }.remark())
    }

    /// Returns a note for an RTO that one pool of a service with `in_each` misses, if some of its users are back in
    /// time.
    pub(crate) fn users_back_sooner(&self, verdict: &Verdict, outcomes: &[Outcome], system: &System) -> Option<Remark> {
        let Objective::Rto(rto) = self.objective else { return None };
        let subject = verdict.figure.as_ref()?.of.as_ref()?;
        let &pool = self.named_services().iter().find(|&&service| system.service(service).name == *subject)?;
        if verdict.verdict != Held::Missed || self.subjects.contains(&subject.as_str()) {
            return None;
        }
        let worst = outcomes.iter().find(|outcome| verdict.when.as_ref() == Some(&outcome.failure.name))?;
        let mut users = Vec::new();
        for group in self.users_by_service(rto.level == ServedAt::Full, system).remove(&pool)? {
            let duration = self.for_users(vec![group]).measure(&worst.mean_time_record, system);
            if duration <= self.limit() && duration < self.measure(&worst.mean_time_record, system) {
                users.push((system.user_groups[group].name.clone(), duration));
            }
        }
        users.sort_by(|(_, a), (_, b)| b.total_cmp(a));
        if users.is_empty() {
            return None;
        }
        let times = users.iter().map(|(group, duration)| format!("{group} after {}", time(*duration)));
        let text = format!(
            "it judges the pool in each place, {subject} too; with mean times, these of its users are back in time: {}",
            some_of(times, NAMED_FAILURES)
        );
        let advice = "; to judge that, remove `of`, or name a user group there";
        Some(
            Remark::new("users_back_sooner", Effect::Reason, text)
                .advise(advice)
                .with("subject", subject)
                .with("users", users),
        )
    }

    /// Returns the same objective with these user groups as its subject.
    fn for_users(&self, groups: Vec<usize>) -> Self {
        Self {
            of: ObjectiveSubject::Users(groups),
            subjects: Vec::new(),
            readings: Vec::new(),
            judged_hosts: Vec::new(),
            after: self.after.clone(),
            then: self.then.clone(),
            ..*self
        }
    }

    /// For an RTO that is met, returns a note on the service-wide outages of the services that its subject needs. Such
    /// outages are not among the failures that an RTO covers.
    pub(crate) fn uncovered_outages(&self, verdict: &Verdict, system: &System) -> Option<Remark> {
        let Objective::Rto(rto) = self.objective else { return None };
        let stated = &system.failures.releases[system.failures.bad_releases..];
        if stated.is_empty() || verdict.verdict != Held::Met {
            return None;
        }
        let mut needs = Vec::new();
        self.visit_subjects(rto, system, |subject, _| needs.push(Dependencies::of(subject, system)));
        let mut outages = Vec::new();
        // A corruption is a release too, but has no instances.
        for outage in stated {
            let mut services = outage.instances.iter().map(|&instance| system.service_of(instance));
            if services.any(|service| needs.iter().any(|needed| needed.contains(service))) {
                outages.push(outage.name.clone());
            }
        }
        if outages.is_empty() {
            return None;
        }
        let text = format!("service-wide outages count only in annual figures ({})", some_of(&outages, NAMED));
        Some(Remark::new("outages_not_covered", Effect::NotCovered, text).with("outages", outages))
    }

    /// Maps each of the objective's services to the user groups that need it, other than for a feature alone. With
    /// `full`, this includes the groups that its outage only degrades.
    fn users_by_service(&self, full: bool, system: &System) -> BTreeMap<Service, Vec<usize>> {
        let mut users: BTreeMap<Service, Vec<usize>> = BTreeMap::new();
        for group in 0..system.user_groups.len() {
            let needed = Dependencies::of(OutageSubject::Users { group, full }, system);
            for &service in self.named_services().iter().filter(|&&service| needed.contains(service)) {
                let flows = system.graph.pools[PoolId(service)].flows;
                if system.graph.flows[flows].iter().any(|flow| flow.group.0 as usize == group) {
                    users.entry(service).or_default().push(group);
                }
            }
        }
        users
    }
}

/// Returns the most seconds of writes that any holder of a service's data has lost for good.
fn worst_data_loss(service: Service, record: &TrialRecord, system: &System) -> f64 {
    let mut worst: f64 = 0.0;
    for holder in data_services(service, system) {
        worst = worst.max(record.seconds_lost(holder));
    }
    worst
}
