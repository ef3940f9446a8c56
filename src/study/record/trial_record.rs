//! Observes one trial of a failure, and records its impact: affected users over time, peak loads and data loss.
//!
//! `before` stores the state that sign-ins and ramps have reached just before an instant. `after` draws the curves in
//! a line to that state, accrues the totals of that period, and steps to the new state. `finish` closes the curves.

use super::course::CourseEvent;
use super::curve::Curve;
use super::load::{JudgedLoads, Transients};
use super::periods::{NEGLIGIBLE_SHARE, unserved_shares};
use super::recoveries::Recoveries;
use super::scope::UserScope;
use super::services::ServiceCurves;
use hadr_results::Bottleneck;
use hadr_sim::engine::{Chance, on_grid};
use hadr_sim::journal::Journal;
use hadr_sim::system::graph::{UserGroupId, UserGroupSpec};
use hadr_sim::system::{Component, Instance, Service, System, UserGroup, UsersSpec};
use hadr_sim::traffic::Stages;
use hadr_sim::{BacklogFigures, Decision, LoggedEvent, Observer, Phases, RestoreChoices, Trial, WaitReason, Work};
use smallvec::SmallVec;
use std::collections::BTreeMap;
use std::ops::Range;

/// How many actions without effect can become findings. The timeline shows further ones too.
const NO_EFFECTS: usize = 16;
/// With fewer user groups down, finding the reasons of all costs less than finding out which may have changed.
pub(super) const MANY_GROUPS: usize = 12;

/// The state of a user group at one time.
#[derive(Clone, Copy, Debug)]
struct Impact {
    /// The shares of the group's users: [down, degraded].
    shares: [f64; 2],
    /// The size of the group at the current demand.
    active: f64,
}

impl Impact {
    /// `some` and `full` are the shares with at least degraded and with full service.
    fn new(active: f64, some: f64, full: f64) -> Self {
        Self { shares: unserved_shares(some, full), active }
    }

    /// [users down, users degraded].
    fn users(self) -> [f64; 2] {
        self.among(self.active)
    }

    fn among(self, users: f64) -> [f64; 2] {
        [self.shares[0] * users, self.shares[1] * users]
    }
}

/// The impact on one user group in one trial.
#[derive(Clone, Debug, Default)]
pub struct UserGroupRecord {
    pub(super) users: Curve,
    /// If its demand varies: its size at the peak, and the curve that the same shares of that many would have.
    pub(super) at_peak: Option<(f64, Curve)>,
    /// The state just before the current instant. It differs from the last point while users sign in.
    before: Option<Impact>,
    /// User-seconds of downtime, by wait reason.
    pub waits: BTreeMap<WaitReason, f64>,
    /// The number of users who are currently down, by wait reason.
    wait_reasons: Vec<(WaitReason, f64)>,
    /// `wait_reasons` just before the current instant, if a ramp has changed them since the last point.
    reasons_before: Option<Vec<(WaitReason, f64)>>,
    /// In the order of the user group's features.
    pub features: Vec<FeatureRecord>,
    /// The peak number of users who were served, but degraded or without a feature.
    pub degraded: f64,
    degraded_now: f64,
    /// Only if the record may be compared with a trial without failures.
    pub(super) history: Option<Box<Accruals>>,
}

/// When the totals of a user group have accrued.
#[derive(Clone, Debug, Default)]
pub(super) struct Accruals {
    /// For each feature: the shares of the users who lack it because they are down, and although they are served.
    pub features: Vec<Curve>,
    /// The mean number of users who wait for a reason in a period.
    pub waits: Vec<(Range<f64>, WaitReason, f64)>,
    /// The affected users with those of normal operation, once these are removed from the record.
    pub all_users: Option<Curve>,
}

/// The outages of one feature for one user group.
#[derive(Clone, Debug, Default)]
pub struct FeatureRecord {
    /// (start, end) of each stretch in which any user lacked the feature, in seconds.
    pub times: Vec<(f64, f64)>,
    /// Seconds in which the feature was unavailable to users who were otherwise served.
    pub served: f64,
    /// The current state: whether any user lacks the feature, and whether any served user does.
    is_unavailable: bool,
    is_unavailable_while_served: bool,
}

