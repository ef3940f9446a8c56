//! An objective of any kind. `Objective` is exhaustive, and so has only the released kinds.

use hadr_core::ordering::SharedSort;
use hadr_scenario::model::{Availability, BacklogDelay, LossLimit, Objective, Rpo, Rto, Scenario, Utilization};

#[derive(Clone, Copy)]
pub(super) enum Aim<'s> {
    Rto(&'s Rto),
    Rpo(&'s Rpo),
    Availability(&'s Availability),
    Utilization(&'s Utilization),
    LossFrequency(LossLimit<'s>),
    Delay(&'s BacklogDelay),
}

impl<'s> Aim<'s> {
    /// All objectives of a scenario, sorted by name.
    pub fn all(scenario: &'s Scenario) -> Vec<(&'s str, Self)> {
        let mut all = Vec::new();
        for (name, objective) in &scenario.objectives {
            let aim = match objective {
                Objective::Rto(rto) => Self::Rto(rto),
                Objective::Rpo(rpo) => Self::Rpo(rpo),
                Objective::Availability(availability) => Self::Availability(availability),
                Objective::Utilization(utilization) => Self::Utilization(utilization),
            };
            all.push((name.as_str(), aim));
        }
        all.extend(scenario.loss_limits().map(|(name, limit)| (name.as_str(), Self::LossFrequency(limit))));
        all.extend(scenario.delay_objectives().map(|(name, delay)| (name.as_str(), Self::Delay(delay))));
        all.shared_sort_by_key(|(name, _)| *name);
        all
    }

    /// The user group, feature or service to which it is restricted.
    pub fn of(self) -> Option<&'s str> {
        match self {
            Self::Rto(Rto { of, .. })
            | Self::Rpo(Rpo { of, .. })
            | Self::Availability(Availability { of, .. })
            | Self::Delay(BacklogDelay { of, .. })
            | Self::Utilization(Utilization { of, .. }) => of.as_deref(),
            Self::LossFrequency(limit) => limit.of,
        }
    }

    /// Whether the annual estimate judges it.
    pub fn is_annual(self) -> bool {
        matches!(self, Self::Availability(_) | Self::LossFrequency(_))
    }
}
