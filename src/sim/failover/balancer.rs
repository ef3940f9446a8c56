//! Assigns partitions to members so that their loads are as even as each partition's options allow.

use super::spec::PartitionId;
use crate::system::graph::Table;
use crate::system::{NodeId, NodeSet};

/// One partition that may go to any of some members.
pub(super) struct Choice {
    pub partition: PartitionId,
    /// How many equal partitions it stands for.
    pub weight: u32,
    pub options: NodeSet,
    /// The one of `options` that has it so far.
    pub target: NodeId,
}

pub(super) struct Balancer {
    choices: Vec<Choice>,
    /// How many partitions each member has, including `choices`.
    loads: Table<NodeId, u32>,
}

impl Balancer {
    pub fn new(members: NodeSet) -> Self {
        Self { choices: Vec::new(), loads: Table::with_len(members.len() as usize) }
    }

    pub fn load(&self, member: NodeId) -> u32 {
        self.loads[member]
    }

    /// Counts partitions that stay on a member.
    pub fn add_fixed(&mut self, member: NodeId, weight: u32) {
        self.loads[member] += weight;
    }

    pub fn add(&mut self, choice: Choice) {
        self.loads[choice.target] += choice.weight;
        self.choices.push(choice);
    }

    /// Relieves one member after another until none can be relieved, and returns the choices, which then count as
    /// fixed. Every success lowers the sum of the squares of the loads, so they come to an end.
    pub fn even_out(&mut self) -> Vec<Choice> {
        loop {
            let mut has_improved = false;
            for member in self.loads.ids() {
                let assigned = self.choices.iter().filter(|choice| choice.target == member);
                let Some(lightest) = assigned.map(|choice| choice.weight).min() else { continue };
                let is_relieved = self.pass_on(member, lightest, self.loads[member], &mut NodeSet::only(member));
                has_improved |= is_relieved;
            }
            if !has_improved {
                return std::mem::take(&mut self.choices);
            }
        }
    }

    /// Shifts choices of one weight along an augmenting path, from a member to one that then still has less than
    /// `limit`. The search is depth first. Returns whether it has found a path; if not, it has shifted nothing.
    /// `limit` is the load of the member that is relieved, so the load becomes more even. `visited` keeps the search
    /// from trying a member twice.
    fn pass_on(&mut self, from: NodeId, weight: u32, limit: u32, visited: &mut NodeSet) -> bool {
        for index in 0..self.choices.len() {
            let choice = &self.choices[index];
            if choice.target != from || choice.weight != weight {
                continue;
            }
            let unvisited = choice.options - *visited;
            *visited |= unvisited;
            for to in unvisited {
                let is_full = self.loads[to] + weight >= limit;
                if is_full {
                    let has_made_room = self.pass_on(to, weight, limit, visited);
                    if !has_made_room {
                        continue;
                    }
                }
                self.choices[index].target = to;
                self.loads[from] -= weight;
                self.loads[to] += weight;
                return true;
            }
        }
        false
    }
}
