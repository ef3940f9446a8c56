//! Where the file names nobody, `on-call` recovers a service. That default gives way to a recovery that the file states.

use super::People;
use super::steps::RunbookContext;
use crate::system::{Group, Purpose, Runbook, Service, StepSpec, System, When};

impl People {
    /// Whether it is a default runbook whose job another one is about to do. Its trigger must hold.
    pub(super) fn is_superseded(&self, context: &RunbookContext) -> bool {
        let system = context.system;
        if !system.default_runbooks.contains(&context.runbook) {
            return false;
        }
        match context.spec().when {
            When::Leaderless(group, _) => {
                let mut others = self.about_to_fail_over(group, context);
                others.any(|other| matches!(system.runbook(other).when, When::Lost(_)))
            }
            When::Bad(service) => self.is_failover_on_its_way(service, context),
            When::Lost(_) | When::Back(_) | When::Apart(_) | When::Misled(_) => false,
        }
    }

    /// Whether somebody is going to promote a surviving replica in each partition that a restore would restart.
    fn is_failover_on_its_way(&self, service: Service, context: &RunbookContext) -> bool {
        let RunbookContext { system, stages, .. } = *context;
        let mut lost =
            system.partitions_of(service).filter(|&group| context.partition(group).primaries().is_empty()).peekable();
        lost.peek().is_some()
            && lost.all(|group| {
                // No node is ready while the data is known to be corrupt.
                let candidates = stages.serve.replacements(group, system, stages.health);
                candidates.intersects(context.partition(group).ready())
                    && self.about_to_fail_over(group, context).next().is_some()
            })
    }

    /// The runbooks that are triggered or running, and have yet to complete a step that fails a group over.
    fn about_to_fail_over(&self, group: Group, context: &RunbookContext) -> impl Iterator<Item = Runbook> {
        context.system.purposes.steps(Purpose::FailOver(group)).iter().filter_map(|&(runbook, step)| {
            let (current, _) = self.step_and_phase(runbook, context.at.now)?;
            (current <= step).then_some(runbook)
        })
    }

    /// After a stated runbook has ended, `on-call` does not make up for the failovers that it has left undone. Such a
    /// default runbook is armed again once the service has recovered, or nothing else is left to wait for.
    pub(super) fn disarm_defaults(&mut self, ended: Runbook, system: &System) {
        let spec = system.runbook(ended);
        if !matches!(spec.when, When::Lost(_)) {
            return;
        }
        let done = &self.works[self.runbook_states[ended].work].done;
        let first_undone = done.last().map_or(0, |(step, _)| step + 1);
        for group in spec.steps[first_undone..].iter().flat_map(StepSpec::failovers) {
            for &(other, _) in system.purposes.steps(Purpose::FailOver(group)) {
                if system.default_runbooks.contains(&other) {
                    self.runbook_states[other].armed = false;
                    self.due.push(other);
                }
            }
        }
    }
}
