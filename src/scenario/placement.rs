//! Values derived from the keys that describe placement and automatic recovery.

use super::find::{host_pools, site, stacks};
use super::model::{FailureDomain, Instances, Reschedule, ReschedulePolicy, Scenario, Service, ServiceName};
use super::value::Law;
use crate::ordering::CollectTree;
use std::collections::BTreeSet;

impl Service {
    /// The names in `runs_on`. The public field takes precedence, since a program may have changed it.
    pub(crate) fn host_pools(&self) -> impl Iterator<Item = &ServiceName> {
        self.runs_on.iter().flat_map(|first| std::iter::once(first).chain(self.host_pools.iter().skip(1)))
    }

    pub(crate) fn is_on_each_host(&self) -> bool {
        self.instances == Some(Instances::Each) && self.runs_on.is_some()
    }

    /// When a scheduler moves the instances of this service.
    pub(crate) fn reschedule_policy(&self, scheduler: Option<&Reschedule>) -> ReschedulePolicy {
        let Some(scheduler) = scheduler.filter(|_| !self.is_on_each_host()) else { return ReschedulePolicy::Never };
        let is_stateful = self.stateful.unwrap_or(self.failover.is_some());
        let moves = scheduler.moves_stateful || !is_stateful || self.placement.evict_after.is_some();
        self.placement.reschedule.unwrap_or(if moves { ReschedulePolicy::Automatic } else { ReschedulePolicy::OnDrain })
    }

    /// Whether a scheduler can restart its instances in another site, as in a stretched cluster.
    pub(crate) fn is_stretched(&self, scenario: &Scenario) -> bool {
        let moves = |pool: &Service| self.reschedule_policy(pool.reschedule.as_ref()) == ReschedulePolicy::Automatic;
        if self.placement.within.is_some()
            || !host_pools(scenario, self).iter().any(|&pool| moves(&scenario.services[pool]))
        {
            return false;
        }
        let stacks = stacks(scenario, self);
        let zones: BTreeSet<&str> = stacks.iter().map(|stack| &*stack.place).collect_tree();
        let sites: BTreeSet<_> = zones.iter().map(|zone| site(scenario, zone)).collect_tree();
        let pools: BTreeSet<&str> = stacks.iter().filter_map(|stack| stack.hosts.first().copied()).collect_tree();
        let mut pools = pools.iter().map(|&pool| &scenario.services[pool]);
        let domains = match self.placement.anti_affinity {
            None => usize::MAX,
            Some(FailureDomain::Host) => pools.clone().map(|pool| pool.count(scenario)).sum(),
            Some(FailureDomain::Zone) => zones.len(),
            Some(FailureDomain::Site) => sites.len(),
        };
        sites.len() > 1 && self.stated() < domains && pools.any(moves)
    }

    /// `replaced_after`, where it applies: only a service with its own servers has any to replace.
    pub(crate) fn replacement_time(&self) -> Option<&Law> {
        self.replaced_after.as_ref().filter(|_| self.runs_on.is_none() && self.sla.is_none() && self.members.is_empty())
    }

    /// Whether its instances can come to run in another place.
    pub(crate) fn is_mobile(&self) -> bool {
        self.runs_on.is_some() || self.replacement_time().is_some() || self.recovery_place().is_some()
    }

    /// `restore.to`.
    pub(crate) fn recovery_place(&self) -> Option<&str> {
        self.restore.as_ref()?.to.as_deref()
    }
}
