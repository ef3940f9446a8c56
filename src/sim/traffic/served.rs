//! Who is served, and why the others wait.

use super::{NOBODY, Rooms, Traffic};
use crate::scenario::model::StandbyServes;
use crate::sim::lead::Stage;
use crate::sim::serve::DataStage;
use crate::sim::system::{Crowd, Crowds, Group, Kind, Level, Place, SentBy, Service, Site, System, Thing, Who};
use crate::sim::traffic::view::Target;
use crate::sim::watch::Waits;
use smallvec::SmallVec;

/// Which share of some users gets service, and which gets all of it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Served {
    pub some: f64,
    pub full: f64,
}

impl Served {
    const ALL: Self = Self { some: 1.0, full: 1.0 };
    const NONE: Self = Self { some: 0.0, full: 0.0 };

    fn at(level: Level) -> Self {
        let share = |served: bool| if served { 1.0 } else { 0.0 };
        Self { some: share(level > Level::Nothing), full: share(level == Level::Full) }
    }

    fn and(self, other: Self) -> Self {
        Self { some: self.some * other.some, full: self.full * other.full }
    }

    fn add(&mut self, part: f64, other: Self) {
        self.some += part * other.some;
        self.full += part * other.full;
    }
}

/// What somebody waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Why {
    Undetected,
    Deciding,
    Switching,
    FindingLeader,
    SigningIn,
    NoRoom,
    Restoring,
    Repair,
    PlannedWork,
    /// They sit in a place that is lost.
    OwnPlace,
}

impl Why {
    pub fn word(self) -> &'static str {
        match self {
            Self::Undetected => "undetected",
            Self::Deciding => "deciding",
            Self::Switching => "switching",
            Self::FindingLeader => "finding the leader",
            Self::SigningIn => "signing in",
            Self::NoRoom => "no room",
            Self::Restoring => "restoring data",
            Self::Repair => "until repaired",
            Self::PlannedWork => "planned work",
            Self::OwnPlace => "own place lost",
        }
    }
}

/// One walk along the ways of users. Whoever is served at every service on his way is served; each service is
/// met once, however many ways lead there, and losses at different services are independent.
struct Walk<'a> {
    traffic: &'a Traffic,
    system: &'a System,
    rooms: &'a Rooms<'a>,
    /// Only ways that lead to these are followed.
    impaired: Crowds,
    /// Crowds that were met, of those that several ways lead to.
    met: SmallVec<[Crowd; 8]>,
    /// Who is out: how many, and why; if that is asked.
    waits: Option<Vec<(Why, f64)>>,
}

