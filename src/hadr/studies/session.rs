//! Simulates the designs of one study, with its options, callbacks and work directory.

use super::analysis::Entry;
use super::baseline::Baseline;
use super::event::Event;
use super::explain::Simulator;
use crate::model::reported_settings;
use hadr_core::checkpoint::{Checkpoint, Role, Shard, Store};
use hadr_results::estate::withhold_unproven_passes;
use hadr_results::failure::overload::PoolOverload;
use hadr_results::objective::note::Note;
use hadr_results::report::standing::Standing;
use hadr_results::{Report, Verdict};
use hadr_scenario::{Design, Setting};
use hadr_study::standing::unjudged_overload;
use hadr_study::{Asked, Runner};
use serde::{Deserialize, Serialize};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// The options that affect a result.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Options {
    pub seed: Option<u64>,
    pub trials: Option<u32>,
    pub trial: Option<u32>,
    pub only: Option<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replay: Option<String>,
    pub skips_year: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skips_pairs: bool,
    /// Seconds.
    pub matters: Option<f64>,
}

/// How much of a study this process does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Part {
    All,
    Shard(Shard),
    Merge,
}

pub(crate) struct Session<'a> {
    pub entries: &'a [Entry],
    pub baseline: Option<&'a Baseline>,
    /// The values that override the file in all designs.
    pub settings: &'a [Setting],
    pub asked: Asked,
    pub runner: Runner<'a>,
    pub store: Option<&'a Store>,
    /// By design: see `Runner::kept_failures`. Empty if each is run once.
    pub kept_failures: &'a [OnceLock<Report>],
    pub part: Part,
    pub stop: &'a AtomicBool,
    pub on_event: &'a (dyn Fn(Event) + Sync),
}

impl<'a> Session<'a> {
    pub fn is_stopped(&self) -> bool {
        self.stop.load(Relaxed)
    }

    /// What this process does for a design.
    pub fn role(&self, design: usize) -> Role {
        match self.part {
            Part::Merge => Role::Merge,
            Part::Shard(shard) if self.store.is_some_and(|store| store.striped.is_some()) => Role::Stripe(shard),
            Part::Shard(shard) if shard != Shard::owning(design, shard.count()) => Role::Peek,
            Part::All | Part::Shard(_) => Role::Complete,
        }
    }

    pub fn checkpoint(&self, design: usize, role: Role) -> Option<Checkpoint<'a>> {
        self.store.map(|store| Checkpoint { store, role, design, alternative: 0 })
    }

    /// Simulates a design, and judges it by the baseline's objectives too. None if some of its work is absent.
    pub fn simulate(&mut self, design: usize, role: Role, asked: &Asked) -> Option<Report> {
        self.if_complete(|session| {
            let mut report = session.run(design, role, asked);
            session.hold_to_baseline(design, asked, &mut report);
            report
        })
    }

    /// `simulate` with only the design's own objectives.
    pub fn screen(&mut self, design: usize, role: Role, asked: &Asked) -> Option<Report> {
        self.if_complete(|session| session.run(design, role, asked))
    }

    fn if_complete(&mut self, work: impl FnOnce(&mut Self) -> Report) -> Option<Report> {
        let store = self.store;
        let absent = || store.map(|store| store.findings().absent);
        let before = absent();
        let report = work(self);
        (absent() == before).then_some(report)
    }

    fn run(&mut self, design: usize, role: Role, asked: &Asked) -> Report {
        let entry = &self.entries[design];
        (self.on_event)(Event::Design { title: &entry.title, number: design + 1, of: self.entries.len() });
        self.runner.checkpoint = self.checkpoint(design, role);
        self.runner.kept_failures = self.kept_failures.get(design);
        self.runner.changes_limit = entry.settings.iter().any(|setting| setting.is_limit(&entry.design.scenario));
        let mut report = self.runner.run(&entry.design, asked);
        report.settings = reported_settings(self.settings);
        self.runner.on_preview = None;
        self.judge_applications(&mut report, &entry.design, asked);
        if let Some(baseline) = self.baseline {
            let overload = unjudged_overload(&entry.design.scenario, &report);
            let leaves_out = baseline.left_out_of(&entry.design.scenario);
            let missing_hazards = baseline.missing_hazards(&entry.design.scenario);
            let highest_overload = PoolOverload::all(&report).into_iter().next();
            let is_unproven = |verdict: &Verdict| verdict.notes.iter().any(|one| matches!(one, Note::Unproven { .. }));
            let conditional = report.objectives.iter().filter(|one| report.is_conditional(one) || is_unproven(one));
            let conditional = conditional.map(|verdict| verdict.name.clone()).collect();
            let standing = &mut report.standing;
            *standing = Standing {
                overload,
                highest_overload,
                conditional,
                leaves_out,
                missing_hazards,
                ..std::mem::take(standing)
            };
            report.interrupted |= self.is_stopped();
        }
        report
    }

    /// Tells the certain verdicts on applications from the others. Every design of every study passes through here, so
    /// that none is compared or chosen by an unproven pass.
    fn judge_applications(&self, report: &mut Report, design: &Design, asked: &Asked) {
        let simulator = Simulator {
            asked: Asked { trial: None, ..asked.clone() },
            covers_sites: false,
            skips_year: true,
            skips_percentiles: true,
            stop: self.stop,
            on_progress: &|_| {},
            on_event: &|_| {},
        };
        // This changes the verdict of no objective.
        if !asked.verdicts_only {
            simulator.qualify_misses(report, design);
        }
        simulator.add_former_misses(report, design);
        withhold_unproven_passes(report);
    }

    /// Follows `run` for the same design.
    fn hold_to_baseline(&self, design: usize, asked: &Asked, report: &mut Report) {
        let Some(baseline) = self.baseline else { return };
        let Some(imposed) = baseline.imposed_on(&self.entries[design].design) else {
            let escaped = baseline.escaped_in(report, asked, self.stop);
            report.standing.add_left_out(escaped);
            report.interrupted |= self.is_stopped();
            return;
        };
        let mut judged = self.runner.judge_again(&imposed, asked);
        self.judge_applications(&mut judged, &imposed, asked);
        let overload = unjudged_overload(&imposed.scenario, &judged);

        let standing = &mut report.standing;
        standing.add_left_out(baseline.escaped_in(&judged, asked, self.stop));
        standing.baseline_objectives = baseline.verdicts(&judged.objectives);
        standing.missing_hazards.extend(baseline.missing_hazards(&imposed.scenario));
        standing.overload = standing.overload.take().or(overload);
        report.interrupted |= self.is_stopped();
        judged.unsettled.retain(|trial| !report.unsettled.contains(trial));
        report.unsettled.append(&mut judged.unsettled);
        report.add_exceeded(judged.exceeded.iter().cloned());
    }
}
