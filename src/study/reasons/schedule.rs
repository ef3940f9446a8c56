//! Builds the recovery schedule of a failure: when each service is back, and who does what until then.
//!
//! The recovery of each service is divided into *stages*, each with one [`Activity`], such as a decision, a wait for a
//! busy team, or the work itself. The stages come from the service's critical path. They are then corrected in two
//! ways, to show when the service's own transfer was paused, and when its own runbook was queued for a team.

use super::deciding::DecidingTrial;
use super::pauses::{Hold, holds};
use super::recovery::setting;
use crate::critical_path::{Interruption, ObstacleProbe};
use crate::failures::case::Case;
use crate::objective::CompiledObjective;
use crate::trial::failure_study::FailureStudy;
use hadr_core::lists::totals;
use hadr_record::baseline::OutageSubject;
use hadr_record::{Outcome, RestoreCause, RunbookStage, TrialRecord};
use hadr_results::failure::schedule::{Activity, Schedule, ScheduledTask, ServiceRecovery};
use hadr_results::objective::reason::{CriticalPath, Wait, WaitKind};
use hadr_results::{Held, Report, obstacle_label};
use hadr_sim::Unobserved;
use hadr_sim::journal::{Label, Task, TaskWait};
use hadr_sim::system::graph::Table;
use hadr_sim::system::{Component, Person, Service, System};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The most schedules in a report, besides that of a failure that is asked for.
const SCHEDULES: usize = 6;
/// The tolerance for comparing the times of a path, which are sums and so have rounding errors.
const ROUNDING_SECONDS: f64 = 1e-6;

/// The interruption of one service.
struct Interrupted<'a> {
    interruption: Interruption,
    /// The RTO that covers the interruption, if any does.
    rto: Option<&'a CompiledObjective<'a>>,
}

impl Interrupted<'_> {
    /// Returns the time at which the RTO expires, in seconds on the trial's clock.
    fn deadline(&self) -> f64 {
        self.rto.map_or(f64::INFINITY, |rto| self.interruption.start + rto.limit())
    }
}

/// Adds the schedules of the most relevant failures: the worst cases of missed RTOs, and the failures that interrupt
/// the most services with an RTO. The cases that `is_asked` selects always get a schedule, and so does each disaster in
/// a list of applications.
///
/// `number` is the random trial to show, or `None` for mean times.
pub(crate) fn add_schedules(
    study: &FailureStudy,
    outcomes: &[Outcome],
    number: Option<u32>,
    is_asked: &dyn Fn(&Case) -> bool,
    report: &mut Report,
) {
    let is_disaster_of_list = |case: &Case| study.scenario.is_list() && case.damages_data(study.context.system);
    let is_needed = |case: &Case| is_asked(case) || is_disaster_of_list(case);
    let mut candidates = Vec::new();
    for (case, outcome) in study.cases.iter().zip(outcomes) {
        let services = interrupted(study, case, &outcome.mean_time_record);
        let rank = relevance(case, &services, report);
        if rank.interrupted > 1 || rank.has_miss || is_needed(case) {
            candidates.push(RankedCase { rank, case });
        }
    }
    // A failure of a single service needs no schedule by itself. A miss gets one only if other failures have schedules,
    // which would otherwise draw attention away from it.
    if candidates.iter().all(|candidate| candidate.rank.interrupted <= 1) {
        candidates.retain(|candidate| is_needed(candidate.case));
    }
    candidates.sort_by_key(|candidate| Reverse(candidate.rank));
    for (position, RankedCase { case, .. }) in candidates.into_iter().enumerate() {
        if (position < SCHEDULES || is_needed(case)) && !study.context.is_stopped() {
            report.schedules.push(schedule(study, &DecidingTrial { case, number }));
        }
    }
}

struct RankedCase<'a> {
    rank: ScheduleRank,
    case: &'a Case,
}

