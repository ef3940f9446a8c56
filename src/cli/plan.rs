use super::ask::{Draws, load, simulate};
use super::end::{End, Failure};
use super::output::{Output, read, refused, suffix};
use clap::Args;
use hadr::study::Asked;
use hadr::view;
use std::path::PathBuf;

/// Write the recovery plan for a loss: who does what and when, and what users have meanwhile
#[derive(Args)]
pub struct Plan {
    /// The scenario, in YAML or JSON; `-` is the standard input
    file: String,
    /// The loss or incident; the worst, if it is not said
    #[arg(long, value_name = "WHEN")]
    when: Option<String>,
    /// The plan: .md; or .csv, only the steps, with a column to fill in at the next drill
    #[arg(short, long, value_name = "FILE")]
    output: Option<PathBuf>,
    /// Hold the times of a drill against the plan: the .csv, filled in
    #[arg(long, value_name = "FILE")]
    measured: Option<String>,
    #[command(flatten)]
    draws: Draws,
}

impl Plan {
    pub fn run(&self) -> Result<End, Failure> {
        let suffix = self.output.as_deref().map(|output| suffix(output).unwrap_or_default());
        let steps_alone = match suffix.as_deref() {
            None | Some("md") => false,
            Some("csv") => true,
            Some(other) => return Err(refused(other, ".md or .csv")),
        };
        if steps_alone && self.measured.is_some() {
            return Err(Failure::usage("the times of a drill are held against the whole plan: write a .md file"));
        }
        let mut output = Output::new(self.output.as_deref(), &self.file)?;
        let mut drill = Vec::new();
        if let Some(file) = &self.measured {
            output = Output::new(self.output.as_deref(), file)?;
            let wrong = |reason| Failure::input_output(format!("`{file}`, {reason}"));
            drill = view::measured(&String::from_utf8_lossy(&read(file)?)).map_err(wrong)?;
        }
        let mut document = load(&self.file, &read(&self.file)?, &[])?;
        let (design, asked) = (&mut document.designs[0], self.draws.asked());
        // No average year is asked for.
        design.scenario.study.year.trials = Some(0);
        // Each loss once tells which one is meant. Then only that one is drawn.
        let mut report = simulate(design, &Asked { trials: Some(0), ..asked.clone() });
        let when = view::which(&report, self.when.as_deref()).map_err(Failure::usage)?.to_owned();
        if !report.interrupted {
            report = simulate(design, &Asked { only: Some(when.clone()), ..asked });
        }
        let when = Some(&*when);
        let text = if steps_alone { view::drill(&report, when) } else { view::plan(&report, when, &drill) };
        output.write(text.map_err(Failure::usage)?.as_bytes())?;
        Ok(End::without_verdict(&report))
    }
}
