//! Repeats the failures with other times, to tell what each verdict on an application rests on.
//!
//! In the *best case*, every time that is guessed or in question is 0, and every team is unlimited. A miss that remains
//! even then is certain. Teams of stated size are unlimited too, since a larger team can make a service later.
//!
//! A *required* time is a shorter time that a fix has put in place of a *former* value. It keeps its value in the best
//! case. Otherwise, requiring a shorter time would turn a certain miss into a merely possible one.
//!
//! A pass depends on the required times only if it would be a miss with their former values.

use super::Judge;
use crate::execution::scope::{Failures, Scope};
use crate::execution::screen::{Screen, Times};
use crate::execution::sections::Sections;
use hadr_core::value::{DataRate, Law, Span};
use hadr_results::failure::schedule::{Activity, BestCase, BestCases, MissesByObjective, ServiceRecovery};
use hadr_results::{Held, Metric, Report, ServiceFigure, Verdict};
use hadr_scenario::meaning::Aspect;
use hadr_scenario::model::{Doubted, Person, Replication, Service};
use hadr_scenario::{Design, KeyPath, Scenario, without_place};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

const NO_TIME: Span = Span(0.0);
/// The smallest size of data, since a size must be positive.
const LEAST_BYTES: f64 = 1.0;

/// Adds the best case of each service that misses an RTO.
pub(super) fn add(report: &mut Report, design: &Design, judge: &Judge) {
    let failures = failures_with_misses(report);
    let has_guesses = design.scenario.is_list() || design.guessed().next().is_some();
    if failures.is_empty() || report.interrupted || !has_guesses {
        return;
    }
    let Some(with_stated_teams) = without_guessed_times(design) else { return };
    let mut with_unlimited_teams = with_stated_teams.clone();
    for team in with_unlimited_teams.scenario.people.values_mut() {
        team.count = None;
    }
    let best_times = recovery_times(&with_unlimited_teams, &failures, judge);
    // These trials are needed only if some team is suspected.
    let times_with_stated_teams = LazyCell::new(|| recovery_times(&with_stated_teams, &failures, judge));

    let queues = Queues::of(report, design);
    let mut best_cases = BestCases::new();
    for miss in missed_rtos(report) {
        for late in miss.services.iter().filter(|figure| figure.verdict == Held::Missed) {
            let Some(value) = best_times.of(&miss.name, &late.service) else { continue };
            // A team is to blame only if the service is on time with unlimited teams, and late with the stated teams,
            // although all guessed times are 0 in both designs.
            let mut team = None;
            if value <= miss.limit
                && let Some(suspected_team) = queues.team_to_blame(late, miss.limit, value)
            {
                let time_with_stated_teams = times_with_stated_teams.of(&miss.name, &late.service);
                let is_on_time_with_stated_teams = time_with_stated_teams.is_none_or(|time| time <= miss.limit);
                if !is_on_time_with_stated_teams {
                    team = Some(suspected_team);
                }
            }
            best_cases.entry(miss.name.clone()).or_default().insert(late.service.clone(), BestCase { value, team });
        }
    }
    if judge.is_stopped() {
        report.interrupted = true;
    } else {
        report.best_cases = best_cases;
    }
}

/// The longest recovery time of each service in some failures, in seconds, by objective and then by service.
#[derive(Default)]
struct RecoveryTimes(BTreeMap<String, BTreeMap<String, f64>>);

impl RecoveryTimes {
    fn of(&self, objective: &str, service: &str) -> Option<f64> {
        self.0.get(objective)?.get(service).copied()
    }
}

/// Simulates the named failures in a design, and returns the longest recovery time of each service.
fn recovery_times(design: &Design, failures: &BTreeSet<&str>, judge: &Judge) -> RecoveryTimes {
    let screen = Screen::new(Times::Random).with_services().at_named_start();
    let mut times = RecoveryTimes::default();
    for failure in failures {
        let screening = judge.screen(design, &Scope::of_rtos(&design.scenario, failure), Sections::VERDICTS, &screen);
        for verdict in screening.into_report().objectives {
            let by_service = times.0.entry(verdict.name).or_default();
            for figure in verdict.services {
                let time = by_service.entry(figure.service).or_default();
                *time = time.max(figure.value);
            }
        }
    }
    times
}

