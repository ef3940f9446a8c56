//! Red, amber or green: whether the verdict on an application rests on what its list states.
//!
//! A guess that all applications share, such as the delay until the work begins or their DR site, makes no pass amber.
//! Nothing would be green otherwise, so it is named below the headline instead.

use super::application::{self, Application, TargetResult};
use super::color::{Reservation, State};
use super::doubts::{Doubt, doubts, unread_parts};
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
use hadr_core::ordering::SharedSort;
use hadr_core::value::Span;
use hadr_scenario::meaning::Effect;
use hadr_scenario::model::Doubted;
use hadr_scenario::{KeyPath, without_place};
use std::collections::{BTreeMap, BTreeSet};

/// The guessed time of a failover that needs no people. It is too short to make others unproven.
const AUTOMATIC_FAILOVER: &str = "assume.failover.automatic_promotion";

/// The worst verdicts come first, and of the misses those whose lateness costs most. Then come the worst states, the
/// lowest tiers and the earliest recoveries. Empty unless it is a list, or an RTO or an RPO names a service.
pub fn applications(report: &Report) -> Vec<Application> {
    applications_of(report, &Vec::from_iter(&report.objectives))
}

/// [`applications`] by some of the objectives, such as those that cover one failure.
pub fn applications_of(report: &Report, objectives: &[&Verdict]) -> Vec<Application> {
    let declared = Declared::of(report);
    let mut all = application::collect(report, &declared, objectives);
    let recoveries = Recoveries::of(report, objectives);
    all.iter_mut().for_each(|one| recoveries.add_to(one));
    losses::add(&mut all);
    assess(&mut all, report, &declared);
    let has_rates = all.iter().any(|one| one.loss_per_hour.is_some());
    all.shared_sort_by_key(|one| {
        // Times are not negative, so their bits sort as they do.
        let recovery_time = one.recovery_time.map(f64::to_bits);
        let verdict = if one.is_unproven() { Held::Met.rank() } else { one.verdict.map_or(usize::MAX, Held::rank) };
        (verdict, has_rates.then(|| losses::rank(one)), one.state, one.tier.unwrap_or(u32::MAX), recovery_time)
    });
    all
}

/// Those of [`applications`] that miss a target, the most serious first.
pub fn gaps(applications: &[Application]) -> Vec<&Application> {
    applications.iter().filter(|one| one.verdict == Some(Held::Missed)).collect()
}

/// By service: those that need it directly.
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
    let callers = callers(report);
    let names =
        Vec::from_iter(applications.iter().map(|one| (without_place(&one.name).to_owned(), one.has_failed_test())));
    let listed: BTreeSet<&str> = names.iter().map(|(name, _)| name.as_str()).collect();
    let doubts = doubts(report, declared);
    // The time of a restore is no part of a failover.
    let restored = restored_services(report);
    let needs_restore = |name: &str| {
        let has_replica = |service: &str| declared.replicated.iter().any(|own| own == service);
        restored.contains(name) || !has_replica(declared.stored_on.get(name).map_or(name, String::as_str))
    };

    // Each service with a reservation of its own, and whether that also concerns those that need it.
    let mut own: Vec<(&str, Reservation, bool)> = Vec::new();
    own.extend(
        names.iter().filter(|(_, has_failed)| *has_failed).map(|(name, _)| (&**name, Reservation::FailedTest, true)),
    );
    own.extend(
        doubts.iter().flat_map(|doubt| &doubt.services).map(|name| (without_place(name), Reservation::Doubt, true)),
    );
    // By service: the guessed lags and intervals of its data, in seconds.
    let mut ages: BTreeMap<&str, Vec<f64>> = BTreeMap::new();
    for guess in &declared.guesses {
        if guess.was.is_some() && report.former_misses.is_some() {
            continue;
        }
        let Some(topic) = Topic::of(guess) else { continue };
        let path = KeyPath::new(guess.takers.first().unwrap_or(&guess.path));
        for name in topic.subjects {
            let is_listed = listed.contains(name);
            if topic.effect == Effect::DataLoss {
                // The replica of a storage is that of all whose data is there. A result of 0.10 does not say who that is.
                let is_stored = |one: &&str| match declared.stored_on.get(*one) {
                    Some(storage) => storage == name,
                    None => {
                        declared.stored_on.is_empty()
                            && !is_listed
                            && path.key() == "lag"
                            && !declared.replicated.iter().any(|own| own == one)
                    }
                };
                for one in listed.iter().copied().filter(is_stored).chain([name]) {
                    ages.entry(one).or_default().extend(seconds(guess));
                }
            } else if path.key() == "sla" && !is_listed {
                let users = callers.get(name).into_iter().flatten();
                own.extend(users.map(|user| (*user, Reservation::UnlistedDependency, true)));
            } else if is_listed && (path.passes("promotion") || path.passes("restore") && needs_restore(name)) {
                own.push((name, Reservation::GuessedWork, guess.path != AUTOMATIC_FAILOVER));
            }
        }
    }
    let sources = own.iter().filter(|(.., is_shared)| *is_shared).filter_map(|(name, ..)| callers.get(name));
    let downstream = with_callers(sources.flatten().copied().collect(), &callers);
    let questioned = Questioned::of(&doubts, &callers);
    let is_unread = unread_parts(declared).next().is_some();

    for application in applications {
        let name = without_place(&application.name);
        let of_row =
            own.iter().filter(|(other, ..)| *other == name).map(|(_, reservation, _)| reservation.clone()).min();
        if let Some(rto) = &mut application.rto {
            let best_case = report.best_cases.get(&rto.objective).and_then(|all| all.get(&application.name));
            let of_miss = match best_case {
                _ if is_unread || questioned.rto.contains(name) => Some(Reservation::Question),
                // The best case has no questioned work, but cannot give an application a site or a copy.
                Some(best) if best.value.is_finite() && Some(best.value) > rto.limit => None,
                _ if questioned.recovery.contains(name) => Some(Reservation::Question),
                Some(best) if Some(best.value) > rto.limit => None,
                Some(BestCase { team: Some(team), .. }) => Some(Reservation::Queue { team: team.clone() }),
                Some(_) => Some(Reservation::Guesses),
                None => rto.is_conditional.then_some(Reservation::Guesses),
            };
            rto.is_questioned = questioned.with_callers.contains(name);
            rto.assess(of_miss, of_row.clone().or(downstream.contains(name).then_some(Reservation::Dependency)));
        }
        if let Some(rpo) = &mut application.rpo {
            // A loss below a guessed interval follows from a newer copy, such as a log.
            let loss = rpo.value.filter(|loss| loss.is_finite());
            let is_guessed = ages.get(name).into_iter().flatten().any(|age| loss.is_some_and(|loss| loss >= 0.9 * age));
            let of_cells = of_row.filter(|reservation| *reservation <= Reservation::Doubt);
            let of_question = (is_unread || questioned.rpo.contains(name)).then_some(Reservation::Question);
            rpo.is_questioned = questioned.rows.contains(name);
            rpo.assess(
                of_question.or(is_guessed.then_some(Reservation::Guesses)),
                of_cells.or(is_guessed.then_some(Reservation::GuessedLoss)),
            );
        }
        for target in application.rto.iter_mut().chain(&mut application.rpo).filter(|one| one.state == State::Green) {
            let missed = report.former_misses.as_ref().and_then(|misses| misses.get(&target.objective));
            if missed.is_some_and(|services| services.contains(&application.name)) {
                target.assess(None, Some(Reservation::Requirement));
            } else if is_unread {
                target.assess(None, Some(Reservation::Unread));
            }
        }
        application.verdict = Held::worst(application.targets().map(|target| target.verdict));
        let deciding = application.targets().filter(|target| Some(target.verdict) == application.verdict);
        let worst = deciding.map(|target| (target.state, target.reservation.clone())).min();
        (application.state, application.reservation) = worst.unwrap_or_default();
    }
}

