//! Studies a design: chooses which trials to run, judges the objectives by what `hadr-record` has observed in them, and
//! reports the impact of each failure and incident, with the annual estimate. It knows nothing of input formats, or of
//! how a report is rendered.
//!
//! This crate is internal to `hadr`, and can change in any release.

pub mod annual;
pub mod capacity;
pub mod compat;
mod conditions;
mod critical_path;
pub mod execution;
mod failback;
pub mod failures;
mod findings;
pub mod goal;
mod impact;
mod random_trials;
mod reasons;
mod search;
pub mod standing;
mod structure;
mod topology;
mod trial;

use crate::goal::Goal;
use annual::{Annual, Baseline};
use execution::context::Context;
#[doc(hidden)]
pub use execution::options::Asked;
pub use execution::options::Extent;
use execution::options::TrialCount;
pub use execution::progress::{Phase, Progress};
use execution::reference::Reference;
use execution::reuse::Memo;
pub use execution::work::{share, thread_count};
use hadr_core::checkpoint::{Checkpoint, Role};
use hadr_record::annual::{Estimates, LossMeasures};
use hadr_results::objective::exceeded::ExceededKind;
use hadr_results::objective::note::Note;
use hadr_results::{Held, OmittedCause, Report, ReportBuilder, Verdict};
use hadr_scenario::{Design, Scenario};
use hadr_sim::system::System;
use hadr_sim::system::shortcuts::Shortcuts;
use search::pairs::Focus;
pub(crate) use search::pairs::Request;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, OnceLock};
use trial::failure_study::FailureStudy;

/// An empty report with the design's title, sources, seed and assumptions.
#[doc(hidden)]
pub fn begin(design: &Design, asked: &Asked) -> Report {
    let mut report = Report::default();
    describe(&mut report, design, asked);
    report
}

fn describe(report: &mut Report, design: &Design, asked: &Asked) {
    let scenario = &design.scenario;
    report.hadr = env!("CARGO_PKG_VERSION").into();
    report.title = scenario.title.clone().unwrap_or_default();
    report.question = scenario.question.clone();
    report.sources = scenario.sources.clone();
    report.variant = Some(design.name.clone()).filter(|name| !name.is_empty());
    report.seed = asked.seed.unwrap_or(scenario.study.seed);
    report.assumed = design.assumed.clone();
    findings::links::assume_peak_writes(scenario, &mut report.assumed);
}

/// Simulates a design. After `stop` is set, the report holds the results so far.
#[doc(hidden)]
pub fn run(design: &Design, asked: &Asked, stop: &AtomicBool) -> Report {
    Runner::new(stop).run(design, asked)
}

/// A runner whose own systems take only these shortcuts.
pub fn runner_with<'a>(shortcuts: &'a Shortcuts, stop: &'a AtomicBool) -> Runner<'a> {
    Runner { shortcuts, ..Runner::new(stop) }
}

/// Simulates designs one after another, with progress reports.
#[non_exhaustive]
#[doc(hidden)]
pub struct Runner<'a> {
    stop: &'a AtomicBool,
    on_progress: &'a (dyn Fn(Progress) + Sync),
    on_failures: &'a dyn Fn(&Report),
    pub on_preview: Option<&'a dyn Fn(&Report)>,
    shares_plan: bool,
    baseline: Option<First>,
    /// In a sensitivity study: the seconds of downtime a year from which a change matters.
    pub screens_inputs: Option<f64>,
    /// Results of the first design, for variants that change only incidents.
    memo: Option<Arc<Memo>>,
    /// Where the next design's work is saved.
    pub checkpoint: Option<Checkpoint<'a>>,
    pub skips_year: bool,
    /// Whether the next design of a sensitivity study changes a limit, so that it can reuse no trial.
    pub changes_limit: bool,
    pub request: Request,
    shortcuts: &'a Shortcuts,
}

/// What the first design leaves for those that differ from it only in rates and times.
#[derive(Clone)]
struct First {
    annual: Option<Baseline>,
    failures: Option<Arc<Reference>>,
}

/// What the runners of one study have in common, so that its designs can run side by side.
pub struct Common {
    shares_plan: bool,
    baseline: Option<First>,
    memo: Option<Arc<Memo>>,
    skips_year: bool,
    request: Request,
}

impl Common {
    /// Whether the other designs need the result of the first.
    pub fn awaits_first(&self) -> bool {
        self.shares_plan && self.baseline.is_none()
    }