impl FeatureRecord {
    /// Counts a period in which the current state has held.
    fn accrue(&mut self, from: f64, to: f64) {
        self.served += if self.is_unavailable_while_served { to - from } else { 0.0 };
        if !self.is_unavailable {
            return;
        }
        match self.times.last_mut() {
            Some((_, end)) if *end == from => *end = to,
            _ => self.times.push((from, to)),
        }
    }

    /// The duration of the longest outage, in seconds.
    pub fn longest(&self) -> f64 {
        self.times.iter().map(|(from, to)| to - from).fold(0.0, f64::max)
    }
}

/// All that a report needs from one trial. Times are in seconds on the trial's clock.
#[derive(Clone, Debug, Default)]
pub struct TrialRecord {
    /// By user group.
    #[doc(alias = "user groups")]
    pub kinds: Vec<UserGroupRecord>,
    /// By service: the load per instance before the failure.
    pub normal: Vec<f64>,
    /// By service: the peak load per instance. Servers that return together count as admitted with the first of them,
    /// unless the wait refuses users or crashes a server.
    pub peaks: Vec<f64>,
    /// The higher loads that `peaks` leaves out.
    pub(crate) transients: Transients,
    /// What utilization objectives need beyond `peaks`.
    pub(crate) judged_loads: JudgedLoads,
    /// By service, in seconds: (writes missing on the new primary, writes lost permanently, time in split brain).
    pub data: Vec<(f64, f64, f64)>,
    /// Empty in a random trial without a timeline.
    pub(crate) restores: RestoreChoices,
    /// The backlog figures of each user group that has a backlog.
    pub(crate) backlogs: Vec<(UserGroup, BacklogFigures)>,
    /// The executed runbooks.
    #[doc(alias = "runbooks")]
    pub works: Vec<Work>,
    pub(crate) decisions: Vec<Decision>,
    /// Only observed if an operator can decide anything.
    pub(super) recoveries: Recoveries,
    /// (component, time) of each completed repair.
    pub repaired: Vec<(Component, f64)>,
    /// Timeline: (time, description) of each event. Empty unless the trial was asked to log.
    #[doc(alias = "timeline")]
    pub story: Vec<(f64, String)>,
    /// The events behind `story`.
    pub(crate) log: Vec<LoggedEvent>,
    /// The timers behind `story`, until the `bottlenecks` of the user groups, by name, have been found from them.
    pub(crate) journal: Journal,
    pub(crate) bottlenecks: Vec<(String, Bottleneck)>,
    /// The guests that end in another site than their first. Only recorded with a timeline.
    pub(crate) displaced: Vec<Instance>,
    /// The first distinct events of `log` that report an action without effect.
    pub(crate) no_effects: Vec<LoggedEvent>,
    pub end: f64,
    /// When the first failure occurs; none if that is not known.
    pub(crate) start: Option<f64>,
    /// When the last failure of a sequence occurs; none in any other case.
    pub(crate) last_failure: Option<f64>,
    /// Whether anything was still down or being maintained just before `last_failure`; none if that is not observed.
    pub(crate) has_overlap: Option<bool>,
    /// The sequence of events. Empty in a random trial.
    pub(crate) course: Vec<CourseEvent>,
    /// From this time on, demand keeps its level.
    pub(crate) demand_until: f64,
    pub(crate) events: u64,
    /// The services that have been in a crash loop.
    pub(crate) crash_loops: Vec<Service>,
    /// The probability that any of its promotions, cold starts and runbook steps fails.
    pub(crate) attempt_risk: f64,
    /// Whether the trial has needed someone with duty hours, a window, or a backup with `at`.
    pub(crate) has_called: bool,
    /// No RTO or RPO needs loads, and no verdict or search needs wait reasons.
    pub(crate) skips_loads: bool,
    pub(crate) skips_reasons: bool,
    /// None if all user groups and features are observed.
    pub(crate) scope: Option<UserScope>,
    /// Whether the random trials of this case are those of the baseline of a sensitivity study.
    pub(crate) is_as_baseline: bool,
    /// The user groups in which any user is down.
    down: Vec<UserGroup>,
    /// Whether the next observation is the first, and `normal` is known already.
    skips_start: bool,
    /// The services that RTOs name.
    pub(super) watched: ServiceCurves,
}

