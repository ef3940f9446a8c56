//! Finds the *idle waits*: durations that the file states, but that delay no recovery.
//!
//! An idle wait may be a mistake in the model, such as a step of a runbook that nothing waits for. To find one, the
//! wait is made much longer and the failures are repeated: it is idle if no figure changes. If adding the idle waits to
//! the recoveries would miss an objective, the pass gets an open question.
//!
//! A wait *concerns* a failure if the author of the file may expect the wait in the recovery from that failure. A wait
//! that concerns no failure is not tried: an example is the response time of a person who acts only after a second
//! failure. A wait on a critical path needs no trial either, since it is known to delay a recovery.

use super::challenge::{Challenge, ChallengeInputs, Pass, Test};
use super::evidence::{Evidence, counts_for, judged_value, waits_for_repair};
use super::ignored::{self, Warning};
use crate::execution::context::Context;
use crate::execution::scope::Failures;
use crate::failures::case::Case;
use crate::failures::script::Action;
use crate::objective::CompiledObjective;
use crate::search::coverage::Listing;
use crate::search::refine::exceeds;
use crate::structure::independence::{Influence, InterruptionReach};
use crate::trial::failure_study::{FailureStudy, TrialDetail};
use hadr_core::event::EventKind;
use hadr_core::seconds::YEAR;
use hadr_record::baseline::OutageSubject;
use hadr_record::dependencies::Dependencies;
use hadr_record::{Key, TrialRecord, figures};
use hadr_results::figure::failure_id::FailureId;
use hadr_results::objective::question::OpenQuestion;
use hadr_results::objective::reason::Arithmetic;
use hadr_results::{Kind, Loss, Metric, Verdict};
use hadr_scenario::KeyPath;
use hadr_scenario::waits::{self, StatedWait, Waiter};
use hadr_sim::engine::RandomSource;
use hadr_sim::system::dependencies::TriggerSubject;
use hadr_sim::system::shortcuts::Shortcuts;
use hadr_sim::system::{Component, Runbook, System, Trigger};
use hadr_sim::{Injection, Observer, Trial};
use std::collections::{BTreeMap, BTreeSet};

/// A stated wait that delays no recovery may have been meant to delay one.
pub(super) const CHALLENGE: Challenge =
    Challenge { concerns: |objective| objective.limits_outages(), test: Test::Together(examine) };

/// The most trials with a lengthened wait in one design.
const MAX_TRIALS: usize = 200;
/// The limit on the number of trials times the number of services, since a trial takes longer with more services.
const MAX_SERVICE_TRIALS: usize = 10_000;

/// A wait that delays no recovery, or that is suspected of this until [`find`] has tried it.
struct IdleWait<'a> {
    wait: &'a StatedWait,
    /// The key that states the wait in the file.
    path: String,
    /// For each failure, the services and user groups in whose recovery the author of the wait may expect it.
    concerns: Vec<Vec<TriggerSubject>>,
}

impl IdleWait<'_> {
    /// Returns whether the wait is part of a failover, a rescheduling or a replacement. A repair that comes first ends
    /// the outage without it.
    fn is_needless_after_repair(&self) -> bool {
        let (waiter, path) = &self.wait.copies[0];
        let keys = KeyPath::new(path);
        matches!(waiter, Waiter::Person(_))
            || ["failover", "reschedule", "evict_after", "replaced_after"].iter().any(|key| keys.contains_key(key))
    }
}

/// Adds an open question to each pass that the idle waits could reverse.
fn examine(passes: &mut [Pass], inputs: &ChallengeInputs) {
    let idle = find(passes, inputs);
    if idle.is_empty() {
        return;
    }
    for pass in passes {
        pass.found.questions.extend(question(&idle, pass.objective, pass.verdict, inputs.evidence));
    }
}

