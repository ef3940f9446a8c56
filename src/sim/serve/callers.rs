//! Whether the network lets any user call a service.
//!
//! Users reach a node if the network joins each caller on their path to the next. Whether the callers' servers are up
//! does not count, so that all of this changes only with the network.

use crate::health::Health;
use crate::system::graph::{FlowId, ViewId};
use crate::system::{Placement, Service, Site, System};
use std::collections::BTreeSet;

/// The placements through which the path of a user may lead.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Callers {
    /// Wherever a caller can ever run.
    Possible,
    /// Only where one has a server or a host now.
    Present,
}

/// Whether any user can call a service from a site that `reaches` the node in question.
pub(super) fn has_user(
    service: Service,
    callers: Callers,
    reaches: impl Fn(Site) -> bool,
    system: &System,
    health: &Health,
) -> bool {
    let graph = &system.graph;
    for view in system.service(service).views.clone().map(ViewId) {
        if reaches(graph.views[view].from) && is_called(view, callers, system, health) {
            return true;
        }
    }
    // What users need only to sign in has no flows.
    graph.gated.iter().any(|&group| {
        let mut needed = graph.groups[group].sign_in_needs.iter().flat_map(|need| need.all());
        needed.any(|other| other == service) && reaches(system.user_group(group.0).site)
    })
}

/// Whether the network keeps all users from the callers of a view, which then have nothing to write.
pub(super) fn is_cut_off_from_users(view: ViewId, system: &System, health: &Health) -> bool {
    health.has_network_split()
        && !system.graph.views[view].flows.is_empty()
        && !is_called(view, Callers::Possible, system, health)
}

/// Follows the flows of a view back toward their users.
fn is_called(view: ViewId, callers: Callers, system: &System, health: &Health) -> bool {
    let graph = &system.graph;
    let mut own_flows = graph.views[view].flows.iter();
    let mut open: Vec<FlowId> = Vec::new();
    let mut seen = BTreeSet::new();
    while let Some(flow) = open.pop().or_else(|| own_flows.next()) {
        for route in graph.flows[flow].inflow.all() {
            let Some(branch) = graph.edges[graph.routes[route].edge].source else { return true };
            let caller = graph.branches[branch].flow;
            let from = graph.views[graph.flows[caller].view].from;
            let is_reached = graph.branches[branch].placement.is_none_or(|placement| {
                health.can_reach(from, system.placement(placement).site)
                    && (callers == Callers::Possible || is_present(placement, system, health))
            });
            if is_reached && seen.insert(caller) {
                open.push(caller);
            }
        }
    }
    false
}

fn is_present(placement: Placement, system: &System, health: &Health) -> bool {
    let spec = system.placement(placement);
    !spec.instances.is_empty() || spec.hosts.is_some() || health.up_at(placement) > 0
}
