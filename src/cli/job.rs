//! A study as a command line describes it, ready to run here or to hand to a scheduler.

use super::end::{End, Failure};
use super::options::Execution;
use super::supervise::{analyze, run_shard};
use super::target::{Screen, Sinks, Target};
use hadr::study::Asked;
use hadr::{Analysis, Model, Study};

pub struct Job<'a> {
    pub sinks: Sinks,
    pub model: Model,
    pub analysis: Analysis,
    pub trial: Option<u32>,
    pub target: &'a Target,
    pub execution: &'a Execution,
}

impl Job<'_> {
    pub fn study(&self) -> Study<'_> {
        let Execution { sampling, matters, work_dir, .. } = self.execution;
        let study = sampling.study(&self.model).trial(self.trial).matters(matters.0);
        let study = if let Screen::Timeline(when) = &self.sinks.screen { study.replay(when.as_deref()) } else { study };
        match work_dir {
            Some(work_dir) => study.work_dir(work_dir),
            None => study,
        }
    }

    pub fn run(mut self) -> Result<End, Failure> {
        if let (Some(shard), Some(work_dir)) = (self.execution.shard, &self.execution.work_dir) {
            return run_shard(self.study(), &self.analysis, work_dir, shard, 1);
        }
        if matches!(self.analysis, Analysis::Run | Analysis::Against(_)) {
            self.sinks.print_title(&hadr::study::begin(self.model.design(), &Asked::default()))?;
        }
        let report = analyze(self.study(), &self.analysis)?;
        self.sinks.write(&report, &self.analysis)?;
        Ok(match End::of(&report, &self.analysis) {
            End::Fine if super::old_flags::get().rejects(&report) => End::Missed,
            end => end,
        })
    }
}
