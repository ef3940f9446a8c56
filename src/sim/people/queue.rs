//! In a scenario with tiers, runbooks queue for a person, and the most urgent gets the next one who is free.
//!
//! People are assigned only once all else in an instant has settled, so that the end of one task can make a more urgent
//! one ready first.

use super::{People, State};
use crate::sim::system::{Person, Runbook, System};

impl People {
    /// Whether the tasks of a team take their turn by tier.
    pub(super) fn has_queue(team: Person, system: &System) -> bool {
        system.tiers.are_stated() && system.people[team as usize].count < u32::MAX
    }

    /// Takes the most urgent runbook that has a free person out of the queue.
    pub(super) fn next_in_queue(&mut self, now: f64, system: &System) -> Option<Runbook> {
        let mut unavailable = Vec::new();
        for &(tier, runbook) in &self.queue {
            let team = system.runbooks[runbook as usize].by;
            if unavailable.contains(&team) {
                continue;
            }
            let free = (system.people[team as usize].count - self.busy[team as usize]) as usize;
            // Nobody begins a task while deciding on a more urgent one.
            let urgent = self.being_decided(team, now, system).filter(|&other| system.tiers.of_runbook(other) < tier);
            if urgent.take(free).count() < free {
                self.queue.remove(&(tier, runbook));
                return Some(runbook);
            }
            unavailable.push(team);
        }
        None
    }

    /// The runbooks that a team has noticed, and will begin once it has decided.
    fn being_decided(&self, team: Person, now: f64, system: &System) -> impl Iterator<Item = Runbook> {
        (0..self.runbook_states.len() as Runbook).filter(move |&runbook| {
            let progress = &self.runbook_states[runbook as usize];
            matches!(progress.state, State::Triggered(due) if progress.noticed <= now && now < due)
                && system.runbooks[runbook as usize].by == team
                && system.runbook_window(runbook).is_none()
        })
    }
}
