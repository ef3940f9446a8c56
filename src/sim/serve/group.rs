//! How a group changes: whose writes are acknowledged, who begins to lead or to follow, and what a leader is told to do.

use super::Serve;
use super::led::{Nodes, Role, bit, each};
use crate::phrase::plural;
use crate::scenario::model::{Diverged, Writers};
use crate::sim::engine::Chance;
use crate::sim::health::Health;
use crate::sim::order::Moment;
use crate::sim::system::{Group, GroupIs, Level, Node, Replication, Service, Site, System, Who};

impl Serve {
    /// Writes since the last change belong to those who led until now.
    pub(super) fn account(&mut self, group: Group, at: &Moment, system: &System, health: &Health) {
        let is = &system.groups[group as usize];
        let led = &self.groups[group as usize];
        let (from, now) = (led.counted_until, at.now);
        if from == now {
            return;
        }
        let (two, write) = (led.writers.count_ones() > 1, led.used);
        let led = &mut self.groups[group as usize];
        led.counted_until = now;
        if two {
            led.two_led += now - from;
        }
        if is.replication.is_none() {
            return;
        }
        for writer in each(write) {
            led.copies.write(usize::from(writer), led.members[usize::from(writer)].term, from, now);
        }
        for node in 0..led.members.len() {
            if let Some(source) = self.groups[group as usize].members[node].source {
                let then = self.received(is, node, source, at, system, health);
                self.groups[group as usize].copies.follow(node, usize::from(source), then);
            }
        }
    }

    /// Who is there, who reaches whom, and who can write: whether that changed.
    pub(super) fn settle_group(&mut self, group: Group, at: &mut Moment, system: &System, health: &Health) -> bool {
        self.account(group, at, system, health);
        let is = &system.groups[group as usize];
        let many = is.nodes.len() as Node;
        let mut awake =
            (0..many).filter(|&node| self.awake(is, node, system, health)).fold(0, |set, node| set | bit(node));
        // A member that lacks what it needs is down. What all of them lack replaces no leader.
        let has_needs = |&node: &Node| self.has_needs(is, node, system, health);
        let able = each(awake).filter(has_needs).fold(0, |set, node| set | bit(node));
        if able & ((1 << is.members) - 1) != 0 {
            awake = able;
        }
        let before = &self.groups[group as usize];
        let free = awake & !before.fenced & ((1 << is.members) - 1);
        let back = |&node: &Node| free != 0 && each(free).all(|other| self.reached(is, node, other, system, health));
        let fenced = each(before.fenced & awake).filter(back).fold(before.fenced, |set, node| set & !bit(node));
        awake &= !fenced;
        let gone = before.awake & !awake;
        let refuses = |&node: &Node| refuses(is.nodes[usize::from(node)].who, system, health);
        let refuse = (0..many).filter(refuses).fold(0, |set, node| set | bit(node));
        let dies = |node: Node| before.leads(node) && is.restart_first > 0.0 && refuse & bit(node) != 0;
        let claims = each(gone).filter(|&node| dies(node)).fold(before.claims & !awake, |set, node| set | bit(node));
        let reach = self.reach(is, awake | claims, system, health);
        let led = &mut self.groups[group as usize];
        let before = (led.writers, led.limited);
        let same = led.awake == awake && led.reach == reach && led.claims == claims;
        (led.awake, led.reach, led.claims, led.refuse, led.fenced) = (awake, reach, claims, refuse, fenced);
        led.resigned &= !awake;
        // Votes that a person left out count again when the leader reaches them, or else the one that he chose; all of
        // them if that is lost.
        let leader = led.leaders().max_by_key(|&node| led.members[usize::from(node)].term);
        let by = leader.or(Some(led.chosen).filter(|&chosen| awake & bit(chosen) != 0));
        let back = led.left_out & by.map_or(awake, |node| led.reach[usize::from(node)]);
        (led.counted, led.left_out) = (led.counted | back, led.left_out & !back);
        if let Some(shared) = &is.votes {
            self.share_votes(group, shared, system);
        } else if is.start_with > 0 {
            self.note_stop(group, system);
        }
        let led = &mut self.groups[group as usize];
        let leaders = (0..led.members.len() as Node).filter(|&node| awake & bit(node) != 0 && led.leads(node));
        led.writers = leaders.filter(|&node| led.can_write(is, node)).fold(0, |set, node| set | bit(node));
        let store = match &is.replication {
            Some(Replication::Batches { store: Some(store), .. }) => self.level[*store as usize] > Level::Nothing,
            _ => true,
        };
        let led = &mut self.groups[group as usize];
        for node in 0..led.members.len() as Node {
            let holds = node >= is.members || led.holders & !led.behind & bit(node) != 0;
            let receives = led.members[usize::from(node)].role == Role::Follows && holds && store;
            let near = led.reach[usize::from(node)] & led.writers;
            let term = |&leader: &Node| led.members[usize::from(leader)].term;
            let source = each(near).max_by_key(term).filter(|_| receives);
            let apart = receives && led.leader_of(node).is_some_and(|leader| led.is_apart(is, node, leader));
            if apart {
                led.behind |= bit(node);
            }
            if let Some(source) = source.filter(|_| is.diverged == Diverged::Merged) {
                led.copies.merge(usize::from(node), usize::from(source));
            }
            led.members[usize::from(node)].source = source.filter(|_| !apart);
        }
        let (mut moved, mut used) = (false, 0);
        for (number, view) in system.services[is.service as usize].views.clone().enumerate() {
            let from = system.views[view as usize].from;
            let led = &self.groups[group as usize];
            let limited = self.standby(group, from, system, health).is_some();
            let writer = self.writer(group, from, system, health);
            let away = limited && (led.away[number] || writer.is_none());
            used |= writer.filter(|&node| !away && self.works(is, node, system, health)).map_or(0, bit);
            moved |= std::mem::replace(&mut self.groups[group as usize].away[number], away) != away;
        }
        let led = &mut self.groups[group as usize];
        let called = !system.services[is.service as usize].views.is_empty();
        led.used = if called { used } else { led.writers };
        std::mem::take(&mut led.turned) || moved || !same || before != (led.writers, led.limited)
    }