    pub fn runner<'a>(&self, stop: &'a AtomicBool) -> Runner<'a> {
        let Self { shares_plan, skips_year, .. } = *self;
        let baseline = self.baseline.clone();
        let request = self.request.clone();
        Runner { shares_plan, baseline, memo: self.memo.clone(), skips_year, request, ..Runner::new(stop) }
    }
}

impl<'a> Runner<'a> {
    /// Setting `stop` ends a run early.
    pub fn new(stop: &'a AtomicBool) -> Self {
        Self {
            stop,
            on_progress: &|_| {},
            on_failures: &|_| {},
            on_preview: None,
            shares_plan: false,
            baseline: None,
            screens_inputs: None,
            memo: None,
            checkpoint: None,
            skips_year: false,
            changes_limit: false,
            request: Request::default(),
            shortcuts: Shortcuts::ALL,
        }
    }

    /// Calls back after each block of trials, from any thread.
    pub fn on_progress(self, on_progress: &'a (dyn Fn(Progress) + Sync)) -> Self {
        Self { on_progress, ..self }
    }

    /// Calls back with the results of the failures and incidents, before the annual estimate starts.
    pub fn on_failures(self, on_failures: &'a dyn Fn(&Report)) -> Self {
        Self { on_failures, ..self }
    }

    /// Samples all designs with the plan of the first, which makes their differences more precise. Only for designs
    /// that differ in nothing but rates and times.
    pub fn share_plan(self) -> Self {
        Self { shares_plan: true, ..self }
    }

    /// Simulates a design, and again for other values of its uncertain inputs.
    pub fn run(&mut self, design: &Design, asked: &Asked) -> Report {
        self.build(design, asked).finish()
    }

    /// `run`, for a caller that adds to the report.
    pub fn build(&mut self, design: &Design, asked: &Asked) -> ReportBuilder {
        // Other values of uncertain inputs can make a missed objective inconclusive.
        if !design.guesses.is_empty() {
            self.request.extent = Extent::Whole;
        }
        let may_reuse = design.among > 1 && self.checkpoint.is_none() && !self.shares_plan;
        let memo = if may_reuse { self.adopt_memo(design, asked) } else { None };
        let (mut report, annual) = self.simulate(&design.scenario, asked, Some(design), memo.as_deref());
        describe(&mut report, design, asked);

        let minimal = asked.for_verdicts();
        let alternatives = self.simulate_guesses(design, &minimal, annual.as_ref(), &mut report);
        // The first design of a study that shares a plan becomes the baseline of all later ones.
        if self.shares_plan && self.baseline.is_none() {
            self.baseline = Some(First { annual, failures: self.reference(&design.scenario, &minimal) });
        }
        report.add_input_ranges(&alternatives);
        reasons::locate_keys(&mut report, design);
        conditions::settle(&mut report, design);
        findings::complete(&mut report, design);
        report
    }

    /// The reports for the other values of a design's uncertain inputs, with the sampling plan of `annual`. They end at
    /// the first that is interrupted or exceeds a limit, which is recorded in `report`.
    fn simulate_guesses(
        &self,
        design: &Design,
        asked: &Asked,
        annual: Option<&Baseline>,
        report: &mut ReportBuilder,
    ) -> Vec<Report> {
        let mut alternatives = Vec::new();
        if !report.exceeded_limits.is_empty() {
            return alternatives;
        }
        let baseline = Some(First { annual: annual.cloned().map(Baseline::without_screening), failures: None });
        let mut runner = Runner { on_failures: &|_| {}, memo: None, baseline, request: Request::default(), ..*self };
        runner.request.skips_pairs = self.request.skips_pairs;

        for scenario in &design.guesses {
            if let Some(checkpoint) = &mut runner.checkpoint {
                checkpoint.alternative += 1;
            }
            let (alternative, _) = runner.simulate(scenario, asked, None, None);
            if alternative.interrupted || !alternative.exceeded_limits.is_empty() {
                report.interrupted |= alternative.interrupted;
                report.add_exceeded(alternative.exceeded());
                break;
            }
            alternatives.push(alternative.finish());
        }
        alternatives
    }

