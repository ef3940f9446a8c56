//! What must hold after any sequence, and the reasons for which it need not.

use super::events::{Event, Sequence, with_incidents};
use crate::support::{all_partitions, instance_of, promoted_node};
use hadr::scenario;
use hadr::scenario::model::{Enough, Scenario};
use hadr_sim::engine::RandomSource;
use hadr_sim::failover::PartitionView;
use hadr_sim::system::{
    Command, Component, GroupSpec, Level, NodeId, NodeSet, Replication, System, Trigger, UserGroup,
};
use hadr_sim::{Abandoned, Injection, Observer, Trial, TrialSetup, WaitReason};
use hadr_study::failures::case::Case;
use hadr_study::failures::incident;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::AtomicBool;

const DAY: f64 = 86_400.0;
/// Every sequence has ended weeks before this time, in seconds.
const PROBE_AT: f64 = 28.0 * DAY;
const PROBE_LASTS: f64 = 6.0 * 3600.0;
/// In seconds: the lag of a synchronous replica for which no write has waited.
const DEFAULT_LAG: f64 = 1.0;
static NEVER: AtomicBool = AtomicBool::new(false);

type Script = Vec<(f64, Injection)>;

// The fields are read by `Debug`.
#[allow(dead_code)]
#[derive(Debug)]
pub enum Violation {
    Panic,
    /// The simulator's own liveness check has failed, or an instant did not stabilize.
    Stalled {
        services: Vec<u32>,
        at: f64,
    },
    /// A cluster has no single writer, or users are not served as at the start.
    NoRecovery(String),
    AcknowledgedWriteLost {
        service: String,
        seconds: f64,
    },
    NotConverged {
        service: String,
        what: &'static str,
    },
    FailbackSkipped(String),
    EndlessRunbook(Option<String>),
    /// In seconds.
    ProbeDiffers {
        probe: String,
        downtime: f64,
        fresh: f64,
    },
}

/// Why a property was not checked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Waiver {
    /// Recovery: every copy of some data was destroyed.
    NoDataLeft,
    /// Recovery: a pool refuses users or keeps crashing under its load.
    Overloaded,
    /// Recovery: instances need each other in order to start.
    StartupDeadlock,
    /// Failback: the timeline reports a step that has failed, or whose requirement was unmet.
    RunbookAborted,
    /// Failback: the incident itself has ordered the failover.
    OrderedAway,
    /// Safety: an operator has forced a failover, or restored data.
    Forced,
    /// Safety: the group promotes a replica after the loss of a write quorum, and has lost at most its lag each time,
    /// in addition to what was only in memory.
    WriteQuorumLost,
    /// Safety: the group does not flush each write, and has lost no more than what was only in memory.
    Unflushed,
    /// Convergence: primaries depose each other throughout a partial cut, so the downtime depends on their timers' phases.
    Flapping,
}

/// A system, with an incident for each sequence.
pub struct Bench<'a> {
    scenario: Scenario,
    system: System,
    cases: Vec<Case>,
    sequences: &'a [Sequence],
    /// By preparation and probe: the placement and the downtime in a fresh system.
    fresh: BTreeMap<(Option<u32>, usize), (Placement, Vec<f64>)>,
    pub waivers: Vec<Waiver>,
    pub compared_probes: u64,
}

/// The primaries of each partition, the holders of its replicas and its synchronous standbys, and the place and host
/// of each instance that autoscaling has not removed.
#[derive(PartialEq)]
struct Placement(Vec<[NodeSet; 3]>, Vec<Option<(u32, Option<u32>)>>);

/// Panics if primaries keep changing, which would make a trial endless.
#[derive(Default)]
struct Watchdog {
    lines: usize,
    promotions: usize,
    /// The promotions that the product's rules explain.
    flaps: usize,
}

impl Observer for Watchdog {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        let timeline = trial.clock.timeline.as_deref().unwrap_or_default();
        let added = &timeline[std::mem::replace(&mut self.lines, timeline.len()).min(timeline.len())..];
        self.promotions +=
            added.iter().filter(|(at, line)| *at == trial.clock.now && line.contains(" is primary")).count();
        // Voters that need no majority to agree depose each primary that they cannot reach, for as long as a cut lasts.
        let is_minority_rule = |group: &GroupSpec| matches!(group.quorum.agree, Some(Enough::Count(_)));
        if trial.health.has_network_split() && trial.system.groups.iter().any(is_minority_rule) {
            self.flaps += std::mem::take(&mut self.promotions);
        }
        assert!(self.promotions < 1000, "endless failovers");
    }
}