    /// Whether a node that is an instance of the group has what it needs.
    fn has_needs(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
        node >= is.members
            || !matches!(is.nodes[usize::from(node)].who, Who::Instance(_))
            || self.works(is, node, system, health)
    }

    /// Whether a leader has what it needs to serve anybody.
    fn works(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
        match is.nodes[usize::from(node)].who {
            Who::Instance(instance) => self.fine(health.spot_of(instance, system)) > Level::Nothing,
            Who::Service(service) => self.level(service, system.anywhere(), system, health) > Level::Nothing,
            Who::Managed => true,
        }
    }

    /// Whether a node is there, from its own view: a voter of a plain service only while that is served where it stands.
    fn awake(&self, is: &GroupIs, node: Node, system: &System, health: &Health) -> bool {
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

    /// Which of some nodes each of them reaches.
    fn reach(&self, is: &GroupIs, nodes: Nodes, system: &System, health: &Health) -> Vec<Nodes> {
        // While all sites reach each other, so do all instances.
        let is_near = |&node: &Node| !health.parted() && matches!(is.nodes[usize::from(node)].who, Who::Instance(_));
        let near = each(nodes).filter(is_near).fold(0, |set, node| set | bit(node));
        let of = |a: Node| {
            let known = if near & bit(a) != 0 { near } else { bit(a) };
            each(nodes & !known).filter(|&b| self.reached(is, a, b, system, health)).fold(known, |set, b| set | bit(b))
        };
        (0..is.nodes.len() as Node).map(|node| if nodes & bit(node) != 0 { of(node) } else { 0 }).collect()
    }

    fn reached(&self, is: &GroupIs, a: Node, b: Node, system: &System, health: &Health) -> bool {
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

    /// Whether somebody at a site reaches a node.
    fn seen(&self, who: Who, from: Site, system: &System, health: &Health) -> bool {
        match who {
            Who::Managed => true,
            Who::Instance(instance) => health.joined(from, health.site_of(instance, system)),
            Who::Service(service) => self.level(service, from, system, health) > Level::Nothing,
        }
    }

    /// Until when a standby has what the leader wrote.
    fn received(&self, is: &GroupIs, node: usize, of: Node, at: &Moment, system: &System, health: &Health) -> f64 {
        let site = |node: usize| self.site(is.nodes[node].who, system, health);
        let way = || health.latency(system, site(node), site(usize::from(of)));
        let key = is.nodes[node].key;
        if node >= usize::from(is.members) {
            return at.now - at.takes(&is.nodes[node].lag, key) - way();
        }
        match &is.replication {
            None | Some(Replication::Synchronous { .. }) => at.now,
            Some(Replication::Asynchronous { lag }) => at.now - at.takes(lag, key) - way(),
            Some(Replication::Batches { every, duration, .. }) => {
                let since = match at.chance {
                    Chance::Expected => every / 2.0,
                    Chance::Drawn(_) => (at.now - duration + at.chance.phase(key, 0.0) * every).rem_euclid(*every),
                };
                at.now - duration - since
            }
        }
    }

    /// Where a node stands; a service where the first of its instances stands that is up.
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

    /// The leader that somebody at a site reaches and that can acknowledge his writes: of several the newest.
    pub(crate) fn writer(&self, group: Group, from: Site, system: &System, health: &Health) -> Option<Node> {
        let (is, led) = (&system.groups[group as usize], &self.groups[group as usize]);
        let near = each(led.writers).filter(|&node| self.seen(is.nodes[usize::from(node)].who, from, system, health));
        near.max_by_key(|&node| led.members[usize::from(node)].term)
    }

    /// A standby that has lost its leader and serves in limited mode.
    fn standby(&self, group: Group, from: Site, system: &System, health: &Health) -> Option<Node> {
        let (is, led) = (&system.groups[group as usize], &self.groups[group as usize]);
        each(led.limited & led.awake).find(|&node| self.seen(is.nodes[usize::from(node)].who, from, system, health))
    }

    /// Who serves somebody at a site, and how well.
    pub(crate) fn leader(&self, group: Group, from: Site, system: &System, health: &Health) -> Option<(Node, Level)> {
        let led = &self.groups[group as usize];
        if led.limited != 0 {
            let views = system.services[system.groups[group as usize].service as usize].views.clone();
            let view = views.clone().find(|&view| system.views[view as usize].from == from);
            let writer = self.writer(group, from, system, health);
            if view.map_or(writer.is_none(), |view| led.away[(view - views.start) as usize]) {
                return self.standby(group, from, system, health).map(|node| (node, Level::Limited));
            }
        }
        let level = if led.moves { Level::Limited } else { Level::Full };
        self.writer(group, from, system, health).map(|node| (node, level))
    }

    /// The members that serve the callers of a leader: it alone, or with it each one in sync that works.
    pub(crate) fn serving_with(&self, group: Group, leader: Node, system: &System, health: &Health) -> Nodes {
        let (is, led) = (&system.groups[group as usize], &self.groups[group as usize]);
        let number = usize::from(leader);
        let others = if is.writers == Writers::All { led.lists[number].1 & led.reach[number] & led.awake } else { 0 };
        each(others).filter(|&node| self.works(is, node, system, health)).fold(bit(leader), |set, node| set | bit(node))
    }

    /// Whether somebody at a site reaches a node.
    pub(crate) fn reaches(&self, group: Group, node: Node, from: Site, system: &System, health: &Health) -> bool {
        self.seen(system.groups[group as usize].nodes[usize::from(node)].who, from, system, health)
    }

    /// Whether somebody at a site can read, leader or not.
    pub(crate) fn can_read(&self, group: Group, from: Site, system: &System, health: &Health) -> bool {
        let (is, led) = (&system.groups[group as usize], &self.groups[group as usize]);
        let members = led.awake & ((1 << is.members) - 1);
        each(members).any(|node| self.seen(is.nodes[usize::from(node)].who, from, system, health))
    }

    /// Something is different in a group, whatever that means for its callers.
    pub(super) fn turn(&mut self, group: Group, system: &System) {
        self.groups[group as usize].turned = true;
        self.call(group, system);
    }

    /// A member leads from now on.
    pub fn lead(&mut self, group: Group, node: Node, term: u32, at: &mut Moment, system: &System, health: &Health) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        let number = usize::from(node);
        let lacks = (0..led.members.len()).map(|other| led.copies.lacks(number, other)).fold(0.0, f64::max);
        led.missing += lacks;
        let member = &mut led.members[number];
        (member.role, member.term, member.since) = (Role::Leads, term, at.now);
        led.behind &= !bit(node);
        led.limited &= !bit(node);
        let list = (led.reach[number] | bit(node)) & led.holders;
        let list = (led.lists.iter().map(|list| list.0).max().unwrap_or(0) + 1, list);
        for known in each(led.reach[number] | bit(node)) {
            led.lists[usize::from(known)] = list;
        }
        self.turn(group, system);
        at.say(|| {
            let text = format!("{} leads", name(system, group, node));
            if lacks > 0.0005 { format!("{text}; {lacks:.1} s of writes are missing") } else { text }
        });
    }

    /// A member gives way to another one, and has to catch up.
    pub fn follow(&mut self, group: Group, node: Node, new: Node, at: &mut Moment, system: &System, health: &Health) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        let lacks = led.copies.lacks(usize::from(new), usize::from(node));
        let term = led.members[usize::from(new)].term;
        let member = &mut led.members[usize::from(node)];
        (member.role, member.term) = (Role::Follows, term);
        led.behind |= bit(node);
        let diverged = system.groups[group as usize].diverged;
        if lacks > 0.0 && diverged == Diverged::Lost {
            led.copies.follow(usize::from(node), usize::from(new), 0.0);
        }
        self.turn(group, system);
        if lacks > 0.0005 {
            let names = [node, new].map(|node| name(system, group, node));
            let fate = match diverged {
                Diverged::Lost => "lost",
                Diverged::Merged => "merged",
                Diverged::Manual => "apart",
            };
            at.say(|| format!("{} follows {}: {lacks:.1} s of its writes are {fate}", names[0], names[1]));
        }
    }

