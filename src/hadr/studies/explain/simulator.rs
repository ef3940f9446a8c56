//! The runs that an explanation needs: full ones, and cheap probes of one objective.

use crate::studies::event::Event;
use crate::studies::{best_case, shared_objectives};
use hadr_results::{Report, Verdict};
use hadr_scenario::model::Objective;
use hadr_scenario::{Design, Scenario};
use hadr_study::{Asked, Progress, Runner};
use std::sync::atomic::{AtomicBool, Ordering};

pub(crate) struct Simulator<'a> {
    pub asked: Asked,
    /// Whether a design of the model is judged on outages of sites, so that all are.
    pub covers_sites: bool,
    pub skips_year: bool,
    /// For the run of the unchanged design. The others never need them.
    pub skips_percentiles: bool,
    pub stop: &'a AtomicBool,
    pub on_progress: &'a (dyn Fn(Progress) + Sync),
    pub on_event: &'a (dyn Fn(Event) + Sync),
}

/// The durations in the trials of a probe.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Times {
    Mean,
    Random,
}

/// What a probe simulates, and what it reports besides verdicts.
struct Probe<'a> {
    /// The name of a failure. None for all that objectives cover.
    only: Option<&'a str>,
    times: Times,
    is_annual: bool,
    needs_reasons: bool,
    /// Those of each service.
    needs_figures: bool,
}

impl<'a> Probe<'a> {
    fn new(only: Option<&'a str>, times: Times) -> Self {
        Self { only, times, is_annual: false, needs_reasons: false, needs_figures: only.is_some() }
    }
}

impl Simulator<'_> {
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Ordering::Relaxed)
    }

    /// A runner without the annual estimate.
    pub fn runner(&self) -> Runner<'_> {
        let mut runner = Runner::new(self.stop).on_progress(self.on_progress);
        runner.skips_year = true;
        runner
    }

    /// Everything that `hadr run` does for its verdicts.
    pub fn full_run(&self, design: &Design) -> Report {
        let mut runner = self.runner();
        runner.request.skips_percentiles = true;
        self.run_with(runner, design)
    }

    /// `full_run`, which also finds what a missing failback costs.
    pub fn run_for_reasons(&self, design: &Design) -> Report {
        let mut runner = self.runner();
        runner.request.weighs_failback = true;
        runner.request.skips_percentiles = self.skips_percentiles;
        self.run_with(runner, design)
    }

    fn run_with(&self, mut runner: Runner<'_>, design: &Design) -> Report {
        runner.skips_year = self.skips_year || !design.scenario.has_annual_objectives();
        let mut report = runner.run(&self.as_judged(design), &self.asked);
        self.qualify_misses(&mut report, design);
        self.add_former_misses(&mut report, design);
        report
    }

    /// Tells the services of a missed objective apart: which misses are certain, and which passes are not.
    pub fn qualify_misses(&self, report: &mut Report, design: &Design) {
        shared_objectives::withhold_open_passes(report, design, &|narrowed, names| {
            let probe = Probe { needs_reasons: true, ..Probe::new(None, Times::Random) };
            let report = self.probe_some(narrowed, &|name| names.contains(name), probe);
            (!self.is_stopped()).then_some(report)
        });
        best_case::add(report, design, &|best, failure| {
            let report = self.probe_rtos(best, failure, Times::Random);
            (!self.is_stopped()).then_some(report)
        });
    }

    pub fn add_former_misses(&self, report: &mut Report, design: &Design) {
        best_case::add_former_misses(report, design, &|former| {
            let probe = Probe { needs_figures: true, ..Probe::new(None, Times::Random) };
            let report = self.probe_some(former, &|_| true, probe);
            (!self.is_stopped()).then_some(report)
        });
    }

    fn as_judged(&self, design: &Design) -> Design {
        let mut design = design.clone();
        if self.covers_sites {
            design.cover_only_site();
        }
        design
    }

    /// The figures of all services with mean times, without reasons or conditions.
    pub fn preliminary_run(&self, design: &Design) -> Report {
        self.probe_some(design, &|_| true, Probe { needs_figures: true, ..Probe::new(None, Times::Mean) })
    }

    /// Judges one objective: in all failures, or with its reason in `only` one.
    pub(super) fn probe(&self, design: &Design, objective: &Verdict, only: Option<&str>, times: Times) -> Report {
        // A loss of writes counts from the RPO.
        let is_kept = |name: &str| name == objective.name || objective.is_frequency();
        let probe =
            Probe { is_annual: objective.is_annual(), needs_reasons: only.is_some(), ..Probe::new(only, times) };
        self.probe_some(design, &is_kept, probe)
    }

    /// Judges all RTOs in one failure.
    pub(super) fn probe_rtos(&self, design: &Design, only: &str, times: Times) -> Report {
        let is_rto = |name: &str| matches!(design.scenario.objectives.get(name), Some(Objective::Rto(_)));
        self.probe_some(design, &is_rto, Probe::new(Some(only), times))
    }

    fn probe_some(&self, design: &Design, is_kept: &dyn Fn(&str) -> bool, probe: Probe) -> Report {
        let Probe { only, times, is_annual, needs_reasons, needs_figures } = probe;
        let mut design = self.as_judged(design);
        let mut runner = self.runner();
        runner.request.skips_percentiles = true;
        let mut trials = match times {
            Times::Mean => 0,
            Times::Random => self.asked.trials.unwrap_or(1).min(1),
        };
        for scenario in design.guesses.iter_mut().chain([&mut design.scenario]) {
            keep_objectives(scenario, is_kept);
        }
        if is_annual {
            runner.skips_year = false;
            trials = 0;
        }
        runner.request.needs_replay = needs_reasons;
        runner.request.needs_service_figures = needs_figures;
        // This option would list each of many equal sites.
        runner.request.is_covered_only = only.is_none() && design.scenario.place_counts.is_empty();
        let only = only.map(Into::into);
        runner.run(&design, &Asked { trials: Some(trials), only, verdicts_only: true, ..self.asked.clone() })
    }
}

/// Removes the other objectives. A service that holds data because one of them names it still does.
pub(super) fn keep_objectives(scenario: &mut Scenario, is_kept: &dyn Fn(&str) -> bool) {
    let mut with_data: Vec<String> =
        scenario.services.keys().filter(|name| scenario.holds_data(name)).cloned().collect();
    scenario.objectives.retain(|name, _| is_kept(name));
    with_data.retain(|name| !scenario.holds_data(name));
    scenario.unprotected.extend(with_data);
}