/// Finds the idle waits of a design. It runs no trials, and returns nothing, if no wait could reverse one of the
/// passes.
fn find<'a>(passes: &[Pass], inputs: &ChallengeInputs<'a>) -> Vec<IdleWait<'a>> {
    let ChallengeInputs { evidence, awaited, verdicts, .. } = *inputs;
    let failures = &evidence.study.context.plan.scope.failures;
    if *failures == Failures::Covered || evidence.study.scenario.is_list_without_rates() {
        return Vec::new();
    }
    let mut candidates = waits::waits_to_test(evidence.design);
    let keys_in_reasons = keys_of_reasons(verdicts);
    let is_on_critical_path = |path: &String| awaited.contains(path) || keys_in_reasons.contains(path);
    // A wait has a copy in each entry that inherits it. If any copy is on a critical path, the wait is not idle.
    candidates.retain(|wait| !wait.copies.iter().any(|(_, path)| is_on_critical_path(path)));
    if candidates.is_empty() {
        return Vec::new();
    }

    let mut trials = WaitTrials::new(evidence);
    let mut suspects = Vec::new();
    for wait in candidates {
        let concerns = trials.concerns(wait);
        if concerns.iter().any(|subjects| !subjects.is_empty()) {
            let (_, path) = &wait.copies[0];
            suspects.push(IdleWait { wait, path: evidence.design.locate(path).path, concerns });
        }
    }
    let could_reverse_a_pass =
        passes.iter().any(|pass| question(&suspects, pass.objective, pass.verdict, evidence).is_some());
    if !could_reverse_a_pass {
        return Vec::new();
    }
    // Only all failures together show that a wait delays nothing.
    if failures.is_only_one() {
        trials.add_other_failures();
    }
    // A suspect that could not be tried in full, because the trials were used up, is not reported.
    suspects.retain(|suspect| trials.changes_a_figure(suspect.wait, &suspect.concerns) == Some(false));
    suspects
}

/// Returns the keys on the critical paths of the verdicts. These paths can come from random trials, and so include a
/// wait that a trial with mean times never reaches, because the repair comes first.
fn keys_of_reasons(verdicts: &[Verdict]) -> BTreeSet<String> {
    let mut keys = BTreeSet::new();
    for reason in verdicts.iter().filter_map(|verdict| verdict.reason.as_ref()) {
        if let Arithmetic::Recovery(path) = &reason.arithmetic {
            keys.extend(path.waits.iter().filter_map(|wait| Some(wait.key.as_ref()?.path.clone())));
        }
    }
    keys
}

/// Returns a question if the pass would be a miss when each idle wait is added to the covered failures that it
/// concerns.
///
/// The figure in the question is an upper bound. For an availability, it is the amount by which the estimate would
/// rise.
fn question(
    idle: &[IdleWait],
    objective: &CompiledObjective,
    verdict: &Verdict,
    evidence: &Evidence,
) -> Option<OpenQuestion> {
    let AddedDelays { figure, worst_failure, longest_delay, wait_numbers } =
        add_delays(idle, objective, verdict, evidence);
    let added_waits = wait_numbers.iter().map(|&number| &idle[number]);
    // The question names the longest of the added waits. If no wait was added, there is no question.
    let IdleWait { wait, path, .. } = added_waits.max_by(|a, b| a.wait.seconds.total_cmp(&b.wait.seconds))?;
    let message = match wait_numbers.len() {
        1 => format!("`{path}` delays no recovery"),
        count => format!("{count} waits, such as `{path}`, delay no recovery"),
    };
    let help = wait.help(evidence.study.scenario).into();
    let warning = Warning { message, help, delay: Some(longest_delay) };
    let value_with_waits = objective.value_under_other_assumption(figure, worst_failure);
    Some(ignored::question(warning, Vec::new(), path.clone(), Some(value_with_waits), evidence))
}

/// The effect on one objective of adding the idle waits to the recoveries that they concern.
#[derive(Default)]
struct AddedDelays {
    /// For an RTO, the longest delayed recovery that exceeds the limit, in seconds. For an annual objective, the sum
    /// of the annual effects of all delays.
    figure: f64,
    /// For an RTO, the label of the failure with that longest recovery.
    worst_failure: Option<String>,
    /// The longest total delay of one failure, in seconds.
    longest_delay: f64,
    /// The positions, in the list of idle waits, of the waits that have been added.
    wait_numbers: BTreeSet<usize>,
}

