//! Options that several commands share.

use super::end::CommandError;
use super::list::read_or_import;
use super::{input, shard};
use clap::Args;
use hadr::scenario::Setting;
use hadr::scenario::value::Span;
use hadr::{Error, Model, Parameter, Report, Shard, Study};
use hadr_core::phrase::quote;
use hadr_results::failure::label::BASELINE;
use hadr_view::design_title;
use std::path::PathBuf;

/// One design of a scenario file.
#[derive(Args)]
pub struct Selection {
    /// Use only this `what_if` variant, or only the `baseline`. If the name begins with `-`, write `--variant=NAME`
    #[arg(long, value_name = "NAME")]
    pub variant: Option<String>,
    /// Change a value of the baseline, or with `--variant` of that variant: `-P services.web.instances=5`. May be
    /// repeated
    #[arg(short = 'P', value_name = "PATH=VALUE")]
    pub settings: Vec<Setting>,
}

impl Selection {
    /// Parses the selected variant, or else all designs, for which `-P` edits the baseline. Warnings are not printed.
    pub fn parse(&self, file: &str, bytes: &[u8]) -> Result<Model, Error> {
        match self.variant {
            Some(_) => self.parse_one(file, bytes),
            None => Model::parse_with(file, bytes, &self.settings),
        }
    }

    /// Parses the selected variant, or else the baseline, and applies `-P` to it. Warnings are not printed.
    pub fn parse_one(&self, file: &str, bytes: &[u8]) -> Result<Model, Error> {
        Model::parse_variant(file, bytes, self.variant.as_deref().unwrap_or_default(), &self.settings)
    }

    /// Applies the selection to a saved result. That has all figures only of the design that was run, so it is an error
    /// to select or to make any other.
    pub fn select_in_saved(&self, mut report: Report) -> Result<Report, CommandError> {
        if !self.settings.is_empty() {
            return Err(CommandError::usage("`-P` cannot change a saved result: name its scenario instead"));
        }
        let Some(name) = self.variant.as_deref() else { return Ok(report) };
        let is_reported = name == report.variant.as_deref().unwrap_or(design_title(BASELINE));
        if !is_reported || !can_stand_alone(&report, name) {
            return Err(CommandError::usage(format!(
                "the saved result does not have the full figures of {}: name its scenario instead, or a result that \
                 `hadr run` saved with the same `--variant`",
                quote(name)
            )));
        }
        if report.comparison.take().is_some() {
            report.summaries = Default::default();
            report.sampling.retain(|summary| summary.design.is_none());
            if let Some(replay) = &mut report.replay {
                replay.compared.clear();
            }
        }
        Ok(report)
    }

    /// Works like [`Self::parse_one`], and prints the warnings.
    pub fn load_one(&self, file: &str, bytes: &[u8]) -> Result<Model, CommandError> {
        Ok(input::with_warnings(self.parse_one(file, bytes)?))
    }
}

/// Whether a result is still that of the design `name` without its comparison. That holds for a run of a baseline with
/// its variants, but not for a sweep, a search or a comparison of files.
fn can_stand_alone(report: &Report, name: &str) -> bool {
    let Some(comparison) = &report.comparison else { return true };
    let [first, others @ ..] = &comparison.designs[..] else { return false };
    let are_variants = others.iter().all(|design| design.settings.is_empty() && design.title != name);
    first.title == BASELINE && are_variants && report.optimization.is_none()
}

/// Changes to whole scenarios, for the commands that select no variant.
#[derive(Args)]
pub struct Overrides {
    /// Change a value of each scenario, but not its file: `-P services.web.instances=5`. May be repeated
    #[arg(short = 'P', value_name = "PATH=VALUE")]
    pub settings: Vec<Setting>,
}

impl Overrides {
    /// Reads a scenario or a list, applies `-P`, and prints the warnings.
    pub fn load(&self, file: &str) -> Result<Model, CommandError> {
        Ok(input::with_warnings(Model::parse_with(file, &read_or_import(file)?, &self.settings)?))
    }

    /// Returns these options as words of a command line.
    pub fn arguments(&self) -> Vec<String> {
        self.settings.iter().flat_map(|setting| ["-P".to_owned(), setting.to_string()]).collect()
    }
}

/// The designs of a sweep or a search.
#[derive(Args)]
pub struct Grid {
    /// The scenario, in YAML or JSON; `-` is the standard input
    pub file: String,
    /// Values to try: `-P services.web.instances=3,4,5`, `=2..12` or `="10..60:10 s"`. Repeat for all combinations
    #[arg(short = 'P', value_name = "PATH=VALUES")]
    pub parameters: Vec<Parameter>,
    /// Use only this `what_if` variant, or only the `baseline`. If the name begins with `-`, write `--variant=NAME`
    #[arg(long, value_name = "NAME")]
    pub variant: Option<String>,
}

impl Grid {
    /// Parses the scenario and prints its warnings.
    pub fn load(&self, bytes: &[u8]) -> Result<Model, CommandError> {
        let mut selection = Selection { variant: self.variant.clone(), settings: Vec::new() };
        if let Ok(model) = selection.parse(&self.file, bytes) {
            return Ok(input::with_warnings(model));
        }
        // The file may be valid only with the parameters, so try it with the first value of each.
        selection.settings = self.parameters.iter().filter_map(|parameter| parameter.settings().next()).collect();
        Ok(input::with_warnings(selection.parse(&self.file, bytes)?))
    }
}

#[derive(Args, Clone, Copy)]
pub struct Threads {
    /// The number of threads; all cores by default. It does not affect the result
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    pub threads: Option<u16>,
}

impl Threads {
    /// Returns the number of threads, or 0 for all cores.
    pub fn count(self) -> usize {
        self.threads.map_or(0, usize::from)
    }
}

/// The Monte Carlo settings.
#[derive(Args)]
pub struct Sampling {
    /// The random seed, as in `study.seed`: the same seed gives the same result
    #[arg(long)]
    seed: Option<u64>,
    /// Monte Carlo trials of each incident or the worst failure; other failures get at most 50, and verdicts run more
    /// until they are conclusive. For the annual estimate, use `-P study.year.trials=N`
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub trials: Option<u32>,
    #[command(flatten)]
    pub threads: Threads,
}

impl Sampling {
    pub fn study<'a>(&self, model: &'a Model) -> Study<'a> {
        Study::new(model).seed(self.seed).trials(self.trials).threads(self.threads.count())
    }

    /// Returns the options that are set, as words of a command line.
    pub fn arguments(&self) -> Vec<String> {
        let mut arguments = Vec::new();
        if let Some(seed) = self.seed {
            arguments.extend(["--seed".to_owned(), seed.to_string()]);
        }
        if let Some(trials) = self.trials {
            arguments.extend(["--trials".to_owned(), trials.to_string()]);
        }
        if let Some(threads) = self.threads.threads {
            arguments.extend(["--threads".to_owned(), threads.to_string()]);
        }
        arguments
    }
}

/// How a study runs.
#[derive(Args)]
pub struct Execution {
    #[command(flatten)]
    pub sampling: Sampling,
    /// The smallest difference in downtime or recovery time that marks a design as better or worse
    #[arg(long, value_name = "TIME", default_value = "1 min")]
    pub matters: Span,
    /// Save finished blocks of trials here; the same command resumes from them
    #[arg(long, value_name = "DIR")]
    pub work_dir: Option<PathBuf>,
    #[arg(long, value_name = "I/N", requires = "work_dir", value_parser = shard::parse, help = shard::HELP)]
    pub shard: Option<Shard>,
}
