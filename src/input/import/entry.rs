//! Where users enter, if the caller names it or the input has no public entry point.

use super::graph::edges;
use super::hints::Hints;
use super::topology::{Address, Entry, Origin, Role, ServiceId, Topology, identifier};
use super::warnings::label;
use hadr_core::ordering::CollectTree;
use hadr_core::phrase::instead;
use hadr_core::spelling::respell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashSet};

/// A name that means no entry point, and what to write instead.
pub(super) struct UnknownEntry {
    pub name: String,
    pub help: String,
}

/// Services, each with the load balancer in front of it.
type Entries = BTreeMap<ServiceId, Option<ServiceId>>;

/// Makes these the only entry points. A public one keeps its load balancer, ingress controller and fallback.
pub(super) fn choose(topology: &mut Topology, names: &[String]) -> Result<(), UnknownEntry> {
    let mut chosen = Entries::new();
    let mut written = HashSet::new();
    for name in names {
        for (service, balancer) in named(topology, name)? {
            if !topology.call(service, name.rsplit(['/', ' ']).next().unwrap_or(name)) {
                written.insert(service);
            }
            chosen.insert(service, balancer);
        }
    }
    let mut entered = HashSet::new();
    for group in std::mem::take(&mut topology.users) {
        let members = group.uses.iter().filter(|id| topology[**id].get("split").is_some());
        let services = members.flat_map(|pool| &topology[*pool].uses).chain(&group.uses);
        let services: Vec<ServiceId> = services.copied().filter(|id| chosen.contains_key(id)).collect();
        if !services.is_empty() {
            topology.users.push(group);
        }
        entered.extend(services);
    }
    for (service, balancer) in chosen.into_iter().filter(|(service, _)| !entered.contains(service)) {
        let users = enter(topology, service, balancer, "--entry", Origin::Read("--entry"));
        users.set("writes", (!written.contains(&service)).then_some("0 %"), Origin::Read("a reader endpoint"));
    }
    Ok(())
}

/// A workload by its name in the scenario or in the input, or else what is behind a Service or a load balancer.
pub(super) fn named(topology: &Topology, name: &str) -> Result<Entries, UnknownEntry> {
    let services = topology.services.iter().flat_map(|one| [&one.name, &one.source].into_iter().chain(&one.aliases));
    let known = services.chain(topology.addresses.iter().flat_map(|address| &address.names));
    // A source is a kind and a name, and may have a namespace.
    let name = &*respell(name, known.flat_map(|text| text.split([' ', '/'])));
    let behind = |address: &Address| (address.service, address.balancer);
    let balancers: Entries = topology.addresses.iter().map(behind).collect_tree();
    let plain = identifier(name);
    let services = |is_meant: &dyn Fn(&Entry) -> bool| -> Entries {
        let ids = workloads(topology).filter(|id| is_meant(&topology[*id]));
        ids.map(|id| (id, balancers.get(&id).copied().flatten())).collect_tree()
    };
    let addresses = topology.addresses.iter().filter(|address| address.names.iter().any(|known| known == name));
    let readings = [
        services(&|service| service.name == name || service.source == name),
        addresses.map(behind).collect_tree(),
        services(&|service| service.name == plain || service.source.split(' ').nth(1) == Some(name)),
        services(&|service| service.aliases.iter().any(|alias| alias == name)),
    ];
    readings.into_iter().find(|entries| !entries.is_empty()).ok_or_else(|| UnknownEntry {
        name: label(name),
        help: instead(name, workloads(topology).map(|id| &*topology[id].name)),
    })
}

pub(super) fn workloads(topology: &Topology) -> impl Iterator<Item = ServiceId> {
    (0..topology.services.len()).map(ServiceId).filter(|id| topology[*id].role != Role::Infrastructure)
}

/// Whether users enter nothing, or only dashboards and controllers although there is an application.
pub(super) fn is_missing(topology: &Topology) -> bool {
    let only_auxiliary =
        topology.users.iter().flat_map(|group| &group.uses).all(|id| topology[*id].role == Role::Auxiliary);
    topology.users.is_empty() || only_auxiliary && topology.services.iter().any(|one| one.role == Role::Application)
}

/// Prefers an application, then one with an address, one that nothing calls, and one with many dependencies.
pub(super) fn guess(topology: &mut Topology, hints: &Hints) {
    let used: HashSet<ServiceId> = topology.services.iter().flat_map(edges).collect();
    let addressed: Entries = topology.addresses.iter().map(|one| (one.service, one.balancer)).collect_tree();
    let rank = |id: &ServiceId| {
        let service = &topology[*id];
        let members = service.uses.iter().map(|member| &topology[*member]);
        let needs: BTreeSet<&ServiceId> = members.chain([service]).flat_map(|one| one.needs.keys()).collect_tree();
        (service.role, !addressed.contains_key(id), used.contains(id), Reverse(needs.len()))
    };
    let Some(top) = workloads(topology).min_by_key(rank) else { return };
    let origin = Origin::Guessed(hints.no_entry_comment);
    enter(topology, top, addressed.get(&top).copied().flatten(), "guessed", origin);
    topology.warn_about(hints.no_entry_warning, top);
}

fn enter<'t>(
    topology: &'t mut Topology,
    service: ServiceId,
    balancer: Option<ServiceId>,
    source: &str,
    origin: Origin,
) -> &'t mut Entry {
    let users = topology.add_users(service, 1.0, source, origin);
    users.needs.extend(balancer.map(|balancer| (balancer, Origin::Read("its load balancer"))));
    users
}