impl TrialRecord {
    /// The seconds of writes that a service has lost for good. The record must be finished.
    pub(super) fn seconds_lost(&self, service: Service) -> f64 {
        let (_, seconds_lost, _) = self.data[service as usize];
        seconds_lost
    }

    /// The peak load per instance of a pool, including refused demand.
    pub(crate) fn offered_peak(&self, pool: usize) -> f64 {
        self.judged_loads.of(pool, self.peaks[pool], None)
    }

    pub fn new(system: &System, watched: &[Service]) -> Self {
        let group = |(spec, demand): (&UsersSpec, &UserGroupSpec)| UserGroupRecord {
            at_peak: demand.varies.then(|| (demand.peak, Curve::default())),
            features: vec![FeatureRecord::default(); spec.features.len()],
            ..UserGroupRecord::default()
        };
        let watched = ServiceCurves::new(watched);
        let peaks = vec![0.0; system.services.len()];
        let groups = system.user_groups().iter().zip(system.graph.groups.iter()).map(group).collect();
        Self { kinds: groups, peaks, watched, ..Self::default() }
    }

    /// Prepares for `Baseline::remove_from`.
    pub(crate) fn keep_history(&mut self) {
        for group in &mut self.kinds {
            let features = vec![Curve::default(); group.features.len()];
            group.history = Some(Box::new(Accruals { features, ..Accruals::default() }));
        }
    }

    /// Takes the loads at the start from another trial of the same failure, so that only changes are computed.
    pub(crate) fn start_like(&mut self, other: &Self) {
        self.normal.clone_from(&other.normal);
        self.peaks.clone_from(&other.normal);
        self.skips_start = true;
        self.transients.start_at(&other.normal);
    }

    /// Only what the random trials of the same failure start from, and its peak loads.
    pub(crate) fn summary(&self) -> Self {
        let Self { events, attempt_risk, has_called, start, .. } = *self;
        Self {
            normal: self.normal.clone(),
            peaks: self.peaks.clone(),
            events,
            attempt_risk,
            has_called,
            start,
            ..Self::default()
        }
    }

    /// Roughly the memory that grows with the length of the trial.
    pub(crate) fn bytes(&self) -> usize {
        let curves = self.kinds.iter().map(|group| &group.users).chain(self.watched.all.iter().map(|(_, curve)| curve));
        curves.map(|curve| size_of_val(curve.points())).sum()
    }

    /// A score for ranking failures: user-seconds of downtime, plus 1 % of the degraded user-seconds and of the seconds
    /// of feature outages.
    pub fn severity(&self) -> f64 {
        const MINOR: f64 = 0.01;
        let mut score = 0.0;
        for group in &self.kinds {
            for [(from, first), (to, last)] in group.users.segments(|down, degraded| down + MINOR * degraded) {
                // A segment without users can be infinitely long.
                if first + last > 0.0 {
                    score += (first + last) / 2.0 * (to - from);
                }
            }
        }
        for feature in self.kinds.iter().flat_map(|group| &group.features) {
            for (from, to) in &feature.times {
                score += MINOR * (to - from);
            }
        }
        score
    }

    /// When the first user is down, degraded or without a feature.
    pub(crate) fn first_impact(&self) -> Option<f64> {
        let features = self.kinds.iter().flat_map(|group| &group.features).flat_map(|feature| &feature.times);
        let users = self.kinds.iter().flat_map(|group| group.users.above(0.0, true));
        users.chain(features.copied()).map(|(start, _)| start).reduce(f64::min)
    }

    /// By user group: (start, end) of each stretch in which any user is down.
    pub(crate) fn user_outages(&self) -> impl Iterator<Item = Vec<(f64, f64)>> {
        self.kinds.iter().map(|group| group.shares().above(0.0, false))
    }

    /// The user-seconds without full service in a period. A slope that crosses one of its ends counts with its mean.
    pub(crate) fn downtime_within(&self, period: Range<f64>) -> f64 {
        let mut downtime = 0.0;
        for [(from, first), (to, last)] in self.kinds.iter().flat_map(|group| group.users.affected(true)) {
            let length = to.min(period.end) - from.max(period.start);
            downtime += (first + last) / 2.0 * length.max(0.0);
        }
        downtime
    }

    /// (start, end) of each stretch in which a watched service fails any requests. With `full`, degraded ones count too.
    pub fn service_outages(&self, service: Service, full: bool) -> Vec<(f64, f64)> {
        self.service_interruptions(service, 0.0, full)
    }

