//! Gives each application a color: red, amber, green, or grey if it is not judged.
//!
//! A miss is red and a pass is green if they follow from what the list of applications states. Either becomes amber if
//! there is a [`Reservation`] about it, such as a guessed restore time or a *questioned cell*, which the import may
//! have misread.
//!
//! A guess that all applications share, such as the delay until the work begins, makes no pass amber, because nothing
//! would be green otherwise. It is named below the headline instead.

use super::application::{self, Application, TargetResult};
use super::color::{ApplicationState, Reservation};
use super::doubts::{ImportDoubt, doubts, is_unconfirmed, unread_parts};
use super::losses;
use super::recoveries::Recoveries;
use super::topics::Topic;
use crate::failure::schedule::BestCase;
use crate::failure::topology::{Caller, DependencyKind};
use crate::objective::decision::{self, Measured, decide};
use crate::report::declared::{Declared, Guess};
use crate::report::doubts::with_callers;
use crate::{Held, Metric, Report, Verdict};
use hadr_core::event::EventKind;
use hadr_core::value::Span;
use hadr_scenario::meaning::Effect;
use hadr_scenario::model::Doubted;
use hadr_scenario::{KeyPath, without_place};
use std::collections::{BTreeMap, BTreeSet};

/// The path of the guessed time of a failover that needs no people. That time is too short to matter to the services
/// that need the application.
const AUTOMATIC_FAILOVER: &str = "assume.failover.automatic_promotion";

/// A data loss follows from a guessed lag or interval if it is at least this share of it.
const MIN_SHARE_OF_AGE: f64 = 0.9;

/// Returns the result of each application. There are none unless the scenario is a list, or an RTO or an RPO names a
/// service.
///
/// The worst verdicts come first, and among the misses, those whose lateness costs most. Ties are sorted by the worst
/// state, then the lowest tier, and then the earliest recovery.
pub fn applications(report: &Report) -> Vec<Application> {
    applications_of(report, &Vec::from_iter(&report.objectives))
}

/// Returns the [`applications`] as judged by only some of the objectives, such as those that cover one failure.
pub fn applications_of(report: &Report, objectives: &[&Verdict]) -> Vec<Application> {
    let declared = Declared::of(report);
    let mut applications = application::collect(report, &declared, objectives);
    let recoveries = Recoveries::of(report, objectives);
    for application in &mut applications {
        recoveries.add_to(application);
    }
    losses::add(&mut applications);
    assess(&mut applications, report, &declared);
    let has_rates = applications.iter().any(|application| application.loss_per_hour.is_some());
    applications.sort_by_cached_key(|application| {
        let verdict = if application.is_unproven() { Some(Held::Met) } else { application.verdict };
        let verdict_rank = verdict.map_or(usize::MAX, Held::rank);
        let loss_rank = has_rates.then(|| losses::rank(application));
        // Times are not negative, so their bits sort as they do.
        let recovery_time = application.recovery_time.map(f64::to_bits);
        let is_certain = application.state == ApplicationState::Red || application.is_likely_miss();
        (verdict_rank, loss_rank, !is_certain, application.state, application.tier.unwrap_or(u32::MAX), recovery_time)
    });
    applications
}

/// Returns the applications that miss a target. In the order of [`applications`], the most serious comes first.
pub fn missing_targets(applications: &[Application]) -> Vec<&Application> {
    applications.iter().filter(|application| application.verdict == Some(Held::Missed)).collect()
}

/// Returns, for each service, the services that need it directly.
pub(super) fn callers(report: &Report) -> BTreeMap<&str, Vec<&str>> {
    let mut callers: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for dependency in report.topology.iter().flat_map(|topology| &topology.dependencies) {
        if let (Caller::Service(caller), DependencyKind::Required | DependencyKind::Startup) =
            (&dependency.from, &dependency.kind)
        {
            for callee in &dependency.to {
                callers.entry(without_place(callee)).or_default().push(without_place(caller));
            }
        }
    }
    callers
}