/// How much a failure needs a schedule, judged by the services that it interrupts. Fields are compared in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ScheduleRank {
    /// Whether one of the services has a missed RTO whose worst case is this failure.
    has_miss: bool,
    /// The number of services with an RTO whose worst case is this failure.
    in_worst_case: usize,
    /// The number of services with any RTO that covers this failure.
    with_rto: usize,
    /// The number of interrupted services.
    interrupted: usize,
}

fn relevance(case: &Case, services: &BTreeMap<Service, Interrupted>, report: &Report) -> ScheduleRank {
    let mut rank = ScheduleRank { has_miss: false, in_worst_case: 0, with_rto: 0, interrupted: services.len() };
    for rto in services.values().filter_map(|service| service.rto) {
        rank.with_rto += 1;
        if let Some(verdict) = report.objectives.iter().find(|verdict| verdict.name == rto.name)
            && verdict.when.as_ref() == Some(&case.disruption.name)
        {
            rank.in_worst_case += 1;
            rank.has_miss |= verdict.verdict == Held::Missed;
        }
    }
    rank
}

/// Returns the services that are interrupted in a trial. Of several interruptions of a service, it keeps the one whose
/// RTO expires first.
fn interrupted<'a>(study: &FailureStudy<'a>, case: &Case, record: &TrialRecord) -> BTreeMap<Service, Interrupted<'a>> {
    let mut services: BTreeMap<Service, Interrupted> = BTreeMap::new();
    for rto in study.context.objectives.iter().filter(|rto| !rto.named_services().is_empty()) {
        let covering = rto.covers(&case.disruption, record).then_some(rto);
        for (service, recovery) in rto.recoveries_by_service(record, study.context.system) {
            let entry = Interrupted { interruption: recovery.interruption, rto: covering };
            if services.get(&service).is_none_or(|known| entry.deadline() < known.deadline()) {
                services.insert(service, entry);
            }
        }
    }
    if study.scenario.is_list() {
        add_without_rto(&mut services, study, record);
    }
    services
}

/// Adds the longest interruption of each application of a list that is not among the `services` yet.
fn add_without_rto(services: &mut BTreeMap<Service, Interrupted>, study: &FailureStudy, record: &TrialRecord) {
    for (service, spec) in (0..).zip(&study.context.system.services) {
        // A service with a scheduler is a pool of hosts, and not an application.
        let is_application = study.scenario.services.get(&spec.name).is_some_and(|stated| stated.reschedule.is_none());
        if !is_application || services.contains_key(&service) {
            continue;
        }
        let affected = OutageSubject::Service { service, full: false };
        let outages = record.service_outages(service, false).into_iter();
        if let Some(interruption) =
            Interruption::longest(outages.map(|(from, to)| Interruption::new(affected, from, to)))
        {
            services.insert(service, Interrupted { interruption, rto: None });
        }
    }
}

/// Repeats a trial, and lists its interrupted services in the order in which they recover.
fn schedule(study: &FailureStudy, trial: &DecidingTrial) -> Schedule {
    let system = study.context.system;
    let start = trial.case.at;
    let (record, _) = trial.observe(study, &mut Unobserved);
    let mut interrupted = Vec::from_iter(interrupted(study, trial.case, &record));
    // Times are not negative, so their bits sort as they do, with an infinite time last.
    interrupted.sort_by_key(|(service, entry)| (entry.interruption.end.to_bits(), system.rank(*service)));
    let interruptions: Vec<Interruption> = interrupted.iter().map(|(_, entry)| entry.interruption).collect();
    let setting = setting(study, Some(trial.case));
    let traces = setting.outline(&interruptions, &record);

    // The services that never recover are sorted last. Only they need another run, which finds their obstacles.
    let recovered_count = interruptions.partition_point(|interruption| interruption.end.is_finite());
    let mut probe = ObstacleProbe::new(&traces[recovered_count..]);
    if recovered_count < traces.len() {
        trial.observe(study, &mut probe);
    }

    let holds = holds(&record);
    let mut services = Vec::new();
    for (index, (service, Interrupted { interruption, rto })) in interrupted.into_iter().enumerate() {
        let path = setting.describe(&traces[index], Vec::new());
        let mut stages = stages(&path, &own_releases(service, system), &own_pauses(&path.subject, &holds, start));
        let queues = own_queues(service, interruption, &record, start, system);
        stages = with_own_queues(stages, &queues, service, &record, start, system);
        let waited_for = if index < recovered_count {
            longest_wait_for_others(&stages).map(String::from)
        } else {
            let obstacles = probe.obstacles(index - recovered_count, &setting, &record);
            obstacles.first().map(|obstacle| obstacle_label(obstacle.kind).into())
        };
        services.push(ServiceRecovery {
            service: path.subject.clone(),
            tier: study.scenario.services[&path.subject].tier,
            objective: rto.map(|rto| rto.name.into()),
            from: path.clock_start,
            to: interruption.end - start,
            stages: stages.iter().map(|stage| (stage.from, stage.to, stage.activity)).collect(),
            waited_for,
        });
    }
    let when = trial.case.disruption.name.clone();
    Schedule { when, services, tasks: tasks(&record, start, system), empty_steps: empty_steps(&record, system) }
}