    /// `service_outages` of more than a share of the requests.
    pub(super) fn service_interruptions(&self, service: Service, share: f64, full: bool) -> Vec<(f64, f64)> {
        self.watched.of(service).map_or_else(Vec::new, |curve| curve.above(share, full))
    }

    /// Whether an interruption that begins at `start` falls within a runbook that fails back.
    pub fn is_failback(&self, start: f64) -> bool {
        self.failback_at(start).is_some()
    }

    pub(crate) fn failback_at(&self, time: f64) -> Option<&Work> {
        self.works.iter().find(|run| run.gives_back && (run.decided..=run.ended).contains(&time))
    }

    /// Closes the time series, and collects data loss, runbooks, repairs and the timeline from the finished trial.
    pub fn finish(mut self, trial: &mut Trial) -> Self {
        let system = trial.system;
        self.end = trial.at.now;
        self.events = trial.events.total;
        self.crash_loops = trial.crash_loops.services(system);
        self.attempt_risk = trial.at.attempts.risk();
        self.has_called = !trial.at.calls.is_empty()
            || trial.serve.gaps_around_damage(system).iter().any(|gap| gap.at.is_some())
            || trial.serve.rounds_before_damage(system).iter().any(|round| round.has_window());
        self.demand_until = trial.traffic.demand_until();
        self.backlogs = trial.backlog_outlook();
        // The last loads hold only as long as the last demand.
        self.judged_loads.advance(trial.traffic.next_demand_step(), trial, [self.transients.loads(); 2], &self.peaks);
        self.watched.finish();
        for group in &mut self.kinds {
            group.finish(self.end);
        }
        let data = |service| trial.serve.data(service, &trial.at, system, &trial.health);
        self.data = (0..system.services.len() as Service).map(data).collect();
        if trial.at.chance == Chance::Expected || trial.at.story.is_some() {
            self.restores = trial.serve.restore_choices(&trial.at, system, &trial.health);
        }
        self.works = trial.people.works.clone();
        self.decisions = trial.people.decisions.clone();
        self.repaired = trial.people.repairs.done.clone();
        self.log = std::mem::take(&mut trial.at.events);
        self.journal = std::mem::take(&mut trial.at.journal);
        self.no_effects = first_no_effects(&self.log);
        if trial.at.story.is_some() {
            let first_site = |guest| system.placement(system.initial_placement(guest)).site;
            let guests = system.initial_hosts().map(|(guest, _)| guest);
            self.displaced = guests.filter(|&guest| trial.health.site_of(guest, system) != first_site(guest)).collect();
        }
        self.story = trial.at.story.take().unwrap_or_default();
        self
    }

    /// Adds an action without effect that the trial itself could not recognize, unless it is known.
    pub(crate) fn add_no_effect(&mut self, logged: LoggedEvent) {
        if !self.no_effects.iter().any(|known| known.at == logged.at && known.event == logged.event) {
            self.story.push((logged.at, logged.event.to_string()));
            self.log.push(logged.clone());
            self.no_effects.push(logged);
        }
    }

    /// Follows the loads that sign-ins and ramps have changed since the last instant.
    fn follow_loads(&mut self, trial: &Trial) {
        if !self.judged_loads.has_hours() {
            self.transients.follow_ramps(trial, &mut self.peaks);
            return;
        }
        let from = self.transients.loads().to_vec();
        self.transients.follow_ramps(trial, &mut self.peaks);
        self.judged_loads.advance(trial.at.now, trial, [&from, self.transients.loads()], &self.peaks);
    }

    /// The user groups that are down, and may have changed their wait reasons without any change in traffic.
    fn groups_with_new_reasons(&self, trial: &Trial, phases: &Phases) -> SmallVec<[UserGroup; 8]> {
        let mut groups = SmallVec::new();
        if self.skips_reasons || self.down.is_empty() || trial.has_only_rerouted() {
            return groups;
        }
        let concerned = if self.down.len() >= MANY_GROUPS { trial.groups_with_new_phases() } else { None };
        for &group in self.down.iter().filter(|&&group| !trial.traffic.has_changed(group)) {
            if concerned.as_ref().is_none_or(|concerned| concerned.contains(group)) {
                groups.push(group);
            } else {
                debug_assert!(
                    needs_emptied_storage(group, trial) || self.kinds[group as usize].has_reasons(&phases.of(group)),
                    "an instant changes only the phases of the groups that it concerns"
                );
            }
        }
        groups
    }

