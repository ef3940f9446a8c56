//! Compiles the objectives of a scenario: which failures each covers, and what value it has in one trial.
//!
//! The *subject* of an objective is what its `of` names: user groups, a feature or services. The other files of this
//! folder add methods to [`CompiledObjective`], each for one topic.
//!
//! May use `critical_path`.

mod availability;
mod commit;
mod contract;
mod coverage;
mod decision;
mod durability;
mod frequency;
mod hazard;
mod hosts;
mod judge;
mod measure;
mod narrowing;
mod normal_outages;
mod premises;
mod readings;
mod recovery_time;
mod rto;
mod selection;
mod services;
pub(crate) mod transients;

pub(crate) use durability::saturation_of;
use hadr_record::binomial::BinomialTest;
use hadr_record::{Key, Outcome, TrialRecord};
use hadr_results::Kind;
use hadr_scenario::model::{BacklogDelay, Coverage, Objective, Rpo, Rto, Scenario, Utilization};
use hadr_scenario::without_place;
use hadr_sim::system::{Service, System};
pub use hazard::Hazard;
pub(crate) use readings::StricterReading;
pub(crate) use recovery_time::RecoveryTime;
use selection::Selection;
pub use selection::names_applications;
pub(crate) use selection::{SelectableFailure, named_instances};

/// An `until` of at most this share gets no threshold. See [`CompiledObjective::tolerated_share`].
const MIN_UNTIL: f64 = 1e-3;

/// An objective whose subject is resolved to indices of a [`System`].
pub struct CompiledObjective<'s> {
    pub name: &'s str,
    pub(crate) objective: &'s Objective,
    scenario: &'s Scenario,
    /// The failures to which it is restricted.
    after: Selection,
    /// The second failures to which it is restricted.
    then: Selection,
    /// Whether it covers single failures, double failures, or failures during maintenance.
    coverage: Coverage,
    /// Whether the objective is for failures during maintenance, and every maintenance has a window. It is then
    /// *confined* to certain times of the week.
    is_confined_to_windows: bool,
    /// Whether the design has only one site, whose outages are no concern of this objective.
    skips_only_site: bool,
    /// The reason that its `untested` key states. With one, it covers no failure.
    pub(crate) why_untested: Option<&'s str>,
    /// Whether the objective only measures, as in a screening, and so covers whatever is simulated.
    pub(crate) covers_all: bool,
    /// The names under `of`.
    subjects: Vec<&'s str>,
    /// What those names refer to.
    of: ObjectiveSubject,
    /// The stricter readings of an RTO, which are measured beside it.
    pub(crate) readings: Vec<StricterReading>,
    /// The pools of hosts whose utilization it limits.
    pub(crate) judged_hosts: Vec<Service>,
}

/// What an objective is about.
enum ObjectiveSubject {
    All,
    /// The named user group, or those that its `in_each` makes.
    Users(Vec<usize>),
    Feature(u32),
    /// The named services, or their copies in each place.
    Services(Vec<Service>),
}

impl<'s> CompiledObjective<'s> {
    /// Resolves all objectives of a scenario, in their order.
    pub fn all(scenario: &'s Scenario, system: &System) -> Vec<Self> {
        let has_windows =
            !scenario.maintenance.is_empty() && scenario.maintenance.values().all(|round| round.at.is_some());
        let mut objectives = Vec::new();
        for (name, objective) in &scenario.objectives {
            let coverage = objective.coverage();
            let after = Selection::new(scenario.selectors(objective.after()), scenario, system);
            let then = Selection::new(scenario.selectors(objective.then()), scenario, system);
            let names_site = after.asks_for(Kind::Site) || then.asks_for(Kind::Site);
            let mut compiled = Self {
                name,
                objective,
                scenario,
                after,
                then,
                coverage,
                is_confined_to_windows: has_windows && coverage == Coverage::DuringMaintenance,
                skips_only_site: system.failures.exempt_site.is_some() && !names_site,
                why_untested: objective.untested(),
                covers_all: false,
                subjects: objective.subjects(),
                of: resolve_subject(objective, system),
                readings: Vec::new(),
                judged_hosts: Vec::new(),
            };
            compiled.judged_hosts = compiled.find_judged_hosts(system);
            compiled.readings = compiled.find_readings(system);
            objectives.push(compiled);
        }
        objectives
    }

