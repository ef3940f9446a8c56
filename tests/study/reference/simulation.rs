//! Simulates one case, and measures every objective in it.

use super::failures::{Case, Cause, Step, is_corruption};
use super::fault::{Fault, Problem, Stop};
use super::objective::{Figure, Objective};
use super::observer::Recorder;
use super::outages::Outages;
use super::product::BEYOND_LIMITS;
use super::script::Script;
use super::week::{WEEK, Windows, next_demand_step};
use crate::support::{NEVER, all_partitions, instance_of};
use hadr::results::Kind;
use hadr::scenario::Scenario;
use hadr::scenario::model::{self, Overload, ServedAt, Since};
use hadr_record::TrialRecord;
use hadr_sim::engine::{Law, RandomSource};
use hadr_sim::system::{Component, Instance, Service, System};
use hadr_sim::{Injection, SchedulePhase, Trial, TrialSetup};
use hadr_study::objective::CompiledObjective;
use std::cell::{Cell, OnceCell};
use std::collections::BTreeMap;

/// A later step of demand can prolong a trial, up to the next one. An autoscaler that is always behind never settles.
const MAX_REPETITIONS: u32 = 4;

pub struct Simulation {
    pub scenario: Scenario,
    pub system: System,
    pub windows: Windows,
    /// The judge has pinned all base backups and batches, so this chooses only the age of the logs, and which backups
    /// maintenance aborts.
    pub phase: SchedulePhase,
    /// The instants of all measured trials so far: a deterministic measure of their cost.
    pub instants: Cell<usize>,
    /// The same system with `overload: serve` everywhere, if that is another one. Its load is the demand offered.
    offered: Option<System>,
    /// By RTO: two weeks without a failure. None for a crash loop.
    normal: OnceCell<Option<BTreeMap<String, Outages>>>,
}

/// The result of one trial.
#[derive(Clone)]
pub struct Measured {
    /// One value for each objective, in the order of the objectives.
    pub values: Vec<f64>,
    /// When the last repair or the round of maintenance ended; infinite if it never did.
    pub over: f64,
}

/// The state of a system at one time.
pub struct State {
    /// The components that work. Only these can fail.
    pub working: Vec<Component>,
    pub primaries: Vec<Instance>,
}

impl Simulation {
    pub fn new(scenario: &Scenario, windows: Windows) -> Self {
        let mut serving = scenario.clone();
        for service in serving.services.values_mut() {
            service.overload = Overload::Serve;
            service.collapses = false;
        }
        let differs =
            scenario.services.values().any(|service| service.overload != Overload::Serve || service.collapses);
        let offered = differs.then(|| System::new(&serving));
        Self {
            scenario: scenario.clone(),
            system: System::new(scenario),
            windows,
            phase: SchedulePhase::Oldest,
            instants: Cell::new(0),
            offered,
            normal: OnceCell::new(),
        }
    }

    /// Every repair takes its mean time, even in a random trial.
    pub fn with_fixed_repairs(mut self) -> Self {
        for system in [&mut self.system].into_iter().chain(&mut self.offered) {
            for index in 0..system.failures.modes.len() {
                let part = &system.failures.modes[index];
                // The time until a corruption is noticed is no repair.
                if !matches!(part.component, Component::Release(release) if is_corruption(release, system)) {
                    let mode = &mut system.failures.parameters[part.mode as usize];
                    mode.repair = Law::Fixed(mode.repair.mean());
                }
            }
        }
        if let Some(mttr) = &mut self.scenario.assume.server.mttr {
            let mean = hadr::scenario::value::Span(Law::exponential_by_default(mttr).mean());
            *mttr = hadr::scenario::value::Law::Uniform([mean, mean]);
        }
        self
    }

    pub fn measure(
        &self,
        case: &Case,
        random_source: RandomSource,
        objectives: &[Objective],
    ) -> Result<Measured, Stop> {
        let mut measured = self.measure_in(&self.system, case, random_source, objectives)?;
        let limits_load = |objective: &Objective| objective.figure == Figure::Utilization;
        if let Some(system) = &self.offered
            && objectives.iter().any(limits_load)
        {
            let offered = self.measure_in(system, case, random_source, objectives)?;
            for (index, _) in objectives.iter().enumerate().filter(|(_, objective)| limits_load(objective)) {
                measured.values[index] = measured.values[index].max(offered.values[index]);
            }
        }
        Ok(measured)
    }