/// Corrects the stages of a service by the `queues` in which its runbooks have waited for a team. `start` is the time
/// of the failure, in seconds on the trial's clock.
fn with_own_queues<'a>(
    stages: Vec<RecoveryStage<'a>>,
    queues: &[RecoveryStage<'a>],
    service: Service,
    record: &TrialRecord,
    start: f64,
    system: &System,
) -> Vec<RecoveryStage<'a>> {
    let Some(&last_queue) = queues.last() else { return stages };
    let first_queued = queues[0].from;
    // A runbook that was queued right at its decision has waited for that decision. Otherwise it has waited for a
    // dependency.
    let runbooks = &system.service(service).runbooks;
    let mut decisions = record.operations.decisions.iter().filter(|decision| runbooks.contains(&decision.runbook));
    let is_queued_at_decision =
        decisions.any(|decision| (decision.made - start - first_queued).abs() < ROUNDING_SECONDS);
    let until_queued = if is_queued_at_decision { Activity::Decision } else { Activity::Dependency };
    with_queue(&stages, last_queue, first_queued, until_queued)
}

/// A period in which the recovery of a service has one activity. Times are in seconds since the failure.
#[derive(Clone, Copy)]
struct RecoveryStage<'a> {
    from: f64,
    to: f64,
    activity: Activity,
    /// The name of what is awaited, such as a service, a team or a link.
    subject: &'a str,
}

/// Returns the names of the bad releases and service-wide outages that hit a service itself.
fn own_releases(service: Service, system: &System) -> Vec<String> {
    let mut names = Vec::new();
    for (release, spec) in (0..).zip(&system.failures.releases) {
        if spec.instances.iter().any(|&instance| system.service_of(instance) == service) {
            names.push(system.name_of(Component::Release(release)));
        }
    }
    names
}

/// Returns the periods in which the transfer of a service itself is paused, in order. Their subject is the link.
fn own_pauses<'a>(service: &str, holds: &[Hold<'a>], start: f64) -> Vec<RecoveryStage<'a>> {
    let mut pauses = Vec::new();
    for hold in holds {
        if hold.service == service && hold.is_paused && hold.to.is_finite() {
            let (from, to) = (hold.from - start, hold.to - start);
            pauses.push(RecoveryStage { from, to, activity: Activity::BusyLink, subject: hold.link });
        }
    }
    pauses
}

