//! Puts a trial into its initial state.

use super::Trial;
use super::backlogs::Past;
use super::crash_loop::CrashLoops;
use super::setup::TrialSetup;
use super::usual::NormalOperation;
use crate::journal::Journal;
use crate::limits::EventCount;
use crate::order::{Event, Provisioning};
use crate::traffic::{Stages, Traffic, Window};
use std::sync::Arc;

/// The routed traffic at the start of a trial.
pub(super) struct Settled {
    /// The opening of the demand window, and the start time; none if demand is constant.
    demand: Option<(Window, f64)>,
    traffic: Traffic,
}

impl Trial<'_> {
    /// Puts all stages into their initial state, and schedules the script. Returns whether that state is stable.
    pub(super) fn reset(&mut self, options: &TrialSetup) -> bool {
        // The stages read it from the system.
        NormalOperation::of(self.system);
        let window = match self.at.deviation.demand_at {
            Some(time) => Window::Between(time, time),
            None => options.demand_window(self.at.follows_demand_until, self.system),
        };
        let past = self.past(window, options);
        self.reset_to(options, window, past.as_ref())
    }

    /// Clears the calendar, the timeline and the counters, and sets the clock to `now`.
    fn reset_clock(&mut self, options: &TrialSetup, now: f64) {
        let at = &mut self.at;
        at.calendar.clear();
        at.orders.clear();
        at.events.clear();
        at.journal = Journal::default();
        at.calls.clear();
        at.admissions.clear();
        at.checks_until = f64::NEG_INFINITY;
        at.attempts.reset(options.chance, !options.failures, at.deviation.failed);
        at.ramps.reset();
        self.events = EventCount::default();
        self.crash_loops = CrashLoops::default();
        at.now = now;
        at.chance = options.chance;
        at.has_random_failures = options.failures;
        at.script_start = options.script.first().map_or(0.0, |&(time, _)| time);
        at.story = options.story.then(Vec::new);
    }

    /// `reset` with a given demand window, and with the queues and pool sizes of `past`, if any.
    pub(super) fn reset_to(&mut self, options: &TrialSetup, window: Window, past: Option<&Past>) -> bool {
        self.reset_clock(options, past.map_or(options.start, |past| past.first_instant(options.start)));
        let at = &mut self.at;
        let system = self.system;
        self.health.start(at, system, options.failures);
        self.serve.reset(system, &self.health, at);
        self.watch.start(system, &self.health, &self.serve);
        self.lead.reset();
        self.autoscaling.start(system);
        if let Some(past) = past.filter(|past| !past.scaling.is_empty()) {
            // Inheriting changes which instances are provisioned, so the health checks must start again after it.
            self.autoscaling.inherit(&past.scaling, at, system, &mut self.health);
            self.watch.start(system, &self.health, &self.serve);
        }
        self.start_traffic(window, past);
        let at = &mut self.at;
        self.people.start(options.failures, at, system);
        for (index, &(time, _)) in options.script.iter().enumerate() {
            let (start, label) = options.wait_before(index);
            at.set_timer_since(start, Event::Script(index as u32), &[(time, label)]);
        }
        self.stabilize()
    }

    /// Routes all users. That takes longer than most failures do, so a value that runs many trials keeps the result.
    ///
    /// Its first trial only routes. The second routes and, if the start is repeatable, saves the traffic in `settled`.
    /// Later trials copy that, if they start with the same demand.
    fn start_traffic(&mut self, window: Window, past: Option<&Past>) {
        let now = self.at.now;
        let system = self.system;
        // Until a window opens, its end makes no difference. Trials that differ only in that end share a start.
        let opening = match window {
            Window::Between(start, _) if now <= start => Window::Between(start, start),
            _ => window,
        };
        let demand = if system.graph.profiled.is_empty() { None } else { Some((opening, now)) };
        if let Some(settled) = self.settled.as_deref().filter(|settled| settled.demand == demand) {
            self.traffic.clone_from(&settled.traffic);
            return self.traffic.resize_window(window, now, &system.graph);
        }
        self.traffic.set_window(window);
        self.route_and_scale(past);

        // A value that runs only one trial is spared the copy.
        if self.has_started && self.is_start_repeatable() {
            self.settled = Some(Arc::new(Settled { demand, traffic: self.traffic.clone() }));
        }
        self.has_started = true;
    }

    /// A start is not repeatable if it changes other stages, depends on random numbers, or schedules events.
    fn is_start_repeatable(&self) -> bool {
        let graph = &self.system.graph;
        graph.autoscalers.is_empty()
            && graph.backlogs.is_empty()
            && !self.health.has_network_split()
            && !self.traffic.flows()
    }

    /// Routes all users, and grows autoscaled pools to the size that their demand calls for, one tier after the other.
    fn route_and_scale(&mut self, past: Option<&Past>) {
        let at = &mut self.at;
        let system = self.system;
        loop {
            self.traffic.start(at, system, &stages!(self));
            if let Some(past) = past {
                self.traffic.inherit_backlogs(&past.queues, at, system, &stages!(self));
            }
            let shortfall = self.autoscaling.shortfall(system, &stages!(self), &self.traffic);
            if shortfall.is_empty() {
                return;
            }
            for slot in shortfall {
                self.health.preset(slot, Provisioning::Provisioned, system);
            }
            self.watch.start(system, &self.health, &self.serve);
        }
    }
}
