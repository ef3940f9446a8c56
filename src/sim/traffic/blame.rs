//! Whose failure costs users their service: through every layer of needs.

use super::{NOBODY, Out, Rooms, Traffic};
use crate::sim::system::{Crowd, Crowds, Group, Instance, Kind, Level, Service, Site, System, Thing, Who};
use std::ops::Range;

/// What some users go without.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum Lacks {
    Service,
    FullService,
    /// One of their features.
    Feature(usize),
}

/// What has been found, and the services that were asked: a voter may need whom it votes for.
struct Blame {
    things: Vec<Thing>,
    asked: Vec<(Service, Site)>,
    /// How well users want to be served.
    wanted: Level,
    /// Only ways that lead to these are followed.
    impaired: Crowds,
}

impl Traffic {
    /// The failures for which some users of a kind lack something now. Of a service that is not served these are all its
    /// instances that are down: together they are the cause.
    pub fn blame(&self, kind: Kind, lacks: Lacks, system: &System, rooms: &Rooms) -> Vec<Thing> {
        let is = &system.kinds[kind as usize];
        let works_limited = match lacks {
            Lacks::Service => true,
            Lacks::FullService => false,
            Lacks::Feature(feature) => system.features[is.features[feature] as usize].works_limited,
        };
        let wanted = if works_limited { Level::Limited } else { Level::Full };
        let impaired = self.impaired[kind as usize];
        let mut all = Blame { things: Vec::with_capacity(4), asked: Vec::new(), wanted, impaired };
        if let Some(place) = is.place.filter(|&place| !rooms.health.stands(place)) {
            return vec![Thing::Place(place)];
        }
        for (door, about) in self.doors[kind as usize].iter().zip(&is.doors) {
            let taken = door.at.iter().zip(&about.options).filter(|(at, _)| **at > 0.0);
            taken.for_each(|(_, &crowd)| self.blame_crowd(crowd, &mut all, system, rooms));
        }
        if let Lacks::Feature(feature) = lacks {
            let needs = is.needs[feature].clone().filter_map(|edge| self.flows[edge as usize].to);
            needs.for_each(|crowd| self.blame_crowd(crowd, &mut all, system, rooms));
        }
        all.things.sort_unstable();
        all.things.dedup();
        all.things
    }

    #[inline]
    fn blame_crowd(&self, crowd: Crowd, all: &mut Blame, system: &System, rooms: &Rooms) {
        if system.ahead[crowd as usize] & all.impaired != 0 {
            self.blame_impaired(crowd, all, system, rooms);
        }
    }

    fn blame_impaired(&self, crowd: Crowd, all: &mut Blame, system: &System, rooms: &Rooms) {
        let is = &system.crowds[crowd as usize];
        let view = &system.views[is.view as usize];
        let service = &system.services[view.service as usize];
        let users = &self.crowds[crowd as usize];
        let level = rooms.serve.level(view.service, view.from, system, rooms.health);
        if level < all.wanted {
            blame_service(view.service, view.from, all, system, rooms);
        }
        if level == Level::Nothing {
            return;
        }
        let partitions = system.led(view.service);
        for (stuck, _) in users.stuck() {
            if partitions.len() > 1 {
                blame_group(partitions.start + stuck, view.from, all, system, rooms);
            } else {
                blame_instances(stuck..stuck + 1, view.from, all, system, rooms);
            }
        }
        if users.out.iter().any(|(how, _)| matches!(how, Out::Seeks { .. })) {
            blame_instances(service.instances.clone(), view.from, all, system, rooms);
        }
        if users.want <= NOBODY {
            return;
        }
        if service.fails_in_part {
            let gray = self.failing(crowd, system, rooms).gray;
            all.things.extend(gray.iter().map(|(_, part)| system.parts[*part as usize].what));
        }
        if service.members.is_empty() {
            let mut edge = is.edges.start;
            for (number, spot) in service.spots.clone().enumerate() {
                for _ in &system.spots[spot as usize].needs {
                    if let Some(next) = self.flows[edge as usize].to
                        && self.views.part(is.view, number, system, rooms) > 0.0
                    {
                        self.blame_crowd(next, all, system, rooms);
                    }
                    edge += 1;
                }
            }
            return;
        }
        if let Some(next) = self.flows[is.edges.start as usize].to {
            self.blame_crowd(next, all, system, rooms);
        }
    }
}

/// Each service that others need is asked once.
fn ask(service: Service, from: Site, all: &mut Blame, system: &System, rooms: &Rooms) {
    if !all.asked.contains(&(service, from)) {
        all.asked.push((service, from));
        blame_service(service, from, all, system, rooms);
    }
}

fn blame_service(service: Service, from: Site, all: &mut Blame, system: &System, rooms: &Rooms) {
    let is = &system.services[service as usize];
    if !is.partitions.is_empty() {
        return is.partitions.clone().for_each(|group| blame_group(group, from, all, system, rooms));
    }
    let level = |service, from| rooms.serve.level(service, from, system, rooms.health);
    for &member in &is.members {
        if level(member, from) < all.wanted {
            ask(member, from, all, system, rooms);
        }
    }
    // What works in limited mode has enough instances.
    if is.members.is_empty() && level(service, from) != Level::Limited {
        blame_instances(is.instances.clone(), from, all, system, rooms);
    }
    let wanted = all.wanted;
    for spot in is.spots.clone().filter(|&spot| rooms.serve.fine(spot) < wanted) {
        let about = &system.spots[spot as usize];
        for need in &about.needs {
            let best = rooms.serve.options(need).map(|option| level(option, about.site)).max();
            if best.is_some_and(|best| best < wanted) {
                need.options.iter().for_each(|&option| ask(option, about.site, all, system, rooms));
            }
        }
    }
}

/// Those of some instances that are down, and what lies between a site and those that are out of its reach.
fn blame_instances(some: Range<Instance>, from: Site, all: &mut Blame, system: &System, rooms: &Rooms) {
    let (health, mut last) = (rooms.health, None);
    for instance in some.filter(|&instance| !health.serves(instance, from, system)) {
        let site = health.site_of(instance, system);
        if !health.up(instance) {
            all.things.push(health.cause(instance, system));
        } else if last.replace(site) != Some(site) {
            all.things.extend(health.between(system, from, site));
        }
    }
}

/// Members and voters that are away, or out of reach.
fn blame_group(group: Group, from: Site, all: &mut Blame, system: &System, rooms: &Rooms) {
    let is = &system.groups[group as usize];
    for (node, about) in (0..).zip(&is.nodes) {
        match about.who {
            Who::Instance(one) => blame_instances(one..one + 1, from, all, system, rooms),
            Who::Service(service) if !rooms.serve.reaches(group, node, from, system, rooms.health) => {
                ask(service, from, all, system, rooms);
            }
            Who::Service(_) | Who::Managed => {}
        }
    }
    if let Some((node, _)) = rooms.serve.leader(group, from, system, rooms.health) {
        // It leads, and lacks something itself.
        match is.nodes[usize::from(node)].who {
            Who::Instance(instance) => {
                let spot = &system.spots[rooms.health.spot_of(instance, system) as usize];
                let options = spot.needs.iter().flat_map(|need| &need.options);
                let lacking = options
                    .filter(|&&option| rooms.serve.level(option, spot.site, system, rooms.health) == Level::Nothing);
                lacking.for_each(|&option| ask(option, spot.site, all, system, rooms));
            }
            Who::Service(service) => ask(service, from, all, system, rooms),
            Who::Managed => {}
        }
    }
}