/// Returns a stage for each wait on a path. A restore of the service's own data is split at the `pauses` of its
/// transfer.
fn stages<'a>(path: &'a CriticalPath, own_releases: &[String], pauses: &[RecoveryStage<'a>]) -> Vec<RecoveryStage<'a>> {
    let mut stages = Vec::new();
    for (index, activity) in activities(&path.subject, &path.waits, own_releases).into_iter().enumerate() {
        let wait = &path.waits[index];
        // The subject of a runbook step is its operator. The stage should name the service that is worked on, which is
        // the subject of the next other wait.
        let work = path.waits[index..].iter().find(|next| next.kind != WaitKind::Step).unwrap_or(wait);
        let from = path.clock_start + wait.from;
        let stage = RecoveryStage { from, to: from + wait.duration, activity, subject: &work.subject };
        if activity == Activity::Work && wait.kind == WaitKind::Restore {
            stages.extend(with_pauses(stage, pauses));
        } else {
            stages.push(stage);
        }
    }
    stages
}

/// Replaces the parts of a stage that lie within `pauses` by those pauses.
fn with_pauses<'a>(stage: RecoveryStage<'a>, pauses: &[RecoveryStage<'a>]) -> Vec<RecoveryStage<'a>> {
    let mut parts = Vec::new();
    let mut from = stage.from;
    for &pause in pauses {
        let to = if pause.to + ROUNDING_SECONDS < stage.to { pause.to } else { stage.to };
        if to - pause.from.max(from) <= ROUNDING_SECONDS {
            continue;
        }
        if from + ROUNDING_SECONDS < pause.from {
            parts.push(RecoveryStage { from, to: pause.from, ..stage });
            from = pause.from;
        }
        parts.push(RecoveryStage { from, to, ..pause });
        from = to;
    }
    if parts.is_empty() || from < stage.to {
        parts.push(RecoveryStage { from, ..stage });
    }
    parts
}

/// Returns the rollback, the dependency, the busy team or the link for which a service has waited longest in total.
fn longest_wait_for_others<'a>(stages: &[RecoveryStage<'a>]) -> Option<&'a str> {
    let waits = stages.iter().filter(|stage| !matches!(stage.activity, Activity::Decision | Activity::Work));
    let totals = totals(waits.map(|stage| (stage.subject, stage.to - stage.from)));
    totals.into_iter().max_by(|(_, a), (_, b)| a.total_cmp(b)).map(|(subject, _)| subject)
}

/// Returns the periods before a recovery in which a runbook of the service itself was ready but its team was busy, in
/// order.
fn own_queues<'a>(
    service: Service,
    interruption: Interruption,
    record: &TrialRecord,
    start: f64,
    system: &'a System,
) -> Vec<RecoveryStage<'a>> {
    let mut queues = Vec::new();
    if !interruption.end.is_finite() {
        return queues;
    }
    for timer in &record.trace.journal.timers {
        let Label::Task(Task::Runbook(runbook), team, TaskWait::BusyTeam) = timer.label() else { continue };
        let is_own = system.service(service).runbooks.contains(&runbook);
        let is_within = interruption.start < timer.due && timer.due <= interruption.end;
        if is_own && is_within && timer.ready < timer.due {
            queues.push(RecoveryStage {
                from: timer.ready.max(interruption.start) - start,
                to: timer.due - start,
                activity: Activity::BusyTeam,
                subject: &system.person(team).name,
            });
        }
    }
    queues
}

/// Replaces the stages during `queue` by that queue.
///
/// A critical path includes the earlier tasks of the person who does the work. But the service waits for that person
/// only from the time `first_queued`. Before that, its stages get the activity `until_queued`, which is a decision or a
/// dependency. The end of a shift can split the wait into several queues, so `first_queued` can precede `queue`.
fn with_queue<'a>(
    stages: &[RecoveryStage<'a>],
    queue: RecoveryStage<'a>,
    first_queued: f64,
    until_queued: Activity,
) -> Vec<RecoveryStage<'a>> {
    let mut replaced = Vec::new();
    for &stage in stages.iter().filter(|stage| stage.from + ROUNDING_SECONDS < queue.from) {
        let mut earlier = RecoveryStage { to: stage.to.min(queue.from), ..stage };
        if stage.activity == Activity::BusyTeam && stage.from + ROUNDING_SECONDS < first_queued {
            earlier = RecoveryStage { activity: until_queued, subject: "a dependency", ..earlier };
        }
        replaced.push(earlier);
    }
    replaced.push(queue);
    let later = stages.iter().filter(|stage| stage.to - ROUNDING_SECONDS > queue.to);
    replaced.extend(later.map(|&stage| RecoveryStage { from: stage.from.max(queue.to), ..stage }));
    replaced
}

