use super::console::say;
use super::csv::CsvEncoding;
use super::end::{End, Failure};
use super::input::read;
use super::job::for_verdicts;
use super::options::{Sampling, Selection};
use super::output::{Output, Overwrite, refused, suffix};
use super::supervise::analyze;
use clap::Args;
use hadr::{Analysis, view};
use std::path::{Path, PathBuf};

/// Write the recovery plan for a failure: who does what and when, and the impact on users
#[derive(Args)]
pub struct Plan {
    /// The scenario, in YAML or JSON; `-` is the standard input
    file: String,
    /// The failure, incident or sequence ("A, then B"); by default the deciding one, or that of the drill
    #[arg(long, value_name = "FAILURE")]
    when: Option<String>,
    /// The plan as .md, or its steps as .csv with a column to fill in at a drill. May be repeated
    #[arg(short, long, value_name = "FILE", default_value = "-", hide_default_value = true)]
    output: Vec<PathBuf>,
    /// Also write the tasks of each person as .csv
    #[arg(long, value_name = "FILE")]
    schedule: Option<PathBuf>,
    /// Also write the required and achieved RTO and RPO of each service as .csv
    #[arg(long, value_name = "FILE")]
    targets: Option<PathBuf>,
    #[command(flatten)]
    overwrite: Overwrite,
    /// Compare drill times with the plan: the .csv, filled in
    #[arg(long, value_name = "FILE")]
    measured: Option<String>,
    #[command(flatten)]
    csv: CsvEncoding,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    sampling: Sampling,
}

enum Format {
    Plan,
    DrillSheet,
    Schedule,
    Targets,
}

impl Plan {
    pub fn run(&self) -> Result<End, Failure> {
        let inputs: Vec<&String> = self.measured.iter().chain([&self.file]).collect();
        let outputs =
            self.output.iter().map(|path| Ok((self.format(path)?, Output::new(Some(path), &inputs, self.overwrite)?)));
        let mut outputs: Vec<(Format, Output)> = outputs.collect::<Result<_, Failure>>()?;
        for (format, path) in [(Format::Schedule, &self.schedule), (Format::Targets, &self.targets)] {
            let Some(path) = path else { continue };
            match &*suffix(path).unwrap_or_default() {
                "csv" => outputs.push((format, Output::new(Some(path), &inputs, self.overwrite)?)),
                other => return Err(refused(other, ".csv")),
            }
        }
        self.csv.check(outputs.iter().any(|(format, _)| !matches!(format, Format::Plan)))?;
        let mut drill = Vec::new();
        let mut sheet = None;
        if let Some(file) = &self.measured {
            let wrong = |reason| Failure::input_output(format!("`{file}`, {reason}"));
            let text = hadr::text::decode(&read(file)?).into_owned();
            drill = view::measured(&text).map_err(wrong)?;
            sheet = Some(text);
        }
        let model = self.selection.load_one(&self.file, &read(&self.file)?)?;
        let study = || self.sampling.study(&model).without_annual_estimate();
        let asked = self.when.as_deref().map(|when| model.failure_name(when));
        let asked = asked.as_deref();
        // Mean times identify a failure, but only the verdicts say which one decides.
        let mut report = analyze(study().trials(0).replay(asked), &Analysis::Run)?;
        if asked.is_none() && !report.objectives.is_empty() && End::without_verdict(&report) == End::Fine {
            report = analyze(for_verdicts(self.sampling.study(&model), &report), &Analysis::Run)?;
        }
        let when = match &sheet {
            Some(sheet) if asked.is_none() => {
                if let Some(warning) = view::drill_warning(&report, sheet) {
                    say(&format!("warning: {warning}: choose the failure with `--when`"));
                }
                view::drilled_failure(&report, sheet)
            }
            _ => view::which(&report, asked),
        };
        let when = when.map_err(|error| Failure::usage(error).or_limit(&report, asked))?.to_owned();
        if !report.interrupted && report.exceeded_limits.is_empty() {
            report = analyze(study().only(&when), &Analysis::Run)?;
        }
        for (format, output) in outputs {
            let text = match format {
                Format::Plan if output.is_terminal() => output.style().plan(&report, Some(&when), &drill),
                Format::Plan => view::plan(&report, Some(&when), &drill),
                Format::Schedule => view::schedule_csv(&report, Some(&when)).map(|sheet| self.csv.encode(sheet)),
                Format::Targets => Ok(self.csv.encode(view::targets_csv(&report))),
                Format::DrillSheet => view::drill(&report, Some(&when)).map(|sheet| self.csv.encode(sheet)),
            };
            let text = text.map_err(|error| Failure::usage(error).or_limit(&report, None))?;
            output.write_result(&report, text.as_bytes())?;
        }
        Ok(End::without_verdict(&report))
    }

    fn format(&self, path: &Path) -> Result<Format, Failure> {
        match &*suffix(path).unwrap_or_default() {
            _ if path == Path::new("-") => Ok(Format::Plan),
            "md" => Ok(Format::Plan),
            "csv" if self.measured.is_none() => Ok(Format::DrillSheet),
            "csv" => Err(Failure::usage("drill times are compared with the whole plan: write a .md file")),
            other => Err(refused(other, ".md or .csv")),
        }
    }
}
