//! Puts a trial into its initial state.
//!
//! A study runs many scripted trials of one system, and most begin alike. So the initial state is saved once, as a
//! [`QuietStart`], and later trials copy it.

use super::Trial;
use super::backlogs::InheritedState;
use super::crash_loop::CrashLoops;
use super::first_repair::FirstRepair;
use super::limits::EventCount;
use super::long_loop::LongLoops;
use super::setup::TrialSetup;
use crate::journal::Journal;
use crate::lead::Lead;
use crate::moment::order::{Event, Provisioning};
use crate::people::People;
use crate::serve::Serve;
use crate::system::shortcuts::Shortcut;
use crate::traffic::{Stages, Traffic, Window};
use crate::watch::Watch;
use std::sync::Arc;

/// The state of the stages after a start at the time 0 that has issued no order, set no timer and made no attempt.
/// Nothing in that state depends on the random source or the script. Copying it skips the clusters and the data that
/// are unchanged.
pub(super) struct QuietStart {
    serve: Serve,
    watch: Watch,
    lead: Lead,
    traffic: Traffic,
    people: People,
}

impl Trial<'_> {
    /// Puts all stages into their initial state, and schedules the script. Returns whether that state is stable.
    pub(super) fn reset(&mut self, options: &TrialSetup) -> bool {
        let window = match self.clock.deviation.demand_at {
            Some(time) => Window::Between(time, time),
            None => options.demand_window(self.clock.follows_demand_until, self.system),
        };
        let past = self.past(window, options);
        self.reset_to(options, window, past.as_ref())
    }

    /// Clears the calendar, the timeline and the counters, and sets the clock to `now`.
    fn reset_clock(&mut self, options: &TrialSetup, now: f64) {
        let clock = &mut self.clock;
        clock.calendar.clear();
        clock.orders.clear();
        clock.events.clear();
        clock.journal = Journal::default();
        clock.calls.clear();
        clock.call_count = 0;
        clock.failbacks.clear();
        clock.admissions.clear();
        clock.checks_until = f64::NEG_INFINITY;
        clock.attempts.reset(options.random_source, !options.has_random_failures, clock.deviation.failed);
        clock.ramps.reset();
        self.events = EventCount::default();
        self.crash_loops = CrashLoops::default();
        self.long_loops = LongLoops::default();
        self.first_repair = FirstRepair::Awaited;
        clock.now = now;
        clock.random_source = options.random_source;
        clock.has_random_failures = options.has_random_failures;
        clock.script_start = options.script.first().map_or(0.0, |&(time, _)| time);
        clock.timeline = options.has_timeline.then(Vec::new);
    }

    /// Resets the trial like [`Self::reset`], with a given demand window, and with the queues and pool sizes of `past`,
    /// if any.
    pub(super) fn reset_to(&mut self, options: &TrialSetup, window: Window, past: Option<&InheritedState>) -> bool {
        self.reset_clock(options, past.map_or(options.start, |past| past.first_instant(options.start)));
        let may_be_quiet = self.may_start_quietly(options);
        // The start is saved only in the second run, which spares the copy if this value runs only one trial.
        let should_save = may_be_quiet && self.has_started && self.quiet_start.is_none();
        let system = self.system;
        self.health.start(&mut self.clock, system, options.has_random_failures);
        if may_be_quiet
            && let Some(saved) = self.quiet_start.clone()
            && system.shortcuts.may_take(Shortcut::QuietStart)
        {
            self.copy_start(&saved, window);
            self.schedule_script(options);
            return true;
        }

        let clock = &mut self.clock;
        self.serve.reset(system, &self.health, clock);
        self.watch.start(system, &self.health, &self.serve);
        self.lead.reset();
        self.autoscaling.start(system);
        if let Some(past) = past
            && !past.scaling.is_empty()
        {
            // Inheriting changes which instances are provisioned, so the health checks must start again after it.
            self.autoscaling.inherit(&past.scaling, clock, system, &mut self.health);
            self.watch.start(system, &self.health, &self.serve);
        }
        self.traffic.set_window(window);
        self.route_and_scale(past);
        self.has_started = true;
        self.people.start(options.has_random_failures, &mut self.clock, system);
        self.schedule_script(options);
        if should_save && self.clock.orders.is_empty() {
            let has_settled_in_one_pass = self.run_passes(1);
            if has_settled_in_one_pass {
                self.save_start_if_quiet();
                return true;
            }
        }
        self.stabilize()
    }

    fn schedule_script(&mut self, options: &TrialSetup) {
        for (index, &(time, _)) in options.script.iter().enumerate() {
            let wait = options.wait_before(index);
            self.clock.set_timer_since(wait.start, Event::Script(index as u32), &[(time, wait.label)]);
        }
    }

    /// Returns whether a [`QuietStart`] can stand for this start. Profiles and bandwidths make a start depend on the
    /// script.
    fn may_start_quietly(&self, options: &TrialSetup) -> bool {
        let system = self.system;
        let is_constant = system.graph.profiled.is_empty() && !system.has_bandwidths;
        is_constant && self.clock.now == 0.0 && !options.has_random_failures && !options.has_timeline
    }

    /// Saves the initial state for later trials, unless that state depends on this trial. The state must have settled
    /// in one pass without orders.
    fn save_start_if_quiet(&mut self) {
        let has_timers = self.clock.calendar.events().iter().any(|timed| !matches!(timed.event, Event::Script(_)));
        if has_timers || self.clock.attempts.count() > 0 || !self.clock.calls.is_empty() || !self.is_start_repeatable()
        {
            return;
        }
        self.quiet_start = Some(Arc::new(QuietStart {
            serve: self.serve.clone(),
            watch: self.watch.clone(),
            lead: self.lead.clone(),
            traffic: self.traffic.clone(),
            people: self.people.clone(),
        }));
    }

    /// Copies all stages after `health` from a saved start, instead of starting them and running their first pass.
    fn copy_start(&mut self, saved: &QuietStart, window: Window) {
        let marks_notices = self.people.marks_notices;
        self.serve.clone_from(&saved.serve);
        self.watch.clone_from(&saved.watch);
        self.lead.clone_from(&saved.lead);
        self.traffic.clone_from(&saved.traffic);
        self.people.clone_from(&saved.people);
        self.people.marks_notices = marks_notices;
        self.traffic.resize_window(window, self.clock.now, &self.system.graph);
        if !self.system.ends_pass_after_traffic {
            self.update_standby_aging();
        }
    }

    /// Returns whether a start is repeatable: it changes no other stage, depends on no random number, and schedules no
    /// event.
    fn is_start_repeatable(&self) -> bool {
        let graph = &self.system.graph;
        graph.autoscalers.is_empty()
            && graph.backlogs.is_empty()
            && !self.health.has_network_split()
            && !self.traffic.is_anyone_signing_in()
    }

    /// Routes all users, and grows autoscaled pools to the size that their demand calls for, one tier after the other.
    fn route_and_scale(&mut self, past: Option<&InheritedState>) {
        let clock = &mut self.clock;
        let system = self.system;
        loop {
            self.traffic.start(clock, system, &stages!(self));
            if let Some(past) = past {
                self.traffic.inherit_backlogs(&past.queues, clock, system, &stages!(self));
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