/// Adds the services that would miss a target if the times that the design requires had their former values.
pub(super) fn add_former_misses(report: &mut Report, design: &Design, judge: &Judge) {
    let mut figures = report.objectives.iter().flat_map(|verdict| &verdict.services);
    let has_service_without_miss = figures.any(|figure| figure.verdict != Held::Missed);
    if report.interrupted || !has_service_without_miss {
        return;
    }
    let Some(former) = with_former_times(design) else { return };
    let scope = Scope::of_failures(Failures::fewest_for(&former.scenario));
    let screening = judge.screen(&former, &scope, Sections::VERDICTS, &Screen::new(Times::Random).with_services());
    if judge.is_stopped() {
        report.interrupted = true;
        return;
    }
    let mut misses = MissesByObjective::new();
    for verdict in screening.into_report().objectives {
        for figure in verdict.services.into_iter().filter(|figure| figure.value > verdict.limit) {
            misses.entry(verdict.name.clone()).or_default().insert(figure.service);
        }
    }
    report.former_misses = Some(misses);
}

/// Returns the verdicts on the RTOs that are missed and that have a figure for each service.
fn missed_rtos(report: &Report) -> impl Iterator<Item = &Verdict> {
    let rtos = report.objectives.iter().filter(|verdict| verdict.metric == Metric::TimeToRecover);
    rtos.filter(|verdict| verdict.verdict == Held::Missed && !verdict.services.is_empty())
}

/// Returns the worst failure of each missed RTO of services, and each other failure that misses it.
fn failures_with_misses(report: &Report) -> BTreeSet<&str> {
    let mut failures = BTreeSet::new();
    for miss in missed_rtos(report) {
        if let Some(when) = miss.when.as_deref()
            && matches!(hadr_results::Scope::of(when), hadr_results::Scope::Failure(_))
        {
            failures.insert(when);
        }
        let missed = miss.failures.iter().filter(|failure| failure.verdict == Held::Missed);
        failures.extend(missed.map(|failure| failure.when.as_str()));
    }
    failures
}

fn is_size_guessed(team: &str, design: &Design) -> bool {
    let path = format!("people.{team}.count");
    design.guessed().any(|guess| guess.path == path)
}

/// Returns the design with every guessed time set to 0, and every team of guessed size unlimited. Returns `None` if
/// [`set_time`] cannot change some guessed time of a recovery, since the result would then not be a best case.
fn without_guessed_times(design: &Design) -> Option<Design> {
    let mut best = design.clone();
    best.guesses.clear();
    for (team, people) in &mut best.scenario.people {
        if is_size_guessed(team, design) {
            people.count = None;
        }
    }
    for (marked, guess) in design.uses_of_guesses() {
        let is_required = design.former_value(marked).is_some();
        if is_required {
            continue;
        }
        let path = KeyPath::within(&guess.path, &design.scenario);
        let is_set = set_time(&mut best.scenario, &path, NewValue::Least);
        let is_time = guess.value.parse::<Span>().is_ok() && path.section() != "objectives";
        let affects_recovery = matches!(path.aspect(), Aspect::Recovery | Aspect::RestoreTime | Aspect::Repair);
        if !is_set && is_time && affects_recovery {
            return None;
        }
    }
    let recovery_doubts = design.scenario.doubts.values().filter(|doubt| doubt.about.contains(&Doubted::Recovery));
    for name in recovery_doubts.flat_map(|doubt| &doubt.of) {
        if let Some(service) = best.scenario.services.get_mut(&name.0) {
            recover_at_once(service);
        }
    }
    best.update_default_notices();
    Some(best)
}

/// Removes the recovery time and the dependencies of a service whose row in an imported list is in question. If that
/// row is read differently, a provider might run the service, or it might need nothing.
fn recover_at_once(service: &mut Service) {
    service.needs.clear();
    if let Some(failover) = &mut service.failover {
        failover.promotion.duration = Law::Fixed(NO_TIME);
    }
    if let Some(restore) = &mut service.restore {
        restore.duration = Law::Fixed(NO_TIME);
    }
    if let Some(data) = &mut service.data {
        data.size.0 = LEAST_BYTES;
    }
}