/// Sets the state of each application, and of each of its targets.
fn assess(applications: &mut [Application], report: &Report, declared: &Declared) {
    let doubts = doubts(report, declared);
    let mut listed = BTreeSet::new();
    let mut failed_tests = Vec::new();
    for application in applications.iter() {
        let name = without_place(&application.name);
        listed.insert(name.to_owned());
        if application.has_failed_test() {
            failed_tests.push(name.to_owned());
        }
    }

    let mut assessor = Assessor::new(report, declared, &doubts, &listed);
    for name in &failed_tests {
        assessor.add_reservation_with_callers(name, Reservation::FailedTest);
    }
    for name in doubts.iter().flat_map(|doubt| &doubt.services) {
        assessor.add_reservation_with_callers(without_place(name), Reservation::Doubt);
    }
    for guess in &declared.guesses {
        assessor.add_guess(guess);
    }
    for application in applications {
        assessor.assess(application);
    }
}

/// Collects all that is unconfirmed about the services of a report, and derives the states of the applications from it.
///
/// All names of services are without their places.
struct Assessor<'a> {
    report: &'a Report,
    declared: &'a Declared,
    /// The names of the applications.
    listed: &'a BTreeSet<String>,
    /// For each service, the services that need it directly.
    callers: BTreeMap<&'a str, Vec<&'a str>>,
    /// The services that are restored from a backup in a failure which an RTO covers.
    restored: BTreeSet<&'a str>,
    questioned: Questioned<'a>,
    /// Whether a column or a sheet of the list is left over, which qualifies only passes.
    has_unread_parts: bool,
    /// The reservations about each service itself.
    reservations: BTreeMap<&'a str, BTreeSet<Reservation>>,
    /// The services that need, directly or indirectly, a service whose reservation also concerns its callers.
    with_uncertain_dependency: BTreeSet<&'a str>,
    /// The guessed lags and backup intervals of each service, in seconds. Each is a guessed age of its newest copy.
    guessed_ages: BTreeMap<&'a str, Vec<f64>>,
}

impl<'a> Assessor<'a> {
    fn new(
        report: &'a Report,
        declared: &'a Declared,
        doubts: &'a [ImportDoubt],
        listed: &'a BTreeSet<String>,
    ) -> Self {
        let callers = callers(report);
        Self {
            report,
            declared,
            listed,
            restored: restored_services(report),
            questioned: Questioned::of(doubts, &callers),
            callers,
            has_unread_parts: unread_parts(declared).next().is_some(),
            reservations: BTreeMap::new(),
            with_uncertain_dependency: BTreeSet::new(),
            guessed_ages: BTreeMap::new(),
        }
    }

    /// Records a reservation that concerns only the service itself.
    fn add_reservation(&mut self, service: &'a str, reservation: Reservation) {
        self.reservations.entry(service).or_default().insert(reservation);
    }

    /// Records a reservation about a service, which also concerns all services that need it.
    fn add_reservation_with_callers(&mut self, service: &'a str, reservation: Reservation) {
        self.add_reservation(service, reservation);
        let mut direct_callers = self.direct_callers(service);
        // The callers of a service that is marked already have been marked with it.
        direct_callers.retain(|caller| !self.with_uncertain_dependency.contains(caller));
        self.with_uncertain_dependency.extend(with_callers(direct_callers, &self.callers));
    }