/// Adds the idle waits to each covered failure that they concern. A failure is left out if it interrupts nothing that
/// the objective limits, or if it meets an RTO even with the delay.
fn add_delays(idle: &[IdleWait], objective: &CompiledObjective, verdict: &Verdict, evidence: &Evidence) -> AddedDelays {
    let system = evidence.system();
    let needed = objective.dependencies(system);
    let mut added = AddedDelays::default();
    for (position, (case, record)) in evidence.failures().enumerate() {
        if !counts_for(objective, case, record) {
            continue;
        }
        let is_repaired_first = waits_for_repair(objective, case, record, system);
        let mut wait_numbers = Vec::new();
        for (number, idle_wait) in idle.iter().enumerate() {
            if is_repaired_first && idle_wait.is_needless_after_repair() {
                continue;
            }
            if idle_wait.concerns[position].iter().any(|&subject| is_needed(&needed, subject)) {
                wait_numbers.push(number);
            }
        }
        let delay: f64 = wait_numbers.iter().map(|&number| idle[number].wait.seconds).sum();
        if objective.limits_recovery() {
            let recovery = judged_value(objective, verdict, case, record, system);
            let delayed_recovery = recovery + delay;
            if recovery == 0.0 || delayed_recovery <= objective.limit() {
                continue;
            }
            if delayed_recovery > added.figure {
                added.figure = delayed_recovery;
                added.worst_failure = Some(case.disruption.label());
            }
        } else {
            let downtimes = objective.downtimes(record, &(case.at..case.at + YEAR), system);
            let has_downtime = downtimes.iter().any(|&time| time > 0.0);
            if !has_downtime {
                continue;
            }
            let Some(mtbf) = case.disruption.mtbf else { continue };
            let time_between_failures = mtbf / f64::from(case.disruption.count());
            added.figure += objective.annual_effect(delay, time_between_failures);
        }
        added.longest_delay = added.longest_delay.max(delay);
        added.wait_numbers.extend(wait_numbers);
    }
    added
}

/// Returns whether a service or a user group is among the dependencies.
fn is_needed(needed: &Dependencies, subject: TriggerSubject) -> bool {
    match subject {
        TriggerSubject::Service(service) => needed.contains(service),
        TriggerSubject::Users(group) => needed.users().contains(&group),
    }
}

/// The failures of a design, repeated with one lengthened wait at a time.
struct WaitTrials<'e, 'a> {
    evidence: &'e Evidence<'a>,
    /// For each failure, what each of its components can interrupt.
    reaches: Vec<Vec<InterruptionReach>>,
    /// The positions of the failures with a recovery that could be delayed: an outage begins, and all outages end.
    recovering: Vec<usize>,
    /// The listed failures that are not in the study, if it is a study of a single failure.
    other_failures: Vec<Case>,
    /// The dependencies of all user groups, and those of each objective.
    needed: Vec<Dependencies>,
    /// The longest finite recovery, in seconds. A wait that is lengthened by this much outlasts all work that runs in
    /// parallel with it.
    longest_recovery: f64,
    /// The signature of each failure in the design as it is written, keyed by the name of the failure. Each is computed
    /// on first use.
    unchanged: BTreeMap<String, TrialSignature>,
    trials_left: usize,
}

