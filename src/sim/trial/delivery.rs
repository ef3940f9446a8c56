//! Delivers the events and orders of a trial to their stages.

use super::{Injection, Trial};
use crate::engine::on_grid;
use crate::failover::OperatorOrder;
use crate::health::RepairRequest;
use crate::moment::change::Change;
use crate::moment::order::{Event, NoEffect, Order};
use crate::people::{Handling, NewRepair};
use crate::storage::erased_array_servers;
use crate::system::{Command, Component, Placement};
use crate::traffic::Stages;
use hadr_core::event::{EventKind, NoEffectReason};

impl Trial<'_> {
    /// Delivers an event to the stage that scheduled it.
    #[inline(never)]
    pub(super) fn dispatch(&mut self, event: Event, script: &[(f64, Injection)]) {
        let clock = &mut self.clock;
        let system = self.system;
        self.events.note_event(event, system);
        match event {
            Event::FailOrRepair(mode) => self.health.transition(mode, clock, system),
            Event::Forced => self.health.next_forced(clock, system),
            Event::CommonCause(cause) => self.health.common_cause_due(cause, clock, system),
            Event::FailureFound(mode) => self.health.detect(mode, clock, system),
            Event::CutNoticed(link) => self.health.notice_cut(link, clock, system),
            Event::RolloutWave(release) => self.health.roll_out(release, clock, system),
            Event::HealthCheck(belief) => self.watch.checks.toggle_if_due(belief, clock, system, &self.health),
            Event::AdmissionTimer(service) => self.traffic.wake(service, system),
            // The outlook of a backlog continues a trial without its script.
            Event::Script(_) if script.is_empty() => {}
            Event::Script(index) => {
                let (_, injection) = script[index as usize];
                self.inject(injection);
            }
            Event::Repaired(instance) => _ = self.health.repair(Component::Instance(instance), clock, system),
            Event::RecoveryTimer(instance) => self.health.recover(instance, clock, system),
            Event::RepairTimer => {
                while let Some(repair) = self.people.take_finished_repair(clock.now, system) {
                    self.health.finish_repair(repair.request, repair.renews, clock, system);
                }
            }
            Event::HostTimer(_) => self.watch.hosts.wake(),
            // These timers only cause a pass, in which their stage compares its own due times with the clock.
            Event::MaintenanceTimer | Event::DemandStep | Event::Autoscale => {}
            Event::Noticed => {}
            Event::Restocked(spares) => self.people.repairs.restock(spares),
            Event::Started(instance) => self.health.finish_startup(instance, clock, system),
            Event::ToleranceExpired(placement) => self.serve.queue_service(system.placement(placement).service, system),
            Event::ServiceTimer(service) => self.serve.queue_service(service, system),
            Event::PrimaryDiscovered(service) => self.watch.checks.services_to_reroute.push(service),
            Event::EntryCheck(user_group) => self.watch.entries.invalidate(user_group),
            Event::Migration(user_group) => self.traffic.step_migration(user_group, clock, system, &stages!(self)),
            Event::DetectionTimer(group) => {
                // Bring the replicas' data up to date before any node votes.
                self.serve.queue_partition(group, system);
                self.watch.handle_detection_timer(group);
            }
            Event::FailoverTimer(group) => {
                self.serve.queue_partition(group, system);
                self.lead.wake(group);
            }
            Event::RunbookTimer(runbook) => self.people.wake(runbook),
        }
    }

    /// Carries out one action of the script.
    fn inject(&mut self, injection: Injection) {
        let clock = &mut self.clock;
        let system = self.system;
        match injection {
            Injection::Fail(component, refuses) => {
                clock.log_event(|| EventKind::Failed.of(system.subject(component)));
                self.health.set_failed(component, true, refuses, clock, system);
                let is_replica = self.serve.is_replica(component, system);
                self.health.await_recovery(component, refuses, is_replica, clock, system);
            }
            Injection::Demand(step) => {
                self.serve.step_demand(step, clock.now, system);
                self.traffic.step_demand(step, clock, system, &stages!(self));
            }
            Injection::HoldDown(instance) => self.health.hold_down(instance),
            Injection::FollowDemand => {}
            Injection::Repair(component) => {
                let is_repaired = self.health.repair(component, clock, system);
                if !is_repaired {
                    return;
                }
                let kind = if self.health.has_failed(component) { EventKind::StillDown } else { EventKind::Back };
                clock.log_event(|| kind.of(system.subject(component)));
            }
            Injection::QueueRepair(mode) => {
                let repair_request = RepairRequest { failure_mode: mode, is_random: false };
                if self.health.last_failure_recovers(system.failure_mode(mode).component) {
                    let repair =
                        NewRepair { request: repair_request, handling: Handling::BesideRecovery, drawn_duration: None };
                    self.people.repairs.enqueue(std::iter::once(repair), clock, system);
                } else {
                    self.health.unqueued_repairs.push(repair_request);
                }
            }
            Injection::Command(command) => {
                if let Command::FailOver(group, Some(target)) = command
                    && system.failover_group(group).shared_quorum.is_none()
                {
                    let service = system.failover_group(group).service;
                    clock.log_event(|| {
                        EventKind::FailoverOrdered { to: system.node_name(target) }.of(system.service_subject(service))
                    });
                }
                self.people.note_order(command);
                clock.orders.push(Order::Command(command));
            }
            Injection::Drain(place) => {
                self.health.begin_place_drain(place, clock, system);
                self.review_evacuations();
            }
            Injection::EndDrain(place) => {
                self.health.end_place_drain(place, clock, system);
                self.review_evacuations();
            }
            Injection::Destroy(component, timing) => clock.orders.push(Order::Destroy(component, timing)),
            Injection::Corrupt(service) => {
                let before = clock.timeline_mark();
                self.serve.corrupt(service, clock, system);
                // Every new corruption is logged, so an unchanged timeline means that the data was corrupt already.
                if clock.timeline_mark() == before {
                    clock.log_no_effect(NoEffect::Needless, || {
                        EventKind::NoEffect { reason: NoEffectReason::AlreadyCorrupt }
                            .of(system.service_subject(service))
                    });
                }
            }
        }
    }

    /// Delivers each pending order to the stage whose state it changes.
    #[cold]
    pub(super) fn apply_orders(&mut self) {
        // A scripted command must see the failures of the same instant.
        self.serve.update(&mut self.clock, self.system, &self.health);
        if self.clock.timeline.is_some() {
            self.report_needless_starts();
        }
        let has_maintenance = self.clock.orders.iter().any(|order| matches!(order, Order::Maintenance(..)));
        let mut orders = std::mem::replace(&mut self.clock.orders, std::mem::take(&mut self.spare_orders));
        for &order in &orders {
            let timeline_mark = self.clock.timeline_mark();
            self.events.note_order(order, self.system);
            if has_maintenance && matches!(order, Order::Drain(_)) {
                // The switchover is put off until the next pass. Its target can then be chosen among the members that
                // stay, since all that leave for maintenance now will have left.
                self.clock.orders.push(order);
            } else {
                self.apply_order(order);
            }
            if let Some(group) = order.partition() {
                self.clock.attribute_events(timeline_mark, group, self.system);
            }
        }
        orders.clear();
        self.spare_orders = orders;
    }

    #[inline]
    fn apply_order(&mut self, order: Order) {
        let clock = &mut self.clock;
        let system = self.system;
        let health = &mut self.health;
        match order {
            Order::Destroy(component, timing) => {
                self.serve.destroy(component, timing, clock, system, health);
                let erased = erased_array_servers(component, system, health);
                health.note_destruction(component, erased, clock, system);
                self.watch.hosts.wake();
            }
            Order::Corrupt(mode, found) => {
                let component = system.failure_mode(mode).component;
                let spec = system.corruption(component).expect("only corruptions order this");
                for &service in &spec.services {
                    self.serve.corrupt_until(service, found, clock, system);
                }
            }
            Order::Relaunch(instance, placement) if health.placement_of(instance, system) == placement => {}
            Order::Relaunch(instance, placement) => health.relaunch(instance, placement, clock, system),
            Order::Stop(instance) => {
                self.crash_loops.note_stop(instance);
                health.stop(instance, clock, system);
            }
            Order::Provision(instance, state) => health.provision(instance, state, clock, system),
            Order::SwitchOff(instance) => health.switch_off(instance, clock, system),
            Order::MakeIdle(instance) => health.make_idle(instance, clock, system),
            Order::RunOn(guest, host) => health.run_on(guest, host, clock, system),
            Order::RunBoot(instance) => health.run_boot(instance, clock, system),
            Order::StallBoot(instance, needs) => health.stall_boot(instance, needs, clock, system),
            Order::ShutDown(guest) => health.shut_down(guest, clock, system),
            Order::Maintenance(instance, state) => health.set_maintenance_state(instance, state, clock, system),
            Order::CancelDrain(instance) => health.cancel_drain(instance, clock, system),
            Order::Change(group, change) => self.serve.apply(group, change, clock, system, health),
            Order::Restart(group) => {
                self.lead.order(group, OperatorOrder::Restart, clock, system, health, (&mut self.serve, &self.watch));
            }
            Order::Drain(group) => {
                self.lead.order(group, OperatorOrder::Drain, clock, system, health, (&mut self.serve, &self.watch));
            }
            Order::Command(command) => self.apply_command(command),
        }
    }

    fn apply_command(&mut self, command: Command) {
        let clock = &mut self.clock;
        let system = self.system;
        let health = &mut self.health;
        match command {
            Command::Start(instance) => {
                let was_idle_standby = self.serve.note_start(instance, clock, system, health);
                if was_idle_standby {
                    // The instances of an idle standby only count as running. They have to go down in order to start.
                    for idle in system.service(system.service_of(instance)).instances {
                        health.switch_off(idle, clock, system);
                    }
                }
                health.launch(instance, clock, system);
            }
            Command::Maintain(maintenance) => {
                self.serve.note_round(maintenance, clock.now);
                self.people.maintenance.command(maintenance, clock, system);
            }
            Command::Fail(mode) if health.is_mode_failed(mode) => {
                let release = system.failure_mode(mode).component;
                clock.log_no_effect(NoEffect::Needless, || {
                    EventKind::NoEffect { reason: NoEffectReason::NotRolledBack }.of(system.subject(release))
                });
            }
            Command::Fail(mode) => health.fail(mode, clock, system),
            Command::TakeOut(instance) => health.take_out(instance, clock, system),
            Command::Redirect(user_group) => {
                self.watch.entries.redirect(user_group, clock, system, health, &self.serve);
                let left = self.watch.entries.left_entries(user_group, system, &self.serve);
                self.serve.leave_entries(user_group, &left, system);
            }
            Command::RemoveWitness(group) => self.serve.apply(group, Change::RemoveWitness, clock, system, health),
            Command::Reconcile(group) => self.serve.apply(group, Change::Reconcile, clock, system, health),
            Command::Restore(service) => self.serve.restore(service, clock, system),
            Command::Repoint(from, to) => self.serve.order_repoint(from, to, clock, system),
            Command::FailOver(..) | Command::FailBack(_) => {
                self.lead.command(command, clock, system, health, &mut self.serve, &self.watch);
            }
        }
    }

    /// Logs each dependency whose `tolerate` time has run out in this instant, while the dependency still fails.
    #[cold]
    pub(super) fn log_ended_tolerances(&mut self) {
        let system = self.system;
        for &event in &self.due {
            let Event::ToleranceExpired(placement) = event else { continue };
            for (index, need) in system.placement(placement).dependencies.iter().enumerate() {
                if self.has_tolerance_just_ended(placement, index)
                    && let Some(needed) = self.serve.options(need).next()
                {
                    let needs = system.shown_name(needed).to_owned();
                    let kind =
                        EventKind::ToleranceEnded { needs, duration: need.tolerate, is_degraded: need.is_optional };
                    self.clock.log_once(kind.of(system.service_subject(system.owner_of_need(placement, index))));
                }
            }
        }
    }

    /// Returns whether running instances have now been without the dependency with this index for as long as they
    /// tolerate.
    fn has_tolerance_just_ended(&self, placement: Placement, index: usize) -> bool {
        let now = self.clock.now;
        let tolerate = self.system.placement(placement).dependencies[index].tolerate;
        // `serve` keeps the time for a dependency that is down, and `traffic` for one that fails in another way.
        let is_due = match self.serve.unavailable_since(placement, index) {
            Some(since) => on_grid(since + tolerate) == now,
            None => self.traffic.ends_tolerance(placement, index, now, self.system),
        };
        is_due && tolerate > 0.0 && self.health.up_at(placement) > 0
    }

    /// Reports the pending orders to start instances, if all of those are running already.
    fn report_needless_starts(&mut self) {
        let instances = self.clock.orders.iter().filter_map(|order| match *order {
            Order::Command(Command::Start(instance)) => Some(instance),
            _ => None,
        });
        let is_running = |instance| {
            let is_idle = self.serve.is_idle_standby(self.system.service_of(instance), self.system);
            !is_idle && (self.health.up(instance) || self.health.is_starting(instance))
        };
        if instances.clone().all(is_running)
            && let Some(first) = instances.min()
        {
            let subject = self.system.instance_subject(first);
            self.clock.log_no_effect(NoEffect::Needless, || {
                EventKind::NoEffect { reason: NoEffectReason::AlreadyRunning }.of(subject)
            });
        }
    }
}
