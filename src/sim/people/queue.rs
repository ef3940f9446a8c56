//! In a scenario with tiers, runbooks queue for a person, and the most urgent gets the next one who is free.
//!
//! People are assigned only once all else in an instant has settled, so that the end of one task can make a more urgent
//! one ready first.

use super::steps::RunbookContext;
use super::{People, State};
use crate::order::Moment;
use crate::storage::Services;
use crate::system::tiers::Tier;
use crate::system::{Level, Person, Runbook, Service, System, When};
use crate::traffic::Stages;

impl People {
    /// Whether the tasks of a team take their turn by tier.
    pub(super) fn has_queue(team: Person, system: &System) -> bool {
        system.tiers.are_stated() && system.person(team).count < u32::MAX
    }

    /// Takes the most urgent runbook that has a free person out of the queue.
    pub(super) fn take_from_queue(&mut self, at: &Moment, system: &System, stages: &Stages) -> Option<Runbook> {
        let mut unavailable = Vec::new();
        for &(tier, runbook) in &self.queue {
            let team = system.runbook(runbook).by;
            if unavailable.contains(&team) {
                continue;
            }
            if self.can_spare_person(team, tier, at, system, stages) {
                self.queue.remove(&(tier, runbook));
                return Some(runbook);
            }
            unavailable.push(team);
        }
        None
    }

    /// Whether a team has a free person for a task of this tier. One is kept free for each more urgent runbook that is
    /// being decided, and for each repair that a more urgent service needs in order to work.
    fn can_spare_person(&self, team: Person, tier: Tier, at: &Moment, system: &System, stages: &Stages) -> bool {
        let free = (system.person(team).count - self.busy[team]) as usize;

        let is_more_urgent = |&other: &Runbook| system.tiers.of_runbook(other) < tier;
        let kept_for_runbooks = self.being_decided(team, at.now, system).filter(is_more_urgent).take(free).count();

        let is_urgent_outage = |&service: &Service| {
            system.tiers.of_service(service) < tier
                && stages.serve.level(service, system.anywhere(), system, stages.health) == Level::Nothing
        };
        let kept_for_repairs = self.repairs.ready_for(team, at, system).into_iter().filter(is_urgent_outage).count();

        kept_for_runbooks + kept_for_repairs < free
    }

    /// The runbooks that a team has noticed, and will begin once it has decided.
    fn being_decided(&self, team: Person, now: f64, system: &System) -> impl Iterator<Item = Runbook> {
        (0..self.runbook_states.len() as Runbook).filter(move |&runbook| {
            let progress = &self.runbook_states[runbook];
            matches!(progress.state, State::Triggered(due) if progress.noticed <= now && now < due)
                && system.runbook(runbook).by == team
                && system.runbook_window(runbook).is_none()
                && system.person(team).may_work(now)
        })
    }
}

impl RunbookContext<'_> {
    /// Whether it is a restore that would stop at once, on any server, for lack of a dependency. It takes no turn yet.
    pub(super) fn is_restore_premature(&self) -> bool {
        let Self { system, stages: Stages { health, serve, .. }, .. } = *self;
        let When::Bad(service) = self.spec().when else { return false };
        let spec = system.service(service);
        // New servers can start meanwhile, and a stated runbook has other steps.
        let may_launch = spec.data.as_ref().is_some_and(|data| !data.recovery_placements().is_empty());
        if !system.tiers.are_stated() || may_launch || self.spec().name.is_some() {
            return false;
        }
        let mut running = (spec.instances.start..spec.copies.end).filter(|&server| health.up(server)).peekable();
        let has_running_server = running.peek().is_some();
        let lacks_dependency = |server| {
            let placement = health.placement_of(server, system);
            serve.missing_dependency(placement, self.at.now, system, health).is_some()
        };
        has_running_server && running.all(lacks_dependency)
    }
}