impl<'a> Bench<'a> {
    pub fn new(text: &str, sequences: &'a [Sequence]) -> Self {
        let text = with_incidents(text, sequences);
        let read = scenario::read("test.yaml", text.as_bytes());
        let scenario =
            read.unwrap_or_else(|problems| panic!("{}\n{text}", problems.render(false))).designs.remove(0).scenario;
        let system = System::new(&scenario);
        let cases = incident::cases(&scenario, &system);
        Self { scenario, system, cases, sequences, fresh: BTreeMap::new(), waivers: Vec::new(), compared_probes: 0 }
    }

    pub fn check(&mut self, index: usize) -> Result<(), Violation> {
        catch_unwind(AssertUnwindSafe(|| self.run(index))).unwrap_or(Err(Violation::Panic))
    }

    fn run(&mut self, index: usize) -> Result<(), Violation> {
        let system = &self.system;
        let sequence = &self.sequences[index];
        let probes = probes(system);
        let probe = sequence.probe % probes.len();
        let script = with_probe(self.cases[index].script.clone(), probes[probe]);
        let options =
            options(&script, sequence.trial.map_or(RandomSource::Expected, |trial| RandomSource::trial(1, trial)));
        let mut trial = Trial::new(system);
        stalls(trial.run_from_start(&options, 0.0, &mut Watchdog::default()), &trial)?;
        let initial = served(&trial);
        stalls(trial.run_until(&options, PROBE_AT - 1.0, &mut Watchdog::default()), &trial)?;

        let mut waivers = check_safety(&mut trial, sequence, &script)?;
        waivers.extend(match check_recovery(&trial, &initial) {
            Ok(()) if trial.health.waiting().next().is_some() => Some(Waiver::StartupDeadlock),
            Ok(()) => check_convergence(&trial).and_then(|()| super::failback::check(&trial, &script))?,
            Err(violation) => Some(excuse(&mut trial, &self.scenario).ok_or(violation)?),
        });
        let is_comparable = sequence.trial.is_none()
            && waivers.iter().all(|waiver| matches!(waiver, Waiver::Forced | Waiver::OrderedAway));
        self.waivers.extend(waivers);

        let placement = placement(&trial, &self.scenario);
        let moved = moved_primary(&trial);
        let Some(downtime) = follow_probe(&mut trial, &options, &self.scenario)? else {
            self.waivers.push(Waiver::Flapping);
            return Ok(());
        };
        if !is_comparable {
            return Ok(());
        }
        let (fresh_placement, fresh) = match self.fresh.entry((moved, probe)) {
            std::collections::btree_map::Entry::Occupied(known) => known.into_mut(),
            std::collections::btree_map::Entry::Vacant(slot) => {
                let script = with_probe(moved.map_or_default(|instance| promote(instance, system)), probes[probe]);
                let options = self::options(&script, RandomSource::Expected);
                stalls(trial.run_from_start(&options, PROBE_AT - 1.0, &mut Watchdog::default()), &trial)?;
                slot.insert((
                    self::placement(&trial, &self.scenario),
                    follow_probe(&mut trial, &options, &self.scenario)?.unwrap_or_default(),
                ))
            }
        };
        if *fresh_placement != placement {
            return Ok(());
        }
        self.compared_probes += 1;
        match downtime
            .iter()
            .zip(&*fresh)
            .find(|(recovered, fresh)| (*recovered - *fresh).abs() > phase_tolerance(system))
        {
            Some((&downtime, &fresh)) => {
                Err(Violation::ProbeDiffers { probe: system.name_of(probes[probe]), downtime, fresh })
            }
            None => Ok(()),
        }
    }
}

fn options(script: &[(f64, Injection)], random_source: RandomSource) -> TrialSetup<'_> {
    TrialSetup { random_source, start: 0.0, has_random_failures: false, script, has_timeline: true, stop: &NEVER }
}

fn stalls(result: Result<(), Abandoned>, trial: &Trial) -> Result<(), Violation> {
    result.map_err(|reason| Violation::Stalled { services: reason.services(), at: trial.clock.now })
}