impl<'e, 'a> WaitTrials<'e, 'a> {
    fn new(evidence: &'e Evidence<'a>) -> Self {
        let system = evidence.system();
        let influence = Influence::new(system);
        let mut reaches = Vec::new();
        for case in evidence.study.cases {
            reaches.push(case.failures(system).map(|(_, component)| influence.reach(component, system)).collect());
        }
        let all_users: Vec<OutageSubject> =
            (0..system.user_groups.len()).map(|group| OutageSubject::Users { group, full: true }).collect();
        let mut needed = vec![Dependencies::of_all(&all_users, system)];
        needed.extend(evidence.study.context.objectives.iter().map(|objective| objective.dependencies(system)));
        let mut recovering = Vec::new();
        for (position, outcome) in evidence.outcomes.iter().enumerate() {
            if has_recovery(&outcome.mean_time_record, evidence) {
                recovering.push(position);
            }
        }
        let figures = evidence.outcomes.iter().flat_map(|outcome| outcome.mean_time_figures.iter());
        Self {
            evidence,
            recovering,
            reaches,
            other_failures: Vec::new(),
            needed,
            longest_recovery: longest_recovery(figures),
            unchanged: BTreeMap::new(),
            trials_left: MAX_TRIALS.min(MAX_SERVICE_TRIALS / system.services.len().max(1)),
        }
    }

    /// Adds all listed failures to the trials, for a study that has only a single failure.
    fn add_other_failures(&mut self) {
        let evidence = self.evidence;
        self.other_failures = evidence.run_extra_trials(|study| Listing::new(study, None).listed).unwrap_or_default();
        for case in &self.other_failures {
            let observed = TrialSignature::unchanged(case, evidence);
            let figures = observed.figures.iter().map(|figure| (&figure.key, &figure.value));
            self.longest_recovery = self.longest_recovery.max(longest_recovery(figures));
            self.unchanged.insert(case.disruption.name.clone(), observed);
        }
    }

    /// Returns, for each failure, the services and user groups in whose recovery the wait may be expected.
    fn concerns(&self, wait: &StatedWait) -> Vec<Vec<TriggerSubject>> {
        let mut by_failure = vec![Vec::new(); self.reaches.len()];
        for (waiter, _) in wait.copies.iter().filter(|(waiter, _)| !self.is_aborted(waiter)) {
            for expectation in expectations(waiter, self.evidence.system()) {
                if !self.needed.iter().any(|needed| is_needed(needed, expectation.subject)) {
                    continue;
                }
                for &position in &self.recovering {
                    if self.applies_to_failure(&expectation, position) {
                        by_failure[position].push(expectation.subject);
                    }
                }
            }
        }
        by_failure
    }

    /// Returns whether the failure at this position leads to the recovery in which a wait is expected.
    fn applies_to_failure(&self, expectation: &Expectation, position: usize) -> bool {
        let record = &self.evidence.outcomes[position].mean_time_record;
        if let Some(runbook) = expectation.runbook {
            return record.operations.executed_runbooks.iter().any(|execution| execution.runbook == runbook);
        }
        match expectation.subject {
            TriggerSubject::Service(service) => self.reaches[position].iter().any(|reach| reach.has_service(service)),
            TriggerSubject::Users(group) => !record.user_groups[group as usize].is_unaffected(),
        }
    }

    /// Returns whether the owner of a wait is a runbook that is aborted in some failure. The steps that the runbook
    /// does not reach may be meant for that failure, so they are not reported as idle.
    fn is_aborted(&self, waiter: &Waiter) -> bool {
        let Waiter::Runbook(name) = waiter else { return false };
        let mut events = self.evidence.failures().flat_map(|(_, record)| &record.trace.log).map(|logged| &logged.event);
        events.any(|event| matches!(event.kind, EventKind::RunbookAborted { .. }) && event.subject.name == *name)
    }

