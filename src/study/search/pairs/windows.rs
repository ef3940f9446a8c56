//! Divides the trial of a first failure into windows, within each of which the system stays in one state.
//!
//! The phases are detection until the first reaction, failover until the last one before the repair, failed over until
//! the repair, catch-up until replicas and backups are current, and failback until nothing changes.

use super::candidate::{Candidate, Candidates};
use super::turns::Turns;
use crate::execution::context::Context;
use crate::failures::calendar::Calendar;
use crate::failures::case::{Case, Script};
use crate::failures::modes::Effect;
use crate::failures::schedules;
use crate::goal::Goal;
use crate::structure::symmetry::Shape;
use hadr_core::debug_check;
use hadr_core::ordering::SharedSort;
use hadr_core::seconds::{HOUR, WEEK};
use hadr_core::sorted::{SortedMap, SortedSet};
use hadr_results::failure::stress::Phase;
use hadr_sim::system::repeats::Standing;
use hadr_sim::system::{Command, Component, FailoverGroup, Instance};
use hadr_sim::{Deviation, Injection, Observer, SchedulePhase, Trial, TrialSetup};
use std::collections::BTreeSet;
use std::ops::Range;

/// A failure with more windows in one phase, as in a crash loop, is not searched completely.
const PER_PHASE: usize = 48;
/// The windows that are tried in such a crash loop. Each of their trials steps through it, and none can complete the search.
const IN_CRASH_LOOP: usize = 3;
/// In seconds. A longer window is also tried at its end, where the replication backlog is largest.
const LONG: f64 = 600.0;
/// In seconds: about how far from either end of a window its trials are.
const MAX_MARGIN: f64 = 60.0;

pub(super) struct Window {
    pub phase: Phase,
    /// In seconds after the last failure, like `delays`.
    pub span: Range<f64>,
    /// The spans of the later windows for which it stands, if their time of the week can matter.
    pub repeats: Vec<Range<f64>>,
    /// When to try the next failure.
    pub delays: Vec<f64>,
    /// The length in seconds, including the later windows for which this one stands.
    pub length: f64,
    pub candidates: Vec<Candidate>,
}

impl Window {
    fn new(phase: Phase, span: Range<f64>, delays: Vec<f64>, candidates: Vec<Candidate>) -> Self {
        Self { phase, length: span.end - span.start, span, repeats: Vec::new(), delays, candidates }
    }

    /// Whether it is long, and a delay is in its second half.
    pub fn is_late(&self, delay: f64) -> bool {
        self.span.end - self.span.start > LONG && delay > self.span.start.midpoint(self.span.end)
    }

    /// Adds delays just after its start, just before its end, and just before each of the `times` within it. Each is
    /// tried as a round number and as a whole second.
    fn add_ends(&mut self, times: &[f64]) {
        let Range { start, end } = self.span;
        let margin = ((end - start) / 2.0).min(1.0);
        self.add_delay(roundest(start, start + margin));
        self.add_delay(start.ceil());

        let within = times.iter().copied().filter(|&time| start < time && time <= end);
        for time in within.chain([end]) {
            let margin = ((time - start) / 2.0).min(1.0);
            self.add_delay(roundest(time - margin, time - margin / 4.0));
            self.add_delay(time.ceil() - 1.0);
        }
    }

    /// Ignores a delay that is known already, or outside the window.
    fn add_delay(&mut self, delay: f64) {
        if delay > 0.0 && self.span.contains(&delay) && !self.delays.contains(&delay) {
            self.delays.push(delay);
        }
    }

    /// The instant of the last failure.
    fn simultaneous(candidates: Vec<Candidate>) -> Self {
        Self::new(Phase::Simultaneous, 0.0..0.0, vec![0.0], candidates)
    }
}

#[derive(Default)]
pub(super) struct Windows {
    /// The first is the instant of the last failure.
    pub all: Vec<Window>,
    pub is_complete: bool,
    /// By schedule without `at` that the failure interrupts: the last delay before it completes a backup again, if it
    /// misses as many as it can.
    pub before_late_backups: Vec<f64>,
}