/// The share of each user group that has full service.
fn served(trial: &Trial) -> Vec<f64> {
    (0..trial.system.user_groups.len() as UserGroup)
        .map(|group| trial.traffic.features(group, trial.system, &trial.stages()).0.full)
        .collect()
}

fn service_name(group: &GroupSpec, system: &System) -> String {
    system.services[group.service as usize].name.clone()
}

fn check_recovery(trial: &Trial, initial: &[f64]) -> Result<(), Violation> {
    let system = trial.system;
    if let Some(partition) = all_partitions(trial).find(|partition| partition.writers().len() != 1) {
        return Err(Violation::NoRecovery(service_name(&partition.spec.rules, system)));
    }
    match served(trial).iter().zip(initial).position(|(now, initial)| *now < initial - 1e-6) {
        Some(users) => Err(Violation::NoRecovery(system.user_groups[users].name.clone())),
        None => Ok(()),
    }
}

/// The reason why a system has not recovered, if there is a valid one.
fn excuse(trial: &mut Trial, scenario: &Scenario) -> Option<Waiver> {
    let system = trial.system;
    let mut services = 0..system.services.len() as u32;
    let has_no_data = |service: u32| {
        let is_down = trial.serve.level(service, system.anywhere(), system, &trial.health) < Level::Full
            || system.services[service as usize].partitions.iter().count() > 1;
        is_down
            && trial.serve.data_stage(service) != Default::default()
            && trial.serve.data_loss(service, &trial.clock, system, &trial.health).lost.is_infinite()
    };
    if services.any(has_no_data) {
        return Some(Waiver::NoDataLeft);
    }
    let mut reasons = (0..system.user_groups.len() as UserGroup)
        .flat_map(|group| trial.traffic.wait_reasons(group, system, &trial.stages()));
    let is_crashing = (0..system.instances.len() as u32).any(|instance| {
        let service = &system.services[system.service_of(instance) as usize];
        !trial.health.up(instance)
            && scenario.services[&service.name].overload == hadr::scenario::model::Overload::Crash
    });
    if is_crashing || reasons.any(|(reason, _)| reason == WaitReason::NoRoom) {
        return Some(Waiver::Overloaded);
    }
    trial.health.waiting().next().map(|_| Waiver::StartupDeadlock)
}

/// Whether the group acknowledges a write only when it is safe from every automatic failover.
fn has_synchronous_quorum(group: &GroupSpec) -> bool {
    let is_exclusive = group.quorum.step_down.is_finite()
        && match group.quorum.needed {
            Enough::Count(votes) => 2 * votes as usize > group.voters.len(),
            Enough::Majority | Enough::All => true,
        };
    matches!(group.data.replication, Some(Replication::Synchronous { .. }))
        && (is_exclusive || group.promotion.fencing.is_some())
}

/// Whether a write can be acknowledged without some replica, which may then be promoted automatically.
fn promotes_unawaited_replicas(group: &GroupSpec) -> bool {
    let Some(Replication::Synchronous { wait_for: Enough::Count(count), .. }) = group.data.replication else {
        return false;
    };
    group.data.holders.count_ones() > count + 1 && group.promotion.max_lag >= DEFAULT_LAG
}