    fn observes(&self, user_group: UserGroup) -> bool {
        self.scope.as_ref().is_none_or(|scope| scope.groups.contains(user_group))
    }

    /// Records the state in which an instant has left a user group.
    fn observe_users(&mut self, user_group: UserGroup, phases: &Phases, stages: &Stages, trial: &Trial) {
        let system = trial.system;
        let group = &mut self.kinds[user_group as usize];
        let was_down = group.is_down();
        if was_down && needs_emptied_storage(user_group, trial) {
            return;
        }
        // A group that was down is likely to stay so. One traversal then gives both its shares and its wait reasons.
        let shares_and_reasons = if was_down && !self.skips_reasons { phases.with_features(user_group) } else { None };
        let ((served, features), reasons) = match (shares_and_reasons, &self.scope) {
            (Some((shares, reasons)), _) => (shares, Some(reasons)),
            (None, Some(scope)) => (trial.traffic.features_among(&scope.features, user_group, system, stages), None),
            (None, None) => (trial.traffic.features(user_group, system, stages), None),
        };
        let active = trial.traffic.active_users(user_group, system);
        group.advance(trial.at.now, Some(Impact::new(active, served.some, served.full)));
        group.set_features(trial.at.now, active, served.some, &features);
        // A user who lacks any feature counts as degraded.
        let with_everything = features.iter().copied().fold(served.full, f64::min);
        let [_, degraded] = Impact::new(active, served.some, with_everything).users();
        group.degraded_now = degraded;

        let is_down = group.is_down();
        if is_down && !self.skips_reasons {
            group.wait_reasons = reasons.unwrap_or_else(|| phases.of(user_group));
        } else if !group.wait_reasons.is_empty() {
            group.wait_reasons = Vec::new();
        }
        match (was_down, is_down) {
            (false, true) => self.down.push(user_group),
            (true, false) => self.down.retain(|&other| other != user_group),
            _ => {}
        }
    }

    /// The caller asks for the overlap by giving it a value. The last instant before the last failure decides it.
    fn observe_overlap(&mut self, trial: &Trial) {
        let observes_overlap = self.has_overlap.is_some();
        if observes_overlap && self.last_failure.is_some_and(|time| trial.at.now < on_grid(time)) {
            self.has_overlap = Some(!self.down.is_empty() || !trial.is_fully_in_service());
        }
    }
}

/// A storage that has started empty works again for the services on it, but its own users stay down.
#[inline]
fn needs_emptied_storage(user_group: UserGroup, trial: &Trial) -> bool {
    trial.serve.stores_data() && has_emptied_entry(user_group, trial)
}

fn has_emptied_entry(user_group: UserGroup, trial: &Trial) -> bool {
    let graph = &trial.system.graph;
    let entries = &graph.entries[graph.groups[UserGroupId(user_group)].entries];
    entries.iter().any(|entry| {
        let mut emptied = graph.destinations(entry.edge).map(|pool| trial.serve.has_started_empty(pool.0));
        emptied.next() == Some(true) && emptied.all(|is_emptied| is_emptied)
    })
}

fn first_no_effects(log: &[LoggedEvent]) -> Vec<LoggedEvent> {
    let mut distinct: Vec<LoggedEvent> = Vec::new();
    for logged in log.iter().filter(|logged| logged.no_effect.is_some()) {
        if distinct.len() < NO_EFFECTS && !distinct.iter().any(|known| known.event.repeats(&logged.event)) {
            distinct.push(logged.clone());
        }
    }
    distinct
}

/// The wait reasons at the end of a ramp. The line to there includes the sign-in queues of the skipped cohorts.
fn reasons_after_ramp(user_group: UserGroup, trial: &Trial) -> Vec<(WaitReason, f64)> {
    let mut reasons = Phases::new(trial).of(user_group);
    let all: f64 = reasons.iter().map(|(_, users)| users).sum();
    let queues = trial.at.ramps.queued.iter().filter(|(group, _)| group.0 == user_group);
    let queued = queues.map(|(_, users)| users).sum::<f64>().min(all);
    if queued > 0.0 {
        for (_, users) in &mut reasons {
            *users *= 1.0 - queued / all;
        }
        reasons.push((WaitReason::SigningIn, queued));
    }
    reasons
}

