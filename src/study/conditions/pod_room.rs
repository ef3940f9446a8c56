//! Challenges the passes that need a guest to move, although there may be no room for it.
//!
//! A *guest* is an instance that a scheduler places on a host, such as a pod. The simulated scheduler knows one
//! resource, and packs the largest guests first. The scheduler of Kubernetes checks several resources, and takes pods
//! of equal priority as they come. Where a move is doubtful, the failure is repeated with guests that cannot move at
//! all.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test, numbers};
use super::counterfactual::{self, ChangedFailure};
use super::evidence::{Evidence, counts_for};
use super::profile_limits;
use hadr_core::event::EventKind;
use hadr_core::phrase::some_of;
use hadr_results::objective::condition::ProductLimit;
use hadr_results::objective::guess::guess_reason;
use hadr_results::objective::otherwise::Otherwise;
use hadr_results::objective::question::{NAMED, OpenQuestion};
use hadr_results::objective::reply::Reply;
use hadr_scenario::model::ReschedulePolicy;
use hadr_sim::engine::TICK;
use hadr_sim::inspect::room::Arrivals;
use hadr_sim::system::Service;
use std::collections::{BTreeMap, BTreeSet};

/// A guest may find no host.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Together(examine) };

const PRODUCT: &str = "kubernetes";
const SOURCE: &str = "Kubernetes, kube-scheduler: its filters, and the order of PrioritySort";

/// Why a guest may find no host, and the key that settles it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct RoomDoubt {
    /// The key that settles the doubt. It is empty if that depends on the guests that an objective needs.
    key: String,
    cause: RoomCause,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum RoomCause {
    /// The hosts have a capacity in a unit, and this guest has no size.
    Unsized(String),
    /// The scheduler of Kubernetes may leave a pod pending, where the simulated one finds room.
    Kubernetes { reason: String, advice: &'static str },
}

/// A pool of hosts on which the room for a guest may be misjudged.
struct DoubtedPool {
    pool: Service,
    /// The doubt about the room itself. Without one, only the order in which pods are placed is in doubt.
    doubt: Option<RoomDoubt>,
}

/// The moves that a doubt concerns.
#[derive(Default)]
struct Moves<'a> {
    services: BTreeSet<Service>,
    failures: Vec<ChangedFailure<'a>>,
}

/// Repeats the failures with doubtful moves as if those guests could not move, and asks about each pass that this
/// reverses.
fn examine(passes: &mut [Pass], inquiry: &ChallengeInputs) {
    let evidence = inquiry.evidence;
    let system = evidence.system();
    let objective_numbers = numbers(passes);
    let pools = doubted_pools(evidence);
    // A guessed capacity of the nodes is not listed as a guess. It becomes an open question below, and only for the
    // passes that need a guest to move.
    for doubt in pools.iter().filter_map(|pool| pool.doubt.as_ref()) {
        for pass in passes.iter_mut() {
            pass.found.guesses.retain(|guess| guess.key != doubt.key);
        }
    }

    for (doubt, Moves { services, failures }) in doubtful_moves(&pools, &objective_numbers, evidence) {
        let mut without_moves = evidence.study.scenario.clone();
        for &service in &services {
            let spec =
                without_moves.services.get_mut(&system.service(service).name).expect("the system has its services");
            spec.placement.reschedule = Some(ReschedulePolicy::Never);
        }
        let mut consequences = counterfactual::of_design(evidence, &without_moves, &failures, &objective_numbers);
        for pass in passes.iter_mut() {
            let Some(otherwise) = consequences.figures.remove(&pass.number) else { continue };
            let needed = pass.objective.dependencies(system);
            let needed = needed.services().filter(|service| services.contains(service));
            let mut subjects = Vec::from_iter(needed.map(|service| system.service(service).base.clone()));
            subjects.dedup();
            let first_worse = consequences.worse.iter().next().map(|&position| {
                let (case, _) = failures[position];
                case.disruption.label()
            });
            if !subjects.is_empty()
                && let Some(when) = otherwise.when.clone().or(first_worse)
            {
                pass.ask(question(&doubt, subjects, when, otherwise, evidence));
            }
        }
    }
}

/// Builds the question on a doubt about the services in `subjects`, which must not be empty. `when` names the failure.
fn question(
    doubt: &RoomDoubt,
    subjects: Vec<String>,
    when: String,
    otherwise: Otherwise,
    evidence: &Evidence,
) -> OpenQuestion {
    let key = if doubt.key.is_empty() { evidence.design.service_path(&subjects[0], "tier") } else { doubt.key.clone() };
    match &doubt.cause {
        RoomCause::Unsized(guest) => {
            let asked = format!("Do the hosts have room for {} beside the guest {guest}?", some_of(&subjects, NAMED));
            let replies = [Reply::assumed("yes").advise(format!("state `{key}`")), Reply::otherwise("no")];
            let question = OpenQuestion {
                topic: format!("the size of {guest}"),
                statement: format!("the guest {guest} is assumed to need no room"),
                before_figure: Some(format!("; if {} finds no host, ", some_of(&subjects, NAMED))),
                advice: format!("; state `{key}`"),
                is_default: true,
                ..OpenQuestion::new("unsized_guest", subjects, key, Some(otherwise)).with("guest", guest)
            };
            question.asking(asked, replies)
        }
        RoomCause::Kubernetes { reason, advice } => {
            let limit = ProductLimit {
                product: PRODUCT.into(),
                when,
                message: format!("a pod may stay Pending, since {reason}"),
                advice: (*advice).into(),
                source: SOURCE.into(),
            };
            profile_limits::question(limit, subjects, key, Some(otherwise))
        }
    }
}