fn check_safety(trial: &mut Trial, sequence: &Sequence, script: &Script) -> Result<Vec<Waiver>, Violation> {
    let system = trial.system;
    let mut waivers = Vec::new();
    let mut failures: Vec<[f64; 2]> = sequence.events.iter().filter_map(Event::period).collect();
    let settling = 60.0 + system.hosting.guests.values().map(|guest| guest.start.mean()).sum::<f64>();
    // Maintenance stops one member after another.
    let rounds = script.iter().filter(|(_, action)| matches!(action, Injection::Command(Command::Maintain(_))));
    failures.extend(rounds.map(|&(at, _)| [at, at + DAY]));
    for group in system.groups.iter().filter(|group| group.shared_quorum.is_none() && has_synchronous_quorum(group)) {
        let seconds = trial.serve.data_loss(group.service, &trial.clock, system, &trial.health).lost;
        if seconds <= 1e-3 {
            continue;
        }
        // An order is a lossless switchover unless something has failed, or has only just returned.
        let meets_failure =
            |from: f64, to: f64| failures.iter().any(|&[start, end]| start <= to && from <= end + settling);
        let is_order = |command: &Command| {
            command.group().is_some_and(|index| system.groups[index as usize].service == group.service)
        };
        let is_scripted = script.iter().any(|(at, action)| {
            matches!(action, Injection::Command(order) if is_order(order)) && meets_failure(*at, *at)
        });
        let is_forced = trial.people.executed_runbooks.iter().any(|execution| {
            let runbook = &system.operations.runbooks[execution.runbook as usize];
            match runbook.when {
                Trigger::NoPrimary(index, _) => system.groups[index as usize].service == group.service,
                Trigger::Corrupt(_) => true,
                _ => {
                    runbook.steps.iter().flat_map(|step| &step.commands).any(is_order)
                        && meets_failure(execution.decided, execution.ended)
                }
            }
        });
        let mut stores = system.services[group.service as usize].members.iter().chain([&group.service]);
        let is_destroyed =
            seconds.is_infinite() && stores.any(|&store| trial.serve.data_stage(store) != Default::default());
        let partitions = || all_partitions(trial).filter(|partition| partition.spec.rules.service == group.service);
        let from_memory = partitions().map(PartitionView::lost_from_memory).fold(0.0, f64::max);
        // A replica that is promoted after its own restart lacks the writes that never reached it, and before those the
        // writes that it had not flushed. The two periods do not overlap, so they add. The first is at most one lag for
        // each failure, in every partition, and the second is one interval however often it is lost.
        let never_received = partitions().filter_map(|partition| Some(partition.log().lost(partition.primary()?)));
        let never_received = never_received.fold(0.0, f64::max);
        let is_within_lags = never_received <= DEFAULT_LAG * failures.len() as f64 + 1e-3
            && seconds <= from_memory + never_received + 1e-3;
        waivers.push(match () {
            () if is_destroyed => Waiver::NoDataLeft,
            () if is_scripted || is_forced => Waiver::Forced,
            () if seconds <= from_memory => Waiver::Unflushed,
            () if promotes_unawaited_replicas(group) && is_within_lags => Waiver::WriteQuorumLost,
            () => return Err(Violation::AcknowledgedWriteLost { service: service_name(group, system), seconds }),
        });
    }
    Ok(waivers)
}

fn check_convergence(trial: &Trial) -> Result<(), Violation> {
    let system = trial.system;
    for partition in all_partitions(trial) {
        let group = &partition.spec.rules;
        let primary = partition.writers().last().expect("a recovered partition has one writer");
        let is_member = partition.spec.members.contains(primary);
        let expected_votes = if group.quorum.is_dynamic { (group.voters.len() - 1) | 1 } else { group.voters.len() };
        let unreplicated = unreplicated(partition, primary, trial);
        let replicas = partition.holders() - unreplicated;
        let (in_sync, _) = partition.in_sync(primary);
        let checks = [
            (partition.up().len() as usize == group.nodes.len(), "a node stays out"),
            (partition.primaries().len() == 1, "several primaries"),
            (!is_member || partition.counted().len() as usize == expected_votes, "a vote is missing"),
            (partition.behind() | partition.remote() == unreplicated, "a replica is behind"),
            (partition.holders().len() == partition.layout.holders.len(), "a replica is missing"),
            (in_sync == replicas, "the in-sync set is not the set of replicas"),
            (!group.failback.is_automatic || primary == partition.layout.preference[0], "no automatic failback"),
        ];
        if let Some(&(_, what)) = checks.iter().find(|(holds, _)| !holds) {
            return Err(Violation::NotConverged { service: service_name(group, system), what });
        }
    }
    Ok(())
}

/// The holders that are no replicas: without `replication`, data does not leave the site of the primary.
fn unreplicated(partition: PartitionView, primary: NodeId, trial: &Trial) -> NodeSet {
    if !trial.system.keeps_data_in_one_site(partition.spec.rules.service) {
        return NodeSet::EMPTY;
    }
    let site = |node| instance_of(partition, node).map(|instance| trial.health.site_of(instance, trial.system));
    (partition.holders() & partition.spec.members).filter(|node| site(node) != site(primary))
}