    /// Repeats the failures of the baseline as the other designs run them. Its own may have come from a work directory.
    fn reference(&self, scenario: &Scenario, asked: &Asked) -> Option<Arc<Reference>> {
        if self.screens_inputs.is_none() || self.checkpoint.is_some_and(|checkpoint| checkpoint.role == Role::Merge) {
            return None;
        }
        let system = self.shortcuts.compile(scenario);
        let goals = Goal::all(scenario, &system);
        let mut reference = Reference::recording();
        let context =
            Context { checkpoint: None, reference: Some(&reference), ..self.context(scenario, &system, &goals, asked) };
        let task = impact::Task {
            asked,
            request: &Request::default(),
            count: TrialCount::Stated,
            design: None,
            on_preview: None,
        };
        impact::report(&context, scenario, task);
        if context.is_stopped() {
            return None;
        }
        reference.is_recording = false;
        Some(Arc::new(reference))
    }

    /// Whether the design of a report gets no annual estimate, because it fails anyway.
    pub fn ends_after_failures(&self, report: &Report) -> bool {
        let is_missed = |verdict: &Verdict| verdict.verdict == Held::Missed && !verdict.is_annual();
        self.request.extent != Extent::Whole && report.objectives.iter().any(is_missed)
    }

    /// The first design creates the memo. Returns it if it is for the system of this design.
    fn adopt_memo(&mut self, design: &Design, asked: &Asked) -> Option<Arc<Memo>> {
        let new_memo = Memo::new(&design.scenario, asked.seed);
        let applies = self.memo.as_ref().is_none_or(|memo| memo.has_same_system(&new_memo));
        let memo = self.memo.get_or_insert_with(|| Arc::new(new_memo));
        applies.then(|| Arc::clone(memo))
    }

    /// `first` is the first design of the study.
    pub fn common(&mut self, first: &Design, asked: &Asked) -> Common {
        if first.among > 1 && !self.shares_plan {
            self.adopt_memo(first, asked);
        }
        let Self { shares_plan, skips_year, .. } = *self;
        let request = self.request.clone();
        Common { shares_plan, baseline: self.baseline.clone(), memo: self.memo.clone(), skips_year, request }
    }

    /// Checks a name that may be a sequence of failures. The error says how to correct it.
    pub fn check_name(&self, scenario: &Scenario, name: &str) -> Result<(), String> {
        let system = self.shortcuts.compile(scenario);
        let context = &self.context(scenario, &system, &[], &Asked::default());
        let study = FailureStudy { context, cases: &[], scenario, unlimited: None, baseline: None };
        let cases: Vec<_> = search::coverage::Listing::new(&study, Some(name)).listed;
        search::naming::case(name, &FailureStudy { cases: &cases, ..study }).map(drop)
    }

