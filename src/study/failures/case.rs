//! A failure or incident, and the script that injects it.

use super::damage::Damage;
use super::kinds::{classes, is_permanent};
use super::script::Action;
use hadr_core::ordering::SharedSort;
use hadr_core::seconds::DAY;
use hadr_core::sorted::SortedMap;
use hadr_core::value::WorkWindow;
use hadr_results::failure::failure_name::{MEAN_REPAIRS, at_time};
use hadr_results::{Kind, Loss};
use hadr_scenario::model::Scenario;
use hadr_sim::engine::RandomSource;
use hadr_sim::system::{Command, Component, FailureMode, Service, System};
use hadr_sim::{DataStage, Deviation, Injection, SchedulePhase, Trial, TrialSetup, Unobserved};
use std::borrow::Cow;
use std::sync::OnceLock;
use std::sync::atomic::AtomicBool;

/// How long a trial continues after its last scripted event: two weeks, or a year if something may have to wait.
const FOLLOW_UP: f64 = 14.0 * DAY;
pub(crate) const LONG_FOLLOW_UP: f64 = 365.0 * DAY;

/// (time, action), in seconds on the trial's clock, sorted by time.
pub(crate) type Script = [(f64, Injection)];

/// By `Timetable::key`: a time just before one backup of a schedule without `at`, in seconds on the trial's clock.
pub(crate) type Anchors = SortedMap<u64, f64>;

/// Finds the anchors that the phase of a case stands for. For the number, see `Case::next_tipping_phase`.
type AnchorSearch = fn(&Case, &System) -> (Anchors, Option<usize>);

#[derive(Clone)]
pub struct Case {
    pub disruption: Loss,
    /// The timed actions, with mean repair times or with the repair times of `deviation`.
    pub script: Vec<(f64, Injection)>,
    /// The time of the first action, in seconds on the trial's clock. Reported times count from here.
    pub at: f64,
    /// Whether repairs take their mean time in random trials too.
    pub has_mean_repairs: bool,
    /// How its trials deviate from mean times. A case that does so only serves a search, and gets no verdict.
    pub deviation: Deviation,
    /// Whether its second failure is timed for a long first one, which is over by then in many trials.
    pub is_late: bool,
    /// Whether it is an incident without a time, which is judged at its worst start.
    pub is_untimed: bool,
    /// Whether its time is the worst after failed attempts, which its trial with mean times cannot show.
    pub is_timed_for_attempts: bool,
    /// Whether its time decides how old each backup is. Otherwise, a destruction averages over all their ages.
    pub states_time: bool,
    pub phase: SchedulePhase,
    /// How its name states the `phase`.
    phase_words: String,
    anchor_search: AnchorSearch,
    /// Found when its first trial is prepared. They depend on `script`, `deviation` and `phase`.
    anchors: OnceLock<(Anchors, Option<usize>)>,
    /// What `script` is made from.
    actions: Vec<Action>,
    /// The parts of its name before and after the time of the week, which it states only if that is not the usual one.
    name: [String; 2],
}

impl Case {
    pub fn new(disruption: Loss, actions: Vec<Action>) -> Self {
        let script = resolve(&actions, RandomSource::Expected, None);
        let at = script.first().map_or(0.0, |first| first.0);
        let name = [disruption.name.clone(), String::new()];
        Self {
            disruption,
            script,
            at,
            has_mean_repairs: false,
            deviation: Deviation::default(),
            is_late: false,
            is_untimed: false,
            is_timed_for_attempts: false,
            states_time: false,
            phase: SchedulePhase::Any,
            phase_words: String::new(),
            anchor_search: |_, _| (Anchors::new(), None),
            anchors: OnceLock::new(),
            actions,
            name,
        }
    }

    /// An incident with these actions, in any order.
    pub fn scripted(name: String, actions: Vec<Action>, system: &System) -> Self {
        let mut case = Self::new(Loss::incident(name), actions);
        case.disruption.classes = classes(&case.script, system);
        case.disruption.lasts = if is_permanent(&case.script, system) {
            f64::INFINITY
        } else {
            last_repair(&case.script, system) - case.at
        };
        case
    }

    /// A sequence of this case and further actions. `words` are added to its name.
    pub fn followed_by(&self, words: &str, further: Vec<Action>, system: &System) -> Self {
        let further =
            further.into_iter().map(|action| if self.states_time { action.with_exact_time() } else { action });
        let actions = self.actions.iter().copied().chain(further).collect();
        let [first, rest] = self.name.clone();
        let sequence = Self::scripted(format!("{}{words}", self.name_without_phase()), actions, system);
        let sequence = sequence.into_phase(self.phase, self.phase_words.clone(), self.anchor_search);
        Self { name: [first, rest + words], states_time: self.states_time, ..sequence.with_deviation(self.deviation) }
    }

