//! Builds the findings that only the trials can give.
//!
//! These are crash loops, lasting collapses, and actions and runbook steps without effect. In a *crash loop*, each
//! instance that returns is overloaded and crashes again. In a *lasting collapse*, retries keep a pool overloaded even
//! with all servers up.

use hadr_core::event::{EventKind, Subject, SubjectKind, TimelineEvent};
use hadr_record::{Outcome, TrialRecord};
use hadr_results::failure::overload::OVERLOAD_THRESHOLD;
use hadr_results::figure::amount::percent;
use hadr_results::objective::remark::{Effect, Remark};
use hadr_results::report::finding::and_others;
use hadr_results::report::names::Names;
use hadr_results::{ALWAYS, Loss, Report};
use hadr_scenario::{Design, Scenario};
use hadr_sim::system::{Service, System};
use hadr_sim::{LoggedEvent, NoEffect};
use std::collections::BTreeSet;

/// Returns the findings of the trial of `normal` operation, and of the trials of the failures.
pub(crate) fn collect(
    normal: &TrialRecord,
    outcomes: &[Outcome],
    scenario: &Scenario,
    system: &System,
    names: &Names,
) -> Vec<Remark> {
    let mut findings = crash_loops(normal, outcomes, system, names);
    for outcome in outcomes.iter().filter(|outcome| outcome.failure.is_scripted()) {
        let incident = &outcome.failure;
        for logged in &outcome.mean_time_record.trace.no_effects {
            findings.push(no_effect(incident, &logged.event, names));
        }
    }
    if !scenario.runbooks.is_empty() {
        findings.extend(failed_steps(outcomes, system, names));
    }
    findings
}

/// Makes the finding on an action of a scripted incident that has no effect.
fn no_effect(incident: &Loss, event: &TimelineEvent, names: &Names) -> Remark {
    Remark::new("no_effect", Effect::Doubt, format!("{}: {}", incident.name, names.titled(&event.to_string())))
        .about(Subject::new(SubjectKind::Incident, &incident.name), format!("incidents.{}", incident.of))
        .with("when", &incident.name)
        .with("event", event)
}

/// Returns a finding for each service that gets into a crash loop. The finding names `normal` operation if the loop
/// occurs there, and otherwise the first failure in which it occurs.
fn crash_loops(normal: &TrialRecord, outcomes: &[Outcome], system: &System, names: &Names) -> Vec<Remark> {
    let mut seen = BTreeSet::new();
    let mut findings = Vec::new();
    let failures = outcomes.iter().map(|outcome| (&*outcome.failure.name, &outcome.mean_time_record));
    for (when, record) in std::iter::once((ALWAYS, normal)).chain(failures) {
        for &service in &record.crash_loops {
            if !seen.contains(&service) {
                seen.insert(service);
                findings.push(crash_loop(service, Some(when), system, names));
            }
        }
    }
    findings
}

/// Returns a finding for each pool whose retries alone exceed its capacity at the peak of `normal` operation.
pub(crate) fn lasting_collapses(normal: &TrialRecord, system: &System, names: &Names) -> Vec<Remark> {
    let mut findings = Vec::new();
    for pool in &system.graph.collapsing {
        let spec = system.service(pool.0);
        let attempts_per_request = f64::from(1 + spec.retries);
        let utilization = normal.loads.peaks[pool.0 as usize] * attempts_per_request / spec.capacity;
        if spec.retries > 0 && utilization > OVERLOAD_THRESHOLD {
            let text = format!(
                "no repair ends a collapse of {}, since retries keep it at {} with all servers up, and the annual \
                 figures assume that nobody intervenes",
                names.titled(&spec.name),
                percent(utilization)
            );
            let finding = Remark::new("lasting_collapse", Effect::Doubt, text)
                .advise("; shed load, retry less, or add capacity")
                .about(Subject::service(&spec.name), format!("services.{}.collapses", spec.name))
                .with("utilization", utilization);
            findings.push(finding);
        }
    }
    findings
}

/// Adds a finding for each crash loop that has occurred in the annual estimate, unless a listed failure has the same
/// loop.
pub(crate) fn add_crash_loops(services: &BTreeSet<Service>, scenario: &Scenario, system: &System, report: &mut Report) {
    for &service in services {
        let finding = crash_loop(service, None, system, &Names::new(report, scenario));
        if report.findings.iter().all(|known| known.key != finding.key) {
            report.add_finding(finding, None);
        }
    }
}