impl Windows {
    /// The windows after the last failure of a sequence, until the system has settled.
    pub fn after(case: &Case, candidates: &Candidates, context: &Context, trial: &mut Trial) -> Self {
        // A stated horizon limits how long a failure is followed, and not when the next one can occur.
        let end = case.end_without_horizon(&case.script, context.system);
        let options = TrialSetup { has_timeline: true, ..TrialSetup::mean_times(&case.script, context.stop) };
        // Any other case is moved through the week. This one is not, so its windows differ by their time.
        let calendar = case.window(context.system).map(|_| Calendar::new(context.system, context.goals, true));
        let calendar = calendar.as_ref().filter(|calendar| !calendar.is_constant());
        let mut trace = |needed| {
            let mut tracer = Tracer::new(case, candidates, calendar, needed, context);
            trial.clock.ramps.is_enabled = false;
            case.prepare(trial);
            let result = trial.run_from_start(&options, end, &mut tracer);
            trial.clock.deviation = Deviation::default();
            context.check_result(result, trial, &case.disruption.name);
            tracer.finish(end, trial);
            tracer
        };
        // The first trace lists no candidates for windows that it expects to repeat. If one does not, trace again.
        let tracer = trace(SortedSet::new());
        let mut windows = if tracer.needed.is_empty() { tracer.windows } else { trace(tracer.needed).windows };
        for time in calendar.into_iter().flat_map(Calendar::start_times) {
            windows.add_time_of_week(time - case.last_failure());
        }
        if case.phase != SchedulePhase::Any && case.damages_data(context.system) {
            for every in schedules::untimed_intervals(context.system) {
                windows.add_whole_intervals(every);
            }
        }
        windows
    }

    pub fn spans(&self) -> impl Iterator<Item = &Range<f64>> {
        self.all.iter().flat_map(|window| std::iter::once(&window.span).chain(&window.repeats))
    }

    /// If a crash loop has too many windows to search, only the first few that have any candidates keep them.
    pub fn shorten_crash_loop(&mut self) {
        if !self.is_complete {
            let tried = self.all.iter_mut().filter(|window| !window.candidates.is_empty());
            for window in tried.skip(IN_CRASH_LOOP) {
                window.candidates.clear();
            }
        }
    }

    /// Also tries the first delay of each window that differs from this one by whole weeks.
    fn add_time_of_week(&mut self, delay: f64) {
        for window in &mut self.all {
            let weeks = ((window.span.start - delay) / WEEK).ceil();
            window.add_delay(delay + weeks * WEEK);
        }
    }

    /// Also tries the last delay of each window that is a multiple of a backup's interval. Only then can the backup be at
    /// its oldest for both failures.
    fn add_whole_intervals(&mut self, every: f64) {
        for window in &mut self.all {
            let intervals = (window.span.end / every).ceil() - 1.0;
            window.add_delay(intervals * every);
        }
    }

    /// The phase in which a failure with this delay falls; none once the system has settled.
    pub fn phase_at(&self, delay: f64) -> Option<Phase> {
        if delay == 0.0 {
            return Some(Phase::Simultaneous);
        }
        self.all
            .iter()
            .find(|window| window.span.contains(&delay) || window.delays.contains(&delay))
            .map(|window| window.phase)
    }

    /// Also tries the first and the last second of each window, and that before each of these times. An objective needs
    /// the exact extremes: a failure just before users recover joins two interruptions into one.
    pub fn add_ends(&mut self, times: impl Iterator<Item = f64>) {
        let times: Vec<f64> = times.collect();
        for window in &mut self.all {
            if !window.span.is_empty() {
                window.add_ends(&times);
            }
        }
        for position in 0..self.all.len() {
            if self.needs_exact_end(&self.all[position]) {
                let window = &mut self.all[position];
                window.delays.push(window.span.end);
            }
        }
    }

    /// What ends a window is processed together with a failure at that very time. The next window tries that only for
    /// its own candidates, which lack a server on which maintenance has just begun, or have it in a new role.
    fn needs_exact_end(&self, window: &Window) -> bool {
        let end = window.span.end;
        if window.span.is_empty() || end != end.round() || window.delays.contains(&end) {
            return false;
        }
        let next = self.all.iter().find(|next| next.span.contains(&end));
        let is_tried_next = |candidate: &Candidate| {
            next.is_some_and(|next| next.candidates.iter().any(|other| other.key() == candidate.key()))
        };
        !window.candidates.iter().all(is_tried_next)
    }
}