    pub fn with_deviation(self, deviation: Deviation) -> Self {
        if deviation == self.deviation {
            return self;
        }
        let script = resolve(&self.actions, RandomSource::Expected, deviation.quantile);
        Self { script, deviation, anchors: OnceLock::new(), ..self }
    }

    /// The same case at a phase of the schedules without `at`. The `words` for that are added to its name.
    pub(crate) fn with_phase(&self, phase: SchedulePhase, words: String, search: AnchorSearch) -> Self {
        self.clone().into_phase(phase, words, search)
    }

    fn into_phase(mut self, phase: SchedulePhase, phase_words: String, anchor_search: AnchorSearch) -> Self {
        self.disruption.name = format!("{}{phase_words}", self.name_without_phase());
        Self { phase, phase_words, anchor_search, anchors: OnceLock::new(), ..self }
    }

    fn name_without_phase(&self) -> &str {
        self.disruption.name.strip_suffix(&self.phase_words).unwrap_or(&self.disruption.name)
    }

    /// Whether it is a single failure or an incident whose name states neither a time nor the age of the copies.
    pub fn has_open_start(&self) -> bool {
        self.disruption.is_standard() && !self.states_time && self.phase == SchedulePhase::Any && !self.has_mean_repairs
    }

    /// Sets how a trial treats durations, attempts and schedules.
    pub fn prepare(&self, trial: &mut Trial) {
        trial.clock.has_mean_repairs = self.has_mean_repairs;
        trial.clock.deviation = self.deviation;
        trial.clock.schedule_phase = self.phase;
        trial.clock.backup_anchors.clone_from(self.anchors(trial.system));
    }

    fn anchors(&self, system: &System) -> &Anchors {
        &self.search_anchors(system).0
    }

    /// At a tipping phase: a further one that is needed, because some service loses more with other anchors.
    pub fn next_tipping_phase(&self, system: &System) -> Option<SchedulePhase> {
        self.search_anchors(system).1.map(SchedulePhase::Tipping)
    }

    fn search_anchors(&self, system: &System) -> &(Anchors, Option<usize>) {
        self.anchors.get_or_init(|| (self.anchor_search)(self, system))
    }

    /// Whether its phase gives some backup without `at` a fixed time.
    pub fn has_anchors(&self, system: &System) -> bool {
        !self.anchors(system).is_empty()
    }

    /// Whether it destroys or corrupts data, so that backups can matter.
    pub fn damages_data(&self, system: &System) -> bool {
        self.first_damage(system).is_some()
    }

    /// When it first does so, in seconds on the trial's clock.
    pub fn first_damage(&self, system: &System) -> Option<f64> {
        self.script.iter().find(|&&(_, action)| Damage::of(action, system).is_some()).map(|&(at, _)| at)
    }

    /// The services whose data it corrupts.
    pub fn corrupted(&self, system: &System) -> Vec<Service> {
        let mut all = Vec::new();
        for &(_, action) in &self.script {
            match action {
                Injection::Corrupt(service) => all.push(service),
                Injection::Command(Command::Fail(mode)) => {
                    let corruption = system.corruption(system.failure_mode(mode).component);
                    all.extend(corruption.iter().flat_map(|corruption| &corruption.services));
                }
                _ => {}
            }
        }
        all
    }

    /// The same case, in which `other` fails and returns together with each failed site.
    pub fn with_failure_in_sites(&self, other: Component, system: &System) -> Self {
        let added = self.actions.iter().filter_map(|action| action.redirected(other, system));
        let actions = self.actions.iter().copied().chain(added).collect();
        Self { has_mean_repairs: self.has_mean_repairs, ..Self::new(self.disruption.clone(), actions) }
    }

    /// Rows are keyed by name, so a name that is taken gets a prefix.
    pub fn add_prefix(&mut self, prefix: &str) {
        self.disruption.name.insert_str(0, prefix);
        self.name[0].insert_str(0, prefix);
    }

    /// The same case at another time of the week, which its name states.
    pub fn shifted(&self, at: f64) -> Self {
        let actions = self.actions.iter().map(|action| action.moved(self.at, at).with_exact_time()).collect();
        let [first, rest] = &self.name;
        let disruption = Loss { name: at_time(first, at) + rest, ..self.disruption.clone() };
        let shifted = Self::new(disruption, actions).with_deviation(self.deviation);
        Self {
            name: self.name.clone(),
            has_mean_repairs: self.has_mean_repairs,
            is_late: self.is_late,
            states_time: true,
            ..shifted.into_phase(self.phase, self.phase_words.clone(), self.anchor_search)
        }
    }

