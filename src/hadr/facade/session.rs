//! Simulates the designs of one study, with its options, callbacks and work directory.

use super::analysis::Entry;
use super::baseline::Baseline;
use hadr_core::checkpoint::{Checkpoint, Defect, Role, Shard, Store};
use hadr_results::Error;
use hadr_results::failure::overload::PoolOverload;
use hadr_results::report::standing::Standing;
use hadr_results::studies::explanation::Explanation;
use hadr_results::{Report, ReportBuilder};
use hadr_scenario::Problems;
use hadr_study::standing::unjudged_overload;
use hadr_study::{Asked, Progress, Runner};
use serde::{Deserialize, Serialize};
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// What a running study reports. None of it affects the result.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Event<'a> {
    /// The events of a design follow. Designs may run side by side, but are reported one after another.
    Design {
        /// The name of the design in a comparison.
        title: &'a str,
        /// Its place in the study, from 1.
        number: usize,
        /// How many designs the study has.
        of: usize,
    },
    /// The single failures and incidents of the first design with mean times. It has no verdicts, no quantiles and no
    /// failures at other times of the week.
    Preview(&'a Report),
    /// More trials of the current design are done.
    Progress(Progress),
    /// A design's single failures and incidents are done; its annual estimate follows. The cost in the report's
    /// inventory does not include downtime yet.
    Failures(&'a Report),
    /// An explanation before each of its searches for fixes: all reasons, and the fixes so far. Its text is the
    /// beginning of the final one.
    Explanation(&'a Explanation),
    /// The search for a fix begins another simulation.
    FixSearch {
        /// The name of the missed objective.
        objective: &'a str,
        /// How many simulations this search has finished.
        tried: usize,
    },
    /// A change to a whole estate that helps with mean times. It is preliminary: its full run may withdraw it.
    #[non_exhaustive]
    FixCandidate {
        /// What it changes, for people.
        summary: &'a str,
        /// How many applications then seem to miss a target.
        late: usize,
    },
    /// Warnings about a design of a sweep.
    Warnings(&'a Problems),
    /// A design of a sensitivity study is invalid.
    LeftOut {
        /// The design, named after its changed input.
        title: &'a str,
        /// Its first error.
        reason: &'a str,
    },
    /// A file of the work directory was not used.
    Discarded(&'a Defect),
    /// How many blocks of the work directory were written and read.
    Saved {
        /// Blocks that this process simulated and wrote.
        computed: u64,
        /// Blocks that were there already.
        reused: u64,
    },
    /// An earlier version wrote the work directory. Its files stay, and the study is computed again.
    Upgraded {
        /// That version, such as `0.4.0`.
        from: &'a str,
        /// The subdirectory that this version works in.
        path: &'a Path,
    },
    /// The result is returned, but the work directory has no copy of it.
    ResultNotSaved(&'a Error),
}

/// The options that affect a result.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct Options {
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
pub(super) enum Part {
    All,
    Shard(Shard),
    Merge,
}

pub(super) struct Session<'a> {
    pub entries: &'a [Entry],
    pub baseline: Option<&'a Baseline>,
    pub asked: Asked,
    pub runner: Runner<'a>,
    pub store: Option<&'a Store>,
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
    pub fn simulate(&mut self, design: usize, role: Role, asked: &Asked) -> Option<ReportBuilder> {
        self.if_complete(|session| {
            let mut report = session.run(design, role, asked);
            session.hold_to_baseline(design, asked, &mut report);
            report
        })
    }

    /// `simulate` with only the design's own objectives.
    pub fn screen(&mut self, design: usize, role: Role, asked: &Asked) -> Option<ReportBuilder> {
        self.if_complete(|session| session.run(design, role, asked))
    }

    fn if_complete(&mut self, work: impl FnOnce(&mut Self) -> ReportBuilder) -> Option<ReportBuilder> {
        let store = self.store;
        let absent = || store.map(|store| store.findings().absent);
        let before = absent();
        let report = work(self);
        (absent() == before).then_some(report)
    }

    fn run(&mut self, design: usize, role: Role, asked: &Asked) -> ReportBuilder {
        let entry = &self.entries[design];
        (self.on_event)(Event::Design { title: &entry.title, number: design + 1, of: self.entries.len() });
        self.runner.checkpoint = self.checkpoint(design, role);
        self.runner.changes_limit = entry.settings.iter().any(|setting| setting.is_limit(&entry.design.scenario));
        let mut report = self.runner.build(&entry.design, asked);
        self.runner.on_preview = None;
        if let Some(baseline) = self.baseline {
            let overload = unjudged_overload(&entry.design.scenario, &report);
            let leaves_out = baseline.left_out_of(&entry.design.scenario);
            let missing_hazards = baseline.missing_hazards(&entry.design.scenario);
            let highest_overload = PoolOverload::all(&report).into_iter().next();
            let conditional = report.objectives.iter().filter(|verdict| report.is_conditional(verdict));
            let conditional = conditional.map(|verdict| verdict.name.clone()).collect();
            let standing = report.standing_mut();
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

    /// Follows `run` for the same design.
    fn hold_to_baseline(&self, design: usize, asked: &Asked, report: &mut ReportBuilder) {
        let Some(baseline) = self.baseline else { return };
        let Some(imposed) = baseline.imposed_on(&self.entries[design].design) else {
            let escaped = baseline.escaped_in(report, asked, self.stop);
            report.standing_mut().add_left_out(escaped);
            report.interrupted |= self.is_stopped();
            return;
        };
        let mut judged = self.runner.judge_again(&imposed, asked);
        let overload = unjudged_overload(&imposed.scenario, &judged);

        let standing = report.standing_mut();
        standing.add_left_out(baseline.escaped_in(&judged, asked, self.stop));
        standing.baseline_objectives = baseline.verdicts(&judged.objectives);
        standing.missing_hazards.extend(baseline.missing_hazards(&imposed.scenario));
        standing.overload = standing.overload.take().or(overload);
        report.interrupted |= self.is_stopped();
        judged.unsettled.retain(|trial| !report.unsettled.contains(trial));
        report.unsettled.append(&mut judged.unsettled);
        report.add_exceeded(judged.exceeded());
    }
}