#[derive(Clone, Copy, PartialEq)]
struct State {
    is_down: bool,
    is_catching_up: bool,
}

/// Equal for the windows that a round of maintenance repeats on equivalent instances.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Subject {
    /// The instances that changed last.
    instances: Vec<Turn>,
    /// How many windows have passed since then.
    windows: u32,
}

/// An instance that a round has just changed.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Turn {
    Own(Vec<Shape>),
    /// It is like its counterparts in the equal sites of the same part of the round.
    Repeated {
        first: Component,
        part: usize,
        is_up: bool,
        is_drained: bool,
    },
}

/// Equal for the windows of a maintenance that need only one search.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct WindowKey {
    subject: Subject,
    rounded_length: u32,
    /// See `Calendar::neighborhood`. None if the time of the week does not tell windows apart.
    neighborhood: Option<[i64; 2]>,
}

/// Whether a window that begins is like an earlier one. That decides whether its candidates are listed.
#[derive(Clone, Copy, PartialEq)]
enum Novelty {
    /// It follows a failure. Only a round of maintenance repeats windows.
    Unique,
    /// No earlier window of the maintenance has its subject.
    FirstTurn,
    /// An earlier window has its subject, but the first trace has shown that it repeats none.
    DistinctTurn,
    /// An earlier window has its subject, and is expected to stand for it.
    RepeatedTurn,
}

/// The window that a trial is in, whose end is not yet known.
struct Open {
    start: f64,
    state: State,
    /// Whether the window before it had a component down.
    follows_outage: bool,
    /// Whether a round of maintenance is over, and only a failback still waits for its window.
    is_after_round: bool,
    subject: Subject,
    novelty: Novelty,
    /// Counts the windows that were opened.
    number: usize,
    /// None if it is expected to repeat an earlier window. Listing them takes time in proportion to the system.
    candidates: Option<Vec<Candidate>>,
}

/// Observes the trial of a first failure, and begins a new window whenever the state changes.
///
/// Candidates can be listed only when a window begins, but its length shows only at its end whether it repeats another.
/// So a maintenance can take two traces:
///
/// 1. The first lists no candidates for a `RepeatedTurn`. Each that then repeats no window is noted in `needed`.
/// 2. If there are any, the second starts with that set, and lists their candidates too.
struct Tracer<'a> {
    candidates: &'a Candidates<'a>,
    start: f64,
    script: &'a Script,
    is_maintenance: bool,
    /// Only if the case cannot be moved to another time.
    calendar: Option<&'a Calendar>,
    /// What can fail before a round of maintenance. If it does so in the same instant, its turn comes after its repair.
    before_round: Vec<Candidate>,
    changed: BTreeSet<Instance>,
    /// What the case fails, and the instances that its round has changed last. Their sites are unlike any other.
    failed: Vec<Component>,
    in_turn: Vec<Instance>,
    /// Whether the turn of one site stands for those of equal sites.
    folds_turns: bool,
    turns: Turns<'a>,
    subject: Subject,
    /// The number of lines in the trial's timeline so far. A new line shows that something has happened.
    lines: usize,
    open: Option<Open>,
    /// The position of each window of a maintenance in `windows`.
    known: SortedMap<WindowKey, usize>,
    /// The subjects of the windows of a maintenance that were opened.
    seen: SortedSet<Subject>,
    opened: usize,
    /// The numbers of the windows that have a known subject, but repeat no other. They need a second trace.
    needed: SortedSet<usize>,
    windows: Windows,
}