/// The factor that turns the users who wait for a reason into their mean over a period. In it, the number down
/// goes from `first_down` to `last_down` in a straight line.
fn wait_scale(first_down: f64, last_down: f64, has_reasons_at_end: bool) -> f64 {
    if has_reasons_at_end {
        // The reasons at both ends of the period count, each for half.
        0.5
    } else if first_down > 0.0 {
        (first_down + last_down) / 2.0 / first_down
    } else {
        0.0
    }
}

impl Observer for TrialRecord {
    fn before(&mut self, trial: &Trial) {
        if !self.skips_loads {
            self.follow_loads(trial);
        }
        self.watched.before(trial);
        let follows_ramp = !self.skips_reasons && trial.at.ramps.has_caught_up;
        let stages = trial.stages();
        for &user_group in trial.traffic.changed() {
            if !self.observes(user_group) {
                continue;
            }
            if self.kinds[user_group as usize].is_down() && needs_emptied_storage(user_group, trial) {
                continue;
            }
            let served = trial.traffic.served(user_group, trial.system, &stages);
            let count = trial.traffic.active_users(user_group, trial.system);
            let group = &mut self.kinds[user_group as usize];
            let impact = Impact::new(count, served.some, served.full);
            // Sign-ins can fill a pool that then refuses other users, who have had no reason to wait so far.
            let has_gone_down = !self.skips_reasons && !group.is_down() && impact.shares[0] > 0.0;
            group.before = Some(impact);
            if let Some(history) = &mut group.history {
                let (_, features) = trial.traffic.features(user_group, trial.system, &stages);
                for (curve, share) in history.features.iter_mut().zip(features) {
                    curve.extend(trial.at.now, Some(Impact::new(count, served.some, share).shares), None);
                }
            }
            group.reasons_before = if follows_ramp {
                Some(reasons_after_ramp(user_group, trial))
            } else if has_gone_down {
                Some(Phases::new(trial).of(user_group))
            } else {
                None
            };
        }
    }

    fn after(&mut self, trial: &Trial) {
        self.watched.after(trial);
        self.recoveries.observe(trial);
        let stages = trial.stages();
        let knows_loads = std::mem::take(&mut self.skips_start);
        if !knows_loads && !self.skips_loads {
            self.judged_loads.advance(trial.at.now, trial, [self.transients.loads(); 2], &self.peaks);
            self.transients.observe(trial, &mut self.peaks);
        }
        // The first instant precedes the failure, so the peaks after it are the normal loads.
        if self.normal.is_empty() {
            self.normal.clone_from(&self.peaks);
        }
        let phases = Phases::new(trial);
        let unchanged = self.groups_with_new_reasons(trial, &phases);
        for &user_group in unchanged.iter().chain(trial.traffic.changed()) {
            if self.observes(user_group) {
                self.observe_users(user_group, &phases, &stages, trial);
            }
        }
        self.observe_overlap(trial);
    }
}

impl UserGroupRecord {
    /// Accumulates the totals from the last point to `time`. `next` is the state from then on.
    fn advance(&mut self, time: f64, next: Option<Impact>) {
        let [since, down, degraded] = self.users.last_point();
        let before = self.before.take();
        let [last_down, last_degraded] = before.map_or([down, degraded], Impact::users);
        let reasons_before = self.reasons_before.take();
        if time - since > 0.0 {
            self.degraded = self.degraded.max(self.degraded_now).max(last_degraded);
            if !self.wait_reasons.is_empty() || reasons_before.is_some() {
                let scale = wait_scale(down, last_down, reasons_before.is_some());
                self.accrue_waits(since..time, reasons_before.as_deref().unwrap_or_default(), scale);
            }
            for feature in &mut self.features {
                feature.accrue(since, time);
            }
        }
        self.users.extend(time, Some([last_down, last_degraded]), next.map(Impact::users));
        if let Some((peak, curve)) = &mut self.at_peak {
            curve.extend(time, before.map(|impact| impact.among(*peak)), next.map(|impact| impact.among(*peak)));
        }
    }