    /// Returns whether lengthening a wait changes any trial, or `None` if the trials are used up first. A trial that
    /// goes wrong counts as a change.
    fn changes_a_figure(&mut self, wait: &StatedWait, concerns: &[Vec<TriggerSubject>]) -> Option<bool> {
        if self.trials_left == 0 {
            return None;
        }
        let evidence = self.evidence;
        let study = evidence.study;
        // The failures that the wait concerns come first, since they are the most likely to show a change.
        let mut cases = Vec::new();
        let mut unconcerned_cases = Vec::new();
        for (case, subjects) in study.cases.iter().zip(concerns) {
            if subjects.is_empty() {
                unconcerned_cases.push(case);
            } else {
                cases.push(case);
            }
        }
        let trigger_cases = lost_triggers(wait, concerns, evidence.system());
        cases.extend(unconcerned_cases);
        cases.extend(&self.other_failures);
        cases.extend(&trigger_cases);

        let scenario = &wait.lengthened(study.scenario, self.longest_recovery);
        let system = &Shortcuts::of(evidence.system()).compile(scenario);
        let objectives = &CompiledObjective::all(scenario, system);
        for case in cases {
            if self.trials_left == 0 {
                return None;
            }
            self.trials_left -= 1;
            let run_trial = |context: &Context| {
                let lengthened_study =
                    FailureStudy { context, cases: &[], scenario, unlimited: None, baseline: None, known: None };
                TrialSignature::of(case, &lengthened_study)
            };
            let lengthened =
                study.context.run_optional(|context| Some(context.with_part(system, objectives, run_trial)));
            let name = case.disruption.name.clone();
            let unchanged = self.unchanged.entry(name).or_insert_with(|| TrialSignature::unchanged(case, evidence));
            let Some(lengthened) = lengthened else { return Some(true) };
            if study.context.is_stopped() || lengthened.differs_from(unchanged) {
                return Some(true);
            }
        }
        Some(false)
    }
}

/// Returns whether a trial has a recovery that a wait could delay: an outage begins, and all outages end.
fn has_recovery(record: &TrialRecord, evidence: &Evidence) -> bool {
    let mut harm = record.severity();
    for rto in evidence.study.context.objectives.iter().filter(|objective| objective.limits_recovery()) {
        harm = harm.max(rto.measure(record, evidence.system()));
    }
    harm > 0.0 && harm.is_finite()
}

/// Returns the longest finite recovery time among some figures, in seconds.
fn longest_recovery<'f>(figures: impl Iterator<Item = (&'f Key, &'f f64)>) -> f64 {
    let mut longest = 0.0;
    for (key, &time) in figures {
        if key.metric == Metric::TimeToRecover && !key.is_objective() && time.is_finite() {
            longest = time.max(longest);
        }
    }
    longest
}

/// Returns a case for each service whose failure triggers the person or runbook with the wait. In that case, all
/// instances of the service fail and nothing else does.
///
/// The listed failures may lack such a case. It takes several failures at once, and the loss of a whole site is no
/// substitute, because that loss can make the runbook needless.
fn lost_triggers(wait: &StatedWait, concerns: &[Vec<TriggerSubject>], system: &System) -> Vec<Case> {
    /// The time of the loss, in seconds on the trial's clock.
    const START: f64 = 60.0;
    let (waiter, _) = &wait.copies[0];
    if !matches!(waiter, Waiter::Person(_) | Waiter::Runbook(_)) {
        return Vec::new();
    }
    let mut services = BTreeSet::new();
    for subject in concerns.iter().flatten() {
        if let TriggerSubject::Service(service) = *subject {
            services.insert(service);
        }
    }
    let mut cases = Vec::new();
    for spec in services.into_iter().map(|service| system.service(service)).filter(|spec| !spec.instances.is_empty()) {
        let fail = |instance| Action::new(START, Injection::Fail(Component::Instance(instance), false));
        let id = FailureId::event(&format!("all of {}", spec.name));
        let disruption = Loss::new(id, Kind::Service, Vec::new(), spec.name.clone(), 1, f64::INFINITY);
        cases.push(Case::new(disruption, spec.instances.iter().map(fail).collect()));
    }
    cases
}

/// A service or a user group in whose recovery a wait may be expected.
struct Expectation {
    subject: TriggerSubject,
    /// The runbook that has the wait, if it is implicit. An implicit runbook is a last resort, so its wait is expected
    /// only in the failures in which it has run. This is `None` for a stated runbook, which its author expects to run.
    runbook: Option<Runbook>,
}

