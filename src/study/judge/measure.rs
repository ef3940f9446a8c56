//! The first step of a judgment: the trials of the failures, the annual estimate, and both again for other values of
//! the uncertain inputs.

use super::challenge::{self, Measurement};
use super::reuse::{BaselineWork, Reuse};
use super::{Judge, passing_services};
use crate::annual::BaselinePlan;
use crate::execution::context::Context;
use crate::execution::plan::{StudyPlan, Task};
use crate::execution::reference::Reference;
use crate::execution::reuse::Memo;
use crate::execution::scope::{Extent, Failures, Scope, Year};
use crate::execution::screen::{Grain, Screen, Times};
use crate::execution::sections::Sections;
use crate::objective::CompiledObjective;
use crate::year::{self, Planning};
use crate::{conditions, findings, impact};
use hadr_core::checkpoint::Role;
use hadr_results::objective::exceeded::ExceededKind;
use hadr_results::{Assumption, Held, Report, Verdict};
use hadr_scenario::{Design, Scenario};

/// The result of the trials of one scenario.
struct Simulated {
    report: Report,
    /// The sampling plan of the annual estimate, if one was made.
    annual: Option<BaselinePlan>,
    default_failbacks: Vec<Assumption>,
}

impl Judge<'_> {
    /// Runs all trials of a design that a task asks for, with its own inputs and with the other values of its uncertain
    /// inputs.
    pub(super) fn measure(&self, design: &Design, task: Task) -> Measurement {
        let Simulated { mut report, annual, default_failbacks } = self.simulate_design(design, task);
        identify(&mut report, design, self.sampling.seed);
        report.assumed.extend(default_failbacks);
        report.assumed.sort_by(|a, b| a.path.cmp(&b.path));
        let alternatives = self.vary_uncertain_inputs(design, task, annual.as_ref(), &mut report);
        self.reuse.keep_if_baseline(|| BaselineWork { annual, failures: self.record_reference(design, task) });
        Measurement { report, alternatives }
    }

    fn simulate_design(&self, design: &Design, task: Task) -> Simulated {
        let scenario = &design.scenario;
        let system = self.shortcuts.compile(scenario);
        let mut objectives = CompiledObjective::all(scenario, &system);
        let plan = StudyPlan::new(task, self.sampling, Some(design), &objectives);
        for objective in &mut objectives {
            objective.covers_all = plan.measures_all();
        }

        let local_memo;
        let mut context = self.context(scenario, &system, &objectives, plan);
        context.memo = self.reuse.memo_for(design, self.sampling.seed);
        // A scope with optional passes may skip trials, but only if no other design reuses them through a shared memo.
        if context.memo.is_none() && !task.scope.optional_passes.is_empty() {
            context.plan.optional_passes = &task.scope.optional_passes;
            // The annual estimate runs first here. A local memo keeps it, so that it need not run again for the report.
            local_memo = Memo::new(scenario, self.sampling.seed);
            context.memo = Some(&local_memo);
            context.plan.misses_annual =
                task.scope.year == Year::Estimated && year::misses_objective(&context, scenario);
        }

        let mut report = self.simulate_failures_once(&context, design);
        if conditions::need_annual_figures(&report, design) {
            context.plan.ends_year_early = false;
        }
        let annual = add_year(&context, scenario, self.reuse.planning(), &mut report);
        add_problems(context, scenario, &mut report);
        Simulated { report, annual, default_failbacks: findings::default_failbacks::assumptions(&system) }
    }

    /// Simulates the failures, unless an earlier judgment of the design has kept their result.
    fn simulate_failures_once(&self, context: &Context, design: &Design) -> Report {
        let Some(kept) = self.reuse.kept_failures() else { return self.simulate_failures(context, design) };
        if let Some(report) = kept.get() {
            return report.clone();
        }
        let report = self.simulate_failures(context, design);
        if context.is_without_problems() {
            kept.get_or_init(|| report.clone());
        }
        report
    }

    /// Simulates the failures and incidents. The report is empty if another process does that.
    fn simulate_failures(&self, context: &Context, design: &Design) -> Report {
        let extras =
            impact::Extras { design: Some(design), on_preview: self.on_preview, is_revision: self.is_revision };
        let Some(mut report) = impact::report(context, &design.scenario, extras) else {
            return impact::empty(&design.scenario, context.system);
        };
        passing_services::revise(&mut report, context, design, &|narrowed, task| {
            Judge { is_revision: true, ..self.auxiliary() }.simulate_design(narrowed, task).report
        });
        // A caller that shows these verdicts early must know of trials that did not settle, since those cannot be
        // trusted.
        report.unsettled = context.unsettled.lock().map_or_default(|unsettled| unsettled.iter().cloned().collect());
        if let Some(on_failures) = self.on_failures {
            on_failures(&challenge::early_report(report.clone(), design));
        }
        report
    }

    /// Returns the reports for the other values of a design's uncertain inputs, sampled with the plan of `annual`. The
    /// list stops at the first report that is interrupted or exceeds a resource limit, and that problem is recorded in
    /// `report`.
    fn vary_uncertain_inputs(
        &self,
        design: &Design,
        task: Task,
        annual: Option<&BaselinePlan>,
        report: &mut Report,
    ) -> Vec<Report> {
        let mut alternatives = Vec::new();
        if design.guesses.is_empty() || !report.exceeded_limits.is_empty() {
            return alternatives;
        }
        let annual = annual.cloned().map(BaselinePlan::without_screening);
        let screen = Screen { grain: Grain::Objectives, ..task.screen.cloned().unwrap_or(Screen::new(Times::Random)) };
        let scope = Scope { pairs: task.scope.pairs.for_verdicts(), ..task.scope.clone() };
        let task = Task { scope: &scope, sections: Sections::VERDICTS, screen: Some(&screen) };
        let mut judge = Judge { reuse: Reuse::Nothing, ..*self };
        for scenario in &design.guesses {
            if let Some(checkpoint) = &mut judge.checkpoint {
                checkpoint.alternative += 1;
            }
            let alternative = judge.simulate_alternative(scenario, task, Planning::like(annual.as_ref()));
            if alternative.interrupted || !alternative.exceeded_limits.is_empty() {
                report.interrupted |= alternative.interrupted;
                report.add_exceeded(alternative.exceeded.iter().cloned());
                break;
            }
            alternatives.push(alternative);
        }
        alternatives
    }

    fn simulate_alternative(&self, scenario: &Scenario, task: Task, planning: Planning) -> Report {
        let system = self.shortcuts.compile(scenario);
        let objectives = CompiledObjective::all(scenario, &system);
        let context =
            self.context(scenario, &system, &objectives, StudyPlan::new(task, self.sampling, None, &objectives));
        let failures = impact::report(&context, scenario, impact::Extras::default());
        let mut report = failures.unwrap_or_else(|| impact::empty(scenario, &system));
        add_year(&context, scenario, planning, &mut report);
        add_problems(context, scenario, &mut report);
        report
    }

    /// Repeats the failures of a baseline in the way that the other designs run them, and records the trials for those
    /// designs to reuse. The first run cannot serve, since its results may have been read from a work directory.
    fn record_reference(&self, design: &Design, task: Task) -> Option<Reference> {
        if self.checkpoint.is_some_and(|checkpoint| checkpoint.role == Role::Merge) {
            return None;
        }
        let scenario = &design.scenario;
        let system = self.shortcuts.compile(scenario);
        let objectives = CompiledObjective::all(scenario, &system);
        let mut scope = task.scope.clone();
        if !scope.failures.is_only_one() {
            scope.failures = Failures::Listed;
        }
        let sections = Sections { has_percentiles: task.sections.has_percentiles, ..Sections::VERDICTS };
        let screen = Screen::new(Times::Random);
        let plan =
            StudyPlan::new(Task { scope: &scope, sections, screen: Some(&screen) }, self.sampling, None, &objectives);

        let mut reference = Reference::recording();
        let context = Context {
            checkpoint: None,
            reference: Some(&reference),
            ..self.context(scenario, &system, &objectives, plan)
        };
        impact::report(&context, scenario, impact::Extras::default());
        if context.is_stopped() {
            return None;
        }
        reference.is_recording = false;
        Some(reference)
    }
}