    /// Adds the user-seconds of a period to `waits`: for the reasons at its start, and then for `reasons_at_end`.
    fn accrue_waits(&mut self, period: Range<f64>, reasons_at_end: &[(WaitReason, f64)], scale: f64) {
        let elapsed = period.end - period.start;
        let reasons = self.wait_reasons.iter().chain(reasons_at_end);
        for &(reason, users) in reasons.filter(|(_, users)| *users > 0.0) {
            *self.waits.entry(reason).or_default() += users * scale * elapsed;
            if let Some(history) = &mut self.history {
                history.waits.push((period.clone(), reason, users * scale));
            }
        }
    }

    /// Sets the state of the features from `now` on. `served` is the share of users with any service, and `shares` are
    /// those with each feature.
    fn set_features(&mut self, now: f64, active: f64, served: f64, shares: &[f64]) {
        if let Some(history) = &mut self.history {
            for (curve, &share) in history.features.iter_mut().zip(shares) {
                curve.extend(now, None, Some(Impact::new(active, served, share).shares));
            }
        }
        for (feature, &share) in self.features.iter_mut().zip(shares) {
            feature.is_unavailable = share <= 1.0 - NEGLIGIBLE_SHARE;
            feature.is_unavailable_while_served = share <= served - NEGLIGIBLE_SHARE;
        }
    }

    /// Closes the curves at the `end` of the trial. An outage that is open then never ends.
    fn finish(&mut self, end: f64) {
        let [_, down, degraded] = self.shares().last_point();
        let is_affected = down != 0.0 || degraded != 0.0 || self.features.iter().any(|feature| feature.is_unavailable);
        self.advance(if is_affected { f64::INFINITY } else { end }, None);
        if let Some(history) = &mut self.history {
            for curve in &mut history.features {
                curve.extend(f64::INFINITY, None, None);
            }
        }
    }

    /// The curve that does not follow demand, so that an outage goes on while nobody is active.
    pub(super) fn shares(&self) -> &Curve {
        self.at_peak.as_ref().map_or(&self.users, |(_, curve)| curve)
    }

    /// Whether all users have had full service and every feature throughout.
    pub(crate) fn is_unaffected(&self) -> bool {
        self.shares().points().iter().all(|point| point[1..] == [0.0; 2])
            && self.features.iter().all(|feature| feature.times.is_empty())
    }

    /// Whether its users currently wait for these reasons, in any numbers.
    fn has_reasons(&self, reasons: &[(WaitReason, f64)]) -> bool {
        self.wait_reasons.iter().map(|(reason, _)| reason).eq(reasons.iter().map(|(reason, _)| reason))
    }

    /// Whether any user is currently down.
    fn is_down(&self) -> bool {
        self.shares().last_point()[1] > 0.0
    }

    /// The users who are down, as segments with the (time, users) at both ends. With `full`, degraded users count too.
    pub fn affected(&self, full: bool) -> impl Iterator<Item = [(f64, f64); 2]> {
        self.users.affected(full)
    }

    /// The points from `since` on, as [seconds after `since`, users down, users degraded]. Times are capped at `until`.
    pub fn curve(&self, since: f64, until: f64) -> Vec<[f64; 3]> {
        let points = self.users.points().iter().filter(|point| point[0] >= since);
        points.map(|[time, down, degraded]| [time.min(until) - since, *down, *degraded]).collect()
    }

    /// The total time in which any user had degraded service, in seconds.
    pub fn time_degraded(&self) -> f64 {
        let degraded =
            self.shares().segments(|_, degraded| degraded).filter(|[(_, first), (_, last)]| first + last > 0.0);
        degraded.fold(0.0, |sum, [(from, _), (to, _)]| sum + to - from)
    }

    /// The peak number of users down between `from` and `to`. With `full`, degraded users count too.
    pub fn peak_affected(&self, from: f64, to: f64, full: bool) -> f64 {
        let within = self.affected(full).flatten().filter(|(time, _)| (from..=to).contains(time));
        within.fold(0.0, |max, (_, users)| max.max(users))
    }

    /// (start, end) of each stretch in which more than `limit` users were down, or would have been at peak demand. With
    /// `full`, degraded users count too.
    pub fn interruptions(&self, limit: f64, full: bool) -> Vec<(f64, f64)> {
        self.shares().above(limit, full)
    }
}
