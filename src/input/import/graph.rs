//! Turns the guessed dependencies of an import into a valid graph, and finds the services that no user reaches.
//!
//! A scenario allows no cycles and only a limited depth, so some dependencies may be dropped, each with a warning.

use super::topology::{Entry, Origin, ServiceId, Topology};
use hadr_core::graph::{postorder, reachable};
use std::collections::{BTreeMap, BTreeSet, VecDeque};

/// The longest chain of dependencies that is kept. It leaves room for pools and hosts below the language's limit of 100
/// layers.
const MAX_LAYERS: usize = 90;
const BROKEN_CYCLE: &str = "dependencies dropped to break a cycle";

/// Returns the services that an entry uses or needs.
pub(super) fn edges(entry: &Entry) -> impl DoubleEndedIterator<Item = ServiceId> {
    entry.uses.iter().chain(entry.needs.keys()).copied()
}

/// Makes the callers of a service need whatever it forwards their requests to.
pub(super) fn follow_forwarding(topology: &mut Topology) {
    let origin = Origin::Guessed("the other roles behind an address that it uses");
    for id in (0..topology.services.len()).map(ServiceId) {
        topology.need(id, forwarded(topology, &topology[id]), origin);
    }
    for group in 0..topology.users.len() {
        for need in forwarded(topology, &topology.users[group]) {
            topology.users[group].needs.entry(need).or_insert(origin);
        }
    }
}

/// Returns the services to which the callees of `caller` forward requests. It leaves out any that the callee needs
/// itself, since the caller then already depends on them.
fn forwarded(topology: &Topology, caller: &Entry) -> Vec<ServiceId> {
    let mut needs = Vec::new();
    for id in edges(caller).filter(|id| !caller.is_in_cluster_of(&topology[*id])) {
        let called = &topology[id];
        needs.extend(called.forwards_to.iter().filter(|next| **next != id && !called.needs.contains_key(next)));
    }
    needs
}

/// How well the input shows a dependency. The weakest evidence is the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Evidence {
    Read,
    Guessed,
    /// See [`Entry::hinted`].
    Hinted,
}

impl Evidence {
    fn of(caller: &Entry, need: ServiceId) -> Self {
        match caller.needs[&need] {
            Origin::Read(_) => Self::Read,
            Origin::Guessed(_) if caller.hinted.contains(&need) => Self::Hinted,
            Origin::Guessed(_) => Self::Guessed,
        }
    }
}

/// A dependency that the scenario cannot have.
struct Dropped {
    caller: ServiceId,
    need: ServiceId,
    evidence: Evidence,
}

/// Drops the dependencies that close a cycle, or that make a chain longer than [`MAX_LAYERS`].
///
/// If some users then no longer depend on a service although more than a hint says that they do, the figures are too
/// good, so its caller gets an open question.
pub(super) fn make_valid(topology: &mut Topology) {
    let mut dropped = break_cycles(topology);
    dropped.extend(cut_chains(topology));
    dropped.retain(|dropped| dropped.evidence != Evidence::Hinted);
    if dropped.is_empty() {
        return;
    }
    let mut callers = BTreeSet::new();
    for users in &topology.users {
        let reached = reachable(edges(users), |id| edges(&topology[id]));
        let is_lost = |dropped: &&Dropped| reached.contains(&dropped.caller) && !reached.contains(&dropped.need);
        callers.extend(dropped.iter().filter(is_lost).map(|dropped| dropped.caller));
    }
    for caller in callers {
        topology.ask_about("these are taken to work without a dependency that had to be dropped", caller);
    }
}

/// Drops from each cycle the dependency with the weakest evidence. Among equals, that is the one which points back
/// toward the users.
///
/// The dependencies are accepted one by one, the strongest first, unless they would close a cycle. A service cannot
/// give up a member or a host, so those count from the start.
fn break_cycles(topology: &mut Topology) -> Vec<Dropped> {
    let order = from_users(topology);
    let mut callers = vec![Vec::new(); topology.services.len()];
    for &id in &order {
        for used in &topology[id].uses {
            callers[used.0].push(id);
        }
    }
    let mut dropped = Vec::new();
    for evidence in [Evidence::Read, Evidence::Guessed, Evidence::Hinted] {
        for &caller in &order {
            let mut needs = Vec::from_iter(topology[caller].needs.keys().copied());
            needs.retain(|need| Evidence::of(&topology[caller], *need) == evidence);
            if needs.is_empty() {
                continue;
            }
            let above = reachable([caller], |id| callers[id.0].iter().copied());
            for need in needs {
                if above.contains(&need) {
                    dropped.push(drop_need(topology, caller, need, BROKEN_CYCLE));
                } else {
                    callers[need.0].push(caller);
                }
            }
        }
    }
    dropped
}

