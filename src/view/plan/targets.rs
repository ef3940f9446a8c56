//! Writes the required and the achieved RTO and RPO of each service as CSV.
//!
//! Two kinds of result exist only for the worst of the services that an objective covers: that of an RPO which names no
//! service, and that of an RTO in a drill. [`SharedResult`] tells what follows from them for each service.

use super::schedule::planned;
use super::{DrilledStep, drill_verdict};
use crate::csv;
use crate::failure::timeline::clock;
use crate::failure::which::which;
use crate::format::terms;
use crate::objective::applications::{conditions, main_wait};
use crate::objective::objectives::has_figure;
use hadr_results::drill::judgment::{Judgment, judge};
use hadr_results::drill::matching::{Matching, MeasuredStep, Sheet};
use hadr_results::estate::{Application, TargetResult, applications_of, named_services, requirements};
use hadr_results::{Held, Metric, Report, Verdict};

const HEADER: &str = "service,rto,recovery_time,rto_verdict,rpo,data_loss,rpo_verdict,verdict,main_wait,conditions";

/// Renders the required and the achieved RTO and RPO of each service that an objective names, as CSV. Times are
/// h:mm:ss.
pub fn targets_csv(report: &Report) -> String {
    write(report, None)
}

/// Renders [`targets_csv`] with the recovery times that a drill of the failure `when` has measured, and with their
/// verdicts. If `drill` is empty, all figures are simulated.
pub fn drilled_targets_csv(report: &Report, when: &str, drill: &[MeasuredStep]) -> Result<String, String> {
    if drill.is_empty() {
        return Ok(targets_csv(report));
    }
    let name = which(report, Some(when))?;
    let sheet = Sheet::new(drill);
    let matching = Matching::new(report, name, &sheet);
    // This refuses the sheet of an unrelated plan.
    DrilledStep::all(report, &matching)?;
    Ok(write(report, Some(&judge(report, name, &matching))))
}

/// The result of one service against its RTO or its RPO.
struct Target {
    limit: Option<f64>,
    /// The figure as the file has it, which is empty if it is unknown.
    achieved: String,
    verdict: Held,
    /// A sentence for the column `conditions`, unless the figure is the service's own and is simulated.
    source: Option<String>,
}

/// The result of an objective for the worst of the services that it covers.
struct SharedResult {
    target: Target,
    worst: Option<String>,
}

fn write(report: &Report, drill: Option<&Judgment>) -> String {
    let objectives = planned(report);
    let general_rpos = Vec::from_iter(objectives.iter().copied().filter(|objective| is_general_rpo(objective)));
    let mut applications = applications_of(report, &objectives);
    applications.retain(|application| application.verdict.is_some());
    // Sort by recovery time. Times are not negative, so their bits sort in the same order. An unknown time goes last.
    let recovery_time = |rto: &TargetResult| rto.value.map_or(u64::MAX, f64::to_bits);
    applications
        .sort_by_cached_key(|application| (application.rto.as_ref().map(recovery_time), application.name.clone()));
    let requirements = requirements(report);
    let mut records = Vec::new();
    for application in &applications {
        let measured = drill.and_then(|drill| measured_rto(report, drill, application));
        let wait = if measured.is_some() { "" } else { main_wait(application) };
        let rto = measured.or_else(|| application.rto.as_ref().map(|rto| Target::own(rto, "never")));
        let rpo = worst_rpo(report, &general_rpos, &application.name, application.rpo.as_ref());
        let mut notes = conditions(application, &requirements);
        if drill.is_some() {
            let simulated = if notes.is_empty() { notes } else { format!(" In the simulation: {notes}") };
            notes = format!("What the drill did not measure is simulated.{simulated}");
        }
        records.push(record(&application.name, [rto, rpo], wait, &notes));
    }
    // A service without a target of its own gets a row if it keeps an RPO from passing.
    for objective in general_rpos.iter().filter(|objective| objective.verdict != Held::Met) {
        if let Some(service) = worst_subject(objective)
            && records.iter().all(|record| record[0] != service)
        {
            records.push(record(service, [None, worst_rpo(report, &general_rpos, service, None)], "", ""));
        }
    }
    csv::write(HEADER, records.into_iter())
}

/// Whether an objective is a simulated RPO that names no service, and so covers all that hold data.
fn is_general_rpo(objective: &Verdict) -> bool {
    let names_none = objective.figure.as_ref().is_some_and(|id| id.measure.only.is_none());
    objective.metric == Metric::DataLost && !objective.is_annual() && has_figure(objective) && names_none
}

fn worst_subject(objective: &Verdict) -> Option<&str> {
    objective.figure.as_ref()?.of.as_deref()
}