    /// Lists the services that a [`TrialRecord`] must watch for these objectives. The list may contain duplicates.
    pub(crate) fn timed_services(objectives: &[Self]) -> Vec<Service> {
        objectives
            .iter()
            .filter(|objective| objective.limits_recovery())
            .flat_map(Self::named_services)
            .copied()
            .collect()
    }

    /// Returns the services that the objective names.
    pub fn named_services(&self) -> &[Service] {
        if let ObjectiveSubject::Services(services) = &self.of { services } else { &[] }
    }

    /// Returns the services that hold the subject's data, or all services if the subject is no service.
    pub(crate) fn data_services(&self, system: &System) -> Vec<Service> {
        match &self.of {
            ObjectiveSubject::Services(services) => {
                services.iter().flat_map(|&service| data_services(service, system)).collect()
            }
            _ => (0..system.services.len() as Service).collect(),
        }
    }

    /// Whether an outcome is that of a double failure that misses the objective with mean times. Such a miss needs no
    /// random trials: the delay of the second failure is chosen to hit a phase of the trial with mean times, and random
    /// trials would often not hit that phase.
    pub(crate) fn is_missed_with_mean_times(&self, key: Key, outcome: &Outcome) -> bool {
        outcome.failure.is_sequence() && outcome.mean_time_figures.get(&key).is_some_and(|value| *value > self.limit())
    }

    /// Returns the objective's value in one trial, in seconds or as a utilization. It is infinite if service never
    /// recovers or all data is lost.
    pub fn measure(&self, record: &TrialRecord, system: &System) -> f64 {
        self.worst_subject(record, system).map_or(0.0, |(_, value)| value)
    }