    fn direct_callers(&self, service: &str) -> Vec<&'a str> {
        self.callers.get(service).cloned().unwrap_or_default()
    }

    /// Records the reservations and the guessed ages that follow from one guess.
    fn add_guess(&mut self, guess: &'a Guess) {
        // A guess with a former value is a required time. If the report knows which services miss their targets with
        // the former value, `reassess_pass` uses that instead.
        if guess.was.is_some() && self.report.former_misses.is_some() {
            return;
        }
        let Some(topic) = Topic::of(guess) else { return };
        let path = KeyPath::new(guess.takers.first().unwrap_or(&guess.path));
        for service in topic.subjects {
            let is_listed = self.listed.contains(service);
            let is_work =
                path.contains_key("promotion") || (path.contains_key("restore") && self.needs_restore(service));
            if topic.effect == Effect::DataLoss {
                let mut affected = self.applications_stored_on(service, &path);
                affected.push(service);
                for name in affected {
                    self.guessed_ages.entry(name).or_default().extend(seconds(guess));
                }
            } else if !is_listed && path.key() == "sla" {
                // The import has made up this service, because some application needs it and the list lacks it.
                for caller in self.direct_callers(service) {
                    self.add_reservation_with_callers(caller, Reservation::UnlistedDependency);
                }
            } else if is_listed && is_work {
                if guess.path == AUTOMATIC_FAILOVER {
                    self.add_reservation(service, Reservation::GuessedWork);
                } else {
                    self.add_reservation_with_callers(service, Reservation::GuessedWork);
                }
            }
        }
    }

    /// Whether the restore time of a service matters. It does not if the service only fails over to a replica.
    fn needs_restore(&self, service: &str) -> bool {
        let storage = self.declared.stored_on.get(service).map_or(service, String::as_str);
        self.restored.contains(service) || !self.has_replica(storage)
    }

    fn has_replica(&self, service: &str) -> bool {
        self.declared.replicated.iter().any(|replicated| replicated == service)
    }

    /// Returns the applications whose data is on `storage`, and which therefore share its guessed value at `path`.
    fn applications_stored_on(&self, storage: &str, path: &KeyPath) -> Vec<&'a str> {
        let stored_on = &self.declared.stored_on;
        let mut applications = Vec::from_iter(self.listed.iter().map(String::as_str));
        if stored_on.is_empty() {
            // A result of 0.10 does not say where data is stored. The lag of a service that is not an application then
            // counts for each application without a replica of its own.
            let is_storage_lag = !self.listed.contains(storage) && path.key() == "lag";
            applications.retain(|name| is_storage_lag && !self.has_replica(name));
        } else {
            applications.retain(|name| stored_on.get(*name).is_some_and(|stated| stated == storage));
        }
        applications
    }

    /// Sets the state of each target of an application, and gives the application the worst of them.
    fn assess(&self, application: &mut Application) {
        if let Some(rto) = &mut application.rto {
            self.assess_rto(rto, &application.name);
        }
        if let Some(rpo) = &mut application.rpo {
            self.assess_rpo(rpo, &application.name);
        }
        for target in application.rto.iter_mut().chain(&mut application.rpo) {
            if target.state == ApplicationState::Green {
                self.reassess_pass(target, &application.name);
            }
        }
        if is_unconfirmed(self.report) {
            application.rto.iter_mut().chain(&mut application.rpo).for_each(TargetResult::withhold_color);
        }
        application.verdict = Held::worst(application.targets().map(|target| target.verdict));
        let deciding = application.targets().filter(|target| Some(target.verdict) == application.verdict);
        let worst = deciding.map(|target| (target.state, target.reservation.clone())).min();
        (application.state, application.reservation) = worst.unwrap_or_default();
    }

    fn assess_rto(&self, rto: &mut TargetResult, application: &str) {
        let service = without_place(application);
        let if_missed = self.reservation_of_missed_rto(rto, application);
        let mut if_met = self.first_reservation(service);
        if if_met.is_none() && self.with_uncertain_dependency.contains(service) {
            if_met = Some(Reservation::Dependency);
        }
        rto.is_questioned = self.questioned.with_callers.contains(service);
        rto.assess(if_missed, if_met);
    }

    /// Returns the reason why a miss of this RTO would be uncertain, or `None` if it would be certain.
    ///
    /// The *best case* is the recovery time if no guessed or questioned time passes, and no team is short of people.
    fn reservation_of_missed_rto(&self, rto: &TargetResult, application: &str) -> Option<Reservation> {
        let service = without_place(application);
        if self.questioned.rto.contains(service) {
            return Some(Reservation::Question);
        }
        let best_case = self.report.best_cases.get(&rto.objective).and_then(|cases| cases.get(application));
        let misses_rto = |best: &BestCase| Some(best.value) > rto.limit;
        // A recovery that is late even in the best case is certainly late. One that never ends is not certain, because
        // a questioned cell may give the application a site or a copy that the best case lacks.
        if best_case.is_some_and(|best| best.value.is_finite() && misses_rto(best)) {
            return None;
        }
        if self.questioned.recovery.contains(service) {
            return Some(Reservation::Question);
        }
        match best_case {
            Some(best) if misses_rto(best) => None,
            Some(BestCase { team: Some(team), .. }) => Some(Reservation::Queue { team: team.clone() }),
            Some(_) => Some(Reservation::Guesses),
            None if rto.is_conditional => Some(Reservation::Guesses),
            None => None,
        }
    }

    fn assess_rpo(&self, rpo: &mut TargetResult, application: &str) {
        let service = without_place(application);
        let is_guessed = rpo.value.is_some_and(|loss| self.is_guessed_loss(loss, service));
        let if_missed = if self.questioned.rpo.contains(service) {
            Some(Reservation::Question)
        } else if is_guessed {
            Some(Reservation::Guesses)
        } else {
            None
        };
        let if_met = match self.first_reservation(service) {
            Some(reservation @ (Reservation::FailedTest | Reservation::Doubt)) => Some(reservation),
            _ if is_guessed => Some(Reservation::GuessedLoss),
            _ => None,
        };
        rpo.is_questioned = self.questioned.rows.contains(service);
        rpo.assess(if_missed, if_met);
    }

    /// Whether a data loss follows from a guessed lag or interval. A loss well below a guessed interval does not: it
    /// follows from a newer copy, such as a log.
    fn is_guessed_loss(&self, loss: f64, service: &str) -> bool {
        let Some(ages) = self.guessed_ages.get(service) else { return false };
        loss.is_finite() && ages.iter().any(|age| loss >= MIN_SHARE_OF_AGE * age)
    }

    /// Makes a green target amber if its pass rests on a required time or on other work taking its full time, or if a
    /// part of the list was not read.
    fn reassess_pass(&self, target: &mut TargetResult, application: &str) {
        let former_misses = self.report.former_misses.as_ref().and_then(|misses| misses.get(&target.objective));
        let early_misses = self.report.early_misses.get(&target.objective);
        if former_misses.is_some_and(|services| services.contains(application)) {
            target.assess(None, Some(Reservation::Requirement));
        } else if early_misses.is_some_and(|services| services.contains(application)) {
            target.assess(None, Some(Reservation::ShorterWork));
        } else if self.has_unread_parts {
            target.assess(None, Some(Reservation::Unread));
        }
    }

    /// Returns the most important reservation about a service itself.
    fn first_reservation(&self, service: &str) -> Option<Reservation> {
        self.reservations.get(service)?.first().cloned()
    }
}

