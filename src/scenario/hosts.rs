//! What runs on what while nothing is lost: `runs_on`.

use super::find::{carriers, grounds, is_within, said, stand};
use super::model::{Instances, Scenario, Service};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// An instance that others run on.
#[derive(Debug)]
pub struct Host<'s> {
    pub service: &'s str,
    /// Its number in the service, from 0.
    pub number: usize,
    pub place: String,
    /// How many instances run on it, and how many of them may start elsewhere.
    pub carries: usize,
    pub movable: usize,
}

/// Where everything runs that has no servers of its own.
#[derive(Default)]
pub struct Hosting<'s> {
    pub hosts: Vec<Host<'s>>,
    /// On which of them each instance of a service runs.
    pub guests: BTreeMap<&'s str, Vec<usize>>,
    /// Services with instances for which there is no room.
    pub too_many: BTreeSet<&'s str>,
}

/// Some hosts, by how many instances they carried when they were put here; the one with the fewest comes first.
type Queue = BinaryHeap<Reverse<(usize, usize)>>;

impl<'s> Hosting<'s> {
    /// Puts each instance on the host that carries fewest of its service, then fewest at all, then on the first.
    pub fn new(scenario: &'s Scenario) -> Self {
        let mut hosting = Self::default();
        let mut queues = BTreeMap::new();
        let guests = scenario.services.iter().filter(|(_, service)| service.runs_on.is_some());
        // What runs on every host is there first.
        let (each, others): (Vec<_>, Vec<_>) = guests.partition(|(_, guest)| guest.instances == Some(Instances::Each));
        for (name, guest) in each.into_iter().chain(others) {
            let mut own: Vec<Queue> = Vec::new();
            for place in said(guest) {
                let key = (guest.runs_on.as_deref(), place);
                let queue = queues.entry(key).or_insert_with(|| hosting.queue(scenario, guest, place));
                own.push(std::mem::take(queue));
            }
            hosting.place(scenario, name, guest, &mut own);
            for (place, queue) in said(guest).into_iter().zip(own) {
                queues.insert((guest.runs_on.as_deref(), place), queue);
            }
        }
        hosting
    }

    fn place(&mut self, scenario: &Scenario, name: &'s str, guest: &Service, queues: &mut [Queue]) {
        let is_each = guest.instances == Some(Instances::Each);
        // Those that carry one more of this service than the others.
        let mut aside: Vec<Vec<usize>> = vec![Vec::new(); queues.len()];
        let mut all = Vec::new();
        for instance in 0..guest.count(scenario) {
            let at = if is_each { queues.iter().position(|queue| !queue.is_empty()) } else { None };
            let at = at.unwrap_or(instance % queues.len());
            let Some(host) = self.next(scenario, &mut queues[at], &mut aside[at]) else {
                self.too_many.insert(name);
                break;
            };
            self.hosts[host].carries += 1;
            self.hosts[host].movable += usize::from(!is_each);
            all.push(host);
        }
        for (queue, aside) in queues.iter_mut().zip(aside) {
            queue.extend(aside.into_iter().map(|host| Reverse((self.hosts[host].carries, host))));
        }
        self.guests.insert(name, all);
    }

    /// The host with the fewest instances that has room for one more.
    fn next(&self, scenario: &Scenario, queue: &mut Queue, aside: &mut Vec<usize>) -> Option<usize> {
        loop {
            let Some(Reverse((known, host))) = queue.pop() else {
                if aside.is_empty() {
                    return None;
                }
                queue.extend(aside.drain(..).map(|host| Reverse((self.hosts[host].carries, host))));
                continue;
            };
            let is = &self.hosts[host];
            if is.carries > known {
                queue.push(Reverse((is.carries, host)));
            } else if is.carries < scenario.services[is.service].slots_of(is.number) {
                aside.push(host);
                return Some(host);
            }
        }
    }

    /// The hosts of a service in one of its places.
    fn queue(&mut self, scenario: &'s Scenario, guest: &Service, place: Option<&str>) -> Queue {
        let mut queue = Queue::new();
        for service in carriers(scenario, guest, place) {
            let first = self.hosts.iter().position(|host| host.service == service).unwrap_or(self.hosts.len());
            let is = &scenario.services[service];
            if first == self.hosts.len() {
                let grounds = grounds(scenario, is);
                let host = |number| {
                    let place = stand(&grounds, number).clone();
                    Host { service, number, place, carries: 0, movable: 0 }
                };
                self.hosts.extend((0..is.stated()).map(host));
            }
            let own = self.hosts.iter().enumerate().skip(first).take(is.stated());
            let own = own.filter(|(_, host)| is_within(scenario, &host.place, place));
            queue.extend(own.map(|(number, host)| Reverse((host.carries, number))));
        }
        queue
    }
}

/// How many instances the largest one has room for.
pub fn room(host: &Service) -> usize {
    (1..host.capacities.len()).map(|number| host.slots_of(number)).fold(host.slots_of(0), usize::max)
}
