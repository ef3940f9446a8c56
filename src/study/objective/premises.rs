//! Answers what the conditions of a verdict need to know about its objective.
//!
//! The *conditions* are the assumptions on which a verdict rests. An *open question* is an assumption that the user has
//! not confirmed, and that could reverse a pass.

use super::{CompiledObjective, ObjectiveSubject};
use crate::critical_path::Interruption;
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_record::{DowntimeMeasure, TrialRecord};
use hadr_results::objective::excluded::Excluded;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::{Accepted, Objective, ServedAt};
use hadr_sim::system::{Service, System};
use std::ops::Range;

impl CompiledObjective<'_> {
    /// Returns the path of one of the objective's keys, such as `objectives.back.rto.level`.
    pub(crate) fn key(&self, key: &str) -> String {
        format!("objectives.{}.{}.{key}", self.name, self.objective.key())
    }

    pub(crate) fn is_annual(&self) -> bool {
        self.objective.is_annual()
    }

    pub(crate) fn limits_downtime(&self) -> bool {
        matches!(self.objective, Objective::Availability(_))
    }

    /// Whether the objective is an RTO or an availability.
    pub(crate) fn limits_outages(&self) -> bool {
        self.limits_recovery() || self.limits_downtime()
    }

    /// Whether the objective is an RTO that a failback can miss although it mostly degrades service: one on failbacks,
    /// or one on full service after any failure.
    pub(crate) fn times_degraded_failbacks(&self) -> bool {
        let Objective::Rto(rto) = self.objective else { return false };
        self.is_on_failbacks() || (self.after.is_any() && rto.level == ServedAt::Full)
    }

    pub(crate) fn accepts(&self, reading: Accepted) -> bool {
        self.objective.accepts().contains(&reading)
    }

    pub(crate) fn limits_loss_frequency(&self) -> bool {
        matches!(self.objective, Objective::TotalLoss(_) | Objective::WriteLoss(_))
    }

    /// Returns the name of the feature that the objective is about, if any.
    pub(crate) fn feature(&self) -> Option<&str> {
        if let ObjectiveSubject::Feature(_) = self.of { self.subjects.first().copied() } else { None }
    }

    /// Describes the value that the objective would have under another assumption. `when` is the label of a failure.
    pub(crate) fn value_under_other_assumption(&self, value: f64, when: Option<String>) -> Otherwise {
        Otherwise { metric: self.limited_measure().metric, value, limit: self.limit(), when, is_typical: false }
    }

    /// Words the question whether degraded service counts, which both the failures and the annual estimate can raise.
    pub(crate) fn question_on_full_service(&self, otherwise: Otherwise) -> OpenQuestion {
        let question = OpenQuestion {
            topic: "whether degraded service counts".into(),
            statement: "degraded service counts as available".into(),
            before_figure: Some("; for full service, ".into()),
            excludes: Some(Excluded::FullService),
            ..OpenQuestion::new("full_service", Vec::new(), self.key("level"), Some(otherwise))
        };
        let replies = [Reply::assumed("yes").value("limited"), Reply::otherwise("no").value("full")];
        question.asking("Does degraded service count as available?", replies)
    }

    /// Returns the objective's subjects, and all that they need. For an objective on data, it returns the services that
    /// hold the data.
    pub(crate) fn dependencies(&self, system: &System) -> Dependencies {
        let mut subjects = Vec::new();
        let groups = 0..system.user_groups.len();
        match self.objective {
            Objective::Rto(rto) => self.visit_subjects(rto, system, |affected, _| subjects.push(affected)),
            Objective::Availability(_) => {
                subjects.extend(groups.filter_map(|group| self.counted_outages(group, system)))
            }
            Objective::Utilization(_) | Objective::Delay(_) => {
                let covered = groups.filter(|&group| self.covers_group(group as u32));
                subjects.extend(covered.map(|group| OutageSubject::Users { group, full: true }));
            }
            Objective::CommitDelay(_) => return Dependencies::only(self.committing_services(system)),
            Objective::Rpo(_) | Objective::TotalLoss(_) | Objective::WriteLoss(_) => {
                let mut holders = [self.data_services(system), self.data_holders(system)].concat();
                holders.retain(|&service| !system.is_stateless(service));
                return Dependencies::only(holders);
            }
        }
        Dependencies::of_all(&subjects, system)
    }

    /// Returns the covered pools that have a capacity for users. Pools of hosts are left out, since their load consists
    /// of guests.
    pub(crate) fn loaded_pools(&self, system: &System) -> Vec<Service> {
        let mut pools = self.covered_pools(system);
        pools.retain(|&pool| system.service(pool).capacity.is_finite() && !system.hosting.hosts.contains_key(&pool));
        pools
    }

    /// Returns the interruptions that an RTO covers, on its clock.
    pub(crate) fn covered_interruptions(&self, record: &TrialRecord, system: &System) -> Vec<Interruption> {
        let Objective::Rto(rto) = self.objective else { return Vec::new() };
        self.timed_interruptions(rto, record, system)
    }

    /// Returns which outages of a user group an availability counts.
    fn counted_outages(&self, group: usize, system: &System) -> Option<OutageSubject> {
        let measure = self.measure_for(group, system)?;
        Some(match measure.feature() {
            Some(position) => OutageSubject::Feature { group, position },
            None => OutageSubject::Users { group, full: measure.column == DowntimeMeasure::FULL_SERVICE },
        })
    }

    /// Returns, for each user group, the seconds of downtime per user that an availability counts within a period of a
    /// trial.
    pub(crate) fn downtimes(&self, record: &TrialRecord, period: &Range<f64>, system: &System) -> Vec<f64> {
        let length = |from: f64, to: f64| (to.min(period.end) - from.max(period.start)).max(0.0);
        let mut downtimes = Vec::new();
        for (group, spec) in system.user_groups.iter().enumerate() {
            downtimes.push(match self.counted_outages(group, system) {
                Some(OutageSubject::Users { full, .. }) => {
                    let segments = record.user_groups[group].affected(full);
                    segments
                        .map(|[(from, first), (to, last)]| (first + last) / 2.0 / spec.count * length(from, to))
                        .sum()
                }
                Some(feature) => record.outages(feature, 0.0).into_iter().map(|(from, to)| length(from, to)).sum(),
                None => 0.0,
            });
        }
        downtimes
    }

    /// Returns what an outage adds to the figure of an availability, if it lasts `downtime` and recurs every `interval`
    /// seconds. If the objective limits missed windows, an outage counts only if it alone makes a window miss.
    pub(crate) fn annual_effect(&self, downtime: f64, interval: f64) -> f64 {
        let Objective::Availability(availability) = self.objective else { return 0.0 };
        match (self.allowed_misses(), availability.window) {
            (Some(_), Some(window)) if downtime > window.0 * (1.0 - availability.at_least.0) => window.0 / interval,
            (Some(_), _) => 0.0,
            (None, _) => downtime / interval,
        }
    }
}