/// Returns the activity of each wait on the critical path of a service.
fn activities(service: &str, waits: &[Wait], own_releases: &[String]) -> Vec<Activity> {
    use WaitKind::{BusyTeam, Decision, Detection, Eviction, Notice, Response, Step, Window};
    let mut activities = Vec::new();
    // A runbook step has the activity of the work that follows it, since its own subject is only the operator. So the
    // waits are taken backward.
    let mut following_work = Activity::Work;
    for wait in waits.iter().rev() {
        activities.push(match wait.kind {
            BusyTeam => Activity::BusyTeam,
            Detection | Eviction | Notice | Response | Decision | Window => Activity::Decision,
            Step => following_work,
            _ if own_releases.contains(&wait.subject) => {
                following_work = Activity::Repair;
                following_work
            }
            _ => {
                // The subject of a wait for an instance has a name such as `db/2`.
                let is_own = wait.subject.split('/').next() == Some(service);
                following_work = if is_own { Activity::Work } else { Activity::Dependency };
                following_work
            }
        });
    }
    activities.reverse();
    activities
}

/// Lists the tasks of a trial, and assigns each to the first person of its team who is free.
fn tasks(record: &TrialRecord, start: f64, system: &System) -> Vec<ScheduledTask> {
    // For each person of each team: when their last task ends.
    let mut busy_until: Table<Person, Vec<f64>> = Table::with_len(system.operations.people.len());
    let mut tasks = Vec::new();
    for assignment in record.trace.journal.assignments.iter().filter(|assignment| assignment.start < assignment.end) {
        let person = occupy_first_free(&mut busy_until[assignment.team], assignment.start, assignment.end);
        let text = describe_task(assignment.task, system);
        let team = system.person(assignment.team).name.clone();
        tasks.push(ScheduledTask {
            team,
            person: person + 1,
            from: assignment.start - start,
            to: assignment.end - start,
            text,
        });
    }
    tasks.sort_by(|a, b| (&a.team, a.person).cmp(&(&b.team, b.person)));
    tasks
}

/// Makes the first person who is free at `start` busy until `end`, and returns their index. If all are busy, a further
/// person is added.
fn occupy_first_free(busy_until: &mut Vec<f64>, start: f64, end: f64) -> usize {
    if let Some(free) = busy_until.iter().position(|until| *until <= start) {
        busy_until[free] = end;
        return free;
    }
    busy_until.push(end);
    busy_until.len() - 1
}

fn describe_task(task: Task, system: &System) -> String {
    match task {
        Task::Repair(mode) => format!("repairs {}", system.name_of(system.failure_mode(mode).component)),
        Task::Runbook(runbook) => {
            let spec = system.runbook(runbook);
            match &spec.name {
                Some(name) => format!("runs {name}"),
                None => RunbookStage::Does(0).action(spec, RestoreCause::default(), system),
            }
        }
    }
}

/// Returns the descriptions of the operators' steps that take no time, among the runbooks that have run.
fn empty_steps(record: &TrialRecord, system: &System) -> BTreeSet<String> {
    let mut steps = BTreeSet::new();
    for spec in record.operations.executed_runbooks.iter().map(|execution| system.runbook(execution.runbook)) {
        let person = system.person(spec.by);
        let notices_at_once =
            person.notice.mean() + spec.lasts == 0.0 && person.hours.is_none() && person.response.is_none();
        if notices_at_once {
            for cause in [RestoreCause::Corruption, RestoreCause::Destruction, RestoreCause::Outage] {
                steps.insert(RunbookStage::Notices.describe(spec, cause, system));
            }
        }
        if person.decide.mean() == 0.0 && spec.name.is_none() {
            steps.insert(RunbookStage::Decides.describe(spec, RestoreCause::default(), system));
        }
    }
    steps
}