/// Returns the worst result in a drill among the RTOs of an application, or `None` if the drill judges none.
fn measured_rto(report: &Report, drill: &Judgment, application: &Application) -> Option<Target> {
    let is_uninterrupted = application.rto.as_ref().is_some_and(|rto| rto.value == Some(0.0));
    let mut targets = Vec::new();
    for (objective, finding) in &drill.rtos {
        let services = named_services(report, objective);
        if is_uninterrupted || !services.contains(&application.name) {
            continue;
        }
        let source =
            format!("Drill of “{}”: {}.", report.titled(&objective.name), drill_verdict::describe(report, finding));
        let target = Target {
            limit: report.stated_limit(objective),
            achieved: finding.recovery.as_ref().ok().map_or_default(|recovery| clock(recovery.time, 0)),
            verdict: finding.verdict,
            source: Some(source),
        };
        let worst = if services.len() == 1 { Some(application.name.as_str()) } else { finding.service };
        targets.push(SharedResult { target, worst: worst.map(String::from) }.of(&application.name));
    }
    targets.into_iter().min_by_key(Target::severity)
}

/// Returns the worst result of a service among its `own` RPO and the RPOs that name no service.
fn worst_rpo(report: &Report, general: &[&Verdict], service: &str, own: Option<&TargetResult>) -> Option<Target> {
    let mut targets = Vec::from_iter(own.map(|rpo| Target::own(rpo, "all data")));
    let loses_data = || report.rows.iter().any(|row| row.metric == Metric::DataLost && row.of == service);
    for objective in general {
        let worst = worst_subject(objective);
        let is_met = objective.verdict == Held::Met;
        // The result of another service says less than the service's own.
        let applies = if own.is_some() { !is_met && worst == Some(service) } else { is_met || loses_data() };
        if !applies {
            continue;
        }
        let is_unbounded_lag = objective.judged(&[]).is_some_and(|figure| figure.is_unbounded_lag());
        let of_worst = worst.map_or_default(|worst| format!(" ({})", report.titled(worst)));
        let name = report.titled(&objective.name);
        let target = Target {
            limit: report.stated_limit(objective),
            achieved: achieved(objective.value, if is_unbounded_lag { "unbounded" } else { "all data" }),
            verdict: objective.verdict,
            source: Some(format!("The RPO “{name}” is judged by the largest loss of any service{of_worst}.")),
        };
        targets.push(SharedResult { target, worst: worst.map(String::from) }.of(service));
    }
    targets.into_iter().min_by_key(Target::severity)
}

/// Returns the row of a service, whose verdict is the worse of those on its RTO and its RPO.
fn record(service: &str, targets: [Option<Target>; 2], main_wait: &str, notes: &str) -> Vec<String> {
    let mut record = vec![service.to_owned()];
    for target in &targets {
        record.extend(target.as_ref().map_or_default(Target::cells));
    }
    let verdict = Held::worst(targets.iter().flatten().map(|target| target.verdict)).unwrap_or(Held::Untested);
    let sources = targets.iter().flatten().filter_map(|target| target.source.as_deref());
    let sentences = Vec::from_iter(sources.chain([notes]).filter(|text| !text.is_empty()));
    record.extend([terms::verdict_word(verdict).into(), main_wait.into(), sentences.join(" ")]);
    record
}

/// Formats a figure. `without_end` is the word for an infinite one.
fn achieved(seconds: f64, without_end: &str) -> String {
    if seconds.is_infinite() { without_end.into() } else { clock(seconds, 0) }
}

impl Target {
    /// Returns the simulated result of an objective that names the service.
    fn own(result: &TargetResult, without_end: &str) -> Self {
        let without_end = if result.is_unbounded_lag { "unbounded" } else { without_end };
        Self {
            limit: result.limit,
            achieved: result.value.map_or_default(|seconds| achieved(seconds, without_end)),
            verdict: if result.is_at_risk() { Held::Undecided } else { result.verdict },
            source: None,
        }
    }

    /// Returns a key that sorts the worst verdict first, and among equal verdicts the strictest limit.
    fn severity(&self) -> (usize, u64) {
        (self.verdict.rank(), self.limit.map_or(u64::MAX, f64::to_bits))
    }

    fn cells(&self) -> [String; 3] {
        let limit = self.limit.map_or_default(|limit| clock(limit, 0));
        [limit, self.achieved.clone(), terms::verdict_word(self.verdict).into()]
    }
}

impl SharedResult {
    /// Returns the result of one service. A pass holds for all services, with the figure as an upper bound. A miss
    /// shows neither the figure nor the verdict of any service but the worst.
    fn of(self, service: &str) -> Target {
        let Self { target, worst } = self;
        if target.verdict == Held::Met || worst.as_deref() == Some(service) {
            return target;
        }
        let verdict = if target.verdict == Held::Missed { Held::Undecided } else { target.verdict };
        Target { achieved: String::new(), verdict, ..target }
    }
}
