//! When the repairs, the maintenance and the wait for a window really end in a script, which only its trial can tell.

use crate::sim::system::{Command, Component, Instance};
use crate::sim::{Observer, ScriptAction, Trial, TrialOptions};
use std::collections::BTreeSet;

/// In seconds on the trial's clock; 0 if the script itself says when all its failures end.
pub(super) fn time(options: &TrialOptions, until: f64, trial: &mut Trial) -> f64 {
    let mut maintained = BTreeSet::new();
    let mut may_wait = false;
    for &(_, action) in options.script {
        match action {
            ScriptAction::Order(Command::Maintain(round)) => {
                maintained.extend(&trial.system.maintenance[round as usize].instances);
            }
            ScriptAction::Repair(_) | ScriptAction::Order(Command::Fail(_)) => may_wait = true,
            _ => {}
        }
    }
    // The days between a round and its failback are no part of the maintenance.
    let awaits_window = !trial.system.recovery_windows.is_empty() && maintained.is_empty();
    if !may_wait && !awaits_window && maintained.is_empty() {
        return 0.0;
    }

    let mut round = Round { maintained, down: BTreeSet::new(), last_return: 0.0, last_change: 0.0 };
    // The trial that follows reports a system that does not settle.
    _ = trial.simulate(&TrialOptions { story: false, ..*options }, until, &mut round);
    let last = if awaits_window { round.last_change } else { round.last_return };
    trial.people.repairs.done.iter().map(|(_, time)| *time).fold(last, f64::max)
}

/// Follows the instances of a round of maintenance.
struct Round {
    maintained: BTreeSet<Instance>,
    down: BTreeSet<Instance>,
    last_return: f64,
    /// When any service has changed last.
    last_change: f64,
}

impl Observer for Round {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        if !trial.serve.changed().is_empty() {
            self.last_change = trial.at.now;
        }
        let is_lost = |instance: &Instance| trial.health.is_lost(Component::Instance(*instance));
        let before = self.down.len();
        self.down.retain(is_lost);
        if self.down.len() < before {
            self.last_return = trial.at.now;
        }
        self.down.extend(trial.health.changed().iter().filter(|own| self.maintained.contains(own) && is_lost(own)));
    }
}