impl Walk<'_> {
    /// What users get who pass all their doors.
    #[inline]
    fn doors(&mut self, kind: Kind) -> Served {
        let is = &self.system.kinds[kind as usize];
        if is.place.is_some_and(|place| !self.rooms.health.stands(place)) {
            self.wait(is.count, |_| Why::OwnPlace);
            return Served::NONE;
        }
        let mut all = Served::ALL;
        for (number, about) in is.doors.iter().enumerate() {
            if about.options.iter().all(|&crowd| self.is_whole(crowd)) {
                continue;
            }
            let door = &self.traffic.doors[kind as usize][number];
            let taken = door.at.iter().enumerate().filter(|(_, at)| **at > 0.0);
            let served = self.one_of(taken.map(|(option, at)| (at / is.count, option)), |walk, part, option| {
                let told = walk.told();
                let served = walk.share(about.options[option], all.some * part * is.count);
                walk.say_who_moves(told, kind, number, option);
                served
            });
            all = all.and(served);
        }
        all
    }

    /// Users of an entry that waits for its repair only wait to be sent to another one that serves.
    fn say_who_moves(&mut self, told: usize, kind: Kind, door: usize, option: usize) {
        if self.told() == told {
            return;
        }
        let options = &self.system.kinds[kind as usize].doors[door].options;
        let others = options.iter().enumerate().filter(|(other, _)| *other != option);
        if !others.map(|(_, &crowd)| self.level(crowd)).any(|level| level > Level::Nothing) {
            return;
        }
        let is_target = self.rooms.watch.entries.target(kind, door) == option;
        let by_hand = matches!(self.system.kinds[kind as usize].sent_by, SentBy::Person(_));
        let moves = match is_target {
            true if by_hand => Why::Deciding,
            true => Why::Undetected,
            false => Why::Switching,
        };
        self.wait_to_move(told, moves);
    }

    /// How many reasons have been told.
    fn told(&self) -> usize {
        self.waits.as_ref().map_or(0, Vec::len)
    }

    /// Whoever was told since then to wait for a repair only waits to be sent to others that serve.
    fn wait_to_move(&mut self, told: usize, moves: Why) {
        let own = self.waits.iter_mut().flat_map(|waits| &mut waits[told..]);
        own.filter(|(why, _)| matches!(why, Why::Repair | Why::PlannedWork)).for_each(|(why, _)| *why = moves);
    }

    /// What users get of whom each takes one of several ways. Only what lies on all of these was met by all.
    #[inline]
    fn one_of<T>(
        &mut self,
        ways: impl Iterator<Item = (f64, T)>,
        mut walk: impl FnMut(&mut Self, f64, T) -> Served,
    ) -> Served {
        let (start, mut served) = (self.met.len(), Served::NONE);
        for (number, (part, way)) in ways.enumerate() {
            let others = (number > 0).then(|| self.met.drain(start..).collect::<SmallVec<[Crowd; 8]>>());
            served.add(part, walk(self, part, way));
            if let Some(mut others) = others {
                others.retain(|crowd| self.met[start..].contains(crowd));
                self.met.truncate(start);
                self.met.append(&mut others);
            }
        }
        served
    }

    /// So many users are out, for this reason.
    #[inline]
    fn wait(&mut self, many: f64, why: impl FnOnce(&Self) -> Why) {
        if self.waits.is_some() && many > 0.0 {
            let why = why(self);
            self.waits.iter_mut().for_each(|waits| waits.push((why, many)));
        }
    }

    fn level(&self, crowd: Crowd) -> Level {
        let view = &self.system.views[self.system.crowds[crowd as usize].view as usize];
        self.rooms.serve.level(view.service, view.from, self.system, self.rooms.health)
    }

    /// Whether the users of a crowd lack nothing, there or further on.
    #[inline]
    fn is_whole(&self, crowd: Crowd) -> bool {
        self.system.ahead[crowd as usize] & self.impaired == 0
    }

    /// What so many users get who come to a service.
    #[inline]
    fn share(&mut self, crowd: Crowd, many: f64) -> Served {
        if self.is_whole(crowd) { Served::ALL } else { self.follow(crowd, many) }
    }

    fn follow(&mut self, crowd: Crowd, many: f64) -> Served {
        let (traffic, system) = (self.traffic, self.system);
        let is = &system.crowds[crowd as usize];
        if is.several {
            if self.met.contains(&crowd) {
                return Served::ALL;
            }
            self.met.push(crowd);
        }
        let view = &system.views[is.view as usize];
        let service = &system.services[view.service as usize];
        let users = &traffic.crowds[crowd as usize];
        let level = self.level(crowd);
        // Who is there already, by a shorter way, has no second way to be lost.
        let known = traffic.is_known(crowd, system) || users.want <= NOBODY;
        if level == Level::Nothing {
            let reads = if known { Served::NONE } else { self.reads(crowd) };
            self.wait(many * (1.0 - reads.some), |walk| {
                traffic.stage(view.service, view.from, walk.system, walk.rooms)
            });
            return reads;
        }
        if known {
            return Served::at(level);
        }
        let want = users.want.min(system.kinds[is.kind as usize].count);
        let mut served = (users.served / want).min(1.0);
        if service.fails_in_part {
            served = traffic.done(crowd, served, want, system, self.rooms);
        }
        if served < 1.0 && self.waits.is_some() {
            self.explain(crowd, many * (1.0 - served), many * users.waits / want);
        }
        if is.edges.is_empty() {
            return Served { some: served, full: if level == Level::Full { served } else { 0.0 } };
        }
        let many = many * served;
        let mut all = if !service.members.is_empty() {
            traffic.flows[is.edges.start as usize].to.map_or(Served::NONE, |member| self.share(member, many))
        } else {
            let parts = service.spots.clone().enumerate().scan(is.edges.start, |edge, (number, spot)| {
                let own = *edge;
                *edge += system.spots[spot as usize].needs.len() as u32;
                Some((traffic.views.part(is.view, number, system, self.rooms), (spot, own)))
            });
            self.one_of(parts.filter(|(part, _)| *part > 0.0), |walk, part, (spot, edge)| {
                let told = walk.told();
                let served = walk.needs(spot, edge, many * part);
                // The service works elsewhere, and nobody has noticed yet that it does not here.
                if walk.told() > told && walk.rooms.serve.fine(spot) == Level::Nothing {
                    walk.wait_to_move(told, Why::Undetected);
                }
                served
            })
        };
        if let Target::Leader(_, Level::Limited) = traffic.views.target(is.view) {
            all.full = 0.0;
        }
        Served { some: served * all.some, full: served * all.full }
    }

    /// Why so many users of a service that works are not served by it; so many of them wait to be let in.
    fn explain(&mut self, crowd: Crowd, many: f64, waits: f64) {
        let is = &self.system.crowds[crowd as usize];
        let view = &self.system.views[is.view as usize];
        let users = &self.traffic.crowds[crowd as usize];
        if self.traffic.views.open(is.view) == 0 {
            return self.wait(many, |walk| walk.traffic.stage(view.service, view.from, walk.system, walk.rooms));
        }
        // What rounding leaves over has no reason of its own.
        let waits = if many - waits > NOBODY { waits } else { many };
        self.wait(waits, |_| if users.admitted > 0.0 { Why::SigningIn } else { Why::NoRoom });
        let partitions = self.system.led(view.service);
        if partitions.len() < 2 || users.stuck().next().is_none() {
            return self.wait(many - waits, |walk| walk.traffic.why_in_part(crowd, walk.system, walk.rooms));
        }
        for (partition, amount) in users.stuck() {
            let part = (many - waits) * amount / users.out();
            self.wait(part, |walk| stage_of(partitions.start + partition, view.from, walk.system, walk.rooms));
        }
    }

    /// How the users of one spot get what its service needs. A lack is tolerated for a while; then it limits or stops.
    fn needs(&mut self, spot: u32, edge: u32, many: f64) -> Served {
        let (system, serve) = (self.system, &self.rooms.serve);
        let mut all = Served::ALL;
        for (number, need) in system.spots[spot as usize].needs.iter().enumerate() {
            let Some(crowd) = self.traffic.flows[edge as usize + number].to else { continue };
            let (met, told) = (self.met.len(), self.told());
            let share = self.share(crowd, many * all.some);
            if share.some >= 1.0 - 1e-9 || !(need.tolerate > 0.0 || need.limits) {
                all = all.and(share);
                continue;
            }
            let share = match serve.lacks(spot, number) {
                Some(_) if serve.fine(spot) < Level::Full && !need.limits => share,
                Some(_) if serve.fine(spot) < Level::Full => Served { some: 1.0, full: share.some },
                _ => Served::ALL,
            };
            all = all.and(share);
            if share.some == 1.0 {
                // It hits nobody here, but may do so on another way.
                self.met.truncate(met);
                self.waits.iter_mut().for_each(|waits| waits.truncate(told));
            }
        }
        all
    }

    /// Which share of a kind of users is served, and which has each of its features.
    fn features(&mut self, kind: Kind) -> (Served, SmallVec<[f64; 4]>) {
        let (is, served) = (&self.system.kinds[kind as usize], self.doors(kind));
        let (met, mut shares) = (self.met.len(), SmallVec::new());
        for (&feature, needs) in is.features.iter().zip(&is.needs) {
            let needs = needs.clone().filter_map(|edge| self.traffic.flows[edge as usize].to);
            let all = needs.fold(served, |all, crowd| all.and(self.share(crowd, 0.0)));
            self.met.truncate(met);
            shares.push(if self.system.features[feature as usize].works_limited { all.some } else { all.full });
        }
        (served, shares)
    }

    /// Without a leader, whoever has a copy may still serve reads.
    fn reads(&self, crowd: Crowd) -> Served {
        let is = &self.system.crowds[crowd as usize];
        let view = &self.system.views[is.view as usize];
        let Some(group) = self.system.services[view.service as usize].group() else { return Served::NONE };
        let reads = 1.0 - self.system.kinds[is.kind as usize].writes;
        let serves = self.system.groups[group as usize].standby_serves == StandbyServes::Reads;
        if serves && reads > 0.0 && self.rooms.serve.can_read(group, view.from, self.system, self.rooms.health) {
            return Served { some: reads, full: reads };
        }
        Served::NONE
    }
}