    fn measure_in(
        &self,
        system: &System,
        case: &Case,
        random_source: RandomSource,
        objectives: &[Objective],
    ) -> Result<Measured, Stop> {
        let goals = CompiledObjective::all(&self.scenario, system);
        let watched: Vec<Service> = goals.iter().flat_map(CompiledObjective::named_services).copied().collect();
        let has_load_hours = objectives.iter().any(|objective| objective.load_hours().is_some());
        let mut script = Script::new(case, random_source, &self.scenario, system);
        let horizon = script.horizon(case, self.windows.delay_recovery());
        let normal =
            self.normal.get_or_init(|| self.without_failures([0.0, 2.0 * WEEK], 2.0 * WEEK, RandomSource::Expected));
        let normal = normal.as_ref().ok_or(Stop::NeedsHorizon)?;
        let has_autoscaler = self.scenario.services.values().any(|service| service.autoscale.is_some());
        // These RTOs treat a failback differently from its failure.
        let times_failbacks = |name: &str| {
            let is_concerned =
                |objective: &Objective| !objective.has_after() || objective.after == Some(Kind::Failback);
            self.may_fail_back() && objectives.iter().any(|objective| objective.name == name && is_concerned(objective))
        };
        let has_own_clock = |name: &str| {
            let times_services = || goals.iter().any(|goal| goal.name == name && !goal.named_services().is_empty());
            normal.get(name).is_some_and(|outages| outages.rto.since == Since::Decision || times_services())
        };
        let may_have_normal_outages = has_autoscaler || normal.values().any(Outages::has_any);
        let is_compared = std::ptr::eq(system, &self.system)
            && (may_have_normal_outages || normal.keys().any(|name| has_own_clock(name) || times_failbacks(name)));
        let ends_collapsed = Cell::new(false);
        let run = |script: &Script| {
            let mut recorder = Recorder::new(&script.actions, &watched, system);
            recorder.has_horizon = self.scenario.study.incidents.horizon.is_some();
            if is_compared {
                recorder.rtos = self.rtos();
            }
            if has_load_hours {
                recorder.record_loads(system);
            }
            let mut trial = Trial::new(system);
            trial.clock.schedule_phase = self.phase;
            let result = trial.run_from_start(&options(&script.actions, random_source), horizon, &mut recorder);
            self.instants.set(self.instants.get() + recorder.instants);
            if recorder.is_too_busy() {
                return Err(Stop::NeedsHorizon);
            }
            if trial.events.exceeded.is_some() {
                return Err(Stop::Skip(BEYOND_LIMITS));
            }
            let mut services = 0..trial.system.services.len() as Service;
            ends_collapsed.set(services.any(|service| trial.traffic.has_collapsed(service, trial.system)));
            recorder.history.finish(&trial);
            result.map_err(|_| Fault::new(Problem::Unsettled, format!("{case:?} with {random_source:?}")))?;
            recorder.record = std::mem::take(&mut recorder.record).finish(&mut trial);
            // Brief peaks come from random phases, so with mean times every load counts.
            // So does one that a pool would really have crashed under.
            for (pool, (spec, &actual)) in self.system.services.iter().zip(&recorder.actual_peaks).enumerate() {
                if random_source == RandomSource::Expected
                    || spec.overload == Overload::Crash && actual > spec.capacity * 1.000_001
                {
                    recorder.record.loads.peaks[pool] = actual;
                }
            }
            Ok(recorder)
        };

        let mut recorder = run(&script)?;
        // Demand follows its profile until the last repair, whose time may be known only from a trial.
        let has_profile = self.scenario.users.values().any(|users| users.demand.is_some());
        for _ in 0..MAX_REPETITIONS {
            let mut last = if recorder.over().is_finite() { recorder.over() } else { 0.0 };
            // It goes on until the system has settled, but not while the failback after a round waits for its window.
            if !(self.windows.delay_recovery() && script.has_maintenance()) {
                last = last.max(recorder.last_change);
            }
            if last <= script.demand_until() {
                break;
            }
            script.actions.push((last, Injection::FollowDemand));
            if has_profile {
                recorder = run(&script)?;
            }
        }

        // A collapse that has outlasted the repair can end when demand falls.
        if has_profile && ends_collapsed.get() {
            script.actions.push((script.demand_until() + WEEK, Injection::FollowDemand));
            recorder = run(&script)?;
        }

        let mut control = BTreeMap::new();
        if recorder.rtos.values().any(Outages::has_any) {
            let demand = [script.start(), script.demand_until()];
            control = if may_have_normal_outages {
                self.without_failures(demand, horizon, random_source).ok_or(Stop::NeedsHorizon)?
            } else {
                normal.clone()
            };
        }

        // Load within hours counts until a week after the last repair.
        let mut following_week = None;
        if has_load_hours {
            script.actions.push(((script.demand_until() + WEEK).min(horizon), Injection::FollowDemand));
            following_week = Some(run(&script)?);
        }

        let mut values = Vec::new();
        for objective in objectives {
            let goal = goals.iter().find(|goal| goal.name == objective.name).expect("a goal for each objective");
            values.push(match objective.load_hours() {
                None if objective.figure == Figure::Rto && matches!(case, Case::Normal) => {
                    let outages = &normal[&objective.name];
                    if outages.never_end(objective.hours, system) {
                        f64::INFINITY
                    } else if objective.limits_normal_operation() {
                        outages.longest(objective.hours)
                    } else {
                        0.0
                    }
                }
                None if control.get(&objective.name).is_some_and(|control| {
                    let has_failback = recorder.record.has_failback() && times_failbacks(&objective.name);
                    control.has_any() || has_own_clock(&objective.name) || has_failback
                }) =>
                {
                    recovery_time(
                        &self.scenario,
                        case,
                        objective,
                        &recorder.rtos[&objective.name],
                        &control[&objective.name],
                        &recorder,
                        system,
                    )
                }
                None if objective.figure == Figure::Utilization => {
                    goal.measure(&self.with_retries(recorder.record.clone()), system)
                }
                None => goal.measure(&recorder.record, system),
                Some(hours) => {
                    let mut record = recorder.record.clone();
                    let longer = following_week.as_ref().expect("a trial for load within hours");
                    // The last loads of a trial hold only as long as its last demand.
                    let known_until = script.demand_until().min(next_demand_step(&self.scenario, horizon));
                    record.loads.peaks = longer.peaks_within(hours, script.start(), known_until);
                    goal.measure(&self.with_retries(record), system)
                }
            });
        }
        Ok(Measured { values, over: recorder.over() })
    }

