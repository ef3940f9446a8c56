//! Which nodes of a failover group are running, and which reach each other.

use super::Serve;
use super::led::{Nodes, bit, each};
use crate::sim::health::Health;
use crate::sim::system::{GroupIs, Level, Node, Service, Site, System, Who};

impl Serve {
    /// Whether the dependencies of a member are met. Always true for other nodes.
    pub(super) fn has_needs(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
        node >= is.members
            || !matches!(is.nodes[usize::from(node)].who, Who::Instance(_))
            || self.works(is, node, system, health)
    }

    /// Whether a node could serve requests.
    pub(super) fn works(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
        match is.nodes[usize::from(node)].who {
            Who::Instance(instance) => self.fine(health.spot_of(instance, system)) > Level::Nothing,
            Who::Service(service) => self.level(service, system.anywhere(), system, health) > Level::Nothing,
            Who::Managed => true,
        }
    }

    /// Whether a node is running. An external voter also needs its own service to work at its site.
    pub(super) fn awake(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
        match is.nodes[usize::from(node)].who {
            Who::Managed => true,
            Who::Service(service) => self.level(service, system.anywhere(), system, health) > Level::Nothing,
            Who::Instance(instance) => {
                let service = system.service_of(instance);
                let serves = || self.level(service, health.site_of(instance, system), system, health) > Level::Nothing;
                health.up(instance) && (service == is.service || serves())
            }
        }
    }

    /// For each node, those of `nodes` that it reaches.
    pub(super) fn reach(&self, is: &GroupIs, nodes: Nodes, system: &System, health: &Health) -> Vec<Nodes> {
        // While all sites reach each other, so do all instances.
        let is_near = |&node: &Node| !health.parted() && matches!(is.nodes[usize::from(node)].who, Who::Instance(_));
        let near = each(nodes).filter(is_near).fold(0, |set, node| set | bit(node));
        let of = |a: Node| {
            let known = if near & bit(a) != 0 { near } else { bit(a) };
            each(nodes & !known).filter(|&b| self.reached(is, a, b, system, health)).fold(known, |set, b| set | bit(b))
        };
        (0..is.nodes.len() as Node).map(|node| if nodes & bit(node) != 0 { of(node) } else { 0 }).collect()
    }

    pub(super) fn reached(&self, is: &GroupIs, a: Node, b: Node, system: &System, health: &Health) -> bool {
        let inside = is.members + is.copies;
        match (a < inside, b < inside) {
            (false, true) => self.reached(is, b, a, system, health),
            (true, true) => self.sees(is, a, b, system, health) || self.sees(is, b, a, system, health),
            _ => self.sees(is, a, b, system, health),
        }
    }

    fn sees(&self, is: &GroupIs, a: Node, b: Node, system: &System, health: &Health) -> bool {
        let from = self.site(is.nodes[usize::from(a)].who, system, health);
        self.seen(is.nodes[usize::from(b)].who, from, system, health)
    }

    /// Whether a node is reachable from a site.
    pub(super) fn seen(&self, who: Who, from: Site, system: &System, health: &Health) -> bool {
        match who {
            Who::Managed => true,
            Who::Instance(instance) => health.joined(from, health.site_of(instance, system)),
            Who::Service(service) => self.level(service, from, system, health) > Level::Nothing,
        }
    }

    /// The site of a node. For a service, that of its first running instance.
    pub(crate) fn site(&self, who: Who, system: &System, health: &Health) -> Site {
        match who {
            Who::Managed => system.anywhere(),
            Who::Instance(instance) => health.site_of(instance, system),
            Who::Service(service) => {
                let instance = self.instance(service, system, health);
                instance.map_or(system.anywhere(), |instance| health.site_of(instance, system))
            }
        }
    }

    /// An instance that is up, of a service or of its members.
    fn instance(&self, service: Service, system: &System, health: &Health) -> Option<u32> {
        let is = &system.services[service as usize];
        let own = is.instances.clone().find(|&instance| health.up(instance)).or(is.instances.clone().next());
        own.or_else(|| is.members.iter().find_map(|&member| self.instance(member, system, health)))
    }
}

/// Whether all processes of a node are dead while their servers still refuse connections.
pub(super) fn refuses(who: Who, system: &System, health: &Health) -> bool {
    match who {
        Who::Instance(instance) => health.refuses(instance),
        Who::Service(service) => {
            let mut instances = system.services[service as usize].instances.clone().peekable();
            instances.peek().is_some() && instances.all(|instance| health.refuses(instance))
        }
        Who::Managed => false,
    }
}