    /// Whether it can occur at any time of the week. An incident and a round of maintenance state their own times.
    pub fn is_movable(&self) -> bool {
        match self.disruption.sequence.first() {
            Some(first) => !first.is_incident(),
            None => self.disruption.is_standard() && !self.disruption.is_scripted(),
        }
    }

    /// The window of the round of maintenance with which it begins. It can then begin at no other time.
    pub fn window(&self, system: &System) -> Option<WorkWindow> {
        if !self.has_maintenance() {
            return None;
        }
        for &(_, action) in &self.script {
            if let Injection::Command(Command::Maintain(round)) = action {
                return system.window_of(system.maintenance_plan(round));
            }
        }
        None
    }

    /// The case's name with its time of the week; none if the name already has a time, or cannot have one.
    pub fn name_with_time(&self) -> Option<String> {
        // The phase of a schedule already says when a single failure is worst.
        if self.phase != SchedulePhase::Any && !self.disruption.is_sequence() {
            return None;
        }
        if !self.is_movable() {
            return None;
        }
        let [before_time, after_time] = &self.name;
        let suffix = &format!("{}{}", self.phase_words, if self.has_mean_repairs { MEAN_REPAIRS } else { "" });
        let lacks_time = self.disruption.name == format!("{before_time}{after_time}{suffix}");
        lacks_time.then(|| at_time(before_time, self.at) + after_time + suffix)
    }

    /// The same case, in whose random trials everything but the repair times is drawn.
    pub fn with_mean_repairs(&self) -> Self {
        let mut case = Self { has_mean_repairs: true, ..self.clone() };
        case.disruption.name += MEAN_REPAIRS;
        case
    }

    /// Whether the time that one of its repairs takes differs between random trials.
    pub fn has_random_repairs(&self, system: &System) -> bool {
        !self.has_mean_repairs && self.actions.iter().any(|action| action.has_random_repair(system))
    }

    /// Equal for the cases that differ only in their time of the week.
    pub fn apart_from_time(&self) -> (&[String; 2], bool, SchedulePhase) {
        (&self.name, self.has_mean_repairs, self.phase)
    }

    /// Equal for a case with random repair times and the one with their means.
    pub(crate) fn apart_from_repairs(&self) -> impl Ord {
        (&self.name, self.phase, self.at.to_bits(), self.states_time)
    }

    /// Whether the two scripts differ at most in the components that they concern.
    pub fn has_actions_like(&self, other: &Self, system: &System) -> bool {
        let mut pairs = self.actions.iter().zip(&other.actions);
        self.actions.len() == other.actions.len()
            && self.has_mean_repairs == other.has_mean_repairs
            && self.phase == other.phase
            && pairs.all(|(action, other)| action.is_like(other, system))
    }

    /// The sum of the times of its actions in one trial, which rises with the repair times that it draws.
    pub fn sum_of_times(&self, random_source: RandomSource) -> f64 {
        let random_source = if self.has_mean_repairs { RandomSource::Expected } else { random_source };
        self.actions.iter().map(|action| action.resolve(random_source, None).0).filter(|time| time.is_finite()).sum()
    }