/// The services with a questioned cell.
struct Questioned<'a> {
    rows: BTreeSet<&'a str>,
    with_callers: BTreeSet<&'a str>,
    /// Those whose RTO may be longer.
    rto: BTreeSet<&'a str>,
    /// Those whose RPO may be longer, or whose data loss less.
    rpo: BTreeSet<&'a str>,
    /// Those that may recover sooner, also through what they need.
    recovery: BTreeSet<&'a str>,
}

impl<'a> Questioned<'a> {
    fn of(doubts: &'a [Doubt], callers: &BTreeMap<&'a str, Vec<&'a str>>) -> Self {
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

/// Those that are restored from a backup in a failure which an RTO covers.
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

fn seconds(guess: &Guess) -> Option<f64> {
    guess.value.parse().ok().map(|Span(seconds)| seconds)
}

impl TargetResult {
    /// A pass with a reservation is undecided.
    fn assess(&mut self, of_miss: Option<Reservation>, of_pass: Option<Reservation>) {
        let (state, reservation) = match self.verdict {
            Held::Missed => (State::Red, of_miss.filter(|_| self.evidence.is_none())),
            Held::Met => (State::Green, of_pass),
            Held::Undecided => (State::Amber, Some(Reservation::Inconclusive)),
            Held::Untested => (State::Grey, None),
        };
        self.state = if reservation.is_some() { State::Amber } else { state };
        if reservation.is_some() {
            self.verdict = decide(Measured::behind(self.verdict), &[decision::Doubt::GuessedPass]);
        }
        self.reservation = reservation;
    }
}

/// The application that never recovers, if that alone stops most of the others that have a recovery time; and how many
/// it stops.
pub(super) fn blocker<'a>(report: &Report, applications: &'a [Application]) -> Option<(&'a Application, usize)> {
    let time = |one: &Application| one.rto.as_ref()?.value;
    let never = Vec::from_iter(applications.iter().filter(|one| time(one) == Some(f64::INFINITY)));
    let timed = applications.iter().filter(|one| time(one).is_some()).count();
    if 2 * never.len() <= timed {
        return None;
    }
    let callers = callers(report);
    let stopped = |one: &Application| {
        let reach = with_callers(vec![without_place(&one.name)], &callers);
        never.iter().filter(|other| other.name != one.name && reach.contains(without_place(&other.name))).count()
    };
    let (blocker, count) = never.iter().map(|one| (*one, stopped(one))).max_by_key(|(_, count)| *count)?;
    (count > 1 && 2 * count >= timed).then_some((blocker, count))
}