/// Adds the annual estimate if the scope has one, and returns its sampling plan.
fn add_year(context: &Context, scenario: &Scenario, planning: Planning, report: &mut Report) -> Option<BaselinePlan> {
    let scope = context.plan.scope;
    if scope.year == Year::Skipped || scenario.is_list_without_rates() || ends_after_failures(scope, report) {
        return None;
    }
    year::estimate(context, scenario, planning, report)
}

/// Returns whether a design gets no annual estimate, because it has missed an objective already and the scope does not
/// ask for a whole report.
fn ends_after_failures(scope: &Scope, report: &Report) -> bool {
    let is_missed = |verdict: &Verdict| verdict.verdict == Held::Missed && !verdict.is_annual();
    scope.extent != Extent::Whole && report.objectives.iter().any(is_missed)
}

/// Records what has gone wrong in any trial.
fn add_problems(context: Context, scenario: &Scenario, report: &mut Report) {
    report.interrupted = context.is_interrupted();
    findings::observed::add_crash_loops(
        &context.crash_loops.into_inner().unwrap_or_default(),
        scenario,
        context.system,
        report,
    );
    report.add_exceeded(context.exceeded_limit.into_inner().map(|trial| ExceededKind::Trial(trial).into()));
    report.unsettled = context.unsettled.into_inner().unwrap_or_default().into_iter().collect();
}

/// Returns an empty report with the design's title, sources and assumptions. `seed` overrides that of the scenario.
pub fn begin(design: &Design, seed: Option<u64>) -> Report {
    let mut report = Report::default();
    identify(&mut report, design, seed);
    report
}

/// Adds the title, the sources, the seed and the assumptions of a design to its report.
fn identify(report: &mut Report, design: &Design, seed: Option<u64>) {
    let scenario = &design.scenario;
    report.hadr = env!("CARGO_PKG_VERSION").into();
    report.title = scenario.title.clone().unwrap_or_default();
    report.question = scenario.question.clone();
    report.sources = scenario.sources.clone();
    report.variant = Some(design.name.clone()).filter(|name| !name.is_empty());
    report.seed = seed.unwrap_or(scenario.study.seed);
    report.assumed = design.assumed.clone();
    findings::links::assume_peak_writes(scenario, &mut report.assumed);
}
