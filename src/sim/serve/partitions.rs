//! What the partitions of a service share: votes, and members that hold their copies.

use super::Serve;
use super::group::name;
use super::led::{Nodes, bit, each};
use crate::sim::health::Health;
use crate::sim::order::Moment;
use crate::sim::system::{Group, Node, Shared, System};

impl Serve {
    /// All partitions have the same votes. Who leads the first one keeps them on its side.
    pub(super) fn share_votes(&mut self, group: Group, shared: &Shared, system: &System) {
        let (is, first) = (&system.groups[shared.with as usize], &self.groups[shared.with as usize]);
        let here = |nodes: Nodes| each(nodes).fold(0, |set, node| set | bit(shared.nodes[usize::from(node)]));
        let leader = first.leaders().filter(|&node| shared.inside && first.has_votes(is, node));
        let leader = leader.max_by_key(|&node| first.members[usize::from(node)].term);
        let apart = leader.map_or(0, |leader| here(first.awake & !first.reach[usize::from(leader)]));
        let (voters, counted, left_out) = (here(first.voters), here(first.counted), here(first.left_out));
        let (stopped, restarted) = (first.stopped, here(first.restarted));
        let led = &mut self.groups[group as usize];
        led.restarted = restarted;
        (led.voters, led.counted, led.left_out, led.apart, led.stopped) = (voters, counted, left_out, apart, stopped);
    }

    /// Other members have the copies of a partition from now on.
    pub fn place_copies(
        &mut self,
        group: Group,
        leader: Node,
        holders: Nodes,
        at: &mut Moment,
        system: &System,
        health: &Health,
    ) {
        self.account(group, at, system, health);
        let led = &mut self.groups[group as usize];
        for new in each(holders & !led.holders) {
            led.copies.hand_over(usize::from(leader), usize::from(new));
        }
        led.behind &= !(holders & !led.holders);
        led.holders = holders;
        self.turn(group, system);
        at.say(|| format!("{} has other copies beside it", name(system, group, leader)));
    }
}