    /// Returns the name of the user group, service or pool with the highest value in one trial, and that value.
    pub(crate) fn worst_subject<'n>(&self, record: &TrialRecord, system: &'n System) -> Option<(&'n str, f64)> {
        let name = |service: Service| system.service(service).name.as_str();
        let mut worst = None;
        // The first of equal values is kept.
        let mut consider = |subject: &'n str, value: f64| {
            if worst.is_none_or(|(_, highest)| value > highest) {
                worst = Some((subject, value));
            }
        };
        match self.objective {
            Objective::Rto(rto) => {
                for recovery in self.recovery_times(rto, record, system) {
                    consider(recovery.interruption.subject(system), recovery.duration());
                }
            }
            Objective::Rpo(_) => {
                for service in self.data_services(system) {
                    let seconds_lost = record.seconds_lost(service);
                    if seconds_lost > 0.0 {
                        consider(name(service), seconds_lost);
                    }
                }
            }
            Objective::Utilization(_) => {
                let (pool, utilization) = self.busiest_pool(record, system)?;
                consider(name(pool), utilization);
            }
            Objective::Delay(_) => {
                for &(group, figures) in &record.backlogs {
                    if self.covers_group(group) {
                        consider(&system.user_group(group).name, figures.longest.seconds);
                    }
                }
            }
            Objective::Availability(_)
            | Objective::TotalLoss(_)
            | Objective::WriteLoss(_)
            | Objective::CommitDelay(_) => {}
        }
        worst
    }

    /// Returns the covered pool with the highest peak utilization and that utilization, or `None` if no covered pool
    /// has a capacity.
    pub(crate) fn busiest_pool(&self, record: &TrialRecord, system: &System) -> Option<(Service, f64)> {
        let mut busiest: Option<(Service, f64)> = None;
        // The last of equal pools is kept.
        let mut consider = |pool: Service, utilization: f64| {
            if busiest.is_none_or(|(_, highest)| utilization.total_cmp(&highest).is_ge()) {
                busiest = Some((pool, utilization));
            }
        };
        for pool in self.covered_pools(system) {
            let capacity = system.service(pool).capacity;
            if capacity.is_finite() {
                let load = record.loads.judged.judged_load(
                    pool as usize,
                    record.loads.peaks[pool as usize],
                    self.objective.hours(),
                );
                consider(pool, rounded(load / capacity));
            }
        }
        for &pool in &self.judged_hosts {
            consider(pool, record.loads.hosts.peak_of(pool).map_or(0.0, |hosts| rounded(hosts.peak.utilization())));
        }
        busiest
    }

    /// Returns the objective, if it limits the utilization of this pool. A pool without a capacity has no utilization.
    pub(crate) fn utilization_of(&self, pool: Service, system: &System) -> Option<&'s Utilization> {
        let Objective::Utilization(objective) = self.objective else { return None };
        let has_capacity = system.service(pool).capacity.is_finite();
        let is_judged =
            (has_capacity && self.covered_pools(system).contains(&pool)) || self.judged_hosts.contains(&pool);
        is_judged.then_some(objective)
    }

    /// Returns the pools for which the objective says how much load is acceptable.
    pub(crate) fn limited_pools(&self, system: &System) -> Vec<Service> {
        match self.objective {
            Objective::Utilization(_) => self.covered_pools(system),
            _ => self.pure_consumers(system),
        }
    }

    /// Returns the pools whose only load comes from the backlogs that the objective covers. Work beyond their capacity
    /// is queued, not lost.
    pub(crate) fn pure_consumers(&self, system: &System) -> Vec<Service> {
        let Objective::Delay(_) = self.objective else { return Vec::new() };
        let graph = &system.graph;
        let pure =
            graph.consumers.iter().filter(|&&id| graph.takes_only_backlogs(id, |group| self.covers_group(group.0)));
        pure.map(|pool| pool.0).collect()
    }

    pub(crate) fn covers_group(&self, group: u32) -> bool {
        match &self.of {
            ObjectiveSubject::Users(only) => only.contains(&(group as usize)),
            _ => true,
        }
    }

    /// Returns the services that the objective names, with their members at any depth, or all services if it names
    /// none.
    fn covered_pools(&self, system: &System) -> Vec<Service> {
        let mut pools = self.data_services(system);
        if self.named_services().is_empty() {
            return pools;
        }
        pools.extend(self.named_services());
        // The list is its own queue: members are appended, and later searched for members of their own.
        let mut next = 0;
        while next < pools.len() {
            let mut members = system.service(pools[next]).members.clone();
            members.retain(|member| !pools.contains(member));
            pools.append(&mut members);
            next += 1;
        }
        pools
    }

    /// Returns the share of an RTO's subject that may still be affected when its clock stops. Users return gradually,
    /// in a ramp, and a trial needs an event at the step of the ramp that crosses this share. Returns `None` if the
    /// objective has no such threshold.
    pub(crate) fn tolerated_share(&self) -> Option<f64> {
        let Objective::Rto(rto) = self.objective else { return None };
        let is_of_feature = matches!(self.of, ObjectiveSubject::Feature(_));
        let has_threshold = !is_of_feature && MIN_UNTIL < rto.until.0 && rto.until.0 < 1.0;
        has_threshold.then_some(1.0 - rto.until.0)
    }

    /// Whether the objective is an RTO of services or user groups, none of which a failure can interrupt. `has_service`
    /// and `has_users` say which services and groups the failure can interrupt.
    pub(crate) fn is_out_of_reach(
        &self,
        has_service: &dyn Fn(Service) -> bool,
        has_users: &dyn Fn(u32) -> bool,
    ) -> bool {
        match (self.objective, &self.of) {
            (Objective::Rto(_), ObjectiveSubject::Services(services)) => {
                !services.iter().any(|&service| has_service(service))
            }
            (Objective::Rto(_), ObjectiveSubject::Users(groups)) => {
                !groups.iter().any(|&group| has_users(group as u32))
            }
            _ => false,
        }
    }

    /// Whether its verdict lists every failure that interrupts service, and not only the worst.
    pub(crate) fn lists_failures(&self) -> bool {
        matches!(self.objective, Objective::Rto(_))
    }

    pub(crate) fn limits_recovery(&self) -> bool {
        matches!(self.objective, Objective::Rto(_))
    }

    pub(crate) fn limits_data_loss(&self) -> bool {
        matches!(self.objective, Objective::Rpo(_))
    }

    pub(crate) fn limits_load(&self) -> bool {
        matches!(self.objective, Objective::Utilization(_))
    }

    /// Returns a binomial test without trials, or `None` if the objective is not judged for each failure.
    pub(crate) fn test(&self) -> Option<BinomialTest> {
        match self.objective {
            Objective::Rto(Rto { at_most, confidence, .. })
            | Objective::Rpo(Rpo { at_most, confidence, .. })
            | Objective::Delay(BacklogDelay { at_most, confidence, .. }) => {
                Some(BinomialTest::new(at_most.0, confidence.0))
            }
            Objective::Utilization(utilization) => {
                Some(BinomialTest::new(rounded(utilization.at_most.0), utilization.confidence.0))
            }
            Objective::Availability(_)
            | Objective::TotalLoss(_)
            | Objective::WriteLoss(_)
            | Objective::CommitDelay(_) => None,
        }
    }
}