/// The instances that take part in clusters, or else all, and the links and sites.
fn probes(system: &System) -> Vec<Component> {
    let services = system.services.iter().filter(|service| !service.groups.is_empty() || system.groups.is_empty());
    let instances = services.flat_map(|service| service.instances.start..service.copies.end).map(Component::Instance);
    let links = (0..system.links.len() as u32).map(Component::Link);
    instances.chain(links).chain(system.sites.iter().copied().map(Component::Place)).collect()
}

fn with_probe(mut script: Script, probe: Component) -> Script {
    script.extend([(PROBE_AT, Injection::Fail(probe, false)), (PROBE_AT + PROBE_LASTS, Injection::Repair(probe))]);
    script
}

/// Continues through the probe, and returns the downtime of each service and per user of each group, in seconds.
/// None if the primaries flap.
fn follow_probe(trial: &mut Trial, options: &TrialSetup, scenario: &Scenario) -> Result<Option<Vec<f64>>, Violation> {
    // Sessions stay where a sequence has left them, so a probe affects other users than in a fresh system.
    let has_sessions = scenario.services.values().any(|service| service.sticky || service.sign_in_rate_each.is_some());
    let mut downtime =
        Downtime { watchdog: Watchdog::default(), has_sessions, since: PROBE_AT, down: Vec::new(), total: Vec::new() };
    stalls(trial.run_until(options, PROBE_AT + DAY, &mut downtime), trial)?;
    Ok((downtime.watchdog.flaps < 100).then_some(downtime.total))
}

/// Integrates the time without full service.
struct Downtime {
    watchdog: Watchdog,
    has_sessions: bool,
    since: f64,
    down: Vec<f64>,
    total: Vec<f64>,
}

impl Observer for Downtime {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        self.watchdog.after(trial);
        let system = trial.system;
        let elapsed = trial.clock.now - std::mem::replace(&mut self.since, trial.clock.now);
        for (total, down) in self.total.iter_mut().zip(&self.down) {
            *total += down * elapsed;
        }
        let is_down = |service| trial.serve.level(service, system.anywhere(), system, &trial.health) < Level::Full;
        self.down = (0..system.services.len() as u32).map(|service| f64::from(is_down(service))).collect();
        if !self.has_sessions {
            self.down.extend(served(trial).iter().map(|share| 1.0 - share));
        }
        self.total.resize(self.down.len(), 0.0);
    }
}

/// The heartbeats of a primary count from its promotion, which shifts a detection and a return by up to one interval.
fn phase_tolerance(system: &System) -> f64 {
    let clusters = system.groups.iter().filter(|group| group.shared_quorum.is_none());
    1e-3 + clusters.map(|group| 2.0 * (group.detect.interval + group.detect.poll + group.detect.tick)).sum::<f64>()
}

fn placement(trial: &Trial, scenario: &Scenario) -> Placement {
    let system = trial.system;
    let health = &trial.health;
    let partitions =
        all_partitions(trial).map(|partition| [partition.primaries(), partition.holders(), partition.awaited()]);
    let instances = (0..system.instances.len() as u32).map(|instance| {
        let is_scaled =
            scenario.services[&system.services[system.service_of(instance) as usize].name].autoscale.is_some();
        (health.up(instance) || !is_scaled).then(|| (health.placement_of(instance, system), health.host_of(instance)))
    });
    Placement(partitions.collect(), instances.collect())
}

/// The first instance that is primary, and was not at the start.
fn moved_primary(trial: &Trial) -> Option<u32> {
    all_partitions(trial).find_map(|partition| instance_of(partition, promoted_node(partition)?))
}

/// The shortest way to make an instance the primary: a switchover while the other candidates are down, or for a copy
/// an outage of all members.
fn promote(instance: u32, system: &System) -> Script {
    let service = &system.services[system.service_of(instance) as usize];
    let is_copy = service.copies.contains(&instance);
    let others = if is_copy { service.instances } else { (service.instances.start + 1..instance).into() };
    let others = others.iter().map(Component::Instance);
    let failures = others.flat_map(|other| [(60.0, Injection::Fail(other, false)), (DAY, Injection::Repair(other))]);
    let orders = service.partitions.iter().map(|group| (61.0, Injection::Command(Command::FailOver(group, None))));
    let mut script: Script = failures.chain(orders).collect();
    script.sort_by(|a, b| a.0.total_cmp(&b.0));
    script
}