/// Returns the design with each required time set back to its former value. Returns `None` if no time is required, or
/// if [`set_time`] cannot change one of them.
fn with_former_times(design: &Design) -> Option<Design> {
    // The design is copied only when the first required time is found.
    let mut former_design: Option<Design> = None;
    for (marked, guess) in design.uses_of_guesses() {
        let Some(former_value) = design.former_value(marked) else { continue };
        let copy = former_design.get_or_insert_with(|| design.clone());
        copy.guesses.clear();
        let path = KeyPath::within(&guess.path, &design.scenario);
        let is_set = set_time(&mut copy.scenario, &path, NewValue::Stated(former_value));
        if !is_set {
            return None;
        }
    }
    let mut former_design = former_design?;
    former_design.update_default_notices();
    Some(former_design)
}

/// The value to give to a key of the scenario.
#[derive(Clone, Copy)]
enum NewValue<'a> {
    /// The value that takes no time.
    Least,
    /// A value as a scenario file states it.
    Stated(&'a str),
}

impl NewValue<'_> {
    /// Returns the value as a fixed duration, or `None` if its text is not a duration.
    fn time(self) -> Option<Law> {
        match self {
            Self::Least => Some(Law::Fixed(NO_TIME)),
            Self::Stated(text) => text.parse().ok().map(Law::Fixed),
        }
    }
}

/// Sets the time, the size or the throughput at a path, and returns whether it has done so. It supports only the paths
/// that an imported list of applications has.
fn set_time(scenario: &mut Scenario, path: &KeyPath, value: NewValue) -> bool {
    let Some(name) = path.name else { return false };
    let mut is_set = false;
    if path.section() == "people" {
        if let Some(person) = scenario.people.get_mut(name) {
            is_set = set_person_key(person, path, value).is_some();
        }
    } else if path.section() == "services" {
        // One entry of the file can stand for a service in each of several places.
        for (service_name, service) in &mut scenario.services {
            if without_place(service_name) == name {
                is_set |= set_service_key(service, path, value).is_some();
            }
        }
    }
    is_set
}

/// Sets one of a person's times. Returns `None` if the key or the value is not supported.
fn set_person_key(person: &mut Person, path: &KeyPath, value: NewValue) -> Option<()> {
    match path.key() {
        "notice" => person.notice = value.time()?,
        "decide" => person.decide = value.time()?,
        "act" => person.act = value.time()?,
        _ => return None,
    }
    Some(())
}

/// Sets a time, the size or the throughput of a service. Returns `None` if the key or the value is not supported, or
/// if the service lacks the section that has the key.
fn set_service_key(service: &mut Service, path: &KeyPath, value: NewValue) -> Option<()> {
    match (path.key(), value) {
        ("promotion" | "duration", _) if path.contains_key("promotion") => {
            service.failover.as_mut()?.promotion.duration = value.time()?;
        }
        ("switchover", _) => service.failover.as_mut()?.switchover = Some(value.time()?),
        ("duration", _) if path.contains_key("restore") => service.restore.as_mut()?.duration = value.time()?,
        ("lag", _) => {
            let Replication::Asynchronous(replica) = service.failover.as_mut()?.replication.as_mut()? else {
                return None;
            };
            replica.lag = value.time()?;
        }
        ("throughput", NewValue::Stated(text)) => service.data.as_mut()?.throughput = text.parse::<DataRate>().ok()?,
        // The size is reduced even for a guessed throughput, since a faster restore would still wait for the link to
        // the guessed site of its backup.
        ("throughput" | "size", NewValue::Least) => service.data.as_mut()?.size.0 = LEAST_BYTES,
        ("reschedule", NewValue::Least) => {
            let reschedule = service.reschedule.as_mut()?;
            reschedule.noticed_after = value.time()?;
            reschedule.evict_after = NO_TIME;
            reschedule.start = value.time()?;
        }
        _ => return None,
    }
    Some(())
}