impl Traffic {
    fn walk<'a>(&'a self, kind: Kind, system: &'a System, rooms: &'a Rooms) -> Walk<'a> {
        Walk { traffic: self, system, rooms, impaired: self.impaired[kind as usize], met: SmallVec::new(), waits: None }
    }

    /// Which share of a kind of users is served.
    #[inline]
    pub fn served(&self, kind: Kind, system: &System, rooms: &Rooms) -> Served {
        self.walk(kind, system, rooms).doors(kind)
    }

    /// Why some users of a kind wait: how many for what.
    pub fn why(&self, kind: Kind, system: &System, rooms: &Rooms) -> Vec<(Why, f64)> {
        let mut walk = Walk { waits: Some(Vec::new()), ..self.walk(kind, system, rooms) };
        walk.doors(kind);
        walk.waits.unwrap_or_default()
    }

    /// Which share of a kind of users is served, and which has each of its features.
    pub fn features(&self, kind: Kind, system: &System, rooms: &Rooms) -> (Served, SmallVec<[f64; 4]>) {
        self.walk(kind, system, rooms).features(kind)
    }

    /// The same the slow way, along all ways: to check that those which are left out make no difference.
    pub fn audit(&self, kind: Kind, system: &System, rooms: &Rooms) -> (Served, SmallVec<[f64; 4]>) {
        Walk { impaired: Crowds::MAX, ..self.walk(kind, system, rooms) }.features(kind)
    }

    /// The place where users are served now: from there their features need what they need.
    pub(super) fn served_at(&self, kind: Kind, system: &System, rooms: &Rooms) -> Place {
        let is = &system.kinds[kind as usize];
        let door = &self.doors[kind as usize][0];
        let most = (0..door.at.len()).rev().max_by(|&a, &b| door.at[a].total_cmp(&door.at[b])).unwrap_or(0);
        let mut crowd = is.doors[0].options[most];
        loop {
            let about = &system.crowds[crowd as usize];
            let service = &system.services[system.views[about.view as usize].service as usize];
            if service.members.is_empty() {
                let leader = match (self.views.target(about.view), service.group()) {
                    (Target::Leader(node, _), Some(group)) => {
                        Some(&system.groups[group as usize].nodes[usize::from(node)].who)
                    }
                    _ => None,
                };
                let spot = match leader {
                    Some(&Who::Instance(instance)) => rooms.health.spot_of(instance, system),
                    _ => service.spots.start,
                };
                return system.spots.get(spot as usize).map_or(0, |spot| spot.place);
            }
            // While no member serves, they are where they usually are.
            let edge = about.edges.start as usize;
            let Some(member) = self.flows[edge].to.or(system.edges[edge].first().copied()) else { return 0 };
            crowd = member;
        }
    }

    /// Why a service serves nobody who comes from a site.
    fn stage(&self, service: Service, from: Site, system: &System, rooms: &Rooms) -> Why {
        let is = &system.services[service as usize];
        match is.group() {
            Some(group) if rooms.serve.leader(group, from, system, rooms.health).is_none() => {
                match stage_of(group, from, system, rooms) {
                    // Its members may be down for planned work, or start on another host.
                    Why::Repair if is.members.is_empty() => self.lacking(service, from, system, rooms),
                    why => why,
                }
            }
            Some(_) if rooms.serve.level(service, from, system, rooms.health) > Level::Nothing => Why::FindingLeader,
            _ => self.lacking(service, from, system, rooms),
        }
    }

    /// What a service waits for that lacks a need or a member, or is down itself.
    fn lacking(&self, service: Service, from: Site, system: &System, rooms: &Rooms) -> Why {
        let is = &system.services[service as usize];
        let down = |service: &&Service| rooms.serve.level(**service, from, system, rooms.health) == Level::Nothing;
        if is.members.iter().filter(|member| !down(member)).count() >= is.min_available as usize
            && !is.members.is_empty()
        {
            // Enough of them work, and one is still starting.
            return Why::Switching;
        }
        if let Some(&member) = is.members.iter().find(down) {
            return self.stage(member, from, system, rooms);
        }
        match rooms.serve.data_stage(service) {
            DataStage::Replaced { .. } => return Why::Restoring,
            DataStage::Found { able: true, .. } => return Why::Deciding,
            _ => {}
        }
        for spot in is.spots.clone() {
            let about = &system.spots[spot as usize];
            if rooms.health.up_at(spot) == 0 || rooms.serve.fine(spot) > Level::Nothing {
                continue;
            }
            let lacks = |number: &usize| rooms.serve.lacks(spot, *number).is_some();
            if let Some(need) = (0..about.needs.len()).find(lacks)
                && let Some(&option) = about.needs[need].options.first()
            {
                return self.stage(option, about.site, system, rooms);
            }
        }
        // Somebody has to start an instance, or its host, that waits for others.
        let is_held = |one| rooms.health.waiting().any(|own| own == one || Some(own) == rooms.health.host_of(one));
        if !system.is_plain && is.instances.clone().any(is_held) {
            return Why::Deciding;
        }
        let starts = |guest| rooms.watch.hosts.waits(guest, system, rooms.health);
        if let Some(waits) = is.instances.clone().filter(|_| !system.guests.is_empty()).find_map(starts) {
            return match waits {
                Waits::Undetected => Why::Undetected,
                Waits::Deciding => Why::Deciding,
                Waits::Starts => Why::Switching,
            };
        }
        let planned = |instance| matches!(rooms.health.cause(instance, system), Thing::Work(_));
        if is.instances.clone().any(planned) { Why::PlannedWork } else { Why::Repair }
    }
}

/// Why nobody leads, for somebody at a site.
fn stage_of(group: Group, from: Site, system: &System, rooms: &Rooms) -> Why {
    match rooms.lead.stage(group, from, system, rooms.health, rooms.serve, rooms.watch) {
        Stage::Undetected => Why::Undetected,
        Stage::Deciding => Why::Deciding,
        Stage::Switching => Why::Switching,
        Stage::Repair => Why::Repair,
    }
}