/// Returns the recoveries in which the waits of an entry may be expected.
fn expectations(waiter: &Waiter, system: &System) -> Vec<Expectation> {
    let mut expectations = Vec::new();
    match waiter {
        Waiter::Service(name) => {
            for (service, _) in (0..).zip(&system.services).filter(|(_, spec)| spec.name == *name) {
                expectations.push(Expectation { subject: TriggerSubject::Service(service), runbook: None });
            }
        }
        Waiter::Users(name) => {
            for (group, _) in (0..).zip(&system.user_groups).filter(|(_, spec)| spec.name == *name) {
                expectations.push(Expectation { subject: TriggerSubject::Users(group), runbook: None });
            }
        }
        Waiter::Restore(_) | Waiter::Person(_) | Waiter::Runbook(_) => {}
    }
    for (runbook, spec) in (0..).zip(&system.operations.runbooks) {
        let has_wait = match (waiter, spec.when) {
            // These runbooks are not part of the recovery from an outage.
            (_, Trigger::Recovered(_) | Trigger::Diverged(_)) => false,
            (Waiter::Restore(name), Trigger::Corrupt(service)) => system.service(service).name == *name,
            (Waiter::Person(name), _) => system.person(spec.by).name == *name,
            (Waiter::Runbook(name), _) => system.runbook_subject(runbook).is_some_and(|stated| stated.name == *name),
            _ => false,
        };
        if has_wait {
            let runbook = if spec.name.is_none() { Some(runbook) } else { None };
            expectations.push(Expectation { subject: spec.when.subject(system), runbook });
        }
    }
    expectations
}

struct KeyedFigure {
    key: Key,
    value: f64,
}

/// What a lengthened wait may change in a trial: outages, lost data, loads, and when servers are up. The times of the
/// steps themselves, and the reasons for which users wait, are left out.
#[derive(Default)]
struct TrialSignature {
    figures: Vec<KeyedFigure>,
    /// The times at which any instance has changed its state.
    changes: Vec<f64>,
}

impl TrialSignature {
    /// Runs a case with mean times, and returns the signature of that trial.
    fn of(case: &Case, study: &FailureStudy) -> Self {
        let system = study.context.system;
        let mut signature = Self::default();
        let record = study.simulate(
            &mut Trial::new(system),
            case,
            RandomSource::Expected,
            TrialDetail::Observed(&mut signature),
        );
        let mut values = figures(&record, system);
        values.retain(|(key, _)| key.metric != Metric::Waiting);
        values.extend(study.objective_values(case, &record));
        signature.figures = values.into_iter().map(|(key, value)| KeyedFigure { key, value }).collect();
        // The value of an RTO is only that of its slowest subject, so the interruption of each subject is added.
        for (number, objective) in
            (0..).zip(study.context.objectives).filter(|(_, objective)| objective.limits_recovery())
        {
            for interruption in objective.covered_interruptions(&record, system) {
                signature.figures.push(KeyedFigure { key: Key::objective(number), value: interruption.duration() });
            }
        }
        signature
    }

    /// Observes a failure in the design as it is written.
    fn unchanged(case: &Case, evidence: &Evidence) -> Self {
        evidence
            .run_extra_trials(|study| Self::of(case, &FailureStudy { baseline: None, ..*study }))
            .unwrap_or_default()
    }

    fn differs_from(&self, other: &Self) -> bool {
        if self.changes != other.changes || self.figures.len() != other.figures.len() {
            return true;
        }
        let differ =
            |a: &KeyedFigure, b: &KeyedFigure| a.key != b.key || exceeds(a.value, b.value) || exceeds(b.value, a.value);
        self.figures.iter().zip(&other.figures).any(|(a, b)| differ(a, b))
    }
}

impl Observer for TrialSignature {
    fn before(&mut self, _: &Trial) {}

    fn after(&mut self, trial: &Trial) {
        if !trial.health.changed().is_empty() {
            self.changes.push(trial.clock.now);
        }
    }
}