impl<'a> Tracer<'a> {
    fn new(
        case: &'a Case,
        candidates: &'a Candidates<'a>,
        calendar: Option<&'a Calendar>,
        needed: SortedSet<usize>,
        context: &Context,
    ) -> Self {
        Self {
            candidates,
            start: case.last_failure(),
            script: &case.script,
            is_maintenance: case.disruption.sequence.last().is_some_and(|step| step.is_maintenance),
            calendar,
            before_round: Vec::new(),
            changed: BTreeSet::new(),
            failed: case.failures(context.system).map(|(_, component)| component).collect(),
            in_turn: Vec::new(),
            turns: candidates.repeats.map(|repeats| Turns::new(case, repeats, context.system)).unwrap_or_default(),
            // A verdict needs each site at its own time of the week.
            folds_turns: calendar.is_none() || !context.goals.iter().any(Goal::covers_pairs),
            subject: Subject::default(),
            lines: 0,
            open: None,
            known: SortedMap::new(),
            seen: SortedSet::new(),
            opened: 0,
            needed,
            windows: Windows { is_complete: true, ..Windows::default() },
        }
    }

    /// Ends the trace of a trial that has run until `end`. Its last state is normal operation, unless a repair is still
    /// due.
    fn finish(&mut self, end: f64, trial: &Trial) {
        if self.windows.is_complete && self.open.as_ref().is_some_and(|open| open.state.is_down) {
            self.close(end, false);
        }
        self.add_late_backups(trial);
    }

    /// Ends the open window. `is_down` is the state after it.
    fn close(&mut self, end: f64, is_down: bool) {
        let Some(open) = self.open.take() else { return };
        if open.is_after_round {
            return;
        }
        let phase = self.phase(&open, is_down);
        let length = end - open.start;
        let from = open.start - self.start;
        let to = end - self.start;
        // A window of a maintenance that is like an earlier one only adds its length to that one.
        if self.is_maintenance {
            let neighborhood = self.neighborhood(&open);
            let key = WindowKey { subject: open.subject, rounded_length: to_four_digits(length), neighborhood };
            if let Some(&position) = self.known.get(&key) {
                self.add_repeat(position, from..to, length);
                return;
            }
            self.known.insert(key, self.windows.all.len());
        }

        if self.is_full(phase) {
            self.windows.is_complete = false;
        }
        // A window without candidates was expected to repeat an earlier one, and has not. It needs the second trace.
        if open.candidates.is_none() {
            self.needed.insert(open.number);
        }
        let delays = initial_delays(from, to, length);
        self.windows.all.push(Window::new(phase, from..to, delays, open.candidates.unwrap_or_default()));
    }

    /// See `WindowKey::neighborhood`. The first turn stands for no other time, because each of its candidates is down
    /// in some later turn.
    fn neighborhood(&self, window: &Open) -> Option<[i64; 2]> {
        let calendar = self.calendar?;
        (window.novelty != Novelty::FirstTurn).then(|| calendar.neighborhood(window.start))
    }

    /// Lets the window at this position stand for a later one too.
    fn add_repeat(&mut self, position: usize, span: Range<f64>, length: f64) {
        let same = &mut self.windows.all[position];
        same.length += length;
        if self.calendar.is_some() {
            same.repeats.push(span);
        }
    }

    /// Whether a phase has as many windows as a complete search can have.
    fn is_full(&self, phase: Phase) -> bool {
        let limit = if self.is_maintenance { PER_PHASE * PER_PHASE } else { PER_PHASE };
        self.windows.all.iter().filter(|window| window.phase == phase).count() >= limit
    }

    /// A missed backup leaves the data exposed until the next one, which is no event of the trial. Only a failure that
    /// needs a restore can tell that from normal operation.
    fn add_late_backups(&mut self, trial: &Trial) {
        let Some(Open { start, candidates: Some(mut candidates), .. }) = self.open.take() else { return };
        candidates.retain(|candidate| candidate.failure.effect == Effect::Destruction);

        let mut times = Vec::new();
        let mut end = start;
        for gap in trial.serve.backup_gaps(trial.system).into_iter().filter(|gap| gap.starts.end.is_finite()) {
            let Range { start: first, end: last } = gap.starts;
            // With mean times, the last backup began half an interval before one would have to.
            times.push(last + gap.every / 2.0 + gap.lasts);
            // With random times, the worst is a schedule that has just missed one more backup.
            let latest = first + ((last - first) / gap.every).ceil() * gap.every + gap.lasts;
            times.push(latest);
            if gap.at.is_none() && !candidates.is_empty() {
                self.windows.before_late_backups.push((latest - self.start).round() - 1.0);
            }
            end = end.max(last + gap.every + gap.lasts);
        }

        let span = start - self.start..end - self.start;
        let before = |time: f64| roundest(time - self.start - 2.0 * MAX_MARGIN, time - self.start - 1.0);
        let mut delays: Vec<f64> = times.into_iter().map(before).filter(|delay| *delay > span.start).collect();
        delays.shared_sort_by(f64::total_cmp);
        delays.dedup();
        if !candidates.is_empty() && !delays.is_empty() {
            self.windows.all.push(Window::new(Phase::CatchUp, span, delays, candidates));
        }
    }

