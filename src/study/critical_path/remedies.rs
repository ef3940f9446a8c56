//! Proposes remedies for a recovery that waits for a repair: the scenario keys that would let it use a replica, a
//! backup or a site that has survived.
//!
//! Each remedy answers one *obstacle*: a fault of the last service in a *chain* of dependencies. A key that the file
//! already has is never proposed, since the next obstacle then says why that key does not help.

use super::PathContext;
use hadr_core::event::Blocker;
use hadr_record::dependencies::Node;
use hadr_scenario::model::Replication;
use hadr_scenario::model::{Locality, ReschedulePolicy, Users};
use hadr_scenario::query::find::{matching_services, per_place_services, placements, site};
use hadr_scenario::query::promotion::is_promotable;
use hadr_scenario::query::standby::starting_runbooks;
use hadr_scenario::without_place;
use hadr_sim::inspect::obstacles::{Fault, HostShortage, Obstacle, Relevance};
use hadr_sim::system::{Component, Service};
use std::mem::discriminant;

/// The maximum number of remedies for one recovery. Each is for a different kind of fault.
const NAMED: usize = 2;

impl PathContext<'_> {
    /// Returns an imperative clause with the remedies for the first few of the `ranked` obstacles that have a remedy.
    ///
    /// If users can be served in several ways, the remedy is for the way that needs the smallest change. A service that
    /// is wholly down needs the largest, so those obstacles come last.
    pub(super) fn remedies(&self, ranked: &[Obstacle], subject: Node) -> Option<String> {
        let is_outage =
            |obstacle: &&Obstacle| matches!(&obstacle.fault, Fault::Down { causes, .. } if !causes.is_empty());
        let (outages, others): (Vec<&Obstacle>, Vec<&Obstacle>) = ranked.iter().partition(is_outage);
        let blocking_outages = outages.into_iter().filter(|obstacle| obstacle.relevance <= Relevance::Masked);
        let mut clauses = Vec::new();
        let mut faults = Vec::new();
        for obstacle in others.into_iter().chain(blocking_outages) {
            let fault = discriminant(&obstacle.fault);
            if clauses.len() < NAMED
                && !faults.contains(&fault)
                && let Some(clause) = self.remedy(obstacle, ranked, subject)
            {
                clauses.push(clause);
                faults.push(fault);
            }
        }
        (!clauses.is_empty()).then(|| clauses.join(", and "))
    }

    /// Returns the remedy for one obstacle, or `None` if nothing survives that another key could use.
    fn remedy(&self, obstacle: &Obstacle, ranked: &[Obstacle], subject: Node) -> Option<String> {
        let &service = obstacle.chain.last()?;
        let stated = self.stated(service);
        let key = |key: &str| format!("`services.{}.{key}`", self.system.service(service).base);
        match &obstacle.fault {
            Fault::NoPrimary { blocker: Some(Blocker::NoData), .. } => {
                let keeps_data = self.system.keeps_data_in_one_site(service);
                keeps_data.then(|| format!("copy the data to the standby with {}", key("failover.replication")))
            }
            Fault::NoPrimary { blocker: Some(Blocker::NotPromotable | Blocker::Down), .. } => {
                let (copy, _) = stated.copies.iter().find(|(_, copy)| !is_promotable(copy) && !copy.log_only)?;
                Some(format!("name who promotes the copy in {}", key(&format!("copies.{copy}.promoted_by"))))
            }
            Fault::NoPrimary { blocker: Some(_), .. } | Fault::KeepsQuorum { .. } => {
                let failover = stated.failover.as_ref()?;
                let members = self.system.service(service).instances.iter().count().max(stated.members.len());
                // If a write must wait for every other member, not even an operator can make the survivors accept
                // writes.
                if let Some(Replication::Synchronous(rule)) = &failover.replication
                    && rule.at_least as usize >= members
                {
                    return Some(format!(
                        "add a member, or lower {}",
                        key("failover.replication.synchronous.at_least")
                    ));
                }
                let has_operator =
                    failover.forced_by.is_some() || failover.decided_by.is_some() || failover.is_manual();
                (!has_operator).then(|| format!("name who forces a failover in {}", key("failover.forced_by")))
            }
            Fault::NoServerForRestore(causes) => {
                // A restore moves to another site only if its own site cannot host it. If only the service's own
                // servers have failed, it waits for them, and `restore.to` would not help.
                let instances = &self.system.service(service).instances;
                let is_own =
                    |cause: &Component| matches!(cause, Component::Instance(instance) if instances.contains(instance));
                let has_target = stated.restore.as_ref().is_some_and(|restore| restore.to.is_some());
                (!has_target && !causes.iter().all(is_own))
                    .then(|| format!("name a site to restore it in with {}", key("restore.to")))
            }
            Fault::NoHost { pool, shortage: HostShortage::NoScheduler } => {
                Some(format!("give the hosts a scheduler in `services.{}.reschedule`", self.system.service(*pool).base))
            }
            Fault::Refuses(_) => {
                let (name, hosts) = self.scenario.services.get_key_value(&**stated.runs_on.as_ref()?)?;
                let has_other_host =
                    self.system.services.iter().any(|spec| spec.name == *name && spec.instances.iter().count() > 1);
                (hosts.reschedule.is_none() && has_other_host)
                    .then(|| format!("give the hosts a scheduler in `services.{}.reschedule`", without_place(name)))
            }
            Fault::NoHost { shortage: HostShortage::NotEvicted, .. } => {
                let may_move = stated.placement.reschedule == Some(ReschedulePolicy::Automatic);
                (!may_move).then(|| format!("let it move with {}", key("placement.reschedule")))
            }
            Fault::NoHost { pool, shortage: HostShortage::NotAllowed } => self.remedy_for_placement(service, *pool),
            Fault::Down { up: 0, causes } if causes.is_empty() => self.remedy_for_start(service, ranked),
            Fault::Down { up: 0, causes } => self.remedy_for_outage(&obstacle.chain, ranked, subject, causes),
            _ => None,
        }
    }

    /// Returns the remedy for a guest that may not move to the running hosts of `pool`.
    fn remedy_for_placement(&self, guest: Service, pool: Service) -> Option<String> {
        let stated = self.stated(guest);
        let base = &self.system.service(guest).base;
        let allowed = placements(self.scenario, stated);
        let mut clauses = Vec::new();
        if !stated.places.is_empty()
            && placements(self.scenario, self.stated(pool)).iter().any(|place| !allowed.contains(place))
        {
            clauses.push(format!("allow the other hosts in `services.{base}.in`"));
        }
        if stated.stored_on().is_none() && self.scenario.volume(self.service_name(guest)).area() != Locality::Anywhere {
            clauses.push(format!("state storage that the hosts share in `services.{base}.stored_on`"));
        }
        (!clauses.is_empty()).then(|| clauses.join(", and "))
    }

    /// Returns the remedy for a service that is switched off, if runbooks would start it, but none of them is triggered
    /// by a service of the `ranked` obstacles.
    fn remedy_for_start(&self, service: Service, ranked: &[Obstacle]) -> Option<String> {
        let base = &self.system.service(service).base;
        let runbooks = Vec::from_iter(starting_runbooks(self.scenario, base));
        let watched =
            Vec::from_iter(runbooks.iter().flat_map(|runbook| matching_services(self.scenario, &runbook.when.lost)));
        let mut lost = ranked.iter().flat_map(|obstacle| &obstacle.chain);
        let is_triggered = lost.any(|&service| watched.contains(&self.service_name(service)));
        if runbooks.is_empty() || is_triggered {
            return None;
        }
        Some(format!("list what has failed under `when.lost` of the runbook that starts {base}"))
    }

    /// Returns the names of all that the caller of a chain's last service depends on. The caller is the service before
    /// it in the chain, or else the `users`. Returns `None` if there is no caller, because the service itself is the
    /// subject.
    fn named_by_caller(&self, chain: &[Service], users: Option<&Users>) -> Option<Vec<String>> {
        if let [.., caller, _] = *chain {
            let caller = self.stated(caller);
            return Some(
                caller.members.iter().map(|name| name.0.clone()).chain(caller.needs.keys().cloned()).collect(),
            );
        }
        let users = users?;
        let of_features = self.scenario.features.values().flat_map(|feature| feature.needs.keys());
        let fallbacks = users.fallback.iter().chain([&users.enter]).map(|name| &name.0);
        Some(fallbacks.chain(users.split.keys()).chain(users.needs.keys()).chain(of_features).cloned().collect())
    }

    /// Whether a place is among the `causes` of an outage, or is a zone of a site that is.
    fn has_failed(&self, place: &str, causes: &[Component]) -> bool {
        let is_cause = |name: &str| {
            causes.iter().any(|&cause| matches!(cause, Component::Place(_)) && self.system.name_of(cause) == name)
        };
        is_cause(place) || site(self.scenario, place).is_some_and(is_cause)
    }

    /// Returns the services that `in_each` has made beside this one, in the places that the `causes` have spared.
    fn survivors(&self, service: Service, causes: &[Component]) -> Vec<&str> {
        let mut names = Vec::new();
        for (name, place) in per_place_services(self.scenario, &self.system.service(service).base) {
            if name != self.service_name(service) && !self.has_failed(place, causes) {
                names.push(name);
            }
        }
        names
    }

    /// Whether the `survivor` of a service shares a dependency with it that leads to a service without survivors. It is
    /// then of no use to callers.
    fn needs_lost_service(&self, service: Service, survivor: &str, ranked: &[Obstacle]) -> bool {
        let needs = &self.scenario.services[survivor].needs;
        let is_shared = |callee: Service| {
            let base = self.system.service(callee).base.as_str();
            needs.keys().any(|need| without_place(need) == base)
        };
        ranked.iter().any(|obstacle| {
            let Fault::Down { up: 0, causes } = &obstacle.fault else { return false };
            let Some(&lost) = obstacle.chain.last() else { return false };
            obstacle.relevance <= Relevance::Masked
                && obstacle.chain.windows(2).any(|call| call[0] == service && is_shared(call[1]))
                && self.survivors(lost, causes).is_empty()
        })
    }

    /// Returns the remedy for the last service of a chain, when none of its instances runs.
    fn remedy_for_outage(
        &self,
        chain: &[Service],
        ranked: &[Obstacle],
        subject: Node,
        causes: &[Component],
    ) -> Option<String> {
        let &service = chain.last()?;
        let stated = self.stated(service);
        let base = &self.system.service(service).base;
        let users = matches!(subject, Node::Users(_)).then(|| &self.scenario.users[self.name(subject)]);
        let entering_users = users.filter(|users| chain.len() == 1 && without_place(&users.enter) == base);
        let has_failed = |place: &str| self.has_failed(place, causes);
        // If the service also runs in a place that has survived, its callers only have to use it there.
        let others = self.survivors(service, causes);
        if let Some(other) = others.first() {
            let named = self.named_by_caller(chain, users)?;
            let any = format!("{base}@any");
            let is_used = named.iter().any(|name| *name == any || others.contains(&name.as_str()));
            if is_used || self.needs_lost_service(service, other, ranked) {
                return None;
            }
            return Some(match entering_users {
                Some(_) => format!("give the users `fallback: {other}`"),
                None => format!("let its callers need `{any}`"),
            });
        }

        // Otherwise it needs a restore from a surviving backup, or instances in a surviving site.
        let are_only_places_down = causes.iter().all(|cause| matches!(cause, Component::Place(_)));
        let mut backup_places = stated.backups.values().filter_map(|backup| backup.place.as_deref());
        let has_plan = stated.recovery_place().is_some() || self.scenario.judges_disasters();
        if are_only_places_down && !has_plan && backup_places.any(|place| !has_failed(place)) {
            return Some(format!(
                "judge `after: disaster` with `services.{base}.restore.to`, since an outage restores no backup \
                 without `restore.after`"
            ));
        }
        if !are_only_places_down {
            return None;
        }
        let is_named = |name: &str| stated.places.iter().any(|place| **place == *name);
        let survivor = self.scenario.places.keys().find(|site| !has_failed(site) && !is_named(site))?;
        let is_site_down = causes.iter().any(|&cause| self.scenario.places.contains_key(&self.system.name_of(cause)));
        if !is_site_down {
            return None;
        }
        Some(if stated.failover.is_some() {
            format!("add a replica in {survivor} to `services.{base}.copies`")
        } else if self.scenario.holds_data(self.service_name(service)) {
            format!("add {survivor} to `services.{base}.in`, with a `failover` that replicates")
        } else if entering_users.is_some_and(|users| users.fallback.is_empty()) {
            format!("add {survivor} to `services.{base}.in`, or give the users a `fallback` there")
        } else {
            format!("add {survivor} to `services.{base}.in` if it holds no data, or else give it a `failover` there")
        })
    }
}