    /// The script of one trial.
    pub fn script_in(&self, random_source: RandomSource) -> Cow<'_, Script> {
        if random_source == RandomSource::Expected || self.has_mean_repairs {
            return Cow::Borrowed(&self.script);
        }
        Cow::Owned(resolve(&self.actions, random_source, None))
    }

    /// The case as one trial has it: with the repair times that it draws, as fixed times.
    pub fn in_trial(&self, random_source: RandomSource, system: &System) -> Self {
        let Cow::Owned(script) = self.script_in(random_source) else { return self.clone() };
        let mut disruption = self.disruption.clone();
        if disruption.lasts.is_finite() && script != self.script {
            disruption.lasts = last_repair(&script, system) - self.at;
        }
        let actions = self.actions.iter().map(|action| action.in_trial(random_source)).collect();
        let anchors = OnceLock::from(self.search_anchors(system).clone());
        let phase_words = self.phase_words.clone();
        Self { disruption, script, actions, anchors, name: self.name.clone(), phase_words, ..*self }
    }

    /// Its trial with mean times, after all events before `time`.
    pub fn state_before<'s>(&self, time: f64, system: &'s System) -> Trial<'s> {
        let mut trial = Trial::new(system);
        self.prepare(&mut trial);
        let stop = &AtomicBool::new(false);
        // A system that does not settle is reported when its failures are simulated.
        _ = trial.run_from_start(&TrialSetup::mean_times(&self.script, stop), time, &mut Unobserved);
        trial
    }

    /// Each component that it fails, with the time.
    pub fn failures(&self, system: &System) -> impl Iterator<Item = (f64, Component)> {
        self.script.iter().filter_map(|&(at, action)| match action {
            Injection::Fail(component, _) => Some((at, component)),
            Injection::Command(Command::Fail(mode)) => Some((at, system.failure_mode(mode).component)),
            _ => None,
        })
    }

    /// The failure modes that its script names.
    pub fn failure_modes(&self, system: &System) -> Vec<FailureMode> {
        self.actions.iter().filter_map(|action| action.failure_mode(system)).collect()
    }

    /// The name of the incident with which it begins.
    pub fn incident(&self) -> Option<&str> {
        match self.disruption.sequence.first() {
            Some(first) => first.is_incident().then_some(&first.name),
            None => self.disruption.is_scripted().then_some(&self.disruption.of),
        }
    }

    /// What fails, if this is a single failure.
    pub fn single_component(&self, system: &System) -> Option<Component> {
        if self.disruption.kind == Kind::Incident {
            return None;
        }
        self.failures(system).next().map(|(_, component)| component)
    }

    /// The time of the last action that is neither a repair nor a step of demand.
    pub fn last_failure(&self) -> f64 {
        let last =
            self.script.iter().rfind(|(_, action)| !matches!(action, Injection::Repair(_) | Injection::Demand(_)));
        last.map_or(self.at, |last| last.0)
    }

    /// The time at which a trial with this script ends.
    pub fn end(&self, script: &Script, scenario: &Scenario, system: &System) -> f64 {
        if self.has_maintenance() {
            return self.end_without_horizon(script, system);
        }
        match scenario.study.incidents.horizon {
            Some(horizon) if self.disruption.is_sequence() => self.last_failure() + horizon.0,
            Some(horizon) => self.at + horizon.0,
            None => self.end_without_horizon(script, system),
        }
    }

    /// A time by which all repairs of this script, and the recovery after them, are over.
    pub fn end_without_horizon(&self, script: &Script, system: &System) -> f64 {
        let last = script.last().map_or(self.at, |last| last.0);
        let waits = |(_, action): &(f64, Injection)| {
            matches!(action, Injection::QueueRepair(_) | Injection::Command(Command::Fail(_)))
        };
        let has_windows = !system.recovery_windows.is_empty();
        let may_wait = self.has_maintenance() || has_windows || script.iter().any(waits);
        last + if may_wait { LONG_FOLLOW_UP } else { FOLLOW_UP }
    }

    /// The later end of a trial that has reached its `end` while data is still to be restored. None if the trial need
    /// not go on. A stated horizon counts from the detection of a corruption, since no recovery can begin before that.
    pub fn extended_end(end: f64, trial: &Trial, scenario: &Scenario) -> Option<f64> {
        let horizon = scenario.study.incidents.horizon;
        let mut latest = end;
        for &service in trial.system.restores.keys() {
            let needed = match (trial.serve.data_stage(service), horizon) {
                (DataStage::Bad { found, .. }, Some(horizon)) => found + horizon.0,
                (DataStage::Bad { found, .. }, None) => found + FOLLOW_UP,
                (DataStage::Found { able: true, .. }, None) => end + FOLLOW_UP,
                (DataStage::Replaced { done, .. }, None) => done + FOLLOW_UP,
                _ => continue,
            };
            if needed.is_finite() && needed > latest {
                latest = needed;
            }
        }
        (latest > end).then_some(latest)
    }

    pub fn has_maintenance(&self) -> bool {
        self.disruption.is_maintenance() || self.disruption.sequence.iter().any(|step| step.is_maintenance)
    }
}

fn resolve(actions: &[Action], random_source: RandomSource, quantile: Option<f64>) -> Vec<(f64, Injection)> {
    let mut script: Vec<_> = actions.iter().map(|action| action.resolve(random_source, quantile)).collect();
    script.shared_sort_by(|a, b| a.0.total_cmp(&b.0));
    script
}

/// When the last failure of a script ends, if operators take their mean time and never have to wait.
fn last_repair(script: &Script, system: &System) -> f64 {
    script.iter().map(|(time, action)| time + action.mean_duration(system)).fold(0.0, f64::max)
}