    fn may_fail_back(&self) -> bool {
        let is_automatic = |failover: &model::Failover| failover.failback == Some(model::Failback::Immediate);
        self.scenario.services.values().filter_map(|service| service.failover.as_ref()).any(is_automatic)
            || self.system.operations.runbooks.iter().any(|runbook| runbook.failbacks().next().is_some())
    }

    /// A pool that refuses users gets the retries of refused attempts, and one that collapses those of all requests.
    fn with_retries(&self, mut record: TrialRecord) -> TrialRecord {
        for ((peak, spec), stated) in
            record.loads.peaks.iter_mut().zip(&self.system.services).zip(self.scenario.services.values())
        {
            if *peak > spec.capacity * 1.000_001 && (stated.collapses || stated.overload == Overload::Refuse) {
                let served = if stated.collapses { 0.0 } else { spec.capacity };
                let demand = *peak;
                // Retries raise the share that is refused, which causes more retries, until the load is steady.
                loop {
                    let refused = 1.0 - served / *peak;
                    let attempts: f64 = (0..=stated.retries).map(|retry| demand * refused.powf(f64::from(retry))).sum();
                    if attempts <= *peak {
                        break;
                    }
                    *peak = attempts;
                }
            }
        }
        record
    }

    fn rtos(&self) -> BTreeMap<String, Outages> {
        let mut all = BTreeMap::new();
        for (name, objective) in &self.scenario.objectives {
            if let model::Objective::Rto(rto) = objective {
                all.insert(name.clone(), Outages::new(rto, &objective.subjects()));
            }
        }
        all
    }

    /// The outages of a trial in which only demand changes, between two times. None for a crash loop.
    fn without_failures(
        &self,
        demand: [f64; 2],
        horizon: f64,
        random_source: RandomSource,
    ) -> Option<BTreeMap<String, Outages>> {
        let mut recorder = Recorder::new(&[], &[], &self.system);
        recorder.rtos = self.rtos();
        recorder.has_horizon = self.scenario.study.incidents.horizon.is_some();
        let actions = demand.map(|time| (time, Injection::FollowDemand));
        // A system that does not settle is reported when its cases are measured.
        _ = Trial::new(&self.system).run_from_start(&options(&actions, random_source), horizon, &mut recorder);
        (!recorder.is_too_busy()).then_some(recorder.rtos)
    }