    /// `is_down_after` is the state that follows the window.
    fn phase(&self, window: &Open, is_down_after: bool) -> Phase {
        let State { is_down, is_catching_up } = window.state;
        if self.is_maintenance {
            Phase::Maintenance
        } else if is_down && !is_down_after {
            Phase::FailedOver
        } else if is_down && window.start == self.start {
            Phase::Detection
        } else if is_down {
            Phase::Failover
        } else if is_catching_up || window.follows_outage {
            Phase::CatchUp
        } else {
            Phase::Failback
        }
    }

    fn state(&self, trial: &Trial) -> State {
        let mut partitions = (0..trial.system.groups.len() as FailoverGroup).map(|group| trial.serve.partition(group));
        let is_unrepaired = |&(_, action): &(f64, Injection)| match action {
            Injection::Fail(component, _) => trial.health.has_failed(component),
            Injection::Command(Command::Fail(mode)) => trial.health.is_mode_failed(mode),
            _ => false,
        };
        State {
            is_down: self.script.iter().any(is_unrepaired),
            is_catching_up: partitions.any(|partition| !(partition.behind() & partition.up()).is_empty()),
        }
    }

    fn turn(&self, instance: Instance, trial: &Trial) -> Turn {
        let component = Component::Instance(instance);
        match self.candidates.repeats.zip(self.turns.part(instance)) {
            Some((repeats, part))
                if self.folds_turns && repeats.standing(component, trial.system) != Standing::Alone =>
            {
                Turn::Repeated {
                    first: repeats.first_component(component, trial.system),
                    part,
                    is_up: trial.health.up(instance),
                    is_drained: trial.health.is_drained(instance),
                }
            }
            _ => Turn::Own(self.candidates.symmetry.stack(instance, &BTreeSet::new(), trial)),
        }
    }

    fn present_candidates(&self, trial: &Trial) -> Vec<Candidate> {
        let is_away = |&&instance: &&Instance| {
            self.is_maintenance && (!trial.health.up(instance) || trial.health.is_drained(instance))
        };
        let maintained = self.changed.iter().filter(is_away).chain(&self.in_turn).copied().map(Component::Instance);
        self.candidates.fold_sites(
            self.candidates.all(&self.changed, trial),
            maintained.chain(self.failed.iter().copied()),
            &|site| self.turns.class(site, &self.in_turn),
        )
    }

    /// Adds the first window: the instant of the failure. What could fail just before a round can fail in it too.
    fn add_simultaneous(&mut self, present: &[Candidate]) {
        debug_check!(self.windows.all.is_empty());
        let mut candidates = present.to_vec();
        for earlier in std::mem::take(&mut self.before_round) {
            if present.iter().all(|other| other.key() != earlier.key()) {
                candidates.push(earlier);
            }
        }
        self.windows.all.push(Window::simultaneous(candidates));
    }

    /// Opens a window at the current instant, in place of the open one.
    fn begin_window(&mut self, state: State, trial: &Trial) {
        let now = trial.clock.now;
        self.opened += 1;
        // The novelty depends on the new number and the new subject, so both are updated before it.
        self.advance_subject(trial);
        let novelty = self.novelty();
        if novelty == Novelty::FirstTurn {
            self.seen.insert(self.subject.clone());
        }

        let next = Open {
            start: now,
            state,
            novelty,
            number: self.opened,
            subject: self.subject.clone(),
            candidates: (novelty != Novelty::RepeatedTurn).then(|| self.present_candidates(trial)),
            follows_outage: self.follows_outage(now),
            is_after_round: self.is_maintenance && !state.is_catching_up && awaits_only_failback(trial),
        };
        match &self.open {
            None => self.add_simultaneous(next.candidates.as_ref().expect("the first window is new")),
            // Several instants can have the same time. A window without length is dropped.
            Some(previous) if previous.start == now => {}
            Some(_) => self.close(now, state.is_down),
        }
        self.open = Some(next);
    }