/// Returns the confidence interval of the highest of several figures: the highest lower bound, and the highest upper
/// bound.
fn interval_of_worst(intervals: impl Iterator<Item = (f64, f64)>) -> (f64, f64) {
    let mut highest_low = 0.0;
    let mut highest_high = 0.0;
    for (low, high) in intervals {
        highest_low = low.max(highest_low);
        highest_high = high.max(highest_high);
    }
    (highest_low, highest_high)
}

/// Removes rounding error from a utilization, so that a pool exactly at the limit meets it.
fn rounded(utilization: f64) -> f64 {
    (utilization * 1e9).round() / 1e9
}

fn resolve_subject(objective: &Objective, system: &System) -> ObjectiveSubject {
    let names = objective.subjects();
    // An objective on loss frequency finds its data sets by name.
    if names.is_empty() || objective.loss_limit().is_some() {
        return ObjectiveSubject::All;
    }
    if names.len() > 1 || matches!(objective, Objective::Utilization(_) | Objective::CommitDelay(_)) {
        return services(&names, system);
    }
    subject(names[0], objective, system)
}

/// Resolves a single name to a user group, a feature, a service, or the user groups of an `in_each`.
fn subject(name: &str, objective: &Objective, system: &System) -> ObjectiveSubject {
    if let Some(user_group) = system.user_groups.iter().position(|user_group| user_group.name == name) {
        return ObjectiveSubject::Users(vec![user_group]);
    }
    if let Some(feature) = system.traffic.features.iter().position(|feature| feature.name == name) {
        return ObjectiveSubject::Feature(feature as u32);
    }
    // An availability or a delay cannot be that of a service.
    if !matches!(objective, Objective::Availability(_) | Objective::Delay(_))
        && system.services.iter().any(|service| service.name == name || service.base == name)
    {
        return services(&[name], system);
    }
    let groups = system.user_groups.iter().enumerate().filter(|(_, group)| without_place(&group.name) == name);
    ObjectiveSubject::Users(groups.map(|(group, _)| group).collect())
}

fn services(names: &[&str], system: &System) -> ObjectiveSubject {
    let services = (0..)
        .zip(&system.services)
        .filter(|(_, service)| names.contains(&&*service.name) || names.contains(&&*service.base));
    ObjectiveSubject::Services(services.map(|(service, _)| service).collect())
}

/// Returns the services that hold the data of `service`: itself, or its members.
fn data_services(service: Service, system: &System) -> Vec<Service> {
    let spec = system.service(service);
    if !spec.partitions.is_empty() || spec.members.is_empty() {
        return vec![service];
    }
    spec.members.iter().flat_map(|&member| data_services(member, system)).collect()
}