    /// The state just before a time, with mean times. Without a case under way, demand has long been at its level.
    pub fn state_before(&self, time: f64, under_way: Option<&Case>) -> State {
        let system = &self.system;
        let script = under_way.map(|case| Script::new(case, RandomSource::Expected, &self.scenario, system));
        let mut actions = script.map_or_else(Vec::new, |script| script.actions);
        actions.push((time, Injection::FollowDemand));
        let mut trial = Trial::new(system);
        // A trial that does not settle is reported when it is measured.
        _ = trial.run_from_start(
            &options(&actions, RandomSource::Expected),
            time,
            &mut Recorder::new(&[], &[], system),
        );

        let is_working = |component: &Component| match *component {
            Component::Instance(instance) => trial.health.up(instance),
            Component::Place(place) => {
                let site = system.sites[system.places[place as usize].site as usize];
                trial.health.is_place_up(place) && trial.health.is_place_up(site)
            }
            _ => !trial.health.has_failed(*component),
        };
        let mut primaries = Vec::new();
        for partition in all_partitions(&trial) {
            let preferred = partition.layout.preference.iter().filter(|&&node| partition.primaries().contains(node));
            primaries.extend(preferred.filter_map(|&node| instance_of(partition, node)));
        }
        State {
            working: system.failures.modes.iter().map(|part| part.component).filter(is_working).collect(),
            primaries,
        }
    }
}

/// The longest interruption that a case adds to those of the `control`, in which nothing fails. Without
/// `after`, the stated failbacks of a single failure count toward its interruption, unless they have a window.
fn recovery_time(
    scenario: &Scenario,
    case: &Case,
    objective: &Objective,
    outages: &Outages,
    control: &Outages,
    recorder: &Recorder,
    system: &System,
) -> f64 {
    let rto = &outages.rto;
    let full = rto.level == ServedAt::Full;
    let fixed_start = match case {
        Case::Single(Step { cause: Cause::Incident(_), at, .. })
        | Case::Pair(Step { cause: Cause::Maintenance(_), .. }, Step { at, .. }) => Some(*at),
        _ => None,
    };
    let adds_failbacks = !objective.has_after() && matches!(case, Case::Single(_));
    let mut longest = 0.0_f64;
    for ((series, normal), &subject) in outages.subjects.iter().zip(&control.subjects).zip(&outages.owners) {
        // The longest interruption of the current failure, and the sum of its failbacks so far.
        let mut of_failure = 0.0_f64;
        let mut of_failbacks = 0.0;
        for (from, to) in series.beyond(normal, fixed_start) {
            let mut failbacks =
                recorder.record.operations.executed_runbooks.iter().filter(|execution| execution.fails_back);
            let failback = failbacks.find(|execution| execution.decided <= from && from <= execution.ended);
            let mut automatic = recorder.record.operations.automatic_failbacks.clone();
            automatic.retain(|failback| failback.began <= from && from <= failback.ended);
            let start = match (rto.after, failback, case) {
                (Some(Kind::Failback), ..) if !automatic.is_empty() => Some(from),
                (Some(Kind::Failback), None, _) if rto.since == Since::Decision => {
                    recorder.history.failback_in((from, to), subject, full, system)
                }
                (Some(Kind::Failback), ..) => failback.map(|_| from),
                _ if !objective.has_after() || failback.is_none() => Some(from),
                // Of an interruption that begins in a failback, only what a second failure adds counts.
                (_, Some(_), Case::Pair(_, second)) if (second.at - from).abs() < 1.0 => Some(from),
                (_, Some(execution), Case::Pair(_, second)) if second.at <= to && execution.ended < to => {
                    Some(execution.ended)
                }
                _ => None,
            };
            if rto.after == Some(Kind::Failback) && start.is_none() {
                // A failback can follow its failover without a gap.
                for failback in &recorder.record.operations.automatic_failbacks {
                    longest = longest.max(failback.ended.min(to) - failback.began.max(from));
                }
            }
            let Some(start) = start else { continue };
            let seconds = match rto.since {
                Since::Failure => to - start,
                Since::Decision => recorder.history.count((start, to), subject, full, system),
            };
            let is_unscheduled = failback.is_some_and(|execution| system.runbook_window(execution.runbook).is_none())
                || automatic.iter().any(|failback| {
                    states_failback_at_once(&scenario.services[&system.service(failback.service).name])
                });
            if adds_failbacks && is_unscheduled {
                of_failbacks += seconds;
            } else if of_failbacks > 0.0 {
                of_failure = seconds;
                of_failbacks = 0.0;
            } else {
                of_failure = of_failure.max(seconds);
            }
            longest = longest.max(of_failure + of_failbacks);
        }
    }
    longest
}

fn states_failback_at_once(service: &model::Service) -> bool {
    let is_at_once = |failover: &model::Failover| {
        failover.failback == Some(model::Failback::Immediate) && failover.failback_at.is_none()
    };
    service.failover.as_ref().is_some_and(is_at_once) && !service.traits.implies_failback
}

fn options(script: &[(f64, Injection)], random_source: RandomSource) -> TrialSetup<'_> {
    TrialSetup { random_source, start: 0.0, has_random_failures: false, script, has_timeline: false, stop: &NEVER }
}