/// The services with a questioned cell.
struct Questioned<'a> {
    /// The services whose own row has a questioned cell.
    rows: BTreeSet<&'a str>,
    /// The same services, and all that need them.
    with_callers: BTreeSet<&'a str>,
    /// The services whose RTO may be longer than it was read.
    rto: BTreeSet<&'a str>,
    /// The services whose RPO may be longer, or whose data loss may be less.
    rpo: BTreeSet<&'a str>,
    /// The services that may recover sooner than simulated, and all services that need them.
    recovery: BTreeSet<&'a str>,
}

impl<'a> Questioned<'a> {
    fn of(doubts: &'a [ImportDoubt], callers: &BTreeMap<&'a str, Vec<&'a str>>) -> Self {
        // Returns the services with a doubt of one kind, or of any kind for `None`.
        let rows = |about: Option<Doubted>| {
            let concerned = doubts.iter().filter(|doubt| about.is_none_or(|about| doubt.about.contains(&about)));
            Vec::from_iter(concerned.flat_map(|doubt| &doubt.services).map(|name| without_place(name)))
        };
        Self {
            rows: rows(None).into_iter().collect(),
            with_callers: with_callers(rows(None), callers),
            rto: rows(Some(Doubted::Rto)).into_iter().collect(),
            rpo: rows(Some(Doubted::Rpo)).into_iter().collect(),
            recovery: with_callers(rows(Some(Doubted::Recovery)), callers),
        }
    }
}