    fn context<'c>(&'c self, scenario: &Scenario, system: &'c System, goals: &'c [Goal], asked: &Asked) -> Context<'c> {
        let reference = match &self.baseline {
            Some(first) if !self.changes_limit => first.failures.as_deref(),
            _ => None,
        };
        Context {
            system,
            goals,
            checkpoint: self.checkpoint,
            memo: None,
            reference,
            extent: self.request.extent,
            // Those trials can find a transient peak, which is reported beside a utilization that is met.
            skips_percentiles: self.request.skips_percentiles && !goals.iter().any(Goal::limits_load),
            is_answered: None,
            seed: asked.seed.unwrap_or(scenario.study.seed),
            threads: thread_count(asked.threads),
            stop: self.stop,
            on_progress: self.on_progress,
            unsettled: Mutex::default(),
            exceeded_limit: OnceLock::new(),
            crash_loops: Mutex::default(),
        }
    }

    /// Simulates the failures of one scenario, and then its years. Also returns the sampling plan of the annual
    /// estimate, unless there was no such estimate. `design` is none for other values of uncertain inputs.
    fn simulate(
        &self,
        scenario: &Scenario,
        asked: &Asked,
        design: Option<&Design>,
        memo: Option<&Memo>,
    ) -> (ReportBuilder, Option<Baseline>) {
        let system = self.shortcuts.compile(scenario);
        let mut goals = Goal::all(scenario, &system);
        for goal in &mut goals {
            goal.covers_all = self.request.covers_all;
        }
        let context = Context { memo, ..self.context(scenario, &system, &goals, asked) };
        let count = design.map_or(TrialCount::Stated, |design| TrialCount::of(design, asked));
        let task = impact::Task { asked, request: &self.request, count, design, on_preview: self.on_preview };
        // There is no report of the failures if another process simulates them.
        let mut failures = impact::report(&context, scenario, task);
        if let Some(report) = &mut failures {
            // Whoever shows these verdicts early must know if they cannot be trusted.
            report.unsettled = context.unsettled.lock().map(|all| all.iter().cloned().collect()).unwrap_or_default();
            (self.on_failures)(report);
        }
        let mut report = failures.unwrap_or_else(|| impact::empty(scenario, &system));
        let baseline = if self.skips_year || self.ends_after_failures(&report) {
            None
        } else {
            self.estimate_year(&context, scenario, &mut report)
        };
        if self.request.weighs_failback
            && let Some(annual) = &baseline
        {
            self.weigh_failback(&context, scenario, asked, annual, &mut report);
        }
        report.interrupted = context.is_interrupted();
        findings::observed::add_crash_loops(
            &context.crash_loops.into_inner().unwrap_or_default(),
            &system,
            &mut report,
        );
        report.add_exceeded(context.exceeded_limit.into_inner().map(|trial| ExceededKind::Trial(trial).into()));
        report.unsettled = context.unsettled.into_inner().unwrap_or_default().into_iter().collect();
        (report, baseline)
    }

    /// Adds the annual figures to a report, with the verdicts and the costs that follow from them. Of equal sites that
    /// cannot affect each other, it simulates only a sample.
    fn estimate_year(&self, context: &Context, scenario: &Scenario, report: &mut ReportBuilder) -> Option<Baseline> {
        let Some(sample) = context.system.repeats.sites.sample(scenario) else {
            return self.simulate_years(context, scenario, report);
        };
        let system = self.shortcuts.compile(&sample);
        let goals = Goal::all(&sample, &system);
        context.with_part(&system, &goals, |context| self.simulate_years(context, &sample, report))
    }

    fn simulate_years(&self, context: &Context, scenario: &Scenario, report: &mut ReportBuilder) -> Option<Baseline> {
        let system = context.system;
        let losses = &LossMeasures::new(scenario, system);
        let baseline = self.baseline.as_ref().and_then(|first| first.annual.as_ref());
        let is_first_design = self.baseline.is_none();
        let screening_threshold = if is_first_design { self.screens_inputs } else { None };
        let run = || annual::run(context, &scenario.study.year, losses, baseline, screening_threshold);
        let Annual { result, baseline } = context.reused(Some("year".into()), run)?;
        let Some((estimates, summary)) = result else { return Some(baseline) };
        if context.exceeded_limit.get().is_some() {
            return Some(baseline);
        }

        hadr_record::annual::add_rows(&estimates, system, report);
        judge_annual_objectives(context, scenario, &estimates, losses, report);
        report.sampling.push(summary);
        report.omitted_causes = OmittedCause::all(scenario);

        // The rows are moved out for a moment, because the inventory borrows the whole report.
        let rows = std::mem::take(&mut report.rows);
        report.inventory_mut().add_downtime(scenario, &rows);
        report.rows = rows;
        for goal in context.goals {
            goal.add_credits(&estimates, system, report.inventory_mut());
        }
        report.standing_mut().endless_outage = annual::endless::outage(&estimates, context.goals, scenario, system);
        hadr_record::annual::add_risks(&estimates.losses, losses, system, report);
        Some(baseline)
    }
}

/// Completes the verdicts of the objectives on availability and data loss, and adds their notes, reasons and rows.
fn judge_annual_objectives(
    context: &Context,
    scenario: &Scenario,
    estimates: &Estimates,
    losses: &LossMeasures,
    report: &mut ReportBuilder,
) {
    let system = context.system;
    // There are no verdicts if another process simulates the failures.
    for (number, goal) in context.goals.iter().enumerate().take(report.objectives.len()) {
        let verdict = &mut report.objectives[number];
        let mut notes = goal.judge_availability(verdict, estimates, system);
        notes.extend(goal.judge_losses(verdict, &estimates.losses, losses, system));
        if verdict.verdict == Held::Met && goal.is_annual() {
            notes.extend(goal.site_never_destroyed(&losses.sets, scenario, system));
            conditions::complete_annual(number, goal.missed_annual_readings(estimates, system), report);
        }
        if !notes.is_empty() {
            let earlier = report.notes(&report.objectives[number]);
            notes.extend(earlier.iter().filter(|note| matches!(note, Note::ProfileLimit { .. })).cloned());
            report.set_notes(number, notes);
        }
        let of_losses = goal.loss_reason(&estimates.losses, losses, system);
        if let Some(reason) = goal.downtime_reason(estimates, system).or(of_losses) {
            report.set_reason(number, reason);
        }
        goal.add_annual_rows(estimates, system, report);
    }
}
