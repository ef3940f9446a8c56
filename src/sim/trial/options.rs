//! The inputs of a trial.

use crate::sim::engine::Chance;
use crate::sim::system::data::Timing;
use crate::sim::system::graph::{DemandStep, SurgeId};
use crate::sim::system::{Command, Component, Part, Service, System};
use crate::sim::traffic::Window;
use std::sync::atomic::AtomicBool;

/// Above the number of releases that a scenario can have.
const FIRST_DEMAND_STEP: u32 = 1 << 31;

/// One action of a scripted incident.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum ScriptAction {
    /// Fails a component. With `true` only the process dies, so callers are refused at once instead of timing out.
    #[doc(alias = "Fail")]
    Lose(Component, bool),
    /// Repairs a component at once, ending one `Lose`.
    #[doc(alias = "repair")]
    Mend(Component),
    /// Queues the repair of a component that a `Lose` has failed. The failure mode gives the crew and the repair time.
    Repair(Part),
    /// Issues an operator's command.
    Order(Command),
    /// Corrupts the data of a service.
    Corrupt(Service),
    /// Erases the data of a component that fails in the same instant.
    Destroy(Component, Timing),
}

impl ScriptAction {
    /// This type is exhaustive and cannot gain a variant. A step of demand is therefore the repair of a release that
    /// does not exist, which all but `as_demand_step` take for an action without effect.
    pub(crate) fn demand_step(step: DemandStep) -> Self {
        let number = 2 * step.surge().0 + u32::from(matches!(step, DemandStep::End(_)));
        Self::Mend(Component::Release(FIRST_DEMAND_STEP + number))
    }

    pub(crate) fn as_demand_step(self) -> Option<DemandStep> {
        let Self::Mend(Component::Release(release)) = self else { return None };
        let number = release.checked_sub(FIRST_DEMAND_STEP)?;
        let surge = SurgeId(number / 2);
        Some(if number % 2 == 0 { DemandStep::Begin(surge) } else { DemandStep::End(surge) })
    }

    /// The mean time, in seconds, until operators have repaired the failure that this action leaves to them.
    pub(crate) fn mean_duration(self, system: &System) -> f64 {
        match self {
            Self::Repair(part) => system.mode_of(part).repair.mean(),
            Self::Order(Command::Fail(part)) => system.mode_of(part).lasts(),
            _ => 0.0,
        }
    }
}

/// The inputs of one trial.
pub struct TrialOptions<'a> {
    /// The random source.
    #[doc(alias = "random_source")]
    pub chance: Chance,
    /// The simulated time at which the trial begins, in seconds.
    pub start: f64,
    /// Whether random failures and periodic maintenance occur.
    pub failures: bool,
    /// Scripted actions, as (time in seconds, action).
    pub script: &'a [(f64, ScriptAction)],
    /// Whether to record a timeline.
    #[doc(alias = "timeline")]
    pub story: bool,
    /// Cancels the trial before its next instant when set.
    pub stop: &'a AtomicBool,
}

impl<'a> TrialOptions<'a> {
    /// A trial from time 0 with mean times, in which only the script causes failures. It records no timeline.
    pub(crate) fn mean_times(script: &'a [(f64, ScriptAction)], stop: &'a AtomicBool) -> Self {
        Self { chance: Chance::Expected, start: 0.0, failures: false, script, story: false, stop }
    }

    /// Scripted trials follow the demand profiles from their first event to their last repair, or to `until` if later.
    pub(super) fn demand_window(&self, until: f64, system: &System) -> Window {
        let ends = self.script.iter().map(|(time, action)| time + action.mean_duration(system));
        match self.script.first() {
            // If no pool depends on load, served shares are the same at every level.
            _ if self.failures && system.graph.load_dependent.is_empty() => Window::Peak,
            _ if self.failures => Window::Always,
            Some(&(start, _)) => Window::Between(start, ends.fold(start.max(until), f64::max)),
            None => Window::Peak,
        }
    }
}