/// Makes the finding on a crash loop. `when` is `None` if the loop has occurred only in the annual estimate.
fn crash_loop(service: Service, when: Option<&str>, system: &System, names: &Names) -> Remark {
    let name = &system.service(service).name;
    let text = format!(
        "{}: {} is in a crash loop, as each instance that returns is overloaded again",
        when.map_or("in the annual estimate".into(), |when| names.equal_failures(when)),
        names.titled(name)
    );
    Remark::new("crash_loop", Effect::Doubt, text)
        .advise("; add capacity, or set `overload: refuse`")
        .about(Subject::service(name), format!("services.{name}.overload"))
        .with("when", when)
}

/// A runbook step that fails harmfully (see [`is_harmful_failed_step`]), with the single failures after which it does.
struct FailedStep<'a> {
    event: &'a TimelineEvent,
    failures: Vec<&'a Loss>,
}

/// Returns a finding for each [`FailedStep`].
fn failed_steps(outcomes: &[Outcome], system: &System, names: &Names) -> Vec<Remark> {
    let mut steps: Vec<FailedStep> = Vec::new();
    for Outcome { failure, mean_time_record: record, .. } in outcomes {
        let is_single_failure = !failure.is_scripted() && !failure.is_sequence();
        if !is_single_failure {
            continue;
        }
        for logged in record.trace.no_effects.iter().filter(|logged| is_harmful_failed_step(record, logged, system)) {
            match steps.iter_mut().find(|step| step.event.repeats(&logged.event)) {
                Some(step) => step.failures.push(failure),
                None => steps.push(FailedStep { event: &logged.event, failures: vec![failure] }),
            }
        }
    }

    steps.iter().map(|step| failed_step(step.event, &step.failures, names)).collect()
}

/// Makes the finding on one step. The finding names the first of the `failures`, and counts the others. A failure that
/// was tried at several times of the week counts once.
fn failed_step(event: &TimelineEvent, failures: &[&Loss], names: &Names) -> Remark {
    let when = &failures[0].name;
    let distinct: BTreeSet<&str> = failures.iter().map(|failure| failure.usual_name()).collect();
    let other_failures = distinct.len() - 1;
    let text = format!(
        "{}{}: {}",
        names.equal_failures(when),
        and_others(other_failures, "other failure"),
        names.titled(&event.to_string())
    );
    Remark::new("failed_step", Effect::Doubt, text)
        .about(event.subject.clone(), "runbooks".into())
        .with("when", when)
        .with("other_failures", other_failures)
        .with("event", event)
}

/// Returns whether a runbook step has failed harmfully: while users lack full service, or so that a failback never
/// happens. After a single failure, any other step without effect is routine.
fn is_harmful_failed_step(record: &TrialRecord, logged: &LoggedEvent, system: &System) -> bool {
    let has_failed = logged.no_effect == Some(NoEffect::Failed);
    has_failed && (lacks_full_service(record, logged.at) || ends_failback(record, logged, system))
}

/// Returns whether an event is the abort of a runbook that was to fail back, and is not run again.
fn ends_failback(record: &TrialRecord, logged: &LoggedEvent, system: &System) -> bool {
    if !matches!(logged.event.kind, EventKind::RunbookAborted { .. }) {
        return false;
    }
    let runs = &record.operations.executed_runbooks;
    for (index, run) in runs.iter().enumerate() {
        let is_aborted_run =
            run.ended == logged.at && system.runbook_subject(run.runbook).as_ref() == Some(&logged.event.subject);
        if !is_aborted_run {
            continue;
        }
        let fails_back = system.runbook(run.runbook).failbacks().next().is_some();
        let runs_again = runs[index + 1..].iter().any(|later| later.runbook == run.runbook);
        if fails_back && !runs_again {
            return true;
        }
    }
    false
}

/// Returns whether some users are down or degraded at a time.
fn lacks_full_service(record: &TrialRecord, at: f64) -> bool {
    let mut outages = record.user_groups.iter().flat_map(|group| group.interruptions(0.0, true));
    outages.any(|(from, to)| (from..to).contains(&at))
}

/// Gives each finding of the trials the line of its key in the file. If that key is only assumed, its assumption is
/// marked as decisive instead.
pub(crate) fn add_lines(report: &mut Report, design: &Design) {
    for finding in &mut report.findings {
        match report.assumed.iter_mut().find(|assumption| assumption.path == finding.key) {
            Some(assumption) => assumption.decides = true,
            None => finding.line = design.line(&finding.key),
        }
    }
}
