//! The user groups and features that a trial has to observe.

use super::Goal;
use super::baseline::Affected;
use hadr_sim::system::graph::IdSet;
use hadr_sim::system::{System, UserGroup};

/// The subjects of some RTOs, other than services. A record with a scope is valid only for the values of objectives.
#[derive(Clone, Debug, Default)]
pub(crate) struct UserScope {
    pub(super) groups: IdSet<UserGroup>,
    /// Indices of `System::features`.
    pub(super) features: IdSet<u32>,
}

impl UserScope {
    pub fn of(goals: &[&Goal], system: &System) -> Self {
        let mut scope = Self::default();
        for goal in goals {
            goal.visit_timed_subjects(system, |affected| scope.add(affected, system));
        }
        scope
    }

    fn add(&mut self, affected: Affected, system: &System) {
        match affected {
            Affected::Users { group, .. } => {
                self.groups.insert(group as UserGroup);
            }
            Affected::Feature { group, position } => {
                self.groups.insert(group as UserGroup);
                self.features.insert(system.user_groups()[group].features[position]);
            }
            Affected::Service { .. } => {}
        }
    }
}