/// The recoveries in the schedule of one failure, keyed by the name of the service.
type Recoveries<'a> = BTreeMap<&'a str, &'a ServiceRecovery>;

/// The time for which one service waits for a busy team.
struct TeamWait<'a> {
    team: &'a str,
    seconds: f64,
}

/// Finds how long services wait for the teams whose size is stated, from the recovery schedules of a report.
struct Queues<'a> {
    scenario: &'a Scenario,
    /// The recoveries after each failure that misses an RTO.
    recoveries: Vec<Recoveries<'a>>,
    stated_teams: BTreeSet<&'a str>,
}

impl<'a> Queues<'a> {
    fn of(report: &'a Report, design: &'a Design) -> Self {
        // Only the failures that miss an RTO count. An outage that no RTO covers may last longer, without any queue.
        let failures: BTreeSet<&str> =
            failures_with_misses(report).into_iter().map(|when| report.usual_name(when)).collect();
        let mut recoveries = Vec::new();
        for schedule in &report.schedules {
            if failures.contains(report.usual_name(&schedule.when)) {
                let by_service = schedule.services.iter().map(|recovery| (recovery.service.as_str(), recovery));
                recoveries.push(by_service.collect());
            }
        }
        let teams = design.scenario.people.keys().map(String::as_str);
        let stated_teams = teams.filter(|team| !is_size_guessed(team, design)).collect();
        Self { scenario: &design.scenario, recoveries, stated_teams }
    }

    /// Returns the team for which a `late` service waits longest in its worst failure. Returns `None` unless its waits
    /// for teams are long enough to make it late, or are at least half of the time that its best case saves.
    fn team_to_blame(&self, late: &ServiceFigure, limit: f64, best_time: f64) -> Option<String> {
        let service = late.service.as_str();
        let failures = self.recoveries.iter().filter(|recoveries| recoveries.contains_key(service));
        let worst_failure = failures.max_by(|a, b| a[service].to.total_cmp(&b[service].to))?;
        let waits = self.waits_along_dependencies(worst_failure[service], worst_failure);
        let total_wait: f64 = waits.iter().map(|wait| wait.seconds).sum();
        let longest_wait = waits.into_iter().max_by(|a, b| a.seconds.total_cmp(&b.seconds))?;

        let lateness = late.value - limit;
        let saved_in_best_case = late.value - best_time;
        let is_to_blame = total_wait >= lateness || total_wait >= saved_in_best_case / 2.0;
        if is_to_blame { Some(longest_wait.team.to_owned()) } else { None }
    }

    /// Returns the waits for teams of stated size along a chain of dependencies. The chain goes from a service to its
    /// dependency that recovers last, and on from there.
    fn waits_along_dependencies(
        &self,
        mut recovery: &'a ServiceRecovery,
        recoveries: &Recoveries<'a>,
    ) -> Vec<TeamWait<'a>> {
        let mut waits = Vec::new();
        // The bound on the loop keeps a cycle of dependencies from making it endless.
        for _ in 0..recoveries.len() {
            let Some(service) = self.scenario.services.get(&recovery.service) else { break };
            if let Some(team) = deciding_team(service)
                && self.stated_teams.contains(team)
            {
                let queued = recovery.stages.iter().filter(|(.., activity)| *activity == Activity::BusyTeam);
                waits.push(TeamWait { team, seconds: queued.map(|(from, to, _)| to - from).sum() });
            }
            let needed = service.needs.keys().filter_map(|need| recoveries.get(need.as_str()).copied());
            let Some(last_back) = needed.max_by(|a, b| a.to.total_cmp(&b.to)) else { break };
            recovery = last_back;
        }
        waits
    }
}

/// Returns the team that decides on the failover of a service, or else on its restore.
fn deciding_team(service: &Service) -> Option<&str> {
    if let Some(failover) = &service.failover
        && let Some(team) = &failover.decided_by
    {
        return Some(&team.0);
    }
    Some(&service.restore.as_ref()?.decided_by.0)
}
