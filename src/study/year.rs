//! Adds the annual estimate to a report, with the verdicts and the costs that follow from it.
//!
//! The estimate follows a *sampling plan*, which says how its trials are allocated. Designs that are compared can share
//! the plan of their baseline, which makes their differences more precise.

use crate::annual::{self, Annual, BaselinePlan};
use crate::execution::context::Context;
use crate::objective::CompiledObjective;
use crate::{conditions, impact};
use hadr_record::annual::{Estimates, LossMeasures};
use hadr_results::{Held, OmittedCause, Report};
use hadr_scenario::Scenario;
use hadr_sim::NormalOperation;
use hadr_sim::system::shortcuts::Shortcuts;

/// The way in which an annual estimate gets its sampling plan. By default it makes its own plan.
#[derive(Clone, Copy, Default)]
pub(crate) struct Planning<'a> {
    /// The plan of another design's estimate, which this estimate uses too.
    pub baseline: Option<&'a BaselinePlan>,
    /// For the baseline of a sensitivity study, the smallest change that matters, in seconds of downtime a year.
    pub screening_threshold: Option<f64>,
}

impl<'a> Planning<'a> {
    /// Takes the plan of another design's estimate, if that design has one.
    pub fn like(baseline: Option<&'a BaselinePlan>) -> Self {
        Self { baseline, screening_threshold: None }
    }
}

/// Adds the annual estimate to a report, and returns its sampling plan. If the design has many equal sites that cannot
/// affect each other, only a sample of them is simulated. Only here does a primary return from a worse place by default.
pub(crate) fn estimate(
    context: &Context,
    scenario: &Scenario,
    planning: Planning,
    report: &mut Report,
) -> Option<BaselinePlan> {
    let sample = context.system.repeats.sites.sample(scenario);
    let has_weekly_failbacks = NormalOperation::of(context.system).has_weekly_failbacks();
    if sample.is_none() && !has_weekly_failbacks {
        return simulate(context, scenario, planning, report);
    }
    let scenario = sample.as_ref().unwrap_or(scenario);
    let mut system = Shortcuts::of(context.system).compile(scenario);
    if has_weekly_failbacks {
        system = system.with_weekly_failbacks();
    }
    let objectives = CompiledObjective::all(scenario, &system);
    context.with_part(&system, &objectives, |context| simulate(context, scenario, planning, report))
}

/// Returns whether the design misses an annual objective. This runs only the annual estimate, and no trials of single
/// failures.
pub(crate) fn misses_objective(context: &Context, scenario: &Scenario) -> bool {
    if !scenario.has_annual_objectives() {
        return false;
    }
    let mut report = impact::empty(scenario, context.system);
    for objective in context.objectives {
        objective.add_verdict(objective.untested(), Vec::new(), &mut report);
    }
    estimate(context, scenario, Planning::default(), &mut report);
    report.objectives.iter().any(|verdict| verdict.verdict == Held::Missed)
}

/// Runs the annual estimate of the context's system, and adds its results to the report. Returns the sampling plan,
/// even if the estimate has no result.
fn simulate(context: &Context, scenario: &Scenario, planning: Planning, report: &mut Report) -> Option<BaselinePlan> {
    let system = context.system;
    let losses = &LossMeasures::new(scenario, system);
    let run = || annual::run(context, &scenario.study.year, losses, planning.baseline, planning.screening_threshold);
    let Annual { result, baseline } = context.reused(Some("year".into()), run)?;
    let Some((estimates, summary)) = result else { return Some(baseline) };
    if context.exceeded_limit.get().is_some() {
        return Some(baseline);
    }

    hadr_record::annual::add_rows(&estimates, system, report);
    judge_annual_objectives(context, &estimates, losses, report);
    report.sampling.push(summary);
    report.omitted_causes = OmittedCause::all(scenario);

    report.add_downtime_cost(scenario);
    for objective in context.objectives {
        objective.add_credits(&estimates, system, report);
    }
    report.standing.endless_outage = annual::endless::outage(&estimates, context.objectives, scenario, system);
    hadr_record::annual::add_risks(&estimates.losses, losses, system, report);
    Some(baseline)
}

/// Completes the verdicts of the objectives on availability and data loss, and adds their notes, reasons and rows.
fn judge_annual_objectives(context: &Context, estimates: &Estimates, losses: &LossMeasures, report: &mut Report) {
    let system = context.system;
    // The report has no verdicts if another process simulates the failures, and the loop then does nothing.
    for (number, objective) in context.objectives.iter().enumerate().take(report.objectives.len()) {
        let verdict = &mut report.objectives[number];
        let mut notes = objective.judge_availability(verdict, estimates, system);
        notes.extend(objective.judge_losses(verdict, &estimates.losses, losses, system));
        if verdict.verdict == Held::Met && objective.is_annual() {
            conditions::complete_annual(number, objective.missed_at_full_service(estimates, system), report);
            report.objectives[number].candidates.extend(objective.question_on_windows(estimates, system));
        }
        if !notes.is_empty() {
            report.objectives[number].set_notes(notes);
        }
        let of_losses = objective.loss_reason(&estimates.losses, losses, system);
        if let Some(reason) = objective.downtime_reason(estimates, system).or(of_losses) {
            report.objectives[number].reason = Some(reason);
        }
        objective.add_annual_rows(number, estimates, system, report);
    }
}
