//! The command line: each verb has a file of its own.

mod batch;
#[cfg(feature = "charts")]
mod chart;
mod check;
mod compare;
mod end;
mod input;
mod interrupt;
mod job;
mod merge;
mod optimize;
mod options;
mod output;
#[cfg(feature = "charts")]
mod picture;
mod plan;
mod progress;
#[cfg(feature = "charts")]
mod report;
mod resume;
mod run;
mod schema;
mod sensitivity;
mod shard;
mod show;
mod studies;
mod supervise;
mod sweep;
mod target;

use clap::{Parser, Subcommand};
use std::process::ExitCode;

const START: &str = "\
Start with `hadr init`, which writes a commented scenario for `hadr run`.
The language reference is docs/language.md in the source; `hadr schema` describes every key.";

/// Simulate failures and failover in an HA/DR design: downtime, data loss and load redistribution
#[derive(Parser)]
#[command(name = "hadr", version, after_help = format!("{START}\n\n{}", end::CODES))]
struct Args {
    #[command(subcommand)]
    verb: Verb,
}

#[derive(Subcommand)]
enum Verb {
    #[command(flatten)]
    Study(studies::Studies),
    Show(show::Show),
    Plan(plan::Plan),
    Check(check::Check),
    Schema(schema::Schema),
    #[cfg(feature = "charts")]
    Chart(chart::Chart),
    #[cfg(feature = "charts")]
    Report(report::Report),
    Batch(batch::Batch),
    Resume(resume::Resume),
    Merge(merge::Merge),
}

pub fn main() -> ExitCode {
    interrupt::listen();
    let end = match Args::parse().verb {
        Verb::Study(study) => study.job().and_then(job::Job::run),
        Verb::Batch(batch) => batch.run(),
        Verb::Resume(resume) => resume.run(),
        Verb::Merge(merge) => merge.run(),
        Verb::Show(show) => show.run(),
        Verb::Plan(plan) => plan.run(),
        Verb::Check(check) => check.run(),
        Verb::Schema(schema) => schema.run(),
        #[cfg(feature = "charts")]
        Verb::Chart(chart) => chart.run(),
        #[cfg(feature = "charts")]
        Verb::Report(report) => report.run(),
    };
    end.unwrap_or_else(|failure| {
        output::say(&failure.render(output::color(&std::io::stderr())));
        failure.end
    })
    .into()
}
