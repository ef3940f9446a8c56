//! The one source of verdicts.
//!
//! A judgment has three steps. [`measure`] runs the trials and compares their figures with the limits. [`challenge`]
//! raises the doubts that could reverse those comparisons, and [`Ruling`] decides every verdict from the two. A
//! screening only measures, and so gives no pass.
//!
//! May use `objective`, `execution`, `failures`, `trial`, `search`, `reasons`, `conditions`, `findings`, `impact`,
//! `annual` and `year`.

mod best_case;
mod challenge;
mod judgment;
mod measure;
mod passing_services;
mod reuse;

use crate::execution::context::Context;
use crate::execution::plan::{Sampling, StudyPlan, Task};
use crate::execution::progress::Progress;
use crate::execution::scope::Scope;
use crate::execution::screen::Screen;
use crate::execution::sections::Sections;
use crate::execution::work::thread_count;
use crate::objective::CompiledObjective;
use crate::search;
use crate::trial::failure_study::FailureStudy;
use hadr_core::checkpoint::Checkpoint;
use hadr_results::Report;
#[cfg(doc)]
use hadr_results::report::ruling::Ruling;
use hadr_scenario::{Design, Scenario};
use hadr_sim::system::System;
use hadr_sim::system::shortcuts::Shortcuts;
pub use judgment::{Judgment, Screening};
pub use measure::begin;
pub use reuse::{Reuse, SharedBaseline};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::sync::{Mutex, OnceLock};

/// A callback for a report in progress.
type OnReport<'a> = &'a (dyn Fn(&Report) + Sync);

/// Simulates and judges designs. A judge holds the resources of a study, such as its threads and callbacks. What is
/// checked is passed to each call.
#[derive(Clone, Copy)]
pub struct Judge<'a> {
    sampling: Sampling,
    stop: &'a AtomicBool,
    on_progress: &'a (dyn Fn(Progress) + Sync),
    on_preview: Option<OnReport<'a>>,
    on_failures: Option<OnReport<'a>>,
    shortcuts: &'a Shortcuts,
    checkpoint: Option<Checkpoint<'a>>,
    reuse: Reuse<'a>,
    /// Whether it only studies the passing services of another study again.
    is_revision: bool,
}

impl<'a> Judge<'a> {
    /// Creates a judge. Setting `stop` ends its work early, with the results so far.
    pub fn new(sampling: Sampling, stop: &'a AtomicBool) -> Self {
        Self {
            sampling,
            stop,
            on_progress: &|_| {},
            on_preview: None,
            on_failures: None,
            shortcuts: Shortcuts::ALL,
            checkpoint: None,
            reuse: Reuse::Nothing,
            is_revision: false,
        }
    }

    /// Judges a design. Nothing else gives a pass.
    pub fn judge(&self, design: &Design, scope: &Scope, sections: Sections) -> Judgment {
        let scope = &scope.sufficient_for(design).with_evidence_for(design);
        let design = &scope.narrow(design);
        let figures = self.measure(design, Task { scope, sections, screen: None });
        let mut ruling = challenge::raise_doubts(figures, design);
        self.challenge_guesses(&mut ruling, design, sections);
        Judgment::new(ruling)
    }

    /// Measures a design by a cheaper method, which can show a miss but no pass.
    pub fn screen(&self, design: &Design, scope: &Scope, sections: Sections, screen: &Screen) -> Screening {
        let scope = &scope.sufficient_for(design);
        let design = &scope.narrow(design);
        let figures = self.measure(design, Task { scope, sections, screen: Some(screen) });
        Screening::new(challenge::raise_doubts(figures, design))
    }

    /// Calls back after each block of trials, from any thread.
    pub fn on_progress(self, on_progress: &'a (dyn Fn(Progress) + Sync)) -> Self {
        Self { on_progress, ..self }
    }

    /// Calls back with the figures of a whole report with mean times, before any search or random trial.
    pub fn on_preview(self, on_preview: OnReport<'a>) -> Self {
        Self { on_preview: Some(on_preview), ..self }
    }

    /// Calls back with the results of the failures and incidents, before the annual estimate starts.
    pub fn on_failures(self, on_failures: OnReport<'a>) -> Self {
        Self { on_failures: Some(on_failures), ..self }
    }

    /// Takes only these shortcuts, so that a test can compare them with the full method.
    pub fn with_shortcuts(self, shortcuts: &'a Shortcuts) -> Self {
        Self { shortcuts, ..self }
    }

    /// Saves the work on a design in a work directory, and reads what is there already.
    pub fn saving_to(self, checkpoint: Option<Checkpoint<'a>>) -> Self {
        Self { checkpoint, ..self }
    }

    /// Shares results with the other designs of a study.
    pub fn reusing(self, reuse: Reuse<'a>) -> Self {
        Self { reuse, ..self }
    }

    /// Returns a judge for auxiliary runs, which reports nothing, saves nothing and shares nothing.
    pub fn auxiliary(&self) -> Self {
        Self::new(self.sampling, self.stop).with_shortcuts(self.shortcuts)
    }

    pub fn sampling(&self) -> Sampling {
        self.sampling
    }

    pub fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed)
    }

    pub(crate) fn report_progress(&self, progress: Progress) {
        (self.on_progress)(progress);
    }

    /// Checks a name that may be a sequence of failures. The error says how to correct it.
    pub fn check_name(&self, scenario: &Scenario, name: &str) -> Result<(), String> {
        let system = self.shortcuts.compile(scenario);
        let scope = Scope::default();
        let context = &self.context(scenario, &system, &[], StudyPlan::without_objectives(&scope));
        let study = FailureStudy { context, cases: &[], scenario, unlimited: None, baseline: None, known: None };
        let cases: Vec<_> = search::coverage::Listing::new(&study, Some(name)).listed;
        search::naming::case(name, &FailureStudy { cases: &cases, ..study }).map(drop)
    }

    fn context<'c>(
        &'c self,
        scenario: &Scenario,
        system: &'c System,
        objectives: &'c [CompiledObjective],
        plan: StudyPlan<'c>,
    ) -> Context<'c> {
        Context {
            system,
            objectives,
            checkpoint: self.checkpoint,
            memo: None,
            reference: self.reuse.reference(),
            plan,
            seed: self.sampling.seed.unwrap_or(scenario.study.seed),
            threads: thread_count(self.sampling.threads),
            stop: self.stop,
            on_progress: self.on_progress,
            unsettled: Mutex::default(),
            exceeded_limit: OnceLock::new(),
            crash_loops: Mutex::default(),
        }
    }
}
