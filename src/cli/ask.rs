//! What all verbs that simulate have in common: the file, how it is played, and where the result goes.

use super::end::{End, Failure};
use super::interrupt;
use super::output::{self, Output, refused, say, suffix};
use super::progress::Bar;
use clap::{Args, ValueEnum};
use hadr::results::{Comparison, Report};
use hadr::scenario::value::Span;
use hadr::scenario::{self, Design, Document, Setting};
use hadr::study::{Asked, Runner};
use hadr::view;
use std::io;
use std::path::PathBuf;

/// How chance is drawn.
#[derive(Args)]
pub struct Draws {
    /// Where chance begins: the same seed gives the same result
    #[arg(long)]
    seed: Option<u64>,
    /// Random trials of each failure; an RTO or RPO verdict draws more until it is decided
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    trials: Option<u32>,
    /// How many processors to use: all, if it is not said. The result is the same
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..))]
    threads: Option<u16>,
}

/// How designs are played, and when a difference counts.
#[derive(Args)]
pub struct How {
    #[command(flatten)]
    pub draws: Draws,
    /// A design is called better or worse if it differs by so much: in a year, or after the worst loss
    #[arg(long, value_name = "TIME", default_value = "1 min")]
    matters: Span,
    /// See `Runner::share_plan`.
    #[arg(skip)]
    pub shares_plan: bool,
}

/// Where the result goes.
#[derive(Args)]
pub struct Target {
    /// Write a file: .txt, .md, .html (one page for people who decide), .json or .csv
    #[arg(short, long, value_name = "FILE")]
    pub output: Option<PathBuf>,
    /// What to print; JSON and CSV always hold everything
    #[arg(long, value_enum)]
    format: Option<Format>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Format {
    #[value(alias = "txt")]
    Text,
    #[value(alias = "md")]
    Markdown,
    #[cfg(feature = "charts")]
    Html,
    Json,
    Csv,
}

impl Format {
    /// The report in this format; `text` is what the verb prints.
    pub fn write(self, report: &Report, text: impl FnOnce() -> Result<String, Failure>) -> Result<String, Failure> {
        // The other formats have the caveats where people read them.
        if matches!(self, Self::Json | Self::Csv) {
            view::caveats(report).iter().for_each(|caveat| say(&format!("warning: {caveat}")));
        }
        Ok(match self {
            Self::Text => text()?,
            Self::Markdown => view::markdown(report),
            #[cfg(feature = "charts")]
            Self::Html => view::page(report),
            Self::Json => view::json(report),
            Self::Csv => view::csv(report),
        })
    }
}

/// Reads a scenario with some values changed. What is wrong with it has been told when this fails.
pub fn load(file: &str, bytes: &[u8], settings: &[Setting]) -> Result<Document, Failure> {
    let color = output::color(&io::stderr());
    let document = scenario::read_with(file, bytes, settings).map_err(|problems| {
        say(&problems.render(color));
        Failure { end: End::Invalid, reason: String::new() }
    })?;
    if document.warnings.warnings() > 0 {
        say(&document.warnings.render(color));
    }
    Ok(document)
}

/// How many histories of the worst loss are drawn of designs that are only compared.
const FEWER: u32 = 250;

impl Draws {
    pub fn asked(&self) -> Asked {
        let threads = self.threads.map_or(0, usize::from);
        Asked { seed: self.seed, trials: self.trials, threads, ..Asked::default() }
    }
}

/// Runs studies with a progress bar and Ctrl-C handling, and warns of figures that cannot be trusted.
fn supervise(work: impl FnOnce(Runner, &Bar) -> Vec<Report>) -> Vec<Report> {
    let reports = interrupt::simulating(|stop| {
        let bar = Bar::new();
        let (on_progress, on_failures) = (|progress| bar.update(progress), |report: &Report| bar.show_failures(report));
        work(Runner::new(stop).on_progress(&on_progress).on_failures(&on_failures), &bar)
    });
    for what in reports.iter().flat_map(|report| &report.unsettled) {
        say(&format!("warning: do not trust these figures: something changes without an end in {what}"));
    }
    reports
}

pub fn simulate(design: &Design, asked: &Asked) -> Report {
    supervise(|mut runner, _| vec![runner.run(design, asked)]).swap_remove(0)
}

impl How {
    /// The report of the first design, and in it what is different in the others, each under its title.
    pub fn simulate(&self, designs: &[(String, &Design)], asked: &Asked) -> Report {
        let mut reports = self.each(designs, asked);
        let comparison = (reports.len() > 1).then(|| Comparison::new(&reports, self.matters.0));
        let (_, first) = reports.swap_remove(0);
        Report { comparison, ..first }
    }