    /// A leader stops, or goes on.
    pub fn stop_leading(
        &mut self,
        group: Group,
        node: Node,
        stops: bool,
        at: &mut Moment,
        system: &System,
        health: &Health,
    ) {
        self.account(group, at, system, health);
        let member = &mut self.groups[group as usize].members[usize::from(node)];
        member.role = if stops { Role::Stopped } else { Role::Leads };
        self.turn(group, system);
        at.say(|| {
            format!(
                "{} {}",
                name(system, group, node),
                if stops { "lacks its votes and steps down" } else { "leads again" }
            )
        });
    }

    /// An agent has not brought a leader back, and gives its claim up.
    pub fn resign(&mut self, group: Group, node: Node, at: &mut Moment, system: &System, health: &Health) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        led.members[usize::from(node)].role = Role::Follows;
        led.claims &= !bit(node);
        led.resigned |= bit(node);
        self.turn(group, system);
        at.say(|| format!("{} leads no longer", name(system, group, node)));
    }

    /// A leader hands over: the new one has all that it wrote.
    pub fn hand_over(&mut self, group: Group, old: Node, new: Node, at: &mut Moment, system: &System, health: &Health) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        if led.behind & bit(new) == 0 {
            led.copies.hand_over(usize::from(old), usize::from(new));
        }
        led.members[usize::from(old)].role = Role::Follows;
        self.turn(group, system);
        at.say(|| format!("{} hands over to {}", name(system, group, old), name(system, group, new)));
    }

    /// A person gives up what only older leaders have, so that they can follow.
    pub fn reconcile(&mut self, group: Group, at: &Moment, system: &System, health: &Health) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        for (node, leader) in led.apart(&system.groups[group as usize]).collect::<Vec<_>>() {
            led.copies.follow(usize::from(node), usize::from(leader), 0.0);
        }
        self.turn(group, system);
    }

    /// A member switches another one off, unless that was faster.
    pub fn fence(&mut self, group: Group, node: Node, lost: Node, at: &mut Moment, system: &System) {
        let led = &mut self.groups[group as usize];
        if led.fenced & bit(node) == 0 {
            led.fenced |= bit(lost);
            self.turn(group, system);
            at.say(|| format!("{} switches {} off", name(system, group, node), name(system, group, lost)));
        }
    }

    /// A standby that has lost its leader serves in limited mode, or no longer.
    pub fn limit(&mut self, group: Group, node: Node, serves: bool, at: &mut Moment, system: &System) {
        let limited = &mut self.groups[group as usize].limited;
        *limited = if serves { *limited | bit(node) } else { *limited & !bit(node) };
        self.turn(group, system);
        let mode =
            if serves { "serves in limited mode: it has lost its leader" } else { "sends users back to their leader" };
        at.say(|| format!("{} {mode}", name(system, group, node)));
    }

    /// A person has only those votes counted that a member reaches.
    pub fn count_only(&mut self, group: Group, node: Node, system: &System) {
        let (group, node) = system.voting(group, node);
        let led = &mut self.groups[group as usize];
        let left = led.counted & led.reach[usize::from(node)] & led.awake;
        (led.left_out, led.counted, led.chosen) = (led.counted & !left, left, node);
        self.turn(group, system);
    }

    /// A leader counts only the votes that it reaches.
    pub fn count_anew(&mut self, of: Group, leader: Node, at: &mut Moment, system: &System) {
        let (group, leader) = system.voting(of, leader);
        if group != of && self.groups[group as usize].has_votes(&system.groups[group as usize], leader) {
            // They have been counted for another partition.
            return;
        }
        let led = &mut self.groups[group as usize];
        led.counted = led.dynamic(leader);
        let votes = plural(led.counted.count_ones() as usize, "vote");
        self.turn(group, system);
        at.say(|| format!("{} has {votes} now", system.services[system.groups[group as usize].service as usize].name));
    }

    /// Users are being moved, or no longer.
    pub fn move_users(&mut self, group: Group, moves: bool, system: &System) {
        self.groups[group as usize].moves = moves;
        self.turn(group, system);
    }

    /// Without its witness a pair has no votes: the leader goes on alone, and nobody takes over by himself.
    pub fn remove_witness(&mut self, group: Group, at: &mut Moment, system: &System) {
        let (group, _) = system.voting(group, 0);
        let members = system.groups[group as usize].members;
        let led = &mut self.groups[group as usize];
        led.voters &= (1 << members) - 1;
        led.counted &= if members > 2 { led.voters } else { 0 };
        let service = system.groups[group as usize].service;
        self.turn(group, system);
        at.say(|| format!("{} has no witness any more", system.services[service as usize].name));
    }

    /// A leader waits for a member that it reaches again, or no longer for one that it does not reach.
    pub fn in_sync(
        &mut self,
        group: Group,
        leader: Node,
        node: Node,
        at: &mut Moment,
        system: &System,
        health: &Health,
    ) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        let joins = led.reaches(leader, node);
        let (number, list) = led.lists[usize::from(leader)];
        let list = (number + 1, if joins { list | bit(node) } else { list & !bit(node) });
        // Another leader keeps a list of its own, until it gives way.
        let others = led.leaders().filter(|&other| other != leader).fold(0, |set, other| set | bit(other));
        for known in each(led.reach[usize::from(leader)] & !others) {
            led.lists[usize::from(known)] = list;
        }
        if joins {
            led.behind &= !bit(node);
        }
        self.turn(group, system);
        if !joins {
            at.say(|| format!("{} goes on without {}", name(system, group, leader), name(system, group, node)));
        }
    }
}

