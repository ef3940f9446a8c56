use super::check::Format;
use super::end::{End, Failure};
use super::input::{saved_result, with_warnings};
use super::list::read_or_import;
use super::options::{Sampling, Selection};
use super::output::Output;
use super::supervise::{supervise_with, warn_unstable};
use clap::Args;
use hadr::results::explanation::Explanation;
use hadr::{Inquiry, view};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

/// Show the arithmetic behind a verdict, and find a change that meets a missed objective
///
/// A full run confirms each change. No file is written.
#[derive(Args)]
pub struct Explain {
    /// A scenario, a list of applications, or a result in JSON, which gives only the reasons; `-` is the standard input
    file: String,
    /// The name of an objective; by default those that are missed, or else all
    objective: Option<String>,
    /// Explain this failure, incident or sequence ("A, then B") instead of the worst, even if no objective covers it
    #[arg(long, value_name = "FAILURE")]
    when: Option<String>,
    /// Give only the reasons, without searching for a change
    #[arg(long)]
    no_fix: bool,
    /// The output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    selection: Selection,
    #[command(flatten)]
    sampling: Sampling,
}

impl Explain {
    pub fn run(&self) -> Result<End, Failure> {
        let mut inquiry = Inquiry::default().objective(self.objective.as_deref()).when(self.when.as_deref());
        if self.no_fix {
            inquiry = inquiry.without_fixes();
        }
        let bytes = read_or_import(&self.file)?;
        let output = Output::STANDARD;
        // The bytes of the text that are out already. After an error, the last write tries again and reports it.
        let printed = AtomicUsize::new(0);
        let print = |so_far: &Explanation| {
            if matches!(self.format, Format::Text) {
                let text = output.style().explanation(so_far);
                if output.write(&text.as_bytes()[printed.load(Relaxed)..]).is_ok() {
                    printed.store(text.len(), Relaxed);
                }
            }
        };
        let mut end = End::Fine;
        let explanation = if let Some(report) = saved_result(&self.file, &bytes)? {
            self.selection.check_saved_result()?;
            inquiry.answer_from(report)?
        } else {
            let model = with_warnings(self.selection.parse(&self.file, &bytes)?);
            let study = self.sampling.study(&model).without_percentiles();
            let explanation = supervise_with(study, &print, |study| study.explain(&inquiry))?;
            end = End::without_verdict(&explanation.report);
            explanation
        };
        warn_unstable(&explanation.report);
        let text = match self.format {
            Format::Text => output.style().explanation(&explanation),
            Format::Json => view::explanation_json(&explanation),
        };
        output.write(&text.as_bytes()[printed.into_inner()..])?;
        Ok(end)
    }
}