    /// The report of a design, and in it what is different from an older one.
    pub fn against(&self, old: (String, &Design), new: (String, &Design), asked: &Asked) -> Report {
        let mut reports = self.each(&[new, old], asked);
        reports.reverse();
        let comparison = (reports.len() > 1).then(|| Comparison::new(&reports, self.matters.0));
        let new = reports.pop().map(|(_, report)| report).unwrap_or_default();
        Report { comparison, ..new }
    }

    /// All have the same draws. After Ctrl-C there are the designs that were ready, and of the first one what there was.
    fn each(&self, designs: &[(String, &Design)], asked: &Asked) -> Vec<(String, Report)> {
        let titles = designs.iter().enumerate().map(|(index, (title, _))| {
            let same = designs[..index].iter().filter(|(other, _)| other == title).count();
            if same > 0 { format!("{title} ({})", same + 1) } else { title.clone() }
        });
        let reports = supervise(|runner, bar| {
            let mut runner = if self.shares_plan { runner.share_plan() } else { runner };
            let (mut asked, mut reports) = (asked.clone(), Vec::<Report>::new());
            for (number, (title, design)) in (1..).zip(designs) {
                bar.start_design(title, number, designs.len());
                asked.seed.get_or_insert(design.scenario.study.seed);
                reports.push(runner.run(design, &asked));
                if reports[number - 1].interrupted {
                    reports.truncate(number.max(2) - 1);
                    reports[0].interrupted = true;
                    break;
                }
                // Of the other designs' random failure trials only the verdicts are reported, and those draw their own.
                (asked.trials, asked.verdicts_only) = (Some(1), true);
            }
            reports
        });
        let mut reports: Vec<(String, Report)> = titles.zip(reports).collect();
        if let [(_, first), others @ ..] = &mut reports[..] {
            for (title, other) in others {
                other.sampling.iter_mut().for_each(|summary| summary.design = Some(title.clone()));
                first.sampling.append(&mut other.sampling);
                first.unsettled.append(&mut other.unsettled);
            }
        }
        reports
    }
}

impl Target {
    /// Simulates designs, and writes what is different in them, as a text or as data.
    pub fn compare(
        &self,
        designs: &[(String, &Design)],
        how: &How,
        inputs: &[String],
        settings: &[Vec<Setting>],
        text: fn(&Report, bool) -> String,
    ) -> Result<End, Failure> {
        let format = self.format()?;
        let mut output = Output::new(None, "-")?;
        for input in inputs {
            output = Output::new(self.output.as_deref(), input)?;
        }
        let mut asked = how.draws.asked();
        asked.trials.get_or_insert(FEWER);
        let mut report = how.simulate(designs, &asked);
        let summaries = report.comparison.iter_mut().flat_map(|comparison| &mut comparison.designs);
        for (summary, settings) in summaries.zip(settings) {
            summary.settings = settings.iter().map(|one| (one.path.clone(), one.value.clone())).collect();
        }
        // After Ctrl-C there may be only the first design.
        let text = if report.comparison.is_some() { text } else { view::answer };
        let text = format.write(&report, || Ok(text(&report, output.color())))?;
        output.write(text.as_bytes())?;
        Ok(End::without_verdict(&report))
    }

    /// The suffix of a file says its format.
    pub fn format(&self) -> Result<Format, Failure> {
        let implied = self.output.as_deref().and_then(suffix).map(|suffix| {
            let other = |_| refused(&suffix, ".txt, .md, .html, .json or .csv");
            Format::from_str(&suffix, true).map_err(other)
        });
        match (implied.transpose()?, self.format) {
            (Some(one), Some(other)) if one != other => {
                Err(Failure::usage("`--format` and the suffix of the file differ"))
            }
            (implied, asked) => Ok(implied.or(asked).unwrap_or(Format::Text)),
        }
    }
}