    /// The instances that a round has just changed become the subject. Otherwise, the subject is one window older.
    fn advance_subject(&mut self, trial: &Trial) {
        let changed = trial.health.changed();
        if self.is_maintenance && !changed.is_empty() {
            let instances = changed.iter().map(|&instance| self.turn(instance, trial)).collect();
            self.subject = Subject { instances, windows: 0 };
            self.in_turn = changed.into();
        } else {
            self.subject.windows += 1;
        }
    }

    /// Classifies the window that begins, whose number is `opened`.
    fn novelty(&self) -> Novelty {
        if !self.is_maintenance {
            Novelty::Unique
        } else if !self.seen.contains(&self.subject) {
            Novelty::FirstTurn
        } else if self.needed.contains(&self.opened) {
            Novelty::DistinctTurn
        } else {
            Novelty::RepeatedTurn
        }
    }

    /// Whether a component was down in the last window that began before `now`.
    fn follows_outage(&self, now: f64) -> bool {
        match &self.open {
            None => false,
            Some(previous) if previous.start == now => previous.follows_outage,
            Some(previous) => previous.state.is_down,
        }
    }
}

impl Observer for Tracer<'_> {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        // The first observation precedes all events.
        if trial.events.total == 0 {
            if self.is_maintenance {
                self.before_round = self.present_candidates(trial);
            }
            return;
        }
        self.changed.extend(trial.health.changed());
        let lines_before = self.lines;
        self.lines = trial.clock.timeline.as_ref().map_or(0, Vec::len);
        if trial.clock.now < self.start {
            return;
        }

        let state = self.state(trial);
        let is_quiet = lines_before == self.lines && trial.health.changed().is_empty() && !trial.has_only_checked();
        let continues_window = is_quiet && self.open.as_ref().is_some_and(|open| open.state == state);
        if !continues_window {
            self.begin_window(state, trial);
        }
    }

    /// Ends the trial at once when there are too many windows to search.
    fn deadline(&self) -> f64 {
        if self.windows.is_complete { f64::INFINITY } else { f64::NEG_INFINITY }
    }
}

/// A round delay near the start of a window of `length` seconds, and one near its end if it is long.
fn initial_delays(from: f64, to: f64, length: f64) -> Vec<f64> {
    let margin = (length / 2.0).min(MAX_MARGIN);
    let mut delays = vec![roundest(from, from + margin)];
    if length > LONG {
        delays.push(roundest(to - 2.0 * margin, to - margin / 2.0));
    }
    delays
}

/// Whether a failback can have a window to wait for, although maintenance has returned every instance to service.
fn awaits_only_failback(trial: &Trial) -> bool {
    let is_back = |&instance: &Instance| trial.health.up(instance) || !trial.health.is_provisioned(instance);
    !trial.system.recovery_windows.is_empty()
        && trial.people.maintenance.is_idle()
        && !trial.may_await_admission()
        && trial.system.maintenance.iter().flat_map(|spec| &spec.instances).all(is_back)
}

/// The roundest time above `from` and up to `to`, so that a short name states it exactly.
pub(super) fn roundest(from: f64, to: f64) -> f64 {
    const ROUNDING_SECONDS: f64 = 1e-6;
    // Each step is a fraction of seconds, because 0.1 and 0.001 are not exact in binary.
    let steps = [(HOUR, 1.0), (600.0, 1.0), (60.0, 1.0), (10.0, 1.0), (1.0, 1.0), (1.0, 10.0), (1.0, 1e3)];
    for (numerator, denominator) in steps {
        let whole_steps = ((from + ROUNDING_SECONDS) * denominator / numerator).floor();
        let time = (whole_steps + 1.0) * numerator / denominator;
        if time <= to {
            return time;
        }
    }
    to
}

/// A key that is equal for values whose first 15 binary places agree: four to five decimal digits.
fn to_four_digits(value: f64) -> u32 {
    const DROPPED_BITS: u32 = 8;
    (value as f32).to_bits() >> DROPPED_BITS
}
