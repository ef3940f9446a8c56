//! Repeats the failures with other times, to tell what each verdict on an application rests on.
//!
//! In the best case, every guessed or questioned time is 0 and every team unlimited. A miss that remains there is
//! certain. A larger team can make a service later, so a team of stated size is unlimited too. A required time keeps its
//! value, or a shorter time would turn a certain miss into a possible one.
//!
//! A pass needs a required time only if it is a miss with the former ones.

use super::Judge;
use crate::execution::scope::{Failures, Scope};
use crate::execution::screen::{Screen, Times};
use crate::execution::sections::Sections;
use hadr_core::value::{DataRate, Law, Span};
use hadr_results::failure::failure_name::FailureName;
use hadr_results::failure::schedule::{Activity, BestCase, BestCases, FormerMisses, Schedule, ServiceRecovery};
use hadr_results::{Held, Metric, Report, ServiceFigure, Verdict};
use hadr_scenario::meaning::Aspect;
use hadr_scenario::model::{Doubted, Person, Replication, Service};
use hadr_scenario::{Design, KeyPath, Scenario, without_place};
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

const NO_TIME: Span = Span(0.0);
/// A size is positive.
const LEAST_BYTES: f64 = 1.0;

/// Adds the best case of each service that misses an RTO.
pub(super) fn add(report: &mut Report, design: &Design, judge: &Judge) {
    let failures = failures_with_misses(report);
    let has_guesses = design.scenario.is_list() || design.guessed().next().is_some();
    if failures.is_empty() || report.interrupted || !has_guesses {
        return;
    }
    let Some(mut best) = without_guessed_times(design) else { return };
    let with_stated_teams = best.clone();
    best.scenario.people.values_mut().for_each(|person| person.count = None);
    let times = recovery_times(&best, &failures, judge);
    let times_with_stated_teams = LazyCell::new(|| recovery_times(&with_stated_teams, &failures, judge));

    let queues = Queues::of(report, design);
    let mut best_cases = BestCases::new();
    for miss in missed_rtos(report) {
        for late in miss.services.iter().filter(|figure| figure.verdict == Held::Missed) {
            let Some(value) = times.of(&miss.name, &late.service) else { continue };
            let mut team = if value <= miss.limit { queues.to_blame(late, miss.limit, value) } else { None };
            // A queue makes the miss certain only if it does so without the guessed times.
            if team.is_some() && times_with_stated_teams.of(&miss.name, &late.service) <= Some(miss.limit) {
                team = None;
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
    if report.interrupted || !figures.any(|figure| figure.verdict != Held::Missed) {
        return;
    }
    let Some(former) = with_former_times(design) else { return };
    let scope = Scope::of_failures(Failures::fewest_for(&former.scenario));
    let screening = judge.screen(&former, &scope, Sections::VERDICTS, &Screen::new(Times::Random).with_services());
    if judge.is_stopped() {
        report.interrupted = true;
        return;
    }
    let mut misses = FormerMisses::new();
    for verdict in screening.into_report().objectives {
        for figure in verdict.services.into_iter().filter(|figure| figure.value > verdict.limit) {
            misses.entry(verdict.name.clone()).or_default().insert(figure.service);
        }
    }
    report.former_misses = Some(misses);
}

fn missed_rtos(report: &Report) -> impl Iterator<Item = &Verdict> {
    let rtos = report.objectives.iter().filter(|verdict| verdict.metric == Metric::TimeToRecover);
    rtos.filter(|verdict| verdict.verdict == Held::Missed && !verdict.services.is_empty())
}

/// The worst failure of each missed RTO of services, and each other failure that misses it.
fn failures_with_misses(report: &Report) -> BTreeSet<&str> {
    let mut failures = BTreeSet::new();
    for miss in missed_rtos(report) {
        failures.extend(
            miss.when
                .as_deref()
                .filter(|when| matches!(hadr_results::Scope::of(when), hadr_results::Scope::Failure(_))),
        );
        let missed = miss.failures.iter().filter(|failure| failure.verdict == Held::Missed);
        failures.extend(missed.map(|failure| failure.when.as_str()));
    }
    failures
}

fn is_size_guessed(team: &str, design: &Design) -> bool {
    let path = format!("people.{team}.count");
    design.guessed().any(|guess| guess.path == path)
}

/// Returns the design with every guessed time 0, and every team of guessed size unlimited. Returns none if it has a
/// guessed time of a recovery that no list has, since the result would then be no best case.
fn without_guessed_times(design: &Design) -> Option<Design> {
    let mut best = design.clone();
    best.guesses.clear();
    for (team, people) in &mut best.scenario.people {
        if is_size_guessed(team, design) {
            people.count = None;
        }
    }
    for (marked, guess) in design.uses_of_guesses() {
        let path = KeyPath::within(&guess.path, &design.scenario);
        let is_time = guess.value.parse::<Span>().is_ok() && path.section() != "objectives";
        let is_of_recovery = matches!(path.aspect(), Aspect::Recovery | Aspect::RestoreTime | Aspect::Repair);
        if design.former_value(marked).is_some() {
            continue;
        }
        if !set(&mut best.scenario, &path, Value::Least) && is_time && is_of_recovery {
            return None;
        }
    }
    let questioned = design.scenario.doubts.values().filter(|doubt| doubt.about.contains(&Doubted::Recovery));
    for name in questioned.flat_map(|doubt| &doubt.of) {
        if let Some(service) = best.scenario.services.get_mut(&name.0) {
            recover_at_once(service);
        }
    }
    Some(best)
}

/// With another reading of its cells, a provider might run it, or it might need nothing.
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

/// None if it requires no time, or one that no list has.
fn with_former_times(design: &Design) -> Option<Design> {
    let mut former = None;
    for (marked, guess) in design.uses_of_guesses() {
        let Some(was) = design.former_value(marked) else { continue };
        let former = former.get_or_insert_with(|| design.clone());
        former.guesses.clear();
        if !set(&mut former.scenario, &KeyPath::within(&guess.path, &design.scenario), Value::Stated(was)) {
            return None;
        }
    }
    former
}

#[derive(Clone, Copy)]
enum Value<'a> {
    /// The one that takes no time.
    Least,
    Stated(&'a str),
}

impl Value<'_> {
    fn time(self) -> Option<Law> {
        match self {
            Self::Least => Some(Law::Fixed(NO_TIME)),
            Self::Stated(text) => text.parse().ok().map(Law::Fixed),
        }
    }
}

/// Returns false if the path is that of no time which a list has.
fn set(scenario: &mut Scenario, path: &KeyPath, value: Value) -> bool {
    let Some(name) = path.name else { return false };
    let mut is_set = false;
    if path.section() == "people" {
        is_set = scenario.people.get_mut(name).and_then(|person| set_of_person(person, path, value)).is_some();
    } else if path.section() == "services" {
        for (_, service) in scenario.services.iter_mut().filter(|(other, _)| without_place(other) == name) {
            is_set |= set_of_service(service, path, value).is_some();
        }
    }
    is_set
}

fn set_of_person(person: &mut Person, path: &KeyPath, value: Value) -> Option<()> {
    match path.key() {
        "notice" => person.notice = value.time()?,
        "decide" => person.decide = value.time()?,
        "act" => person.act = value.time()?,
        _ => return None,
    }
    Some(())
}

fn set_of_service(service: &mut Service, path: &KeyPath, value: Value) -> Option<()> {
    match (path.key(), value) {
        ("promotion" | "duration", _) if path.passes("promotion") => {
            service.failover.as_mut()?.promotion.duration = value.time()?;
        }
        ("duration", _) if path.passes("restore") => service.restore.as_mut()?.duration = value.time()?,
        ("lag", _) => {
            let Replication::Asynchronous(replica) = service.failover.as_mut()?.replication.as_mut()? else {
                return None;
            };
            replica.lag = value.time()?;
        }
        ("throughput", Value::Stated(text)) => service.data.as_mut()?.throughput = text.parse::<DataRate>().ok()?,
        // A faster restore would still wait for the link to the guessed site of its backup.
        ("throughput" | "size", Value::Least) => service.data.as_mut()?.size.0 = LEAST_BYTES,
        ("reschedule", Value::Least) => {
            let reschedule = service.reschedule.as_mut()?;
            (reschedule.noticed_after, reschedule.evict_after, reschedule.start) =
                (value.time()?, NO_TIME, value.time()?);
        }
        _ => return None,
    }
    Some(())
}

/// The waits for the teams whose size is stated.
struct Queues<'a> {
    scenario: &'a Scenario,
    /// For each failure that misses an RTO, by service.
    recoveries: Vec<BTreeMap<&'a str, &'a ServiceRecovery>>,
    stated_teams: BTreeSet<&'a str>,
}

impl<'a> Queues<'a> {
    fn of(report: &'a Report, design: &'a Design) -> Self {
        let by_service =
            |schedule: &'a Schedule| schedule.services.iter().map(|one| (one.service.as_str(), one)).collect();
        let teams = design.scenario.people.keys().map(String::as_str);
        // An outage that no RTO covers may last longer, without any queue.
        let missed: BTreeSet<&str> =
            failures_with_misses(report).into_iter().map(|when| FailureName(when).usual()).collect();
        let schedules = report.schedules.iter().filter(|one| missed.contains(FailureName(&one.when).usual()));
        Self {
            scenario: &design.scenario,
            recoveries: schedules.map(by_service).collect(),
            stated_teams: teams.filter(|team| !is_size_guessed(team, design)).collect(),
        }
    }

    /// The team for which a service waits longest in its worst failure, if such waits either make it late, or are most
    /// of what its `best` case saves. They include those of the dependency that is back last, and so on.
    fn to_blame(&self, late: &ServiceFigure, limit: f64, best: f64) -> Option<String> {
        let with_service = self.recoveries.iter().filter_map(|all| Some((all, *all.get(&*late.service)?)));
        let (recoveries, own) = with_service.max_by(|a, b| a.1.to.total_cmp(&b.1.to))?;
        let mut waits = Vec::new();
        let mut next = Some(own);
        // A chain is no longer than the schedule, whatever its dependencies.
        for _ in 0..recoveries.len() {
            let Some((own, spec)) = next.and_then(|own| Some((own, self.scenario.services.get(&own.service)?))) else {
                break;
            };
            let of_failover = spec.failover.as_ref().and_then(|failover| Some(&failover.decided_by.as_ref()?.0));
            let team = of_failover.or(spec.restore.as_ref().map(|restore| &restore.decided_by.0));
            if let Some(team) = team.filter(|team| self.stated_teams.contains(team.as_str())) {
                let queued = own.stages.iter().filter(|(.., activity)| *activity == Activity::BusyTeam);
                waits.push((team, queued.map(|(from, to, _)| to - from).sum::<f64>()));
            }
            let needed = spec.needs.keys().filter_map(|need| recoveries.get(need.as_str()).copied());
            next = needed.max_by(|a, b| a.to.total_cmp(&b.to));
        }
        let total: f64 = waits.iter().map(|(_, seconds)| seconds).sum();
        let (team, _) = waits.into_iter().max_by(|a, b| a.1.total_cmp(&b.1))?;
        (total >= (late.value - limit).min((late.value - best) / 2.0)).then(|| team.clone())
    }
}