/// Returns the pools that Kubernetes schedules, and the other pools with a scheduler that have a guest without a size.
fn doubted_pools(evidence: &Evidence) -> Vec<DoubtedPool> {
    let system = evidence.system();
    let mut pools = Vec::new();
    for (&pool, spec) in &system.hosting.hosts {
        if evidence.design.scheduler_profile(&system.service(pool).name) == Some(PRODUCT) {
            let doubt = guessed_room(pool, evidence).or_else(|| unsized_guest(pool, evidence));
            pools.push(DoubtedPool { pool, doubt });
        } else if spec.reschedule.is_some()
            && let Some(doubt) = unsized_guest(pool, evidence)
        {
            pools.push(DoubtedPool { pool, doubt: Some(doubt) });
        }
    }
    pools
}

/// Returns a doubt if the capacity of a pool's hosts is a guess.
fn guessed_room(pool: Service, evidence: &Evidence) -> Option<RoomDoubt> {
    let design = evidence.design;
    let name = &evidence.system().service(pool).name;
    let keys = ["capacity_each", "capacities"].map(|key| design.service_path(name, key));
    let guess = design.guessed().find(|guess| keys.contains(&guess.path))?;
    let reason = guess_reason(guess).unwrap_or("the room on its nodes is guessed").into();
    let advice = "the room that pods really have, and remove it from `guessed`";
    Some(RoomDoubt { key: guess.path.clone(), cause: RoomCause::Kubernetes { reason, advice } })
}

/// Returns a doubt about the first guest of a pool that states no size, if its hosts have a capacity in a unit.
fn unsized_guest(pool: Service, evidence: &Evidence) -> Option<RoomDoubt> {
    let Evidence { design, study, .. } = evidence;
    let system = evidence.system();
    // On hosts without a capacity, a guest of any size fits.
    let has_unit = study.scenario.services[&system.service(pool).name].size_unit.is_some();
    if !has_unit || !system.has_capacity_for_guests(pool) {
        return None;
    }
    let is_unsized = |guest: &&Service| {
        let spec = system.service(**guest);
        let is_in_pool = system.rules_of(spec.instances.start).is_some_and(|rules| rules.tenancy(pool).is_some());
        is_in_pool && !design.states(&format!("services.{}.size_each", spec.name))
    };
    let guest = system.service(*system.hosting.guests.keys().find(is_unsized)?);
    let key = design.service_path(&guest.name, "size_each");
    Some(RoomDoubt { key, cause: RoomCause::Unsized(guest.base.clone()) })
}

/// Returns the covered failures in which guests move to a host that may not have room, grouped by doubt.
fn doubtful_moves<'a>(
    pools: &[DoubtedPool],
    objective_numbers: &[usize],
    evidence: &Evidence<'a>,
) -> BTreeMap<RoomDoubt, Moves<'a>> {
    let system = evidence.system();
    let objectives = evidence.study.context.objectives;
    let cause = RoomCause::Kubernetes {
        reason: "other evicted pods may take its room first".into(),
        advice: "a lower number than theirs if its priority class is higher, or else add room",
    };
    // This doubt has no key yet, since the key depends on the pods that an objective needs.
    let doubt_about_order = RoomDoubt { key: String::new(), cause };
    let mut by_doubt: BTreeMap<RoomDoubt, Moves> = BTreeMap::new();
    for (case, record) in evidence.failures() {
        if pools.is_empty() || !objective_numbers.iter().any(|&number| counts_for(&objectives[number], case, record)) {
            continue;
        }
        let last_move =
            record.trace.log.iter().rfind(|logged| matches!(logged.event.kind, EventKind::StartedOnHost { .. }));
        let Some(last_move) = last_move else { continue };
        let state = case.state_before(last_move.at + TICK, system);
        for DoubtedPool { pool, doubt } in pools {
            let arrivals = Arrivals::of(*pool, &state);
            let guests = if doubt.is_some() { arrivals.guests } else { arrivals.contested };
            let doubt = doubt.as_ref().unwrap_or(&doubt_about_order);
            if guests.is_empty() {
                continue;
            }
            let moves = by_doubt.entry(doubt.clone()).or_default();
            moves.services.extend(guests.into_iter().map(|guest| system.service_of(guest)));
            // A failure can move guests in several pools, but is listed once.
            let is_listed = moves.failures.last().is_some_and(|(listed, _)| std::ptr::eq(*listed, case));
            if !is_listed {
                moves.failures.push((case, record));
            }
        }
    }
    by_doubt
}