/// Drops the guessed dependency with the weakest evidence from a path, or the first of several. Returns `false` if the
/// path has no guess.
pub(super) fn drop_weakest_guess(topology: &mut Topology, path: &[ServiceId]) -> bool {
    let mut weakest = None;
    let mut weakest_evidence = Evidence::Read;
    for &[caller, need] in path.array_windows() {
        // The other steps lead to a member or a host.
        if !topology[caller].needs.contains_key(&need) {
            continue;
        }
        let evidence = Evidence::of(&topology[caller], need);
        if evidence > weakest_evidence {
            weakest = Some((caller, need));
            weakest_evidence = evidence;
        }
    }
    let Some((caller, need)) = weakest else { return false };
    drop_need(topology, caller, need, BROKEN_CYCLE);
    true
}

/// Returns all services in the order in which a depth-first search from the users enters them.
fn from_users(topology: &Topology) -> Vec<ServiceId> {
    let mut is_entered = vec![false; topology.services.len()];
    let mut pending: Vec<_> =
        topology.users.iter().flat_map(edges).chain((0..is_entered.len()).map(ServiceId)).collect();
    pending.reverse();
    let mut order = Vec::new();
    while let Some(id) = pending.pop() {
        if !std::mem::replace(&mut is_entered[id.0], true) {
            order.push(id);
            pending.extend(edges(&topology[id]).rev());
        }
    }
    order
}

/// Drops each dependency on a service that has [`MAX_LAYERS`] layers below it. There must be no cycle.
fn cut_chains(topology: &mut Topology) -> Vec<Dropped> {
    let targets = Vec::from_iter(topology.services.iter().map(|entry| edges(entry).map(|id| id.0 as u32).collect()));
    let mut layers_below = vec![0; targets.len()];
    let mut dropped = Vec::new();
    for number in postorder(&targets, &Vec::from_iter(0..targets.len() as u32)) {
        let caller = ServiceId(number as usize);
        let mut too_deep = Vec::from_iter(topology[caller].needs.keys().copied());
        too_deep.retain(|need| layers_below[need.0] >= MAX_LAYERS);
        for need in too_deep {
            dropped.push(drop_need(topology, caller, need, "dependencies dropped from a chain of over 90"));
        }
        layers_below[caller.0] = edges(&topology[caller]).map(|need| layers_below[need.0] + 1).max().unwrap_or(0);
    }
    dropped
}

fn drop_need(topology: &mut Topology, caller: ServiceId, need: ServiceId, warning: &'static str) -> Dropped {
    let evidence = Evidence::of(&topology[caller], need);
    topology[caller].needs.remove(&need);
    topology.warn(warning, &format!("{} -> {}", topology[caller].name, topology[need].name));
    Dropped { caller, need, evidence }
}

/// Returns the names of the services whose failure no user would notice.
pub(super) fn unreached(topology: &Topology) -> Vec<String> {
    let reached = reachable(topology.users.iter().flat_map(edges), |id| edges(&topology[id]));
    let unreached = (0..topology.services.len()).map(ServiceId).filter(|id| !reached.contains(id));
    unreached.map(|id| topology[id].name.clone()).collect()
}

/// Returns a shortest path, with both its ends, or `None` if there is no path.
pub(super) fn path<N: Copy + Ord, I: Iterator<Item = N>>(from: N, to: N, next: impl Fn(N) -> I) -> Option<Vec<N>> {
    let mut previous = BTreeMap::from([(from, None)]);
    let mut queue = VecDeque::from([from]);
    while !previous.contains_key(&to) {
        let node = queue.pop_front()?;
        for target in next(node) {
            previous.entry(target).or_insert_with(|| {
                queue.push_back(target);
                Some(node)
            });
        }
    }
    let mut path: Vec<N> = std::iter::successors(Some(to), |node| previous[node]).collect();
    path.reverse();
    Some(path)
}
