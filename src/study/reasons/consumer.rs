//! Why the consumer of a backlog has stopped or slowed down in a trial.

use super::deciding::DecidingTrial;
use super::recovery;
use crate::record::TrialRecord;
use crate::record::baseline::Affected;
use crate::record::critical_path::Interruption;
use crate::trial::failure_study::FailureStudy;
use hadr_results::amount::{count, lasting, time};
use hadr_results::reason::{Factor, FactorFields, FactorKind};
use hadr_sim::system::{Level, Service};
use hadr_sim::{Observer, Trial};

/// The cause of the consumer's longest outage, and its longest time with fewer instances; the longer first.
pub(super) fn factors(study: &FailureStudy, deciding: &DecidingTrial, service: Service) -> Vec<Factor> {
    let mut states = States { service, periods: Vec::new() };
    let (record, _) = deciding.observe(study, &mut states);

    let outage = states.longest(|state| state == State::Down);
    let mut factors = match outage {
        Some((_, period)) => causes_of_outage(study, deciding, period, &record),
        None => Vec::new(),
    };
    let reduced = states.longest(|state| matches!(state, State::Serving { down: 1.., .. }));
    let Some((State::Serving { up, down }, period)) = reduced else { return factors };
    let Some(factor) = fewer_instances(study, service, up, down, period) else { return factors };
    let is_longer = outage.is_none_or(|(_, outage)| outage.duration() < period.duration());
    if is_longer {
        factors.insert(0, factor);
    } else {
        factors.push(factor);
    }
    factors
}

/// The first obstacle to the end of an outage, and the longest wait in it.
fn causes_of_outage(
    study: &FailureStudy,
    deciding: &DecidingTrial,
    outage: Interruption,
    record: &TrialRecord,
) -> Vec<Factor> {
    let mut factors = Vec::new();
    let path = recovery::path(study, deciding, outage, record);
    if let Some(obstacle) = path.obstacles.into_iter().next() {
        factors.push(FactorFields { kind: FactorKind::Down, text: obstacle.text, key: obstacle.key }.build());
    }
    if let Some(wait) = path.waits.into_iter().max_by(|a, b| a.duration.total_cmp(&b.duration)) {
        let text = format!("its longest wait: {} {}", time(wait.duration), wait.text);
        factors.push(FactorFields { kind: FactorKind::Down, text, key: wait.key }.build());
    }
    factors
}

/// Describes a period with some instances `down`. None if that does not reduce the capacity of the service.
fn fewer_instances(
    study: &FailureStudy,
    service: Service,
    up: usize,
    down: usize,
    period: Interruption,
) -> Option<Factor> {
    let system = study.context.system;
    let spec = system.service(service);
    let capacity_follows_instances = spec.capacity.is_finite() && spec.partitions.is_empty();
    if !capacity_follows_instances {
        return None;
    }
    let mut text = format!("{} has {up} of {} instances {}", spec.name, up + down, lasting(period.duration()));
    if study.scenario.services[&spec.name].capacities.is_empty() {
        text += &format!(", at {} {} each", count(system.load(service, spec.capacity)), system.unit_of(service));
    }
    Some(Factor::new(FactorKind::Down, text, Some(format!("services.{}.instances", spec.name))))
}

#[derive(Clone, Copy, PartialEq)]
enum State {
    Down,
    /// Counts of instances.
    Serving {
        up: usize,
        down: usize,
    },
}

/// Records the consecutive periods in which a service keeps one state.
struct States {
    service: Service,
    periods: Vec<(State, Interruption)>,
}

impl States {
    /// The longest period in a wanted state; the last one in a tie.
    fn longest(&self, is_wanted: fn(State) -> bool) -> Option<(State, Interruption)> {
        let wanted = self.periods.iter().filter(|(state, _)| is_wanted(*state));
        wanted.max_by(|(_, a), (_, b)| a.duration().total_cmp(&b.duration())).copied()
    }
}

impl Observer for States {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, Trial { system, health, serve, at, .. }: &Trial) {
        let service = self.service;
        let instances = system.service(service).instances.clone().filter(|&one| health.is_provisioned(one));
        let up = instances.clone().filter(|&one| health.up(one)).count();
        let state = match serve.level(service, system.anywhere(), system, health) {
            Level::Nothing => State::Down,
            _ => State::Serving { up, down: instances.count() - up },
        };
        match self.periods.last_mut() {
            Some((last, _)) if *last == state => return,
            Some((_, period)) => period.end = at.now,
            None => {}
        }
        let affected = Affected::Service { service, full: false };
        self.periods.push((state, Interruption::new(affected, at.now, f64::INFINITY)));
    }
}