/// Returns the services that are restored from a backup in a failure which an RTO covers.
fn restored_services(report: &Report) -> BTreeSet<&str> {
    let rtos = report.objectives.iter().filter(|objective| objective.metric == Metric::TimeToRecover);
    let covered: BTreeSet<&String> = rtos.flat_map(|rto| &rto.failures).map(|case| &case.when).collect();
    let mut restored = BTreeSet::new();
    for entry in covered.into_iter().flat_map(|when| report.events_of(when)) {
        if matches!(entry.event.kind, EventKind::DataRestored { .. }) {
            restored.insert(without_place(&entry.event.subject.name));
        }
    }
    restored
}

/// Returns a guessed time in seconds, or `None` if the value is not a time.
fn seconds(guess: &Guess) -> Option<f64> {
    guess.value.parse().ok().map(|Span(seconds)| seconds)
}

impl TargetResult {
    /// Sets the state from the verdict. `if_missed` and `if_met` are the reservations that apply to a miss and to a
    /// pass. A reservation makes the state amber, and a pass undecided.
    fn assess(&mut self, if_missed: Option<Reservation>, if_met: Option<Reservation>) {
        let (state, reservation) = match self.verdict {
            // A miss that a real test has measured is certain.
            Held::Missed if self.evidence.is_some() => (ApplicationState::Red, None),
            Held::Missed => (ApplicationState::Red, if_missed),
            Held::Met => (ApplicationState::Green, if_met),
            Held::Undecided => (ApplicationState::Amber, Some(Reservation::Inconclusive)),
            Held::Untested => (ApplicationState::Grey, None),
        };
        self.state = if reservation.is_some() { ApplicationState::Amber } else { state };
        if reservation.is_some() {
            self.verdict = decide(Measured::from_verdict(self.verdict), &[decision::Doubt::GuessedPass]);
        }
        self.reservation = reservation;
    }

    /// Makes it amber because the reading of its list is not confirmed. Even a test may be a misread column.
    fn withhold_color(&mut self) {
        match (self.state, &self.reservation) {
            (ApplicationState::Red, _) | (_, Some(Reservation::Queue { .. })) => {
                (self.state, self.reservation) = (ApplicationState::Amber, Some(Reservation::UnconfirmedMiss));
            }
            (ApplicationState::Green, _) => self.assess(None, Some(Reservation::UnconfirmedPass)),
            (_, Some(Reservation::Unread)) => self.reservation = Some(Reservation::UnconfirmedPass),
            _ => {}
        }
    }
}

/// Returns the *blocker*, if there is one: an application that never recovers, and so stops at least half of the
/// applications whose RTO is judged. It must stop at least two.
pub(super) fn blocker<'a>(report: &Report, applications: &'a [Application]) -> Option<&'a Application> {
    let mut timed_count = 0;
    let mut never_recovered = Vec::new();
    for application in applications {
        let Some(time) = application.rto.as_ref().and_then(|rto| rto.value) else { continue };
        timed_count += 1;
        if time == f64::INFINITY {
            never_recovered.push(application);
        }
    }
    if 2 * never_recovered.len() <= timed_count {
        return None;
    }

    let callers = callers(report);
    let count_stopped_by = |blocker: &Application| {
        let dependents = with_callers(vec![without_place(&blocker.name)], &callers);
        let others = never_recovered.iter().filter(|other| other.name != blocker.name);
        others.filter(|other| dependents.contains(without_place(&other.name))).count()
    };
    let blocker = *never_recovered.iter().max_by_key(|application| count_stopped_by(application))?;
    let stopped_count = count_stopped_by(blocker);
    (stopped_count > 1 && 2 * stopped_count >= timed_count).then_some(blocker)
}
