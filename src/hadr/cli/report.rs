//! `hadr report`: renders a saved result, or simulates a scenario and renders that.

use super::answers::Answers;
use super::earlier;
use super::end::{CommandError, ExitStatus};
use super::input::{saved_result, with_warnings};
use super::list::Input;
use super::options::{Sampling, Selection};
use super::supervise::analyze;
use super::target::{Deck, ReportFormat, Target, TextView, say_verdict};
use clap::Args;
use hadr::Analysis;
use hadr_results::estate::is_estate;

/// Write an HTML report, a workbook, a deck of slides or any other format, from a scenario or a saved result
#[derive(Args)]
#[command(mut_arg("strict", |arg| arg.hide(true)))]
pub struct Report {
    /// A scenario, a list of applications, or a result in JSON; `-` is the standard input
    file: String,
    #[command(flatten)]
    target: Target,
    /// The earlier scenario or result, for a slide of the changes in a deck; for applications, by default the scenario
    /// without `-P` and `--variant`
    #[arg(long, value_name = "FILE")]
    before: Option<String>,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    sampling: Sampling,
    #[command(flatten)]
    answers: Answers,
}

impl Report {
    pub fn run(&self) -> Result<ExitStatus, CommandError> {
        self.target.refuse_strict()?;
        let usual = if self.target.output.is_empty() { ReportFormat::Text } else { ReportFormat::Html };
        let inputs = Vec::from_iter(self.answers.choices.iter().chain(&self.before).chain([&self.file]));
        let mut outputs = self.target.open_as(usual, &inputs, None)?;
        let has_deck = outputs.has(ReportFormat::Pptx);
        if self.before.is_some() && !has_deck {
            return Err(CommandError::usage("`--before` is only for a deck: leave it out, or add `-o FILE.pptx`"));
        }
        let before = self.before.as_ref().map(|file| earlier::read(file, &self.answers, &self.sampling));
        let mut deck = Deck { before: before.transpose()?, changes: earlier::changes(&self.selection) };
        let bytes = Input::read(&self.file, &self.answers)?.advised();
        if let Some(report) = saved_result(&self.file, &bytes)? {
            let report = self.selection.select_in_saved(report)?;
            outputs.text_view = TextView::Saved;
            outputs.deck = Some(deck);
            return outputs.write_outputs(&report, &Analysis::Run).map(|()| ExitStatus::Success);
        }
        outputs.has_scenario = true;
        let model = with_warnings(self.selection.parse(&self.file, &bytes)?);
        let report = analyze(self.sampling.study(&model), &Analysis::Run)?;
        if !outputs.only_prints_text() {
            say_verdict(&report, &Analysis::Run);
        }
        let is_changed_estate = earlier::is_changed(&self.selection) && is_estate(&report);
        if has_deck && deck.before.is_none() && is_changed_estate && !report.interrupted {
            deck.before = Some(earlier::result_of(&self.file, &bytes, &self.sampling)?);
        }
        outputs.deck = Some(deck);
        outputs.write_outputs(&report, &Analysis::Run).map(|()| ExitStatus::without_verdict(&report))
    }
}
