//! The members and voters of failover groups.

use super::Build;
use crate::scenario::model;
use crate::sim::engine::owner;
use crate::sim::system::*;

impl Build<'_> {
    /// Who takes part in a failover group.
    pub(super) fn group(&mut self, at: Service, service: &model::Service) {
        let Some(failover) = &service.failover else { return };
        let mut group = GroupIs::new(at, failover, Law::new(&self.scenario.assume.promotion));
        let is = &self.system.services[at as usize];
        let mut add = |who, key, lag| group.nodes.push(NodeIs { who, key, lag });
        is.instances.clone().for_each(|i| add(Who::Instance(i), self.system.key_of(i), Law::ZERO));
        is.members.iter().for_each(|&s| add(Who::Service(s), self.system.services[s as usize].key, Law::ZERO));
        is.copies
            .clone()
            .zip(self.scenario.copies(&is.name).map(|(_, copy)| copy))
            .for_each(|(i, copy)| add(Who::Instance(i), self.system.key_of(i), Law::new(&copy.lag)));
        let inside = group.nodes.len();
        group.copies = service.copies.len() as Node;
        group.members = (inside - service.copies.len()) as Node;
        let promoted = (group.members..)
            .zip(self.scenario.copies(&is.name).map(|(_, copy)| copy))
            .filter(|(_, copy)| *copy.promoted_by != *"nobody");
        group.promoted = promoted.fold(0, |set, (node, _)| set | 1 << node);
        for name in failover.voters.iter().chain(&failover.witness) {
            // A plain service has a vote for each instance, a failover group has one.
            let here = is.spots.clone().next().map(|spot| self.system.spots[spot as usize].place);
            let here = here.map(|place| self.system.places[place as usize].name.as_str());
            let found = self.find(name, here.or(service.in_each.keys().next().map(String::as_str)));
            let key = owner(name);
            match found.first() {
                None => group.nodes.push(NodeIs { who: Who::Managed, key, lag: Law::ZERO }),
                Some(&voter) => {
                    let whole = self.scenario.services.get(self.system.services[voter as usize].name.as_str());
                    let votes = &self.system.services[voter as usize];
                    if whole.is_some_and(|service| service.failover.is_some()) || votes.instances.is_empty() {
                        group.nodes.push(NodeIs { who: Who::Service(voter), key, lag: Law::ZERO });
                    } else {
                        let each = votes.instances.clone();
                        let node = |i| NodeIs { who: Who::Instance(i), key: self.system.key_of(i), lag: Law::ZERO };
                        group.nodes.extend(each.map(node));
                    }
                }
            }
        }
        let outside = inside as Node..group.nodes.len() as Node;
        group.arrange(failover, outside);
        if let (Some(Replication::Batches { store, .. }), Some(model::Replication::Batches(batches))) =
            (&mut group.replication, &failover.replication)
        {
            let here = service.in_each.keys().next().map(String::as_str);
            *store = batches.store.as_ref().and_then(|name| self.find(name, here).first().copied());
        }
        let store = match &group.replication {
            Some(Replication::Batches { store, .. }) => *store,
            _ => None,
        };
        let first = self.system.groups.len() as Group;
        let mut part_of: Vec<Service> = (group.nodes.iter())
            .filter_map(|node| match node.who {
                Who::Instance(instance) => Some(self.system.service_of(instance)),
                Who::Service(service) => Some(service),
                Who::Managed => None,
            })
            .chain([at])
            .chain(store)
            .collect();
        part_of.sort_unstable();
        part_of.dedup();
        part_of.iter().for_each(|&service| self.system.services[service as usize].groups.push(first));
        let others =
            (1..self.system.led(at).len() as u32).map(|number| group.partition(first, number)).collect::<Vec<_>>();
        self.system.groups.push(group);
        self.system.groups.extend(others);
    }
}