impl Serve {
    /// Seconds of writes that a new leader lacked, that are lost as things stand now, and in which two led; of several
    /// partitions the most. If no copy is left, all are lost.
    pub fn data(&mut self, service: Service, at: &Moment, system: &System, health: &Health) -> (f64, f64, f64) {
        let bad = self.lost_as_bad(service);
        let all = system.led(service).map(|group| self.data_of(group, at, system, health));
        let most = all.reduce(|a, b| (a.0.max(b.0), a.1.max(b.1), a.2.max(b.2))).unwrap_or_default();
        (most.0 + bad, most.1 + bad, most.2)
    }

    /// What a leader lacks that is a group itself is lacking here too.
    fn data_of(&mut self, group: Group, at: &Moment, system: &System, health: &Health) -> (f64, f64, f64) {
        self.account(group, at, system, health);
        let (is, led) = (&system.groups[group as usize], &self.groups[group as usize]);
        let leader = led.leaders().max_by_key(|&node| led.members[usize::from(node)].term);
        let lost = match is.replication {
            None => 0.0,
            Some(_) => {
                let best = leader.map(|node| led.copies.lost(usize::from(node)));
                let other =
                    each(led.awake & ((1 << led.members.len()) - 1)).map(|node| led.copies.lost(usize::from(node)));
                best.or_else(|| other.min_by(f64::total_cmp)).unwrap_or(f64::INFINITY)
            }
        };
        let own = (led.missing, lost, led.two_led);
        let inner = match leader.map(|node| is.nodes[usize::from(node)].who) {
            Some(Who::Service(service)) => self.data(service, at, system, health),
            _ => (0.0, 0.0, 0.0),
        };
        (own.0 + inner.0, own.1 + inner.1, own.2)
    }
}

/// Whether all processes of a node have died on servers that live.
fn refuses(who: Who, system: &System, health: &Health) -> bool {
    match who {
        Who::Instance(instance) => health.refuses(instance),
        Who::Service(service) => {
            let mut instances = system.services[service as usize].instances.clone().peekable();
            instances.peek().is_some() && instances.all(|instance| health.refuses(instance))
        }
        Who::Managed => false,
    }
}

/// What a node is called.
pub fn name(system: &System, group: Group, node: Node) -> String {
    match system.groups[group as usize].nodes[usize::from(node)].who {
        Who::Instance(instance) => system.name_of(crate::sim::system::Thing::Instance(instance)),
        Who::Service(service) => system.services[service as usize].name.clone(),
        Who::Managed => "the managed voter".into(),
    }
}
